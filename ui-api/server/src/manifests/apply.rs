//! Applies one object through the API router, in this process. So it has the same validation and field ownership as
//! requests of clients.
//!
//! `managedFields` says which objects belong to the folder. The annotation with the file name does not, because people
//! copy annotations together with manifests.

use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::http::{Method, Request, StatusCode, header};
use hearth_engine::{Object, Store};
use hearth_meta::{Problem, Scope, labels};
use hearth_wire::{ApiServer, Caller, NoUsers};
use http_body_util::BodyExt;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Status;
use serde::Deserialize;
use serde_json::Value;
use tokio_util::sync::CancellationToken;
use tower::ServiceExt;

use super::objects::DeclaredObject;
use crate::VERSION;
use crate::system::standard_folders;

/// The field manager of all manifests. Clients may not use this name.
pub(crate) const MANAGER: &str = "manifests";

pub(super) struct Applier {
    router: Router,
    store: Store,
}

impl Applier {
    pub(super) fn new(store: &Store) -> Self {
        let api = ApiServer::new(store.clone(), Arc::new(NoUsers), VERSION, CancellationToken::new());
        Self { router: hearth_wire::router(api), store: store.clone() }
    }

    /// Applies an object, and takes over fields of other managers. Returns its resourceVersion.
    ///
    /// # Errors
    /// Every problem that the server reports.
    pub(super) async fn apply(&self, declared: &DeclaredObject) -> Result<u64, Vec<Problem>> {
        let problem = |message: String| vec![Problem::new("", message)];
        let uri =
            self.apply_uri(declared).ok_or_else(|| problem("the server does not have this kind".into()))?;
        let request = Request::builder()
            .method(Method::PATCH)
            .uri(uri)
            .header(header::CONTENT_TYPE, "application/apply-patch+yaml")
            .extension(caller(&declared.file))
            .body(Body::from(declared.value.to_string()))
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
            let version = answer["metadata"]["resourceVersion"].as_str().and_then(|text| text.parse().ok());
            return Ok(version.unwrap_or_default());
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
        let query = format!("fieldManager={MANAGER}&force=true&fieldValidation=Strict");
        Some(format!("/{group}/{}/{scope}{}/{}?{query}", kind.version, kind.plural, key.name))
    }
}

/// Only root can write to the folder, so it has all rights.
fn caller(file: &str) -> Caller {
    Caller { source: MANAGER.to_owned(), ..Caller::cluster_admin(format!("{MANAGER}/{file}")) }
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

/// The file that an object belongs to, by its annotation.
pub(super) fn file_of(object: &Object) -> Option<&str> {
    object.annotation(labels::DECLARED_IN)
}

/// Whether the object was applied from this folder, by its field managers.
pub(super) fn is_managed(object: &Object) -> bool {
    object
        .metadata
        .managed_fields
        .iter()
        .flatten()
        .any(|entry| entry.manager.as_deref() == Some(MANAGER) && entry.operation.as_deref() == Some("Apply"))
}

/// Whether a file may change the object: it was applied from this folder, its annotation names the file, or it is a
/// standard Folder or the HomeNetwork as Hearth created it.
pub(super) fn may_manage(object: &Object, file: &str) -> bool {
    is_managed(object)
        || file_of(object) == Some(file)
        || standard_folders::is_unchanged(object)
        || crate::system::home_network::is_unchanged(object)
}
