//! Endpoints for machines, their updates and their internet connection.

use axum::Router;
use hearth_api::endpoints::machines as api;

use super::state::ServerAuthorizer;
use crate::endpoint::Routes;

pub(super) mod joining;
mod line;
mod machine;
mod machine_list;
mod machine_updates;
pub(super) mod phones;

pub(super) fn routes() -> Router<ServerAuthorizer> {
    Router::new()
        .endpoint::<api::ListMachines, _>(machine_list::list)
        .endpoint::<api::CreateJoinToken, _>(joining::create_token)
        .endpoint::<api::ShowMachineSettings, _>(machine::show)
        .endpoint::<api::ShutDownMachine, _>(machine::shut_down)
        .endpoint::<api::ConfirmNetworkChange, _>(machine::confirm)
        .endpoint::<api::ShowMachineUpdates, _>(machine_updates::show)
        .endpoint::<api::CheckMachineUpdates, _>(machine_updates::check)
        .endpoint::<api::InstallRelease, _>(machine_updates::install)
        .endpoint::<api::InstallSecurityUpdates, _>(machine_updates::install_security_updates)
        .endpoint::<api::RunScheduledUpdates, _>(machine_updates::run_scheduled)
        .endpoint::<api::CheckInternetConnection, _>(line::show)
        .endpoint::<api::ShowRemoteOffer, _>(phones::show_offer)
}
