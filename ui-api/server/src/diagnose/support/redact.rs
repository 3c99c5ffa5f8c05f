//! Removes secrets from support bundles, and from logs that explain a failure.
//!
//! - Known secrets are removed wherever they appear, also in logs: values of Secrets, and values with a name such as
//!   `password`.
//! - Texts in the format of a secret, such as private keys and tokens, are removed.
//! - Values of environment variables are removed unless they are certainly harmless.
//!
//! Other secrets cannot be recognized and remain.

use k8s_openapi::ByteString;
use serde_json::{Map, Value};

use crate::object_diff::LAST_APPLIED;

mod known_secrets;
mod patterns;

pub use patterns::REDACTED;

use known_secrets::KnownSecrets;

/// Fields with the value of a variable, whose name is in the field `name` beside them.
const VALUE_FIELDS: [&str; 2] = ["value", "content"];
/// Fields whose names look secret, but whose values are names or set by Hearth.
const PLAIN_FIELDS: [&str; 9] =
    ["secretKeyRef", "secretName", "resourceVersion", "uid", "lineage", "digest", "name", "kind", "continue"];

/// Removes secrets and counts them.
#[derive(Default)]
pub struct Redactor {
    known: KnownSecrets,
    count: usize,
}

impl Redactor {
    /// Adds a known secret.
    pub fn add_secret(&mut self, secret: &str) {
        self.known.add_secret(secret);
    }

    /// Adds a value of a Secret, and the values in it if it is JSON or has lines of `NAME=value`.
    pub fn add_secret_value(&mut self, secret: &str) {
        self.known.add_secret(secret);
        match parse_json(secret) {
            Some(inner) => self.add_all_values(&inner),
            None => {
                let values = secret.lines().filter_map(|line| line.split_once('='));
                values.for_each(|(_, value)| self.known.add_secret(value.trim().trim_matches(['"', '\''])));
            }
        }
    }

    fn add_all_values(&mut self, value: &Value) {
        match value {
            Value::Object(fields) => fields.values().for_each(|inner| self.add_all_values(inner)),
            Value::Array(items) => items.iter().for_each(|inner| self.add_all_values(inner)),
            Value::String(secret) => self.known.add_secret(secret),
            Value::Number(secret) => self.known.add_secret(&secret.to_string()),
            _ => {}
        }
    }

    /// Adds the values of a Secret.
    pub fn add_secret_object(&mut self, fields: &Map<String, Value>) {
        let values = |field: &str| fields.get(field).and_then(Value::as_object).into_iter().flatten();
        for (_, value) in values("stringData") {
            self.add_secret_value(value.as_str().unwrap_or_default());
        }
        for (_, value) in values("data") {
            self.known.add_secret(value.as_str().unwrap_or_default());
            if let Ok(ByteString(bytes)) = serde_json::from_value(value.clone()) {
                self.add_secret_value(&String::from_utf8_lossy(&bytes));
            }
        }
    }

    /// Finds secrets in an object or list by the names of their fields, such as `password`, and adds them. Call this
    /// for the whole bundle before [`Self::value`], so that secrets from a spec are also removed from logs.
    pub fn find_secrets(&mut self, value: &Value) {
        match value {
            Value::Object(fields) => {
                if fields.get("kind").is_some_and(|kind| kind == "Secret") {
                    self.add_secret_object(fields);
                }
                let own_name = fields.get("name").and_then(Value::as_str);
                for (name, inner) in fields.iter().filter(|(name, _)| !is_coded_text(name)) {
                    let is_value = VALUE_FIELDS.contains(&name.as_str());
                    let has_secret_name = match own_name {
                        Some(own) if is_value => patterns::is_secret_name(own),
                        _ => patterns::is_secret_name(name) && !PLAIN_FIELDS.contains(&name.as_str()),
                    };
                    match inner {
                        Value::String(secret) if has_secret_name => self.known.add_secret(secret),
                        // Removed from the spec, so it must be removed from logs too.
                        Value::String(secret)
                            if is_value
                                && own_name.is_some()
                                && !secret.contains('\n')
                                && !patterns::is_harmless(secret) =>
                        {
                            self.known.add_secret(secret);
                        }
                        inner => self.find_secrets(inner),
                    }
                }
            }
            Value::Array(items) => {
                patterns::flag_values(items).into_iter().for_each(|secret| self.known.add_secret(&secret));
                items.iter().for_each(|item| self.find_secrets(item));
            }
            Value::String(text) => match parse_json(text) {
                Some(inner) => self.find_secrets(&inner),
                None => patterns::secrets(text).into_iter().for_each(|secret| self.known.add_secret(&secret)),
            },
            _ => {}
        }
    }

    /// Number of secrets removed so far.
    pub fn count(&self) -> usize {
        self.count
    }

    /// Returns the value without secrets.
    pub fn value(&mut self, value: &Value) -> Value {
        self.clean(value, None)
    }

    /// Returns the text without secrets.
    pub fn text(&mut self, text: &str) -> String {
        let known = self.known.redact(text);
        let clean = patterns::redact(&known);
        self.count += usize::from(clean != text);
        clean
    }

    /// Returns the text without the secrets that were added. What only looks like a secret remains.
    pub fn without_known_secrets(&self, text: &str) -> String {
        self.known.redact(text)
    }

    /// `name` is the name of the field or variable with this value.
    fn clean(&mut self, value: &Value, name: Option<&str>) -> Value {
        match value {
            Value::Object(fields) => Value::Object(self.object(fields)),
            Value::Array(items) => {
                let secrets = patterns::flag_values(items);
                let clean = |item: &Value| match item.as_str() {
                    Some(text) if secrets.contains(text) => self.redacted(),
                    _ => self.clean(item, name),
                };
                Value::Array(items.iter().map(clean).collect())
            }
            Value::String(text) => self.string(text, name),
            other => other.clone(),
        }
    }

    fn object(&mut self, fields: &Map<String, Value>) -> Map<String, Value> {
        let is_secret = fields.get("kind").is_some_and(|kind| kind == "Secret");
        let own_name = fields.get("name").and_then(Value::as_str).map(str::to_owned);
        // A `FieldDiff` has the name of its field.
        let field = fields.get("field").and_then(Value::as_str).map(str::to_owned);
        let mut clean = Map::new();
        for (name, value) in fields.iter().filter(|(name, _)| !is_coded_text(name)) {
            let new = match (name.as_str(), value) {
                ("data" | "stringData", Value::Object(data)) if is_secret => {
                    Value::Object(data.keys().map(|key| (key.clone(), self.redacted())).collect())
                }
                // It may contain a Secret, or be truncated.
                (LAST_APPLIED, Value::String(text)) => match parse_json(text) {
                    Some(applied) if applied["kind"] != "Secret" => self.value(&applied).to_string().into(),
                    _ => self.redacted(),
                },
                // Anybody with this link can add the machine to their own network.
                ("signInUrl", _) => self.redacted(),
                // It contains only names of fields.
                ("managedFields", other) => other.clone(),
                ("value" | "content", value) if own_name.is_some() => {
                    self.variable(own_name.as_deref(), value)
                }
                // Older versions stored differences as `wanted` and `seen`.
                ("desired" | "observed" | "wanted" | "seen", value) if field.is_some() => {
                    self.clean(value, field.as_deref())
                }
                (name, Value::String(_)) if PLAIN_FIELDS.contains(&name) => self.clean(value, None),
                (name, value) => self.clean(value, Some(name)),
            };
            clean.insert(self.known.redact(name), new);
        }
        clean
    }

    fn variable(&mut self, name: Option<&str>, value: &Value) -> Value {
        match value {
            Value::String(text)
                if name.is_some_and(patterns::is_secret_name) || !patterns::is_harmless(text) =>
            {
                if text.is_empty() { value.clone() } else { self.redacted() }
            }
            other => self.clean(other, None),
        }
    }

    fn string(&mut self, text: &str, name: Option<&str>) -> Value {
        if let Some(inner) = parse_json(text) {
            return self.value(&inner).to_string().into();
        }
        match name {
            Some(name) if !text.is_empty() && patterns::is_secret_name(name) && !text.contains('\n') => {
                self.redacted()
            }
            Some(name) if is_variable(name) && !patterns::is_harmless(text) => self.redacted(),
            _ => self.text(text).into(),
        }
    }

    fn redacted(&mut self) -> Value {
        self.count += 1;
        REDACTED.into()
    }
}

/// Whether a changed field is the value of an environment variable.
fn is_variable(field: &str) -> bool {
    ["spec.env", "spec.values", "env."].iter().any(|start| field.starts_with(start))
}

/// Parses a string that contains a JSON object or list, as `FieldDiff` has for lists.
/// The coded form of a text is left out: it has the text's values without the words around them that reveal a secret.
fn is_coded_text(field: &str) -> bool {
    field.ends_with("Coded")
}

fn parse_json(text: &str) -> Option<Value> {
    let text = text.trim();
    let is_one = text.starts_with(['[', '{']) && text.ends_with([']', '}']);
    let value: Value = is_one.then(|| serde_json::from_str(text).ok()).flatten()?;
    (value.is_array() || value.is_object()).then_some(value)
}

#[cfg(test)]
mod tests;
