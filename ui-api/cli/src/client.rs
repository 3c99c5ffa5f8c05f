//! HTTP client of the API server.

use std::collections::BTreeSet;
use std::error::Error;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use bytes::Bytes;

use hearth_api::{Binary, Endpoint};
use hearth_kinds::HOUSEHOLD;
use hearth_meta::problem::nearest;
use hearth_meta::{Problem, Resource, Timestamp};
use hearth_patience::Stopwatch;
use hearth_server::diagnose::support::Bundle;
use http::{HeaderValue, Method, Request, Response, header};
use http_body_util::BodyExt;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Status;
use kube::client::Body;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::exit::{Exit, Failure};
use super::output::{Output, Style, paint};
use super::resource::{Target, collection};

mod archive;
pub(crate) mod kubeconfig;
pub(crate) mod socket;
mod lines;
mod object;
mod ownership;
mod pages;
mod endpoints;
mod error;
mod identity;
mod retry;
mod selection;
mod websocket;

pub(super) use endpoints::{RawResponse, split_differences};
pub(super) use error::{ApiError, ClientError};
pub(super) use identity::to_pem;
pub(super) use lines::Lines;
pub(super) use object::{ApiObject, as_kind, parse_known, parse_object, resource_version};
pub(super) use websocket::WebSocket;

use error::root_cause;

/// `Accept` value for objects.
pub(super) const JSON: &str = "application/json";
/// `Accept` value for the server's tables, with JSON for what has none.
pub(super) const TABLE: &str = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";
/// Content type of a JSON merge patch (RFC 7386).
pub(super) const MERGE_PATCH: &str = "application/merge-patch+json";

/// Limit for a response, or for the headers of a stream. Only a very slow disk or Docker needs more than a second.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// Limit for a piece of a file or a batch of files, which crosses a slow connection and is then flushed to a slow disk.
const UPLOAD_TIMEOUT: Duration = Duration::from_secs(300);

/// Limit until a download begins: the server copies its store first.
const DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(1800);

/// A client of one server, with the namespace and timeouts of the command line.
#[derive(Clone)]
pub(crate) struct Client {
    http: kube::Client,
    address: String,
    namespace: String,
    /// Trusted certificates (DER) of the kubeconfig file.
    roots: Vec<Vec<u8>>,
    /// Set if the server is reached through its UNIX socket.
    socket: Option<PathBuf>,
    /// Where the server's `Warning` headers are printed, and those that were printed already.
    warnings: Option<(Output, Arc<Mutex<BTreeSet<String>>>)>,
    /// Replaces the current time, for support bundles and tests.
    now: Option<Timestamp>,
    /// Limit for a response; none for a server in this process.
    request_timeout: Option<Duration>,
    /// Whether `--timeout` set it, which overrides the longer limits of single commands.
    has_custom_timeout: bool,
    /// `--timeout` for commands that wait.
    wait_timeout: Option<Duration>,
}

/// The global options that select a server.
#[derive(Default)]
pub(super) struct ConnectionOptions<'a> {
    pub(super) kubeconfig: Option<&'a Path>,
    pub(super) context: Option<&'a str>,
    pub(super) namespace: Option<&'a str>,
    /// A support bundle to read instead of a server.
    pub(super) from: Option<&'a Path>,
    /// Replaces the address of the kubeconfig file.
    pub(super) server: Option<&'a str>,
    /// Limit for a response, or for the wait of commands that wait.
    pub(super) timeout: Option<Duration>,
    /// Whether the command waits for a state.
    pub(super) waits: bool,
    /// Replaces the current time, for tests.
    pub(super) now: Option<Timestamp>,
    /// A simulated server in this process, which replaces that of the kubeconfig file.
    pub(super) in_process: Option<&'a kube::Client>,
}

impl ConnectionOptions<'_> {
    /// Creates the client without sending a request.
    pub(super) async fn client(&self) -> Result<Client, Failure> {
        if let Some(http) = self.in_process {
            let client = Client::in_process(http.clone(), self.namespace.unwrap_or(HOUSEHOLD));
            return Ok(Client { now: self.now, ..client });
        }
        match self.from {
            Some(file) => Client::from_bundle(file, self.namespace),
            None => {
                let client = Client::connect(self).await?;
                let custom = self.timeout.filter(|_| !self.waits);
                Ok(Client {
                    now: self.now,
                    wait_timeout: self.timeout,
                    request_timeout: custom.or(client.request_timeout),
                    has_custom_timeout: custom.is_some(),
                    ..client
                })
            }
        }
    }
}

impl Client {
    /// Creates a client without command-line options, for shell completion.
    pub(super) async fn with_defaults() -> Result<Self, Failure> {
        Self::connect(&ConnectionOptions::default()).await
    }

    async fn connect(connection: &ConnectionOptions<'_>) -> Result<Self, Failure> {
        let (context, namespace) = (connection.context, connection.namespace);
        let path = kubeconfig::find(connection.kubeconfig);
        kubeconfig::check_location(&path)?;
        if kubeconfig::is_socket(&path) {
            if connection.server.is_some() {
                let message = format!("--server cannot be used with the socket {}", path.display());
                return Err(Failure::usage(message).hint("specify a kubeconfig file with --kubeconfig FILE"));
            }
            let namespace = namespace.unwrap_or(HOUSEHOLD).to_owned();
            let (http, address) = (socket::client(&path, &namespace), format!("unix://{}", path.display()));
            let request_timeout = Some(REQUEST_TIMEOUT);
            return Ok(Self { socket: Some(path), request_timeout, ..Self::new(http, address, namespace) });
        }
        let config = kubeconfig::load(&path, context, connection.server).await?;
        let client = Self::from_config(config)
            .map_err(|failure| failure.hint(format!("check the kubeconfig file {}", path.display())))?;
        Ok(Self { namespace: namespace.map_or(client.namespace.clone(), str::to_owned), ..client })
    }

    /// Creates a client from a loaded kubeconfig file.
    pub(super) fn from_config(mut config: kube::Config) -> Result<Self, Failure> {
        let address = config.cluster_url.to_string().trim_end_matches('/').to_owned();
        let namespace = match config.default_namespace.as_str() {
            // kube's value for a context without a namespace.
            "default" | "" => HOUSEHOLD,
            namespace => namespace,
        }
        .to_owned();
        let roots = config.root_cert.clone().unwrap_or_default();
        // A command in an app may take no input for long. Requests have their own limit.
        config.write_timeout = None;
        prefer_fast_key_exchange();
        let http = kube::Client::try_from(kubeconfig::with_local_address(config))
            .map_err(|error| Failure::usage(format!("cannot connect to {address}: {error}")))?;
        Ok(Self { roots, request_timeout: Some(REQUEST_TIMEOUT), ..Self::new(http, address, namespace) })
    }

    /// Creates a read-only client of a support bundle.
    pub(super) fn from_bundle(file: &Path, namespace: Option<&str>) -> Result<Self, Failure> {
        let bundle = Bundle::read(file).map_err(|error| {
            Failure::new(Exit::Rejected, format!("cannot read {}: {error:#}", file.display()))
        })?;
        let namespace = namespace.unwrap_or(&bundle.manifest.namespace).to_owned();
        let (address, now) = (file.display().to_string(), Some(bundle.manifest.made_at));
        let http = archive::client(bundle, &namespace);
        Ok(Self { now, ..Self::new(http, address, namespace) })
    }

    /// The current time, or when the bundle was made.
    pub(super) fn now(&self) -> Timestamp {
        self.now.unwrap_or_else(Timestamp::now)
    }

    /// Creates a client of a server in this process.
    pub(crate) fn in_process(http: kube::Client, namespace: &str) -> Self {
        Self::new(http, "this process".into(), namespace.to_owned())
    }

    fn new(http: kube::Client, address: String, namespace: String) -> Self {
        Self {
            http,
            address,
            namespace,
            roots: Vec::new(),
            socket: None,
            warnings: None,
            now: None,
            request_timeout: None,
            has_custom_timeout: false,
            wait_timeout: None,
        }
    }

    /// The same client, which prints each warning of the server once.
    #[must_use]
    pub(super) fn with_warnings(self, out: &Output) -> Self {
        Self { warnings: Some((out.clone(), Arc::default())), ..self }
    }

    /// The same client, for a request that is known to be slow. `--timeout` still wins.
    #[must_use]
    pub(super) fn with_minimum_timeout(&self, minimum: Duration) -> Self {
        let extend = |timeout: Duration| if self.has_custom_timeout { timeout } else { timeout.max(minimum) };
        Self { request_timeout: self.request_timeout.map(extend), ..self.clone() }
    }

    /// How long to wait for a state: `--timeout`, or the default of the command.
    pub(super) fn wait_timeout(&self, default: Duration) -> Duration {
        self.wait_timeout.unwrap_or(default)
    }

    /// Whether `--timeout` has set the time for a wait, which then does not grow on a slow machine.
    pub(super) fn has_wait_timeout(&self) -> bool {
        self.wait_timeout.is_some()
    }

    /// The server's address, for messages.
    pub(super) fn address(&self) -> &str {
        &self.address
    }

    /// The namespace for objects that name none.
    pub(super) fn namespace(&self) -> &str {
        &self.namespace
    }

    /// Reads JSON.
    pub(super) async fn get(&self, path: &str) -> Result<Value, ClientError> {
        self.read(path, JSON).await
    }

    /// Reads JSON with an `Accept` value.
    pub(super) async fn read(&self, path: &str, accept: &str) -> Result<Value, ClientError> {
        let request = Request::get(path).header(header::ACCEPT, accept).body(Body::empty());
        self.request_json(request).await
    }

    /// Reads one object, if it exists.
    pub(super) async fn find(&self, target: &Target) -> Result<Option<ApiObject>, ClientError> {
        match self.get(&target.path()).await {
            Ok(object) => Ok(Some(object.into())),
            Err(ClientError::Api(api_error)) if api_error.code == 404 => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Reads one object that must exist.
    pub(super) async fn get_existing(&self, target: &Target) -> Result<ApiObject, Failure> {
        match self.find(target).await? {
            Some(object) => Ok(object),
            None => Err(self.not_found(target).await),
        }
    }

    /// Reads one object that must exist, as its kind.
    pub(super) async fn get_as<K: Resource>(&self, target: &Target) -> Result<K, Failure> {
        parse_object(&self.get_existing(target).await?)
    }

    /// Reads the objects of a kind in all namespaces, in one response.
    pub(super) async fn list_as<K: Resource>(&self) -> Result<Vec<K>, Failure> {
        parse_answer(&self.get(&K::url_path(&(), None)).await?["items"])
    }

    /// The failure for an object that does not exist, with a similar name as a hint.
    pub(super) async fn not_found(&self, target: &Target) -> Failure {
        let place = target.namespace.as_ref().map(|namespace| format!(" in namespace {namespace}"));
        let failure =
            Failure::new(Exit::NotFound, format!("there is no {target}{}", place.unwrap_or_default()));
        let listed = self.list(&collection(&target.kind, target.namespace.as_deref()), JSON).await;
        let Ok(listing) = listed else { return failure };
        let items = Vec::from_iter(ApiObject::items(&listing));
        match nearest(&target.name, items.iter().map(|item| item.name())) {
            Some(similar) => failure.hint(format!("did you mean {}/{similar}?", target.kind.singular)),
            None => failure.hint(format!("list them with `hearth get {} -A`", target.kind.plural)),
        }
    }

    /// Sends a JSON body with a content type.
    pub(super) async fn send(
        &self,
        method: Method,
        path: &str,
        content_type: &str,
        body: &Value,
    ) -> Result<Value, ClientError> {
        Box::pin(self.confirm_if_reverted((&method, path), content_type, body)).await?;
        self.request_json(json_request((method, path), content_type, body)).await
    }

    /// Applies a merge patch to an object.
    pub(super) async fn patch(&self, target: &Target, change: &Value) -> Result<Value, ClientError> {
        let path = format!("{}?fieldManager=hearth", target.path());
        self.send(Method::PATCH, &path, MERGE_PATCH, change).await
    }

    /// Applies a merge patch to an App. Also returns whether the server defers the change because of a pause.
    pub(super) async fn patch_app(
        &self,
        target: &Target,
        change: &Value,
    ) -> Result<(Value, bool), ClientError> {
        let path = format!("{}?fieldManager=hearth", target.path());
        Box::pin(self.confirm_if_reverted((&Method::PATCH, path.as_str()), MERGE_PATCH, change)).await?;
        let request = json_request((Method::PATCH, path.as_str()), MERGE_PATCH, change);
        self.with_timeout(async {
            let response = self.send_request(request).await?;
            let is_paused = response.headers().contains_key(hearth_api::PAUSED_UNTIL_HEADER);
            Ok((self.parse_response(response).await?, is_paused))
        })
        .await
    }

    /// Creates an object of a cluster-scoped kind.
    pub(super) async fn create<K: Resource>(&self, object: &K) -> Result<Value, ClientError> {
        self.send(Method::POST, &K::url_path(&(), None), JSON, &json!(object)).await
    }

    pub(super) async fn delete(&self, target: &Target) -> Result<Value, ClientError> {
        self.send(Method::DELETE, &target.path(), JSON, &json!({})).await
    }

    /// Limits a request to the request timeout.
    pub(super) async fn with_timeout<T>(
        &self,
        request: impl Future<Output = Result<T, ClientError>>,
    ) -> Result<T, ClientError> {
        let Some(timeout) = self.request_timeout else { return request.await };
        let stopwatch = if self.has_custom_timeout { Stopwatch::start_exact() } else { Stopwatch::start() };
        stopwatch
            .timeout(timeout, request)
            .await
            .unwrap_or_else(|| Err(ClientError::TimedOut { address: self.address.clone(), timeout }))
    }

    /// Opens a stream of lines, such as a watch or a log.
    pub(super) async fn lines(&self, path: &str, accept: &str) -> Result<Lines, ClientError> {
        self.lines_of(Method::GET, path, accept).await
    }

    /// Like [`Self::lines`], for a request that has an effect while it is open.
    async fn lines_of(&self, method: Method, path: &str, accept: &str) -> Result<Lines, ClientError> {
        let request =
            Request::builder().method(method).uri(path).header(header::ACCEPT, accept).body(Body::empty());
        // Only the headers are limited: a watch has no end.
        let response = self.with_timeout(self.send_request(request)).await?;
        if response.status().is_success() {
            return Ok(Lines {
                body: response.into_body(),
                buffer: Vec::new(),
                address: self.address.clone(),
            });
        }
        self.with_timeout(async { Err(self.error_of(response).await) }).await
    }

    /// Copies a response body to `sink` and returns its size. Only the time until it begins is limited.
    pub(super) async fn download(
        &self,
        endpoint: impl Endpoint<Response = Binary>,
        sink: &mut dyn Write,
    ) -> Result<u64, Failure> {
        self.download_with_progress(endpoint, sink, |_, _| ()).await
    }

    /// Like [`Self::download`]. `progress` gets the bytes so far, and the size if the server states it.
    pub(super) async fn download_with_progress(
        &self,
        endpoint: impl Endpoint<Response = Binary>,
        sink: &mut dyn Write,
        progress: impl Fn(u64, Option<u64>),
    ) -> Result<u64, Failure> {
        let request = Request::get(endpoint.target()).body(Body::empty());
        let client = self.with_minimum_timeout(DOWNLOAD_TIMEOUT);
        let response = client.with_timeout(self.send_request(request)).await?;
        if !response.status().is_success() {
            return Err(client.with_timeout(async { Err(self.error_of(response).await) }).await?);
        }
        let size = response
            .headers()
            .get(http::header::CONTENT_LENGTH)
            .and_then(|it| it.to_str().ok()?.parse().ok());
        let (mut body, mut bytes) = (response.into_body(), 0);
        while let Some(frame) = body.frame().await {
            let chunk = frame.map_err(|error| self.unreachable(&error))?.into_data().unwrap_or_default();
            sink.write_all(&chunk).map_err(|error| {
                Failure::new(Exit::Rejected, format!("cannot write the download: {error}"))
            })?;
            bytes += chunk.len() as u64;
            progress(bytes, size);
        }
        Ok(bytes)
    }

    async fn request_json(&self, request: http::Result<Request<Body>>) -> Result<Value, ClientError> {
        self.with_timeout(self.read_json(request)).await
    }

    async fn read_json(&self, request: http::Result<Request<Body>>) -> Result<Value, ClientError> {
        self.parse_response(self.send_request(request).await?).await
    }

    async fn parse_response(&self, response: Response<Body>) -> Result<Value, ClientError> {
        if !response.status().is_success() {
            return Err(self.error_of(response).await);
        }
        if response.status() == http::StatusCode::NO_CONTENT {
            return Ok(Value::Null);
        }
        let bytes = self.read_body(response).await?;
        serde_json::from_slice(&bytes).map_err(|error| {
            let message = format!("the response is not JSON: {error}");
            ClientError::Api(ApiError { code: 500, message, ..ApiError::default() })
        })
    }

    async fn send_request(
        &self,
        request: http::Result<Request<Body>>,
    ) -> Result<Response<Body>, ClientError> {
        let request = request.map_err(|error| self.unreachable(&error))?;
        let response = retry::send(&self.http, request).await.map_err(|error| self.unreachable(&error))?;
        self.print_warnings(&response);
        Ok(response)
    }

    /// Prints `Warning` headers, for example about fields of a compose file that have no effect.
    fn print_warnings(&self, response: &Response<Body>) {
        let warnings = response.headers().get_all(header::WARNING).iter();
        let text_of = |value: &HeaderValue| {
            let text =
                std::str::from_utf8(value.as_bytes()).ok()?.strip_prefix("299 - \"")?.strip_suffix('"')?;
            Some(text.replace("\\\"", "\"").replace("\\\\", "\\"))
        };
        warnings.filter_map(text_of).for_each(|text| self.print_warning(&text));
    }

    /// Prints a warning, unless it was printed before.
    pub(super) fn print_warning(&self, text: &str) {
        if let Some((out, printed)) = &self.warnings
            && printed.lock().unwrap_or_else(PoisonError::into_inner).insert(text.to_owned())
        {
            out.note(&format!("{}: {text}", paint(Style::Pending, "note")));
        }
    }

    async fn read_body(&self, response: Response<Body>) -> Result<Bytes, ClientError> {
        let body = response.into_body().collect().await.map_err(|error| self.unreachable(&error))?;
        Ok(body.to_bytes())
    }

    async fn error_of(&self, response: Response<Body>) -> ClientError {
        let code = response.status().as_u16();
        let bytes = match self.read_body(response).await {
            Ok(bytes) => bytes,
            Err(error) => return error,
        };
        let status: Status = serde_json::from_slice(&bytes).unwrap_or_default();
        let message = match status.message.unwrap_or_default() {
            empty if empty.is_empty() => String::from_utf8_lossy(&bytes).trim().to_owned(),
            message => error::shorten_conflict(&message).unwrap_or(message),
        };
        let causes = status.details.and_then(|details| details.causes).into_iter().flatten();
        let problems = causes
            .map(|cause| Problem::new(cause.field.unwrap_or_default(), cause.message.unwrap_or_default()))
            .collect();
        ClientError::Api(ApiError { code, message, problems })
    }

    fn unreachable(&self, error: &dyn Error) -> ClientError {
        ClientError::Unreachable { address: self.address.clone(), cause: root_cause(error) }
    }
}

fn json_request(
    (method, path): (Method, &str),
    content_type: &str,
    body: &Value,
) -> http::Result<Request<Body>> {
    Request::builder()
        .method(method)
        .uri(path)
        .header(header::ACCEPT, JSON)
        .header(header::CONTENT_TYPE, content_type)
        .body(Body::from(body.to_string().into_bytes()))
}

/// Reads an answer of the server as a type of the API.
pub(super) fn parse_answer<T: DeserializeOwned>(answer: &Value) -> Result<T, Failure> {
    T::deserialize(answer).map_err(|error| {
        Failure::new(Exit::Bug, format!("cannot parse the server's response: {error}"))
            .hint("compare the versions with `hearth version`")
    })
}

/// By default, rustls offers P-384 first, whose key exchange takes several milliseconds on each side of every connection.
#[expect(deprecated, reason = "the provider with post-quantum key exchange would add AWS-LC beside ring")]
fn prefer_fast_key_exchange() {
    let mut provider = rustls::crypto::ring::default_provider();
    provider.kx_groups.sort_by_key(|group| group.name() != rustls::NamedGroup::X25519);
    // It fails if a provider was installed before.
    let _ = provider.install_default();
}

#[cfg(test)]
mod tests;
