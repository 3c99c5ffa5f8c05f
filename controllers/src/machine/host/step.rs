//! The changes to files, units and packages.

use std::time::Duration;

use hearth_backends::host_config::{AllowedFile, AllowedPackage, AllowedUnit};
use hearth_engine::controller::{DEFAULT_STEP_TIMEOUT, Step};

/// Enough for Samba over a slow line. Only the wait ends then; apt goes on.
const INSTALL_TIMEOUT: Duration = Duration::from_secs(1800);

#[derive(Clone, Debug, PartialEq)]
pub(super) enum HostStep {
    Write(AllowedFile),
    Remove(AllowedFile),
    Enable(AllowedUnit),
    Disable(AllowedUnit),
    /// With `repair`, it first finishes what an interrupted dpkg left.
    Install {
        package: AllowedPackage,
        repair: bool,
    },
}

impl Step for HostStep {
    fn description(&self) -> String {
        match self {
            Self::Write(file) => format!("Write {}", file.template().path),
            Self::Remove(file) => format!("Remove {}", file.template().path),
            Self::Enable(unit) => format!("Enable and start {}", unit.name()),
            Self::Disable(unit) => format!("Disable and stop {}", unit.name()),
            Self::Install { package, .. } => format!("Install package {}", package.name()),
        }
    }

    fn event(&self) -> (&'static str, String) {
        match self {
            Self::Write(file) => ("Written", format!("Wrote {}", file.template().path)),
            Self::Remove(file) => ("Removed", format!("Removed {}", file.template().path)),
            Self::Enable(unit) => ("Enabled", format!("Enabled and started {}", unit.name())),
            Self::Disable(unit) => ("Disabled", format!("Disabled and stopped {}", unit.name())),
            Self::Install { package, .. } => ("Installed", format!("Installed package {}", package.name())),
        }
    }

    fn is_slow(&self) -> bool {
        matches!(self, Self::Install { .. })
    }

    fn timeout(&self) -> Duration {
        if self.is_slow() { INSTALL_TIMEOUT } else { DEFAULT_STEP_TIMEOUT }
    }

    fn needs_confirmation(&self) -> bool {
        matches!(self, Self::Install { repair: true, .. })
    }
}
