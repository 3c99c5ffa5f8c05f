//! Lists and unblocks the addresses that were blocked for guessing SMB passwords.

use std::net::IpAddr;

use axum::Json;
use axum::extract::Path;
use axum::http::StatusCode;
use hearth_api::List;
use hearth_api::shares::BlockedAddress;
use hearth_backends::Shares;
use hearth_meta::text;
use hearth_wire::ApiError;

use crate::backups::{api_error, not_found};
use crate::http::state::{Authorized, ServerAccess};
use crate::machine_updates::record_event;

fn find_shares(access: &ServerAccess) -> Result<&dyn Shares, ApiError> {
    access
        .state()
        .machine
        .as_ref()
        .map(|machine| &*machine.backends.shares)
        .ok_or_else(ApiError::path_not_found)
}

pub(super) async fn list(Authorized(access): Authorized) -> Result<Json<List<BlockedAddress>>, ApiError> {
    let blocks = find_shares(&access)?.list_blocks().await.map_err(api_error)?;
    let items = blocks.into_iter().map(|block| BlockedAddress {
        address: block.address.to_string(),
        users: block.accounts.into_iter().collect(),
        times: block.times,
        remaining_seconds: block.remaining_seconds,
    });
    Ok(Json(items.collect()))
}

pub(super) async fn unblock(
    Authorized(access): Authorized,
    Path(address): Path<String>,
) -> Result<StatusCode, ApiError> {
    let shares = find_shares(&access)?;
    let blocks = shares.list_blocks().await.map_err(api_error)?;
    let is_listed = |parsed: &IpAddr| blocks.iter().any(|block| block.address == *parsed);
    let Some(parsed) = address.parse::<IpAddr>().ok().filter(is_listed) else {
        return Err(not_found(text!(
            SmbAddressNotBlocked,
            "{address} is not a blocked IP address; `hearth smb blocked` lists them"
        )));
    };
    shares.unblock(parsed).await.map_err(api_error)?;
    let caller = access.caller().audit_name();
    let message = text!(SmbAddressUnblocked, "{caller} unblocked SMB connections from {address}");
    record_event(access.store(), "api", "SmbAddressUnblocked", message).await;
    Ok(StatusCode::NO_CONTENT)
}
