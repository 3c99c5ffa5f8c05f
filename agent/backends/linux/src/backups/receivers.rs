//! [`Receivers`] as child processes that run `hearth agent receive`, each in its own directory.
//!
//! ```text
//! DATA/spaces/NAME
//! DISK/hearth-data/spaces/NAME    or in `hearth`, if an earlier release has created it
//! ```
//!
//! A receiver reads its settings from standard input, and ends when that is closed. It answers with lines of JSON. It
//! talks to the internet, so it gives up root at once, and this process reads none of its files.

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::os::fd::AsRawFd as _;
use std::path::PathBuf;
use std::process::{Child, ChildStdout, Stdio};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use async_trait::async_trait;
use hearth_backends::receivers::{ObservedReceiver, ReceiverReport, ReceiverSettings};
use hearth_backends::{BackendError, Receivers};
use hearth_kinds::paths::mount_point;
use hearth_meta::name::check_dns_label;
use hearth_trees::directory::Directory;
use hearth_trees::error::ReadResultExt as _;

use crate::base::blocking::run_blocking;
use crate::base::hardware::idle::remember;
use crate::base::program::new_command;
use crate::storage::disks;
use crate::storage::disks::layout::{DATA, FORMER_DATA, SPACES};
use crate::storage::place::descend;

const MAX_LINE_BYTES: u64 = 4096;

/// Clones share their processes.
#[derive(Clone)]
pub struct LinuxReceivers {
    data_dir: PathBuf,
    program: String,
    running: Arc<Mutex<BTreeMap<String, Receiver>>>,
}

struct Receiver {
    process: Process,
    settings: ReceiverSettings,
    /// The device and the inode of its directory.
    directory: (u64, u64),
    report: Arc<Mutex<ReceiverReport>>,
}

/// Every write of a receiver is atomic, so it may be killed at any time.
struct Process(Child);

impl Drop for Process {
    fn drop(&mut self) {
        drop(self.0.kill());
        drop(self.0.wait());
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn identify(directory: &Directory) -> Result<(u64, u64), BackendError> {
    directory.stat().map(|stat| (stat.st_dev, stat.st_ino))
}

fn read_report(output: &mut BufReader<ChildStdout>) -> Result<ReceiverReport, String> {
    let mut line = String::new();
    output.take(MAX_LINE_BYTES).read_line(&mut line).map_err(|error| error.to_string())?;
    serde_json::from_str(&line)
        .map_err(|_| "the receiver has ended; see the log of Hearth's agent".to_owned())?
}

impl LinuxReceivers {
    /// The receivers are this very executable, even if its file was replaced since.
    pub fn new(data_dir: PathBuf) -> Self {
        Self::with_program(data_dir, "/proc/self/exe")
    }

    pub fn with_program(data_dir: PathBuf, program: &str) -> Self {
        Self { data_dir, program: program.to_owned(), running: Arc::default() }
    }

    async fn run<T: Send + 'static>(
        &self,
        name: &str,
        work: impl FnOnce(&Self, &str) -> Result<T, BackendError> + Send + 'static,
    ) -> Result<T, BackendError> {
        check_dns_label(name).map_err(BackendError::Rejected)?;
        let (this, name) = (self.clone(), name.to_owned());
        run_blocking(move || work(&this, &name)).await
    }

    /// The top of the disk, and the path from there to the directory that has this space or would get it.
    fn open_top(
        &self,
        disk: Option<&str>,
        name: &str,
    ) -> Result<(Directory, &'static [&'static str]), BackendError> {
        let Some(disk) = disk else {
            return Ok((
                Directory::open_root(&self.data_dir).map_read_error("open", &self.data_dir)?,
                &[SPACES],
            ));
        };
        let missing = || BackendError::NotFound(format!("the disk {disk} is not mounted"));
        let top = disks::open_top(disk)?.ok_or_else(missing)?;
        let former = descend(top.find(FORMER_DATA)?.into_directory(), &[SPACES, name], Directory::find)?;
        Ok((top, if former.is_some() { &[FORMER_DATA, SPACES] } else { &[DATA, SPACES] }))
    }

    fn find_parent(&self, disk: Option<&str>, name: &str) -> Result<Option<Directory>, BackendError> {
        let (top, path) = self.open_top(disk, name)?;
        descend(Some(top), path, Directory::find)
    }

    fn find(&self, disk: Option<&str>, name: &str) -> Result<Option<Directory>, BackendError> {
        descend(self.find_parent(disk, name)?, &[name], Directory::find)
    }

    fn end(&self, name: &str) {
        // Outside the lock, since a process that waits for a dead disk ends late.
        let ended = lock(&self.running).remove(name);
        drop(ended);
    }

    fn spawn(&self, name: &str, settings: ReceiverSettings) -> Result<(), BackendError> {
        self.end(name);
        let (top, path) = self.open_top(settings.disk.as_deref(), name)?;
        let directory = path.iter().chain([&name]).try_fold(top, |parent, name| parent.ensure_own(name))?;
        let failed = |error| BackendError::Failed(format!("cannot start the receiver: {error}"));
        let mut command = new_command(&self.program);
        command
            .args(["agent", "receive"])
            .current_dir(format!("/proc/self/fd/{}", directory.fd().as_raw_fd()));
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::inherit());
        let mut process = Process(command.spawn().map_err(failed)?);
        let (input, output) = process.0.stdin.as_mut().zip(process.0.stdout.take()).expect("both are piped");
        writeln!(input, "{}", serde_json::json!(settings)).map_err(failed)?;
        let mut output = BufReader::new(output);
        let report = Arc::new(Mutex::new(read_report(&mut output).map_err(BackendError::Failed)?));
        let latest = report.clone();
        let follow = move || {
            while let Ok(report) = read_report(&mut output) {
                *lock(&latest) = report;
            }
        };
        std::thread::Builder::new().name("receiver".into()).spawn(follow).map_err(failed)?;
        let receiver = Receiver { process, settings, directory: identify(&directory)?, report };
        lock(&self.running).insert(name.to_owned(), receiver);
        Ok(())
    }

    fn observe(&self, name: &str) -> Result<Option<ObservedReceiver>, BackendError> {
        let running = lock(&self.running).get_mut(name).and_then(|receiver| {
            let is_running = matches!(receiver.process.0.try_wait(), Ok(None));
            is_running
                .then(|| (receiver.settings.clone(), receiver.directory, lock(&receiver.report).clone()))
        });
        let Some((settings, directory, report)) = running else { return Ok(None) };
        let read = || match self.find(settings.disk.as_deref(), name) {
            Err(BackendError::NotFound(_)) => Ok(None),
            found => found?.as_ref().map(identify).transpose(),
        };
        let found = match settings.disk.as_deref().map(mount_point) {
            Some(top) => remember(top.as_ref(), &format!("space {name}"), read, Option::is_some)?,
            None => read()?,
        };
        Ok(Some(ObservedReceiver { settings: (found == Some(directory)).then_some(settings), report }))
    }
}

#[async_trait]
impl Receivers for LinuxReceivers {
    async fn inspect(&self, name: &str) -> Result<Option<ObservedReceiver>, BackendError> {
        self.run(name, Self::observe).await
    }

    async fn start(&self, name: &str, settings: &ReceiverSettings) -> Result<(), BackendError> {
        let settings = settings.clone();
        self.run(name, |this, name| this.spawn(name, settings)).await
    }

    async fn stop(&self, name: &str) -> Result<(), BackendError> {
        self.run(name, |this, name| {
            this.end(name);
            Ok(())
        })
        .await
    }

    async fn has_files(&self, name: &str, disk: Option<&str>) -> Result<bool, BackendError> {
        let disk = disk.map(str::to_owned);
        self.run(name, move |this, name| Ok(this.find(disk.as_deref(), name)?.is_some())).await
    }

    async fn remove_files(&self, name: &str, disk: Option<&str>) -> Result<(), BackendError> {
        let disk = disk.map(str::to_owned);
        self.run(name, move |this, name| {
            this.end(name);
            this.find_parent(disk.as_deref(), name)?.map_or(Ok(()), |spaces| spaces.delete(name))
        })
        .await
    }
}
