//! The fake machine passes the contract of the receivers.

use std::sync::Arc;

use hearth_contracts::receivers;
use hearth_engine::SystemClock;
use hearth_fake::Machine;

#[tokio::test]
async fn receivers_pass_their_contract() {
    let machine = Machine::new(Arc::new(SystemClock::start()));
    receivers::certificate_lasts_as_long_as_the_address(&machine, 8430).await;
    receivers::files_stay_until_they_are_removed(&machine, 8430).await;
    receivers::taken_port_and_missing_disk_are_reported(&machine, 8430).await;
}
