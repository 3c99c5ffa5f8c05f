//! Shortens the stop of a container whose PID 1 cannot receive its stop signal.
//!
//! The kernel discards a signal for PID 1 unless the process has prepared for it, and Docker then waits for the whole
//! grace period in vain. This module sends the signal to the container's other processes, waits for them, and kills PID 1.
//!
//! Docker's own stop request always runs as well. It sends the signal first, keeps the restart policy from applying, and
//! enforces the grace period. So on any doubt, error or crash, the container simply gets its full grace period.

mod process;
mod reception;

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};
use std::{io, thread};

use hearth_meta::{Timestamp, labels};
use rustix::process::Signal;
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};

use crate::client::Docker;
use crate::containers::time_from;
use process::Process;
use reception::cannot_receive;

/// The limit for examining PID 1, which delays the stop request, and again for Docker to send the signal.
const STEP_TIMEOUT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The longest grace period of a service. It only matters if Docker crashes during the stop.
const MAX_WAIT: Duration = Duration::from_secs(300);
/// How long PID 1 has to exit by itself after the other processes, as a shell does after its last command.
const EXIT_WAIT: Duration = Duration::from_millis(500);

/// The signals that programs use to stop. With any other, a container keeps its full grace period.
const SIGNALS: [(&str, Signal); 8] = [
    ("HUP", Signal::HUP),
    ("INT", Signal::INT),
    ("QUIT", Signal::QUIT),
    ("USR1", Signal::USR1),
    ("USR2", Signal::USR2),
    ("TERM", Signal::TERM),
    ("WINCH", Signal::WINCH),
    ("PWR", Signal::POWER),
];

/// The PID 1 of each running container that has had a stop request.
static STOPPING: Mutex<Vec<Process>> = Mutex::new(Vec::new());

/// The stop of a container whose PID 1 cannot receive the signal.
struct Stop {
    id: String,
    started_at: Timestamp,
    init: Process,
    signal: Signal,
}

impl Docker {
    /// Examines a container directly before its stop request. If PID 1 cannot receive the stop signal, a background task
    /// forwards the signal once Docker has sent it. This requires the host's `/proc`.
    ///
    /// The PID and the signal come from Docker, so the caller chooses nothing but one of Hearth's containers.
    pub async fn prepare_stop(&self, id: &str) {
        let Ok(Some(stop)) = timeout(STEP_TIMEOUT, self.examine_stop(id)).await else { return };
        let docker = self.clone();
        tokio::spawn(async move {
            if timeout(STEP_TIMEOUT, docker.wait_for_signal(&stop)).await == Ok(Some(())) {
                // A blocking task would delay the runtime's shutdown.
                let _ = thread::Builder::new().spawn(move || forward_signal(&stop.init, stop.signal));
            }
        });
    }

    /// Returns `None` if the container must keep its full grace period.
    ///
    /// Many programs remove their handler when they begin to shut down. So a missing handler only counts before the first
    /// signal. Docker's events cover a restart of this process, and [`STOPPING`] covers events that Docker has dropped.
    async fn examine_stop(&self, id: &str) -> Option<Stop> {
        let container = self.find_container(id).await.ok()??;
        let (id, state, config) = (container.id?, container.state?, container.config?);
        if !config.labels?.contains_key(labels::UID) || state.paused == Some(true) {
            return None;
        }
        let signal = parse_signal(config.stop_signal.as_deref().unwrap_or_default())?;
        let (pid, started_at) = (i32::try_from(state.pid?).ok()?, time_from(state.started_at.as_deref())?);
        let examine = move || {
            let init = Process::find(pid, &id).ok()??;
            let is_affected = record_first_stop(&init) && cannot_receive(&init, signal).ok()?;
            is_affected.then_some(Stop { id, started_at, init, signal })
        };
        let stop = spawn_blocking(examine).await.ok()??;
        let is_repeated = self.has_sent_signal(&stop).await?;
        (!is_repeated).then_some(stop)
    }

    async fn wait_for_signal(&self, stop: &Stop) -> Option<()> {
        loop {
            sleep(POLL_INTERVAL).await;
            if self.has_sent_signal(stop).await? {
                return Some(());
            }
        }
    }

    /// Returns whether Docker has sent the stop signal since the container started, or `None` if that is unknown.
    async fn has_sent_signal(&self, stop: &Stop) -> Option<bool> {
        let events = self.list_events(&stop.id, &["kill"], stop.started_at).await.ok()?;
        let mut signals = events.into_iter().filter_map(|event| event.actor?.attributes?.remove("signal"));
        Some(signals.any(|signal| parse_signal(&signal) == Some(stop.signal)))
    }
}

/// Parses a name or a number, as Docker does. The default is SIGTERM.
fn parse_signal(text: &str) -> Option<Signal> {
    if text.is_empty() {
        return Some(Signal::TERM);
    }
    let text = text.to_ascii_uppercase();
    let (name, number) = (text.strip_prefix("SIG").unwrap_or(&text), text.parse::<i32>().ok());
    let known = SIGNALS.iter().find(|(known, signal)| *known == name || number == Some(signal.as_raw()));
    known.map(|(_, signal)| *signal)
}

/// Records a stop request, and returns whether it is the first for this process.
fn record_first_stop(init: &Process) -> bool {
    let mut stopping = STOPPING.lock().unwrap_or_else(PoisonError::into_inner);
    stopping.retain(|process| process.is_running().unwrap_or(true));
    let is_first = !stopping.contains(init);
    if is_first {
        stopping.push(init.clone());
    }
    is_first
}

fn forward_signal(init: &Process, signal: Signal) -> io::Result<()> {
    // PID 1 may have installed a handler just in time for Docker's signal.
    if !cannot_receive(init, signal)? {
        return Ok(());
    }
    if !init.list_others()?.is_empty() {
        // A shell would exit with its first child, and the kernel would then kill the processes that are still saving.
        init.send(Signal::STOP)?;
        let have_exited = stop_others(init, signal);
        init.send(Signal::CONT)?;
        if !have_exited? || wait_for_exit(vec![init.clone()], EXIT_WAIT)? || !cannot_receive(init, signal)? {
            return Ok(());
        }
    }
    init.send(Signal::KILL)
}

/// Returns whether the processes have exited. Processes that start later, such as health checks, aren't awaited.
fn stop_others(init: &Process, signal: Signal) -> io::Result<bool> {
    let others = init.list_others()?;
    for process in &others {
        process.send(signal)?;
    }
    wait_for_exit(others, MAX_WAIT)
}

/// Returns whether all processes have exited within the limit.
fn wait_for_exit(mut processes: Vec<Process>, limit: Duration) -> io::Result<bool> {
    let start = Instant::now();
    while let Some(process) = processes.last() {
        if !process.is_running()? {
            processes.pop();
        } else if start.elapsed() < limit {
            thread::sleep(POLL_INTERVAL);
        } else {
            return Ok(false);
        }
    }
    Ok(true)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use rustix::process::Signal;

    use super::{Process, parse_signal, record_first_stop, wait_for_exit};

    #[test]
    fn parses_signal_names_and_numbers() {
        for text in ["", "SIGTERM", "TERM", "sigterm", "15"] {
            assert_eq!(parse_signal(text), Some(Signal::TERM), "{text}");
        }
        assert_eq!(parse_signal("SIGQUIT"), Some(Signal::QUIT));
        for text in ["SIGKILL", "9", "SIGSTOP", "SIGRTMIN+3", "37", "0", "-15", "SIG", "SIG15"] {
            assert_eq!(parse_signal(text), None, "{text}");
        }
    }

    #[test]
    fn recognizes_repeated_stop() {
        assert!(record_first_stop(&Process::current()));
        assert!(!record_first_stop(&Process::current()));
    }

    #[test]
    fn running_process_does_not_count_as_exited() {
        assert!(!wait_for_exit(vec![Process::current()], Duration::ZERO).unwrap());
        assert!(wait_for_exit(Vec::new(), Duration::ZERO).unwrap());
    }
}
