//! The files of the dashboard, embedded by `build.rs`. They are public; all data comes from the API.

use axum::Extension;
use axum::extract::Request;
use axum::http::header::{
    ACCEPT, ACCEPT_ENCODING, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_SECURITY_POLICY, CONTENT_TYPE, ETAG,
    IF_NONE_MATCH, REFERRER_POLICY, VARY, X_CONTENT_TYPE_OPTIONS,
};
use axum::http::{Extensions, HeaderMap, HeaderName, HeaderValue, Method, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse, Redirect, Response};

use crate::auth::limits::Hosted;
use crate::credentials::{fingerprint, generate_token};
use crate::http::middleware::sign_in_pages::SignInOnly;

struct Asset {
    path: &'static str,
    content: &'static [u8],
    /// Browsers accept brotli only over HTTPS, and the dashboard is mostly opened without it.
    gzip: Option<&'static [u8]>,
}

/// Empty if the dashboard was not built.
static ASSETS: &[Asset] = include!(concat!(env!("OUT_DIR"), "/dashboard.rs"));

const PAGE: &str = "index.html";
/// Stands in the page for the nonce of each response.
const NONCE: &str = "__CSP_NONCE__";
/// Files in this folder have a hash in their names.
const HASHED: &str = "assets/";
/// Paths of the API, which never answer with the page.
const API: [&str; 9] =
    ["api", "apis", "hearth", "openapi", "version", "metrics", "healthz", "livez", "readyz"];

const BUILD_ADVICE: &str = "This Hearth was built without its dashboard; everything else works, see `hearth --help`.
To get the dashboard, install Hearth's package, or run this in a clone of its repository, with Node.js 26 or newer:
  cargo install --locked --force --path ui-api --features dashboard";

/// An extension of requests through the proxy: its HTTP port, for the addresses that the page shows.
#[derive(Clone, Copy)]
pub(super) struct HttpPort(pub(super) u16);

/// An extension of responses that are the dashboard's page.
#[derive(Clone, Copy)]
pub(super) struct DashboardPage;

/// Returns how to get the dashboard, if this executable lacks it.
pub(crate) fn missing_dashboard() -> Option<&'static str> {
    ASSETS.is_empty().then_some(BUILD_ADVICE)
}

fn missing_page() -> String {
    format!(
        "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width\"><title>Hearth</title></head>\
         <body><h1>The dashboard is missing</h1><pre>{BUILD_ADVICE}</pre></body></html>\n"
    )
}

/// Middleware that answers requests for the dashboard and leaves all others to the API.
pub(super) async fn serve(request: Request, next: Next) -> Response {
    let path = request.uri().path().trim_start_matches('/');
    let is_api = API.contains(&path.split('/').next().unwrap_or_default());
    if is_api || !matches!(*request.method(), Method::GET | Method::HEAD) {
        return next.run(request).await;
    }
    if path.trim_end_matches('/') == "manual" {
        return Redirect::temporary("/manual/index.html").into_response();
    }
    if let Some(asset) = ASSETS.iter().find(|asset| asset.path == path && path != PAGE) {
        return file(asset, request.headers());
    }
    // Only a page that a user opens; a missing script must not be answered with HTML.
    if has(request.headers(), &ACCEPT, "text/html") {
        page(request.extensions())
    } else {
        next.run(request).await
    }
}

/// The page with a new nonce, so it has no `ETag`: a cached copy would have another nonce than the header.
fn page(extensions: &Extensions) -> Response {
    let Ok(nonce) = generate_token().map(|generated| generated.token) else {
        return StatusCode::INTERNAL_SERVER_ERROR.into_response();
    };
    let page = ASSETS.iter().find(|asset| asset.path == PAGE);
    let html = page.map_or_else(|| missing_page().into(), |page| String::from_utf8_lossy(page.content));
    let policy = format!(
        "default-src 'self'; script-src 'self' 'nonce-{nonce}'; style-src 'self' 'nonce-{nonce}'; \
         img-src 'self' data:; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"
    );
    let headers = [
        (CONTENT_TYPE, "text/html; charset=utf-8"),
        (CACHE_CONTROL, "no-cache"),
        (CONTENT_SECURITY_POLICY, &policy),
        (REFERRER_POLICY, "no-referrer"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    let tag = match (extensions.get::<SignInOnly>(), extensions.get::<Hosted>()) {
        // The page then starts without the rest of the dashboard, whose requests would be refused.
        (Some(_), _) => "<html data-sign-in-only",
        (_, Some(_)) => "<html data-hosted",
        _ => "<html",
    };
    let port = extensions.get::<HttpPort>().filter(|port| port.0 != 80);
    let port = port.map(|HttpPort(port)| format!(" data-http-port=\"{port}\"")).unwrap_or_default();
    let html = html.replacen("<html", &format!("{tag}{port}"), 1);
    (headers, Extension(DashboardPage), html.replace(NONCE, &nonce)).into_response()
}

fn file(asset: &Asset, headers: &HeaderMap) -> Response {
    let etag = format!("\"{}\"", fingerprint(asset.content));
    let is_hashed = asset.path.starts_with(HASHED);
    let caching = if is_hashed { "public, max-age=31536000, immutable" } else { "no-cache" };
    let common = [(ETAG, etag.as_str()), (CACHE_CONTROL, caching), (VARY, "Accept-Encoding")];
    if has(headers, &IF_NONE_MATCH, &etag) {
        return (StatusCode::NOT_MODIFIED, common).into_response();
    }
    let compressed = asset.gzip.filter(|_| has(headers, &ACCEPT_ENCODING, "gzip"));
    let own = [(CONTENT_TYPE, content_type(asset.path)), (X_CONTENT_TYPE_OPTIONS, "nosniff")];
    let mut answer = (common, own, compressed.unwrap_or(asset.content)).into_response();
    if compressed.is_some() {
        answer.headers_mut().insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    }
    answer
}

fn has(headers: &HeaderMap, name: &HeaderName, word: &str) -> bool {
    headers.get_all(name).iter().any(|value| value.to_str().is_ok_and(|value| value.contains(word)))
}

fn content_type(path: &str) -> &'static str {
    match path.rsplit('.').next().unwrap_or_default() {
        "html" => "text/html; charset=utf-8",
        "js" => "text/javascript; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "woff2" => "font/woff2",
        "json" | "webmanifest" => "application/json",
        _ => "application/octet-stream",
    }
}
