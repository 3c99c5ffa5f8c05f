//! Contract tests of accounts.

use std::sync::Arc;

use hearth_engine::ManualClock;
use hearth_fake::{Latency, Machine};
use hearth_meta::Timestamp;

#[tokio::test]
async fn accounts_keep_their_contract() {
    let machine = Machine::new(Arc::new(ManualClock::new(Timestamp::UNIX_EPOCH)));
    machine.set_latency(Latency::NONE);
    hearth_contracts::accounts::run(&machine).await.unwrap();
}
