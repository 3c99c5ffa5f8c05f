//! An object and its dependents, which are found by owner references.

use std::collections::HashMap;

use futures::future::try_join_all;
use hearth_api::endpoints::diagnose::{ShowClusterObjectTree, ShowObjectTree};
use serde_json::Value;

use super::progress::{state_entry, state_with_new_cause};
use crate::client::{ApiObject, Client, ClientError, JSON};
use crate::output::{Causes, Output, Style, paint};
use crate::resource::{collection, kinds};

/// An object with its dependents.
#[derive(Clone)]
pub(crate) struct ObjectTree {
    pub(crate) object: ApiObject,
    pub(crate) dependents: Vec<ObjectTree>,
}

/// Reads an object again, with its dependents.
pub(crate) async fn load_tree(client: &Client, object: ApiObject) -> Result<ObjectTree, ClientError> {
    let (object, mut dependents) = match request_tree(client, &object).await? {
        Some(found) => found,
        None => {
            let candidates = list_candidates(client, object.metadata.namespace.as_deref()).await?;
            (object, candidates)
        }
    };
    dependents
        .sort_by_cached_key(|item| (kinds().iter().position(|kind| kind.kind == item.kind), item.key()));
    let mut owned: HashMap<String, Vec<ApiObject>> = HashMap::new();
    for item in dependents {
        item.owners().for_each(|owner| owned.entry(owner.to_owned()).or_default().push(item.clone()));
    }
    Ok(ObjectTree::build(object, &mut owned))
}

/// `None` if the endpoint is missing, as in a support bundle and in `hearth test`, or if the object was just deleted.
async fn request_tree(
    client: &Client,
    object: &ApiObject,
) -> Result<Option<(ApiObject, Vec<ApiObject>)>, ClientError> {
    let Some(target) = object.target() else { return Ok(None) };
    let (plural, name) = (target.kind.plural.to_owned(), target.name.clone());
    let response = match target.namespace.clone() {
        Some(namespace) => client.call_raw(ShowObjectTree { plural, namespace, name }).await,
        None => client.call_raw(ShowClusterObjectTree { plural, name }).await,
    };
    let mut json = match response {
        Err(error) if error.is_not_found() => return Ok(None),
        response => response?.json,
    };
    let dependents = json["dependents"].as_array_mut().map(std::mem::take).unwrap_or_default();
    Ok(Some((json["object"].take().into(), dependents.into_iter().map(ApiObject::from).collect())))
}

/// Dependents are in the namespace of their owner; those of a cluster-scoped owner can be in any.
async fn list_candidates(client: &Client, namespace: Option<&str>) -> Result<Vec<ApiObject>, ClientError> {
    let listings = kinds().iter().filter(|kind| kind.kind != "Event").map(|kind| async move {
        match client.list(&collection(kind, namespace), JSON).await {
            // Kinds that the user may not read are omitted.
            Err(error) if error.is_forbidden() => Ok(Value::Null),
            listed => listed,
        }
    });
    Ok(try_join_all(listings).await?.iter().flat_map(ApiObject::items).collect())
}

impl ObjectTree {
    fn build(object: ApiObject, owned: &mut HashMap<String, Vec<ApiObject>>) -> Self {
        // `remove` prevents an endless recursion if owner references form a cycle.
        let dependents = owned.remove(object.uid()).unwrap_or_default();
        let dependents = dependents.into_iter().map(|dependent| Self::build(dependent, owned)).collect();
        Self { object, dependents }
    }

    /// The object and all its dependents, owners first.
    pub(crate) fn objects(&self) -> Vec<&ApiObject> {
        std::iter::once(&self.object).chain(self.dependents.iter().flat_map(ObjectTree::objects)).collect()
    }

    /// The state of the object and of its dependents. It has no specs, so no value of a Secret.
    pub(crate) fn to_json(&self) -> Value {
        let mut entry = state_entry(&self.object);
        entry["dependents"] = self.dependents.iter().map(Self::to_json).collect();
        entry
    }

    /// The tree for a place that is indented by `margin`. It leaves out the messages in `causes`.
    pub(crate) fn lines(&self, mut causes: Causes, margin: usize, out: &Output) -> Vec<String> {
        let mut rows = Vec::new();
        self.add_rows(out, ("", ""), &mut causes, &mut rows);
        out.name_rows(&rows, margin)
    }

    fn add_rows(
        &self,
        out: &Output,
        (prefix, indent): (&str, &str),
        causes: &mut Causes,
        rows: &mut Vec<(String, String)>,
    ) {
        let name = self.object.target().map(|target| target.to_string()).unwrap_or_default();
        let has_status = !self.object.status().is_null();
        let state = if has_status { state_with_new_cause(out, &self.object, causes) } else { String::new() };
        rows.push((format!("{}{name}", paint(Style::Dim, prefix)), state));
        for (number, dependent) in self.dependents.iter().enumerate() {
            let is_last = number + 1 == self.dependents.len();
            let (branch, trunk) = if is_last { ("└─ ", "   ") } else { ("├─ ", "│  ") };
            let (branch, trunk) = (out.symbol(branch), out.symbol(trunk));
            dependent.add_rows(
                out,
                (&format!("{indent}{branch}"), &format!("{indent}{trunk}")),
                causes,
                rows,
            );
        }
    }
}
