//! The hashes of invitations and recovery codes, the public keys of passkeys, and the secrets of second factors.
//!
//! They are in a file beside the certificates and not in the store, so that no role, export, history or support bundle
//! can contain them. Records are found by the UID of their User: a new User with an old name inherits nothing.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use hearth_engine::Object;
use hearth_kinds::User;
use hearth_meta::Time;
use hearth_wire::ApiError;
use serde::{Deserialize, Serialize};

use super::internal;
use super::totp::Totp;
use super::webauthn::Passkey;
use crate::private_file;

/// The file's path in the data directory.
pub(crate) const FILE: &str = "pki/sign-in.json";
const DAMAGED: &str = "pki/sign-in.json is damaged; delete it, which revokes all invitations, recovery codes, passkeys and 2FA secrets";

#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Records {
    /// Somebody has had a password. The first run never returns, even if all users are deleted.
    pub(super) is_set_up: bool,
    pub(super) people: BTreeMap<String, Record>,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Record {
    pub(super) invite: Option<Invite>,
    pub(super) recovery_code: Option<SaltedHash>,
    pub(super) passkeys: Vec<Passkey>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) second_factor: Option<Totp>,
    /// The hashes of the keys of browsers in which the user has signed in, newest first.
    pub(super) devices: Vec<String>,
    pub(super) password_changes: u64,
    pub(super) last_sign_in: Option<Time>,
}

impl Record {
    fn revoke_codes(&mut self) {
        (self.invite, self.recovery_code) = (None, None);
    }
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Invite {
    pub(super) sha256: String,
    pub(super) expires_at: Time,
    /// The UID of the admin's User. The invitation ends with their role.
    pub(super) created_by: Option<String>,
    /// Whether the admin chose to reset the user's 2FA as well.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) resets_second_factor: bool,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct SaltedHash {
    pub(super) salt: String,
    pub(super) argon2id: String,
}

#[derive(Clone)]
pub(crate) struct RecordFile {
    path: PathBuf,
    writing: Arc<Mutex<()>>,
}

impl RecordFile {
    pub(crate) fn new(data_dir: &Path) -> Self {
        Self { path: data_dir.join(FILE), writing: Arc::default() }
    }

    pub(super) fn load(&self) -> Result<Records, ApiError> {
        self.read().map_err(internal)
    }

    fn read(&self) -> anyhow::Result<Records> {
        let Some(text) = private_file::read(&self.path)? else { return Ok(Records::default()) };
        // The parser's message may quote the file.
        serde_json::from_str(&text).map_err(|_| anyhow::anyhow!(DAMAGED))
    }

    /// The UID of each user, and whether they have an invitation and a recovery code.
    pub(crate) fn list_codes(&self) -> anyhow::Result<Vec<(String, bool, bool)>> {
        let records = self.read()?.people.into_iter();
        Ok(records
            .map(|(uid, record)| (uid, record.invite.is_some(), record.recovery_code.is_some()))
            .collect())
    }

    /// Revokes all invitations and recovery codes.
    pub(crate) fn revoke_codes(&self) -> anyhow::Result<()> {
        let mut records = self.read()?;
        if records.people.is_empty() {
            return Ok(());
        }
        records.people.values_mut().for_each(Record::revoke_codes);
        private_file::write(&self.path, &serde_json::to_string(&records)?)
    }

    /// Returns the file's content after a restore. A user's current record wins over the `saved` one, whose invitation
    /// and recovery code may have been used or revoked since.
    pub(crate) fn merge_with_backup(&self, saved: Option<&str>) -> anyhow::Result<String> {
        let parse = |text: &str| serde_json::from_str::<Records>(text).ok();
        // A restore is the way to replace a damaged file.
        let mut records = private_file::read(&self.path)?.as_deref().and_then(parse).unwrap_or_default();
        let saved = saved.map_or(Some(Records::default()), parse);
        let saved = saved
            .ok_or_else(|| anyhow::anyhow!("{FILE} in the backup is damaged; restore another backup"))?;
        records.is_set_up |= saved.is_set_up;
        for (uid, mut record) in saved.people {
            // On a new server, a sign-in during the restore creates a record that lacks the user's 2FA.
            if records
                .people
                .get(&uid)
                .is_none_or(|current| current.password_changes < record.password_changes)
            {
                record.revoke_codes();
                records.people.insert(uid, record);
            }
        }
        Ok(serde_json::to_string(&records)?)
    }

    pub(super) fn load_record(&self, user: &Object) -> Result<Record, ApiError> {
        Ok(self.load()?.people.remove(user.uid()).unwrap_or_default())
    }

    /// Returns when the change is durable.
    pub(super) async fn update(
        &self,
        user: &Object,
        change: impl FnOnce(&mut Record) + Send + 'static,
    ) -> Result<(), ApiError> {
        let (file, user) = (self.clone(), user.clone());
        let write = move || {
            let _writing = file.writing.lock().unwrap_or_else(PoisonError::into_inner);
            let mut records = file.load()?;
            let record = records.people.entry(user.uid().to_owned()).or_default();
            change(record);
            records.is_set_up |=
                record.password_changes > 0 || user.status_of::<User>().is_some_and(|it| it.has_password);
            private_file::write(&file.path, &serde_json::to_string(&records).map_err(internal)?)
                .map_err(internal)
        };
        tokio::task::spawn_blocking(write).await.map_err(internal)?
    }
}

#[cfg(test)]
mod tests {
    use hearth_meta::Timestamp;

    use super::RecordFile;
    use crate::record::{listed, since, unpack};

    #[test]
    fn credentials_of_an_earlier_release_open() {
        for release in since("6feb8e34").iter().map(|it| unpack(it)) {
            let users = listed(release.path(), "apis+hearth.dev+v1+users");
            let carla = users.iter().find(|user| user["metadata"]["name"] == "carla").unwrap();
            let records = RecordFile::new(&release.path().join("data/server")).read().unwrap();
            let record = &records.people[carla["metadata"]["uid"].as_str().unwrap()];
            assert!(records.is_set_up && record.recovery_code.is_some() && record.password_changes == 1);
            assert!(record.invite.as_ref().unwrap().resets_second_factor);
            let (totp, time) = (record.second_factor.as_ref().unwrap(), Timestamp::from_second(59).unwrap());
            assert_eq!(totp.find_period("287082", time), Some(1));
        }
    }
}
