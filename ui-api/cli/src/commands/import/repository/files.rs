//! Reads the files that a stack mounts from the tree, and puts them next to the app's Compose file.

use std::collections::BTreeMap;
use std::path::Path;

use hearth_charts::admit::{COMPOSE_NAMES, OVERRIDE_NAMES};
use hearth_charts::text::is_lfs_pointer;
use hearth_kinds::app::{MAX_FILES, MAX_FILES_BYTES};
use serde_json::{Value, json};

use super::model::{escape, push};
use super::tree::{Tree, file_name, list_names};

/// A mount may take half of what an App can hold.
const MAX_BYTES: u64 = MAX_FILES_BYTES as u64 / 2;
const MAX_ENTRIES: usize = MAX_FILES / 2;
/// These only keep an empty directory in Git.
const PLACEHOLDERS: [&str; 3] = [".gitkeep", ".keep", ".gitignore"];
/// The directory for files whose own path is taken in the app's directory.
const OTHER_DIRECTORY: &str = "mounted";

/// What the tree has at the source of a mount.
pub(super) enum Content {
    Absent,
    File(String),
    /// Text files by their path in the directory, which starts with a slash.
    Directory(BTreeMap<String, String>),
    /// A file or directory that cannot be part of an App.
    Unsuitable {
        is_file: bool,
    },
}

pub(super) fn read(tree: &Tree, source: &Path) -> Content {
    let Some(top) = tree.resolve(source) else { return Content::Absent };
    let mut free = MAX_BYTES;
    if !top.is_dir() {
        return read_text(&top, &mut free).map_or(Content::Unsuitable { is_file: true }, Content::File);
    }
    read_directory(tree, &top, free).map_or(Content::Unsuitable { is_file: false }, Content::Directory)
}

fn read_directory(tree: &Tree, top: &Path, mut free: u64) -> Option<BTreeMap<String, String>> {
    let (mut pending, mut files) = (vec![String::new()], BTreeMap::new());
    // The limit also ends symlink loops.
    for _ in 0..=MAX_ENTRIES {
        let Some(inner) = pending.pop() else { return Some(files) };
        let path = tree.resolve(&top.join(inner.trim_start_matches('/')))?;
        if path.is_dir() {
            let names =
                list_names(&path).ok()?.into_iter().filter(|name| !PLACEHOLDERS.contains(&name.as_str()));
            pending.extend(names.map(|name| format!("{inner}/{name}")));
        } else {
            files.insert(inner, read_text(&path, &mut free)?);
        }
    }
    None
}

/// A container gets the file byte for byte, so it is not decoded.
fn read_text(path: &Path, free: &mut u64) -> Option<String> {
    *free = free.checked_sub(path.metadata().ok().filter(|it| it.is_file())?.len())?;
    std::fs::read_to_string(path).ok().filter(|text| !text.contains('\0') && !is_lfs_pointer(text.as_bytes()))
}

/// Whether a mount is a single file, judging by the names on both sides.
pub(super) fn looks_like_file(source: &str, target: &str) -> bool {
    let has_extension = |path: &str| {
        let (stem, extension) = file_name(path).rsplit_once('.').unwrap_or_default();
        let is_domain = ["com", "org", "net", "io", "dev", "app"].contains(&extension);
        let is_usual = (2..=10).contains(&extension.len())
            && extension.starts_with(char::is_alphabetic)
            && extension.bytes().all(|it| it.is_ascii_alphanumeric());
        !stem.is_empty() && is_usual && !is_domain
            || ["Caddyfile", ".env", ".htpasswd"].contains(&file_name(path))
    };
    has_extension(source) && has_extension(target)
}

/// Returns the file in the tree that a path on the server probably is a copy of.
pub(super) fn find_copy(tree: &Tree, directory: &Path, source: &str) -> Option<String> {
    let endings = source.match_indices('/').map(|(at, _)| &source[at + 1..]);
    let mut candidates = endings.flat_map(|ending| {
        [Some(directory.join(ending)), ending.contains('/').then(|| tree.root().join(ending))]
            .into_iter()
            .flatten()
    });
    let found = candidates.find(|path| tree.resolve(path).is_some_and(|real| real.is_file()))?;
    Some(found.to_string_lossy().into_owned())
}

/// Files without credentials that services mount read-only.
pub(super) struct MountedFiles {
    /// The path that the files should have next to the Compose file.
    pub(super) path: String,
    /// The content by the path within `path`, which is empty for a single file.
    pub(super) files: BTreeMap<String, String>,
    /// Each service with its target.
    pub(super) targets: Vec<(String, Value)>,
}

/// Adds the mounts to a converted Compose file, and returns the files by their path.
pub(super) fn add_to(
    compose: &mut Value,
    all: Vec<MountedFiles>,
    data: &[String],
) -> BTreeMap<String, String> {
    let mut placed: BTreeMap<String, String> = BTreeMap::new();
    for (index, MountedFiles { mut path, files, mut targets }) in all.into_iter().enumerate() {
        targets.retain(|(service, _)| compose["services"].get(service).is_some());
        if targets.is_empty() || files.is_empty() {
            continue;
        }
        let top = path.split('/').next().unwrap_or_default();
        let is_reserved = ["app.yaml", "package.yaml", "secret.sops.yaml", OTHER_DIRECTORY].contains(&top)
            || COMPOSE_NAMES.iter().chain(&OVERRIDE_NAMES).any(|name| *name == top);
        let overlaps =
            |other: &String| Path::new(other).starts_with(&path) || Path::new(&path).starts_with(other);
        if is_reserved || top.starts_with('.') || data.iter().chain(placed.keys()).any(overlaps) {
            path = format!("{OTHER_DIRECTORY}/{}/{}", index + 1, file_name(&path));
        }
        placed.extend(files.into_iter().map(|(inner, content)| (format!("{path}{inner}"), content)));
        for (service, target) in targets {
            let source = escape(&format!("./{path}"));
            let mount = json!({ "type": "bind", "source": source, "target": target, "read_only": true });
            push(&mut compose["services"][&service], "volumes", mount);
        }
    }
    placed
}
