//! Reads the RemoteAccess.

use hearth_engine::{Key, Store};
use hearth_kinds::RemoteAccess;
use hearth_kinds::remote_access::NAME;

pub(crate) fn find(store: &Store) -> Option<RemoteAccess> {
    store.get(&Key::of::<RemoteAccess>("", NAME))?.typed().ok()
}
