//! Recognizes secrets in texts: compose files, commands, URLs and log lines.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::LazyLock;

use regex::{Captures, Regex};
use serde_json::Value;

/// Replaces every removed secret.
pub const REDACTED: &str = "(redacted)";

/// Parts of names whose values are secret.
const SECRET_PARTS: &str = "pass(?:word|wd|phrase|code)?|pwd|secret|token|api[_-]?key|access[_-]?key|private[_-]?key|[a-z]+[_-]key|credential|auth(?:orization)?|cookie|salt|signature|pepper|dsn";

/// Harmless words that contain such a part.
const HARMLESS_NAMES: [&str; 6] = ["author", "authority", "authors", "secrets", "compass", "passed"];

/// Short words that count only as a whole word of a name: `DB_PW`, `adminPin`, `masterKey`.
const SECRET_WORDS: &str =
    r"\b(?:[\w.-]*[_.-])?(?:pw|pin)\d*(?:[_.-][\w.-]*)?|(?-i:\b[\w.-]*[a-z0-9](?:Key|Pw|Pin)\b)";

/// A quoted value, or an unquoted one up to the next separator. A separator that is directly followed by text is part of the
/// value.
const VALUE: &str = r#""(?:[^"\\]|\\.)*"|'[^']*'|[^\s"'{\[](?:[^\n,}\]"']|[,}\]'][\w!@#$%^&*+=.~-])*"#;

static NAME: LazyLock<Regex> = LazyLock::new(|| {
    regex(&format!(
        r"(?i)(?:{SECRET_PARTS})|(?:^|[_.\s-])(?:pw|pin)\d*(?:$|[_.\s-])|(?-i:[a-z0-9](?:Key|Pw|Pin)(?:$|[_.\s-]))"
    ))
});
/// `NAME: value`, `NAME=value`, `"name": "value"`.
static PAIR: LazyLock<Regex> = LazyLock::new(|| {
    regex(&format!(
        r#"(?i)((?:[\w.-]*(?:{SECRET_PARTS})[\w.-]*|{SECRET_WORDS})(?: is)?["']?\s*[:=][ \t]*)({VALUE})"#
    ))
});
/// The same on its own line, where an unquoted value reaches to the end of the line.
static LINE: LazyLock<Regex> = LazyLock::new(|| {
    regex(&format!(
        r#"(?im)^([ \t]*(?:-[ \t]+|export[ \t]+)?["']?(?:[\w.-]*(?:{SECRET_PARTS})[\w.-]*|{SECRET_WORDS})["']?[ \t]*(?::[ \t]|=)[ \t]*)([^\s"'][^\n]*)$"#
    ))
});
/// `--password value`, `"--password", "value"`.
static FLAG: LazyLock<Regex> = LazyLock::new(|| {
    regex(&format!(
        r#"(?i)(--?(?:[\w-]*(?:{SECRET_PARTS})[\w-]*|{SECRET_WORDS})["']?(?:\s*,\s*|\s+(?:- )?))("[^"]*"|'[^']*'|[^\s,"'\]\-][^\s,"'\]]*)"#
    ))
});
/// An environment variable with its value.
static VARIABLE: LazyLock<Regex> =
    LazyLock::new(|| regex(&format!(r#"(\b[A-Z][A-Z0-9_]+["']?\s*(?:=|:[ \t])[ \t]*)({VALUE})"#)));
/// `scheme://user:password@host`.
static USER: LazyLock<Regex> = LazyLock::new(|| regex(r#"(\w[\w+.-]*://)([^/\s@"']+)@"#));
/// JSON web tokens, tokens of Hearth and of well-known services, and authorization headers.
static TOKENS: LazyLock<Regex> = LazyLock::new(|| {
    regex(
        r"eyJ[\w-]{8,}\.[\w-]{4,}(?:\.[\w-]*)?|\bhearth_[0-9a-f]{16,}|\bgh[pousr]_\w{16,}|\bgithub_pat_\w{16,}|\bglpat-[\w-]{16,}|\bxox[abprs]-[\w-]{8,}|\bsk-[\w-]{16,}|\bAKIA[0-9A-Z]{12,}|\b(?:Bearer|Basic)\s+[\w+/.=~-]{4,}",
    )
});
/// A private key in PEM format, also if its end is missing.
static PEM: LazyLock<Regex> = LazyLock::new(|| {
    regex(r"(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*PRIVATE KEY-----|\z)")
});
static COMMENT: LazyLock<Regex> = LazyLock::new(|| regex(r"(?m)(^|\s)#[^\n]*$"));
/// Booleans, numbers, durations, sizes, time zones, locales, paths, URLs without a user, words, hosts and references.
static HARMLESS: LazyLock<Regex> = LazyLock::new(|| {
    regex(
        r"(?i)^(?:\d{1,6}|\d+(?:\.\d+)?(?:ms|s|m|h|d|[kmgt]i?b?)|[a-z]+(?:/[a-z_]+){1,2}|[a-z]{2}_[a-z]{2}(?:\.utf-?8)?|/[\w./-]*|(?:https?|tcp|unix)://[\w.:/-]+|[a-z][a-z-]*(?:\.[a-z-]+)*(?::\d{1,5})?|\d{1,3}(?:\.\d{1,3}){3}(?::\d{1,5}|/\d{1,2})?|\$\{?[a-z_]+\}?|\(redacted\)|\(secret\))$",
    )
});

fn regex(pattern: &str) -> Regex {
    Regex::new(pattern).expect("every pattern is a constant that tests compile")
}

/// Whether the value of a field or variable with this name is secret.
pub(super) fn is_secret_name(name: &str) -> bool {
    NAME.is_match(name) && !HARMLESS_NAMES.iter().any(|word| name.eq_ignore_ascii_case(word))
}

/// Whether a value is certainly no secret.
pub(super) fn is_harmless(value: &str) -> bool {
    HARMLESS.is_match(value.trim())
}

/// The values that follow flags such as `--password` in a list of arguments.
pub(super) fn flag_values(items: &[Value]) -> BTreeSet<String> {
    let words: Vec<&str> = items.iter().map(|item| item.as_str().unwrap_or_default()).collect();
    let is_flag = |word: &str| word.starts_with('-') && !word.contains('=') && is_secret_name(word);
    words
        .windows(2)
        .filter(|pair| is_flag(pair[0]) && !pair[1].starts_with('-') && !pair[1].is_empty())
        .map(|pair| pair[1].to_owned())
        .collect()
}

/// The values in a text that have a secret name.
pub(super) fn secrets(text: &str) -> Vec<String> {
    let of = |pattern: &Regex| -> Vec<String> {
        pattern.captures_iter(text).filter_map(|found| Some(unquote(found.get(2)?.as_str()))).collect()
    };
    let users = USER
        .captures_iter(text)
        .filter_map(|found| found.get(2)?.as_str().split_once(':').map(|(_, password)| password.to_owned()));
    let mut found = of(&PAIR);
    if text.contains('\n') {
        found.extend(LINE.captures_iter(text).filter(has_plain_value).map(|found| unquote(&found[2])));
    }
    // Without comments after the value.
    let before_comments = found.iter().filter_map(|value| Some(unquote(value.split_once(" #")?.0)));
    found.extend(before_comments.collect::<Vec<_>>());
    found.extend(of(&FLAG));
    found.extend(users);
    found.extend(blocks(text).into_iter().map(|(_, text)| text));
    found.retain(|secret| !secret.is_empty() && !secret.starts_with("${") && !is_block_scalar(secret));
    found
}

/// Replaces everything in a text that looks like a secret.
pub(super) fn redact(text: &str) -> String {
    let mut clean = PEM.replace_all(text, REDACTED).into_owned();
    let is_file = clean.contains('\n');
    for (block, _) in blocks(&clean).into_iter().rev() {
        clean.replace_range(block, REDACTED);
    }
    clean = USER.replace_all(&clean, format!("${{1}}{REDACTED}@")).into_owned();
    clean = TOKENS.replace_all(&clean, REDACTED).into_owned();
    if is_file {
        let line = |found: &Captures<'_>| match has_plain_value(found) {
            true => replaced(found, |_| true),
            false => found[0].to_owned(),
        };
        clean = LINE.replace_all(&clean, line).into_owned();
    }
    clean = PAIR.replace_all(&clean, |found: &Captures<'_>| replaced(found, |_| true)).into_owned();
    clean = FLAG.replace_all(&clean, |found: &Captures<'_>| replaced(found, |_| true)).into_owned();
    if is_file {
        let is_secret = |value: &str| !is_harmless(value);
        clean = VARIABLE.replace_all(&clean, |found: &Captures<'_>| replaced(found, is_secret)).into_owned();
        // People write passwords into comments.
        clean = COMMENT.replace_all(&clean, "${1}# (comment removed)").into_owned();
    }
    clean
}

/// Whether a name is followed by a plain value instead of an inline map or list.
fn has_plain_value(found: &Captures<'_>) -> bool {
    !(found[1].trim_end().ends_with(':') && found[2].starts_with(['{', '[']))
}

fn replaced(found: &Captures<'_>, is_secret: impl Fn(&str) -> bool) -> String {
    let (name, value) = (&found[1], &found[2]);
    let shown = unquote(value);
    let is_kept =
        shown.is_empty() || shown.starts_with(REDACTED) || is_block_scalar(&shown) || is_reference(&shown);
    if is_kept || !is_secret(&shown) { format!("{name}{value}") } else { format!("{name}{REDACTED}") }
}

/// `${NAME}` without a default value.
fn is_reference(value: &str) -> bool {
    let name = value.strip_prefix("${").map(|rest| rest.trim_end_matches('}'));
    name.is_some_and(|name| name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_'))
}

/// Whether a value in YAML only announces a text in the following lines.
fn is_block_scalar(value: &str) -> bool {
    ["|", ">", "|-", ">-", "|+", ">+"].contains(&value)
}

fn unquote(value: &str) -> String {
    value.trim().trim_matches(['"', '\'']).to_owned()
}

/// YAML block scalars with a secret name, and `content` of compose files, each with its range.
fn blocks(text: &str) -> Vec<(Range<usize>, String)> {
    let (mut found, mut at, mut open) = (Vec::new(), 0, None::<(usize, usize)>);
    for line in text.split_inclusive('\n') {
        let (start, end) = (at, at + line.len());
        at = end;
        if let Some((depth, begun)) = open {
            if line.trim().is_empty() || indent(line) > depth {
                continue;
            }
            found.push(begun..start);
            open = None;
        }
        if begins_block(line) {
            open = Some((indent(line), end));
        }
    }
    found.extend(open.map(|(_, begun)| begun..text.len()));
    let lines = |range: Range<usize>| {
        let text = &text[range.clone()];
        // Keep the indentation and the last line break.
        let (lead, tail) = (text.len() - text.trim_start().len(), text.len() - text.trim_end().len());
        (range.start + lead..range.end - tail, text.trim().to_owned())
    };
    found.into_iter().filter(|range| !text[range.clone()].trim().is_empty()).map(lines).collect()
}

fn indent(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

fn begins_block(line: &str) -> bool {
    let named = line.trim().trim_start_matches("- ").split_once(':');
    named.is_some_and(|(name, rest)| {
        let name = name.trim_matches(['"', '\'']);
        is_block_scalar(rest.trim())
            && (is_secret_name(name)
                || name == "content"
                || name.chars().all(|c| c.is_ascii_uppercase() || c.is_ascii_digit() || c == '_'))
    })
}
