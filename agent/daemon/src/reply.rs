//! The responses of the agent's API.

use axum::Json;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use hearth_backends::BackendError;

pub type Reply<T> = Result<Json<T>, ApiError>;

/// An error that the client returns unchanged.
#[derive(Debug)]
pub struct ApiError(pub BackendError);

impl From<BackendError> for ApiError {
    fn from(error: BackendError) -> Self {
        Self(error)
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let status = match self.0 {
            BackendError::Unavailable(_) => StatusCode::SERVICE_UNAVAILABLE,
            BackendError::Rejected(_) | BackendError::ApprovalRequired(_) => StatusCode::FORBIDDEN,
            BackendError::Conflict(_) => StatusCode::CONFLICT,
            BackendError::NotFound(_) => StatusCode::NOT_FOUND,
            BackendError::Failed(_) => StatusCode::INTERNAL_SERVER_ERROR,
        };
        (status, Json(self.0)).into_response()
    }
}
