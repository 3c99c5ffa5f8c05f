//! An engine that does not create what was requested, as Docker with unusual settings or plugins.

use std::sync::Arc;

use hearth_backends::Op;
use hearth_backends::containers::ObservedContainer;

use crate::containers::observe_container;
use crate::machine::Machine;
use crate::state::State;

type Rewrite = Arc<dyn Fn(&mut ObservedContainer) + Send + Sync>;

/// What the engine changes in requests.
#[derive(Clone, Default)]
pub(crate) struct Rewrites {
    containers: Option<(Op, Rewrite)>,
    pub(crate) network_settings: Vec<String>,
}

impl Rewrites {
    /// Changes the container with this name or id, if that is set for the call.
    pub(crate) fn apply(&self, call: Op, state: &mut State, container: &str) {
        let Some((_, rewrite)) = self.containers.as_ref().filter(|(op, _)| *op == call) else { return };
        let observed = state.container(container).map(|container| observe_container(state, container));
        let Some(Ok(mut observed)) = observed else { return };
        rewrite(&mut observed);
        if let Some(container) = state.containers.get_mut(&observed.name) {
            container.replace_settings(observed);
        }
    }
}

impl Machine {
    /// Changes every container during [`Op::CreateContainer`] or [`Op::StartContainer`], instead of an earlier rewrite.
    pub fn rewrite_containers(
        &self,
        call: Op,
        rewrite: impl Fn(&mut ObservedContainer) + Send + Sync + 'static,
    ) {
        self.with_faults(|faults| faults.rewrites.containers = Some((call, Arc::new(rewrite))));
    }

    /// Gives every new network these unmanaged settings.
    pub fn rewrite_networks(&self, settings: &[&str]) {
        let settings = settings.iter().map(|setting| (*setting).to_owned()).collect();
        self.with_faults(|faults| faults.rewrites.network_settings = settings);
    }

    pub(crate) fn rewrites(&self) -> Rewrites {
        self.with_faults(|faults| faults.rewrites.clone())
    }
}
