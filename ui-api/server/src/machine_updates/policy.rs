//! What a machine may do overnight: its own settings, then the main machine's settings, then the defaults.

use hearth_engine::{Key, Store, pause};
use hearth_kinds::app::UpdateWindow;
use hearth_kinds::core::Namespace;
use hearth_kinds::machine::updates::{AutomaticUpdates, SECURITY_UPDATES_OPT_IN};
use hearth_kinds::{Machine, SYSTEM};
use hearth_meta::node::MAIN;

/// A machine's [`AutomaticUpdates`] with every default filled in.
#[derive(Clone, Debug, Default)]
pub(crate) struct Policy {
    pub(crate) hearth: bool,
    pub(crate) security: bool,
    pub(crate) restart: bool,
    pub(crate) window: UpdateWindow,
}

impl Policy {
    pub(crate) fn is_enabled(&self) -> bool {
        self.hearth || self.security || self.restart
    }
}

/// The policy that is in effect. Nothing is automatic while repairs are paused or the store is not trusted.
pub(crate) fn load_policy(store: &Store, node: &str) -> Policy {
    let is_machine_paused = |name: &str| {
        let machine = store.on_all_nodes().get(&Key::of::<Machine>("", name));
        machine.is_some_and(|machine| pause::of_object(&machine, store.clock().now()).is_some())
    };
    let view = store.on_node(node);
    let is_paused = view.observe_only().is_some()
        || pause::active_pauses(&view).iter().any(|pause| pause.is_global)
        || is_machine_paused(node)
        || is_machine_paused(find_settings_owner(store, node));
    if is_paused { Policy::default() } else { load_declared_policy(store, node) }
}

/// The policy without regard to pauses.
pub(crate) fn load_declared_policy(store: &Store, node: &str) -> Policy {
    let AutomaticUpdates { hearth, security, restart, window } =
        find_settings(store, find_settings_owner(store, node)).unwrap_or_default();
    let security = security.or_else(|| find_settings(store, MAIN)?.security).unwrap_or(!needs_opt_in(store));
    Policy { hearth, security, restart, window: window.unwrap_or_default() }
}

/// The name of the Machine whose settings apply. A joined machine that has none follows the main machine.
pub(crate) fn find_settings_owner<'a>(store: &Store, node: &'a str) -> &'a str {
    if find_settings(store, node).is_some() { node } else { MAIN }
}

/// Whether security updates are off only because no admin has decided.
pub(crate) fn is_security_undecided(store: &Store) -> bool {
    needs_opt_in(store) && find_settings(store, MAIN).is_none_or(|settings| settings.security.is_none())
}

fn find_settings(store: &Store, node: &str) -> Option<AutomaticUpdates> {
    store.on_all_nodes().get(&Key::of::<Machine>("", node))?.spec_of::<Machine>()?.updates.clone()
}

fn needs_opt_in(store: &Store) -> bool {
    let system = store.on_all_nodes().get(&Key::of::<Namespace>("", SYSTEM));
    system.is_some_and(|system| system.annotation(SECURITY_UPDATES_OPT_IN).is_some())
}
