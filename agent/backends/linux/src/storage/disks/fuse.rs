//! Mounts NTFS and exFAT with a program if the kernel cannot. That of Debian 12 has no NTFS.

use std::path::Path;

use hearth_backends::BackendError;
use hearth_trees::directory::Directory;
use hearth_trees::error::ReadResultExt;

use crate::base::hardware::table::{Entry, MountTable, format_device};
use crate::base::program;
use crate::base::transient::{FILE_SYSTEM_PROGRAMS, host_path};

/// The exit codes of ntfs-3g for a volume that is inconsistent, hibernated or was not unmounted.
const NEEDS_WINDOWS: std::ops::RangeInclusive<i32> = 13..=15;

pub(crate) struct Program {
    driver: &'static str,
    name: &'static str,
    package: &'static str,
    options: &'static str,
}

/// The program that can take the place of this driver of the kernel.
pub(crate) fn find_program(driver: &str) -> Option<Program> {
    match driver {
        // Without this option it would discard the journal, with changes that Windows has not written yet.
        "ntfs3" => {
            Some(Program { driver: "ntfs3", name: "ntfs-3g", package: "ntfs-3g", options: "norecover" })
        }
        "exfat" => {
            Some(Program { driver: "exfat", name: "mount.exfat-fuse", package: "exfat-fuse", options: "rw" })
        }
        _ => None,
    }
}

/// The top of the file system, if a program serves this device already. A second one could not open it.
pub(crate) fn find_served(device: &str) -> Result<Option<Directory>, BackendError> {
    let number = format_device(rustix::fs::stat(device).map_read_error("stat", device.as_ref())?.st_rdev);
    let is_served = |mount: &&Entry| {
        mount.device == number && mount.file_system.starts_with("fuseblk") && mount.root == Path::new("/")
    };
    let open = |mount: &Entry| {
        let top = Directory::open_root(&host_path(&mount.point)).ok()?.named(mount.point.clone());
        // It may have been unmounted since the table was read.
        (format_device(top.stat().ok()?.st_dev) == number).then_some(top)
    };
    Ok(MountTable::load()?.entries().iter().filter(is_served).find_map(open))
}

impl Program {
    /// `refusal` is that of the kernel. The program ends by itself once the last mount is removed.
    pub(crate) fn mount(
        &self,
        device: &str,
        point: &str,
        options: &str,
        refusal: &BackendError,
    ) -> Result<(), BackendError> {
        if !program::is_installed(self.name) {
            let drivers = std::fs::read_to_string("/proc/filesystems").unwrap_or_default();
            return Err(BackendError::Failed(self.advise(&drivers, refusal.message())));
        }
        let command = [self.name, "-o", &format!("{options},{}", self.options), device, point];
        let words = FILE_SYSTEM_PROGRAMS.command(&command);
        let output = program::output(&Vec::from_iter(words.iter().map(String::as_str)), "")?;
        match output.status.code() {
            Some(0) => Ok(()),
            Some(code) if self.name == "ntfs-3g" && NEEDS_WINDOWS.contains(&code) => Err(BackendError::Failed(
                "its NTFS is damaged or was not ejected; plug it into Windows, run `chkdsk /f` on it and eject it there".into(),
            )),
            _ => Err(program::failure(&command, &output)),
        }
    }

    /// `drivers` lists those that the kernel has loaded, which the attempt to mount has made it do.
    fn advise(&self, drivers: &str, refusal: &str) -> String {
        let install = format!("`apt-get install {}`", self.package);
        if drivers.split_whitespace().any(|driver| driver == self.driver) {
            format!(
                "the kernel refuses it, as it does after it was pulled without ejecting; run `chkdsk /f` on it in Windows, \
                 or run {install} here ({refusal})"
            )
        } else {
            format!("this kernel has no driver for its file system; run {install}")
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn tells_a_missing_driver_from_a_dirty_volume() {
        let advise = |drivers| super::find_program("ntfs3").unwrap().advise(drivers, "wrong fs type");
        assert!(advise("\text4\n").ends_with("no driver for its file system; run `apt-get install ntfs-3g`"));
        assert!(advise("\text4\n\tntfs3\n").contains("run `chkdsk /f` on it in Windows"));
    }
}
