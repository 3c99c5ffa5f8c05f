//! Variables that have no value in the tree, because the owner supplies them at deployment.
//!
//! Compose would make them empty, which can turn off a password or mount another directory. Instead, a marker with the
//! variable's name passes through the conversion as text, and becomes a reference again at the end. Fields that cannot
//! hold text get a stand-in or are left out, and each such choice is reported.

use std::collections::BTreeSet;
use std::ops::Range;

use hearth_charts::package::PROVIDED_VARIABLES;
use serde_json::Value;

use super::variables::Values;

const MARKER: &str = "hearth-unset-";
/// The stand-in for a port number. No container uses this port.
pub(super) const UNKNOWN_PORT: u16 = 1;
/// The fields of a service in which a marker is valid.
const TEXT_FIELDS: [&str; 11] = [
    "build",
    "command",
    "entrypoint",
    "env_file",
    "environment",
    "extends",
    "label_file",
    "labels",
    "network_mode",
    "test",
    "volumes",
];

pub(super) fn marker(name: &str) -> String {
    format!("{MARKER}{name}-")
}

pub(super) fn has_marker(text: &str) -> bool {
    text.contains(MARKER)
}

/// Replaces each marker with the result for its variable's name.
pub(super) fn replace_markers(text: &str, mut replace: impl FnMut(&str) -> String) -> String {
    let mut parts = text.split(MARKER);
    let mut result = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (name, rest) = part.split_once('-').unwrap_or((part, ""));
        result.push_str(&replace(name));
        result.push_str(rest);
    }
    result
}

/// Turns markers back into `${NAME}`.
pub(super) fn with_references(text: &str) -> String {
    replace_markers(text, |name| format!("${{{name}}}"))
}

/// Whether Hearth sets the variable for every app.
pub(super) fn is_provided(name: &str) -> bool {
    PROVIDED_VARIABLES.iter().any(|(provided, _)| *provided == name)
}

/// A use of a variable in a text.
pub(super) struct Reference<'a> {
    pub(super) range: Range<usize>,
    pub(super) name: &'a str,
    pub(super) has_default: bool,
}

/// Returns the variables of a text, including those in defaults.
pub(super) fn find_references(text: &str) -> Vec<Reference<'_>> {
    let (mut references, mut at) = (Vec::new(), 0);
    while let Some(start) = text[at..].find('$').map(|offset| at + offset) {
        let rest = &text[start + 1..];
        let (inner, is_braced) = rest.strip_prefix('{').map_or((rest, false), |inner| (inner, true));
        let after = inner.trim_start_matches(|it: char| it.is_ascii_alphanumeric() || it == '_');
        let (name, name_end) = (&inner[..inner.len() - after.len()], text.len() - after.len());
        if !name.starts_with(|it: char| !it.is_ascii_digit()) {
            at = start + if rest.starts_with('$') { 2 } else { 1 };
            continue;
        }
        let has_default = is_braced && after.trim_start_matches(':').starts_with(['-', '+']);
        let brace = if is_braced { after.find('}') } else { None };
        let end = brace.map_or(name_end, |offset| name_end + offset + 1);
        references.push(Reference { range: start..end, name, has_default });
        at = if has_default { name_end } else { end };
    }
    references
}

/// Replaces the unset variables of a Compose document before it is loaded.
pub(super) struct StandIns<'a> {
    pub(super) values: &'a Values,
    /// All variables that the document uses.
    pub(super) used: &'a mut BTreeSet<String>,
    pub(super) decisions: &'a mut Vec<String>,
}

impl StandIns<'_> {
    pub(super) fn fill_document(&mut self, document: &mut Value) {
        let Some(sections) = document.as_object_mut() else { return };
        sections.retain(|section, content| match section.as_str() {
            "services" => {
                for (name, service) in content.as_object_mut().into_iter().flatten() {
                    let Some(fields) = service.as_object_mut() else { continue };
                    fields
                        .retain(|field, value| self.fill(value, field, &format!("services.{name}.{field}")));
                }
                true
            }
            "name" => self.fill(content, "name", "name"),
            // The parser has expanded the aliases of an extension, so its own text is not needed.
            _ if section.starts_with("x-") => find_references(&content.to_string()).is_empty(),
            _ => self.fill(content, "volumes", section),
        });
    }

    /// Returns whether the value stays in the document.
    fn fill(&mut self, value: &mut Value, field: &str, place: &str) -> bool {
        match value {
            Value::String(text) => return self.fill_text(text, field, place),
            Value::Array(items) => items.retain_mut(|item| self.fill(item, field, place)),
            Value::Object(fields) => fields.retain(|name, value| {
                // Compose passes on a variable that is listed without a value.
                self.used.extend(value.is_null().then(|| name.clone()));
                self.fill(
                    value,
                    if matches!(field, "healthcheck" | "deploy") || name == "host_ip" && field == "ports" {
                        name.as_str()
                    } else {
                        field
                    },
                    place,
                )
            }),
            _ => {}
        }
        true
    }

    fn fill_text(&mut self, text: &mut String, field: &str, place: &str) -> bool {
        if field == "environment" && !text.contains('=') {
            self.used.insert(text.clone());
        }
        let (mut filled, mut at) = (String::new(), 0);
        for Reference { range, name, has_default } in find_references(text) {
            self.used.insert(name.to_owned());
            let marked = match self.values.get(name) {
                _ if range.start < at || name == "COMPOSE_PROJECT_NAME" => continue,
                Some(value) if has_marker(value) => value.replace('$', "$$"),
                None if !has_default => marker(name),
                _ => continue,
            };
            let before = &text[..range.start];
            let stand_in = if TEXT_FIELDS.contains(&field) {
                // Otherwise the start of a path would be the name of a volume.
                let is_path = field == "volumes" && place.starts_with("services.") && before.is_empty();
                if is_path && marked.starts_with(MARKER) { format!("/{marked}") } else { marked }
            } else if let Some((stand_in, effect)) = guess(field, before, &text[range.end..]) {
                self.decisions.push(format!("{name} has no value, so {place} uses {effect}"));
                stand_in
            } else if field == "image" {
                marked
            } else {
                self.decisions.push(format!("{name} has no value, so it is left out of {place}"));
                return false;
            };
            filled.extend([&text[at..range.start], stand_in.as_str()]);
            at = range.end;
        }
        *text = filled + &text[at..];
        true
    }
}

/// Returns a stand-in for a field that cannot wait for its value, and a description of the stand-in.
fn guess(field: &str, before: &str, after: &str) -> Option<(String, &'static str)> {
    // An address is followed by two ports. Operators such as `:-` don't separate anything.
    let separators = after.matches(':').count() - after.matches(":-").count() - after.matches(":?").count();
    let is_address = field == "host_ip" || separators > 1;
    match field {
        "ports" | "host_ip" if is_address => Some(("127.0.0.1".to_owned(), "the address 127.0.0.1")),
        "ports" => Some((UNKNOWN_PORT.to_string(), "the container's port number, if that is known")),
        "image" if before.ends_with(':') => Some(("latest".to_owned(), "the tag `latest`")),
        // Without the field, the service would run as root.
        "user" => Some(("1000".to_owned(), "the ID 1000")),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::find_references;

    #[test]
    fn finds_references_with_and_without_defaults() {
        let text = "$A $$B ${C} ${D:-${E}} ${F:?set $G} $1 ${H+x}";
        let found = find_references(text).into_iter().map(|it| (&text[it.range], it.has_default));
        let expected = [
            ("$A", false),
            ("${C}", false),
            ("${D:-${E}", true),
            ("${E}", false),
            ("${F:?set $G}", false),
            ("${H+x}", true),
        ];
        assert_eq!(Vec::from_iter(found), expected);
    }
}
