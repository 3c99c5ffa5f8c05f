//! Finds out whether Docker has `userns-remap`, and adapts containers to it. In split mode the gate adapts them instead.

use std::io::ErrorKind;

use async_trait::async_trait;
use bollard::models::{HostConfig, SystemInfo};
use hearth_backends::BackendError;
use hearth_backends::containers::NewContainer;
use hearth_backends::containers::remapping::{RemappedRoot, UNMAPPED, original_source};
use tokio::io::AsyncWriteExt as _;
use tokio::net::UnixStream;

use crate::Docker;

/// Docker runs several programs to answer `/info`, which would slow down every start. The setting changes only with a
/// restart of the daemon, so the answer is kept for as long as a connection to that daemon stays open.
pub(crate) struct KnownRoot {
    root: Option<(u32, u32)>,
    connection: UnixStream,
}

impl KnownRoot {
    fn is_current(&self) -> bool {
        loop {
            match self.connection.try_read(&mut [0; 512]) {
                Ok(0) => return false,
                Ok(_) => {}
                Err(error) => return error.kind() == ErrorKind::WouldBlock,
            }
        }
    }
}

#[async_trait]
impl RemappedRoot for Docker {
    async fn find_remapped_root(&self) -> Result<Option<(u32, u32)>, BackendError> {
        if let Some(known) = self.known_root.lock().await.as_ref().filter(|known| known.is_current()) {
            return Ok(known.root);
        }
        let ask = async {
            let mut connection = UnixStream::connect(self.transport.socket()).await?;
            // A connection without any request would delay Docker's shutdown.
            connection.write_all(b"GET /_ping HTTP/1.1\r\nHost: docker\r\n\r\n").await?;
            Ok((connection, self.api.info().await?))
        };
        let (connection, info) = self.read(ask).await?;
        let root = parse_root(&info)?;
        *self.known_root.lock().await = Some(KnownRoot { root, connection });
        Ok(root)
    }
}

/// Docker reports the IDs only as the name of its directory, such as `/var/lib/docker/100000.100000`.
fn parse_root(info: &SystemInfo) -> Result<Option<(u32, u32)>, BackendError> {
    if !info.security_options.iter().flatten().any(|option| option == "name=userns") {
        return Ok(None);
    }
    let directory = info.docker_root_dir.as_deref().unwrap_or_default();
    let ids = directory.rsplit('/').next().and_then(|name| name.split_once('.'));
    ids.and_then(|(uid, gid)| uid.parse().ok().zip(gid.parse().ok())).map(Some).ok_or_else(|| {
        BackendError::Unavailable(format!(
            "Docker has userns-remap, but its directory {directory} names no IDs"
        ))
    })
}

impl Docker {
    pub(crate) async fn remap_new(
        &self,
        config: &NewContainer,
        host: &mut HostConfig,
    ) -> Result<(), BackendError> {
        let Some(remapping) = &self.remapping else { return Ok(()) };
        if config.host_network {
            host.userns_mode = self.find_remapped_root().await?.map(|_| UNMAPPED.to_owned());
            return Ok(());
        }
        let sources = Vec::from_iter(config.mounts.iter().map(|mount| mount.host_path.clone()));
        let mapped = remapping.ensure_mapped(&sources, &[]).await?.unwrap_or(sources);
        let binds = host.mounts.iter_mut().flatten().filter_map(|mount| mount.source.as_mut());
        binds.zip(mapped).for_each(|(source, mapped)| *source = mapped);
        Ok(())
    }

    pub(crate) async fn remap_for_start(&self, id: &str) -> Result<(), BackendError> {
        let Some(remapping) = &self.remapping else { return Ok(()) };
        if self.find_remapped_root().await?.is_none() {
            return Ok(());
        }
        let container = self.find_container(id).await?.unwrap_or_default();
        let host = container.host_config.unwrap_or_default();
        if host.userns_mode.as_deref() == Some(UNMAPPED) {
            return Ok(());
        }
        let sources =
            container.mounts.iter().flatten().filter_map(|mount| original_source(mount.source.as_ref()?));
        let sources = Vec::from_iter(sources.map(str::to_owned));
        let devices =
            Vec::from_iter(host.devices.into_iter().flatten().filter_map(|device| device.path_on_host));
        remapping.ensure_mapped(&sources, &devices).await.map(drop)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    #[test]
    fn directory_names_the_root_only_with_remapping() {
        let parse = |option: &str, directory: &str| {
            super::parse_root(
                &from_value(json!({ "SecurityOptions": [option], "DockerRootDir": directory })).unwrap(),
            )
        };
        assert_eq!(parse("name=userns", "/srv/docker/100000.200000"), Ok(Some((100_000, 200_000))));
        assert_eq!(parse("name=cgroupns", "/srv/docker/20.10"), Ok(None));
        assert!(parse("name=userns", "/srv/docker").is_err());
    }
}
