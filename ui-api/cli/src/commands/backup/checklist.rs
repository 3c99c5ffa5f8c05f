//! `hearth backup checklist`: what is left to do after a whole server was restored.

use clap::Args;
use hearth_api::endpoints::backups::{DismissRestoreChecklist, ShowRestoreChecklist};
use hearth_api::restore_checklist::{ChecklistEntry, RestoreChecklist};
use hearth_meta::Time;
use serde_json::json;

use crate::client::Client;
use crate::exit::{Exit, Outcome};
use crate::output::Output;
use crate::output::table::Table;

/// Show what is left to do after restoring a whole server.
///
/// It lists the VPN devices and share links to re-enable, approvals to repeat, API tokens to recreate and apps that are not
/// ready. An entry disappears once it is done.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth backup checklist\n  hearth backup checklist --dismiss")]
pub(super) struct Checklist {
    /// Hide the checklist's tasks and notes. Disabled devices and links stay listed.
    #[arg(long)]
    dismiss: bool,
}

pub(super) async fn run(args: Checklist, client: &Client, out: &Output) -> Outcome {
    if args.dismiss {
        client.call_raw(DismissRestoreChecklist {}).await?;
    }
    let answer = client.call_raw(ShowRestoreChecklist {}).await?;
    let lines = render(&answer.parse()?, out);
    out.answer(answer.json);
    if lines.is_empty() {
        out.line("No restore tasks remaining.");
    }
    lines.iter().skip(1).for_each(|line| out.line(line));
    Ok(Exit::Done)
}

/// A checklist that cannot be loaded does not change the result of the restore.
pub(super) async fn show_after_restore(client: &Client, out: &Output) {
    let Ok(answer) = client.call_raw(ShowRestoreChecklist {}).await else { return };
    let lines = answer.parse().map(|checklist| render(&checklist, out)).unwrap_or_default();
    out.add_fields(json!({ "checklist": answer.json }));
    if !lines.is_empty() {
        lines.iter().for_each(|line| out.line(line));
        out.note("show this checklist again with `hearth backup checklist`");
    }
}

/// Each section starts with an empty line.
fn render(checklist: &RestoreChecklist, out: &Output) -> Vec<String> {
    let date = |time: &Option<Time>| time.as_ref().map_or("never".into(), |time| out.date(time.0));
    let mut devices = Table::new(&["DEVICE", "NAME", "LAST SEEN"]);
    for device in &checklist.devices {
        let id = format!("{}/{}", device.namespace, device.name);
        devices.push(vec![id, device.display_name.clone(), date(&device.last_seen_at)]);
    }
    let mut links = Table::new(&["LINK", "USER", "PATH", "ACCESS", "EXPIRES"]);
    for link in &checklist.links {
        let (access, expiry) = (format!("{:?}", link.access), date(&link.expires_at));
        links.push(vec![link.name.clone(), link.namespace.clone(), link.path.clone(), access, expiry]);
    }
    let with_hint = |table: Table, count: usize, command: &str| {
        let hint =
            format!("Some may have been revoked after the backup. Re-enable the others with `{command}`.");
        if count == 0 { Vec::new() } else { table.lines(out).into_iter().chain([hint]).collect() }
    };
    let sections = [
        ("To do:", checklist.tasks.iter().flat_map(describe).collect()),
        ("Disabled VPN devices:", with_hint(devices, checklist.devices.len(), "hearth remote enable DEVICE")),
        ("Disabled share links:", with_hint(links, checklist.links.len(), "hearth link enable LINK")),
        ("Good to know:", checklist.notes.iter().flat_map(describe).collect()),
    ];
    let mut lines = Vec::new();
    for (title, entries) in sections.into_iter().filter(|(_, entries)| !entries.is_empty()) {
        lines.extend([String::new(), title.to_owned()]);
        lines.extend(entries.iter().map(|entry| format!("  {entry}")));
    }
    lines
}

fn describe(entry: &ChecklistEntry) -> Vec<String> {
    let subject = entry.object.as_ref().filter(|_| entry.issue.is_some());
    let subject = subject.map(|object| format!("{}/{}: ", object.kind.to_lowercase(), object.name));
    let advice = (!entry.advice.is_empty()).then(|| format!("  {}", entry.advice));
    [format!("- {}{}", subject.unwrap_or_default(), entry.message)].into_iter().chain(advice).collect()
}
