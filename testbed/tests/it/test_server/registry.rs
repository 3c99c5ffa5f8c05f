//! Copies of the sample images for one story, so that parallel stories do not remove each other's images.

use std::collections::BTreeSet;
use std::fs::File;
use std::sync::Mutex;

use bollard::auth::DockerCredentials;
use bollard::models::{ContainerConfig, ContainerCreateBody};
use bollard::query_parameters::{
    CommitContainerOptionsBuilder, CreateContainerOptions, CreateImageOptionsBuilder, InspectImageOptions,
    PushImageOptionsBuilder, RemoveContainerOptionsBuilder, RemoveImageOptions, TagImageOptionsBuilder,
    UploadToContainerOptionsBuilder,
};
use futures::TryStreamExt;

use crate::machine::TestEnvironment;

const MANIFEST_TYPES: &str =
    "application/vnd.docker.distribution.manifest.v2+json, application/vnd.oci.image.manifest.v1+json";

pub(super) struct Registry {
    docker: bollard::Docker,
    address: String,
    samples: String,
    prefix: String,
    references: Mutex<BTreeSet<String>>,
}

impl Registry {
    pub(super) fn new(docker: bollard::Docker, environment: &TestEnvironment, prefix: &str) -> Self {
        Self {
            docker,
            address: environment.registry.clone(),
            samples: environment.image_prefix.clone(),
            prefix: prefix.to_owned(),
            references: Mutex::default(),
        }
    }

    /// Pushes a copy of a sample image such as `web:1`. The copy is in the registry and not in Docker.
    pub(super) async fn image(&self, name: &str) -> String {
        let reference = format!("{}/{}/{name}", self.address, self.prefix);
        if !self.references.lock().unwrap().insert(reference.clone()) {
            return reference;
        }
        let sample = format!("{}/{name}", self.samples);
        self.push_copy(&sample, &reference).await;
        self.remove_local(&reference).await;
        reference
    }

    /// The same for any image in Docker.
    pub(super) async fn image_of(&self, local: &str, name: &str) -> String {
        let reference = format!("{}/{}/{name}", self.address, self.prefix);
        self.references.lock().unwrap().insert(reference.clone());
        self.push_copy(local, &reference).await;
        self.remove_local(&reference).await;
        reference
    }

    /// Makes a tag name another version of the same sample. Docker does not notice, as when its author pushes it.
    pub(super) async fn move_tag(&self, reference: &str, sample: &str) {
        let url = |reference: &str| {
            let (repository, tag) = reference.split_once('/').unwrap().1.rsplit_once(':').unwrap();
            format!("http://{}/v2/{repository}/manifests/{tag}", self.address)
        };
        let client = hearth_http::plain_client().build().unwrap();
        let read =
            client.get(url(&self.image(sample).await)).header("Accept", MANIFEST_TYPES).send().await.unwrap();
        let write = client.put(url(reference)).header("Content-Type", &read.headers()["Content-Type"]);
        write.body(read.bytes().await.unwrap()).send().await.unwrap().error_for_status().unwrap();
    }

    /// Makes the copy of a sample name a new build, which has this `/etc/os-release`.
    pub(super) async fn rebuild(&self, sample: &str, os_release: &str) {
        let reference = self.image(sample).await;
        let (mut archive, mut header) = (tar::Builder::new(Vec::new()), tar::Header::new_gnu());
        header.set_size(os_release.len() as u64);
        header.set_mode(0o644);
        archive.append_data(&mut header, "os-release", os_release.as_bytes()).unwrap();
        let archive = bollard::body_full(archive.into_inner().unwrap().into());

        let image = Some(format!("{}/{sample}", self.samples));
        let body = ContainerCreateBody { image, ..ContainerCreateBody::default() };
        let id = self.docker.create_container(None::<CreateContainerOptions>, body).await.unwrap().id;
        let options = UploadToContainerOptionsBuilder::default().path("/etc").build();
        self.docker.upload_to_container(&id, Some(options), archive).await.unwrap();
        let options = CommitContainerOptionsBuilder::default().container(&id).build();
        let built = self.docker.commit_container(options, ContainerConfig::default()).await.unwrap();
        let options = RemoveContainerOptionsBuilder::default().v(true).build();
        self.docker.remove_container(&id, Some(options)).await.unwrap();

        let build = format!("{sample}-{id}");
        self.image_of(&built.id, &build).await;
        self.move_tag(&reference, &build).await;
    }

    async fn push_copy(&self, sample: &str, reference: &str) {
        // Parallel pulls of one image disturb each other.
        let lock = File::create(std::env::temp_dir().join("hearth-story-images.lock")).unwrap();
        let held = tokio::task::spawn_blocking(move || lock.lock().map(|()| lock)).await.unwrap().unwrap();
        if self.docker.inspect_image(sample, None::<InspectImageOptions>).await.is_err() {
            self.pull(sample).await;
        }
        drop(held);
        let (repository, tag) = reference.rsplit_once(':').unwrap();
        let options = TagImageOptionsBuilder::default().repo(repository).tag(tag).build();
        self.docker.tag_image(sample, Some(options)).await.unwrap();
        let options = PushImageOptionsBuilder::default().tag(tag).build();
        let push = self.docker.push_image(repository, Some(options), Some(DockerCredentials::default()));
        push.try_collect::<Vec<_>>().await.unwrap();
    }

    pub(super) async fn pull(&self, reference: &str) {
        let (repository, tag) = reference.rsplit_once(':').unwrap();
        let options = CreateImageOptionsBuilder::default().from_image(repository).tag(tag).build();
        self.docker.create_image(Some(options), None, None).try_collect::<Vec<_>>().await.unwrap();
    }

    /// Removes the copies from Docker.
    pub(super) async fn clear(&self) {
        let references = std::mem::take(&mut *self.references.lock().unwrap());
        for reference in references {
            self.remove_local(&reference).await;
        }
    }

    async fn remove_local(&self, reference: &str) {
        // It may be gone already.
        let _ = self.docker.remove_image(reference, None::<RemoveImageOptions>, None).await;
    }
}
