//! Keeps the agent working when the disk of the data directory is full, and explains one that is missing.

use hearth_engine::reserve::{MAX_FILES, Reserve};
pub use hearth_linux::storage::data_disk::{DataDisks, MissingDisk};

use crate::systemd::Notifier;
use crate::{Agent, Config, recovery};

/// How many files of the reserve Docker and Samba get to start with, and for each failed launch of the server.
const FILES_FOR_START: u64 = 24;
const FILES_FOR_LAUNCH: u64 = 8;

/// Shows the recovery page until the disk is mounted, or for the page's usual time. Nothing is written meanwhile.
///
/// The agent then exits: the launcher must choose the version from the disk, and the sandbox must be made again.
pub(crate) async fn wait_for_disk(config: &Config, disk: MissingDisk) -> anyhow::Result<()> {
    tracing::error!("{disk}");
    if let Some(notifier) = Notifier::from_environment() {
        notifier.send(&format!("STATUS={disk}"));
        tokio::spawn(notifier.run_without_api());
    }
    let disks = DataDisks::default();
    tokio::select! {
        () = disks.wait_for(&config.data_dir) => tracing::info!("the disk is mounted; starting again"),
        () = disk.keep_requesting_mount() => {}
        served = recovery::serve(&config.data_dir, config.edge_http_port) => served?,
    }
    Ok(())
}

pub(crate) fn make_room_for_start(config: &Config) {
    if Reserve::in_folder(&config.agent_dir()).make_room(FILES_FOR_START) {
        std::thread::spawn(hearth_linux::storage::data_disk::restart_failed_services);
    }
}

pub(crate) fn make_room_for_launch(config: &Config) {
    Reserve::in_folder(&config.agent_dir()).make_room(FILES_FOR_LAUNCH);
}

/// The proxy deletes its socket when it stops, and does not start without an inode for a new one.
pub(crate) fn make_room_for_proxy(config: &Config) {
    let socket = config.instances_dir().join("caddy/data/run/admin.sock");
    Reserve::in_folder(&config.instances_dir()).hold_place_of(&socket);
}

/// Records the disk and sets space aside on it. Returns the task that refills the reserves.
pub(crate) async fn prepare(agent: &Agent) -> impl Future<Output = ()> + use<> {
    if let Err(error) = DataDisks::default().remember(&agent.config.data_dir) {
        tracing::warn!(%error, "cannot record the disk of the data directory");
    }
    agent.store.keep_reserve(MAX_FILES, Some(Reserve::in_folder(&agent.config.instances_dir()))).await
}
