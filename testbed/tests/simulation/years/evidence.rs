//! What has really happened, according to the fake machine and the server's files.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use hearth_backends::Backends;
use hearth_contracts::disks::disk;
use hearth_engine::Clock;
use hearth_kinds::machine::updates::UpdateReport;
use hearth_server::diagnose::doctor::read_certificate_expiry;
use hearth_simulation::Simulation;
use hearth_simulation::invariants::all_containers;
use serde_json::Value;

pub(super) const MIRROR: &str = "safe";
const APP_CONTAINER: &str = "hearth_household_notes-web";
/// The server renews its certificate 60 days before it expires.
const MIN_VALIDITY: Duration = Duration::from_hours(59 * 24);

#[derive(Default)]
pub(super) struct Evidence {
    /// When each job last succeeded or had nothing to do, on the monotonic clock.
    pub(super) current_at: BTreeMap<String, Duration>,
    /// The results of the jobs whose success shows as a change.
    results: BTreeMap<&'static str, String>,
    /// The image that the app ran when its latest version was published.
    pub(super) outdated_image: Option<String>,
}

impl Evidence {
    pub(super) fn collect(&mut self, simulation: &Simulation) {
        let (machine, now) = (&simulation.machine, simulation.clock.elapsed());
        let backends = Backends::of(machine.clone());
        self.current_at.extend(machine.last_transfers());

        let mirror = simulation.block_on(backends.disks.inspect(&disk(MIRROR))).unwrap().mirror;
        let scrub = mirror.and_then(|mirror| mirror.scrubbed_at).map(|time| time.0.to_string());
        let wildcard = simulation.block_on(backends.proxy.read()).ok().and_then(|it| it.listeners.wildcard);
        for (job, result) in [("scrub", scrub), ("domain certificate", wildcard.map(|it| it.pem))] {
            if let Some(result) = result
                && self.results.insert(job, result.clone()) != Some(result)
            {
                self.current_at.insert(job.to_owned(), now);
            }
        }

        let report: UpdateReport = simulation.block_on(backends.releases.inspect()).unwrap();
        let (mut is_patched, mut is_latest) = (false, false);
        machine.change_releases(|releases| {
            is_patched = releases.vulnerable_packages.is_empty();
            is_latest = releases.published.as_ref().is_none_or(|release| release.version == report.version);
        });
        let expiry = read_certificate_expiry(&simulation.config.data_dir);
        let image = find_app_image(simulation);
        let states = [
            ("api certificate", expiry.is_some_and(|time| time > simulation.true_time() + MIN_VALIDITY)),
            ("app update", image.is_some() && image != self.outdated_image),
            ("security updates", is_patched),
            ("hearth update", is_latest),
            ("restart", !report.needs_restart),
        ];
        let current = states.into_iter().filter(|(_, is_current)| *is_current);
        self.current_at.extend(current.map(|(job, _)| (job.to_owned(), now)));
    }
}

/// `None` if the app is not running.
pub(super) fn find_app_image(simulation: &Simulation) -> Option<String> {
    let mut containers = all_containers(&simulation.machine).into_iter();
    containers.find(|it| it.name == APP_CONTAINER && it.state.running).map(|it| it.image_id)
}

/// Everything that could grow, by the names of the bounds.
pub(super) fn measure(simulation: &Simulation) -> BTreeMap<String, u64> {
    let (data_dir, store) = (&simulation.config.data_dir, simulation.store());
    let tasks = simulation.block_on(async { tokio::runtime::Handle::current().metrics().num_alive_tasks() });
    let objects = store.all();
    let object_bytes: usize = objects.iter().map(|object| object.to_value().to_string().len()).sum();
    let database = ["store.db", "store.db-wal", "store.db-shm"].map(|name| count_bytes(&data_dir.join(name)));
    let copies = count_bytes(&data_dir.join("copies"));
    let state = simulation.machine.as_value();
    let count = |value: &Value| value.as_object().unwrap().len() as u64;
    let sizes = [
        ("memory_kib", read_memory_kib()),
        ("tasks", tasks as u64),
        ("objects", objects.len() as u64),
        ("objects_kib", object_bytes as u64 / 1024),
        ("database_kib", database[0] / 1024),
        ("database_log_kib", database[1] / 1024),
        ("database_copies", store.copies().unwrap().len() as u64),
        ("other_files_kib", (count_bytes(data_dir) - copies - database.iter().sum::<u64>()) / 1024),
        ("containers", count(&state["containers"])),
        ("networks", count(&state["networks"])),
        ("images", count(&state["images"])),
        ("app_directories", count(&state["disk"]["instances"])),
        ("certificate_orders", simulation.machine.change_internet(|it| it.count_orders()) as u64),
    ];
    let repositories = state["backups"]["repositories"].as_object().unwrap().iter();
    let snapshots = repositories.map(|(location, it)| {
        (format!("snapshots {location}"), it["items"].as_array().unwrap().len() as u64)
    });
    sizes.into_iter().map(|(name, size)| (name.to_owned(), size)).chain(snapshots).collect()
}

fn count_bytes(path: &Path) -> u64 {
    match std::fs::read_dir(path) {
        Ok(entries) => entries.map(|entry| count_bytes(&entry.unwrap().path())).sum(),
        Err(_) => std::fs::metadata(path).map_or(0, |file| file.len()),
    }
}

/// The memory of this process without its code. It includes the fake machine and its backup targets.
fn read_memory_kib() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("RssAnon:")).unwrap();
    line.trim().trim_end_matches(" kB").parse().unwrap()
}
