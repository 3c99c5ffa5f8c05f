//! The paths of the host that the server may ask about.

use std::path::{Component, Path};

use hearth_agent_client::approvals::Privilege;
use hearth_backends::BackendError;
use hearth_kinds::paths::MOUNT_ROOT;
use hearth_meta::DeviceClass;

use crate::Agent;

/// Any other directory, such as `/etc/ssh`, could be read as a package. The backend follows no link.
pub(crate) fn check_package(agent: &Agent, path: &str) -> Result<(), BackendError> {
    check_below(path, &agent.config.data_dir.join("packages"))
}

/// The name of an NVIDIA GPU is only compared with the CDI specifications, and is never opened as a path.
pub(crate) fn check_devices(pattern: &str) -> Result<(), BackendError> {
    if pattern.starts_with(DeviceClass::NVIDIA_PREFIX) {
        return Ok(());
    }
    check_below(pattern, Path::new("/dev"))
}

/// Admits the root, data directories, folders and their mounts, Disks, and the approved paths of Folders.
pub(crate) fn check_storage(agent: &Agent, path: &str) -> Result<(), BackendError> {
    if path == "/" || agent.approvals.is_approved(&Privilege::HostPath(path.to_owned()), |_| true) {
        return Ok(());
    }
    check_below(path, &agent.config.folder_mounts())
        .or_else(|_| check_below(path, Path::new(MOUNT_ROOT)))
        .or_else(|_| check_below(path, &agent.config.instances_dir()))
        .or_else(|_| check_below(path, &agent.config.data_dir.join("folders")))
}

fn check_below(path: &str, directory: &Path) -> Result<(), BackendError> {
    match Path::new(path).strip_prefix(directory) {
        Ok(rest) if rest.components().all(|part| matches!(part, Component::Normal(_))) => Ok(()),
        _ => Err(BackendError::Rejected(format!(
            "the agent does not read {path:?}; use a path in {}",
            directory.display()
        ))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn device_is_below_dev_or_a_gpu() {
        let patterns = ["/dev/dri/*", "nvidia.com/gpu=0", "nvidia.com/gpu=*", "/etc/*", "example.com/disk=0"];
        assert_eq!(patterns.map(|pattern| check_devices(pattern).is_ok()), [true, true, true, false, false]);
    }

    #[test]
    fn path_must_stay_below_its_directory() {
        let check = |path| check_below(path, Path::new("/data/packages"));
        check("/data/packages/wiki").unwrap();
        for path in ["/etc/ssh", "/data/packages/../agent", "/data/packages2", "data/packages/wiki", ""] {
            assert!(check(path).is_err(), "{path}");
        }
    }
}
