//! A dropped pull is also aborted in Docker, which closes its connection to the registry.
//!
//! Docker 20.10 notices this only while it receives data, so the registry keeps sending.

use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use hearth_backends::Images;
use hearth_backends::images::PullProgress;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

use super::with_docker;

const MANIFEST: &str = "application/vnd.docker.distribution.manifest.v2+json";
const TLS_HANDSHAKE: u8 = 0x16;
const CONFIG_DIGEST: &str = "9f69d3c7b96340d70f405d54a189e295e756f0c049c515e07beacf3b341dfdb1";

/// Requests to a registry that sends an image very slowly.
#[derive(Default)]
struct RegistryState {
    started: AtomicU32,
    aborted: AtomicU32,
    /// It sends the beginning of the layer, and then nothing.
    is_stuck: bool,
}

async fn serve(stream: TcpStream, state: Arc<RegistryState>) -> std::io::Result<()> {
    let mut stream = BufReader::new(stream);
    // containerd tries TLS first, and goes on without it only after an answer in plain HTTP.
    if stream.fill_buf().await?.first() == Some(&TLS_HANDSHAKE) {
        return stream.write_all(b"HTTP/1.1 400 Bad Request\r\n\r\n").await;
    }
    loop {
        let mut line = String::new();
        if stream.read_line(&mut line).await? == 0 {
            return Ok(());
        }
        let request = line;
        loop {
            let mut header = String::new();
            stream.read_line(&mut header).await?;
            if header.trim().is_empty() {
                break;
            }
        }
        let body = if request.contains("/manifests/") {
            manifest(state.is_stuck)
        } else if request.contains(CONFIG_DIGEST) {
            config()
        } else if request.contains("/blobs/") {
            state.started.fetch_add(1, Ordering::SeqCst);
            stream.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 1000000000\r\n\r\n").await?;
            if state.is_stuck {
                stream.write_all(&vec![0; 2 << 20]).await?;
                std::future::pending::<()>().await;
            }
            // Until Docker closes the connection; the whole image would take hours.
            while stream.write_all(&[0; 4096]).await.is_ok() {
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
            state.aborted.fetch_add(1, Ordering::SeqCst);
            return Ok(());
        } else {
            "{}".to_owned()
        };
        let head =
            format!("HTTP/1.1 200 OK\r\nContent-Type: {MANIFEST}\r\nContent-Length: {}\r\n\r\n", body.len());
        let body = if request.starts_with("HEAD") { "" } else { &body };
        stream.write_all(format!("{head}{body}").as_bytes()).await?;
    }
}

/// The configuration of an image with one layer. Its digest is [`CONFIG_DIGEST`].
fn config() -> String {
    let layer = "b".repeat(64);
    format!(
        r#"{{"architecture":"amd64","os":"linux","config":{{}},"rootfs":{{"type":"layers","diff_ids":["sha256:{layer}"]}}}}"#
    )
}

/// Docker downloads a layer only once at a time, so each kind of registry has its own.
fn manifest(is_stuck: bool) -> String {
    let layer = if is_stuck { "c" } else { "b" }.repeat(64);
    let entry = |kind: &str, size: usize, digest: &str| {
        format!(r#"{{"mediaType":"application/vnd.docker.{kind}","size":{size},"digest":"sha256:{digest}"}}"#)
    };
    let config = entry("container.image.v1+json", config().len(), CONFIG_DIGEST);
    let layer = entry("image.rootfs.diff.tar.gzip", 1_000_000_000, &layer);
    format!(r#"{{"schemaVersion":2,"mediaType":"{MANIFEST}","config":{config},"layers":[{layer}]}}"#)
}

async fn wait_until(what: &str, condition: impl Fn() -> bool) {
    for _ in 0..300 {
        if condition() {
            return;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    panic!("timed out after 15 s waiting until {what}");
}

/// Returns the reference of its image.
async fn start_registry(state: Arc<RegistryState>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let reference = format!("127.0.0.1:{}/slow:1", listener.local_addr().unwrap().port());
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(serve(stream, Arc::clone(&state)));
        }
    });
    reference
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn dropped_pull_is_aborted_by_docker() {
    with_docker(async |fixture, _| {
        let state = Arc::<RegistryState>::default();
        let reference = start_registry(Arc::clone(&state)).await;
        let docker = fixture.docker().clone();
        let pull = tokio::spawn(async move { docker.pull(&reference, None, &|_| {}).await });
        wait_until("Docker requests the image", || state.started.load(Ordering::SeqCst) > 0).await;
        assert_eq!(state.aborted.load(Ordering::SeqCst), 0);
        pull.abort();
        wait_until("Docker closes the connection", || {
            state.aborted.load(Ordering::SeqCst) == state.started.load(Ordering::SeqCst)
        })
        .await;
    })
    .await;
}

/// The engine cancels a pull that reports no progress.
#[tokio::test]
#[ignore = "needs the real machine"]
async fn stuck_pull_reports_no_progress() {
    with_docker(async |fixture, _| {
        let state = Arc::new(RegistryState { is_stuck: true, ..RegistryState::default() });
        let reference = start_registry(Arc::clone(&state)).await;
        let (reports, last) = (AtomicU32::new(0), Mutex::new(PullProgress::default()));
        let report = |progress| {
            reports.fetch_add(1, Ordering::SeqCst);
            *last.lock().unwrap() = progress;
        };
        let becomes_silent = async {
            wait_until("Docker requests the image", || state.started.load(Ordering::SeqCst) > 0).await;
            for _ in 0..15 {
                let before = reports.load(Ordering::SeqCst);
                tokio::time::sleep(Duration::from_secs(1)).await;
                if reports.load(Ordering::SeqCst) == before {
                    return true;
                }
            }
            false
        };
        tokio::select! {
            result = fixture.docker().pull(&reference, None, &report) => panic!("the pull ended: {result:?}"),
            is_silent = becomes_silent => assert!(is_silent, "the pull keeps reporting progress"),
        }
        let last = last.into_inner().unwrap();
        assert!(last.done_bytes > 0 && last.total_bytes >= 1_000_000_000, "{last:?}");
    })
    .await;
}
