//! Names the fields of a manifest that contain credentials, without showing their values.

use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value;

use super::names::regex;
use super::{REDACTED, Redactor};

/// The name of the setting before a removed value.
static SETTING: LazyLock<Regex> = LazyLock::new(|| {
    regex(r#"([A-Za-z_][A-Za-z0-9_.-]*)["']?\s*[:=>]\s*["']?(?:[a-z+]+://[^\s(]*)?\(redacted\)"#)
});

impl Redactor {
    /// The fields from which [`Self::value`] would remove something, such as `spec.values[TOKEN].value`. For a file in a
    /// field, each line is listed: `spec.compose, line 7 (DB_PASSWORD)`.
    pub fn find_fields(&mut self, value: &Value) -> Vec<String> {
        let mut fields = Vec::new();
        compare(value, &self.value(value), "", &mut fields);
        fields
    }
}

/// The fields from which the server has removed a credential, in the format of [`Redactor::find_fields`].
pub fn find_redacted_fields(value: &Value) -> Vec<String> {
    let unmarked = serde_json::from_str(&value.to_string().replace(REDACTED, "")).unwrap_or_default();
    let mut fields = Vec::new();
    compare(&unmarked, value, "", &mut fields);
    fields
}

fn compare(original: &Value, clean: &Value, path: &str, fields: &mut Vec<String>) {
    match (original, clean) {
        _ if original == clean => {}
        (Value::Object(_), Value::Object(clean)) => {
            for (name, value) in clean {
                let path = match path {
                    "" => name.clone(),
                    _ if name.contains('.') => format!("{path}[{name}]"),
                    _ => format!("{path}.{name}"),
                };
                compare(&original[name], value, &path, fields);
            }
        }
        (Value::Array(original), Value::Array(clean)) => {
            for (index, (item, clean)) in original.iter().zip(clean).enumerate() {
                let key = clean["name"].as_str().map_or_else(|| index.to_string(), str::to_owned);
                compare(item, clean, &format!("{path}[{key}]"), fields);
            }
        }
        (Value::String(original), Value::String(clean)) if clean.contains('\n') => {
            let mut is_continued = false;
            for (index, (line, clean)) in original.split('\n').zip(clean.split('\n')).enumerate() {
                if line != clean && !(is_continued && clean.trim() == REDACTED) {
                    fields.push(format!("{path}, line {}{}", index + 1, setting_names(clean)));
                }
                is_continued = line != clean;
            }
        }
        _ => fields.push(path.to_owned()),
    }
}

fn setting_names(line: &str) -> String {
    let line = line.replace("\\n", " ").replace('\\', "");
    let names: Vec<String> = SETTING.captures_iter(&line).map(|found| found[1].to_owned()).collect();
    if names.is_empty() { String::new() } else { format!(" ({})", names.join(", ")) }
}
