//! Contract tests of shares.

use std::sync::Arc;

use hearth_backends::folders::{FolderRef, share_path};
use hearth_backends::shares::SambaState;
use hearth_backends::{Folders, Shares};
use hearth_contracts::shares::{self, ShareFixture};
use hearth_engine::ManualClock;
use hearth_fake::{Latency, Machine};

struct Fixture(Machine);

fn media() -> FolderRef {
    FolderRef { namespace: "household".into(), name: "media".into(), path: None }
}

impl ShareFixture for Fixture {
    fn shares(&self) -> &dyn Shares {
        &self.0
    }

    fn path(&self) -> String {
        share_path(&self.0.mount_path(&media(), ""))
    }

    fn connect(&self, share: &str, user: &str) -> Option<bool> {
        self.0.connect_to_share(share, user)
    }

    fn edit_by_hand(&self, share: &str) {
        self.0.add_writer_to_share(share, "ben");
        self.0.admit_guests_to_share(share);
    }

    fn add_foreign_share(&self, name: &str) {
        self.0.add_foreign_share(name);
    }

    fn add_guest_share(&self, name: &str) {
        self.0.add_guest_share(name);
    }

    fn set_running(&self, is_running: bool) {
        self.0.set_samba(if is_running { SambaState::Running } else { SambaState::Stopped });
    }
}

#[tokio::test]
async fn shares_keep_their_contract() {
    let machine = Machine::new(Arc::new(ManualClock::new(hearth_meta::Timestamp::UNIX_EPOCH)));
    machine.set_latency(Latency::NONE);
    machine.create(&media(), &[]).await.unwrap();
    machine.mount(&media(), "").await.unwrap();
    shares::run_tests(&Fixture(machine)).await;
}
