//! Backends whose calls wait for the mirror. The agent allows only what is declared, and a controller may be faster
//! than the copy of its object.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use futures::stream::BoxStream;
use hearth_backends::accounts::{AccountRef, AccountSettings, AccountState};
use hearth_backends::archive::Archive;
use hearth_backends::containers::{
    EngineInfo, ListedContainer, LogLine, LogOptions, NetworkAttachment, NewContainer, ObservedContainer,
    Usage,
};
use hearth_backends::host::{Device, Listener};
use hearth_backends::images::{ObservedImage, PullProgress, RegistryCredentials, RunUser};
use hearth_backends::networks::{ListedNetwork, NewNetwork, ObservedNetwork, UsedRange};
use hearth_backends::snapshots::{Creation, Estimate, NewSnapshot, SnapshotId, SnapshotState};
use hearth_backends::volumes::{DataDir, DataDirState, ListedDataDir, MountedFiles};
use hearth_backends::{Accounts, BackendError, Containers, Host, Images, Networks, Snapshots, Volumes};
use hearth_kinds::permissions::Protocol;

use super::Mirror;

pub struct Barrier<B: ?Sized> {
    backend: Arc<B>,
    mirror: Mirror,
}

impl Mirror {
    pub fn barrier<B: ?Sized>(&self, backend: Arc<B>) -> Arc<Barrier<B>> {
        Arc::new(Barrier { backend, mirror: self.clone() })
    }
}

type Result<T> = std::result::Result<T, BackendError>;

/// Forwards every method of a backend; those marked `after delivered` wait first.
macro_rules! forward {
    ($backend:ident { $($(after $wait:ident:)? fn $name:ident($($argument:ident: $type:ty),*) -> $output:ty;)* }) => {
        #[async_trait]
        impl $backend for Barrier<dyn $backend> {
            $(async fn $name(&self, $($argument: $type),*) -> $output {
                $(self.mirror.$wait().await?;)?
                self.backend.$name($($argument),*).await
            })*
        }
    };
}

forward!(Containers {
    fn list() -> Result<Vec<ListedContainer>>;
    fn inspect(name: &str) -> Result<Option<ObservedContainer>>;
    fn logs(id: &str, options: &LogOptions) -> Result<BoxStream<'static, Result<LogLine>>>;
    fn usage(id: &str) -> Result<Option<Usage>>;
    fn engine_info() -> Result<EngineInfo>;
    after delivered: fn create(config: &NewContainer) -> Result<String>;
    after delivered: fn start(id: &str) -> Result<()>;
    after delivered: fn stop(id: &str, grace: Duration) -> Result<()>;
    after delivered: fn remove(id: &str) -> Result<()>;
});

forward!(Networks {
    fn list() -> Result<Vec<ListedNetwork>>;
    fn inspect(name: &str) -> Result<Option<ObservedNetwork>>;
    fn used_ranges() -> Result<Vec<UsedRange>>;
    after delivered: fn create(config: &NewNetwork) -> Result<String>;
    after delivered: fn remove(id: &str) -> Result<()>;
    after delivered: fn connect(network: &NetworkAttachment, container: &str) -> Result<()>;
    after delivered: fn disconnect(network: &str, container: &str) -> Result<()>;
});

forward!(Images {
    fn inspect(reference: &str) -> Result<Option<ObservedImage>>;
    after delivered: fn pull(
        reference: &str, credentials: Option<&RegistryCredentials>, progress: &(dyn Fn(PullProgress) + Send + Sync)
    ) -> Result<()>;
    after delivered: fn find_newer(
        reference: &str, current: &str, credentials: Option<&RegistryCredentials>
    ) -> Result<Option<String>>;
    after delivered: fn is_published(
        reference: &str, digest: &str, credentials: Option<&RegistryCredentials>
    ) -> Result<bool>;
    after delivered: fn run_user(reference: &str, user: Option<&str>) -> Result<Option<RunUser>>;
    after delivered: fn read_directory(image_id: &str, path: &str) -> Result<Option<Archive>>;
    after delivered: fn remove(reference: &str) -> Result<()>;
});

// These need no declaration, but the agent must have had the chance to refuse an older store.
forward!(Volumes {
    fn inspect(data_dir: &DataDir) -> Result<DataDirState>;
    fn list() -> Result<Vec<ListedDataDir>>;
    fn load_files(instance: &str) -> Result<Option<BTreeMap<String, Vec<u8>>>>;
    fn list_instances() -> Result<Vec<String>>;
    fn find_mounted_files(files: &MountedFiles) -> Result<Option<Vec<String>>>;
    fn read_package(path: &str) -> Result<BTreeMap<String, Vec<u8>>>;
    after delivered: fn create(
        data_dir: &DataDir, marker: &str, owner: Option<(u32, u32)>, mode: Option<u32>, content: Option<Archive>
    ) -> Result<()>;
    after delivered: fn set_permissions(
        data_dir: &DataDir, marker: &str, owner: Option<(u32, u32)>, mode: Option<u32>
    ) -> Result<()>;
    after delivered: fn remove(data_dir: &DataDir, marker: &str) -> Result<()>;
    after delivered: fn adopt(data_dir: &DataDir, from: Option<&str>, to: &str) -> Result<()>;
    after delivered: fn save_files(instance: &str, files: &BTreeMap<String, Vec<u8>>) -> Result<()>;
    after delivered: fn remove_files(instance: &str) -> Result<()>;
    after delivered: fn write_mounted_files(files: &MountedFiles) -> Result<Vec<String>>;
    after delivered: fn remove_mounted_files(instance: &str, container: &str) -> Result<()>;
});

forward!(Snapshots {
    fn measure(instance: &str, paths: &[String]) -> Result<Estimate>;
    fn inspect(id: &SnapshotId) -> Result<Option<SnapshotState>>;
    fn list() -> Result<Vec<(SnapshotId, SnapshotState)>>;
    after delivered: fn create(new: &NewSnapshot) -> Result<Creation>;
    after delivered: fn cancel(id: &SnapshotId) -> Result<()>;
    after delivered: fn remove(id: &SnapshotId) -> Result<()>;
});

// People must be able to sign in to a server that is refused, to learn why.
forward!(Accounts {
    fn inspect(account: &AccountRef) -> Result<AccountState>;
    fn verify_password(account: &AccountRef, password: &str) -> Result<bool>;
    after delivered: fn ensure(account: &AccountRef, settings: &AccountSettings) -> Result<()>;
    after delivered: fn adopt(account: &AccountRef) -> Result<()>;
    after delivered: fn remove(account: &AccountRef) -> Result<()>;
    after delivered: fn set_password(account: &AccountRef, password: &str) -> Result<()>;
    after delivered: fn change_password(account: &AccountRef, old: &str, new: &str) -> Result<()>;
});

forward!(Host {
    fn listeners() -> Result<Vec<Listener>>;
    fn find_program(port: u16, protocol: Protocol) -> Option<String>;
    fn is_firewalled(port: u16, protocol: Protocol) -> Result<bool>;
    fn lan_addresses() -> Result<Vec<Ipv4Addr>>;
    fn find_devices(pattern: &str) -> Result<Vec<Device>>;
    after delivered: fn check_approval(uid: &str) -> Result<()>;
});
