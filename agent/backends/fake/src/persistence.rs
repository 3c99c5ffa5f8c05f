//! Saves the machine to a file, so that it survives a restart of the process like a real machine.

use std::path::{Path, PathBuf};

use hearth_backends::BackendError;

use crate::machine::Machine;
use crate::state::State;

impl Machine {
    /// Loads the machine from a file, if it exists, and saves it there after each change.
    ///
    /// Errors while saving are ignored, since this is only a simulation.
    ///
    /// # Errors
    ///
    /// [`BackendError::Failed`] if the file exists but cannot be read. It must not be taken for an empty machine.
    pub fn persist_to(&self, path: impl Into<PathBuf>) -> Result<(), BackendError> {
        let path = path.into();
        let failed = |error: String| {
            BackendError::Failed(format!("cannot read the fake machine from {}: {error}", path.display()))
        };
        let saved = match std::fs::read(&path) {
            Ok(bytes) => Some(serde_json::from_slice(&bytes).map_err(|error| failed(error.to_string()))?),
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => None,
            Err(error) => return Err(failed(error.to_string())),
        };
        self.restore(saved, path);
        Ok(())
    }

    /// The whole state as JSON.
    pub fn as_value(&self) -> serde_json::Value {
        serde_json::to_value(self.snapshot()).unwrap_or_default()
    }
}

/// Replaces the file atomically. Only its owner can read it, since environment variables may be secret.
pub(crate) fn save(state: &State, path: &Path) {
    let Ok(bytes) = serde_json::to_vec(state) else { return };
    // Errors are ignored, see `persist_to`.
    let _ = hearth_engine::private_file::write(path, &bytes);
}
