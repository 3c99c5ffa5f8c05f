//! Formats problems like compiler errors: message, file and line, with carets below the invalid word.

use hearth_meta::{Position, Problem};
use unicode_width::UnicodeWidthStr;

use super::{Style, paint};

/// Of a longer source line, only so many characters on each side of the problem are shown.
const CONTEXT: usize = 60;
/// Of a longer message, which quotes a long value, only so many bytes at each end are shown.
const MESSAGE_END: usize = 400;
const ELLIPSIS: &str = "...";

/// A problem as several lines of text. `text` is the content of its file.
pub(crate) fn show(problem: &Problem, text: &str) -> Vec<String> {
    let (file, Some(Position { line, column })) =
        (problem.file.as_deref().unwrap_or("the file"), problem.position)
    else {
        let prefix = problem.file.as_deref().map(|file| format!("{file}: ")).unwrap_or_default();
        return vec![format!("{}: {prefix}{}", paint(Style::Error, "error"), describe(problem))];
    };
    let margin = " ".repeat(line.to_string().len());
    let source = text.lines().nth(line.saturating_sub(1)).unwrap_or_default().replace('\t', " ");
    let (source, place) = excerpt(&source, column.saturating_sub(1));
    let before = String::from_iter(source.chars().chain(std::iter::repeat(' ')).take(place));
    let carets = format!("{}{}", " ".repeat(before.width()), "^".repeat(word_width(&source, place + 1)));
    let rule = paint(Style::Dim, "|");
    vec![
        format!("{}: {}", paint(Style::Error, "error"), paint(Style::Bold, &describe(problem))),
        format!("{margin}{} {file}:{line}:{column}", paint(Style::Dim, "-->")),
        format!("{margin} {rule}"),
        format!("{} {rule} {source}", paint(Style::Dim, &line.to_string())),
        format!("{margin} {rule} {}", paint(Style::Error, &carets)),
    ]
}

/// The part of a line around the character at `index`, and the index of that character in the part.
fn excerpt(line: &str, index: usize) -> (String, usize) {
    let length = line.chars().count();
    let index = index.min(length);
    if length <= 2 * CONTEXT {
        return (line.to_owned(), index);
    }
    let start = index.saturating_sub(CONTEXT).min(length - 2 * CONTEXT);
    let lead = if start > 0 { ELLIPSIS } else { "" };
    let tail = if start + 2 * CONTEXT < length { ELLIPSIS } else { "" };
    let part = String::from_iter(line.chars().skip(start).take(2 * CONTEXT));
    (format!("{lead}{part}{tail}"), lead.len() + index - start)
}

fn describe(problem: &Problem) -> String {
    let field = if problem.field.is_empty() { String::new() } else { format!("{}: ", problem.field) };
    let text = format!("{field}{}", problem.message);
    if text.len() <= 2 * MESSAGE_END + ELLIPSIS.len() {
        return text;
    }
    let (end, start) =
        (text.floor_char_boundary(MESSAGE_END), text.floor_char_boundary(text.len() - MESSAGE_END));
    format!("{}{ELLIPSIS}{}", &text[..end], &text[start..])
}

/// The width of the word at a column: a key up to its colon, or a value up to the end of the line.
fn word_width(line: &str, column: usize) -> usize {
    let rest: String = line.chars().skip(column.saturating_sub(1)).collect();
    let end = rest.find(": ").or_else(|| rest.strip_suffix(':').map(str::len));
    let word = end.map_or(rest.as_str(), |end| &rest[..end]);
    let word = word.split(" #").next().unwrap_or_default().trim_end();
    word.width().max(1)
}

/// The number of problems and their file, followed by the outcome.
pub(crate) fn count(problems: &[Problem], outcome: &str) -> String {
    let mut files: Vec<&str> = problems.iter().filter_map(|problem| problem.file.as_deref()).collect();
    files.dedup();
    let count = match problems.len() {
        1 => "1 problem".to_owned(),
        count => format!("{count} problems"),
    };
    match files.as_slice() {
        [] => format!("{count}; {outcome}"),
        [file] => format!("{count} in {file}; {outcome}"),
        files => format!("{count} in {} files; {outcome}", files.len()),
    }
}

#[cfg(test)]
mod tests {
    use hearth_meta::{Position, Problem};

    use super::show;
    use crate::output::strip_colors;

    #[test]
    fn shortens_long_line_and_message() {
        let filler = "é".repeat(400_000);
        let text = format!("{filler} stte: {filler}");
        let problem = Problem::new("spec", format!("unknown field {filler}; remove it"))
            .at("photos.yaml", Position { line: 1, column: 400_002 });
        let lines: Vec<String> = show(&problem, &text).iter().map(|line| strip_colors(line)).collect();
        assert!(lines.iter().all(|line| line.len() < 1000) && lines[0].ends_with("; remove it"));
        let column = |line: &str, wanted: char| line.chars().position(|it| it == wanted);
        assert_eq!(column(&lines[3], 's'), column(&lines[4], '^'));
        assert!(lines[4].ends_with(" ^^^^"), "{}", lines[4]);
    }

    #[test]
    fn puts_carets_below_invalid_word() {
        let text = "kind: App\nspec:\n  stte: Running\n";
        let problem = Problem::new("spec.stte", "unknown field \"stte\"; did you mean \"state\"?")
            .at("photos.yaml", Position { line: 3, column: 3 });
        let lines: Vec<String> = show(&problem, text).iter().map(|line| strip_colors(line)).collect();
        assert_eq!(
            lines,
            [
                "error: spec.stte: unknown field \"stte\"; did you mean \"state\"?",
                " --> photos.yaml:3:3",
                "  |",
                "3 |   stte: Running",
                "  |   ^^^^",
            ]
        );
    }
}
