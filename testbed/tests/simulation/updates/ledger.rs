//! An app whose data shows which versions ran on it, and a visitor who writes to it whenever its page is open.
//!
//! Each start of a container appends its version to the file `starts` of its data directories. The visitor counts
//! entries in one file per version. The photos are never rolled back, so they hold the counts that were acknowledged.

use std::collections::BTreeMap;

use hearth_backends::containers::Health;
use hearth_backends::volumes::DataDir;
use hearth_fake::manual_changes::Behaviour;
use hearth_fake::{Machine, Op};
use hearth_meta::labels;
use hearth_simulation::invariants::all_containers;
use hearth_simulation::settle::key;
use hearth_simulation::{Observation, Operation, Simulation};
use serde_json::{Value, json};

use super::PAUSE;
use crate::manifests::{app, with};

pub(crate) const OLD: char = '1';
pub(crate) const NEW: char = '2';
/// Changes the data and never becomes healthy.
pub(crate) const BROKEN: char = '3';
pub(crate) const FIXED: char = '4';

pub(crate) const SERVICES: [&str; 3] = ["web", "db", "migrate"];
pub(crate) const STATE: [&str; 3] = ["config", "rows", "migrations"];
pub(crate) const PHOTOS: &str = "photos";
const STARTS: &str = "starts";

pub(crate) fn image(service: &str, version: char) -> String {
    format!("registry.home/{service}:{version}")
}

pub(crate) fn services(version: char) -> Value {
    let check = json!({ "test": ["CMD", "check"], "interval": "2s", "timeout": "5s", "retries": 3 });
    json!({
        "web": {
            "image": image("web", version), "expose": ["8080"], "healthcheck": check,
            "volumes": ["./config:/config", "./photos:/photos"],
            "depends_on": { "migrate": { "condition": "service_completed_successfully" } },
        },
        "db": { "image": image("db", version), "volumes": ["./rows:/data"], "healthcheck": check },
        "migrate": {
            "image": image("migrate", version), "restart": "no", "volumes": ["./migrations:/data"],
            "depends_on": { "db": { "condition": "service_healthy" } },
        },
    })
}

pub(crate) fn manifest_of(services: &Value) -> Value {
    let data = json!([{ "path": "./photos", "class": "Files" }]);
    let permissions = json!({ "ports": [{ "name": "ssh", "hostPort": 2222, "containerPort": 22 }] });
    with(
        app("ledger", services),
        &json!({ "data": data, "permissions": permissions, "healthDeadlineSeconds": 60 }),
    )
}

pub(crate) fn manifest(version: char) -> Value {
    manifest_of(&services(version))
}

pub(crate) fn stored(simulation: &Simulation) -> Value {
    simulation.store().get(&key("App", "ledger")).unwrap().to_value()
}

pub(crate) fn last_update(simulation: &Simulation) -> Value {
    stored(simulation)["status"]["update"].take()
}

/// Whether a rollback was requested, and the status does not show it yet.
pub(crate) fn is_rollback_unseen(simulation: &Simulation) -> bool {
    stored(simulation)["metadata"]["annotations"][labels::ROLLBACK].is_string()
        && last_update(simulation)["trigger"] != "Rollback"
}

/// The stored app with one more request.
pub(crate) fn request(simulation: &Simulation, annotation: &str, value: &str) -> Value {
    let (stored, mut app) = (stored(simulation), manifest(OLD));
    app["spec"] = stored["spec"].clone();
    app["metadata"]["annotations"] = stored["metadata"]["annotations"].clone();
    app["metadata"]["annotations"][annotation] = value.into();
    app
}

/// A request to undo the last update or rollback.
pub(crate) fn undo(simulation: &Simulation) -> Value {
    request(simulation, labels::ROLLBACK, last_update(simulation)["fromRevision"].as_str().unwrap())
}

/// The data of the installed app.
#[derive(Clone)]
pub(crate) struct Ledger {
    instance: String,
    pub(crate) first_revision: String,
}

impl Ledger {
    pub(crate) fn install(simulation: &mut Simulation) -> Self {
        for version in [OLD, NEW, BROKEN, FIXED] {
            for service in SERVICES {
                simulation.machine.write_on_start(&image(service, version), STARTS, &version.to_string());
            }
        }
        simulation.machine.set_behaviour(&image("web", BROKEN), Behaviour::Unhealthy);
        simulation.apply(&manifest(OLD)).unwrap();
        simulation.settle_for(PAUSE).unwrap();
        let app = stored(simulation);
        let [instance, first_revision] = [&app["metadata"]["uid"], &app["status"]["revision"]]
            .map(|text| text.as_str().unwrap().to_owned());
        let ledger = Self { instance, first_revision };
        ledger.watch(simulation);
        ledger
    }

    /// Visits the app and checks its data after every change of the machine.
    pub(crate) fn watch(&self, simulation: &mut Simulation) {
        let ledger = self.clone();
        simulation.checker = Some(Box::new(move |observation| {
            let (Operation::Call(op, _) | Operation::Reply(op, _)) = observation.operation else {
                return Ok(());
            };
            if op.write_name().is_none() {
                return Ok(());
            }
            check_stopped_while_copied(observation)?;
            if is_port_open(observation.machine, |health| health == Some(Health::Unhealthy)) {
                return Err("an unhealthy version has the granted port".to_owned());
            }
            ledger.visit(observation.machine).map(drop)
        }));
    }

    pub(crate) fn directory(&self, path: &str) -> DataDir {
        DataDir { instance: self.instance.clone(), path: path.to_owned() }
    }

    pub(crate) fn read(&self, machine: &Machine, path: &str) -> BTreeMap<String, String> {
        machine.read_data(&self.directory(path))
    }

    pub(crate) fn starts(&self, machine: &Machine, path: &str) -> String {
        self.read(machine, path).remove(STARTS).unwrap_or_default()
    }

    /// Writes an entry if the page is open, and returns the version that took it.
    pub(crate) fn visit(&self, machine: &Machine) -> Result<Option<char>, String> {
        if let Some(path) = STATE.iter().find(|path| !self.starts(machine, path).chars().is_sorted()) {
            return Err(format!("old code ran on newer data: {path} saw {}", self.starts(machine, path)));
        }
        if machine.http_get("ledger.local").container.is_none() {
            return Ok(None);
        }
        let version = self.starts(machine, PHOTOS).pop().unwrap();
        self.check_data(machine, version)?;
        let file = version.to_string();
        let count = self.read(machine, PHOTOS).get(&file).map_or(0, |count| count.parse::<u64>().unwrap());
        for path in STATE.into_iter().chain([PHOTOS]) {
            machine.write_data(&self.directory(path), &file, &(count + 1).to_string());
        }
        Ok(Some(version))
    }

    /// All State belongs to this version, and has every entry that it acknowledged.
    pub(crate) fn check_data(&self, machine: &Machine, version: char) -> Result<(), String> {
        let mut acknowledged = self.read(machine, PHOTOS);
        // A version that opens for the first time must have the entries of the old one.
        let file = if acknowledged.contains_key(&version.to_string()) { version } else { OLD }.to_string();
        let count = acknowledged.remove(&file);
        for path in STATE {
            let (files, starts) = (self.read(machine, path), self.starts(machine, path));
            if !starts.ends_with(version) || starts.contains(BROKEN) {
                return Err(format!("version {version} has the data of another one: {path} saw {starts}"));
            }
            if files.get(&file) != count.as_ref() {
                return Err(format!(
                    "entries were lost: {path} has {files:?}, not {count:?} of version {file}"
                ));
            }
        }
        Ok(())
    }
}

/// Whether a running container of such health publishes the granted port.
pub(crate) fn is_port_open(machine: &Machine, has_health: impl Fn(Option<Health>) -> bool) -> bool {
    let mut running = all_containers(machine).into_iter().filter(|container| container.state.running);
    running.any(|it| it.name.contains("ledger") && !it.ports.is_empty() && has_health(it.state.health))
}

fn check_stopped_while_copied(observation: &Observation<'_>) -> Result<(), String> {
    let Operation::Call(op @ (Op::CreateSnapshot | Op::RestoreSnapshot), _) = observation.operation else {
        return Ok(());
    };
    let mut containers = all_containers(observation.machine).into_iter();
    let running = containers.find(|container| container.name.contains("ledger") && container.state.running);
    running.map_or(Ok(()), |container| Err(format!("{} runs during {op:?}", container.name)))
}
