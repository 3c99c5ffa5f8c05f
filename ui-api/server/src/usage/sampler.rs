//! Reads the counters once a minute, and records what has changed in them.

use std::collections::BTreeMap;
use std::time::Duration;

use hearth_api::usage::Metric;
use hearth_backends::Backends;
use hearth_backends::sensors::{Counters, Load};
use hearth_engine::{Query, Store};
use hearth_kinds::{App, Container};
use hearth_meta::Timestamp;
use hearth_meta::node::MAIN;
use tokio_util::sync::CancellationToken;

use super::{MACHINE, UsageHistory};
use crate::machine::joined::JoinedMachines;
use crate::used_disks;

/// The first graph should not take a minute.
const FIRST_INTERVAL: Duration = Duration::from_secs(3);
const READ_TIMEOUT: Duration = Duration::from_secs(20);
const MINUTES_BETWEEN_DISKS: u64 = 5;
/// A power cut loses at most this much. An SD card is spared more frequent writes.
const MINUTES_BETWEEN_SAVES: u64 = 60;
/// A machine without a battery starts before this, which would erase the history as lying in the future.
const EARLIEST_SECOND: i64 = 1_767_225_600;

pub(crate) struct Sampler {
    store: Store,
    backends: Backends,
    history: UsageHistory,
    joined: JoinedMachines,
    /// By machine, with its time on the monotonic clock of that machine.
    last: BTreeMap<String, (Duration, Load)>,
}

impl Sampler {
    pub(crate) fn new(
        store: Store,
        backends: Backends,
        joined: JoinedMachines,
        history: UsageHistory,
    ) -> Self {
        history.load(store.data_dir());
        Self { store, backends, history, joined, last: BTreeMap::new() }
    }

    pub(crate) async fn run(mut self, stop: CancellationToken) {
        let clock = self.store.clock().clone();
        stop.run_until_cancelled(async {
            self.sample_load().await;
            self.sample_disks().await;
            clock.sleep(FIRST_INTERVAL).await;
            for minute in 1..u64::MAX {
                self.sample_load().await;
                if minute % MINUTES_BETWEEN_DISKS == 0 {
                    self.sample_disks().await;
                }
                if minute % MINUTES_BETWEEN_SAVES == 0 {
                    self.save().await;
                }
                // Early in each minute, so that none is skipped and the present one is seldom empty.
                clock
                    .sleep(Duration::from_secs(61 - clock.now().as_second().rem_euclid(60).unsigned_abs()))
                    .await;
            }
        })
        .await;
        self.save().await;
    }

    async fn sample_load(&mut self) {
        let mut earlier = std::mem::take(&mut self.last);
        let ids = Vec::from_iter(self.list_running(MAIN).into_values().flatten());
        let clock = self.store.clock().clone();
        // A minute that cannot be read is a gap. The checks say why.
        if let Some(Ok(load)) = clock.timeout(READ_TIMEOUT, self.backends.sensors.load(&ids)).await {
            self.history.set_load(Some(&load));
            self.last.insert(MAIN.to_owned(), (clock.elapsed(), load));
        }
        for node in self.joined.list().into_keys() {
            self.history.refresh(&self.store, &self.joined, &node).await;
            let readings = self.joined.find_readings(&self.store, &node).await;
            self.last.extend(readings.and_then(|it| Some((node, (it.at, it.load.ok()?)))));
        }
        for (node, (at, load)) in &self.last {
            if let Some((before_at, before)) = earlier.remove(node) {
                self.record_load(node, (&before, load), at.saturating_sub(before_at).as_secs_f32());
            }
        }
    }

    /// The IDs of the running containers of a machine, by the UID of their app.
    fn list_running(&self, node: &str) -> BTreeMap<String, Vec<String>> {
        let store = self.store.on_node(node);
        let mut containers = BTreeMap::<String, Vec<String>>::new();
        containers
            .extend(store.list(&Query::of::<App>()).items.iter().map(|app| (app.uid().into(), Vec::new())));
        for container in store.list(&Query::of::<Container>()).items {
            let running =
                container.status_of::<Container>().filter(|it| it.state.as_deref() == Some("running"));
            if let Some(of_app) = container.owners().next().and_then(|uid| containers.get_mut(uid)) {
                of_app.extend(running.and_then(|it| it.container_id.clone()));
            }
        }
        containers
    }

    fn record_load(&self, node: &str, (before, load): (&Load, &Load), seconds: f32) {
        let Some(now) = self.find_time() else { return };
        let subject = self.history.on_node(node).subject(MACHINE);
        self.history.record(&subject, sum([(Some(&before.machine), &load.machine)], seconds), now);
        for (app, ids) in self.list_running(node) {
            let pairs =
                ids.iter().filter_map(|id| Some((before.containers.get(id), load.containers.get(id)?)));
            let idle = [(Some(&IDLE), &IDLE)].into_iter().filter(|_| ids.is_empty());
            self.history.record(&app, sum(pairs.chain(idle), seconds), now);
        }
    }

    async fn sample_disks(&self) {
        let disks =
            self.store.clock().timeout(READ_TIMEOUT, used_disks::list(&self.store, &self.backends)).await;
        let Some(now) = self.find_time() else { return };
        let mut nodes = Vec::from_iter(self.joined.list().into_keys());
        if let Some(Ok(disks)) = disks {
            self.history.set_disks(disks);
            nodes.push(MAIN.to_owned());
        }
        for view in nodes.iter().map(|node| self.history.on_node(node)) {
            for (mount_point, capacity) in view.levels().disks {
                view.record(
                    &view.subject(&mount_point),
                    [(Metric::UsedBytes, capacity.used_bytes() as f32)],
                    now,
                );
            }
        }
    }

    fn find_time(&self) -> Option<Timestamp> {
        Some(self.store.clock().now()).filter(|now| now.as_second() >= EARLIEST_SECOND)
    }

    /// The last space of a disk is kept for the store.
    async fn save(&self) {
        let Some(now) = self.find_time().filter(|_| self.store.low_disk_space().is_none()) else { return };
        let (history, store) = (self.history.clone(), self.store.clone());
        let is_in_use = |subject: &str| {
            subject == MACHINE || subject.contains(['/', ':']) || store.by_uid(subject).is_some()
        };
        history.lock().subjects.retain(|subject, _| is_in_use(subject));
        if let Ok(Err(error)) = tokio::task::spawn_blocking(move || history.save(store.data_dir(), now)).await
        {
            tracing::warn!(error = format!("{error:#}"), "cannot save the history of usage");
        }
    }
}

/// The counters of an app that does not run.
const IDLE: Counters = Counters {
    processor_nanos: Some(0),
    memory_bytes: Some(0),
    read_bytes: Some(0),
    written_bytes: Some(0),
    received_bytes: Some(0),
    sent_bytes: Some(0),
};

/// Each pair has the counters of one container, before and now. One that is new or was restarted has no rates yet.
pub(super) fn sum<'a>(
    pairs: impl IntoIterator<Item = (Option<&'a Counters>, &'a Counters)>,
    seconds: f32,
) -> BTreeMap<Metric, f32> {
    let mut totals = BTreeMap::new();
    for (before, now) in pairs {
        let rate = |counter: fn(&Counters) -> Option<u64>| {
            Some(counter(now)?.checked_sub(counter(before?)?)? as f32 / seconds)
                .filter(|rate| rate.is_finite())
        };
        let values = [
            (Metric::Processors, rate(|it| it.processor_nanos).map(|nanos| nanos / 1e9)),
            (Metric::MemoryBytes, now.memory_bytes.map(|bytes| bytes as f32)),
            (Metric::ReadBytesPerSecond, rate(|it| it.read_bytes)),
            (Metric::WrittenBytesPerSecond, rate(|it| it.written_bytes)),
            (Metric::ReceivedBytesPerSecond, rate(|it| it.received_bytes)),
            (Metric::SentBytesPerSecond, rate(|it| it.sent_bytes)),
        ];
        for (metric, value) in values.into_iter().filter_map(|(metric, value)| Some((metric, value?))) {
            *totals.entry(metric).or_default() += value;
        }
    }
    totals
}
