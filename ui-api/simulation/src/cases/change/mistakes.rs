//! Finds the warnings that a change introduces: the server's own, and likely mistakes that show only in a comparison.

use std::path::Path;

use hearth_engine::{Key, Object};
use hearth_kinds::container::MountedFile;
use hearth_kinds::{App, Container, ContainerSpec};

use super::{Effect, Finding, Transition, display_name, hostnames, service_of};
use crate::cases::placeholders::missing_secrets;

pub(super) fn find(transition: &Transition<'_>) -> Vec<Finding> {
    let Transition { base, head, before, after, .. } = transition;
    let added = after.warnings.difference(&before.warnings);
    let mut findings = Vec::from_iter(
        added.map(|it| Finding::new(Effect::Warning, &it.key, format!("gets a warning: {}", it.message))),
    );
    for key in missing_secrets(head).keys().filter(|key| base.find(key).is_some()) {
        findings.push(Finding::new(Effect::Warning, key, "is no longer declared, but is still in use"));
    }
    for key in base.items().map(|item| &item.object.key) {
        let Some(old) = before.objects.get(key).filter(|object| object.is::<App>()) else { continue };
        let key = transition.key_after(key);
        let messages = match after.objects.get(key) {
            Some(new) => {
                let moved = find_moved_files(transition, old);
                [hostnames::find_dangling((before, old.as_ref()), (after, new.as_ref())), moved].concat()
            }
            None => Vec::from_iter(find_successor(transition, old).map(|successor| {
                format!(
                    "is deleted, and {} is installed from the same Compose file as a new app; to rename it, add the annotation {}: {}",
                    display_name(successor),
                    hearth_meta::labels::RENAMED_FROM,
                    key.name
                )
            })),
        };
        findings.extend(messages.into_iter().map(|message| Finding::new(Effect::Warning, key, message)));
    }
    findings
}

/// A renamed app may have data that the simulation doesn't know, such as that of its image's volumes.
fn find_successor<'a>(transition: &'a Transition<'_>, deleted: &Object) -> Option<&'a Key> {
    let compose = deleted.spec_of::<App>()?.compose.as_ref()?;
    let mut created =
        transition.after.objects.iter().filter(|(key, _)| !transition.before.objects.contains_key(*key));
    let (key, _) = created
        .find(|(_, it)| it.spec_of::<App>().is_some_and(|spec| spec.compose.as_ref() == Some(compose)))?;
    Some(key)
}

/// The server guards the mounts of data directories, but a typo in the mount of a configuration file passes.
fn find_moved_files(transition: &Transition<'_>, app: &Object) -> Vec<String> {
    let describe = |old: &Object| {
        let new = transition.after.objects.get(&old.key())?.spec_of::<Container>()?;
        let spec = old.spec_of::<Container>()?;
        let change = spec.files.iter().find_map(|file| describe_move(file, spec, new))?;
        Some(format!("{change} in service {}", service_of(old)))
    };
    transition.before.containers_of(app).filter_map(describe).collect()
}

fn describe_move(file: &MountedFile, old: &ContainerSpec, new: &ContainerSpec) -> Option<String> {
    let (source, path) = (&file.of_app.as_ref()?.path, &file.path);
    if new.files.iter().any(|other| other.path == *path) {
        return None;
    }
    let is_moved = |other: &&MountedFile| {
        other.of_app.as_ref().is_some_and(|own| own.path == *source)
            && old.files.iter().all(|it| it.path != other.path)
    };
    if let Some(moved) = new.files.iter().find(is_moved) {
        return Some(format!("mounts ./{source} at {} instead of {path}", moved.path));
    }
    // A source that does not exist becomes a data directory.
    let mut added = new.mounts.iter().filter(|mount| !old.mounts.contains(mount));
    let directory = added.find(|mount| Path::new(path).starts_with(&mount.path))?;
    Some(format!("mounts a data directory at {} instead of ./{source}", directory.path))
}
