//! Whether the machine is as a Ready status claims, read from the machine itself.

use std::collections::{BTreeMap, BTreeSet};

use futures::FutureExt;
use hearth_backends::containers::{BindMount, Health, ObservedContainer};
use hearth_backends::images::ObservedImage;
use hearth_backends::probes::CheckResult;
use hearth_backends::proxy::{ObservedRoute, RouteAction};
use hearth_backends::volumes::{DataDir, DataDirState, ObservedDataDir};
use hearth_backends::{Containers, Images, Networks, Probes, Volumes};
use hearth_engine::store::Query;
use hearth_engine::{Key, Object, Store};
use hearth_fake::Machine;
use hearth_kinds::container::{EnvPart, EnvVar, Mount};
use hearth_kinds::core::Secret;
use hearth_kinds::fields::SecretKeyRef;
use hearth_kinds::route::RouteMode;
use hearth_kinds::{Container, ContainerSpec, Image, Network, Route, Volume};
use hearth_meta::labels;
use hearth_meta::node::MAIN;
use k8s_openapi::ByteString;

use super::{is_ready, naming};
use crate::Observation;

/// Whether the object is ready according to the machine. False if the machine is unavailable.
pub(super) fn matches_machine(observation: &Observation<'_>, object: &Object) -> bool {
    let observation = &observation.on(if object.kind == "Route" { MAIN } else { object.node() });
    let (store, machine) = (observation.store, observation.machine);
    match object.kind.as_str() {
        "App" => are_dependents_ready(store, object),
        "Container" => is_container_ready(observation, object),
        "Route" => object.typed().is_ok_and(|route: Route| is_route_served(observation, object, &route)),
        "Network" => object.typed().is_ok_and(|network: Network| is_network_ready(machine, object, &network)),
        "Image" => find_image(machine, object.spec()["reference"].as_str().unwrap_or_default()).is_some(),
        "Volume" => find_data_dir(machine, object).is_some(),
        _ => true,
    }
}

/// Dependents that are being deleted do not count, because the app no longer declares them. Neither do the
/// Revisions, Snapshots and Images of versions that do not run, nor a name, since the app still answers at its port.
fn are_dependents_ready(store: &Store, app: &Object) -> bool {
    let images = store.list(&Query::of::<Image>().with_label(labels::OWNER_UID, app.uid())).items;
    let dependents = store.dependents(app.uid());
    let is_used = |image: &Object| dependents.iter().any(|it| it.spec()["image"]["ref"] == image.name());
    let mut counted =
        dependents.iter().chain(images.iter().filter(|image| is_used(image))).filter(|object| {
            !["Revision", "Snapshot", "MdnsName", "Exposure"].contains(&object.kind.as_str())
                && !object.is_terminating()
        });
    counted.all(|object| is_ready(object))
}

/// The container runs, is healthy, and has the declared image, environment and mounts.
fn is_container_ready(observation: &Observation<'_>, object: &Object) -> bool {
    let spec = object.spec();
    if let Some(count) = spec["replicas"].as_u64() {
        let services =
            hearth_backends::Services::list(observation.machine).now_or_never().and_then(Result::ok);
        let own = services.into_iter().flatten().filter(|it| it.label(labels::UID) == object.uid());
        let tasks = own.flat_map(|service| service.tasks).count() as u64;
        return if spec["power"] == "Stopped" { tasks == 0 } else { tasks >= count };
    }
    let backend_name = naming().backend_name(namespace(object), object.name());
    let own = find_container(observation.machine, &backend_name)
        .filter(|container| container.labels.get(labels::UID).is_some_and(|uid| uid == object.uid()));
    if spec["power"] == "Stopped" {
        return own.is_none_or(|own| !own.state.running);
    }
    let is_completed_service = spec["restart"] == "OnFailure" && !object.status()["completedAt"].is_null();
    if spec["type"] == "Job" || is_completed_service {
        // The container of a completed job may have been pruned.
        return !object.status()["completedAt"].is_null()
            || own.is_some_and(|own| own.state.status == "exited");
    }
    let Some(own) = own else { return false };
    let passes =
        || observation.machine.run_health_check(&own).now_or_never() == Some(Ok(CheckResult::Passed));
    let is_checked_early = !object.status()["earlyCheck"].is_null();
    let is_healthy = own.state.running
        && match own.state.health {
            None | Some(Health::Healthy) => true,
            Some(Health::Starting) => is_checked_early || passes(),
            Some(Health::Unhealthy) => passes(),
        };
    let is_as_declared = |declared: Container| {
        has_declared_image(observation, &declared.spec, &own)
            && has_declared_env(observation.store, namespace(object), &declared.spec, &own)
            && has_declared_mounts(observation, namespace(object), &declared.spec, &own)
    };
    is_healthy && object.typed().is_ok_and(is_as_declared)
}

/// True also if the pinned image is no longer on the machine.
fn has_declared_image(observation: &Observation<'_>, spec: &ContainerSpec, own: &ObservedContainer) -> bool {
    let (name, digest) = (&spec.image.image, &spec.image.digest);
    let Some(object) = observation.store.get(&Key::of::<Image>("", name)) else { return true };
    let reference = object.spec()["reference"].as_str().unwrap_or_default();
    let pinned = match reference.rsplit_once(':') {
        _ if reference.contains('@') => reference.to_owned(),
        // A colon before the last slash belongs to a port.
        Some((repository, tag)) if !tag.contains('/') => format!("{repository}@{digest}"),
        _ => format!("{reference}@{digest}"),
    };
    let pinned = find_image(observation.machine, &pinned).or_else(|| find_image(observation.machine, digest));
    pinned.is_none_or(|image| image.id == own.image_id)
}

/// The environment consists of the image's and the declared variables. Variables whose secret is missing are
/// ignored.
fn has_declared_env(store: &Store, namespace: &str, spec: &ContainerSpec, own: &ObservedContainer) -> bool {
    let mut desired: BTreeMap<&String, String> =
        own.image.env.iter().map(|(name, value)| (name, value.clone())).collect();
    let mut unknown = BTreeSet::new();
    for variable in &spec.env {
        match value_of(store, namespace, variable) {
            Some(value) => drop(desired.insert(&variable.name, value)),
            None => drop(unknown.insert(&variable.name)),
        }
    }
    let names = desired.keys().copied().chain(own.env.keys());
    names.filter(|name| !unknown.contains(name)).all(|name| desired.get(name) == own.env.get(name))
}

fn value_of(store: &Store, namespace: &str, variable: &EnvVar) -> Option<String> {
    let Some(source) = &variable.value_from else { return Some(variable.value.clone().unwrap_or_default()) };
    let secret = |SecretKeyRef { name, key }: &SecretKeyRef| {
        let secret = store.get(&Key::of::<Secret>(namespace, name))?;
        let bytes: ByteString = serde_json::from_value(secret.body.get("data")?.get(key)?.clone()).ok()?;
        String::from_utf8(bytes.0).ok()
    };
    if let Some(whole) = &source.secret_key_ref {
        return secret(whole);
    }
    let part = |part: &EnvPart| match &part.secret_key_ref {
        Some(of) => secret(of),
        None => Some(part.text.clone().unwrap_or_default()),
    };
    source.parts.iter().map(part).collect()
}

/// All declared volumes are mounted, and besides them only the declared files and folders. True also if a volume is
/// missing.
fn has_declared_mounts(
    observation: &Observation<'_>,
    namespace: &str,
    spec: &ContainerSpec,
    own: &ObservedContainer,
) -> bool {
    let bind_mount = |mount: &Mount| {
        let volume = observation.store.get(&Key::of::<Volume>(namespace, &mount.volume))?;
        let host_path = find_data_dir(observation.machine, &volume)?.host_path;
        Some(BindMount { host_path, path: mount.path.clone(), read_only: mount.read_only })
    };
    let Some(desired) = spec.mounts.iter().map(bind_mount).collect::<Option<Vec<_>>>() else { return true };
    desired.iter().all(|mount| own.mounts.contains(mount))
        && own.mounts.len() == spec.mounts.len() + spec.files.len() + spec.folders.len()
}

/// The proxy serves all hosts of the route, and no route before it takes their requests. They wait exactly in
/// mode `Hold`.
fn is_route_served(observation: &Observation<'_>, object: &Object, route: &Route) -> bool {
    let spec = &route.spec;
    let id = format!("route-{}", object.uid());
    let declared_address = |container: &str| {
        let container = observation.store.get(&Key::of::<Container>(namespace(object), container))?;
        let container: Container = container.typed().ok()?;
        container.spec.networks.iter().find_map(|link| link.address)
    };
    let is_declared = |action: &RouteAction| match (action, &spec.upstream, spec.mode) {
        // No request reaches the action.
        (_, _, RouteMode::Hold) => true,
        (RouteAction::ReverseProxy { address }, Some(upstream), RouteMode::Upstream) => {
            let declared = declared_address(&upstream.container);
            declared.is_none_or(|declared| *address == format!("{declared}:{}", upstream.port))
        }
        (RouteAction::Balanced { .. }, Some(upstream), RouteMode::Upstream) => {
            let container =
                observation.store.get(&Key::of::<Container>(namespace(object), &upstream.container));
            container.is_none_or(|it| it.node() != MAIN || it.spec()["replicas"].is_number())
        }
        (RouteAction::Device { address, is_https }, None, RouteMode::Upstream) => spec
            .device
            .is_some_and(|it| (it.address, it.port, it.https) == (*address.ip(), address.port(), *is_https)),
        // The container has no address yet.
        (RouteAction::StaticPage { .. }, Some(upstream), RouteMode::Upstream) => {
            declared_address(&upstream.container).is_none()
        }
        (RouteAction::StaticPage { .. }, None, _)
        | (RouteAction::StaticPage { .. }, _, RouteMode::Splash) => true,
        _ => false,
    };
    spec.hosts.iter().all(|host| match observation.machine.route_for(host) {
        Some(ObservedRoute::Managed(route)) => {
            let is_protected = matches!(route.action, RouteAction::Protected { .. });
            route.id == id
                && observation.machine.holds_requests(&id) == (spec.mode == RouteMode::Hold)
                && is_declared(route.action.unprotected())
                && is_protected == spec.access.as_ref().is_some_and(|access| access.needs_sign_in())
        }
        _ => false,
    })
}

fn is_network_ready(machine: &Machine, object: &Object, network: &Network) -> bool {
    let spec = &network.spec;
    let backend_name = naming().backend_name(namespace(object), object.name());
    let Some(observed) =
        Networks::inspect(machine, &backend_name).now_or_never().and_then(Result::ok).flatten()
    else {
        return false;
    };
    observed.labels.get(labels::UID).is_some_and(|uid| uid == object.uid())
        && spec.subnet.as_ref().is_none_or(|subnet| *subnet == observed.subnet)
        && spec.internal == observed.internal
        && observed.unmanaged_settings.is_empty()
}

fn namespace(object: &Object) -> &str {
    object.metadata.namespace.as_deref().unwrap_or_default()
}

fn find_container(machine: &Machine, backend_name: &str) -> Option<ObservedContainer> {
    Containers::inspect(machine, backend_name).now_or_never()?.ok()?
}

fn find_image(machine: &Machine, reference: &str) -> Option<ObservedImage> {
    Images::inspect(machine, reference).now_or_never()?.ok()?
}

/// The data directory of a Volume, if it exists and has the marker of this Volume.
fn find_data_dir(machine: &Machine, volume: &Object) -> Option<ObservedDataDir> {
    let word = |field: &str| volume.spec()[field].as_str().unwrap_or_default().to_owned();
    let data_dir = DataDir { instance: word("instance"), path: word("path") };
    match Volumes::inspect(machine, &data_dir).now_or_never()?.ok()? {
        DataDirState::Present(dir) if dir.marker.as_deref() == Some(volume.uid()) => Some(dir),
        _ => None,
    }
}

/// All containers of a machine without latency.
pub fn all_containers(machine: &Machine) -> Vec<ObservedContainer> {
    let listed = Containers::list(machine, None).now_or_never().and_then(Result::ok).unwrap_or_default();
    listed.iter().filter_map(|listed| find_container(machine, &listed.name)).collect()
}
