//! Records what holds the repository of a target.

use std::os::unix::fs::MetadataExt as _;

use hearth_backends::BackendError;
use hearth_backends::repositories::Target;
use hearth_kinds::backup_target::Place;

use super::Machine;
use super::keys::TargetFiles;
use super::restic::Restic;
use crate::base::hardware::{Topology, describe_unknown, find_server};

impl Machine {
    /// Call it once the repository is known to be that of the target.
    pub(super) fn record_hardware(&self, target: &Target, restic: &Restic<'_>) -> Result<(), BackendError> {
        let files = TargetFiles::new(&self.state_dir, &target.uid)?;
        let Some(view) = &restic.view else {
            let authority = target.location.place().ok().and_then(Place::server).unwrap_or_default();
            let found = find_server(authority);
            return files.update_state(|state| match found {
                Some(server) => state.hardware = vec![server],
                // It has just answered, so a failed lookup says nothing against what is known.
                None if !state.hardware.is_empty() => {}
                None => state.hardware = vec![describe_unknown(authority)],
            });
        };
        let (topology, root) = (Topology::load()?, &self.volumes.disk.root);
        let hardware = topology.of_path(&view.mount_point());
        let of_data = topology.of_path(root.canonicalize().as_ref().unwrap_or(root));
        let is_same_file_system =
            |(device, _): &(u64, u64)| root.metadata().is_ok_and(|it| it.dev() == *device);
        let is_on_data_disk = restic.ancestors.last().is_some_and(is_same_file_system)
            || hardware.iter().any(|own| of_data.iter().any(|other| own.is_same(other)));
        files.update_state(|state| (state.hardware, state.is_on_data_disk) = (hardware, is_on_data_disk))
    }
}
