//! Checks the memory, pools of disks, the time server, and whether the machine needs a restart.

use hearth_api::doctor::Check;
use hearth_backends::sensors::{Pool, PoolProgram, Vitals};
use hearth_backends::{BackendError, Sensors};
use hearth_engine::{Query, Store};
use hearth_kinds::Disk;

use super::backends::with_timeout;
use super::objects::MAX_NAMED;

/// Above this, people notice that apps hang.
const MAX_STALL_PERCENT: f32 = 10.0;
const MIN_AVAILABLE_PERCENT: u64 = 3;

pub(super) async fn check_vitals(store: &Store, sensors: &dyn Sensors) -> Vec<Check> {
    let vitals = match with_timeout(sensors.vitals()).await {
        Ok(vitals) => vitals,
        Err(error) => return vec![unreadable("memory and pools", &error)],
    };
    let mut checks = vec![check_memory(&vitals)];
    // A mirror of Hearth reports this itself.
    let disks = store.list(&Query::of::<Disk>()).items;
    let others = vitals.pools.iter().filter(|pool| disks.iter().all(|disk| disk.spec()["uuid"] != pool.id));
    checks.extend(others.map(|pool| check_pool(pool).about(&pool.id)));
    checks.extend(vitals.restart_for.as_deref().map(check_restart));
    checks.extend(match vitals.is_clock_synchronized {
        Some(true) => None,
        None => {
            Some(Check::ok("time-server", "it is not known whether a time server sets the clock").unknown())
        }
        Some(false) => Some(Check::warning(
            "time-server",
            "no time server sets the clock, so schedules and certificates will go wrong",
            "run `timedatectl set-ntp true`, and check the internet connection",
        )),
    });
    checks
}

pub(super) fn unreadable(parts: &str, error: &BackendError) -> Check {
    let message = format!("the {parts} cannot be checked: {}", error.message());
    Check::warning("machine", message, "read the log with `journalctl -u hearth-agent`")
}

fn check_memory(vitals: &Vitals) -> Check {
    let available = vitals.memory_available_bytes.saturating_mul(100) / vitals.memory_total_bytes.max(1);
    let message = match vitals.memory_stall_percent {
        Some(stall) if stall > MAX_STALL_PERCENT => {
            format!("all programs have waited for memory during {stall:.0} % of the last five minutes")
        }
        _ if available < MIN_AVAILABLE_PERCENT => format!("only {available} % of the memory is available"),
        _ => return Check::ok("memory", format!("{available} % of the memory is available")),
    };
    Check::warning(
        "memory",
        message,
        "see which apps use it with `hearth top -A --sort memory`, and stop one",
    )
}

fn check_pool(Pool { name, program, is_degraded, .. }: &Pool) -> Check {
    let command = match program {
        PoolProgram::Mdadm => format!("mdadm --detail {name}"),
        PoolProgram::Btrfs => "btrfs filesystem show".to_owned(),
        PoolProgram::Zfs => "zpool status".to_owned(),
    };
    match is_degraded {
        true => Check::failure(
            "pool",
            format!("the pool {name} lacks a disk, and may lose its data if another one fails"),
            format!(
                "run `hearth backup now`, then find the disk with `{command}`, and connect or replace it"
            ),
        ),
        false => Check::ok("pool", format!("the pool {name} has all its disks")),
    }
}

fn check_restart(packages: &[String]) -> Check {
    let named = packages[..packages.len().min(MAX_NAMED)].join(", ");
    let updates = if named.is_empty() { "updates".to_owned() } else { format!("updates of {named}") };
    let message = format!("{updates} take effect only after a restart of the machine");
    Check::warning("restart", message, "run `sudo reboot` when nobody needs it")
}
