//! The requests and errors of OAuth 2.0 (RFC 6749), which differ from those of Hearth's API.

use std::collections::BTreeMap;

use axum::Json;
use axum::body::to_bytes;
use axum::extract::{FromRequest, Request};
use axum::http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_ORIGIN, AUTHORIZATION, CACHE_CONTROL, HOST,
    WWW_AUTHENTICATE,
};
use axum::http::{HeaderMap, Method, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use hearth_meta::oidc::ISSUER_PATH;
use serde_json::json;
use url::{Url, form_urlencoded};

use super::Provider;
use crate::auth::browser;

const MAX_REQUEST_BYTES: usize = 8 * 1024;

/// An error with one of the protocol's codes.
#[derive(Debug)]
pub(crate) struct Refusal {
    pub(super) status: StatusCode,
    pub(super) code: &'static str,
    pub(super) description: String,
}

impl Refusal {
    pub(super) fn new(code: &'static str, description: impl Into<String>) -> Self {
        let status = match code {
            "invalid_client" | "invalid_token" => StatusCode::UNAUTHORIZED,
            "temporarily_unavailable" => StatusCode::SERVICE_UNAVAILABLE,
            _ => StatusCode::BAD_REQUEST,
        };
        Self { status, code, description: description.into() }
    }

    pub(super) fn invalid_request(description: impl Into<String>) -> Self {
        Self::new("invalid_request", description)
    }

    pub(super) fn unavailable(description: impl Into<String>) -> Self {
        Self::new("temporarily_unavailable", description)
    }
}

impl From<anyhow::Error> for Refusal {
    fn from(error: anyhow::Error) -> Self {
        tracing::warn!(error = format!("{error:#}"), "cannot answer a request of OpenID Connect");
        Self::unavailable(format!("{error:#}"))
    }
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        let challenge = match self.code {
            "invalid_client" => Some([(WWW_AUTHENTICATE, "Basic realm=\"Hearth\"")]),
            "invalid_token" => Some([(WWW_AUTHENTICATE, "Bearer error=\"invalid_token\"")]),
            _ => None,
        };
        let body = json!({ "error": self.code, "error_description": self.description });
        (self.status, challenge, Json(body)).into_response()
    }
}

/// The parameters of a query or a form. An empty one counts as omitted.
pub(super) struct Parameters(BTreeMap<String, String>);

impl Parameters {
    pub(super) fn parse(text: &[u8]) -> Result<Self, Refusal> {
        if text.len() > MAX_REQUEST_BYTES {
            return Err(Refusal::invalid_request("the request is larger than 8 KiB"));
        }
        let mut parameters = BTreeMap::new();
        for (name, value) in form_urlencoded::parse(text).filter(|(_, value)| !value.is_empty()) {
            if parameters.insert(name.to_string(), value.to_string()).is_some_and(|first| first != value) {
                return Err(Refusal::invalid_request(format!("the request has two values of {name:?}")));
            }
        }
        Ok(Self(parameters))
    }

    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str)
    }

    pub(super) fn require(&self, name: &str) -> Result<&str, Refusal> {
        self.get(name)
            .ok_or_else(|| Refusal::invalid_request(format!("the request needs the parameter {name}")))
    }

    /// Whether a parameter with a list, such as `scope`, has this word.
    pub(super) fn lists(&self, name: &str, word: &str) -> bool {
        self.get(name).is_some_and(|list| list.split(' ').any(|listed| listed == word))
    }

    pub(super) fn to_query(&self) -> String {
        form_urlencoded::Serializer::new(String::new()).extend_pairs(&self.0).finish()
    }
}

/// Extractor for a request of an app or its visitor.
pub(crate) struct OAuthRequest {
    /// The issuer at the address that was called. So an app keeps working with `.local` after a Domain was added.
    pub(super) issuer: String,
    /// From the body of a POST, and otherwise from the query.
    pub(super) parameters: Parameters,
    headers: HeaderMap,
}

impl OAuthRequest {
    /// The credentials of the `Authorization` header, if it has this scheme.
    pub(super) fn credentials(&self, scheme: &str) -> Option<&str> {
        let (found, credentials) = self.headers.get(AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
        found.eq_ignore_ascii_case(scheme).then(|| credentials.trim())
    }
}

impl FromRequest<Provider> for OAuthRequest {
    type Rejection = Refusal;

    async fn from_request(request: Request, _: &Provider) -> Result<Self, Refusal> {
        let (head, body) = request.into_parts();
        let scheme = if browser::is_plain(&head.extensions) { "http" } else { "https" };
        let host = head.headers.get(HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
        let url = Url::parse(&format!("{scheme}://{host}"))
            .map_err(|_| Refusal::invalid_request("the request needs a valid Host header"))?;
        let parameters = if head.method == Method::POST {
            let body = to_bytes(body, MAX_REQUEST_BYTES).await.ok();
            let late = || Refusal::invalid_request("the body is larger than 8 KiB or took too long");
            Parameters::parse(&body.ok_or_else(late)?)?
        } else {
            Parameters::parse(head.uri.query().unwrap_or_default().as_bytes())?
        };
        let issuer = format!("{}{ISSUER_PATH}", url.origin().ascii_serialization());
        Ok(Self { issuer, parameters, headers: head.headers })
    }
}

/// Middleware that admits the pages of apps that run in the browser. No cookie counts at these endpoints.
pub(crate) async fn add_headers(request: Request, next: Next) -> impl IntoResponse {
    let response = match *request.method() {
        Method::OPTIONS => StatusCode::NO_CONTENT.into_response(),
        _ => next.run(request).await,
    };
    let headers = [
        (ACCESS_CONTROL_ALLOW_ORIGIN, "*"),
        (ACCESS_CONTROL_ALLOW_HEADERS, "Authorization, *"),
        (CACHE_CONTROL, "no-store"),
    ];
    (headers, response)
}
