//! Tells whether the server of a network mount answers, and keeps one that does not from holding up anything else.
//!
//! Any call on such a mount may hang for ever, and its thread cannot be taken back. So a path is first looked up in the
//! table of mounts, which touches no file system. Only a network mount is then asked for its free space, which no client
//! answers from memory. All callers share one question per file system, and its thread ends with the answer.
//!
//! Links in a path are not followed, since that would touch it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use hearth_backends::BackendError;
use rustix::io::Errno;
use tokio::sync::{Semaphore, oneshot};

use crate::base::blocking::run_blocking;
use crate::base::hardware::table::{Entry, MountTable, format_device};
use crate::base::transient::host_path;

const NETWORK_FILE_SYSTEMS: [&str; 7] = ["nfs", "nfs4", "cifs", "smb3", "ceph", "fuse.sshfs", "fuse.rclone"];
/// How long after its start anybody waits for a question.
const PATIENCE: Duration = Duration::from_secs(3);
/// Work that has begun is awaited for longer, since the server may be starting its disks.
const PATIENCE_WITH_WORK: Duration = Duration::from_secs(15);
/// The most threads that [`Remote::run`] can lose to one file system.
const MAX_THREADS: usize = 8;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    /// The server has answered, or the path is on no network mount.
    Given,
    /// The server has owed an answer for this long.
    Overdue(Duration),
    /// Such as `HOSTDOWN` while the client reconnects, or `STALE` and `NOTCONN` if only a new mount helps.
    Failed(Errno),
}

/// What is known about one network file system, which all its mounts share.
struct Server {
    question: Mutex<Question>,
    answered: Condvar,
    threads: Arc<Semaphore>,
}

struct Question {
    open_since: Option<Instant>,
    /// The start of the first question that has had no good answer. A soft mount fails each one after a while.
    silent_since: Option<Instant>,
    last_answer: Answer,
}

/// Asks the server of a path. It waits for three seconds at most, and not at all once an answer is overdue.
pub(crate) fn ask(path: &Path) -> Result<Answer, BackendError> {
    Ok(MountTable::load()?.find(path).map_or(Answer::Given, ask_mount))
}

/// Like [`ask`], for a caller that has the table.
pub(crate) fn ask_mount(mount: &Entry) -> Answer {
    if !is_network(mount) {
        return Answer::Given;
    }
    let point = host_path(&mount.point);
    Server::of(mount).ask(PATIENCE, move || rustix::fs::statvfs(point).map(drop))
}

/// Fails with [`BackendError::Unavailable`] unless the path can be touched now.
pub(crate) fn check(path: &Path) -> Result<(), BackendError> {
    if ask(path)? == Answer::Given { Ok(()) } else { Err(no_answer(path)) }
}

/// Whether another computer serves it. A program that mounts SMB is known by its source, `//server/share`.
pub(crate) fn is_network(mount: &Entry) -> bool {
    NETWORK_FILE_SYSTEMS.contains(&mount.file_system.as_str())
        || mount.file_system.starts_with("fuse") && mount.source.starts_with("//")
}

/// Whether the files of this device keep their inode numbers. On an SMB mount without `serverino`, a file gets a new number
/// whenever the kernel has dropped it from its cache.
pub(crate) fn has_stable_inodes(device: u64) -> bool {
    static UNSTABLE: Mutex<Option<(Instant, Vec<String>)>> = Mutex::new(None);
    if rustix::fs::major(device) != 0 {
        return true;
    }
    let mut cache = UNSTABLE.lock().unwrap_or_else(PoisonError::into_inner);
    cache.take_if(|(loaded_at, _)| loaded_at.elapsed() > Duration::from_secs(1));
    let (_, devices) = cache.get_or_insert_with(|| {
        (Instant::now(), MountTable::load().map(|table| list_unstable_devices(&table)).unwrap_or_default())
    });
    !devices.contains(&format_device(device))
}

fn list_unstable_devices(table: &MountTable) -> Vec<String> {
    let is_unstable = |mount: &&Entry| {
        ["cifs", "smb3"].contains(&mount.file_system.as_str())
            && !mount.options.iter().any(|option| option == "serverino")
    };
    table.entries().iter().filter(is_unstable).map(|mount| mount.device.clone()).collect()
}

/// Like [`run_blocking`], for work at a path that may be on a network mount.
pub(crate) async fn run_at<T: Send + 'static>(
    path: PathBuf,
    work: impl FnOnce() -> Result<T, BackendError> + Send + 'static,
) -> Result<T, BackendError> {
    match Remote::find(path).await? {
        Some(remote) => remote.unless_silent(remote.run(work)).await,
        None => run_blocking(work).await,
    }
}

/// The mount points that had a local file system within the last second. A transfer asks for each block, and the table of
/// mounts grows with the number of containers.
fn recent_local_mounts() -> MutexGuard<'static, BTreeMap<PathBuf, Instant>> {
    static LOCAL: Mutex<BTreeMap<PathBuf, Instant>> = Mutex::new(BTreeMap::new());
    let mut mounts = LOCAL.lock().unwrap_or_else(PoisonError::into_inner);
    mounts.retain(|_, seen_at| seen_at.elapsed() < Duration::from_secs(1));
    mounts
}

/// A network mount whose server has just answered.
pub(crate) struct Remote {
    server: Arc<Server>,
    point: PathBuf,
}

impl Remote {
    /// `None` if the path is on no network mount. Fails like [`check`].
    pub(crate) async fn find(path: PathBuf) -> Result<Option<Self>, BackendError> {
        if recent_local_mounts().contains_key(&path) {
            return Ok(None);
        }
        run_blocking(move || {
            let table = MountTable::load()?;
            let Some(mount) = table.find(&path) else { return Ok(None) };
            if !is_network(mount) {
                recent_local_mounts().extend((mount.point == path).then(|| (path, Instant::now())));
                return Ok(None);
            }
            if ask_mount(mount) != Answer::Given {
                return Err(no_answer(&path));
            }
            Ok(Some(Self { server: Server::of(mount), point: mount.point.clone() }))
        })
        .await
    }

    /// Takes none of the shared threads.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> Result<T, BackendError> + Send + 'static,
    ) -> Result<T, BackendError> {
        let (permit, (sender, result)) =
            (self.server.threads.clone().acquire_owned().await, oneshot::channel());
        let runtime = tokio::runtime::Handle::current();
        let run = move || {
            let _held = (permit, runtime.enter());
            let _ = sender.send(work());
        };
        std::thread::Builder::new()
            .name("network-mount".into())
            .spawn(run)
            .map_err(|error| BackendError::Unavailable(format!("cannot start a thread: {error}")))?;
        result.await.unwrap_or_else(|_| Err(BackendError::Unavailable("a disk operation panicked".into())))
    }

    /// Stops waiting if the server falls silent. What runs on a thread still continues when the server returns.
    pub(crate) async fn unless_silent<T>(
        &self,
        work: impl Future<Output = Result<T, BackendError>>,
    ) -> Result<T, BackendError> {
        tokio::select! {
            result = work => result,
            () = self.await_silence() => Err(BackendError::Unavailable("the server of the disk has stopped answering".into())),
        }
    }

    async fn await_silence(&self) {
        loop {
            tokio::time::sleep(PATIENCE).await;
            let point = host_path(&self.point);
            let answer = self.server.ask(Duration::ZERO, move || rustix::fs::statvfs(point).map(drop));
            if matches!(answer, Answer::Overdue(time) if time > PATIENCE_WITH_WORK) {
                return;
            }
        }
    }
}

fn no_answer(path: &Path) -> BackendError {
    BackendError::Unavailable(format!("the server that holds {} does not answer", path.display()))
}

impl Server {
    fn new() -> Arc<Self> {
        Arc::new(Self {
            question: Mutex::new(Question {
                open_since: None,
                silent_since: None,
                last_answer: Answer::Given,
            }),
            answered: Condvar::new(),
            threads: Arc::new(Semaphore::new(MAX_THREADS)),
        })
    }

    /// The kernel gives the number of a file system to no other while a call hangs in it.
    fn of(mount: &Entry) -> Arc<Self> {
        static SERVERS: Mutex<BTreeMap<String, Arc<Server>>> = Mutex::new(BTreeMap::new());
        let mut servers = SERVERS.lock().unwrap_or_else(PoisonError::into_inner);
        servers.entry(mount.device.clone()).or_insert_with(Self::new).clone()
    }

    fn ask(
        self: &Arc<Self>,
        patience: Duration,
        call: impl FnOnce() -> Result<(), Errno> + Send + 'static,
    ) -> Answer {
        let mut question = self.question.lock().unwrap_or_else(PoisonError::into_inner);
        let since = question.open_since.unwrap_or_else(Instant::now);
        if question.open_since.is_none() {
            let server = self.clone();
            let run = move || {
                let last_answer = match call() {
                    // A server that cannot tell its free space has answered too.
                    Ok(()) | Err(Errno::NOSYS | Errno::NOTSUP) => Answer::Given,
                    Err(errno) => Answer::Failed(errno),
                };
                let mut question = server.question.lock().unwrap_or_else(PoisonError::into_inner);
                let silent_since = question.silent_since.filter(|_| last_answer != Answer::Given);
                *question = Question { open_since: None, silent_since, last_answer };
                server.answered.notify_all();
            };
            if std::thread::Builder::new().name("question".into()).spawn(run).is_err() {
                return Answer::Failed(Errno::AGAIN);
            }
            question.open_since = Some(since);
        }
        let silent_since = *question.silent_since.get_or_insert(since);
        // Otherwise callers would wait again and again while a NAS is off.
        let patience = if silent_since == since { patience } else { patience / 10 };
        let is_open = |question: &mut Question| question.open_since == Some(since);
        let waited =
            self.answered.wait_timeout_while(question, patience.saturating_sub(since.elapsed()), is_open);
        let (mut question, _) = waited.unwrap_or_else(PoisonError::into_inner);
        if is_open(&mut question) { Answer::Overdue(silent_since.elapsed()) } else { question.last_answer }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use super::*;

    const FOR_EVER: Duration = Duration::from_secs(3600);

    #[test]
    fn silent_server_is_asked_once_until_it_answers() {
        let (server, (release, released)) = (Server::new(), mpsc::channel::<()>());
        let hang = move || released.recv().map_err(|_| Errno::IO);
        assert!(matches!(server.ask(Duration::ZERO, hang), Answer::Overdue(_)));
        let (second, was_asked) = mpsc::channel();
        let again = move || second.send(()).map_err(|_| Errno::IO);
        assert!(matches!(server.ask(Duration::ZERO, again), Answer::Overdue(_)));
        assert!(was_asked.recv().is_err());

        release.send(()).unwrap();
        assert_eq!(server.ask(FOR_EVER, || Ok(())), Answer::Given);
        assert_eq!(server.ask(FOR_EVER, || Err(Errno::STALE)), Answer::Failed(Errno::STALE));
        assert_eq!(server.ask(FOR_EVER, || Ok(())), Answer::Given);
    }

    #[test]
    fn only_network_mounts_are_asked() {
        let table = MountTable::parse(
            "1 1 8:1 / / rw - ext4 /dev/sda1 rw\n\
             2 1 0:40 / /absent/pool rw - fuse.mergerfs a:b rw\n\
             3 1 0:41 / /absent/smb rw - cifs //nas/films rw\n\
             4 1 0:42 / /absent/nfs rw - nfs4 nas:/films rw\n\
             5 1 0:43 / /absent/program rw - fuse //nas/films rw\n",
        );
        assert_eq!(Vec::from_iter(table.entries().iter().map(is_network)), [false, false, true, true, true]);
        // Its mount point does not exist, so a question would fail.
        assert_eq!(ask_mount(&table.entries()[1]), Answer::Given);
    }
}
