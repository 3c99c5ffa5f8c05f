//! Which machine an object is on.
//!
//! The store records that in the label [`NODE`] when it creates the object, and no update changes it. Objects of the first
//! machine have no such label, so a home with one machine stores nothing for it.

use serde_json::Value;

use crate::ObjectMeta;
use crate::labels::NODE;

/// The name of the machine that has the server.
pub const MAIN: &str = "main";
/// As `spec.node` of an App, it leaves the choice to Docker Swarm. The App itself is then on [`MAIN`].
pub const ANY: &str = "Any";

/// How the objects of a kind relate to machines.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Locality {
    /// The controllers of the first machine keep them. A change also reaches those of their owner's machine.
    #[default]
    Home,
    /// Like `Home`, but a change reaches the controllers of every machine.
    Shared,
    /// Each is on one machine: that of its `spec.node` when it was created, or else that of its owner.
    Placed,
    /// Each is on the machine of its own name.
    Machine,
}

impl Locality {
    pub fn is_on_one_machine(self) -> bool {
        matches!(self, Self::Placed | Self::Machine)
    }
}

/// The name of the machine that an object, or its owner, is on.
pub fn node_of(metadata: &ObjectMeta) -> &str {
    metadata.labels.as_ref().and_then(|labels| labels.get(NODE)).map_or(MAIN, String::as_str)
}

/// Like [`node_of`], for a whole object as JSON.
pub fn node_of_value(object: &Value) -> &str {
    object["metadata"]["labels"][NODE].as_str().unwrap_or(MAIN)
}

pub fn set_node(metadata: &mut ObjectMeta, node: &str) {
    if node != MAIN {
        metadata.labels.get_or_insert_default().insert(NODE.into(), node.into());
    } else {
        metadata.labels.take_if(|labels| labels.remove(NODE).is_some() && labels.is_empty());
    }
}
