//! [`Silence`]: a joined machine of which nothing is known.

use std::fmt;

use hearth_engine::{Key, Object, Store};
use hearth_kinds::Machine;
use hearth_kinds::machine::Connection;
use hearth_meta::Reason;
use hearth_meta::node::MAIN;

#[derive(Clone, Debug, PartialEq)]
pub struct Silence {
    pub node: String,
    /// `None` if it has not joined yet.
    pub since: Option<String>,
}

impl Silence {
    pub fn find(store: &Store, node: &str) -> Option<Self> {
        Self::of(&*store.get(&Key::of::<Machine>("", node))?)
    }

    /// Either its link is down, or its agent does not answer over the link.
    pub fn of(machine: &Object) -> Option<Self> {
        let status = machine.status_of::<Machine>().filter(|_| machine.name() != MAIN)?;
        let since = match status.connection {
            Some(Connection::Invited) => None,
            Some(Connection::Disconnected) => status.disconnected_at.as_ref(),
            _ if status.common.reason == Some(Reason::AgentUnavailable) => {
                Some(&status.common.conditions.iter().find(|it| it.type_ == "Ready")?.last_transition_time)
            }
            _ => return None,
        };
        Some(Self { node: machine.name().to_owned(), since: since.map(|time| time.0.to_string()) })
    }

    pub(crate) fn has_changed(old: &Object, new: &Object) -> bool {
        Self::of(old) != Self::of(new)
    }

    /// The message of each App on it.
    pub fn describe_apps(&self) -> String {
        match &self.since {
            Some(since) => {
                format!("Not known since {since}, because the machine {} does not answer", self.node)
            }
            None => format!("Waiting for the machine {} to join", self.node),
        }
    }
}

impl fmt::Display for Silence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.since {
            Some(since) => write!(f, "the machine {} has not answered since {since}", self.node),
            None => write!(f, "the machine {} has not joined yet", self.node),
        }
    }
}

/// `None` for the first machine, and for a fake one.
pub fn connection_of(machine: &Object) -> Option<Connection> {
    machine.status_of::<Machine>()?.connection
}

/// Whether it is known to have no link.
pub(crate) fn is_away(machine: &Object) -> bool {
    connection_of(machine).is_some_and(|connection| connection != Connection::Connected)
}
