//! The file in which a repository accepts the risky effects of a change, one on each line.
//!
//! A line starts with the effect's ID, which is a hash of its object and its description. Only the lines that the change
//! adds count, so a line that stays in the file accepts nothing later, not even the same effect again. It is a file and not
//! an annotation, because a deleted object has no manifest.

use std::io::ErrorKind;
use std::path::Path;

use hearth_engine::controller::spec_hash;

use super::Finding;

/// The loader skips hidden files, so the server never reads it.
pub const FILE: &str = ".hearth-accept";
const ID_LENGTH: usize = 12;

impl Finding {
    /// The ID with which the effect is accepted, if it needs that.
    pub fn id(&self) -> Option<String> {
        self.effect
            .needs_acceptance()
            .then(|| spec_hash(&(&self.object, &self.message))[..ID_LENGTH].to_owned())
    }
}

/// Returns the IDs that `head` has and `base` lacks. Both are checkouts.
///
/// # Errors
/// A sentence about a file that cannot be read, or about an added line without an ID.
pub fn read_added(base: &Path, head: &Path) -> Result<Vec<String>, String> {
    let read = |checkout: &Path| {
        let directory = checkout.parent().filter(|_| checkout.is_file()).unwrap_or(checkout);
        let path = directory.join(FILE);
        match hearth_charts::text::read_file(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(String::new()),
            result => result.map_err(|error| format!("{} cannot be read: {error}", path.display())),
        }
    };
    find_added(&read(base)?, &read(head)?)
}

fn find_added(base: &str, head: &str) -> Result<Vec<String>, String> {
    let mut earlier = Vec::from_iter(base.lines().filter_map(first_word));
    let mut added = Vec::new();
    for (number, word) in
        (1..).zip(head.lines()).filter_map(|(number, line)| Some((number, first_word(line)?)))
    {
        if let Some(index) = earlier.iter().position(|other| *other == word) {
            earlier.swap_remove(index);
        } else if word.len() == ID_LENGTH && word.chars().all(|digit| digit.is_ascii_hexdigit()) {
            added.push(word.to_owned());
        } else {
            return Err(format!(
                "line {number} of {FILE} does not start with an ID; copy the line from the output of `hearth test --strict`, \
                 or start a comment with #"
            ));
        }
    }
    Ok(added)
}

/// A line that is copied from the Markdown report may start with a hyphen.
fn first_word(line: &str) -> Option<&str> {
    line.split_whitespace().find(|word| *word != "-").filter(|word| !word.starts_with('#'))
}

#[cfg(test)]
mod tests {
    use super::find_added;

    #[test]
    fn only_added_lines_accept_an_effect() {
        const LINE: &str = "0123456789ab app/a is public\n";
        for (base, head, count) in [
            ("", LINE, 1),
            ("", "# Why\n\n  - 0123456789ab\r\n", 1),
            (LINE, LINE, 0),
            (LINE, "0123456789ab with another description", 0),
            (LINE, &*LINE.repeat(2), 1),
            ("a mistake", "a mistake", 0),
        ] {
            assert_eq!(find_added(base, head).unwrap(), vec!["0123456789ab"; count], "{base:?} {head:?}");
        }
        assert!(find_added("", "# All\n*\n").unwrap_err().starts_with("line 2 of "));
    }
}
