//! The files of a repository. Comparing them with the last list is cheap enough for every backup, and a check is not.

use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_meta::{Text, text};

use super::catalog::is_id;
use super::diagnosis::Failure;
use super::keys::TargetFiles;
use super::restic::{Call, Line, Restic};

const INVENTORY: &str = "inventory";
const LIST_TIME: Duration = Duration::from_mins(10);
/// Part of the name of a file that restic has not finished.
const UNFINISHED: &str = "-tmp-";

#[derive(Clone, Copy)]
pub(super) enum FileType {
    Snapshots,
    Index,
    Packs,
}

pub(super) struct Inventory {
    /// Short hashes of the names, since a terabyte has 60,000 files. Those of local files include their size.
    files: BTreeSet<u64>,
    /// A hash of the names of all snapshots.
    pub(super) snapshots: String,
}

impl Inventory {
    pub(super) fn take(restic: &Restic<'_>) -> Result<Self, Failure> {
        let (mut files, mut snapshots) = (BTreeSet::new(), NamesHash::default());
        for file_type in [FileType::Snapshots, FileType::Index, FileType::Packs] {
            visit(restic, file_type, |id, size| {
                let hash = blake3::hash(format!("{id} {size:?}").as_bytes());
                files.insert(u64::from_le_bytes(std::array::from_fn(|index| hash.as_bytes()[index])));
                if matches!(file_type, FileType::Snapshots) {
                    snapshots.add(id);
                }
            })?;
        }
        Ok(Self { files, snapshots: snapshots.finish() })
    }

    /// Whether it has all files of the saved one; `None` if none was saved.
    pub(super) fn covers_saved(&self, files: &TargetFiles) -> Result<Option<bool>, BackendError> {
        let has = |line: &str| u64::from_str_radix(line, 16).is_ok_and(|hash| self.files.contains(&hash));
        Ok(files.load(INVENTORY)?.map(|text| text.lines().all(has)))
    }

    pub(super) fn save(&self, files: &TargetFiles) -> Result<(), BackendError> {
        files.save(INVENTORY, &String::from_iter(self.files.iter().map(|hash| format!("{hash:x}\n"))), 0o600)
    }
}

/// A hash of a set of names, in whatever order they are listed.
#[derive(Default)]
struct NamesHash(u128);

impl NamesHash {
    fn add(&mut self, name: &str) {
        let hash = blake3::hash(name.as_bytes());
        self.0 =
            self.0.wrapping_add(u128::from_le_bytes(std::array::from_fn(|index| hash.as_bytes()[index])));
    }

    fn finish(self) -> String {
        format!("{:032x}", self.0)
    }
}

/// The [`Inventory::snapshots`] of a repository, without listing its other files.
pub(super) fn hash_snapshot_names(restic: &Restic<'_>) -> Result<String, Failure> {
    let mut names = NamesHash::default();
    visit(restic, FileType::Snapshots, |id, _| names.add(id))?;
    Ok(names.finish())
}

/// Reports the ID of each file, and its size where that is known.
pub(super) fn visit(
    restic: &Restic<'_>,
    file_type: FileType,
    mut found: impl FnMut(&str, Option<u64>),
) -> Result<(), Failure> {
    let Some(repository) = &restic.local_path else {
        let name = match file_type {
            FileType::Snapshots => "snapshots",
            FileType::Index => "index",
            FileType::Packs => "packs",
        };
        let read = |line: Line<'_>| {
            if let Line::Text(text) = line {
                str::from_utf8(text)
                    .map(str::trim)
                    .into_iter()
                    .filter(|id| is_id(id))
                    .for_each(|id| found(id, None));
            }
            Ok(())
        };
        return restic.run(&Call::new(&["list", "--no-lock", name]).within(LIST_TIME), read).map(drop);
    };
    for directory in directories(repository, file_type) {
        restic.job.advance(0)?;
        for (name, size) in list_directory(&directory)?.iter().filter(|(name, _)| is_id(name)) {
            found(name, Some(*size));
        }
    }
    Ok(())
}

/// An upload that was ended leaves these, and on a full disk restic needs their room to start again.
pub(super) fn remove_unfinished(repository: &Path) -> Result<(), Failure> {
    let types = [FileType::Snapshots, FileType::Index, FileType::Packs];
    for directory in types.into_iter().flat_map(|file_type| directories(repository, file_type)) {
        for (name, _) in list_directory(&directory)?.iter().filter(|(name, _)| name.contains(UNFINISHED)) {
            crate::base::private_files::remove(&directory.join(name))?;
        }
    }
    Ok(())
}

pub(super) fn pack_path(repository: &Path, id: &str) -> PathBuf {
    repository.join("data").join(&id[..2]).join(id)
}

fn directories(repository: &Path, file_type: FileType) -> Vec<PathBuf> {
    match file_type {
        FileType::Snapshots => vec![repository.join("snapshots")],
        FileType::Index => vec![repository.join("index")],
        FileType::Packs => (0..=u8::MAX).map(|byte| repository.join(format!("data/{byte:02x}"))).collect(),
    }
}

/// The names and sizes of its files. restic creates a directory that is absent when it needs it.
fn list_directory(directory: &Path) -> Result<Vec<(String, u64)>, Failure> {
    let describe = |entry: std::io::Result<std::fs::DirEntry>| {
        entry.and_then(|it| Ok((it.file_name().to_string_lossy().into_owned(), it.metadata()?.len())))
    };
    let is_absent = |error: &std::io::Error| error.kind() == ErrorKind::NotFound;
    let listed = match directory.read_dir() {
        Err(error) if is_absent(&error) => Ok(Vec::new()),
        entries => entries
            .and_then(|all| all.map(describe).filter(|it| !it.as_ref().is_err_and(is_absent)).collect()),
    };
    listed.map_err(|error| {
        Failure::Target(text!(
            TargetDiskFailed,
            "The backup disk was disconnected or is failing ({error})",
            error = Text::detail(error)
        ))
    })
}
