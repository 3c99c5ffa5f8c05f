//! Lists and closes the connections of Hearth's proxy, whose own API can do neither.
//!
//! It borrows the sockets from the proxy's process with `pidfd_getfd`. Unlike `ss --kill`, that needs no kernel option,
//! works for UNIX sockets, and cannot touch another program's connections.

use std::net::SocketAddr;
use std::os::fd::OwnedFd;
use std::path::Path;
use std::{fs, io};

use hearth_backends::BackendError;
use hearth_backends::host::{ClientConnection, ProxyConnection};
use rustix::io::Errno;
use rustix::net::{self, Shutdown, SocketAddrAny, SocketAddrUnix, sockopt};
use rustix::process::{Pid, PidfdFlags, PidfdGetfdFlags, pidfd_getfd, pidfd_open};
use tokio::net::UnixStream;

use crate::base::blocking::run_blocking;

pub(super) async fn list(admin_socket: &Path) -> Result<Vec<ProxyConnection>, BackendError> {
    visit(admin_socket, Vec::new()).await
}

pub(super) async fn close(admin_socket: &Path, connections: &[ProxyConnection]) -> Result<(), BackendError> {
    visit(admin_socket, connections.to_vec()).await.map(drop)
}

/// Closes the connections in `closed`, and returns the others.
async fn visit(
    admin_socket: &Path,
    mut closed: Vec<ProxyConnection>,
) -> Result<Vec<ProxyConnection>, BackendError> {
    let unavailable = |error: io::Error| {
        BackendError::Unavailable(format!("cannot access the proxy's connections: {error}"))
    };
    let pid = find_process(admin_socket).await.map_err(unavailable)?;
    closed.sort();
    run_blocking(move || visit_sockets(pid, &closed).map_err(unavailable)).await
}

async fn find_process(admin_socket: &Path) -> io::Result<Pid> {
    let pid = UnixStream::connect(admin_socket).await?.peer_cred()?.pid();
    pid.and_then(Pid::from_raw).ok_or_else(|| io::Error::other("its process is in another PID namespace"))
}

fn visit_sockets(pid: Pid, closed: &[ProxyConnection]) -> io::Result<Vec<ProxyConnection>> {
    let process = pidfd_open(pid, PidfdFlags::empty())?;
    let directory = Path::new("/proc").join(pid.as_raw_nonzero().to_string());
    // The server can replace the admin socket with a link to that of another program.
    if fs::read_to_string(directory.join("comm"))?.trim_end() != "caddy" {
        return Err(io::Error::other("another program listens on its admin socket"));
    }
    let mut open = Vec::new();
    for entry in fs::read_dir(directory.join("fd"))? {
        let Ok(number) = entry?.file_name().to_string_lossy().parse() else { continue };
        let socket = match pidfd_getfd(&process, number, PidfdGetfdFlags::empty()) {
            // The proxy has just closed it.
            Err(Errno::BADF) => continue,
            socket => socket?,
        };
        match describe(&socket) {
            Some(connection) if closed.binary_search(&connection).is_ok() => abort(&socket, &connection)?,
            connection => open.extend(connection),
        }
    }
    open.sort();
    open.dedup();
    Ok(open)
}

/// `None` for files, listeners and connections that have ended.
fn describe(socket: &OwnedFd) -> Option<ProxyConnection> {
    let (local, peer) = (net::getsockname(socket).ok()?, net::getpeername(socket).ok()?);
    let Ok(own) = SocketAddr::try_from(local.clone()) else {
        return peer.and_then(file_name).or_else(|| file_name(local)).map(ProxyConnection::Socket);
    };
    let peer = SocketAddr::try_from(peer?).ok()?;
    let peer = SocketAddr::new(peer.ip().to_canonical(), peer.port());
    // Go sets this option only on listeners, and accepted sockets inherit it.
    Some(if sockopt::socket_reuseaddr(socket).ok()? {
        ProxyConnection::Client(ClientConnection { peer, port: own.port() })
    } else {
        ProxyConnection::Upstream(peer)
    })
}

fn file_name(address: SocketAddrAny) -> Option<String> {
    let address = SocketAddrUnix::try_from(address).ok()?;
    let path = String::from_utf8_lossy(address.path_bytes()?);
    path.rsplit('/').next().filter(|name| !name.is_empty()).map(str::to_owned)
}

/// TCP is reset, so that buffered data is dropped and a partial download doesn't look complete.
fn abort(socket: &OwnedFd, connection: &ProxyConnection) -> io::Result<()> {
    let result = match connection {
        ProxyConnection::Socket(_) => net::shutdown(socket, Shutdown::Both),
        ProxyConnection::Client(_) | ProxyConnection::Upstream(_) => net::connect_unspec(socket),
    };
    Ok(result?)
}
