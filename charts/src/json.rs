//! The model as JSON.

use serde_json::{Map as JsonMap, Number, Value as Json};

use super::go_format;
use crate::node::{Node, Value};

pub(crate) fn to_json(node: &Node) -> Json {
    convert(node, &|text: &str| text.to_owned())
}

/// As Docker Compose prints it: with `$$` for each dollar, so that the output is a valid compose file.
pub(crate) fn to_compose_json(node: &Node) -> Json {
    convert(node, &|text: &str| if text.contains('$') { text.replace('$', "$$") } else { text.to_owned() })
}

fn convert(node: &Node, write: &dyn Fn(&str) -> String) -> Json {
    match &node.value {
        Value::Null => Json::Null,
        Value::Bool(value) => Json::Bool(*value),
        Value::Int(value) => Json::from(*value),
        Value::UInt(value) => Json::from(*value),
        Value::Float(value) => number(*value),
        // Through text, since the double that a float widens to has more digits.
        Value::Float32(value) => number(value.to_string().parse().unwrap_or(f64::from(*value))),
        Value::Text(text) | Value::Timestamp(text) => Json::String(write(text)),
        Value::Bytes(value) => Json::String(value.to_string()),
        Value::Duration(value) => Json::String(go_format::duration(*value)),
        Value::FileMode(value) => Json::String(octal(*value)),
        Value::List(items) => Json::Array(items.iter().map(|item| convert(item, write)).collect()),
        Value::Map(entries) => {
            let pairs = entries.iter().map(|(key, value)| (write(key), convert(value, write)));
            Json::Object(pairs.collect::<JsonMap<String, Json>>())
        }
    }
}

fn octal(mode: i64) -> String {
    if mode < 0 { format!("0-{:o}", mode.unsigned_abs()) } else { format!("0{mode:o}") }
}

/// Whole numbers are printed without a decimal point.
fn number(value: f64) -> Json {
    if value.fract() == 0.0 && value.abs() < 9.0e15 {
        return Json::from(value as i64);
    }
    Number::from_f64(value).map_or(Json::Null, Json::Number)
}
