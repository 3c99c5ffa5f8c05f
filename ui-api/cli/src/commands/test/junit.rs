//! Results of test cases as JUnit XML: a test suite for each file, a test case for each case and each check.

use std::path::Path;

use hearth_simulation::cases::{CaseFile, Outcome, SuiteError};

use super::report;

/// `repeat` returns the command that repeats a case.
pub(super) fn report(
    files: &[CaseFile],
    outcomes: &[Outcome],
    repeat: impl Fn(&Outcome) -> String,
) -> String {
    let all: f64 = seconds(outcomes.iter());
    let mut text = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    text += &format!(
        "<testsuites name=\"hearth test\" tests=\"{}\" failures=\"{}\" errors=\"0\" skipped=\"{}\" time=\"{all:.3}\">\n",
        outcomes.len(),
        failures(outcomes.iter()),
        skipped(outcomes.iter())
    );
    for file in files {
        let results: Vec<&Outcome> = outcomes.iter().filter(|outcome| outcome.file == file.path).collect();
        if results.is_empty() {
            continue;
        }
        let name = escaped(&file.path.display().to_string());
        text += &format!(
            "  <testsuite name=\"{name}\" tests=\"{}\" failures=\"{}\" errors=\"0\" skipped=\"{}\" time=\"{:.3}\">\n",
            results.len(),
            failures(results.iter().copied()),
            skipped(results.iter().copied()),
            seconds(results.iter().copied())
        );
        results.iter().for_each(|outcome| case(outcome, &name, &repeat(outcome), &mut text));
        text += "  </testsuite>\n";
    }
    text += "</testsuites>\n";
    text
}

/// The report of a folder that cannot be tested. It contains an error, so that CI does not take it for a
/// success.
pub(super) fn invalid_suite(folder: &Path, error: &SuiteError) -> String {
    let name = escaped(&folder.display().to_string());
    let (message, details) = error.describe();
    let (message, details) = (escaped(&message), content(&details));
    let counts = "tests=\"1\" failures=\"0\" errors=\"1\" skipped=\"0\" time=\"0.000\"";
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"hearth test\" {counts}>\n  \
         <testsuite name=\"{name}\" {counts}>\n    <testcase name=\"valid test cases\" classname=\"{name}\" \
         file=\"{name}\" time=\"0.000\">\n      <error message=\"{message}\" type=\"rejected\">{details}</error>\n    \
         </testcase>\n  </testsuite>\n</testsuites>\n"
    )
}

fn case(outcome: &Outcome, suite: &str, repeat: &str, text: &mut String) {
    let name = escaped(&outcome.name);
    *text += &format!(
        "    <testcase name=\"{name}\" classname=\"{suite}\" file=\"{suite}\" time=\"{:.3}\"",
        outcome.duration.as_secs_f64()
    );
    if let Some(reason) = &outcome.skipped {
        *text += &format!("><skipped message=\"{}\"/></testcase>\n", escaped(reason));
        return;
    }
    let Some(failure) = &outcome.failure else {
        *text += "/>\n";
        return;
    };
    let message = escaped(failure.message.lines().next().unwrap_or_default());
    let details: Vec<String> =
        report::lines(outcome, repeat).iter().map(|line| crate::output::strip_colors(line)).collect();
    *text += ">\n";
    *text += &format!(
        "      <failure message=\"{message}\" type=\"failure\">{}</failure>\n",
        content(&details.join("\n"))
    );
    if !outcome.timeline.is_empty() {
        *text += &format!("      <system-out>{}</system-out>\n", content(&outcome.timeline.join("\n")));
    }
    *text += "    </testcase>\n";
}

fn failures<'a>(outcomes: impl Iterator<Item = &'a Outcome>) -> usize {
    outcomes.filter(|outcome| outcome.failure.is_some()).count()
}

fn skipped<'a>(outcomes: impl Iterator<Item = &'a Outcome>) -> usize {
    outcomes.filter(|outcome| outcome.skipped.is_some()).count()
}

fn seconds<'a>(outcomes: impl Iterator<Item = &'a Outcome>) -> f64 {
    outcomes.map(|outcome| outcome.duration.as_secs_f64()).sum()
}

/// Escapes the content of an element, where line breaks and tabs are kept as they are.
fn content(text: &str) -> String {
    escaped(text).replace("&#10;", "\n").replace("&#9;", "\t")
}

/// Escapes text for XML 1.0, also in attributes. Characters that XML does not allow are replaced.
fn escaped(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            '&' => escaped += "&amp;",
            '<' => escaped += "&lt;",
            '>' => escaped += "&gt;",
            '"' => escaped += "&quot;",
            '\'' => escaped += "&apos;",
            // Readers replace line breaks and tabs in attributes with spaces.
            '\n' => escaped += "&#10;",
            '\t' => escaped += "&#9;",
            letter if letter.is_control() || matches!(letter, '\u{fffe}' | '\u{ffff}') => {
                escaped.push('\u{fffd}')
            }
            letter => escaped.push(letter),
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use std::path::Path;
    use std::time::Duration;

    use super::report;
    use hearth_simulation::cases::CaseFile;
    use hearth_simulation::cases::run::{Failure, Outcome};

    #[test]
    fn replaces_characters_that_xml_does_not_allow() {
        let failure = Failure { message: "a < b & \u{1b}[31m\"c\"".into(), ..Failure::default() };
        let outcome = Outcome {
            duration: Duration::from_millis(1500),
            failure: Some(failure),
            timeline: vec!["- apply".into()],
            ..Outcome::new(Path::new("cases/a&b.yaml"), "it's <one>")
        };
        let passed = Outcome { name: "two".into(), failure: None, ..outcome.clone() };
        let files = [CaseFile { path: "cases/a&b.yaml".into(), cases: vec![] }];
        let text = report(&files, &[outcome, passed], |_| "hearth test .".into());
        assert!(text.contains("<testsuite name=\"cases/a&amp;b.yaml\" tests=\"2\" failures=\"1\" errors=\"0\" skipped=\"0\" time=\"3.000\">"), "{text}");
        assert!(text.contains("name=\"it&apos;s &lt;one&gt;\""), "{text}");
        assert!(text.contains("message=\"a &lt; b &amp; \u{fffd}[31m&quot;c&quot;\""), "{text}");
        assert!(text.contains("<testcase name=\"two\" classname=\"cases/a&amp;b.yaml\" file=\"cases/a&amp;b.yaml\" time=\"1.500\"/>"), "{text}");
        assert!(!text.chars().any(|letter| letter.is_control() && letter != '\n'), "{text:?}");
    }
}
