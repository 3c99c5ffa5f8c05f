//! Asks an HTTP server on a UNIX socket whether it is alive.

use std::path::Path;
use std::time::Duration;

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
    tokio::time::timeout(TIMEOUT, exchange).await.ok()?
}
