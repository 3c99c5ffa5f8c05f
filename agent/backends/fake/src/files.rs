//! [`Files`], [`FileChanges`] and [`TextFiles`] of the fake machine. They use the same files as its folders, volumes and
//! backups.
//!
//! Those keep texts. Other content is kept as a text with one character for each byte.

use std::collections::BTreeMap;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

use async_trait::async_trait;
use hearth_backends::file_changes::{NewFile, NewFileResult};
use hearth_backends::file_systems::Space;
use hearth_backends::files::recycling::Purge;
use hearth_backends::files::{
    BLOCK_BYTES, Block, DISK_FULL, FileId, FileInfo, FilePath, FileRef, ItemLocation, ItemSearch,
    LatestArrival, Listing, MAX_FOUND, Page, PictureRequest, SearchResult, TRASH, changed_meanwhile,
    check_app_entry, check_app_move, check_app_replacement, check_upload, data_not_available, into_itself,
    is_photo_or_video, matcher, name_taken, not_available, not_decoded, not_found,
};
use hearth_backends::text_files::{Content, TextReplacement, TextVersions, check_size};
use hearth_backends::volumes::DataDirState;
use hearth_backends::{Backend, BackendError, FileChanges, Files, Op, TextFiles};

use crate::file_systems::DISK_BYTES;
use crate::folders::SharedFolders;
use crate::machine::Machine;
use crate::state::fingerprint;
use crate::volumes::{Disk, Node, check_data_dir, host_path};

mod app_data;
mod items;
mod pictures;
mod recycling;

pub(crate) use app_data::FileDetails;

/// Begins content that is not UTF-8.
const BINARY: char = '\u{f8ff}';

fn encode(bytes: Vec<u8>) -> String {
    match str::from_utf8(&bytes) {
        Ok(text) if !text.starts_with(BINARY) => text.to_owned(),
        _ => [BINARY].into_iter().chain(bytes.into_iter().map(char::from)).collect(),
    }
}

fn decode(text: &str) -> Vec<u8> {
    let bytes = |rest: &str| rest.chars().filter_map(|c| u8::try_from(c).ok()).collect();
    text.strip_prefix(BINARY).map_or_else(|| text.as_bytes().to_vec(), bytes)
}

/// The rest of `path` with its slash, if it is `top` or below it.
fn rest<'a>(path: &'a str, top: &str) -> Option<&'a str> {
    path.strip_prefix(top).filter(|rest| rest.is_empty() || rest.starts_with('/'))
}

impl SharedFolders {
    /// For a file of an app, `self` must be the view of its data directory.
    fn locate(&self, at: &FileRef) -> Result<String, BackendError> {
        if at.of_app().is_ok() {
            return Ok(Vec::from_iter([""].into_iter().chain(at.path.names())).join("/"));
        }
        let (folder, subfolder) = at.shared()?;
        let top = self.path_of(folder, subfolder);
        let is_mounted = self.mounts.contains_key(&folder.mount_name(subfolder)) && self.is_reachable(&top);
        if is_mounted && self.is_replaced(at, &top) {
            return Err(not_found(&at.path));
        }
        let path = || [top.as_str()].into_iter().chain(at.path.names()).collect::<Vec<_>>().join("/");
        is_mounted.then(path).ok_or_else(not_available)
    }

    /// Whether each entry below a directory is one too, by its path from there. Files imply the directories above them.
    fn descendants(&self, directory: &str) -> BTreeMap<&str, bool> {
        let all = self
            .files
            .keys()
            .map(|path| (path, false))
            .chain(self.directories.iter().map(|path| (path, true)));
        let mut found = BTreeMap::new();
        for (path, is_directory) in all {
            let Some(below) = rest(path, directory).and_then(|rest| rest.strip_prefix('/')) else { continue };
            found.insert(below, is_directory);
            found.extend(below.match_indices('/').map(|(end, _)| (&below[..end], true)));
        }
        found
    }

    fn describe(&self, path: &str, name: &str) -> Option<FileInfo> {
        let text = self.files.get(path);
        let exists = text.is_some() || self.directories.contains(path) || !self.descendants(path).is_empty();
        exists.then(|| FileInfo {
            name: name.to_owned(),
            is_directory: text.is_none(),
            bytes: text.map_or(0, |text| decode(text).len() as u64),
            modified: self.modified.get(path).copied().unwrap_or_default(),
            version: fingerprint(text.map_or("", String::as_str))[..16].to_owned(),
        })
    }

    fn visible(&self, directory: &str, is_included: impl Fn(&str) -> bool) -> Vec<FileInfo> {
        let paths = self.descendants(directory).into_keys();
        let paths = paths.filter(|path| is_included(path) && !path.split('/').any(FilePath::is_reserved));
        paths.filter_map(|path| self.describe(&format!("{directory}/{path}"), path)).collect()
    }

    fn ensure_directory(&mut self, at: &FileRef, now: i64) -> Result<(), BackendError> {
        let (path, Some(parent)) = (self.locate(at)?, at.path.parent()) else { return Ok(()) };
        self.ensure_directory(&at.at(parent), now)?;
        if self.files.contains_key(&path) {
            return Err(name_taken(at.path.name()));
        }
        self.modified.entry(path.clone()).or_insert(now);
        self.directories.insert(path);
        Ok(())
    }

    fn duplicate(&mut self, from: &FileRef, to: &FileRef) -> Result<(), BackendError> {
        let (old, new, parent) = (self.locate(from)?, self.locate(to)?, to.path.parent().unwrap_or_default());
        self.describe(&old, "").ok_or_else(|| not_found(&from.path))?;
        let directory = self.describe(&self.locate(&to.at(parent.clone()))?, "");
        directory.filter(|it| it.is_directory).ok_or_else(|| not_found(&parent))?;
        if self.describe(&new, "").is_some() {
            return Err(name_taken(to.path.name()));
        }
        if rest(&new, &old).is_some() {
            return Err(into_itself());
        }
        let moved = |path: &String| Some(format!("{new}{}", rest(path, &old)?));
        self.directories.extend(Vec::from_iter(self.directories.iter().filter_map(moved)));
        self.files.extend(Vec::from_iter(
            self.files.iter().filter_map(|(path, it)| Some((moved(path)?, it.clone()))),
        ));
        self.modified
            .extend(Vec::from_iter(self.modified.iter().filter_map(|(path, it)| Some((moved(path)?, *it)))));
        Ok(())
    }

    fn rename(&mut self, from: &FileRef, to: &FileRef) -> Result<(), BackendError> {
        self.duplicate(from, to)?;
        self.pass_on_marks(&self.locate(from)?, &self.locate(to)?);
        self.delete(from)
    }

    fn delete(&mut self, at: &FileRef) -> Result<(), BackendError> {
        at.path.parent().ok_or_else(|| BackendError::Rejected("name something in the folder".into()))?;
        let top = self.locate(at)?;
        self.directories.retain(|path| rest(path, &top).is_none());
        self.files.retain(|path, _| rest(path, &top).is_none());
        self.modified.retain(|path, _| rest(path, &top).is_none());
        self.marks.retain(|path, _| rest(path, &top).is_none());
        self.uploaded.retain(|path, _| rest(path, &top).is_none());
        Ok(())
    }
}

impl Disk {
    /// The files of the data directory, by their paths in it.
    fn data_files(&self, at: &FileRef) -> Result<&BTreeMap<String, String>, BackendError> {
        let (data_dir, marker) = at.of_app()?;
        check_data_dir(data_dir)?;
        match (self.state(data_dir), self.find(data_dir)) {
            (DataDirState::Present(found), Some(Node::Directory { files, .. }))
                if found.marker.as_deref() == Some(marker) =>
            {
                Ok(files)
            }
            _ => Err(data_not_available()),
        }
    }

    fn text_versions(&self, at: &FileRef) -> Result<TextVersions, BackendError> {
        let current = decode(self.data_files(at)?.get(at.path.as_str()).ok_or_else(|| not_found(&at.path))?);
        check_size(&at.path, current.len() as u64)?;
        let (data_dir, _) = at.of_app()?;
        let path = format!("{}/{}", data_dir.path, at.path.as_str());
        let former = self.instances.get(&data_dir.instance).and_then(|it| it.former_texts.get(&path));
        Ok(TextVersions { current: Content(current), former: former.map(|text| Content(decode(text))) })
    }

    /// Deletes the former version of an app's file, or those of all files in a folder.
    fn discard_former(&mut self, at: &FileRef) {
        let Ok((data_dir, _)) = at.of_app() else { return };
        let top = format!("{}/{}", data_dir.path, at.path.as_str());
        if let Some(instance) = self.instances.get_mut(&data_dir.instance) {
            instance.former_texts.retain(|path, _| rest(path, &top).is_none());
        }
    }

    fn replace_content(&mut self, change: &TextReplacement) -> Result<(), BackendError> {
        let TextReplacement { file: at, old, new } = change;
        check_size(&at.path, new.0.len() as u64)?;
        let ((data_dir, _), current) = (at.of_app()?, self.text_versions(at)?.current);
        if self.instances.get(&data_dir.instance).is_some_and(|it| it.placement.closed_for.is_some()) {
            return Err(BackendError::Unavailable("the app's data is being moved".into()));
        }
        if current == *new {
            return Ok(());
        }
        if current != *old {
            return Err(changed_meanwhile(&at.path));
        }
        if self.full.contains(&host_path(data_dir)) {
            return Err(BackendError::Failed(DISK_FULL.into()));
        }
        if let Some(Node::Directory { files, .. }) = self.find_mut(data_dir) {
            files.insert(at.path.as_str().to_owned(), encode(new.0.clone()));
        }
        let former_texts = &mut self.instances.entry(data_dir.instance.clone()).or_default().former_texts;
        former_texts.insert(format!("{}/{}", data_dir.path, at.path.as_str()), encode(current.0));
        Ok(())
    }
}

impl Machine {
    async fn create_file(&self, top: &FileRef, file: &NewFile) -> NewFileResult {
        if let Some(existing) = Files::inspect(self, &top.at(file.path.clone())).await? {
            return Ok(Some(existing));
        }
        // Batches run at the same time.
        let hash = BuildHasherDefault::<DefaultHasher>::new().hash_one(file.path.as_str());
        let part = top.at(FilePath::uploads().join(&format!("batch-{hash:x}"))?);
        FileChanges::remove(self, &part).await?;
        FileChanges::write(self, &part, 0, file.content.0.clone()).await?;
        FileChanges::create_directory(self, &top.at(file.path.parent().unwrap_or_default())).await?;
        FileChanges::finish(self, &part, &file.path, file.modified).await.map(|()| None)
    }

    fn read_files<T>(
        &self,
        at: &FileRef,
        read: impl FnOnce(&SharedFolders, &str) -> Result<T, BackendError>,
    ) -> Result<T, BackendError> {
        self.check_reachable(Backend::Disk)?;
        self.read_state(|state| {
            if at.shared().is_ok() {
                return read(&state.disk.shared, &state.disk.shared.locate(at)?);
            }
            let view = state.disk.view_of_data(at)?;
            read(&view, &view.locate(at)?)
        })
    }

    fn change_files<T>(
        &self,
        at: &FileRef,
        change: impl FnOnce(&mut SharedFolders, i64) -> Result<T, BackendError>,
    ) -> Result<T, BackendError> {
        self.check_reachable(Backend::Disk)?;
        self.update(|state| {
            let now = state.now.wall.0.as_second();
            state.disk.change_files(at, |folders| change(folders, now))
        })
    }
}

#[async_trait]
impl Files for Machine {
    async fn list(&self, at: &FileRef, page: Page) -> Result<Option<Listing>, BackendError> {
        self.read_files(at, |folders, path| {
            Ok(folders
                .describe(path, "")
                .filter(|it| it.is_directory)
                .map(|_| page.select(folders.visible(path, |below| !below.contains('/')).into())))
        })
    }

    async fn search(&self, at: &FileRef, text: &str) -> Result<SearchResult, BackendError> {
        let matches = matcher(text);
        self.read_files(at, |folders, path| {
            let mut files =
                folders.visible(path, |below| matches(below.rsplit('/').next().unwrap_or_default()));
            files.truncate(MAX_FOUND);
            Ok(SearchResult { is_cut_short: files.len() == MAX_FOUND, files })
        })
    }

    async fn find_latest_arrival(&self, at: &FileRef, since: i64) -> Result<LatestArrival, BackendError> {
        at.shared()?;
        self.read_files(at, |folders, path| {
            let is_included =
                |below: &str| !below.split('/').any(|name| name.starts_with('.')) && is_photo_or_video(below);
            let files = folders.visible(path, is_included).into_iter().filter(|file| file.bytes > 0);
            let times = files.filter_map(|file| folders.uploaded.get(&format!("{path}/{}", file.name)));
            Ok(LatestArrival { at: times.copied().filter(|time| *time >= since).max(), is_cut_short: false })
        })
    }

    async fn inspect(&self, at: &FileRef) -> Result<Option<FileInfo>, BackendError> {
        self.read_files(at, |folders, path| Ok(folders.describe(path, at.path.name())))
    }

    async fn read(&self, Block { file, version, offset, bytes }: &Block) -> Result<Vec<u8>, BackendError> {
        self.read_files(file, |folders, path| {
            let text = folders.files.get(path).ok_or_else(|| not_found(&file.path))?;
            folders
                .describe(path, "")
                .filter(|it| it.version == *version)
                .ok_or_else(|| changed_meanwhile(&file.path))?;
            let rest = decode(text).into_iter().skip(usize::try_from(*offset).unwrap_or(usize::MAX));
            Ok(rest.take(BLOCK_BYTES.min(*bytes)).collect())
        })
    }

    async fn shared_space(&self, at: &FileRef) -> Result<Space, BackendError> {
        self.read_files(at, |_, _| {
            Ok(Space { free_bytes: DISK_BYTES / 2, total_bytes: DISK_BYTES, is_out_of_inodes: false })
        })
    }

    async fn has_deleted_files(&self, at: &FileRef) -> Result<bool, BackendError> {
        at.shared()?;
        self.read_files(at, |folders, _| Ok(folders.files.keys().any(|path| path.contains(TRASH))))
    }

    async fn list_purges(&self) -> Result<Vec<Purge>, BackendError> {
        self.check_reachable(Backend::Disk).map(|()| Vec::new())
    }

    async fn identify(&self, at: &FileRef) -> Result<Option<FileId>, BackendError> {
        self.read_files(at, |folders, path| {
            let inode = BuildHasherDefault::<DefaultHasher>::default().hash_one(path);
            Ok(folders.describe(path, "").map(|_| FileId { device: 1, inode }))
        })
    }

    async fn locate_item(
        &self,
        at: &FileRef,
        identity: &str,
        search: ItemSearch,
    ) -> Result<ItemLocation, BackendError> {
        at.shared()?;
        self.read_files(at, |folders, _| folders.locate_item(at, identity, search))
    }

    async fn render(&self, request: &PictureRequest) -> Result<Vec<u8>, BackendError> {
        let PictureRequest { file, version, .. } = request;
        let block = Block { file: file.clone(), version: version.clone(), offset: 0, bytes: BLOCK_BYTES };
        let beginning = Files::read(self, &block).await?;
        let bytes = Files::inspect(self, file).await?.map_or(0, |found| found.bytes);
        self.call(Op::RenderPicture, file.path.as_str(), |state| {
            request.check(bytes, &state.disk.shared.missing_programs)?;
            pictures::render(beginning).ok_or_else(|| not_decoded(&file.path))
        })
        .await
    }

    async fn missing_programs(&self) -> Result<Vec<String>, BackendError> {
        self.check_reachable(Backend::Disk)?;
        Ok(self.read_state(|state| state.disk.shared.missing_programs.clone()))
    }
}

#[async_trait]
impl FileChanges for Machine {
    async fn create_directory(&self, at: &FileRef) -> Result<(), BackendError> {
        if at.of_app().is_ok() && at.path.parent().is_some() {
            check_app_entry(&at.path)?;
        }
        self.change_files(at, |folders, now| folders.ensure_directory(at, now))
    }

    async fn write(&self, at: &FileRef, offset: u64, bytes: Vec<u8>) -> Result<(), BackendError> {
        check_upload(&at.path)?;
        self.change_files(at, |folders, now| {
            let path = folders.locate(at)?;
            let mut content = folders.files.get(&path).map(|text| decode(text)).unwrap_or_default();
            let start = usize::try_from(offset).ok().filter(|it| *it <= content.len());
            let start = start.ok_or_else(|| changed_meanwhile(&at.path))?;
            content.splice(start..content.len().min(start + bytes.len()), bytes);
            folders.modified.insert(path.clone(), now);
            folders.files.insert(path, encode(content));
            Ok(())
        })
    }

    async fn flush(&self, upload: &FileRef) -> Result<(), BackendError> {
        check_upload(&upload.path)?;
        self.inspect(upload).await?.map(drop).ok_or_else(|| not_found(&upload.path))
    }

    async fn finish(&self, upload: &FileRef, to: &FilePath, modified: i64) -> Result<(), BackendError> {
        check_upload(&upload.path)?;
        if upload.of_app().is_ok() {
            check_app_entry(to)?;
        }
        self.call(Op::FinishUpload, to.as_str(), |state| {
            state.disk.change_files(upload, |folders| {
                let to = upload.at(to.clone());
                folders.rename(upload, &to)?;
                folders.modified.insert(folders.locate(&to)?, modified);
                folders.uploaded.insert(folders.locate(&to)?, state.now.wall.0.as_second());
                Ok(())
            })?;
            state.disk.discard_former(&upload.at(to.clone()));
            Ok(())
        })
        .await
    }

    async fn create_files(
        &self,
        top: &FileRef,
        files: &[NewFile],
    ) -> Result<Vec<NewFileResult>, BackendError> {
        top.shared()?;
        self.check_reachable(Backend::Disk)?;
        let mut results = Vec::new();
        for file in files {
            results.push(self.create_file(top, file).await);
        }
        Ok(results)
    }

    async fn replace(
        &self,
        from: &FileRef,
        to: &FilePath,
        modified: Option<i64>,
    ) -> Result<(), BackendError> {
        check_app_replacement(from, to)?;
        let target = from.at(to.clone());
        self.call(Op::ReplaceAppFile, to.as_str(), |state| {
            state.disk.change_files(from, |folders| {
                for file in [from, &target] {
                    if !folders.files.contains_key(&folders.locate(file)?) {
                        return Err(not_found(&file.path));
                    }
                }
                folders.delete(&target)?;
                folders.rename(from, &target)?;
                if let Some(seconds) = modified {
                    folders.modified.insert(folders.locate(&target)?, seconds);
                }
                Ok(())
            })?;
            state.disk.discard_former(from);
            state.disk.discard_former(&target);
            Ok(())
        })
        .await
    }

    async fn move_to(&self, from: &FileRef, to: &FileRef) -> Result<u64, BackendError> {
        if from.of_app().is_ok() {
            check_app_move(from, to)?;
        } else {
            to.shared()?;
        }
        self.change_files(from, |folders, _| folders.rename(from, to))?;
        self.update(|state| {
            state.disk.discard_former(from);
            state.disk.discard_former(to);
        });
        Ok(0)
    }

    async fn recycle(&self, at: &FileRef) -> Result<FilePath, BackendError> {
        at.shared()?;
        self.change_files(at, |folders, now| folders.recycle(at, now))
    }

    async fn restore(&self, at: &FileRef) -> Result<FilePath, BackendError> {
        at.shared()?;
        self.change_files(at, |folders, now| folders.restore(at, now))
    }

    async fn copy(&self, from: &FileRef, to: &FileRef) -> Result<u64, BackendError> {
        from.shared().and(to.shared())?;
        self.change_files(from, |folders, _| folders.duplicate(from, to).map(|()| 0))
    }

    async fn mark_item(&self, at: &FileRef) -> Result<Option<String>, BackendError> {
        at.shared()?;
        self.change_files(at, |folders, now| folders.mark_item(at, now))
    }

    async fn remove(&self, at: &FileRef) -> Result<(), BackendError> {
        if at.of_app().is_ok() {
            check_upload(&at.path).or_else(|_| check_app_entry(&at.path))?;
        }
        self.change_files(at, |folders, _| folders.delete(at))?;
        self.update(|state| state.disk.discard_former(at));
        Ok(())
    }
}

#[async_trait]
impl TextFiles for Machine {
    async fn load_text(&self, at: &FileRef) -> Result<TextVersions, BackendError> {
        self.call(Op::LoadTextFile, at.path.as_str(), |state| state.disk.text_versions(at)).await
    }

    async fn replace_text(&self, change: &TextReplacement) -> Result<(), BackendError> {
        let path = change.file.path.as_str();
        self.call(Op::ReplaceTextFile, path, |state| state.disk.replace_content(change)).await
    }
}
