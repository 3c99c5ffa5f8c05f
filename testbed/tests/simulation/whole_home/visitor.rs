//! Writes to an app whenever its page is open, and knows which writes the app has acknowledged.
//!
//! `rows` is State, and has the number of the last write. Only a restore may put an earlier number back. `photos` are Files,
//! of which none may ever be lost.

use std::collections::BTreeSet;

use hearth_backends::volumes::DataDir;
use hearth_engine::Query;
use hearth_kinds::Restore;
use hearth_kinds::backup::ItemPhase;
use hearth_simulation::invariants::all_containers;
use hearth_simulation::settle::key;

use super::SOURCE;
use crate::simulation::Simulation;

const PHOTO_EVERY: u64 = 100;

#[derive(Clone)]
pub(super) struct Visitor {
    app: (&'static str, &'static str),
    instance: String,
    writes: u64,
    /// The number in `rows`, which is 0 before the first write.
    acknowledged: u64,
    /// The numbers at which the app was closed, and which a backup may therefore have.
    pauses: BTreeSet<u64>,
    photos: BTreeSet<String>,
    was_restored: bool,
    /// Whether a Restore was replacing the data since the last write.
    may_be_restored: bool,
}

impl Visitor {
    pub(super) fn new(simulation: &Simulation, app: (&'static str, &'static str)) -> Self {
        Self {
            app,
            instance: simulation
                .store()
                .get(&key("App", &format!("{}/{}", app.0, app.1)))
                .unwrap()
                .uid()
                .into(),
            writes: 0,
            acknowledged: 0,
            pauses: BTreeSet::new(),
            photos: BTreeSet::new(),
            was_restored: false,
            may_be_restored: false,
        }
    }

    pub(super) fn writes(&self) -> u64 {
        self.writes
    }

    pub(super) fn was_restored(&self) -> bool {
        self.was_restored
    }

    fn directory(&self, path: &str) -> DataDir {
        DataDir { instance: self.instance.clone(), path: path.into() }
    }

    /// The machines on which its service runs.
    fn list_running(&self, simulation: &Simulation) -> Vec<String> {
        let name = format!("hearth_{}_{}-web", self.app.0, self.app.1);
        let mut nodes = simulation.machine_names();
        nodes.retain(|node| {
            all_containers(&simulation.machine_of(node)).iter().any(|it| it.name == name && it.state.running)
        });
        nodes
    }

    /// The app, its original, a restore and an export never have the data at the same time.
    pub(super) fn check_single_writer(
        &mut self,
        simulation: &Simulation,
        is_exported: bool,
    ) -> Result<(), String> {
        let mut users = self.list_running(simulation);
        if simulation.machine.change_originals(|originals| originals.containers[SOURCE][0].state().running) {
            // It has data of its own, so only the app must not run beside it.
            users.extend((!users.is_empty()).then(|| "the original".to_owned()));
        }
        users.extend(is_exported.then(|| "an export".to_owned()));
        for restore in simulation.store().list(&Query::of::<Restore>()).items {
            let mut items = restore.status_of::<Restore>().into_iter().flat_map(|status| &status.run.items);
            if items.any(|item| item.phase == ItemPhase::Replacing) {
                (self.may_be_restored, self.was_restored) = (true, true);
                let answer = format!("restore/{}", restore.name());
                let app = simulation.store().by_uid(&self.instance).unwrap();
                users.extend((app.status()["stoppedFor"] == answer.as_str()).then_some(answer));
            }
        }
        if users.len() > 1 { Err(format!("{users:?} have the data at once")) } else { Ok(()) }
    }

    pub(super) fn visit(&mut self, simulation: &Simulation) -> Result<(), String> {
        let is_open = simulation.machine.http_get(&format!("{}.local", self.app.1)).status == 200;
        let Some(node) = is_open.then(|| self.list_running(simulation).pop()).flatten() else {
            self.pauses.insert(self.acknowledged);
            return Ok(());
        };
        let (machine, rows, photos) =
            (simulation.machine_of(&node), self.directory("rows"), self.directory("photos"));
        let found = machine.read_data(&rows).get("last").map_or(0, |number| number.parse().unwrap());
        if found != self.acknowledged && !(self.may_be_restored && self.pauses.contains(&found)) {
            return Err(format!("{:?} has write {found} on {node}, not {}", self.app, self.acknowledged));
        }
        let is_reopened = self.pauses.contains(&self.acknowledged);
        if is_reopened || self.writes.is_multiple_of(PHOTO_EVERY) {
            let present = machine.read_data(&photos);
            if let Some(lost) = self.photos.iter().find(|name| !present.contains_key(*name)) {
                return Err(format!("{:?} has lost the photo {lost} on {node}", self.app));
            }
            machine.write_data(&photos, &self.writes.to_string(), "photo");
            self.photos.insert(self.writes.to_string());
        }
        self.writes += 1;
        (self.acknowledged, self.may_be_restored) = (self.writes, false);
        machine.write_data(&rows, "last", &self.writes.to_string());
        Ok(())
    }
}
