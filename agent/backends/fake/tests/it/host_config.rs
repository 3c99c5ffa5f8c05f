//! Contract tests of files, units and packages.

use std::sync::Arc;

use hearth_backends::HostConfig;
use hearth_contracts::host_config as contract;
use hearth_contracts::host_config::HostConfigFixture;
use hearth_engine::ManualClock;
use hearth_fake::Machine;

struct Fixture(Machine);

impl HostConfigFixture for Fixture {
    fn config(&self) -> &dyn HostConfig {
        &self.0
    }

    fn edit_file(&self, path: &str, content: &str) {
        self.0.edit_host_file(path, content);
    }

    fn mask_unit(&self, name: &str) {
        self.0.mask_unit(name);
    }

    fn offer_package(&self, name: &str, version: &str) {
        self.0.offer_package(name, version);
    }

    fn interrupt_dpkg(&self) {
        self.0.interrupt_dpkg();
    }
}

#[tokio::test]
async fn host_config_keeps_its_contract() {
    let fixture = Fixture(Machine::new(Arc::new(ManualClock::new(hearth_meta::Timestamp::UNIX_EPOCH))));
    contract::writes_repairs_and_removes_file(&fixture).await;
    contract::switches_only_loaded_units(&fixture).await;
    contract::installs_upgrades_and_repairs_package(&fixture).await;
}
