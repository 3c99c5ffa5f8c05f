//! Defines the steps that the App controller can plan for an app, with their descriptions, events and timeouts.
//!
//! Children are the objects that an App owns, such as its Containers. The instance folder is the app's directory on
//! disk. It holds the journal, which tracks updates, hooks and repairs, and the recovery record, from which the app's
//! objects can be rebuilt if Hearth's database is lost.

use std::time::Duration;

use hearth_backends::moves::MoveWork;
use hearth_engine::Object;
use hearth_engine::controller::{DEFAULT_STEP_TIMEOUT, Step};
use hearth_meta::{ObjectMeta, Resource, Text, text};

use super::stop_events::StopCause;
use super::update::collation::ReplacedImage;
use super::update::journal::Journal;
use super::update::report::activity;

/// Measuring the data reads every file, and there may be millions on a slow disk.
const MEASURE_TIMEOUT: Duration = Duration::from_hours(6);

#[derive(Clone, Debug, PartialEq)]
pub enum AppStep {
    /// Gives the app the UID of a deleted app, and with it that app's data.
    UseKeptData { id: String },
    /// Replaces the child with the name `from` by `child`, which keeps its UID.
    RenameChild { from: String, child: Box<Object> },
    /// Writes the app's files into its instance folder.
    SaveFiles,
    /// Writes the list of children into the recovery record. `hash` identifies the content, so that saving a changed
    /// record does not look like a repeat of the same step.
    SaveRecord { hash: String },
    /// Marks the app as deleted in the recovery record, so that recovery does not bring it back.
    RecordDeletion,
    /// Writes `spec.localName`, because another device already uses the app's default hostname.
    Rename { local_name: String },
    /// Writes a restart request, because the machine has these new DNS servers.
    RequestRestart { name_servers: String },
    /// Saves the journal with the next stage of an update.
    Decide(Box<Journal>),
    /// Saves the journal with the result of a hook.
    RecordHook(Box<Journal>),
    /// Saves the journal with a record for each schedule in the spec.
    RecordSchedules(Box<Journal>),
    /// Saves the journal with the result of a schedule's run, and with the log of the Container `job`.
    RecordRun { journal: Box<Journal>, schedule: String, job: Option<String> },
    /// Writes this restart request for a schedule.
    RequestScheduledRestart { schedule: String, request: String },
    /// Saves the journal with a repair that has become due or has succeeded.
    RecordRepair(Box<Journal>),
    /// Measures whether these data directories can be copied, and copies most of them while the app still runs.
    CheckSpace { paths: Vec<String> },
    /// Finds out whether the old and new PostgreSQL images have the same base system.
    CompareBaseSystems(Vec<ReplacedImage>),
    /// Creates the temporary App on which an update is tried.
    StartTrial(Box<Object>),
    /// Gives such a temporary App the files, Secrets and data of the App whose update it tries.
    FillTrialCopy,
    /// Stops such a temporary App, so that its data can be copied consistently.
    StopTrialCopy { name: String },
    /// Creates or updates these children, in this order.
    Apply(Vec<Object>),
    /// Like `Apply`, for children that stop the app. Its event gives the cause, which the status does not record.
    Stop(Vec<Object>, StopCause),
    /// Deletes a child if it still has this uid.
    Delete { kind: String, name: String, uid: String },
    /// Deletes the app's files from its instance folder.
    RemoveFiles,
    /// Runs one step of moving the app's data to another disk.
    Move(MoveWork),
    /// Changes nothing. A preview uses it to report why the new spec would not take effect.
    Refuse(Text),
    /// Changes nothing. A preview uses it to report data that the app would no longer have.
    ChangeData(Text),
    /// Changes nothing. A preview uses it to report changes that wait for the version on hold.
    Defer(Text),
}

pub(super) fn delete(kind: &str, metadata: &ObjectMeta) -> AppStep {
    let name = metadata.name.clone().unwrap_or_default();
    AppStep::Delete { kind: kind.to_owned(), name, uid: metadata.uid.clone().unwrap_or_default() }
}

pub(super) fn apply_one<K: Resource>(child: &K) -> AppStep {
    AppStep::Apply(vec![Object::from_typed(child)])
}

fn names(children: &[Object]) -> String {
    children.iter().map(|child| format!("{} {}", child.kind, child.name())).collect::<Vec<_>>().join(", ")
}

impl Step for AppStep {
    fn description(&self) -> Text {
        match self {
            Self::UseKeptData { .. } => text!(UseKeptData, "Reattach the deleted app's data"),
            Self::RenameChild { from, child } => {
                text!(RenameChild, "Rename {kind} {from} to {name}", kind = &child.kind, name = child.name())
            }
            Self::SaveFiles => text!(SaveAppFiles, "Save the app's files"),
            Self::SaveRecord { .. } => text!(RecordApp, "Record the app's resources for recovery"),
            Self::RecordDeletion => text!(RecordAppDeletion, "Record the app's deletion"),
            Self::Rename { local_name } => {
                text!(RenameApp, "Change the hostname to {local_name}.local")
            }
            Self::RequestRestart { .. } => {
                text!(RestartForNameServers, "Restart the app to use the machine's new DNS servers")
            }
            Self::Decide(journal) => activity(journal)
                .map_or(text!(EndUpdate, "Finish the update"), |it| text!(BeginActivity, "Begin {it}")),
            Self::StartTrial(copy) => {
                text!(StartTrial, "Create the temporary copy {name}", name = copy.name())
            }
            Self::StopTrialCopy { name } => text!(StopTrialCopy, "Stop the temporary copy {name}"),
            Self::FillTrialCopy => text!(FillTrialCopy, "Copy the data for the trial"),
            Self::RecordHook(_) => text!(RecordHook, "Record the hook's result"),
            Self::RecordSchedules(_) => text!(RecordSchedules, "Record the app's schedules"),
            Self::RecordRun { schedule, .. } => {
                text!(RecordScheduleRun, "Record the result of schedule {schedule}")
            }
            Self::RequestScheduledRestart { schedule, .. } => {
                text!(RestartForSchedule, "Restart the app for schedule {schedule}")
            }
            Self::RecordRepair(_) => text!(RecordRepair, "Record whether the app's data needs a repair"),
            Self::CheckSpace { .. } => text!(CheckUpdateSpace, "Check disk space for the update"),
            Self::CompareBaseSystems(_) => {
                text!(CompareBaseSystems, "Compare the base systems of the PostgreSQL images")
            }
            Self::Apply(children) | Self::Stop(children, _) => {
                text!(ApplyObjects, "Apply {objects}", objects = names(children))
            }
            Self::Delete { kind, name, .. } => text!(DeleteObject, "Delete {kind} {name}"),
            Self::RemoveFiles => text!(DeleteAppFiles, "Delete the app's files"),
            Self::Move(work) => crate::storage::moves::describe(work).0,
            Self::Defer(waiting) => waiting.clone(),
            Self::ChangeData(effects) => {
                text!(AppDataAffected, "The change affects the app's data: {effects}")
            }
            Self::Refuse(cause) => {
                text!(
                    AppChangeRefused,
                    "The change will be refused, and the current version keeps running: {cause}"
                )
            }
        }
    }

    fn is_slow(&self) -> bool {
        matches!(
            self,
            Self::CheckSpace { .. } | Self::FillTrialCopy | Self::CompareBaseSystems(_) | Self::Move(_)
        )
    }

    fn timeout(&self) -> Duration {
        match self {
            Self::CheckSpace { .. } | Self::FillTrialCopy => MEASURE_TIMEOUT,
            Self::Move(_) => crate::storage::moves::TIMEOUT,
            _ => DEFAULT_STEP_TIMEOUT,
        }
    }

    fn writes(&self) -> &[Object] {
        match self {
            Self::Apply(children) | Self::Stop(children, _) => children,
            _ => &[],
        }
    }

    fn event(&self) -> (&'static str, Text) {
        match self {
            Self::UseKeptData { .. } => {
                ("DataReattached", text!(KeptDataUsed, "Reattached the deleted app's data"))
            }
            Self::SaveFiles => ("FilesSaved", text!(AppFilesSaved, "Saved the app's files")),
            Self::SaveRecord { .. } => {
                ("Recorded", text!(AppRecorded, "Recorded the app's resources for recovery"))
            }
            Self::RecordDeletion => {
                ("DeletionRecorded", text!(AppDeletionRecorded, "Recorded the app's deletion"))
            }
            Self::Rename { local_name } => (
                "Renamed",
                text!(
                    AppRenamed,
                    "Changed the hostname to {local_name}.local because another device is using the original hostname"
                ),
            ),
            Self::RequestRestart { name_servers } => (
                "NameServersChanged",
                text!(
                    RestartedForNameServers,
                    "Restarting because the machine's DNS servers changed ({name_servers})"
                ),
            ),
            Self::Decide(journal) => (
                "Updating",
                activity(journal).map_or(text!(UpdateEnded, "Finished the update"), |it| {
                    text!(ActivityBegan, "Began {it}")
                }),
            ),
            Self::RecordHook(journal) => {
                match journal.last_hook.as_ref().and_then(super::hooks::describe_failure) {
                    Some(failure) => ("HookFailed", failure),
                    None => ("HookEnded", text!(HookEnded, "Recorded the hook's result")),
                }
            }
            Self::StartTrial(copy) => {
                ("Updating", text!(TrialStarted, "Created the temporary copy {name}", name = copy.name()))
            }
            Self::StopTrialCopy { name } => {
                ("Updating", text!(TrialCopyStopped, "Stopped the temporary copy {name}"))
            }
            Self::FillTrialCopy => {
                ("Updating", text!(TrialCopyFilled, "Finished copying the data for the trial"))
            }
            Self::RecordSchedules(_) => {
                ("Recorded", text!(SchedulesRecorded, "Recorded the app's schedules"))
            }
            Self::RecordRun { journal, schedule, .. } => super::schedules::describe_run(journal, schedule),
            Self::RequestScheduledRestart { schedule, .. } => {
                ("Restarting", text!(RestartedForSchedule, "Restarting for schedule {schedule}"))
            }
            Self::RecordRepair(journal) => super::repair::event(journal),
            Self::CheckSpace { .. } => {
                ("Updating", text!(UpdateSpaceChecked, "Checked disk space for the update"))
            }
            Self::CompareBaseSystems(_) => {
                ("Updating", text!(BaseSystemsCompared, "Compared the base systems of the PostgreSQL images"))
            }
            Self::Apply(children) => {
                ("Applied", text!(ObjectsApplied, "Applied {objects}", objects = names(children)))
            }
            Self::Stop(_, cause) => cause.event(),
            Self::Delete { kind, name, .. } => ("Deleted", text!(ObjectDeleted, "Deleted {kind} {name}")),
            Self::RenameChild { from, child } => {
                let (kind, name) = (&child.kind, child.name());
                ("Renamed", text!(ChildRenamed, "Renamed {kind} {from} to {name}"))
            }
            Self::RemoveFiles => ("FilesDeleted", text!(AppFilesDeleted, "Deleted the app's files")),
            Self::Move(work) => {
                let (_, reason, message) = crate::storage::moves::describe(work);
                (reason, message)
            }
            Self::Refuse(_) => ("Refused", self.description()),
            Self::ChangeData(_) | Self::Defer(_) => ("Applied", self.description()),
        }
    }
}
