//! Connects a handler to its declaration in [`hearth_api::endpoints`].
//!
//! The method and the path come from the declaration, and its access rule is checked before the handler runs. The handler
//! is an ordinary axum handler, but it only compiles if it reads and returns the declared types.

use std::marker::PhantomData;
use std::sync::Arc;

use axum::body::{Body, Bytes, to_bytes};
use axum::extract::rejection::BytesRejection;
use axum::extract::{FromRequest, Path, Query, Request, State};
use axum::handler::Handler;
use axum::http::header::CONTENT_TYPE;
use axum::http::{HeaderMap, Method, StatusCode};
use axum::middleware::{Next, from_fn_with_state, map_response};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodFilter, MethodRouter, on};
use axum::{Extension, Json, Router};
use futures::future::BoxFuture;
use hearth_api::{Access, Binary, Declaration, Endpoint, JsonLines, OtherProtocol, PlainText};
use hearth_meta::{Text, text};
use hearth_wire::{AccessRequest, ApiError, Caller};
use serde::de::DeserializeOwned;

/// Adds declared endpoints to a router.
pub(crate) trait Routes<S> {
    #[must_use]
    fn endpoint<E: Endpoint, T: 'static>(
        self,
        handler: impl Handler<T, S, Future = Responding> + Serves<E, T>,
    ) -> Self;

    /// For an endpoint of another protocol, whose handler reads the request itself.
    #[must_use]
    fn hand_written<E: Endpoint<Response = OtherProtocol>, T: 'static>(
        self,
        handler: impl Handler<T, S, Future = Responding>,
    ) -> Self;
}

impl<S: Clone + Send + Sync + 'static> Routes<S> for Router<S> {
    fn endpoint<E: Endpoint, T: 'static>(
        self,
        handler: impl Handler<T, S, Future = Responding> + Serves<E, T>,
    ) -> Self {
        let route = route_to(&E::DECLARATION, erase(handler)).route_layer(map_response(convert_rejection));
        add(self, &E::DECLARATION, route)
    }

    fn hand_written<E: Endpoint<Response = OtherProtocol>, T: 'static>(
        self,
        handler: impl Handler<T, S, Future = Responding>,
    ) -> Self {
        add(self, &E::DECLARATION, route_to(&E::DECLARATION, erase(handler)))
    }
}

type Responding = BoxFuture<'static, Response>;
type Respond<S> = Arc<dyn Fn(Request, S) -> Responding + Send + Sync>;

/// Gives all handlers one type, so that axum's generic wrappers aren't compiled again for each endpoint.
fn erase<T: 'static, S: 'static>(handler: impl Handler<T, S, Future = Responding>) -> Respond<S> {
    Arc::new(move |request, state| handler.clone().call(request, state))
}

fn route_to<S: Clone + Send + Sync + 'static>(
    endpoint: &Declaration,
    handler: Respond<S>,
) -> MethodRouter<S> {
    let method =
        endpoint.method.parse::<Method>().ok().and_then(|method| MethodFilter::try_from(method).ok());
    let respond = move |State(state): State<S>, request: Request| handler(request, state);
    on(method.expect("a declaration names an HTTP method"), respond)
}

fn add<S: Clone + Send + Sync + 'static>(
    router: Router<S>,
    endpoint: &Declaration,
    route: MethodRouter<S>,
) -> Router<S> {
    router.route(endpoint.path, route.route_layer(from_fn_with_state(endpoint.access, guard)))
}

async fn guard(State(access): State<Access>, request: Request, next: Next) -> Response {
    if let Err(refusal) = check_access(access, &request) {
        return refusal.into_response();
    }
    next.run(request).await
}

/// axum's extractors reject a request in plain text, but clients expect a `Status`. Other protocols keep their own errors.
async fn convert_rejection(response: Response) -> Response {
    let is_plain =
        response.headers().get(CONTENT_TYPE).is_some_and(|media| media.as_bytes().starts_with(b"text/plain"));
    if !is_plain || !response.status().is_client_error() {
        return response;
    }
    let status = response.status();
    let cause = to_bytes(response.into_body(), usize::MAX).await.unwrap_or_default();
    ApiError::new(status, "BadRequest", request_invalid(&String::from_utf8_lossy(&cause))).into_response()
}

fn check_access(access: Access, request: &Request) -> Result<(), ApiError> {
    match (access, request.extensions().get::<Caller>()) {
        (Access::Anyone, _) | (Access::Permission(_) | Access::SignedIn, Some(_)) => Ok(()),
        (_, None) => Err(sign_in_needed()),
        // `auth::roles` grants these paths according to the same declarations.
        (Access::AllRoles | Access::ServerViewers | Access::Admins, Some(caller)) => caller
            .check(&AccessRequest::path(&request.method().as_str().to_lowercase(), request.uri().path())),
    }
}

pub(crate) fn sign_in_needed() -> ApiError {
    ApiError::unauthorized(text!(SignInNeeded, "you are not signed in; sign in and try again"))
}

pub(crate) fn request_invalid(cause: &str) -> Text {
    text!(RequestInvalid, "the request is invalid: {cause}", cause = Text::detail(cause))
}

/// Extractor for a JSON body. The handler parses it after its own checks, so that a caller without permission learns nothing.
pub(crate) struct JsonBody<T>(Bytes, PhantomData<fn() -> T>);

impl<T, S: Send + Sync> FromRequest<S> for JsonBody<T> {
    type Rejection = BytesRejection;

    async fn from_request(request: Request, state: &S) -> Result<Self, BytesRejection> {
        Bytes::from_request(request, state).await.map(Self::from)
    }
}

impl<T> From<Bytes> for JsonBody<T> {
    fn from(bytes: Bytes) -> Self {
        Self(bytes, PhantomData)
    }
}

impl<T: DeserializeOwned> JsonBody<T> {
    pub(crate) fn bytes(&self) -> &[u8] {
        &self.0
    }

    /// The error never quotes a value, which may be a password.
    pub(crate) fn parse(&self) -> Result<T, ApiError> {
        serde_json::from_slice(&self.0).map_err(|error| describe_error(&error))
    }
}

fn describe_error(error: &serde_json::Error) -> ApiError {
    let message = error.to_string();
    let quotes_value = ["invalid ", "unknown variant"].iter().any(|start| message.starts_with(start));
    let cause = match message.rsplit_once(", expected ") {
        Some((_, expected)) if quotes_value => format!("expected {expected}"),
        _ => message,
    };
    ApiError::bad_request(request_invalid(&cause))
}

/// A handler whose arguments and result match the endpoint `E`. `T` is axum's marker for its arguments.
#[diagnostic::on_unimplemented(
    message = "this handler does not read or return the types that `{E}` declares"
)]
pub(crate) trait Serves<E, T> {}

macro_rules! serves {
    ($($argument:ident)*) => {
        impl<E: Endpoint, F, R, M, $($argument: Reads<E>),*> Serves<E, (M, $($argument,)*)> for F
        where
            F: FnOnce($($argument),*) -> R,
            R: Future<Output: Returns<E::Response>>,
        {
        }
    };
}

serves!();
serves!(A1);
serves!(A1 A2);
serves!(A1 A2 A3);
serves!(A1 A2 A3 A4);
serves!(A1 A2 A3 A4 A5);
serves!(A1 A2 A3 A4 A5 A6);

/// An extractor that a handler of `E` may use: one that reads a declared part of the request, or none of them.
#[diagnostic::on_unimplemented(message = "`{Self}` is not what `{E}` declares for its path, query or body")]
pub(crate) trait Reads<E> {}

impl<E: Endpoint> Reads<E> for Path<E::Path> {}
impl<E: Endpoint> Reads<E> for Query<E::Query> {}
impl<E: Endpoint> Reads<E> for JsonBody<E::Request> {}
impl<E: Endpoint> Reads<E> for Json<E::Request> {}
impl<E: Endpoint<Request = Binary>> Reads<E> for Body {}
impl<E, T> Reads<E> for State<T> {}
impl<E, T> Reads<E> for Extension<T> {}
impl<E> Reads<E> for HeaderMap {}
impl<E, T: Reads<E>> Reads<E> for Option<T> {}
impl<E, T: Reads<E>, R> Reads<E> for Result<T, R> {}

/// A handler's result that sends the declared response `T`.
#[diagnostic::on_unimplemented(message = "`{Self}` does not send the declared response `{T}`")]
pub(crate) trait Returns<T> {}

impl<T> Returns<T> for Json<T> {}
impl Returns<()> for StatusCode {}
impl Returns<Binary> for Response {}
impl Returns<PlainText> for Response {}
impl<T> Returns<JsonLines<T>> for Response {}
impl<T, R: Returns<T>> Returns<T> for Result<R, ApiError> {}
/// With a status code or headers.
impl<T, P, R: Returns<T>> Returns<T> for (P, R) {}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::{Bytes, JsonBody};

    #[test]
    fn error_does_not_quote_a_value_of_the_body() {
        for body in [r#"{"a": "hunter2, expected x"}"#, r#""hunter2""#, r#"{"a": hunter2}"#] {
            let error =
                JsonBody::<BTreeMap<String, u8>>::from(Bytes::from(body)).parse().unwrap_err().to_value();
            assert_eq!(error["messageCoded"]["code"], "RequestInvalid");
            assert!(!error.to_string().contains("hunter2"), "{error}");
        }
    }
}
