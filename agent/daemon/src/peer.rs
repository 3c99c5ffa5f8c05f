//! [`Peer`]: who has connected to the agent.

/// Who can reach a socket. Every request has it as an extension.
///
/// The caller's credentials would not tell: root in an app's container has the same user ID as root, and a process ID
/// can be reused before it is looked up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Peer {
    Server,
    /// Root of the machine itself, on a socket that no container mounts.
    Root,
}
