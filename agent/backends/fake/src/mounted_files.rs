//! Files that are mounted into containers of the fake machine.

use std::collections::BTreeMap;

use hearth_backends::BackendError;
use hearth_backends::instance_files::{MountedFile, MountedFiles};
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::State;
use crate::volumes::{ROOT, check_instance};

/// The mounted files of an instance, by container and file name.
pub(crate) type Files = BTreeMap<String, BTreeMap<String, StoredFile>>;

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct StoredFile {
    bytes: Vec<u8>,
    mode: u32,
    uid: u32,
    gid: u32,
    /// Whether somebody replaced the original file.
    is_replacement: bool,
}

impl StoredFile {
    fn is_unchanged(&self, file: &MountedFile) -> bool {
        !self.is_replacement && self.to_mounted_file() == *file
    }

    fn to_mounted_file(&self) -> MountedFile {
        MountedFile { bytes: self.bytes.clone(), mode: self.mode, uid: self.uid, gid: self.gid }
    }
}

pub(crate) fn check(files: &MountedFiles) -> Result<(), BackendError> {
    check_instance(&files.instance)?;
    check_instance(&files.container)?;
    match files.files.iter().find(|file| file.mode > 0o777) {
        Some(file) => Err(BackendError::Rejected(format!("mode {:o} has more than 9 bits", file.mode))),
        None => Ok(()),
    }
}

pub(crate) fn find(state: &State, files: &MountedFiles) -> Option<Vec<String>> {
    let stored = state.disk.mounted_files(&files.instance)?.get(&files.container)?;
    let names = files.files.iter().enumerate().map(|(index, file)| find_unchanged_file(stored, index, file));
    names.map(|name| name.map(|name| path(files, &name))).collect()
}

pub(crate) fn write_mounted_files(state: &mut State, files: &MountedFiles) -> Vec<String> {
    let before = state.disk.mounted_files(&files.instance).and_then(|all| all.get(&files.container)).cloned();
    let before = before.unwrap_or_default();
    let mut after = BTreeMap::new();
    let mut paths = Vec::new();
    for (index, file) in files.files.iter().enumerate() {
        let name = find_unchanged_file(&before, index, file).unwrap_or_else(|| {
            state.last_id += 1;
            format!("{index}-{}", state.last_id)
        });
        paths.push(path(files, &name));
        let MountedFile { bytes, mode, uid, gid } = file.clone();
        after.insert(name, StoredFile { bytes, mode, uid, gid, is_replacement: false });
    }
    state.disk.mounted_files_mut(&files.instance).insert(files.container.clone(), after);
    paths
}

/// The stored name of a file, if its content and permissions are unchanged.
fn find_unchanged_file(
    stored: &BTreeMap<String, StoredFile>,
    index: usize,
    file: &MountedFile,
) -> Option<String> {
    let prefix = format!("{index}-");
    stored
        .iter()
        .find(|(name, kept)| name.starts_with(&prefix) && kept.is_unchanged(file))
        .map(|(name, _)| name.clone())
}

fn path(files: &MountedFiles, name: &str) -> String {
    format!("{ROOT}/{}/given/{}/{name}", files.instance, files.container)
}

/// Instance, container and file name of a path.
pub(crate) fn parse_path(path: &str) -> Option<(&str, &str, &str)> {
    let (instance, rest) = path.strip_prefix(ROOT)?.strip_prefix('/')?.split_once("/given/")?;
    let (container, name) = rest.split_once('/')?;
    Some((instance, container, name))
}

/// Reads and manual changes of mounted files.
impl Machine {
    /// Reads a mounted file by its host path.
    pub fn read_mounted_file(&self, path: &str) -> Option<MountedFile> {
        self.read_state(|state| {
            let (instance, container, name) = parse_path(path)?;
            Some(state.disk.mounted_files(instance)?.get(container)?.get(name)?.to_mounted_file())
        })
    }

    /// Changes a mounted file in place, or replaces it with another file.
    pub fn change_mounted_file(&self, path: &str, text: &str, replaces: bool) {
        self.update(|state| {
            let Some((instance, container, name)) = parse_path(path) else { return };
            let stored = state.disk.mounted_files_mut(instance).get_mut(container);
            if let Some(kept) = stored.and_then(|stored| stored.get_mut(name)) {
                kept.bytes = text.as_bytes().to_vec();
                kept.is_replacement |= replaces;
            }
        });
    }
}
