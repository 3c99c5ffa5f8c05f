//! [`Probes`] of Docker. They need Docker's own socket and the host's network, so in split mode the agent runs them.

use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::time::Duration;

use async_trait::async_trait;
use bollard::exec::StartExecOptions;
use bollard::models::ExecConfig;
use hearth_backends::containers::ObservedContainer;
use hearth_backends::probes::CheckResult;
use hearth_backends::{BackendError, Probes};
use hearth_kinds::container::HealthCheck;
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

use crate::checks::Run;
use crate::client::{Docker, READ_TIMEOUT};
use crate::containers::endpoints;
use crate::error::none_if_absent;

/// How long a caller waits for a check. It gets the result of a slower one with its next call.
const PATIENCE: Duration = Duration::from_millis(700);
/// Most checks end within milliseconds, and requests may be waiting for the result. The pauses grow from this one.
const FIRST_POLL_INTERVAL: Duration = Duration::from_millis(10);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
const OVERDUE_POLL_INTERVAL: Duration = Duration::from_secs(2);
/// A closed port refuses at once. This is for one whose packets are dropped.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
const DEFAULT_SHELL: [&str; 2] = ["/bin/sh", "-c"];
/// An exit code that no usual check has. 127 could also come from a script that lacks another program.
const PROGRAM_MISSING: i64 = 211;

#[async_trait]
impl Probes for Docker {
    async fn run_health_check(&self, container: &ObservedContainer) -> Result<CheckResult, BackendError> {
        let check = container.health_check.as_ref().filter(|check| check.is_enabled());
        let Some(check) = check.filter(|_| container.state.running) else { return Ok(CheckResult::Unknown) };
        let run = (container.id.clone(), container.state.started_at);
        if self.checks.begin(&run) {
            let limit = Duration::from_secs(check.timeout_seconds.unsigned_abs());
            // In a task of its own, which outlasts this call.
            let _ = timeout(PATIENCE, tokio::spawn(self.clone().run_check(run.clone(), limit))).await;
        }
        Ok(self.checks.lock().get(&run).map_or(CheckResult::Unknown, |checks| checks.newest))
    }

    async fn is_listening(&self, container: &ObservedContainer, port: u16) -> Result<bool, BackendError> {
        if container.host_network {
            return Ok(container.state.running && accepts(Ipv4Addr::LOCALHOST, port).await);
        }
        let stack_owner = container.network_of.as_ref().unwrap_or(&container.id);
        let response = self.find_container(stack_owner).await?.unwrap_or_default();
        let address = endpoints(&response).into_iter().find_map(|(_, endpoint)| {
            Some((endpoint.ip_address?.parse().ok()?, u32::try_from(endpoint.ip_prefix_len?).ok()?))
        });
        let Some((address, prefix)) = address else { return Ok(false) };
        // Docker may run in another network namespace, as it does without root. Then only the proxy reaches the app, and
        // waiting for its port would never end.
        Ok(!is_on_link(address, prefix) || accepts(address, port).await)
    }
}

pub(crate) async fn accepts(address: Ipv4Addr, port: u16) -> bool {
    matches!(timeout(CONNECT_TIMEOUT, TcpStream::connect((address, port))).await, Ok(Ok(_)))
}

/// Whether this process has an address in the same subnet. Connecting a UDP socket chooses one and sends nothing.
pub(crate) fn is_on_link(address: Ipv4Addr, prefix: u32) -> bool {
    let own = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).and_then(|socket| {
        socket.connect((address, 1))?;
        socket.local_addr()
    });
    matches!(own, Ok(SocketAddr::V4(own)) if (own.ip().to_bits() ^ address.to_bits()).leading_zeros() >= prefix)
}

impl Docker {
    /// Runs one check and records its result. As in Docker, one that cannot start or takes too long has failed.
    async fn run_check(self, run: Run, limit: Duration) {
        let exec = self.start_check(&run.0).await;
        let result = match &exec {
            Ok(exec) => match timeout(limit, self.wait_for_exit(exec, POLL_INTERVAL)).await {
                Ok(Ok(Some(0))) => Some(CheckResult::Passed),
                Ok(Ok(Some(PROGRAM_MISSING))) => Some(CheckResult::ProgramMissing),
                Ok(Err(_)) => None,
                _ => Some(CheckResult::Failed),
            },
            Err(BackendError::Unavailable(_)) => None,
            Err(error) if error.message().contains("executable file not found") => {
                Some(CheckResult::ProgramMissing)
            }
            Err(_) => Some(CheckResult::Failed),
        };
        self.checks.change(&run, |checks| {
            (checks.newest, checks.is_awaited) = (result.unwrap_or(checks.newest), false);
        });
        if let (Ok(exec), Some(CheckResult::Failed)) = (&exec, result) {
            let _ = self.wait_for_exit(exec, OVERDUE_POLL_INTERVAL).await;
        }
        self.checks.change(&run, |checks| checks.processes -= 1);
    }

    /// The command comes from Docker, never from the caller. It runs with the user and the variables of the container.
    async fn start_check(&self, id: &str) -> Result<String, BackendError> {
        let config = self.find_container(id).await?.and_then(|found| found.config).unwrap_or_default();
        let test = config.healthcheck.and_then(|check| check.test).unwrap_or_default();
        let command = command_for(&test, config.shell.unwrap_or_default())
            .ok_or_else(|| BackendError::NotFound(format!("container {id} has no health check")))?;
        let config = ExecConfig { cmd: Some(command), ..ExecConfig::default() };
        let exec = self.write(READ_TIMEOUT, self.api.create_exec(id, config)).await?.id;
        let detached = StartExecOptions { detach: true, ..StartExecOptions::default() };
        self.write(READ_TIMEOUT, self.api.start_exec(&exec, Some(detached))).await?;
        Ok(exec)
    }

    /// The exit code; `None` if the container was removed meanwhile.
    async fn wait_for_exit(&self, exec: &str, interval: Duration) -> Result<Option<i64>, BackendError> {
        let mut pause = FIRST_POLL_INTERVAL;
        loop {
            let inspection = async { none_if_absent(self.api.inspect_exec(exec).await) };
            match self.read(inspection).await? {
                Some(state) if state.running == Some(true) || state.exit_code.is_none() => {
                    sleep(pause).await;
                    pause = interval.min(pause * 3 / 2);
                }
                state => return Ok(state.and_then(|state| state.exit_code)),
            }
        }
    }
}

/// The command that Docker runs for a test.
fn command_for(test: &[String], shell: Vec<String>) -> Option<Vec<String>> {
    let (kind, words) = test.split_first()?;
    let check = HealthCheck { test: test.into(), ..HealthCheck::disabled() };
    // The usual `|| exit 1` would hide that the program is missing.
    if let (Some(program), [script], "CMD-SHELL", []) =
        (check.program(), words, kind.as_str(), shell.as_slice())
    {
        let script = format!("command -v {program} >/dev/null || exit {PROGRAM_MISSING}; {script}");
        return Some(DEFAULT_SHELL.map(str::to_owned).into_iter().chain([script]).collect());
    }
    let program = match kind.as_str() {
        "CMD" => Vec::new(),
        "CMD-SHELL" if shell.is_empty() => DEFAULT_SHELL.map(str::to_owned).into(),
        "CMD-SHELL" => shell,
        _ => return None,
    };
    Some([&program, words].concat())
}
