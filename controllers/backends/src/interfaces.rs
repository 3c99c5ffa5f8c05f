//! The IPv4 addresses of the machine's own network interfaces, trials of other ones, and its name servers.
//!
//! A trial changes nothing that outlasts a restart, and the machine ends it by itself, also while Hearth is not running.

use hearth_backend_macros::backend;
use hearth_kinds::NetworkChangeSpec;
use hearth_meta::Timestamp;
use serde::{Deserialize, Serialize};

use crate::BackendError;
use crate::layer::Observation;

mod resolver;

pub use resolver::{RESTART_INTERVAL, Resolver, SETTLE_TIME};

#[backend(Disk)]
pub trait Interfaces: Send + Sync {
    /// The one with the default route comes first. Those of Docker and of tunnels are left out.
    #[read(ListInterfaces, remote = Interfaces)]
    async fn list(&self) -> Result<Vec<Interface>, BackendError>;

    /// The name servers that Docker gives to a container that starts now.
    #[read(ReadResolver, remote = ContainerResolver)]
    async fn resolver(&self) -> Result<Resolver, BackendError>;

    #[read(InspectTrial)]
    async fn inspect_trial(&self, uid: &str) -> Result<Trial, BackendError>;

    /// Does nothing if this UID had a trial. One that cannot work is recorded as [`Trial::Reverted`]. Returns
    /// [`BackendError::Conflict`] during another trial.
    #[write(BeginTrial)]
    async fn begin_trial(&self, uid: &str, change: &NetworkChangeSpec) -> Result<(), BackendError>;

    /// Makes the address permanent. Returns [`BackendError::Conflict`] unless it is on trial or kept already.
    #[write(KeepTrial, remote = KeepTrial)]
    async fn keep(&self, uid: &str) -> Result<(), BackendError>;

    /// Does nothing unless it is on trial.
    #[write(RevertTrial)]
    async fn revert(&self, uid: &str) -> Result<(), BackendError>;
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Interface {
    pub name: String,
    /// With the length of its network.
    pub address: Option<String>,
    pub gateway: Option<String>,
    pub name_servers: Vec<String>,
    pub is_fixed: bool,
    pub can_change: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Trial {
    NotBegun,
    /// The address is being changed, or changed back.
    Switching,
    Running {
        ends_at: Timestamp,
    },
    Kept,
    /// With the reason.
    Reverted(String),
}

impl Observation for Trial {}

pub const NOT_CONFIRMED: &str = "The new address was not confirmed";

pub fn not_on_trial() -> BackendError {
    BackendError::Conflict("this address is not on trial; request the change again".into())
}

pub fn other_trial() -> BackendError {
    BackendError::Conflict("another address is on trial; confirm or delete that change first".into())
}
