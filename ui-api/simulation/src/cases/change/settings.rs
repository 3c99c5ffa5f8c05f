//! Compares two specs of an object, to find settings that protect its data less than before.

use hearth_engine::Object;
use hearth_kinds::app::HookEvent;
use hearth_kinds::permissions::FolderGrant;
use hearth_kinds::{App, AppSpec, BackupSpace, BackupTargetSpec, Disk, Folder, Share};
use hearth_meta::backup_mode::BackupMode;
use serde_json::Value;

use super::checksum;

/// For every kind except BackupTarget. Both objects are stored ones, so they have the values that a manifest may omit.
pub(super) fn find_risks(old: &Object, new: &Object) -> Vec<String> {
    let mut risks = match (old.spec_of::<App>(), new.spec_of::<App>()) {
        (Some(old), Some(new)) => app_risks(old, new),
        _ => Vec::new(),
    };
    let mut add_if_new = |has_risk: fn(&Object) -> bool, message: &str| {
        risks.extend((has_risk(new) && !has_risk(old)).then(|| message.to_owned()));
    };
    add_if_new(
        |it| it.spec()["dataPolicy"] == "Delete",
        "will lose its data permanently when it is deleted outside of Git (dataPolicy: Delete)",
    );
    add_if_new(
        |it| it.spec_of::<Folder>().is_some_and(|spec| spec.back_up == Some(false)),
        "is not backed up",
    );
    add_if_new(
        |it| it.spec_of::<Share>().is_some_and(|spec| !spec.has_recycle_bin()),
        "has no recycle bin, so deleted files are lost at once",
    );
    add_if_new(
        |it| it.spec_of::<Disk>().is_some_and(|spec| spec.ejected),
        "is ejected, so its files are no longer available",
    );
    let [before, after] =
        [old, new].map(|it| it.spec_of::<BackupSpace>().and_then(|spec| spec.return_to.as_ref()));
    if let Some(time) = after.filter(|_| after != before) {
        risks.push(format!("is rolled back to {}", time.0));
    }
    risks
}

fn app_risks(old: &AppSpec, new: &AppSpec) -> Vec<String> {
    let mut risks = Vec::new();
    for database in &old.databases {
        let name = &database.name;
        match new.databases.iter().find(|kept| kept.name == *name && kept.engine == database.engine) {
            None => risks.push(format!("no longer uses the database {name}")),
            Some(kept) if kept.version != database.version => {
                risks.push(format!(
                    "has the database {name} dumped and restored into version {}",
                    kept.version
                ));
            }
            Some(_) => {}
        }
    }
    for FolderGrant { folder, path, .. } in &old.permissions.folders {
        if !new.permissions.folders.iter().any(|kept| kept.folder == *folder && kept.path == *path) {
            risks.push(format!("no longer finds the files of the folder {folder} in {path}"));
        }
    }
    for (data, folder) in old.data.iter().filter_map(|data| Some((data, data.folder.as_ref()?))) {
        if !new.data.iter().any(|kept| kept.path == data.path && kept.folder == data.folder) {
            risks.push(format!("no longer keeps {} in the folder {folder}, where its files stay", data.path));
        }
    }
    let has_dump = |app: &AppSpec| app.hooks.iter().any(|hook| hook.on == HookEvent::BeforeBackup);
    if has_dump(old) && !has_dump(new) {
        risks.push("no longer runs its hook before a backup".to_owned());
    }
    let is_frozen = |app: &AppSpec| app.backup.is_some_and(|backup| backup.mode == BackupMode::Freeze);
    if is_frozen(new) && !is_frozen(old) {
        risks.push("is frozen for backups, which then lack what it holds only in memory".to_owned());
    }
    risks
}

/// Takes the specs of a BackupTarget from its files.
pub(super) fn backup_risks(old: &Value, new: &Value) -> Vec<String> {
    let [Ok(old), Ok(new)] = [old, new].map(|spec| serde_json::from_value::<BackupTargetSpec>(spec.clone()))
    else {
        return Vec::new();
    };
    let excluded = new.exclude.iter().filter(|item| !old.exclude.contains(item));
    let mut risks: Vec<String> = excluded.map(|item| format!("no longer backs up {item}")).collect();
    let unwatched = new.expect_changes.iter().filter(|item| !old.expect_changes.contains(item));
    risks.extend(unwatched.map(|item| format!("no longer warns about mass changes in {item}")));
    let [old_hours, hours] = [&old, &new].map(|spec| spec.schedule.every_hours.unwrap_or(24));
    let checks = [
        (new.suspend && !old.suspend, "is suspended, so scheduled backups stop".to_owned()),
        (
            !new.keep.covers(old.keep),
            format!(
                "keeps only {} backups once an admin approves the shorter retention",
                new.keep.describe()
            ),
        ),
        (hours > old_hours, format!("gets a backup only every {hours} hours")),
        (
            new.location != old.location,
            format!(
                "has another location ({}), and the existing backups stay behind",
                checksum(&serde_json::json!(new.location))
            ),
        ),
        (
            old.append_only && !new.append_only,
            "is no longer append-only, so old backups are removed".to_owned(),
        ),
        (
            new.restore_test.every_days == 0 && old.restore_test.every_days != 0,
            "no longer tests that its backups can be restored".to_owned(),
        ),
    ];
    risks.extend(checks.into_iter().filter_map(|(applies, message)| applies.then_some(message)));
    risks
}

#[cfg(test)]
mod tests {
    use hearth_engine::Object;
    use serde_json::{Value, json};

    use super::{backup_risks, find_risks};

    fn risks(kind: &str, old: &Value, new: &Value) -> String {
        let object = |spec: &Value| {
            let object = json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": {}, "spec": spec });
            Object::from_value(object).unwrap()
        };
        let found = if kind == "BackupTarget" {
            backup_risks(old, new)
        } else {
            find_risks(&object(old), &object(new))
        };
        found.join("; ")
    }

    #[test]
    fn reports_less_protection_but_not_more() {
        let none = || json!({});
        let hook = json!({ "hooks": [{ "on": "beforeBackup", "service": "db", "command": ["dump"] }] });
        let folder =
            json!({ "permissions": { "folders": [{ "folder": "media", "path": "/m", "access": "Write" }] } });
        let database = json!({ "databases": [{ "name": "db", "engine": "PostgreSQL", "version": 17 }] });
        for (kind, old, new, expected) in [
            ("App", hook, none(), "no longer runs its hook"),
            ("App", folder, none(), "folder media in /m"),
            ("App", database, none(), "no longer uses the database db"),
            ("App", none(), json!({ "backup": { "mode": "Freeze" } }), "is frozen"),
            ("App", none(), json!({ "dataPolicy": "Delete" }), "will lose its data"),
            ("Folder", json!({ "backUp": true }), json!({ "backUp": false }), "is not backed up"),
            (
                "Share",
                json!({ "folder": "a" }),
                json!({ "folder": "a", "recycleBin": false }),
                "no recycle bin",
            ),
            ("Disk", none(), json!({ "ejected": true }), "is ejected"),
            ("BackupTarget", none(), json!({ "exclude": ["app/a"] }), "no longer backs up app/a"),
            ("BackupTarget", none(), json!({ "suspend": true }), "is suspended"),
            ("BackupTarget", none(), json!({ "keep": { "daily": 3 } }), "keeps only 3 daily"),
            ("BackupTarget", none(), json!({ "schedule": { "everyHours": 168 } }), "every 168 hours"),
            ("BackupTarget", none(), json!({ "restoreTest": { "everyDays": 0 } }), "no longer tests"),
            ("BackupTarget", json!({ "appendOnly": true }), none(), "no longer append-only"),
        ] {
            let found = risks(kind, &old, &new);
            assert!(found.contains(expected), "{kind} {new}: {found}");
            assert_eq!(risks(kind, &new, &old), "", "{kind} {old}");
        }
        assert!(
            risks("BackupTarget", &json!({ "folder": "/a" }), &json!({ "folder": "/b" }))
                .contains("another location")
        );
    }
}
