//! [`Probes`] through the agent. The gate allows no exec, and the server is not on the networks of apps.

use async_trait::async_trait;
use hearth_backends::containers::ObservedContainer;
use hearth_backends::probes::CheckResult;
use hearth_backends::{BackendError, Probes};

use crate::Client;
use crate::calls::{READ_PATH, Read};

#[async_trait]
impl Probes for Client {
    async fn run_health_check(&self, container: &ObservedContainer) -> Result<CheckResult, BackendError> {
        self.post(READ_PATH, &Read::HealthCheck { id: container.id.clone() }).await
    }

    async fn is_listening(&self, container: &ObservedContainer, port: u16) -> Result<bool, BackendError> {
        self.post(READ_PATH, &Read::IsListening { id: container.id.clone(), port }).await
    }
}
