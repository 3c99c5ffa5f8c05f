//! The controllers of the machine's own kinds. The agent runs them, or the server if it has no agent.

use std::ops::RangeInclusive;
use std::sync::Arc;

use hearth_backends::{BackendError, Backends};
use hearth_engine::controller::{ExternalResource, Unavailable};
use hearth_engine::{Engine, Object, Store};
use hearth_meta::Resource;

use crate::backup_space::BackupSpaceController;
use crate::disk::DiskController;
use crate::erasure::ErasureController;
use crate::errors::unavailable;
use crate::exposure::ExposureController;
use crate::media_server::MediaServerController;
use crate::network_change::NetworkChangeController;
use crate::remote_access::RemoteAccessController;
use crate::remote_device::RemoteDeviceController;
use crate::{FolderController, HomeNetworkController, MdnsNameController, ShareController, host};

mod settings;

type Check = dyn Fn(&Object) -> Result<(), BackendError> + Send + Sync;

/// Asks the agent whether the grants of an object are approved. By default there is no agent, and they are.
#[derive(Clone, Default)]
pub struct CheckApproval(pub Option<Arc<Check>>);

impl CheckApproval {
    /// What a person has to do, if anything.
    pub(crate) fn find_missing<K: Resource>(&self, object: &K) -> Result<Option<String>, Unavailable> {
        match self.0.as_ref().map_or(Ok(()), |check| check(&Object::from_typed(object))) {
            Err(BackendError::ApprovalRequired(message)) => Ok(Some(message)),
            other => other.map(|()| None).map_err(unavailable),
        }
    }
}

/// Triggers a reconcile of the object when what is observed changes. Without a lineage, it is never an orphan.
pub(crate) fn fingerprinted(object: &Object, observed: &impl std::fmt::Debug) -> ExternalResource {
    ExternalResource {
        uid: object.uid().to_owned(),
        name: object.name().to_owned(),
        fingerprint: format!("{observed:?}"),
        lineage: String::new(),
        store_version: 0,
        keep_until: None,
    }
}

/// Where Hearth itself listens.
pub struct OwnPorts {
    /// Those that Docker publishes for the server, which only the packet filter can guard.
    pub server: Vec<u16>,
    /// Those of the proxy: HTTP, HTTPS and the ports of Routes.
    pub proxy: Vec<RangeInclusive<u16>>,
    pub https: u16,
}

impl OwnPorts {
    pub fn new(server: Vec<u16>, http: u16, https: u16, routes: RangeInclusive<u16>) -> Self {
        Self { server, https, proxy: vec![http..=http, https..=https, routes] }
    }
}

pub fn add_controllers(
    engine: &mut Engine,
    store: &Store,
    backends: &Backends,
    ports: OwnPorts,
    check_approval: CheckApproval,
) {
    let Backends { disks, folders, moves, shares, names, host, perimeter, host_config, .. } =
        backends.clone();
    engine.add(FolderController::new(store.clone(), folders.clone(), moves));
    engine.add(ShareController::new(store.clone(), shares, folders, "hearth.local".into()));
    engine.add(MdnsNameController::new(names.clone()));
    engine.add(HomeNetworkController::new(store.clone(), perimeter, host, names, ports.server));
    host::add_controllers(engine, store, &host_config);
    engine.add(settings::MachineController { store: store.clone(), system: backends.system.clone() });
    engine.add(MediaServerController { store: store.clone(), backends: backends.clone() });
    engine.add(NetworkChangeController {
        interfaces: backends.interfaces.clone(),
        check_approval: check_approval.clone(),
    });
    engine.add(DiskController {
        store: store.clone(),
        disks: disks.clone(),
        file_systems: backends.file_systems.clone(),
        check_approval: check_approval.clone(),
    });
    engine.add(ErasureController { store: store.clone(), disks, check_approval: check_approval.clone() });
    engine.add(ExposureController {
        store: store.clone(),
        backends: backends.clone(),
        check_approval: check_approval.clone(),
        https_port: ports.https,
    });
    engine.add(BackupSpaceController {
        store: store.clone(),
        backends: backends.clone(),
        check_approval: check_approval.clone(),
    });
    engine.add(crate::swarm::SwarmMemberController {
        store: store.clone(),
        backends: backends.clone(),
        check_approval: check_approval.clone(),
    });
    engine.add(RemoteAccessController { store: store.clone(), backends: backends.clone(), check_approval });
    engine.add(RemoteDeviceController {
        store: store.clone(),
        tunnel: backends.tunnel.clone(),
        proxy_ports: ports.proxy,
    });
}
