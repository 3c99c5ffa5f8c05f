//! Tries several writes together on an in-memory copy of the store, so that each is checked against the others. They pass
//! through the Kubernetes API with the caller's permissions, exactly as the real writes will.

use axum::body::{Body, to_bytes};
use axum::extract::State;
use axum::http::{Method, Request, StatusCode, header};
use axum::{Extension, Json, Router};
use hearth_api::changes::{DryRunReport, DryRunRequest, DryRunResult, PlannedWrite};
use hearth_api::resource::{Target, collection};
use hearth_api::validation::identify;
use hearth_engine::controller::join_problems;
use hearth_engine::{Key, Store};
use hearth_kinds::HOUSEHOLD;
use hearth_kinds::app::first_half_of_swap;
use hearth_meta::{Problem, Text};
use hearth_wire::{AccessRequest, ApiError, ApiServer, Caller};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Status;
use tower::ServiceExt;

use crate::endpoint::{JsonBody, request_invalid};
use crate::http::state::ServerAuthorizer;

/// The request holds all manifests of a directory.
pub(super) const MAX_BODY_BYTES: usize = 16 << 20;
const MAX_WRITES: usize = 5000;
/// A rejected write is tried again after the others, since one of them may free a port or a name. This limits such chains.
const MAX_PASSES: usize = 8;

pub(super) async fn run(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Extension(api): Extension<ApiServer>,
    body: JsonBody<DryRunRequest>,
) -> Result<Json<DryRunReport>, ApiError> {
    let invalid = |cause: &str| ApiError::bad_request(request_invalid(cause));
    let DryRunRequest { writes } = body.parse()?;
    if writes.len() > MAX_WRITES {
        return Err(invalid(&format!("it has more than {MAX_WRITES} objects; apply them in several parts")));
    }
    let (mut pending, mut access) = (Vec::new(), None);
    for (index, mut write) in writes.into_iter().enumerate() {
        let target =
            identify(&mut write.object, HOUSEHOLD).map_err(|problems| invalid(&join_problems(&problems)))?;
        let (verb, name) = if write.is_new { ("create", "") } else { ("update", target.name.as_str()) };
        let namespace = target.namespace.as_deref().unwrap_or_default();
        let request = AccessRequest::for_kind(verb, &target.kind, namespace, name);
        access = Some(authorizer.authorize(&caller, &request)?);
        pending.push((index, target, write));
    }
    let store = access.ok_or_else(|| invalid("it has no writes"))?.store().scratch();
    let copy = StoreCopy { router: hearth_wire::router(api.with_store(store.clone())), store, caller };
    let mut results = Vec::new();
    let mut rejections = copy.write_all(&mut pending, &mut results).await?;
    if pending.len() > 1 {
        // The rejected objects may swap addresses.
        for (index, target, write) in &pending {
            let stored = copy.store.get(&key_of(target)).filter(|_| !write.is_new);
            let half = stored.and_then(|stored| first_half_of_swap(&write.object, &stored.to_value()));
            let Some(object) = half else { continue };
            let result = copy.write(*index, target, &PlannedWrite { is_new: false, object }).await?;
            if result.problems.is_empty() {
                results.push(DryRunResult { is_partial: true, warnings: Vec::new(), ..result });
            }
        }
        rejections = copy.write_all(&mut pending, &mut results).await?;
    }
    results.extend(rejections);
    Ok(Json(DryRunReport { results }))
}

fn key_of(target: &Target) -> Key {
    Key::new(target.kind.kind, target.namespace.clone().unwrap_or_default(), &target.name)
}

struct StoreCopy {
    store: Store,
    router: Router,
    caller: Caller,
}

impl StoreCopy {
    /// Moves the writes that succeed from `pending` to `results`, and returns the results of the others.
    async fn write_all(
        &self,
        pending: &mut Vec<(usize, Target, PlannedWrite)>,
        results: &mut Vec<DryRunResult>,
    ) -> Result<Vec<DryRunResult>, ApiError> {
        let mut rejections = Vec::new();
        for _ in 0..MAX_PASSES {
            let count = pending.len();
            rejections.clear();
            for (index, target, write) in std::mem::take(pending) {
                let result = self.write(index, &target, &write).await?;
                if result.problems.is_empty() {
                    results.push(result);
                } else {
                    rejections.push(result);
                    pending.push((index, target, write));
                }
            }
            if pending.len() == count {
                break;
            }
        }
        Ok(rejections)
    }

    /// # Errors
    /// A refusal that is not about the object's content, such as for a missing permission or a full disk.
    async fn write(
        &self,
        index: usize,
        target: &Target,
        write: &PlannedWrite,
    ) -> Result<DryRunResult, ApiError> {
        let key = key_of(target);
        let version = || self.store.get(&key).map(|object| object.resource_version());
        let (before, mut object) = (version(), write.object.clone());
        let (method, path) = if write.is_new {
            (Method::POST, collection(&target.kind, target.namespace.as_deref()))
        } else {
            // The status may have changed since the client read the object.
            object["metadata"]["resourceVersion"] = before.unwrap_or_default().to_string().into();
            (Method::PUT, target.path())
        };
        let request = Request::builder()
            .method(method)
            .uri(format!("{path}?fieldManager=hearth&fieldValidation=Strict"))
            .header(header::CONTENT_TYPE, "application/json")
            .extension(self.caller.clone())
            .body(Body::from(object.to_string()))
            .map_err(ApiError::internal)?;
        let (head, body) =
            self.router.clone().oneshot(request).await.map_err(ApiError::internal)?.into_parts();
        let warnings = head.headers.get_all(header::WARNING).into_iter();
        let warnings =
            warnings.filter_map(|value| hearth_wire::parse_warning_header(value.as_bytes())).collect();
        let mut problems = Vec::new();
        if !head.status.is_success() {
            problems =
                problems_of(head.status, &to_bytes(body, usize::MAX).await.map_err(ApiError::internal)?)?;
        }
        Ok(DryRunResult { index, is_changed: version() != before, is_partial: false, problems, warnings })
    }
}

fn problems_of(code: StatusCode, body: &[u8]) -> Result<Vec<Problem>, ApiError> {
    let Status { message, details, .. } = serde_json::from_slice(body).unwrap_or_default();
    let (message, causes) = (message.unwrap_or_default(), details.and_then(|details| details.causes));
    let causes = causes.into_iter().flatten();
    let problems = Vec::from_iter(
        causes.map(|cause| Problem::new(cause.field.unwrap_or_default(), cause.message.unwrap_or_default())),
    );
    match code {
        _ if !problems.is_empty() => Ok(problems),
        StatusCode::BAD_REQUEST | StatusCode::UNPROCESSABLE_ENTITY => {
            Ok(vec![Problem::new("metadata.name", message)])
        }
        _ => Err(ApiError::new(code, code.canonical_reason().unwrap_or_default(), Text::detail(message))),
    }
}
