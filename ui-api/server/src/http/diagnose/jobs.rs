//! The list of scheduled jobs.

use axum::Json;
use hearth_api::List;
use hearth_api::jobs::ScheduledJob;
use hearth_meta::ObjectRef;
use hearth_wire::AccessRequest;

use crate::http::state::{Authorized, ServerAccess};

pub(super) async fn list(Authorized(access): Authorized) -> Json<List<ScheduledJob>> {
    let mut items = list_all(&access).await;
    items.retain(|job| job.subject.as_ref().is_none_or(|subject| can_read(&access, subject)));
    Json(List { items })
}

pub(super) async fn list_all(access: &ServerAccess) -> Vec<ScheduledJob> {
    match &access.state().machine {
        Some(machine) => crate::jobs::list(access.store(), machine).await,
        None => Vec::new(),
    }
}

pub(super) fn can_read(access: &ServerAccess, object: &ObjectRef) -> bool {
    let namespace = object.namespace.as_deref().unwrap_or_default();
    access.store().kind(&object.kind).is_some_and(|kind| {
        access.caller().is_allowed(&AccessRequest::for_kind("get", kind, namespace, &object.name))
    })
}
