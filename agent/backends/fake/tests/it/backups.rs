//! Contract tests of repositories and transfers.

use std::sync::Arc;

use hearth_backends::Backends;
use hearth_backends::volumes::DataDir;
use hearth_contracts::backups::{self, BackupFixture};
use hearth_engine::SystemClock;
use hearth_fake::{Latency, Machine};
use hearth_kinds::backup_target::Location;

struct Fixture(Machine, Backends);

impl BackupFixture for Fixture {
    fn backends(&self) -> &Backends {
        &self.1
    }

    fn location(&self) -> Location {
        Location { folder: Some("/mnt/nas".into()), ..Location::default() }
    }

    fn write(&self, data_dir: &DataDir, text: &str) {
        self.0.write_data(data_dir, "note", text);
    }

    fn read(&self, data_dir: &DataDir) -> String {
        self.0.read_data(data_dir)["note"].clone()
    }
}

#[tokio::test]
async fn backups_keep_their_contract() {
    let machine = Machine::new(Arc::new(SystemClock::start()));
    machine.set_latency(Latency::NONE);
    backups::run_tests(&Fixture(machine.clone(), Backends::of(machine))).await;
}
