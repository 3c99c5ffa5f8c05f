//! Finds the caller of a request by its bearer token or browser session, and the user whom an admin impersonates.
//!
//! Without a token, root on this machine is an admin on the UNIX socket. Streams end when the caller's token does.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::header::{AUTHORIZATION, USER_AGENT, WWW_AUTHENTICATE};
use axum::http::{HeaderMap, HeaderValue};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use futures::StreamExt;
use hearth_api::Endpoint;
use hearth_api::endpoints::files::{UploadBatch, UploadFile};
use hearth_api::endpoints::users::WhoAmI;
use hearth_meta::text;
use hearth_wire::{AccessRequest, ApiError, Caller, Users};
use hyper::body::Body as _;

use super::app_sessions::AppSessions;
use super::browser;
use super::limits::{Limits, Peer, Slot, too_many_requests};
use super::oidc::Provider;
use super::sessions::other_origin;
use super::tokens::Tokens;

/// Paths that need no token: the probes and the version.
pub(crate) const OPEN: [&str; 4] = ["/healthz", "/livez", "/readyz", "/version"];
const IMPERSONATE_USER: &str = "impersonate-user";
const IMPERSONATE_GROUP: &str = "impersonate-group";
/// Any other header of this kind asks for impersonation too, and must not be ignored.
const IMPERSONATE_PREFIX: &str = "impersonate-";

/// State of the authentication middleware.
#[derive(Clone)]
pub(crate) struct Authenticator {
    pub(crate) tokens: Tokens,
    pub(crate) limits: Limits,
    pub(crate) app_sessions: Arc<AppSessions>,
    pub(crate) oidc: Provider,
}

fn is_upload(method: &axum::http::Method, path: &str) -> bool {
    let matches = |declared: &str| {
        let (start, end) = declared.split_once("{share}").unwrap_or_default();
        path.strip_circumfix(start, end).is_some_and(|share| !share.contains('/'))
    };
    method == "PUT" && (matches(UploadFile::DECLARATION.path) || matches(UploadBatch::DECLARATION.path))
}

/// Middleware that adds the [`Caller`] to each request, and refuses requests without one unless their path is open. An outer
/// layer has added the [`KnownCaller`].
pub(crate) async fn authenticate(
    State(authenticator): State<Authenticator>,
    mut request: Request,
    next: Next,
) -> Response {
    let path = request.uri().path();
    let path = if path.len() > 1 { path.trim_end_matches('/') } else { path };
    let is_open = OPEN.contains(&path);
    let credentials = Credentials::of(&request);
    let is_who_am_i = path == WhoAmI::DECLARATION.path;
    let count = if is_upload(request.method(), path) { Limits::count_upload } else { Limits::count_request };
    let Some(KnownCaller { mut caller, token_uid }) = request.extensions_mut().remove() else {
        if is_open {
            return next.run(request).await;
        }
        return match authenticator.limits.count_failure(credentials.peer()) {
            // The dashboard must find its sign-in page even if others at its address send wrong tokens.
            Err(wait) if !is_who_am_i => too_many_requests(
                text!(TooManyUnknownTokens, "too many requests with an unknown token from this IP address"),
                wait,
            ),
            _ => unauthorized(credentials.token.is_some(), authenticator.tokens.are_suspended()),
        };
    };
    if let Some(Err(wait)) =
        token_uid.as_ref().filter(|_| !is_open).map(|token| count(&authenticator.limits, token))
    {
        return too_many_requests(text!(TooManyTokenRequests, "too many requests with this token"), wait);
    }
    if credentials.is_session
        && !browser::is_safe(request.method())
        && !browser::is_same_origin(request.headers(), request.extensions())
    {
        return other_origin().into_response();
    }
    caller.source = source_from_user_agent(request.headers());
    let caller = match impersonate(&authenticator.tokens, caller, request.headers()) {
        Ok(caller) => caller,
        Err(failure) => return failure.into_response(),
    };
    let revoked = caller.revoked.clone();
    request.extensions_mut().insert(caller);
    let answer = next.run(request).await;
    if answer.body().size_hint().exact().is_some() {
        return answer;
    }
    // A body of unknown length is a stream: a watch or a followed log.
    let stream_slot = token_uid.as_ref().map(|token| authenticator.limits.open_stream(token)).transpose();
    let stream_slot = match stream_slot {
        Ok(slot) => slot,
        Err(wait) => {
            return too_many_requests(
                text!(TooManyTokenStreams, "too many streams are open with this token"),
                wait,
            );
        }
    };
    let (head, body) = answer.into_parts();
    let body = body.into_data_stream().take_until(revoked.cancelled_owned());
    let body = body.inspect(move |_| {
        // Moved into the body, so that the stream counts until it ends.
        let _slot = &stream_slot;
    });
    Response::from_parts(head, Body::from_stream(body))
}

const ROOT: u32 = 0;

/// An extension of requests with valid credentials.
#[derive(Clone)]
pub(crate) struct KnownCaller {
    pub(crate) caller: Caller,
    /// Its requests are counted by this; `None` if they are not limited.
    pub(crate) token_uid: Option<String>,
}

/// What a request says about its caller.
pub(crate) struct Credentials {
    /// The bearer token, or that of a browser session.
    pub(crate) token: Option<String>,
    /// The half of a session's token that browsers send by themselves.
    pub(crate) cookie: Option<String>,
    is_session: bool,
    peer: Option<Peer>,
}

impl Credentials {
    pub(crate) fn of(request: &Request) -> Self {
        let (headers, extensions) = (request.headers(), request.extensions());
        let bearer = bearer(headers).map(str::to_owned);
        let session = browser::session_token(headers, extensions).filter(|_| bearer.is_none());
        Self {
            is_session: session.is_some(),
            token: bearer.or(session),
            cookie: browser::cookie(headers, extensions).map(str::to_owned),
            peer: extensions.get::<Peer>().copied(),
        }
    }

    /// The origin by which requests without a valid token are limited.
    pub(crate) fn peer(&self) -> Peer {
        self.peer.unwrap_or(Peer::UNKNOWN)
    }
}

impl Authenticator {
    /// The caller of a stream that is no response, and the slot that counts it. `None` if the credentials are invalid or
    /// have too many streams.
    pub(crate) fn open_stream(&self, credentials: &Credentials) -> Option<(Caller, Option<Slot>)> {
        let Some(known) = self.identify(credentials) else {
            // The connection is closed in any case.
            let _ = self.limits.count_failure(credentials.peer());
            return None;
        };
        let slot = known.token_uid.map(|token| self.limits.open_stream(&token)).transpose().ok()?;
        Some((known.caller, slot))
    }

    pub(crate) fn identify(&self, credentials: &Credentials) -> Option<KnownCaller> {
        match (credentials.token.as_deref(), credentials.peer) {
            (Some(token), _) => {
                self.tokens.find(token).map(|(caller, token_uid)| KnownCaller { caller, token_uid })
            }
            (None, Some(Peer::Socket(ROOT))) => {
                Some(KnownCaller { caller: self.tokens.admin("root"), token_uid: None })
            }
            (None, _) => None,
        }
    }
}

fn unauthorized(has_token: bool, are_suspended: bool) -> Response {
    let reason = if has_token && are_suspended {
        text!(
            TokensSuspended,
            "tokens are suspended because the configuration database was restored; an admin must review \
             them and run `hearth configuration accept`"
        )
    } else if has_token {
        text!(
            TokenRejected,
            "the token is unknown, expired or revoked; run `hearth login`, or ask an admin to run `hearth \
             token create`"
        )
    } else {
        text!(
            TokenRequired,
            "a token is required; send the header `Authorization: Bearer TOKEN`, for example with the \
             token from admin.kubeconfig in the data directory"
        )
    };
    let mut answer = ApiError::unauthorized(reason).into_response();
    answer.headers_mut().insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
    answer
}

fn bearer(headers: &HeaderMap) -> Option<&str> {
    let value = headers.get(AUTHORIZATION)?.to_str().ok()?;
    let (scheme, token) = value.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| token.trim())
}

/// `api/PROGRAM`, with the program's name from its user agent.
fn source_from_user_agent(headers: &HeaderMap) -> String {
    let user_agent = headers.get(USER_AGENT).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let name = user_agent.split(['/', ' ']).next().unwrap_or_default();
    let name: String = name.chars().filter(|letter| letter.is_ascii_graphic()).take(64).collect();
    if name.is_empty() { "api".to_owned() } else { format!("api/{name}") }
}

/// The user named by impersonation headers. A caller without that right is refused instead of acting as themselves.
fn impersonate(tokens: &Tokens, caller: Caller, headers: &HeaderMap) -> Result<Caller, ApiError> {
    if !headers.keys().any(|name| name.as_str().starts_with(IMPERSONATE_PREFIX)) {
        return Ok(caller);
    }
    let values = |name: &str| headers.get_all(name).iter().filter_map(|value| value.to_str().ok());
    let check = |resource: &str, name: &str| {
        caller.check(&AccessRequest::resource("impersonate", ("", resource, ""), "", name))
    };
    let user = values(IMPERSONATE_USER).next().unwrap_or_default();
    check("users", user)?;
    if user.is_empty() {
        return Err(ApiError::bad_request(text!(
            ImpersonateUserMissing,
            "Impersonate-User is required with other impersonation headers"
        )));
    }
    let mut other = Users::find(tokens, user);
    for group in values(IMPERSONATE_GROUP) {
        check("groups", group)?;
        // Only tokens grant rights; groups are informative.
        other.groups.push(group.to_owned());
    }
    Ok(Caller {
        impersonator: Some(caller.audit_name()),
        source: caller.source,
        revoked: caller.revoked,
        withheld_kinds: caller.withheld_kinds,
        ..other
    })
}
