//! The contract of the link to a relay.

use std::sync::Arc;

use hearth_engine::SystemClock;
use hearth_fake::Machine;

#[tokio::test]
async fn relay_link_keeps_its_contract() {
    let machine = Machine::new(Arc::new(SystemClock::start()));
    hearth_contracts::relay_link::key_outlasts_changes_and_a_removal(&machine).await;
}
