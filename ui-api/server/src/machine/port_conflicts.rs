//! Names the program that has the port of the proxy. Caddy only says that its address is in use.

use std::collections::BTreeSet;
use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::proxy::{Listeners, ObservedProxy, ProxyRoute};
use hearth_backends::{BackendError, Host, Proxy};
use hearth_kinds::permissions::Protocol;

use crate::config::FILE;

/// How the kernel reports a taken port.
const IN_USE: &str = "address already in use";

/// The proxy, with better errors.
pub(super) struct PortConflicts(pub(super) Arc<dyn Proxy>, pub(super) Arc<dyn Host>);

#[async_trait]
impl Proxy for PortConflicts {
    async fn read(&self) -> Result<ObservedProxy, BackendError> {
        self.0.read().await
    }

    async fn find_taken_ports(&self, ports: &[u16]) -> Result<Vec<u16>, BackendError> {
        self.0.find_taken_ports(ports).await
    }

    async fn set_holds(&self, route_ids: &BTreeSet<String>) -> Result<(), BackendError> {
        self.0.set_holds(route_ids).await
    }

    async fn list_busy_upstreams(&self) -> Result<Vec<String>, BackendError> {
        self.0.list_busy_upstreams().await
    }

    async fn reset(&self, routes: &[ProxyRoute], listeners: &Listeners) -> Result<(), BackendError> {
        let Err(error) = self.0.reset(routes, listeners).await else { return Ok(()) };
        Err(explain(error, &*self.1).await)
    }

    async fn write(
        &self,
        routes: &[ProxyRoute],
        listeners: &Listeners,
        etag: &str,
    ) -> Result<(), BackendError> {
        let Err(error) = self.0.write(routes, listeners, etag).await else { return Ok(()) };
        Err(explain(error, &*self.1).await)
    }
}

/// The port is free again once the program has stopped, so the same request may succeed later.
async fn explain(error: BackendError, host: &dyn Host) -> BackendError {
    let text = error.to_string();
    let Some(port) = taken_port(&text) else { return error };
    let holder = host
        .find_program(port, Protocol::Tcp)
        .await
        .ok()
        .flatten()
        .unwrap_or_else(|| "another program".into());
    BackendError::Failed(format!(
        "port {port} of this machine is used by {holder}; stop it, or set another port as \
         `edge-http-port` or `edge-https-port` in {FILE} and restart Hearth"
    ))
}

/// The port in a message such as `listen tcp :80: bind: address already in use`.
fn taken_port(message: &str) -> Option<u16> {
    let before = message.split(IN_USE).next().filter(|before| before.len() < message.len())?;
    before.rsplit(|character: char| !character.is_ascii_digit()).find_map(|word| word.parse().ok())
}

#[cfg(test)]
mod tests {
    use hearth_backends::host::Listener;

    use super::{Arc, BackendError, Protocol, explain};

    #[tokio::test]
    async fn error_names_program_that_has_the_port() {
        let host = hearth_fake::Machine::new(Arc::new(hearth_engine::SystemClock::start()));
        host.start_listener(
            "nginx (process 812)",
            Listener { address: [0; 4].into(), port: 80, protocol: Protocol::Tcp },
        );
        let error = async |text: &str| explain(BackendError::Rejected(text.into()), &host).await.to_string();
        let taken = "loading new config: http app module: start: listening on :80: listen tcp :80: bind: address already in use";
        assert!(
            error(taken).await.contains("port 80 of this machine is used by nginx (process 812)"),
            "{}",
            error(taken).await
        );
        let hidden = "listen tcp4 0.0.0.0:8443: bind: address already in use";
        assert!(error(hidden).await.contains("port 8443 of this machine is used by another program"));
        assert_eq!(error("unknown module").await, "rejected: unknown module");
    }
}
