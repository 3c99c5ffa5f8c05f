//! Keeps a reinstalled app from starting empty when a deleted app of the same name has left its data behind ("kept
//! data"). The check is in the App controller so that it covers every way of creating an App.
//!
//! Data belongs to the UID of its App, so a new App reuses kept data by taking over the deleted app's UID. Each deleted
//! app's data is one "copy". Reuse is automatic if there is one copy and the app is defined as before. Otherwise the
//! app waits until an annotation names the copy to use, or the copies to ignore. Both annotations contain UIDs, so that
//! a decision left in a manifest does not apply to an app that is deleted later.

use hearth_charts::yaml;
use hearth_engine::controller::{Desired, Plan, StepError, Wait};
use hearth_engine::{Key, Object, WriteError, WriteOptions};
use hearth_kinds::app::KeptData;
use hearth_kinds::{App, AppSpec};
use hearth_meta::labels::{FORMER_NAME, IGNORE_KEPT_DATA, IMPORTED_BY, USE_KEPT_DATA};
use hearth_meta::node::node_of;
use hearth_meta::{ObjectMeta, Reason, Text, text};

use super::act::write_failed;
use super::{AppController, AppStep, Record};
use crate::support::errors::step_error;
use crate::support::triggers::wait_for_machine;

mod kept_app;
mod search;
pub(super) mod snapshots;

pub use kept_app::KeptApp;
pub use search::{DataOwner, EARLIER_APPS, find_data_owner, has_kept_data, list_earlier_apps};

/// The data of deleted apps that a new app has neither used nor ignored, newest first.
#[derive(Debug, Default)]
pub(super) struct KeptCopies(Vec<KeptCopy>);

#[derive(Debug)]
struct KeptCopy {
    /// The UID of the deleted App.
    id: String,
    /// The machine that has the data.
    node: String,
    /// The file that describes the deleted app; `None` while its machine is unreachable.
    record: Option<Record>,
    /// Whether the new app can run on its machine.
    is_usable: bool,
    /// Whether the data is known to be this user's: this server deleted the app, and its namespace has had the same
    /// owner since.
    is_verified: bool,
    /// Why the new app would be locked out of its databases.
    lockout: Option<Text>,
}

impl KeptCopies {
    pub(super) fn report(&self) -> Vec<KeptData> {
        let describe = |copy: &KeptCopy| KeptData {
            id: copy.id.clone(),
            node: copy.node.clone(),
            installed_at: copy.record.as_ref().and_then(|it| it.app.metadata.creation_timestamp.clone()),
            usable: copy.is_usable,
        };
        self.0.iter().map(describe).collect()
    }

    /// The copy that the app continues with, by a decision or automatically.
    fn choose(&self, app: &App) -> Option<&KeptCopy> {
        let requested = annotation(&app.metadata, USE_KEPT_DATA);
        if let Some(copy) = self.0.iter().find(|copy| Some(copy.id.as_str()) == requested) {
            return copy.is_usable.then_some(copy);
        }
        if annotation(&app.metadata, IMPORTED_BY).is_some() {
            // An imported app is about to get its data from the import.
            return None;
        }
        // A user has already decided against the copies that a later app ignored.
        let records = || self.0.iter().filter_map(|copy| copy.record.as_ref());
        let is_replaced =
            |copy: &KeptCopy| records().any(|it| ignored_ids(&it.app.metadata).any(|id| id == copy.id));
        let current = Vec::from_iter(self.0.iter().filter(|copy| !is_replaced(copy)));
        let [copy] = current[..] else { return None };
        let kept = copy.record.as_ref()?.app.spec_of::<App>()?;
        (copy.is_usable && copy.is_verified && is_same_app(kept, &app.spec)).then_some(copy)
    }
}

fn annotation<'a>(metadata: &'a ObjectMeta, name: &str) -> Option<&'a str> {
    metadata.annotations.as_ref()?.get(name).map(String::as_str)
}

fn ignored_ids(metadata: &ObjectMeta) -> impl Iterator<Item = &str> {
    annotation(metadata, IGNORE_KEPT_DATA).into_iter().flat_map(|ids| ids.split(',')).map(str::trim)
}

/// Whether the data fits the new spec: the same program with the same passwords, on the same disk, and not opened to
/// everyone.
fn is_same_app(kept: &AppSpec, new: &AppSpec) -> bool {
    let has_same_secrets =
        kept.values.iter().filter(|value| value.value_from.is_some()).all(|it| new.values.contains(it));
    let needs_sign_in = |spec: &AppSpec| spec.access.as_ref().map(|access| access.needs_sign_in());
    // The install plan also ignores comments and formatting when it promises to reuse the data.
    let compose = |spec: &AppSpec| spec.compose.as_deref().map(yaml::normalize);
    (compose(kept), &kept.package, &kept.databases) == (compose(new), &new.package, &new.databases)
        && kept.files == new.files
        && has_same_secrets
        && kept.data.iter().filter(|data| data.folder.is_some()).all(|data| new.data.contains(data))
        && (new.storage.is_none() || new.storage == kept.storage)
        && (needs_sign_in(kept), needs_sign_in(new)) != (Some(true), Some(false))
}

/// Reuses kept data, or waits for a decision about it. Returns `None` if there is no kept data.
pub(super) fn plan(desired: &Desired<App>, copies: &KeptCopies) -> Option<Plan<AppStep>> {
    let newest = copies.0.first()?;
    if let Some(copy) = copies.choose(&desired.object) {
        return Some(match &copy.lockout {
            Some(cause) => Plan::blocked(Reason::InvalidSpec, cause.clone()),
            None => Plan::steps(vec![AppStep::UseKeptData { id: copy.id.clone() }]),
        });
    }
    Some(Plan::wait(wait(desired, copies.0.iter().find(|copy| !copy.is_usable).unwrap_or(newest))))
}

/// The data may be deleted, or its machine may return, so the search is repeated.
fn wait(desired: &Desired<App>, copy: &KeptCopy) -> Wait {
    let (name, node) = (copy.record.as_ref().map_or(desired.name(), |record| record.app.name()), &copy.node);
    let message = match (&copy.record, copy.is_usable) {
        (None, _) => text!(
            KeptDataUnreachable,
            "A deleted app named {name} left data on machine {node}, which is unreachable; reconnect that machine, or \
             start fresh"
        ),
        (Some(_), false) => text!(
            KeptDataOnOtherMachine,
            "A deleted app named {name} left data on machine {node}; set spec.node to {node} to use that data, or start fresh"
        ),
        (Some(_), true) => text!(
            KeptDataAwaitsDecision,
            "A deleted app named {name} left data behind; choose whether to use that data or start fresh"
        ),
    };
    wait_for_machine(Reason::KeptDataFound, message, desired.now)
}

impl AppController {
    /// Gives the App the deleted app's UID. The Volumes' UIDs are reserved first, so a crash in between only repeats
    /// the step.
    pub(super) async fn use_kept_data(&self, desired: &Desired<App>, id: &str) -> Result<(), StepError> {
        let copies = self
            .search_machines(desired)
            .await
            .map_err(|it| StepError::new(Reason::BackendUnavailable, it.0))?;
        let Some(KeptCopy { node, .. }) = copies.0.into_iter().find(|it| it.id == id && it.record.is_some())
        else {
            return Ok(());
        };
        let backends = self.machines.backends(&node).map_err(step_error)?;
        let Some(removed) = KeptApp::load(&backends, &node, id).await.map_err(step_error)? else {
            return Ok(());
        };
        removed.attach_as(&self.store, desired.name()).await.map_err(write_failed)?;
        removed.allow_declared_version(&self.store).await.map_err(step_error)?;

        let kept = removed.record.restrict_users(&self.store, &removed.record.app).await;
        let kept = kept.map_err(write_failed)?.spec_of::<App>().cloned();
        let other_node = (node != node_of(&desired.object.metadata)).then_some(node);
        let (generation, old_name) =
            (desired.object.metadata.generation, removed.record.app.name().to_owned());
        let continue_with_data = move |stored: &Object| {
            if stored.metadata.generation != generation {
                return Err(WriteError::NotFound(stored.key()));
            }
            let mut app = stored
                .with_spec::<App>(|spec| {
                    // Settings that the new spec omits must neither open the app nor move its data.
                    spec.access = spec.access.take().or_else(|| kept.as_ref()?.access.clone());
                    spec.storage = spec.storage.take().or_else(|| kept.as_ref()?.storage.clone());
                    if spec.extra_volumes.is_empty() {
                        spec.extra_volumes.extend(kept.iter().flat_map(|it| it.extra_volumes.clone()));
                    }
                    spec.node = other_node.clone().or(spec.node.take());
                })
                .map_err(|error| WriteError::Conflict(Text::detail(error)))?;
            app.metadata.annotations.iter_mut().for_each(|all| drop(all.remove(USE_KEPT_DATA)));
            if old_name != app.name() {
                app.metadata.annotations.get_or_insert_default().insert(FORMER_NAME.into(), old_name.clone());
            }
            Ok(app)
        };
        let (key, options) =
            (Key::of::<App>(desired.namespace(), desired.name()), WriteOptions::controller("app"));
        match self.store.replace_uid(&key, (desired.uid(), id), &options, continue_with_data).await {
            // The App was changed or deleted since the plan.
            Ok(_) | Err(WriteError::NotFound(_)) => Ok(()),
            Err(error) => Err(write_failed(error)),
        }
    }
}
