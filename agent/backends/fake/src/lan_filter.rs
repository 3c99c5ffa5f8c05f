//! [`LanFilter`] of the fake machine. Its blocks outlast a reboot.

use async_trait::async_trait;
use hearth_backends::lan_filter::{LanBlock, ObservedBlock};
use hearth_backends::{BackendError, LanFilter, Op};
use hearth_kinds::network::{BlockedDestination, MAX_BLOCKED};

use crate::machine::Machine;
use crate::state::State;

impl Machine {
    /// Whether the firewall keeps this Docker network from the LAN.
    pub fn is_lan_blocked(&self, network: &str) -> bool {
        self.read_state(|state| {
            let found = state.lan_blocks.get(network).zip(state.network(network));
            found.is_some_and(|(it, network)| it.is_in_effect && it.block.network_id == network.id)
        })
    }

    /// Lets a container on this Docker network connect to the LAN, and returns whether that succeeds.
    pub fn connect_to_lan(&self, network: &str, destination: BlockedDestination) -> bool {
        self.update(|state| {
            let Some(found) = state.lan_blocks.get_mut(network).filter(|it| it.is_in_effect) else {
                return true;
            };
            let is_allowed = found.block.exceptions.iter().any(|it| it.allows(destination));
            if !is_allowed && !found.blocked.contains(&destination) && found.blocked.len() < MAX_BLOCKED {
                found.blocked.push(destination);
            }
            is_allowed
        })
    }
}

fn repair(state: &mut State) {
    state.lan_blocks.values_mut().for_each(|it| it.is_in_effect = true);
}

#[async_trait]
impl LanFilter for Machine {
    async fn list_blocks(&self) -> Result<Vec<ObservedBlock>, BackendError> {
        self.call(Op::ListLanBlocks, "", |state| Ok(state.lan_blocks.values().cloned().collect())).await
    }

    async fn inspect_block(&self, network: &str) -> Result<Option<ObservedBlock>, BackendError> {
        self.call(Op::InspectLanBlock, network, |state| Ok(state.lan_blocks.get(network).cloned())).await
    }

    async fn write_block(&self, block: &LanBlock) -> Result<(), BackendError> {
        block.check()?;
        self.call(Op::WriteLanBlock, &block.network, |state| {
            let blocked = state.lan_blocks.remove(&block.network).map(|it| it.blocked).unwrap_or_default();
            let written = ObservedBlock { block: block.clone(), is_in_effect: true, blocked };
            state.lan_blocks.insert(block.network.clone(), written);
            state.lan_blocks.values_mut().for_each(|it| it.block.boundary.clone_from(&block.boundary));
            repair(state);
            Ok(())
        })
        .await
    }

    async fn repair_blocks(&self) -> Result<(), BackendError> {
        self.call(Op::RepairLanBlocks, "", |state| {
            repair(state);
            Ok(())
        })
        .await
    }

    async fn remove_block(&self, network: &str) -> Result<(), BackendError> {
        self.call(Op::RemoveLanBlock, network, |state| {
            if state.lan_blocks.remove(network).is_some() {
                repair(state);
            }
            Ok(())
        })
        .await
    }
}
