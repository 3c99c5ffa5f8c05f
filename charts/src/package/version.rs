//! The order of package versions.

/// Few apps follow semantic versioning, so only the numbers count, and a preview comes before its release.
#[must_use]
pub fn version_order(version: &str) -> (Vec<u64>, usize, Vec<u64>) {
    const PREVIEWS: [&str; 4] = ["dev", "alpha", "beta", "rc"];
    let numbers =
        |text: &str| text.split(|c: char| !c.is_ascii_digit()).flat_map(str::parse::<u64>).collect();
    let version = version.to_ascii_lowercase();
    let preview =
        PREVIEWS.iter().enumerate().find_map(|(stage, word)| Some((stage, version.split_once(word)?)));
    let (stage, (release, rest)) = preview.unwrap_or((PREVIEWS.len(), (&version, "")));
    (numbers(release), stage, numbers(rest))
}
