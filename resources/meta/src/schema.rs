//! Checks a JSON value against a structural OpenAPI v3 schema, as CRDs carry them, and sets its default values.
//!
//! Supports what the schemas of `resources/kinds` use: types, nullable, enums, required and unknown fields,
//! items, additionalProperties, minimum and maximum, lengths. Reports all problems at once.

use serde_json::{Map, Value};

use crate::problem::nearest;
use crate::{Problem, Text, text};

/// Fields of an object that have no defaults: they are not its desired state.
const WITHOUT_DEFAULTS: [&str; 4] = ["apiVersion", "kind", "metadata", "status"];

/// Sets the missing fields of an object that have a default in the schema of its kind, also within lists and maps. As in
/// Kubernetes, null counts as missing unless the field is nullable.
pub fn set_defaults(object: &mut Map<String, Value>, schema: &Value) {
    for (name, value) in object.iter_mut().filter(|(name, _)| !WITHOUT_DEFAULTS.contains(&name.as_str())) {
        set_defaults_within(value, &schema["properties"][name]);
    }
}

fn set_defaults_within(value: &mut Value, schema: &Value) {
    match value {
        Value::Object(fields) => {
            for (name, schema) in schema["properties"].as_object().into_iter().flatten() {
                let is_missing =
                    fields.get(name).is_none_or(|value| value.is_null() && schema["nullable"] != true);
                if let Some(default) = schema.get("default").filter(|_| is_missing) {
                    fields.insert(name.clone(), default.clone());
                }
                if let Some(inner) = fields.get_mut(name) {
                    set_defaults_within(inner, schema);
                }
            }
            if schema["additionalProperties"].is_object() {
                fields
                    .values_mut()
                    .for_each(|inner| set_defaults_within(inner, &schema["additionalProperties"]));
            }
        }
        Value::Array(items) => {
            items.iter_mut().for_each(|item| set_defaults_within(item, &schema["items"]));
        }
        _ => {}
    }
}

/// Validates `value` against `schema`. Unknown fields are problems too, with a suggestion if they look like a typo.
pub fn check(value: &Value, schema: &Value) -> Vec<Problem> {
    let mut problems = Vec::new();
    check_at(value, schema, "", &mut problems);
    problems
}

fn check_at(value: &Value, schema: &Value, path: &str, problems: &mut Vec<Problem>) {
    if value.is_null() {
        if schema["nullable"] != Value::Bool(true) && !schema["type"].is_null() {
            problems.push(Problem::new(
                path,
                format!("must not be null; set {} or remove it", expected_type(schema)),
            ));
        }
        return;
    }
    if !is_of_type(value, schema) {
        let actual = describe_value(value);
        problems.push(Problem::new(path, format!("must be {}, not {actual}", expected_type(schema))));
        return;
    }
    if let Some(allowed) = schema["enum"].as_array()
        && !allowed.contains(value)
    {
        problems.push(Problem::new(path, not_allowed(value, allowed)));
    }
    check_bounds(value, schema, path, problems);
    match value {
        Value::Object(fields) => check_fields(fields, schema, path, problems),
        Value::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                check_at(item, &schema["items"], &format!("{path}[{index}]"), problems);
            }
        }
        _ => {}
    }
}

fn check_fields(fields: &Map<String, Value>, schema: &Value, path: &str, problems: &mut Vec<Problem>) {
    let child = |name: &str| if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") };
    for name in schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str) {
        if !fields.contains_key(name) {
            problems.push(Problem::new(child(name), "is required"));
        }
    }
    let known = schema["properties"].as_object();
    let allows_unknown_fields = schema["x-kubernetes-preserve-unknown-fields"] == Value::Bool(true);
    for (name, value) in fields {
        if let Some(inner) = known.and_then(|known| known.get(name)) {
            check_at(value, inner, &child(name), problems);
        } else if schema["additionalProperties"].is_object() {
            check_at(value, &schema["additionalProperties"], &child(name), problems);
        } else if let Some(known) = known
            && !allows_unknown_fields
        {
            let hint = match nearest(name, known.keys().map(String::as_str)) {
                Some(meant) => text!(DidYouMean, "; did you mean {meant:?}?"),
                None => Text::default(),
            };
            problems.push(Problem::new(child(name), text!(UnknownField, "unknown field {name:?}{hint}")));
        }
    }
}

fn check_bounds(value: &Value, schema: &Value, path: &str, problems: &mut Vec<Problem>) {
    if let (Some(number), Some(least)) = (value.as_f64(), schema["minimum"].as_f64())
        && number < least
    {
        problems.push(Problem::new(path, format!("is {number}; it must be at least {least}")));
    }
    if let (Some(number), Some(most)) = (value.as_f64(), schema["maximum"].as_f64())
        && number > most
    {
        problems.push(Problem::new(path, format!("is {number}; it must be at most {most}")));
    }
    if let (Some(text), Some(least)) = (value.as_str(), schema["minLength"].as_u64())
        && (text.chars().count() as u64) < least
    {
        problems.push(Problem::new(
            path,
            if least == 1 {
                text!(MustNotBeEmpty, "must not be empty")
            } else {
                text!(TooShort, "is shorter than {least} characters")
            },
        ));
    }
}

fn not_allowed(value: &Value, allowed: &[Value]) -> String {
    let words: Vec<&str> = allowed.iter().filter_map(Value::as_str).collect();
    let actual = value.as_str().map_or_else(|| value.to_string(), |text| format!("{text:?}"));
    let hint = value.as_str().and_then(|text| nearest(text, words.iter().copied()));
    match hint {
        Some(meant) => format!("{actual} is not one of {}; did you mean {meant}?", words.join(", ")),
        None => format!("{actual} is not one of {}", words.join(", ")),
    }
}

fn is_of_type(value: &Value, schema: &Value) -> bool {
    if schema["x-kubernetes-int-or-string"] == Value::Bool(true) {
        return value.is_string() || value.is_i64();
    }
    match schema["type"].as_str() {
        Some("object") => value.is_object(),
        Some("array") => value.is_array(),
        Some("string") => value.is_string(),
        Some("boolean") => value.is_boolean(),
        Some("integer") => value.is_i64() || value.is_u64(),
        Some("number") => value.is_number(),
        _ => true,
    }
}

fn expected_type(schema: &Value) -> &'static str {
    match schema["type"].as_str() {
        Some("object") => "a map",
        Some("array") => "a list",
        Some("string") => "a string (use quotes)",
        Some("boolean") => "true or false",
        Some("integer") => "a whole number",
        Some("number") => "a number",
        _ => "a value",
    }
}

fn describe_value(value: &Value) -> String {
    match value {
        Value::Null => "null".into(),
        Value::Bool(b) => b.to_string(),
        Value::Number(n) => n.to_string(),
        Value::String(s) => format!("{s:?}"),
        Value::Array(_) => "a list".into(),
        Value::Object(_) => "a map".into(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{check, set_defaults};

    #[test]
    fn sets_defaults_only_where_fields_are_missing() {
        let rule =
            json!({"type": "object", "properties": {"protocol": {"type": "string", "default": "tcp"}}});
        let spec = json!({"type": "object", "properties": {
            "state": {"type": "string", "default": "Running"},
            "policy": {"type": "string", "default": "Keep"},
            "limit": {"type": "string", "nullable": true, "default": "1"},
            "rules": {"type": "array", "items": rule},
            "named": {"type": "object", "additionalProperties": rule},
            "access": {"type": "object", "default": {}, "properties": {"internet": {"default": true}}},
            "absent": {"type": "object", "properties": {"a": {"default": 1}}},
        }});
        let schema = json!({"properties": {"spec": spec, "status": {"properties": {"a": {"default": 1}}}}});
        let mut object = json!({"status": {}, "spec": {
            "state": "Stopped", "policy": null, "limit": null, "rules": [{}, {"protocol": "udp"}], "named": {"a": {}},
        }});
        set_defaults(object.as_object_mut().unwrap(), &schema);
        let expected = json!({"status": {}, "spec": {
            "state": "Stopped", "policy": "Keep", "limit": null, "access": {"internet": true},
            "rules": [{"protocol": "tcp"}, {"protocol": "udp"}], "named": {"a": {"protocol": "tcp"}},
        }});
        assert_eq!(object, expected);
    }

    #[test]
    fn reports_all_problems_with_field_paths() {
        let schema = json!({"type": "object", "required": ["name"], "properties": {
            "name": {"type": "string"},
            "state": {"type": "string", "enum": ["Running", "Stopped"]},
            "items": {"type": "array", "items": {"type": "object", "properties": {"n": {"type": "integer", "minimum": 1.0}}}},
        }});
        let value = json!({"state": "Runing", "itms": [], "items": [{"n": 0}, {"n": "x"}]});
        let mut found: Vec<String> = check(&value, &schema).iter().map(ToString::to_string).collect();
        found.sort();
        assert_eq!(
            found,
            [
                "items[0].n: is 0; it must be at least 1",
                "items[1].n: must be a whole number, not \"x\"",
                "itms: unknown field \"itms\"; did you mean \"items\"?",
                "name: is required",
                "state: \"Runing\" is not one of Running, Stopped; did you mean Running?",
            ]
        );
    }
}
