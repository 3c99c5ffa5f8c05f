//! [`HostConfig`] of a Debian machine with systemd. The agent only reads; every change runs in a transient unit.

use std::fmt::Display;

use async_trait::async_trait;
use hearth_backends::host_config::{
    AllowedFile, AllowedPackage, AllowedUnit, ObservedFile, ObservedPackage, ObservedUnit,
};
use hearth_backends::{BackendError, HostConfig};

use crate::base::blocking::run_blocking;
use crate::base::transient::Unit;

mod files;
pub(crate) mod packages;
pub(crate) mod units;

/// All of `/etc`, since the directory of a drop-in may not exist yet, and systemctl also links init scripts.
pub(crate) const CONFIGURATION: Unit = Unit {
    name: "configuration",
    properties: &[
        "ProtectSystem=strict",
        "ProtectHome=yes",
        "ReadWritePaths=/etc",
        "NoNewPrivileges=yes",
        "RestrictAddressFamilies=AF_UNIX",
        crate::base::transient::CEILING,
    ],
};

pub struct LinuxHostConfig;

#[async_trait]
impl HostConfig for LinuxHostConfig {
    async fn inspect_file(&self, file: AllowedFile) -> Result<ObservedFile, BackendError> {
        run_blocking(move || files::inspect(file)).await
    }

    async fn write_file(&self, file: AllowedFile) -> Result<(), BackendError> {
        run_blocking(move || files::write(file)).await
    }

    async fn remove_file(&self, file: AllowedFile) -> Result<(), BackendError> {
        run_blocking(move || files::remove(file)).await
    }

    async fn inspect_unit(&self, unit: AllowedUnit) -> Result<ObservedUnit, BackendError> {
        run_blocking(move || units::inspect(unit.name())).await
    }

    async fn set_unit_enabled(&self, unit: AllowedUnit, enabled: bool) -> Result<(), BackendError> {
        run_blocking(move || units::set_enabled(unit, enabled)).await
    }

    async fn inspect_package(&self, package: &AllowedPackage) -> Result<ObservedPackage, BackendError> {
        packages::inspect(package).await
    }

    async fn install_package(&self, package: &AllowedPackage, repair: bool) -> Result<(), BackendError> {
        packages::install(package, repair).await
    }
}

fn unreadable(path: &str, error: impl Display) -> BackendError {
    BackendError::Unavailable(format!("cannot read {path}: {error}"))
}
