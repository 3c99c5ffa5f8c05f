//! Asks an HTTP server on a UNIX socket whether it is alive.

use std::fs::File;
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::fs::FileTypeExt;
use std::path::Path;
use std::time::Duration;

use rustix::fs::{Mode, OFlags};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;

const TIMEOUT: Duration = Duration::from_secs(3);

/// The status code for a GET. Nothing more is read, so the peer need not be trusted.
pub(crate) async fn status(socket: &Path, path: &str) -> Option<u16> {
    let exchange = async {
        let mut stream = UnixStream::connect(socket).await.ok()?;
        let request = format!("GET {path} HTTP/1.1\r\nHost: hearth\r\nConnection: close\r\n\r\n");
        stream.write_all(request.as_bytes()).await.ok()?;
        let mut start = [0; "HTTP/1.1 200".len()];
        stream.read_exact(&mut start).await.ok()?;
        str::from_utf8(&start).ok()?.strip_prefix("HTTP/1.1 ")?.parse().ok()
    };
    hearth_patience::timeout(TIMEOUT, exchange).await?
}

/// Like [`status`], for a socket that the server could replace with a link to any other one of the machine.
pub(crate) async fn status_without_link(socket: &Path, path: &str) -> Option<u16> {
    let file = open_without_link(socket)?;
    status(Path::new(&format!("/proc/self/fd/{}", file.as_raw_fd())), path).await
}

/// Like [`status_without_link`], if the server could also replace the socket's directory with a link.
pub(crate) async fn status_in_directory(directory: &Path, name: &str, path: &str) -> Option<u16> {
    let flags = OFlags::PATH | OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
    let directory = rustix::fs::open(directory, flags, Mode::empty()).ok()?;
    let socket = format!("/proc/self/fd/{}/{name}", directory.as_raw_fd());
    status_without_link(Path::new(&socket), path).await
}

/// Whether a process has this socket, even if it is too busy to answer. No link is followed, and nothing is sent.
pub(crate) async fn is_listening(socket: &Path) -> bool {
    let Some(file) = open_without_link(socket) else { return false };
    let path = format!("/proc/self/fd/{}", file.as_raw_fd());
    !UnixStream::connect(path).await.is_err_and(|error| is_absent(&error))
}

/// Whether a failed connection shows that nobody listens.
pub(crate) fn is_absent(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused)
}

fn open_without_link(socket: &Path) -> Option<File> {
    let flags = OFlags::PATH | OFlags::NOFOLLOW | OFlags::CLOEXEC;
    let file = File::from(rustix::fs::open(socket, flags, Mode::empty()).ok()?);
    file.metadata().is_ok_and(|found| found.file_type().is_socket()).then_some(file)
}
