//! An app moves between machines while a visitor writes to it. The invariants also forbid it to run on two at once.

use std::time::Duration;

use futures::FutureExt as _;
use hearth_backends::volumes::DataDir;
use hearth_backends::{InstanceFiles, Networks, Op};
use hearth_controllers::operations::move_machine::assign_app;
use hearth_engine::{Clock, Query};
use hearth_fake::{Behaviour, FILMS_UUID};
use hearth_kinds::Move;
use hearth_kinds::r#move::{MOVE_LABEL, MovePhase};
use hearth_simulation::invariants::all_containers;
use hearth_simulation::random::Random;
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::machines::{home, on, wait_until_ready};
use crate::manifests::{RADIO_STICK, app, object, secret, shop, with};
use crate::seeds::for_each_seed;
use crate::simulation::Simulation;

mod releasing;

const WEB: &str = "registry.home/web:1";

struct Story {
    simulation: Simulation,
    manifest: Value,
    rows: DataDir,
    /// How many writes the app has acknowledged.
    count: u64,
}

fn small(fields: &Value) -> Value {
    let health = json!({ "test": ["CMD", "check"], "interval": "2s" });
    let web = json!({ "image": WEB, "expose": ["8080"], "volumes": ["./rows:/data"], "healthcheck": health });
    with(with(app("shop", &json!({ "web": web })), &json!({ "healthDeadlineSeconds": 20 })), fields)
}

impl Story {
    fn new(seed: u64, manifest: Value) -> Self {
        let mut simulation = home(seed, &["attic", "cellar"]);
        simulation.machine_of("attic").plug_in_device(RADIO_STICK);
        simulation.apply(&secret("sesame"));
        simulation.apply(&on("attic", manifest.clone()));
        simulation.wait(Duration::from_secs(10)).unwrap();
        simulation.approve_grants_on("attic").unwrap();
        wait_until_ready(&mut simulation);
        let instance = simulation.store().get(&key("App", "shop")).unwrap().uid().to_owned();
        Self { simulation, manifest, rows: DataDir { instance, path: "rows".into() }, count: 0 }
    }

    fn send_to(&mut self, node: &str) {
        self.simulation.apply(&on(node, self.manifest.clone()));
    }

    fn moves(&self) -> Vec<Move> {
        self.simulation
            .store()
            .list(&Query::of::<Move>())
            .items
            .iter()
            .map(|it| it.typed().unwrap())
            .collect()
    }

    fn count_on(&self, node: &str) -> Option<u64> {
        self.simulation.machine_of(node).read_data(&self.rows).get("count").map(|text| text.parse().unwrap())
    }

    fn step(&mut self) {
        self.simulation.step();
        if self.simulation.machine.http_get("shop.local").status == 200
            && let [node] = &self.simulation.machines_running("household", "shop")[..]
        {
            assert_eq!(self.count_on(node).unwrap_or(0), self.count, "{node} lacks acknowledged writes");
            self.count += 1;
            self.simulation.machine_of(node).write_data(&self.rows, "count", &self.count.to_string());
        }
    }

    #[track_caller]
    fn run_until(&mut self, is_reached: impl Fn(&Self) -> bool) {
        let deadline = self.simulation.clock.elapsed() + Duration::from_mins(20);
        while !is_reached(self) {
            assert!(self.simulation.clock.elapsed() < deadline, "{}", self.simulation.describe_objects());
            self.step();
        }
    }

    fn has(&self, field: &str, value: &Value) -> bool {
        self.simulation.store().list(&Query::of::<Move>()).items.iter().any(|it| it.status()[field] == *value)
    }

    #[track_caller]
    fn reach(&mut self, phase: MovePhase) {
        // The first phase may end before any status is written.
        let is_first = phase == MovePhase::Preparing;
        self.run_until(|story| {
            story.has("phase", &json!(phase)) || is_first && story.has("phase", &Value::Null)
        });
    }

    #[track_caller]
    fn expect_open_on(&mut self, node: &str) {
        let before = self.count;
        self.run_until(|story| story.count > before && story.count_on(node) == Some(story.count));
    }

    /// Returns the name of the Move.
    #[track_caller]
    fn expect_failure(&mut self, words: &str) -> String {
        self.run_until(|story| story.has("reason", &json!("MoveFailed")));
        let failed = self.moves().into_iter().find(|it| it.failure().is_some()).unwrap();
        assert!(failed.failure().unwrap().contains(words), "{failed:?}");
        failed.metadata.name.unwrap()
    }

    fn retry(&mut self, name: &str) {
        self.simulation.delete("Move", name);
        self.run_until(|story| !story.has("phase", &json!("Returned")));
    }

    #[track_caller]
    fn expect_only_on(&mut self, node: &str) {
        self.expect_open_on(node);
        let has_placeholders = |story: &Self| {
            story
                .simulation
                .store()
                .all()
                .iter()
                .any(|it| it.metadata.labels.iter().any(|all| all.contains_key(MOVE_LABEL)))
        };
        self.run_until(|story| !has_placeholders(story));
        for other in self.simulation.machine_names().iter().filter(|other| *other != node) {
            let machine = self.simulation.machine_of(other);
            assert_eq!(self.count_on(other), None, "{other} has data");
            assert_eq!(machine.load_files(&self.rows.instance).now_or_never(), Some(Ok(None)));
            assert!(all_containers(&machine).iter().all(|it| !it.name.contains("shop")));
            assert!(
                Networks::list(&machine)
                    .now_or_never()
                    .unwrap()
                    .unwrap()
                    .iter()
                    .all(|it| !it.name.contains("shop"))
            );
        }
    }

    fn interrupt(&mut self, random: &mut Random) {
        let (simulation, node) = (&mut self.simulation, ["attic", "cellar"][random.below(2)]);
        match random.below(4) {
            0 => simulation.reboot(node).unwrap(),
            1 => {
                simulation.partition(node);
                let end = simulation.clock.elapsed() + Duration::from_secs(random.next() % 40);
                self.run_until(|story| story.simulation.clock.elapsed() >= end);
                self.simulation.heal(node);
            }
            _ => {
                simulation.crash_server();
                simulation.start();
                simulation.check_invariants();
            }
        }
    }
}

/// Interrupts each phase of a move at a random moment.
fn move_with_interruptions(seed: u64, manifest: Value, is_broken: bool) {
    let (mut story, mut random) = (Story::new(seed, manifest), Random::new(seed));
    if is_broken {
        story.simulation.machine_of("cellar").set_behaviour(WEB, Behaviour::Unhealthy);
    }
    story.send_to("cellar");
    story.reach(MovePhase::Preparing);
    loop {
        (0..random.below(80)).for_each(|_| story.step());
        story.interrupt(&mut random);
        match story.moves()[0].phase() {
            MovePhase::Done if !is_broken => return story.expect_only_on("cellar"),
            MovePhase::Returned if is_broken => return story.expect_only_on("attic"),
            phase => story.run_until(|story| !story.has("phase", &json!(phase))),
        }
    }
}

#[test]
fn interrupted_move_loses_no_write() {
    for_each_seed(&[1], |seed| move_with_interruptions(seed, small(&json!({})), false));
}

#[test]
#[ignore = "long"]
fn long_interrupted_moves_end_on_one_machine() {
    for_each_seed(&[2, 3, 4, 5], |seed| move_with_interruptions(seed, shop("shop", "1"), seed % 2 == 0));
}

#[test]
#[ignore = "long"]
fn long_move_keeps_digests_and_jobs_and_drops_snapshots() {
    let mut story = Story::new(1, shop("shop", "2"));
    story.manifest = shop("shop", "1");
    story.send_to("attic");
    wait_until_ready(&mut story.simulation);
    let snapshots =
        |story: &Story| story.simulation.store().list(&Query::of::<hearth_kinds::Snapshot>()).items.len();
    let image = |story: &Story| {
        story.simulation.store().get(&key("Container", "shop-web")).unwrap().status()["imageId"].clone()
    };
    let before = image(&story);
    assert_eq!(snapshots(&story), 1);
    story.simulation.machine.publish(WEB).unwrap();
    for node in ["main", "attic"] {
        story.send_to(node);
        story.expect_only_on(node);
        assert_eq!((image(&story), snapshots(&story)), (before.clone(), 0));
        assert!(
            all_containers(&story.simulation.machine_of(node)).iter().all(|it| !it.name.contains("migrate"))
        );
    }
    wait_until_ready(&mut story.simulation);
}

#[test]
#[ignore = "long"]
fn long_obstacles_are_found_while_the_app_runs() {
    let permissions = json!({
        "devices": [{ "path": RADIO_STICK }], "capabilities": [{ "name": "NET_ADMIN" }],
        "ports": [{ "name": "stream", "containerPort": 8000, "hostPort": 9000 }],
    });
    let mut story = Story::new(1, small(&json!({ "permissions": permissions })));
    let (attic, cellar) = (story.simulation.machine_of("attic"), story.simulation.machine_of("cellar"));
    let started_at = all_containers(&attic)[0].state.started_at;
    cellar.set_firewalled_ports(&[9000]);
    story.send_to("cellar");
    let name = story.expect_failure("Device /dev/ttyUSB0 is not connected to cellar");
    cellar.plug_in_device(RADIO_STICK);
    story.retry(&name);
    story.expect_failure("does not allow port 9000");
    cellar.set_firewalled_ports(&[]);

    let approve = |story: &mut Story| {
        story.retry(&name);
        story.run_until(|story| story.has("reason", &json!("ApprovalRequired")));
        story.simulation.approve_grants_on("cellar").unwrap();
    };
    cellar.set_disk_full(&story.rows, true);
    approve(&mut story);
    story.expect_failure("does not have enough space");
    assert_eq!(all_containers(&attic)[0].state.started_at, started_at);
    cellar.set_disk_full(&story.rows, false);

    // Neither the start nor the return asks again.
    cellar.set_behaviour(WEB, Behaviour::Unhealthy);
    approve(&mut story);
    story.run_until(|story| story.simulation.machines_running("household", "shop") == ["cellar"]);
    assert!(all_containers(&cellar)[0].ports.is_empty());
    story.expect_failure("The app did not start on cellar");
    story.expect_only_on("attic");
    cellar.reset_behaviour(WEB);
    approve(&mut story);
    story.expect_only_on("cellar");
    wait_until_ready(&mut story.simulation);
    assert!(!all_containers(&cellar)[0].ports.is_empty());
}

#[test]
#[ignore = "long"]
fn long_move_is_cancelled_in_every_phase() {
    use MovePhase::{Copying, Finishing, Preparing, Starting, Stopping, Switching};
    let mut story = Story::new(1, small(&json!({})));
    for phase in [Preparing, Copying, Stopping, Finishing, Switching, Starting] {
        story.send_to("cellar");
        story.reach(phase);
        story.send_to("attic");
        story.run_until(|story| story.moves().iter().all(|it| it.phase() == MovePhase::Returned));
        story.expect_only_on("attic");
    }
}

#[test]
#[ignore = "long"]
fn long_app_runs_again_if_the_new_machine_is_lost() {
    let mut story = Story::new(1, small(&json!({})));
    story.send_to("cellar");
    story.reach(MovePhase::Finishing);
    story.simulation.destroy("cellar");
    story.reach(MovePhase::Discarding);
    story.expect_open_on("attic");
}

#[test]
#[ignore = "long"]
fn long_app_that_is_deleted_on_trial_keeps_its_original() {
    let mut story = Story::new(1, small(&json!({})));
    story.send_to("cellar");
    story.reach(MovePhase::Starting);
    story.simulation.delete("App", "shop");
    story.simulation.wait(Duration::from_mins(1)).unwrap();
    assert_eq!(Vec::from_iter(story.moves().iter().map(Move::phase)), [MovePhase::LeftBehind]);
    assert_eq!(story.count_on("attic"), Some(story.count));
}

#[test]
#[ignore = "long"]
fn long_shared_database_and_disk_follow_the_app() {
    let user = &crate::shared_databases::user("shop", "PostgreSQL", 17)["spec"];
    let mut story =
        Story::new(1, small(&json!({ "databases": user["databases"], "values": user["values"] })));
    story.simulation.apply(&object("Disk", "tank", &json!({ "uuid": FILMS_UUID, "node": "cellar" })));
    story.simulation.wait(Duration::from_secs(10)).unwrap();
    story.simulation.approve_grants_on("cellar").unwrap();
    wait_until_ready(&mut story.simulation);
    story.manifest["spec"]["storage"] = "tank".into();
    story.simulation.machine_of("cellar").lose_next_response(Op::AcceptArrival);
    story.send_to("cellar");
    story.expect_only_on("cellar");
    wait_until_ready(&mut story.simulation);
    assert_eq!(story.simulation.store().get(&key("App", "shop")).unwrap().status()["storage"], "tank");
    let containers = all_containers(&story.simulation.machine_of("cellar"));
    assert!(
        ["postgresql-17", "db-data"].iter().all(|name| containers.iter().any(|it| it.name.contains(name)))
    );
}

#[test]
fn file_written_after_the_last_check_stops_the_move() {
    const NAME: &str = "hearth_household_shop-web";
    let mut story = Story::new(1, small(&json!({})));
    let attic = story.simulation.machine_of("attic");
    story.send_to("cellar");
    story.reach(MovePhase::Stopping);
    attic.write_in_container(NAME, "/uploads/photo", "cat");
    story.expect_failure("Service web has data outside its volumes");
    story.expect_only_on("attic");
    assert_eq!(attic.read_in_container(NAME, "/uploads/photo").as_deref(), Some("cat"));
}

#[test]
#[ignore = "long"]
fn long_failed_move_keeps_the_copy_of_a_host_network_app() {
    let mut story =
        Story::new(1, small(&json!({ "mainPort": 8080, "permissions": { "hostNetwork": true } })));
    let cellar = story.simulation.machine_of("cellar");
    cellar.set_behaviour(WEB, Behaviour::Unhealthy);
    story.send_to("cellar");
    story.run_until(|story| story.has("reason", &json!("ApprovalRequired")));
    story.simulation.approve_grants_on("cellar").unwrap();
    story.run_until(|story| story.simulation.machines_running("household", "shop") == ["cellar"]);
    cellar.write_data(&story.rows, "direct", "from a client");
    story.expect_failure("The app did not start on cellar");
    story.expect_open_on("attic");
    story.run_until(|story| story.has("reason", &json!("CopyLeftBehind")));
    assert!(cellar.read_data(&story.rows).contains_key("direct"));
}

#[test]
fn copy_on_a_returned_machine_waits_for_a_user() {
    let mut story = Story::new(1, small(&json!({})));
    let (attic, store, rows) =
        (story.simulation.machine_of("attic"), story.simulation.store(), story.rows.clone());
    story.simulation.partition("attic");
    story.simulation.give_up("attic");
    attic.write_data(&rows, "late", "in no backup");
    let (volume, cellar) = (
        store.list(&Query::of::<hearth_kinds::Volume>().in_namespace("household")).items.remove(0),
        story.simulation.machine_of("cellar"),
    );
    hearth_backends::Volumes::create(&cellar, &rows, volume.uid(), None, None, None)
        .now_or_never()
        .unwrap()
        .unwrap();
    let assigned = story.simulation.spawn(async move {
        assign_app(&store, &rows.instance, "cellar").await?;
        assign_app(&store, &rows.instance, "cellar").await
    });
    story.simulation.join(assigned).unwrap();
    story.simulation.wait(Duration::from_secs(30)).unwrap();
    story.simulation.heal("attic");
    story.simulation.wait(Duration::from_secs(20)).unwrap();
    assert!(
        all_containers(&attic).is_empty() && story.has("reason", &json!("CopyLeftBehind")),
        "{}",
        story.simulation.describe_objects()
    );

    let mut copy = json!(story.moves()[0]);
    story.send_to("attic");
    let name = story.expect_failure("has an old copy");
    assert!(attic.read_data(&story.rows).contains_key("late"));
    copy["spec"]["discard"] = true.into();
    copy["metadata"]["resourceVersion"].take();
    story.simulation.apply(&copy);
    story.retry(&name);
    story.expect_only_on("attic");
    assert!(!attic.read_data(&story.rows).contains_key("late"));
}

#[test]
#[ignore = "long"]
fn long_failed_move_keeps_the_copy_of_a_silent_machine() {
    let mut story = Story::new(1, small(&json!({})));
    story.expect_open_on("attic");
    story.simulation.machine_of("cellar").set_behaviour(WEB, Behaviour::Unhealthy);
    story.send_to("cellar");
    story.reach(MovePhase::Starting);
    story.simulation.partition("attic");
    story.simulation.wait(Duration::from_mins(3)).unwrap();
    assert_eq!(
        (story.moves()[0].phase(), story.count_on("cellar")),
        (MovePhase::Returning, Some(story.count))
    );
    story.simulation.heal("attic");
    story.expect_only_on("attic");
}
