//! Which versions of Hearth work together.

fn parse(version: &str) -> Option<(u64, u64)> {
    let mut numbers = version.split(|c: char| !c.is_ascii_digit()).map(|part| part.parse::<u32>().ok());
    Some((numbers.next()??.into(), numbers.next()??.into()))
}

/// Versions are neighbours if their minor numbers differ by at most one, or if one begins the next major version.
///
/// # Errors
/// Which side to upgrade.
pub fn check(server: &str, machine: &str) -> Result<(), String> {
    let (own, other) = (parse(server), parse(machine));
    let are_neighbours = own
        .min(other)
        .zip(own.max(other))
        .is_some_and(|(older, newer)| newer <= (older.0, older.1 + 1) || newer == (older.0 + 1, 0));
    if are_neighbours || server == machine {
        return Ok(());
    }
    let older = if own < other { "server" } else { "machine" };
    Err(format!(
        "it runs Hearth {machine} and the server {server}, which are too far apart; upgrade the {older}"
    ))
}
