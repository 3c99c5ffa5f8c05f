//! Finds what a change erases, leaves behind, or takes out of the backups.

use hearth_engine::{Key, Object};
use hearth_kinds::app::{AppData, DataClass};
use hearth_kinds::{App, Container, Folder, Volume};
use hearth_meta::Reason;

use super::{Effect, Finding, State, Transition, settings};

pub(super) fn find(transition: &Transition<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for item in transition.base.items() {
        let (key, old_file) = (&item.object.key, &item.manifest.value);
        let Some(old) = transition.before.objects.get(key) else { continue };
        let key = transition.key_after(key);
        let erased = erased_paths(transition, old);
        if !erased.is_empty() {
            let message = format!("loses the data in {} permanently", erased.join(", "));
            findings.push(Finding::new(Effect::DataErased, key, message));
        }
        let Some(new_file) = transition.head.find(key) else {
            let risk = deletion_risk(key, old).filter(|_| erased.is_empty());
            findings.extend(risk.map(|message| match transition.held.contains(key) {
                true => Finding::new(Effect::NeedsConfirmation, key, format!("then {message}")),
                false => Finding::new(Effect::DataAtRisk, key, message),
            }));
            continue;
        };
        let messages = match (key.kind.as_str(), transition.after.objects.get(key)) {
            // A refused spec changes nothing.
            (_, Some(new)) if new.status()["reason"] == Reason::InvalidSpec.as_str() => Vec::new(),
            // The simulation suspends every target, so only the files show the difference.
            ("BackupTarget", _) => settings::backup_risks(&old_file["spec"], &new_file["spec"]),
            (_, Some(new)) => [
                settings::find_risks(old, new),
                app_risks(old, new),
                Vec::from_iter(abandoned_path(old, new)),
            ]
            .concat(),
            (_, None) => Vec::new(),
        };
        findings.extend(messages.into_iter().map(|message| Finding::new(Effect::DataAtRisk, key, message)));
    }
    for key in transition.head.items().map(|item| &item.object.key) {
        let before =
            transition.before.objects.get(transition.key_before(key)).and_then(|app| app.status_of::<App>());
        let is_new =
            |path: &String| before.is_none_or(|status| status.data.iter().all(|data| data.path != *path));
        for path in find_cached_databases(&transition.after, key).into_iter().filter(is_new) {
            let message = format!("treats the database in ./{path} as a cache, which is not backed up");
            findings.push(Finding::new(Effect::DataAtRisk, key, message));
        }
    }
    findings
}

/// The directories of class Cache that an app's database servers mount.
fn find_cached_databases(state: &State, key: &Key) -> Vec<String> {
    let Some(app) = state.objects.get(key) else { return Vec::new() };
    let Some(status) = app.status_of::<App>() else { return Vec::new() };
    let containers = state.containers_of(app).filter_map(|object| object.as_kind::<Container>());
    let mounts = containers.filter(|it| it.has_database_files()).flat_map(|it| &it.spec.mounts);
    let volumes = mounts.filter_map(|it| state.objects.get(&Key::of::<Volume>(&key.namespace, &it.volume)));
    let paths = volumes.filter_map(|volume| Some(volume.spec_of::<Volume>()?.path.clone()));
    paths
        .filter(|path| status.data.iter().any(|data| data.path == *path && data.class == DataClass::Cache))
        .collect()
}

/// The data directories of an app that no machine has any more.
fn erased_paths(transition: &Transition<'_>, app: &Object) -> Vec<String> {
    let Transition { before, after, .. } = transition;
    // The files of such a directory were moved to a Folder.
    let is_in_folder = |path: &str| {
        let mut volumes =
            after.objects.values().filter(|it| it.is::<Volume>()).filter_map(|it| it.spec_of::<Volume>());
        volumes.any(|volume| volume.instance == app.uid() && volume.path == path && volume.folder.is_some())
    };
    let erased =
        before.data.difference(&after.data).filter(|(uid, path)| uid == app.uid() && !is_in_folder(path));
    erased.map(|(_, path)| format!("./{path}")).collect()
}

fn deletion_risk(key: &Key, old: &Object) -> Option<&'static str> {
    let has_data =
        ["/status/data/0", "/spec/databases/0"].iter().any(|item| old.to_value().pointer(item).is_some());
    let message = match key.kind.as_str() {
        "App" if !has_data => return None,
        "App" | "BackupSpace" | "Database" | "Volume" if old.spec()["dataPolicy"] == "Delete" => {
            "has dataPolicy: Delete; a Git source keeps its data without backups, but the watched folder erases it"
        }
        "App" | "Database" | "Volume" => "leaves its data on the disk, where it is no longer backed up",
        "Folder" | "User" => "leaves its files on the disk, where they are no longer shared or backed up",
        "Disk" => "is unmounted, so its files are no longer available",
        "BackupSpace" | "BackupTarget" => "receives no more backups",
        _ => return None,
    };
    Some(message)
}

fn app_risks(old: &Object, new: &Object) -> Vec<String> {
    let (Some(old_status), Some(new_status)) = (old.status_of::<App>(), new.status_of::<App>()) else {
        return Vec::new();
    };
    let mut risks: Vec<String> =
        old_status.data.iter().filter_map(|data| data_risk(data, &new_status.data)).collect();
    if new_status.update.as_ref().is_some_and(|update| !update.held && !update.hazards.is_empty()) {
        risks.push("has its database dumped and restored into a new major version".to_owned());
    }
    risks
}

fn data_risk(old: &AppData, after: &[AppData]) -> Option<String> {
    let path = &old.path;
    match (old.class, after.iter().find(|new| new.path == *path).map(|new| new.class)) {
        (DataClass::Cache, _) => None,
        (_, None) => Some(format!("no longer mounts ./{path}; the data stays on the disk")),
        (_, Some(DataClass::Cache)) => Some(format!("treats ./{path} as a cache, which is not backed up")),
        (DataClass::Files, Some(DataClass::State)) => {
            Some(format!("treats ./{path} as State, which a rollback replaces"))
        }
        (DataClass::State, Some(DataClass::Files)) => {
            Some(format!("no longer takes a snapshot of ./{path} before an update"))
        }
        _ => None,
    }
}

fn abandoned_path(old: &Object, new: &Object) -> Option<String> {
    let changed = Folder { spec: new.spec_of::<Folder>()?.clone(), ..old.typed::<Folder>().ok()? };
    Some(format!(
        "leaves its files in {}, where they are no longer shared or backed up",
        changed.abandoned_path()?
    ))
}
