//! What `hearth serve` does about a data disk that is missing or full. With an agent, the agent does most of it.

use hearth_engine::Store;
use hearth_engine::reserve::{MAX_FILES, Reserve};
use hearth_linux::storage::data_disk::DataDisks;

use crate::config::Config;
use crate::machine;
use crate::system::bundle;

/// How many files of the reserve Docker and Samba get to start with.
const FILES_FOR_START: u64 = 24;
/// A simulation is started often, and has no apps that could fill its disk.
const FILES_OF_SIMULATION: u64 = 16;

fn keeps_machine(config: &Config) -> bool {
    !config.fake && config.agent.is_none()
}

/// Returns when the disk of the data directory is mounted, so that no new store is created on the system's disk.
pub(super) async fn wait_for_disk(config: &Config) {
    let disks = DataDisks::default();
    if let Some(missing) = disks.find_missing(&config.data_dir).filter(|_| keeps_machine(config)) {
        tracing::error!("{missing}");
        disks.wait_for(&config.data_dir).await;
    }
    if keeps_machine(config) && Reserve::in_folder(&config.data_dir).make_room(FILES_FOR_START) {
        std::thread::spawn(hearth_linux::storage::data_disk::restart_failed_services);
        // The proxy deletes its socket when it stops, and does not start without an inode for a new one.
        let socket = machine::proxy_folder(config).join(bundle::SOCKET_NAME);
        Reserve::in_folder(&machine::instances(&config.data_dir)).hold_place_of(&socket);
    }
}

/// Records the disk, sets space aside on it, and refills that in the background.
pub(super) async fn keep_reserve(store: &Store, config: &Config) {
    if keeps_machine(config)
        && let Err(error) = DataDisks::default().remember(&config.data_dir)
    {
        tracing::warn!(%error, "cannot record the disk of the data directory");
    }
    let instances = keeps_machine(config).then(|| Reserve::in_folder(&machine::instances(&config.data_dir)));
    let files = if config.fake { FILES_OF_SIMULATION } else { MAX_FILES };
    tokio::spawn(store.keep_reserve(files, instances).await);
}
