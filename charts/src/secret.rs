//! Placeholders for secret values, so that their content is never part of a model.
//!
//! A placeholder is the name of the value between two Unicode noncharacters, which no file may contain. It goes
//! through all stages as text, and admission converts it to a reference.

const OPEN: char = '\u{fdd0}';
const CLOSE: char = '\u{fdd1}';

pub(crate) fn placeholder(name: &str) -> String {
    format!("{OPEN}{name}{CLOSE}")
}

pub(crate) fn has_placeholder(text: &str) -> bool {
    text.contains([OPEN, CLOSE])
}

/// Splits a text into literal parts and names of secrets.
pub(crate) fn parts(text: &str) -> Vec<Part<'_>> {
    let mut parts = Vec::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once(OPEN) {
        let Some((name, left)) = after.split_once(CLOSE) else { break };
        if !before.is_empty() {
            parts.push(Part::Text(before));
        }
        parts.push(Part::Secret(name));
        rest = left;
    }
    if !rest.is_empty() || parts.is_empty() {
        parts.push(Part::Text(rest));
    }
    parts
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Part<'a> {
    Text(&'a str),
    Secret(&'a str),
}

/// Replaces placeholders by `${NAME}`, for messages.
pub(crate) fn with_variable_names(text: &str) -> String {
    text.replace(OPEN, "${").replace(CLOSE, "}")
}
