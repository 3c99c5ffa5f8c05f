//! Contract tests of folders, ports and devices.

use std::sync::Arc;

use hearth_backends::host::Listener;
use hearth_backends::{Folders, Host};
use hearth_contracts::folders::{self, FolderFixture};
use hearth_contracts::host::{self, HostFixture};
use hearth_engine::ManualClock;
use hearth_fake::Machine;
use hearth_kinds::permissions::Protocol;
use hearth_meta::Timestamp;

struct Fixture(Machine);

impl FolderFixture for Fixture {
    fn folders(&self) -> &dyn Folders {
        &self.0
    }

    fn mount_disk(&self) -> String {
        self.0.mount_disk("/mnt/disk");
        "/mnt/disk".into()
    }

    fn unmount_disk(&self, mount_point: &str) {
        self.0.unmount_disk(mount_point);
    }

    fn replace_with_link(&self, path: &str) {
        self.0.replace_folder_with_link(path);
    }
}

impl HostFixture for Fixture {
    fn host(&self) -> &dyn Host {
        &self.0
    }

    fn listen(&self, protocol: Protocol) -> u16 {
        self.0.start_listener("test", Listener { address: [127, 0, 0, 1].into(), port: 4000, protocol });
        4000
    }

    fn plug_in(&self) -> String {
        self.0.plug_in_device("/dev/serial/by-id/stick");
        "/dev/serial/by-id/stick".into()
    }

    fn unplug(&self, path: &str) {
        self.0.unplug_device(path);
    }
}

#[tokio::test]
async fn folders_and_host_keep_their_contracts() {
    let fixture = Fixture(Machine::new(Arc::new(ManualClock::new(Timestamp::UNIX_EPOCH))));
    folders::run_tests(&fixture).await;
    host::run_tests(&fixture).await;
    hearth_contracts::sensors::run_tests(&fixture.0).await;
}

#[tokio::test]
async fn files_keep_their_contract() {
    let machine = Machine::new(Arc::new(ManualClock::new(Timestamp::UNIX_EPOCH)));
    machine.set_latency(hearth_fake::Latency::NONE);
    hearth_contracts::shared_files::run_tests(&machine, &machine).await;
    let data_dir = hearth_contracts::app_files::data_dir();
    let write = |path: &str, text: &str| machine.write_data(&data_dir, path, text);
    hearth_contracts::app_files::run_tests(&machine, &machine, write).await;
}
