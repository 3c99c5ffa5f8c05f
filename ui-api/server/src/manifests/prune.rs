//! Finds and deletes the objects of a source that none of its files declares any more.

use std::cmp::Reverse;
use std::sync::Arc;

use hearth_controllers::support::data_policy::{deletes_data, retain_data};
use hearth_engine::store::{Deletion, EventKind, Preconditions};
use hearth_engine::{Object, Store, WriteError, WriteOptions};
use hearth_kinds::{HOUSEHOLD, SYSTEM};
use hearth_meta::labels::DECLARED_IN;
use hearth_meta::text;

use super::apply::{SyncOptions, record_event};
use super::objects::{Declarations, ManifestProblem};
use super::rules;
use super::source::Source;
use crate::loader::creation_order;

/// The objects of a source that its files no longer declare.
pub(super) struct Undeclared {
    /// Those to delete, each before the objects that it refers to.
    pub(super) objects: Vec<Arc<Object>>,
    /// Those that the server needs, and that are therefore only released.
    pub(super) built_in: Vec<Arc<Object>>,
    /// Why the remaining ones must stay.
    pub(super) problems: Vec<ManifestProblem>,
    /// The number of the source's objects that are still declared.
    pub(super) declared: usize,
}

impl Undeclared {
    pub(super) fn find(store: &Store, tree: &Declarations, source: &Source) -> Self {
        let (declared, undeclared): (Vec<_>, Vec<_>) = source
            .objects(store)
            .into_iter()
            .partition(|it| tree.declares(&it.key()) || tree.awaits_rename(store, &it.key()));
        let (built_in, mut objects): (Vec<_>, Vec<_>) =
            undeclared.into_iter().partition(|it| is_built_in(it));
        let protected = rules::find_protected(store, tree, &objects);
        objects.retain(|object| !protected.contains_key(&object.key()));
        objects.sort_by_key(|object| Reverse(creation_order(&object.kind)));
        let problems = protected.into_values().flatten().collect();
        Self { objects, built_in, problems, declared: declared.len() }
    }
}

fn is_built_in(object: &Object) -> bool {
    match object.kind.as_str() {
        "Namespace" => [HOUSEHOLD, SYSTEM].contains(&object.name()),
        "Machine" => object.name() == hearth_meta::node::MAIN,
        _ => false,
    }
}

/// Deletes an object, in the name of the admin who confirmed it, if any. Returns whether the deletion has started.
pub(super) async fn delete(
    store: &Store,
    object: &Object,
    options: &SyncOptions,
    admin: Option<&str>,
) -> bool {
    let file = object.annotation(DECLARED_IN).unwrap_or("its file");
    let mut write = options.write_options(file);
    if let Some(admin) = admin {
        write.actor = admin.to_owned();
    }
    match request_deletion(store, object, &options.source, &write).await {
        Ok(()) => {
            let message = text!(DeletedWithFile, "Deleted because {file} no longer declares it");
            record_event(
                store,
                (&object.key(), object.uid()),
                EventKind::Normal,
                "NoLongerDeclared",
                message,
            )
            .await;
            true
        }
        Err(WriteError::NotFound(_) | WriteError::Conflict(_)) => false,
        Err(error) => {
            tracing::warn!(name = %object.key(), %error, "cannot delete an object that no manifest declares");
            false
        }
    }
}

async fn request_deletion(
    store: &Store,
    object: &Object,
    source: &Source,
    write: &WriteOptions,
) -> Result<(), WriteError> {
    let key = object.key();
    // A commit can be reverted, so it must not destroy data, whatever the object's policy is.
    if *source != Source::Folder && deletes_data(object) {
        let retain = |old: &Object| -> Result<Object, WriteError> {
            let mut new = old.clone();
            retain_data(new.body.entry("spec").or_insert(serde_json::Value::Null));
            Ok(new)
        };
        store.update(&key, write, retain).await?;
    }
    // The UID makes sure that no newer object of the same name is deleted.
    let preconditions = Preconditions { uid: Some(object.uid().to_owned()), resource_version: None };
    store.delete(Deletion { key, preconditions }, write).await.map(drop)
}
