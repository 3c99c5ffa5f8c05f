//! Deletes the data that a removed app has left.
//!
//! Only an App deletes data, so the app is restored, stopped, and then deleted. If the server dies in between, the app is
//! listed as stopped and has all its data.

use std::time::Duration;

use axum::http::StatusCode;
use hearth_engine::store::{Deletion, Preconditions};
use hearth_kinds::{App, Container, DataPolicy, Power};
use hearth_wire::ApiError;

use super::adopt::{AdoptableApp, Adoption, adoptable_apps};
use super::inventory::read_inventory;

const POLL_INTERVAL: Duration = Duration::from_millis(100);
const MAX_POLLS: usize = 300;

fn unavailable(message: impl ToString) -> ApiError {
    ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "ServiceUnavailable", message.to_string())
}

pub(crate) async fn delete_data(adoption: Adoption<'_>, uid: &str) -> Result<(), ApiError> {
    let Adoption { store, backends, naming, .. } = adoption;
    let inventory = read_inventory(backends, naming).await.map_err(unavailable)?;
    let app = adoptable_apps(store, &inventory).into_iter().find(|it| it.uid == uid && it.record.is_deleted);
    let app = app.ok_or_else(|| {
        ApiError::new(
            StatusCode::NOT_FOUND,
            "NotFound",
            "no removed app has this uid; see `hearth configuration status`",
        )
    })?;
    let (key, mut record) = (app.record.app.key(), app.record.clone());
    if store.get(&key).is_some() {
        let message = "an app of this name is installed, and this earlier data cannot be deleted beside it";
        return Err(ApiError::new(StatusCode::CONFLICT, "AlreadyExists", message));
    }
    let stopped = record
        .app
        .with_spec::<App>(|spec| (spec.state, spec.data_policy) = (Power::Stopped, DataPolicy::Delete));
    record.app = stopped.map_err(ApiError::internal)?;
    record.children.retain(|child| !child.is::<Container>());
    adoption.adopt_app(&AdoptableApp { record: &record, ..app }, &inventory).await.map_err(unavailable)?;
    // Before its controller has seen it, the App would be removed without its data.
    for _ in 0..MAX_POLLS {
        if store.by_uid(uid).is_some_and(|app| app.is_observed()) {
            let preconditions = Preconditions { uid: Some(uid.to_owned()), resource_version: None };
            let deleted = store.delete(Deletion { key, preconditions }, &adoption.options).await;
            return deleted.map(drop).map_err(unavailable);
        }
        store.clock().sleep(POLL_INTERVAL).await;
    }
    Err(unavailable("the app is installed again, stopped and with its data; remove it with its data"))
}
