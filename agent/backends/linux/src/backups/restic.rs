//! Runs restic on one repository, and ends it where it would retry for a quarter of an hour.

use std::ffi::OsString;
use std::io::{BufRead as _, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{RecvTimeoutError, SyncSender, sync_channel};
use std::time::{Duration, Instant};

use hearth_backends::snapshots::CopyProgress;
use hearth_backends::transfers::MAX_DESCRIPTION_BYTES;
use serde::Deserialize;

use super::diagnosis::{self, Failure};
use super::view::View;
use crate::program::new_command;
use crate::volumes::snapshots::job::Job;

/// How long restic may retry without any progress.
const RETRY_TIME: Duration = Duration::from_secs(15);
const UNLOCK_TIME: Duration = Duration::from_secs(60);
const CANCEL_CHECK_INTERVAL: Duration = Duration::from_millis(200);
const MAX_MESSAGES: usize = 10;

const INCOMPLETE: i32 = 3;
const NO_REPOSITORY: i32 = 10;
const LOCKED: i32 = 11;
const WRONG_PASSWORD: i32 = 12;

/// An open repository.
pub(super) struct Restic<'a> {
    pub(super) environment: Vec<(&'static str, OsString)>,
    pub(super) options: Vec<String>,
    /// The directories from the top of a local repository's file system down to it, as device and inode.
    pub(super) ancestors: Vec<(u64, u64)>,
    /// Where a repository on a disk or in a folder is.
    pub(super) local_path: Option<PathBuf>,
    /// Keeps a local repository mounted.
    pub(super) view: Option<View<'a>>,
    pub(super) job: &'a Job,
}

#[derive(Default)]
pub(super) struct Call<'a> {
    pub(super) arguments: Vec<String>,
    pub(super) directory: Option<&'a Path>,
    /// How long it may go without progress.
    pub(super) patience: Option<Duration>,
}

impl Call<'_> {
    pub(super) fn new(arguments: &[&str]) -> Self {
        Self { arguments: arguments.iter().map(|word| (*word).to_owned()).collect(), ..Self::default() }
    }

    pub(super) fn within(self, patience: Duration) -> Self {
        Self { patience: Some(patience), ..self }
    }
}

/// The fields of restic's messages that Hearth reads.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Message {
    pub(super) message_type: String,
    pub(super) message: String,
    pub(super) item: String,
    pub(super) action: String,
    pub(super) size: u64,
    pub(super) error: ErrorText,
    pub(super) total_bytes: u64,
    total_files: u64,
    #[serde(alias = "files_restored")]
    files_done: u64,
    #[serde(alias = "bytes_restored")]
    bytes_done: u64,
    pub(super) snapshot_id: Option<String>,
    pub(super) total_bytes_processed: u64,
    pub(super) data_added_packed: u64,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct ErrorText {
    pub(super) message: String,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Ending {
    Complete,
    /// It has reported errors for some files, and has done the rest.
    Incomplete,
}

pub(super) enum Line<'a> {
    /// Of standard output.
    Text(&'a [u8]),
    Message(&'a Message),
}

impl Restic<'_> {
    /// Returns the standard output.
    pub(super) fn output(&self, call: &Call<'_>) -> Result<Vec<u8>, Failure> {
        let mut output = Vec::new();
        let ending = self.run(call, |line| {
            if let Line::Text(text) = line {
                output.extend_from_slice(text);
            }
            match output.len() > MAX_DESCRIPTION_BYTES {
                true => Err(Failure::Other(format!(
                    "restic's answer has more than {} MiB",
                    MAX_DESCRIPTION_BYTES >> 20
                ))),
                false => Ok(()),
            }
        })?;
        let incomplete = || Failure::Other(format!("`restic {}` was refused in part", call.arguments[0]));
        if ending == Ending::Complete { Ok(output) } else { Err(incomplete()) }
    }

    /// Removes the locks that a crash has left, if they are in the way. restic itself decides which are stale.
    pub(super) fn run(
        &self,
        call: &Call<'_>,
        mut read: impl FnMut(Line<'_>) -> Result<(), Failure>,
    ) -> Result<Ending, Failure> {
        match self.run_once(call, &mut read) {
            Err(Failure::Locked) => {
                self.run_once(&Call::new(&["unlock"]).within(UNLOCK_TIME), &mut |_| Ok(()))?
            }
            result => return result,
        };
        self.run_once(call, &mut read)
    }

    fn run_once(
        &self,
        call: &Call<'_>,
        read: &mut dyn FnMut(Line<'_>) -> Result<(), Failure>,
    ) -> Result<Ending, Failure> {
        let mut process = Process(Some(self.command(call)?.spawn()?));
        let (sender, lines) = sync_channel(64);
        if let Some(child) = &mut process.0 {
            forward(child.stdout.take(), false, sender.clone());
            forward(child.stderr.take(), true, sender);
        }
        let mut watch = Watch {
            messages: Vec::new(),
            retrying_since: None,
            progress: Default::default(),
            advanced_at: Instant::now(),
        };
        loop {
            self.job.advance(0)?;
            let (line, is_error) = match lines.recv_timeout(CANCEL_CHECK_INTERVAL) {
                Ok(line) => line,
                Err(RecvTimeoutError::Timeout) => (Vec::new(), true),
                Err(RecvTimeoutError::Disconnected) => break,
            };
            // Other JSON is the output that was asked for.
            let is_message = line.starts_with(b"{\"message_type\"");
            match is_message.then(|| serde_json::from_slice::<Message>(&line).ok()).flatten() {
                Some(message) => {
                    watch.note_message(&message, self.job);
                    read(Line::Message(&message))?;
                }
                None if is_error => watch.note_text(String::from_utf8_lossy(&line).trim())?,
                None => read(Line::Text(&line))?,
            }
            watch.check(call.patience)?;
        }
        let status = process.0.take().map(|mut child| child.wait()).transpose()?;
        let has_item_errors =
            watch.messages.last().is_some_and(|last| last.starts_with("Fatal: There were "));
        match status.and_then(|status| status.code()) {
            Some(0) => Ok(Ending::Complete),
            Some(INCOMPLETE) => Ok(Ending::Incomplete),
            Some(NO_REPOSITORY) => Err(Failure::NoRepository),
            Some(LOCKED) => Err(Failure::Locked),
            Some(WRONG_PASSWORD) => Err(Failure::WrongKey),
            Some(_) if has_item_errors => Ok(Ending::Incomplete),
            Some(_) => Err(diagnosis::diagnose(&watch.messages)),
            None => Err(Failure::Other("restic was killed; the machine may be short of memory".into())),
        }
    }

    fn command(&self, call: &Call<'_>) -> Result<Command, Failure> {
        // It ends with this process, and yields to the apps.
        let mut command = new_command("setpriv");
        command.args(["--pdeathsig=KILL", "nice", "--adjustment=10", "ionice", "--ignore", "--classdata=7"]);
        command.arg(find_program()?).args(["--json", "--stuck-request-timeout=1m"]);
        command.args(&self.options).args(&call.arguments);
        command.envs(self.environment.iter().cloned()).env("RESTIC_PROGRESS_FPS", "1");
        // The kernel has no path for a directory in another mount namespace.
        let directory = call.directory.unwrap_or(Path::new("/"));
        command.current_dir(directory).env("PWD", directory).stdin(Stdio::null()).stdout(Stdio::piped());
        Ok(command)
    }
}

/// The one of the package first, since an older one reports success for some failures.
fn find_program() -> Result<PathBuf, Failure> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let directories = [PathBuf::from("/usr/lib/hearth")].into_iter().chain(std::env::split_paths(&path));
    let found = directories.map(|directory| directory.join("restic")).find(|program| program.is_file());
    found.ok_or_else(|| Failure::Target("restic is not installed; install version 0.19 or newer".into()))
}

pub(super) fn check_version() -> Result<(), Failure> {
    let program = find_program()?;
    let text = crate::program::run(&[&program.to_string_lossy(), "version"], "")?;
    let version = text.split_whitespace().nth(1).unwrap_or_default();
    let numbers = Vec::from_iter(version.split('.').map_while(|number| number.parse::<u32>().ok()));
    match numbers >= vec![0, 19] {
        true => Ok(()),
        false => Err(Failure::Target(format!(
            "{} has version {version}, which reports some failures as success; install 0.19 or newer",
            program.display()
        ))),
    }
}

/// Kills restic when its caller gives up.
struct Process(Option<Child>);

impl Drop for Process {
    fn drop(&mut self) {
        let Some(mut child) = self.0.take() else { return };
        drop(child.kill());
        // A process that waits for a dead disk does not end at once.
        let (sender, ended) = sync_channel(1);
        std::thread::spawn(move || sender.send(child.wait().is_ok()));
        let _ = ended.recv_timeout(Duration::from_secs(5));
    }
}

fn forward(stream: Option<impl Read + Send + 'static>, is_error: bool, lines: SyncSender<(Vec<u8>, bool)>) {
    let Some(mut stream) = stream.map(BufReader::new) else { return };
    std::thread::spawn(move || {
        loop {
            let mut line = Vec::new();
            let read = (&mut stream).take(MAX_DESCRIPTION_BYTES as u64 + 1).read_until(b'\n', &mut line);
            if !read.is_ok_and(|count| count > 0) || lines.send((line, is_error)).is_err() {
                return;
            }
        }
    });
}

/// What restic has said so far.
struct Watch {
    messages: Vec<String>,
    retrying_since: Option<Instant>,
    progress: [u64; 3],
    advanced_at: Instant,
}

impl Watch {
    fn note_message(&mut self, message: &Message, job: &Job) {
        let progress = [message.total_files, message.files_done, message.bytes_done];
        match message.message_type.as_str() {
            "status" if progress != self.progress => {
                // The search for files goes on while the target is away.
                self.retrying_since = self.retrying_since.filter(|_| progress[1..] == self.progress[1..]);
                (self.progress, self.advanced_at) = (progress, Instant::now());
                job.set_progress(CopyProgress {
                    done_bytes: message.bytes_done,
                    total_bytes: message.total_bytes,
                });
            }
            "exit_error" => self.remember(&message.message),
            _ => {}
        }
    }

    fn note_text(&mut self, text: &str) -> Result<(), Failure> {
        if text.contains("operation successful after") {
            self.retrying_since = None;
            self.messages.clear();
        } else if !text.is_empty() {
            self.remember(text);
        }
        if text.contains(", retrying after ") {
            self.retrying_since.get_or_insert_with(Instant::now);
            if diagnosis::is_final(text) {
                return Err(diagnosis::diagnose(&self.messages));
            }
        }
        Ok(())
    }

    fn remember(&mut self, text: &str) {
        self.messages.drain(..self.messages.len().saturating_sub(MAX_MESSAGES));
        self.messages.push(text.to_owned());
    }

    fn check(&self, patience: Option<Duration>) -> Result<(), Failure> {
        if self.retrying_since.is_some_and(|since| since.elapsed() > RETRY_TIME) {
            return Err(Failure::Target(diagnosis::diagnose(&self.messages).into_message()));
        }
        match patience.filter(|patience| self.advanced_at.elapsed() > *patience) {
            Some(patience) => Err(Failure::Target(format!(
                "The target has not answered for {} seconds; check that it runs, its address and the network",
                patience.as_secs()
            ))),
            None => Ok(()),
        }
    }
}
