//! Decides what each mounted path becomes: a data directory, a Folder, files in the repository, or a value in a Secret.

use std::collections::BTreeMap;
use std::path::Path;

use hearth_charts::import::running::{self, MountedPath, Treatment};
use hearth_charts::package::DataClass;
use hearth_server::loader::is_encrypted;
use serde_json::{Value, json};

use super::files::{self, Content, MountedFiles};
use super::folders::Folders;
use super::model::{escape, mounts, push, services_mut, text, unescape};
use super::secrets::Secrets;
use super::stack::Stack;
use super::tree::{Tree, file_name};
use super::unset;

/// Programs write to these files, so they cannot become read-only.
const WRITTEN_EXTENSIONS: [&str; 6] = ["db", "log", "sock", "socket", "sqlite", "sqlite3"];

#[derive(Default)]
pub(super) struct MountPlan {
    pub(super) treatments: BTreeMap<String, Treatment>,
    /// By source. A directory also has a treatment, so that the real data directories get the names that they have
    /// after `hearth import --running`, which copies it.
    pub(super) files: BTreeMap<String, MountedFiles>,
    /// The flags with which `hearth import --running` treats the paths in the same way.
    pub(super) flags: Vec<String>,
}

/// `model` loses the mounts that the importer must not see.
pub(super) fn plan(
    tree: &Tree,
    stack: &mut Stack,
    model: &mut Value,
    folders: &mut Folders,
    secrets: &mut Secrets,
) -> MountPlan {
    let mut paths = running::mounted_paths(model);
    for path in stack.sources.secrets.keys().chain(&stack.sources.configs) {
        if paths.iter().all(|known| known.path != *path) {
            paths.push(MountedPath { path: path.clone(), volume: None, is_media: false, is_database: false });
        }
    }
    let mut planner = Planner { tree, stack, model, folders, secrets, plan: MountPlan::default() };
    paths.iter().for_each(|mounted| planner.add(mounted));
    planner.plan
}

struct Planner<'a> {
    tree: &'a Tree,
    stack: &'a mut Stack,
    model: &'a mut Value,
    folders: &'a mut Folders,
    secrets: &'a mut Secrets,
    plan: MountPlan,
}

/// A source with all its mounts.
struct Source<'a> {
    path: &'a str,
    /// The path for messages.
    name: String,
    /// Each service with its target.
    targets: Vec<(String, Value)>,
    is_read_only: bool,
}

impl Planner<'_> {
    fn add(&mut self, mounted: &MountedPath) {
        let path = mounted.path.as_str();
        let own = || mounts(self.model).filter(|(_, mount)| unescape(&mount["source"]) == path);
        let known = self.stack.sources.unknown.get(path).cloned();
        let volume = mounted.volume.as_ref().filter(|_| path.starts_with("/var/lib/docker/"));
        let source = Source {
            path,
            name: known
                .or(volume.map(|name| format!("the volume {name}")))
                .unwrap_or_else(|| self.tree.display(Path::new(path))),
            targets: own().map(|(service, mount)| (service.clone(), mount["target"].clone())).collect(),
            is_read_only: own().all(|(_, mount)| mount["read_only"] == true),
        };
        let Some(target) = source.targets.first().map(|(_, target)| unescape(target)) else { return };
        if let Some(Some(content)) = self.stack.sources.secrets.get(path).cloned() {
            return self.add_secret(path, content);
        }
        if ["/dev", "/proc", "/sys"].iter().any(|top| Path::new(&target).starts_with(top))
            && target != "/dev/shm"
        {
            self.remove_mounts(path);
            return self
                .stack
                .findings
                .decide(format!("{} is left out, because nothing can be mounted at {target}", source.name));
        }
        if self.tree.is_foreign_link(Path::new(path)) {
            let name = &source.name;
            self.stack
                .findings
                .decide(format!("{name} is not copied, because a symlink leads out of the directory"));
        }
        let is_declared =
            self.stack.sources.secrets.contains_key(path) || self.stack.sources.configs.contains(path);
        let is_file = is_declared || mounted.volume.is_none() && files::looks_like_file(path, &target);
        match files::read(self.tree, Path::new(path)) {
            Content::File(content) => self.add_file(&source, &target, content),
            Content::Absent if is_file => self.add_missing_file(&source, &target),
            Content::Unsuitable { is_file: true } => self.leave_out(&source),
            Content::Directory(files) if source.is_read_only && !files.is_empty() => {
                self.add_files(&source, files)
            }
            content => self.add_directory(&source, mounted, &content),
        }
    }

    fn add_secret(&mut self, path: &str, content: String) {
        let mode = if content.starts_with("#!") { 0o555 } else { 0o444 };
        self.plan.treatments.insert(path.to_owned(), Treatment::Text { content, owner: (0, 0), mode });
    }

    fn add_file(&mut self, source: &Source<'_>, target: &str, content: String) {
        if is_written(target) {
            return self.leave_out(source);
        }
        if is_encrypted(&content) {
            return self.request_file(source.path, &format!("{} is encrypted", source.name), target);
        }
        let is_declared = self.stack.sources.secrets.contains_key(source.path) && !content.is_empty();
        if is_declared || self.secrets.is_secret_file(&[&source.name, target], &content) {
            return self.add_secret(source.path, content);
        }
        if !source.is_read_only {
            self.stack.findings.note(format!("The file {target} becomes read-only for the app."));
        }
        self.remove_mounts(source.path);
        self.keep_files(source, BTreeMap::from([(String::new(), content)]));
    }

    fn add_missing_file(&mut self, source: &Source<'_>, target: &str) {
        let is_elsewhere = !Path::new(source.path).starts_with(self.tree.root());
        let copy = files::find_copy(self.tree, &self.stack.directory, source.path).filter(|_| is_elsewhere);
        if let Some(copy) = copy
            && let Content::File(content) = files::read(self.tree, Path::new(&copy))
        {
            let copy = self.tree.display(Path::new(&copy));
            self.stack.findings.decide(format!("check that {copy} can replace {}", source.name));
            self.add_file(source, target, content);
        } else if is_written(target) {
            self.leave_out(source);
        } else {
            self.request_file(source.path, &format!("{} is not in the directory", source.name), target);
        }
    }

    /// The app waits until the user has put the file's content into its Secret.
    fn request_file(&mut self, path: &str, cause: &str, target: &str) {
        let name = file_name(target).to_uppercase().replace(|it: char| !it.is_ascii_alphanumeric(), "_");
        let is_taken = |key: &str| {
            let marker = unset::marker(key);
            self.plan
                .treatments
                .values()
                .any(|it| matches!(it, Treatment::Text { content, .. } if *content == marker))
        };
        let mut key = format!("FILE_{name}");
        if is_taken(&key) {
            key = format!("{key}_{}", self.plan.treatments.len());
        }
        self.stack.findings.note(format!("{cause}, so the app expects its content in the Secret key {key}."));
        self.add_secret(path, unset::marker(&key));
    }

    fn leave_out(&mut self, source: &Source<'_>) {
        self.remove_mounts(source.path);
        self.stack.findings.decide(format!(
            "{} is not mounted, because it is a binary, large or writable file; mount its directory instead",
            source.name
        ));
    }

    /// Adds a read-only directory. Its files with credentials are mounted one by one from the Secret.
    fn add_files(&mut self, source: &Source<'_>, mut files: BTreeMap<String, String>) {
        files.retain(|inner, content| {
            let (path, name) = (format!("{}{inner}", source.path), format!("{}{inner}", source.name));
            let target = format!("{}{inner}", text(&source.targets[0].1));
            if is_encrypted(content) {
                self.request_file(&path, &format!("{name} is encrypted"), inner);
            } else if self.secrets.is_secret_file(&[&name, &target], content) {
                self.add_secret(&path, content.clone());
            } else {
                return true;
            }
            for (service, target) in &source.targets {
                let target = format!("{}{}", text(target).trim_end_matches('/'), escape(inner));
                let mount =
                    json!({ "type": "bind", "source": escape(&path), "target": target, "read_only": true });
                push(&mut self.model["services"][service], "volumes", mount);
            }
            false
        });
        self.plan.treatments.insert(source.path.to_owned(), Treatment::Copy(DataClass::State));
        self.keep_files(source, files);
    }

    fn keep_files(&mut self, source: &Source<'_>, files: BTreeMap<String, String>) {
        let inside = Path::new(source.path).strip_prefix(&self.stack.directory).ok().and_then(Path::to_str);
        let path = inside.filter(|it| !it.is_empty()).unwrap_or(file_name(source.path)).to_owned();
        let mounted = MountedFiles { path, files, targets: source.targets.clone() };
        self.plan.files.insert(source.path.to_owned(), mounted);
    }

    fn add_directory(&mut self, source: &Source<'_>, mounted: &MountedPath, content: &Content) {
        let Source { path, name, .. } = source;
        let is_in_tree = Path::new(path).starts_with(self.tree.root());
        let is_elsewhere = !is_in_tree && !path.starts_with("/var/lib/docker/");
        let is_known = is_elsewhere && !self.stack.sources.unknown.contains_key(*path);
        let has_media = mounted.is_media || source.targets.iter().any(|(_, target)| is_media(text(target)));
        let is_disk = matches!(Vec::from_iter(path.split('/'))[..], ["", "mnt" | "media", _]);
        let is_for_users = is_elsewhere && (has_media || is_disk || source.is_read_only);
        let folder = if self.stack.sources.volumes.contains_key(*path) {
            self.folders.add_share(self.stack, self.model, path, name)
        } else if (is_for_users || self.folders.is_shared(path)) && !mounted.is_database {
            Some(self.folders.add_directory(path, is_known, name, &mut self.stack.findings))
        } else {
            None
        };
        if is_known && mounted.volume.is_none() && (folder.is_some() || mounted.is_media) {
            let flag = if folder.is_some() { "--adopt" } else { "--copy" };
            self.plan.flags.extend([flag.to_owned(), (*path).to_owned()]);
        }
        let findings = &mut self.stack.findings;
        match content {
            _ if folder.is_some() => {}
            Content::Directory(files) if !files.is_empty() => findings.decide(format!(
                "the files in {name} are not copied, because the mount is writable; take over the running stack's \
                 data, or add :ro to keep them in Git"
            )),
            Content::Unsuitable { .. } if source.is_read_only => findings.decide(format!(
                "{name} is not copied, because it has binary, large or too many files, or a symlink that leads out of \
                 the directory; take over the running stack's data, or grant a Folder"
            )),
            Content::Absent if source.is_read_only => findings.decide(format!(
                "{name} starts empty, although the app only reads it; take over the running stack's data, or grant a Folder"
            )),
            _ if file_name(name).contains("${") => findings.decide(format!(
                "the path {name} is unknown, so its data directory won't match that of the running stack"
            )),
            _ => {}
        }
        let class = if mounted.is_media { DataClass::Files } else { DataClass::State };
        self.plan
            .treatments
            .insert((*path).to_owned(), folder.map_or(Treatment::Copy(class), Treatment::Adopt));
    }

    fn remove_mounts(&mut self, path: &str) {
        for (_, service) in services_mut(self.model) {
            if let Some(Value::Array(mounts)) = service.get_mut("volumes") {
                mounts.retain(|mount| unescape(&mount["source"]) != path);
            }
        }
    }
}

fn is_written(path: &str) -> bool {
    path.rsplit_once('.').is_some_and(|(_, extension)| WRITTEN_EXTENSIONS.contains(&extension))
}

/// Whether the importer knows a path in a container, such as `/movies`, as a place for users' files.
fn is_media(target: &str) -> bool {
    let model = json!({ "services": { "app": { "volumes": [{ "type": "bind", "source": target }] } } });
    target.matches('/').count() <= 2 && running::mounted_paths(&model).iter().any(|mounted| mounted.is_media)
}
