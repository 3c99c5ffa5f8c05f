//! `hearth agent notify`: the program that the agent runs in a sandbox to send one outage notification.
//!
//! It uses the server's own senders. The first line of its standard input is the request, and after that line its standard
//! streams are the connection that the agent has opened. It reports only its exit status.

use std::process::ExitCode;

use hearth_agent_client::outages::channels::SendRequest;
use hearth_linux::system::outage_sender::listen_for_sender;

use super::deliver::{self, Reach};
use super::message::Message;

pub fn run_outage_sender() -> ExitCode {
    if send().is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn send() -> anyhow::Result<()> {
    let mut line = String::new();
    std::io::stdin().read_line(&mut line)?;
    let SendRequest { channel, alert } = serde_json::from_str(&line)?;
    let (reach, message) = (Reach::Through(listen_for_sender()?), Message::outage(alert));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    // The link is empty, since the dashboard's URL would be text from the server.
    runtime.block_on(deliver::deliver(&channel, &reach, &message, "")).map_err(anyhow::Error::msg)
}
