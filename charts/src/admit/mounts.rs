//! `volumes`, `tmpfs` and `devices` of a service.
//!
//! Named volumes are rejected, so that the name of a data directory never depends on a project name, a driver or a
//! plugin. The importer converts them.

use std::collections::BTreeSet;

use super::{
    AdmissionReview, DATA_FOLDER, DataMount, Device, FileContent, LOCAL_TIME, Service, ServiceFile, Tmpfs,
};
use crate::compose::{path, units};
use crate::node::{Node, Value};

const MAX_MOUNTED_FILES: usize = 200;

#[derive(Default)]
pub(super) struct Mounts {
    pub data: Vec<DataMount>,
    pub tmpfs: Vec<Tmpfs>,
    pub local_time: Vec<String>,
    /// Files of the package that are mounted read-only.
    pub files: Vec<ServiceFile>,
    /// The targets of those mounts that are directories.
    pub directories: Vec<String>,
}

pub(super) fn admit_mounts(review: &mut AdmissionReview<'_>, name: &str, service: &Node) -> Mounts {
    let mut out = Mounts::default();
    for (index, node) in service.get("volumes").and_then(Node::as_list).unwrap_or_default().iter().enumerate()
    {
        admit_volume(review, &format!("services.{name}.volumes[{index}]"), node, &mut out);
    }
    for (index, node) in service.get("tmpfs").and_then(Node::as_list).unwrap_or_default().iter().enumerate() {
        let path = format!("services.{name}.tmpfs[{index}]");
        match parse_tmpfs(node.as_text().unwrap_or_default()) {
            Ok(mount) => out.tmpfs.extend(check_target(review, &path, node, &mount.target).then_some(mount)),
            Err(message) => review.reject(node, path, message),
        }
    }
    out.data.sort();
    out.tmpfs.sort();
    out.directories.sort();
    out
}

fn admit_volume(review: &mut AdmissionReview<'_>, path: &str, node: &Node, out: &mut Mounts) {
    let text = |key: &str| node.get(key).and_then(Node::as_text).unwrap_or_default();
    let (source, into) = (text("source"), text("target"));
    let is_valid_target = check_target(review, path, node, into);
    let read_only = node.get("read_only").and_then(Node::as_bool) == Some(true);
    match text("type") {
        // The service gets a read-only copy, so nothing of the host is mounted.
        "bind" if source == LOCAL_TIME => out.local_time.push(path::clean(into)),
        "bind" => admit_bind(review, path, node, (source, into, read_only), out),
        "tmpfs" if is_valid_target => {
            let section = node.get("tmpfs");
            let size = super::fields::positive_integer(section.and_then(|section| section.get("size")));
            let mode = super::fields::positive_integer(section.and_then(|section| section.get("mode")));
            let mode = mode.and_then(|mode| u32::try_from(mode).ok());
            out.tmpfs.push(Tmpfs { target: into.to_owned(), size, mode });
        }
        "tmpfs" => {}
        "volume" if source.is_empty() => {
            let message = "a volume without a source would lose its data; write ./NAME:TARGET";
            review.reject(node, path, message);
        }
        "volume" => {
            let message = format!(
                "named volumes are not supported; write ./{source}:{into} to keep the data in the app's data folder"
            );
            review.reject(node, path, message);
        }
        other => review.reject(
            node,
            path,
            format!("mounts of type `{other}` are not allowed; use a folder: ./NAME:TARGET"),
        ),
    }
}

fn admit_bind(
    review: &mut AdmissionReview<'_>,
    path: &str,
    node: &Node,
    (source, into, read_only): (&str, &str, bool),
    out: &mut Mounts,
) {
    if let Some(propagation) = node.get("bind").and_then(|bind| bind.get("propagation"))
        && !matches!(propagation.as_text(), Some("" | "private" | "rprivate"))
    {
        review.reject(
            node,
            format!("{path}.bind.propagation"),
            "mount propagation is not allowed; remove it",
        );
    }
    let target = into.to_owned();
    match path_in_data_folder(source) {
        Ok(inside) => {
            let files = package_files(review, &inside, into);
            if !files.is_empty() && read_only && !inside.starts_with(".hearth") {
                out.files.extend(files);
                if !review.package.files.contains_key(&inside) {
                    out.directories.push(path::clean(into));
                }
                if out.files.len() > MAX_MOUNTED_FILES {
                    out.files.clear();
                    review.reject(
                        node,
                        path,
                        format!("a service can mount at most {MAX_MOUNTED_FILES} files"),
                    );
                }
                return;
            }
            if !files.is_empty() {
                let message = format!(
                    "`{inside}` is part of the package and cannot be mounted as data; use another folder, \
                     or mount the file with `configs`"
                );
                review.reject(node, path, message);
            }
            out.data.push(DataMount { target, source: inside, read_only });
        }
        Err(message) => review.reject(node, format!("{path}.source"), message),
    }
}

/// The files of the package at or below a path, as they appear when that path is mounted at `target`.
fn package_files(review: &AdmissionReview<'_>, source: &str, target: &str) -> Vec<ServiceFile> {
    let mounted = |(name, content): (&String, &Vec<u8>)| {
        let rest = name.strip_prefix(source).filter(|rest| rest.is_empty() || rest.starts_with('/'))?;
        // A package doesn't record file modes, so scripts are recognized by their first line.
        let mode = if content.starts_with(b"#!") { 0o555 } else { 0o444 };
        let target = path::clean(&format!("{target}{rest}"));
        Some(ServiceFile { target, content: FileContent::PackageFile(name.clone()), mode, uid: 0, gid: 0 })
    };
    review.package.files.iter().filter_map(mounted).collect()
}

/// The path of a source inside the app's data folder, without `.` and `..`.
fn path_in_data_folder(source: &str) -> Result<String, String> {
    let outside = |why: &str| {
        Err(format!(
            "{why}; keep data under ./ (for example ./data), or remove it and grant a Folder in spec.permissions.folders"
        ))
    };
    let clean = path::clean(source);
    if clean.ends_with("docker.sock") || clean.ends_with("containerd.sock") || clean.ends_with("podman.sock")
    {
        return Err("apps cannot access the container engine; remove it".to_owned());
    }
    let Some(inside) = clean.strip_prefix(DATA_FOLDER) else {
        return outside(&format!("`{source}` is outside the app's data folder"));
    };
    let Some(inside) = inside.strip_prefix('/') else {
        return match inside {
            "" => Err("this is the data folder itself; mount a folder in it, such as ./data".to_owned()),
            _ => outside(&format!("`{source}` is outside the app's data folder")),
        };
    };
    for part in inside.split('/') {
        if part.starts_with('~') {
            return outside("`~` is a user's home folder");
        }
        if !is_folder_name(part) {
            return Err(format!(
                "`{part}` is not a valid folder name; use letters, digits, `.`, `_` and `-`"
            ));
        }
    }
    Ok(inside.to_owned())
}

/// Rejects names that look different from what they are, such as those with control characters or trailing spaces.
fn is_folder_name(part: &str) -> bool {
    !part.chars().any(char::is_control) && !part.contains('\\') && part.trim() == part && part.len() <= 255
}

/// Rejects a mount target that is not an absolute path or belongs to the system.
pub(super) fn check_target(review: &mut AdmissionReview<'_>, path: &str, node: &Node, into: &str) -> bool {
    const SYSTEM: [&str; 3] = ["/proc", "/sys", "/dev"];
    let clean = path::clean(into);
    let under = |folder: &str| {
        clean == folder || clean.strip_prefix(folder).is_some_and(|rest| rest.starts_with('/'))
    };
    let problem = if !into.starts_with('/') {
        Some(format!("the target `{into}` must be an absolute path"))
    } else if clean == "/" {
        Some("nothing can be mounted over the whole container; name a folder".to_owned())
    } else if SYSTEM.iter().any(|folder| under(folder)) && !under("/dev/shm") {
        Some(format!("nothing can be mounted at `{clean}`, which belongs to the system; use another folder"))
    } else if into.chars().any(char::is_control) {
        Some("the target has characters that are not allowed in a path".to_owned())
    } else {
        None
    };
    match problem {
        None => true,
        Some(message) => {
            review.reject(node, format!("{path}.target"), message);
            false
        }
    }
}

/// Parses `/run:size=64m,mode=1777`.
fn parse_tmpfs(text: &str) -> Result<Tmpfs, String> {
    let (into, options) = text.split_once(':').unwrap_or((text, ""));
    let mut mount = Tmpfs { target: path::clean(into), size: None, mode: None };
    if !into.starts_with('/') {
        mount.target = into.to_owned();
    }
    for option in options.split(',').filter(|option| !option.is_empty()) {
        match option.split_once('=') {
            Some(("size", size)) => mount.size = u64::try_from(units::bytes(size)?).ok(),
            Some(("mode", mode)) => mount.mode = u32::try_from(units::octal(mode)?).ok(),
            Some(("uid" | "gid" | "nr_inodes", _)) => {}
            None if matches!(
                option,
                "rw" | "noexec" | "nosuid" | "nodev" | "exec" | "noatime" | "relatime"
            ) => {}
            _ => return Err(format!("the option `{option}` is not allowed; use size and mode")),
        }
    }
    Ok(mount)
}

pub(super) fn admit_devices(review: &mut AdmissionReview<'_>, name: &str, service: &Node) -> Vec<Device> {
    let mut out = Vec::new();
    for (index, node) in service.get("devices").and_then(Node::as_list).unwrap_or_default().iter().enumerate()
    {
        let text = |key: &str| node.get(key).and_then(Node::as_text).unwrap_or_default().to_owned();
        let (source, target, permissions) = (text("source"), text("target"), text("permissions"));
        let path = format!("services.{name}.devices[{index}]");
        let is_gpu =
            hearth_meta::DeviceClass::is_cdi_name(&source) && (target.is_empty() || target == source);
        let normal = is_gpu || source.starts_with("/dev/") && path::clean(&source) == source;
        if !normal || !review.package.devices.contains(&source) {
            let message = format!("the app was not granted the device `{source}`; grant it, or remove it");
            review.reject(node, path, message);
        } else if !(is_gpu
            || target.is_empty()
            || (target.starts_with("/dev/") && path::clean(&target) == target))
        {
            review.reject(node, format!("{path}.target"), "must be a path under /dev");
        } else if !permissions.chars().all(|c| "rwm".contains(c)) {
            review.reject(node, format!("{path}.permissions"), "must be a combination of r, w and m");
        } else {
            let target = if target.is_empty() { source.clone() } else { target };
            let permissions = if permissions.is_empty() { "rwm".to_owned() } else { permissions };
            out.push(Device { source, target, permissions });
        }
    }
    out
}

/// Rejects a data folder inside another mounted one: a container could replace the inner folder with a symlink.
pub(super) fn reject_nested_mounts(review: &mut AdmissionReview<'_>, services: &[Service]) {
    let mut sources: Vec<(&str, &str)> = services
        .iter()
        .flat_map(|s| s.mounts.iter().map(|mount| (mount.source.as_str(), s.name.as_str())))
        .collect();
    sources.sort_unstable();
    sources.dedup();
    let mounted: BTreeSet<&str> = sources.iter().map(|(source, _)| *source).collect();
    for (inner, service) in &sources {
        let outer =
            inner.match_indices('/').map(|(end, _)| &inner[..end]).find(|outer| mounted.contains(outer));
        if let Some(outer) = outer {
            let message = format!(
                "`./{inner}` is inside `./{outer}`, which is also mounted; mount folders that do not contain each other"
            );
            let nowhere = Node::new(Value::Null, Default::default());
            review.reject(&nowhere, format!("services.{service}.volumes"), message);
        }
    }
}
