//! Line diffs of two texts.

use std::time::Duration;

use similar::{ChangeTag, TextDiff};

use super::{Style, paint};

/// Unchanged lines shown around a change.
const CONTEXT: usize = 1;

/// Long texts that have little in common get a coarser diff after this time.
const TIMEOUT: Duration = Duration::from_secs(1);

/// The changed lines with `-` and `+` before them.
pub(crate) fn changed_lines(old: &str, new: &str) -> Vec<String> {
    let (old, new): (Vec<&str>, Vec<&str>) = (old.lines().collect(), new.lines().collect());
    let diff = TextDiff::configure().timeout(TIMEOUT).diff_slices(&old, &new);
    let mut lines = Vec::new();
    for group in diff.grouped_ops(CONTEXT) {
        if !lines.is_empty() {
            lines.push(paint(Style::Dim, "..."));
        }
        for change in group.iter().flat_map(|operation| diff.iter_changes(operation)) {
            let text = change.value();
            lines.push(match change.tag() {
                ChangeTag::Equal => format!("  {text}").trim_end().to_owned(),
                ChangeTag::Delete => paint(Style::Error, &format!("- {text}")),
                ChangeTag::Insert => paint(Style::Success, &format!("+ {text}")),
            });
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::changed_lines;
    use crate::output::strip_colors;

    #[test]
    fn shows_changes_with_one_line_of_context() {
        let old = "services:\n  web:\n    image: a:1\n    user: x\n  db:\n    image: b\n  z: {}\n";
        let new = "services:\n  web:\n    image: a:2\n    user: x\n  db:\n    image: b\n  z: {}\n  y: {}\n";
        let lines: Vec<String> = changed_lines(old, new).iter().map(|line| strip_colors(line)).collect();
        let expected = [
            "    web:",
            "-     image: a:1",
            "+     image: a:2",
            "      user: x",
            "...",
            "    z: {}",
            "+   y: {}",
        ];
        assert_eq!(lines, expected);
        assert!(changed_lines(old, old).is_empty());
    }
}
