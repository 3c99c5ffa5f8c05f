//! Endpoints that install, update and inspect apps.

use axum::Router;
use axum::extract::DefaultBodyLimit;
use hearth_api::endpoints::{apps, kubernetes};

use super::machine_engines;
use super::state::{ServerAccess, ServerAuthorizer};
use crate::apps::effects::Preview;
use crate::endpoint::Routes;

mod app_updates;
pub(super) mod approvals;
mod diff;
mod drift;
mod dry_run;
mod exec;
mod export;
pub(super) mod inside_app;
pub(super) mod install;
pub(super) mod logs;
mod oidc_clients;
mod originals;
mod packages;
mod rename;
mod saved_logs;
mod schedules;

pub(super) fn routes() -> Router<ServerAuthorizer> {
    Router::new()
        .endpoint::<apps::DryRunWrites, _>(dry_run::run)
        // A layer applies only to the routes before it.
        .layer(DefaultBodyLimit::max(dry_run::MAX_BODY_BYTES))
        .endpoint::<apps::PlanInstall, _>(install::preview)
        .endpoint::<apps::InstallApp, _>(install::create)
        .endpoint::<apps::ListOriginals, _>(originals::list)
        .endpoint::<apps::UpdateApp, _>(app_updates::update)
        .endpoint::<apps::RollBackApp, _>(app_updates::roll_back)
        .endpoint::<apps::ExportApp, _>(export::hold)
        .endpoint::<apps::ShowOidcClient, _>(oidc_clients::show)
        .endpoint::<apps::EnableOidcClient, _>(oidc_clients::enable)
        .endpoint::<apps::ReadContainerLog, _>(logs::stream)
        .endpoint::<apps::ShowHealthOutput, _>(logs::health)
        .endpoint::<apps::ReadFailedUpdateLog, _>(saved_logs::show_failed_update)
        .endpoint::<apps::ReadScheduleLog, _>(saved_logs::show_schedule)
        .endpoint::<apps::RenameApp, _>(rename::run)
        .endpoint::<apps::RunSchedule, _>(schedules::run)
        .endpoint::<apps::ApproveGrants, _>(approvals::create)
        .endpoint::<apps::PreviewChange, _>(diff::preview)
        .endpoint::<apps::ListDrift, _>(drift::list::list)
        .endpoint::<apps::ResolveClusterDrift, _>(drift::of_cluster_object)
        .endpoint::<apps::ResolveDrift, _>(drift::of_namespaced_object)
        .endpoint::<apps::ListPackageTranslations, _>(packages::list_translations)
        .endpoint::<apps::ShowPackagePicture, _>(packages::show_picture)
        .hand_written::<kubernetes::ListPackages, _>(packages::serve)
        .hand_written::<kubernetes::ShowPackage, _>(packages::serve)
        .hand_written::<kubernetes::ExecInPod, _>(exec::connect)
        .hand_written::<kubernetes::PostExecInPod, _>(exec::connect)
}

fn effect_preview(access: &ServerAccess) -> Preview<'_> {
    Preview {
        store: access.store(),
        find_engine: Box::new(|object| machine_engines::engine_of(access, object)),
        find_mirror: Box::new(|object| machine_engines::mirror_of(access, object)),
    }
}
