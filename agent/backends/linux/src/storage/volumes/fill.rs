//! Replaces a new data directory by a copy of a directory that is not Hearth's.

use std::io::{self, ErrorKind};

use hearth_backends::BackendError;
use hearth_backends::snapshots::rounded_up;
use hearth_backends::volumes::DataDir;
use hearth_trees::directory::{Directory, flush};
use hearth_trees::job::Job;
use hearth_trees::verified::Use;
use hearth_trees::{verified, walk};
use rustix::fs::XattrFlags;

use super::Disk;
use crate::base::room;
use crate::storage::id_map::IdMap;

/// In the instance's directory. After an interruption, the copy in it is continued.
pub(crate) const STAGING_DIR: &str = ".hearth-import";
const COPY: &str = "copy";
/// An attribute of the copy, so that it arrives with it. A request that is repeated later must not replace newer data.
const RECEIPT: &str = "user.hearth.filled";

impl Disk {
    pub(crate) fn fill_once(
        &self,
        data_dir: &DataDir,
        original: &Directory,
        ids: Option<IdMap>,
        job: &Job,
    ) -> Result<(), BackendError> {
        let (instance, receipt) = (self.instance_dir(&data_dir.instance)?, data_dir.to_string());
        let (present, mut found) = (self.open_marked(&data_dir.instance, &data_dir.path)?, [0; 2048]);
        if rustix::fs::fgetxattr(present.fd(), RECEIPT, &mut found[..])
            .is_ok_and(|length| found[..length] == *receipt.as_bytes())
        {
            return instance.delete(STAGING_DIR);
        }
        let staging = instance.ensure_own(STAGING_DIR)?;
        let copy = staging.ensure_own(COPY)?;
        let copied = copy_tree(original, &copy, job).and_then(|()| {
            ids.map_or(Ok(()), |ids| ids.unshift_tree(&copy))?;
            Ok(rustix::fs::fsetxattr(copy.fd(), RECEIPT, receipt.as_bytes(), XattrFlags::empty())?)
        });
        if let Err(error) = copied {
            // Nobody may ask again, and a partial copy would keep a full disk full.
            instance.delete(STAGING_DIR)?;
            return Err(match job.advance(0) {
                Ok(()) => BackendError::Failed(format!("cannot copy {}: {error}", original.path().display())),
                Err(_) => BackendError::Unavailable("the copy was interrupted".into()),
            });
        }
        flush(&copy)?;
        {
            let _lock = self.open_locked()?;
            self.unmount(&data_dir.instance)?;
            self.exchange(data_dir, &copy, (&staging, COPY))?;
        }
        instance.delete(STAGING_DIR)
    }
}

fn copy_tree(original: &Directory, copy: &Directory, job: &Job) -> io::Result<()> {
    let ((all, _), (done, _)) = (walk::survey(original.fd())?, walk::survey(copy.fd())?);
    job.set_total(all.content_bytes, 1);
    job.advance(done.content_bytes)?;
    room::check_copy(copy.fd(), all.disk_bytes.saturating_sub(done.disk_bytes)).map_err(
        |error| match error.kind() {
            ErrorKind::StorageFull => {
                io::Error::other(format!("the disk has no room for {}", rounded_up(all.disk_bytes)))
            }
            _ => error,
        },
    )?;
    verified::copy(original, copy, Use::Ended, job)
}
