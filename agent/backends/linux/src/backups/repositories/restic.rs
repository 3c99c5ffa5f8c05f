//! Runs restic on one repository, and ends it where it would retry for a quarter of an hour.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::ffi::OsString;
use std::io::{BufRead as _, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{RecvTimeoutError, SyncSender, sync_channel};
use std::time::Duration;

use hearth_backends::transfers::MAX_DESCRIPTION_BYTES;
use hearth_meta::text;
use hearth_trees::job::Job;
use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::diagnosis::{self, Failure};
use super::view::View;
use crate::base::program::new_command;

mod array;
mod watch;

use array::ArrayReader;
use watch::Watch;

const UNLOCK_TIME: Duration = Duration::from_secs(60);
const CANCEL_CHECK_INTERVAL: Duration = Duration::from_millis(200);

const ARRAY_PIECE_BYTES: usize = 32 << 10;
const MAX_SUSPECTS: usize = 1000;
/// How many digits of an ID restic prints in a message.
const SHORT_ID_LENGTH: usize = 10;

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
    /// The beginnings of the IDs of the packs that restic has failed to read.
    pub(super) suspects: RefCell<BTreeSet<String>>,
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
    /// Its output is the contents of a file, which is passed on in pieces of at most this size.
    pub(super) raw_piece_bytes: Option<usize>,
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
    pub(super) data_added_packed: u64,
    pub(super) backup_start: String,
    #[serde(flatten)]
    pub(super) summary: Summary,
    /// The part of a backup in which an error has happened.
    pub(super) during: String,
    pub(super) num_errors: u64,
    /// A file that differs between two snapshots, and how.
    pub(super) path: String,
    pub(super) modifier: String,
}

/// What a backup has saved. The counts compare it with the snapshot before.
#[derive(Clone, Copy, Default, Deserialize)]
#[serde(default)]
pub(super) struct Summary {
    pub(super) total_bytes_processed: u64,
    pub(super) total_files_processed: u64,
    pub(super) files_new: u64,
    pub(super) files_changed: u64,
    pub(super) files_unmodified: u64,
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
    pub(super) fn has_suspects(&self) -> bool {
        !self.suspects.borrow().is_empty()
    }

    pub(super) fn take_suspects(&self) -> BTreeSet<String> {
        self.suspects.take()
    }

    fn note_suspect(&self, error: &str) {
        let named = ["from pack ", "Load(<data/", "ReadFull(<data/", "LoadRaw(<data/"]
            .iter()
            .find_map(|it| error.split_once(it));
        let id = named.and_then(|(_, rest)| rest.get(..SHORT_ID_LENGTH));
        let mut suspects = self.suspects.borrow_mut();
        if suspects.len() < MAX_SUSPECTS && !diagnosis::is_passing(error) {
            suspects.extend(id.map(str::to_owned));
        }
    }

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

    /// Passes on the elements of a JSON array of any length, one at a time.
    pub(super) fn read_array<T: DeserializeOwned>(
        &self,
        call: Call<'_>,
        mut found: impl FnMut(T),
    ) -> Result<(), Failure> {
        let (call, mut reader) =
            (Call { raw_piece_bytes: Some(ARRAY_PIECE_BYTES), ..call }, ArrayReader::default());
        let unreadable = |cause: String| {
            Failure::Other(format!("cannot read the output of `restic {}`: {cause}", call.arguments[0]))
        };
        let ending = self.run(&call, |line| match line {
            Line::Text(piece) => reader.read(piece, &mut found).map_err(unreadable),
            Line::Message(_) => Ok(()),
        })?;
        match ending {
            Ending::Complete => reader.finish().map_err(unreadable),
            Ending::Incomplete => Err(unreadable("it has failed in part".into())),
        }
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
            let piece_bytes = call.raw_piece_bytes.unwrap_or(MAX_DESCRIPTION_BYTES + 1);
            forward(child.stdout.take(), (false, piece_bytes), sender.clone());
            forward(child.stderr.take(), (true, MAX_DESCRIPTION_BYTES + 1), sender);
        }
        let mut watch =
            Watch::new(process.0.as_ref().map(Child::id), call.patience, self.local_path.is_some());
        loop {
            self.job.advance(0)?;
            let (line, is_error) = match lines.recv_timeout(CANCEL_CHECK_INTERVAL) {
                Ok(line) => line,
                Err(RecvTimeoutError::Timeout) => (Vec::new(), true),
                Err(RecvTimeoutError::Disconnected) => break,
            };
            // Other JSON is the output that was asked for.
            let is_message =
                (is_error || call.raw_piece_bytes.is_none()) && line.starts_with(b"{\"message_type\"");
            match is_message.then(|| serde_json::from_slice::<Message>(&line).ok()).flatten() {
                // A check wraps what other commands print as text.
                Some(Message { message, .. }) if watch::is_about_retry(&message) => {
                    self.note_suspect(&message);
                    watch.note_text(&message)?;
                }
                Some(message) => {
                    watch.note_message(&message, self.job);
                    self.note_suspect(&message.error.message);
                    read(Line::Message(&message))?;
                }
                None if is_error => {
                    let text = String::from_utf8_lossy(&line);
                    self.note_suspect(&text);
                    watch.note_text(text.trim())?;
                }
                None => read(Line::Text(&line))?,
            }
            watch.check()?;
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
    found.ok_or_else(|| {
        Failure::Target(text!(ResticMissing, "restic is not installed; install version 0.19 or newer"))
    })
}

pub(super) fn check_version() -> Result<(), Failure> {
    let program = find_program()?;
    let text = crate::base::program::run(&[&program.to_string_lossy(), "version"], "")?;
    let version = text.split_whitespace().nth(1).unwrap_or_default();
    let numbers = Vec::from_iter(version.split('.').map_while(|number| number.parse::<u32>().ok()));
    match numbers >= vec![0, 19] {
        true => Ok(()),
        false => Err(Failure::Target(text!(
            ResticTooOld,
            "{program} is version {version}, which reports some failures as successes; install 0.19 or newer",
            program = program.display()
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

fn forward(
    stream: Option<impl Read + Send + 'static>,
    (is_error, max_bytes): (bool, usize),
    lines: SyncSender<(Vec<u8>, bool)>,
) {
    let Some(mut stream) = stream.map(BufReader::new) else { return };
    std::thread::spawn(move || {
        loop {
            let mut line = Vec::new();
            let read = (&mut stream).take(max_bytes as u64).read_until(b'\n', &mut line);
            if !read.is_ok_and(|count| count > 0) || lines.send((line, is_error)).is_err() {
                return;
            }
        }
    });
}
