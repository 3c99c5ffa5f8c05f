//! The agent of a machine that has joined a home: it launches no server, and keeps a link to that of the home.
//!
//! `api` records a joining or leaving in the `membership` and ends the process. The next one does the `clearing` of what
//! the former server has left, so a crash takes the same path. `connection` dials, and `streams` serves the link.

use std::io;
use std::net::IpAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use hearth_link::{Purpose, Session, Stream};
use tokio::sync::{Mutex, watch};
use tokio_util::sync::CancellationToken;

use crate::Agent;
use crate::membership::{Membership, Phase};

pub(crate) mod api;
mod clearing;
mod connection;
mod streams;

const RETRY_DELAY: Duration = Duration::from_secs(1);
/// For a server that stays away, or that has removed the machine.
const LONG_RETRY_DELAY: Duration = Duration::from_secs(5);
const QUICK_RETRIES: u32 = 60;

pub struct Link {
    /// That of the Machine; `None` unless it had joined when this process started.
    name: Option<String>,
    /// The error says why there is no connection.
    state: watch::Sender<Result<Connected, String>>,
    /// Held while the membership or the tunnel may change.
    changing: Mutex<()>,
    /// Cancelled when the agent has to start again in another role.
    pub(crate) restart: CancellationToken,
}

#[derive(Clone)]
struct Connected {
    session: Session,
    address: IpAddr,
    incompatibility: Option<String>,
}

impl Link {
    pub(crate) fn load(directory: &Path) -> anyhow::Result<Self> {
        Ok(Self {
            name: Membership::load_or_unknown(directory)?.map(|membership| membership.name),
            state: watch::Sender::new(Err("the agent is starting".into())),
            changing: Mutex::default(),
            restart: CancellationToken::new(),
        })
    }

    pub fn is_joined(&self) -> bool {
        self.name.is_some()
    }

    /// `None` without a connection.
    pub fn server_address(&self) -> Option<IpAddr> {
        self.state.borrow().as_ref().ok().map(|connected| connected.address)
    }

    /// Opens a stream to the server. It fails at once without a connection.
    pub async fn open(&self, purpose: &Purpose) -> io::Result<Stream> {
        let connected = self.state.borrow().clone().map_err(io::Error::other)?;
        connected.session.open(purpose).await
    }

    /// Why the machine does not work with its server at present.
    pub(crate) fn problem(&self) -> Option<String> {
        if self.restart.is_cancelled() {
            return Some("the agent is restarting".into());
        }
        self.state.borrow().clone().map_or_else(Some, |connected| connected.incompatibility)
    }
}

/// Reads from the agent's directory under which name the machine has joined. The error for a damaged file has the remedy.
pub fn find_name(directory: &Path) -> anyhow::Result<Option<String>> {
    Ok(Membership::load(directory)?.map(|membership| membership.name))
}

/// Whether the text has a complete token for joining.
pub fn is_token(text: &str) -> bool {
    text.parse::<hearth_link::Token>().is_ok()
}

/// Runs until cancelled. An open link lasts until the process ends, so that open requests are still answered.
pub(crate) async fn run(agent: Arc<Agent>, stop: CancellationToken) {
    let mut repetitions = 0;
    let attempts = async {
        while !agent.link.restart.is_cancelled() {
            let Err(error) = take_step(&agent).await else { continue };
            let message = format!("{error:#}");
            if agent.link.state.send_replace(Err(message.clone())).err().as_ref() != Some(&message) {
                tracing::warn!(error = message, "not connected to the server; retrying");
                repetitions = 0;
            }
            repetitions += 1;
            tokio::time::sleep(if repetitions > QUICK_RETRIES { LONG_RETRY_DELAY } else { RETRY_DELAY })
                .await;
        }
    };
    stop.run_until_cancelled(Box::pin(attempts)).await;
}

async fn take_step(agent: &Arc<Agent>) -> anyhow::Result<()> {
    let (changing, directory) = (agent.link.changing.lock().await, agent.config.agent_dir());
    // The name differs once a damaged file was put back from a copy.
    let is_current =
        |it: &Membership| agent.link.name.as_ref() == Some(&it.name) && !agent.link.restart.is_cancelled();
    let Some(membership) = Membership::load(&directory)?.filter(is_current) else {
        agent.link.restart.cancel();
        return Ok(());
    };
    match membership.phase {
        Phase::Joining => {
            clearing::retire_server(agent).await?;
            Membership { phase: Phase::Member, ..membership }.save(&directory)
        }
        Phase::Leaving => {
            clearing::clear_machine(agent).await?;
            connection::set_tunnel(&agent.config, None).await?;
            Membership::remove(&directory)
        }
        Phase::Member => {
            let connected = connection::connect(agent, membership).await?;
            tracing::info!(address = %connected.address, "connected to the server");
            agent.link.state.send_modify(|state| *state = Ok(connected.clone()));
            drop(changing);
            connected.session.closed().await;
            anyhow::bail!("the link to the server has ended")
        }
    }
}
