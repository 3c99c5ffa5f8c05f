//! Calls of Caddy's admin API.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::proxy::{Listeners, ObservedProxy, Proxy, ProxyRoute};
use hearth_backends::{BackendError, Host};
use hearth_kinds::permissions::Protocol;
use reqwest::header::{ETAG, IF_MATCH, ORIGIN};
use reqwest::{Client, Method, Response, StatusCode};
use serde_json::Value;
use tokio::net::TcpSocket;

use crate::render::{self, Listen};
use crate::{forwarded, gates, home, joined_calls, listeners, options, parse, relay_link, trusted, wildcard};

/// For any request. A reload of 1000 routes took 0.3 s on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(15);

/// For some milliseconds after a reload, the previous admin server may still respond: it rejects valid requests or
/// closes the connection.
const MAX_ATTEMPTS: u32 = 12;
const RETRY_DELAY: Duration = Duration::from_millis(40);

/// Issues the certificates that the proxy presents.
pub trait Certificates: Send + Sync {
    /// Names the certificates that are issued now. Those of another series are due for renewal.
    fn series(&self) -> Result<String, BackendError>;

    /// The certificate of a host and its private key, as PEM.
    fn ensure_certificate(&self, host: &str) -> Result<String, BackendError>;
}

/// [`Proxy`] with a running Caddy. Clones share one client.
#[derive(Clone)]
pub struct Caddy {
    client: Client,
    /// The path of [`Listen::holds`] in this process's file system.
    folder: PathBuf,
    listen: Listen,
    certificates: Arc<dyn Certificates>,
    host: Option<Arc<dyn Host>>,
}

impl Caddy {
    /// Connects to the admin API at `socket`. Caddy need not run yet, and needs no configuration: started with
    /// `CADDY_ADMIN=unix/<socket>` it waits for [`Proxy::reset`]. The flags of holds are written to `holds`, which Caddy
    /// must see at [`Listen::holds`].
    ///
    /// # Errors
    ///
    /// [`BackendError::Failed`] if no HTTP client can be created.
    pub fn new(
        socket: impl AsRef<Path>,
        holds: impl AsRef<Path>,
        listen: Listen,
        certificates: Arc<dyn Certificates>,
    ) -> Result<Self, BackendError> {
        let client = hearth_http::plain_client()
            .unix_socket(socket.as_ref())
            // For the body. `send` has a shorter limit for the start of the response.
            .timeout(TIMEOUT * (hearth_patience::MAX_STRETCH + 1))
            // Caddy closes connections to its admin API on each reload, so a reused one would fail.
            .pool_max_idle_per_host(0)
            .build()
            .map_err(|error| {
                BackendError::Failed(format!("cannot create a client for the proxy: {}", error_chain(&error)))
            })?;
        let folder = holds.as_ref().to_owned();
        Ok(Self { client, folder, listen, certificates, host: None })
    }

    /// For a process in a container, which cannot try the ports of the host itself.
    pub fn with_host(self, host: Arc<dyn Host>) -> Self {
        Self { host: Some(host), ..self }
    }

    /// Those of the ports that a program listens on.
    async fn ports_in_use(&self, ports: &[u16]) -> Result<Vec<u16>, BackendError> {
        let ports = ports.iter().copied();
        let Some(host) = &self.host else { return Ok(ports.filter(|port| is_taken(*port)).collect()) };
        let listeners = host.listeners().await?;
        Ok(ports
            .filter(|&port| listeners.iter().any(|it| (it.port, it.protocol) == (port, Protocol::Tcp)))
            .collect())
    }

    async fn config(&self, routes: &[ProxyRoute], listeners: &Listeners) -> Result<Value, BackendError> {
        render::check(routes)?;
        listeners::check(listeners)?;
        gates::check(&listeners.gates)?;
        let (issuer, hosts) = (self.certificates.clone(), listeners.https_hosts.clone());
        // Certificates are read from files.
        let certificates = tokio::task::spawn_blocking(move || {
            let certificate = |host: &String| {
                Ok(listeners::certificate(host, &issuer.series()?, &issuer.ensure_certificate(host)?))
            };
            hosts.iter().map(certificate).collect::<Result<Vec<_>, BackendError>>()
        });
        let mut certificates =
            certificates.await.map_err(|error| BackendError::Failed(error.to_string()))??;
        certificates.extend(listeners.wildcard.as_ref().map(wildcard::certificate));
        let mut config = render::config(&self.listen, routes);
        listeners::add(&mut config, &self.listen, &certificates, listeners);
        gates::add(&mut config, &listeners.gates, &self.listen);
        listeners.wildcard.iter().for_each(|it| wildcard::add_redirect(&mut config, it, &self.listen));
        listeners.home_only.iter().for_each(|home| home::add(&mut config, home, &self.listen));
        if let Some(forwarding) = &listeners.forwarding {
            forwarded::add(&mut config, forwarding, &listeners.trusted_proxies);
        }
        trusted::add(&mut config, &listeners.trusted_proxies);
        relay_link::add(&mut config, listeners);
        options::add(&mut config, &listeners.underscore_headers);
        listeners.call_socket_folder.iter().for_each(|folder| joined_calls::add(&mut config, folder));
        Ok(config)
    }

    /// Writes the whole configuration, or with an etag everything but the settings of the admin API.
    async fn save(&self, mut config: Value, etag: Option<&str>) -> Result<(), BackendError> {
        loop {
            let response = match etag {
                None => self.send(Method::POST, "/load", None, Some(&config)).await?,
                Some(_) => self.send(Method::PATCH, "/config/apps", etag, Some(&config["apps"])).await?,
            };
            match check_response(response).await {
                Err(BackendError::Rejected(error)) if options::remove_unknown(&mut config, &error) => {}
                result => return result,
            }
        }
    }

    async fn https_port_problem(&self, config: &Value) -> Result<Option<String>, BackendError> {
        let port = self.listen.https_port;
        let is_blocked =
            listeners::certificates(config).is_empty() && self.ports_in_use(&[port]).await? == [port];
        Ok(is_blocked.then(|| {
            format!("another program uses port {port}; stop it, or set `edge-https-port` in /etc/hearth/hearth.toml and restart Hearth")
        }))
    }

    /// Sends a request with Hearth's origin. Caddy rejects it if it has no configuration yet, and then the request is
    /// repeated without an origin.
    ///
    /// Repeating is safe: rejected requests had no effect, reads and whole configurations are idempotent, and writes of
    /// routes are protected by their etag.
    async fn send(
        &self,
        method: Method,
        path: &str,
        etag: Option<&str>,
        body: Option<&Value>,
    ) -> Result<Response, BackendError> {
        let origin = format!("http://{}", render::ORIGIN);
        for attempt in 0.. {
            let origin = (attempt % 2 == 0).then_some(origin.as_str());
            let is_last = attempt + 1 >= MAX_ATTEMPTS;
            let sent = hearth_patience::timeout(TIMEOUT, self.send_once(origin, &method, path, etag, body));
            let late = || format!("the proxy timed out: it did not respond within {} s", TIMEOUT.as_secs());
            match sent.await.ok_or_else(|| BackendError::Unavailable(late()))? {
                Ok(response) if response.status() != StatusCode::FORBIDDEN || is_last => return Ok(response),
                Err(error) if error.is_connect() || error.is_timeout() || is_last => {
                    return Err(BackendError::Unavailable(format!(
                        "the proxy does not respond: {}",
                        root_cause(&error)
                    )));
                }
                // The first rejection may only mean that the origin is wrong, so the next attempt follows at once.
                Ok(_) if attempt == 0 => {}
                _ => tokio::time::sleep(RETRY_DELAY).await,
            }
        }
        Err(BackendError::Unavailable("the proxy does not respond".into()))
    }

    async fn send_once(
        &self,
        origin: Option<&str>,
        method: &Method,
        path: &str,
        etag: Option<&str>,
        body: Option<&Value>,
    ) -> Result<Response, reqwest::Error> {
        // HTTP requires a host name, but on a UNIX socket Caddy ignores it.
        let mut request = self.client.request(method.clone(), format!("http://caddy{path}"));
        if let Some(origin) = origin {
            request = request.header(ORIGIN, origin);
        }
        if let Some(etag) = etag {
            request = request.header(IF_MATCH, etag);
        }
        if let Some(body) = body {
            request = request.json(body);
        }
        request.send().await
    }
}

#[async_trait]
impl Proxy for Caddy {
    async fn read(&self) -> Result<ObservedProxy, BackendError> {
        let response = self.send(Method::GET, "/config/", None, None).await?;
        if response.status() != StatusCode::OK {
            return Err(BackendError::Unavailable(format!(
                "cannot read the proxy's configuration: {}",
                error_message(response).await
            )));
        }
        let etag = response.headers().get(ETAG).and_then(|etag| etag.to_str().ok()).map(str::to_owned);
        let etag =
            etag.ok_or_else(|| BackendError::Unavailable("the proxy's configuration has no Etag".into()))?;
        let config: Value = response.json().await.map_err(|error| {
            BackendError::Unavailable(format!(
                "the proxy's configuration is not valid JSON: {}",
                error_chain(&error)
            ))
        })?;
        let mut observed = parse::observed_from(&config, &self.listen, etag);
        observed.holds = gates::read_flags(&self.folder).await.map_err(|error| {
            BackendError::Unavailable(format!("cannot read {}: {error}", self.folder.display()))
        })?;
        match self.certificates.series() {
            Ok(series) => {
                observed.listeners.https_hosts = listeners::https_hosts(&config, &series);
                observed.https_problem = self.https_port_problem(&config).await?;
            }
            Err(error) => observed.https_problem = Some(error.to_string()),
        }
        Ok(observed)
    }

    async fn reset(&self, routes: &[ProxyRoute], listeners: &Listeners) -> Result<(), BackendError> {
        let mut config = self.config(routes, listeners).await?;
        let result = self.save(config.clone(), None).await;
        let http = self.listen.address(self.listen.http_port);
        let is_taken = format!("{http}: bind: address already in use");
        if result.as_ref().is_err_and(|error| error.to_string().contains(&is_taken)) {
            // HTTPS and the ports of routes work without that port. The error stays, so the reset is repeated.
            if let Some(addresses) =
                config["apps"]["http"]["servers"][render::SERVER]["listen"].as_array_mut()
            {
                addresses.retain(|address| *address != http);
            }
            self.save(config, None).await?;
        }
        result
    }

    async fn write(
        &self,
        routes: &[ProxyRoute],
        listeners: &Listeners,
        etag: &str,
    ) -> Result<(), BackendError> {
        self.save(self.config(routes, listeners).await?, Some(etag)).await
    }

    async fn find_taken_ports(&self, ports: &[u16]) -> Result<Vec<u16>, BackendError> {
        let in_use = self.ports_in_use(ports).await?;
        let reserved = [self.listen.http_port, self.listen.https_port];
        Ok(ports.iter().copied().filter(|port| reserved.contains(port) || in_use.contains(port)).collect())
    }

    async fn set_holds(&self, route_ids: &BTreeSet<String>) -> Result<(), BackendError> {
        if let Some(id) = route_ids.iter().find(|id| !render::is_plain(id)) {
            return Err(BackendError::Rejected(format!("{id:?} is not the id of a route")));
        }
        gates::write_flags(&self.folder, route_ids).await.map_err(|error| {
            BackendError::Failed(format!("cannot write the hold flags in {}: {error}", self.folder.display()))
        })
    }

    async fn list_busy_upstreams(&self) -> Result<Vec<String>, BackendError> {
        let response = self.send(Method::GET, "/reverse_proxy/upstreams", None, None).await?;
        let unavailable = |error: reqwest::Error| {
            BackendError::Unavailable(format!("cannot count the proxy's requests: {}", error_chain(&error)))
        };
        let response = response.error_for_status().map_err(unavailable)?;
        Ok(gates::busy_upstreams(&response.json::<Value>().await.map_err(unavailable)?))
    }
}

/// Whether a program listens on a port at any address. The socket does not listen itself, so it keeps no program
/// from taking the port meanwhile.
fn is_taken(port: u16) -> bool {
    let bind = |address: IpAddr| {
        let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
        socket.set_reuseaddr(true)?;
        socket.bind((address, port).into())
    };
    let is_in_use = |address| bind(address).is_err_and(|error| error.kind() == std::io::ErrorKind::AddrInUse);
    is_in_use(Ipv4Addr::UNSPECIFIED.into()) || is_in_use(Ipv6Addr::UNSPECIFIED.into())
}

async fn check_response(response: Response) -> Result<(), BackendError> {
    let status = response.status();
    if status.is_success() {
        return Ok(());
    }
    let message = error_message(response).await;
    if status == StatusCode::PRECONDITION_FAILED {
        return Err(BackendError::Conflict(format!(
            "the proxy's routes have changed since they were read: {message}"
        )));
    }
    Err(BackendError::Rejected(format!("the proxy rejected the routes and keeps the old ones: {message}")))
}

/// Caddy's error message.
async fn error_message(response: Response) -> String {
    let status = response.status();
    let body = response.text().await.unwrap_or_default();
    let message =
        serde_json::from_str::<Value>(&body).ok().and_then(|body| body["error"].as_str().map(str::to_owned));
    message.unwrap_or_else(|| format!("status {status}"))
}

/// The innermost error, such as "connection refused".
fn root_cause(error: &dyn std::error::Error) -> String {
    let mut innermost = error;
    while let Some(reason) = innermost.source() {
        innermost = reason;
    }
    innermost.to_string()
}

/// An error with all its causes, since the outermost alone is not specific.
fn error_chain(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut next = error.source();
    while let Some(reason) = next {
        text = format!("{text}: {reason}");
        next = reason.source();
    }
    text
}
