//! The agent of a relay: a rented machine that lends a home its public address (see `docs/network/relay.md`).
//!
//! It has no store, no server and no port of its own. It keeps the code with which it has joined in a file, and the
//! kernel as that code says. The kernel goes on forwarding while the agent is stopped or upgraded.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use axum::extract::State;
use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Json, Router};
use hearth_agent_client::HEALTH_PATH;
use hearth_agent_client::joining::{JOIN_PATH, LEAVE_PATH};
use hearth_backends::BackendError;
use hearth_engine::private_file;
use hearth_kinds::remote_access::relay_code::RelayCode;
use hearth_linux::network::relay_host::RelayHost;
use hearth_meta::Timestamp;
use hearth_trees::error::if_exists;
use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;

use crate::disk::DataDisks;
use crate::peer::Peer;
use crate::reply::Reply;
use crate::systemd::Notifier;
use crate::{Config, api, socket, upgrade};

/// Answered with a [`Status`], on root's socket.
pub const STATUS_PATH: &str = "/v1/relay/status";
const CODE_FILE: &str = "relay-code";
/// The longest time for which a flushed firewall keeps visitors out.
const CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// WireGuard renews a session after two minutes, and gives it up after three.
const SESSION_SECONDS: i64 = 180;
/// Below the data directory. The package's `setup` looks for the same files.
const FILES_OF_HOME: [&str; 4] = ["store.db", "server/store.db", "agent/store.db", "agent/membership.json"];
const NOT_FORWARDING: &str = "the kernel forwards nothing, because net.ipv4.ip_forward is 0; run `sudo dpkg-reconfigure hearth`, and see that no file in /etc/sysctl.d turns it off";

/// Observed state of a relay.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    pub version: String,
    pub is_joined: bool,
    /// Whether the home has answered in the last three minutes.
    pub is_connected: bool,
    pub public_key: Option<String>,
    pub home_endpoint: Option<SocketAddr>,
    pub last_handshake_seconds_ago: Option<i64>,
    /// Why this machine cannot forward.
    pub problem: Option<String>,
}

/// Fails on a machine that is a home or has joined one, whose apps and backups a relay would no longer keep.
pub fn check_unused(data_dir: &Path) -> Result<()> {
    let is_home = FILES_OF_HOME.iter().any(|name| data_dir.join(name).exists())
        || DataDisks::default().find_missing(data_dir).is_some();
    ensure!(
        !is_home,
        "this machine is a server or has joined one, so it cannot become a relay; remove profile = \"relay\" from its settings"
    );
    Ok(())
}

struct Relay {
    directory: PathBuf,
    machine: Mutex<Machine>,
    /// Why the last reconcile failed. It has its own lock, so that a probe waits for no program.
    failure: Mutex<Option<String>>,
}

#[derive(Default)]
struct Machine {
    host: RelayHost,
    /// A relay without a home removes its leftovers only once.
    is_cleared: bool,
}

impl Relay {
    fn new(directory: PathBuf) -> Self {
        Self { directory, machine: Mutex::default(), failure: Mutex::default() }
    }

    fn load_code(&self) -> Result<Option<RelayCode>> {
        let path = self.directory.join(CODE_FILE);
        let bytes = if_exists(fs::read(&path)).with_context(|| format!("reading {}", path.display()))?;
        let code = bytes.map(|bytes| String::from_utf8_lossy(&bytes).parse::<RelayCode>()).transpose();
        code.ok().with_context(|| {
            let remedy =
                "run `hearth remote relay ADDRESS --new-code` on your home server, then run the command it prints here";
            format!("{} is damaged; {remedy}", path.display())
        })
    }

    fn save_code(&self, text: &str) -> Result<()> {
        let (code, path) = (text.parse::<RelayCode>()?, self.directory.join(CODE_FILE));
        private_file::write(&path, code.to_string().as_bytes())
            .with_context(|| format!("writing {}", path.display()))
    }

    fn remove_code(&self) -> Result<()> {
        if_exists(fs::remove_file(self.directory.join(CODE_FILE))).context("removing the code")?;
        Ok(fs::File::open(&self.directory)?.sync_all()?)
    }

    fn failure(&self) -> Option<String> {
        self.failure.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Makes the kernel follow the file. While the file cannot be read, nothing changes.
    fn reconcile(&self) -> Result<()> {
        let mut machine = self.machine.lock().unwrap_or_else(PoisonError::into_inner);
        let result = self.load_code().and_then(|code| machine.follow(code.as_ref()));
        let failure = result.as_ref().err().map(|error| format!("{error:#}"));
        if let Some(error) = failure.as_ref().filter(|_| failure != self.failure()) {
            tracing::error!(%error, "cannot keep the relay");
        }
        *self.failure.lock().unwrap_or_else(PoisonError::into_inner) = failure;
        result
    }

    fn load_status(&self) -> Result<Status> {
        let is_joined = self.directory.join(CODE_FILE).try_exists()?;
        let mut status = Status { version: upgrade::running_version(), is_joined, ..Status::default() };
        let is_forwarding = RelayHost::is_forwarding()?;
        status.problem = self.failure().or_else(|| (!is_forwarding).then(|| NOT_FORWARDING.to_owned()));
        if let Some(link) = RelayHost::inspect()? {
            let age =
                link.last_handshake.map(|time| (Timestamp::now().as_second() - time.as_second()).max(0));
            status.is_connected = age.is_some_and(|seconds| seconds < SESSION_SECONDS);
            status.last_handshake_seconds_ago = age;
            status.home_endpoint = link.home_endpoint;
            status.public_key = Some(link.public_key);
        }
        Ok(status)
    }
}

impl Machine {
    fn follow(&mut self, code: Option<&RelayCode>) -> Result<()> {
        if let Some(code) = code {
            self.is_cleared = false;
            if self.host.ensure(code)? {
                tracing::info!("set up the interface and the rules of the relay");
            }
        } else if !self.is_cleared {
            self.host.remove()?;
            self.is_cleared = true;
        }
        Ok(())
    }
}

/// Runs until the executable is replaced.
pub(crate) async fn serve(config: &Config) -> Result<()> {
    let relay = Arc::new(Relay::new(config.agent_dir()));
    let probes = Router::new()
        .route(HEALTH_PATH, get(async || Json("ok")))
        .route(upgrade::READY_PATH, get(ready))
        .with_state(relay.clone());
    let commands = Router::new()
        .route(JOIN_PATH, post(join))
        .route(LEAVE_PATH, post(leave))
        .route(STATUS_PATH, post(status))
        .with_state(relay.clone());
    let group = rustix::process::getegid().as_raw();
    let probe_listener = socket::bind(&config.agent_socket(), group)?;
    let root_listener = socket::bind(&config.root_socket(), group)?;
    // A failure is logged, shown by the status, and retried.
    let _ = run_blocking(relay.clone(), Relay::reconcile).await;
    tokio::spawn(api::serve(probes, probe_listener, Peer::Server, CancellationToken::new()));
    tokio::spawn(api::serve(commands, root_listener, Peer::Root, CancellationToken::new()));
    if let Some(notifier) = Notifier::from_environment() {
        tokio::spawn(notifier.run(config.agent_socket()));
    }
    tracing::info!("serving as a relay");
    tokio::spawn(async move {
        loop {
            tokio::time::sleep(CHECK_INTERVAL).await;
            let _ = run_blocking(relay.clone(), Relay::reconcile).await;
        }
    });
    upgrade::wait_for_other_executable(config).await;
    Ok(())
}

async fn run_blocking<T: Send + 'static>(
    relay: Arc<Relay>,
    work: impl FnOnce(&Relay) -> Result<T> + Send + 'static,
) -> Reply<T> {
    let result = tokio::task::spawn_blocking(move || work(&relay)).await;
    let result = result.unwrap_or_else(|error| Err(error.into()));
    Ok(Json(result.map_err(|error| BackendError::Rejected(format!("{error:#}")))?))
}

/// A version on trial must be able to set the kernel up. A home that is away is not its fault.
async fn ready(State(relay): State<Arc<Relay>>) -> StatusCode {
    if relay.failure().is_none() { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE }
}

async fn join(State(relay): State<Arc<Relay>>, Json(code): Json<String>) -> Reply<()> {
    run_blocking(relay, move |relay| {
        relay.save_code(&code)?;
        relay.reconcile().context("the code is kept, but the relay does not work yet")
    })
    .await
}

async fn leave(State(relay): State<Arc<Relay>>) -> Reply<()> {
    run_blocking(relay, |relay| relay.remove_code().and_then(|()| relay.reconcile())).await
}

async fn status(State(relay): State<Arc<Relay>>) -> Reply<Status> {
    run_blocking(relay, Relay::load_status).await
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::MetadataExt;

    use super::{CODE_FILE, FILES_OF_HOME, Relay, RelayCode, check_unused};

    fn code() -> RelayCode {
        RelayCode::new(&format!("{}=", "E".repeat(43)), &format!("{}=", "I".repeat(43))).unwrap()
    }

    #[test]
    fn home_and_joined_machine_refuse_the_profile() {
        for name in FILES_OF_HOME {
            let folder = tempfile::tempdir().unwrap();
            let file = folder.path().join(name);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            check_unused(folder.path()).unwrap();
            fs::write(file, "").unwrap();
            assert!(check_unused(folder.path()).unwrap_err().to_string().contains("cannot become a relay"));
        }
    }

    #[test]
    fn keeps_its_code_private_and_through_bad_input() {
        let folder = tempfile::tempdir().unwrap();
        let (relay, text) = (Relay::new(folder.path().into()), code().to_string());
        relay.save_code(&text).unwrap();
        assert_eq!(folder.path().join(CODE_FILE).metadata().unwrap().mode() & 0o777, 0o600);
        for (input, cause) in [(&text[..100], "incomplete"), ("hearth1mfrggzdf", "adds a machine")] {
            assert!(relay.save_code(input).unwrap_err().to_string().contains(cause));
        }
        assert!(relay.load_code().unwrap() == Some(code()));
        relay.remove_code().unwrap();
        assert!(relay.load_code().unwrap().is_none());
    }

    #[test]
    fn damaged_code_is_a_failure_with_a_remedy() {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join(CODE_FILE), b"\0\xff").unwrap();
        let relay = Relay::new(folder.path().into());
        assert!(relay.reconcile().is_err());
        assert!(relay.failure().unwrap().contains("--new-code"));
    }
}
