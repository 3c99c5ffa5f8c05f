//! Encrypts drives with LUKS2, and unlocks them.
//!
//! The secret that has opened a disk stays in `/run`, which is memory. So the disk returns by itself after it was
//! unplugged, and a new drive can join a mirror. Both drives of a mirror have the same header, and so the same keys.

use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use hearth_backends::BackendError;
use hearth_backends::disk_keys::{MAX_PASSPHRASE_BYTES, check_passphrase};
use hearth_backends::disks::DiskState;
use hearth_backends::repositories::{proves_key, tidy_key};
use hearth_kinds::disk::check_uuid;

use super::Machine;
use super::devices::{Device, Devices, Member, UNLOCKED_PREFIX, has_udev};
use super::record::Record;
use crate::base::private_files::generate_key;
use crate::base::transient::DISKS;
use crate::base::{private_files, program};

const KEY_DIR: &str = "/run/hearth-disk-keys";
/// A small machine must be able to unlock a disk that was made on a large one.
const PASSPHRASE_MEMORY_KIB: &str = "262144";
/// cryptsetup's exit code for a secret that fits no slot.
const WRONG_SECRET: i32 = 2;

fn key_path(uuid: &str) -> Result<PathBuf, BackendError> {
    check_uuid(uuid).map_err(BackendError::Rejected)?;
    Ok(Path::new(KEY_DIR).join(uuid.to_lowercase()))
}

fn key_option(uuid: &str) -> Result<String, BackendError> {
    Ok(format!("--key-file={}", key_path(uuid)?.display()))
}

fn has_tpm() -> bool {
    Path::new("/dev/tpmrm0").exists()
}

fn cryptsetup(arguments: &[&str], input: &str) -> Result<(), BackendError> {
    program::run_long(&DISKS, &[&["cryptsetup", "--batch-mode"], arguments].concat(), input)
}

/// lsblk lags behind until udev has read what has changed.
pub(super) fn wait_for_udev() {
    if has_udev() {
        drop(program::run(&["udevadm", "settle", "--timeout=15"], ""));
    }
}

/// What [`Machine::open_encrypted`] makes of a device.
pub(super) fn unlocked_path(uuid: &str, device: &Device) -> String {
    format!("{UNLOCKED_PREFIX}{}-{}", uuid.to_lowercase(), device.name())
}

/// Locks each device as soon as nothing uses it, also one whose drive is gone.
pub(super) fn close_all(uuid: &str) -> Result<(), BackendError> {
    let prefix = format!("{UNLOCKED_PREFIX}{}-", uuid.to_lowercase());
    let all = crate::base::kernel::list(Path::new("/dev/mapper")).unwrap_or_default();
    let own = all.iter().filter_map(|path| path.to_str().filter(|path| path.starts_with(&prefix)));
    own.into_iter().try_for_each(|path| cryptsetup(&["close", "--deferred", path], ""))
}

/// Comes before anything is erased.
pub(super) fn check_available() -> Result<(), BackendError> {
    program::require("cryptsetup", "cryptsetup-bin")?;
    let missing = || BackendError::Failed("this kernel has no device mapper, which encryption needs".into());
    Path::new("/dev/mapper/control").exists().then_some(()).ok_or_else(missing)
}

/// Binds the key to the state of Secure Boot only, so that it survives updates of the kernel.
fn give_key_to_tpm(uuid: &str, device: &Device) -> Result<(), BackendError> {
    let key = format!("--unlock-key-file={}", key_path(uuid)?.display());
    let enroll = ["systemd-cryptenroll", "--tpm2-device=auto", "--tpm2-pcrs=7", &key, &device.path];
    // In one call it would keep a slot with the same policy, although a new or cleared TPM cannot open that.
    program::run_long(&DISKS, &["systemd-cryptenroll", "--wipe-slot=tpm2", &device.path], "")?;
    program::run_long(&DISKS, &enroll, "")
}

/// Gives a new drive the keys of another one.
pub(super) fn copy_header(uuid: &str, from: &Device, to: &Device) -> Result<(), BackendError> {
    let file = key_path(uuid)?.with_extension("header");
    let option = format!("--header-backup-file={}", file.display());
    hearth_trees::directory::create_root(Path::new(KEY_DIR)).and_then(|()| private_files::remove(&file))?;
    let copied = cryptsetup(&["luksHeaderBackup", &option, &from.path], "")
        .and_then(|()| cryptsetup(&["luksHeaderRestore", &option, &to.path], ""));
    private_files::remove(&file).and(copied)?;
    cryptsetup(&["luksUUID", "--uuid", &private_files::random_id()?, &to.path], "")
}

impl Machine {
    pub(super) fn observe_locked(
        &self,
        uuid: &str,
        members: &[Member<'_>],
        record: &Record,
    ) -> Result<DiskState, BackendError> {
        let has_key = key_path(uuid)?.exists();
        let is_refused = |it: &Member<'_>| self.memory().refused_by_tpm.contains(&it.device.fingerprint());
        Ok(match check_available() {
            Err(error) => DiskState::Unusable(format!("It is encrypted, and {}", error.message())),
            Ok(()) if record.is_key_unconfirmed && has_key => DiskState::KeyUnconfirmed,
            Ok(()) if record.is_key_unconfirmed => DiskState::Unusable(
                "The machine restarted before its recovery key was confirmed, so that is lost; it holds no files, so \
                 remove the Disk and erase the drive again"
                    .into(),
            ),
            Ok(()) if has_key || has_tpm() && !members.iter().any(is_refused) => DiskState::Unmounted,
            Ok(()) => DiskState::Locked,
        })
    }

    /// It stays locked if neither the known secret nor the TPM fits.
    pub(super) fn open_encrypted(&self, uuid: &str, device: &Device) -> Result<(), BackendError> {
        let path = unlocked_path(uuid, device);
        let open =
            |how: &str| cryptsetup(&["open", how, &device.path, path.trim_start_matches("/dev/mapper/")], "");
        if key_path(uuid)?.exists() {
            open(&key_option(uuid)?)?;
        } else if let Err(error) = open("--token-only") {
            tracing::info!(%error, device = device.path, "the TPM does not unlock a disk");
            self.memory().refused_by_tpm.insert(device.fingerprint());
        }
        wait_for_udev();
        Ok(())
    }

    /// Creates the header with a new recovery key, which has too many bits to need a slow derivation.
    pub(super) fn encrypt(&self, uuid: &str, device: &Device) -> Result<(), BackendError> {
        self.update_record(uuid, |record| record.is_key_unconfirmed = true)?;
        let key =
            generate_key().map_err(|error| BackendError::Failed(format!("cannot create a key: {error}")))?;
        private_files::save(&key_path(uuid)?, &key, 0o600)?;
        let derivation = ["--pbkdf=pbkdf2", "--pbkdf-force-iterations=1000"];
        let format = ["luksFormat", "--type=luks2", "--label", uuid, &key_option(uuid)?, &device.path];
        cryptsetup(&[format.as_slice(), &derivation].concat(), "")?;
        match has_tpm().then(|| give_key_to_tpm(uuid, device)) {
            Some(Ok(())) => return self.update_record(uuid, |record| record.has_tpm_key = true),
            Some(Err(error)) => {
                tracing::warn!(%error, "the TPM takes no key, so the disk needs a passphrase")
            }
            None => {}
        }
        Ok(())
    }

    pub(super) fn forget_key(&self, uuid: &str) -> Result<(), BackendError> {
        if self.load_record(uuid)?.is_key_unconfirmed {
            Ok(())
        } else {
            private_files::remove(&key_path(uuid)?)
        }
    }

    pub(super) fn unlock(&self, uuid: &str, typed: &str) -> Result<bool, BackendError> {
        // Each attempt takes seconds and much memory, which also limits guessing.
        static TRYING: Mutex<()> = Mutex::new(());
        let _trying = TRYING.lock().unwrap_or_else(PoisonError::into_inner);
        let (devices, record) = (Devices::list()?, self.load_record(uuid)?);
        let members = devices.members(uuid);
        let first = members.iter().find(|member| member.device.is_encrypted() && !record.is_key_unconfirmed);
        let first =
            first.ok_or_else(|| BackendError::NotFound("no such locked disk is plugged in".into()))?;
        let test = [
            "cryptsetup",
            "open",
            "--test-passphrase",
            "--disable-external-tokens",
            "--key-file=-",
            &first.device.path,
        ];
        let secrets = tidy_key(typed).into_iter().chain([typed.to_owned()]);
        for secret in secrets.filter(|secret| (1..=MAX_PASSPHRASE_BYTES).contains(&secret.len())) {
            let words = DISKS.command(&test);
            if program::check(&Vec::from_iter(words.iter().map(String::as_str)), &secret, WRONG_SECRET)? {
                private_files::save(&key_path(uuid)?, &secret, 0o600)?;
                // An update of the firmware has changed what the TPM measures.
                if record.has_tpm_key && self.memory().refused_by_tpm.remove(&first.device.fingerprint()) {
                    let renewed = members.iter().try_for_each(|member| give_key_to_tpm(uuid, member.device));
                    self.update_record(uuid, |record| record.has_tpm_key = renewed.is_ok())?;
                }
                return Ok(true);
            }
        }
        Ok(false)
    }

    pub(super) fn find_unconfirmed_key(&self, uuid: &str) -> Result<String, BackendError> {
        let key = private_files::load(&key_path(uuid)?)?
            .filter(|_| self.load_record(uuid).is_ok_and(|it| it.is_key_unconfirmed));
        key.ok_or_else(|| {
            BackendError::NotFound(
                "only the recovery key of a new disk is shown, until it is confirmed".into(),
            )
        })
    }

    pub(super) fn confirm_key(
        &self,
        uuid: &str,
        text: &str,
        passphrase: Option<&str>,
    ) -> Result<bool, BackendError> {
        let _turn = self.take_turn(uuid)?;
        if !proves_key(text, &self.find_unconfirmed_key(uuid)?) {
            return Ok(false);
        }
        check_passphrase(passphrase, self.load_record(uuid)?.has_tpm_key)?;
        let devices = Devices::list()?;
        let members = devices.members(uuid);
        if members.is_empty() {
            return Err(BackendError::NotFound("it is not plugged in".into()));
        }
        for (member, passphrase) in members.iter().zip(passphrase.into_iter().cycle()) {
            let add = [
                "luksAddKey",
                "--pbkdf-memory",
                PASSPHRASE_MEMORY_KIB,
                &key_option(uuid)?,
                &member.device.path,
                "-",
            ];
            cryptsetup(&add, passphrase)?;
        }
        wait_for_udev();
        self.update_record(uuid, |record| record.is_key_unconfirmed = false).map(|()| true)
    }
}
