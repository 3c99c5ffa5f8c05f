//! Keeps the last valid commit of each Git source in `git/UID` in the data directory.
//!
//! After a restart, the server finishes applying it and corrects drift, even if the remote is unreachable or the branch has
//! an invalid commit by then. The file contains Secrets, so it is encrypted with the store's key.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use hearth_engine::Store;
use hearth_kinds::migrations::ObjectFormat;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::Checkout;
use crate::manifests::objects::Declarations;
use crate::private_file;

#[derive(Clone)]
pub(super) struct SavedCommits {
    store: Store,
    directory: PathBuf,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct SavedCommit {
    commit: String,
    #[serde(default)]
    object_format: ObjectFormat,
    /// Each object with the path of its file.
    objects: Vec<(String, Value)>,
}

impl SavedCommits {
    pub(super) fn new(store: &Store, data_dir: &Path) -> Self {
        Self { store: store.clone(), directory: data_dir.join("git") }
    }

    pub(super) fn save(&self, uid: &str, checkout: &Checkout) -> anyhow::Result<()> {
        let objects = checkout.tree.objects.iter().map(|it| (it.file.clone(), it.value.clone())).collect();
        let saved =
            SavedCommit { commit: checkout.commit.clone(), object_format: ObjectFormat::CURRENT, objects };
        let plain = serde_json::to_vec(&saved)?;
        let encrypted = self.store.encrypt(&context(uid), &plain)?;
        private_file::create_folder(&self.directory)?;
        Ok(hearth_engine::private_file::write(&self.directory.join(uid), &encrypted)?)
    }

    /// Without a readable file, the source changes nothing until it has fetched a valid commit.
    pub(super) fn load(&self, uid: &str) -> Option<Checkout> {
        let encrypted = std::fs::read(self.directory.join(uid)).ok()?;
        let plain = self.store.decrypt(&context(uid), &encrypted)?;
        let SavedCommit { commit, object_format, mut objects } = serde_json::from_slice(&plain).ok()?;
        objects.iter_mut().for_each(|(_, object)| object_format.migrate(object));
        Some(Checkout { commit, tree: Arc::new(Declarations::from_saved(objects, &self.store)?) })
    }

    /// Removes the files of deleted sources.
    pub(super) fn remove_unused(&self) {
        for entry in std::fs::read_dir(&self.directory).into_iter().flatten().flatten() {
            // A worker may be writing a temporary file, whose name is no UID.
            let name = entry.file_name().to_string_lossy().into_owned();
            if uuid::Uuid::try_parse(&name).is_ok()
                && self.store.by_uid(&name).is_none()
                && let Err(error) = std::fs::remove_file(entry.path())
            {
                tracing::warn!(%error, "cannot remove the last commit of a deleted Git source");
            }
        }
    }
}

fn context(uid: &str) -> String {
    format!("commit of Git source {uid}")
}
