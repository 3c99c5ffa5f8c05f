//! Sends a test message through a NotificationChannel.

use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::{Extension, Json};
use hearth_api::notifications::TestResult;
use hearth_engine::Key;
use hearth_kinds::NotificationChannel;
use hearth_wire::{AccessRequest, ApiError, Caller};

use super::state::ServerAuthorizer;
use crate::notifications::{TEST_INTERVAL, TestOutcome};
use crate::resource::kind_by_name;

/// `POST /hearth/v1/notifications/{namespace}/{name}/test`. The caller needs the right to change the channel.
pub(super) async fn test(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Path((namespace, name)): Path<(String, String)>,
) -> Result<Json<TestResult>, ApiError> {
    let kind = kind_by_name("NotificationChannel").ok_or_else(ApiError::path_not_found)?;
    let access =
        authorizer.authorize(&caller, &AccessRequest::for_kind("update", &kind, &namespace, &name))?;
    let notifier = access.state().notifier.as_ref().ok_or_else(ApiError::path_not_found)?;
    let stored = access.store().get(&Key::of::<NotificationChannel>(&namespace, &name));
    let channel = stored.and_then(|it| it.typed().ok()).ok_or_else(|| ApiError::not_found(&kind, &name))?;
    match notifier.test(&channel).await {
        TestOutcome::Delivered => Ok(Json(TestResult { failure: None })),
        TestOutcome::Failed(failure) => Ok(Json(TestResult { failure: Some(failure) })),
        TestOutcome::TooSoon => {
            let message = format!("one test is sent every {} seconds; try again", TEST_INTERVAL.as_secs());
            Err(ApiError::new(StatusCode::TOO_MANY_REQUESTS, "TooManyRequests", message))
        }
    }
}
