//! [`InstanceFiles`] of the fake machine.

use std::collections::BTreeMap;

use async_trait::async_trait;
use hearth_backends::instance_files::{InstanceFiles, MountedFiles};
use hearth_backends::{BackendError, Op};

use super::{check_instance, check_path};
use crate::machine::Machine;
use crate::mounted_files;

/// The limits of the real backend.
const MAX_FILE_DEPTH: usize = 16;
const MAX_PACKAGE_BYTES: usize = 16 * 1024 * 1024;
const MAX_PACKAGE_FILES: usize = 1000;

#[async_trait]
impl InstanceFiles for Machine {
    async fn list_instances(&self) -> Result<Vec<String>, BackendError> {
        self.call(Op::ListInstances, "", |state| Ok(state.disk.instances.keys().cloned().collect())).await
    }

    async fn save_files(
        &self,
        instance: &str,
        files: &BTreeMap<String, Vec<u8>>,
    ) -> Result<(), BackendError> {
        check_instance(instance)?;
        for path in files.keys() {
            check_path(path, MAX_FILE_DEPTH)?;
            if path.match_indices('/').any(|(at, _)| files.contains_key(&path[..at])) {
                return Err(BackendError::Rejected(format!("{path:?} is inside a file")));
            }
        }
        self.call(Op::SaveFiles, instance, |state| {
            state.disk.instances.entry(instance.to_owned()).or_default().files = Some(files.clone());
            Ok(())
        })
        .await
    }

    async fn load_files(&self, instance: &str) -> Result<Option<BTreeMap<String, Vec<u8>>>, BackendError> {
        check_instance(instance)?;
        self.call(Op::LoadFiles, instance, |state| {
            Ok(state.disk.instances.get(instance).and_then(|entry| entry.files.clone()))
        })
        .await
    }

    async fn remove_files(&self, instance: &str) -> Result<(), BackendError> {
        check_instance(instance)?;
        self.call(Op::RemoveFiles, instance, |state| {
            state.disk.remove_files(instance);
            state.saved_layers.remove(instance);
            Ok(())
        })
        .await
    }

    async fn find_mounted_files(&self, files: &MountedFiles) -> Result<Option<Vec<String>>, BackendError> {
        mounted_files::check(files)?;
        self.call(Op::FindMountedFiles, &files.container, |state| Ok(mounted_files::find(state, files))).await
    }

    async fn write_mounted_files(&self, files: &MountedFiles) -> Result<Vec<String>, BackendError> {
        mounted_files::check(files)?;
        self.call(Op::WriteMountedFiles, &files.container, |state| {
            Ok(mounted_files::write_mounted_files(state, files))
        })
        .await
    }

    async fn remove_mounted_files(&self, instance: &str, container: &str) -> Result<(), BackendError> {
        check_instance(instance)?;
        check_instance(container)?;
        self.call(Op::RemoveMountedFiles, container, |state| {
            state.disk.remove_mounted_files(instance, container);
            Ok(())
        })
        .await
    }

    async fn read_package(&self, path: &str) -> Result<BTreeMap<String, Vec<u8>>, BackendError> {
        if !path.starts_with('/') || path.split('/').any(|part| part == "." || part == "..") {
            return Err(BackendError::Rejected(format!(
                "package path {path:?} must be absolute and must not contain . or .."
            )));
        }
        self.call(Op::ReadPackage, path, |state| {
            let package = state.disk.packages.get(path);
            let package =
                package.ok_or_else(|| BackendError::NotFound(format!("there is no package at {path}")))?;
            let bytes: usize = package.files.values().map(Vec::len).sum();
            if package.contains_link || bytes > MAX_PACKAGE_BYTES || package.files.len() > MAX_PACKAGE_FILES {
                return Err(BackendError::Rejected(format!(
                    "the package at {path} contains a link or is too large"
                )));
            }
            Ok(package.files.clone())
        })
        .await
    }
}
