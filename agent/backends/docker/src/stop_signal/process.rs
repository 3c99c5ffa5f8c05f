//! A container's process, as the host's `/proc` shows it.
//!
//! A PID may pass to any other process of the host. Therefore each use opens the process's directory, checks through that
//! handle that it is still the same process, and then reads or signals through the same handle.

use std::fs::{self, File};
use std::io::{self, Read};

use rustix::fs::{Mode, OFlags, openat};
use rustix::io::Errno;
use rustix::process::{Signal, pidfd_send_signal};

/// The length of a container's full ID. A shorter text could be part of any cgroup's name.
const ID_LENGTH: usize = 64;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Process {
    pid: i32,
    /// In clock ticks since the boot.
    start_time: u64,
    /// The container's full ID, which is part of its cgroup's name.
    container: String,
}

/// The relevant fields of `/proc/PID/stat`.
#[derive(Debug, PartialEq, Eq)]
struct Stat {
    start_time: u64,
    has_exited: bool,
}

/// An open `/proc/PID`. It refers to the same process even after the PID has been reused.
pub(super) struct Handle(File);

impl Process {
    /// Returns `None` unless a process with this PID is in the container.
    pub(super) fn find(pid: i32, container: &str) -> io::Result<Option<Self>> {
        let find = || -> io::Result<Option<Self>> {
            let handle = Handle::open(pid)?;
            if !handle.is_in(container)? {
                return Ok(None);
            }
            Ok(Some(Self { pid, start_time: handle.stat()?.start_time, container: container.to_owned() }))
        };
        none_if_gone(find()).map(Option::flatten)
    }

    /// Lists the other processes of the same container.
    pub(super) fn list_others(&self) -> io::Result<Vec<Self>> {
        let mut others = Vec::new();
        for entry in fs::read_dir("/proc")? {
            let pid = entry?.file_name().to_str().and_then(|name| name.parse::<i32>().ok());
            if let Some(pid) = pid.filter(|pid| *pid != self.pid) {
                others.extend(Self::find(pid, &self.container)?);
            }
        }
        Ok(others)
    }

    /// Fails with `ESRCH` or `ENOENT` if the process has exited.
    pub(super) fn open(&self) -> io::Result<Handle> {
        let handle = Handle::open(self.pid)?;
        let is_running = handle.stat()? == Stat { start_time: self.start_time, has_exited: false };
        if is_running { Ok(handle) } else { Err(Errno::SRCH.into()) }
    }

    pub(super) fn is_running(&self) -> io::Result<bool> {
        Ok(none_if_gone(self.open())?.is_some())
    }

    /// Sends a signal, unless the process has exited or is no longer in its container.
    pub(super) fn send(&self, signal: Signal) -> io::Result<()> {
        let send = || -> io::Result<()> {
            let handle = self.open()?;
            if handle.is_in(&self.container)? {
                pidfd_send_signal(&handle.0, signal)?;
            }
            Ok(())
        };
        none_if_gone(send()).map(drop)
    }
}

impl Handle {
    fn open(pid: i32) -> io::Result<Self> {
        File::open(format!("/proc/{pid}")).map(Self)
    }

    pub(super) fn read(&self, name: &str) -> io::Result<String> {
        let mut file = File::from(openat(&self.0, name, OFlags::RDONLY | OFlags::CLOEXEC, Mode::empty())?);
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        Ok(String::from_utf8_lossy(&bytes).into_owned())
    }

    fn is_in(&self, container: &str) -> io::Result<bool> {
        Ok(container.len() == ID_LENGTH && self.read("cgroup")?.contains(container))
    }

    fn stat(&self) -> io::Result<Stat> {
        parse_stat(&self.read("stat")?).ok_or_else(|| io::ErrorKind::InvalidData.into())
    }
}

/// A process chooses its own name, so the fields are counted from the last parenthesis.
fn parse_stat(text: &str) -> Option<Stat> {
    let fields: Vec<&str> = text.rsplit_once(") ")?.1.split(' ').collect();
    let (state, threads) = (*fields.first()?, fields.get(17)?.parse::<u32>().ok()?);
    // A process also shows as a zombie if only its main thread has exited.
    let has_exited = matches!(state, "Z" | "X") && threads <= 1;
    Some(Stat { start_time: fields.get(19)?.parse().ok()?, has_exited })
}

/// Only these two errors prove that a process has exited.
fn none_if_gone<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if matches!(Errno::from_io_error(&error), Some(Errno::NOENT | Errno::SRCH)) => Ok(None),
        result => result.map(Some),
    }
}

#[cfg(test)]
mod tests {
    use rustix::process::Signal;

    use super::{Handle, ID_LENGTH, Process, Stat, parse_stat};

    impl Process {
        /// The test's own process, with the ID of a container that it is not in.
        pub(in crate::stop_signal) fn current() -> Self {
            let pid = i32::try_from(std::process::id()).unwrap();
            let start_time = Handle::open(pid).unwrap().stat().unwrap().start_time;
            Self { pid, start_time, container: "f".repeat(ID_LENGTH) }
        }
    }

    #[test]
    fn zombie_has_exited_only_without_other_threads() {
        for (state, threads, has_exited) in
            [("S", 1, false), ("T", 1, false), ("Z", 1, true), ("Z", 2, false)]
        {
            let text = format!(
                "59 (a) Z 1 (b) {state} 58 58 29 0 -1 4194560 252 0 4 0 0 0 0 0 20 0 {threads} 0 5544243 2990080 414"
            );
            assert_eq!(parse_stat(&text), Some(Stat { start_time: 5_544_243, has_exited }), "{text}");
        }
        assert_eq!(parse_stat("59 (a) S 58"), None);
    }

    #[test]
    fn reused_pid_is_not_the_same_process() {
        let current = Process::current();
        assert!(current.is_running().unwrap());
        assert!(!Process { start_time: current.start_time + 1, ..current }.is_running().unwrap());
    }

    #[test]
    fn never_finds_or_signals_process_outside_container() {
        let current = Process::current();
        for container in [current.container.as_str(), "", "/"] {
            assert_eq!(Process::find(current.pid, container).unwrap(), None, "{container}");
        }
        // Docker reports PID 0 for a container that isn't running.
        assert_eq!(Process::find(0, &current.container).unwrap(), None);
        // The signal would end this test.
        current.send(Signal::KILL).unwrap();
    }
}
