//! [`Sensors`] of the fake machine. It starts healthy, with one file system and no drive that reports its health.

use async_trait::async_trait;
use hearth_backends::sensors::{Counters, Drive, Load, Mount, MountAccess, Vitals};
use hearth_backends::{Backend, BackendError, Sensors};
use hearth_kinds::hardware::{Hardware, HardwareClass};
use hearth_kinds::paths::{MOUNT_ROOT, mount_point, split_path};
use serde::{Deserialize, Serialize};

use crate::disks::Storage;
use crate::machine::Machine;
use crate::state::State;
use crate::volumes::ROOT;

const MEMORY_BYTES: u64 = 16 << 30;
const SYSTEM_MEMORY_BYTES: u64 = 1 << 30;

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Readings {
    vitals: Option<Vitals>,
    mounts: Vec<Mount>,
    drives: Vec<Drive>,
}

fn healthy() -> Vitals {
    let memory_available_bytes = MEMORY_BYTES - SYSTEM_MEMORY_BYTES;
    Vitals {
        memory_available_bytes,
        memory_total_bytes: MEMORY_BYTES,
        is_clock_synchronized: Some(true),
        ..Vitals::default()
    }
}

fn mount(point: &str, access: MountAccess) -> Mount {
    let drive = Hardware {
        class: HardwareClass::Internal,
        name: format!("Drive of {point}"),
        ids: vec![point.into()],
    };
    Mount { point: point.into(), device: point.into(), access, hardware: vec![drive] }
}

impl State {
    /// A directory can only be full on its own if it has its own file system.
    pub(crate) fn list_mounts(&self) -> Vec<Mount> {
        let describe = |point: &str| {
            let of_disk = split_path(point).and_then(|(disk, _)| self.storage.find_hardware(disk));
            let is_system = point == "/" || point.starts_with(ROOT);
            let known = of_disk.or_else(|| is_system.then(|| vec![Storage::system_drive()]));
            let own = mount(point, MountAccess::Writable);
            Mount { hardware: known.unwrap_or(own.hardware), ..own }
        };
        let in_memory = vec![Hardware::unknown("a file system of the type tmpfs")];
        let bare = Mount { hardware: in_memory, ..mount(MOUNT_ROOT, MountAccess::ReadOnly) };
        let moved = self.disk.instances.iter().filter_map(|(instance, found)| {
            let point = mount_point(found.placement.place.disk()?);
            let source =
                if self.disk.shared.disks.contains(&point) { describe(&point) } else { bare.clone() };
            Some(Mount { point: format!("{ROOT}/{instance}"), ..source })
        });
        let points = self.disk.shared.disks.iter().chain(&self.disk.full).map(String::as_str);
        let mounts = ["/"].into_iter().chain(points).map(describe).chain([bare.clone()]);
        mounts.chain(moved).chain(self.readings.mounts.clone()).collect()
    }
}

impl Machine {
    pub fn change_vitals(&self, change: impl FnOnce(&mut Vitals)) {
        self.update(|state| change(state.readings.vitals.get_or_insert_with(healthy)));
    }

    /// Puts a file system of its own at this path.
    pub fn set_mount(&self, point: &str, access: MountAccess) {
        self.update(|state| state.readings.mounts.push(mount(point, access)));
    }

    pub fn set_drives(&self, drives: &[Drive]) {
        self.update(|state| state.readings.drives = drives.to_vec());
    }
}

#[async_trait]
impl Sensors for Machine {
    async fn vitals(&self) -> Result<Vitals, BackendError> {
        self.check_reachable(Backend::Disk)?;
        Ok(self.read_state(|state| state.readings.vitals.clone()).unwrap_or_else(healthy))
    }

    async fn mounts(&self) -> Result<Vec<Mount>, BackendError> {
        self.check_reachable(Backend::Disk)?;
        Ok(self.read_state(State::list_mounts))
    }

    async fn drives(&self) -> Result<Vec<Drive>, BackendError> {
        self.check_reachable(Backend::Disk)?;
        Ok(self.read_state(|state| state.readings.drives.clone()))
    }

    /// Only processor and memory are simulated.
    async fn load(&self, containers: &[String]) -> Result<Load, BackendError> {
        self.check_reachable(Backend::Disk)?;
        let now = self.clock().elapsed();
        let counters = |processor: std::time::Duration, memory_bytes| Counters {
            processor_nanos: processor.as_nanos().try_into().ok(),
            memory_bytes: Some(memory_bytes),
            ..Counters::default()
        };
        Ok(self.read_state(|state| {
            let running = || state.containers.values().filter_map(|container| container.usage(now));
            let memory = SYSTEM_MEMORY_BYTES + running().map(|usage| usage.memory_bytes).sum::<u64>();
            let of_container = |id: &String| {
                let usage = state.container(id)?.usage(now)?;
                Some((id.clone(), counters(usage.cpu_time, usage.memory_bytes)))
            };
            Load {
                processors: 4,
                memory_total_bytes: MEMORY_BYTES,
                machine: counters(now / 10, memory),
                containers: containers.iter().filter_map(of_container).collect(),
            }
        }))
    }
}
