//! The controllers that the agent runs. They are those of `hearth serve`, over the store of copies.

use hearth_controllers::{FolderController, HomeNetworkController, MdnsNameController, ShareController};
use hearth_engine::{Engine, Store};

use crate::{Backends, Config};

pub(super) fn build_engine(store: &Store, backends: &Backends, config: &Config) -> Engine {
    let Backends { folders, shares, names, .. } = backends.clone();
    let mut engine = Engine::new(store.clone(), store.epoch().unsigned_abs());
    engine.add(FolderController::new(store.clone(), folders.clone()));
    engine.add(ShareController::new(store.clone(), shares, folders, "hearth.local".into()));
    engine.add(MdnsNameController::new(names.clone()));
    let published = [config.listen].into_iter().chain(config.lan_listen).filter(|it| !it.ip().is_loopback());
    let (perimeter, ports) = (backends.perimeter.clone(), published.map(|address| address.port()).collect());
    engine.add(HomeNetworkController::new(store.clone(), perimeter, backends.host.clone(), names, ports));
    hearth_controllers::host::add_controllers(&mut engine, store, &backends.host_config);
    engine
}
