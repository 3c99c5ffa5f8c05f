//! The password of an approver, hashed with Argon2id.

use argon2::{Algorithm, Argon2, Params, Version};
use hearth_backends::BackendError;
use serde::{Deserialize, Serialize};
use subtle::ConstantTimeEq as _;

/// Stored hashes depend on both. The allocator returns a block of more than 32 MiB to the system at once.
const MEMORY_KIB: u32 = if cfg!(test) { 8 } else { 46 * 1024 };
const PASSES: u32 = 1;

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct PasswordHash {
    salt: [u8; 16],
    argon2id: [u8; 32],
}

impl PasswordHash {
    pub(super) async fn new(password: &str) -> Result<Self, BackendError> {
        let mut salt = [0; 16];
        getrandom::fill(&mut salt).map_err(failed)?;
        Ok(Self { salt, argon2id: derive(password.to_owned(), salt).await? })
    }

    pub(super) async fn matches(&self, password: &str) -> Result<bool, BackendError> {
        Ok(derive(password.to_owned(), self.salt).await?.ct_eq(&self.argon2id).into())
    }
}

async fn derive(password: String, salt: [u8; 16]) -> Result<[u8; 32], BackendError> {
    let params = Params::new(MEMORY_KIB, PASSES, 1, None).map_err(failed)?;
    let work = tokio::task::spawn_blocking(move || {
        let (argon2, mut output) = (Argon2::new(Algorithm::Argon2id, Version::V0x13, params), [0; 32]);
        argon2.hash_password_into(password.as_bytes(), &salt, &mut output).map(|()| output)
    });
    work.await.map_err(failed)?.map_err(failed)
}

fn failed(error: impl std::fmt::Display) -> BackendError {
    BackendError::Failed(format!("cannot hash a password: {error}"))
}
