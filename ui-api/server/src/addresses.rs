//! The addresses at which other devices reach the machine. In a container, the server's own are not among them.

use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use hearth_agent_client::Client;
use tokio::sync::watch;

const REFRESH_INTERVAL: Duration = Duration::from_secs(15);
/// While no address is known, as early in a boot.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Clone, Debug, Default)]
pub enum Addresses {
    /// Those of this process.
    #[default]
    Own,
    /// Those that the agent reported last.
    Reported(watch::Receiver<Vec<IpAddr>>),
}

impl Addresses {
    /// Follows the agent's addresses for as long as a clone exists.
    pub(crate) async fn follow(agent: Option<Client>) -> Self {
        let Some(agent) = agent else { return Self::Own };
        let first = agent.addresses().await.inspect_err(|error| {
            tracing::warn!(error = %error, "starting without the agent; apps and passwords wait for it");
        });
        let (sender, receiver) = watch::channel(first.unwrap_or_default());
        tokio::spawn(async move {
            while !sender.is_closed() {
                let is_known = sender.borrow().iter().any(IpAddr::is_ipv4);
                tokio::time::sleep(if is_known { REFRESH_INTERVAL } else { RETRY_INTERVAL }).await;
                if let Ok(addresses) = agent.addresses().await {
                    sender.send_replace(addresses);
                }
            }
        });
        Self::Reported(receiver)
    }

    /// Empty if they are unknown.
    pub(crate) fn list(&self) -> Vec<IpAddr> {
        match self {
            Self::Own => hearth_avahi::reachable_addresses().unwrap_or_else(|error| {
                tracing::warn!(error = %error, "cannot read the machine's addresses");
                Vec::new()
            }),
            Self::Reported(addresses) => addresses.borrow().clone(),
        }
    }

    /// The address for links; loopback if there is no other.
    pub(crate) fn preferred(&self) -> IpAddr {
        self.list().into_iter().find(IpAddr::is_ipv4).unwrap_or(Ipv4Addr::LOCALHOST.into())
    }
}
