//! `hearth backup key`: shows, confirms or enters the key of a target.

use clap::Args;
use hearth_api::backups::{BackupKey, KeyRequest};
use hearth_api::endpoints::backups::{ConfirmBackupKey, EnterBackupKey, ShowBackupKey};
use serde_json::json;

use super::TargetChoice;
use crate::client::Client;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, prompt};

/// Show the backup recovery key.
///
/// If this machine is lost, the backups cannot be restored without this key.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth backup key\n  hearth backup key --confirm\n  hearth backup key --enter < key.txt"
)]
pub(super) struct Key {
    #[command(flatten)]
    target: TargetChoice,
    /// Verify that you have saved the key by entering its last two groups.
    #[arg(long, conflicts_with = "enter")]
    confirm: bool,
    /// Enter the backup recovery key for a target that already contains backups.
    #[arg(long)]
    enter: bool,
}

pub(super) async fn run(args: Key, client: &Client, out: &Output) -> Outcome {
    let name = args.target.resolve(client).await?;
    if args.enter {
        enter(&name, client, out).await?;
        out.add_fields(json!({ "target": name, "result": "opened" }));
        out.line(&format!("unlocked the backups on {name}"));
    } else if args.confirm {
        let key = prompt::read_hidden("Last two groups of the key", out).await?;
        client.call_raw(ConfirmBackupKey { name: name.clone(), body: BackupKey { key } }).await?;
        out.add_fields(json!({ "target": name, "result": "confirmed" }));
        out.line("verified the key; Hearth will remind you to verify it again in six months");
    } else {
        return show(&name, client, out).await;
    }
    Ok(Exit::Done)
}

pub(super) async fn show(name: &str, client: &Client, out: &Output) -> Outcome {
    let request =
        |password| client.call_raw(ShowBackupKey { name: name.into(), body: KeyRequest { password } });
    let answer = match request(None).await {
        Err(error) if error.concerns("password") => {
            let password = prompt::read_hidden("Approval password", out).await?;
            request(Some(password)).await?
        }
        answer => answer?,
    };
    let BackupKey { key } = answer.parse()?;
    out.answer(json!({ "target": name, "key": key }));
    out.line(&key);
    out.note("Print this backup recovery key or write it down, and store it away from this machine. The backups cannot be restored without it.");
    out.note(&format!("Then run `hearth backup key --target {name} --confirm`."));
    Ok(Exit::Done)
}

pub(super) async fn enter(name: &str, client: &Client, out: &Output) -> Result<(), Failure> {
    let key = prompt::read_hidden("Backup recovery key", out).await?;
    client.call_raw(EnterBackupKey { name: name.into(), body: BackupKey { key } }).await?;
    Ok(())
}
