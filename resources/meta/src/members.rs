//! What people who are no admins may change in the objects of a kind. It is a list of what is allowed, so a field, label
//! or annotation without a decision needs an admin.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::KindInfo;
use crate::labels::GROUP;

/// The parts of an object that are not its desired state.
const OTHER_FIELDS: [&str; 4] = ["apiVersion", "kind", "metadata", "status"];
/// The fields of the metadata that a request can change, besides labels and annotations.
const METADATA_FIELDS: [&str; 2] = ["metadata.finalizers", "metadata.ownerReferences"];

/// What a member may do with one setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Right {
    Change,
    /// They may remove the value or items of the list, or turn it off.
    Remove,
    Nothing,
}

/// An object is always plain, and may be in the other situations as well. The strictest right applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Situation {
    Plain,
    /// An admin has granted it something beyond its sandbox.
    Granted,
    OnInternet,
}

/// Settings with the same rights.
#[derive(Clone, Copy, Debug)]
pub struct Decision {
    /// One for each [`Situation`], in its order.
    pub rights: [Right; 3],
    /// Paths such as `spec.hooks[].command`. [`Right::Change`] is for single values only, so that a field which is added
    /// beside them is closed.
    pub fields: &'static [&'static str],
    pub labels: &'static [&'static str],
    pub annotations: &'static [&'static str],
}

impl Decision {
    pub const fn of(rights: [Right; 3], fields: &'static [&'static str]) -> Self {
        Self { rights, fields, labels: &[], annotations: &[] }
    }

    fn covers(&self, setting: &str) -> bool {
        let is_in = |map: &str, keys: &[&str]| key_in(map, setting).is_some_and(|key| keys.contains(&key));
        self.fields.contains(&setting)
            || is_in("labels", self.labels)
            || is_in("annotations", self.annotations)
    }
}

/// Says whether the namespace of an object has one of this kind and name.
pub type Exists<'a> = &'a dyn Fn(&str, &str) -> bool;

/// The decisions of a kind that members may write.
#[derive(Clone, Copy, Debug)]
pub struct MemberRules {
    pub decisions: &'static [Decision],
    /// The situations of an object besides [`Situation::Plain`].
    pub situations: fn(&Value, Exists<'_>) -> Vec<Situation>,
    /// Removes the values that need no admin although their field does.
    pub remove_own_values: fn(&mut Value, Exists<'_>),
}

/// A setting in which two objects differ.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The path of a field, or `metadata.labels[KEY]` or `metadata.annotations[KEY]`.
    pub setting: String,
    /// Whether it was turned off, or has no value that it did not have before.
    pub is_removal: bool,
}

impl MemberRules {
    pub const fn new(decisions: &'static [Decision]) -> Self {
        Self { decisions, situations: |_, _| Vec::new(), remove_own_values: |_, _| {} }
    }

    pub fn find_decision(&self, setting: &str) -> Option<&Decision> {
        self.decisions.iter().find(|decision| decision.covers(setting))
    }

    /// Whether a change needs an admin in this situation. Hearth does not act on the labels and annotations of others.
    pub fn refuses(&self, change: &Change, situation: Situation) -> bool {
        let key = key_in("labels", &change.setting).or_else(|| key_in("annotations", &change.setting));
        match self.find_decision(&change.setting).map(|decision| decision.rights[situation as usize]) {
            Some(Right::Change) => false,
            Some(Right::Remove) => !change.is_removal,
            Some(Right::Nothing) => true,
            None => key.is_none_or(is_hearths),
        }
    }

    /// The changes from `old` to `new` that need an admin, each with the reason, the most general first. The situation is
    /// that of the result, so one write may give up a grant and replace the program.
    pub fn find_refusals(
        &self,
        kind: &KindInfo,
        (old, new): (&Value, &Value),
        exists: Exists<'_>,
    ) -> Vec<(Change, Situation)> {
        let [mut old, mut new] = [old.clone(), new.clone()];
        (self.remove_own_values)(&mut old, exists);
        (self.remove_own_values)(&mut new, exists);
        // An earlier version may have stored the same values in another form, or without their defaults.
        let mut converted = old.clone();
        kind.set_defaults(&mut converted, None);
        let [changes, beyond_form] = [&old, &converted].map(|old| self.list_changes(kind, old, &new));
        let mut refusals: Vec<(Change, Situation)> = Vec::new();
        for situation in [Situation::Plain].into_iter().chain((self.situations)(&new, exists)) {
            let is_refused = |change: &&Change| self.refuses(change, situation);
            for change in changes.iter().filter(is_refused) {
                let is_real = beyond_form.iter().filter(is_refused).any(|it| it.setting == change.setting);
                if is_real && !refusals.iter().any(|(known, _)| known == change) {
                    refusals.push((change.clone(), situation));
                }
            }
        }
        refusals
    }

    /// Fields that the schema lacks are left to its check, which has the better message.
    pub fn list_changes(&self, kind: &KindInfo, old: &Value, new: &Value) -> Vec<Change> {
        let mut fields = match &kind.schema {
            Some(schema) => self.list_fields(schema),
            None => keys_of(old, new).filter(|name| !OTHER_FIELDS.contains(name)).map(String::from).collect(),
        };
        fields.extend(METADATA_FIELDS.map(String::from));
        let mut changes = Vec::from_iter(fields.into_iter().filter_map(|setting| {
            let (old, new) = (values_of(old, &setting), values_of(new, &setting));
            (old != new).then(|| Change {
                is_removal: new.iter().all(|it| **it == false || old.contains(it)),
                setting,
            })
        }));
        for map in ["labels", "annotations"] {
            let (old, new) = (&old["metadata"][map], &new["metadata"][map]);
            changes.extend(keys_of(old, new).filter(|key| old[key] != new[key]).map(|key| Change {
                setting: format!("metadata.{map}[{key}]"),
                is_removal: new[key].is_null(),
            }));
        }
        changes
    }

    /// The paths of all single values in a schema, or of the field above them that has a decision.
    pub fn list_fields(&self, schema: &Value) -> Vec<String> {
        let mut found = Vec::new();
        let top = schema["properties"].as_object().into_iter().flatten();
        for (name, schema) in top.filter(|(name, _)| !OTHER_FIELDS.contains(&name.as_str())) {
            self.add_fields(name, schema, &mut found);
        }
        found
    }

    fn add_fields(&self, path: &str, schema: &Value, found: &mut Vec<String>) {
        let (separator, inner) =
            if schema["items"].is_object() { ("[].", &schema["items"]) } else { (".", schema) };
        match inner["properties"].as_object().filter(|_| self.find_decision(path).is_none()) {
            Some(fields) => {
                for (name, schema) in fields {
                    self.add_fields(&format!("{path}{separator}{name}"), schema, found);
                }
            }
            None => found.push(path.to_owned()),
        }
    }
}

/// The key of a setting such as `metadata.labels[KEY]`.
fn key_in<'a>(map: &str, setting: &'a str) -> Option<&'a str> {
    setting.strip_prefix("metadata.")?.strip_prefix(map)?.strip_prefix('[')?.strip_suffix(']')
}

fn is_hearths(key: &str) -> bool {
    let subdomain = key.split_once('/').and_then(|(prefix, _)| prefix.strip_suffix(GROUP));
    subdomain.is_some_and(|name| name.is_empty() || name.ends_with('.'))
}

fn keys_of<'a>(old: &'a Value, new: &'a Value) -> impl Iterator<Item = &'a str> {
    let keys = [old, new].into_iter().filter_map(Value::as_object).flat_map(|map| map.keys());
    BTreeSet::from_iter(keys.map(String::as_str)).into_iter()
}

/// The value of a field, or the items of a list. A field within a list stands for the whole items that have it, since it
/// means something else in another item.
fn values_of<'a>(object: &'a Value, field: &str) -> Vec<&'a Value> {
    let mut parts = field.split("[].");
    let outer = read(object, parts.next().unwrap_or_default());
    let values = outer.as_array().map_or(std::slice::from_ref(outer), Vec::as_slice);
    let inner = parts.next();
    values.iter().filter(|value| !inner.map_or(*value, |inner| read(value, inner)).is_null()).collect()
}

fn read<'a>(value: &'a Value, path: &str) -> &'a Value {
    path.split('.').fold(value, |value, part| &value[part])
}
