//! Units of systemd, through systemctl.

use hearth_backends::BackendError;
use hearth_backends::host_config::{AllowedUnit, ObservedUnit};

use super::{CONFIGURATION, unreadable};
use crate::base::program::{run, run_in};

pub(crate) fn inspect(name: &str) -> Result<ObservedUnit, BackendError> {
    let shown =
        run(&["systemctl", "show", "--property=Id,LoadState,UnitFileState,ActiveState,Job", "--", name], "")?;
    parse(name, &shown).ok_or_else(|| unreadable(name, format!("see `systemctl status {name}`")))
}

fn parse(name: &str, shown: &str) -> Option<ObservedUnit> {
    let value = |key: &str| shown.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix('='));
    Some(match (value("Id")?, value("LoadState")?) {
        (id, _) if id != name => ObservedUnit::Alias(id.to_owned()),
        (_, "not-found") => ObservedUnit::Absent,
        (_, "masked") => ObservedUnit::Masked,
        (_, "loaded") => ObservedUnit::Loaded {
            is_enabled: value("UnitFileState")? == "enabled",
            // A unit that still waits for its turn during a boot has not drifted.
            is_active: !matches!(value("ActiveState")?, "inactive" | "failed") || !value("Job")?.is_empty(),
        },
        _ => return None,
    })
}

pub(super) fn set_enabled(unit: AllowedUnit, enabled: bool) -> Result<(), BackendError> {
    let name = unit.name();
    // An alias could lead to any unit, even to the agent's own.
    let ObservedUnit::Loaded { .. } = inspect(name)? else {
        return Err(BackendError::Rejected(format!("{name} is missing, masked or an alias of another unit")));
    };
    run_in(
        &CONFIGURATION,
        &["systemctl", if enabled { "enable" } else { "disable" }, "--now", "--", name],
        "",
    )?;
    match inspect(name)? {
        // systemctl succeeds if a condition of the unit is not met.
        ObservedUnit::Loaded { is_active: false, .. } if enabled => Err(BackendError::Failed(format!(
            "{name} does not run on this machine; see `systemctl status {name}`"
        ))),
        _ => Ok(()),
    }
}
