//! Accepts connections and runs their requests.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use hearth_backends::BackendError;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::net::{UnixListener, UnixStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio_util::sync::CancellationToken;
use tower::ServiceExt;

use crate::peer::Peer;

/// For each socket. More than all controllers use together, and fewer than the agent has file descriptors.
const MAX_CONNECTIONS: u32 = 256;
/// How long a stopping agent waits for open requests. The next agent completes what is cut off.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(10);
const ACCEPT_RETRY: Duration = Duration::from_millis(100);

impl Peer {
    pub fn require_root(self) -> Result<(), BackendError> {
        let refusal = || BackendError::Rejected("only root at the machine may do this; use sudo".into());
        (self == Self::Root).then_some(()).ok_or_else(refusal)
    }
}

/// Serves until `stop`, then waits for open requests.
pub async fn serve(router: Router, listener: UnixListener, peer: Peer, stop: CancellationToken) {
    let slots = Arc::new(Semaphore::new(MAX_CONNECTIONS as usize));
    while let Some(accepted) = stop.run_until_cancelled(listener.accept()).await {
        match accepted {
            Ok((stream, _)) => {
                if let Ok(slot) = slots.clone().try_acquire_owned() {
                    tokio::spawn(serve_connection(router.clone(), stream, peer, Arc::new(slot)));
                }
            }
            Err(error) => {
                tracing::warn!(error = %error, "cannot accept a connection");
                tokio::time::sleep(ACCEPT_RETRY).await;
            }
        }
    }
    drop(listener);
    if tokio::time::timeout(DRAIN_TIMEOUT, slots.acquire_many(MAX_CONNECTIONS)).await.is_err() {
        tracing::warn!("stopping with open requests");
    }
}

async fn serve_connection(router: Router, stream: UnixStream, peer: Peer, slot: Arc<OwnedSemaphorePermit>) {
    let service = hyper::service::service_fn(move |mut request: hyper::Request<Incoming>| {
        request.extensions_mut().insert(peer);
        let (router, slot) = (router.clone(), slot.clone());
        // In a task of its own, a change is completed even if the caller disconnects.
        tokio::spawn(async move {
            let Ok(response) = router.oneshot(request).await;
            drop(slot);
            response
        })
    });
    let mut builder = http1::Builder::new();
    builder.timer(TokioTimer::new()).keep_alive(false);
    if let Err(error) = builder.serve_connection(TokioIo::new(stream), service).await {
        tracing::debug!(error = %error, "a connection ended early");
    }
}
