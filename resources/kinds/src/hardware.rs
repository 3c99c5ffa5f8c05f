//! What holds data in the end: a physical drive, or another computer. Two copies on the same one are lost together.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// One piece of hardware below a file system or a backup target.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Hardware {
    /// What it is.
    pub class: HardwareClass,
    /// For people: the model and the device of a drive, the name of a server, or what keeps it from being known.
    pub name: String,
    /// The serial number of a drive or else its device; the addresses of a server. Hardware of one machine that shares
    /// one of these is the same.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ids: Vec<String>,
}

/// The sort of a piece of hardware.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub enum HardwareClass {
    /// A drive that is built in.
    Internal,
    /// A drive that can be unplugged, such as a USB disk.
    External,
    /// A drive of a virtual machine. Two of these may be files on one physical drive.
    Virtual,
    /// Another computer.
    Server,
    /// It is not known.
    Unknown,
}

impl Hardware {
    /// `cause` completes "it is on", such as "a file system of the type overlay".
    pub fn unknown(cause: impl Into<String>) -> Self {
        Self { class: HardwareClass::Unknown, name: cause.into(), ids: Vec::new() }
    }

    pub fn is_same(&self, other: &Self) -> bool {
        self.ids.iter().any(|id| other.ids.contains(id))
    }
}
