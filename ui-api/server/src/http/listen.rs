//! Accepts connections: TLS on this machine and optionally on the local network, a UNIX socket for root, and another one
//! for the proxy.

use std::net::{IpAddr, Ipv4Addr};
use std::path::{Path, PathBuf};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use axum::Router;
use axum::body::Body;
use hearth_engine::SystemClock;
use hyper::Request;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use rustls::ServerConfig;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream, UnixListener, UnixStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio_rustls::TlsAcceptor;
use tokio_util::sync::CancellationToken;
use tower::ServiceExt;

use crate::auth::browser::PlainHttp;
use crate::auth::limits::{Limits, Peer, Slot};
use crate::certificates::ServerCertificate;
use crate::http::middleware::outsiders::Outsiders;

mod write_timeout;

use write_timeout::WriteTimeout;

/// Connections per listener; further ones wait to be accepted.
const MAX_CONNECTIONS: u32 = 1024;
/// Limit for the TLS handshake, and for the head of a request.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
/// A connection is closed if its client reads nothing for this long: longer than network problems, and about as long as
/// users leave a followed log in a pager.
pub(super) const WRITE_TIMEOUT: Duration = Duration::from_secs(5 * 60);
/// How long a stopping server waits for requests in progress.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(10);
/// Delay after a failed accept, for example without free file descriptors.
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(200);
/// The longest path of a UNIX socket on Linux.
const MAX_SOCKET_PATH: usize = 107;

/// A bound address on which the server accepts connections.
pub(super) enum Listener {
    /// TCP with TLS.
    Network(TcpListener, Arc<ServerCertificate>),
    /// A UNIX socket, which reveals the uid of its peer.
    Socket(UnixListener),
    /// The UNIX socket of the proxy, which speaks for other machines. Its uid grants nothing.
    Proxy(UnixListener),
}

/// How every listener serves its connections.
#[derive(Clone)]
pub(super) struct ConnectionSettings {
    pub(super) router: Router,
    pub(super) limits: Limits,
    pub(super) outsiders: Outsiders,
    pub(super) write_timeout: Duration,
}

impl ConnectionSettings {
    /// Counts a connection until the slots are dropped. `None` if its address or the internet has too many.
    fn count_connection(&self, peer: Peer) -> Option<Vec<Slot>> {
        let mut slots = vec![self.limits.open_connection(peer)?];
        if matches!(peer, Peer::Network(address) if self.outsiders.is_outside(address)) {
            slots.push(self.limits.open_internet_connection()?);
        }
        Some(slots)
    }
}

/// Serves one listener until `closing` is cancelled, then waits for requests in progress.
pub(super) async fn serve(listener: Listener, settings: ConnectionSettings, closing: CancellationToken) {
    let acceptor = match listener {
        Listener::Network(listener, certificate) => {
            tokio::spawn(renew_certificate(certificate.clone(), closing.clone()));
            Acceptor::Network(listener, TlsAcceptor::from(Arc::new(tls(certificate))))
        }
        Listener::Socket(listener) => Acceptor::Socket(listener),
        Listener::Proxy(listener) => Acceptor::Proxy(listener),
    };
    // One limit per listener: an overloaded network listener must not lock out root on this machine.
    let connection_limit = Arc::new(Semaphore::new(MAX_CONNECTIONS as usize));
    loop {
        let accepted = tokio::select! {
            () = closing.cancelled() => break,
            accepted = accept(&acceptor, &connection_limit) => accepted,
        };
        match accepted {
            Ok((stream, permit)) => {
                let Some(slots) = settings.count_connection(stream.peer()) else {
                    tracing::debug!(peer = ?stream.peer(), "closed a connection, because its address or network has too many");
                    continue;
                };
                let (settings, closing) = (settings.clone(), closing.clone());
                let connection = Connection { settings, closing, counted: (permit, slots) };
                tokio::spawn(connection.serve_stream(stream));
            }
            Err(error) => {
                tracing::warn!(error = %error, "cannot accept a connection");
                tokio::time::sleep(ACCEPT_RETRY_DELAY).await;
            }
        }
    }
    drop(acceptor);
    // All permits are free again when the last connection has ended.
    let ended = connection_limit.acquire_many(MAX_CONNECTIONS);
    if tokio::time::timeout(SHUTDOWN_GRACE, ended).await.is_err() {
        tracing::warn!("the server stopped while some requests were in progress");
    }
}

enum Acceptor {
    Network(TcpListener, TlsAcceptor),
    Socket(UnixListener),
    Proxy(UnixListener),
}

enum Stream {
    Network(TcpStream, TlsAcceptor, Peer),
    Socket(UnixStream, Peer),
    Proxy(UnixStream),
}

impl Stream {
    fn peer(&self) -> Peer {
        match self {
            Self::Network(_, _, peer) | Self::Socket(_, peer) => *peer,
            Self::Proxy(_) => PROXY_PEER,
        }
    }
}

async fn accept(
    acceptor: &Acceptor,
    connection_limit: &Arc<Semaphore>,
) -> std::io::Result<(Stream, OwnedSemaphorePermit)> {
    let permit = connection_limit.clone().acquire_owned().await.map_err(std::io::Error::other)?;
    let stream = match acceptor {
        Acceptor::Network(listener, acceptor) => {
            let (stream, address) = listener.accept().await?;
            Stream::Network(stream, acceptor.clone(), Peer::Network(address.ip()))
        }
        Acceptor::Socket(listener) => {
            let (stream, _) = listener.accept().await?;
            let peer = Peer::Socket(stream.peer_cred()?.uid());
            Stream::Socket(stream, peer)
        }
        Acceptor::Proxy(listener) => Stream::Proxy(listener.accept().await?.0),
    };
    Ok((stream, permit))
}

struct Connection {
    settings: ConnectionSettings,
    closing: CancellationToken,
    counted: (OwnedSemaphorePermit, Vec<Slot>),
}

impl Connection {
    async fn serve_stream(self, stream: Stream) {
        let write_timeout = self.settings.write_timeout;
        match stream {
            Stream::Socket(stream, peer) => {
                self.serve(WriteTimeout::new(write_timeout, stream), move |_| peer).await;
            }
            Stream::Proxy(stream) => {
                self.serve(WriteTimeout::new(write_timeout, stream), proxied_peer).await;
            }
            Stream::Network(stream, acceptor, peer) => {
                // Watches send small lines that must arrive at once.
                let _ = stream.set_nodelay(true);
                // Below TLS, where each write shows whether the client still reads.
                let stream = WriteTimeout::new(write_timeout, stream);
                match tokio::time::timeout(HANDSHAKE_TIMEOUT, acceptor.accept(stream)).await {
                    Ok(Ok(stream)) => self.serve(stream, move |_| peer).await,
                    _ => tracing::debug!(
                        "a TLS handshake failed; the client may not trust this server's certificate authority"
                    ),
                }
            }
        }
    }

    async fn serve(
        self,
        stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
        peer_of: impl Fn(&mut Request<Incoming>) -> Peer + Clone + Send + 'static,
    ) {
        let Self { settings, closing, counted } = self;
        let router = settings.router.map_request(move |mut request: Request<Incoming>| {
            let peer = peer_of(&mut request);
            request.extensions_mut().insert(peer);
            request.map(Body::new)
        });
        let connection = http1::Builder::new()
            .timer(TokioTimer::new())
            .header_read_timeout(HANDSHAKE_TIMEOUT)
            .serve_connection(TokioIo::new(stream), TowerToHyperService::new(router))
            .with_upgrades();
        let mut connection = pin!(connection);
        let ended = tokio::select! { biased;
            () = closing.cancelled() => {
                connection.as_mut().graceful_shutdown();
                connection.await
            }
            ended = connection.as_mut() => ended,
        };
        if let Err(error) = ended {
            tracing::debug!(error = %error, "a connection failed");
        }
        drop(counted);
    }
}

/// An extension of requests that the proxy has sent for a visitor.
#[derive(Clone, Copy)]
pub(super) struct Proxied;

/// The proxy itself, for connections that it keeps open for several visitors.
const PROXY_PEER: Peer = Peer::Network(IpAddr::V4(Ipv4Addr::LOCALHOST));

/// The visitor for whom the proxy sent a request. Caddy replaces these headers if visitors send them.
fn proxied_peer(request: &mut Request<Incoming>) -> Peer {
    let header = |name: &str| request.headers().get(name)?.to_str().ok();
    let is_plain = header("x-forwarded-proto") != Some("https");
    // A trusted proxy may have reported something that is no address, and that visitor is not at home.
    let parse = |addresses: &str| {
        let last = addresses.rsplit(',').next().unwrap_or_default();
        last.trim().parse().unwrap_or(IpAddr::V4(Ipv4Addr::UNSPECIFIED))
    };
    let visitor = header("x-forwarded-for").map(parse);
    if is_plain {
        request.extensions_mut().insert(PlainHttp);
    }
    let Some(visitor) = visitor else { return PROXY_PEER };
    request.extensions_mut().insert(Proxied);
    Peer::Network(visitor)
}

fn tls(certificate: Arc<ServerCertificate>) -> ServerConfig {
    let provider = hearth_http::crypto_provider();
    let builder = ServerConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
    let builder = builder.expect("ring offers what the safe protocol versions need");
    let mut config = builder.with_no_client_auth().with_cert_resolver(certificate);
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    config
}

/// Uses the wall clock, not the store's: clients check the certificate by their own clocks.
async fn renew_certificate(certificate: Arc<ServerCertificate>, closing: CancellationToken) {
    closing.run_until_cancelled(certificate.keep_renewed(&SystemClock::start())).await;
}

/// Opens a socket with this mode, and replaces one that a crash left.
///
/// # Errors
/// If it cannot be created, or its path is too long.
pub(super) fn open_socket(path: &Path, mode: u32) -> anyhow::Result<Socket> {
    use std::os::unix::fs::PermissionsExt;
    let context = || format!("creating the socket {}", path.display());
    anyhow::ensure!(
        path.as_os_str().len() <= MAX_SOCKET_PATH,
        "the path {} is too long for a socket ({MAX_SOCKET_PATH} bytes at most)",
        path.display()
    );
    // Renamed into place once its permissions are set, so that no other user can ever connect.
    let temporary = path.with_extension("new");
    match std::fs::remove_file(&temporary) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            return Err(error).with_context(context);
        }
        _ => {}
    }
    let bind = || match UnixListener::bind(&temporary) {
        // On a disk without free inodes, that of the last socket will do.
        Err(error)
            if error.kind() == std::io::ErrorKind::StorageFull && std::fs::remove_file(path).is_ok() =>
        {
            UnixListener::bind(&temporary)
        }
        bound => bound,
    };
    let listener = hearth_engine::reserve::retry(path, bind).with_context(context)?;
    std::fs::set_permissions(&temporary, std::fs::Permissions::from_mode(mode)).with_context(context)?;
    std::fs::rename(&temporary, path).with_context(context)?;
    Ok(Socket { listener, path: path.to_owned() })
}

pub(super) struct Socket {
    pub(super) listener: UnixListener,
    pub(super) path: PathBuf,
}
