//! Sends requests to Docker, each on its own connection, with the newest API version that both sides support.
//!
//! A new connection takes only some microseconds on a UNIX socket. A reused one might have been closed by Docker, and then
//! nobody knows whether the request was executed. Dropping a request or its response closes the connection, which cancels
//! pulls.
//!
//! This replaces bollard's own transport, which keeps its version after Docker was upgraded, does not report when a
//! response has started, and applies its timeout only to the head of a response.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use bollard::BollardRequest;
use bollard::errors::Error;
use bytes::Bytes;
use futures::channel::oneshot;
use http::header::{CONNECTION, CONTENT_TYPE, HOST, UPGRADE};
use http::uri::PathAndQuery;
use http::{HeaderValue, Request, Response, StatusCode, Uri};
use http_body_util::{BodyExt, Empty};
use hyper::body::{Body, Incoming};
use hyper::client::conn::http1;
use hyper::upgrade::Upgraded;
use hyper_util::rt::TokioIo;
use tokio::net::UnixStream;

/// The oldest supported API version, of Docker 20.10.
const MIN_VERSION: Version = Version { major: 1, minor: 41 };
/// The newest supported API version, which is the newest one that the gate checks.
const MAX_VERSION: Version = Version { major: 1, minor: 53 };

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Version {
    major: u32,
    minor: u32,
}

impl Version {
    fn parse(text: &str) -> Option<Self> {
        let (major, minor) = text.split_once('.')?;
        Some(Self { major: major.parse().ok()?, minor: minor.parse().ok()? })
    }
}

/// Connects to Docker's socket.
#[derive(Clone)]
pub(crate) struct Transport {
    socket: Arc<Path>,
    /// The negotiated version; cleared when another Docker may be running.
    version: Arc<Mutex<Option<Version>>>,
    /// Notified once, when a request has been accepted.
    accepted: Arc<Mutex<Option<oneshot::Sender<()>>>>,
}

impl Transport {
    pub(crate) fn new(socket: PathBuf) -> Self {
        Self { socket: socket.into(), version: Arc::default(), accepted: Arc::default() }
    }

    /// A copy that notifies `accepted` when its first request has been accepted.
    pub(crate) fn notify_accepted(mut self, accepted: Option<oneshot::Sender<()>>) -> Self {
        self.accepted = Arc::new(Mutex::new(accepted));
        self
    }

    pub(crate) fn socket(&self) -> &Path {
        &self.socket
    }

    /// Sends a request and returns the head of the response.
    pub(crate) async fn send(self, request: BollardRequest) -> Result<Response<Incoming>, Error> {
        let version = match self.cached_version() {
            Some(version) => version,
            None => self.negotiate_version().await?,
        };
        let (mut head, body) = request.into_parts();
        let path = head.uri.path_and_query().map_or("/", PathAndQuery::as_str);
        let path = path.strip_prefix(&format!("/v{}", bollard::API_DEFAULT_VERSION)).unwrap_or(path);
        head.uri = Uri::try_from(format!("/v{}.{}{path}", version.major, version.minor))?;
        if let Some(credentials) = head.headers.get_mut("x-registry-auth") {
            // bollard uses the standard alphabet of base64, but Docker reads only the one for URLs.
            let text = credentials.to_str().unwrap_or_default().replace('+', "-").replace('/', "_");
            *credentials = text.parse::<http::HeaderValue>().map_err(http::Error::from)?;
        }
        let result = self.send_unversioned(Request::from_parts(head, body)).await;
        match &result {
            Ok(response) if response.status().is_success() => {
                if let Some(accepted) = self.accepted.lock().ok().and_then(|mut slot| slot.take()) {
                    // The receiver may have been dropped.
                    let _ = accepted.send(());
                }
            }
            // After an upgrade Docker may no longer support the old version, and returns 400.
            Ok(response) if response.status() == StatusCode::BAD_REQUEST => self.cache_version(None),
            Ok(_) => {}
            Err(_) => self.cache_version(None),
        }
        result
    }

    /// Posts JSON that bollard's types cannot express, and returns the response's body.
    pub(crate) async fn post(&self, path: &str, json: Bytes) -> Result<Bytes, Error> {
        let request =
            Request::post(path).header(CONTENT_TYPE, "application/json").body(bollard::body_full(json))?;
        read_body(self.clone().send(request).await?).await
    }

    /// Posts JSON, and returns the connection once it has switched to this protocol.
    pub(crate) async fn upgrade(
        &self,
        path: &str,
        protocol: &str,
        json: &serde_json::Value,
    ) -> Result<TokioIo<Upgraded>, Error> {
        let head = Request::post(path).header(CONNECTION, "Upgrade").header(UPGRADE, protocol);
        let body = bollard::body_full(json.to_string().into());
        let response = self.clone().send(head.header(CONTENT_TYPE, "application/json").body(body)?).await?;
        if response.status() == StatusCode::SWITCHING_PROTOCOLS {
            return Ok(TokioIo::new(hyper::upgrade::on(response).await?));
        }
        read_body(response).await?;
        Err(std::io::Error::other("the connection was not upgraded").into())
    }

    /// Sends and receives plain JSON. An empty response is `null`.
    pub(crate) async fn exchange(
        &self,
        request: http::request::Builder,
        body: Option<&serde_json::Value>,
    ) -> Result<serde_json::Value, Error> {
        let body = bollard::body_full(body.map(ToString::to_string).unwrap_or_default().into());
        let request = request.header(CONTENT_TYPE, "application/json").body(body)?;
        let response = read_body(self.clone().send(request).await?).await?;
        Ok(if response.is_empty() { serde_json::Value::Null } else { serde_json::from_slice(&response)? })
    }

    /// Requests Docker's API version and uses the newest one that both sides support.
    async fn negotiate_version(&self) -> Result<Version, Error> {
        let ping = Request::get("/_ping").body(Empty::<Bytes>::new())?;
        let response = self.send_unversioned(ping).await?;
        let newest = response.headers().get("api-version").and_then(|value| value.to_str().ok());
        let Some(newest) = newest.and_then(Version::parse) else {
            // The gate says why it cannot reach Docker.
            if response.status() == StatusCode::SERVICE_UNAVAILABLE {
                read_body(response).await?;
            }
            return Err(Error::APIVersionParseError {});
        };
        if newest < MIN_VERSION {
            let message = format!(
                "Hearth needs Docker 20.10 (API {}.{}) or newer, but this one has API {}.{}: upgrade Docker",
                MIN_VERSION.major, MIN_VERSION.minor, newest.major, newest.minor
            );
            return Err(Error::DockerResponseServerError { status_code: 400, message });
        }
        let version = newest.min(MAX_VERSION);
        self.cache_version(Some(version));
        Ok(version)
    }

    async fn send_unversioned<B>(&self, mut request: Request<B>) -> Result<Response<Incoming>, Error>
    where
        B: Body<Data = Bytes> + Send + 'static,
        B::Error: Into<Box<dyn std::error::Error + Send + Sync>>,
    {
        request.headers_mut().insert(HOST, HeaderValue::from_static("docker"));
        let stream = UnixStream::connect(&self.socket).await?;
        let (mut sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
        // Ends with the response, or when the response is dropped.
        tokio::spawn(connection.with_upgrades());
        Ok(sender.send_request(request).await?)
    }

    fn cached_version(&self) -> Option<Version> {
        self.version.lock().ok().and_then(|version| *version)
    }

    fn cache_version(&self, version: Option<Version>) {
        if let Ok(mut cached_version) = self.version.lock() {
            *cached_version = version;
        }
    }
}

/// The body of a successful response, or the error that it describes.
async fn read_body(response: Response<Incoming>) -> Result<Bytes, Error> {
    let status = response.status();
    let body = response.into_body().collect().await?.to_bytes();
    if status.is_success() {
        return Ok(body);
    }
    let json: Option<serde_json::Value> = serde_json::from_slice(&body).ok();
    let message = json.as_ref().and_then(|json| json["message"].as_str()).unwrap_or_default().to_owned();
    Err(Error::DockerResponseServerError { status_code: status.as_u16(), message })
}
