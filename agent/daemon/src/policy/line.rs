//! Whom the server may have asked about the home's line.

use hearth_backends::BackendError;
use hearth_backends::uplink::Purpose;
use hearth_kinds::remote_access::WireGuardSettings;

use crate::Agent;

/// Nobody, the built-in servers, or those that the agent asks regularly anyway. The request itself adds no host.
pub(super) async fn check(agent: &Agent, stun_servers: &[String]) -> Result<(), BackendError> {
    if stun_servers.is_empty() || stun_servers == WireGuardSettings::default().stun_servers {
        return Ok(());
    }
    for purpose in [Purpose::Tunnel, Purpose::Exposure] {
        let uplink = agent.backends.uplink.latest(purpose).await?;
        if uplink.is_some_and(|uplink| uplink.watch.stun_servers == stun_servers) {
            return Ok(());
        }
    }
    let message = "other STUN servers are asked only while they are approved and in use; approve them, \
                   or remove spec.wireguard.stunServers";
    Err(BackendError::Rejected(message.into()))
}
