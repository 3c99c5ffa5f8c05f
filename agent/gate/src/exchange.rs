//! [`Exchange`]: what the checks of one request need.

use std::path::PathBuf;

use crate::Declarations;
use crate::upstream::Upstream;

/// Limits that come from the agent's configuration, never from the server.
#[derive(Clone, Debug)]
pub struct Settings {
    /// Docker's own socket.
    pub docker: PathBuf,
    /// Only what is below these directories can be mounted.
    pub bind_roots: Vec<PathBuf>,
    /// Ports of the host that no container gets, even while they are free.
    pub reserved_ports: Vec<u16>,
}

/// One request on its way through the gate.
pub(crate) struct Exchange<'a> {
    pub(crate) settings: &'a Settings,
    pub(crate) declarations: &'a dyn Declarations,
    pub(crate) docker: Upstream<'a>,
}
