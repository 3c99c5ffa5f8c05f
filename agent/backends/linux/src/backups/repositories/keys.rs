//! What the machine remembers of a target. The key is never deleted, since it may be the only copy.
//!
//! ```text
//! backups/<uid>/key          the key of the repository
//!               state.json   its ID and where it was last opened
//!               record.json, journal.json, inventory
//!               ssh_key, known_hosts, server.pem, cache/
//! ```

use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use hearth_backends::BackendError;
use hearth_backends::repositories::{RepositoryState, proves_key};
use hearth_meta::Time;

use crate::base::private_files;

const KEY: &str = "key";
const STATE: &str = "state.json";
pub(super) const CERTIFICATE: &str = "server.pem";
pub(super) const SSH_KEY: &str = "ssh_key";

pub(super) struct TargetFiles {
    pub(super) directory: PathBuf,
}

impl TargetFiles {
    pub(super) fn new(state_dir: &Path, uid: &str) -> Result<Self, BackendError> {
        hearth_meta::name::check_dns_label(uid).map_err(BackendError::Rejected)?;
        Ok(Self { directory: state_dir.join(uid) })
    }

    pub(super) fn load_state(&self) -> Result<RepositoryState, BackendError> {
        let state =
            self.load(STATE)?.map(|text| serde_json::from_str(&text)).transpose().map_err(|error| {
                BackendError::Unavailable(format!(
                    "{} is damaged: {error}",
                    self.directory.join(STATE).display()
                ))
            })?;
        let ssh_public_key = self.load(&format!("{SSH_KEY}.pub"))?.map(|line| line.trim().to_owned());
        Ok(RepositoryState { ssh_public_key, ..state.unwrap_or_default() })
    }

    pub(super) fn update_state(&self, change: impl FnOnce(&mut RepositoryState)) -> Result<(), BackendError> {
        static WRITING: Mutex<()> = Mutex::new(());
        let _lock = WRITING.lock().unwrap_or_else(PoisonError::into_inner);
        let before = self.load_state()?;
        let mut state = before.clone();
        change(&mut state);
        if state == before { Ok(()) } else { self.save(STATE, &serde_json::json!(state).to_string(), 0o600) }
    }

    pub(super) fn find_key(&self) -> Result<Option<String>, BackendError> {
        self.load(KEY)
    }

    /// The key, once it has opened the repository.
    pub(super) fn load_proven_key(&self) -> Result<String, BackendError> {
        let key = self.load_state()?.id.and(self.find_key()?);
        key.ok_or_else(|| BackendError::NotFound("the target has no key yet; see its status".into()))
    }

    pub(super) fn save_key(&self, key: &str) -> Result<(), BackendError> {
        self.save(KEY, key, 0o600)
    }

    pub(super) fn confirm_key(&self, text: &str, now: Time) -> Result<bool, BackendError> {
        let is_proved = proves_key(text, &self.load_proven_key()?);
        if is_proved {
            self.update_state(|state| state.key_confirmed_at = Some(now))?;
        }
        Ok(is_proved)
    }

    pub(super) fn load(&self, name: &str) -> Result<Option<String>, BackendError> {
        private_files::load(&self.directory.join(name))
    }

    pub(super) fn save(&self, name: &str, text: &str, mode: u32) -> Result<(), BackendError> {
        private_files::save(&self.directory.join(name), text, mode)
    }
}
