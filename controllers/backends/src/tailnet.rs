//! The machine's place in a network of Tailscale or Headscale.

use std::net::Ipv4Addr;

use hearth_backend_macros::backend;
use hearth_kinds::remote_access::TailscaleStatus;
use serde::{Deserialize, Serialize};

use crate::BackendError;
use crate::layer::Observation;

#[backend(Disk)]
pub trait Tailnet: Send + Sync {
    /// A client that is missing or does not answer is a state, so that it does not keep WireGuard from working.
    #[read(InspectTailnet)]
    async fn inspect(&self) -> Result<ObservedTailnet, BackendError>;

    /// Replaces all settings of the client, and starts a sign-in if one is needed. From then on the client is Hearth's.
    #[write(JoinTailnet)]
    async fn join(&self, settings: &TailnetSettings) -> Result<(), BackendError>;

    /// Signs out, unless somebody else has set the client up.
    #[write(LeaveTailnet)]
    async fn leave(&self) -> Result<(), BackendError>;
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TailnetSettings {
    pub login_server: String,
    /// The address of this machine at home, which is offered to the network as a route.
    pub route: Option<Ipv4Addr>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ObservedTailnet {
    pub is_ours: bool,
    /// Without advice.
    pub status: TailscaleStatus,
    /// `None` if the client does more than these say, such as running its own SSH server.
    pub settings: Option<TailnetSettings>,
    /// The routes to this machine that the owner of the network has accepted, such as `192.168.1.5/32`.
    pub accepted_routes: Vec<String>,
}

impl Observation for ObservedTailnet {}
