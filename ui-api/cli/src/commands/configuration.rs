//! `hearth configuration`: saves, restores and repairs the store.

use clap::{Args, Subcommand};

use crate::client::ConnectionOptions;
use crate::exit::Outcome;
use crate::output::Output;

mod repair;
mod restore;
mod store_file;

/// Back up, restore or repair Hearth's configuration database.
///
/// The database defines your apps, users and shares. It does not contain app data or user files; use `hearth backup`
/// for those.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth configuration save /mnt/usb/hearth.tar\n  sudo hearth configuration restore /mnt/usb/hearth.tar\n  hearth configuration status\n  hearth configuration accept\n  hearth configuration adopt app/photos\n  hearth configuration rebuild --data-dir /var/lib/hearth"
)]
pub(super) struct Configuration {
    #[command(subcommand)]
    command: ConfigurationCommand,
}

#[derive(Debug, Subcommand)]
enum ConfigurationCommand {
    Save(store_file::Save),
    List(store_file::List),
    Verify(store_file::Verify),
    Restore(restore::Restore),
    #[command(flatten)]
    Repair(repair::RepairCommand),
}

pub(super) async fn run(args: Configuration, connection: &ConnectionOptions<'_>, out: &Output) -> Outcome {
    match args.command {
        ConfigurationCommand::Save(args) => store_file::save(args, connection, out).await,
        ConfigurationCommand::List(args) => store_file::list(args, connection, out).await,
        ConfigurationCommand::Verify(args) => store_file::verify_file(&args, out).await,
        ConfigurationCommand::Restore(args) => restore::run(&args, out).await,
        ConfigurationCommand::Repair(command) => repair::run(command, connection, out).await,
    }
}
