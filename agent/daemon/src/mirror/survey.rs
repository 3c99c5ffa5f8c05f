//! A joined machine reads once a minute what the server's controllers would read, and its heartbeat says whether that changed.
//! So drift without an event is still found, and an idle link carries only heartbeats.
//!
//! The survey judges nothing. If a read fails or hangs, the heartbeat has none, and the server reads for itself.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::os::unix::fs::MetadataExt;
use std::time::Duration;

use hearth_agent_client::mirror::readings::Readings;
use hearth_backends::containers::ObservedContainer;
use hearth_backends::volumes::DataDirState;
use hearth_backends::{BackendError, Backends};
use hearth_engine::controller::content_hash;
use hearth_engine::store::DiskSpace;
use hearth_engine::{Query, Store};
use hearth_kinds::{Container, Image};
use hearth_meta::labels::UID;

use super::Mirror;

const INTERVAL: Duration = Duration::from_secs(60);

/// In an order that does not depend on the backends.
#[derive(Default, PartialEq)]
struct Survey {
    containers: Vec<ObservedContainer>,
    /// A hash of every other reading.
    readings: BTreeSet<String>,
}

impl Mirror {
    /// Surveys the machine until the future is dropped.
    pub async fn survey(self, backends: Backends) {
        tokio::join!(self.follow_changes(backends.clone()), self.follow_sensors(&backends));
    }

    /// In the middle of each minute, since the server records them at its start.
    async fn follow_sensors(&self, backends: &Backends) {
        let clock = self.store.clock();
        loop {
            let readings = Box::pin(Readings::read(backends, &self.data_dir, &**clock)).await;
            self.state().readings = Some(Box::new(readings));
            clock
                .sleep(
                    INTERVAL
                        - Duration::from_secs((clock.now().as_second() + 30).rem_euclid(60).unsigned_abs()),
                )
                .await;
        }
    }

    async fn follow_changes(&self, backends: Backends) {
        let clock = self.store.clock();
        let (mut last, mut changes) = (None, 0_u64);
        loop {
            let survey = clock.timeout(INTERVAL, Box::pin(Survey::take(&self.store, &backends))).await;
            let survey = survey
                .and_then(|result| result.inspect_err(|error| tracing::debug!(%error, "no survey")).ok());
            changes += u64::from(survey != last);
            self.state().survey = survey.is_some().then(|| format!("{}.{changes}", self.store.epoch()));
            last = survey;
            clock.sleep(INTERVAL).await;
        }
    }
}

impl Survey {
    async fn take(store: &Store, backends: &Backends) -> Result<Self, BackendError> {
        let mut survey = Self::default();
        survey.read_containers(store, backends).await?;
        survey.read_data(backends).await?;
        survey.add("resolver", backends.interfaces.resolver().await.ok());
        survey.add("lan", backends.lan_filter.list_blocks().await?);
        for listed in backends.networks.list().await? {
            let mut network = backends.networks.inspect(&listed.name).await?;
            network.iter_mut().for_each(|network| network.attached.sort());
            survey.add(&listed.name, network);
        }
        let images = store.list(&Query::of::<Image>()).items;
        let references: BTreeSet<_> =
            images.iter().filter_map(|it| it.spec()["reference"].as_str()).collect();
        for reference in references {
            survey.add(reference, backends.images.inspect(reference).await?.map(|image| image.id));
        }
        Ok(survey)
    }

    fn add(&mut self, subject: &str, reading: impl Debug) {
        self.readings.insert(content_hash(format!("{subject} {reading:?}").as_bytes()));
    }

    async fn read_containers(&mut self, store: &Store, backends: &Backends) -> Result<(), BackendError> {
        for listed in backends.containers.list(None).await? {
            let Some(mut container) = backends.containers.inspect(&listed.name).await? else { continue };
            // It may differ with each check.
            container.health_output.clear();
            container.mounts.sort();
            container.networks.sort();
            if container.state.running && !(container.mounts.is_empty() && container.devices.is_empty()) {
                self.add(&container.id, backends.file_systems.replaced_mounts(&container).await.ok());
            }
            let copy = container.labels.get(UID).and_then(|uid| store.by_uid(uid));
            if let Some(declared) = copy.and_then(|copy| copy.typed::<Container>().ok()) {
                self.read_host(&declared, &container, backends).await?;
            }
            self.containers.push(container);
        }
        self.containers.sort_by(|one, other| one.id.cmp(&other.id));
        Ok(())
    }

    /// Reads the devices, ports and mounted files of a container.
    async fn read_host(
        &mut self,
        Container { spec, .. }: &Container,
        container: &ObservedContainer,
        Backends { host, .. }: &Backends,
    ) -> Result<(), BackendError> {
        for path in &spec.devices {
            self.add(path, host.find_devices(path).await?);
        }
        for port in &spec.ports {
            let number = u16::try_from(port.host_port).unwrap_or_default();
            self.add("port", (port, host.is_firewalled(number, port.protocol).await?));
        }
        if !spec.ports.is_empty() {
            self.add("addresses", host.lan_addresses().await?);
        }
        for mount in &container.mounts {
            // Only the server knows what the file should contain.
            if spec.files.iter().any(|file| file.path == mount.path) {
                let file = std::fs::symlink_metadata(&mount.host_path).ok();
                self.add(&mount.host_path, file.map(|file| (file.ctime(), file.ctime_nsec())));
            }
        }
        Ok(())
    }

    async fn read_data(&mut self, backends: &Backends) -> Result<(), BackendError> {
        for listed in backends.volumes.list().await? {
            let state = backends.volumes.inspect(&listed.data_dir).await?;
            if let DataDirState::Present(directory) = &state
                && let Ok(space) = backends.file_systems.space(&directory.host_path).await
            {
                let (total_bytes, is_out_of_inodes) = (space.total_bytes, space.is_out_of_inodes);
                let is_low = |free_bytes| DiskSpace { free_bytes, total_bytes, is_out_of_inodes }.is_low();
                // A warning begins at the threshold, and ends at twice that.
                self.add(&directory.host_path, [space.free_bytes, space.free_bytes / 2].map(is_low));
            }
            self.add(&listed.data_dir.to_string(), state);
        }
        for instance in backends.instance_files.list_instances().await? {
            for (path, content) in backends.instance_files.load_files(&instance).await?.unwrap_or_default() {
                self.add(&instance, (path, content_hash(&content)));
            }
        }
        for snapshot in backends.snapshots.list().await? {
            self.add("snapshot", snapshot);
        }
        Ok(())
    }
}
