//! `hearth files phone-backup`: the camera folders to which phones upload photos over SMB.

use clap::Args;
use hearth_api::endpoints::files::{ListPhoneBackups, RemovePhoneBackup, SetPhoneBackup};
use hearth_api::phone_backups::{
    OVERDUE_DAYS, PhoneBackup, PhoneBackupObstacle, PhoneBackupQuery, PhoneBackupRequest, PhoneBackupState,
};
use serde_json::json;

use super::split;
use crate::client::Client;
use crate::exit::Failure;
use crate::output::Output;

/// Set up phone photo backup over SMB, or show its settings and last upload.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth files phone-backup\n  hearth files phone-backup anna --folder anna/Photos/Camera\n  hearth files phone-backup anna --warn=false\n  hearth files phone-backup anna --off"
)]
pub(super) struct PhoneBackupArgs {
    /// The phone's owner. If omitted, admins see all users, and members see themselves.
    user: Option<String>,
    /// The share and the camera folder in it, which is created if necessary.
    #[arg(long, value_name = "SHARE/PATH", requires = "user")]
    folder: Option<String>,
    /// Raise a health issue after 14 days without an upload. This is on for a new phone backup.
    #[arg(long, value_name = "BOOL", requires = "user", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    warn: Option<bool>,
    /// Stop monitoring the camera folder. The photos stay, and the phone can still upload.
    #[arg(long, requires = "user", conflicts_with_all = ["folder", "warn"])]
    off: bool,
}

pub(super) async fn run(args: PhoneBackupArgs, client: &Client, out: &Output) -> Result<(), Failure> {
    let PhoneBackupArgs { user, folder, warn, off } = args;
    let items = match user {
        Some(user) if off => {
            client.call(RemovePhoneBackup { user: user.clone() }).await?;
            out.answer(json!({ "items": [] }));
            out.line(&format!("Stopped monitoring {user}'s camera folder"));
            return Ok(());
        }
        Some(user) if folder.is_some() || warn.is_some() => {
            let (share, path) = folder.as_deref().map(split).unzip();
            vec![client.call(SetPhoneBackup { user, body: PhoneBackupRequest { share, path, warn } }).await?]
        }
        user => client.call(ListPhoneBackups { query: PhoneBackupQuery { user } }).await?.items,
    };
    out.answer(json!({ "items": items }));
    if items.is_empty() {
        out.note(
            "no phone backup is set up; run `hearth files phone-backup USER --folder USER/Photos/Camera`",
        );
    }
    for (index, backup) in items.iter().enumerate() {
        if index > 0 {
            out.line("");
        }
        print(backup, out);
    }
    Ok(())
}

fn print(backup: &PhoneBackup, out: &Output) {
    let state = match backup.state {
        PhoneBackupState::Waiting => "Waiting for the first photo",
        PhoneBackupState::Active => "Active",
        PhoneBackupState::Overdue => "Overdue",
        PhoneBackupState::Blocked => "Not working",
        PhoneBackupState::Unknown => "Unknown",
    };
    let obstacle = backup.obstacle.map_or("", |obstacle| match obstacle {
        PhoneBackupObstacle::DiskAsleep => " (the disk is asleep, so the folder wasn't checked)",
        PhoneBackupObstacle::FolderUnavailable => " (the folder is unavailable; check its disk)",
        PhoneBackupObstacle::FolderTooLarge => " (the folder is too large to check; choose a smaller one)",
        PhoneBackupObstacle::ShareUnavailable => " (the share is unavailable; see `hearth health`)",
        PhoneBackupObstacle::FolderMissing => " (the folder was renamed, moved or deleted)",
        PhoneBackupObstacle::NoAccess => " (the user can no longer write to the share)",
    });
    let servers = Vec::from_iter([&backup.server, &backup.ip_address].into_iter().flatten().cloned());
    let warning =
        if backup.warn { format!("after {OVERDUE_DAYS} days without an upload") } else { "off".into() };
    for (label, value) in [
        ("Username", backup.user.clone()),
        ("Server", if servers.is_empty() { "-".into() } else { servers.join(" or ") }),
        ("Share", backup.share.clone()),
        ("Folder", backup.path.clone()),
        ("Status", format!("{state}{obstacle}")),
        ("Last upload", backup.last_upload_at.as_deref().map_or("-".into(), |time| out.parsed_time(time))),
        ("Warning", warning),
    ] {
        out.line(&format!("{label:<13}{value}"));
    }
}
