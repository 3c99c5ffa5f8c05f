//! [`Docker`] and the timeouts of its calls.

use std::fmt;
use std::future::Future;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use bollard::errors::Error;
use futures::channel::oneshot;
use futures::future::{Either, select};
use futures::{Stream, StreamExt};
use hearth_backends::BackendError;
use hearth_backends::containers::remapping::Remapping;

use crate::checks::Checks;
use crate::error::Call;
use crate::host_routes;
use crate::image_cache::ImageCache;
use crate::registry::PlatformDigests;
use crate::remapping::KnownRoot;
use crate::transport::Transport;

/// For calls that read. Docker responds in milliseconds, but on a machine that is swapping it takes seconds.
pub(crate) const READ_TIMEOUT: Duration = Duration::from_secs(15);

/// For calls that change something. Creating a container copies the image's files into declared volumes, and removing one
/// deletes its layer, both at the speed of the disk.
pub(crate) const WRITE_TIMEOUT: Duration = Duration::from_secs(90);

/// Disables bollard's own timeout for the start of a response. A pull responds only after its registry has, and all other
/// calls use the timeouts above.
const UNLIMITED_SECONDS: u64 = 30 * 24 * 3600;

/// Docker on this machine. Clones share the negotiated API version and the image cache.
#[derive(Clone)]
pub struct Docker {
    pub(crate) api: bollard::Docker,
    pub(crate) transport: Transport,
    pub(crate) image_cache: Arc<ImageCache>,
    pub(crate) platform_digests: Arc<PlatformDigests>,
    /// Counts the advances of all pulls, so that one in Docker's queue can tell that the queue is moving.
    pub(crate) pull_advances: Arc<AtomicU64>,
    pub(crate) host_routes: host_routes::Source,
    pub(crate) checks: Arc<Checks>,
    pub(crate) swarm_token: Arc<std::sync::Mutex<Option<String>>>,
    pub(crate) known_root: Arc<tokio::sync::Mutex<Option<KnownRoot>>>,
    pub(crate) remapping: Option<Arc<dyn Remapping>>,
    pub(crate) has_host_processes: bool,
}

impl Docker {
    /// Creates a client for `address`: `unix:///var/run/docker.sock` or a plain path.
    ///
    /// It does not connect yet, so Docker need not be running.
    ///
    /// # Errors
    /// [`BackendError::Rejected`] for an address that is not a UNIX socket.
    pub fn connect(address: &str) -> Result<Self, BackendError> {
        let path = address.strip_prefix("unix://").unwrap_or(address);
        if !path.starts_with('/') {
            let problem = format!(
                "Docker's address {address:?} must be a UNIX socket, such as unix:///var/run/docker.sock"
            );
            return Err(BackendError::Rejected(problem));
        }
        let transport = Transport::new(PathBuf::from(path));
        Ok(Self {
            api: api_over(&transport, None)?,
            transport,
            image_cache: Arc::default(),
            platform_digests: Arc::default(),
            pull_advances: Arc::default(),
            checks: Arc::default(),
            swarm_token: Arc::default(),
            known_root: Arc::default(),
            remapping: None,
            has_host_processes: false,
            host_routes: Arc::new(|| Box::pin(async { host_routes::read() })),
        })
    }

    /// For a process in a container, which does not see the routes of the host.
    pub fn with_host_routes(self, host_routes: host_routes::Source) -> Self {
        Self { host_routes, ..self }
    }

    /// For a process on the host: its containers also work on a Docker with `userns-remap`.
    pub fn with_remapping(self, remapping: Arc<dyn Remapping>) -> Self {
        Self { remapping: Some(remapping), ..self }
    }

    /// For a process on the host: each stop begins with [`Docker::prepare_stop`].
    pub fn with_host_processes(self) -> Self {
        Self { has_host_processes: true, ..self }
    }

    /// Executes a call that reads, within [`READ_TIMEOUT`].
    pub(crate) async fn read<T>(
        &self,
        call: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, BackendError> {
        within(READ_TIMEOUT, Call::Read, call).await
    }

    /// Executes a call that changes something, within `limit`.
    pub(crate) async fn write<T>(
        &self,
        limit: Duration,
        call: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, BackendError> {
        within(limit, Call::Write, call).await
    }

    /// Opens an endless stream and returns once Docker has accepted the request, with the first item if there is one.
    ///
    /// `open` must create the stream with the given API client, which reports the accepted request. With bollard alone, the
    /// start of a response cannot be observed.
    pub(crate) async fn open<T, S>(
        &self,
        open: impl FnOnce(&bollard::Docker) -> S,
    ) -> Result<(Option<Result<T, Error>>, S), BackendError>
    where
        S: Stream<Item = Result<T, Error>> + Unpin,
    {
        let (accepted, accepted_signal) = oneshot::channel();
        let api = api_over(&self.transport, Some(accepted))?;
        let mut stream = open(&api);
        let started = async {
            match select(accepted_signal, stream.next()).await {
                Either::Left((Ok(()), _)) => Ok(None),
                // The first item arrived together with the response's head, or the request was rejected.
                Either::Left((Err(_), next)) => next.await.transpose(),
                Either::Right((item, _)) => item.transpose(),
            }
        };
        let first = within(READ_TIMEOUT, Call::Read, started).await?;
        Ok((first.map(Ok), stream))
    }
}

impl fmt::Debug for Docker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Docker").field("socket", &self.transport.socket()).finish_non_exhaustive()
    }
}

fn api_over(
    transport: &Transport,
    accepted: Option<oneshot::Sender<()>>,
) -> Result<bollard::Docker, BackendError> {
    let transport = transport.clone().notify_accepted(accepted);
    bollard::Docker::connect_with_custom_transport(
        move |request| transport.clone().send(request),
        Some("http://docker"),
        UNLIMITED_SECONDS,
        bollard::API_DEFAULT_VERSION,
    )
    .map_err(|error| Call::Read.backend_error(error))
}

async fn within<T>(
    limit: Duration,
    call: Call,
    response: impl Future<Output = Result<T, Error>>,
) -> Result<T, BackendError> {
    match hearth_patience::timeout(limit, response).await {
        Some(result) => result.map_err(|error| call.backend_error(error)),
        None => Err(BackendError::Unavailable(format!(
            "Docker timed out: it did not respond within {} seconds",
            limit.as_secs()
        ))),
    }
}
