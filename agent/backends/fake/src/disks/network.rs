//! The other NAS of the fake machine. Every server has every share and takes every password, unless a test says otherwise.

use std::collections::BTreeMap;
use std::time::Duration;

use hearth_backends::disks::{
    Credentials, DiskRef, DiskState, FailedAttempts, MountFault, NetworkSource, NetworkState, ObservedDisk,
};
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::fingerprint;

/// Every fake NAS refuses this password.
pub const WRONG_NAS_PASSWORD: &str = "wrong";

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Network {
    /// By server: how a mount fails, and since when.
    faults: BTreeMap<String, (MountFault, Duration)>,
    /// By the UID of the Disk.
    pub(super) credentials: BTreeMap<String, Credentials>,
    /// By the name of the Disk: the share and the account that it is mounted with.
    mounts: BTreeMap<String, String>,
    /// By the name of the Disk: the server of its last mount.
    servers: BTreeMap<String, String>,
    /// By the name of the Disk.
    failures: BTreeMap<String, FailedAttempts>,
    /// The password of each attempt to mount a share.
    attempts: Vec<Option<String>>,
}

impl Network {
    /// What a new mount would be made with, and its password.
    fn describe(
        &self,
        disk: &DiskRef,
        source: &NetworkSource,
    ) -> Result<(String, Option<String>), NetworkState> {
        let account = source.share.find_account(self.credentials.get(&disk.uid).cloned())?;
        let note = format!("{} {}", source.share, fingerprint(&serde_json::json!(account).to_string()));
        Ok((note, account.map(|account| account.password)))
    }

    pub(super) fn has_mount(&self, name: &str) -> bool {
        self.mounts.contains_key(name)
    }

    /// The server of the Disk with this name, if it is a mounted share.
    pub(super) fn find_server(&self, name: &str) -> Option<&str> {
        self.mounts.get(name).and(self.servers.get(name)).map(String::as_str)
    }

    pub(super) fn observe(&self, disk: &DiskRef, source: &NetworkSource, now: Duration) -> ObservedDisk {
        let (mount, attempts) = (self.mounts.get(&disk.name), self.failures.get(&disk.name));
        let (is_its_mount, obstacle) = match self.describe(disk, source) {
            Ok((note, _)) => (
                mount == Some(&note),
                attempts.and_then(|it| it.state(&format!("{note} {}", source.request), now)),
            ),
            Err(state) => (mount.is_some() && state == NetworkState::CredentialsAwaited, Some(state)),
        };
        let mounted = match self.faults.get(source.share.server()) {
            _ if !is_its_mount => None,
            Some((_, since)) => {
                NetworkState::after_silence(now.saturating_sub(*since)).map(DiskState::Network)
            }
            None => Some(DiskState::Mounted),
        };
        ObservedDisk {
            has_stale_mount: mount.is_some() && mounted.is_none(),
            is_remembered: self.credentials.contains_key(&disk.uid) || attempts.is_some(),
            state: mounted.or(obstacle.map(DiskState::Network)).unwrap_or(DiskState::Unmounted),
            ..ObservedDisk::default()
        }
    }

    /// Returns whether it has made a new mount.
    pub(super) fn mount(&mut self, disk: &DiskRef, source: &NetworkSource, now: Duration) -> bool {
        let is_due = matches!(
            self.observe(disk, source, now).state,
            DiskState::Unmounted | DiskState::Network(NetworkState::Failed { is_due: true, .. })
        );
        let Some((note, password)) = self.describe(disk, source).ok().filter(|_| is_due) else {
            return false;
        };
        let refusal = (password.as_deref() == Some(WRONG_NAS_PASSWORD)).then_some(MountFault::SignInRefused);
        self.attempts.push(password);
        let earlier = self.failures.remove(&disk.name);
        let Some(fault) = self.faults.get(source.share.server()).map(|(fault, _)| fault.clone()).or(refusal)
        else {
            self.mounts.insert(disk.name.clone(), note);
            self.servers.insert(disk.name.clone(), source.share.server().to_owned());
            return true;
        };
        let inputs = format!("{note} {}", source.request);
        self.failures.insert(disk.name.clone(), FailedAttempts::after(earlier, inputs, fault, now));
        false
    }

    pub(super) fn unmount(&mut self, disk: &DiskRef, forgets_key: bool) {
        self.mounts.remove(&disk.name);
        if forgets_key {
            self.credentials.remove(&disk.uid);
            self.failures.remove(&disk.name);
        }
    }
}

impl Machine {
    /// Makes new mounts of this server fail and those that exist fall silent, or ends that.
    pub fn set_nas_fault(&self, server: &str, fault: Option<MountFault>) {
        let now = self.clock().elapsed();
        self.update(|state| match fault {
            Some(fault) => state.storage.network.faults.insert(server.to_owned(), (fault, now)),
            None => state.storage.network.faults.remove(server),
        });
    }

    /// The password of each attempt to mount a share, the oldest first.
    pub fn nas_attempts(&self) -> Vec<Option<String>> {
        self.read_state(|state| state.storage.network.attempts.clone())
    }
}

impl super::Storage {
    /// Whether the Disk of this name is the mounted share of a NAS.
    pub(crate) fn is_on_nas(&self, disk: &str) -> bool {
        self.network.has_mount(disk)
    }

    /// Whether a path is on the share of a NAS that does not answer, or that could not be mounted.
    pub(crate) fn is_nas_silent(&self, path: &str) -> bool {
        let Some((disk, _)) = hearth_kinds::paths::split_path(path) else { return false };
        let Some(note) = self.network.mounts.get(disk) else {
            return self.network.failures.contains_key(disk);
        };
        let server = note.trim_start_matches('/').split(['/', ':']).next().unwrap_or_default();
        self.network.faults.contains_key(server)
    }
}
