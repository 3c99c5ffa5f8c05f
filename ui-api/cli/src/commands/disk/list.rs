//! `hearth disk list`: the Disks, and the drives with what is on them.

use hearth_api::endpoints::storage::ShowStorage;
use hearth_api::storage::{Drive, Partition, Storage};
use hearth_kinds::Disk;
use hearth_meta::node::{MAIN, node_of};
use hearth_meta::quantity::format_size;
use serde_json::json;

use super::OnMachine;
use crate::client::Client;
use crate::commands::backup::{load_safety, print_safety};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::output::table::Table;

pub(super) async fn load(machine: &OnMachine, client: &Client) -> Result<Storage, Failure> {
    client.call(ShowStorage { query: machine.query() }).await
}

pub(super) async fn run(machine: &OnMachine, client: &Client, out: &Output) -> Outcome {
    let storage = load(machine, client).await?;
    let mut disks: Vec<Disk> = client.list_as().await?;
    disks.retain(|disk| node_of(&disk.metadata) == machine.node.as_deref().unwrap_or(MAIN));
    let sleep = super::spin_down::load(machine, client).await;
    out.answer(json!({ "sleep": sleep, "items": disks, "space": storage.disks, "drives": storage.drives }));
    let safety = load_safety(client).await;
    let mut table = Table::new(&["DISK", "STATUS", "LAYOUT", "FREE", "SOURCE", "BACKUPS", "WHY"]);
    for Disk { metadata, spec, status } in disks {
        let (name, status) = (metadata.name.unwrap_or_default(), status.unwrap_or_default());
        let space = storage.disks.iter().find(|it| it.name == name);
        let state =
            status.common.summary.map_or("-", |it| if spec.ejected { "Ejected" } else { it.as_str() });
        let protocol = spec.smb.as_ref().map(|_| "SMB").or(spec.nfs.as_ref().map(|_| "NFS"));
        let layout = protocol.map(str::to_owned).or(status.layout.map(|it| format!("{it:?}")));
        let layout = layout.unwrap_or_else(|| "-".into());
        let upkeep = status.upkeep.map(|it| {
            format!("{:?}{}", it.task, it.percent.map(|it| format!(": {it} %")).unwrap_or_default())
        });
        let shared =
            safety.iter().flat_map(|safety| &safety.disks).find(|it| it.disk.as_ref() == Some(&name));
        table.push(vec![
            name,
            state.to_owned(),
            if status.encrypted { format!("{layout}, encrypted") } else { layout },
            space.map_or("-".into(), |it| {
                format!("{} of {}", format_size(it.free_bytes), format_size(it.total_bytes))
            }),
            spec.network_source().unwrap_or_else(|| [status.devices, spec.combine].concat().join(", ")),
            shared.filter(|it| !it.targets.is_empty()).map_or("-".into(), |it| it.targets.join(", ")),
            upkeep.or(status.common.message.map(String::from)).unwrap_or_default(),
        ]);
    }
    if !table.is_empty() {
        table.lines(out).iter().for_each(|line| out.line(line));
        out.line("");
    }
    super::spin_down::print(&sleep.unwrap_or_default(), out);
    storage.drives.iter().flat_map(describe).for_each(|line| out.line(&line));
    print_safety(&safety, client, out);
    for Partition { device, former_disk, .. } in storage.drives.iter().flat_map(|drive| &drive.partitions) {
        if let Some(name) = former_disk {
            out.note(&format!(
                "to use its data again, run `hearth disk add {name} {device}{}`",
                machine.flag()
            ));
        }
    }
    if storage.drives.iter().any(|drive| drive.obstacle.is_none()) {
        let flag = machine.flag();
        out.note(&format!(
            "add a drive with its existing files with `hearth disk add NAME DEVICE{flag}`, or format it with \
         `hearth disk erase NAME DEVICE{flag}`"
        ));
    }
    Ok(Exit::Done)
}

/// One line for the drive, and one for each thing on it.
pub(super) fn describe(drive: &Drive) -> Vec<String> {
    let facts = [
        drive.model.clone(),
        Some(format_size(drive.bytes)),
        drive.serial.as_ref().map(|serial| format!("serial number {serial}")),
        drive.condition.map(|condition| format!("SMART: {condition:?}")),
        drive.temperature_celsius.map(|degrees| format!("{degrees} °C")),
        drive.is_system.then(|| "system drive".into()),
    ];
    let mut lines = vec![format!("{}: {}", drive.device, join(facts))];
    lines.extend(drive.partitions.iter().map(describe_partition));
    if !drive.holds.is_empty() {
        lines.push(format!("  holds the data of {}", super::join_names(&drive.holds)));
    }
    match drive.kept_data.as_deref() {
        Some([]) => {}
        Some(apps) => {
            lines.push(format!("  holds data kept from uninstalled apps: {}", super::join_names(apps)))
        }
        None => lines.push("  could not be checked for data kept from uninstalled apps".into()),
    }
    lines.extend(drive.partitions.is_empty().then(|| "  no known file system".into()));
    lines
}

fn describe_partition(partition: &Partition) -> String {
    let user = partition.disk.as_ref().map(|disk| format!("disk {disk}"));
    let user = user.or_else(|| partition.former_disk.as_ref().map(|disk| format!("removed disk {disk}")));
    let facts = [
        Some(partition.file_system.clone().unwrap_or_else(|| "no known file system".into())),
        partition.label.as_ref().map(|label| format!("\"{label}\"")),
        Some(format_size(partition.bytes)),
        user.or_else(|| partition.mount_point.as_ref().map(|point| format!("mounted at {point}"))),
        partition.uuid.clone().filter(|_| partition.can_be_added),
    ];
    format!("  {}: {}", partition.device, join(facts))
}

fn join(facts: impl IntoIterator<Item = Option<String>>) -> String {
    Vec::from_iter(facts.into_iter().flatten()).join(", ")
}
