//! [`HostConfig`] of the fake machine. It has the timers of a bare Debian, and its sources offer version 1.0 of every
//! package.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;
use hearth_backends::host_config::{
    AllowedFile, AllowedPackage, AllowedUnit, DpkgState, ObservedFile, ObservedPackage, ObservedUnit,
};
use hearth_backends::{BackendError, HostConfig};
use serde::{Deserialize, Serialize};

use crate::machine::Machine;

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct System {
    files: BTreeMap<String, String>,
    enabled_units: BTreeMap<String, bool>,
    masked_units: BTreeSet<String>,
    installed_versions: BTreeMap<String, String>,
    offered_versions: BTreeMap<String, String>,
    is_dpkg_interrupted: bool,
}

impl System {
    fn unit(&self, name: &str) -> ObservedUnit {
        let package = name.strip_suffix(".service").map(|name| if name == "smbd" { "samba" } else { name });
        let is_enabled = self.enabled_units.get(name) == Some(&true);
        match package {
            _ if self.masked_units.contains(name) => ObservedUnit::Masked,
            Some(package) if !self.installed_versions.contains_key(package) => ObservedUnit::Absent,
            _ => ObservedUnit::Loaded { is_enabled, is_active: is_enabled },
        }
    }

    fn package(&self, package: &AllowedPackage) -> ObservedPackage {
        let version = self.installed_versions.get(package.name()).cloned();
        let is_satisfied = version.as_ref().is_some_and(|version| satisfies(version, package));
        let dpkg = if self.is_dpkg_interrupted { DpkgState::Interrupted } else { DpkgState::Idle };
        ObservedPackage { version, is_satisfied, dpkg }
    }

    fn install(&mut self, package: &AllowedPackage, repair: bool) -> Result<(), BackendError> {
        if self.package(package).is_satisfied {
            return Ok(());
        }
        if self.is_dpkg_interrupted && !repair {
            return Err(BackendError::Conflict("dpkg was interrupted".into()));
        }
        self.is_dpkg_interrupted = false;
        let offered = self.offered_versions.get(package.name()).map_or("1.0", String::as_str);
        let installed = self.installed_versions.entry(package.name().into()).or_default();
        if numbers(offered) > numbers(installed) {
            *installed = offered.into();
        }
        satisfies(installed, package)
            .then_some(())
            .ok_or_else(|| BackendError::Failed("no such version is offered".into()))
    }
}

fn satisfies(version: &str, package: &AllowedPackage) -> bool {
    package.min_version().is_none_or(|minimum| numbers(version) >= numbers(minimum))
}

fn numbers(version: &str) -> Vec<u64> {
    version.split(|c: char| !c.is_ascii_digit()).filter_map(|number| number.parse().ok()).collect()
}

impl Machine {
    pub fn host_file(&self, path: &str) -> Option<String> {
        self.read_state(|state| state.system.files.get(path).cloned())
    }

    pub fn edit_host_file(&self, path: &str, content: &str) {
        self.update(|state| state.system.files.insert(path.into(), content.into()));
    }

    pub fn switch_unit(&self, name: &str, enabled: bool) {
        self.update(|state| state.system.enabled_units.insert(name.into(), enabled));
    }

    pub fn mask_unit(&self, name: &str) {
        self.update(|state| state.system.masked_units.insert(name.into()));
    }

    pub fn offer_package(&self, name: &str, version: &str) {
        self.update(|state| state.system.offered_versions.insert(name.into(), version.into()));
    }

    pub fn interrupt_dpkg(&self) {
        self.update(|state| state.system.is_dpkg_interrupted = true);
    }
}

#[async_trait]
impl HostConfig for Machine {
    async fn inspect_file(&self, file: AllowedFile) -> Result<ObservedFile, BackendError> {
        Ok(ObservedFile { content: self.host_file(file.template().path), needs_reload: false })
    }

    async fn write_file(&self, file: AllowedFile) -> Result<(), BackendError> {
        self.edit_host_file(file.template().path, &file.content());
        Ok(())
    }

    async fn remove_file(&self, file: AllowedFile) -> Result<(), BackendError> {
        self.update(|state| state.system.files.remove(file.template().path));
        Ok(())
    }

    async fn inspect_unit(&self, unit: AllowedUnit) -> Result<ObservedUnit, BackendError> {
        Ok(self.read_state(|state| state.system.unit(unit.name())))
    }

    async fn set_unit_enabled(&self, unit: AllowedUnit, enabled: bool) -> Result<(), BackendError> {
        let ObservedUnit::Loaded { .. } = self.inspect_unit(unit).await? else {
            return Err(BackendError::Rejected(format!("{} is not loaded", unit.name())));
        };
        self.switch_unit(unit.name(), enabled);
        Ok(())
    }

    async fn inspect_package(&self, package: &AllowedPackage) -> Result<ObservedPackage, BackendError> {
        Ok(self.read_state(|state| state.system.package(package)))
    }

    async fn install_package(&self, package: &AllowedPackage, repair: bool) -> Result<(), BackendError> {
        self.update(|state| state.system.install(package, repair))
    }
}
