//! Gives typed access to the child objects of an app: the Containers, Volumes, Images and other objects that the App
//! controller has created for it. They are read from the store (Hearth's object database) once per reconcile.
//!
//! A Route is a reverse proxy entry, an MdnsName is a `.local` hostname, a Revision records one version of the app, and
//! a Snapshot is a local copy of its data.

use std::collections::BTreeSet;
use std::sync::Arc;

use hearth_engine::Object;
use hearth_engine::controller::Unavailable;
use hearth_kinds::container::ContainerType;
use hearth_kinds::network::Subnet;
use hearth_kinds::route::ANY_PORT;
use hearth_kinds::{Container, Database, Image, MdnsName, Network, Revision, Route, Snapshot, Volume};
use hearth_meta::labels::{FIREWALL, NODE, OPTIONAL_DEVICES};
use hearth_meta::{CommonStatus, HasCommonStatus, Reason, Resource, Summary};

use super::render::Rendering;
use super::tasks::Task;
use crate::support::typed::ResourceExt;

/// The children, including those that are being deleted.
#[derive(Debug, Default)]
pub(super) struct Children {
    /// Every child as an untyped object, for comparing or writing whole objects.
    pub(super) all: Vec<Child>,
    pub(super) images: Vec<Arc<Image>>,
    pub(super) networks: Vec<Arc<Network>>,
    pub(super) volumes: Vec<Arc<Volume>>,
    pub(super) databases: Vec<Arc<Database>>,
    pub(super) containers: Vec<Arc<Container>>,
    pub(super) routes: Vec<Arc<Route>>,
    pub(super) mdns_names: Vec<Arc<MdnsName>>,
    pub(super) revisions: Vec<Arc<Revision>>,
    pub(super) snapshots: Vec<Arc<Snapshot>>,
}

/// A child of any kind.
#[derive(Debug)]
pub(super) struct Child {
    pub(super) object: Arc<Object>,
    /// The common part of its status; `None` until its controller has observed the current spec.
    pub(super) status: Option<CommonStatus>,
}

impl Child {
    pub(super) fn summary(&self) -> Option<Summary> {
        self.status.as_ref()?.summary
    }

    /// Whether it is a scheduled command or a one-off container, which says nothing about the app's state.
    pub(super) fn is_task(&self) -> bool {
        Task::of(&self.object.metadata).is_some()
    }
}

impl Children {
    /// # Errors
    /// A child does not match its kind; the message names it.
    pub(super) fn read(objects: Vec<Arc<Object>>) -> Result<Self, Unavailable> {
        let mut children = Self::default();
        for object in objects {
            let status = match object.kind.as_str() {
                "Image" => push_typed(&mut children.images, &object)?,
                "Network" => push_typed(&mut children.networks, &object)?,
                "Volume" => push_typed(&mut children.volumes, &object)?,
                "Database" => push_typed(&mut children.databases, &object)?,
                "Container" => push_typed(&mut children.containers, &object)?,
                "Route" => push_typed(&mut children.routes, &object)?,
                "MdnsName" => push_typed(&mut children.mdns_names, &object)?,
                "Revision" => push_typed(&mut children.revisions, &object)?,
                "Snapshot" => push_typed(&mut children.snapshots, &object)?,
                _ => None,
            };
            children.all.push(Child { object, status });
        }
        Ok(children)
    }

    pub(super) fn of_kind(&self, kind: &str) -> impl Iterator<Item = &Child> {
        self.all.iter().filter(move |child| child.object.kind == kind)
    }

    pub(super) fn find(&self, kind: &str, name: &str) -> Option<&Child> {
        self.of_kind(kind).find(|child| child.object.name() == name)
    }

    pub(super) fn image(&self, name: &str) -> Option<&Image> {
        find_by_name(&self.images, name)
    }

    /// The subnet that the store assigned to a network.
    pub(super) fn subnet(&self, network: &str) -> Option<Subnet> {
        find_by_name(&self.networks, network)?.spec.subnet.as_ref()?.parse().ok()
    }

    pub(super) fn volume(&self, name: &str) -> Option<&Volume> {
        find_by_name(&self.volumes, name)
    }

    pub(super) fn container(&self, name: &str) -> Option<&Container> {
        find_by_name(&self.containers, name)
    }

    pub(super) fn route(&self, name: &str) -> Option<&Route> {
        find_by_name(&self.routes, name)
    }

    pub(super) fn mdns_name(&self, name: &str) -> Option<&MdnsName> {
        find_by_name(&self.mdns_names, name)
    }

    pub(super) fn snapshot(&self, name: &str) -> Option<&Snapshot> {
        find_by_name(&self.snapshots, name)
    }

    pub(super) fn has_snapshot_of(&self, revision: &str) -> bool {
        self.snapshots.iter().any(|snapshot| snapshot.spec.revision == revision)
    }

    /// Whether the stored children are the declared ones.
    pub(super) fn are_applied(&self, declared: &[Object]) -> bool {
        declared.iter().all(|declared| {
            let stored = self.find(&declared.kind, declared.name());
            stored.is_some_and(|stored| matches_declared(declared, &stored.object))
        })
    }

    /// The children that keep the app from being ready: those that are not ready themselves, and those that
    /// are still needed but are being deleted.
    pub(super) fn unready(&self, rendering: &Rendering<'_>) -> Vec<&Child> {
        let is_exposed = |child: &Child| child.object.status_of::<Route>().is_some_and(|it| it.exposed);
        let is_unready = |child: &&Child| match child.object.kind.as_str() {
            "Revision" | "Snapshot" | "Exposure" => false,
            _ if child.is_task() => false,
            // The app runs without the images of other versions.
            "Image" if child.object.is_terminating() || !rendering.contains(&child.object) => false,
            _ if child.object.is_terminating() => rendering.contains(&child.object),
            "MdnsName" => !self.is_name_settled(child),
            // Making an app private does not change its Route's spec, so the Route's status still counts as current.
            "Route" if rendering.app().spec.exposure.is_home() && is_exposed(child) => true,
            _ => child.summary() != Some(Summary::Ready),
        };
        self.all.iter().filter(is_unready).collect()
    }

    /// Whether the app can stop waiting for its mDNS name: the name is or once was published, or this machine cannot
    /// publish names. The app works without the name, and its warnings report the problem.
    pub(super) fn is_name_settled(&self, child: &Child) -> bool {
        let name = find_by_name(&self.mdns_names, child.object.name()).and_then(|name| name.status.as_ref());
        let is_missing =
            child.status.as_ref().and_then(|status| status.reason) == Some(Reason::BackendUnavailable);
        matches!(child.summary(), Some(Summary::Ready | Summary::Failed))
            || is_missing
            || name.is_some_and(|status| status.published.is_some())
    }

    /// Whether any container is still being changed. A container that waits for a settled dependency doesn't count.
    pub(super) fn any_container_in_progress(&self) -> bool {
        self.of_kind("Container").any(|container| self.is_in_progress(container, &mut BTreeSet::new()))
    }

    /// Whether any container is still being created or started. A running job counts only if a service waits for it,
    /// because a job may run for days.
    pub(super) fn any_container_starting(&self) -> bool {
        let is_running_job = |child: &&Child| {
            self.container(child.object.name()).is_some_and(|container| {
                let state = container.status.as_ref().and_then(|status| status.state.as_deref());
                container.spec.r#type == ContainerType::Job && state == Some("running")
            })
        };
        let mut containers = self.of_kind("Container").filter(|container| !is_running_job(container));
        containers.any(|container| self.is_in_progress(container, &mut BTreeSet::new()))
    }

    pub(super) fn is_container_in_progress(&self, name: &str) -> bool {
        self.find("Container", name)
            .is_some_and(|container| self.is_in_progress(container, &mut BTreeSet::new()))
    }

    fn is_in_progress(&self, child: &Child, visited: &mut BTreeSet<String>) -> bool {
        match child.summary() {
            _ if child.is_task() => false,
            None | Some(Summary::Progressing) => true,
            Some(Summary::Waiting) => {
                child.status.iter().flat_map(|status| &status.blocked_by).any(|blocker| {
                    let blocker_child = self.find(&blocker.kind, &blocker.name);
                    // A missing disk must not occupy an install slot.
                    blocker.kind != "Folder"
                        && visited.insert(blocker.name.clone())
                        && blocker_child.is_none_or(|child| self.is_in_progress(child, visited))
                })
            }
            Some(_) => false,
        }
    }
}

/// Adds an object to the list of its kind and returns the common part of its current status.
fn push_typed<K: Resource>(
    list: &mut Vec<Arc<K>>,
    object: &Arc<Object>,
) -> Result<Option<CommonStatus>, Unavailable> {
    let child = object.read::<K>().map_err(Unavailable)?.clone();
    let status = child.current_status().map(|status| status.common().clone());
    list.push(child);
    Ok(status)
}

fn find_by_name<'a, K: Resource>(list: &'a [Arc<K>], name: &str) -> Option<&'a K> {
    list.iter().map(AsRef::as_ref).find(|child| child.name() == name)
}

/// The annotations of a child that are part of its desired state.
pub(super) const DECLARED_ANNOTATIONS: [&str; 2] = [FIREWALL, OPTIONAL_DEVICES];

/// Whether a stored child has the spec, labels, annotations and owner that the app declares. The subnet that the store
/// chose for a network is not a difference, and neither are the port of a route and the label of its machine.
pub(crate) fn matches_declared(declared: &Object, stored: &Object) -> bool {
    let subnet = stored.spec_of::<Network>().and_then(|spec| spec.subnet.as_ref());
    let is_any_port = declared.spec_of::<Route>().is_some_and(|spec| spec.port == Some(ANY_PORT));
    let chosen = match (subnet, stored.spec_of::<Route>().and_then(|spec| spec.port)) {
        (Some(subnet), _) => declared.with_spec::<Network>(|spec| spec.subnet = Some(subnet.clone())).ok(),
        (_, Some(port)) if is_any_port => declared.with_spec::<Route>(|spec| spec.port = Some(port)).ok(),
        _ => None,
    };
    let owners = |object: &Object| object.metadata.owner_references.clone().unwrap_or_default();
    let stored_owners = owners(stored);
    let is_owned = owners(declared).iter().all(|owner| stored_owners.contains(owner));
    let labels =
        [declared, stored].map(|it| it.metadata.labels.iter().flatten().filter(|(name, _)| *name != NODE));
    let [declared_labels, stored_labels] = labels;
    stored.has_spec(chosen.as_ref().unwrap_or(declared).spec())
        && declared_labels.eq(stored_labels)
        && DECLARED_ANNOTATIONS.iter().all(|name| declared.annotation(name) == stored.annotation(name))
        && is_owned
}
