//! Answers visitors at home with the page of an outage. It runs as root, so it reads nothing but the head of one request
//! on each connection, and its answers are fixed.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use axum::body::Body;
use axum::http::{HeaderMap, Request, Response, StatusCode, header};
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use hearth_agent_client::outages::Cause;
use hearth_backends::proxy::RELAY_HEADER;
use hearth_kinds::HomeNetwork;
use hearth_kinds::home_network::forwarded::{FORWARDED_FOR, OTHER_HEADERS, parse_addresses};
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper_util::rt::TokioIo;
use socket2::{Domain, Socket, Type};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, UnixListener};
use tokio::time::{sleep, timeout};

use super::{POLL_INTERVAL, page};
use crate::config::proxy_data;
use crate::recovery::BorrowedSocket;
use crate::{Config, probe};

/// For each of the two sockets. Further connections wait in the kernel.
const MAX_CONNECTIONS: usize = 16;
const BACKLOG: i32 = 64;
/// At an address by number, a browser sends the cookies of all apps.
const MAX_HEAD_BYTES: usize = 32 << 10;
const CONNECTION_TIME: Duration = Duration::from_secs(5);
/// Names the cause to an open dashboard, and to the page's own script.
const CAUSE_HEADER: &str = "hearth-outage";

pub(super) struct Responder {
    pub(super) cause: Cause,
    pub(super) home: HomeNetwork,
}

/// Where the address of a visitor comes from.
#[derive(Clone, Copy)]
enum Origin {
    /// The connection, which was found to come from the home.
    Home,
    /// A proxy that reports it in a header.
    Proxy,
}

impl Responder {
    /// Returns when the server has taken its socket back. Dropping the future closes all sockets and connections.
    pub(super) async fn serve(&self, config: &Config) {
        let port = async {
            if let Some(listener) = take_port(config, self.cause).await {
                self.serve_port(listener).await;
            }
            std::future::pending::<()>().await;
        };
        // Its directory is absent until the server has run once.
        let Ok((listener, socket)) = BorrowedSocket::bind(&proxy_data(&config.data_dir)) else {
            // On a full disk, the server may return with only this socket.
            let behind_proxy = proxy_data(&config.data_dir).join("run/api.sock");
            let server = async {
                while !probe::is_listening(&behind_proxy).await {
                    sleep(POLL_INTERVAL).await;
                }
            };
            tokio::select! {
                () = port => {}
                () = server => {}
            }
            return;
        };
        tokio::select! {
            () = port => {}
            () = self.serve_proxy(listener) => {}
            () = socket.replaced() => {}
        }
    }

    pub(super) async fn serve_port(&self, listener: TcpListener) {
        let mut open = FuturesUnordered::new();
        loop {
            tokio::select! {
                Some(()) = open.next() => {}
                accepted = listener.accept(), if open.len() < MAX_CONNECTIONS => match accepted {
                    Ok((stream, peer)) => {
                        if let Some(origin) = self.admit(peer.ip().to_canonical()) {
                            open.push(self.answer(stream, origin));
                        }
                    }
                    Err(_) => sleep(POLL_INTERVAL).await,
                },
            }
        }
    }

    async fn serve_proxy(&self, listener: UnixListener) {
        let mut open = FuturesUnordered::new();
        loop {
            tokio::select! {
                Some(()) = open.next() => {}
                accepted = listener.accept(), if open.len() < MAX_CONNECTIONS => match accepted {
                    Ok((stream, _)) => open.push(self.answer(stream, Origin::Proxy)),
                    Err(_) => sleep(POLL_INTERVAL).await,
                },
            }
        }
    }

    /// Nothing is read from a stranger.
    fn admit(&self, peer: IpAddr) -> Option<Origin> {
        if self.home.spec.trusted_networks().iter().any(|network| network.contains(&peer)) {
            return Some(Origin::Proxy);
        }
        self.home.is_at_home(peer).then_some(Origin::Home)
    }

    async fn answer<S: AsyncRead + AsyncWrite + Unpin>(&self, stream: S, origin: Origin) {
        let service = hyper::service::service_fn(|request: Request<Incoming>| {
            std::future::ready(self.respond(request.headers(), origin))
        });
        let mut builder = http1::Builder::new();
        builder.keep_alive(false).max_buf_size(MAX_HEAD_BYTES);
        // A visitor who is slow, sends nonsense or is refused needs no log entry.
        let _ = timeout(CONNECTION_TIME, builder.serve_connection(TokioIo::new(stream), service)).await;
    }

    /// An error closes the connection, so that a proxy shows strangers its own page. The proxy also asks who may use an
    /// app, so the status is never a success.
    fn respond(&self, headers: &HeaderMap, origin: Origin) -> io::Result<Response<Body>> {
        let is_at_home = match origin {
            Origin::Home => list_reported(headers).into_iter().all(|visitor| self.home.is_at_home(visitor)),
            Origin::Proxy => find_visitor(headers).is_some_and(|visitor| self.home.is_at_home(visitor)),
        };
        if !is_at_home || headers.contains_key(RELAY_HEADER) {
            return Err(io::ErrorKind::PermissionDenied.into());
        }
        let accepted = headers.get(header::ACCEPT).and_then(|value| value.to_str().ok());
        // Other clients get what the proxy gives them, since they would show the HTML as the error's message.
        let (status, body) = if accepted.is_some_and(|types| types.contains("text/html")) {
            (StatusCode::SERVICE_UNAVAILABLE, Body::from(page::render(self.cause)))
        } else {
            (StatusCode::BAD_GATEWAY, Body::empty())
        };
        Response::builder()
            .status(status)
            .header(header::CONTENT_TYPE, "text/html; charset=utf-8")
            .header(header::CACHE_CONTROL, "no-store")
            .header(CAUSE_HEADER, format!("{:?}", self.cause))
            .body(body)
            .map_err(io::Error::other)
    }
}

/// The addresses that an undeclared proxy has reported.
fn list_reported(headers: &HeaderMap) -> Vec<IpAddr> {
    let values = [FORWARDED_FOR].into_iter().chain(OTHER_HEADERS).flat_map(|name| headers.get_all(name));
    parse_addresses(&Vec::from_iter(values.map(|it| String::from_utf8_lossy(it.as_bytes()))).join(","))
}

/// Only the last address is written by the proxy.
fn find_visitor(headers: &HeaderMap) -> Option<IpAddr> {
    let last = headers.get_all("x-forwarded-for").iter().next_back()?;
    last.to_str().ok()?.rsplit(',').next()?.trim().parse().ok()
}

/// A program that has the port keeps it, and must get it back after a restart. So there is only one attempt, after Hearth's
/// proxy has ended with Docker.
pub(super) async fn take_port(config: &Config, cause: Cause) -> Option<TcpListener> {
    let admin_socket = crate::config::proxy_admin_socket(&config.data_dir);
    while cause == Cause::DockerStopped && probe::is_listening(&admin_socket).await {
        sleep(POLL_INTERVAL).await;
    }
    bind(config.edge_http_port).ok()
}

/// Fails if anybody listens on the port, but lets Caddy listen beside it afterwards: Caddy sets `SO_REUSEPORT` too.
pub(super) fn bind(port: u16) -> io::Result<TcpListener> {
    let (socket, address): (Socket, SocketAddr) = match Socket::new(Domain::IPV6, Type::STREAM, None) {
        Ok(socket) => {
            socket.set_only_v6(false)?;
            (socket, (Ipv6Addr::UNSPECIFIED, port).into())
        }
        Err(_) => (Socket::new(Domain::IPV4, Type::STREAM, None)?, (Ipv4Addr::UNSPECIFIED, port).into()),
    };
    socket.set_reuse_address(true)?;
    socket.bind(&address.into())?;
    socket.set_reuse_port(true)?;
    socket.listen(BACKLOG)?;
    socket.set_nonblocking(true)?;
    TcpListener::from_std(socket.into())
}
