//! The controllers of the machine's own kinds. The agent runs them, or the server if it has no agent.

use hearth_backends::Backends;
use hearth_engine::{Engine, Store};

use crate::{FolderController, HomeNetworkController, MdnsNameController, ShareController, host};

/// `server_ports` are those that Docker publishes for the server, which only the packet filter can guard.
pub fn add_controllers(engine: &mut Engine, store: &Store, backends: &Backends, server_ports: Vec<u16>) {
    let Backends { folders, shares, names, host, perimeter, host_config, .. } = backends.clone();
    engine.add(FolderController::new(store.clone(), folders.clone()));
    engine.add(ShareController::new(store.clone(), shares, folders, "hearth.local".into()));
    engine.add(MdnsNameController::new(names.clone()));
    engine.add(HomeNetworkController::new(store.clone(), perimeter, host, names, server_ports));
    host::add_controllers(engine, store, &host_config);
}
