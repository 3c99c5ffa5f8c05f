//! The agent's store and state as an earlier release wrote them.

#[path = "../../../../testbed/released/unpack.rs"]
pub(crate) mod record;

use std::collections::BTreeMap;
use std::sync::Arc;

use hearth_agent::{Agent, Config, joined};
use hearth_agent_client::approvals::{Grant, Privilege};
use hearth_backends::Backends;
use hearth_controllers::apps::app::{RECORD, Record, schedule_log};
use hearth_engine::SystemClock;
use hearth_fake::Machine;
use serde_json::Value;

use self::record::{listed, since, unpack};

#[tokio::test]
async fn copies_of_objects_open_whole() {
    assert_copies_whole("62fcddb", &[]).await;
    assert_copies_whole("80deae0f", &["disks"]).await;
    assert_copies_whole("7b08db05", &["disks"]).await;
    for release in since("06ecc917") {
        assert_copies_whole(&release, &["disks", "gitsources"]).await;
    }
}

async fn assert_copies_whole(release: &str, further_kinds: &[&str]) {
    let record = unpack(release);
    let config = Config { data_dir: record.path().join("data"), ..Config::in_folder(record.path()) };
    let agent =
        Agent::open(config, Backends::of(Machine::new(Arc::new(SystemClock::start())))).await.unwrap();
    for plural in ["users", "folders", "shares", "volumes", "containers"].iter().chain(further_kinds) {
        let objects = listed(record.path(), &format!("apis+hearth.dev+v1+{plural}"));
        assert!(!objects.is_empty());
        for object in objects {
            let copy = agent.store.by_uid(object["metadata"]["uid"].as_str().unwrap());
            assert_eq!(copy.map(|copy| copy.spec().clone()).as_ref(), Some(&object["spec"]));
        }
    }
}

/// Otherwise backups would stop and disks stay unmounted, until somebody approves them again.
#[test]
fn approvals_of_disks_and_targets_still_hold() {
    for release in since("80deae0f") {
        assert_approvals_hold(&release);
    }
}

fn assert_approvals_hold(release: &str) {
    let record = unpack(release);
    let text = std::fs::read(record.path().join("data/agent/approvals.json")).unwrap();
    let mut file: Value = serde_json::from_slice(&text).unwrap();
    let lists = ["approved", "alsoApproved"].map(|list| serde_json::from_value(file[list].take()).unwrap());
    let approved: Vec<Grant> = lists.map(Option::<Vec<Grant>>::unwrap_or_default).concat();
    let has_git = since("06ecc917").iter().any(|it| it == release);
    let plurals = ["backuptargets", "disks"].into_iter().chain(has_git.then_some("gitsources"));
    let objects = plurals.flat_map(|it| listed(record.path(), &format!("apis+hearth.dev+v1+{it}")));
    let needed = objects.flat_map(|it| Grant::list(&serde_json::from_value(it).unwrap()));
    // A target adopts its `keep` without an approval.
    let needed = needed.filter(|grant| !matches!(grant.privilege, Privilege::BackupRetention(_)));
    let missing = Vec::from_iter(needed.filter(|grant| !approved.contains(grant)));
    assert!(!approved.is_empty() && missing.is_empty(), "{release}: {missing:?} is not among {approved:?}");
}

#[test]
fn joined_machine_stays_a_member() {
    for record in since("80deae0f").iter().map(|it| unpack(it)) {
        assert_eq!(joined::find_name(&record.path().join("attic")).unwrap().as_deref(), Some("attic"));
    }
}

/// Returns the recovery record of each app, and the log of its scheduled command `copy`, by the app's name.
fn read_app_records(release: &str) -> BTreeMap<String, (Record, Option<String>)> {
    let release = unpack(release);
    let read = |instance: std::fs::DirEntry| {
        let files = std::fs::read_dir(instance.path().join("files/.hearth")).ok()?.map(Result::unwrap);
        let files = files.filter(|it| it.path().is_file());
        let files =
            BTreeMap::from_iter(files.map(|it| {
                (format!(".hearth/{}", it.file_name().display()), std::fs::read(it.path()).unwrap())
            }));
        let record = Record::parse(&files[RECORD]).unwrap();
        Some((record.app.name().to_owned(), (record, schedule_log(&files, "copy").unwrap())))
    };
    std::fs::read_dir(release.path().join("data/instances"))
        .unwrap()
        .map(Result::unwrap)
        .filter_map(read)
        .collect()
}

/// An app with an unreadable journal cannot be reconciled, and one without its record cannot be recovered.
#[test]
fn records_and_journals_of_apps_open() {
    let has_schedule = since("6feb8e34");
    for release in since("aa934a7") {
        let apps = read_app_records(&release);
        assert!(!apps["ledger"].0.is_deleted, "{release}");
        if has_schedule.contains(&release) {
            let (pantry, log) = &apps["pantry"];
            assert_eq!(pantry.app.to_value()["metadata"]["annotations"]["hearth.dev/former-name"], "larder");
            assert!(log.as_ref().unwrap().contains("copied") && apps["scratch"].0.is_deleted);
        }
    }
}
