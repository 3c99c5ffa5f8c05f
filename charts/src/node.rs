//! The tree that all stages share (parse, interpolate, merge, normalise, admit).
//!
//! Each value keeps its location, so the last stage can still report the line in the file. Maps are sorted by key, so
//! equal input gives identical output.

use std::collections::BTreeMap;

/// The position of a value. Line 0 means that the value is a default or was derived.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Location {
    /// Index into the list of files, in reading order.
    pub file: u16,
    /// 1-based.
    pub line: u32,
    /// 1-based.
    pub column: u32,
}

/// A value with its location. In a mapping, this is the location of the key.
#[derive(Clone, Debug)]
pub(crate) struct Node {
    pub value: Value,
    pub location: Location,
}

pub(crate) type Map = BTreeMap<String, Node>;

/// The types of YAML, and those that `compose::decode` adds.
#[derive(Clone, Debug)]
pub(crate) enum Value {
    Null,
    Bool(bool),
    Int(i64),
    /// A whole number too large for `Int`.
    UInt(u64),
    Float(f64),
    /// Docker Compose keeps CPU shares in single precision, which shows when they are printed.
    Float32(f32),
    /// RFC 3339. YAML 1.1 reads `2024-01-01` as a timestamp.
    Timestamp(String),
    Text(String),
    /// Printed as text.
    Bytes(i64),
    /// Nanoseconds; printed in Go's format.
    Duration(i64),
    /// Printed as octal text.
    FileMode(i64),
    List(Vec<Node>),
    Map(Map),
}

impl Node {
    pub(crate) fn new(value: Value, location: Location) -> Self {
        Self { value, location }
    }

    pub(crate) fn null(location: Location) -> Self {
        Self::new(Value::Null, location)
    }

    pub(crate) fn text(text: impl Into<String>, location: Location) -> Self {
        Self::new(Value::Text(text.into()), location)
    }

    pub(crate) fn bool(value: bool, location: Location) -> Self {
        Self::new(Value::Bool(value), location)
    }

    pub(crate) fn list(items: Vec<Node>, location: Location) -> Self {
        Self::new(Value::List(items), location)
    }

    pub(crate) fn map(entries: Map, location: Location) -> Self {
        Self::new(Value::Map(entries), location)
    }

    pub(crate) fn map_from<const N: usize>(pairs: [(&str, Value); N], location: Location) -> Self {
        let entries = pairs.into_iter().map(|(key, value)| (key.to_owned(), Node::new(value, location)));
        Self::map(entries.collect(), location)
    }

    pub(crate) fn is_null(&self) -> bool {
        matches!(self.value, Value::Null)
    }

    /// Whether the value means the same as leaving the field out.
    pub(crate) fn is_empty_value(&self) -> bool {
        match &self.value {
            Value::Null | Value::Bool(false) => true,
            Value::Text(text) => text.is_empty(),
            Value::List(items) => items.is_empty(),
            Value::Map(entries) => entries.is_empty(),
            _ => false,
        }
    }

    pub(crate) fn as_text(&self) -> Option<&str> {
        match &self.value {
            Value::Text(text) => Some(text),
            _ => None,
        }
    }

    pub(crate) fn as_bool(&self) -> Option<bool> {
        match self.value {
            Value::Bool(value) => Some(value),
            _ => None,
        }
    }

    pub(crate) fn as_list(&self) -> Option<&[Node]> {
        match &self.value {
            Value::List(items) => Some(items),
            _ => None,
        }
    }

    pub(crate) fn as_map(&self) -> Option<&Map> {
        match &self.value {
            Value::Map(entries) => Some(entries),
            _ => None,
        }
    }

    pub(crate) fn as_map_mut(&mut self) -> Option<&mut Map> {
        match &mut self.value {
            Value::Map(entries) => Some(entries),
            _ => None,
        }
    }

    pub(crate) fn get(&self, key: &str) -> Option<&Node> {
        self.as_map()?.get(key)
    }

    /// The type, as error messages name it.
    pub(crate) fn kind(&self) -> &'static str {
        match self.value {
            Value::Null => "nothing",
            Value::Bool(_) => "true or false",
            Value::Int(_) | Value::UInt(_) => "a whole number",
            Value::Float(_) | Value::Float32(_) => "a number",
            Value::Timestamp(_) => "a date",
            Value::Text(_) | Value::Bytes(_) | Value::Duration(_) | Value::FileMode(_) => "text",
            Value::List(_) => "a list",
            Value::Map(_) => "a mapping",
        }
    }

    /// Whether two values are equal, ignoring their locations.
    pub(crate) fn same(&self, other: &Node) -> bool {
        match (&self.value, &other.value) {
            (Value::Null, Value::Null) => true,
            (Value::Bool(a), Value::Bool(b)) => a == b,
            (Value::Text(a), Value::Text(b)) | (Value::Timestamp(a), Value::Timestamp(b)) => a == b,
            (Value::List(a), Value::List(b)) => a.len() == b.len() && a.iter().zip(b).all(|(a, b)| a.same(b)),
            (Value::Map(a), Value::Map(b)) => {
                a.len() == b.len() && a.iter().zip(b).all(|((ka, a), (kb, b))| ka == kb && a.same(b))
            }
            _ => match (self.as_number(), other.as_number()) {
                (Some(a), Some(b)) => a == b,
                _ => false,
            },
        }
    }

    /// Whether this list item is a duplicate of an earlier one. Like Docker Compose, the number `80` is a duplicate
    /// of an earlier text `"80"`, but not the other way round.
    pub(crate) fn is_duplicate_of(&self, earlier: &Node) -> bool {
        match (&self.value, &earlier.value) {
            (Value::List(a), Value::List(b)) => {
                a.len() == b.len() && a.iter().zip(b).all(|(a, b)| a.is_duplicate_of(b))
            }
            (Value::Map(a), Value::Map(b)) => {
                a.len() == b.len()
                    && a.iter().zip(b).all(|((ka, a), (kb, b))| ka == kb && a.is_duplicate_of(b))
            }
            (_, Value::Text(text)) if self.as_number().is_some() => text.parse().ok() == self.as_number(),
            _ => self.same(earlier),
        }
    }

    /// The size of the tree: its number of values, plus a share for long texts.
    pub(crate) fn weight(&self) -> usize {
        match &self.value {
            Value::Text(text) => crate::limits::weight(text.len()),
            Value::List(items) => 1 + items.iter().map(Node::weight).sum::<usize>(),
            Value::Map(entries) => 1 + entries.values().map(Node::weight).sum::<usize>(),
            _ => 1,
        }
    }

    pub(crate) fn as_number(&self) -> Option<f64> {
        match self.value {
            Value::Int(value) => Some(value as f64),
            Value::UInt(value) => Some(value as f64),
            Value::Float(value) => Some(value),
            Value::Float32(value) => Some(f64::from(value)),
            _ => None,
        }
    }
}

/// The path of the current field during a traversal, such as `services.web.ports[0]`.
#[derive(Clone, Debug, Default)]
pub(crate) struct FieldPath {
    parts: Vec<String>,
}

impl FieldPath {
    pub(crate) fn enter(&mut self, key: &str) {
        self.parts.push(key.to_owned());
    }

    pub(crate) fn enter_item(&mut self, index: usize) {
        self.parts.push(format!("[{index}]"));
    }

    pub(crate) fn leave(&mut self) {
        self.parts.pop();
    }

    pub(crate) fn child(&self, key: &str) -> String {
        let base = self.to_string();
        if base.is_empty() { key.to_owned() } else { format!("{base}.{key}") }
    }
}

impl std::fmt::Display for FieldPath {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        for (index, part) in self.parts.iter().enumerate() {
            if index > 0 && !part.starts_with('[') {
                out.write_str(".")?;
            }
            out.write_str(part)?;
        }
        Ok(())
    }
}
