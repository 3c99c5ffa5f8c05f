//! The state machine that Backups and Restores share. One Backup or Restore is a *run*. It processes its *items* (the
//! server configuration, apps and folders) in order, each in several phases, and a failed item doesn't end the run.
//! [`Procedure`] supplies what differs between the two kinds.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::transfers::Lane;
use hearth_engine::controller::{
    Desired, Plan, Step, StepContext, StepError, Unavailable, Wait, Watch, spec_hash,
};
use hearth_engine::{Key, Object, Store, WriteOptions};
use hearth_kinds::backup::{ItemPhase, ItemStatus, Run, RunPhase};
use hearth_kinds::{App, Backup, BackupTarget, Disk, Folder, Machine, Restore};
use hearth_meta::{Progress, Reason, Resource, SignedDuration, Text, Time, Timestamp, text};
use kube::core::object::HasStatus;

use super::BackupContext;
use super::waits::wait_for_installation;
use crate::apps::app::storage::summarize_without_move;
use crate::operations::driver::{Operation, StatusOf};
use crate::support::runs::{current_item, phase_of, run_of, unfinished};
use crate::support::silence::connection_of;

mod phase;

pub(super) use phase::{Halt, Phase};

/// How long a step may go without progress. It is long because reading a large repository's index reports none.
const STEP_TIMEOUT: Duration = Duration::from_mins(30);
/// How long a phase is retried while a backend is unavailable, so that a dead disk doesn't block the other items.
const RETRY_DEADLINE: SignedDuration = SignedDuration::from_mins(15);

#[async_trait]
pub(super) trait Procedure: Send + Sync + 'static {
    type Kind: Resource<Spec: Sync, Status: Sync>;
    const NAME: &'static str;
    /// The backend's work queue for this kind. Backups and restores have separate queues, so neither waits for the
    /// other.
    const LANE: Lane;
    /// The status reason of a failed run.
    const FAILED: Reason;

    /// Returns the store and backends to work with.
    fn home(&self) -> &BackupContext;
    /// Returns the part of the status that records the run's progress.
    fn run_of(status: &<Self::Kind as HasStatus>::Status) -> &Run;
    /// Wraps a run's progress in this kind's status.
    fn status(run: Run) -> <Self::Kind as HasStatus>::Status;
    /// Describes the next phase for users, such as "Back up app/photos".
    fn describe(run: &Run) -> Text;
    /// Returns what the next phase is waiting for, or `None` if it can begin.
    fn wait(&self, desired: &Desired<Self::Kind>, run: &Run) -> Option<Wait>;
    /// Returns a fingerprint of the relevant settings. If it changes, the current phase starts over.
    fn settings(&self, _object: &Self::Kind) -> String {
        String::new()
    }
    /// Does the work of one phase, and records the next phase in the run or in its current item.
    async fn advance(&self, object: &Self::Kind, phase: &mut Phase<'_>) -> Result<(), Halt>;
    /// Describes any work that is due after the run has finished, such as "Discard the replaced files".
    fn describe_follow_up(&self, _object: &Self::Kind, _run: &Run) -> Option<Text> {
        None
    }
    /// Does the work that [`Self::describe_follow_up`] describes, and records the result in the run.
    async fn follow_up(&self, _object: &Self::Kind, _phase: &mut Phase<'_>) -> Result<(), Halt> {
        Ok(())
    }
    /// Cleans up after a run whose object is being deleted.
    async fn abandon(&self, object: &Self::Kind, phase: &mut Phase<'_>) -> Result<(), Halt>;
}

/// Adapts a [`Procedure`] to the crash-safe [`Operation`] driver.
pub(super) struct RunOperation<P> {
    procedure: P,
    /// When this process began to work on runs.
    started_at: Timestamp,
    /// When each run's current phase first failed, by the run's UID.
    failing_since: Mutex<BTreeMap<String, Timestamp>>,
}

pub(super) struct RunObservation {
    wait: Option<Wait>,
    settings: String,
    follow_up: Option<Text>,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum RunStep {
    /// Runs the next phase. `run_hash` makes the steps of different phases compare as unequal.
    Advance {
        description: Text,
        run_hash: String,
    },
    FollowUp(Text),
    Abandon,
}

impl<P: Procedure> RunOperation<P> {
    pub(super) fn new(procedure: P) -> Self {
        let started_at = procedure.home().store.clock().now();
        Self { procedure, started_at, failing_since: Mutex::default() }
    }

    async fn run_phase(
        &self,
        step: &RunStep,
        desired: &Desired<P::Kind>,
        context: &StepContext,
    ) -> Result<Run, StepError> {
        let before = load_run::<P>(desired);
        let current = before.current().filter(|_| before.phase == RunPhase::Running);
        let position = current.map_or(0, |(index, _)| index as i32) + 1;
        let progress = Progress::new(step.description(), position, before.items.len().max(1) as i32);
        let item = current.map(|(_, item)| item.clone()).unwrap_or_default();
        let mut phase = Phase {
            run: before.clone(),
            item,
            home: self.procedure.home(),
            is_target_full: false.into(),
            lane: P::LANE,
            progress,
            context,
        };
        let result = match step {
            RunStep::FollowUp(_) => {
                return match self.procedure.follow_up(&desired.object, &mut phase).await {
                    Ok(()) => Ok(phase.run),
                    Err(Halt::Retry(error)) => Err(error),
                    Err(Halt::Failed(message) | Halt::TargetFailed(message)) => {
                        Err(StepError::new(Reason::StepFailed, message))
                    }
                };
            }
            RunStep::Abandon => match self.procedure.abandon(&desired.object, &mut phase).await {
                Err(Halt::Retry(error)) => Err(Halt::Retry(error)),
                _ => {
                    phase.run.phase = RunPhase::Failed;
                    Err(Halt::TargetFailed(text!(RunCancelled, "The operation was canceled")))
                }
            },
            RunStep::Advance { .. } => match self.procedure.advance(&desired.object, &mut phase).await {
                Err(Halt::Retry(error)) if self.gives_up(&error, desired, &phase) => Err(match current {
                    Some(_) => Halt::Failed(error.message),
                    None => Halt::TargetFailed(error.message),
                }),
                result => result,
            },
        };
        let now = Time(phase.now());
        let has_failed_run =
            matches!(result, Err(Halt::TargetFailed(_))) && phase.run.phase != RunPhase::CleaningUp;
        phase.run.target_full |= has_failed_run && phase.is_target_full.into_inner();
        let next = conclude(phase.run, current.map(|(index, _)| (index, phase.item)), result, now)?;
        self.failing_since.lock().unwrap_or_else(PoisonError::into_inner).remove(desired.uid());
        Ok(next)
    }

    /// Whether to stop retrying. A data exchange is never abandoned, since half-exchanged data belongs to neither
    /// version.
    fn gives_up(&self, error: &StepError, desired: &Desired<P::Kind>, phase: &Phase<'_>) -> bool {
        let (mut all, now) = (self.failing_since.lock().unwrap_or_else(PoisonError::into_inner), phase.now());
        let since = all.entry(desired.uid().to_owned()).or_insert(now);
        *since = desired.counted_from(*since);
        // An attempt that has worked for that long has made progress.
        if error.reason != Reason::BackendUnavailable || now.duration_since(desired.now) > RETRY_DEADLINE {
            *since = now;
        }
        phase.item.phase != ItemPhase::Replacing && now.duration_since(*since) > RETRY_DEADLINE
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
    let items = run_of(run).into_iter().flat_map(|run| &run.items);
    items
        .filter(|it| it.node.is_some() && matches!(it.phase, ItemPhase::Succeeded | ItemPhase::Failed))
        .count()
}

fn unfinished_runs<P: Procedure>(_: &Object, store: &Store) -> Vec<Key> {
    unfinished::<P::Kind>(store).map(|run| run.key()).collect()
}

fn load_run<P: Procedure>(desired: &Desired<P::Kind>) -> Run {
    desired.object.status().map(P::run_of).cloned().unwrap_or_default()
}

#[async_trait]
impl<P: Procedure> Operation for RunOperation<P> {
    type Kind = P::Kind;
    type Observed = RunObservation;
    type Work = RunStep;

    const NAME: &'static str = P::NAME;

    fn watches(&self) -> Vec<Watch> {
        let has_advanced = |old: &Object, new: &Object| {
            let item_phase = |run| current_item(run).map(|item| (item.phase, &item.waiting_for));
            phase_of(old) != phase_of(new)
                || count_joined(old) != count_joined(new)
                || item_phase(old) != item_phase(new)
        };
        vec![
            Watch::of::<Backup>(unfinished_runs::<P>).if_changed(has_advanced),
            Watch::of::<Restore>(unfinished_runs::<P>).if_changed(has_advanced),
            Watch::of::<App>(unfinished_runs::<P>).if_changed(|old, new| {
                let summarize = |app: &Object| summarize_without_move(app.read::<App>().ok()?);
                summarize(old) != summarize(new)
                    || old.status_differs::<App, _>(new, |it| {
                        (&it.stopped_for, it.common.summary, &it.last_hook, &it.node)
                    })
            }),
            Watch::of::<Machine>(unfinished_runs::<P>)
                .if_changed(|old, new| connection_of(old) != connection_of(new)),
            Watch::of::<BackupTarget>(unfinished_runs::<P>),
            Watch::of::<Disk>(unfinished_runs::<P>),
            Watch::of::<Folder>(unfinished_runs::<P>),
        ]
    }

    async fn observe(&self, desired: &Desired<P::Kind>) -> Result<RunObservation, Unavailable> {
        // No app can stop while Hearth isn't running, so that time doesn't count toward a deadline either.
        let steady_since = desired.counted_from(self.started_at);
        let desired = &Desired { object: desired.object.clone(), steady_since, ..*desired };
        let run = load_run::<P>(desired);
        let mut wait = (!run.is_finished()).then(|| self.procedure.wait(desired, &run)).flatten();
        if wait.is_none() && run.phase == RunPhase::Pending {
            wait = wait_for_installation(self.procedure.home(), desired).await;
        }
        let follow_up = self.procedure.describe_follow_up(&desired.object, &run);
        Ok(RunObservation { wait, settings: self.procedure.settings(&desired.object), follow_up })
    }

    fn is_absent(desired: &Desired<P::Kind>) -> bool {
        desired.object.status().is_some_and(|status| P::run_of(status).is_finished()) == desired.deleting
    }

    fn plan(desired: &Desired<P::Kind>, observed: &RunObservation) -> Plan<RunStep> {
        let run = load_run::<P>(desired);
        if let Some(description) = observed.follow_up.clone().filter(|_| !desired.deleting) {
            return Plan::steps(vec![RunStep::FollowUp(description)]);
        }
        // Half of an exchange belongs to neither version, so it is completed even after a deletion.
        let is_replacing =
            observed.wait.is_none() && run.current().is_some_and(|(_, it)| it.phase == ItemPhase::Replacing);
        let step = match (&observed.wait, run.problem()) {
            (_, Some(problem)) if run.is_finished() && !desired.deleting => {
                return Plan::blocked(P::FAILED, problem);
            }
            _ if run.is_finished() => return Plan::nothing(),
            _ if desired.deleting && !is_replacing => RunStep::Abandon,
            (Some(wait), _) => return Plan::wait(wait.clone()),
            (None, _) => RunStep::Advance {
                description: P::describe(&run),
                run_hash: spec_hash(&(&run, &observed.settings)),
            },
        };
        Plan::steps(vec![step])
    }

    async fn work(
        &self,
        step: &RunStep,
        desired: &Desired<P::Kind>,
        context: &StepContext,
    ) -> Result<Option<StatusOf<Self>>, StepError> {
        Ok(Some(P::status(self.run_phase(step, desired, context).await?)))
    }

    fn result_event(before: &StatusOf<Self>, next: &StatusOf<Self>) -> (&'static str, Text) {
        let run = P::run_of(next);
        match (run.phase, run.problem()) {
            (RunPhase::Succeeded, _) if P::run_of(before).finished_at.is_none() => {
                ("Succeeded", text!(RunCompleted, "Completed {count} items", count = run.items.len()))
            }
            (RunPhase::Failed, Some(problem)) if P::run_of(before).finished_at.is_none() => {
                ("Failed", text!(RunFailed, "Failed: {problem}"))
            }
            _ => ("Recorded", text!(ProgressRecorded, "Recorded progress")),
        }
    }

    fn is_ready(status: &StatusOf<Self>, _: bool) -> bool {
        P::run_of(status).phase == RunPhase::Succeeded
    }

    fn warning(status: &StatusOf<Self>) -> Option<Text> {
        P::run_of(status).warning.clone()
    }
}

/// For the objects that the procedures write.
pub(super) fn write_options() -> WriteOptions {
    WriteOptions::controller("restore")
}

impl Step for RunStep {
    fn description(&self) -> Text {
        match self {
            Self::Advance { description, .. } | Self::FollowUp(description) => description.clone(),
            Self::Abandon => text!(AbandonRun, "Cancel unfinished tasks"),
        }
    }

    fn event(&self) -> (&'static str, Text) {
        match self {
            Self::Advance { description, .. } | Self::FollowUp(description) => {
                ("PhaseEnded", text!(RunPhaseEnded, "Finished phase \"{description}\""))
            }
            Self::Abandon => ("Cancelled", text!(RunAbandoned, "Canceled unfinished tasks")),
        }
    }

    fn is_slow(&self) -> bool {
        true
    }

    fn timeout(&self) -> Duration {
        STEP_TIMEOUT
    }
}
