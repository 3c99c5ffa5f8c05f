//! Reports to systemd that the agent is ready, and that it is still alive.
//!
//! The agent is alive while its event loop turns. Slow work runs on other threads and does not delay that. A loop that
//! only waits for the processor or a disk is busy, and gets longer than one that is stuck on a lock. So does any loop
//! on an overloaded machine, where the holder of the lock may be waiting for the processor.

use std::ffi::OsStr;
use std::io;
use std::os::linux::net::SocketAddrExt;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::path::Path;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::Duration;

use hearth_agent_client::HEALTH_PATH;
use hearth_patience::{Load, Stopwatch};

use crate::probe;

const PINGS_PER_TIMEOUT: u32 = 4;
/// A loop that is busy for this long is taken as endless.
const BUSY_LIMIT: Duration = Duration::from_secs(120);
const PROBE_INTERVAL: Duration = Duration::from_millis(50);
const LOAD_SAMPLE: Duration = Duration::from_millis(250);
/// `TimeoutStartSec` of the unit.
const START_LIMIT: Duration = Duration::from_secs(180);
/// Each request lets the start last another minute, and several fit into that.
const EXTENSION: &str = "EXTEND_TIMEOUT_USEC=60000000";
const EXTENSION_INTERVAL: Duration = Duration::from_secs(10);

pub(crate) struct Notifier {
    address: SocketAddr,
    watchdog: Option<Duration>,
}

impl Notifier {
    /// `None` under any other init.
    pub(crate) fn from_environment() -> Option<Self> {
        let watchdog = std::env::var("WATCHDOG_USEC").ok().and_then(|micros| micros.parse().ok());
        Self::new(&std::env::var_os("NOTIFY_SOCKET")?, watchdog.map(Duration::from_micros)).ok()
    }

    fn new(socket: &OsStr, watchdog: Option<Duration>) -> io::Result<Self> {
        let address = match socket.as_bytes() {
            [b'@', name @ ..] => SocketAddr::from_abstract_name(name)?,
            _ => SocketAddr::from_pathname(socket)?,
        };
        Ok(Self { address, watchdog })
    }

    /// Keeps systemd from ending a start that is slow because the machine is overloaded, until the result is dropped.
    pub(crate) fn extend_start() -> Option<Sender<()>> {
        let (notifier, (guard, started)) = (Self::from_environment()?, channel());
        std::thread::spawn(move || notifier.extend_until(&started, EXTENSION_INTERVAL));
        Some(guard)
    }

    fn extend_until(&self, started: &Receiver<()>, interval: Duration) {
        let mut stopwatch = Stopwatch::start();
        while started.recv_timeout(interval) == Err(RecvTimeoutError::Timeout)
            && stopwatch.elapsed() < START_LIMIT
        {
            self.send(EXTENSION);
        }
    }

    /// Reports readiness once the API has answered, then feeds the watchdog for as long as this future is polled.
    pub(crate) async fn run(self, api: impl AsRef<Path>) {
        while probe::status(api.as_ref(), HEALTH_PATH).await != Some(200) {
            tokio::time::sleep(PROBE_INTERVAL).await;
        }
        self.run_without_api().await;
    }

    /// The same for an agent that serves no API.
    pub(crate) async fn run_without_api(self) {
        self.send("READY=1");
        let Some(interval) = self.watchdog.map(|timeout| timeout / PINGS_PER_TIMEOUT) else { return };
        let (tick, ticks) = channel();
        std::thread::spawn(move || self.feed_watchdog(&ticks, interval * 2));
        while tick.send(()).is_ok() {
            tokio::time::sleep(interval).await;
        }
    }

    fn feed_watchdog(&self, ticks: &Receiver<()>, patience: Duration) {
        let mut silence = Duration::ZERO;
        loop {
            match ticks.recv_timeout(patience) {
                Ok(()) => silence = Duration::ZERO,
                Err(RecvTimeoutError::Timeout) => silence += patience,
                Err(RecvTimeoutError::Disconnected) => return,
            }
            // The state of the process is that of its first thread, which runs the loop.
            let status = || std::fs::read_to_string("/proc/self/status").unwrap_or_default();
            if silence.is_zero() || is_busy(&status(), silence, is_overloaded) {
                self.send("WATCHDOG=1");
            }
        }
    }

    pub(crate) fn send(&self, message: &str) {
        let sent =
            UnixDatagram::unbound().and_then(|socket| socket.send_to_addr(message.as_bytes(), &self.address));
        if let Err(error) = sent {
            tracing::warn!(%error, "cannot notify systemd");
        }
    }
}

fn is_busy(status: &str, silence: Duration, is_overloaded: impl FnOnce() -> bool) -> bool {
    silence < BUSY_LIMIT
        && (status.contains("\nState:\tR") || status.contains("\nState:\tD") || is_overloaded())
}

fn is_overloaded() -> bool {
    let before = Load::read();
    std::thread::sleep(LOAD_SAMPLE);
    Load::read().is_overloaded_since(&before, LOAD_SAMPLE)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::net::{UnixDatagram, UnixListener};

    use super::{BUSY_LIMIT, Notifier, is_busy};

    #[tokio::test]
    async fn reports_ready_only_after_api_answers_then_pings() {
        let folder = tempfile::tempdir().unwrap();
        let (notify, api) = (folder.path().join("notify"), folder.path().join("api"));
        let (systemd, listener) = (UnixDatagram::bind(&notify).unwrap(), UnixListener::bind(&api).unwrap());
        tokio::spawn(Notifier::new(notify.as_os_str(), Some(Duration::from_millis(40))).unwrap().run(api));
        let mut message = [0; 32];
        for _ in 0..2 {
            drop(listener.accept().await.unwrap());
        }
        assert!(systemd.try_recv(&mut message).is_err(), "a bound socket is not enough");

        tokio::spawn(axum::serve(listener, axum::Router::new().fallback(async || "ok")).into_future());
        for expected in ["READY=1", "WATCHDOG=1", "WATCHDOG=1"] {
            let length = systemd.recv(&mut message).await.unwrap();
            assert_eq!(&message[..length], expected.as_bytes());
        }
    }

    #[test]
    fn silent_loop_is_busy_only_while_it_works() {
        let busy = |silence, is_overloaded: bool| {
            ["R", "D", "S"]
                .map(|state| is_busy(&format!("Name:\thearth\nState:\t{state}"), silence, || is_overloaded))
        };
        assert_eq!(busy(BUSY_LIMIT / 2, false), [true, true, false]);
        assert_eq!(busy(BUSY_LIMIT / 2, true), [true; 3]);
        assert_eq!(busy(BUSY_LIMIT, true), [false; 3]);
    }

    #[test]
    fn asks_for_more_time_until_it_has_started() {
        let folder = tempfile::tempdir().unwrap();
        let notify = folder.path().join("notify");
        let systemd = std::os::unix::net::UnixDatagram::bind(&notify).unwrap();
        let (notifier, (guard, started)) =
            (Notifier::new(notify.as_os_str(), None).unwrap(), std::sync::mpsc::channel());
        let asking = std::thread::spawn(move || notifier.extend_until(&started, Duration::from_millis(10)));
        let mut message = [0; 32];
        let length = systemd.recv(&mut message).unwrap();
        assert!(message[..length].starts_with(b"EXTEND_TIMEOUT_USEC="));
        drop((guard, systemd));
        asking.join().unwrap();
    }
}
