//! What must hold every evening and after each episode, and the little that the owner does.

use std::time::Duration;

use hearth_backends::Backends;
use hearth_contracts::disks::photos;
use hearth_engine::{Clock, WriteOptions};
use hearth_meta::Time;
use hearth_meta::labels::ACCEPTED;
use hearth_server::diagnose::doctor::confirm_clock;
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use super::evidence::measure;
use super::home::Home;
use super::scenario::{Action, Episode};
use crate::manifests::object;
use crate::seeds::is_long;

const NOTE: &str = "note";
/// The target from which the note is restored, and the evidence of the note's backups there.
const NOTE_TARGET: &str = "nas";
const NOTE_BACKUP: &str = "upload rest:https://nas.home/hearth folder/photos";

impl Home<'_> {
    /// Each job is up to date, has been late only for a few days, or has an issue that the owner was notified of.
    pub(super) fn inspect_jobs(&mut self) {
        self.evidence.collect(&self.simulation);
        let (scenario, now) = (self.scenario, self.simulation.clock.elapsed());
        for job in &scenario.jobs {
            let age =
                now.saturating_sub(self.evidence.current_at.get(&job.evidence).copied().unwrap_or_default());
            if age <= Duration::from_hours(job.period_hours) {
                self.late_days.remove(&job.evidence);
                continue;
            }
            let days = self.late_days.entry(job.evidence.clone()).or_default();
            *days += 1;
            if *days > job.patience_days && !self.inbox.has_open(&job.issues) {
                let (days, open) = (*days, Vec::from_iter(self.inbox.open.values().cloned()));
                self.report(&format!(
                    "{} has been late for {days} days without a notification; open issues: {open:?}",
                    job.evidence
                ));
            }
        }
    }

    pub(super) fn inspect_episode(&mut self, episode: &Episode) {
        for pattern in &episode.must_report {
            if !self.inbox.of_episode.iter().any(|issue| pattern.0.is_match(issue)) {
                self.report(&format!("no notification during {} matches {}", episode.name, pattern.0));
            }
        }
        if episode.is_recovery {
            self.check_recovered();
        }
        self.check_bounds();
    }

    /// Every job has caught up, and every issue was reported as resolved.
    fn check_recovered(&mut self) {
        let late = self.late_days.keys().map(|job| format!("{job} has not caught up"));
        let open = self.inbox.open.values().filter(|issue| !self.scenario.lasting_issues.0.is_match(issue));
        let problems = Vec::from_iter(late.chain(open.map(|issue| format!("{issue} is not resolved"))));
        if !problems.is_empty() {
            println!("{}\n{:?}", self.simulation.describe_objects(), self.evidence.current_at);
        }
        problems.iter().for_each(|problem| self.report(problem));
    }

    fn check_bounds(&mut self) {
        let (scenario, mut sizes) = (self.scenario, measure(&self.simulation));
        sizes.insert("notifications".into(), self.inbox.count);
        self.log(&format!("{sizes:?}, {} commits", self.simulation.trace.commits));
        assert!(sizes.keys().eq(scenario.bounds.keys()), "each size needs a bound: {sizes:?}");
        for ((name, size), bound) in sizes.iter().zip(scenario.bounds.values()) {
            let limit = bound.max + bound.per_year * self.day() / 365;
            // `cargo test` runs other tests in the same process.
            let is_shared = name == "memory_kib" && !is_long() && std::env::var_os("NEXTEST").is_none();
            if *size > limit && !is_shared {
                self.report(&format!("{name} is {size}, above its bound of {limit}"));
            }
        }
    }

    pub(super) fn write_note(&mut self) {
        let text = format!("written on day {}", self.day());
        self.simulation.machine.write_to_folder(&photos(), NOTE, &text);
        self.notes.insert(self.simulation.clock.elapsed(), text);
    }

    /// A restore that names no backup returns the note as it was during the last upload.
    pub(super) fn check_restore(&mut self) {
        let uploaded_at = self.evidence.current_at[NOTE_BACKUP];
        let expected = self.notes.range(..=uploaded_at).next_back().map(|(_, text)| text.clone());
        self.simulation.machine.write_to_folder(&photos(), NOTE, "overwritten by mistake");
        let (name, spec) =
            (format!("day-{}", self.day()), json!({ "target": NOTE_TARGET, "item": "folder/photos" }));
        self.simulation.apply(&object("Restore", &name, &spec)).unwrap();
        self.run_until_quiet();
        let mut files = self.simulation.machine.folder_files().into_iter();
        let restored = files.find(|(path, _)| path.ends_with(&format!("/{NOTE}"))).map(|(_, text)| text);
        if restored != expected {
            let restore = self.simulation.store().get(&key("Restore", &format!("/{name}")));
            let status = restore.map(|restore| restore.status().to_string());
            self.report(&format!("a restore returned {restored:?} instead of {expected:?}: {status:?}"));
        }
    }

    /// Responds to the notifications that ask for a confirmation. The owner never starts or repairs a job.
    pub(super) fn follow_advice(&mut self) {
        let scenario = self.scenario;
        for remedy in &scenario.remedies {
            if !self.inbox.has_open(&remedy.issues) {
                continue;
            }
            self.log(&format!("the owner responds with {:?}", remedy.action));
            let targets = scenario.objects.iter().filter(|object| object["kind"] == "BackupTarget");
            match remedy.action {
                Action::ConfirmKeys => targets.for_each(|target| self.confirm_key(target)),
                Action::AcceptFutureDates => targets.for_each(|target| self.accept_future_dates(target)),
                Action::ConfirmTime => {
                    let store = self.simulation.store();
                    let options =
                        WriteOptions { actor: "admin".into(), source: "api".into(), dry_run: false };
                    let confirmed = async move { confirm_clock(&store, &options).await };
                    self.simulation.run_task(confirmed).unwrap().unwrap();
                }
            }
            self.run_until_quiet();
        }
    }

    fn find_stored(&self, target: &Value) -> Value {
        let name = format!("/{}", target["metadata"]["name"].as_str().unwrap());
        self.simulation.store().get(&key("BackupTarget", &name)).unwrap().to_value()
    }

    fn confirm_key(&self, target: &Value) {
        let (stored, now) = (self.find_stored(target), Time(self.simulation.clock.now()));
        let uid = stored["metadata"]["uid"].as_str().unwrap();
        let repositories = Backends::of(self.simulation.machine.clone()).repositories;
        let text = self.simulation.block_on(repositories.show_key(uid, None)).unwrap();
        assert!(self.simulation.block_on(repositories.confirm_key(uid, &text, &now)).unwrap());
    }

    fn accept_future_dates(&mut self, target: &Value) {
        if let Some(id) = self.find_stored(target)["status"]["futureDated"]["id"].as_str() {
            let mut target = target.clone();
            target["metadata"]["annotations"] = json!({ ACCEPTED: id });
            self.simulation.apply(&target).unwrap();
        }
    }
}
