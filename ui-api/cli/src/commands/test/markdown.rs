//! Results of `hearth test` as Markdown, for a pull request.
//!
//! Names and messages contain text from the files under review. Everything but plain words goes into code spans, because
//! GitHub and Gitea turn even escaped text into mentions, issue references and links.

use hearth_simulation::cases::{Outcome, SuiteError};

use super::change::{self, ReviewedFinding};
use super::report;

/// GitHub rejects a comment of more than 65,536 characters.
const MAX_BYTES: usize = 60_000;
const MAX_ITEM_CHARS: usize = 1000;

pub(super) fn report(
    outcomes: &[Outcome],
    findings: Option<&[ReviewedFinding]>,
    warnings: &[String],
) -> String {
    let mut lines = vec![format!("## Hearth: {}", report::totals(outcomes))];
    for outcome in outcomes {
        if let Some(failure) = &outcome.failure {
            let fields = failure.fields.iter().map(|(object, it)| {
                format!("{object} {}: expected {}, observed {}", it.field, it.expected, it.observed)
            });
            let items = failure.message.lines().map(str::to_owned).chain(fields);
            lines.extend(section(&format!("Failed: {}", outcome.name), items));
        } else if let Some(reason) = &outcome.skipped {
            lines.extend(section(&format!("Skipped: {}", outcome.name), [reason.clone()]));
        }
    }
    if findings.is_some_and(<[ReviewedFinding]>::is_empty) {
        lines.push("\nThe change has no effect on the server.".to_owned());
    }
    for (heading, group) in change::sections(findings.unwrap_or_default()) {
        lines.extend(section(heading, group.iter().map(change::sentence)));
    }
    if !warnings.is_empty() {
        lines.extend(section("Warnings", warnings.iter().cloned()));
    }
    document(&lines)
}

pub(super) fn invalid_suite(error: &SuiteError) -> String {
    let (message, details) = error.describe();
    let mut lines = vec!["## Hearth: the files are invalid".to_owned()];
    lines.extend(section(&message, details.lines().map(str::to_owned)));
    document(&lines)
}

fn section(heading: &str, items: impl IntoIterator<Item = String>) -> Vec<String> {
    let items = items.into_iter().map(|item| format!("- {}", inline(&item)));
    [format!("\n### {}\n", inline(heading))].into_iter().chain(items).collect()
}

fn document(lines: &[String]) -> String {
    let mut text = String::new();
    for line in lines {
        if text.len() + line.len() > MAX_BYTES {
            return text + "\nThe report is too long. The job's log has the rest.\n";
        }
        text.push_str(line);
        text.push('\n');
    }
    text
}

/// One line of Markdown that shows the text and has no other effect.
fn inline(text: &str) -> String {
    let is_invisible = |letter: char| {
        letter.is_control() || matches!(letter, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    };
    let mut line: String = text
        .chars()
        .take(MAX_ITEM_CHARS)
        .map(|letter| if is_invisible(letter) { ' ' } else { letter })
        .collect();
    if text.chars().count() > MAX_ITEM_CHARS {
        line.push_str(" ...");
    }
    let mut words = Vec::new();
    // Messages put commands between backticks.
    for (index, part) in line.split('`').enumerate().filter(|(_, part)| !part.trim().is_empty()) {
        if index % 2 == 1 {
            words.push(format!("`{}`", part.trim()));
        } else {
            words.extend(part.split_whitespace().map(word));
        }
    }
    words.join(" ")
}

fn word(text: &str) -> String {
    let core = text.trim_end_matches(['.', ',', ';', ':', '?', ')']);
    let is_plain = core
        .strip_prefix('(')
        .unwrap_or(core)
        .chars()
        .all(|letter| letter.is_alphanumeric() || letter == '\'');
    if is_plain { text.to_owned() } else { format!("`{core}`{}", &text[core.len()..]) }
}

#[cfg(test)]
mod tests {
    use super::{MAX_BYTES, inline, report};

    #[test]
    fn user_text_stays_text() {
        for (text, expected) in [
            (
                "app/notes isn't updated (yet): run `hearth upgrade`",
                "`app/notes` isn't updated (yet): run `hearth upgrade`",
            ),
            ("@anna #1 www.example.org :smile:", "`@anna` `#1` `www.example.org` `:smile`:"),
            ("![a](b) <img src=x> **a** $a$", "`![a](b`) `<img` `src=x>` `**a**` `$a$`"),
            ("a\n\n# b\r- c\u{202e}", "a `#` b `-` c"),
            ("``` <b> ` <i> \\", "`<b>` `<i>` `\\`"),
        ] {
            assert_eq!(inline(text), expected);
        }
    }

    #[test]
    fn report_fits_in_a_comment() {
        let text = report(&[], None, &vec!["a".repeat(5000); 100]);
        assert!(text.len() < MAX_BYTES + 100 && text.ends_with("has the rest.\n"));
    }
}
