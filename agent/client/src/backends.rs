//! The backends of a server without privileges. Each method is one of the [`calls`](crate::calls) to the agent.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr};
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use async_trait::async_trait;
use axum::body::Body;
use futures::stream::{self, BoxStream, StreamExt, TryStreamExt};
use hearth_backends::accounts::{AccountRef, AccountSettings, AccountState};
use hearth_backends::archive::Archive;
use hearth_backends::containers::ObservedContainer;
use hearth_backends::file_systems::{Space, SpaceUse};
use hearth_backends::folders::{FolderRef, ObservedFolder};
use hearth_backends::host::{Device, Listener};
use hearth_backends::names::ObservedNames;
use hearth_backends::networks::{RangeUser, UsedRange};
use hearth_backends::shares::{Connection, ObservedShares, ShareConfig};
use hearth_backends::snapshots::{Creation, Estimate, NewSnapshot, SnapshotId, SnapshotState};
use hearth_backends::volumes::{DataDir, DataDirState, ListedDataDir, MountedFiles};
use hearth_backends::{
    Accounts, BackendError, FileSystems, Folders, Host, Names, Shares, Snapshots, Volumes,
};
use hearth_kinds::permissions::Protocol;
use hyper::Method;
use serde::de::DeserializeOwned;

use crate::Client;
use crate::calls::{CHANGE_PATH, Change, Files, NewDataDir, READ_PATH, Read, UNPACK_PATH};

type Result<T> = std::result::Result<T, BackendError>;

impl Client {
    /// The addresses at which other devices reach the machine, the best one first.
    pub async fn addresses(&self) -> Result<Vec<IpAddr>> {
        self.query(Read::Addresses).await
    }

    /// The address ranges of the machine's own networks.
    pub async fn interface_ranges(&self) -> Result<Vec<UsedRange>> {
        let ranges: Vec<(String, RangeUser)> = self.query(Read::InterfaceRanges).await?;
        let parse = |(range, user): (String, _)| Some(UsedRange { range: range.parse().ok()?, user });
        let ranges: Option<_> = ranges.into_iter().map(parse).collect();
        ranges.ok_or_else(|| BackendError::Unavailable("the agent reported an invalid address range".into()))
    }

    /// What takes up the space in the agent's data directory.
    pub async fn disk_usage(&self) -> Result<Vec<SpaceUse>> {
        self.query(Read::DiskUsage).await
    }

    async fn query<R: DeserializeOwned>(&self, call: Read) -> Result<R> {
        self.post(READ_PATH, &call).await
    }

    async fn change<R: DeserializeOwned>(&self, call: Change) -> Result<R> {
        self.post(CHANGE_PATH, &call).await
    }

    async fn unpack(&self, new: NewDataDir, content: Archive) -> Result<()> {
        // An archive that fails ends the connection, which must not be blamed on the agent.
        let cause = Arc::new(OnceLock::new());
        let recorded = cause.clone();
        let body = Body::from_stream(content.map_err(move |error| recorded.get_or_init(|| error).clone()));
        let result = self.send(Method::POST, &format!("{UNPACK_PATH}/{}", new.to_segment()), body).await;
        result.map_err(|error| cause.get().cloned().unwrap_or(error))
    }
}

#[async_trait]
impl Volumes for Client {
    async fn inspect(&self, data_dir: &DataDir) -> Result<DataDirState> {
        self.query(Read::DataDir(data_dir.clone())).await
    }

    async fn create(
        &self,
        data_dir: &DataDir,
        marker: &str,
        owner: Option<(u32, u32)>,
        mode: Option<u32>,
        content: Option<Archive>,
    ) -> Result<()> {
        let new = NewDataDir { data_dir: data_dir.clone(), marker: marker.into(), owner, mode };
        match content {
            Some(content) => self.unpack(new, content).await,
            None => self.change(Change::CreateDataDir(new)).await,
        }
    }

    async fn set_permissions(
        &self,
        data_dir: &DataDir,
        marker: &str,
        owner: Option<(u32, u32)>,
        mode: Option<u32>,
    ) -> Result<()> {
        let new = NewDataDir { data_dir: data_dir.clone(), marker: marker.into(), owner, mode };
        self.change(Change::SetPermissions(new)).await
    }

    async fn remove(&self, data_dir: &DataDir, marker: &str) -> Result<()> {
        self.change(Change::RemoveDataDir { data_dir: data_dir.clone(), marker: marker.into() }).await
    }

    async fn adopt(&self, data_dir: &DataDir, from: Option<&str>, to: &str) -> Result<()> {
        let from = from.map(str::to_owned);
        self.change(Change::AdoptDataDir { data_dir: data_dir.clone(), from, to: to.into() }).await
    }

    async fn list(&self) -> Result<Vec<ListedDataDir>> {
        self.query(Read::DataDirs).await
    }

    async fn save_files(&self, instance: &str, files: &BTreeMap<String, Vec<u8>>) -> Result<()> {
        self.change(Change::SaveFiles { instance: instance.into(), files: Files(files.clone()) }).await
    }

    async fn load_files(&self, instance: &str) -> Result<Option<BTreeMap<String, Vec<u8>>>> {
        let files: Option<Files> = self.query(Read::Files { instance: instance.into() }).await?;
        Ok(files.map(|files| files.0))
    }

    async fn list_instances(&self) -> Result<Vec<String>> {
        self.query(Read::Instances).await
    }

    async fn remove_files(&self, instance: &str) -> Result<()> {
        self.change(Change::RemoveFiles { instance: instance.into() }).await
    }

    async fn find_mounted_files(&self, files: &MountedFiles) -> Result<Option<Vec<String>>> {
        self.query(Read::MountedFiles(files.clone())).await
    }

    async fn write_mounted_files(&self, files: &MountedFiles) -> Result<Vec<String>> {
        self.change(Change::WriteMountedFiles(files.clone())).await
    }

    async fn remove_mounted_files(&self, instance: &str, container: &str) -> Result<()> {
        self.change(Change::RemoveMountedFiles { instance: instance.into(), container: container.into() })
            .await
    }

    async fn read_package(&self, path: &str) -> Result<BTreeMap<String, Vec<u8>>> {
        self.query(Read::Package { path: path.into() }).await.map(|Files(files)| files)
    }
}

#[async_trait]
impl Snapshots for Client {
    async fn measure(&self, instance: &str, paths: &[String]) -> Result<Estimate> {
        self.query(Read::MeasureData { instance: instance.into(), paths: paths.to_vec() }).await
    }

    async fn inspect(&self, id: &SnapshotId) -> Result<Option<SnapshotState>> {
        self.query(Read::Snapshot(id.clone())).await
    }

    async fn list(&self) -> Result<Vec<(SnapshotId, SnapshotState)>> {
        self.query(Read::Snapshots).await
    }

    async fn create(&self, new: &NewSnapshot) -> Result<Creation> {
        self.change(Change::CreateSnapshot(new.clone())).await
    }

    async fn cancel(&self, id: &SnapshotId) -> Result<()> {
        self.change(Change::CancelSnapshot(id.clone())).await
    }

    async fn remove(&self, id: &SnapshotId) -> Result<()> {
        self.change(Change::RemoveSnapshot(id.clone())).await
    }
}

#[async_trait]
impl Accounts for Client {
    async fn inspect(&self, account: &AccountRef) -> Result<AccountState> {
        self.query(Read::Account(account.clone())).await
    }

    async fn ensure(&self, account: &AccountRef, settings: &AccountSettings) -> Result<()> {
        self.change(Change::EnsureAccount { account: account.clone(), settings: settings.clone() }).await
    }

    async fn adopt(&self, account: &AccountRef) -> Result<()> {
        self.change(Change::AdoptAccount(account.clone())).await
    }

    async fn remove(&self, account: &AccountRef) -> Result<()> {
        self.change(Change::RemoveAccount(account.clone())).await
    }

    async fn set_password(&self, account: &AccountRef, password: &str) -> Result<()> {
        self.change(Change::SetPassword { account: account.clone(), password: password.into() }).await
    }

    async fn change_password(&self, account: &AccountRef, old: &str, new: &str) -> Result<()> {
        self.change(Change::ReplacePassword { account: account.clone(), old: old.into(), new: new.into() })
            .await
    }

    async fn verify_password(&self, account: &AccountRef, password: &str) -> Result<bool> {
        self.query(Read::VerifyPassword { account: account.clone(), password: password.into() }).await
    }
}

#[async_trait]
impl Host for Client {
    async fn listeners(&self) -> Result<Vec<Listener>> {
        self.query(Read::Listeners).await
    }

    async fn find_program(&self, port: u16, protocol: Protocol) -> Option<String> {
        self.query(Read::Program { port, protocol }).await.ok()?
    }

    async fn is_firewalled(&self, port: u16, protocol: Protocol) -> Result<bool> {
        self.query(Read::IsFirewalled { port, protocol }).await
    }

    async fn lan_addresses(&self) -> Result<Vec<Ipv4Addr>> {
        self.query(Read::LanAddresses).await
    }

    async fn find_devices(&self, pattern: &str) -> Result<Vec<Device>> {
        self.query(Read::Devices { pattern: pattern.into() }).await
    }

    async fn check_approval(&self, uid: &str) -> Result<()> {
        self.query(Read::Approval { uid: uid.into() }).await
    }
}

#[async_trait]
impl FileSystems for Client {
    async fn space(&self, host_path: &str) -> Result<Space> {
        self.query(Read::Space { path: host_path.into() }).await
    }

    async fn replaced_mounts(&self, container: &ObservedContainer) -> Result<Vec<String>> {
        self.query(Read::ReplacedMounts { name: container.name.clone(), id: container.id.clone() }).await
    }
}

#[async_trait]
impl Shares for Client {
    async fn read(&self) -> Result<ObservedShares> {
        self.query(Read::Shares).await
    }

    async fn write(&self, _: &str, _: &ShareConfig) -> Result<()> {
        read_only()
    }

    async fn remove(&self, _: &str, _: &str) -> Result<()> {
        read_only()
    }

    async fn list_connections(&self) -> Result<Vec<Connection>> {
        self.query(Read::ShareConnections).await
    }
}

#[async_trait]
impl Names for Client {
    async fn read(&self) -> Result<ObservedNames> {
        self.query(Read::Names).await
    }

    async fn publish(&self, _: &[String]) -> Result<()> {
        read_only()
    }

    async fn withdraw(&self, _: &[String]) -> Result<()> {
        read_only()
    }

    fn changes(&self) -> BoxStream<'static, ()> {
        stream::pending().boxed()
    }
}

/// The folders of the machine, which only the agent changes.
pub struct RemoteFolders {
    pub client: Client,
    /// The directory in which the agent mounts them.
    pub mounts: PathBuf,
}

#[async_trait]
impl Folders for RemoteFolders {
    async fn inspect(&self, folder: &FolderRef, subfolders: &BTreeSet<String>) -> Result<ObservedFolder> {
        self.client.query(Read::Folder { folder: folder.clone(), subfolders: subfolders.clone() }).await
    }

    async fn create(&self, _: &FolderRef, _: &[String]) -> Result<()> {
        read_only()
    }

    async fn hand_over(&self, _: &FolderRef) -> Result<()> {
        read_only()
    }

    async fn protect(&self, _: &FolderRef) -> Result<()> {
        read_only()
    }

    async fn mount(&self, _: &FolderRef, _: &str) -> Result<()> {
        read_only()
    }

    async fn unmount(&self, _: &FolderRef, _: &str) -> Result<()> {
        read_only()
    }

    fn mount_path(&self, folder: &FolderRef, subfolder: &str) -> String {
        self.mounts.join(folder.mount_name(subfolder)).display().to_string()
    }
}

fn read_only() -> Result<()> {
    Err(BackendError::Rejected("only the agent's controllers change folders, shares and names".into()))
}
