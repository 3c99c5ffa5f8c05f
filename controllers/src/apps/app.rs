//! The App controller installs, runs, updates and removes an app that a Docker Compose file describes.
//!
//! It turns the compose file into child objects, which other controllers then apply to Docker, the disk and the reverse
//! proxy. A package is a compose file with metadata. The instance folder is the app's own directory on disk. A Route is
//! a reverse proxy entry, an MdnsName a `.local` hostname, an Exposure makes the app public, and a Revision records one
//! version of the app.
//!
//! - **Reads** the compose file or package, the app's files in its instance folder, and its child objects.
//! - **Owns** the app's Images, Network, Volumes, Databases, Containers, Route, MdnsName, Exposure, Revisions and Snapshots, and the
//!   files in the instance folder. It calls Docker only to save the logs of a failed update or a scheduled command.
//! - **Triggered by** changes of the App, its children, its Disk and the MailServer, and by a backup or a restore that needs it stopped (`hold`).
//! - **Updates** in a transaction that puts back the old version and its data if the new one fails (`update`). It
//!   deletes data only if the App itself is deleted with `dataPolicy: Delete`.
//! - **Never** starts a new app empty while a deleted app of the same name has left data, unless a user decides so (`kept_data`).
//! - **Never** starts an app on half-restored files (`awaited_files`), or on restored data that needs a `repair`.
//! - **On an invalid compose file** the status shows `InvalidSpec` with every problem, and the app keeps
//!   running its last valid version. Otherwise the status shows the worst problem of the children.

use std::sync::Arc;

use async_trait::async_trait;
use futures::stream::BoxStream;
use hearth_backends::{Backends, Containers, Images, InstanceFiles, Moves, Snapshots, Volumes};
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusEvent, StatusReport, StepContext,
    StepError, Trigger, Unavailable, Watch, Watches,
};
use hearth_engine::{Key, Object, Store};
use hearth_kinds::registry::app_parts;
use hearth_kinds::{
    App, AppStatus, Backup, Disk, Domain, Image, ImageStatus, Machine, Network, NetworkStatus, Restore,
};
use hearth_meta::labels;

use crate::support::machines::Machines;
use crate::support::silence::Silence;
use update::observe::NotesByApp;

mod admission;
pub(crate) mod hold;
pub(crate) mod hooks;
pub(crate) mod awaited_files;
mod repair;
pub(crate) mod tasks;
mod schedules;
mod one_off;
pub(crate) mod freeze;
pub(crate) mod moving;
pub(crate) mod isolation;
mod address;
mod exposure;
mod availability;
mod available;
mod callers;
mod lan;
mod lint;
mod local_name;
mod mail;
mod settings;
mod own_proxy;
mod children;
pub(crate) mod data_folders;
pub(crate) mod databases;
mod networks;
mod pages;
mod observe;
mod record;
mod saved_spec;
mod render;
mod replicas;
mod service;
mod time_zone;
mod grants;
mod optional_devices;
mod firewall;
mod image_pins;
mod image_volumes;
mod data_changes;
mod step;
mod plan;
mod stop;
mod requests;
mod stop_events;
mod restriction;
mod kept_data;
pub(crate) mod unlisted_files;
mod restart;
pub(crate) mod storage;
mod update;
mod renames;
mod teardown;
mod act;
mod progress;
mod status;

pub(crate) use act::with_declared_fields;
pub use admission::{compose_variables, compose_warnings, validate_inline_compose};
pub use available::{Finding, Findings};
pub use callers::trigger_remote_callers;
pub(crate) use children::matches_declared;
pub use data_changes::{check_kept_passwords, package_step_id};
pub use databases::database_directory;
pub use grants::has_revoked;
pub use kept_data::snapshots::remove_snapshots;
pub use kept_data::{DataOwner, EARLIER_APPS, KeptApp, find_data_owner, has_kept_data, list_earlier_apps};
pub use lint::lint;
pub use observe::AppObservation;
pub use one_off::OneOff;
pub(crate) use record::{Origin, owner};
pub use record::{RECORD, Record};
pub use renames::{check_rename, rename};
pub(crate) use requests::{awaits_hold, has_unheld_route, wait_for_proxy};
pub use schedules::request_run;
pub use settings::AppSettings;
pub use step::AppStep;
pub(crate) use stop::{MAINTENANCE_GRACE, describe_kill};
pub(crate) use update::journal::Journal;
pub(crate) use update::restored;
pub use update::{
    AppOutline, failed_update_log, kept_compose_files, outline, schedule_log, snapshot_for_rollback,
};

/// How many apps are installed or updated at once, so that a slow disk is not overloaded.
pub const INSTALL_SLOTS: usize = 3;

pub struct AppController {
    store: Store,
    files: Arc<dyn InstanceFiles>,
    /// The main machine's file backend, because the directories that `spec.package` names are on that machine.
    packages: Arc<dyn InstanceFiles>,
    snapshots: Arc<dyn Snapshots>,
    moves: Arc<dyn Moves>,
    volumes: Arc<dyn Volumes>,
    containers: Arc<dyn Containers>,
    images: Arc<dyn Images>,
    /// A new app searches every machine for data that a deleted app left.
    machines: Arc<dyn Machines>,
    settings: AppSettings,
    /// The results of the search for newer app versions.
    findings: Findings,
    /// What the controller remembers in memory about each update in progress.
    notes: NotesByApp,
}

impl AppController {
    pub fn new(store: Store, backends: &Backends) -> Self {
        Self {
            store,
            files: backends.instance_files.clone(),
            packages: backends.instance_files.clone(),
            snapshots: backends.snapshots.clone(),
            moves: backends.moves.clone(),
            volumes: backends.volumes.clone(),
            containers: backends.containers.clone(),
            images: backends.images.clone(),
            machines: Arc::new(backends.clone()),
            findings: Findings::default(),
            notes: NotesByApp::default(),
            settings: AppSettings::default(),
        }
    }

    #[must_use]
    pub fn with_settings(self, settings: AppSettings) -> Self {
        Self { settings, ..self }
    }

    #[must_use]
    pub fn with_packages(self, packages: Arc<dyn InstanceFiles>) -> Self {
        Self { packages, ..self }
    }

    #[must_use]
    pub fn with_machines(self, machines: Arc<dyn Machines>) -> Self {
        Self { machines, ..self }
    }

    #[must_use]
    pub fn with_findings(self, findings: Findings) -> Self {
        Self { findings, ..self }
    }
}

#[async_trait]
impl Controller for AppController {
    type Kind = App;
    type Subject = Desired<App>;
    type Observed = AppObservation;
    type Step = AppStep;

    const NAME: &'static str = "app";

    fn watches(&self) -> Watches {
        let related = app_parts()
            .map(|(kind, _)| Watch::new(kind.name(), apps_of_child).if_changed(is_relevant_change));
        let granted = Watch::of::<App>(apps_that_may_call).if_changed(lan::has_new_address);
        let holds = [Watch::of::<Backup>(hold::apps_of_run), Watch::of::<Restore>(hold::apps_of_run)];
        let holds = holds.map(|watch| watch.if_changed(crate::hold::has_changed));
        let imports =
            Watch::of::<hearth_kinds::Import>(hold::app_of_import).if_changed(crate::hold::has_changed);
        let moves = Watch::of::<hearth_kinds::Move>(moving::app_of_move).if_changed(moving::has_changed);
        let disks = Watch::of::<Disk>(storage::apps_of_disk);
        let domain = Watch::of::<Domain>(crate::support::triggers::all_keys::<App>)
            .if_changed(crate::network::served_domain::has_new_names);
        let silent = Watch::of::<Machine>(apps_of_machine).if_changed(|old, new| {
            Silence::has_changed(old, new) || old.status_differs::<Machine, _>(new, |it| &it.address)
        });
        let restarted =
            Watch::of::<App>(|app, _| vec![app.key()]).if_changed(restart::has_new_acknowledgment);
        Watches {
            owned: Vec::new(),
            related: related
                .chain([granted, silent, moves, imports, disks, domain, restarted])
                .chain(holds)
                .chain(awaited_files::watches())
                .chain([own_proxy::watch(), data_changes::watch(), update::trial::watch()])
                .chain(mail::watches())
                .collect(),
        }
    }

    fn backend_events(&self) -> Option<BoxStream<'static, Trigger>> {
        Some(self.findings.triggers())
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        // An app consists of its children only; their controllers list what exists in Docker.
        Ok(Vec::new())
    }

    async fn observe(&self, desired: &Desired<App>) -> Result<AppObservation, Unavailable> {
        let mut observed =
            self.observe_app(desired).await.inspect_err(|_| self.notes.forget(desired.uid()))?;
        observed.kept_data = self.find_kept_data(desired, &observed).await?;
        Ok(observed)
    }

    fn desired_hash(&self, desired: &Desired<App>, observed: &AppObservation) -> Option<String> {
        Some(plan::desired_hash(desired, observed))
    }

    fn diff(&self, desired: &Desired<App>, observed: &AppObservation) -> Comparison {
        plan::compare(desired, observed)
    }

    fn plan(&self, desired: &Desired<App>, observed: &AppObservation) -> Plan<AppStep> {
        plan::plan(desired, observed)
    }

    fn preview(&self, desired: &Desired<App>, observed: &AppObservation) -> Vec<AppStep> {
        plan::preview(desired, observed)
    }

    fn restriction(&self, desired: &Desired<App>, observed: &AppObservation) -> Option<AppStep> {
        restriction::plan(desired, observed)
    }

    async fn act(&self, step: &AppStep, desired: &Desired<App>, cx: &StepContext) -> Result<(), StepError> {
        self.execute(step, desired, cx).await
    }

    fn status(
        &self,
        desired: &Desired<App>,
        observed: Result<&AppObservation, &Unavailable>,
        outcome: &Outcome<AppStep>,
    ) -> StatusReport<App> {
        let mut report = status::report(desired, observed, outcome);
        report.status.availability = Some(match observed {
            Ok(observed) => availability::decide(desired, observed, &report.status),
            Err(error) => availability::unknown(error),
        });
        report.status.node =
            desired.object.metadata.labels.as_ref().and_then(|all| all.get(labels::NODE)).cloned();
        self.findings.get(&desired.object).write_to_status(&mut report.status);
        report
    }

    fn status_events(&self, before: Option<&AppStatus>, after: &AppStatus) -> Vec<StatusEvent> {
        update::report::event(before, after).into_iter().chain(stop_events::find(before, after)).collect()
    }
}

/// Returns the Apps that a child names in its owner reference or its label. A user who replaced the child may have
/// removed either.
fn apps_of_child(child: &Object, store: &Store) -> Vec<Key> {
    let label = child.metadata.labels.as_ref().and_then(|labels| labels.get(labels::OWNER_UID));
    let uids = child.owners().chain(label.map(String::as_str));
    uids.filter_map(|uid| store.by_uid(uid)).map(|app| app.key()).collect()
}

fn apps_of_machine(machine: &Object, store: &Store) -> Vec<Key> {
    let is_own = store.joined_node() == Some(machine.name());
    if is_own { crate::support::triggers::all_keys::<App>(machine, store) } else { Vec::new() }
}

/// Returns the Apps that have permission to call `app`.
fn apps_that_may_call(app: &Object, store: &Store) -> Vec<Key> {
    store.keys_where::<App>(None, |caller| caller.spec.permissions.apps.iter().any(|name| name == app.name()))
}

/// Ignores two status fields that change often and that the App does not read: which containers are attached
/// to its network, and how many containers use its images.
fn is_relevant_change(old: &Object, new: &Object) -> bool {
    let has_new_status = if new.is::<Network>() {
        old.status_differs::<Network, _>(new, |it| NetworkStatus { attached: Vec::new(), ..it.clone() })
    } else if new.is::<Image>() {
        old.status_differs::<Image, _>(new, |it| ImageStatus { used_by: None, ..it.clone() })
    } else {
        return true;
    };
    has_new_status || !old.has_spec(new.spec()) || has_new_metadata(old, new)
}

fn has_new_metadata(old: &Object, new: &Object) -> bool {
    let (old, new) = (&old.metadata, &new.metadata);
    old.generation != new.generation
        || old.labels != new.labels
        || old.annotations != new.annotations
        || old.owner_references != new.owner_references
}

#[cfg(test)]
mod tests;
