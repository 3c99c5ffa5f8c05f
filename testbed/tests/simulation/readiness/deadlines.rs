//! Migrations and jobs have a deadline of their own.

use std::time::Duration;

use hearth_fake::Behaviour;
use serde_json::{Value, json};

use super::{
    WEB, checked_every, expect_after, expect_update, image, installed, listens_after, notes, started, status,
    visit, wait,
};
use crate::manifests::{app, with};

const HOUR: u64 = 3600;
/// Far above the ordinary deadline, and short enough to simulate quickly.
const MIGRATION: u64 = 600;

fn with_deadline(app: Value, seconds: u64) -> Value {
    with(app, &json!({ "migrationDeadlineSeconds": seconds }))
}

/// The page waits for a job.
fn with_job(version: u8) -> Value {
    let mut web = checked_every("2s", version);
    web["depends_on"] = json!({ "migrate": { "condition": "service_completed_successfully" } });
    app("notes", &json!({ "web": web, "migrate": { "image": job_image(version), "restart": "no" } }))
}

fn job_image(version: u8) -> String {
    format!("registry.home/migrate:{version}")
}

fn runs_for(seconds: u64) -> Behaviour {
    Behaviour::Exits { after: Duration::from_secs(seconds), code: 0 }
}

#[test]
fn new_version_has_the_migration_deadline() {
    let version = |version| with_deadline(notes(&checked_every("2s", version)), MIGRATION);
    let mut simulation = installed(11, &version(1));
    simulation.machine.set_behaviour(&image(2), listens_after(MIGRATION / 2));
    simulation.apply(&version(2));
    expect_update(&mut simulation, 200, "Starting");
    assert_eq!(status(&simulation, "Container", "notes-web")["summary"], "Progressing");
    expect_update(&mut simulation, 160, "Succeeded");

    // An ordinary start has the ordinary deadline.
    simulation.machine.kill(WEB);
    expect_after(&mut simulation, 150, "Failed", 503);
    simulation.machine.reset_behaviour(&image(2));
    expect_after(&mut simulation, 10, "Ready", 200);

    simulation.machine.set_behaviour(&image(3), Behaviour::Unhealthy);
    simulation.apply(&version(3));
    expect_update(&mut simulation, MIGRATION - 60, "Starting");
    assert!(expect_update(&mut simulation, 120, "RolledBack").contains("600 s"));
}

#[test]
fn service_waits_as_long_as_its_database_migrates() {
    let version = |version: u8| {
        let (mut web, mut db) = (checked_every("2s", 1), checked_every("2s", version));
        web["depends_on"] = json!({ "db": { "condition": "service_healthy" } });
        db["volumes"] = json!(["./rows:/data"]);
        with_deadline(app("notes", &json!({ "web": web, "db": db })), MIGRATION)
    };
    let mut simulation = installed(12, &version(1));
    simulation.machine.set_behaviour(&image(2), listens_after(MIGRATION / 2));
    simulation.apply(&version(2));
    expect_update(&mut simulation, MIGRATION / 2 + 60, "Succeeded");
}

#[test]
fn update_waits_for_its_job_until_the_deadline() {
    let mut simulation = installed(13, &with_job(1));
    simulation.machine.set_behaviour(&job_image(2), runs_for(MIGRATION));
    simulation.apply(&with_job(2));
    expect_update(&mut simulation, MIGRATION + 60, "Succeeded");

    simulation.machine.set_behaviour(&job_image(3), runs_for(1000 * HOUR));
    simulation.apply(&with_deadline(with_job(3), MIGRATION));
    let message = expect_update(&mut simulation, MIGRATION + 60, "RolledBack");
    assert!(message.contains("The job did not finish within 600 s"), "{message}");
    assert_eq!(visit(&simulation), 200);
}

#[test]
#[ignore = "long"]
fn long_endless_job_fails_and_can_be_repeated() {
    let mut simulation = started(14);
    simulation.machine.set_behaviour(&job_image(1), runs_for(1000 * HOUR));
    simulation.apply(&with_job(1));
    expect_after(&mut simulation, 6 * HOUR - 60, "Progressing", 503);
    expect_after(&mut simulation, 120, "Failed", 503);
    assert_eq!(status(&simulation, "App", "notes")["reason"], "JobFailed");

    simulation.machine.reset_behaviour(&job_image(1));
    simulation.apply(&with(with_job(1), &json!({ "state": "Stopped" })));
    wait(&mut simulation, 30);
    simulation.apply(&with_job(1));
    expect_after(&mut simulation, 30, "Ready", 200);
}

#[test]
fn no_deadline_ends_within_the_start_period() {
    let mut web = checked_every("2s", 2);
    web["healthcheck"]["start_period"] = "10m".into();
    let mut simulation = installed(15, &notes(&checked_every("2s", 1)));
    simulation.machine.set_behaviour(&image(2), listens_after(400));
    simulation.apply(&notes(&web));
    expect_update(&mut simulation, 430, "Succeeded");
}

/// Two services that don't declare a dependency, with a long deadline.
fn with_database(web: u8, db: &Value) -> Value {
    let app = app("notes", &json!({ "web": checked_every("2s", web), "db": db }));
    with(app, &json!({ "healthDeadlineSeconds": MIGRATION, "mainService": "web" }))
}

fn database(version: u8) -> Value {
    json!({ "image": format!("registry.home/db:{version}"), "volumes": ["./rows:/data"] })
}

fn checked_database(version: u8) -> Value {
    let mut db = database(version);
    db["healthcheck"] = json!({ "test": ["CMD", "check"], "interval": "2s" });
    db
}

fn crashes() -> Behaviour {
    Behaviour::Exits { after: Duration::from_millis(200), code: 1 }
}

#[test]
fn crash_beside_a_working_service_is_rolled_back_early() {
    for (db, seconds) in [(checked_database(1), 60), (database(1), 150)] {
        let mut simulation = installed(16, &with_database(1, &db));
        simulation.machine.set_behaviour(&image(2), crashes());
        simulation.apply(&with_database(2, &db));
        assert!(expect_update(&mut simulation, seconds, "RolledBack").contains("Service web"));
        assert_eq!(visit(&simulation), 200);
    }
}

#[test]
fn service_may_crash_while_its_database_migrates() {
    for db in [checked_database, database] {
        let mut simulation = installed(17, &with_database(1, &db(1)));
        simulation.machine.set_behaviour("registry.home/db:2", listens_after(200));
        simulation.machine.set_behaviour(&image(2), crashes());
        simulation.apply(&with_database(2, &db(2)));
        expect_update(&mut simulation, 195, "Starting");
        simulation.machine.reset_behaviour(&image(2));
        expect_update(&mut simulation, 120, "Succeeded");
    }
}

#[test]
fn service_may_crash_while_its_dependent_migrates() {
    let version = |version| {
        let mut db = checked_database(version);
        db["depends_on"] = json!(["web"]);
        with_database(version, &db)
    };
    let mut simulation = installed(18, &version(1));
    simulation.machine.set_behaviour("registry.home/db:2", listens_after(200));
    simulation.machine.set_behaviour(&image(2), Behaviour::Exits { after: Duration::from_secs(3), code: 1 });
    simulation.apply(&version(2));
    expect_update(&mut simulation, 195, "Starting");
}
