//! Follows a Disk until it is mounted, and asks for what it needs on the way: an approval, or a key.

use std::time::Duration;

use hearth_api::endpoints::storage::{ConfirmDiskKey, ShowDiskKey, UnlockDisk};
use hearth_api::storage::DiskKey;
use hearth_kinds::{Disk, DiskStatus};
use hearth_meta::labels::RECONCILE_REQUESTED_AT;
use hearth_meta::{Reason, Summary};
use serde_json::json;

use super::DiskName;
use crate::client::{Client, parse_known, parse_object};
use crate::commands::approval;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::{Output, prompt};
use crate::resource::{Target, find_kind};

const POLL_INTERVAL: Duration = Duration::from_millis(250);
const TIMEOUT: Duration = Duration::from_mins(15);
const ANSWER_TIMEOUT: Duration = Duration::from_mins(2);
/// A status may still show what has just been answered.
const SETTLING_TIME: Duration = Duration::from_secs(12);

/// A new password changes no spec, so the status says instead which request it answers.
pub(super) async fn until_password_is_used(disk: &DiskName, client: &Client) -> Result<(), Failure> {
    let (target, mut stopwatch) = (disk.target(client)?, crate::wait::start_stopwatch(client));
    while stopwatch.elapsed() < client.wait_timeout(ANSWER_TIMEOUT) {
        let object = client.get_existing(&target).await?;
        let handled = parse_known::<DiskStatus>(object.status()).last_handled_reconcile_at;
        if handled.as_deref() == object.annotation(RECONCILE_REQUESTED_AT) {
            return Ok(());
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Err(Failure::new(
        Exit::TimedOut,
        format!("the password for {target} was saved, but has not been tested yet"),
    )
    .hint(format!("see `hearth why {target}`")))
}

pub(super) async fn until_mounted(disk: &DiskName, client: &Client, out: &Output) -> Result<(), Failure> {
    let (name, mut stopwatch) = (disk.name()?, crate::wait::start_stopwatch(client));
    let mut answered = None::<(Option<Reason>, Duration)>;
    while stopwatch.elapsed() < client.wait_timeout(TIMEOUT) {
        tokio::time::sleep(POLL_INTERVAL).await;
        let object = client.get_existing(&disk.target(client)?).await?;
        let erasure = client.find(&Target::new(find_kind("erasure")?, "", name)).await?;
        let erasure = erasure.filter(|erasure| erasure.common().reason != Some(Reason::Completed));
        let current = erasure.as_ref().unwrap_or(&object);
        let Some(status) = current.is_observed().then(|| current.common().clone()) else { continue };
        let mount_point = parse_object::<Disk>(&object)?.status.and_then(|it| it.mount_point);
        let (message, is_mounted) = (status.message.unwrap_or_default(), mount_point.is_some());
        let is_stale = answered
            .is_some_and(|(reason, at)| reason == status.reason && stopwatch.elapsed() < at + SETTLING_TIME);
        match (status.reason, status.summary) {
            _ if is_mounted && erasure.is_none() => {
                out.record_fields(
                    &disk.target(client)?,
                    json!({ "result": "mounted", "mountPoint": mount_point }),
                );
                out.line(&format!("disk/{name} is mounted at {}", hearth_kinds::paths::mount_point(name)));
                return Ok(());
            }
            (Some(Reason::DependencyNotReady), _) | (_, Some(Summary::Progressing | Summary::Ready)) => {
                continue;
            }
            _ if is_stale => continue,
            (Some(Reason::ApprovalRequired), _) => approve(name, &message, client, out).await?,
            (Some(Reason::DiskLocked), _) => unlock(name, client, out).await?,
            (Some(Reason::DiskKeyUnconfirmed), _) => {
                confirm_key(&parse_object(&object)?, client, out).await?
            }
            // Right after its creation it may not have seen its Erasure or its parts.
            (Some(Reason::DiskMissing), _) if answered.is_none_or(|(reason, _)| reason != status.reason) => {}
            _ => {
                return Err(
                    Failure::new(Exit::Unhealthy, message).hint(format!("see `hearth why disk/{name}`"))
                );
            }
        }
        answered = Some((status.reason, stopwatch.elapsed()));
    }
    Err(Failure::new(Exit::TimedOut, format!("disk/{name} is not mounted yet"))
        .hint(format!("see `hearth why disk/{name}`")))
}

async fn approve(name: &str, message: &str, client: &Client, out: &Output) -> Result<(), Failure> {
    let unapproved = || {
        Failure::new(Exit::Unhealthy, message).hint(format!("then continue with `hearth disk mount {name}`"))
    };
    approval::approve(&["Disk", "Erasure"], name, client, out).await?.then_some(()).ok_or_else(unapproved)
}

async fn unlock(name: &str, client: &Client, out: &Output) -> Result<(), Failure> {
    let key = prompt::read_hidden("Passphrase or disk recovery key", out).await?;
    client.call_raw(UnlockDisk { name: name.into(), body: DiskKey { key, passphrase: None } }).await?;
    Ok(())
}

async fn confirm_key(disk: &Disk, client: &Client, out: &Output) -> Result<(), Failure> {
    let name = disk.metadata.name.as_deref().unwrap_or_default();
    let shown = client.call(ShowDiskKey { name: name.into() }).await?.key;
    // The document comes too late for the question below, and `--quiet` must not hide the key.
    if out.is_json() {
        out.message(&shown)
    } else {
        out.line(&shown)
    }
    out.message("This is the disk recovery key. Print it or write it down, and store it away from this machine. It will not be shown again.");
    let again = |failure: Failure| {
        failure.hint(format!("run `hearth disk mount {name}` before the machine restarts"))
    };
    let key = prompt::read_hidden("Last two groups of the key", out).await.map_err(again)?;
    let mut passphrase = None;
    if !disk.status.as_ref().is_some_and(|status| status.unlocks_itself) {
        let typed = prompt::read_hidden("New passphrase (needed to unlock the disk after each reboot)", out)
            .await
            .map_err(again)?;
        if prompt::is_interactive(out) && prompt::read_hidden("Confirm passphrase", out).await? != typed {
            return Err(again(Failure::usage("the passphrases do not match")));
        }
        passphrase = Some(typed);
    }
    let confirmed =
        client.call_raw(ConfirmDiskKey { name: name.into(), body: DiskKey { key, passphrase } }).await;
    confirmed.map(drop).map_err(|error| again(error.into()))
}

pub(super) async fn mount(disk: &DiskName, client: &Client, out: &Output) -> Outcome {
    let target = disk.target(client)?;
    if client.get_as::<Disk>(&target).await?.spec.ejected {
        client.patch(&target, &json!({ "spec": { "ejected": null } })).await?;
    }
    until_mounted(disk, client, out).await.map(|()| Exit::Done)
}
