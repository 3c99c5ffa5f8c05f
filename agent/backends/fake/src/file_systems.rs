//! [`FileSystems`] of the fake machine. Controllers only compare the answers, so they come without delay.

use async_trait::async_trait;
use hearth_backends::containers::ObservedContainer;
use hearth_backends::file_systems::Space;
use hearth_backends::{Backend, BackendError, FileSystems};

use crate::machine::Machine;

pub(crate) const DISK_BYTES: u64 = 1 << 40;

#[async_trait]
impl FileSystems for Machine {
    async fn space(&self, host_path: &str) -> Result<Space, BackendError> {
        self.check_reachable(Backend::Disk)?;
        let is_full = self.read_state(|state| {
            let instance = crate::volumes::parse_host_path(host_path).map(|data_dir| data_dir.instance);
            let disk = instance.and_then(|it| state.disk.instances.get(&it)?.placement.place.disk());
            disk.is_some_and(|disk| state.disk.full.contains(&hearth_kinds::paths::mount_point(disk)))
                || state.disk.full.iter().any(|it| std::path::Path::new(host_path).starts_with(it))
        });
        Ok(Space {
            free_bytes: if is_full { 0 } else { DISK_BYTES / 2 },
            total_bytes: DISK_BYTES,
            is_out_of_inodes: false,
        })
    }

    async fn replaced_mounts(&self, container: &ObservedContainer) -> Result<Vec<String>, BackendError> {
        self.check_reachable(Backend::Disk)?;
        let replaced = self.read_state(|state| {
            let running = state.container(&container.id).filter(|running| running.run.is_running())?;
            let is_replaced = |host_path: &str, path: &str| {
                let current = state.disk.directory_id(host_path);
                let mounted = running.run.mounted.get(path);
                current.zip(mounted).is_some_and(|(current, mounted)| current != mounted)
            };
            let mounts = running.settings.mounts.iter();
            let replaced = mounts.filter(|(host_path, path, _)| is_replaced(host_path, path));
            Some(replaced.map(|(_, path, _)| path.clone()).collect())
        });
        Ok(replaced.unwrap_or_default())
    }
}
