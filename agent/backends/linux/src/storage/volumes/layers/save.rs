//! Copies the data out of a container's writable layer.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, ErrorKind, Read};

use hearth_backends::BackendError;
use hearth_backends::archive::owner_and_mode;
use hearth_trees::directory::Directory;
use hearth_trees::error::damaged;
use hearth_trees::walk::{self, Content, Kind, Node};
use hearth_trees::write::TreeWriter;
use rustix::fs::Timespec;
use tar::EntryType;

use super::rules::is_named_as_data;
use super::scan::{open_upper, scan};
use super::store::{FILES, PENDING, Record, Store};
use super::survey::OutsideData;
use super::{Work, block_on, is_stopped};
use crate::base::room;
use crate::storage::id_map::IdMap;
use crate::storage::volumes::content::BlockingReader;

/// This much may come out of the disk's reserve, so that a few files do not block a change on a nearly full disk.
const SMALL_BYTES: u64 = 64 << 20;

impl Work<'_> {
    pub(super) fn save(mut self) -> Result<(), BackendError> {
        let (engine, disk) = (&*self.layers.engine, &*self.layers.volumes.disk);
        let (id, existing) = (self.service.layer.id.clone(), Store::find(disk, &self.service)?);
        let pending = existing.as_ref().map(|store| store.open(PENDING)).transpose()?.flatten();
        let started_at = self.service.layer.started_at.map(|time| time.to_string());
        let is_active = !is_stopped(&self.service.layer);
        if let Some(saved) = &pending {
            let is_current = saved.record.container == id && saved.record.started_at == started_at;
            // A container that never ran has at most a part of the pending files.
            if started_at.is_none() || is_current && !is_active {
                return Ok(());
            }
        }
        let mut data = scan(self.layers, &self.service)?;
        if data.kept.is_empty() {
            let is_outdated = pending.is_some_and(|saved| saved.record.container == id);
            return existing.filter(|_| is_outdated).map_or(Ok(()), |store| store.remove(PENDING));
        }
        // The controller stops a running container itself, but not one that is between two restarts.
        if is_active {
            block_on(engine.stop_for_copy(&id))?;
            let Some(layer) = block_on(engine.describe_layer(&id))? else { return Ok(()) };
            self.service.layer = layer;
            data = scan(self.layers, &self.service)?;
        }
        let store = existing.map_or_else(|| Store::ensure(disk, &self.service), Ok)?;
        store.add(|staging| self.copy_all(data, staging).map_err(|error| copy_failed(staging, &error)))
    }

    fn copy_all(&self, mut data: OutsideData, staging: &Directory) -> io::Result<Record> {
        let layer = &self.service.layer;
        loop {
            let mut copy = Copy {
                writer: TreeWriter::create(staging, FILES, self.job)?,
                staging,
                data: &data,
                ids: self.ids,
                bytes: 0,
                parents: BTreeSet::new(),
                link_targets: BTreeSet::new(),
            };
            match open_upper(layer) {
                Some(upper) => {
                    walk::read(upper.fd(), |node, file| copy.add(node, file, &mut Content::new(node, file)))
                }
                None => copy.add_archive(BlockingReader::new(self.layers.engine.export_files(&layer.id))),
            }?;
            let Copy { writer, parents, link_targets, .. } = copy;
            writer.finish(None)?;
            if link_targets.is_empty() {
                let started_at = layer.started_at.map(|time| time.to_string());
                return Ok(Record {
                    container: layer.id.clone(),
                    started_at,
                    parents,
                    settings: data.kept.into_iter().filter(|path| !is_named_as_data(path)).collect(),
                    modified: data.modified,
                });
            }
            // The content of a hard link comes only with its first name, which was left out.
            data.kept.extend(link_targets);
            staging.delete(FILES).map_err(io::Error::other)?;
        }
    }
}

fn copy_failed(staging: &Directory, error: &io::Error) -> BackendError {
    let directory = staging.path().parent().unwrap_or(staging.path()).display();
    BackendError::Failed(match error.kind() {
        ErrorKind::StorageFull => format!("the disk with {directory} is too full; free up some space"),
        _ => format!("cannot copy to {directory}: {error}"),
    })
}

/// The path in the container of an entry of a tree.
pub(super) fn container_path(node_path: &[u8]) -> String {
    String::from_utf8_lossy(node_path.strip_prefix(b".").unwrap_or(node_path)).into_owned()
}

/// One pass over the files of a container.
struct Copy<'a> {
    writer: TreeWriter<'a>,
    staging: &'a Directory,
    data: &'a OutsideData,
    ids: Option<IdMap>,
    bytes: u64,
    parents: BTreeSet<String>,
    link_targets: BTreeSet<String>,
}

impl Copy<'_> {
    fn add(&mut self, node: &Node, file: Option<&File>, content: &mut dyn Read) -> io::Result<()> {
        let (path, is_directory) = (container_path(&node.path), matches!(node.kind, Kind::Directory));
        if !self.data.keeps(&path) {
            if !is_directory || !path.is_empty() && !self.data.keeps_below(&path) {
                return Ok(());
            }
            self.parents.insert(path);
        }
        match &node.kind {
            Kind::Pipe => return Ok(()),
            Kind::HardLink(first) if !self.data.keeps(&container_path(first)) => {
                self.link_targets.insert(container_path(first));
                return Ok(());
            }
            _ => self.bytes += node.content_bytes(),
        }
        if self.bytes > SMALL_BYTES {
            room::check_copy(self.staging.fd(), node.content_bytes())?;
        }
        let harmless = Node {
            owner: self.ids.map_or(node.owner, |ids| ids.unshift(node.owner)),
            mode: node.mode & if is_directory { 0o3777 } else { 0o777 },
            attributes: Vec::new(),
            ..node.clone()
        };
        self.writer.add(&harmless, file, content)
    }

    fn add_archive(&mut self, archive: impl Read) -> io::Result<()> {
        let top = walk::read_top(self.staging.fd())?;
        self.add(&Node { owner: self.ids.map_or(top.owner, |_| (0, 0)), ..top }, None, &mut io::empty())?;
        let node_path = |name: &[u8]| {
            let names = name.split(|byte| *byte == b'/').filter(|name| !matches!(*name, b"" | b"."));
            Vec::from_iter([b".".as_slice()].into_iter().chain(names)).join(&b'/')
        };
        for entry in tar::Archive::new(archive).entries()? {
            let mut entry = entry?;
            let target = entry.link_name_bytes().unwrap_or_default().into_owned();
            let kind = match entry.header().entry_type() {
                EntryType::Directory => Kind::Directory,
                EntryType::Regular => {
                    Kind::File { length: entry.size(), extents: walk::without_holes(entry.size()) }
                }
                EntryType::Symlink => Kind::Symlink(target),
                EntryType::Link => Kind::HardLink(node_path(&target)),
                _ => continue,
            };
            let (owner, mode) =
                owner_and_mode(entry.header()).ok_or_else(|| damaged("an entry is invalid"))?;
            let modified = Timespec { tv_sec: entry.header().mtime().unwrap_or(0).cast_signed(), tv_nsec: 0 };
            let path = node_path(&entry.path_bytes());
            if path != b"." {
                self.add(
                    &Node { path, kind, owner, mode, modified, attributes: Vec::new() },
                    None,
                    &mut entry,
                )?;
            }
        }
        Ok(())
    }
}
