//! How a browser proves its session: a cookie together with a key in a header.
//!
//! Browsers send a cookie to every port of its host, so an app on another port receives it. The key stays in the storage
//! of the dashboard's own origin, and a page of another origin cannot set the header. Both halves together are the token
//! whose hash is stored, so neither half is worth anything alone.

use axum::http::header::{COOKIE, HOST, ORIGIN, SEC_WEBSOCKET_PROTOCOL};
use axum::http::{Extensions, HeaderMap, Method};

/// The header with the key.
pub(super) const KEY: &str = "hearth-session";
/// Browsers accept this prefix only in cookies that no other host and no page without HTTPS can set.
const SECURE_COOKIE: &str = "__Host-hearth-session";
const PLAIN_COOKIE: &str = "hearth-session";

/// An extension of requests that arrived without HTTPS.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PlainHttp;

/// The request's session token, if it has both halves.
pub(crate) fn session_token(headers: &HeaderMap, extensions: &Extensions) -> Option<String> {
    let in_header = headers.get(KEY).and_then(|key| key.to_str().ok());
    // A page can send no header with a WebSocket, except for its protocols.
    let mut in_protocols =
        protocols(headers).filter_map(|protocol| protocol.strip_prefix(KEY)?.strip_prefix('.'));
    let key = in_header.or_else(|| in_protocols.next().filter(|_| is_same_origin(headers, extensions)))?;
    Some(join(cookie(headers, extensions)?, key))
}

/// The protocols that a request for a WebSocket offers.
pub(crate) fn protocols(headers: &HeaderMap) -> impl Iterator<Item = &str> {
    let lists = headers.get_all(SEC_WEBSOCKET_PROTOCOL).into_iter().filter_map(|list| list.to_str().ok());
    lists.flat_map(|list| list.split(',')).map(str::trim)
}

/// The token of a session from its two halves.
pub(crate) fn join(cookie: &str, key: &str) -> String {
    format!("{cookie}.{key}")
}

/// The cookie's half.
pub(crate) fn cookie<'a>(headers: &'a HeaderMap, extensions: &Extensions) -> Option<&'a str> {
    cookies(headers).find(|(name, _)| *name == cookie_name(extensions)).map(|(_, value)| value)
}

/// The names and values of all cookies. One of an app that is not valid text does not hide the others.
pub(crate) fn cookies(headers: &HeaderMap) -> impl Iterator<Item = (&str, &str)> {
    let pairs = headers.get_all(COOKIE).iter().flat_map(|value| value.as_bytes().split(|byte| *byte == b';'));
    pairs.filter_map(|pair| str::from_utf8(pair).ok()?.trim().split_once('='))
}

/// The value of `Set-Cookie`. Without `Domain`, only this very host gets it.
pub(crate) fn set_cookie(extensions: &Extensions, value: &str, seconds: u64) -> String {
    let secure = if is_plain(extensions) { "" } else { "; Secure" };
    let name = cookie_name(extensions);
    format!("{name}={value}; Path=/; Max-Age={seconds}; HttpOnly; SameSite=Lax{secure}")
}

/// Whether a page of this server sent the request. Browsers always tell the origin of requests with other methods than
/// GET and of WebSockets, and no page can change it.
pub(crate) fn is_same_origin(headers: &HeaderMap, extensions: &Extensions) -> bool {
    let text = |name| headers.get(name).and_then(|value| value.to_str().ok());
    let scheme = if is_plain(extensions) { "http" } else { "https" };
    matches!((text(ORIGIN), text(HOST)), (Some(origin), Some(host))
        if origin.eq_ignore_ascii_case(&format!("{scheme}://{host}")))
}

/// Whether requests with this method change nothing.
pub(crate) fn is_safe(method: &Method) -> bool {
    matches!(*method, Method::GET | Method::HEAD | Method::OPTIONS)
}

pub(crate) fn is_plain(extensions: &Extensions) -> bool {
    extensions.get::<PlainHttp>().is_some()
}

fn cookie_name(extensions: &Extensions) -> &'static str {
    if is_plain(extensions) { PLAIN_COOKIE } else { SECURE_COOKIE }
}
