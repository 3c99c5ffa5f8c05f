//! [`LayerEngine`] of Docker. It needs Docker's own socket, so in split mode only the agent uses it.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use async_trait::async_trait;
use bollard::models::{ChangeType, ContainerInspectResponse};
use bollard::query_parameters::{ContainerArchiveInfoOptionsBuilder, UploadToContainerOptionsBuilder};
use futures::{StreamExt, TryStreamExt, stream};
use hearth_backends::archive::Archive;
use hearth_backends::writable_layers::engine::{ContainerLayer, LayerEngine, OverlayDirectories, PathStat};
use hearth_backends::{BackendError, Containers};
use hearth_meta::Timestamp;

use crate::client::Docker;
use crate::containers::time_from;
use crate::names::check_name;

/// For calls that read a whole image before they respond.
const SCAN_TIMEOUT: Duration = Duration::from_mins(10);
/// Docker responds to an upload only at its end.
const UPLOAD_TIMEOUT: Duration = Duration::from_hours(24);
const GRACE: Duration = Duration::from_secs(10);
/// The bits of Go's file mode that are set for everything but a regular file.
const TYPE_BITS: u32 = 0x8f28_0000;

#[async_trait]
impl LayerEngine for Docker {
    async fn describe_layer(&self, id: &str) -> Result<Option<ContainerLayer>, BackendError> {
        Ok(self.find_container(id).await?.map(layer_from))
    }

    async fn list_changes(&self, id: &str) -> Result<BTreeMap<String, bool>, BackendError> {
        let changes = self.write(SCAN_TIMEOUT, self.api.container_changes(check_name(id)?)).await?;
        let present = changes.into_iter().flatten().filter(|change| change.kind != ChangeType::_2);
        Ok(present.map(|change| (change.path, change.kind == ChangeType::_1)).collect())
    }

    async fn stat_path(&self, id: &str, path: &str) -> Result<PathStat, BackendError> {
        let options = ContainerArchiveInfoOptionsBuilder::default().path(path).build();
        let stat = self.read(self.api.get_container_archive_info(check_name(id)?, Some(options))).await?;
        Ok(PathStat {
            has_content: stat.file_mode & TYPE_BITS == 0 && stat.size > 0,
            modified_at: time_from(stat.modification_time.as_deref()).map_or(0, Timestamp::as_second),
            born_at: None,
        })
    }

    async fn stop_for_copy(&self, id: &str) -> Result<(), BackendError> {
        Containers::stop(self, id, GRACE).await
    }

    fn export_files(&self, id: &str) -> Archive {
        let chunks = match check_name(id) {
            Ok(id) => self.api.export_container(id).map_ok(Vec::from).boxed(),
            Err(error) => return stream::iter([Err(error)]).boxed(),
        };
        stream::try_unfold((self.clone(), chunks), |(docker, mut chunks)| async move {
            let next = docker.write(SCAN_TIMEOUT, chunks.try_next()).await?;
            Ok(next.map(|chunk| (chunk, (docker, chunks))))
        })
        .boxed()
    }

    async fn import_files(&self, id: &str, files: Archive) -> Result<PathBuf, BackendError> {
        let options = UploadToContainerOptionsBuilder::default().path("/").build();
        let body = bollard::body_try_stream(files.map_ok(bytes::Bytes::from).map_err(std::io::Error::other));
        self.write(UPLOAD_TIMEOUT, self.api.upload_to_container(check_name(id)?, Some(options), body))
            .await?;
        Ok(self.engine_info().await?.data_root.into())
    }
}

fn layer_from(response: ContainerInspectResponse) -> ContainerLayer {
    let (config, state) = (response.config.unwrap_or_default(), response.state.unwrap_or_default());
    let host = response.host_config.unwrap_or_default();
    let mounts = response.mounts.into_iter().flatten().filter_map(|mount| mount.destination);
    let mounts = mounts.chain(host.tmpfs.unwrap_or_default().into_keys());
    let directories = response.graph_driver.filter(|driver| driver.name == "overlay2").and_then(|driver| {
        let lower = driver.data.get("LowerDir")?.split(':').map(PathBuf::from).collect();
        Some(OverlayDirectories { upper: driver.data.get("UpperDir")?.into(), lower })
    });
    ContainerLayer {
        id: response.id.unwrap_or_default(),
        name: response.name.unwrap_or_default().trim_start_matches('/').to_owned(),
        labels: config.labels.into_iter().flatten().collect(),
        status: state.status.map(|status| status.to_string()).unwrap_or_default(),
        created_at: time_from(response.created.as_deref()),
        started_at: time_from(state.started_at.as_deref()),
        working_dir: config.working_dir.unwrap_or_default(),
        mounts: mounts.map(|path| hearth_meta::path::clean(&path)).collect(),
        read_only_root: host.readonly_rootfs.unwrap_or_default(),
        directories,
    }
}
