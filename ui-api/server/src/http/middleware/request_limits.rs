//! Counts each request before its body is read, and limits the time that the body may take.
//!
//! All visitors share the proxy's connections, so limits on connections do not separate them. This layer is in front of
//! every route. It counts a request by its token, or else by the client's address until the response has been sent.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use axum::body::{Body, Bytes};
use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::Response;
use hearth_backends::proxy::CHECK_PATH;
use hearth_meta::text;
use hyper::body::{Frame, SizeHint};
use tokio_util::sync::CancellationToken;

use super::connection_close::has_body;
use super::outsiders::UndecidedOutsider;
use crate::auth::authentication::{Authenticator, Credentials, OPEN};
use crate::auth::body::limited_body;
use crate::auth::limits::{
    ANONYMOUS_BODY_TIMEOUT, BODY_TIMEOUT, Slot, has_internet_limits, too_many_requests,
};
use crate::http::files::links;

/// Middleware that applies the limits, and adds the `KnownCaller` to requests with valid credentials.
pub(in crate::http) async fn enforce(
    State(authenticator): State<Authenticator>,
    mut request: Request,
    next: Next,
) -> Response {
    let (path, has_body) = (request.uri().path(), has_body(request.headers()));
    // The sign-in check of apps and the probes respond at once and briefly, so they keep no connection busy.
    // Held requests wait below the same path, and have their own limit.
    if !has_body && path.starts_with(CHECK_PATH) {
        return next.run(request).await;
    }
    let is_probe = !has_body && OPEN.contains(&path);
    let (credentials, limits) = (Credentials::of(&request), &authenticator.limits);
    if let Some(known) = authenticator.identify(&credentials) {
        let counted = known.token_uid.as_ref().filter(|_| !is_probe).map(|token| limits.begin_request(token));
        let _slot = match counted.transpose() {
            Ok(slot) => slot,
            Err(wait) => {
                return too_many_requests(
                    text!(TooManyRunningTokenRequests, "too many requests with this token are in progress"),
                    wait,
                );
            }
        };
        let revoked = known.caller.revoked.clone();
        request.extensions_mut().insert(known);
        return next.run(request.map(|body| limited_body(body, limits, BODY_TIMEOUT, &revoked))).await;
    }
    if is_probe {
        return next.run(request).await;
    }
    let extensions = request.extensions();
    let is_from_internet = has_internet_limits(extensions) || extensions.get::<UndecidedOutsider>().is_some();
    let slots = match limits.begin_anonymous_request(credentials.peer(), is_from_internet, has_body) {
        Ok(slots) => Arc::new(slots),
        Err(wait) => {
            return too_many_requests(
                text!(
                    TooManyAnonymousRequests,
                    "too many anonymous requests from this IP address or network are in progress"
                ),
                wait,
            );
        }
    };
    let timeout = if links::is_upload(path) { BODY_TIMEOUT } else { ANONYMOUS_BODY_TIMEOUT };
    let request = request.map(|body| limited_body(body, limits, timeout, &CancellationToken::new()));
    next.run(request).await.map(|body| Body::new(Counted { content: body, slots }))
}

/// A response body, or a part of it, that keeps its request counted. The connection takes parts long before a slow client
/// has read them, so each part holds the slots too.
struct Counted<T> {
    content: T,
    slots: Arc<Vec<Slot>>,
}

impl AsRef<[u8]> for Counted<Bytes> {
    fn as_ref(&self) -> &[u8] {
        &self.content
    }
}

impl hyper::body::Body for Counted<Body> {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let polled = Pin::new(&mut self.content).poll_frame(context);
        polled.map_ok(|frame| {
            frame.map_data(|content| Bytes::from_owner(Counted { content, slots: self.slots.clone() }))
        })
    }

    fn is_end_stream(&self) -> bool {
        self.content.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.content.size_hint()
    }
}
