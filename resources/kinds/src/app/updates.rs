//! Defines an App's update settings, and the status of its available and running updates.

use std::collections::BTreeMap;

use hearth_meta::text::field;
use hearth_meta::{Problem, SignedDuration, Text, Time, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{TrialStatus, UpdateCandidate};
use crate::revision::RevisionImage;

/// When new versions are installed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Updates {
    /// Whether updates are manual or automatic.
    #[serde(default)]
    pub policy: UpdatePolicy,
    /// When automatic updates can start. Defaults to between 03:00 and 05:00.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub window: Option<UpdateWindow>,
    /// How many days an automatic update waits after Hearth first found the version or build. Defaults to 3. With 0, it
    /// is installed in the next update window. Manual updates never wait.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 90))]
    pub minimum_age_days: Option<u32>,
    /// Whether an automatic update first runs on an isolated copy of the app's data, so that a broken version causes no
    /// downtime. Defaults to true.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub try_on_copy: Option<bool>,
}

impl Updates {
    /// This gives a publisher time to withdraw a broken release, even over a weekend.
    pub const DEFAULT_MINIMUM_AGE_DAYS: u32 = 3;

    pub fn tries_on_copy(&self) -> bool {
        self.try_on_copy.unwrap_or(true)
    }

    /// Returns how long an automatic update waits after its version was first found.
    pub fn minimum_age(&self) -> SignedDuration {
        let days = self.minimum_age_days.unwrap_or(Self::DEFAULT_MINIMUM_AGE_DAYS);
        SignedDuration::from_hours(24 * i64::from(days))
    }
}

/// Whether updates are manual or automatic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum UpdatePolicy {
    /// New versions are shown, and a user installs them.
    #[default]
    Manual,
    /// New versions are installed during the update window, unless they require more permissions.
    Auto,
}

/// A daily period in the machine's local time. It may span midnight.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct UpdateWindow {
    /// Start of the period, such as `03:00`.
    pub start: String,
    /// End of the period, such as `05:00`.
    pub end: String,
}

impl Default for UpdateWindow {
    fn default() -> Self {
        Self { start: "03:00".to_owned(), end: "05:00".to_owned() }
    }
}

impl UpdateWindow {
    /// Returns the start and the end in minutes after midnight, or `None` if either is invalid.
    pub fn minutes(&self) -> Option<(u32, u32)> {
        parse_time_of_day(&self.start).zip(parse_time_of_day(&self.end))
    }

    pub(crate) fn check(&self) -> Vec<Problem> {
        let problem = |field, message| vec![Problem::new(format!("spec.updates.window.{field}"), message)];
        match (parse_time_of_day(&self.start), parse_time_of_day(&self.end)) {
            (None, _) => problem("start", "must be a time of day such as \"03:00\""),
            (_, None) => problem("end", "must be a time of day such as \"05:00\""),
            (start, end) if start == end => problem("end", "must differ from the start"),
            _ => Vec::new(),
        }
    }
}

pub(crate) fn parse_time_of_day(text: &str) -> Option<u32> {
    let (hours, minutes) = text.split_once(':').filter(|(_, minutes)| minutes.len() == 2)?;
    let (hours, minutes) = (hours.parse::<u32>().ok()?, minutes.parse::<u32>().ok()?);
    (hours < 24 && minutes < 60).then(|| hours * 60 + minutes)
}

/// A Secret of type `kubernetes.io/dockerconfigjson` in the App's namespace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ImagePullSecret {
    /// Name of the Secret.
    #[schemars(length(min = 1))]
    pub name: String,
}

/// A version that is newer than the running one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct AvailableUpdate {
    /// Version of the package in the catalog.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// Image tag of that version, if the package tracks its image's tags.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tag: Option<String>,
    /// Release notes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notes: Option<String>,
    /// Tags that point to a newer image, with the new digests.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub images: Vec<RevisionImage>,
    /// Permissions that the app does not have yet, each described in one sentence.
    #[serde(flatten, with = "field::new_permissions", default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub new_permissions: Vec<Text>,
    /// Why the update is not installed automatically.
    #[serde(flatten, with = "field::message", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub message: Option<Text>,
    /// Whether the package requires a user to confirm this update. Until then, no new images are installed automatically
    /// either. The update plan gives the reason.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_confirmation: bool,
    /// Since when an update has been waiting to be installed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub since: Option<Time>,
    /// When the next automatic update is expected to start. It installs the latest version that has reached the minimum
    /// age by then, which may be older than this one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub install_at: Option<Time>,
    /// Whether the next automatic update is waiting for `spec.updates.minimumAgeDays`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub awaits_minimum_age: bool,
}

/// Result of the last update check.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct UpdateCheck {
    /// The last handled value of the `hearth.dev/check-requested-at` annotation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub requested_at: Option<String>,
    /// Why the update check failed.
    #[serde(flatten, with = "field::error", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub error: Option<Text>,
    /// The newer package versions and image builds, oldest first. At most eight are kept for the package and for each
    /// service.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub candidates: Vec<UpdateCandidate>,
}

/// A version that the spec declares, but that is on hold because it failed, was refused or was rolled back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct HeldVersion {
    /// The declared package version or image. It equals `running` if only other settings are on hold.
    pub declared: String,
    /// The package version or image that runs instead.
    pub running: String,
    /// The Snapshot whose rollback leads to the declared version, if the app was updated from that version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rollback_to: Option<String>,
    /// The image that each service runs instead of its declared image.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub running_images: BTreeMap<String, String>,
    /// The fields of the spec and the compose file that take effect only with the declared version, because they were
    /// changed together with it or don't fit the running version. Lists at most 50.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub waiting_changes: Vec<String>,
}

impl HeldVersion {
    /// Names the changes that wait, except for those that already waited in `before`.
    pub fn describe_waiting(&self, before: Option<&Self>) -> Option<Text> {
        let is_new = |field: &&String| before.is_none_or(|before| !before.waiting_changes.contains(field));
        let fields =
            Vec::from_iter(self.waiting_changes.iter().filter(is_new).map(String::as_str)).join(", ");
        (!fields.is_empty()).then(|| {
            text!(
                ChangesAwaitHeldVersion,
                "These changes wait until the version on hold is installed: {fields}"
            )
        })
    }
}

/// An update or a rollback.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct UpdateStatus {
    /// Current phase or final result.
    pub phase: UpdatePhase,
    /// What triggered the update.
    pub trigger: UpdateTrigger,
    /// The previous Revision.
    pub from_revision: String,
    /// The target Revision; absent until its images are pulled.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to_revision: Option<String>,
    /// The previous package version or image tag.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from_version: Option<String>,
    /// The target package version or image tag.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to_version: Option<String>,
    /// Time at which it started.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub started_at: Time,
    /// In the phase `Starting`, the time at which Hearth gives up and rolls back if the app is not ready. A crash can end
    /// the update earlier, and the time moves when one of several services becomes ready.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub deadline: Option<Time>,
    /// Time at which it ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub finished_at: Option<Time>,
    /// How long the app was unavailable, in seconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub downtime_seconds: Option<i64>,
    /// The Snapshot with the data of `fromRevision`; absent if the app has no `State` data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub snapshot: Option<String>,
    /// Time until which that Snapshot is kept.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub undo_until: Option<Time>,
    /// Whether a failed or rolled-back version is held back until it changes or a retry is requested.
    #[serde(default)]
    pub held: bool,
    /// The images of that version; empty if they could not be pulled.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub held_images: Vec<RevisionImage>,
    /// Number of times the update to this version has failed.
    #[serde(default)]
    pub failures: i32,
    /// Why the update failed or was rejected.
    #[serde(flatten, with = "field::message", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub message: Option<Text>,
    /// The trial of the new version on a copy of the app's data; absent if the update has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trial: Option<TrialStatus>,
    /// Known risks of this update.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hazards: Vec<UpdateHazard>,
    /// The services whose logs were saved before a failed or canceled update was rolled back.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub saved_logs: Vec<String>,
    /// Problems that did not affect the result, such as a service that was killed because it did not stop in time.
    #[serde(flatten, with = "field::warnings", default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub warnings: Vec<Text>,
}

/// Phase of an update or a rollback.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum UpdatePhase {
    /// The new images are being pulled while the old version keeps running.
    Pulling,
    /// The new version is being tried on a copy of the data while the old version keeps running.
    Trying,
    /// Risks and free space are being checked while the old version keeps running.
    Checking,
    /// The old version is being stopped.
    Stopping,
    /// The old version's data is being copied.
    Snapshotting,
    /// A database is being migrated to its new version.
    Migrating,
    /// The new version is starting. Users cannot access it yet.
    Starting,
    /// An earlier version and its data are being restored.
    Restoring,
    /// The app runs `toRevision`.
    Succeeded,
    /// The new version failed. The app runs `fromRevision` with its previous data.
    RolledBack,
    /// The new version never ran, and the data was not changed. The app runs `fromRevision`.
    Aborted,
}

impl UpdatePhase {
    pub fn is_finished(self) -> bool {
        matches!(self, Self::Succeeded | Self::RolledBack | Self::Aborted)
    }
}

/// What triggered an update.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum UpdateTrigger {
    /// A user changed the App or requested a pull.
    Manual,
    /// The `Auto` update policy.
    Auto,
    /// A user requested a rollback.
    Rollback,
}

/// A known risk of an update.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct UpdateHazard {
    /// Name of the service.
    pub service: String,
    /// What would go wrong, and what to do.
    #[serde(flatten, with = "field::message")]
    #[schemars(!flatten, with = "Text")]
    pub message: Text,
    /// Whether Hearth can dump and restore the database if a user approves.
    #[serde(default)]
    pub can_migrate: bool,
}

/// The value of the annotation `hearth.dev/rollback`: `<target>[,keep-data][,discard-database][@<any text>]`. The
/// text after `@`, usually the time, makes a repeated request a new one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RollbackRequest {
    /// Name of a Revision, or of a Snapshot, which implies its Revision.
    pub target: String,
    /// Whether the earlier version runs on the current data, instead of the data that it left.
    pub keep_data: bool,
    /// Whether a shared database is replaced even if its present data cannot be saved.
    pub discard_database: bool,
}

const KEEP_DATA: &str = ",keep-data";
const DISCARD_DATABASE: &str = ",discard-database";

impl RollbackRequest {
    pub fn parse(annotation: &str) -> Self {
        let request = annotation.split_once('@').map_or(annotation, |(request, _)| request);
        let rest = request.strip_suffix(DISCARD_DATABASE);
        let target = rest.unwrap_or(request).strip_suffix(KEEP_DATA);
        Self {
            target: target.or(rest).unwrap_or(request).to_owned(),
            keep_data: target.is_some(),
            discard_database: rest.is_some(),
        }
    }

    pub fn annotation(&self, requested_at: &str) -> String {
        let keep_data = if self.keep_data { KEEP_DATA } else { "" };
        let discard_database = if self.discard_database { DISCARD_DATABASE } else { "" };
        format!("{}{keep_data}{discard_database}@{requested_at}", self.target)
    }
}
