//! The contract of the rules that keep apps from the LAN.

use std::sync::Arc;

use hearth_contracts::lan_filter;
use hearth_engine::SystemClock;
use hearth_fake::Machine;

#[tokio::test]
async fn lan_filter_keeps_its_contract() {
    let machine = Machine::new(Arc::new(SystemClock::start()));
    lan_filter::blocks_are_replaced_repaired_and_removed(&machine, || machine.flush_filter()).await;
    lan_filter::values_that_are_unfit_for_rules_are_rejected(&machine).await;
}
