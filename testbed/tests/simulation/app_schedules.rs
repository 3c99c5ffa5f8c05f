//! An app's schedules run once for each time, whatever the clock, a crash or an operation does.

use std::time::Duration;

use hearth_engine::{Clock, Key};
use hearth_kinds::App;
use hearth_kinds::app::ScheduleStatus;
use hearth_meta::local_time::TimeZone;
use hearth_meta::{SignedDuration, Timestamp};
use hearth_server::config::ScheduleZone;
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::manifests::{app, object, with};
use crate::simulation::Simulation;

const WEB: &str = "hearth_household_notes-web";

fn notes(version: u32, schedule: &Value) -> Value {
    let web = json!({ "image": format!("registry.home/web:{version}"), "expose": ["80"], "volumes": ["./data:/data"] });
    let mut schedule = schedule.clone();
    (schedule["name"], schedule["schedule"]) = ("nightly".into(), "30 2 * * *".into());
    with(app("notes", &json!({ "web": web })), &json!({ "schedules": [schedule] }))
}

/// A server in Berlin. Its clock starts on March 1, 2026, at noon.
fn start(seed: u64, schedule: &Value) -> Simulation {
    let mut simulation = Simulation::new(seed);
    simulation.config.schedule_zone =
        ScheduleZone::Fixed(TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap());
    simulation.start();
    simulation.apply(&notes(1, schedule));
    wait(&mut simulation, 2);
    simulation
}

fn wait(simulation: &mut Simulation, minutes: u64) {
    simulation.wait(Duration::from_mins(minutes)).unwrap_or_else(|error| panic!("{error}"));
}

/// Keeps the server off until this time in UTC.
fn power_off_until(simulation: &mut Simulation, time: &str) {
    let time: Timestamp = format!("2026-{time}:00Z").parse().unwrap();
    let downtime = time.duration_since(simulation.clock.now()).unsigned_abs();
    simulation.power_off(downtime);
}

fn boot_at(simulation: &mut Simulation, time: &str) {
    power_off_until(simulation, time);
    simulation.power_on().unwrap();
}

fn status(simulation: &Simulation) -> ScheduleStatus {
    simulation.store().find::<App>("household", "notes").unwrap().status.as_ref().unwrap().schedules[0]
        .clone()
}

fn summary(simulation: &Simulation) -> Value {
    simulation.store().get(&key("App", "notes")).unwrap().status()["summary"].clone()
}

fn runs(simulation: &Simulation) -> i64 {
    status(simulation).last_run.map_or(0, |run| run.number)
}

fn count_starts(simulation: &Simulation, container: &str) -> u64 {
    let writes = simulation.machine.writes();
    let is_start = |write: &str| write.starts_with(&format!("start container {container}"));
    writes.iter().filter(|(write, _)| is_start(write)).map(|(_, count)| *count).sum()
}

fn job_starts(simulation: &Simulation) -> u64 {
    count_starts(simulation, "hearth_household_notes-nightly")
}

/// Starts a command that doesn't end by itself, and returns the name of its container in Docker.
fn start_long_command(seed: u64) -> (Simulation, String) {
    let mut simulation = start(seed, &json!({ "command": ["serve"] }));
    boot_at(&mut simulation, "03-02T01:28");
    wait(&mut simulation, 3);
    let job = format!("hearth_household_{}", status(&simulation).container.expect("the command is running"));
    (simulation, job)
}

#[test]
fn runs_once_after_missed_nights_and_when_clocks_change() {
    let mut simulation = start(1, &json!({ "command": ["true"] }));
    assert_eq!(runs(&simulation), 0, "a new schedule has missed nothing");
    for (boot, minutes, expected) in [
        // 2:30 does not exist on March 29.
        ("03-28T23:00", 5, 1),
        ("03-29T00:50", 5, 1),
        ("03-29T00:58", 45, 2),
        // 2:30 exists twice on October 25.
        ("10-24T23:00", 5, 3),
        ("10-25T00:28", 70, 4),
    ] {
        boot_at(&mut simulation, boot);
        wait(&mut simulation, minutes);
        assert_eq!(
            (runs(&simulation), job_starts(&simulation)),
            (expected, i64::unsigned_abs(expected)),
            "{boot}"
        );
    }
    let status = status(&simulation);
    assert_eq!(status.next_run_at.unwrap().0.to_string(), "2026-10-26T01:30:00Z");
    assert_eq!((status.last_run.unwrap().failure, status.container), (None, None));
    simulation.check_all_ready();
}

#[test]
fn clock_that_was_ahead_does_not_silence_a_schedule() {
    let mut simulation = start(2, &json!({ "command": ["true"] }));
    simulation.jump_clock(SignedDuration::from_hours(10 * 365 * 24));
    wait(&mut simulation, 15);
    simulation.correct_clock();
    wait(&mut simulation, 15);
    assert_eq!(status(&simulation).next_run_at.unwrap().0.to_string(), "2026-03-02T01:30:00Z");
}

#[test]
fn command_is_stopped_at_its_timeout_and_app_stays_ready() {
    let (mut simulation, _) = start_long_command(3);
    wait(&mut simulation, 55);
    assert_eq!((summary(&simulation), runs(&simulation)), ("Ready".into(), 0));
    wait(&mut simulation, 6);
    assert!(status(&simulation).last_run.unwrap().failure.unwrap().has_code("ScheduleTimedOut"));
    assert_eq!(job_starts(&simulation), 1);
    simulation.check_all_ready();
}

#[test]
fn command_survives_a_crash_and_repeats_after_a_power_cut() {
    let (mut simulation, job) = start_long_command(4);
    simulation.crash();
    simulation.start();
    wait(&mut simulation, 2);
    assert_eq!(job_starts(&simulation), 1);
    boot_at(&mut simulation, "03-02T08:00");
    wait(&mut simulation, 3);
    assert_eq!((job_starts(&simulation), runs(&simulation)), (2, 0));
    simulation.machine.exit(&job, 0);
    wait(&mut simulation, 1);
    assert_eq!(status(&simulation).last_run.map(|run| (run.number, run.failure)), Some((1, None)));
}

#[test]
fn update_waits_for_a_command() {
    let (mut simulation, job) = start_long_command(5);
    simulation.apply(&notes(2, &json!({ "command": ["serve"] })));
    let version = |simulation: &Simulation| {
        simulation.store().get(&key("App", "notes")).unwrap().status()["version"].clone()
    };
    wait(&mut simulation, 5);
    assert_eq!(version(&simulation), "1");
    simulation.machine.exit(&job, 0);
    wait(&mut simulation, 5);
    assert_eq!((version(&simulation), runs(&simulation), job_starts(&simulation)), ("2".into(), 1, 1));
}

#[test]
fn backup_interrupts_a_long_command_which_then_repeats() {
    let (mut simulation, _) = start_long_command(6);
    simulation.apply(&object("BackupTarget", "nas", &json!({ "folder": "/mnt/nas", "suspend": true })));
    simulation.apply(&object("Backup", "first", &json!({ "target": "nas" })));
    let phase = |simulation: &Simulation| {
        simulation.store().get(&Key::new("Backup", "", "first")).unwrap().status()["phase"].clone()
    };
    wait(&mut simulation, 10);
    assert_eq!((phase(&simulation), job_starts(&simulation)), ("Running".into(), 1));
    wait(&mut simulation, 10);
    assert_eq!((phase(&simulation), job_starts(&simulation), runs(&simulation)), ("Succeeded".into(), 2, 0));
}

#[test]
fn stopped_app_runs_nothing_and_catches_up_once() {
    let (mut simulation, _) = start_long_command(7);
    let schedule = json!({ "command": ["true"] });
    simulation.apply(&with(notes(1, &schedule), &json!({ "state": "Stopped" })));
    wait(&mut simulation, 2);
    boot_at(&mut simulation, "03-05T01:28");
    wait(&mut simulation, 5);
    assert_eq!((job_starts(&simulation), runs(&simulation)), (1, 0));
    simulation.check_all_ready();
    simulation.apply(&notes(1, &schedule));
    wait(&mut simulation, 5);
    assert_eq!((job_starts(&simulation), runs(&simulation)), (2, 1));
}

#[test]
fn restart_happens_once_and_not_again_after_a_boot() {
    let mut simulation = start(8, &json!({ "action": "Restart" }));
    for (boot, restarts, expected_runs) in [("03-02T01:25", 1, 1), ("03-03T08:00", 0, 2)] {
        power_off_until(&mut simulation, boot);
        // The fake Docker keeps working while the machine is off, but a real one starts the container at the boot.
        simulation.machine.docker_stop(WEB);
        simulation.machine.docker_start(WEB).unwrap();
        simulation.power_on().unwrap();
        let before = count_starts(&simulation, WEB);
        wait(&mut simulation, 20);
        assert_eq!(
            (count_starts(&simulation, WEB) - before, runs(&simulation)),
            (restarts, expected_runs),
            "{boot}"
        );
        simulation.check_all_ready();
    }
}
