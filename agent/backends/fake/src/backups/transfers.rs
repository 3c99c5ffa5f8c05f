//! [`Transfers`] of the fake machine.

use async_trait::async_trait;
use hearth_backends::repositories::Target;
use hearth_backends::saved_item::{ItemLabel, SavedItem};
use hearth_backends::snapshots::CopyProgress;
use hearth_backends::transfers::{
    Destination, FreezeReport, KeptAction, KeptSize, Lane, Report, Saved, Selection, Source, Transfer, Work,
};
use hearth_backends::{BackendError, Op, Transfers};
use hearth_meta::Text;

use super::{Directories, StoredItem, findings, folders, journal, transit};
use crate::machine::Machine;
use crate::snapshots::DIRECTORY_BYTES;
use crate::state::State;
use crate::volumes::Node;

#[async_trait]
impl Transfers for Machine {
    async fn run(&self, _lane: Lane, work: &Work) -> Result<Transfer, BackendError> {
        self.call(Op::RunTransfer, work.name(), |state| {
            if let Some(failure) = find_silent_nas(state, work) {
                return Ok(failure);
            }
            Ok(match work.target().map(|target| state.backups.open(target).map(drop)) {
                Some(Err(error)) => {
                    work.target()
                        .into_iter()
                        .for_each(|target| findings::note_unusable(state, target, &error));
                    Transfer::TargetFailed(Text::detail(error.message()).into())
                }
                _ => journal::run(state, work, |state| {
                    execute(state, work).unwrap_or_else(|error| Transfer::Failed(error.message().into()))
                }),
            })
        })
        .await
    }

    async fn cancel(&self, _lane: Lane) -> Result<(), BackendError> {
        self.call(Op::CancelTransfer, "", |_| Ok(())).await
    }
}

/// The real backend gives up after a minute, and says whether the target or only the item has failed.
fn find_silent_nas(state: &State, work: &Work) -> Option<Transfer> {
    let silence = |path: &str| {
        state.storage.is_nas_silent(path).then(|| format!("The NAS that holds {path} is not responding"))
    };
    if let Some(message) = work.target().and_then(|target| silence(target.location.folder.as_deref()?)) {
        return Some(Transfer::TargetFailed(Text::detail(message).into()));
    }
    match work {
        Work::Upload { source: Source::Folder { folder, .. }, .. }
        | Work::RestoreFiles { into: Destination::Folder(folder), .. } => {
            silence(&state.disk.shared.path_of(folder, "")).map(Transfer::Failed)
        }
        _ => None,
    }
}

fn execute(state: &mut State, work: &Work) -> Result<Transfer, BackendError> {
    let mut report = Report::default();
    match work {
        Work::Survey { target, home, .. } => findings::survey(state, target, home)?,
        Work::Repair { target } => state.backups.open(target)?.is_damaged = false,
        Work::Salvage { target, .. } => findings::check(state, target)?,
        Work::Copy { instance, paths, seal } | Work::Freeze { instance, paths, seal, .. } => {
            let directories = state.disk.copy_all(instance, paths)?;
            state.backups.copies.remove(instance);
            if state.disk.estimate(instance, paths).shortage().is_some() {
                return Ok(Transfer::NoRoom);
            }
            let sealed =
                seal.clone().map(|seal| (instance.clone(), (seal.backup, seal.description, directories)));
            state.backups.copies.extend(sealed);
            report.freeze = matches!(work, Work::Freeze { seal: Some(_), .. }).then(FreezeReport::default);
        }
        Work::Upload { target, label, source } => return upload(state, target, label, source),
        Work::Prune { target, series, keep, .. } => findings::prune(state, target, series, keep)?,
        Work::RemoveCopies { except } => {
            state.backups.copies.retain(|instance, _| except.contains(instance));
            state.backups.kept.retain(|owner, _| except.contains(owner));
        }
        Work::Check { target, .. } => findings::check(state, target)?,
        Work::Describe { from } => {
            report.description =
                Some(state.backups.open(&from.target)?.find(&from.snapshot)?.description.clone());
            state.backups.description = Some(from.snapshot.clone()).zip(report.description.clone());
        }
        Work::DescribeAgain { snapshot } => {
            let kept = state.backups.description.clone().filter(|(kept, _)| kept == snapshot);
            let lost = || BackendError::NotFound("the download was removed; restore again".into());
            report.description = Some(kept.ok_or_else(lost)?.1);
        }
        Work::Download { from, id, paths } => {
            state.backups.download = Some((id.uid.clone(), read(state, from, paths)?))
        }
        Work::Exchange { id, markers, taken_at } => {
            if !state.disk.exchange(id, &mut state.backups.download, markers, taken_at)? {
                return Ok(Transfer::Running(CopyProgress::default()));
            }
        }
        Work::RemoveDownload => {
            (state.backups.download, state.backups.description, state.backups.in_transit) = (None, None, None)
        }
        Work::RestoreFiles { from, into: Destination::Folder(folder), selection, keep_changed_as } => {
            report = folders::restore(state, (from, folder), selection, keep_changed_as.as_deref())?
        }
        Work::RestoreFiles { from, into, selection, keep_changed_as } => {
            let saved =
                select(state, from, into.data_dir().map_or("", |it| &it.path), selection, &mut report)?;
            report.kept_files = merge(state, saved, into, selection, keep_changed_as.as_deref())?;
        }
        Work::KeptFiles { set, action } => report.kept = visit_kept(state, &set.within, &set.mark, *action),
        Work::Fetch { from, paths } => state.backups.in_transit = Some(read(state, from, paths)?),
        Work::FetchFiles { from, owner, path, selection } => {
            let saved = select(state, from, path, selection, &mut report)?;
            fetch_into_transit(state, saved, (owner, path), selection)?;
        }
        Work::AcceptDownload { id, .. } => {
            state.backups.download =
                Some((id.uid.clone(), state.backups.in_transit.take().ok_or_else(transit::lost)?))
        }
        Work::AcceptFiles { into, keep_changed_as, selection } => {
            let received = state.backups.in_transit.take().ok_or_else(transit::lost)?;
            report.kept_files = merge(state, received, into, selection, keep_changed_as.as_deref())?;
        }
        Work::RestorePasswords { from, .. } => state
            .accounts
            .import_passwords(&state.backups.open(&from.target)?.find(&from.snapshot)?.passwords),
        Work::RestoreVpnKey { from, may_replace, .. } => restore_vpn_key(state, from, *may_replace)?,
        Work::RestoreGitKeys { from, may_replace, .. } => {
            if let Some(keys) = state.backups.open(&from.target)?.find(&from.snapshot)?.git_keys.clone() {
                state.git.import(&keys, *may_replace)?;
            }
        }
    }
    Ok(Transfer::Done(add_kept(state, work, report)))
}

fn restore_vpn_key(state: &mut State, from: &Saved, may_replace: bool) -> Result<(), BackendError> {
    let key = state.backups.open(&from.target)?.find(&from.snapshot)?.vpn_key.clone();
    key.into_iter().for_each(|key| state.remote.import_key(key, may_replace));
    Ok(())
}

fn add_kept(state: &mut State, work: &Work, mut report: Report) -> Report {
    if let Work::RestoreFiles { into, keep_changed_as: Some(mark), .. }
    | Work::AcceptFiles { into, keep_changed_as: Some(mark), .. } = work
        && report.kept_files > 0
    {
        report.kept = visit_kept(state, into, mark, KeptAction::Measure);
    }
    report
}

fn visit_kept(state: &mut State, within: &Destination, mark: &str, action: KeptAction) -> KeptSize {
    let mut size = KeptSize::default();
    let mut stays = |is_inside: bool, name: &str, bytes: usize| {
        let is_kept = is_inside && name.ends_with(mark);
        if is_kept && action == KeptAction::Measure {
            size.add(KeptSize { files: 1, bytes: bytes as u64 });
        }
        !is_kept || action == KeptAction::Measure
    };
    match within {
        Destination::Folder(folder) => {
            let top = format!("{}/", state.disk.shared.path_of(folder, ""));
            state.disk.shared.files.retain(|path, text| stays(path.starts_with(&top), path, text.len()));
        }
        Destination::DataDir(data_dir) => {
            if let Some(Node::Directory { files, .. }) = state.disk.find_mut(data_dir) {
                files.retain(|name, text| stays(true, name, text.len()));
            }
        }
    }
    size
}

fn fetch_into_transit(
    state: &mut State,
    mut saved: Directories,
    (owner, path): (&str, &str),
    selection: &Selection,
) -> Result<(), BackendError> {
    let kept = transit::read_kept(state, owner, &[path.to_owned()])?;
    for (saved, kept) in saved.values_mut().zip(kept.values()) {
        saved.files.retain(|name, _| *selection != Selection::Missing || !kept.files.contains_key(name));
    }
    state.backups.in_transit = Some(saved);
    Ok(())
}

fn upload(
    state: &mut State,
    target: &Target,
    label: &ItemLabel,
    source: &Source,
) -> Result<Transfer, BackendError> {
    let (description, directories) = match source {
        Source::Home { description } => (description.clone(), Directories::new()),
        Source::Folder { folder, description, .. } => (description.clone(), folders::save(state, folder)),
        Source::LiveApp { instance, live_paths, description } => {
            (description.clone(), state.disk.copy_all(instance, live_paths)?)
        }
        Source::Kept { owner, paths, description, .. } => {
            (description.clone(), transit::read_kept(state, owner, paths)?)
        }
        Source::SealedApp { instance, live_paths, sealed_for } => {
            let wanted = sealed_for.as_ref().unwrap_or(&label.backup);
            let copy = state.backups.copies.get(instance).filter(|(backup, ..)| backup == wanted);
            let Some((_, description, mut directories)) = copy.cloned() else {
                return Ok(Transfer::CopyLost);
            };
            directories.extend(state.disk.copy_all(instance, live_paths)?);
            (description, directories)
        }
    };
    let passwords =
        if matches!(source, Source::Home { .. }) { state.accounts.export_passwords() } else { Vec::new() };
    let bytes = DIRECTORY_BYTES * directories.len() as u64 + description.len() as u64;
    let (snapshot, files) = (
        state.new_id(&format!("snapshot of {}", label.home)),
        directories.values().map(|it| it.files.len() as u64).sum(),
    );
    let files = match source {
        Source::Folder { folder, .. } => {
            let path = state.disk.shared.path_of(folder, "");
            state.disk.shared.files.keys().filter(|it| std::path::Path::new(it).starts_with(&path)).count()
                as u64
        }
        _ => files,
    };
    let unreadable =
        if let Source::Kept { unreadable, .. } = source { unreadable.clone() } else { Vec::new() };
    let saved = SavedItem {
        label: label.clone(),
        snapshot: snapshot.clone(),
        time: state.now.wall.clone(),
        sequence: None,
        bytes,
        files,
        is_incomplete: !unreadable.is_empty() || label.has_failed_hook,
        is_damaged: false,
        is_held: false,
        changes: None,
        utc_offset_seconds: 0,
    };
    let saved = findings::finish_upload(state, target, saved, &directories)?;
    let changes = saved.changes;
    let vpn_key = state.remote.export_key().filter(|_| matches!(source, Source::Home { .. }));
    let git_keys = matches!(source, Source::Home { .. }).then(|| state.git.export());
    state.backups.open(target)?.items.push(StoredItem {
        saved,
        description,
        directories,
        passwords,
        vpn_key,
        git_keys,
    });
    Ok(Transfer::Done(Report {
        snapshot: Some(snapshot),
        bytes,
        added_bytes: bytes / 100,
        unreadable,
        changes,
        ..Report::default()
    }))
}

fn read(state: &mut State, from: &Saved, paths: &[String]) -> Result<Directories, BackendError> {
    findings::check(state, &from.target)?;
    let saved = &state.backups.open(&from.target)?.find(&from.snapshot)?.directories;
    let absent = |path: &String| BackendError::NotFound(format!("the backup has no data directory {path:?}"));
    paths
        .iter()
        .map(|path| Ok((path.clone(), saved.get(path).cloned().ok_or_else(|| absent(path))?)))
        .collect()
}

/// The selected files of one data directory. The path of a folder is empty.
fn select(
    state: &mut State,
    from: &Saved,
    path: &str,
    selection: &Selection,
    report: &mut Report,
) -> Result<Directories, BackendError> {
    let mut saved = if path.is_empty() { Directories::new() } else { read(state, from, &[path.to_owned()])? };
    if let Selection::Paths(paths) = selection {
        let is_in = |name: &str, path: &String| std::path::Path::new(name).starts_with(path);
        let names = || saved.values().flat_map(|it| it.files.keys());
        let absent = paths.iter().filter(|path| !names().any(|name| is_in(name, path)));
        report.unreadable = absent.map(|path| format!("{path}: not in this backup")).collect();
        report.absent_paths = report.unreadable.len();
        saved
            .values_mut()
            .for_each(|it| it.files.retain(|name, _| paths.iter().any(|path| is_in(name, path))));
    }
    Ok(saved)
}

/// Returns how many changed files were kept.
fn merge(
    state: &mut State,
    saved: Directories,
    into: &Destination,
    selection: &Selection,
    keep_changed_as: Option<&str>,
) -> Result<u64, BackendError> {
    let Destination::DataDir(data_dir) = into else { return Ok(0) };
    let Some(Node::Directory { files, .. }) = state.disk.find_mut(data_dir) else {
        return Err(BackendError::NotFound(format!("data directory {:?} does not exist", data_dir.path)));
    };
    let (mut saved, mut kept_files) = (Vec::from_iter(saved.into_values().flat_map(|it| it.files)), 0);
    saved.retain(|(name, _)| *selection != Selection::Missing || !files.contains_key(name));
    for (name, text) in saved {
        if let Some((changed, mark)) =
            files.insert(name.clone(), text.clone()).filter(|old| *old != text).zip(keep_changed_as)
        {
            files.insert(format!("{name}.{mark}"), changed);
            kept_files += 1;
        }
    }
    Ok(kept_files)
}
