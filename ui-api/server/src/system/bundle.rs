//! Hearth's own resources: the proxy Caddy with its image and volumes, and the name `hearth.local`. They are objects like those of apps.
//!
//! They are compared with the store after every change, so an object that a user deletes is created again.
//!
//! The proxy uses the network of the host, so it starts whatever happened to the networks of apps.

use std::time::Duration;

use anyhow::Context;
use hearth_controllers::apps::image::image_name;
use hearth_docker::Docker;
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Key, Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::container::{ImagePin, Mount, Tmpfs};
use hearth_kinds::image::Pull;
use hearth_kinds::volume::Owner;
use hearth_kinds::{
    Container, ContainerSpec, DataPolicy, Image, ImageSpec, MdnsName, MdnsNameSpec, Network, SYSTEM, Volume,
    VolumeSpec,
};
use kube::Resource;
use tokio_util::sync::CancellationToken;

use super::proxy_image;
use crate::config::Config;

/// The `instance` of the proxy's Volumes.
pub const INSTANCE: &str = "caddy";
/// The data directory with the admin socket, which only the proxy and this process can access.
pub const SOCKET_DATA_DIR: &str = "run";
/// The file name of the admin socket.
pub const SOCKET_NAME: &str = "admin.sock";
/// The path of the admin socket in the container.
pub const SOCKET_IN_CONTAINER: &str = "/run/hearth/admin.sock";

/// The file name of the socket on which the proxy reaches the API.
pub const API_SOCKET_NAME: &str = "api.sock";
/// Its path in the container.
pub const API_SOCKET_IN_CONTAINER: &str = "/run/hearth/api.sock";

/// The data directory with the flags that make requests wait. The proxy can only read it.
pub const HOLDS_DATA_DIR: &str = "data";
/// Its path in the container.
pub const HOLDS_IN_CONTAINER: &str = "/data";

/// The name of the proxy's objects.
const CADDY: &str = "caddy";
/// The network of the proxy in earlier versions.
const OLD_NETWORK: &str = "control";

pub(crate) const RESYNC_INTERVAL: Duration = Duration::from_secs(60);
/// While Docker cannot be asked for the image of the proxy.
const RETRY_INTERVAL: Duration = Duration::from_secs(5);

/// The settings of Hearth's own resources.
pub struct Bundle {
    /// `None` until it is chosen.
    image: Option<ImageSpec>,
    /// Set if no setting names the image, so that it is chosen by what the machine has.
    docker: Option<Docker>,
    admin_address: String,
    /// Of the directories with the sockets and the flags, if the server is not root like the proxy.
    socket_owner: Option<Owner>,
}

/// The mode of the shared sockets. With an agent, server and proxy are different users, and the directory keeps all
/// others out.
pub(crate) fn socket_mode(config: &Config) -> u32 {
    if config.agent.is_some() { 0o666 } else { 0o600 }
}

/// The address of the admin socket in Caddy's notation.
pub(crate) fn admin_address(config: &Config) -> String {
    let mode = config.agent.as_ref().map(|_| format!("|{:04o}", socket_mode(config)));
    format!("unix/{SOCKET_IN_CONTAINER}{}", mode.unwrap_or_default())
}

impl Bundle {
    pub fn new(config: &Config) -> Self {
        let reference = config.caddy_image.clone().or_else(|| config.fake.then(|| proxy_image::LOCAL.into()));
        let image = reference
            .map(|reference| image_spec(config.fake || !reference.starts_with("sha256:"), reference));
        Self {
            // An invalid address was reported when the backends were connected.
            docker: image.is_none().then(|| Docker::connect(&config.docker).ok()).flatten(),
            image,
            admin_address: admin_address(config),
            socket_owner: config
                .agent
                .as_ref()
                .map(|_| Owner { uid: rustix::process::geteuid().as_raw().into(), gid: 0 }),
        }
    }

    /// Reapplies the objects after changes, until cancelled.
    pub async fn keep_applied(mut self, store: Store, stop: CancellationToken) {
        loop {
            let mut watch = store.watch(Query::of_kind(Query::EVERY_KIND), None).ok();
            tokio::select! { biased;
                () = stop.cancelled() => return,
                () = self.choose_image() => {}
            }
            if let Err(error) = self.apply(&store).await {
                tracing::error!(error = format!("{error:#}"), "cannot apply Hearth's own resources");
            }
            tokio::select! { biased;
                () = stop.cancelled() => return,
                () = system_change(watch.as_mut()) => {}
                () = store.clock().sleep(if self.image.is_some() { RESYNC_INTERVAL } else { RETRY_INTERVAL }) => {}
            }
        }
    }

    async fn choose_image(&mut self) {
        let Some(docker) = &self.docker else { return };
        match proxy_image::choose(docker, self.image.as_ref().map(|image| image.reference.as_str())).await {
            Ok(reference) => self.image = Some(image_spec(reference == proxy_image::OFFICIAL, reference)),
            Err(error) => {
                tracing::warn!(error = format!("{error:#}"), "cannot choose the image of the proxy")
            }
        }
    }

    /// Creates or updates all objects.
    ///
    /// # Errors
    /// If a write fails.
    pub async fn apply(&self, store: &Store) -> anyhow::Result<()> {
        let image = self.image.as_ref().map(|spec| Image::new(&name_of_image(&spec.reference), spec.clone()));
        let others = [HOLDS_DATA_DIR, SOCKET_DATA_DIR].map(|data_dir| volume(data_dir, self.socket_owner));
        for object in image.iter().map(Object::from_typed).chain(others) {
            apply(store, object).await?;
        }
        match hearth_controllers::network::home::is_hosted(store) {
            true => remove(store, host_name().key()).await?,
            false => apply(store, host_name()).await?,
        }
        super::standard_folders::ensure_used(store).await?;
        let Some(spec) = &self.image else { return Ok(()) };
        let image_name = name_of_image(&spec.reference);
        // The container needs the digest of the image, which is known after the pull.
        let Some(image) = store.get(&Key::of::<Image>("", image_name.as_str())) else { return Ok(()) };
        let status: Option<Image> = image.typed().ok();
        let pin = status.and_then(|image| image.status?.pinned_id().map(str::to_owned));
        match pin {
            Some(pin) => apply(store, container(&spec.reference, pin, &self.admin_address)).await?,
            None => return Ok(()),
        }
        if self.docker.is_some() {
            remove_other_images(store, &image_name).await?;
        }
        remove(store, Key::of::<Network>(SYSTEM, OLD_NETWORK)).await
    }
}

fn image_spec(is_in_registry: bool, reference: String) -> ImageSpec {
    let pull = if is_in_registry { Pull::IfAbsent } else { Pull::Never };
    ImageSpec { reference, pull, ..ImageSpec::default() }
}

fn name_of_image(reference: &str) -> String {
    image_name(SYSTEM, CADDY, CADDY, reference)
}

/// Removes the Images that were chosen for the proxy before. One that never arrived would stay a problem for ever.
async fn remove_other_images(store: &Store, current: &str) -> anyhow::Result<()> {
    for image in store.list(&Query::of::<Image>()).items {
        let reference = image.spec_of::<Image>().map_or("", |spec| &spec.reference);
        if image.name() != current && image.name() == name_of_image(reference) {
            remove(store, image.key()).await?;
        }
    }
    Ok(())
}

fn container(reference: &str, digest: String, admin_address: &str) -> Object {
    let env = |name: &str, value: &str| hearth_kinds::container::EnvVar {
        name: name.into(),
        value: Some(value.into()),
        value_from: None,
    };
    let mount = |data_dir: &str, path: &str| Mount {
        volume: volume_name(data_dir),
        path: path.into(),
        read_only: false,
    };
    let spec = ContainerSpec {
        image: ImagePin { image: name_of_image(reference), digest },
        // The official image's own command serves a welcome page on port 80, and fails if that is taken.
        command: (reference == proxy_image::OFFICIAL).then(|| vec!["caddy".into(), "run".into()]),
        env: vec![
            env("CADDY_ADMIN", admin_address),
            // Caddy gets its certificates from Hearth, so it stores nothing that must last.
            env("XDG_DATA_HOME", "/config"),
            env("XDG_CONFIG_HOME", "/config"),
        ],
        mounts: vec![
            Mount { read_only: true, ..mount(HOLDS_DATA_DIR, HOLDS_IN_CONTAINER) },
            mount(SOCKET_DATA_DIR, "/run/hearth"),
        ],
        // Hearth configures Caddy at every start, so Caddy must not restore an older configuration from here.
        tmpfs: vec![Tmpfs { path: "/config".into(), size_limit: Some("16Mi".into()), mode: None }],
        read_only_root: true,
        host_network: true,
        // For port 80. The official binary has it as a file capability, and does not start without it.
        capabilities: vec!["NET_BIND_SERVICE".into()],
        health_deadline_seconds: 60,
        ..ContainerSpec::default()
    };
    system_object(Container::new(CADDY, spec))
}

/// The name under which other devices find Hearth. No app may have it as its slug.
fn host_name() -> Object {
    system_object(MdnsName::new("hearth", MdnsNameSpec { host: "hearth.local".into() }))
}

async fn remove(store: &Store, key: Key) -> anyhow::Result<()> {
    let Some(object) = store.get(&key).filter(|object| !object.is_terminating()) else { return Ok(()) };
    let preconditions = Preconditions { uid: Some(object.uid().to_owned()), resource_version: None };
    match store.delete(Deletion { key: key.clone(), preconditions }, &write_options()).await {
        Ok(_) | Err(WriteError::NotFound(_) | WriteError::Conflict(_)) => Ok(()),
        Err(error) => Err(error).with_context(|| format!("deleting {key}")),
    }
}

fn write_options() -> WriteOptions {
    WriteOptions { actor: "hearth".into(), source: "bundle".into(), dry_run: false }
}

/// The name of the Volume for a data directory of the proxy.
pub fn volume_name(data_dir: &str) -> String {
    format!("{CADDY}-{data_dir}")
}

fn volume(data_dir: &str, owner: Option<Owner>) -> Object {
    let spec = VolumeSpec {
        instance: INSTANCE.into(),
        path: data_dir.into(),
        owner,
        mode: owner.map(|_| "0770".into()),
        data_policy: DataPolicy::Retain,
        ..VolumeSpec::default()
    };
    system_object(Volume::new(&volume_name(data_dir), spec))
}

/// Puts an object into namespace `system`.
fn system_object<K: Resource<DynamicType = ()> + serde::Serialize>(mut object: K) -> Object {
    object.meta_mut().namespace = Some(SYSTEM.into());
    let mut object = Object::from_typed(&object);
    object.body.remove("status");
    object
}

async fn apply(store: &Store, desired: Object) -> anyhow::Result<()> {
    let key = desired.key();
    let options = write_options();
    let written = match store.get(&key) {
        // It is created again after its deletion.
        Some(existing) if existing.is_terminating() => return Ok(()),
        Some(_) => {
            let change = move |old: &Object| {
                let mut new = old.clone();
                new.body.insert("spec".into(), desired.spec().clone());
                Ok(new)
            };
            store.update(&key, &options, change).await
        }
        None => store.create(desired, &options).await,
    };
    match written {
        Ok(_) | Err(WriteError::AlreadyExists(_) | WriteError::NotFound(_)) => Ok(()),
        Err(error) => Err(error).with_context(|| format!("applying {key}")),
    }
}

/// Returns when the spec of a system object, of a Folder or of its users, or any Image has changed.
async fn system_change(watch: Option<&mut hearth_engine::store::Watch>) {
    let Some(watch) = watch else { return };
    while let Some(change) = watch.next_change().await {
        // The status of Images matters too, since it has the digest.
        let spec = |object: Option<&std::sync::Arc<Object>>| object.map(|object| object.spec().clone());
        let is_changed = spec(change.old.as_ref()) != spec(change.new.as_ref());
        let concerns_folders = change.key.kind == "Folder"
            || change.new.as_ref().is_some_and(|new| new.spec().get("folders").is_some());
        if (change.key.namespace == SYSTEM || concerns_folders) && is_changed || change.key.kind == "Image" {
            return;
        }
    }
}
