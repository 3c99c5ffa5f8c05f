//! The metrics that an admin sets alerts on: apps, backups, disks, certificates, updates and Git sources.
//!
//! A scrape never wakes a disk. It uses the configuration database, the last usage sample, and the mount table and
//! device list that the health checks also read.
//!
//! Prometheus should not need an admin's token. So these metrics only name what a viewer of all namespaces can already
//! see, and leave out the names of backup targets, the domain and the URLs of repositories.

use std::collections::BTreeMap;
use std::time::Duration;

use hearth_api::jobs::{JobState, ScheduledJob};
use hearth_api::safety::{ItemBackup, ItemSafety, Rating, Safety};
use hearth_api::usage::{Metric, Period};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::{App, BackupTarget, Container, Domain, GitSource};
use hearth_meta::labels::{APP, SERVICE};
use hearth_meta::node::MAIN;
use hearth_meta::{Reason, Summary, Timestamp};

use super::metric;
use crate::certificates::read_certificate_expiry;
use crate::http::diagnose::jobs;
use crate::http::machine_backends;
use crate::http::state::ServerAccess;
use crate::safety::Situation;

/// With the wait for the agent's counters, this stays below Prometheus's default timeout of 10 seconds.
const READ_TIMEOUT: Duration = Duration::from_secs(4);
const STOPPED: &str = "Stopped";
const UNKNOWN: &str = "Unknown";

const APP_USAGE: [(Metric, &str, &str); 6] = [
    (Metric::Processors, "hearth_app_cpu_usage_cores", "CPU cores that the app used in the last minute"),
    (Metric::MemoryBytes, "hearth_app_memory_bytes", "Memory that the app uses, without caches"),
    (Metric::ReadBytesPerSecond, "hearth_app_disk_read_bytes_per_second", "Disk reads in the last minute"),
    (
        Metric::WrittenBytesPerSecond,
        "hearth_app_disk_write_bytes_per_second",
        "Disk writes in the last minute",
    ),
    (
        Metric::ReceivedBytesPerSecond,
        "hearth_app_network_receive_bytes_per_second",
        "Incoming network traffic in the last minute",
    ),
    (
        Metric::SentBytesPerSecond,
        "hearth_app_network_transmit_bytes_per_second",
        "Outgoing network traffic in the last minute",
    ),
];

pub(super) async fn add_metrics(text: &mut String, access: &ServerAccess) {
    add_apps(text, access);
    add_services(text, access);
    add_disks(text, access);
    add_certificates(text, access);
    add_git_sources(text, access);
    let Some(machine) = &access.state().machine else { return };
    let clock = access.store().clock();
    let (scheduled, situation, updates) = tokio::join!(
        jobs::list_all(access),
        clock.timeout(READ_TIMEOUT, Situation::read(access.store(), machine)),
        clock.timeout(READ_TIMEOUT, machine.backends.releases.inspect())
    );
    add_jobs(text, &scheduled);
    let (situation, updates) = (situation.and_then(Result::ok), updates.and_then(Result::ok));
    let collectors = [("backups", situation.is_some()), ("updates", updates.is_some())];
    let collectors = collectors.map(|(name, is_read)| (labels(&[("collector", name)]), u8::from(is_read)));
    gauge(text, "hearth_collector_success", "Whether this group of metrics could be read", collectors);
    if let Some(situation) = situation {
        add_backups(text, access.store(), &situation.assess());
    }
    if let Some(report) = updates {
        let available = [(String::new(), u8::from(report.untried_release().is_some()))];
        gauge(text, "hearth_update_available", "Whether a new version of Hearth is available", available);
        let pending =
            report.security.as_ref().and_then(|it| Some((String::new(), it.packages.as_ref()?.len())));
        gauge(text, "hearth_security_updates_pending", "Debian packages with a security update", pending);
    }
}

fn add_apps(text: &mut String, access: &ServerAccess) {
    let apps = access.store().list(&Query::of::<App>()).items;
    let of_app = |app: &Object, more: &[(&str, &str)]| {
        let namespace = app.metadata.namespace.as_deref().unwrap_or_default();
        labels(&[&[("namespace", namespace), ("app", app.name())][..], more].concat())
    };
    let (mut infos, mut states, mut available, mut held) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
    let mut usage = BTreeMap::<Metric, Vec<(String, f32)>>::new();
    for app in &apps {
        let app: &Object = app;
        let status = app.status_of::<App>();
        let version = status.and_then(|it| it.version.as_deref()).unwrap_or_default();
        infos.push((of_app(app, &[("node", app.node()), ("version", version)]), 1));
        let current =
            if machine_backends::is_unreachable(access, app.node()) { UNKNOWN } else { state_of(app) };
        for state in Summary::ALL.map(Summary::as_str).into_iter().chain([STOPPED, UNKNOWN]) {
            states.push((of_app(app, &[("state", state)]), u8::from(state == current)));
        }
        available.push((of_app(app, &[]), u8::from(status.is_some_and(|it| it.available.is_some()))));
        let update = status.and_then(|it| it.update.as_ref());
        held.push((of_app(app, &[]), u8::from(update.is_some_and(|it| it.held))));
        let history = access.state().usage.of(app.uid(), Period::Hour, access.store().clock().now());
        for (quantity, values) in history.series {
            // The current minute may not have been sampled yet.
            let newest = values.iter().rev().take(2).find_map(|value| *value);
            usage.entry(quantity).or_default().extend(newest.map(|value| (of_app(app, &[]), value)));
        }
    }
    gauge(text, "hearth_app_info", "Version and machine of the app", infos);
    gauge(text, "hearth_app_state", "Whether the app is in this state", states);
    let is_available = |app: &Object| app.status_of::<App>().is_some_and(|status| status.is_available());
    let open = Vec::from_iter(apps.iter().map(|app| (of_app(app, &[]), u8::from(is_available(app)))));
    gauge(text, "hearth_app_available", "Whether a visitor can open the app", open);
    gauge(text, "hearth_app_update_available", "Whether the app has an update", available);
    gauge(text, "hearth_app_update_held", "Whether a failed or skipped update is on hold", held);
    for (quantity, name, help) in APP_USAGE {
        gauge(text, name, help, usage.remove(&quantity).unwrap_or_default());
    }
}

fn add_services(text: &mut String, access: &ServerAccess) {
    let (mut restarts, mut kills) = (Vec::new(), Vec::new());
    for container in access.store().list(&Query::of::<Container>()).items {
        let label = |name: &str| container.metadata.labels.as_ref()?.get(name).map(String::as_str);
        let (Some(app), Some(service), Some(status)) =
            (label(APP), label(SERVICE), container.status_of::<Container>())
        else {
            continue;
        };
        let namespace = container.metadata.namespace.as_deref().unwrap_or_default();
        let labels = labels(&[("namespace", namespace), ("app", app), ("service", service)]);
        restarts.push((labels.clone(), status.restarts.unwrap_or(0)));
        kills.push((labels, status.out_of_memory_kills.unwrap_or(0)));
    }
    let help = "Restarts by Docker after the service has exited";
    metric(text, "hearth_service_restarts_total", "counter", help, &restarts);
    let help = "Exits of the service because it used too much memory";
    metric(text, "hearth_service_oom_kills_total", "counter", help, &kills);
}

fn state_of(object: &Object) -> &'static str {
    let status = object.common();
    match status.summary {
        _ if status.observed_generation < object.metadata.generation => UNKNOWN,
        Some(Summary::Ready) if status.reason == Some(Reason::Stopped) => STOPPED,
        summary => summary.map_or(UNKNOWN, Summary::as_str),
    }
}

fn add_disks(text: &mut String, access: &ServerAccess) {
    let (mut free, mut sizes) = (Vec::new(), Vec::new());
    for node in
        [MAIN.to_owned()].into_iter().chain(machine_backends::joined_machines(access).list().into_keys())
    {
        let usage =
            access.state().usage.on_node(&node).of_machine(Period::Hour, access.store().clock().now());
        for disk in usage.disks {
            let labels = labels(&[("node", node.as_str()), ("mountpoint", disk.mount_point.as_str())]);
            free.push((labels.clone(), disk.capacity.free_bytes));
            sizes.push((labels, disk.capacity.total_bytes));
        }
    }
    gauge(text, "hearth_disk_free_bytes", "Free space on a disk with the system, apps or folders", free);
    gauge(text, "hearth_disk_size_bytes", "Size of a disk with the system, apps or folders", sizes);
}

fn add_certificates(text: &mut String, access: &ServerAccess) {
    let domains = access.store().list(&Query::of::<Domain>()).items;
    let of_domains =
        domains.iter().filter_map(|it| Some(it.status_of::<Domain>()?.certificate.as_ref()?.not_after.0));
    let expiries =
        [("api", read_certificate_expiry(access.store().data_dir())), ("domain", of_domains.min())];
    let samples = expiries
        .into_iter()
        .filter_map(|(name, time)| Some((labels(&[("certificate", name)]), time?.as_second())));
    gauge(
        text,
        "hearth_certificate_expiration_timestamp_seconds",
        "Time at which the certificate expires",
        samples,
    );
}

/// Backup targets and domains are not named, so their jobs of one type share a series, which has the worst value.
fn add_jobs(text: &mut String, jobs: &[ScheduledJob]) {
    let mut groups = BTreeMap::<String, Vec<&ScheduledJob>>::new();
    for job in jobs.iter().filter(|job| !matches!(job.state, JobState::Paused | JobState::Unknown)) {
        let (kind, subject) = (format!("{:?}", job.kind), job.subject.as_ref());
        let named = subject.filter(|it| ["App", "Disk", "Machine"].contains(&it.kind.as_str()));
        let pairs = [
            ("type", kind.as_str()),
            ("kind", subject.map_or("", |it| it.kind.as_str())),
            ("namespace", named.and_then(|it| it.namespace.as_deref()).unwrap_or_default()),
            ("name", named.map_or("", |it| it.name.as_str())),
        ];
        let schedule = job.schedule.as_deref().map(|name| ("schedule", name));
        groups.entry(labels(&Vec::from_iter(pairs.into_iter().chain(schedule)))).or_default().push(job);
    }
    let (mut successes, mut runs, mut overdue, mut failing) =
        (Vec::new(), Vec::new(), Vec::new(), Vec::new());
    for (labels, group) in groups {
        let success = group.iter().filter_map(|job| Some(job.last_success_at.as_ref()?.0.as_second())).min();
        let run = group.iter().filter_map(|job| Some(job.next_run_at.as_ref()?.0.as_second())).min();
        let has_state = |state: JobState| u8::from(group.iter().any(|job| job.state == state));
        successes.extend(success.map(|time| (labels.clone(), time)));
        runs.extend(run.map(|time| (labels.clone(), time)));
        overdue.push((labels.clone(), has_state(JobState::Overdue)));
        failing.push((labels, has_state(JobState::Failing)));
    }
    gauge(
        text,
        "hearth_job_last_success_timestamp_seconds",
        "Time at which the job last succeeded",
        successes,
    );
    gauge(text, "hearth_job_next_run_timestamp_seconds", "Time at which the job runs next", runs);
    gauge(text, "hearth_job_overdue", "Whether the job has missed its schedule and not caught up", overdue);
    gauge(text, "hearth_job_failing", "Whether the job's last attempts failed", failing);
}

fn add_git_sources(text: &mut String, access: &ServerAccess) {
    let (mut synced, mut suspended, mut applied) = (Vec::new(), Vec::new(), Vec::new());
    for source in access.store().list(&Query::of::<GitSource>()).items {
        let labels = labels(&[("source", source.name())]);
        let is_suspended = source.spec_of::<GitSource>().is_some_and(|spec| spec.suspend);
        let is_synced = !is_suspended && state_of(&source) == Summary::Ready.as_str();
        synced.push((labels.clone(), u8::from(is_synced)));
        suspended.push((labels.clone(), u8::from(is_suspended)));
        let time = source.status_of::<GitSource>().and_then(|status| status.applied_at.as_ref());
        applied.extend(time.map(|time| (labels, time.0.as_second())));
    }
    gauge(text, "hearth_git_source_synced", "Whether the newest commit is applied", synced);
    gauge(text, "hearth_git_source_suspended", "Whether syncing is suspended", suspended);
    gauge(
        text,
        "hearth_git_source_applied_timestamp_seconds",
        "Time at which a commit was last applied",
        applied,
    );
}

fn add_backups(text: &mut String, store: &Store, safety: &Safety) {
    let ratings = safety.items.iter().map(|item| {
        let rating = format!("{:?}", item.rating);
        (labels(&[("item", item.item.as_str()), ("rating", rating.as_str())]), 1)
    });
    gauge(
        text,
        "hearth_backup_rating",
        "How well backups protect the app, the folder or the configuration",
        ratings,
    );
    let newest = |item: &ItemSafety| {
        let times = item.backups.iter().filter_map(|it| it.time.as_deref()?.parse::<Timestamp>().ok());
        Some((labels(&[("item", item.item.as_str())]), times.max()?.as_second()))
    };
    let times = safety.items.iter().filter(|item| item.rating != Rating::Excluded).filter_map(newest);
    gauge(text, "hearth_backup_last_success_timestamp_seconds", "Time of the newest usable backup", times);
    let overdue = safety
        .items
        .iter()
        .map(|item| (labels(&[("item", item.item.as_str())]), u8::from(is_overdue(store, item))));
    gauge(text, "hearth_backup_overdue", "Whether a scheduled backup is more than a day late", overdue);
}

/// The rating alone is not enough, because a worse one such as `SameHardware` takes the place of `Overdue`.
fn is_overdue(store: &Store, item: &ItemSafety) -> bool {
    let is_late = |backup: &ItemBackup| {
        let name = backup.backup.as_ref()?;
        let target = store.get(&Key::of::<BackupTarget>("", backup.target.as_str()))?;
        let mut latest = target.status_of::<BackupTarget>()?.latest.iter();
        let latest = latest.find(|it| it.item == item.item && it.backup == *name)?;
        Some(latest.overdue_at.0 <= store.clock().now())
    };
    let counted = item.backups.iter().filter(|backup| backup.rating != Rating::Excluded);
    item.rating == Rating::Overdue || counted.filter_map(is_late).min() == Some(true)
}

fn gauge<T: std::fmt::Display>(
    text: &mut String,
    name: &str,
    help: &str,
    samples: impl IntoIterator<Item = (String, T)>,
) {
    metric(text, name, "gauge", help, &Vec::from_iter(samples));
}

/// Versions and mount points can contain any character.
fn labels(pairs: &[(&str, &str)]) -> String {
    let escape = |value: &str| value.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n");
    Vec::from_iter(pairs.iter().map(|(name, value)| format!("{name}=\"{}\"", escape(value)))).join(",")
}

#[cfg(test)]
mod tests {
    #[test]
    fn escapes_label_values() {
        assert_eq!(super::labels(&[("a", "x\"} 1\ny\\"), ("b", "")]), r#"a="x\"} 1\ny\\",b="""#);
    }
}
