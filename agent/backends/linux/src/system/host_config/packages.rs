//! Debian packages. apt runs in a unit of its own and writes to a file, so it does not notice if the agent ends.

use std::fs::{self, File};
use std::io;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::host_config::{AllowedPackage, DpkgState, ObservedPackage, ObservedUnit};
use rustix::process::{Flock, FlockType, fcntl_getlk};

use super::{units, unreadable};
use crate::base::blocking::run_blocking;
use crate::base::program::{check, run};

/// One fixed name, so that a restarted agent finds it and cannot start a second one.
const UNIT: &str = "hearth-packages.service";
const LOG: &str = "/var/log/hearth-packages.log";
const LOCK: &str = "/var/lib/dpkg/lock-frontend";
const JOURNAL: &str = "/var/lib/dpkg/updates";
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// With `--yes`, apt refuses to downgrade, to change a held package, and to use an unsigned source.
const INSTALL: &str = "apt-get install --yes --no-remove --no-install-recommends -o DPkg::Lock::Timeout=300 \
    -o APT::Keep-Downloaded-Packages=false -o DPkg::Options::=--force-confdef -o DPkg::Options::=--force-confold";

pub(super) async fn inspect(package: &AllowedPackage) -> Result<ObservedPackage, BackendError> {
    let package = package.clone();
    run_blocking(move || read(&package)).await
}

fn read(package: &AllowedPackage) -> Result<ObservedPackage, BackendError> {
    // A dpkg that starts or ends during the query must not look interrupted.
    let was_busy = is_busy()?;
    let listing =
        run(&["dpkg-query", "--show", "--showformat=${db:Status-Status} ${Package} ${Version}\n"], "")?;
    let mut is_unfinished = has_journal().map_err(|error| unreadable(JOURNAL, error))?;
    let mut version = None;
    for line in listing.lines() {
        match line.split(' ').collect::<Vec<_>>()[..] {
            ["half-installed" | "unpacked" | "half-configured", ..] => is_unfinished = true,
            ["installed" | "triggers-pending" | "triggers-awaited", name, found]
                if name == package.name() =>
            {
                version = Some(found.to_owned());
            }
            _ => {}
        }
    }
    let dpkg = match (was_busy || is_busy()?, is_unfinished) {
        (true, _) => DpkgState::Busy,
        (false, true) => DpkgState::Interrupted,
        (false, false) => DpkgState::Idle,
    };
    let is_satisfied = match (&version, package.min_version()) {
        (Some(version), Some(minimum)) => {
            check(&["dpkg", "--compare-versions", "--", version, "ge", minimum], "", 1)?
        }
        _ => version.is_some(),
    };
    Ok(ObservedPackage { version, is_satisfied, dpkg })
}

/// dpkg removes these numbered files when it ends in order.
fn has_journal() -> io::Result<bool> {
    let entries = fs::read_dir(JOURNAL)?.collect::<io::Result<Vec<_>>>()?;
    Ok(entries.iter().any(|entry| entry.file_name().as_encoded_bytes().iter().all(u8::is_ascii_digit)))
}

pub(crate) fn is_busy() -> Result<bool, BackendError> {
    let holder =
        match File::open(LOCK).and_then(|lock| Ok(fcntl_getlk(lock, &Flock::from(FlockType::ReadLock))?)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            holder => holder.map_err(|error| unreadable(LOCK, error))?,
        };
    Ok(holder.is_some() || matches!(units::inspect(UNIT)?, ObservedUnit::Loaded { is_active: true, .. }))
}

pub(crate) async fn install(package: &AllowedPackage, repair: bool) -> Result<(), BackendError> {
    let before = inspect_when_idle(package).await?;
    if before.is_satisfied {
        return Ok(());
    }
    let (name, is_interrupted) = (package.name(), before.dpkg == DpkgState::Interrupted);
    if is_interrupted && !repair {
        return Err(BackendError::Conflict("dpkg was interrupted; check it with `dpkg --audit`".into()));
    }
    run_blocking(move || start(name, is_interrupted)).await?;
    match inspect_when_idle(package).await?.is_satisfied {
        true => Ok(()),
        false => run_blocking(|| Err(failure())).await,
    }
}

async fn inspect_when_idle(package: &AllowedPackage) -> Result<ObservedPackage, BackendError> {
    while run_blocking(is_busy).await? {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    inspect(package).await
}

/// The version is never passed on: it could select a package from a source with a low priority.
fn start(name: &'static str, repair: bool) -> Result<(), BackendError> {
    // A Hearth that was installed in another way must not get a second one beside it.
    let option = if name == "hearth" { "--only-upgrade" } else { "" };
    let repair = match repair {
        true => {
            format!("dpkg --force-confdef --force-confold --configure --pending; {INSTALL} --fix-broken;")
        }
        false => String::new(),
    };
    // Only the result counts, so one unreachable source does not prevent it.
    let script = format!("apt-get update; {repair} {INSTALL} {option} {name}");
    let command = [
        "systemd-run",
        "--collect",
        &format!("--unit={UNIT}"),
        &format!("--property=StandardOutput=truncate:{LOG}"),
        "--setenv=LC_ALL=C.UTF-8",
        "--setenv=DEBIAN_FRONTEND=noninteractive",
        // needrestart would restart Docker and the agent.
        "--setenv=NEEDRESTART_SUSPEND=1",
        "sh",
        "-c",
        &script,
    ];
    run(&command, "").map(drop)
}

fn failure() -> BackendError {
    let log = fs::read_to_string(LOG).unwrap_or_default();
    let error = log.lines().rev().find_map(|line| line.strip_prefix("E: "));
    BackendError::Failed(format!(
        "{}; see {LOG}",
        error.unwrap_or("the machine's package sources offer no such version")
    ))
}
