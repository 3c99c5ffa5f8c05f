//! The marker of a data directory: an extended attribute that, if possible, no app can change.

use hearth_backends::BackendError;
use hearth_trees::directory::Directory;
use hearth_trees::error::{ReadResultExt, WriteResultExt};
use rustix::fs::XattrFlags;
use rustix::io::Errno;

/// The maximum length of a marker. A UID has 36 bytes.
const MAX_BYTES: usize = 256;

/// The attribute's namespace, detected once at startup.
#[derive(Clone, Copy, Debug)]
pub(super) enum Marker {
    /// Only root can read and write it, so not even an app that owns the directory can change it.
    Trusted,
    /// For processes without root privileges, as in development. The owner of the directory can change it.
    User,
}

impl Marker {
    /// Finds out which attributes this process may set on the root's file system.
    ///
    /// Reading is no test: without privileges, a trusted attribute looks absent.
    pub(super) fn detect(root: &Directory) -> Result<Self, BackendError> {
        for (marker, probe) in [(Self::Trusted, "trusted.hearth.probe"), (Self::User, "user.hearth.probe")] {
            match rustix::fs::fsetxattr(root.fd(), probe, b"1", XattrFlags::empty()) {
                Ok(()) => {
                    return match rustix::fs::fremovexattr(root.fd(), probe) {
                        // Another process that starts at the same time may have removed it.
                        Ok(()) | Err(Errno::NODATA) => Ok(marker),
                        Err(errno) => Err(errno).map_setup_error("set attributes on", root.path()),
                    };
                }
                // The right to set it is checked before the space for it.
                Err(Errno::NOSPC | Errno::DQUOT) => return Ok(marker),
                Err(Errno::PERM | Errno::ACCESS | Errno::NOTSUP) => {}
                Err(errno) => return Err(errno).map_setup_error("set attributes on", root.path()),
            }
        }
        Err(BackendError::Rejected(format!(
            "the file system of {} has no extended attributes, which Hearth needs to mark data directories; use ext4, xfs or btrfs",
            root.path().display()
        )))
    }

    fn name(self) -> &'static str {
        match self {
            Self::Trusted => "trusted.hearth.uid",
            Self::User => "user.hearth.uid",
        }
    }

    /// The marker of a directory, or `None`.
    pub(super) fn read(self, directory: &Directory) -> Result<Option<String>, BackendError> {
        let mut buffer = [0_u8; MAX_BYTES];
        match rustix::fs::fgetxattr(directory.fd(), self.name(), &mut buffer[..]) {
            Ok(length) => {
                let bytes = buffer.get(..length).unwrap_or_default();
                let marker = std::str::from_utf8(bytes).map_err(|_| {
                    BackendError::Unavailable(format!(
                        "the marker of {} is not text",
                        directory.path().display()
                    ))
                })?;
                Ok(Some(marker.to_owned()))
            }
            Err(Errno::NODATA) => Ok(None),
            Err(errno) => Err(errno).map_read_error("read the marker of", directory.path()),
        }
    }

    /// Sets the marker of a directory that has none.
    pub(super) fn write(self, directory: &Directory, marker: &str) -> Result<(), BackendError> {
        self.set(directory, marker, XattrFlags::CREATE)
    }

    /// Sets the marker of a directory and replaces any other.
    pub(super) fn replace(self, directory: &Directory, marker: &str) -> Result<(), BackendError> {
        self.set(directory, marker, XattrFlags::empty())
    }

    fn set(self, directory: &Directory, marker: &str, flags: XattrFlags) -> Result<(), BackendError> {
        if marker.is_empty() || marker.len() > MAX_BYTES {
            return Err(BackendError::Rejected(format!(
                "marker {marker:?} must have 1 to {MAX_BYTES} bytes"
            )));
        }
        rustix::fs::fsetxattr(directory.fd(), self.name(), marker.as_bytes(), flags)
            .map_write_error("mark", directory.path())
    }
}
