//! [`Images`] of Docker.

mod files;
mod pull;
pub(crate) mod store;
mod user;
#[cfg(test)]
mod tests;

use std::sync::{Arc, OnceLock};

use async_trait::async_trait;
use bollard::models::ImageInspect;
use bollard::query_parameters::{InspectImageOptions, RemoveImageOptionsBuilder};
use futures::FutureExt;
use hearth_backends::archive::Archive;
use hearth_backends::containers::ImageDefaults;
use hearth_backends::images::{
    ObservedImage, PullProgress, RegistryCredentials, RunUser, SOURCE_LABEL, is_rate_limited,
};
use hearth_backends::{BackendError, Images};

use crate::client::{Docker, WRITE_TIMEOUT};
use crate::config_fields::{env_from, health_check_from};
use crate::error::none_if_absent;
use crate::image_cache::Image;
use crate::names::{Reference, shorten};

#[async_trait]
impl Images for Docker {
    async fn inspect(&self, reference: &str) -> Result<Option<ObservedImage>, BackendError> {
        let reference = Reference::parse(reference)?;
        if let Some(response) = self.find_image(reference.text).await? {
            return Ok(matches_reference(&reference, &response).then(|| observed_from(&reference, response)));
        }
        let digest = reference.digest.map(str::to_owned);
        let nameless = self.find_nameless(&reference).await?;
        Ok(nameless.map(|response| ObservedImage { digest, ..observed_from(&reference, response) }))
    }

    async fn pull(
        &self,
        reference: &str,
        credentials: Option<&RegistryCredentials>,
        progress: &(dyn Fn(PullProgress) + Send + Sync),
    ) -> Result<(), BackendError> {
        let parsed = Reference::parse(reference)?;
        let Some(repository) = parsed.repository else {
            return Err(BackendError::Rejected(format!("{reference} is an id; only a name can be pulled")));
        };
        // Without a tag Docker would pull all tags.
        let tag_or_digest = parsed.digest.or(parsed.tag).unwrap_or("latest");
        let attempt = || self.pull_once((repository, tag_or_digest), credentials, progress);
        for pause in pull::RATE_LIMIT_PAUSES {
            match attempt().await {
                Err(error) if is_rate_limited(error.message()) => tokio::time::sleep(pause).await,
                result => return result,
            }
        }
        attempt().await
    }

    async fn find_newer(
        &self,
        reference: &str,
        current: &str,
        credentials: Option<&RegistryCredentials>,
    ) -> Result<Option<String>, BackendError> {
        let Reference { repository: Some(repository), tag, digest: None, .. } = Reference::parse(reference)?
        else {
            return Ok(None);
        };
        let local_id = async |name: String| Images::inspect(self, &name).await.map(|image| Some(image?.id));
        // In the classic store, only an image that was built on this machine is pinned by its id.
        if local_id(current.to_owned()).await?.is_some() && !self.has_containerd_store().await? {
            return Ok(None);
        }
        let current_id = local_id(format!("{repository}@{current}")).await?;
        let found = self.ask_registry((repository, tag.unwrap_or("latest")), current, credentials).await?;
        let Some(digest) = found else { return Ok(None) };
        // An earlier pull may have shown that both digests lead to the same image.
        let is_same = current_id.is_some() && local_id(format!("{repository}@{digest}")).await? == current_id;
        Ok((!is_same).then_some(digest))
    }

    async fn list_tags(
        &self,
        reference: &str,
        credentials: Option<&RegistryCredentials>,
    ) -> Result<Vec<String>, BackendError> {
        let no_name = || BackendError::Rejected(format!("{reference} is an id; only a name has tags"));
        crate::registry::list_tags(Reference::parse(reference)?.repository.ok_or_else(no_name)?, credentials)
            .await
    }

    async fn is_published(
        &self,
        reference: &str,
        digest: &str,
        credentials: Option<&RegistryCredentials>,
    ) -> Result<bool, BackendError> {
        let Some(repository) = Reference::parse(reference)?.repository else { return Ok(false) };
        let local = self.find_image(Reference::parse(digest)?.text).await?;
        if local.is_some_and(|image| store::is_made_here(repository, &image)) {
            return Ok(false);
        }
        self.registry_has(repository, digest, credentials).await
    }

    async fn run_user(&self, reference: &str, user: Option<&str>) -> Result<Option<RunUser>, BackendError> {
        let Some(ObservedImage { id, .. }) = Images::inspect(self, reference).await? else { return Ok(None) };
        let Some(image) = self.image_by_id(&id).await? else { return Ok(None) };
        self.user_ids(&id, user.unwrap_or(&image.defaults.user)).await.map(Some)
    }

    async fn read_os_release(&self, reference: &str) -> Result<Option<String>, BackendError> {
        let Some(ObservedImage { id, .. }) = Images::inspect(self, reference).await? else { return Ok(None) };
        let container = self.create_temporary_container(&id).await?;
        let text = self.read_file(&container, "/etc/os-release").await;
        hearth_backends::Containers::remove(self, &container).await?;
        Ok(Some(text?).filter(|text| !text.is_empty()))
    }

    async fn read_directory(&self, image_id: &str, path: &str) -> Result<Option<Archive>, BackendError> {
        self.archive_of(image_id, path).await
    }

    async fn remove(&self, reference: &str) -> Result<(), BackendError> {
        let reference = Reference::parse(reference)?;
        if reference.could_be_id_prefix() && Images::inspect(self, reference.text).await?.is_none() {
            return Ok(());
        }
        let Some(name) = self.name_to_remove(&reference).await? else { return Ok(()) };
        let options = RemoveImageOptionsBuilder::default().force(false).noprune(false).build();
        let removal = self.api.remove_image(name, Some(options), None);
        let result = self.write(WRITE_TIMEOUT, removal.map(none_if_absent)).await.map(drop);
        if matches!(result, Err(BackendError::Conflict(_))) {
            // If a temporary container was left behind and uses the image, the next attempt succeeds.
            drop(self.remove_stale_containers().await);
        }
        result
    }
}

impl Docker {
    /// The image with this id, from the cache if possible; `None` if there is none.
    pub(crate) async fn image_by_id(&self, id: &str) -> Result<Option<Arc<Image>>, BackendError> {
        if let Some(image) = self.image_cache.find(id) {
            return Ok(Some(image));
        }
        let reference = Reference::parse(id)?;
        let response = self
            .read(self.api.inspect_image(reference.text, None::<InspectImageOptions>).map(none_if_absent))
            .await?;
        Ok(response.map(|response| {
            let image = Arc::new(image_from(&response));
            self.image_cache.insert(id, &image);
            image
        }))
    }
}

/// Whether this image has the requested name. If there is none, Docker also returns an image whose id has this prefix.
fn matches_reference(reference: &Reference<'_>, response: &ImageInspect) -> bool {
    let tagged = || format!("{}:latest", reference.text);
    !reference.could_be_id_prefix() || response.repo_tags.iter().flatten().any(|tag| *tag == tagged())
}

fn observed_from(reference: &Reference<'_>, response: ImageInspect) -> ObservedImage {
    let digests = response.repo_digests.unwrap_or_default();
    let mut own = digests.iter().filter_map(|named| {
        let (repository, digest) = named.split_once('@')?;
        (Some(shorten(repository)) == reference.short_repository()).then_some(digest)
    });
    // An image may have several digests in one repository; prefer the requested one.
    let requested = reference.digest.filter(|requested| own.clone().any(|digest| digest == *requested));
    let digest = requested.or_else(|| own.next()).map(str::to_owned);
    let config = response.config.unwrap_or_default();
    let exposed_ports = tcp_ports(config.exposed_ports.as_deref());
    let health_check = config.healthcheck.as_ref().and_then(health_check_from);
    let mut volumes = config.volumes.unwrap_or_default();
    volumes.sort();
    ObservedImage {
        id: response.id.unwrap_or_default(),
        digest,
        size_bytes: response.size.unwrap_or_default(),
        volumes,
        exposed_ports,
        has_health_check: health_check.is_some_and(|check| check.is_enabled()),
        command: config.cmd.unwrap_or_default(),
        env: env_from(config.env.as_deref()),
        source: config.labels.and_then(|mut labels| labels.remove(SOURCE_LABEL)),
    }
}

/// Parses ports such as `8080/tcp`.
fn tcp_ports(exposed: Option<&[String]>) -> Vec<u16> {
    let ports = exposed.unwrap_or_default().iter();
    let mut ports: Vec<u16> = ports.filter_map(|port| port.strip_suffix("/tcp")?.parse().ok()).collect();
    ports.sort_unstable();
    ports
}

pub(crate) fn image_from(response: &ImageInspect) -> Image {
    let config = response.config.clone().unwrap_or_default();
    let mut volumes = config.volumes.clone().unwrap_or_default();
    volumes.sort();
    Image {
        defaults: ImageDefaults {
            command: config.cmd.unwrap_or_default(),
            entrypoint: config.entrypoint.unwrap_or_default(),
            working_dir: config.working_dir.unwrap_or_default(),
            user: config.user.unwrap_or_default(),
            env: env_from(config.env.as_deref()),
            health_check: config.healthcheck.as_ref().and_then(health_check_from),
            stop_signal: config.stop_signal.unwrap_or_default(),
            labels: config.labels.unwrap_or_default().into_iter().collect(),
            volumes,
            exposed_ports: tcp_ports(config.exposed_ports.as_deref()),
        },
        start_interval: config.healthcheck.and_then(|health| health.start_interval),
        accounts: OnceLock::new(),
    }
}
