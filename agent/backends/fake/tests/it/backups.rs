//! Contract tests of repositories and transfers.

use std::sync::Arc;

use hearth_backends::Backends;
use hearth_backends::repositories::Target;
use hearth_backends::volumes::DataDir;
use hearth_contracts::backups::{self, BackupFixture};
use hearth_engine::SystemClock;
use hearth_fake::{Latency, Machine};
use hearth_kinds::backup_target::Location;
use hearth_meta::Time;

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

    fn redate(&self, _: &Target, snapshot: &str, date: &str) {
        let time = Time(format!("{date}T12:00:00Z").parse().unwrap());
        self.0.rewrite_backups(|saved| {
            if saved.snapshot == snapshot {
                saved.time = time.clone();
            }
        });
    }
}

#[tokio::test]
async fn backups_keep_their_contract() {
    let machine = Machine::new(Arc::new(SystemClock::start()));
    machine.set_latency(Latency::NONE);
    backups::run_tests(&Fixture(machine.clone(), Backends::of(machine))).await;
}
