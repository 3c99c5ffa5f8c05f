//! Containers and networks that Hearth does not manage and must not touch.

use std::collections::BTreeMap;

use futures::FutureExt;
use hearth_backends::containers::{ImageDefaults, NetworkAttachment, NewContainer};
use hearth_backends::networks::NewNetwork;
use hearth_backends::{BackendError, Containers, Networks};
use hearth_fake::Machine;

use super::case::ForeignResource;

pub(super) fn create(machine: &Machine, resource: &ForeignResource) -> Result<(), String> {
    if let (None, Some(name)) = (&resource.container, &resource.network) {
        let network = NewNetwork {
            name: name.clone(),
            subnet: resource.subnet.clone(),
            internal: false,
            overlay: false,
            labels: resource.labels.clone(),
        };
        return now(Networks::create(machine, &network)).map(drop);
    }
    let Some(name) = &resource.container else { return Ok(()) };
    let image = machine
        .add_image(&resource.image, ImageDefaults::default(), BTreeMap::new())
        .map_err(|error| error.to_string())?;
    now(Containers::create(machine, &container(name, image, resource)))?;
    if resource.is_running {
        now(machine.start(name))?;
    }
    Ok(())
}

/// Calls to a machine without latency return at once.
fn now<T>(call: impl Future<Output = Result<T, BackendError>>) -> Result<T, String> {
    match call.now_or_never() {
        Some(reply) => reply.map_err(|error| error.to_string()),
        None => Err("the machine does not reply".into()),
    }
}

fn container(name: &str, image_id: String, resource: &ForeignResource) -> NewContainer {
    NewContainer {
        command: Some(vec!["serve".into()]),
        network: resource.network.clone().map(|name| NetworkAttachment {
            name,
            aliases: Vec::new(),
            address: None,
        }),
        labels: resource.labels.clone(),
        ..NewContainer::new(name, image_id, resource.image.clone())
    }
}
