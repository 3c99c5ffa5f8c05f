//! [`Disks`] and [`DiskKeys`] on this machine. Programs do the work: mount, mkfs, btrfs, mergerfs and cryptsetup.
//!
//! ```text
//! /mnt/hearth-disks/             a tmpfs, so that no mount point outlives its mount
//!                   NAME/        a Disk
//!                   .NAME        what is mounted there
//!                   .NAME.PART/  a part of a combined Disk
//! STATE/UUID.json                a [`record`] of what cannot be read from the drives
//! STATE/erasures/UID             how far a request has come
//! STATE/credentials/HASH         the account for the share of another NAS
//! ```
//!
//! `devices` lists what is plugged in. `mounting` mounts one file system, with `encryption` below it and the
//! upkeep of a `mirror` above it. `combined` joins several, `parts` finds what one of those hides, and `erase` creates
//! them. `fuse` mounts what the kernel cannot, and `layout` names Hearth's directories on a disk.
//! `network` mounts the share of another NAS.
//! `damage` finds damaged file systems, and `checks` repairs them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use async_trait::async_trait;
use hearth_backends::disks::{
    AttachedDrive, Credentials, DiskContents, DiskRef, DiskSource, ErasureState, FailedAttempts, ObservedDisk,
};
use hearth_backends::{BackendError, DiskKeys, Disks};
use hearth_kinds::ErasureSpec;
use hearth_kinds::disk::{Upkeep, check_uuid};
use hearth_kinds::paths::{MOUNT_ROOT, mount_point};
use hearth_meta::Time;
use hearth_meta::name::check_dns_label;

use crate::base::blocking::run_blocking;
use crate::base::mounts::Mounts;
use crate::base::remote;

pub(crate) mod checks;
mod combined;
pub(crate) mod damage;
pub(crate) mod devices;
mod drive_errors;
mod encryption;
mod erase;
pub(crate) mod fuse;
pub(crate) mod layout;
mod mirror;
mod mounting;
mod network;
pub(crate) mod parts;
mod record;
pub(crate) mod sleep;

pub(crate) use mounting::open_top;

#[derive(Clone)]
pub struct LinuxDisks(Arc<Machine>);

struct Machine {
    state_dir: PathBuf,
    /// Its drive is never erased.
    data_dir: PathBuf,
    mounts: Mounts,
    memory: Mutex<Memory>,
}

/// What a new process may forget.
#[derive(Default)]
struct Memory {
    /// The names of Disks that are being mounted or unmounted, and the UIDs of Erasures that run.
    in_progress: BTreeSet<String>,
    /// By UUID: since when some of its drives have been there without the others.
    incomplete_since: BTreeMap<String, Instant>,
    /// The fingerprints of the devices that the TPM could not unlock.
    refused_by_tpm: BTreeSet<String>,
    /// By the name of the Disk: since when its NAS has not answered.
    silent_since: BTreeMap<String, Instant>,
    /// By the name of the Disk.
    failed_mounts: BTreeMap<String, FailedAttempts>,
}

/// An entry of [`Memory::in_progress`].
struct Turn<'a>(&'a Machine, String);

impl LinuxDisks {
    pub fn new(state_dir: PathBuf, data_dir: PathBuf) -> Self {
        let mounts = Mounts::new(MOUNT_ROOT.into());
        Self(Arc::new(Machine { state_dir, data_dir, mounts, memory: Mutex::default() }))
    }

    async fn call<A: Clone + Send + 'static, T: Send + 'static>(
        &self,
        argument: &A,
        work: impl FnOnce(&Machine, &A) -> Result<T, BackendError> + Send + 'static,
    ) -> Result<T, BackendError> {
        let (machine, argument) = (self.0.clone(), argument.clone());
        run_blocking(move || work(&machine, &argument)).await
    }
}

impl Machine {
    fn memory(&self) -> MutexGuard<'_, Memory> {
        self.memory.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A call that was given up may still be running, since its program cannot be interrupted.
    fn take_turn(&self, subject: &str) -> Result<Turn<'_>, BackendError> {
        match self.memory().in_progress.insert(subject.to_owned()) {
            true => Ok(Turn(self, subject.to_owned())),
            false => Err(BackendError::Unavailable("an earlier change of it is still running".into())),
        }
    }
}

impl Drop for Turn<'_> {
    fn drop(&mut self) {
        self.0.memory().in_progress.remove(&self.1);
    }
}

fn check(disk: &DiskRef) -> Result<(), BackendError> {
    let source = match &disk.source {
        DiskSource::Uuid(uuid) => check_uuid(uuid),
        DiskSource::Combined(parts) => parts.iter().try_for_each(|part| check_dns_label(part)),
        DiskSource::Network(source) => source.share.check(),
    };
    check_dns_label(&disk.name).and(source).map_err(BackendError::Rejected)
}

#[async_trait]
impl Disks for LinuxDisks {
    async fn list_drives(&self) -> Result<Vec<AttachedDrive>, BackendError> {
        self.call(&(), |machine, ()| devices::Devices::list()?.drives(&machine.data_dir)).await
    }

    async fn inspect(&self, disk: &DiskRef) -> Result<ObservedDisk, BackendError> {
        check(disk)?;
        self.call(disk, |machine, disk| match &disk.source {
            DiskSource::Uuid(uuid) => machine.observe(disk, uuid),
            DiskSource::Combined(parts) => machine.observe_combined(&disk.name, parts),
            DiskSource::Network(source) => machine.observe_network(disk, source),
        })
        .await
    }

    async fn survey(&self, name: &str) -> Result<Option<DiskContents>, BackendError> {
        check_dns_label(name).map_err(BackendError::Rejected)?;
        let name = name.to_owned();
        remote::run_at(mount_point(&name).into(), move || sleep::survey(&name)).await
    }

    async fn mount(&self, disk: &DiskRef) -> Result<(), BackendError> {
        check(disk)?;
        self.call(disk, |machine, disk| {
            let _turn = machine.take_turn(&disk.name)?;
            match &disk.source {
                DiskSource::Uuid(uuid) => {
                    checks::ensure_not_checked(uuid)?;
                    machine.mount(disk, uuid).inspect_err(|error| damage::note_refusal(uuid, error))
                }
                DiskSource::Combined(parts) => machine.mount_combined(&disk.name, parts),
                DiskSource::Network(source) => machine.mount_network(disk, source),
            }
        })
        .await
    }

    async fn unmount(&self, disk: &DiskRef, forgets_key: bool) -> Result<(), BackendError> {
        check(disk)?;
        self.call(disk, move |machine, disk| {
            let _turn = machine.take_turn(&disk.name)?;
            match &disk.source {
                DiskSource::Uuid(uuid) => machine.unmount(&disk.name, uuid, forgets_key),
                DiskSource::Combined(_) => machine.unmount_combined(&disk.name),
                DiskSource::Network(_) => machine.unmount_network(disk, forgets_key),
            }
        })
        .await
    }

    async fn start_upkeep(&self, disk: &DiskRef, task: Upkeep, now: &Time) -> Result<(), BackendError> {
        check(disk)?;
        let now = now.clone();
        self.call(disk, move |machine, disk| machine.start_upkeep(disk, task, now)).await
    }

    async fn inspect_erasure(&self, uid: &str) -> Result<ErasureState, BackendError> {
        self.call(&uid.to_owned(), |machine, uid| machine.inspect_erasure(uid)).await
    }

    async fn erase(&self, uid: &str, spec: &ErasureSpec, in_use: &[String]) -> Result<(), BackendError> {
        let request = (uid.to_owned(), spec.clone(), in_use.to_vec());
        self.call(&request, |machine, (uid, spec, in_use)| machine.erase(uid, spec, in_use)).await
    }
}

#[async_trait]
impl DiskKeys for LinuxDisks {
    async fn unlock(&self, uuid: &str, secret: &str) -> Result<bool, BackendError> {
        self.call(&[uuid, secret].map(str::to_owned), |machine, [uuid, secret]| machine.unlock(uuid, secret))
            .await
    }

    async fn show_recovery_key(&self, uuid: &str) -> Result<String, BackendError> {
        self.call(&uuid.to_owned(), |machine, uuid| machine.find_unconfirmed_key(uuid)).await
    }

    async fn confirm_recovery_key(
        &self,
        uuid: &str,
        text: &str,
        passphrase: Option<&str>,
    ) -> Result<bool, BackendError> {
        let request = (uuid.to_owned(), text.to_owned(), passphrase.map(str::to_owned));
        self.call(&request, |machine, (uuid, text, passphrase)| {
            machine.confirm_key(uuid, text, passphrase.as_deref())
        })
        .await
    }

    async fn find_credentials_version(&self, uid: &str) -> Result<Option<String>, BackendError> {
        self.call(&uid.to_owned(), |machine, uid| Ok(machine.load_credentials(uid)?.map(|it| it.version)))
            .await
    }

    async fn save_credentials(&self, credentials: &Credentials) -> Result<(), BackendError> {
        self.call(credentials, Machine::save_credentials).await
    }
}
