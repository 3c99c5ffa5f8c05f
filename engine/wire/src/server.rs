//! Defines [`ApiServer`], the state that all handlers share, and functions that read the caller, verb and user agent
//! from a request.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use axum::http::header::USER_AGENT;
use axum::http::{Extensions, HeaderMap, Method};
use bytes::Bytes;
use hearth_engine::Store;
use hearth_meta::Problem;
use serde_json::Value;
use tokio_util::sync::CancellationToken;

use crate::access::{Authorizer, Caller, Users};
use crate::error::ApiError;
use crate::views::View;

/// Parses the documents of a YAML file, or returns every problem.
pub type YamlParser = fn(&[u8]) -> Result<Vec<Value>, Vec<Problem>>;

/// Reads and writes YAML.
#[derive(Clone, Copy)]
pub struct YamlFormat {
    pub parse: YamlParser,
    pub write: fn(&Value) -> String,
}

/// The API server over a store. Clones share it.
#[derive(Clone)]
pub struct ApiServer {
    pub(crate) authorizer: Authorizer,
    /// Looks up other users for SubjectAccessReviews.
    pub(crate) users: Arc<dyn Users>,
    /// The version of the program, such as `0.1.0`.
    pub version: &'static str,
    /// Canceled when the server stops; ends every watch.
    pub shutdown: CancellationToken,
    /// The YAML codec. Without it, YAML bodies are rejected and every response is JSON.
    pub(crate) yaml: Option<YamlFormat>,
    /// Field managers that no client may use.
    pub(crate) reserved_managers: &'static [&'static str],
    pub(crate) views: Arc<[View]>,
    pub(crate) documents: Arc<Documents>,
}

impl ApiServer {
    pub fn new(
        store: Store,
        users: Arc<dyn Users>,
        version: &'static str,
        shutdown: CancellationToken,
    ) -> Self {
        let documents =
            Arc::new(Documents { store: store.clone(), v3: OnceLock::new(), v2: OnceLock::new() });
        let authorizer = Authorizer::new(store, ());
        Self {
            authorizer,
            users,
            version,
            shutdown,
            yaml: None,
            reserved_managers: &[],
            views: Arc::default(),
            documents,
        }
    }

    /// Serves another store with the same kinds, such as a copy for a dry run.
    #[must_use]
    pub fn with_store(self, store: Store) -> Self {
        Self { authorizer: Authorizer::new(store, ()), ..self }
    }

    /// Accepts YAML bodies, and responds with YAML to clients that request it.
    #[must_use]
    pub fn with_yaml(self, yaml: YamlFormat) -> Self {
        Self { yaml: Some(yaml), ..self }
    }

    /// Rejects clients that set fields as one of these managers, or add them to `managedFields`.
    #[must_use]
    pub fn with_reserved_managers(self, managers: &'static [&'static str]) -> Self {
        Self { reserved_managers: managers, ..self }
    }

    /// Adds read-only kinds to discovery and serves those that are computed from stored objects.
    #[must_use]
    pub fn with_views(self, views: Vec<View>) -> Self {
        Self { views: views.into(), ..self }
    }
}

/// Returns the caller that the authentication middleware attached to the request.
pub(crate) fn caller(extensions: &Extensions) -> Result<&Caller, ApiError> {
    extensions.get::<Caller>().ok_or_else(|| {
        ApiError::protocol(
            axum::http::StatusCode::UNAUTHORIZED,
            "Unauthorized",
            "the request is not authenticated",
        )
    })
}

/// The verb of the request in access rules.
pub(crate) fn verb(method: &Method, has_name: bool, is_watch: bool) -> Result<&'static str, ApiError> {
    Ok(match (method, has_name) {
        (&Method::GET, _) if is_watch => "watch",
        (&Method::GET, true) => "get",
        (&Method::GET, false) => "list",
        (&Method::POST, _) => "create",
        (&Method::PUT, _) => "update",
        (&Method::PATCH, _) => "patch",
        (&Method::DELETE, true) => "delete",
        (&Method::DELETE, false) => "deletecollection",
        _ => return Err(method_not_allowed(method)),
    })
}

/// The name of the client program, without its version.
pub(crate) fn user_agent(headers: &HeaderMap) -> String {
    let user_agent_header = headers.get(USER_AGENT).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let name = user_agent_header.split(['/', ' ']).next().unwrap_or_default();
    if name.is_empty() { "unknown".to_owned() } else { name.chars().take(128).collect() }
}

pub(crate) fn method_not_allowed(method: &Method) -> ApiError {
    ApiError::method_not_allowed(format!("{method} is not supported here"))
}

/// The encoded OpenAPI documents. They are built on first use, since most servers never get a request for them. As JSON
/// values they would take a third of a small server's memory.
pub(crate) struct Documents {
    pub(crate) store: Store,
    /// By path, such as `apis/example.com/v1`.
    pub(crate) v3: OnceLock<BTreeMap<String, String>>,
    pub(crate) v2: OnceLock<Bytes>,
}
