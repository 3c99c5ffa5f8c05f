//! A renamed app keeps its data, port, snapshots, backups and overrides.

use std::time::Duration;

use hearth_controllers::apps::app::rename;
use hearth_engine::Store;
use hearth_meta::labels::{RENAMED_FROM, ROLLBACK};
use hearth_server::loader::{self, Options};
use hearth_server::manifests::{Declarations, Source, SyncOptions, Verdict, sync_once};
use hearth_simulation::crash::{self, Change, CrashPoint};
use hearth_simulation::invariants::all_containers;
use hearth_simulation::settle::{admin, key};
use serde_json::{Value, json};

use super::{
    NOTE, Running, backup, changed_home, directory, home, machine_of, read_state, restore, status, succeed,
    target, wait_until, wait_until_ready,
};
use crate::machines::{self, notes, on};
use crate::manifests::{secret, with};
use crate::shared_databases::user;
use crate::simulation::Simulation;
use crate::updates::ledger::{self, NEW, OLD};

fn renaming(from: &'static str, to: &'static str) -> Change {
    Change::task(1, move |store: Store| {
        Box::pin(async move {
            let Some(app) = store.get(&key("App", from)) else { return Ok(()) };
            rename(&store, &app, to, &admin()).await.map(drop)
        })
    })
}

/// The app is ready, and nothing that runs or holds data has its old name.
fn check_renamed(simulation: &mut Running, from: &str, to: &str) {
    simulation.wait(Duration::from_secs(30)).unwrap();
    wait_until_ready(simulation, to);
    let kinds = ["App", "Container", "Database", "MdnsName", "Network", "Route", "Volume"];
    let objects = simulation.store().all();
    let left = objects.iter().find(|it| kinds.contains(&it.kind.as_str()) && it.name().starts_with(from));
    assert!(left.is_none(), "{}", simulation.describe_objects());
    assert!(objects.iter().all(|it| !it.name().starts_with(&format!("household-{from}-"))));
    let containers = all_containers(&machine_of(simulation, to));
    assert!(containers.iter().all(|it| !it.name.contains(&format!("_{from}-"))));
}

fn write_note(simulation: &Running, app: &str) {
    machine_of(simulation, app).write_data(&directory(simulation, app, "data"), NOTE, "kept");
}

fn has_note(simulation: &Running, app: &str) -> bool {
    machine_of(simulation, app).read_data(&directory(simulation, app, "data")).contains_key(NOTE)
}

fn diary(name: &str) -> Value {
    let web = json!({ "image": "registry.home/web:1", "expose": ["80"], "volumes": ["./data:/data"] });
    crate::manifests::app(name, &json!({ "web": web }))
}

fn successor(name: &str, of: &str) -> Value {
    let mut app = diary(name);
    app["metadata"]["annotations"] = json!({ RENAMED_FROM: of });
    app["spec"]["slug"] = of.into();
    app
}

fn push(simulation: &mut Running, manifests: &[Value]) -> Verdict {
    let (checkout, store) = (tempfile::tempdir().unwrap(), simulation.store());
    for (index, manifest) in manifests.iter().enumerate() {
        std::fs::write(checkout.path().join(format!("{index}.yaml")), manifest.to_string()).unwrap();
    }
    let uid = store.get(&key("Namespace", "/system")).unwrap().uid().to_owned();
    let loaded = loader::load(loader::Source::Root(checkout.path()), &Options::default()).unwrap();
    let tree = Declarations::new(loaded, &store);
    let options = SyncOptions { source: Source::Git { name: "home".into(), uid }, commit: None, prune: true };
    let verdict = simulation.run_task(async move { sync_once(&store, &tree, &options).await }).unwrap();
    simulation.wait(Duration::from_secs(30)).unwrap();
    verdict
}

fn home_with_diary(mut simulation: Simulation) -> Simulation {
    simulation.start();
    assert!(push(&mut simulation, &[diary("diary")]).is_accepted());
    wait_until_ready(&mut simulation, "diary");
    write_note(&simulation, "diary");
    simulation
}

#[test]
fn renamed_app_is_rolled_back_and_restored_from_old_backup() {
    let mut simulation = changed_home(1);
    let (before, update) = (status(&simulation, "Route", "ledger"), ledger::last_update(&simulation));
    renaming("ledger", "books").complete(&mut simulation).unwrap();
    check_renamed(&mut simulation, "ledger", "books");
    assert_eq!(read_state(&simulation, "books"), ("changed".into(), NEW));
    assert_eq!(status(&simulation, "Route", "books")["port"], before["port"]);

    let mut app = simulation.store().get(&key("App", "books")).unwrap().to_value();
    app["metadata"]["annotations"][ROLLBACK] = update["fromRevision"].clone();
    simulation.apply(&app);
    wait_until(&mut simulation, "the rollback", |it| {
        let update = &status(it, "App", "books")["update"];
        update["trigger"] == "Rollback" && update["phase"] == "Succeeded"
    });
    assert_eq!(read_state(&simulation, "books"), ("saved".into(), OLD));

    for path in ledger::STATE {
        simulation.machine.write_data(&directory(&simulation, "books", path), NOTE, "later");
    }
    let restored = succeed(&mut simulation, &restore("back", json!({ "item": "app/books" })));
    assert_eq!(restored["items"][0]["source"]["backup"], "first");
    check_renamed(&mut simulation, "ledger", "books");
    assert_eq!(read_state(&simulation, "books"), ("saved".into(), OLD));
    succeed(&mut simulation, &backup("second"));
}

fn kill_during_rename(simulation: Simulation, stride: usize) {
    let (mut base, change, mut count) = (home(simulation), renaming("ledger", "books"), 0_usize);
    let crashes = crash::for_each_crash(&mut base, &change, |CrashPoint { mut simulation, .. }| {
        count += 1;
        if count.is_multiple_of(stride) {
            simulation.start()?;
            change.complete(&mut simulation)?;
            check_renamed(&mut simulation, "ledger", "books");
            assert_eq!(read_state(&simulation, "books"), ("saved".into(), OLD));
        }
        Ok(())
    });
    assert!(crashes.unwrap() >= 40);
}

#[test]
fn rename_survives_sample_of_kills() {
    kill_during_rename(Simulation::split(2), 23);
}

#[test]
#[ignore = "long"]
fn long_rename_survives_kill_after_every_change() {
    kill_during_rename(Simulation::split(3), 1);
}

#[test]
fn app_on_joined_machine_is_renamed_with_its_database() {
    let mut simulation = machines::home(4, &["attic"]);
    let app = with(user("one", "PostgreSQL", 17), &json!({ "driftPolicy": "Report" }));
    [secret("sesame"), on("attic", app), on("attic", notes("wiki"))]
        .iter()
        .for_each(|it| simulation.apply(it));
    machines::wait_until_ready(&mut simulation);
    let accounts = |it: &Running| {
        let databases = it.store().all().into_iter().filter(|object| object.kind == "Database");
        Vec::from_iter(databases.map(|object| (object.uid().to_owned(), object.spec()["account"].clone())))
    };
    let before = accounts(&simulation);
    renaming("one", "two").complete(&mut simulation).unwrap();
    check_renamed(&mut simulation, "one", "two");
    assert_eq!(accounts(&simulation), before);
    machines::wait_until_ready(&mut simulation);
}

#[test]
fn commit_renames_app_and_its_override_follows() {
    let mut simulation = home_with_diary(Simulation::new(5));
    let ambiguous = push(&mut simulation, &[diary("diary"), successor("journal", "diary")]);
    assert!(ambiguous.problems[0].message.to_string().contains("still declared"), "{ambiguous:?}");
    let mut stopped = simulation.store().get(&key("App", "diary")).unwrap().to_value();
    stopped["spec"]["state"] = "Stopped".into();
    simulation.apply(&stopped);

    for _ in 0..2 {
        let verdict = push(&mut simulation, &[successor("journal", "diary")]);
        assert!(verdict.is_accepted() && verdict.deleted.is_empty(), "{verdict:?}");
        assert!(has_note(&simulation, "journal") && status(&simulation, "App", "diary").is_null());
        assert_eq!(status(&simulation, "App", "journal")["reason"], "Stopped");
    }
}

#[test]
fn commit_renames_app_only_after_its_backup() {
    let mut simulation = home_with_diary(Simulation::new(6));
    simulation.apply(&target());
    simulation.wait(Duration::from_secs(30)).unwrap();
    simulation.apply(&backup("first"));
    while !status(&simulation, "Backup", "/first").to_string().contains("diary") {
        simulation.step();
    }
    simulation.machine.hang(hearth_fake::Op::RunTransfer);
    assert!(push(&mut simulation, &[successor("journal", "diary")]).is_accepted());
    assert!(simulation.store().get(&key("App", "journal")).is_none());
    assert!(has_note(&simulation, "diary"));
}

#[test]
fn successor_takes_data_of_app_that_was_removed_before() {
    let mut simulation = Simulation::new(7);
    simulation.start();
    simulation.apply(&diary("diary"));
    wait_until_ready(&mut simulation, "diary");
    write_note(&simulation, "diary");
    let mut early = successor("journal", "diary");
    early["spec"]["slug"] = Value::Null;
    let refusal = Running::apply(&mut simulation, &early).unwrap_err();
    assert!(refusal.to_string().contains("hearth rename diary journal"), "{refusal}");
    Running::delete(&mut simulation, "App", "diary").unwrap();
    wait_until(&mut simulation, "the removal", |it| it.store().get(&key("App", "diary")).is_none());
    simulation.apply(&successor("journal", "diary"));
    check_renamed(&mut simulation, "diary", "journal");
    assert!(has_note(&simulation, "journal"));
}
