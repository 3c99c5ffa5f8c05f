//! How a visitor opens a link, and what their further requests may do.
//!
//! The page sends the secret once, in a body, and gets a cookie for the paths below the link's UID. So the secret is in no
//! address. Cookies ignore ports, but an app at another port of this host cannot guess that path. The server keeps nothing
//! about a visit: the cookie is its end and a keyed hash.

use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use axum::body::{Body, to_bytes};
use axum::extract::{Request, State};
use axum::http::header::{CONTENT_SECURITY_POLICY, SET_COOKIE};
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode};
use axum::middleware::Next;
use axum::response::Response;
use futures::StreamExt as _;
use hearth_api::endpoints::files::BeginVisit;
use hearth_api::links::{LinkVisit, VisitRequest};
use hearth_backends::files::{FilePath, ItemSearch};
use hearth_engine::{Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::share_link::LinkAccess;
use hearth_kinds::{Role, ShareLink, ShareLinkSpec, ShareLinkStatus};
use hearth_meta::{SignedDuration, Time, Timestamp, text};
use hearth_wire::{ApiError, Caller};
use hyper::body::Body as _;
use serde_json::json;
use subtle::ConstantTimeEq;

use super::{SECRET_BYTES, ShareLinks, VISITS, page};
use crate::auth::active_user::{USER_UID, display_name};
use crate::auth::limits::{Peer, has_internet_limits, rate_limited};
use crate::auth::sign_in::{Uncached, uncached};
use crate::auth::{browser, roles};
use crate::credentials::hash_token;
use crate::endpoint::Reads;
use crate::files::formats;
use crate::files::links::{Refusal, binding, check};
use crate::http::files::share::OpenShare;
use crate::http::files::thumbnails::no_preview;
use crate::http::state::ServerAuthorizer;

const COOKIE: &str = "hearth-link";
const VISIT_SECONDS: i64 = 24 * 3600;
/// Visits cause at most one write in this time.
const VISIT_PRECISION: SignedDuration = SignedDuration::from_mins(10);
const MAX_REQUEST_BYTES: usize = 2048;
/// An answer of this size fits into the connection, even if the visitor does not read it.
const SMALL_ANSWER_BYTES: u64 = 64 << 10;
/// Files has further ones, such as the recycle bin and orders that read every file.
const PARAMETERS: [&str; 9] =
    ["path", "after", "offset", "version", "download", "name", "bytes", "modified", "key"];
/// It also covers PDF, which Files shows without a sandbox.
const FILE_POLICY: &str = "sandbox; script-src 'none'; frame-ancestors 'none'";

/// An extension of the requests that [`admit`] has let pass.
#[derive(Clone)]
pub(in crate::http) struct Visit {
    pub(in crate::http) link: Arc<Object>,
    pub(in crate::http) spec: ShareLinkSpec,
}

impl Visit {
    fn of(link: Arc<Object>) -> Result<Self, Refusal> {
        Ok(Self { spec: link.spec_of::<ShareLink>().ok_or(Refusal::Unavailable)?.clone(), link })
    }

    /// Opens the Share with the rights of the link's user, and narrows it to the link.
    fn open(&self, authorizer: &ServerAuthorizer, store: &Store) -> Result<OpenShare, ApiError> {
        let user = check(store, &self.link)?;
        let mut caller = Caller::new(user.name(), roles::grants(Role::Member, &[user.name().to_owned()]));
        caller.extra = vec![(USER_UID, vec![user.uid().to_owned()])];
        let share = OpenShare::open(authorizer, &caller, &self.spec.share)?;
        // The Share may have been replaced since the check.
        if binding(&user, share.object(), &share.folder) != self.spec.binding {
            return Err(Refusal::Revoked.into());
        }
        share.narrow(self.clone())
    }

    /// The path in the Share for one that the visitor has sent. A link to a file has only that file, under its name.
    pub(in crate::http) fn resolve(&self, path: &FilePath) -> Option<FilePath> {
        let top = FilePath::try_from(self.spec.path.clone()).ok()?;
        if self.spec.is_folder {
            return top.join(path.as_str()).ok();
        }
        (path.as_str() == top.name()).then_some(top)
    }

    fn allows(&self, verb: &str) -> bool {
        match (self.spec.access, verb) {
            (LinkAccess::Upload, _) => verb == "upload",
            (LinkAccess::Download, "entries" | "archive") => self.spec.is_folder,
            (LinkAccess::Download, _) => verb != "upload",
        }
    }

    /// The hashes are part of it, since the API never returns them and the store's key also hashes what members choose.
    fn cookie(&self, store: &Store, end: i64) -> String {
        let password = self.spec.password_hash.as_deref().unwrap_or_default();
        let text = format!("visit {} {} {password} {end}", self.link.uid(), self.spec.sha256);
        format!("{end}.{}", store.keyed_hash(text.as_bytes()))
    }

    fn has_cookie(&self, store: &Store, headers: &HeaderMap) -> bool {
        browser::cookies(headers).filter(|(name, _)| *name == COOKIE).any(|(_, value)| {
            let end = value.split('.').next().and_then(|end| end.parse::<i64>().ok()).unwrap_or_default();
            // A clock that is or was wrong must not extend a visit.
            (1..=2 * VISIT_SECONDS).contains(&end.saturating_sub(store.clock().now().as_second()))
                && bool::from(self.cookie(store, end).as_bytes().ct_eq(value.as_bytes()))
        })
    }
}

impl ShareLinks {
    /// Opens the Share for a request that [`admit`] has let pass.
    pub(in crate::http::files) fn open(&self, visit: &Visit) -> Result<OpenShare, ApiError> {
        visit.open(&self.authorizer, &self.store)
    }

    /// Counts a request that has no valid secret or cookie.
    fn refuse(&self, peer: Option<Peer>, error: ApiError) -> ApiError {
        let counted = self.limits.count_failure(peer.unwrap_or(Peer::UNKNOWN));
        counted.map_or_else(
            |wait| {
                rate_limited(
                    text!(
                        TooManyUnknownLinks,
                        "too many requests for invalid share links from this IP address"
                    ),
                    wait,
                )
            },
            |()| error,
        )
    }
}

fn too_many_requests(wait: Duration) -> ApiError {
    rate_limited(text!(LinkTooManyRequests, "too many requests for this link"), wait)
}

fn busy(wait: Duration) -> ApiError {
    rate_limited(text!(LinkBusy, "this share link is handling too many requests at once"), wait)
}

/// The link's UID and the last segment of a path below [`VISITS`].
pub(super) fn parse_path(path: &str) -> Option<(&str, &str)> {
    let (id, verb) = path.strip_prefix(VISITS)?.strip_prefix('/')?.split_once('/')?;
    let is_id = !id.is_empty() && id.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    let is_verb = ["entries", "content", "archive", "thumbnail", "preview", "upload"].contains(&verb);
    (is_id && is_verb).then_some((id, verb))
}

/// The errors of Files are for members, and may name a folder above the link.
pub(super) fn conceal(status: StatusCode) -> ApiError {
    match status {
        StatusCode::GONE => Refusal::Revoked.into(),
        StatusCode::NOT_FOUND => ApiError::new(
            status,
            "NotFound",
            text!(LinkFileNotFound, "the file or folder was not found in this share link"),
        ),
        StatusCode::BAD_REQUEST => ApiError::bad_request(text!(
            LinkPathInvalid,
            "the path is invalid, or the folder has too many files; select fewer files"
        )),
        StatusCode::UNPROCESSABLE_ENTITY => {
            no_preview(text!(LinkFileHasNoPreview, "this file has no preview"))
        }
        _ => Refusal::Unavailable.into(),
    }
}

/// Every link is compared, so that the response time reveals nothing.
fn find_link(store: &Store, secret: &str) -> Option<Arc<Object>> {
    let hash = hash_token(secret);
    store.list(&Query::of::<ShareLink>()).items.into_iter().fold(None, |found, link| {
        let stored = link.spec_of::<ShareLink>().map_or("", |spec| &spec.sha256);
        if bool::from(stored.as_bytes().ct_eq(hash.as_bytes())) { Some(link) } else { found }
    })
}

// The body has a much lower size limit than other JSON bodies.
impl Reads<BeginVisit> for Request {}

pub(super) async fn begin(
    Extension(links): Extension<ShareLinks>,
    request: Request,
) -> Result<([(HeaderName, String); 1], Uncached<LinkVisit>), ApiError> {
    let ((head, body), store) = (request.into_parts(), &links.store);
    let body = to_bytes(body, MAX_REQUEST_BYTES).await.ok();
    let VisitRequest { secret, password } =
        body.and_then(|body| serde_json::from_slice(&body).ok()).ok_or_else(|| {
            ApiError::bad_request(text!(
                VisitRequestInvalid,
                "the body must be a small JSON object with the link's secret"
            ))
        })?;
    if secret.len() != 2 * SECRET_BYTES {
        let message = text!(ShareLinkIncomplete, "this link is incomplete; copy the whole URL");
        return Err(ApiError::new(StatusCode::BAD_REQUEST, "LinkIncomplete", message));
    }
    let peer = head.extensions.get::<Peer>().copied();
    let visit =
        Visit::of(find_link(store, &secret).ok_or_else(|| links.refuse(peer, Refusal::Revoked.into()))?)?;
    let (uid, spec) = (visit.link.uid(), &visit.spec);
    links.limits.count_request(uid).map_err(too_many_requests)?;
    let _slot = links.limits.begin_request(uid).map_err(busy)?;
    let user = check(store, &visit.link)?;
    if let Some(stored) = &spec.password_hash {
        // Guesses from the internet keep nobody at home out.
        let key = format!("{uid} {}", has_internet_limits(&head.extensions));
        links.passwords.check(key, password.as_deref(), stored).await?;
    }
    if links.refresh(&visit.link, ItemSearch::Nowhere).await?.is_some() {
        return Err(conceal(StatusCode::NOT_FOUND));
    }
    // The link may have followed its item to another path.
    let visit = Visit::of(store.by_uid(uid).ok_or(Refusal::Revoked)?)?;
    let spec = &visit.spec;
    let hide = |error: ApiError| conceal(error.status_code());
    let share = links.open(&visit).map_err(hide)?;
    let top = share.locate(if spec.is_folder { "" } else { spec.title() }, false).map_err(hide)?;
    let file = share.find(&top).await.map_err(hide)?.filter(|file| file.is_directory == spec.is_folder);
    let file = file.ok_or_else(|| conceal(StatusCode::NOT_FOUND))?;
    record_visit(store, &visit.link).await;
    let (path, end) = (format!("{VISITS}/{uid}"), store.clock().now().as_second() + VISIT_SECONDS);
    let secure = if browser::is_plain(&head.extensions) { "" } else { "; Secure" };
    let cookie = format!(
        "{COOKIE}={}; Path={path}; Max-Age={VISIT_SECONDS}; HttpOnly; SameSite=Lax{secure}",
        visit.cookie(store, end)
    );
    let answer = LinkVisit {
        path,
        title: spec.title().to_owned(),
        sender: display_name(&user).to_owned(),
        access: spec.access,
        file: (!spec.is_folder).then(|| formats::describe(&FilePath::default(), file)),
        max_bytes: spec.max_bytes,
        expires_at: spec.expires_at.clone(),
    };
    Ok(([(SET_COOKIE, cookie)], uncached(answer)))
}

/// Changes the status as it is at the moment of the write. An equal status causes no write.
pub(super) async fn change_status(
    store: &Store,
    link: &Object,
    edit: impl FnOnce(&mut ShareLinkStatus) + Send + 'static,
) -> Result<(), WriteError> {
    let change = move |old: &Object| {
        let mut status = old.status_of::<ShareLink>().cloned().unwrap_or_default();
        edit(&mut status);
        Ok(json!(status))
    };
    store.change_status(&link.key(), &WriteOptions::controller("links"), change).await.map(drop)
}

/// A link also works if the visit cannot be recorded, as on a full disk.
async fn record_visit(store: &Store, link: &Object) {
    let now = store.clock().now();
    let count = move |status: &mut ShareLinkStatus| {
        if status
            .last_visit_at
            .as_ref()
            .is_none_or(|last| now.duration_since(last.0).abs() >= VISIT_PRECISION)
        {
            status.visits += 1;
            status.last_visit_at = Some(Time(Timestamp::from_second(now.as_second()).unwrap_or(now)));
        }
    };
    if let Err(error) = change_status(store, link, count).await {
        tracing::debug!(error = %error, "cannot record the visit of a link");
    }
}

/// Returns the visit of a request that has the cookie of a working link, and asks only for what the link offers.
fn identify(links: &ShareLinks, request: &Request) -> Result<Visit, ApiError> {
    let (store, peer) = (&links.store, request.extensions().get::<Peer>().copied());
    let (uid, verb) = parse_path(request.uri().path()).ok_or_else(ApiError::path_not_found)?;
    let link = store.by_uid(uid).filter(|object| object.is::<ShareLink>());
    let visit = Visit::of(link.ok_or_else(|| links.refuse(peer, Refusal::Revoked.into()))?)?;
    if !visit.has_cookie(store, request.headers()) {
        return Err(links.refuse(
            peer,
            ApiError::unauthorized(text!(LinkCookieMissing, "allow cookies, and open the link again")),
        ));
    }
    links.limits.count_request(uid).map_err(too_many_requests)?;
    check(store, &visit.link)?;
    if !visit.allows(verb) {
        return Err(ApiError::new(
            StatusCode::FORBIDDEN,
            "Forbidden",
            text!(LinkActionForbidden, "this link does not allow that action"),
        ));
    }
    let mut query = url::form_urlencoded::parse(request.uri().query().unwrap_or_default().as_bytes());
    match query.find(|(key, _)| !PARAMETERS.iter().any(|known| key == known)) {
        Some(_) => Err(ApiError::bad_request(text!(
            LinkParameterUnknown,
            "a share link only accepts the parameters {names}",
            names = PARAMETERS.join(", ")
        ))),
        None => Ok(visit),
    }
}

/// Middleware before every path below a visit.
pub(super) async fn admit(
    State(links): State<ShareLinks>,
    request: Request,
    next: Next,
) -> Result<Response, ApiError> {
    let is_navigation = page::is_navigation(request.headers());
    match serve(links, request, next).await {
        Err(refusal) if is_navigation => Ok(page::explain(&refusal)),
        outcome => outcome,
    }
}

async fn serve(links: ShareLinks, mut request: Request, next: Next) -> Result<Response, ApiError> {
    let is_declared = match *request.method() {
        Method::PUT => request.uri().path().ends_with("/upload"),
        Method::GET | Method::HEAD => true,
        _ => false,
    };
    if !is_declared {
        // The router responds with 405.
        return Ok(next.run(request).await);
    }
    let visit = identify(&links, &request)?;
    let (uid, is_upload) = (visit.link.uid().to_owned(), visit.spec.access == LinkAccess::Upload);
    let slot = links.limits.begin_request(&uid).map_err(busy)?;
    let open_stream = || links.limits.open_stream(&uid).map_err(busy);
    // A zip file lists all its entries in memory before it answers.
    let mut stream = if request.uri().path().ends_with("/archive") { Some(open_stream()?) } else { None };
    let link = visit.link.clone();
    request.extensions_mut().insert(visit);
    let mut answer = next.run(request).await;
    let status = answer.status();
    if status == StatusCode::NOT_FOUND {
        // The item may have been renamed or replaced since the visit began.
        let _ = links.refresh(&link, ItemSearch::Nowhere).await;
    }
    if is_upload {
        return Ok(answer);
    }
    if status.is_server_error() || status.is_client_error() && status != StatusCode::RANGE_NOT_SATISFIABLE {
        return Err(conceal(status));
    }
    answer.headers_mut().insert(CONTENT_SECURITY_POLICY, HeaderValue::from_static(FILE_POLICY));
    match answer.body().size_hint().exact() {
        Some(0..=SMALL_ANSWER_BYTES) => return Ok(answer),
        None if stream.is_none() => stream = Some(open_stream()?),
        _ => {}
    }
    Ok(answer.map(|body| {
        Body::from_stream(body.into_data_stream().inspect(move |_| {
            // Moved into the body, so that the download counts until it ends.
            let _slots = (&slot, &stream);
        }))
    }))
}
