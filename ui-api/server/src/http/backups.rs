//! Endpoints for backups, restores and the recovery of the configuration database.

use axum::Router;
use hearth_api::endpoints::backups as api;

use super::state::ServerAuthorizer;
use crate::endpoint::Routes;

mod backup;
mod backup_spaces;
mod backup_targets;
mod git_keys;
mod machine_recovery;
mod orphans;
mod recover;
mod restore_checklist;
mod restore_space;

pub(super) fn routes() -> Router<ServerAuthorizer> {
    Router::new()
        .endpoint::<api::ShowSafety, _>(backup_targets::assess)
        .endpoint::<api::ShowPlaceSafety, _>(backup_targets::assess_place)
        .endpoint::<api::ListBackupDisks, _>(backup_targets::list_disks)
        .endpoint::<api::ListBackups, _>(backup_targets::list_backups)
        .endpoint::<api::ShowRestoreChoice, _>(backup_targets::show_choice)
        .endpoint::<api::ShowRestoreSpace, _>(restore_space::show)
        .endpoint::<api::ListBackupFiles, _>(backup_targets::list_files)
        .endpoint::<api::EnterBackupKey, _>(backup_targets::enter_key)
        .endpoint::<api::ShowBackupKey, _>(backup_targets::show_key)
        .endpoint::<api::ConfirmBackupKey, _>(backup_targets::confirm_key)
        .endpoint::<api::ShowGitKeys, _>(git_keys::show)
        .endpoint::<api::ExportGitKeys, _>(git_keys::export)
        .endpoint::<api::ImportGitKeys, _>(git_keys::import)
        .endpoint::<api::CreateBackupSpaceCode, _>(backup_spaces::create_code)
        .endpoint::<api::RecoverMachine, _>(machine_recovery::recover)
        .endpoint::<api::ShowRestoreChecklist, _>(restore_checklist::show)
        .endpoint::<api::DismissRestoreChecklist, _>(restore_checklist::dismiss)
        .endpoint::<api::EnableDevice, _>(restore_checklist::enable_device)
        .endpoint::<api::DownloadBackup, _>(backup::download)
        .endpoint::<api::ListStoreCopies, _>(backup::list_copies)
        .endpoint::<api::ShowRecoveryStatus, _>(recover::status)
        .endpoint::<api::AcceptStore, _>(recover::accept)
        .endpoint::<api::AdoptResources, _>(recover::adopt)
        .endpoint::<api::DeleteInstance, _>(recover::delete_instance)
        .endpoint::<api::DecideOrphans, _>(orphans::decide)
}
