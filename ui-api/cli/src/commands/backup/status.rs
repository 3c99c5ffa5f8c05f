//! `hearth backup status`, and the same answer in other commands: whether data would come back if its drive were lost.

use hearth_api::endpoints::backups::ShowSafety;
use hearth_api::safety::{ItemBackup, ItemSafety, Rating, Safety};
use hearth_kinds::BackupTarget;
use hearth_kinds::backup::Item;
use hearth_kinds::hardware::{Hardware, HardwareClass};
use hearth_meta::Timestamp;
use serde_json::json;

use super::{accept, include};
use crate::client::Client;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::table::{Table, age};
use crate::output::{Output, Style, paint, prompt};

/// The server's answer, or why there is none. Only admins get one.
pub(in crate::commands) async fn load_safety(client: &Client) -> Result<Safety, Failure> {
    client.call(ShowSafety {}).await
}

pub(super) async fn run(client: &Client, out: &Output) -> Outcome {
    let safety = load_safety(client).await?;
    out.answer(json!(safety));
    out.line(&summary(&safety, client.now(), out));
    out.line("");
    let mut table = Table::new(&["ITEM", "RATING", "STORED ON", "LATEST GOOD BACKUPS"]);
    for ItemSafety { item, rating, hardware, backups, .. } in &safety.items {
        let backups = Vec::from_iter(backups.iter().map(|backup| describe_backup(backup, client.now())));
        table.push(vec![
            item.clone(),
            format!("{rating:?}"),
            describe_hardware(hardware),
            backups.join(", "),
        ]);
    }
    table.lines(out).iter().for_each(|line| out.line(line));
    for ItemSafety { item, rating, .. } in safety.items.iter().filter(|item| item.is_requested == Some(false))
    {
        let advice = match rating {
            Rating::Undecided => include::describe_choices(item),
            _ => format!("include it with `hearth backup include {item}`"),
        };
        out.line(&format!("\n{item} is on a NAS and is not backed up; {advice}"));
    }
    let objects = client.list_as::<BackupTarget>().await?;
    for target in &safety.targets {
        let unplugged = if target.is_unplugged { " (not connected)" } else { "" };
        out.line(&format!(
            "\n{} is stored on: {}{unplugged}",
            target.name,
            describe_hardware(&target.hardware)
        ));
        let object = objects.iter().find(|object| object.metadata.name.as_ref() == Some(&target.name));
        object.into_iter().flat_map(describe_findings).for_each(|line| out.line(&format!("  {line}")));
    }
    Ok(Exit::Done)
}

fn describe_backup(ItemBackup { target, rating, time, .. }: &ItemBackup, now: Timestamp) -> String {
    match (time, rating) {
        (Some(time), Rating::Safe) => format!("{target} {} ago", age(time, now)),
        (Some(time), _) => format!("{target} {} ago ({rating:?})", age(time, now)),
        (None, _) => format!("{target} none ({rating:?})"),
    }
}

fn describe_hardware(hardware: &[Hardware]) -> String {
    let describe = |part: &Hardware| match part.class {
        HardwareClass::Unknown => format!("unknown ({})", part.name),
        HardwareClass::Virtual => format!("{} (virtual)", part.name),
        _ => part.name.clone(),
    };
    if hardware.is_empty() { "-".into() } else { Vec::from_iter(hardware.iter().map(describe)).join(", ") }
}

fn describe_findings(target: &BackupTarget) -> Vec<String> {
    let (Some(status), Some(name)) = (&target.status, &target.metadata.name) else { return Vec::new() };
    let mut lines =
        Vec::from_iter(status.unusable.iter().map(|cause| format!("The backups cannot be opened: {cause}")));
    if let Some(damage) = &status.damage {
        lines.push(format!("The backups are damaged: {}", damage.cause));
        lines.extend(damage.files.iter().map(|file| format!("  {file}")));
        let more = usize::try_from(damage.file_count).unwrap_or(0).saturating_sub(damage.files.len());
        lines.extend((more > 0).then(|| format!("  and {more} more files")));
        lines.push(if target.spec.append_only {
            "This target is append-only and cannot be repaired; add another with `hearth backup add`".into()
        } else {
            format!("Repair them with `hearth backup now --repair --target {name}`")
        });
    }
    let findings = accept::list_findings(target);
    lines.extend(findings.iter().map(|finding| finding.text.clone()));
    lines
        .extend((!findings.is_empty()).then(|| "If this was intentional, run `hearth backup accept`".into()));
    lines
}

/// One line, which has a tick only if everything is safe, and then names what is left out.
fn summary(safety: &Safety, now: Timestamp, out: &Output) -> String {
    if safety.targets.is_empty() {
        return format!("{} Nothing is backed up; see `hearth backup --help`", paint(Style::Pending, "!"));
    }
    let (Rating::Safe, Some(time)) = (safety.rating, &safety.backed_up_at) else {
        return match safety.rating {
            Rating::Pending => paint(Style::Pending, &format!("{} {}", out.symbol("●"), safety.message)),
            _ => paint(Style::Error, &format!("{} {}", out.symbol("✗"), safety.message)),
        };
    };
    let excluded = safety.items.iter().filter(|item| item.rating == Rating::Excluded);
    let excluded = Vec::from_iter(excluded.map(|item| item.item.as_str())).join(", ");
    let except = if excluded.is_empty() { excluded } else { format!("; excluded: {excluded}") };
    format!("{} Last complete backup: {} ago{except}", paint(Style::Success, out.symbol("✓")), age(time, now))
}

/// Prints the answer in one line, for the commands that are about more than backups.
pub(in crate::commands) fn print_safety(answer: &Result<Safety, Failure>, client: &Client, out: &Output) {
    match answer {
        Ok(safety) => {
            out.add_fields(json!({ "safety": safety }));
            let is_plain = safety.rating == Rating::Safe || safety.targets.is_empty();
            let more = if is_plain { "" } else { " (see `hearth backup status`)" };
            out.line(&format!("\n{}{more}", summary(safety, client.now(), out)));
        }
        Err(failure) if failure.exit == Exit::NotAllowed => {}
        Err(failure) => out.line(&format!("\nBackup status unknown: {}", failure.message)),
    }
}

/// The time from which everything has a good backup. An item that was added since then does not count yet.
pub(in crate::commands) fn last_backup(safety: &Safety) -> Option<&str> {
    fn newest(item: &ItemSafety) -> Option<&str> {
        item.backups.iter().filter_map(|backup| backup.time.as_deref()).max()
    }
    let counts = |item: &&ItemSafety| !matches!(item.rating, Rating::Excluded | Rating::Pending);
    safety.items.iter().filter(counts).map(newest).min().flatten()
}

/// Whether `item`, or a new one, would share a drive with all its backups on that disk.
fn endangers(safety: &Safety, disk: Option<&str>, item: Option<&Item>) -> bool {
    let found = safety.disks.iter().find(|it| it.disk.as_deref() == disk && !it.targets.is_empty());
    found.is_some_and(|disk| match item {
        Some(item) => disk.endangers.contains(&item.to_string()),
        // Every target includes what is new.
        None => safety.targets.iter().all(|target| disk.targets.contains(&target.name)),
    })
}

/// Data that is about to be put on a disk.
pub(in crate::commands) struct Placement<'a> {
    /// `None` for the disk of Hearth's own data on the main machine.
    pub(in crate::commands) disk: Option<&'a str>,
    /// `None` for data that is new.
    pub(in crate::commands) item: Option<Item>,
}

impl Placement<'_> {
    /// Warns if the disk holds the only backup. With `asks`, a user at a terminal must agree; a script continues.
    pub(in crate::commands) async fn warn(
        &self,
        asks: bool,
        client: &Client,
        out: &Output,
    ) -> Result<(), Failure> {
        let disk = self.disk.map_or("Hearth's data disk".into(), |name| format!("the disk {name}"));
        let label = paint(Style::Pending, "warning");
        match load_safety(client).await {
            Ok(safety) if endangers(&safety, self.disk, self.item.as_ref()) => {
                let data = self.item.as_ref().map_or("this data".into(), Item::to_string);
                out.message(&format!("{label}: the only backup of {data} is on the same drive as {disk}"));
                let effect = "If that drive fails, you will lose both the data and its backup";
                if asks && prompt::is_interactive(out) {
                    return prompt::confirm(effect, "", out).await;
                }
                out.message(&format!(
                    "{effect}; add a backup target on another drive with `hearth backup add`"
                ));
            }
            Ok(_) => {}
            Err(failure) => {
                out.message(&format!(
                    "{label}: cannot determine whether {disk} contains backups: {}",
                    failure.message
                ));
            }
        }
        Ok(())
    }
}
