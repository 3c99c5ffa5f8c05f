//! Creates one ID-mapped mount. The agent's unit may not mount, and the mount(8) of Debian 12 cannot map IDs, so this
//! executable runs again as `hearth agent map-mount` and reads its request from standard input.

use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::process::{ExitCode, Stdio};

use hearth_backends::BackendError;
use rustix::io::Errno;
use serde::{Deserialize, Serialize};

use crate::base::program;
use crate::base::transient::Unit;
use crate::storage::id_map::IdMap;

const MAPPED_MOUNTS: Unit = Unit {
    name: "mapped-mounts",
    properties: &[
        // The last three write the maps of a user namespace.
        "CapabilityBoundingSet=CAP_SYS_ADMIN CAP_SYS_PTRACE CAP_DAC_READ_SEARCH CAP_SETUID CAP_SETGID CAP_SETFCAP",
        "NoNewPrivileges=yes",
        "RestrictAddressFamilies=AF_UNIX",
        crate::base::transient::CEILING,
    ],
};

/// The values are exit codes.
#[derive(Clone, Copy)]
pub(super) enum Outcome {
    Mounted = 0,
    /// The file system cannot map IDs, and nothing was mounted.
    Unsupported = 3,
}

#[derive(Serialize, Deserialize)]
struct Request {
    source: PathBuf,
    target: PathBuf,
    /// `None` keeps the owners.
    ids: Option<IdMap>,
}

pub(super) fn create(source: &Path, target: &Path, ids: Option<IdMap>) -> Result<Outcome, BackendError> {
    let request = serde_json::to_string(&Request { source: source.into(), target: target.into(), ids });
    let request = request.map_err(|error| BackendError::Rejected(error.to_string()))?;
    // An upgrade may have replaced the file. With `env`, the kernel follows this link and not systemd.
    let executable = format!("/proc/{}/exe", std::process::id());
    let words = MAPPED_MOUNTS.command(&["env", &executable, "agent", "map-mount"]);
    let output = program::output(&Vec::from_iter(words.iter().map(String::as_str)), &request)?;
    let mut outcomes = [Outcome::Mounted, Outcome::Unsupported].into_iter();
    outcomes.find(|outcome| output.status.code() == Some(*outcome as i32)).ok_or_else(|| {
        BackendError::Failed(format!(
            "cannot map the owners of {} ({}); with Docker's userns-remap, Hearth needs root outside of LXC, and \
             Linux 5.15 or newer",
            source.display(),
            String::from_utf8_lossy(&output.stderr).trim()
        ))
    })
}

/// The whole of `hearth agent map-mount`.
pub fn run_map_mount() -> ExitCode {
    let request = serde_json::from_reader(io::stdin()).map_err(io::Error::from);
    match request.and_then(|request| mount(&request)) {
        Ok(outcome) => ExitCode::from(outcome as u8),
        Err(error) => {
            // Without standard error, the exit code still reports the failure.
            let _ = writeln!(io::stderr(), "{error}");
            ExitCode::FAILURE
        }
    }
}

/// The mount appears only with the last call, so a crash leaves all of it or nothing.
fn mount(request: &Request) -> io::Result<Outcome> {
    let detached = kernel::clone_mount(&request.source)?;
    kernel::protect(&detached)?;
    if let Some(ids) = request.ids {
        match kernel::map_ids(&detached, &create_user_namespace(ids)?) {
            Err(error) if Errno::from_io_error(&error) == Some(Errno::INVAL) => {
                return Ok(Outcome::Unsupported);
            }
            other => other?,
        }
    }
    kernel::attach(&detached, &request.target).map(|()| Outcome::Mounted)
}

/// The kernel takes the map of a mount from a user namespace, which needs a process until it is opened.
fn create_user_namespace(ids: IdMap) -> io::Result<std::fs::File> {
    let command = ["unshare", "--user", "sh", "-c", "echo; read -r _"];
    let mut child = program::start_filter(&command, Stdio::piped(), Stdio::piped())?;
    if child.stdout.as_mut().is_none_or(|output| output.read_exact(&mut [0]).is_err()) {
        return Err(io::Error::other(program::failure(&command, &child.wait_with_output()?).to_string()));
    }
    let process = PathBuf::from(format!("/proc/{}", child.id()));
    std::fs::write(process.join("uid_map"), ids.users.mount_map())?;
    std::fs::write(process.join("gid_map"), ids.groups.mount_map())?;
    let namespace = std::fs::File::open(process.join("ns/user"))?;
    child.wait().map(|_| namespace)
}

#[expect(unsafe_code, reason = "rustix has no mount_setattr, and glibc has these calls only since 2.36")]
mod kernel {
    use std::ffi::{CString, c_long};
    use std::fs::File;
    use std::io;
    use std::os::fd::{AsRawFd, FromRawFd as _, OwnedFd};
    use std::path::Path;

    // These numbers are the same on x86-64 and ARM.
    const OPEN_TREE: c_long = 428;
    const MOVE_MOUNT: c_long = 429;
    const MOUNT_SETATTR: c_long = 442;
    const AT_FDCWD: c_long = -100;
    const AT_EMPTY_PATH: c_long = 0x1000;
    const OPEN_TREE_CLONE: c_long = 1;
    const OPEN_TREE_CLOEXEC: c_long = 0x8_0000;
    const MOVE_MOUNT_F_EMPTY_PATH: c_long = 4;
    const MOUNT_ATTR_NOSUID: u64 = 2;
    const MOUNT_ATTR_NODEV: u64 = 4;
    const MOUNT_ATTR_IDMAP: u64 = 0x10_0000;
    const MS_PRIVATE: u64 = 1 << 18;

    /// `struct mount_attr`.
    #[repr(C)]
    #[derive(Default)]
    struct Attributes {
        set: u64,
        clear: u64,
        propagation: u64,
        user_namespace: u64,
    }

    unsafe extern "C" {
        fn syscall(number: c_long, ...) -> c_long;
    }

    pub(super) fn clone_mount(source: &Path) -> io::Result<OwnedFd> {
        let (source, flags) = (c_path(source)?, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC);
        // SAFETY: the path ends with a null byte, and the result is a new descriptor that nothing else owns.
        unsafe { Ok(OwnedFd::from_raw_fd(check(syscall(OPEN_TREE, AT_FDCWD, source.as_ptr(), flags))?)) }
    }

    /// Private, so that removing it never unmounts anything at the source.
    pub(super) fn protect(mount: &OwnedFd) -> io::Result<()> {
        let set = MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV;
        set_attributes(mount, &Attributes { set, propagation: MS_PRIVATE, ..Attributes::default() })
    }

    pub(super) fn map_ids(mount: &OwnedFd, namespace: &File) -> io::Result<()> {
        let user_namespace = namespace.as_raw_fd().unsigned_abs().into();
        set_attributes(mount, &Attributes { set: MOUNT_ATTR_IDMAP, user_namespace, ..Attributes::default() })
    }

    pub(super) fn attach(mount: &OwnedFd, target: &Path) -> io::Result<()> {
        let (mount, target, flags) =
            (c_long::from(mount.as_raw_fd()), c_path(target)?, MOVE_MOUNT_F_EMPTY_PATH);
        // SAFETY: both paths end with a null byte, and the kernel only reads them.
        check(unsafe { syscall(MOVE_MOUNT, mount, c"".as_ptr(), AT_FDCWD, target.as_ptr(), flags) }).map(drop)
    }

    fn set_attributes(mount: &OwnedFd, attributes: &Attributes) -> io::Result<()> {
        let (mount, size) = (c_long::from(mount.as_raw_fd()), size_of::<Attributes>());
        let attributes = std::ptr::from_ref(attributes);
        // SAFETY: the structure has the kernel's layout and the given size, and the kernel only reads it.
        check(unsafe { syscall(MOUNT_SETATTR, mount, c"".as_ptr(), AT_EMPTY_PATH, attributes, size) })
            .map(drop)
    }

    fn c_path(path: &Path) -> io::Result<CString> {
        Ok(CString::new(path.as_os_str().as_encoded_bytes())?)
    }

    fn check(result: c_long) -> io::Result<i32> {
        i32::try_from(result).ok().filter(|result| *result >= 0).ok_or_else(io::Error::last_os_error)
    }
}
