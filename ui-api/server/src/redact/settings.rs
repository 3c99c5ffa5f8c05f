//! Finds the values of settings with a secret name, in any common syntax.
//!
//! Logs and commands quote fragments of files, so no parser is used. Each word is checked as a possible name, and the text
//! after it decides where its value is: `name = value`, `<name>value</name>`, `--name value` or `name value`.

use std::ops::Range;
use std::sync::LazyLock;

use regex::Regex;

use super::Level;
use super::names::{self, is_in, regex};

const QUOTES: [char; 2] = ['"', '\''];
const BLANKS: [char; 2] = [' ', '\t'];
/// Names that also occur in sentences, followed by any word.
const ORDINARY_WORDS: &str = "password passwords passphrase pass secret token tokens credential credentials pin salt auth authorization cookie \
     signature community";

/// The field `value` after a name: `key="Password" value="…"`, or a variable in the style of Kubernetes.
static VALUE_FIELD: LazyLock<Regex> =
    LazyLock::new(|| regex(r#"\A["']?\s*,?\s*["']?value["']?[ \t]*[:=][ \t]*"#));
/// The start of a map whose first field is the value, as in the `configs` of a compose file.
static INNER_FIELD: LazyLock<Regex> =
    LazyLock::new(|| regex(r#"\A(?:\{\s*|\r?\n\s+)["']?(?:content|value)["']?:[ \t]*"#));
/// The rest of an XML tag, and the element's text.
static ELEMENT: LazyLock<Regex> = LazyLock::new(|| {
    regex(r#"\A(?:</(?:key|name)>\s*<[a-z]+|["' ][^<>\n]*)?>\s*(?:<!\[CDATA\[(.*?)\]\]>|([^<]*?))\s*</"#)
});
/// What separates a flag or directive from its argument, in a command or in a list of arguments.
pub(super) const SEPARATOR: &str = r#"(?:["']?\s*,\s*|["']?\s*\n\s*-[ \t]+|["']?[ \t]+(?:\\\n\s*)?)"#;
static BEFORE_ARGUMENT: LazyLock<Regex> = LazyLock::new(|| regex(&format!(r"\A{SEPARATOR}(?:is )?")));

/// A word, and the text around it.
struct Setting<'a> {
    before: &'a str,
    name: &'a str,
    after: &'a str,
    level: Level,
    is_in_file: bool,
}

/// The ranges of secret values in a text.
pub(super) fn find(text: &str, level: Level) -> Vec<Range<usize>> {
    let (mut found, mut at, is_in_file) = (Vec::new(), 0, text.contains('\n'));
    while let Some(start) = text[at..].find(is_name_char).map(|offset| at + offset) {
        at = text[start..].find(|it| !is_name_char(it)).map_or(text.len(), |length| start + length);
        let setting =
            Setting { before: &text[..start], name: &text[start..at], after: &text[at..], level, is_in_file };
        if let Some(value) = setting.find_secret().filter(|value| !value.is_empty()) {
            found.push(at + value.start..at + value.end);
            at += value.end;
        }
    }
    found
}

pub(super) fn is_name_char(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "_.-".contains(letter)
}

/// All ranges are positions in `after`.
impl Setting<'_> {
    fn find_secret(&self) -> Option<Range<usize>> {
        if self.after.is_empty() || !self.name.contains(|it: char| it.is_ascii_alphabetic()) {
            return None;
        }
        let is_named = names::is_credential_name(self.name) || self.is_second_word_of_key();
        let is_set = |value: &Range<usize>| !names::is_placeholder(&self.after[value.clone()]);
        if self.before.ends_with("${") {
            let default = self.after.strip_prefix(":-").filter(|_| is_named)?;
            return Some(2..2 + default.find(['}', '\n'])?).filter(is_set);
        }
        if let Some(start) = self.find_assignment() {
            return self.assigned_secret(start, is_named);
        }
        if !is_named || self.before.ends_with('$') {
            return None;
        }
        if let Some(field) = VALUE_FIELD.find(self.after) {
            return self.assigned_secret(field.end(), true);
        }
        self.element_text().or_else(|| self.after_bare_colon()).or_else(|| self.argument()).filter(is_set)
    }

    /// As in `API key: …`.
    fn is_second_word_of_key(&self) -> bool {
        let previous = self.before.strip_suffix(' ').and_then(|it| it.rsplit(|it| !is_name_char(it)).next());
        is_in("key", self.name)
            && previous.is_some_and(|word| is_in("api access secret private license encryption master", word))
    }

    /// Returns the position after `=`, `=>`, `:=` or `: `.
    fn find_assignment(&self) -> Option<usize> {
        let rest = self.after.strip_prefix(" is").filter(|it| it.starts_with(':')).unwrap_or(self.after);
        let is_quoted = rest.starts_with(QUOTES);
        let rest = rest.trim_start_matches(['"', '\'', ']']).trim_start_matches(BLANKS);
        let is_spaced = |value: &&str| is_quoted || value.chars().next().is_none_or(char::is_whitespace);
        let value = ["=>", ":=", "="].iter().find_map(|sign| rest.strip_prefix(sign));
        let value = value.or_else(|| rest.strip_prefix(':').filter(is_spaced))?;
        Some(self.after.len() - value.trim_start_matches(BLANKS).len())
    }

    fn assigned_secret(&self, start: usize, is_named: bool) -> Option<Range<usize>> {
        let is_strict = self.level == Level::Strict;
        let is_suspicious = is_strict && names::is_suspicious_name(self.name);
        let is_content = is_strict && self.is_in_file && self.name == "content";
        let is_variable = is_strict && self.is_in_file && names::is_variable_name(self.name);
        if !(is_named || is_suspicious || is_content || is_variable) {
            let rest = self.after[start..].trim_start_matches(QUOTES);
            let (start, length) = (
                self.after.len() - rest.len(),
                rest.bytes().take_while(|it| names::is_token_byte(*it)).count(),
            );
            return names::is_generated_key(self.name, &rest[..length]).then_some(start..start + length);
        }
        let inner = INNER_FIELD.find(&self.after[start..]).filter(|_| is_named);
        let start = start + inner.map_or(0, |field| field.end());
        if !is_content && names::is_reference(self.after[start..].trim_start_matches(['"', '\'', '\\'])) {
            return None;
        }
        let range = self.value_at(start)?;
        let value = &self.after[range.clone()];
        // A config with a name such as `set-password` may be a script, whose lines are checked separately.
        let is_named = is_named && !(inner.is_some() && value.contains('\n'));
        let value = value.split(" #").next().unwrap_or(value).trim_end();
        let is_secret = is_content
            || is_named && !names::is_placeholder(value)
            || is_suspicious && !names::is_url(value)
            || is_variable && !names::is_harmless(value) && !names::is_url(value);
        is_secret.then_some(range)
    }

    fn value_at(&self, start: usize) -> Option<Range<usize>> {
        let (sign, rest) = self.after.split_at(start);
        let line_length = || rest.find(['\n', '\r']).unwrap_or(rest.len());
        let is_structure = sign.ends_with([' ', '\t', ':']);
        let (skipped, length) = match rest.chars().next()? {
            '\n' | '\r' if sign.contains(':') => {
                return self.block(start).filter(|it| !has_fields(&self.after[it.clone()]));
            }
            '|' | '>' if rest[1..line_length()].bytes().all(|it| b"+-0123456789 ".contains(&it)) => {
                return self.block(start);
            }
            // The quote ends a text such as `"PASSWORD="`.
            quote @ ('"' | '\'')
                if self.before.ends_with(quote) && sign == "=" && word_length(&rest[1..]) == 0 =>
            {
                return None;
            }
            '"' | '\'' => return Some(quoted(rest, start)),
            '{' if is_structure => return None,
            '[' if is_structure => {
                (1, rest[1..].find([']', '{']).filter(|end| rest[1 + end..].starts_with(']'))?)
            }
            _ if self.before.ends_with(['?', '&']) => {
                (0, rest.find(|it: char| it.is_whitespace() || "&\"'".contains(it)).unwrap_or(rest.len()))
            }
            _ if self.is_in_file && self.starts_line() => (0, line_length()),
            // The line of a file in a quoted text ends with an escaped line break.
            _ if self.before.trim_end_matches(|it| !"\"\n".contains(it)).ends_with('"') => {
                (0, rest[..inline_length(rest)].split("\\n").next()?.len())
            }
            _ => (0, inline_length(rest)),
        };
        Some(start + skipped..start + skipped + rest[skipped..skipped + length].trim_end().len())
    }

    fn starts_line(&self) -> bool {
        let before = self.before.trim_end_matches("export ").trim_end_matches([' ', '\t', '-']);
        before.is_empty() || before.ends_with('\n')
    }

    /// The following lines that are indented further than the name, or are its list items.
    fn block(&self, start: usize) -> Option<Range<usize>> {
        let indent = |line: &str| line.len() - line.trim_start().len();
        let own_line = &self.before[self.before.rfind('\n').map_or(0, |at| at + 1)..];
        let depth = own_line.len() - own_line.trim_start_matches([' ', '\t', '-']).len();
        let first = start + self.after[start..].find('\n')? + 1;
        let is_inside = |line: &&str| {
            line.trim().is_empty()
                || indent(line) > depth
                || indent(line) == depth && line.trim_start().starts_with("- ")
        };
        let length: usize =
            self.after[first..].split_inclusive('\n').take_while(is_inside).map(str::len).sum();
        let block = &self.after[first..first + length];
        let skipped = length - block.trim_start().trim_start_matches("- ").len();
        Some(first + skipped..first + block.trim_end().len().max(skipped))
    }

    fn element_text(&self) -> Option<Range<usize>> {
        let found =
            self.before.ends_with(['<', '>', ':', '"', '\'']).then(|| ELEMENT.captures(self.after))??;
        found.get(1).or(found.get(2)).map(|text| text.range())
    }

    /// As in `password:hunter2`, but not in an image reference, `host:port` or a mount.
    fn after_bare_colon(&self) -> Option<Range<usize>> {
        let rest = self.after.strip_prefix(':').filter(|_| !self.before.ends_with(['/', '@']))?;
        let value = &rest[..word_length(rest)];
        let number = value.trim_start_matches('v').trim_start_matches(|it: char| it.is_ascii_digit());
        let is_version =
            number.len() < value.len() && (number.is_empty() || number.starts_with(['.', '-', '/', '@']));
        let is_other = is_version || value.starts_with(['/', ':']) || is_in("latest stable", value);
        (!is_other).then_some(1..1 + value.len())
    }

    /// The argument of a flag such as `--password`, of a directive such as `requirepass`, or in a sentence.
    fn argument(&self) -> Option<Range<usize>> {
        let separator = BEFORE_ARGUMENT.find(self.after).filter(|_| !self.name.ends_with('.'))?;
        let (start, rest) = (separator.end(), &self.after[separator.end()..]);
        let is_quoted = rest.starts_with(QUOTES);
        let range = if is_quoted { quoted(rest, start) } else { start..start + word_length(rest) };
        let value = &self.after[range.clone()];
        if value.starts_with(['-', '{', '(']) && !is_quoted
            || names::is_reference(rest.trim_start_matches(QUOTES))
        {
            return None;
        }
        if self.name.starts_with('-') {
            return (!value.starts_with("--")).then_some(range);
        }
        // Other lists, such as the `secrets` of a service, only have names. A function call has a name and its value.
        let is_call = self.before.trim_end_matches(QUOTES).trim_end_matches(' ').ends_with('(');
        if separator.as_str().contains([',', '\n']) || self.before.ends_with('/') {
            return (is_call && is_quoted).then_some(range);
        }
        let remainder = self.after[range.end..].trim_start_matches(['"', '\'', ' ', '\t', ';', '\r']);
        let ends_line = remainder.is_empty() || remainder.starts_with(['\n', '#']);
        let is_directive =
            ends_line && (!is_in(ORDINARY_WORDS, self.name) || self.is_in_file && self.starts_line());
        // Hearth's own messages name Secrets and Tokens.
        let names_object = is_in("secret token tokens credentials", self.name)
            && (names::is_object_name(value) || names::is_harmless(value));
        let is_unusual =
            value.contains(|it: char| it.is_ascii_digit()) && value.len() >= 6 || names::looks_random(value);
        let is_statement = is_quoted && is_in("password passphrase", self.name);
        (is_directive && self.is_in_file || is_statement || is_unusual && !names_object).then_some(range)
    }
}

/// Whether a block of YAML is a map, whose fields have names of their own.
fn has_fields(block: &str) -> bool {
    let first = block.lines().next().unwrap_or_default().trim_end();
    first.contains(": ") || first.ends_with(':') || first.starts_with(['#', '{'])
}

/// The content of the quoted text at the start of `text`, moved by `offset`. Without a closing quote, it ends with its line.
fn quoted(text: &str, offset: usize) -> Range<usize> {
    let is_triple = text.starts_with("\"\"\"") || text.starts_with("'''");
    let (quote, content) = text.split_at(if is_triple { 3 } else { 1 });
    let is_end = |at: &usize| {
        let (inside, rest) = (&content[..*at], &content[at + quote.len()..]);
        let is_escaped = quote == "\"" && (inside.len() - inside.trim_end_matches('\\').len()) % 2 == 1;
        let is_doubled = quote == "'" && (rest.starts_with('\'') || inside.ends_with('\''));
        !is_escaped && !is_doubled
    };
    let end = content.match_indices(quote).map(|(at, _)| at).find(is_end);
    let length = end.or_else(|| content.find('\n')).unwrap_or(content.len());
    offset + quote.len()..offset + quote.len() + length
}

/// An unquoted value ends with its line or at a separator, unless more text follows the separator directly.
fn inline_length(text: &str) -> usize {
    let continues = |at: usize| {
        text[at + 1..].starts_with(|it: char| it.is_alphanumeric() || "_!@#$%^&*+=.~-".contains(it))
    };
    let mut separators = text.match_indices(['\n', '\r', ',', '}', ']', '"', '\'']);
    separators
        .find(|(at, sign)| ["\n", "\r"].contains(sign) || !continues(*at))
        .map_or(text.len(), |(at, _)| at)
}

fn word_length(text: &str) -> usize {
    let word = text.split(char::is_whitespace).next().unwrap_or_default();
    word[..inline_length(word)].trim_end_matches(';').len()
}
