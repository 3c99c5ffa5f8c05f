//! Requests for the manifests and the tags of one repository, with the sign-in that its registry asks for.
//!
//! An unclear answer of a registry, such as a redirect, is [`BackendError::Unavailable`].

use std::fmt::Display;
use std::net::Ipv4Addr;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine};
use hearth_backends::BackendError;
use hearth_backends::images::{DOCKER_HUB, RegistryCredentials, split_registry};
use hearth_http::{BoxError, https_client, read_body, root_cause};
use http::header::{ACCEPT, AUTHORIZATION, LINK, RETRY_AFTER, WWW_AUTHENTICATE};
use http::{Method, Request, StatusCode};
use reqwest::{Client, Response};
use serde_json::Value;
use tokio::time::{sleep, timeout};

use crate::names::is_digest;

/// Without all of them, a registry converts the manifest and reports another digest than a pull does.
const MEDIA_TYPES: &str = "application/vnd.oci.image.index.v1+json, \
    application/vnd.docker.distribution.manifest.list.v2+json, \
    application/vnd.oci.image.manifest.v1+json, \
    application/vnd.docker.distribution.manifest.v2+json, application/json";
/// An index for twenty platforms has about 20 KiB.
const MAX_BODY_BYTES: usize = 256 << 10;
/// The most that the large registries return at once.
const TAGS_PER_PAGE: usize = 1000;
const MAX_TAGS: usize = 100_000;
/// Some registries ignore the page size and return all tags at once.
const MAX_PAGE_BYTES: usize = 16 << 20;
/// For the start of each response.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);
/// For the body of each page of tags.
const PAGE_TIMEOUT: Duration = Duration::from_secs(120);
/// For a page whose connection fails.
const PAGE_ATTEMPTS: usize = 3;
/// The first pause after a registry has refused a request for the moment. It doubles each time.
const FIRST_PAUSE: Duration = Duration::from_millis(250);
/// How long the pauses of one request may take together. A long list is worth more patience than a single manifest.
const MANIFEST_PATIENCE: Duration = Duration::from_secs(1);
const PAGE_PATIENCE: Duration = Duration::from_secs(120);

pub(super) struct Session<'a> {
    pub(super) repository: &'a str,
    credentials: Option<&'a RegistryCredentials>,
    client: Client,
    authorization: Option<String>,
    patience: Duration,
}

impl<'a> Session<'a> {
    pub(super) fn new(repository: &'a str, credentials: Option<&'a RegistryCredentials>) -> Self {
        Self {
            repository,
            credentials,
            client: https_client(None).build().expect("the client's settings are valid"),
            authorization: None,
            patience: MANIFEST_PATIENCE,
        }
    }

    /// The digest of a tag.
    pub(super) async fn resolve(&mut self, tag: &str) -> Result<String, BackendError> {
        let response = self.request_manifest(Method::HEAD, tag).await?;
        let response =
            response.ok_or_else(|| BackendError::Rejected("the registry does not have this image".into()))?;
        let digest = header(&response, "docker-content-digest");
        is_digest(digest).then(|| digest.to_owned()).ok_or_else(|| unavailable("the answer has no digest"))
    }

    pub(super) async fn has_manifest(&mut self, digest: &str) -> Result<bool, BackendError> {
        Ok(self.request_manifest(Method::HEAD, digest).await?.is_some())
    }

    pub(super) async fn find_manifest(&mut self, digest: &str) -> Result<Option<Value>, BackendError> {
        let Some(response) = self.request_manifest(Method::GET, digest).await? else { return Ok(None) };
        read_json(response, MAX_BODY_BYTES).await.map(Some)
    }

    pub(super) async fn list_tags(&mut self) -> Result<Vec<String>, BackendError> {
        self.patience = PAGE_PATIENCE;
        let (mut tags, mut failures) = (Vec::<String>::new(), 0);
        let mut query = format!("n={TAGS_PER_PAGE}");
        while tags.len() <= MAX_TAGS {
            let last = tags.last().cloned();
            match self.read_page(&query).await {
                Ok((page, Some(_))) if page.is_empty() || page.last() == last.as_ref() => {
                    return Err(BackendError::Failed("the registry's tag list does not advance".into()));
                }
                Ok((page, next_query)) => {
                    tags.extend(page);
                    let Some(next_query) = next_query else { return Ok(tags) };
                    query = next_query;
                    failures = 0;
                }
                // A registry that fails on the first page is probably unreachable, and nothing is lost yet.
                Err(BackendError::Unavailable(_)) if last.is_some() && failures + 1 < PAGE_ATTEMPTS => {
                    failures += 1;
                    sleep(FIRST_PAUSE).await;
                }
                Err(error) => return Err(error),
            }
        }
        Err(BackendError::Failed(format!("the image has more than {MAX_TAGS} tags")))
    }

    /// Returns a page of tags, and the query for the next page if there is one.
    async fn read_page(&mut self, query: &str) -> Result<(Vec<String>, Option<String>), BackendError> {
        let response = self.request(Method::GET, &format!("tags/list?{query}")).await?;
        let response =
            response.ok_or_else(|| BackendError::Rejected("the registry does not have this image".into()))?;
        let link = next_link(&response).map(str::to_owned);
        let page = timeout(PAGE_TIMEOUT, read_json(response, MAX_PAGE_BYTES)).await.map_err(timed_out)??;
        let listed = page["tags"].as_array().into_iter().flatten().filter_map(Value::as_str);
        let is_tag = |tag: &&str| {
            tag.len() <= 128 && tag.chars().all(|c| c.is_ascii_alphanumeric() || "_.-".contains(c))
        };
        let tags: Vec<String> = listed.filter(is_tag).map(str::to_owned).collect();
        // The query may hold an opaque token. The link's host is ignored, so that credentials go only to this registry.
        let next_query = link.map(|link| match link.split_once('?') {
            Some((_, query)) => query.to_owned(),
            None => format!("n={TAGS_PER_PAGE}&last={}", tags.last().map_or("", String::as_str)),
        });
        Ok((tags, next_query))
    }

    async fn request_manifest(
        &mut self,
        method: Method,
        name: &str,
    ) -> Result<Option<Response>, BackendError> {
        self.request(method, &format!("manifests/{name}")).await
    }

    async fn request(&mut self, method: Method, target: &str) -> Result<Option<Response>, BackendError> {
        let (registry, path) = split_registry(self.repository);
        let url = format!("{}/v2/{path}/{target}", origin(registry));
        let mut response = self.send(&method, &url, self.authorization.as_deref()).await?;
        if response.status() == StatusCode::UNAUTHORIZED {
            self.authorization = Some(self.sign_in(header(&response, WWW_AUTHENTICATE.as_str())).await?);
            response = self.send(&method, &url, self.authorization.as_deref()).await?;
        }
        match response.status() {
            StatusCode::OK => Ok(Some(response)),
            StatusCode::NOT_FOUND => Ok(None),
            status => Err(self.error(status)),
        }
    }

    /// The `Authorization` header that answers a challenge. Most registries want a token even for public images.
    async fn sign_in(&self, challenge: &str) -> Result<String, BackendError> {
        let basic = self.credentials.map(|RegistryCredentials { username, password }| {
            format!("Basic {}", BASE64_STANDARD.encode(format!("{username}:{password}")))
        });
        if challenge.to_ascii_lowercase().starts_with("basic") {
            return basic.ok_or_else(|| self.error(StatusCode::UNAUTHORIZED));
        }
        let url =
            token_url(self.repository, challenge).ok_or_else(|| unavailable("unknown way to sign in"))?;
        let response = self.send(&Method::GET, &url, basic.as_deref()).await?;
        if response.status() != StatusCode::OK {
            return Err(self.error(response.status()));
        }
        let body = read_json(response, MAX_BODY_BYTES).await?;
        let token = body["token"].as_str().or(body["access_token"].as_str());
        token.map(|token| format!("Bearer {token}")).ok_or_else(|| unavailable("the answer has no token"))
    }

    /// Repeats a request that the registry refuses for the moment, unless it asks for too long a pause.
    async fn send(
        &self,
        method: &Method,
        url: &str,
        authorization: Option<&str>,
    ) -> Result<Response, BackendError> {
        let (mut backoff, mut patience) = (FIRST_PAUSE, self.patience);
        loop {
            let sending = self.send_once(method, url, authorization);
            let response = timeout(RESPONSE_TIMEOUT, sending).await.map_err(timed_out)??;
            // A date instead of seconds gets the usual pause.
            let requested = header(&response, RETRY_AFTER.as_str()).trim().parse().map(Duration::from_secs);
            let pause = requested.unwrap_or_default().max(backoff);
            if !matches!(response.status().as_u16(), 429 | 502..=504) || pause > patience {
                return Ok(response);
            }
            drop(response);
            sleep(pause).await;
            (backoff, patience) = (backoff * 2, patience.saturating_sub(pause));
        }
    }

    async fn send_once(
        &self,
        method: &Method,
        url: &str,
        authorization: Option<&str>,
    ) -> Result<Response, BackendError> {
        let mut request = Request::builder().method(method).uri(url).header(ACCEPT, MEDIA_TYPES);
        if let Some(authorization) = authorization {
            request = request.header(AUTHORIZATION, authorization);
        }
        let request = request.body("").map_err(unavailable)?.try_into().map_err(request_failed)?;
        self.client.execute(request).await.map_err(request_failed)
    }

    fn error(&self, status: StatusCode) -> BackendError {
        let denial = match self.credentials {
            Some(_) => "the registry does not accept the user name and password for this image",
            None => {
                "the image is private or does not exist; add a sign-in for its registry to spec.imagePullSecrets"
            }
        };
        match status {
            StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN => BackendError::Rejected(denial.into()),
            StatusCode::TOO_MANY_REQUESTS => {
                BackendError::Failed("the registry's rate limit is reached".into())
            }
            status => unavailable(status),
        }
    }
}

/// As in Docker, only a registry on this machine is reached without TLS.
pub(super) fn origin(registry: &str) -> String {
    let host = registry.split(':').next().unwrap_or_default();
    let is_local = host == "localhost" || host.parse::<Ipv4Addr>().is_ok_and(|address| address.is_loopback());
    match registry {
        DOCKER_HUB => "https://registry-1.docker.io".to_owned(),
        _ if is_local => format!("http://{registry}"),
        _ => format!("https://{registry}"),
    }
}

/// Where a `Bearer` challenge says to get a token. `None` if the password would leave the machine unencrypted.
pub(super) fn token_url(repository: &str, challenge: &str) -> Option<String> {
    let parameter = |name: &str| challenge.split_once(&format!("{name}=\""))?.1.split('"').next();
    let (registry, path) = split_registry(repository);
    let own = format!("{}/", origin(registry));
    let realm =
        parameter("realm").filter(|realm| realm.starts_with("https://") || realm.starts_with(&own))?;
    let query = form_urlencoded::Serializer::new(String::new())
        .append_pair("scope", &format!("repository:{path}:pull"))
        .extend_pairs(parameter("service").map(|service| ("service", service)))
        .finish();
    Some(format!("{realm}{}{query}", if realm.contains('?') { '&' } else { '?' }))
}

/// Returns the URL of the next page, from a header such as `Link: <URL>; rel="next"`.
fn next_link(response: &Response) -> Option<&str> {
    let values = response.headers().get_all(LINK).into_iter().filter_map(|value| value.to_str().ok());
    let mut links = values.flat_map(|value| value.split('<')).filter_map(|link| link.split_once('>'));
    links.find(|(_, parameters)| parameters.contains("next")).map(|(url, _)| url)
}

fn header<'a>(response: &'a Response, name: &str) -> &'a str {
    response.headers().get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

async fn read_json(response: Response, max_bytes: usize) -> Result<Value, BackendError> {
    let body = read_body(response, max_bytes).await.map_err(request_failed)?;
    serde_json::from_slice(&body).map_err(unavailable)
}

fn request_failed(error: impl Into<BoxError>) -> BackendError {
    unavailable(root_cause(error))
}

fn timed_out(_: tokio::time::error::Elapsed) -> BackendError {
    unavailable("the request timed out")
}

fn unavailable(error: impl Display) -> BackendError {
    BackendError::Unavailable(error.to_string())
}
