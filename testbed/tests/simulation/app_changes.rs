//! A user changes every field of an app, also to invalid values and in any order. The final state depends
//! only on the last spec, and after an invalid change the previous spec restores the previous state.

use std::time::Duration;

use hearth_engine::Clock;
use hearth_simulation::random::Random;
use hearth_simulation::settle::key;
use hearth_simulation::snapshot::{Snapshot, differences};
use serde_json::{Map, Value, json};

use crate::case_file::{self, CaseText};
use crate::edits::{Edit, INVALID, VALID};
use crate::faults::without_completion_times;
use crate::foreign::{self, create_foreign_resources};
use crate::manifests::{app, secret, shop};
use crate::mounted_files;
use crate::seeds::{for_each_seed, is_long};
use crate::settling::settled;
use crate::shrink::{failure, shrink};
use crate::simulation::{Simulation, quietly};
use crate::update_history::{settle_on_declared_version, without_update_history};

/// Maximum number of operations between two changes.
const MAX_WAIT: usize = 250;
/// How long to wait for a system that does not settle because of an invalid spec.
const MAX_SETTLE_TIME: Duration = Duration::from_secs(20 * 60);
/// Without changes for this time, the system counts as settled.
const QUIET_PERIOD: Duration = Duration::from_secs(150);

/// The spec of the shop, with its compose file as JSON.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ShopSpec {
    pub(crate) services: Value,
    /// Configs and secrets of the compose file.
    pub(crate) files: Value,
    pub(crate) fields: Map<String, Value>,
}

impl ShopSpec {
    /// The initial spec.
    fn first() -> Self {
        let shop = shop("shop", "1");
        let compose: Value = serde_json::from_str(shop["spec"]["compose"].as_str().unwrap()).unwrap();
        let mut fields = shop["spec"].as_object().unwrap().clone();
        fields.remove("compose");
        let files = json!({ "configs": compose["configs"], "secrets": compose["secrets"] });
        Self { services: compose["services"].clone(), files, fields }
    }

    fn with(&self, edit: &Edit) -> Self {
        let mut edited = self.clone();
        (edit.change)(&mut edited);
        edited
    }

    fn app(&self) -> Value {
        let mut app = app("shop", &self.services);
        let mut compose = self.files.clone();
        compose["services"] = self.services.clone();
        let spec = app["spec"].as_object_mut().unwrap();
        spec.clear();
        spec.insert("compose".to_owned(), compose.to_string().into());
        for (field, value) in &self.fields {
            spec.insert(field.clone(), value.clone());
        }
        app
    }

    fn is_stopped(&self) -> bool {
        self.fields.get("state").is_some_and(|state| state == "Stopped")
    }
}

#[derive(Clone, Debug, PartialEq)]
enum Step {
    /// One of [`VALID`]. It remains until the field is changed again.
    Edit(usize),
    /// One of [`INVALID`]. The next step removes it again.
    InvalidEdit(usize),
    /// Applies the initial spec.
    Reset,
    Delete,
    /// Runs so many operations.
    Wait(usize),
    Settle,
    Crash,
}

fn random_step(random: &mut Random) -> Step {
    match random.below(12) {
        0..=3 => Step::Edit(random.below(VALID.len())),
        4 | 5 => Step::InvalidEdit(random.below(INVALID.len())),
        6 => Step::Reset,
        7 => Step::Delete,
        8 | 9 => Step::Wait(random.below(MAX_WAIT)),
        10 => Step::Settle,
        _ => Step::Crash,
    }
}

/// A stopped server on which the shop was ready with its initial spec.
fn with_shop(seed: u64) -> Simulation {
    let mut simulation = settled(seed);
    create_foreign_resources(&simulation.machine);
    simulation.machine.set_image_unknown("registry.home/absent:1", true);
    simulation.apply(&secret("sesame"));
    simulation.apply(&ShopSpec::first().app());
    simulation.settle();
    simulation.check_all_ready();
    simulation.crash();
    simulation
}

/// Applies a valid spec. Twice, because a deletion may have to finish first.
fn apply(simulation: &mut Simulation, spec: &ShopSpec) {
    for _ in 0..2 {
        let reply = simulation.start_apply(&spec.app());
        if let Err(error) = simulation.join(reply) {
            panic!("a valid spec is rejected: {error}\n{:?}", spec.app());
        }
        settle_on_declared_version(simulation);
    }
}

/// The part of the state that does not depend on earlier specs. Retained data, Revisions, and containers that
/// need not run are left out.
fn comparable(snapshot: Snapshot, spec: &ShopSpec) -> Snapshot {
    let mut snapshot = without_update_history(snapshot);
    let uses = |volume: &str| {
        let services = spec.services.as_object().unwrap().values();
        let mut mounts = services.flat_map(|service| service["volumes"].as_array().into_iter().flatten());
        mounts.any(|mount| mount.as_str().is_some_and(|mount| mount.starts_with(&format!("./{volume}:"))))
    };
    let is_idle = |name: &str| name.ends_with("shop-migrate") || spec.is_stopped() && name.contains("shop");
    let is_container = |name: &str| name.starts_with("containers ") || name.starts_with("Container ");
    let mounted_files: Snapshot = mounted_files::in_snapshot(&snapshot)
        .into_iter()
        .filter(|(name, _)| !is_idle(name.split(' ').nth(1).unwrap_or_default()))
        .collect();
    let depends_on_history = |name: &str| {
        name.strip_prefix("Volume household/shop-").is_some_and(|volume| !uses(volume))
            || name.starts_with("disk")
            || name.starts_with("revisions ")
    };
    snapshot.extend(mounted_files);
    snapshot.retain(|name, _| !(depends_on_history(name) || is_container(name) && is_idle(name)));
    if spec.is_stopped() { without_completion_times(snapshot) } else { snapshot }
}

/// The final state if this spec is applied directly.
fn expected_state(base: &Simulation, spec: &ShopSpec) -> Snapshot {
    let mut simulation = base.fork(base.seed);
    simulation.start();
    apply(&mut simulation, spec);
    simulation.check_all_ready();
    comparable(simulation.snapshot(), spec)
}

/// Runs the steps, applies the last spec and compares the final state.
fn run(base: &Simulation, seed: u64, steps: &[Step], last: &ShopSpec, expected: &Snapshot) {
    let mut simulation = base.fork(seed);
    simulation.check_invariants();
    simulation.start();
    let mut spec = ShopSpec::first();
    for step in steps {
        simulation.trace.push(describe(step));
        run_step(&mut simulation, step, &mut spec);
    }
    simulation.trace.push("apply the last spec".to_owned());
    apply(&mut simulation, last);
    let differences = differences(expected, &comparable(simulation.snapshot(), last));
    assert!(differences.is_empty(), "{}\n{}", differences.join("\n"), simulation.describe_objects());
    simulation.check_all_ready();
    simulation.check_resync();
}

fn run_step(simulation: &mut Simulation, step: &Step, spec: &mut ShopSpec) {
    match step {
        Step::Edit(number) => {
            *spec = spec.with(&VALID[*number]);
            drop(simulation.start_apply(&spec.app()));
        }
        // Awaited, since it could otherwise reach the store after the last spec, and the system would never settle.
        Step::InvalidEdit(number) => {
            let reply = simulation.start_apply(&spec.with(&INVALID[*number]).app());
            let _ = simulation.join(reply);
        }
        Step::Reset => {
            *spec = ShopSpec::first();
            drop(simulation.start_apply(&spec.app()));
        }
        Step::Delete => drop(simulation.start_delete("App", "shop")),
        Step::Wait(count) => (0..*count).for_each(|_| simulation.step()),
        Step::Settle => settle_or_time_out(simulation),
        Step::Crash => {
            simulation.crash();
            simulation.start();
        }
    }
}

/// An invalid spec may be retried for ever, so the system need not settle.
fn settle_or_time_out(simulation: &mut Simulation) {
    let until = simulation.clock.elapsed() + MAX_SETTLE_TIME;
    let (mut last, mut since) = (0, simulation.clock.elapsed());
    while simulation.clock.elapsed() < until {
        let now = simulation.trace.commits + simulation.trace.writes;
        if now != last {
            (last, since) = (now, simulation.clock.elapsed());
        } else if simulation.clock.elapsed() - since > QUIET_PERIOD && !simulation.has_pending_operations() {
            return;
        }
        simulation.step();
    }
}

fn describe(step: &Step) -> String {
    match step {
        Step::Edit(number) => VALID[*number].name.to_owned(),
        Step::InvalidEdit(number) => format!("invalid: {}", INVALID[*number].name),
        other => format!("{other:?}"),
    }
}

#[test]
#[ignore = "long"]
fn long_final_state_depends_only_on_last_spec() {
    for_each_seed(&[31, 836_949_764, 264_895_667], |seed| {
        let base = with_shop(seed);
        let mut random = Random::new(seed);
        let mut failed = Vec::new();
        for _ in 0..if is_long() { 12 } else { 4 } {
            let steps: Vec<Step> = (0..1 + random.below(6)).map(|_| random_step(&mut random)).collect();
            let edits: Vec<usize> = (0..random.below(3)).map(|_| random.below(VALID.len())).collect();
            let last = edits.iter().fold(ShopSpec::first(), |spec, edit| spec.with(&VALID[*edit]));
            let expected = expected_state(&base, &last);
            let run_seed = random.next();
            let message =
                |steps: &[Step]| quietly(|| failure(|| run(&base, run_seed, steps, &last, &expected)));
            if message(&steps).is_some() {
                let shortest = shrink(|steps| message(steps).is_some(), steps);
                let message = message(&shortest).unwrap_or_default();
                let names: Vec<String> = shortest.iter().map(describe).collect();
                println!("run {run_seed} fails with {names:?}: {message}");
                as_case(&base, run_seed, &shortest, &last, &expected)
                    .save(&message, &case_file::found_folder());
                failed.push((run_seed, shortest, last, expected));
            }
        }
        // Repeated to print the whole failure.
        if let Some((run_seed, shortest, last, expected)) = failed.first() {
            run(&base, *run_seed, shortest, last, expected);
        }
        assert!(failed.is_empty(), "{} runs failed", failed.len());
    });
}

fn as_case(base: &Simulation, run_seed: u64, run: &[Step], last: &ShopSpec, expected: &Snapshot) -> CaseText {
    let (mut steps, mut faults, mut at, mut spec) = (Vec::new(), Vec::new(), 0, ShopSpec::first());
    let finish_faults = |steps: &mut Vec<Value>, faults: &mut Vec<Value>, at: &mut u64| {
        if *at > 0 || !faults.is_empty() {
            let operations = *at + u64::from(!faults.is_empty());
            let faults = std::mem::take(faults);
            steps.push(json!({ "injectFaults": { "operations": operations, "faults": faults } }));
        }
        *at = 0;
    };
    for step in run {
        match step {
            Step::Edit(number) => spec = spec.with(&VALID[*number]),
            Step::Reset => spec = ShopSpec::first(),
            _ => {}
        }
        match step {
            Step::Edit(_) | Step::Reset => faults.push(json!({ "at": at, "apply": spec.app() })),
            Step::InvalidEdit(number) => {
                let invalid = spec.with(&INVALID[*number]).app();
                finish_faults(&mut steps, &mut faults, &mut at);
                if case_file::is_valid(&invalid) {
                    steps.push(json!({ "apply": [invalid] }));
                } else {
                    steps.push(json!({ "apply": [invalid], "rejected": { "$not": "" } }));
                }
            }
            Step::Delete => faults.push(json!({ "at": at, "delete": "app/shop" })),
            Step::Crash => faults.push(json!({ "at": at, "restart": {} })),
            Step::Wait(count) => at += *count as u64,
            Step::Settle => {
                finish_faults(&mut steps, &mut faults, &mut at);
                steps.push(json!({ "wait": format!("{}s", MAX_SETTLE_TIME.as_secs()) }));
            }
        }
    }
    finish_faults(&mut steps, &mut faults, &mut at);
    let apply_last = [json!({ "apply": [last.app()] }), json!({ "settle": {} })];
    steps.extend([&apply_last[..], &apply_last[..]].concat());
    steps.extend(case_file::final_assertions(expected, &[]));
    let mut setup = foreign::steps();
    setup.push(json!({ "break": { "image": "registry.home/absent:1", "is": "missing" } }));
    setup.push(json!({ "apply": [secret("sesame"), ShopSpec::first().app()] }));
    setup.push(json!({ "settle": {} }));
    let name = "the final state depends only on the last spec".to_owned();
    CaseText { file: format!("app-changes-{run_seed}"), name, seed: base.seed, run_seed, setup, steps }
}

/// The container is compared before its new Volume exists, when its mounts cannot be compared yet.
#[test]
fn new_volume_is_not_reported_as_drift() {
    let edits = VALID.iter().filter(|edit| ["drift policy Report", "one more volume"].contains(&edit.name));
    let spec = edits.fold(ShopSpec::first(), |spec, edit| spec.with(edit));
    expected_state(&with_shop(726_579_790), &spec);
}

#[test]
#[ignore = "long"]
fn long_no_change_of_spec_is_reported_as_drift() {
    for_each_seed(&[35], |seed| {
        let (base, mut reporting) = (with_shop(seed), ShopSpec::first());
        reporting.fields.insert("driftPolicy".to_owned(), json!("Report"));
        for edit in VALID {
            println!("{}", edit.name);
            expected_state(&base, &reporting.with(edit));
        }
    });
}

#[test]
#[ignore = "long"]
fn long_each_field_can_be_changed_and_reset() {
    let base = with_shop(32);
    let first = ShopSpec::first();
    let expected = expected_state(&base, &first);
    let mut failed = Vec::new();
    for (number, edit) in VALID.iter().enumerate() {
        let change = || drop(expected_state(&base, &first.with(edit)));
        let reset = || run(&base, 32, &[Step::Edit(number), Step::Settle], &first, &expected);
        if let Some(message) = quietly(|| failure(change).or_else(|| failure(reset))) {
            failed.push(format!("{}: {message}", edit.name));
        }
    }
    assert!(failed.is_empty(), "{}", failed.join("\n\n"));
}

#[test]
#[ignore = "long"]
fn long_previous_spec_restores_state_after_invalid_edit() {
    let base = with_shop(33);
    let first = ShopSpec::first();
    let expected = expected_state(&base, &first);
    let mut failed = Vec::new();
    for (number, edit) in INVALID.iter().enumerate() {
        let reset = || run(&base, 33, &[Step::InvalidEdit(number), Step::Settle], &first, &expected);
        if let Some(message) = quietly(|| failure(reset)) {
            failed.push(format!("{}: {message}", edit.name));
        }
    }
    assert!(failed.is_empty(), "{}", failed.join("\n\n"));
}

/// The rejection or the status names the mistake.
#[test]
fn invalid_edit_is_reported_and_keeps_app_running() {
    let base = with_shop(34);
    for edit in INVALID.iter().filter(|edit| !edit.stops_app) {
        let mut simulation = base.fork(34);
        simulation.start();
        let reply = simulation.start_apply(&ShopSpec::first().with(edit).app());
        let rejection = simulation.join(reply).err().map(|error| error.to_string());
        settle_or_time_out(&mut simulation);
        let app = simulation.store().get(&key("App", "shop")).unwrap();
        let status_message = app.status()["message"].as_str().unwrap_or_default().to_owned();
        let is_reported = rejection.is_some() || app.status()["summary"] != "Ready";
        assert!(is_reported, "{}: {}", edit.name, app.status());
        let message = rejection.unwrap_or(status_message);
        assert!(
            message.contains(edit.message),
            "{}: {message:?} does not contain {:?}",
            edit.name,
            edit.message
        );
        for part in ["shop-web", "shop-db"] {
            let container = simulation.store().get(&key("Container", part)).unwrap();
            assert_eq!(container.status()["state"], "running", "{}: {part}", edit.name);
        }
    }
}
