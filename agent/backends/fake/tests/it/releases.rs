//! The contract of releases on the fake machine.

use std::sync::Arc;

use hearth_backends::Releases;
use hearth_contracts::releases::{ReleasesFixture, run_tests};
use hearth_engine::ManualClock;
use hearth_fake::{Latency, Machine};
use hearth_meta::Timestamp;

struct Fixture(Machine);

impl ReleasesFixture for Fixture {
    fn releases(&self) -> &dyn Releases {
        &self.0
    }

    fn publish(&self, version: &str) {
        self.0.publish_release(version);
    }

    fn disconnect(&self) {
        self.0.change_releases(|releases| releases.is_unreachable = true);
    }
}

#[tokio::test]
async fn releases_keep_their_contract() {
    let machine = Machine::new(Arc::new(ManualClock::new(Timestamp::UNIX_EPOCH)));
    machine.set_latency(Latency::NONE);
    run_tests(&Fixture(machine)).await;
}
