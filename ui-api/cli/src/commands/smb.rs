//! `hearth smb`: the addresses that were blocked for guessing SMB passwords.

use std::net::IpAddr;

use clap::{Args, Subcommand};
use hearth_api::endpoints::files::{ListSmbBlocks, UnblockSmbAddress};
use serde_json::json;

use crate::client::Client;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::output::table::Table;

/// Manage the IP addresses that were blocked after repeated wrong SMB passwords.
#[derive(Debug, Args)]
#[command(
    subcommand_required = true,
    after_help = "Examples:\n  hearth smb blocked\n  hearth smb unblock 192.168.1.23"
)]
pub(super) struct Smb {
    #[command(subcommand)]
    command: SmbCommand,
}

#[derive(Debug, Subcommand)]
enum SmbCommand {
    /// List the IP addresses that were blocked in the last day.
    Blocked,
    /// Allow SMB connections from an IP address again.
    Unblock {
        /// The IP address, as shown by `hearth smb blocked`.
        address: IpAddr,
    },
}

pub(super) async fn run(args: Smb, client: &Client, out: &Output) -> Outcome {
    match args.command {
        SmbCommand::Blocked => list(client, out).await?,
        SmbCommand::Unblock { address } => {
            client.call_raw(UnblockSmbAddress { address: address.to_string() }).await?;
            out.answer(json!({ "address": address }));
            out.line(&format!("Unblocked {address}."));
        }
    }
    Ok(Exit::Done)
}

async fn list(client: &Client, out: &Output) -> Result<(), Failure> {
    let items = client.call(ListSmbBlocks {}).await?.items;
    let mut table = Table::new(&["ADDRESS", "USERS", "TIMES", "STATE"]);
    for block in &items {
        let state = match block.remaining_seconds {
            0 => "no longer blocked".to_owned(),
            seconds => format!("blocked for {} min", seconds.div_ceil(60)),
        };
        table.push(vec![block.address.clone(), block.users.join(", "), block.times.to_string(), state]);
    }
    if items.is_empty() {
        out.note("no IP address was blocked in the last day");
    } else {
        table.lines(out).iter().for_each(|line| out.line(line));
    }
    out.answer(json!({ "items": items }));
    Ok(())
}
