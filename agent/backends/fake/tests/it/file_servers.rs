//! Contract tests of the search for file servers.

use std::sync::Arc;

use hearth_engine::SystemClock;
use hearth_fake::{Latency, Machine};

#[tokio::test]
async fn refuses_hostile_queries() {
    let machine = Machine::new(Arc::new(SystemClock::start()));
    machine.set_latency(Latency::NONE);
    hearth_contracts::file_servers::refuses_hostile_queries(&machine).await;
}
