//! Shares that a version on trial leaves as they are.
//!
//! A failed upgrade puts the stores back, but not Samba's settings. The earlier version would find shares that it did not
//! write, perhaps on paths that it does not mount.

use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::shares::{Connection, ObservedShares, ShareConfig, SmbBlock};
use hearth_backends::{BackendError, Shares};

use crate::upgrade;

pub(crate) struct GuardedShares {
    pub(crate) inner: Arc<dyn Shares>,
    pub(crate) data_dir: PathBuf,
}

#[async_trait]
impl Shares for GuardedShares {
    async fn read(&self) -> Result<ObservedShares, BackendError> {
        self.inner.read().await
    }

    async fn write(&self, name: &str, share: &ShareConfig) -> Result<(), BackendError> {
        let reason = match upgrade::is_on_trial(&self.data_dir) {
            Ok(false) => return self.inner.write(name, share).await,
            Ok(true) => {
                "The share stays as it is until the new version of Hearth has proved to work".to_owned()
            }
            Err(error) => format!("{error:#}"),
        };
        Err(BackendError::Unavailable(reason))
    }

    async fn remove(&self, name: &str, uid: &str) -> Result<(), BackendError> {
        self.inner.remove(name, uid).await
    }

    async fn list_connections(&self) -> Result<Vec<Connection>, BackendError> {
        self.inner.list_connections().await
    }

    async fn list_blocks(&self) -> Result<Vec<SmbBlock>, BackendError> {
        self.inner.list_blocks().await
    }

    async fn unblock(&self, address: IpAddr) -> Result<(), BackendError> {
        self.inner.unblock(address).await
    }
}
