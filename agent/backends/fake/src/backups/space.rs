//! The space that a restore needs on the fake machine, where each file takes one block.

use std::path::Path;

use hearth_backends::BackendError;
use hearth_backends::moves::Moved;
use hearth_backends::repositories::Target;
use hearth_backends::restore_space::{RequiredSpace, SpaceDestination, SpaceQuery};
use hearth_backends::transfers::Selection;
use hearth_backends::volumes::DataDir;

use super::folders;
use crate::file_systems::DISK_BYTES;
use crate::state::State;
use crate::volumes::host_path;

const BLOCK_BYTES: u64 = 4096;

pub(super) fn measure(
    state: &mut State,
    target: &Target,
    query: &SpaceQuery,
) -> Result<Vec<RequiredSpace>, BackendError> {
    let saved = state.backups.open(target)?.find(&query.snapshot)?.directories.clone();
    let (mut bytes, mut is_full) = (0, false);
    for (path, directory) in &saved {
        let live = match &query.destination {
            SpaceDestination::Existing(Moved::Folder(folder)) => folders::save(state, folder),
            SpaceDestination::Existing(Moved::AppData(instance)) => {
                is_full |= state
                    .disk
                    .full
                    .contains(&host_path(&DataDir { instance: instance.clone(), path: path.clone() }));
                state.disk.copy_all(instance, std::slice::from_ref(path)).unwrap_or_default()
            }
            SpaceDestination::New(_) => Default::default(),
        };
        let live = live.get(path).filter(|_| !query.downloaded.contains(path));
        for (name, text) in &directory.files {
            let is_selected = match &query.selection {
                Selection::Paths(paths) => paths.iter().any(|it| Path::new(path).join(name).starts_with(it)),
                Selection::All | Selection::Missing => true,
            };
            let keeps_changed = !query.replaces_changed && query.selection != Selection::Missing;
            let found = live.and_then(|live| live.files.get(name));
            bytes += BLOCK_BYTES
                * u64::from(is_selected && found.is_none_or(|found| keeps_changed && found != text));
        }
    }
    let place = match &query.destination {
        SpaceDestination::Existing(Moved::Folder(folder)) => {
            state.disk.shared.placements.get(&folder.mount_name("")).map(|it| it.place.clone())
        }
        SpaceDestination::Existing(Moved::AppData(instance)) => {
            state.disk.instances.get(instance).map(|it| it.placement.place.clone())
        }
        SpaceDestination::New(place) => Some(place.clone()),
    };
    let (disk, free_bytes) = ((&place.unwrap_or_default()).into(), if is_full { 0 } else { DISK_BYTES / 2 });
    Ok(vec![RequiredSpace { disk, min_bytes: bytes, max_bytes: bytes, free_bytes }])
}
