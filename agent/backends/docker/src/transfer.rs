//! Saves images to a file and loads them from one, for the command line at a machine. The gate allows neither.

use std::io::{self, Read, Write};

use bollard::query_parameters::{ExportImagesOptions, ImportImageOptions, TagImageOptionsBuilder};
use bytes::Bytes;
use futures::StreamExt;
use hearth_backends::{BackendError, Images};

use crate::Docker;
use crate::names::Reference;

const CHUNK_BYTES: usize = 256 << 10;

fn failed(error: impl std::fmt::Display) -> BackendError {
    BackendError::Failed(error.to_string())
}

impl Docker {
    /// The digest that a tag has in its registry.
    pub async fn resolve_tag(&self, reference: &str) -> Result<String, BackendError> {
        let parsed = Reference::parse(reference)?;
        let name =
            (parsed.repository.ok_or_else(|| failed("it is no name"))?, parsed.tag.unwrap_or("latest"));
        let digest = self.ask_registry(name, &format!("sha256:{}", "0".repeat(64)), None).await?;
        digest.ok_or_else(|| failed("the registry named no digest"))
    }

    /// Pulls what is missing, and writes the archive of `docker save`. A file keeps no digests, so an image that has one
    /// gets its tag.
    pub async fn save_images(
        &self,
        references: &[String],
        into: &mut impl Write,
    ) -> Result<(), BackendError> {
        let mut names = Vec::new();
        for reference in references {
            if Images::inspect(self, reference).await?.is_none() {
                self.pull(reference, None, &|_| {}).await?;
            }
            let image = Images::inspect(self, reference)
                .await?
                .ok_or_else(|| failed(format!("{reference} was not pulled")))?;
            let parsed = Reference::parse(reference)?;
            let (repository, tag) = (parsed.repository.unwrap_or_default(), parsed.tag.unwrap_or("latest"));
            let options = TagImageOptionsBuilder::default().repo(repository).tag(tag).build();
            self.api.tag_image(&image.id, Some(options)).await.map_err(failed)?;
            names.push(format!("{repository}:{tag}"));
        }
        let names = Vec::from_iter(names.iter().map(String::as_str));
        let mut chunks = self.api.export_images(&names, None::<ExportImagesOptions>);
        while let Some(chunk) = chunks.next().await {
            into.write_all(&chunk.map_err(failed)?).map_err(failed)?;
        }
        Ok(())
    }

    /// Loads the archive of `docker save`.
    pub async fn load_images(
        &self,
        mut archive: impl Read + Send + Sync + 'static,
    ) -> Result<(), BackendError> {
        let chunks = std::iter::from_fn(move || {
            let mut chunk = vec![0; CHUNK_BYTES];
            let read: io::Result<usize> = archive.read(&mut chunk);
            read.map(|length| (length > 0).then(|| Bytes::from(chunk).slice(..length))).transpose()
        });
        let mut messages =
            self.api.import_image_stream(ImportImageOptions::default(), futures::stream::iter(chunks), None);
        while let Some(message) = messages.next().await {
            message.map_err(failed)?;
        }
        Ok(())
    }
}
