//! The page of a link's visitor. It is apart from the dashboard, so that the name for links serves nothing of that.

use axum::Router;
use axum::http::HeaderMap;
use axum::http::header::{
    ACCEPT, CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, HeaderName, REFERRER_POLICY,
    X_CONTENT_TYPE_OPTIONS,
};
use axum::response::{IntoResponse as _, Response};
use axum::routing::get;
use hearth_api::Endpoint as _;
use hearth_api::endpoints::files::ShowLinkPage;
use hearth_wire::ApiError;

use crate::endpoint::Routes;

pub(super) const PATH: &str = ShowLinkPage::DECLARATION.path;

const PAGE: &str = include_str!("page/index.html");
const HTML: &str = "text/html; charset=utf-8";
const SCRIPT: &str = "text/javascript; charset=utf-8";
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:; media-src 'self'; \
                      connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/// Each path with its media type and its content.
const FILES: [(&str, &str, &str); 8] = [
    (PATH, HTML, PAGE),
    ("/link/page.css", "text/css; charset=utf-8", include_str!("page/page.css")),
    ("/link/page.js", SCRIPT, include_str!("page/page.js")),
    ("/link/parts.js", SCRIPT, include_str!("page/parts.js")),
    ("/link/download.js", SCRIPT, include_str!("page/download.js")),
    ("/link/upload.js", SCRIPT, include_str!("page/upload.js")),
    ("/link/send.js", SCRIPT, include_str!("page/send.js")),
    ("/link/texts.js", SCRIPT, include_str!("page/texts.js")),
];

pub(super) fn contains(path: &str) -> bool {
    FILES.iter().any(|(own, ..)| *own == path)
}

fn headers(media_type: &'static str) -> [(HeaderName, &'static str); 6] {
    [
        (CONTENT_TYPE, media_type),
        (CACHE_CONTROL, "no-cache"),
        (CONTENT_SECURITY_POLICY, POLICY),
        (REFERRER_POLICY, "no-referrer"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (HeaderName::from_static("x-robots-tag"), "noindex"),
    ]
}

/// Whether a browser would display the response itself, as after a click on Download.
pub(super) fn is_navigation(request: &HeaderMap) -> bool {
    request.get(ACCEPT).is_some_and(|accept| accept.as_bytes().starts_with(b"text/html"))
}

/// Returns the page that explains a refusal in the visitor's language.
pub(super) fn explain(refusal: &ApiError) -> Response {
    // A reason is a constant of the program, so it needs no escaping.
    let main = format!("<main data-refusal={}>", refusal.to_value()["reason"]);
    (refusal.status_code(), headers(HTML), PAGE.replace("<main>", &main)).into_response()
}

pub(in crate::http) fn routes() -> Router {
    FILES.into_iter().fold(Router::new(), |router, (path, media_type, content)| {
        let send = move || std::future::ready((headers(media_type), content).into_response());
        if path == PATH { router.endpoint::<ShowLinkPage, _>(send) } else { router.route(path, get(send)) }
    })
}
