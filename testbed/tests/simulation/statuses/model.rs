//! What users and faults have done so far. No status of Hearth ever changes the model.

use std::collections::{BTreeMap, BTreeSet};

use super::action::{Action, App, AppAction, Fault, Permission, Version};

#[derive(Default)]
pub(super) struct Model {
    apps: BTreeMap<App, AppModel>,
    pub(super) faults: BTreeSet<Fault>,
    pub(super) disk: DiskState,
    pub(super) permission: Permission,
    pub(super) is_folder_renamed: bool,
    pub(super) link_secret: String,
    pub(super) is_commit_invalid: bool,
    /// Whether something was wrong during the last backup, which may therefore have failed.
    pub(super) is_backup_disturbed: bool,
    /// Whether the previous action was [`Action::Settle`].
    pub(super) is_settled: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum DiskState {
    #[default]
    Mounted,
    Ejected,
    Removed,
}

#[derive(Clone, Default)]
pub(super) struct AppModel {
    /// The last version that a user has requested or pushed.
    pub(super) version: Option<Version>,
    /// The last value of `COLOR`, unless a rollback or a restore may have brought back an earlier one.
    pub(super) color: Option<u32>,
    pub(super) is_paused: bool,
    pub(super) is_removed: bool,
    /// The UID of the last installation, which names its data directory.
    pub(super) instance: String,
    /// The text that was last written to the app's data, if it must still be there.
    pub(super) mark: Option<String>,
    /// The version that ran during the last backup, if that is certain.
    pub(super) backed_up: Option<Version>,
    pub(super) has_failed_update: bool,
    /// Whether something was wrong during a restore, which may therefore have failed.
    pub(super) is_restore_disturbed: bool,
    pub(super) promise: Option<Promise>,
}

/// What a dry run has predicted. It is only kept if nothing disturbs the operation.
#[derive(Clone, Debug)]
pub(super) struct Promise {
    pub(super) action: AppAction,
    /// The version that runs afterwards.
    pub(super) version: Option<Version>,
    pub(super) data: Data,
    /// The name of the Restore that must succeed.
    pub(super) restore: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Data {
    Kept,
    Replaced,
    Deleted,
}

impl Model {
    pub(super) fn app(&mut self, app: App) -> &mut AppModel {
        self.apps.entry(app).or_default()
    }

    pub(super) fn begin(&mut self, action: Action) {
        if !matches!(action, Action::Settle | Action::Run(_)) {
            self.apps.values_mut().for_each(|app| app.promise = None);
        }
        if let Action::App(app, _) = action {
            self.app(app).has_failed_update = false;
        }
    }

    pub(super) fn has(&self, fault: Fault) -> bool {
        self.faults.contains(&fault)
    }

    /// Whether nothing can delay or break an operation that starts now.
    pub(super) fn is_calm(&self) -> bool {
        let is_harmless =
            |fault: &Fault| matches!(fault, Fault::ChannelDown | Fault::GitDown | Fault::SambaStopped);
        self.is_settled
            && self.faults.iter().all(is_harmless)
            && self.disk == DiskState::Mounted
            && self.apps.values().all(|app| !app.is_paused)
    }
}
