//! Backs up and restores an app or a Folder on a *joined* machine, which is any machine but the main one. Only the main
//! machine runs restic and has the backup keys, so the data passes through it.
//!
//! For a backup, the app stops only while a consistent *sealed copy* is made on its own disk, so a slow network doesn't
//! prolong the downtime. That copy and the user files are then synced to a *kept copy* on the main machine, and
//! uploaded from there. The kept copy remains between backups, so only changes are transferred.
//!
//! A restore downloads to the main machine, and then sends the data to the joined machine.

use std::sync::PoisonError;
use std::time::Duration;

use hearth_backends::Backends;
use hearth_backends::machine_transfer::{Copied, MAX_UNREADABLE, Tree, copy_readable};
use hearth_backends::snapshots::rounded_up;
use hearth_backends::transfers::{
    BackupTree, Destination, Lane, Report, Seal, Selection, Source, Transfer, Work,
};
use hearth_backends::volumes::DataDir;
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::{App, Folder};
use hearth_meta::node::MAIN;
use hearth_meta::{Text, text};

use super::BackupContext;
use super::procedure::{Halt, Phase};

const CLEAN_UP_DEADLINE: Duration = Duration::from_mins(2);
/// Limits a joined machine's message about an unreadable file, which is untrusted and ends up in a status.
const MAX_PROBLEM_LENGTH: usize = 300;

/// Identifies an app's sealed copy. `seal` contains the app's Secrets, so this is only held in memory, and the copy
/// is repeated after a server restart.
#[derive(Clone)]
pub(super) struct Sealed {
    paths: Vec<String>,
    seal: Seal,
}

struct JoinedTransfer<'a> {
    phase: &'a Phase<'a>,
    node: &'a str,
    joined: Backends,
}

/// The name of the main machine's copy of an App or a Folder, for [`Work::RemoveCopies`].
pub(super) fn copy_name(object: &Object) -> String {
    if object.node() == MAIN { object.uid().to_owned() } else { kept_copy_name(object.uid(), object.node()) }
}

fn kept_copy_name(uid: &str, node: &str) -> String {
    format!("{uid}@{node}")
}

fn describe_unreadable(directory: &str, problem: &str) -> String {
    let text = format!("{directory}/{problem}").replace(char::is_control, " ");
    text.trim_start_matches('/').chars().take(MAX_PROBLEM_LENGTH).collect()
}

pub(super) fn apps_and_folders(store: &Store) -> Vec<std::sync::Arc<Object>> {
    [Query::of::<App>(), Query::of::<Folder>()]
        .into_iter()
        .flat_map(|query| store.list(&query).items)
        .collect()
}

/// Runs one backup or restore step for data on the joined machine `node`.
pub(super) async fn transfer(phase: &Phase<'_>, node: &str, work: Work) -> Result<Transfer, Halt> {
    JoinedTransfer { phase, node, joined: phase.home.on(node)?.backends }.transfer(work).await
}

/// Runs the cleanup that `work_for` returns for each connected joined machine. Errors are ignored, because the next
/// Backup or Restore cleans up again.
pub(super) async fn clean_up(home: &BackupContext, lane: Lane, work_for: impl Fn(&str) -> Work) {
    let run = |(node, joined): (String, BackupContext)| {
        let work = work_for(&node);
        async move {
            while matches!(joined.backends.transfers.run(lane, &work).await, Ok(Transfer::Running(_))) {}
        }
    };
    let all = Vec::from_iter(home.list_joined().into_iter().map(run));
    if !all.is_empty() {
        home.store.clock().timeout(CLEAN_UP_DEADLINE, futures::future::join_all(all)).await;
    }
}

impl JoinedTransfer<'_> {
    async fn transfer(&self, work: Work) -> Result<Transfer, Halt> {
        match work {
            Work::Copy { instance, paths, seal: Some(seal) } => {
                let seal = Some(self.keep_description(&instance, &paths, seal));
                self.on_joined(Work::Copy { instance, paths, seal }).await
            }
            Work::Freeze { instance, paths, seal: Some(seal), dumps } => {
                let seal = Some(self.keep_description(&instance, &paths, seal));
                self.on_joined(Work::Freeze { instance, paths, seal, dumps }).await
            }
            Work::Copy { .. } | Work::Freeze { .. } | Work::Exchange { .. } => self.on_joined(work).await,
            Work::Upload { target, label, source } => {
                // An upload from before a restart would read the kept copy while it changes.
                self.phase.home.backends.transfers.cancel(Lane::Backup).await?;
                let backup = match &source {
                    Source::SealedApp { sealed_for: Some(other), .. } => other.clone(),
                    _ => label.backup.clone(),
                };
                match self.collect(source, &backup).await? {
                    Some(source) => self.on_main(Work::Upload { target, label, source }).await,
                    None => Ok(Transfer::CopyLost),
                }
            }
            Work::Download { from, id, paths } => {
                self.on_main(Work::Fetch { from, paths: paths.clone() }).await?;
                self.deliver(Some(id.instance.clone()), Work::AcceptDownload { id, paths }).await
            }
            Work::RestoreFiles { from, into, selection, keep_changed_as } => {
                let (owner, path, unreadable) = self.update_kept_from_live(&into, Some(&selection)).await?;
                // An unreadable file would count as missing, and be replaced.
                if let Some(first) = unreadable.first().filter(|_| selection == Selection::Missing) {
                    return Err(text!(
                        SomeFilesUnreadable,
                        "Some files could not be read, such as {first}",
                        first = Text::detail(first)
                    )
                    .into());
                }
                let instance = into.data_dir().map(|data_dir| data_dir.instance.clone());
                let accept = Work::AcceptFiles { into, keep_changed_as, selection: selection.clone() };
                let fetched = self.on_main(Work::FetchFiles { from, owner, path, selection }).await?;
                match (fetched, self.deliver(instance, accept).await?) {
                    (Transfer::Done(report), Transfer::Done(Report { kept_files, kept, .. })) => {
                        Ok(Transfer::Done(Report { kept_files, kept, ..report }))
                    }
                    _ => Ok(Transfer::CopyLost),
                }
            }
            other => self.on_main(other).await,
        }
    }

    /// Returns the seal for the joined machine, which gets no Secrets.
    fn keep_description(&self, instance: &str, paths: &[String], seal: Seal) -> Seal {
        let bare = Seal { backup: seal.backup.clone(), description: String::new() };
        let mut sealed = self.phase.home.sealed.lock().unwrap_or_else(PoisonError::into_inner);
        sealed.retain(|uid, _| self.phase.home.store.by_uid(uid).is_some());
        sealed.insert(instance.to_owned(), Sealed { paths: paths.to_vec(), seal });
        bare
    }

    async fn on_main(&self, work: Work) -> Result<Transfer, Halt> {
        self.phase.run_on(&self.phase.home.backends, work).await
    }

    async fn on_joined(&self, work: Work) -> Result<Transfer, Halt> {
        self.phase.run_on(&self.joined, work).await.map_err(Halt::for_item_only)
    }

    /// Updates the kept copy, and returns it as the source of the upload. Returns `None` if the sealed copy is lost.
    async fn collect(&self, source: Source, backup: &str) -> Result<Option<Source>, Halt> {
        let (instance, sealed_paths, live_paths, description) = match source {
            Source::Folder { folder, description } => {
                let (owner, path, unreadable) =
                    self.update_kept_from_live(&Destination::Folder(folder), None).await?;
                return Ok(Some(Source::Kept { owner, paths: vec![path], description, unreadable }));
            }
            Source::LiveApp { instance, live_paths, description } => {
                (instance, Vec::new(), live_paths, description)
            }
            Source::SealedApp { instance, live_paths, .. } => {
                let sealed = self
                    .phase
                    .home
                    .sealed
                    .lock()
                    .unwrap_or_else(PoisonError::into_inner)
                    .get(&instance)
                    .cloned();
                let sealed = sealed.filter(|it| it.seal.backup == backup);
                let Some(Sealed { paths, seal }) = sealed else { return Ok(None) };
                (instance, paths, live_paths, seal.description)
            }
            Source::Home { .. } | Source::Kept { .. } => return Ok(Some(source)),
        };
        let owner = kept_copy_name(&instance, self.node);
        let data_dir = |path: &String| DataDir { instance: instance.clone(), path: path.clone() };
        let mut unreadable = Vec::new();
        for path in &sealed_paths {
            let sealed = BackupTree::Sealed { data_dir: data_dir(path), backup: backup.to_owned() };
            unreadable.extend(self.update_kept(sealed, &owner, path, None).await?);
        }
        for path in &live_paths {
            let live = BackupTree::Live(Destination::DataDir(data_dir(path)));
            unreadable.extend(self.update_kept(live, &owner, path, None).await?);
        }
        unreadable.truncate(MAX_UNREADABLE);
        Ok(Some(Source::Kept { owner, paths: [sealed_paths, live_paths].concat(), description, unreadable }))
    }

    /// Updates the kept copy of live data. Returns its owner and path, and some of the files that could not be read.
    async fn update_kept_from_live(
        &self,
        live: &Destination,
        restored: Option<&Selection>,
    ) -> Result<(String, String, Vec<String>), Halt> {
        let (owner, path) = match live {
            Destination::DataDir(it) => (kept_copy_name(&it.instance, self.node), it.path.clone()),
            Destination::Folder(it) => {
                let folder = self.phase.home.store.get(&Key::of::<Folder>(&it.namespace, &it.name));
                (
                    kept_copy_name(
                        folder
                            .ok_or_else(|| text!(ItemDoesNotExist, "This app or folder does not exist"))?
                            .uid(),
                        self.node,
                    ),
                    String::new(),
                )
            }
        };
        let unreadable = self.update_kept(BackupTree::Live(live.clone()), &owner, &path, restored).await?;
        Ok((owner, path, unreadable))
    }

    /// Updates one kept copy. Returns some of the files that could not be read, by their paths in the item.
    async fn update_kept(
        &self,
        from: BackupTree,
        owner: &str,
        path: &str,
        restored: Option<&Selection>,
    ) -> Result<Vec<String>, Halt> {
        let (home, to) = (self.phase.home, BackupTree::Kept { owner: owner.into(), path: path.into() });
        let (copied, unreadable) = self.copy((&self.joined, from), (&home.backends, to), restored).await?;
        let Copied::NoRoom { missing_bytes } = copied else {
            return Ok(unreadable
                .iter()
                .take(MAX_UNREADABLE)
                .map(|it| describe_unreadable(path, it))
                .collect());
        };
        // The backup's next item may fit. A restore keeps the copy, which the next backup would refill with damaged files.
        if restored.is_none() {
            let others =
                apps_and_folders(&home.store).into_iter().map(|it| copy_name(&it)).filter(|it| it != owner);
            self.on_main(Work::RemoveCopies { except: others.collect() }).await?;
        }
        Err(text!(
            NoRoomForRelayCopy,
            "Machine {main} does not have enough space for a copy of this data from {node}; free up at least {size} \
             on {main}, or exclude the data from the backup",
            main = MAIN,
            node = self.node,
            size = rounded_up(missing_bytes)
        ).into())
    }

    /// Sends the data fetched from the target to the joined machine, and runs `accept` there.
    async fn deliver(&self, instance: Option<String>, accept: Work) -> Result<Transfer, Halt> {
        // An `accept` job from before a restart would move files away while they arrive.
        self.joined.transfers.cancel(Lane::Restore).await.map_err(Halt::for_item_only)?;
        let from = (&self.phase.home.backends, BackupTree::Fetched);
        match self.copy(from, (&self.joined, BackupTree::Received { instance }), None).await?.0 {
            Copied::Complete => self.on_joined(accept).await,
            Copied::NoRoom { missing_bytes } => Err(text!(
                NoRoomForRestoredData,
                "Machine {node} does not have enough space for the restored data; free up at least {size} there, then \
                 restore again",
                node = self.node,
                size = rounded_up(missing_bytes)
            ).into()),
        }
    }

    async fn copy(
        &self,
        from: (&Backends, BackupTree),
        to: (&Backends, BackupTree),
        restored: Option<&Selection>,
    ) -> Result<(Copied, Vec<String>), Halt> {
        let (is_in_use, report) = (matches!(from.1, BackupTree::Live(_)), |copied| self.phase.report(copied));
        let (from, to) = ((from.0, &Tree::Backup(from.1)), (to.0, &Tree::Backup(to.1)));
        copy_readable(from, to, is_in_use, restored, &report).await.map_err(Halt::for_item_only)
    }
}
