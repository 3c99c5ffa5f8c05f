//! Reads the file list of a snapshot before a restore, to find its hard links and the space that it needs.
//!
//! Only restic's output for ncdu has both the number of links and the device of each file, with one file per line.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

use hearth_backends::transfers::Selection;
use serde::Deserialize;

use super::catalog::{READ_TIME, data_of};
use super::demand::Demand;
use super::diagnosis::Failure;
use super::footprint::SparseFiles;
use super::hard_links::HardLinks;
use super::lossy_names::is_lossy;
use super::marks::SavedMarks;
use super::restic::{Call, Line, Restic};

/// What a restore takes from a snapshot, and what it finds at its destination.
#[derive(Clone, Copy)]
pub(super) struct Scope<'a> {
    pub(super) snapshot: &'a str,
    /// The directory in the item's data at which all other paths begin.
    pub(super) path: &'a str,
    pub(super) selection: &'a Selection,
    /// A view of the live files, unless the destination is new.
    pub(super) live: Option<&'a Path>,
    /// The directories that are downloaded in full, whatever the live ones hold.
    pub(super) downloaded: &'a [String],
    pub(super) replaces_changed: bool,
}

impl<'a> Scope<'a> {
    pub(super) fn selected_paths(&self) -> &'a [String] {
        if let Selection::Paths(paths) = self.selection { paths } else { &[] }
    }

    pub(super) fn only_missing(&self) -> bool {
        *self.selection == Selection::Missing
    }
}

pub(super) fn is_selected(selection: &Selection, path: &Path) -> bool {
    match selection {
        Selection::All | Selection::Missing => true,
        Selection::Paths(paths) => paths.iter().any(|selected| path.starts_with(selected)),
    }
}

/// A regular file in a snapshot.
#[derive(Clone)]
pub(super) struct ListedFile {
    /// More than one if it has hard links.
    pub(super) names: Vec<PathBuf>,
    pub(super) length: u64,
    /// The length without the holes.
    pub(super) bytes: u64,
    /// In seconds since 1970.
    pub(super) modified_at: i64,
}

#[derive(Default)]
pub(super) struct Outline {
    pub(super) links: HardLinks,
    pub(super) sparse: SparseFiles,
    pub(super) marks: SavedMarks,
    /// The files that are known to be sparse.
    pub(super) with_holes: Vec<ListedFile>,
    pub(super) demand: Demand,
    /// The selected paths that the snapshot has as regular files or directories.
    pub(super) found: HashSet<PathBuf>,
    /// Why the list ends early.
    pub(super) problem: Option<String>,
}

#[derive(Deserialize)]
struct Header {
    tags: Option<Vec<String>>,
}

#[derive(Deserialize)]
struct Node {
    name: String,
    asize: u64,
    dev: u64,
    ino: u64,
    nlink: u64,
    notreg: bool,
    mtime: i64,
}

enum Parsed {
    Header(Header),
    Directory(PathBuf, Node),
    File(PathBuf, Node),
}

/// A directory is an array whose first element describes the directory itself.
#[derive(Default)]
struct Parser {
    directory: PathBuf,
    is_opening: bool,
}

impl Parser {
    fn parse(&mut self, line: &[u8]) -> serde_json::Result<Option<Parsed>> {
        let line = line.trim_ascii();
        let line = line.strip_suffix(b",").unwrap_or(line);
        match line {
            b"" => {}
            b"[" => self.is_opening = true,
            b"]" => _ = self.directory.pop(),
            [b'[', ..] => {
                let start = line.iter().position(|byte| *byte == b'{').unwrap_or_default();
                let header = Header::deserialize(&mut serde_json::Deserializer::from_slice(&line[start..]))?;
                return Ok(Some(Parsed::Header(header)));
            }
            _ => {
                let node: Node = serde_json::from_slice(line)?;
                if node.name.contains('/') || ["", ".", ".."].contains(&node.name.as_str()) {
                    return Err(serde::de::Error::custom("invalid file name"));
                }
                if std::mem::take(&mut self.is_opening) {
                    self.directory.push(&node.name);
                    return Ok(Some(Parsed::Directory(self.directory.clone(), node)));
                }
                return Ok((!node.notreg).then(|| Parsed::File(self.directory.join(&node.name), node)));
            }
        }
        Ok(None)
    }
}

impl Outline {
    pub(super) fn read(restic: &Restic<'_>, scope: Scope<'_>) -> Result<Self, Failure> {
        let selected = scope.selected_paths();
        selected.iter().try_for_each(|path| data_of(scope.snapshot, path).map(drop))?;
        // Listing all of a large snapshot takes a while, and only finds other names of the selected files.
        if !selected.is_empty() && !selected.iter().any(|path| is_lossy(Path::new(path))) {
            let (outline, has_links) = Self::read_below(restic, scope, selected)?;
            if !has_links || scope.live.is_none() {
                return Ok(outline);
            }
        }
        Ok(Self::read_below(restic, scope, &[])?.0)
    }

    fn add_file(&mut self, file: &ListedFile, scope: Scope<'_>) {
        self.demand.add_file(file, scope);
        self.with_holes.extend((file.bytes < file.length).then(|| file.clone()));
    }

    /// Without `paths`, it reads everything. Also returns whether any file has several links.
    fn read_below(restic: &Restic<'_>, scope: Scope<'_>, paths: &[String]) -> Result<(Self, bool), Failure> {
        let source = data_of(scope.snapshot, scope.path)?;
        let mut call = Call::new(&["ls", "--no-lock", "--json=false", "--ncdu", "--recursive", &source]);
        call.arguments.extend(paths.iter().map(|path| format!("/{path}")));
        let (mut outline, mut parser) = (Self::default(), Parser::default());
        let selected = HashSet::<&Path>::from_iter(scope.selected_paths().iter().map(Path::new));
        let mut linked = HashMap::<(u64, u64), ListedFile>::new();
        let listed = restic.run(&call.within(READ_TIME), |line| {
            let Line::Text(line) = line else { return Ok(()) };
            let parsed = parser.parse(line).map_err(|error| Failure::Other(error.to_string()))?;
            if let Some(Parsed::Directory(path, _) | Parsed::File(path, _)) = &parsed
                && selected.contains(path.as_path())
            {
                outline.found.insert(path.clone());
            }
            match parsed {
                Some(Parsed::Header(Header { tags })) => {
                    let tags = tags.unwrap_or_default();
                    outline.sparse = SparseFiles::load(restic, scope.snapshot, &tags)?;
                    outline.marks = SavedMarks::load(restic, scope.snapshot, &tags)?;
                }
                Some(Parsed::Directory(path, node)) => {
                    outline.marks.confirm(&Path::new(scope.path).join(&path), node.ino);
                    outline.demand.add_directory(&path, scope);
                }
                Some(Parsed::File(path, node)) => {
                    let in_item = Path::new(scope.path).join(&path);
                    outline.marks.confirm(&in_item, node.ino);
                    let bytes = outline.sparse.find_bytes(&in_item).unwrap_or(node.asize);
                    let file =
                        ListedFile { names: Vec::new(), length: node.asize, bytes, modified_at: node.mtime };
                    if node.nlink > 1 {
                        linked.entry((node.dev, node.ino)).or_insert(file).names.push(path);
                    } else {
                        outline.add_file(&ListedFile { names: vec![path], ..file }, scope);
                    }
                }
                None => {}
            }
            Ok(())
        });
        match listed {
            Ok(_) => {}
            // A damaged directory must not keep the others from being restored.
            Err(Failure::Other(problem)) => {
                outline.problem = restic.job.advance(0).map(|()| Some(problem))?
            }
            Err(failure) => return Err(failure),
        }
        linked.values().for_each(|file| outline.add_file(file, scope));
        if !outline.sparse.is_complete {
            outline.demand.drop_minimum();
        }
        let has_links = !linked.is_empty();
        Ok((Self { links: HardLinks::new(linked.into_values()), ..outline }, has_links))
    }
}
