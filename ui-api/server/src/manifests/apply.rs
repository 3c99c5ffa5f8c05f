//! Applies objects through the API router, in this process. So they have the same validation and field ownership as
//! requests of clients.

use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::http::{Method, Request, StatusCode, header};
use hearth_api::VERSION;
use hearth_controllers::apps::app::{check_rename, rename};
use hearth_engine::store::{EventKind, NewEvent};
use hearth_engine::{Key, Object, Store, WriteOptions};
use hearth_kinds::git_source::short_commit;
use hearth_meta::labels::GIT_SOURCE;
use hearth_meta::{Problem, Scope, Text, text};
use hearth_wire::{ApiServer, Caller, NoUsers};
use http_body_util::BodyExt;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Status;
use serde::Deserialize;
use serde_json::Value;
use tokio_util::sync::CancellationToken;
use tower::ServiceExt;

use super::objects::{DeclaredObject, ManifestProblem};
use super::source::{MANAGER, Source};

/// A rejected object is tried again after the others, since it may depend on one of them. This limits such chains.
const MAX_PASSES: usize = 8;

/// Whose files are applied, and how.
#[derive(Clone, Debug)]
pub struct SyncOptions {
    pub source: Source,
    /// The commit, for the history and events.
    pub commit: Option<String>,
    /// Whether objects that are no longer declared are deleted.
    pub prune: bool,
}

impl SyncOptions {
    pub(super) fn write_options(&self, file: &str) -> WriteOptions {
        let actor = match (self.source.git_name(), &self.commit) {
            (Some(name), Some(commit)) => format!("git/{name}@{}:{file}", short_commit(commit)),
            (Some(name), None) => format!("git/{name}:{file}"),
            (None, _) => format!("{MANAGER}/{file}"),
        };
        WriteOptions { actor, source: MANAGER.to_owned(), dry_run: false }
    }
}

pub(super) struct Applier {
    router: Router,
    store: Store,
    options: SyncOptions,
    /// Whether the store is a scratch copy, in which nothing has to wait.
    is_trial: bool,
}

impl Applier {
    pub(super) fn new(store: &Store, options: SyncOptions) -> Self {
        let api = ApiServer::new(store.clone(), Arc::new(NoUsers), VERSION, CancellationToken::new());
        Self { router: hearth_wire::router(api), store: store.clone(), options, is_trial: false }
    }

    pub(super) fn for_trial(scratch: &Store, options: SyncOptions) -> Self {
        Self { is_trial: true, ..Self::new(scratch, options) }
    }

    /// Applies objects in their order, and returns the problems of those that could not be applied.
    pub(super) async fn apply_all(&self, mut pending: Vec<&DeclaredObject>) -> Vec<ManifestProblem> {
        let problems = self.apply_in_passes(&mut pending).await;
        let halves = Vec::from_iter(pending.iter().filter_map(|declared| declared.begin_swap(&self.store)));
        if halves.len() < 2 {
            return problems;
        }
        // No object may give up an address for a swap that then fails.
        let trial = Self::for_trial(&self.store.scratch(), self.options.clone());
        let remaining = trial.swap_addresses(&halves, pending.clone()).await;
        if remaining.iter().any(|found| halves.iter().any(|half| found.object.as_ref() == Some(&half.key))) {
            return problems;
        }
        self.swap_addresses(&halves, pending).await
    }

    async fn swap_addresses(
        &self,
        halves: &[DeclaredObject],
        mut pending: Vec<&DeclaredObject>,
    ) -> Vec<ManifestProblem> {
        for half in halves {
            // If this fails, the whole object is rejected below.
            self.apply_if_managed(half).await;
        }
        self.apply_in_passes(&mut pending).await
    }

    /// Leaves the rejected objects in `pending`, and returns their problems.
    async fn apply_in_passes(&self, pending: &mut Vec<&DeclaredObject>) -> Vec<ManifestProblem> {
        let mut problems = Vec::new();
        for _ in 0..MAX_PASSES {
            let mut rejected = Vec::new();
            problems.clear();
            for &declared in &*pending {
                let found = self.apply_if_managed(declared).await;
                if !found.is_empty() {
                    rejected.push(declared);
                    problems.extend(found);
                }
            }
            if rejected.len() == pending.len() {
                break;
            }
            *pending = rejected;
        }
        problems
    }

    async fn apply_if_managed(&self, declared: &DeclaredObject) -> Vec<ManifestProblem> {
        if let Err(message) = self.rename(declared).await {
            return vec![declared.rejection(Problem::new("metadata.name", message))];
        }
        let before = self.store.get(&declared.key);
        match &before {
            None if crate::overrides::is_deleted(&self.store, &declared.key) => return Vec::new(),
            // It is created again after its deletion.
            Some(existing) if existing.is_terminating() => return Vec::new(),
            Some(existing) if !self.options.source.may_change(existing, &declared.file) => {
                let problem = Problem::new("metadata.name", self.not_managed(existing));
                return vec![ManifestProblem { reason: "NotManaged", ..declared.rejection(problem) }];
            }
            _ => {}
        }
        match self.apply(declared).await {
            Ok(version) => {
                if before.as_ref().map(|existing| existing.resource_version()) != Some(version) {
                    self.record_change(declared, before.is_none()).await;
                }
                Vec::new()
            }
            Err(problems) => {
                problems.into_iter().map(|it| declared.rejection(self.without_values(declared, it))).collect()
            }
        }
    }

    /// Renames the app that the manifest names as its predecessor, unless that was done already.
    async fn rename(&self, declared: &DeclaredObject) -> Result<(), Text> {
        let old = declared.old_key().filter(|_| self.store.get(&declared.key).is_none());
        let Some(old) = old.and_then(|key| self.store.get(&key)) else { return Ok(()) };
        if old.is_terminating() {
            return Err(text!(
                RenameAwaitsRemoval,
                "{key} is being removed; its data is taken over afterward",
                key = old.key()
            ));
        }
        if Source::of(&old).as_ref() != Some(&self.options.source) {
            return Err(text!(
                RenameOfUnmanagedApp,
                "{key} is not managed by these manifests; run `hearth rename {old} {new}` first",
                key = old.key(),
                old = old.name(),
                new = &declared.key.name
            ));
        }
        check_rename(&self.store, &old).filter(|_| !self.is_trial).map_or(Ok(()), Err)?;
        let options = self.options.write_options(&declared.file);
        rename(&self.store, &old, &declared.key.name, &options).await.map(drop).map_err(Text::detail)
    }

    fn not_managed(&self, existing: &Object) -> Text {
        let key = existing.key();
        if existing.owners().next().is_some() {
            return text!(
                DeclaredHasOwner,
                "{key} is part of another object, such as an App; remove it from the file"
            );
        }
        let command = match self.options.source.git_name() {
            Some(name) => format!("hearth git adopt {name}"),
            None => "hearth git adopt --folder".to_owned(),
        };
        match Source::of(existing) {
            Some(Source::Git { name, .. }) => text!(
                DeclaredByOtherSource,
                "{key} is managed by Git source {name}, so it is not changed; remove it from this file, or adopt it with `{command}`"
            ),
            Some(Source::Folder) => text!(
                DeclaredByFolder,
                "{key} is managed by the manifests folder, so it is not changed; remove it from this file, or adopt it with `{command}`"
            ),
            None => text!(
                DeclaredNotAdopted,
                "{key} already exists, so it is not changed; adopt it with `{command}`"
            ),
        }
    }

    /// The server's messages can quote a value, which for a repository's Secret is decrypted plaintext.
    fn without_values(&self, declared: &DeclaredObject, problem: Problem) -> Problem {
        let is_value = !problem.field.is_empty() && !problem.field.starts_with("metadata");
        let is_malformed = ["data", "stringData"].into_iter().any(|field| match &declared.value[field] {
            Value::Object(values) => !values.values().all(Value::is_string),
            other => !other.is_null(),
        });
        if declared.key.kind != "Secret"
            || self.options.source == Source::Folder
            || !is_value && !is_malformed
        {
            return problem;
        }
        let message = text!(
            SecretInvalidInGit,
            "is invalid; values must be quoted strings. For details, run `hearth validate` on the decrypted file"
        );
        Problem { message, ..problem }
    }

    async fn record_change(&self, declared: &DeclaredObject, is_new: bool) {
        let file = &declared.file;
        let message = match (self.options.commit.as_deref().map(short_commit), is_new) {
            (None, true) => text!(CreatedFromFile, "Created from {file}"),
            (None, false) => text!(UpdatedFromFile, "Updated from {file}"),
            (Some(commit), true) => text!(CreatedFromCommit, "Created from {file} in commit {commit}"),
            (Some(commit), false) => text!(UpdatedFromCommit, "Updated from {file} in commit {commit}"),
        };
        let uid = self.store.get(&declared.key).map(|object| object.uid().to_owned()).unwrap_or_default();
        record_event(&self.store, (&declared.key, &uid), EventKind::Normal, "ManifestApplied", message).await;
    }

    /// Applies an object, and takes over fields of other managers. Returns its resourceVersion.
    ///
    /// # Errors
    /// Every problem that the server reports.
    async fn apply(&self, declared: &DeclaredObject) -> Result<u64, Vec<Problem>> {
        let problem = |message: String| vec![Problem::new("", message)];
        let uri =
            self.apply_uri(declared).ok_or_else(|| problem("the server does not have this kind".into()))?;
        let mut value = declared.value.clone();
        if let (Some(name), Some(Value::Object(annotations))) =
            (self.options.source.git_name(), value.pointer_mut("/metadata/annotations"))
        {
            annotations.insert(GIT_SOURCE.to_owned(), name.into());
        }
        // Only admins can add a source, so its files have all rights.
        let WriteOptions { actor, source, .. } = self.options.write_options(&declared.file);
        let request = Request::builder()
            .method(Method::PATCH)
            .uri(uri)
            .header(header::CONTENT_TYPE, "application/apply-patch+yaml")
            .extension(Caller { source, ..Caller::cluster_admin(actor) })
            .body(Body::from(value.to_string()))
            .map_err(|error| problem(format!("the request is invalid: {error}")))?;
        let response = match self.router.clone().oneshot(request).await {
            Ok(response) => response,
            Err(never) => match never {},
        };
        let code = response.status();
        let body =
            response.into_body().collect().await.map_err(|error| problem(error.to_string()))?.to_bytes();
        let answer: Value = serde_json::from_slice(&body).map_err(|error| problem(error.to_string()))?;
        if code.is_success() {
            return Ok(Object::from_value(answer).map_or(0, |object| object.resource_version()));
        }
        Err(problems_of(code, &answer))
    }

    fn apply_uri(&self, declared: &DeclaredObject) -> Option<String> {
        let key = &declared.key;
        let kind = self.store.kind(&key.kind)?;
        let group = if kind.group.is_empty() { "api".to_owned() } else { format!("apis/{}", kind.group) };
        let scope = match kind.scope {
            Scope::Namespaced => format!("namespaces/{}/", key.namespace),
            Scope::Cluster => String::new(),
        };
        let manager = self.options.source.field_manager();
        let query = format!("fieldManager={manager}&force=true&fieldValidation=Strict");
        Some(format!("/{group}/{}/{scope}{}/{}?{query}", kind.version, kind.plural, key.name))
    }
}

/// The causes of an error response, or its message.
fn problems_of(code: StatusCode, answer: &Value) -> Vec<Problem> {
    let Status { message, details, .. } = Status::deserialize(answer).unwrap_or_default();
    let causes = details.and_then(|details| details.causes).unwrap_or_default();
    if causes.is_empty() {
        let message = message.filter(|message| !message.is_empty());
        return vec![Problem::new(
            "",
            message.unwrap_or_else(|| format!("the server responded with {code}")),
        )];
    }
    causes
        .into_iter()
        .map(|it| Problem::new(it.field.unwrap_or_default(), it.message.unwrap_or_default()))
        .collect()
}

pub(super) async fn record_event(
    store: &Store,
    (key, uid): (&Key, &str),
    kind: EventKind,
    reason: &str,
    message: Text,
) {
    let (about, uid, reason) = (key.reference(), uid.to_owned(), reason.to_owned());
    store.record_event(NewEvent { about, uid, kind, reason, message, reporter: MANAGER.into() }).await;
}
