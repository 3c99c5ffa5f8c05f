//! The registries that the fake machine pulls from.

use std::collections::{BTreeMap, BTreeSet};

use hearth_backends::BackendError;
use hearth_backends::images::RegistryCredentials;
use serde::{Deserialize, Serialize};

use super::Reference;
use crate::state::fingerprint;

/// All registries.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Registry {
    /// How often a new version was published, by reference.
    pub(crate) versions: BTreeMap<String, u64>,
    /// References that no registry knows.
    pub(crate) unknown: BTreeSet<String>,
    /// References whose registry cannot be reached.
    pub(crate) unreachable: BTreeSet<String>,
    /// The passwords of private images, by reference.
    #[serde(default)]
    pub(crate) passwords: BTreeMap<String, String>,
    /// The `/etc/os-release` of images that are not based on the default system, by digest.
    #[serde(default)]
    pub(crate) systems: BTreeMap<String, String>,
    /// The tags whose images have a health check of their own.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) health_checks: BTreeSet<String>,
    /// No registry can be reached.
    pub(crate) is_down: bool,
}

impl Registry {
    pub(super) fn digest_of(&self, reference: &Reference) -> String {
        let tagged = reference.tagged();
        let version = self.versions.get(&tagged).copied().unwrap_or_default();
        let own = || format!("sha256:{}", fingerprint(&format!("manifest {tagged} {version}")));
        reference.digest.clone().unwrap_or_else(own)
    }

    pub(super) fn check_available(
        &self,
        text: &str,
        credentials: Option<&RegistryCredentials>,
    ) -> Result<(), BackendError> {
        if self.unknown.contains(text) {
            return Err(BackendError::Rejected(format!("manifest for {text} not found: manifest unknown")));
        }
        if self.is_down || self.unreachable.contains(text) {
            return Err(BackendError::Failed(format!(
                "cannot reach the registry of {text}: connection refused"
            )));
        }
        let given = credentials.map(|credentials| &credentials.password);
        if self.passwords.get(text).is_some_and(|password| given != Some(password)) {
            return Err(BackendError::Rejected("unauthorized: authentication required".into()));
        }
        Ok(())
    }
}
