//! Reads the addresses to which the proxy never forwards as if they were those of another device.
//!
//! Changes of joined Machines trigger no controller of the first machine, so their listings must notice those.

use hearth_engine::Store;
use hearth_kinds::network::Pool;
use hearth_kinds::route::OwnAddresses;
use hearth_kinds::{Machine, Network};

/// `pool` contains the addresses of all apps, also of those whose objects are deleted.
pub(crate) fn load(store: &Store, pool: Pool) -> OwnAddresses {
    let (home, machines, networks) =
        (super::home::load(store), store.all_of::<Machine>(), store.all_of::<Network>());
    let (machines, networks) = (machines.iter().map(|it| &**it), networks.iter().map(|it| &**it));
    let mut own = OwnAddresses::new(Some(&home), machines, networks);
    own.add(&pool.to_string());
    own
}
