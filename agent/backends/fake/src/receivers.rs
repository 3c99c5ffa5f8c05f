//! [`Receivers`] of the fake machine, to which no other home ever connects.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;
use hearth_backends::receivers::{ObservedReceiver, ReceiverReport, ReceiverSettings};
use hearth_backends::{BackendError, Op, Receivers};
use hearth_kinds::backup_space::DELETION_DELAY_DAYS;
use hearth_kinds::paths::mount_point;
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::State;

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ReceiversState {
    pub running: BTreeMap<String, ObservedReceiver>,
    /// The names that have a directory.
    pub directories: BTreeSet<String>,
}

impl Machine {
    pub fn change_receivers<T>(&self, change: impl FnOnce(&mut ReceiversState) -> T) -> T {
        self.update(|state| change(&mut state.receivers))
    }
}

fn check_disk(state: &State, disk: Option<&str>) -> Result<(), BackendError> {
    match disk.filter(|name| !state.disk.shared.is_reachable(&mount_point(name))) {
        Some(name) => Err(BackendError::NotFound(format!("the disk {name} is not mounted"))),
        None => Ok(()),
    }
}

#[async_trait]
impl Receivers for Machine {
    async fn inspect(&self, name: &str) -> Result<Option<ObservedReceiver>, BackendError> {
        self.call(Op::InspectReceiver, name, |state| Ok(state.receivers.running.get(name).cloned())).await
    }

    async fn start(&self, name: &str, settings: &ReceiverSettings) -> Result<(), BackendError> {
        self.call(Op::StartReceiver, name, |state| {
            let before = state.receivers.running.remove(name).map(|it| it.report).unwrap_or_default();
            check_disk(state, settings.disk.as_deref())?;
            let mut others = state.receivers.running.values().filter_map(|other| other.settings.as_ref());
            if others.any(|other| other.port == settings.port) {
                return Err(BackendError::Failed(format!("cannot listen on port {}", settings.port)));
            }
            let now = state.now.wall.0.as_second();
            let reach = now - DELETION_DELAY_DAYS * 86_400..=now;
            let report = ReceiverReport {
                certificate: settings.address.bytes().map(|byte| format!("{byte:04x}")).collect(),
                returned_to: settings.return_to.clone().filter(|time| {
                    reach.contains(&time.0.as_second()) || before.returned_to.as_ref() == Some(time)
                }),
                ..before
            };
            state.receivers.directories.insert(name.into());
            state
                .receivers
                .running
                .insert(name.into(), ObservedReceiver { settings: Some(settings.clone()), report });
            Ok(())
        })
        .await
    }

    async fn stop(&self, name: &str) -> Result<(), BackendError> {
        self.call(Op::StopReceiver, name, |state| {
            state.receivers.running.remove(name);
            Ok(())
        })
        .await
    }

    async fn has_files(&self, name: &str, disk: Option<&str>) -> Result<bool, BackendError> {
        self.call(Op::FindReceived, name, |state| {
            check_disk(state, disk).map(|()| state.receivers.directories.contains(name))
        })
        .await
    }

    async fn remove_files(&self, name: &str, disk: Option<&str>) -> Result<(), BackendError> {
        self.call(Op::RemoveReceived, name, |state| {
            state.receivers.running.remove(name);
            check_disk(state, disk)?;
            state.receivers.directories.remove(name);
            Ok(())
        })
        .await
    }
}
