//! Asks the drives for their health, with smartctl.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use hearth_backends::sensors::{Drive, DriveHealth};
use serde_json::Value;

use super::pools::name_of;
use super::read_text;
use crate::host::list;
use crate::program;

/// Some drives count each question as use, and would never go to sleep if they were asked more often.
const INTERVAL: Duration = Duration::from_hours(1);
/// ATA's counts of sectors that are waiting to be replaced, and that a self-test could not read.
const UNREADABLE_SECTORS: [u64; 2] = [197, 198];
const REPLACED_SECTORS: u64 = 5;
/// Many drives work for years with a few replaced sectors.
const MANY_REPLACED_SECTORS: u64 = 100;
/// Attributes for temperature. A drive that is too hot fails them, and passes again when it has cooled.
const TEMPERATURES: [u64; 2] = [190, 194];
/// The bit of NVMe's critical warning that only says the same.
const NVME_TEMPERATURE: u64 = 2;

/// The last result of each drive, by its ID.
#[derive(Default)]
pub(super) struct Drives(Mutex<BTreeMap<String, (Instant, Drive)>>);

impl Drives {
    pub(super) fn list(&self) -> io::Result<Vec<Drive>> {
        // A dying drive can keep smartctl for ever. Callers that waited for it would use up all threads.
        let mut known = self.0.try_lock().map_err(|_| io::Error::other("they are still being asked"))?;
        let (mut before, has_program) = (std::mem::take(&mut *known), program::is_installed("smartctl"));
        for mut found in list(Path::new("/sys/block"))?.iter().filter_map(|device| find_drive(device)) {
            // Cheap enclosures give all their drives one name.
            if known.contains_key(&found.id) {
                found.id = format!("{} {}", found.id, found.device);
            }
            let result = match before.remove(&found.id) {
                Some(last) if last.0.elapsed() < INTERVAL && last.1.device == found.device => last,
                _ if !has_program => (Instant::now(), found),
                last => (Instant::now(), ask(found, last.map(|(_, drive)| drive))),
            };
            known.insert(result.1.id.clone(), result);
        }
        let drives = known.values().map(|(_, drive)| drive.clone()).collect();
        // Nothing was asked, so nothing is kept from the time before smartctl is installed.
        known.retain(|_, _| has_program);
        Ok(drives)
    }
}

/// SD cards and virtual disks have no SMART, and an empty card reader has no size.
fn find_drive(device: &Path) -> Option<Drive> {
    let name = name_of(device);
    let is_hidden = read_text(device.join("hidden")).as_deref() == Some("1");
    if !name.starts_with("sd") && !name.starts_with("nvme")
        || is_hidden
        || read_text(device.join("size"))? == "0"
    {
        return None;
    }
    let id = read_text(device.join("wwid")).or_else(|| read_text(device.join("device/wwid")));
    Some(Drive {
        id: id.unwrap_or_else(|| name.clone()),
        device: format!("/dev/{name}"),
        model: read_text(device.join("device/model")),
        serial: None,
        temperature_celsius: None,
        health: DriveHealth::Unknown("cannot be asked for its health; install smartmontools".into()),
    })
}

/// A drive that does not answer is as it last was.
fn ask(drive: Drive, last: Option<Drive>) -> Drive {
    let command =
        ["smartctl", "--json", "--nocheck=standby", "--info", "--health", "--attributes", &drive.device];
    // Its exit code is a set of findings, and it prints its failures as JSON too.
    let output = program::output(&command, "").map(|output| output.stdout).unwrap_or_default();
    match (interpret(drive, &serde_json::from_slice(&output).unwrap_or_default()), last) {
        (Drive { health: DriveHealth::Unknown(_), device, .. }, Some(last))
            if !matches!(last.health, DriveHealth::Unknown(_)) =>
        {
            Drive { device, temperature_celsius: None, ..last }
        }
        (drive, _) => drive,
    }
}

pub(super) fn interpret(drive: Drive, report: &Value) -> Drive {
    let text = |field: &str| report[field].as_str().map(str::to_owned);
    let temperature = report["temperature"]["current"].as_i64().filter(|degrees| *degrees > 0);
    Drive {
        model: text("model_name").or(drive.model),
        serial: text("serial_number"),
        temperature_celsius: temperature.and_then(|degrees| degrees.try_into().ok()),
        health: judge(report),
        ..drive
    }
}

fn judge(report: &Value) -> DriveHealth {
    let attributes = || report["ata_smart_attributes"]["table"].as_array().into_iter().flatten();
    let is_one_of =
        |attribute: &Value, ids: &[u64]| attribute["id"].as_u64().is_some_and(|id| ids.contains(&id));
    // Only smartctl's text is a count; some drives keep further figures in the other bytes of the raw value.
    let count = |ids: &[u64]| {
        let texts =
            attributes().filter(|it| is_one_of(it, ids)).filter_map(|it| it["raw"]["string"].as_str());
        texts.filter_map(|text| text.split([' ', '/']).next()?.parse::<u64>().ok()).max().unwrap_or(0)
    };
    let nvme = |field: &str| report["nvme_smart_health_information_log"][field].as_u64().unwrap_or(0);
    let is_only_hot = nvme("critical_warning") == NVME_TEMPERATURE;
    let has_failed_attribute =
        attributes().any(|it| it["when_failed"] == "now" && !is_one_of(it, &TEMPERATURES));
    let replaced = count(&[REPLACED_SECTORS]).max(report["scsi_grown_defect_list"].as_u64().unwrap_or(0));
    match report["smart_status"]["passed"].as_bool() {
        Some(false) if is_only_hot => DriveHealth::Worn("is too hot".into()),
        Some(false) => DriveHealth::Failing("reports that it is about to fail".into()),
        _ if count(&UNREADABLE_SECTORS) > 0 => {
            DriveHealth::Worn(format!("has {} sectors that it cannot read", count(&UNREADABLE_SECTORS)))
        }
        _ if nvme("media_errors") > 0 => {
            DriveHealth::Worn(format!("has lost data {} times", nvme("media_errors")))
        }
        _ if replaced >= MANY_REPLACED_SECTORS => {
            DriveHealth::Worn(format!("has replaced {replaced} bad sectors"))
        }
        _ if has_failed_attribute || nvme("percentage_used") >= 100 => {
            DriveHealth::Worn("has reached the end of its expected life".into())
        }
        // Many USB enclosures pass on the attributes, but not the overall result.
        None if attributes().next().is_none() => DriveHealth::Unknown(explain_silence(report)),
        _ => DriveHealth::Good,
    }
}

fn explain_silence(report: &Value) -> String {
    match report["smartctl"]["messages"][0]["string"].as_str().unwrap_or_default() {
        message if message.starts_with("Device is in ") => "is asleep, and is not woken to be asked".into(),
        message if message.contains("USB bridge") => {
            "is in a USB enclosure that does not pass on its health".into()
        }
        "" => "does not report its health".into(),
        message => format!("does not report its health ({message})"),
    }
}
