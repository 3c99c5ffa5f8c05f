//! Reads files of an image. Docker offers that only for containers, so this creates one that is never started.

use std::collections::HashMap;

use bollard::errors::Error;
use bollard::models::ContainerCreateBody;
use bollard::query_parameters::{
    CreateContainerOptions, DownloadFromContainerOptionsBuilder, ListContainersOptionsBuilder,
};
use futures::{StreamExt, TryStreamExt, stream};
use hearth_backends::archive::Archive;
use hearth_backends::{BackendError, Containers};

use crate::client::{Docker, WRITE_TIMEOUT};

/// Marks the temporary containers.
const LABEL: &str = "hearth.dev/read-only-copy";
/// A temporary container exists for seconds, so an older one was left behind by a process that died.
const STALE_AFTER_SECONDS: i64 = 600;

impl Docker {
    /// The temporary container is removed at the end of the archive.
    pub(super) async fn archive_of(
        &self,
        image_id: &str,
        path: &str,
    ) -> Result<Option<Archive>, BackendError> {
        let id = self.create_temporary_container(image_id).await?;
        // With `/.` Docker follows a link at the path, and names the entries relative to the directory.
        let path = format!("{}/.", path.trim_end_matches('/'));
        let options = DownloadFromContainerOptionsBuilder::default().path(&path).build();
        let chunks = self.api.download_from_container(&id, Some(options)).map_ok(Vec::from).boxed();
        let source = (self.clone(), id, chunks);
        let mut archive = stream::try_unfold(source, |(docker, id, mut chunks)| async move {
            let next = docker.read(async { none_if_no_directory(chunks.try_next().await) }).await;
            if let Ok(Some(chunk)) = next {
                return Ok(Some((chunk, (docker, id, chunks))));
            }
            // Docker locks the container while it sends.
            drop(chunks);
            Containers::remove(&docker, &id).await?;
            next.map(|_| None)
        })
        .boxed();
        let first = archive.try_next().await?;
        Ok(first.map(|first| stream::iter([Ok(first)]).chain(archive).boxed()))
    }

    pub(super) async fn create_temporary_container(&self, image_id: &str) -> Result<String, BackendError> {
        self.remove_stale_containers().await?;
        let body = ContainerCreateBody {
            image: Some(image_id.to_owned()),
            // Never started, but Docker requires a command.
            cmd: Some(vec!["true".to_owned()]),
            labels: Some(HashMap::from([(LABEL.to_owned(), String::new())])),
            ..ContainerCreateBody::default()
        };
        let created = self.api.create_container(None::<CreateContainerOptions>, body);
        Ok(self.write(WRITE_TIMEOUT, created).await?.id)
    }

    pub(super) async fn remove_stale_containers(&self) -> Result<(), BackendError> {
        let filters = HashMap::from([("label", vec![LABEL])]);
        let options = ListContainersOptionsBuilder::default().all(true).filters(&filters).build();
        let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
        let now = i64::try_from(now.as_secs()).unwrap_or(i64::MAX);
        for container in self.read(self.api.list_containers(Some(options))).await? {
            let is_old = container.created.is_some_and(|created| now - created > STALE_AFTER_SECONDS);
            if let Some(id) = container.id.filter(|_| is_old) {
                Containers::remove(self, &id).await?;
            }
        }
        Ok(())
    }
}

/// A missing container has the same status code as a missing path. It was pruned, and says nothing about the image.
fn none_if_no_directory<T>(response: Result<Option<T>, Error>) -> Result<Option<T>, Error> {
    match response {
        Err(Error::DockerResponseServerError { message, .. })
            if message.contains("Could not find the file") || message.contains("not a directory") =>
        {
            Ok(None)
        }
        other => other,
    }
}
