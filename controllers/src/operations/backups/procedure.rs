//! Drives a Backup or a Restore through its phases.
//!
//! The work of a phase is one slow step, which returns the next state of the run. A quick step then writes that to the
//! status, and only from there does the next phase begin. After a crash in between, the work is done again.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::transfers::Lane;
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, Step, StepContext,
    StepError, Unavailable, Wait, Watch, Watches, spec_hash,
};
use hearth_engine::{Key, Object, Query, Store, WriteOptions};
use hearth_kinds::backup::{ItemPhase, ItemStatus, Run, RunPhase};
use hearth_kinds::{App, BackupTarget, Disk, Folder, Machine};
use hearth_meta::{CommonStatus, Progress, Reason, Resource, SignedDuration, Time, Timestamp};
use kube::core::object::HasStatus;

use super::Home;
use super::waits::wait_for_installation;
use crate::support::ready::ready_condition;

mod phase;

pub(super) use phase::{Halt, Phase};

/// Reading the index of a large repository reports no progress.
const STEP_TIMEOUT: Duration = Duration::from_mins(30);
/// How long a phase is repeated while a backend is unavailable. A dead disk must not keep the other items from their turn.
const RETRY_DEADLINE: SignedDuration = SignedDuration::from_mins(15);

#[async_trait]
pub(super) trait Procedure: Send + Sync + 'static {
    type Kind: Resource<Spec: Sync, Status: Sync>;
    const NAME: &'static str;
    const LANE: Lane;
    const FAILED: Reason;

    fn home(&self) -> &Home;
    fn run_of(object: &Self::Kind) -> Run;
    fn status(common: CommonStatus, run: Run) -> <Self::Kind as HasStatus>::Status;
    /// What the next phase does, in the imperative.
    fn describe(run: &Run) -> String;
    /// Why the next phase cannot begin yet.
    fn wait(&self, desired: &Desired<Self::Kind>, run: &Run) -> Option<Wait>;
    /// The settings whose change makes the work of a phase begin again.
    fn settings(&self, _object: &Self::Kind) -> String {
        String::new()
    }
    /// Does the work of one phase, and notes the next one in the run or in its current item.
    async fn advance(&self, object: &Self::Kind, phase: &mut Phase<'_>) -> Result<(), Halt>;
    /// Removes what a run that was deleted has left.
    async fn abandon(&self, object: &Self::Kind, phase: &mut Phase<'_>) -> Result<(), Halt>;
}

pub(super) struct ProcedureController<P> {
    procedure: P,
    /// The state of a run before and after the work that was done last, by its UID.
    results: Mutex<BTreeMap<String, (Run, Run)>>,
    /// Since when the present phase of a run has been failing, by its UID.
    failing_since: Mutex<BTreeMap<String, Timestamp>>,
}

pub(super) struct RunObservation {
    wait: Option<Wait>,
    next: Option<Run>,
    settings: String,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum RunStep {
    /// The hash of the run tells the phases apart.
    Advance {
        description: String,
        run_hash: String,
    },
    Abandon,
    Record(Box<Run>),
}

impl<P: Procedure> ProcedureController<P> {
    pub(super) fn new(procedure: P) -> Self {
        Self { procedure, results: Mutex::default(), failing_since: Mutex::default() }
    }

    async fn work(
        &self,
        step: &RunStep,
        desired: &Desired<P::Kind>,
        context: &StepContext,
    ) -> Result<(), StepError> {
        let before = P::run_of(&desired.object);
        let current = before.current().filter(|_| before.phase == RunPhase::Running);
        let progress = Progress {
            step: step.description(),
            index: current.map_or(0, |(index, _)| index as i32) + 1,
            total: before.items.len().max(1) as i32,
            unit: None,
            done: None,
            of: None,
            started_at: None,
            last_advance_at: None,
        };
        let item = current.map(|(_, item)| item.clone()).unwrap_or_default();
        let mut phase = Phase {
            run: before.clone(),
            item,
            home: self.procedure.home(),
            lane: P::LANE,
            progress,
            context,
        };
        let result = match step {
            RunStep::Abandon => match self.procedure.abandon(&desired.object, &mut phase).await {
                Err(Halt::Retry(error)) => Err(Halt::Retry(error)),
                _ => {
                    phase.run.phase = RunPhase::Failed;
                    Err(Halt::TargetFailed("It was cancelled".into()))
                }
            },
            _ => match self.procedure.advance(&desired.object, &mut phase).await {
                Err(Halt::Retry(error)) if self.gives_up(&error, desired, &phase) => Err(match current {
                    Some(_) => Halt::Failed(error.message),
                    None => Halt::TargetFailed(error.message),
                }),
                result => result,
            },
        };
        let now = Time(phase.now());
        let next = conclude(phase.run, current.map(|(index, _)| (index, phase.item)), result, now)?;
        self.results
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .insert(desired.uid().to_owned(), (before, next));
        Ok(())
    }

    /// An exchange is never given up, since half of it belongs to neither version.
    fn gives_up(&self, error: &StepError, desired: &Desired<P::Kind>, phase: &Phase<'_>) -> bool {
        let (mut all, now) = (self.failing_since.lock().unwrap_or_else(PoisonError::into_inner), phase.now());
        let since = all.entry(desired.uid().to_owned()).or_insert(now);
        // An attempt that has worked for that long has made progress.
        if error.reason != Reason::BackendUnavailable || now.duration_since(desired.now) > RETRY_DEADLINE {
            *since = now;
        }
        phase.item.phase != ItemPhase::Replacing && now.duration_since(*since) > RETRY_DEADLINE
    }

    async fn record(&self, run: &Run, desired: &Desired<P::Kind>) -> Result<(), StepError> {
        let common =
            desired.object.status().map(|status| hearth_meta::HasCommonStatus::common(status).clone());
        let status = serde_json::json!(P::status(common.unwrap_or_default(), run.clone()));
        let (store, key) = (&self.procedure.home().store, Key::of::<P::Kind>("", desired.name()));
        let written = store.update_status(&key, desired.uid(), status).await;
        written.map_err(|error| StepError::new(Reason::StepFailed, error.to_string()))?;
        self.results.lock().unwrap_or_else(PoisonError::into_inner).remove(desired.uid());
        self.failing_since.lock().unwrap_or_else(PoisonError::into_inner).remove(desired.uid());
        Ok(())
    }
}

/// The run after the work of a phase.
fn conclude(
    mut run: Run,
    item: Option<(usize, ItemStatus)>,
    result: Result<(), Halt>,
    now: Time,
) -> Result<Run, StepError> {
    let index = item.map(|(index, item)| {
        run.items[index] = ItemStatus { since: Some(now.clone()), ..item };
        index
    });
    let is_target = matches!(result, Err(Halt::TargetFailed(_)));
    match (result, index) {
        (Ok(()), _) => {}
        (Err(Halt::Retry(error)), _) => return Err(error),
        (Err(Halt::Failed(message)), Some(index)) => {
            (run.items[index].phase, run.items[index].message) = (ItemPhase::Failed, Some(message))
        }
        (Err(Halt::Failed(message) | Halt::TargetFailed(message)), _)
            if run.phase == RunPhase::CleaningUp =>
        {
            (run.warning, run.phase) = (Some(message), RunPhase::Succeeded)
        }
        (Err(Halt::Failed(message) | Halt::TargetFailed(message)), _) => {
            run.target_failed = is_target && run.phase != RunPhase::Failed;
            for item in run.items.iter_mut().filter(|item| !item.phase.is_finished()) {
                (item.phase, item.message) = (ItemPhase::Failed, Some(message.clone()));
            }
            run.failure = Some(message);
            run.phase = if run.phase == RunPhase::Running { run.phase } else { RunPhase::Failed };
        }
    }
    run.started_at.get_or_insert(now.clone());
    if run.phase == RunPhase::Running && run.current().is_none() {
        run.phase = RunPhase::CleaningUp;
    } else if run.is_finished() {
        run.phase = if run.problem().is_some() { RunPhase::Failed } else { RunPhase::Succeeded };
        run.finished_at = Some(now);
    }
    Ok(run)
}

/// How many items of joined machines have ended. A restore may wait for the backup of one.
fn count_joined(run: &Object) -> usize {
    let items = run.status()["items"].as_array().into_iter().flatten();
    items
        .filter(|it| it["node"].is_string() && (it["phase"] == "Succeeded" || it["phase"] == "Failed"))
        .count()
}

fn unfinished_runs<P: Procedure>(_: &Object, store: &Store) -> Vec<Key> {
    let runs = store.list(&Query::of::<P::Kind>()).items;
    runs.iter().filter(|run| run.status()["finishedAt"].is_null()).map(|run| run.key()).collect()
}

#[async_trait]
impl<P: Procedure> Controller for ProcedureController<P> {
    type Kind = P::Kind;
    type Subject = Desired<P::Kind>;
    type Observed = RunObservation;
    type Step = RunStep;

    const NAME: &'static str = P::NAME;

    fn watches(&self) -> Watches {
        let runs = ["Backup", "Restore"].map(|kind| {
            Watch::new(kind, unfinished_runs::<P>).if_changed(|old, new| {
                let item_phase =
                    |run| super::joined::current_item(run).map(|item| (item.phase, item.waiting_for));
                old.status()["phase"] != new.status()["phase"]
                    || count_joined(old) != count_joined(new)
                    || item_phase(old) != item_phase(new)
            })
        });
        let apps = Watch::of::<App>(unfinished_runs::<P>).if_changed(|old, new| {
            ["stoppedFor", "summary", "lastHook", "node"]
                .iter()
                .any(|field| old.status()[field] != new.status()[field])
        });
        let machines = Watch::of::<Machine>(unfinished_runs::<P>)
            .if_changed(|old, new| old.status()["connection"] != new.status()["connection"]);
        Watches {
            owned: Vec::new(),
            related: runs
                .into_iter()
                .chain([apps, machines, Watch::of::<BackupTarget>(unfinished_runs::<P>)])
                .chain([Watch::of::<Disk>(unfinished_runs::<P>), Watch::of::<Folder>(unfinished_runs::<P>)])
                .collect(),
        }
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        // What is in a repository outlives its object.
        Ok(Vec::new())
    }

    async fn observe(&self, desired: &Desired<P::Kind>) -> Result<RunObservation, Unavailable> {
        let run = P::run_of(&desired.object);
        let mut wait = (!run.is_finished()).then(|| self.procedure.wait(desired, &run)).flatten();
        if wait.is_none() && run.phase == RunPhase::Pending {
            wait = wait_for_installation(self.procedure.home(), desired).await;
        }
        let results = self.results.lock().unwrap_or_else(PoisonError::into_inner);
        let next =
            results.get(desired.uid()).filter(|(before, _)| *before == run).map(|(_, next)| next.clone());
        Ok(RunObservation { wait, next, settings: self.procedure.settings(&desired.object) })
    }

    fn diff(&self, desired: &Desired<P::Kind>, _: &RunObservation) -> Comparison {
        match P::run_of(&desired.object).is_finished() == desired.deleting {
            true => Comparison::Absent,
            false => Comparison::Owned(Vec::new()),
        }
    }

    fn plan(&self, desired: &Desired<P::Kind>, observed: &RunObservation) -> Plan<RunStep> {
        let run = P::run_of(&desired.object);
        // Half of an exchange belongs to neither version, so it is completed even after a deletion.
        let is_replacing =
            observed.wait.is_none() && run.current().is_some_and(|(_, it)| it.phase == ItemPhase::Replacing);
        let step = match (&observed.next, &observed.wait, run.problem()) {
            (_, _, Some(problem)) if run.is_finished() && !desired.deleting => {
                return Plan::blocked(P::FAILED, problem);
            }
            _ if run.is_finished() => return Plan::nothing(),
            (Some(next), ..) => RunStep::Record(Box::new(next.clone())),
            _ if desired.deleting && !is_replacing => RunStep::Abandon,
            (None, Some(wait), _) => return Plan::wait(wait.clone()),
            (None, None, _) => RunStep::Advance {
                description: P::describe(&run),
                run_hash: spec_hash(&(&run, &observed.settings)),
            },
        };
        Plan::steps(vec![step])
    }

    async fn act(
        &self,
        step: &RunStep,
        desired: &Desired<P::Kind>,
        context: &StepContext,
    ) -> Result<(), StepError> {
        match step {
            RunStep::Record(run) => self.record(run, desired).await,
            RunStep::Advance { .. } | RunStep::Abandon => self.work(step, desired, context).await,
        }
    }

    fn status(
        &self,
        desired: &Desired<P::Kind>,
        observed: Result<&RunObservation, &Unavailable>,
        outcome: &Outcome<RunStep>,
    ) -> StatusReport<P::Kind> {
        let run = P::run_of(&desired.object);
        let mut common = outcome.common_status(desired.deleting, observed.map(drop), Reason::Completed);
        common.message = common.message.or_else(|| run.warning.clone());
        let conditions = vec![ready_condition(observed.map(|_| run.phase == RunPhase::Succeeded), &common)];
        StatusReport { status: P::status(common, run), conditions }
    }
}

/// For the objects that the procedures write.
pub(super) fn write_options() -> WriteOptions {
    WriteOptions::controller("restore")
}

impl Step for RunStep {
    fn description(&self) -> String {
        match self {
            Self::Advance { description, .. } => description.clone(),
            Self::Abandon => "End the unfinished work".into(),
            Self::Record(_) => "Record the progress".into(),
        }
    }

    fn event(&self) -> (&'static str, String) {
        match self {
            Self::Advance { description, .. } => ("PhaseEnded", format!("Ended the phase \"{description}\"")),
            Self::Abandon => ("Cancelled", "Ended the unfinished work".into()),
            Self::Record(run) => match (run.phase, run.problem()) {
                (RunPhase::Succeeded, _) => ("Succeeded", format!("Completed {} items", run.items.len())),
                (RunPhase::Failed, Some(problem)) => ("Failed", format!("Failed: {problem}")),
                _ => ("Recorded", "Recorded the progress".into()),
            },
        }
    }

    fn is_slow(&self) -> bool {
        !matches!(self, Self::Record(_))
    }

    fn timeout(&self) -> Duration {
        if self.is_slow() { STEP_TIMEOUT } else { hearth_engine::controller::DEFAULT_STEP_TIMEOUT }
    }
}
