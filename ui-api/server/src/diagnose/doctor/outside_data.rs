//! Reports app data that is in no data directory, and therefore in no backup.

use std::collections::BTreeSet;

use hearth_api::doctor::Check;
use hearth_engine::Store;
use hearth_kinds::{App, Container, HOUSEHOLD};
use hearth_meta::{ObjectRef, text};

pub(crate) const OUTSIDE_VOLUMES: &str = "outside-volumes";
pub(crate) const FILES_SET_ASIDE: &str = "files-set-aside";

pub(super) fn check_app(store: &Store, app: &App) -> Vec<Check> {
    let (name, namespace) = (app.metadata.name.as_deref(), app.metadata.namespace.as_deref());
    let (name, namespace) = (name.unwrap_or_default(), namespace.unwrap_or_default());
    let subject = if namespace == HOUSEHOLD { name.to_owned() } else { format!("{namespace}/{name}") };
    let about_app = |check| Check {
        subject: subject.clone(),
        affects: vec![ObjectRef::namespaced("App", namespace, name)],
        ..check
    };
    let target = if namespace == HOUSEHOLD { name.to_owned() } else { format!("{name} -n {namespace}") };
    let checks = [check_paths(app, &subject, &target), check_set_aside(store, app, &subject)];
    checks.into_iter().flatten().map(about_app).collect()
}

/// `target` names the app in a command.
fn check_paths(app: &App, name: &str, target: &str) -> Option<Check> {
    let found = Vec::from_iter(app.status.iter().flat_map(|it| &it.services).flat_map(|it| &it.outside_data));
    let paths = Vec::from_iter(BTreeSet::from_iter(found.iter().map(|it| it.path.as_str()))).join(", ");
    let next = if found.iter().any(|it| it.is_directory) {
        text!(AddVolumeForData, "add a data directory for these files with `hearth add-volume {target}`")
    } else {
        text!(
            MoveFileToVolume,
            "configure the app to store these files in a data directory, and move them there"
        )
    };
    let message = text!(
        DataOutsideVolumes,
        "{name} stores data outside its volumes, where it is not backed up: {paths}"
    );
    (!found.is_empty()).then(|| Check::warning(OUTSIDE_VOLUMES, message, next))
}

fn check_set_aside(store: &Store, app: &App, name: &str) -> Option<Check> {
    let children = store.dependents(app.metadata.uid.as_deref()?);
    let containers = children.iter().filter(|child| child.is::<Container>());
    let statuses = containers.filter_map(|child| child.status_of::<Container>());
    let paths = BTreeSet::from_iter(statuses.flat_map(|status| &status.files_set_aside).map(String::as_str));
    let paths = Vec::from_iter(paths).join(", ");
    let message = text!(
        FilesWereSetAside,
        "{name} had files outside its volumes that its current containers could not take over; they are in {paths}"
    );
    let next = text!(
        CopyFilesSetAside,
        "copy the files that you need into a data directory or folder, and then delete the directory that contains `files`"
    );
    (!paths.is_empty()).then(|| Check::warning(FILES_SET_ASIDE, message, next))
}
