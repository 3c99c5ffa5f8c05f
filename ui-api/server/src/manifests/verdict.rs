//! Validates a whole tree by applying it to a scratch copy of the store.

use std::collections::BTreeSet;
use std::sync::Arc;

use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Key, Object, Store, WriteError, WriteOptions};
use hearth_meta::{Problem, Text, text};

use super::apply::{Applier, SyncOptions};
use super::objects::{Declarations, DeclaredObject, ManifestProblem};
use super::prune::Undeclared;
use super::source::{MANAGER, Source, adopt};
use super::{removal, rules};

/// What applying a tree would do.
#[derive(Clone, Debug, Default)]
pub struct Verdict {
    /// With their files and lines.
    pub problems: Vec<Problem>,
    /// Declared objects that exist and must be adopted first.
    pub unmanaged: Vec<Key>,
    pub created: Vec<Key>,
    /// Objects whose spec changes.
    pub updated: Vec<Key>,
    pub deleted: Vec<Key>,
    /// Objects that are deleted only after an admin confirms it, because they are so many.
    pub held: Vec<Key>,
}

impl Verdict {
    pub fn is_accepted(&self) -> bool {
        self.problems.is_empty() && self.unmanaged.is_empty()
    }
}

/// Runs every check that applying the tree would run, and writes nothing.
pub async fn validate(store: &Store, tree: &Declarations, options: &SyncOptions) -> Verdict {
    let mut verdict = Verdict::default();
    let mut problems = tree.problems.clone();
    if options.source != Source::Folder {
        problems.extend(rules::find_forbidden(store, tree));
    }
    let scratch = store.scratch();
    match prepare(&scratch, tree, &options.source).await {
        Ok(unmanaged) => verdict.unmanaged = unmanaged,
        Err(error) => verdict.problems.push(Problem::new("", Text::detail(error))),
    }
    let before = Vec::from_iter(tree.objects.iter().map(|declared| scratch.get(&declared.key)));
    let applier = Applier::for_trial(&scratch, options.clone());
    let mut failed = applier.apply_all(tree.objects.iter().collect()).await;
    if options.prune && tree.unreadable.is_none() {
        let undeclared = Undeclared::find(&scratch, tree, &options.source);
        problems.extend(undeclared.problems.iter().cloned());
        let keys = Vec::from_iter(undeclared.objects.iter().map(|object| object.key()));
        if removal::needs_decision(keys.len(), undeclared.declared, tree.is_empty()) {
            verdict.held = keys;
        } else {
            verdict.deleted = keys;
        }
        problems.extend(delete_all(&scratch, &undeclared.objects, options).await);
        // A new object may need a name or a port of a deleted one.
        let keys = BTreeSet::from_iter(failed.iter().filter_map(|found| found.object.clone()));
        let again: Vec<&DeclaredObject> = tree.objects.iter().filter(|it| keys.contains(&it.key)).collect();
        failed = applier.apply_all(again).await;
    }
    problems.extend(failed);
    problems.extend(rules::find_lockout(store, &scratch, tree));
    verdict.problems.extend(problems.into_iter().map(|found| found.problem));
    for (declared, before) in tree.objects.iter().zip(before) {
        match (before, scratch.get(&declared.key)) {
            (None, Some(_)) => verdict.created.push(declared.key.clone()),
            (Some(before), Some(after)) if before.metadata.generation != after.metadata.generation => {
                verdict.updated.push(declared.key.clone());
            }
            _ => {}
        }
    }
    verdict
}

/// Finishes running deletions, and adopts what needs adoption, so that those objects are validated too. Returns them.
async fn prepare(scratch: &Store, tree: &Declarations, source: &Source) -> Result<Vec<Key>, WriteError> {
    let mut terminating = scratch.all();
    terminating.retain(|object| object.is_terminating());
    for object in terminating {
        remove_now(scratch, object).await;
    }
    source.remove_other_managers(scratch, tree).await?;
    adopt(scratch, tree, source, &WriteOptions::controller(MANAGER)).await
}

/// Returns the deletions that the server would refuse.
async fn delete_all(scratch: &Store, objects: &[Arc<Object>], options: &SyncOptions) -> Vec<ManifestProblem> {
    let mut problems = Vec::new();
    for object in objects {
        let key = object.key();
        match scratch.delete(deletion_of(object), &options.write_options("")).await {
            Ok(_) => remove_now(scratch, object.clone()).await,
            // A Namespace waits until it is empty.
            Err(_) if key.kind == "Namespace" => {}
            Err(WriteError::NotFound(_)) => {}
            Err(error) => {
                let message = text!(
                    UndeclaredNotDeletable,
                    "{key} is no longer declared, but cannot be deleted: {cause}",
                    cause = Text::detail(error)
                );
                problems.push(rules::about(&key, Problem::new("", message)));
            }
        }
    }
    problems
}

/// Removes an object with its dependents, as the controllers would in time. What cannot be removed keeps its claims.
async fn remove_now(scratch: &Store, object: Arc<Object>) {
    let mut pending = vec![object];
    let mut seen = BTreeSet::new();
    while let Some(object) = pending.pop() {
        if !seen.insert(object.key()) {
            continue;
        }
        pending.extend(scratch.dependents(object.uid()));
        let Ok(deleted) = scratch.delete(deletion_of(&object), &WriteOptions::controller(MANAGER)).await
        else {
            continue;
        };
        for finalizer in deleted.metadata.finalizers.clone().unwrap_or_default() {
            // Only storage can fail here, and a scratch store has none.
            let _ = scratch.remove_finalizer(&object.key(), object.uid(), &finalizer).await;
        }
    }
}

fn deletion_of(object: &Object) -> Deletion {
    Deletion { key: object.key(), preconditions: Preconditions::default() }
}
