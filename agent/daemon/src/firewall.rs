//! Blocks the LAN for apps while the server is down: repairs the rules after another program has flushed them, and follows
//! the addresses of exceptions.

use std::sync::Arc;
use std::time::Duration;

use hearth_backends::{BackendError, LanFilter};

const INTERVAL: Duration = Duration::from_secs(60);

pub(crate) async fn keep_blocks(filter: Arc<dyn LanFilter>) {
    loop {
        if let Err(error) = repair(&*filter).await {
            tracing::warn!(%error, "cannot repair the firewall rules that keep apps from the LAN");
        }
        tokio::time::sleep(INTERVAL).await;
    }
}

async fn repair(filter: &dyn LanFilter) -> Result<(), BackendError> {
    if filter.list_blocks().await?.iter().any(|block| !block.is_in_effect) {
        filter.repair_blocks().await?;
    }
    Ok(())
}
