//! Carries out assignments on an object. The schema determines which fields exist and which types they have.

use hearth_api::object_diff::list_key;
use hearth_charts::yaml::parse_documents;
use hearth_meta::problem::nearest;
use hearth_meta::schema::check;
use hearth_meta::{KindInfo, Problem};
use serde_json::{Map, Value, json};

use super::path::{Assignment, Part};
use crate::exit::Exit;

#[derive(Debug)]
pub(super) struct AssignError {
    pub(super) exit: Exit,
    pub(super) problem: Problem,
}

/// The object after all assignments.
pub(super) fn assign(
    kind: &KindInfo,
    object: &Value,
    assignments: &[Assignment],
) -> Result<Value, Vec<AssignError>> {
    let schema = settable_schema(kind);
    let (mut desired, mut errors) = (object.clone(), Vec::new());
    for assignment in assignments {
        let parts = with_spec(&assignment.parts, &schema);
        let mut cursor = Cursor { path: String::new(), value: assignment.value.as_deref() };
        if let Err(error) = cursor.assign(&mut desired, &schema, &parts) {
            errors.push(error);
        }
    }
    if errors.is_empty() { Ok(desired) } else { Err(errors) }
}

/// The schema of the fields that can be set: the spec, labels and annotations.
fn settable_schema(kind: &KindInfo) -> Value {
    let strings = json!({ "type": "object", "additionalProperties": { "type": "string" } });
    let metadata = json!({ "type": "object", "properties": { "labels": strings, "annotations": strings } });
    let mut properties = json!({ "metadata": metadata });
    if let Some(spec) = kind.schema.as_ref().map(|schema| &schema["properties"]["spec"]) {
        properties["spec"] = spec.clone();
    }
    json!({ "type": "object", "properties": properties })
}

/// Adds `spec.` to paths that start with a field of the spec.
fn with_spec(parts: &[Part], schema: &Value) -> Vec<Part> {
    let top_level = &schema["properties"];
    let is_top_level =
        matches!(parts.first(), Some(Part::Field(name)) if !top_level[name].is_null() || name == "status");
    let prefix = (!is_top_level && !top_level["spec"].is_null()).then(|| Part::Field("spec".into()));
    prefix.into_iter().chain(parts.iter().cloned()).collect()
}

/// The current position of an assignment in the object.
struct Cursor<'a> {
    path: String,
    value: Option<&'a str>,
}

impl Cursor<'_> {
    fn assign(&mut self, node: &mut Value, schema: &Value, parts: &[Part]) -> Result<(), AssignError> {
        let Some((part, rest)) = parts.split_first() else {
            // A removal is carried out on the parent.
            if let Some(text) = self.value {
                *node = self.parse_value(text, schema, None)?;
            }
            return Ok(());
        };
        match (part, schema["type"] == "array") {
            (Part::Field(name), false) | (Part::Key(name), false) => {
                self.assign_field(node, schema, name, rest)
            }
            (Part::Key(key), true) => self.assign_item(node, schema, key, rest),
            (Part::Field(_), true) => {
                let example = match list_key(schema) {
                    Some(key) => format!("[{}]", key.to_uppercase()),
                    None => "[0]".into(),
                };
                Err(self.path_error(format!("{0} is a list; select an item, as in {0}{example}", self.path)))
            }
        }
    }

    fn assign_field(
        &mut self,
        node: &mut Value,
        schema: &Value,
        name: &str,
        rest: &[Part],
    ) -> Result<(), AssignError> {
        let fields = schema["properties"].as_object();
        let inner = fields.and_then(|fields| fields.get(name)).or_else(|| schema.get("additionalProperties"));
        let Some(inner) = inner else { return Err(self.unknown_field(schema, fields, name)) };
        let part = if name.contains(['.', '/']) { format!("[{name}]") } else { format!(".{name}") };
        self.path = format!("{}{part}", self.path).trim_start_matches('.').to_owned();
        if self.value.is_none() {
            match node.as_object_mut() {
                Some(fields) if rest.is_empty() => drop(fields.remove(name)),
                Some(fields) => {
                    return fields.get_mut(name).map_or(Ok(()), |node| self.assign(node, inner, rest));
                }
                None => {}
            }
            return Ok(());
        }
        if !node.is_object() {
            *node = json!({});
        }
        self.assign(&mut node[name], inner, rest)
    }

    fn unknown_field(&self, schema: &Value, fields: Option<&Map<String, Value>>, name: &str) -> AssignError {
        if self.path.is_empty() && name == "status" {
            return self.path_error("the status can only be set by the server".into());
        }
        let parent = if self.path.is_empty() { "the object" } else { &self.path };
        let Some(fields) = fields else {
            let reason = if schema["type"] == "object" { "has no fields" } else { "is a single value" };
            return self.path_error(format!("{parent} {reason}, so it has no field {name:?}"));
        };
        let names = || fields.keys().map(String::as_str);
        let hint = match nearest(name, names()) {
            Some(similar) => format!("did you mean {similar:?}?"),
            None if self.path == "spec" && ["labels", "annotations"].contains(&name) => {
                format!("did you mean \"metadata.{name}\"?")
            }
            None => format!("its fields are {}", names().collect::<Vec<_>>().join(", ")),
        };
        self.path_error(format!("{parent} has no field {name:?}; {hint}"))
    }

    fn assign_item(
        &mut self,
        node: &mut Value,
        schema: &Value,
        key: &str,
        rest: &[Part],
    ) -> Result<(), AssignError> {
        let empty = Vec::new();
        let items = node.as_array().unwrap_or(&empty);
        let (item_key, index) = self.find(items, schema, key)?;
        self.path = format!("{}[{key}]", self.path);
        let inner = &schema["items"];
        if self.value.is_none() {
            let items = node.as_array_mut().filter(|items| index < items.len());
            return match items {
                Some(items) if rest.is_empty() => {
                    items.remove(index);
                    Ok(())
                }
                Some(items) => self.assign(&mut items[index], inner, rest),
                None => Ok(()),
            };
        }
        if !node.is_array() {
            *node = json!([]);
        }
        let Some(items) = node.as_array_mut() else { return Ok(()) };
        if index == items.len() {
            items.push(item_key.as_ref().map_or(Value::Null, |(key, name)| json!({ key.as_str(): name })));
        }
        if let (Some(text), true) = (self.value, rest.is_empty()) {
            items[index] = self.parse_value(text, inner, item_key)?;
            return Ok(());
        }
        self.assign(&mut items[index], inner, rest)
    }

    /// Parses a value and checks it against the schema. The value of a whole list item keeps the item's key.
    fn parse_value(
        &self,
        text: &str,
        schema: &Value,
        item_key: Option<(String, String)>,
    ) -> Result<Value, AssignError> {
        let mut value = parse(text, schema).map_err(|reason| self.value_error(reason))?;
        if let (Some((key, name)), Some(fields)) = (item_key, value.as_object_mut()) {
            fields.insert(key, name.into());
        }
        match check(&value, schema).into_iter().next() {
            None => Ok(value),
            Some(problem) => Err(AssignError { exit: Exit::Rejected, problem: problem.under(&self.path) }),
        }
    }

    /// Finds a list item: its key field and value if the list has one, and its index. A new item comes last.
    fn find(
        &self,
        items: &[Value],
        schema: &Value,
        selector: &str,
    ) -> Result<(Option<(String, String)>, usize), AssignError> {
        let key_value = selector.split_once('=');
        if let Some(key) = list_key(schema) {
            let name = match key_value {
                Some((field, _)) if field != key => {
                    return Err(self.path_error(format!(
                        "items of {} are selected by {key}, not by {field}",
                        self.path
                    )));
                }
                Some((_, name)) => name,
                None => selector,
            };
            let index = items.iter().position(|item| item[key] == name).unwrap_or(items.len());
            return Ok((Some((key.to_owned(), name.to_owned())), index));
        }
        if let Some((field, name)) = key_value {
            let index = items.iter().position(|item| item[field] == name);
            return index
                .map(|index| (None, index))
                .ok_or_else(|| self.path_error(format!("{} has no item with {field} {name:?}", self.path)));
        }
        match selector.parse::<usize>() {
            Ok(index) if index <= items.len() => Ok((None, index)),
            Ok(_) => Err(self.path_error(format!(
                "{} has {} items; [{}] adds one",
                self.path,
                items.len(),
                items.len()
            ))),
            Err(_) => Err(self.path_error(format!(
                "items of {} are selected by index, as in [0], or by a field, as in [name={selector}]",
                self.path
            ))),
        }
    }

    fn path_error(&self, message: String) -> AssignError {
        // The message already contains the path.
        AssignError { exit: Exit::Usage, problem: Problem::new("", message) }
    }

    fn value_error(&self, message: String) -> AssignError {
        AssignError { exit: Exit::Rejected, problem: Problem::new(&self.path, message) }
    }
}

/// Parses a value of the type in the schema.
fn parse(text: &str, schema: &Value) -> Result<Value, String> {
    if schema["x-kubernetes-int-or-string"] == true {
        return Ok(text.parse::<i64>().map_or_else(|_| text.into(), Value::from));
    }
    match schema["type"].as_str() {
        Some("string") => Ok(text.into()),
        Some("boolean") => match text {
            "true" => Ok(true.into()),
            "false" => Ok(false.into()),
            _ => Err(format!("must be true or false, not {text:?}")),
        },
        Some("integer") => {
            text.parse::<i64>().map(Value::from).map_err(|_| format!("must be an integer, not {text:?}"))
        }
        Some("number") => {
            text.parse::<f64>().map(Value::from).map_err(|_| format!("must be a number, not {text:?}"))
        }
        Some("array") if schema["items"]["type"] != "object" && !text.starts_with('[') => {
            text.split(',').map(|item| parse(item.trim(), &schema["items"])).collect()
        }
        Some("array" | "object") => parse_yaml(text),
        _ => Ok(parse_yaml(text).unwrap_or_else(|_| text.into())),
    }
}

/// Parses lists and objects in YAML's one-line form.
fn parse_yaml(text: &str) -> Result<Value, String> {
    let documents = parse_documents("value", text)
        .map_err(|problems| problems.first().map(|problem| problem.message.clone()).unwrap_or_default())?;
    match documents.as_slice() {
        [document] => Ok(document.value.clone()),
        _ => Err("must be one YAML value, such as {internet: true}".into()),
    }
}

#[cfg(test)]
mod tests;
