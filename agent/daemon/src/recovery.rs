//! The page that the household sees at `hearth.local` after the agent has failed repeatedly, or while its disk is missing.
//!
//! It needs neither a store nor Docker. If the proxy holds the HTTP port, the page takes the server's place behind it.
//! Anybody on the network can read it, so it shows no logs and has no buttons.

use std::fs::{self, Permissions};
use std::io;
use std::net::Ipv4Addr;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::time::Duration;

use axum::Router;
use axum::http::{StatusCode, header};
use axum::response::Html;
use hearth_backends::Names;
use hearth_backends::notice::CHOOSE_LANGUAGE;
use hearth_engine::store::DiskSpace;
use hearth_linux::storage::data_disk::DataDisks;
use tokio::net::{TcpListener, UnixListener};
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::sleep;

use crate::config::proxy_data;

/// After this, the init starts the agent again. The page names this time.
const DURATION: Duration = Duration::from_secs(300);
const RETRY_INTERVAL: Duration = Duration::from_secs(2);
const HOST: &str = "hearth.local";

/// Serves the page for some minutes, or until SIGTERM.
pub async fn serve(data_dir: &Path, http_port: u16) -> io::Result<()> {
    let (mut terminated, proxy_data) = (signal(SignalKind::terminate())?, proxy_data(data_dir));
    tokio::select! {
        _ = terminated.recv() => {}
        () = sleep(DURATION) => {}
        () = keep_name() => {}
        () = keep_port(http_port, data_dir) => {}
        () = keep_socket(&proxy_data, data_dir) => {}
    }
    Ok(())
}

/// The proxy also asks on this socket who may use an app, so the status must never be a success.
fn router(data_dir: &Path) -> Router {
    let data_dir = data_dir.to_owned();
    Router::new().fallback(move || async move {
        (StatusCode::SERVICE_UNAVAILABLE, [(header::CACHE_CONTROL, "no-store")], Html(page(&data_dir)))
    })
}

/// The advice depends on the disk: turning the machine off and on makes a full one worse.
fn page(data_dir: &Path) -> String {
    let advice = if DataDisks::default().find_missing(data_dir).is_some() {
        [include_str!("recovery/disk-missing.html"), include_str!("recovery/translations/disk-missing.html")]
    } else if DiskSpace::of(data_dir).is_ok_and(|space| space.is_low()) {
        [include_str!("recovery/disk-full.html"), include_str!("recovery/translations/disk-full.html")]
    } else {
        [include_str!("recovery/unknown.html"), include_str!("recovery/translations/unknown.html")]
    };
    include_str!("recovery/page.html").replace("<!-- advice -->", &(advice.concat() + CHOOSE_LANGUAGE))
}

/// Avahi withdrew the name when the agent ended.
async fn keep_name() {
    let avahi = hearth_avahi::Avahi::new(None);
    loop {
        if avahi.read().await.is_ok_and(|observed| !observed.names.contains_key(HOST)) {
            // Meanwhile the machine's address leads to the page.
            let _ = avahi.publish(&[HOST.into()]).await;
        }
        sleep(RETRY_INTERVAL).await;
    }
}

async fn keep_port(port: u16, data_dir: &Path) {
    loop {
        if let Ok(listener) = TcpListener::bind((Ipv4Addr::UNSPECIFIED, port)).await {
            let _ = axum::serve(listener, router(data_dir)).await;
        }
        sleep(RETRY_INTERVAL).await;
    }
}

async fn keep_socket(proxy_data: &Path, data_dir: &Path) {
    loop {
        if let Ok((listener, socket)) = BorrowedSocket::bind(proxy_data) {
            tokio::select! {
                _ = axum::serve(listener, router(data_dir)).into_future() => {}
                () = socket.replaced() => {}
            }
        }
        sleep(RETRY_INTERVAL).await;
    }
}

/// The socket on which the proxy expects the server. The server creates its own again once this one is closed.
pub(crate) struct BorrowedSocket {
    path: PathBuf,
    inode: u64,
}

impl BorrowedSocket {
    pub(crate) fn bind(proxy_data: &Path) -> io::Result<(UnixListener, Self)> {
        // The mode is set in root's directory, where the server cannot put a link in the socket's place.
        let (staged, path) = (proxy_data.join("page.sock"), proxy_data.join("run/api.sock"));
        let _ = fs::remove_file(&staged);
        let listener = UnixListener::bind(&staged)?;
        fs::set_permissions(&staged, Permissions::from_mode(0o666))?;
        let inode = staged.metadata()?.ino();
        fs::rename(&staged, &path).inspect_err(|_| drop(fs::remove_file(&staged)))?;
        Ok((listener, Self { path, inode }))
    }

    pub(crate) async fn replaced(&self) {
        while self.path.symlink_metadata().is_ok_and(|found| found.ino() == self.inode) {
            sleep(RETRY_INTERVAL).await;
        }
    }
}

#[cfg(test)]
mod tests {
    #[tokio::test]
    async fn answers_on_the_socket_of_a_running_server() {
        let folder = tempfile::tempdir().unwrap();
        let socket = folder.path().join("run/api.sock");
        std::fs::create_dir(folder.path().join("run")).unwrap();
        let _server = tokio::net::UnixListener::bind(&socket).unwrap();
        let answered = async { while crate::probe::status(&socket, "/apps").await != Some(503) {} };
        tokio::select! { biased;
            () = super::keep_socket(folder.path(), folder.path()) => {}
            () = answered => {}
        }
    }
}
