//! The timeline of a case: its steps, machine writes, status changes and events, with the time since the case
//! began.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use hearth_engine::store::{EventCursor, EventQuery};
use hearth_engine::{Clock, Key, Object};

use super::machine::short_name;
use super::tracker::ChangeTracker;
use crate::scheduler::{Fault, Operation};
use crate::{Observation, Simulation};

#[derive(Clone, Default)]
pub(super) struct Timeline(Rc<RefCell<State>>);

#[derive(Default)]
struct State {
    lines: Vec<String>,
    started: Duration,
    /// Differs in every run, so it is replaced in messages.
    data_dir: String,
    /// Names of objects by UID, also of deleted ones.
    names: BTreeMap<String, String>,
    statuses: BTreeMap<Key, String>,
    tracker: ChangeTracker,
    /// Counts by event id.
    events: BTreeMap<i64, i64>,
    cursor: Option<EventCursor>,
}

impl Timeline {
    pub(super) fn observe(&self, observation: &mut Observation<'_>) {
        self.0.borrow_mut().observe(observation);
    }

    /// Objects and events that exist already are not part of the timeline.
    pub(super) fn begin(&self, simulation: &Simulation) {
        let state = &mut *self.0.borrow_mut();
        state.started = simulation.clock.elapsed();
        state.data_dir = simulation.config.data_dir.display().to_string();
        for object in state.tracker.advance(&simulation.store()).0 {
            state.statuses.insert(object.key(), status_line(&object));
            state.names.insert(object.uid().to_owned(), object.name().to_owned());
        }
        let events = simulation.block_on(simulation.store().committed_events(&EventQuery::default(), None));
        state.events =
            events.unwrap_or_default().0.into_iter().map(|event| (event.id, event.count)).collect();
    }

    pub(super) fn add_step(&self, summary: &str) {
        self.0.borrow_mut().lines.push(format!("- {summary}"));
    }

    /// Also of deleted objects.
    pub(super) fn names_by_uid(&self) -> BTreeMap<String, String> {
        self.0.borrow().names.clone()
    }

    pub(super) fn lines(&self) -> Vec<String> {
        self.0.borrow().lines.clone()
    }
}

impl State {
    fn observe(&mut self, observation: &mut Observation<'_>) {
        match observation.operation {
            Operation::Call(op, target) => {
                let fault = describe(observation.fault);
                let target = readable_target(target, &self.names);
                if let Some(write) = super::record::recorded_write(*op) {
                    self.add(observation.now, &format!("> {write} {target}{fault}"));
                } else if !fault.is_empty() {
                    self.add(
                        observation.now,
                        &format!("> {} {target}{fault}", super::faults::call_name(*op)),
                    );
                }
            }
            Operation::Commit if *observation.fault != Fault::None => {
                self.add(observation.now, "> commit failed");
            }
            Operation::Committed(changes) => {
                self.add_statuses(observation);
                if changes.contains(" events") {
                    self.add_events(observation);
                }
            }
            _ => {}
        }
    }

    fn add_statuses(&mut self, observation: &Observation<'_>) {
        let (objects, deleted) = self.tracker.advance(observation.store);
        let mut lines = Vec::new();
        for object in &objects {
            self.names.entry(object.uid().to_owned()).or_insert_with(|| object.name().to_owned());
            let status = status_line(object);
            if status.is_empty() || self.statuses.get(&object.key()) == Some(&status) {
                continue;
            }
            lines.push(format!("{} {status}", object_name(&object.key())));
            self.statuses.insert(object.key(), status);
        }
        for key in deleted.iter().filter(|key| self.statuses.remove(*key).is_some()) {
            lines.push(format!("{} is deleted", object_name(key)));
        }
        lines.iter().for_each(|line| self.add(observation.now, line));
    }

    fn add_events(&mut self, observation: &Observation<'_>) {
        let query = EventQuery::default();
        let read = |cursor| observation.block_on(observation.store.committed_events(&query, cursor)).ok();
        // After a restart of the server, the cursor is ahead of its new log.
        let unread = read(self.cursor).filter(|(rows, _)| !rows.is_empty()).or_else(|| read(None));
        let Some((rows, cursor)) = unread else { return };
        self.cursor = Some(cursor);
        for row in rows {
            if self.events.insert(row.id, row.count) == Some(row.count) {
                continue;
            }
            let about = &row.event.about;
            let key = Key::new(&about.kind, about.namespace.as_deref().unwrap_or_default(), &about.name);
            let text = format!("* {}: {} ({})", object_name(&key), row.event.message, row.event.reason);
            self.add(observation.now, &text);
        }
    }

    /// The text without the data directory of this run and the free space of its disk.
    fn without_run_details(&self, text: &str) -> String {
        if self.data_dir.is_empty() || !text.contains(&self.data_dir) {
            return text.to_owned();
        }
        let mut text = text.replace(&self.data_dir, "/data");
        let free_space = text.find(" free of ").and_then(|at| {
            let start = text[..at].rfind(" (")?;
            Some(start..at + text[at..].find(')')? + 1)
        });
        if let Some(free_space) = free_space {
            text.replace_range(free_space, "");
        }
        text
    }

    fn add(&mut self, now: Duration, text: &str) {
        let text = &self.without_run_details(text);
        // Repetitions, for example retries, are left out.
        if self.lines.last().is_some_and(|last| last.ends_with(text)) {
            return;
        }
        let since = now.saturating_sub(self.started).as_secs();
        let (hours, minutes, seconds) = (since / 3600, since / 60 % 60, since % 60);
        self.lines.push(format!("{hours:>4}:{minutes:02}:{seconds:02}  {}", text.trim_end()));
    }
}

fn describe(fault: &Fault) -> String {
    match fault {
        Fault::None => String::new(),
        Fault::Error(error) => format!(" (error: {error})"),
        Fault::ReplyLost => " (reply lost)".into(),
        Fault::Timeout(_) => " (timed out)".into(),
        Fault::Slow(_) => " (slow)".into(),
        Fault::Stale(_) => " (stale reply)".into(),
        Fault::Empty => " (empty reply)".into(),
        Fault::Partial => " (partial reply)".into(),
        Fault::DiskFull => " (disk full)".into(),
        Fault::Delayed(_) => " (delayed)".into(),
        Fault::Duplicated => " (duplicated)".into(),
    }
}

/// The target of a call with the names that cases use instead of UIDs and names in Docker.
pub(super) fn readable_target(target: &str, names: &BTreeMap<String, String>) -> String {
    let readable = |word: &str| {
        let (first, rest) = word.split_once('/').map_or((word, None), |(first, rest)| (first, Some(rest)));
        match (names.get(first), rest) {
            (Some(name), Some(rest)) => format!("{name}/{rest}"),
            (Some(name), None) => name.clone(),
            (None, _) => short_name(word),
        }
    };
    target.split(' ').map(readable).collect::<Vec<_>>().join(" ")
}

fn status_line(object: &Object) -> String {
    let status = object.status();
    let word = |field: &str| status[field].as_str().unwrap_or_default();
    let summary = word("summary");
    if summary.is_empty() {
        return String::new();
    }
    let message = word("message").lines().next().unwrap_or_default();
    if message.is_empty() || summary == "Ready" {
        format!("is {summary}")
    } else {
        format!("is {summary}: {message}")
    }
}

/// The name of an object in case files, for example `app/photos`.
pub(super) fn object_name(key: &Key) -> String {
    let kind = key.kind.to_lowercase();
    if key.namespace.is_empty() || key.namespace == super::HOUSEHOLD {
        format!("{kind}/{}", key.name)
    } else {
        format!("{kind}/{}/{}", key.namespace, key.name)
    }
}
