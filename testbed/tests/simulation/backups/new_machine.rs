//! The machine is lost, and a new one restores the home. Both run the server and the agent as the package does.

use std::time::Duration;

use hearth_backends::accounts::AccountRef;
use hearth_backends::{Accounts, Repositories};
use hearth_controllers::apps::app::{DataOwner, Record, find_data_owner};
use hearth_fake::Op;
use hearth_simulation::settle::key;
use hearth_simulation::{Fault, Operation};
use serde_json::json;

use super::{
    Running, backup, cluster_object, home, kill_during, read_state, restore, status, succeed, target,
    wait_until, wait_until_ready, write_notes,
};
use crate::manifests::{object, page};
use crate::simulation::Simulation;
use crate::updates::ledger::{self, OLD, SERVICES};

const PASSWORD: &str = "correct horse";

fn anna(simulation: &Running) -> AccountRef {
    AccountRef {
        name: "anna".into(),
        owner: simulation.store().get(&key("User", "/anna")).unwrap().uid().into(),
    }
}

/// A new machine that has opened the backups of a lost one.
fn new_machine(seed: u64, prepare: impl Fn(&mut Simulation)) -> Simulation {
    let mut lost = home(Simulation::split(seed));
    prepare(&mut lost);
    let share = object("Share", "films", &json!({ "folder": "films", "write": ["anna"] }));
    for object in [
        cluster_object("User", "anna", &json!({})),
        object("Folder", "films", &json!({})),
        share,
        page("removed"),
    ] {
        lost.apply(&object);
    }
    wait_until(&mut lost, "the share", |it| {
        status(it, "Share", "films")["summary"] == "Ready"
            && status(it, "User", "/anna")["summary"] == "Ready"
    });
    lost.block_on(lost.machine.set_password(&anna(&lost), PASSWORD)).unwrap();
    succeed(&mut lost, &backup("first"));
    lost.delete("App", "removed");
    write_notes(&lost, "earlier");
    succeed(&mut lost, &backup("second"));
    write_notes(&lost, "saved");
    succeed(
        &mut lost,
        &cluster_object("Backup", "third", &json!({ "target": "nas", "items": ["app/ledger"] })),
    );
    open_backups_of(&lost)
}

pub(super) fn open_backups_of(lost: &Simulation) -> Simulation {
    let mut new = Simulation::split(lost.seed + 1000);
    new.use_other_uids();
    let secret = new.machine.attach_backups_of(&lost.machine);
    SERVICES
        .iter()
        .for_each(|service| new.machine.write_on_start(&ledger::image(service, OLD), "starts", "1"));
    new.start();
    new.apply(&target());
    wait_until(&mut new, "the question", |it| {
        status(it, "BackupTarget", "/nas")["reason"] == "BackupKeyRequired"
    });
    let (_, target) = hearth_controllers::operations::backups::find_target(&new.store(), "nas").unwrap();
    new.block_on(new.machine.connect(&target, secret.as_deref())).unwrap();
    new
}

fn check_home(simulation: &mut Running) {
    succeed(simulation, &restore("move", json!({ "item": "home" })));
    wait_until_ready(simulation, "ledger");
    assert_eq!(read_state(simulation, "ledger"), ("saved".into(), OLD));
    assert_eq!(
        simulation.block_on(simulation.machine.verify_password(&anna(simulation), PASSWORD)),
        Ok(true)
    );
    wait_until(simulation, "the share", |it| it.machine.connect_to_share("films", "anna") == Some(true));
    assert!(status(simulation, "App", "removed").is_null());
}

#[test]
fn home_returns_with_apps_shares_and_passwords() {
    check_home(&mut new_machine(61, |_| ()));
}

/// Adds the user anna with an app. Returns the app's record as this release writes it, and as earlier ones did.
fn add_anna_with_diary(simulation: &mut Simulation) -> [Record; 2] {
    simulation.apply(&cluster_object("User", "anna", &json!({})));
    wait_until(simulation, "the user", |it| status(it, "User", "/anna")["summary"] == "Ready");
    let mut diary = page("diary");
    diary["metadata"]["namespace"] = "anna".into();
    simulation.apply(&diary);
    wait_until(simulation, "the app", |it| status(it, "App", "anna/diary")["summary"] == "Ready");
    let store = simulation.store();
    let namespace_uid = store.get(&key("Namespace", "/anna")).unwrap().uid().to_owned();
    [Some(namespace_uid), None].map(|namespace_uid| Record {
        app: store.get(&key("App", "anna/diary")).unwrap().as_ref().clone(),
        lineage: Some(store.lineage().to_owned()),
        namespace_uid,
        is_deleted: true,
        children: Vec::new(),
    })
}

#[test]
fn restored_user_still_owns_their_kept_data() {
    use DataOwner::{Other, Same, Unverified};

    let mut lost = home(Simulation::split(166));
    let of_earlier_user = add_anna_with_diary(&mut lost);
    lost.delete("User", "/anna");
    wait_until(&mut lost, "the deletion", |it| it.store().get(&key("User", "/anna")).is_none());
    lost.clock.set_wall(hearth_engine::Clock::now(&lost.clock) - hearth_meta::SignedDuration::from_hours(1));
    let records = [of_earlier_user, add_anna_with_diary(&mut lost)].concat();
    let owners = |simulation: &Running| {
        let store = simulation.store();
        Vec::from_iter(
            records.iter().map(|record| simulation.block_on(find_data_owner(&store, record)).unwrap()),
        )
    };
    assert_eq!(owners(&lost), [Other, Other, Same, Same]);

    succeed(&mut lost, &backup("first"));
    let mut new = open_backups_of(&lost);
    succeed(&mut new, &restore("move", json!({ "item": "home" })));
    assert_eq!(owners(&new), [Other, Other, Unverified, Unverified]);
}

#[test]
fn new_machine_backs_up_at_once_and_prefers_its_backups() {
    let mut old = home(Simulation::split(63));
    old.apply(&cluster_object("BackupTarget", "nas", &json!({ "folder": "/mnt/nas", "suspend": false })));
    succeed(&mut old, &backup("first"));
    let mut new = open_backups_of(&old);
    succeed(&mut new, &restore("move", json!({ "item": "home" })));
    wait_until(&mut new, "the first backup", |it| {
        status(it, "BackupTarget", "/nas")["lastSuccess"].is_object()
    });
    wait_until_ready(&mut new, "ledger");

    // The old machine goes on, and its backup is the newest on the target.
    old.machine.attach_backups_of(&new.machine);
    old.wait(Duration::from_mins(30)).unwrap();
    write_notes(&old, "elsewhere");
    succeed(&mut old, &backup("later"));
    new.machine.attach_backups_of(&old.machine);
    let back = succeed(&mut new, &restore("back", json!({ "item": "app/ledger" })));
    assert_eq!(read_state(&new, "ledger").0, "saved");
    assert_eq!(back["items"][0]["source"]["passedOver"][0]["cause"], "OtherInstallation", "{back:#}");
}

#[test]
fn schedule_returns_although_target_has_not_reported_its_key() {
    let mut old = home(Simulation::split(64));
    old.apply(&cluster_object("BackupTarget", "nas", &json!({ "folder": "/mnt/nas", "suspend": false })));
    succeed(&mut old, &backup("first"));
    let mut new = open_backups_of(&old);
    let mut of_target = Some(Fault::Slow(Duration::from_secs(10)));
    new.faults = Box::new(move |operation| match operation {
        Operation::Call(Op::InspectRepository, _) => of_target.take().unwrap_or(Fault::None),
        _ => Fault::None,
    });

    succeed(&mut new, &restore("move", json!({ "item": "home" })));

    wait_until(&mut new, "the first backup", |it| {
        status(it, "BackupTarget", "/nas")["lastSuccess"].is_object()
    });
    assert!(status(&new, "BackupTarget", "/nas")["nextBackupAt"].is_string());
}

#[test]
#[ignore = "long"]
fn long_home_returns_despite_kill_after_every_change() {
    kill_during(new_machine(62, |_| ()), &restore("move", json!({ "item": "home" })), 1, check_home);
}
