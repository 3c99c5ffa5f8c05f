//! Copies of Hearth's firewall rules, which the package's `load-firewall` loads at boot, before Docker and Samba start.
//!
//! Each file is named `CHAIN.TOOL`, and is input for `TOOL-restore --noflush`.

use std::path::PathBuf;

use hearth_backends::BackendError;

use crate::base::private_files::{load, remove, save};
use crate::network::iptables::Chain;

#[derive(Clone, Debug)]
pub(crate) struct SavedRules(pub(crate) PathBuf);

impl SavedRules {
    pub(crate) fn save(&self, chain: &Chain, tool: &str, input: Option<&str>) -> Result<(), BackendError> {
        let path = self.path(chain, tool);
        // An unreadable file would keep the new one from being saved.
        if input.is_none() || load(&path).is_err() {
            remove(&path)?;
        }
        input.map_or(Ok(()), |input| save(&path, input, 0o600))
    }

    /// Whether the next boot loads exactly these rules.
    pub(crate) fn has(&self, chain: &Chain, tool: &str, rules: &[String]) -> bool {
        load(&self.path(chain, tool)).is_ok_and(|saved| saved == chain.first_input(rules))
    }

    /// Replaces the chain for each tool, and then saves it, so that a full disk keeps no rule from taking effect.
    pub(crate) fn replace(
        &self,
        chain: &Chain,
        tools: &[&str],
        rules: impl Fn(&str) -> Vec<String>,
    ) -> Result<(), BackendError> {
        tools.iter().try_for_each(|tool| chain.replace(tool, &rules(tool)))?;
        tools.iter().try_for_each(|tool| self.save(chain, tool, chain.first_input(&rules(tool)).as_deref()))
    }

    fn path(&self, chain: &Chain, tool: &str) -> PathBuf {
        self.0.join(format!("{chain}.{tool}"))
    }
}
