//! Where the streams lead that the server opens. It gets what a server on this machine would, and never root's socket.

use std::path::PathBuf;

use hearth_link::{Io, Purpose};
use tokio::net::UnixStream;

use crate::Agent;

pub(super) async fn dial(agent: &Agent, purpose: Purpose) -> Result<Box<dyn Io>, String> {
    match purpose {
        Purpose::Agent => connect(agent.config.agent_socket()).await,
        Purpose::Docker => connect(agent.config.gate_socket()).await,
        Purpose::App(target) => crate::traffic::dial(agent, &target).await,
        Purpose::Proxy { .. } => Err("a joined machine has no proxy".into()),
    }
}

async fn connect(socket: PathBuf) -> Result<Box<dyn Io>, String> {
    Ok(Box::new(UnixStream::connect(socket).await.map_err(|error| error.kind().to_string())?))
}
