//! Runs one case with its checks.

use std::collections::BTreeSet;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use hearth_engine::Clock;
use hearth_server::manifests::Source;
use serde_json::{Value, json};

use super::applied::AppliedObjects;
use super::case::{Action, Case, Edit, ObjectRef, Step};
use super::checks::{self, CheckResult};
use super::comparison::{compare_events, compare_machine, compare_objects};
use super::environment::Environment;
use super::matching::{Mismatch, mismatches};
use super::warnings::{self, Warning};
use super::why::{Why, compare_why};
use super::{foreign, installed};
use crate::crash::Change;
use crate::settle::SHORT_QUIET_PERIOD;
use crate::snapshot::Snapshot;
use crate::{ErrorKind, Simulation, SimulationError};

/// Lines of the timeline that are shown with a failure.
const SHOWN_LINES: usize = 15;

/// What a case is checked for in addition to its steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Check {
    /// Applying all objects again writes nothing.
    Idempotent,
    /// A crash after any durable change of the last edit leads to the same result.
    CrashAnywhere,
    /// The case leads to the same result if the server is restarted in between.
    Restart,
}

impl Check {
    pub fn word(self) -> &'static str {
        match self {
            Self::Idempotent => "idempotent",
            Self::CrashAnywhere => "crash-anywhere",
            Self::Restart => "restart",
        }
    }
}

/// The result of a case or of one of its checks.
#[derive(Clone, Debug)]
pub struct Outcome {
    /// The name of the case and of the check.
    pub name: String,
    pub case: String,
    pub check: Option<Check>,
    /// Whether this is the comparison with the record of the case file.
    pub is_record: bool,
    pub file: PathBuf,
    pub seed: u64,
    /// Details of a successful check, such as the number of crashes.
    pub remark: Option<String>,
    /// Why the check was skipped.
    pub skipped: Option<String>,
    pub duration: Duration,
    pub failure: Option<Failure>,
    /// Everything that happened, with times.
    pub timeline: Vec<String>,
    /// Summaries and machine writes by object, to be compared with the record.
    pub record: Vec<String>,
    /// The warnings in the statuses of a folder's objects. A case file asserts what it expects instead.
    pub warnings: BTreeSet<Warning>,
}

#[derive(Clone, Debug, Default)]
pub struct Failure {
    /// File and line of the step.
    pub location: String,
    pub step: String,
    pub message: String,
    /// Fields with other values than expected, each with the name of its object.
    pub fields: Vec<(String, Mismatch)>,
    /// The end of the timeline.
    pub timeline: Vec<String>,
}

pub fn run(file: &Path, case: &Case, seed: Option<u64>, checks: &[Check], why: Why) -> Vec<Outcome> {
    let seed = seed.unwrap_or(case.seed);
    let started = Instant::now();
    let mut run = Run {
        environment: None,
        applied: AppliedObjects::default(),
        last_edit: None,
        end: None,
        record: Vec::new(),
        checks: checks.to_vec(),
        why,
    };
    let failure = run.case(case, seed).err();
    let timeline =
        run.environment.as_ref().map(|environment| environment.timeline.lines()).unwrap_or_default();
    let outcome = |duration, failure| Outcome {
        seed,
        duration,
        failure,
        timeline: timeline.clone(),
        ..Outcome::new(file, &case.name)
    };
    let has_passed = failure.is_none();
    let (record, warnings) = (run.record.clone(), run.find_warnings(case));
    let mut outcomes = vec![Outcome { record, warnings, ..outcome(started.elapsed(), failure) }];
    for check in checks.iter().filter(|_| has_passed) {
        let started = Instant::now();
        let result = run.check(*check, case, seed);
        let name = format!("{} [{}]", case.name, check.word());
        let (remark, skipped, failure) = match result {
            Ok(CheckResult::Passed(remark)) => (Some(remark), None, None),
            Ok(CheckResult::Skipped(reason)) => (None, Some(reason), None),
            Err(failure) => (None, None, Some(failure)),
        };
        let check = Some(*check);
        outcomes.push(Outcome {
            name,
            check,
            remark,
            skipped,
            timeline: Vec::new(),
            ..outcome(started.elapsed(), failure)
        });
    }
    outcomes
}

impl Outcome {
    /// A successful case.
    pub fn new(file: &Path, case: &str) -> Self {
        Self {
            name: case.to_owned(),
            case: case.to_owned(),
            check: None,
            is_record: false,
            file: file.to_owned(),
            seed: 0,
            remark: None,
            skipped: None,
            duration: Duration::ZERO,
            failure: None,
            timeline: Vec::new(),
            record: Vec::new(),
            warnings: BTreeSet::new(),
        }
    }

    /// The comparison with a record, successful so far.
    pub fn of_record(file: &Path, record: &Path) -> Self {
        let name = record.file_name().unwrap_or_default().to_string_lossy();
        Self { is_record: true, ..Self::new(file, &format!("matches {name}")) }
    }

    /// The comparison with the record failed.
    pub fn fail(&mut self, record: &Path, message: String) {
        self.failure = Some(Failure {
            location: record.display().to_string(),
            step: "comparison with the record".into(),
            message,
            ..Failure::default()
        });
    }
}

struct Run {
    environment: Option<Environment>,
    applied: AppliedObjects,
    /// The state before the last edit, and that edit.
    last_edit: Option<(Simulation, Change, Step)>,
    /// The state at the end, and the range of durable changes that led to it.
    end: Option<(Snapshot, Range<u64>)>,
    record: Vec<String>,
    checks: Vec<Check>,
    why: Why,
}

impl Run {
    fn case(&mut self, case: &Case, seed: u64) -> Result<(), Failure> {
        let environment = self.environment.insert(Environment::new(seed, self.why).map_err(setup_failure)?);
        let started_at = environment.simulation.durable_changes();
        let last_edit = case.steps.iter().rposition(|step| matches!(step.action, Action::Edit(_)));
        for (number, step) in case.steps.iter().enumerate() {
            environment.timeline.add_step(&step.summary);
            check_server(environment, step)?;
            if self.checks.contains(&Check::CrashAnywhere)
                && Some(number) == last_edit
                && let Action::Edit(edits) = &step.action
            {
                let change =
                    environment.change(edits).map_err(|message| failure(environment, step, message))?;
                let fork = environment.repaired_fork(seed).map_err(setup_failure)?;
                self.last_edit = Some((fork, change, step.clone()));
            }
            run_step(environment, step)?;
            self.applied.record(&step.action);
        }
        if !environment.simulation.is_running() {
            environment.start().map_err(setup_failure)?;
        }
        if case.never_settles.is_some() {
            self.record = environment.record.lines();
            return Ok(());
        }
        let changes = started_at..environment.simulation.durable_changes();
        environment.timeline.add_step("checks at the end");
        settle_at_end(environment, case)?;
        self.record = environment.record.lines();
        check_steady_state(environment, case)?;
        self.end =
            self.checks.contains(&Check::Restart).then(|| (environment.simulation.snapshot(), changes));
        Ok(())
    }

    fn find_warnings(&self, case: &Case) -> BTreeSet<Warning> {
        let simulation = self.environment.as_ref().map(|environment| &environment.simulation);
        match (simulation.filter(|it| it.is_running()), case.steps.first().map(|step| &step.action)) {
            (Some(simulation), Some(Action::Prepare(objects))) => {
                warnings::in_statuses(&simulation.store(), objects)
            }
            _ => BTreeSet::new(),
        }
    }

    fn check(&mut self, check: Check, case: &Case, seed: u64) -> Result<CheckResult, Failure> {
        let Some(environment) = &mut self.environment else {
            return Ok(CheckResult::Skipped("the case was not started".into()));
        };
        if let Some(reason) = &case.never_settles {
            return Ok(CheckResult::Skipped(format!("the case never settles: {reason}")));
        }
        match check {
            Check::Idempotent => {
                let step = end_of(case);
                checks::check_idempotent(environment, &self.applied)
                    .map_err(|message| failure(environment, &step, message))
            }
            Check::CrashAnywhere => {
                let Some((mut simulation, change, step)) = self.last_edit.take() else {
                    return Ok(CheckResult::Skipped(checks::NO_EDITS.into()));
                };
                checks::check_crashes(&mut simulation, &change).map_err(|error| Failure {
                    timeline: last_lines(error.trace.lines().map(str::to_owned).collect()),
                    ..failure(environment, &step, error.message)
                })
            }
            Check::Restart => match self.end.take() {
                Some((_, changes)) if changes.is_empty() => {
                    Ok(CheckResult::Skipped("the case changes nothing".into()))
                }
                Some((end, changes)) => checks::check_restart(case, (seed, self.why), &end, changes),
                None => Ok(CheckResult::Skipped("the case has no end state".into())),
            },
        }
    }
}

fn setup_failure(error: SimulationError) -> Failure {
    Failure { message: error.to_string(), ..Failure::default() }
}

/// Ends all breaks and settles.
pub(super) fn settle_at_end(environment: &mut Environment, case: &Case) -> Result<(), Failure> {
    let step = end_of(case);
    environment.repair(None).map_err(|message| failure(environment, &step, message))?;
    environment.simulation.settle().map_err(|error| failure(environment, &step, error.message))
}

/// Neither a resync nor a restart may change anything at the end of a case.
fn check_steady_state(environment: &mut Environment, case: &Case) -> Result<(), Failure> {
    let step = end_of(case);
    let failed =
        |environment: &Environment, error: SimulationError| failure(environment, &step, error.message);
    environment.simulation.check_resync().map_err(|error| failed(environment, error))?;
    environment.simulation.check_invariants();
    // The short period is enough, because everything is resynced when the server starts.
    environment.simulation.check_restart_after(SHORT_QUIET_PERIOD).map_err(|error| failed(environment, error))
}

/// A step for failures at the end of the case.
pub(super) fn end_of(case: &Case) -> Step {
    let location = case.steps.last().map(|last| last.location.clone()).unwrap_or_default();
    Step { location, summary: "the end of the case".into(), action: Action::Settle }
}

fn needs_server(action: &Action) -> bool {
    use Action::{AssertMachine, Break, CreateForeign, Repair, Restart, Wait};
    !matches!(action, AssertMachine(_) | Break(_) | Repair(_) | CreateForeign(_) | Restart(_) | Wait(_))
}

/// Fails if the step needs a server and none is running.
pub(super) fn check_server(environment: &Environment, step: &Step) -> Result<(), Failure> {
    if environment.simulation.is_running() || !needs_server(&step.action) {
        return Ok(());
    }
    Err(failure(environment, step, "the server is stopped; start it with `restart`"))
}

pub(super) fn run_step(environment: &mut Environment, step: &Step) -> Result<(), Failure> {
    let result = match &step.action {
        Action::Edit(edits) => edit(environment, edits),
        Action::ExpectRejection(edits, message) => expect_rejection(environment, edits, message),
        Action::Settle => environment.simulation.settle().map_err(StepError::from),
        Action::Wait(time) if !environment.simulation.is_running() => {
            environment.simulation.advance_stopped(*time);
            Ok(())
        }
        Action::Wait(time) => environment.simulation.wait(*time).map_err(StepError::from),
        Action::WaitFor(expected, timeout) => wait_for(environment, expected, *timeout),
        Action::Assert(expected) => {
            expect_no_mismatch(compare_objects(environment, expected), "fields differ from the case")
        }
        Action::AssertMachine(expected) => {
            expect_no_mismatch(compare_machine(environment, expected), "the machine differs from the case")
        }
        Action::Break(broken) => environment.apply_break(broken).map_err(StepError::Message),
        Action::Repair(names) => environment.repair(names.as_deref()).map_err(StepError::Message),
        Action::Restart(seed) => restart(environment, *seed).map_err(StepError::from),
        Action::Why(expected) => compare_why(environment, expected)
            .map_err(StepError::from)
            .and_then(|fields| expect_no_mismatch(fields, "the output of `hearth why` differs")),
        Action::Events(expected) => compare_events(environment, expected)
            .map_err(StepError::from)
            .and_then(|fields| expect_no_mismatch(fields, "the events differ from the case")),
        Action::CreateForeign(resource) => {
            foreign::create(&environment.simulation.machine, resource).map_err(StepError::Message)
        }
        Action::Prepare(objects) => {
            installed::prepare(&mut environment.simulation, objects, &Source::Folder).map_err(StepError::from)
        }
        Action::AwaitReady(objects) => await_ready(environment, objects),
        Action::InjectFaults(operations, faults) => {
            environment.inject_faults(*operations, faults).map_err(StepError::from)
        }
    };
    result.map_err(|error| match error {
        StepError::Message(message) => failure(environment, step, message),
        StepError::Fields(message, fields) => Failure { fields, ..failure(environment, step, message) },
    })
}

enum StepError {
    Message(String),
    Fields(String, Vec<(String, Mismatch)>),
}

impl From<SimulationError> for StepError {
    fn from(error: SimulationError) -> Self {
        Self::Message(error.message)
    }
}

pub(super) fn failure(environment: &Environment, step: &Step, message: impl Into<String>) -> Failure {
    Failure {
        location: step.location.clone(),
        step: step.summary.clone(),
        message: message.into(),
        fields: Vec::new(),
        timeline: last_lines(environment.timeline.lines()),
    }
}

fn last_lines(mut lines: Vec<String>) -> Vec<String> {
    lines.split_off(lines.len().saturating_sub(SHOWN_LINES))
}

fn expect_no_mismatch(fields: Vec<(String, Mismatch)>, message: &str) -> Result<(), StepError> {
    if fields.is_empty() { Ok(()) } else { Err(StepError::Fields(message.to_owned(), fields)) }
}

fn edit(environment: &mut Environment, edits: &[Edit]) -> Result<(), StepError> {
    let change = environment.change(edits).map_err(StepError::Message)?;
    Ok(change.complete(&mut environment.simulation)?)
}

fn await_ready(environment: &mut Environment, objects: &[ObjectRef]) -> Result<(), StepError> {
    installed::await_ready(&mut environment.simulation, objects)?;
    let store = environment.simulation.store();
    let line = |object: &ObjectRef| Some(format!("{object} {}", installed::why_unready(&store, object)?));
    let lines: Vec<String> = objects.iter().filter_map(line).collect();
    if lines.is_empty() { Ok(()) } else { Err(StepError::Message(lines.join("\n"))) }
}

fn restart(environment: &mut Environment, seed: Option<u64>) -> Result<(), SimulationError> {
    environment.simulation.crash();
    if let Some(seed) = seed {
        environment.simulation.reseed(seed);
    }
    environment.start()
}

fn expect_rejection(
    environment: &mut Environment,
    edits: &[Edit],
    expected: &Value,
) -> Result<(), StepError> {
    let change = environment.change(edits).map_err(StepError::Message)?;
    match change.complete(&mut environment.simulation) {
        Ok(()) => Err(StepError::Message("the server accepted what it should have rejected".into())),
        Err(error) if error.kind == ErrorKind::Rejected => {
            // A plain text may be any part of the message.
            let expected =
                if expected.is_string() { json!({ "$contains": expected }) } else { expected.clone() };
            let fields = mismatches(&expected, &Value::from(error.message));
            let named = fields.into_iter().map(|mismatch| ("message".to_owned(), mismatch)).collect();
            expect_no_mismatch(named, "rejected with another message")
        }
        Err(error) => Err(error.into()),
    }
}

fn wait_for(
    environment: &mut Environment,
    expected: &[(ObjectRef, Value)],
    timeout: Duration,
) -> Result<(), StepError> {
    let limit = environment.simulation.clock.elapsed() + timeout;
    let mut compared = None;
    loop {
        // Objects only change with a commit.
        let commits = environment.simulation.trace.commits;
        if compared != Some(commits) {
            compared = Some(commits);
            if compare_objects(environment, expected).is_empty() {
                return Ok(());
            }
        }
        if environment.simulation.clock.elapsed() > limit {
            return expect_no_mismatch(compare_objects(environment, expected), "timed out");
        }
        environment.simulation.step_or_restart()?;
    }
}
