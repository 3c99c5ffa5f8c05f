//! What the owner knows: the notifications that have arrived, and nothing from the dashboard.

use std::collections::BTreeMap;
use std::sync::{Arc, mpsc};

use hearth_server::start::simulated::Outbox;
use serde_json::Value;

use super::scenario::Pattern;

pub(super) struct Inbox {
    messages: mpsc::Receiver<Value>,
    /// The issues that were raised and not resolved yet, by name. Each is described as `NAME: TITLE`.
    pub(super) open: BTreeMap<String, String>,
    /// The descriptions of the issues that were open at some time of the current episode.
    pub(super) of_episode: Vec<String>,
    pub(super) count: u64,
}

impl Inbox {
    pub(super) fn new() -> (Self, Outbox) {
        let (sender, messages) = mpsc::channel();
        let outbox: Outbox =
            Arc::new(move |message: Value| sender.send(message).map_err(|error| error.to_string()));
        (Self { messages, open: BTreeMap::new(), of_episode: Vec::new(), count: 0 }, outbox)
    }

    /// Reads the new messages, and returns a line for each issue in them.
    pub(super) fn read(&mut self) -> Vec<String> {
        let mut lines = Vec::new();
        while let Ok(message) = self.messages.try_recv() {
            self.count += 1;
            for issue in message["issues"].as_array().unwrap() {
                let name = issue["name"].as_str().unwrap();
                let description = format!("{name}: {}", issue["title"].as_str().unwrap());
                if issue["event"] == "Resolved" {
                    self.open.remove(name);
                    lines.push(format!("resolved {description}"));
                } else {
                    let text = message["message"].as_str().unwrap().lines().next().unwrap_or_default();
                    lines.push(format!("raised {description} ({text})"));
                    self.of_episode.push(description.clone());
                    self.open.insert(name.to_owned(), description);
                }
            }
        }
        lines
    }

    pub(super) fn has_open(&self, pattern: &Pattern) -> bool {
        self.open.values().any(|description| pattern.0.is_match(description))
    }
}
