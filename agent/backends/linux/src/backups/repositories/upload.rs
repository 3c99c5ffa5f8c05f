//! Saves items in a repository. Each item is one snapshot of restic.

use std::fs::{self, File};
use std::io::Write as _;
use std::os::fd::AsFd as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::Path;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::machine_transfer::MAX_UNREADABLE;
use hearth_backends::saved_item::{ItemLabel, SavedItem};
use hearth_backends::snapshot_index::Entry;
use hearth_backends::target_record::describe_mass_change;
use hearth_backends::transfers::{MAX_DESCRIPTION_BYTES, Report, Source, Transfer};
use hearth_kinds::backup::Item;
use hearth_kinds::backup_target::MassChange;
use hearth_meta::name::{check_dns_label, check_dns_subdomain};
use hearth_trees::directory::Directory;
use hearth_trees::walk;

use super::changes::{Comparison, Loss, Outcome};
use super::diagnosis::{Failure, shorten};
use super::footprint::Footprint;
use super::record::{Record, RecordFile, UploadEvent, name_uploader, now};
use super::restic::{Call, Ending, Line, Message, Restic, Summary};
use super::{Machine, catalog};
use crate::base::mounts::list_mounts;
use crate::base::room;
use crate::storage::disks::parts::{self, Reading};
use crate::users::accounts::hashes;

pub(super) const DESCRIPTION: &str = "hearth/backup.json";
pub(super) const PASSWORDS: &str = "hearth/accounts.json";
pub(super) const VPN_KEY: &str = "hearth/wireguard.key";
pub(super) const GIT_KEYS: &str = "hearth/git-keys.txt";
pub(super) const HOST_PREFIX: &str = "hearth-";
pub(super) const BACKUP_TAG: &str = "backup=";
pub(super) const ITEM_TAG: &str = "item=";
pub(super) const UID_TAG: &str = "uid=";
pub(super) const MACHINE_TAG: &str = "machine=";
pub(super) const SEQUENCE_TAG: &str = "sequence=";
pub(super) const SOURCE_TAG: &str = "source=";
pub(super) const FAILED_HOOK_TAG: &str = "hook=failed";
/// With the ID of a snapshot that lacks files, on a small snapshot that exists only to say so.
pub(super) const INCOMPLETE_TAG: &str = "incomplete=";
/// On such a marker too: the ID of a snapshot, and that of the one from before a mass change, which was held at its time.
pub(super) const AFTER_TAG: &str = "after=";
pub(super) const HELD_TAG: &str = "held=";

/// A disk or a network that hangs must not keep an app stopped.
const UPLOAD_PATIENCE: Duration = Duration::from_mins(10);
/// With fewer files changed, the snapshots are compared only if those are most.
const FEW_FILES: u64 = 5;
/// restic reports these as errors, although no file is missing from the snapshot. A file that was deleted meanwhile is not
/// there to be saved, and after a repair restic reads the files again whose data was lost.
const HARMLESS_ERRORS: [&str; 3] =
    ["no such file or directory", "storing the file again", "the repository could be damaged"];

/// With their paths in the item.
type Directories = Vec<(Directory, String)>;

impl Machine {
    pub(super) fn upload(
        &self,
        (restic, file): (&Restic<'_>, &RecordFile),
        label: &ItemLabel,
        source: &Source,
    ) -> Result<Transfer, Failure> {
        check_dns_label(&label.home)
            .and(check_dns_subdomain(&label.backup))
            .map_err(BackendError::Rejected)?;
        check_item(&label.item)?;
        let nas = match source {
            Source::Folder { folder, .. } => self.find_network_folder(folder)?,
            _ => None,
        };
        let Some((description, directories)) = self.open_source(source, &label.backup)? else {
            return Ok(Transfer::CopyLost);
        };
        if description.len() > MAX_DESCRIPTION_BYTES {
            return Err(Failure::Other(format!(
                "its settings have more than {} MiB",
                MAX_DESCRIPTION_BYTES >> 20
            )));
        }
        directories.iter().try_for_each(|(directory, _)| check_source(directory, restic))?;
        let footprint =
            (!directories.is_empty()).then(|| Footprint::measure(&directories, restic.job)).flatten();
        let description = footprint.iter().fold(description, |text, footprint| footprint.add_to(text));
        // A NAS may have held this work up for so long that a later upload has the view and the record.
        restic.job.advance(0)?;
        let view = self.views.of_item(&label.item)?;
        let top = view.path();
        fs::create_dir(top.join("hearth")).and(fs::create_dir(top.join("data")))?;
        fs::write(top.join(DESCRIPTION), &description)?;
        if matches!(source, Source::Home { .. }) {
            self.write_credentials(&top)?;
        }
        for (directory, path) in &directories {
            restic.job.advance(0)?;
            view.add(format!("data/{path}").trim_end_matches('/'), directory)?;
            check_mounts(directory, &top.join("data").join(path))?;
        }
        restic.job.advance(0)?;
        let before = file.load()?;
        let sequence = before.known.next_sequence(&now());
        let mut tags = format_tags(label, sequence)?;
        tags.extend(footprint.as_ref().map(|footprint| footprint.format_tags(&description)));
        file.append(UploadEvent::Started { label: label.clone(), uploader: name_uploader(&label.backup) })?;
        let started_at = now().0.as_second();
        let (mut item, summary, mut report) = save(restic, label, &tags, &top)?;
        item.sequence = Some(sequence);
        if let Source::Kept { unreadable, .. } = source {
            report.unreadable.extend_from_slice(unreadable);
        }
        // What a NAS did not show while it went away looks deleted.
        if nas.is_some_and(|nas| !nas.is_answering(restic.job)) {
            add_unreadable(&mut report, "all files", "the NAS stopped answering during the backup");
        }
        if self.has_lost_copy(source, &label.backup) {
            add_unreadable(&mut report, "all files", "the temporary copy was removed during the backup");
        }
        // The description is no file of the item.
        let reading = Reading { started_at, files: summary.total_files_processed.saturating_sub(1) };
        let reading = report.unreadable.is_empty().then_some(reading);
        report
            .unreadable
            .extend(directories.iter().flat_map(|(it, _)| parts::find_unreadable(it, reading, restic.job)));
        let size = footprint.map_or(u64::MAX, |footprint| footprint.bytes + description.len() as u64);
        item.bytes = item.bytes.min(size);
        report.bytes = summary.total_bytes_processed.min(size).saturating_sub(description.len() as u64);
        item.is_incomplete |= !report.unreadable.is_empty();
        let paths = Vec::from_iter(directories.into_iter().map(|(_, path)| path));
        let upload = Upload { restic, live: &top.join("data"), paths: &paths, summary: &summary };
        let (change, is_undone) = upload.compare(&mut item, &before)?;
        let has_suspects = restic.has_suspects();
        file.append(UploadEvent::Saved { item: Box::new(item.clone()), change, is_undone, has_suspects })?;
        if !report.unreadable.is_empty() {
            catalog::mark_incomplete(restic, &file.0, &item)?;
        }
        Ok(Transfer::Done(Report { changes: item.changes, ..report }))
    }

    /// Uninstalling or moving an app removes its copy. restic would take the missing files for ones that the app deleted.
    fn has_lost_copy(&self, source: &Source, backup: &str) -> bool {
        let Source::SealedApp { instance, sealed_for, .. } = source else { return false };
        let copy = self.volumes.disk.open_sealed_copy(instance, sealed_for.as_deref().unwrap_or(backup));
        !matches!(copy, Ok(Some(_)))
    }

    /// Adds what only root may read. It is outside `data/`, which is all that callers can list or restore.
    fn write_credentials(&self, top: &Path) -> Result<(), Failure> {
        fs::write(top.join(PASSWORDS), serde_json::json!(hashes::export()?).to_string())?;
        let vpn_key = self.tunnel.as_ref().map(|tunnel| tunnel.export_key()).transpose()?.flatten();
        let git_keys = self.git.as_ref().map(|git| git.keys.load_text()).transpose()?.flatten();
        for (path, key) in [(VPN_KEY, vpn_key), (GIT_KEYS, git_keys)] {
            let Some(key) = key else { continue };
            let mut file =
                fs::File::options().write(true).create_new(true).mode(0o600).open(top.join(path))?;
            file.write_all(key.as_bytes())?;
        }
        Ok(())
    }

    /// The description and the directories. `None` if the sealed copy is lost.
    fn open_source(
        &self,
        source: &Source,
        backup: &str,
    ) -> Result<Option<(String, Directories)>, BackendError> {
        let disk = &self.volumes.disk;
        let open_live = |instance: &str, paths: &[String]| -> Result<Vec<_>, BackendError> {
            paths.iter().map(|path| Ok((disk.open_marked(instance, path)?, path.clone()))).collect()
        };
        Ok(Some(match source {
            Source::Home { description } => (description.clone(), Vec::new()),
            Source::Folder { folder, description } => {
                (description.clone(), vec![(self.folders.open_for_backup(folder)?, String::new())])
            }
            Source::LiveApp { instance, live_paths, description } => {
                (description.clone(), open_live(instance, live_paths)?)
            }
            Source::Kept { owner, paths, description, .. } => {
                (description.clone(), self.open_kept(owner, paths)?)
            }
            Source::SealedApp { instance, live_paths, sealed_for } => {
                let backup = sealed_for.as_deref().unwrap_or(backup);
                let Some(mut copy) = disk.open_sealed_copy(instance, backup)? else { return Ok(None) };
                copy.directories.extend(open_live(instance, live_paths)?);
                (copy.description, copy.directories)
            }
        }))
    }
}

/// Runs restic on the view of an item.
fn save(
    restic: &Restic<'_>,
    label: &ItemLabel,
    tags: &str,
    top: &Path,
) -> Result<(SavedItem, Summary, Report), Failure> {
    let host = format!("--host={HOST_PREFIX}{}", label.home);
    let call = Call { directory: Some(top), ..Call::new(&["backup", &host, tags, "data", "hearth"]) };
    let (mut report, mut saved, mut has_harmless_errors) = (Report::default(), None, false);
    let disk = restic.local_path.as_ref().and_then(|path| File::open(path).ok());
    let disk = disk.filter(|disk| !walk::is_network(disk.as_fd()));
    spare_bins(disk.as_ref())?;
    let ending = restic.run(&call.within(UPLOAD_PATIENCE), |line| {
        if matches!(&line, Line::Message(message) if message.message_type == "status") {
            spare_bins(disk.as_ref())?;
        }
        match line {
            Line::Message(last) if last.message_type == "summary" => {
                (report.snapshot, report.added_bytes) = (last.snapshot_id.clone(), last.data_added_packed);
                let describe =
                    |id: &str| catalog::describe(label.clone(), id, &last.backup_start, &last.summary);
                saved = last.snapshot_id.as_deref().and_then(describe).zip(Some(last.summary));
            }
            // The estimate of the size reads the directories on its own.
            Line::Message(error) if error.message_type != "error" || error.during == "scan" => {}
            Line::Message(error) if HARMLESS_ERRORS.iter().any(|it| error.error.message.contains(it)) => {
                has_harmless_errors = true
            }
            Line::Message(error) => note_unreadable(&mut report, error),
            Line::Text(_) => {}
        }
        Ok(())
    })?;
    let is_explained = ending == Ending::Complete || has_harmless_errors || !report.unreadable.is_empty();
    let (item, summary) = saved
        .filter(|_| is_explained)
        .ok_or_else(|| Failure::Other("restic saved no complete snapshot".into()))?;
    Ok((item, summary, report))
}

/// Stops a backup to a local disk before it causes the recycle bins there to be purged.
fn spare_bins(disk: Option<&File>) -> Result<(), Failure> {
    /// About the size of one of restic's packs.
    const PACK_BYTES: u64 = 16 << 20;
    match disk.map(|disk| room::spare_bins_from_program(disk.as_fd(), PACK_BYTES)) {
        Some(Err(error)) if error.kind() == std::io::ErrorKind::StorageFull => Err(Failure::Other(
            "The backup would purge the recycle bins on the target's disk; free some space there, or empty the bins"
                .into(),
        )),
        _ => Ok(()),
    }
}

/// An item that was just saved, while its files can still be read.
struct Upload<'a> {
    restic: &'a Restic<'a>,
    live: &'a Path,
    paths: &'a [String],
    summary: &'a Summary,
}

impl Upload<'_> {
    /// Notes in the item how it differs from its last good backup, and returns the finding if many files are lost. The
    /// second result says that this is no finding because it undoes the one before.
    fn compare(&self, item: &mut SavedItem, before: &Record) -> Result<(Option<MassChange>, bool), Failure> {
        let baseline = before.known.find_baseline(&item.label);
        let files_before = baseline.as_ref().map_or(0, |baseline| baseline.files);
        item.changes =
            Some(catalog::count_changes(item, self.summary, files_before + u64::from(baseline.is_some())));
        // Files that could not be read would look deleted.
        let Some(baseline) = baseline.filter(|_| !item.is_incomplete && !self.paths.is_empty()) else {
            return Ok((None, false));
        };
        // restic has counted against the snapshot with the latest past date, whether or not that is good.
        let is_earlier = |it: &&Entry| it.label.object.is_same_item(&item.label) && it.time <= item.time;
        let parent = before.known.index().iter().filter(is_earlier).max_by_key(|it| it.time.0);
        let is_parent = !before.known.has_unfinished_uploads()
            && parent.is_some_and(|it| it.snapshot == baseline.snapshot);
        let touched = files_before.saturating_sub(self.summary.files_unmodified);
        if is_parent && touched < FEW_FILES && touched * 2 <= files_before {
            return Ok((None, false));
        }
        let (name, after) = (item.label.item.clone(), item.snapshot.clone());
        let compare_with = |before: &str| {
            Comparison {
                restic: self.restic,
                live: self.live,
                directories: self.paths,
                item: &name,
                before,
                after: &after,
            }
            .run()
        };
        let loss = match compare_with(&baseline.snapshot) {
            Ok(outcome) => {
                item.changes = Some(outcome.changes);
                outcome.loss
            }
            // The backup that repairs the damage must not fail over it.
            Err(_) if baseline.is_damaged => self.restic.job.advance(0).map(|()| None)?,
            // Keeping a backup too many is the smaller harm.
            Err(Failure::Other(_)) => {
                self.restic.job.advance(0)?;
                (touched * 2 > files_before).then_some(Loss { directory: None, files: touched, files_before })
            }
            Err(failure) => return Err(failure),
        };
        // A restore of the files from before a change replaces as many as the change did.
        let is_undone = |earlier: &String| {
            let files =
                before.known.index().iter().find(|it| it.snapshot == *earlier).map_or(0, |it| it.files);
            let is_back =
                |Outcome { changes, loss }| loss.is_none() && changes.removed.unsigned_abs() * 2 <= files;
            item.files * 3 >= files_before && compare_with(earlier).is_ok_and(is_back)
        };
        let Some(Loss { directory, files, files_before }) = loss else { return Ok((None, false)) };
        if before.before_change.get(&name).is_some_and(is_undone) {
            return Ok((None, true));
        }
        Ok((
            Some(MassChange { directory, ..describe_mass_change(&baseline, item, files, files_before) }),
            false,
        ))
    }
}

fn format_tags(label: &ItemLabel, sequence: i64) -> Result<String, BackendError> {
    let mut tags =
        format!("--tag={BACKUP_TAG}{},{ITEM_TAG}{},{SEQUENCE_TAG}{sequence}", label.backup, label.item);
    let sources = label.sources.iter().map(|source| (SOURCE_TAG, Some(source)));
    for (prefix, value) in
        [(UID_TAG, label.uid.as_ref()), (MACHINE_TAG, label.machine.as_ref())].into_iter().chain(sources)
    {
        if let Some(value) = value {
            check_dns_label(value).map_err(BackendError::Rejected)?;
            tags.push_str(&format!(",{prefix}{value}"));
        }
    }
    if label.has_failed_hook {
        tags.push_str(&format!(",{FAILED_HOOK_TAG}"));
    }
    Ok(tags)
}

fn check_item(item: &str) -> Result<(), BackendError> {
    item.parse::<Item>().map(drop).map_err(BackendError::Rejected)
}

fn check_source(directory: &Directory, restic: &Restic<'_>) -> Result<(), Failure> {
    let stat = directory.stat()?;
    if restic.ancestors.contains(&(stat.st_dev, stat.st_ino)) {
        return Err(Failure::Other(
            "It contains the backups themselves; exclude it, or choose another target".into(),
        ));
    }
    Ok(())
}

/// `viewed` shows the directory without the mounts in it. A directory that is mounted onto itself is the same in both, and
/// hides nothing. The table of mounts cannot tell that on NFS.
fn check_mounts(directory: &Directory, viewed: &Path) -> Result<(), Failure> {
    let identify = |path: &Path| rustix::fs::lstat(path).ok().map(|found| (found.st_dev, found.st_ino));
    let mounts = list_mounts()?;
    let hides_files = |inner: &&std::path::PathBuf| {
        let relative = inner.strip_prefix(directory.path()).ok().filter(|it| !it.as_os_str().is_empty());
        relative.is_some_and(|relative| identify(inner.as_path()) != identify(&viewed.join(relative)))
    };
    match mounts.iter().map(|mount| &mount.point).find(hides_files) {
        Some(inner) => Err(Failure::Other(format!(
            "Another file system is mounted at {}, which the backup would hold as empty; unmount it",
            inner.display()
        ))),
        None => Ok(()),
    }
}

pub(super) fn note_unreadable(report: &mut Report, error: &Message) {
    let name = error.item.split_once("/data/").map_or(error.item.as_str(), |(_, name)| name);
    add_unreadable(report, name, error.error.message.rsplit(": ").next().unwrap_or_default());
}

pub(super) fn add_unreadable(report: &mut Report, name: &str, cause: &str) {
    if report.unreadable.len() < MAX_UNREADABLE {
        report.unreadable.push(shorten(&format!("{}: {cause}", name.trim_start_matches('/'))));
    }
}
