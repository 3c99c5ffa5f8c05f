//! The `configs` and `secrets` of a service, mounted as files.
//!
//! The content is a file of the package, text in the compose file, or a value of the App. Files outside the package
//! are rejected.
//!
//! Without a declared mode, a secret is readable only by its owner if the reader is known. All other files are readable
//! by every user of the container, as in Docker Compose.

use std::collections::BTreeSet;

use super::{AdmissionReview, DATA_FOLDER, FileContent, Service, ServiceFile, service::text_parts};
use crate::compose::load::Loaded;
use crate::compose::path;
use crate::node::{Map, Node, Value};

/// For all services together: the content is stored in the App's Container objects.
const MAX_BYTES: usize = 2 * 1024 * 1024;

const WORLD_READABLE: u32 = 0o444;
const OWNER_READABLE: u32 = 0o400;

/// Adds `configs` and `secrets` to the services.
pub(super) fn add(review: &mut AdmissionReview<'_>, services: &mut [Service], loaded: &Loaded) {
    let empty = Map::new();
    let mut bytes = 0;
    let nodes = loaded.model.get("services").and_then(Node::as_map).unwrap_or(&empty);
    for (section, folder) in [("configs", "/"), ("secrets", "/run/secrets/")] {
        let sources = sources(review, section, loaded);
        for service in services.iter_mut() {
            let mounts = nodes.get(&service.name).and_then(|node| node.get(section)).and_then(Node::as_list);
            for (index, mount) in mounts.unwrap_or_default().iter().enumerate() {
                let path = format!("services.{}.{section}[{index}]", service.name);
                let name = text(mount, "source").unwrap_or_default();
                let Some(content) = sources.get(name).and_then(Option::as_ref) else { continue };
                // Checked before the copy, since many services can mount the same large config.
                bytes += text_length(content);
                if bytes > MAX_BYTES {
                    let message = format!(
                        "the configs and secrets have more than {MAX_BYTES} bytes in total; put large ones into files of the package"
                    );
                    return review.reject(mount, path, message);
                }
                let content = content.clone();
                let target = match text(mount, "target").unwrap_or(name) {
                    absolute if absolute.starts_with('/') => path::clean(absolute),
                    relative => path::clean(&format!("{folder}{relative}")),
                };
                let owner = owner(review, mount, &path, service);
                let has_owner = owner.0.is_some();
                let default_mode =
                    if section == "secrets" && has_owner { OWNER_READABLE } else { WORLD_READABLE };
                let mode = mode(review, mount, &path).unwrap_or(default_mode);
                if super::mounts::check_target(review, &path, mount, &target) {
                    let (uid, gid) = (owner.0.unwrap_or_default(), owner.1.unwrap_or_default());
                    service.files.push(ServiceFile { target, content, mode, uid, gid });
                }
            }
        }
    }
    for service in services.iter_mut() {
        service.files.sort();
        reject_duplicate_targets(review, service, nodes.get(&service.name));
    }
}

fn text<'a>(node: &'a Node, key: &str) -> Option<&'a str> {
    node.get(key).and_then(Node::as_text).filter(|text| !text.is_empty())
}

/// The content of each config or secret; `None` if it was rejected.
fn sources(
    review: &mut AdmissionReview<'_>,
    section: &str,
    loaded: &Loaded,
) -> std::collections::BTreeMap<String, Option<FileContent>> {
    let entries = loaded.model.get(section).and_then(Node::as_map).into_iter().flatten();
    entries.map(|(name, entry)| (name.clone(), file_content(review, section, name, entry, loaded))).collect()
}

fn file_content(
    review: &mut AdmissionReview<'_>,
    section: &str,
    name: &str,
    entry: &Node,
    loaded: &Loaded,
) -> Option<FileContent> {
    let field = |key: &str| format!("{section}.{name}.{key}");
    if let Some(external) = entry.get("external").filter(|node| node.as_bool() != Some(false)) {
        let message = "is not allowed: apps have no external configs or secrets; use `file` with a file of the \
                       package, or `environment` with a value of the App";
        review.reject(external, field("external"), message);
        return None;
    }
    if let Some(content) = entry.get("content") {
        return Some(FileContent::Text(text_parts(content.as_text().unwrap_or_default())));
    }
    if let Some(variable) = entry.get("environment") {
        let variable_name = variable.as_text().unwrap_or_default();
        let Some(value) = loaded.environment.get(variable_name) else {
            let message = format!("`{variable_name}` has no value; give the App a value of this name");
            review.reject(variable, field("environment"), message);
            return None;
        };
        return Some(FileContent::Text(text_parts(value)));
    }
    let file = entry.get("file")?;
    match package_path(review, file.as_text().unwrap_or_default()) {
        Ok(path) => Some(FileContent::PackageFile(path)),
        Err(message) => {
            review.reject(file, field("file"), message);
            None
        }
    }
}

fn package_path(review: &AdmissionReview<'_>, named: &str) -> Result<String, String> {
    let clean = path::clean(named);
    let inside = clean.strip_prefix(DATA_FOLDER).and_then(|rest| rest.strip_prefix('/'));
    let Some(inside) = inside.filter(|inside| !inside.starts_with(".hearth")) else {
        return Err("is outside the package; put the file next to the compose file".to_owned());
    };
    if review.package.files.contains_key(inside) {
        return Ok(inside.to_owned());
    }
    let below = format!("{inside}/");
    if review.package.files.keys().any(|file| file.starts_with(&below)) {
        return Err(format!("`{inside}` is a folder; name one file"));
    }
    Err(format!("the package has no file `{inside}`; put it next to the compose file"))
}

/// The owner and group of a file: those of the mount, else those of the service's numeric `user`.
fn owner(
    review: &mut AdmissionReview<'_>,
    mount: &Node,
    path: &str,
    service: &Service,
) -> (Option<u32>, Option<u32>) {
    let user = service.user.as_deref().unwrap_or_default();
    let (user, group) = user.split_once(':').unwrap_or((user, ""));
    let mut number = |key: &str, of_user: &str| match text(mount, key) {
        Some(text) => match text.parse().ok() {
            Some(number) => Some(number),
            None => {
                let node = mount.get(key).unwrap_or(mount);
                review.reject(node, format!("{path}.{key}"), format!("`{text}` is not a number"));
                None
            }
        },
        None => of_user.parse().ok(),
    };
    (number("uid", user), number("gid", group))
}

fn mode(review: &mut AdmissionReview<'_>, mount: &Node, path: &str) -> Option<u32> {
    let node = mount.get("mode")?;
    let Value::FileMode(bits) = node.value else { return None };
    match u32::try_from(bits).ok().filter(|bits| *bits <= 0o777) {
        Some(bits) => Some(bits),
        None => {
            review.reject(node, format!("{path}.mode"), "is not a mode; write it like 0440");
            None
        }
    }
}

fn reject_duplicate_targets(review: &mut AdmissionReview<'_>, service: &Service, node: Option<&Node>) {
    let others = service.mounts.iter().map(|mount| &mount.target);
    let mut taken: BTreeSet<String> =
        others.chain(service.tmpfs.iter().map(|tmpfs| &tmpfs.target)).map(|path| path::clean(path)).collect();
    for file in &service.files {
        if !taken.insert(file.target.clone()) {
            let nowhere = Node::new(Value::Null, Default::default());
            let message = format!("`{}` is mounted twice; keep one", file.target);
            review.reject(node.unwrap_or(&nowhere), format!("services.{}", service.name), message);
        }
    }
}

fn text_length(content: &FileContent) -> usize {
    match content {
        FileContent::Text(parts) => parts.iter().map(super::ValuePart::len).sum(),
        FileContent::PackageFile(_) => 0,
    }
}
