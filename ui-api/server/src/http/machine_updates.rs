//! The updates of Hearth itself and of the system, for admins. Every response is the present state.

use axum::Json;
use axum::body::Bytes;
use hearth_api::machine::{MachineUpdates, ReleaseRequest};
use hearth_backends::BackendError;
use hearth_kinds::machine::updates::UpdateReport;
use hearth_wire::ApiError;

use super::machine::backends;
use super::state::{Authorized, ServerAccess};
use crate::backups::api_error;
use crate::machine_updates::{find_work, record_event};

type Reply = Result<Json<MachineUpdates>, ApiError>;

fn reply(access: &ServerAccess, report: Result<UpdateReport, BackendError>) -> Reply {
    Ok(Json(MachineUpdates { report: report.map_err(api_error)?, waits_for: find_work(access.store()) }))
}

/// `GET /hearth/v1/machine/updates`
pub(super) async fn show(Authorized(access): Authorized) -> Reply {
    reply(&access, backends(&access)?.releases.inspect().await)
}

/// `POST /hearth/v1/machine/updates/check`
pub(super) async fn check(Authorized(access): Authorized) -> Reply {
    reply(&access, backends(&access)?.releases.check().await)
}

/// `POST /hearth/v1/machine/updates/hearth`
pub(super) async fn install(Authorized(access): Authorized, body: Bytes) -> Reply {
    let Json(ReleaseRequest { version }) =
        Json::from_bytes(&body).map_err(|error| ApiError::bad_request(error.body_text()))?;
    backends(&access)?.releases.download(&version, false).await.map_err(api_error)?;
    announce(access, &format!("Hearth {version}")).await
}

/// `POST /hearth/v1/machine/updates/security`
pub(super) async fn install_security_updates(Authorized(access): Authorized) -> Reply {
    if let Some(object) = find_work(access.store()) {
        let message = format!("{object} is at work; install the updates when it has finished");
        return Err(api_error(BackendError::Conflict(message)));
    }
    backends(&access)?.releases.install_security_updates(false).await.map_err(api_error)?;
    announce(access, "security updates").await
}

async fn announce(access: ServerAccess, subject: &str) -> Reply {
    let message = format!("{} asked the machine to install {subject}", access.caller().audit_name());
    record_event(access.store(), "api", "UpdateRequested", message).await;
    let report = backends(&access)?.releases.inspect().await;
    access.state().machine.iter().for_each(|machine| machine.update_request.notify_one());
    reply(&access, report)
}
