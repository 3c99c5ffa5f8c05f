//! What a caller may know about shares besides the objects that they can read.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An item of `GET /hearth/v1/share-connections`.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ShareConnection {
    pub namespace: String,
    pub share: String,
    pub user: String,
    /// The device's IP address or hostname.
    pub machine: String,
    pub since: String,
}

/// An item of `GET /hearth/v1/smb-blocks`: an IP address that was blocked in the last day after repeated wrong SMB passwords.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct BlockedAddress {
    pub address: String,
    /// Up to five usernames whose passwords were wrong.
    pub users: Vec<String>,
    /// How often the address was blocked.
    pub times: u32,
    /// Zero if the block has ended.
    pub remaining_seconds: u64,
}

/// An item of `GET /hearth/v1/shared-with-me`: a Share that lists the caller as a user. Its other users are
/// omitted.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SharedWithMe {
    pub namespace: String,
    pub name: String,
    pub description: Option<String>,
    pub right: ShareRight,
    pub time_machine: bool,
    pub address: Option<String>,
    /// The machine's IP address, for devices that cannot resolve `.local` hostnames.
    pub machine_address: Option<String>,
    pub is_available: bool,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum ShareRight {
    Read,
    Write,
}

/// `GET /hearth/v1/time-machine-size`: the limit that Hearth proposes for Time Machine backups in a Folder.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct TimeMachineProposal {
    /// A value for `spec.timeMachineSize` of a Share, such as `500G`.
    pub size: String,
    /// The free space of the Folder's disk.
    pub free_bytes: u64,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct TimeMachineQuery {
    /// Defaults to the household's namespace.
    pub namespace: Option<String>,
    /// A Folder, or a directory in one.
    pub folder: String,
}
