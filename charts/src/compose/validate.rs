//! Validates keys and types of a compose file against the [`schema`](super::schema).

use std::collections::HashSet;

use hearth_meta::problem::nearest;
use hearth_meta::text;

use super::schema::top_level::FILE;
use super::schema::{KeyPattern, ListShape, MapShape, Section, Shape, Types};
use crate::errors::ValidationErrors;
use crate::node::{FieldPath, Map, Node, Value};

pub(crate) fn validate(root: &Node) -> Result<(), ValidationErrors> {
    let mut validator = Validator::default();
    validator.section(&FILE, root);
    validator.errors.into_result()
}

#[derive(Default)]
struct Validator {
    path: FieldPath,
    errors: ValidationErrors,
}

impl Validator {
    fn value(&mut self, shape: &Shape, node: &Node) {
        match shape {
            Shape::Section(section) if node.as_map().is_some() => self.section(section, node),
            Shape::Map(map) if node.as_map().is_some() => self.map(map, node),
            Shape::List(list) if node.as_list().is_some() => self.list(list, node),
            Shape::AnyOf(shapes) => match shapes.iter().find(|shape| matches_type(shape, node)) {
                Some(shape) => self.value(shape, node),
                None => self.type_error(shape, node),
            },
            Shape::OneOf(words) => match node.as_text() {
                Some(text) if words.contains(&text) => {}
                Some(text) => {
                    let message = format!("`{text}` is not valid here; use {}", join_with_or(words));
                    self.errors.add(node.location, &self.path, message);
                }
                None => self.type_error(shape, node),
            },
            Shape::Matching(matches, description) => {
                if !node.as_text().is_some_and(matches) {
                    self.errors.add(node.location, &self.path, format!("expected {description}"));
                }
            }
            Shape::Range(low, high) => match as_integer(node) {
                Some(value) if value < *low as f64 || value > *high as f64 => {
                    let message = if *high == i64::MAX {
                        format!("must be {low} or more")
                    } else {
                        format!("must be between {low} and {high}")
                    };
                    self.errors.add(node.location, &self.path, message);
                }
                Some(_) => {}
                None => self.type_error(shape, node),
            },
            shape => {
                if !matches_type(shape, node) {
                    self.type_error(shape, node);
                }
            }
        }
    }

    fn type_error(&mut self, shape: &Shape, node: &Node) {
        let message = format!("expected {}, this is {}", describe(shape), node.kind());
        self.errors.add(node.location, &self.path, message);
    }

    fn section(&mut self, section: &Section, node: &Node) {
        let Some(entries) = node.as_map() else {
            return self.type_error(&Shape::Type(Types(Types::MAP)), node);
        };
        for (key, value) in entries {
            match section.find(key) {
                Some(field) => {
                    self.path.enter(key);
                    self.value(&field.shape, value);
                    self.path.leave();
                }
                None if section.extensions && key.starts_with("x-") => {}
                None if section.additional_keys => {}
                None => self.unknown_key(section, key, value),
            }
        }
        for required in section.required {
            if !entries.contains_key(*required) {
                self.errors.add(node.location, &self.path, format!("`{required}` is missing"));
            }
        }
    }

    fn unknown_key(&mut self, section: &Section, key: &str, value: &Node) {
        let short = key.len() < 50 && !self.errors.is_full();
        let near = if short { nearest(key, section.fields.iter().map(|field| field.key)) } else { None };
        let hint = near.map(|meant| text!(DidYouMeanKey, "; did you mean `{meant}`?")).unwrap_or_default();
        self.errors.add_at(
            value.location,
            self.path.child(key),
            text!(UnknownKey, "the key `{key}` does not exist here{hint}"),
        );
    }

    fn map(&mut self, map: &MapShape, node: &Node) {
        for (key, value) in node.as_map().into_iter().flatten() {
            self.path.enter(key);
            if map.keys.matches(key) {
                self.value(&map.value, value);
            } else if map.strict_keys {
                let message = match map.keys {
                    KeyPattern::Name => "a name has letters, digits, `.`, `_` and `-` only",
                    KeyPattern::Lowercase => "a name has lowercase letters only",
                    KeyPattern::Any => "a name is missing",
                };
                self.errors.add(value.location, &self.path, message);
            }
            self.path.leave();
        }
    }

    fn list(&mut self, list: &ListShape, node: &Node) {
        let items = node.as_list().unwrap_or_default();
        let mut duplicates = Duplicates::default();
        for (index, item) in items.iter().enumerate() {
            self.path.enter_item(index);
            self.value(&list.item, item);
            if list.unique && duplicates.is_duplicate(item) {
                self.errors.add(
                    item.location,
                    &self.path,
                    "this item is already in the list; remove one of the two",
                );
            }
            self.path.leave();
        }
    }
}

/// Finds duplicates in a list. Texts are looked up in a set; other items are compared one by one, up to a limit.
#[derive(Default)]
struct Duplicates<'a> {
    texts: HashSet<&'a str>,
    others: Vec<&'a Node>,
}

const MAX_COMPARED: usize = 2_000;

impl<'a> Duplicates<'a> {
    /// Whether an equal item was passed in an earlier call.
    fn is_duplicate(&mut self, item: &'a Node) -> bool {
        if let Some(text) = item.as_text() {
            return !self.texts.insert(text);
        }
        if self.others.iter().any(|earlier| item.is_duplicate_of(earlier)) {
            return true;
        }
        if self.others.len() < MAX_COMPARED {
            self.others.push(item);
        }
        false
    }
}

/// Whether the type of a value matches a shape. Does not check nested values.
fn matches_type(shape: &Shape, node: &Node) -> bool {
    match shape {
        Shape::Type(types) => has_type(node, *types),
        Shape::OneOf(_) | Shape::Matching(..) => node.as_text().is_some(),
        Shape::Range(..) => as_integer(node).is_some(),
        Shape::List(_) => node.as_list().is_some(),
        Shape::Map(_) | Shape::Section(_) => node.as_map().is_some(),
        Shape::AnyOf(shapes) => shapes.iter().any(|shape| matches_type(shape, node)),
    }
}

fn has_type(node: &Node, types: Types) -> bool {
    let has = |bit: u8| types.0 & bit != 0;
    match &node.value {
        Value::Null => has(Types::NULL),
        Value::Bool(_) => has(Types::BOOL),
        Value::Text(_) => has(Types::TEXT),
        Value::List(_) => has(Types::LIST),
        Value::Map(_) => has(Types::MAP),
        Value::Int(_) | Value::UInt(_) => has(Types::INT | Types::NUMBER),
        Value::Float(_) | Value::Float32(_) => {
            // Docker Compose accepts infinity only where null is allowed too.
            (node.as_number().is_some_and(f64::is_finite) || has(Types::NULL)) && has(Types::NUMBER)
                || (has(Types::INT) && as_integer(node).is_some())
        }
        Value::Timestamp(_) | Value::Bytes(_) | Value::Duration(_) | Value::FileMode(_) => false,
    }
}

fn as_integer(node: &Node) -> Option<f64> {
    node.as_number().filter(|value| value.is_finite() && value.fract() == 0.0)
}

fn describe(shape: &Shape) -> String {
    match shape {
        Shape::Type(types) => {
            let names = [
                (Types::TEXT, "text"),
                (Types::BOOL, "true or false"),
                (Types::INT, "a whole number"),
                (Types::NUMBER, "a number"),
                (Types::LIST, "a list"),
                (Types::MAP, "a mapping"),
                (Types::NULL, "nothing"),
            ];
            let names: Vec<&str> =
                names.iter().filter(|(bit, _)| types.0 & bit != 0).map(|(_, name)| *name).collect();
            join_with_or(&names)
        }
        Shape::OneOf(words) => join_with_or(words),
        Shape::Matching(_, description) => (*description).to_owned(),
        Shape::Range(..) => "a whole number".to_owned(),
        Shape::List(_) => "a list".to_owned(),
        Shape::Map(_) | Shape::Section(_) => "a mapping".to_owned(),
        Shape::AnyOf(shapes) => {
            let mut names: Vec<String> = shapes.iter().map(describe).collect();
            names.dedup();
            join_with_or(&names.iter().map(String::as_str).collect::<Vec<_>>())
        }
    }
}

fn join_with_or(words: &[&str]) -> String {
    match words {
        [] => String::new(),
        [one] => (*one).to_owned(),
        [first @ .., last] => format!("{} or {last}", first.join(", ")),
    }
}

/// All services that are mappings.
pub(crate) fn services(root: &Node) -> impl Iterator<Item = (&String, &Map)> {
    let services = root.get("services").and_then(Node::as_map);
    services.into_iter().flatten().filter_map(|(name, service)| Some((name, service.as_map()?)))
}
