//! Translates ("renders") an app's validated compose file into the App's child objects, such as Containers, Volumes and
//! Images. The same input always gives the same objects.

use std::collections::{BTreeMap, BTreeSet};

use hearth_charts::admit::{AdmittedApp, DataMount, Service};
use hearth_engine::Object;
use hearth_engine::controller::{Desired, spec_hash};
use hearth_kinds::app::RequestedBuilds;
use hearth_kinds::network::Subnet;
use hearth_kinds::revision::{RevisionChild, RevisionImage};
use hearth_kinds::{App, DataPolicy, Image, ImageSpec, Revision, RevisionSpec, Volume, VolumeSpec};
use hearth_meta::{ObjectMeta, labels};
use kube::Resource;

use super::address::MainPort;
use super::grants::is_other_protocol;
use super::image_pins::{ImagePins, has_moving_tag};
use super::image_volumes::{EXTRA_VOLUME, ImageMounts, is_extra};
use super::pages;
use super::record::owner;
use super::settings::AppSettings;
use super::update::version::Version;
use crate::apps::image::pull_secrets;
use crate::support::naming::{child_name, dns_label, image_name};

/// The maximum length of an object name.
const MAX_NAME_LENGTH: usize = 63;

/// Everything that is needed to render one version of an app.
pub(super) struct Rendering<'a> {
    pub(super) desired: &'a Desired<App>,
    /// The parsed and validated compose file.
    pub(super) admitted: &'a AdmittedApp,
    pub(super) version: &'a Version,
    pub(super) settings: &'a AppSettings,
    /// Keyed hashes of the package files that services mount, by path.
    pub(super) hashes: &'a BTreeMap<String, String>,
    /// `None` until the app's network object exists.
    pub(super) subnet: Option<Subnet>,
    /// The hosts of other apps that this one may call.
    pub(super) granted_hosts: &'a [String],
    /// The services whose ports stay unpublished, because an update or a move may still be undone.
    pub(super) closed_services: &'a [String],
    /// The services that stay stopped until the app's data is restored and repaired.
    pub(super) held_services: &'a [String],
    /// Whether a new version starts for the first time, and may be migrating the data.
    pub(super) is_migrating: bool,
    /// The Image of the main service, if it exists.
    pub(super) main_image: Option<&'a Image>,
    /// The extra mounts for paths that the compose file does not mount, such as an image's `VOLUME` paths.
    pub(super) image_mounts: ImageMounts,
}

impl<'a> Rendering<'a> {
    pub(super) fn app(&self) -> &'a App {
        &self.desired.object
    }

    pub(super) fn services(&self) -> &'a [Service] {
        &self.admitted.services
    }

    /// Returns the main service, which serves the app's web UI.
    pub(super) fn main(&self) -> Option<&'a Service> {
        let name = self.admitted.main_service.as_ref()?;
        self.services().iter().find(|service| service.name == *name)
    }

    /// Returns the name of a service's Container.
    pub(super) fn container_name(&self, service: &str) -> String {
        child_name(self.desired.name(), service)
    }

    /// Returns the name of the Volume for the app's data directory at `path`.
    pub(super) fn volume_name(&self, path: &str) -> String {
        child_name(self.desired.name(), path)
    }

    /// The data directories of a service: those of the compose file, then those of its image.
    pub(super) fn data_mounts<'s>(&'s self, service: &'s Service) -> impl Iterator<Item = &'s DataMount> {
        service.mounts.iter().chain(self.image_mounts.get(&service.name).into_iter().flatten())
    }

    /// The paths at which a service sees only a directory of the app's files.
    pub(super) fn directories<'s>(&self, service: &'s Service) -> &'s [String] {
        if self.version.mounts_directories { &service.directories } else { &[] }
    }

    /// Returns the name of a service's Image.
    pub(super) fn image_name(&self, service: &Service) -> String {
        image_name(self.desired.namespace(), self.desired.name(), &service.name, &service.image)
    }

    /// Whether the app declares a child with this object's kind and name.
    pub(super) fn contains(&self, object: &Object) -> bool {
        let name = object.name();
        let mut services = self.services().iter();
        match object.kind.as_str() {
            "Container" => services.any(|service| self.container_name(&service.name) == name),
            "Image" => services.any(|service| self.image_name(service) == name),
            "Volume" => self.volumes().iter().any(|volume| volume.name() == name),
            "Database" => super::databases::declared(self).iter().any(|database| database.name() == name),
            "Network" => {
                self.desired.name() == name || super::networks::uplink_name(self).as_deref() == Some(name)
            }
            "MdnsName" if self.settings.is_hosted => false,
            "Route" | "MdnsName" => pages::list(self).iter().any(|page| page.object_name == name),
            _ => false,
        }
    }

    /// Whether its main page has a Route.
    pub(super) fn has_route(&self) -> bool {
        self.has_web_page() && !self.is_unattended_copy()
    }

    /// Whether the app is a temporary copy that nobody opens.
    pub(super) fn is_unattended_copy(&self) -> bool {
        let has_label =
            |name: &str| self.app().metadata.labels.as_ref().is_some_and(|all| all.contains_key(name));
        has_label(labels::RESTORE_TEST) && !has_label(labels::TRIAL_PREVIEW)
    }

    pub(super) fn has_replicas(&self) -> bool {
        self.app().spec.replica_count().is_some()
    }

    pub(super) fn has_web_page(&self) -> bool {
        self.app().spec.slug.is_some() && self.main_port() != MainPort::Missing
    }

    pub(super) fn main_port(&self) -> MainPort {
        let may_be_web = |port: &i32| !is_other_protocol(&self.app().spec, *port);
        let in_compose = || {
            // A compose file publishes a service's ports on the service whose network stack it uses.
            let main = self.main()?;
            let owner = self.services().iter().filter(|other| Some(&other.name) == main.network_of.as_ref());
            [main]
                .into_iter()
                .chain(owner)
                .flat_map(|it| &it.ports)
                .map(|port| i32::from(*port))
                .find(may_be_web)
        };
        let declared = self.app().spec.main_port.or_else(in_compose);
        declared.map_or_else(|| MainPort::of_image(self.main_image, may_be_web), MainPort::Known)
    }

    /// The Image of a service, with or without the App's request to pull its tag again.
    pub(super) fn image(&self, service: &Service, follows_requests: bool) -> Object {
        let annotations = self.app().metadata.annotations.as_ref();
        let request = annotations.and_then(|annotations| annotations.get(labels::PULL_REQUESTED_AT));
        // The tag may point to a build that is too new, so a requested build is pulled by its digest instead.
        let has_requested_build = || {
            let builds = RequestedBuilds::of(&self.app().metadata);
            builds.iter().any(|build| build.service == service.name && build.reference == service.image)
        };
        let pull_requested_at = request
            .filter(|_| follows_requests && has_moving_tag(service) && !has_requested_build())
            .cloned();
        let spec = ImageSpec {
            reference: service.image.clone(),
            pull_requested_at,
            pull_secrets: pull_secrets(self.app()),
            ..ImageSpec::default()
        };
        let mut image = self.child(Image::new(&self.image_name(service), spec), Some(&service.name));
        // A cluster-scoped object cannot have an owner in a namespace; the label replaces it.
        image.metadata.owner_references = None;
        image.metadata.namespace = None;
        image
    }

    /// Returns the paths of the app's Volumes.
    pub(super) fn data_paths(&self) -> BTreeSet<&str> {
        let mounts = self.services().iter().flat_map(|service| self.data_mounts(service));
        mounts.map(|mount| mount.source.as_str()).collect()
    }

    pub(super) fn volumes(&self) -> Vec<Object> {
        let volume = |path: &str| {
            let spec = VolumeSpec {
                instance: self.desired.uid().to_owned(),
                path: path.to_owned(),
                folder: super::data_folders::find(self.app(), path).cloned(),
                // Removing a service must not delete its data; only deleting the App may.
                data_policy: DataPolicy::Retain,
                drift_policy: self.app().spec.drift_policy,
                ..VolumeSpec::default()
            };
            let mut volume = self.child(Volume::new(&self.volume_name(path), spec), None);
            let label = is_extra(self, path).then(|| (EXTRA_VOLUME.to_owned(), "true".to_owned()));
            volume.metadata.labels.get_or_insert_default().extend(label);
            volume
        };
        self.data_paths().into_iter().map(volume).collect()
    }

    pub(super) fn containers(&self, pins: &ImagePins) -> Vec<Object> {
        let container = |service: &Service| {
            let pin = pins.get(&service.name).cloned().unwrap_or_default();
            let mut container = super::service::container(self, service, pin);
            let port = &mut container.spec.readiness_port;
            *port = port.or_else(|| pages::readiness_port(self, service));
            super::firewall::add(self, &mut container);
            super::grants::mark_optional_devices(self, service, &mut container);
            self.child(container, Some(&service.name))
        };
        self.services().iter().map(container).collect()
    }

    /// The Revision of the rendered containers. Its name contains their hash.
    pub(super) fn revision(&self, number: i64, pins: &ImagePins, containers: &[Object]) -> Object {
        let images = self.services().iter().map(|service| RevisionImage {
            service: service.name.clone(),
            reference: service.image.clone(),
            digest: pins.get(&service.name).cloned().unwrap_or_default(),
        });
        let revision_child = |container: &Object| RevisionChild {
            kind: container.kind.clone(),
            name: container.name().to_owned(),
            spec_hash: spec_hash(container.spec()),
        };
        let spec = RevisionSpec {
            app: self.desired.name().to_owned(),
            number,
            compose_digest: spec_hash(&(
                &self.app().spec.compose,
                &self.app().spec.package,
                &self.app().spec.values,
            )),
            images: images.collect(),
            children: containers.iter().map(revision_child).collect(),
        };
        self.child(Revision::new(&self.revision_name(pins, containers), spec), None)
    }

    pub(super) fn revision_name(&self, pins: &ImagePins, containers: &[Object]) -> String {
        let hash = |container: &Object| spec_hash(&versioned_spec(container));
        let specs: Vec<_> = containers.iter().map(|container| (container.name(), hash(container))).collect();
        dns_label(&format!("{}-{}", self.desired.name(), &spec_hash(&(specs, pins))[..8]), MAX_NAME_LENGTH)
    }

    pub(super) fn child<K: Resource<DynamicType = ()> + serde::Serialize>(
        &self,
        mut child: K,
        service: Option<&str>,
    ) -> Object {
        let mut metadata = child_metadata(self.desired, child.meta().name.as_deref().unwrap_or_default());
        let service = service.map(|service| (labels::SERVICE.to_owned(), service.to_owned()));
        metadata.labels.get_or_insert_default().extend(service);
        metadata.annotations = child.meta_mut().annotations.take();
        *child.meta_mut() = metadata;
        let mut object = Object::from_typed(&child);
        object.body.remove("status");
        object
    }
}

pub(super) fn child_metadata(app: &Desired<App>, name: &str) -> ObjectMeta {
    let labels = [(labels::APP, app.name()), (labels::OWNER_UID, app.uid())];
    ObjectMeta {
        name: Some(name.to_owned()),
        namespace: Some(app.namespace().to_owned()),
        labels: Some(labels.map(|(name, value)| (name.to_owned(), value.to_owned())).into()),
        owner_references: Some(vec![owner(app.name(), app.uid())]),
        ..ObjectMeta::default()
    }
}

/// The fields that belong to a version of the app. Stopping, starting and scaling it creates no new revision, and neither
/// do closed ports, the port and time that Hearth waits for, or another subnet.
pub(super) fn versioned_spec(container: &Object) -> serde_json::Value {
    let mut spec = container.spec_value().into_owned();
    if let Some(fields) = spec.as_object_mut() {
        fields.remove("power");
        fields.remove("replicas");
        fields.remove("portsClosed");
        fields.remove("readinessPort");
        fields.remove("migrationDeadlineSeconds");
        let networks = fields.get_mut("networks").and_then(|networks| networks.as_array_mut());
        for network in networks.into_iter().flatten().filter_map(|network| network.as_object_mut()) {
            network.remove("address");
        }
    }
    spec
}
