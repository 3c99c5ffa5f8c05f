//! The permits of each connection, in memory and in a file with one line for each change.
//!
//! The file only has to outlive the server's process, since a power loss ends the connections too. So it is never synced.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use hearth_backends::host::ClientConnection;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::Permit;

/// In the data directory.
const FILE: &str = "proxy-connections.jsonl";
/// With this many new records, those of ended connections are removed early.
const CROWDED_RECORDS: usize = 10_000;
/// Only reached if the proxy's connections cannot be listed for a long time.
const MAX_RECORDS: usize = 200_000;
/// A client with more sessions, apps and addresses on one connection is making them up.
const MAX_PERMITS: usize = 256;

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Record {
    pub(super) connection: ClientConnection,
    pub(super) is_multiplexed: bool,
    pub(super) permit: Permit,
}

#[derive(Default)]
struct Entry {
    permits: Vec<Permit>,
    /// Increases with each request, so that a later connection from the same port isn't removed in its place.
    version: u64,
}

pub(super) struct Journal {
    path: PathBuf,
    entries: BTreeMap<ClientConnection, Entry>,
    version: u64,
    /// The number of records since the file was last rewritten.
    appended: usize,
}

impl Journal {
    pub(super) fn open(data_dir: &Path) -> Self {
        let path = data_dir.join(FILE);
        let text = fs::read_to_string(&path).unwrap_or_default();
        let mut journal = Self { path, entries: BTreeMap::new(), version: 0, appended: 0 };
        // A crash or a full disk may have cut off a line.
        for record in text.lines().filter_map(|line| serde_json::from_str::<Record>(line).ok()) {
            journal.insert(&record);
        }
        journal
    }

    pub(super) fn add(&mut self, record: Record) {
        if self.appended < MAX_RECORDS && self.insert(&record) {
            self.appended += 1;
            // A full disk must not keep users from their apps.
            if let Err(error) = append(&self.path, &format!("\n{}", json!(record))) {
                tracing::debug!(%error, "cannot save the permit of a connection");
            }
        }
    }

    /// Returns whether the permit is new.
    fn insert(&mut self, Record { connection, is_multiplexed, permit }: &Record) -> bool {
        self.version += 1;
        let entry = self.entries.entry(*connection).or_default();
        entry.version = self.version;
        if entry.permits.contains(permit) {
            return false;
        }
        if !is_multiplexed {
            // The previous request has ended, and another proxy may reuse the connection for another user.
            let is_forwarded = |permit: &Permit| matches!(permit, Permit::Forwarded { .. });
            entry.permits.retain(|earlier| is_forwarded(earlier) != is_forwarded(permit));
        }
        if entry.permits.len() >= MAX_PERMITS {
            // No Route has this UID, so the connection is closed.
            entry.permits = vec![Permit::Anonymous { route: String::new(), public_paths: Vec::new() }];
        }
        entry.permits.push(permit.clone());
        true
    }

    pub(super) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    pub(super) fn is_crowded(&self) -> bool {
        self.appended >= CROWDED_RECORDS
    }

    pub(super) fn permits(&self) -> BTreeSet<Permit> {
        let distinct = BTreeSet::from_iter(self.entries.values().flat_map(|entry| &entry.permits));
        distinct.into_iter().cloned().collect()
    }

    /// Returns connections with their versions.
    pub(super) fn select(&self, filter: impl Fn(&[Permit]) -> bool) -> BTreeMap<ClientConnection, u64> {
        let selected = self.entries.iter().filter(|(_, entry)| filter(&entry.permits));
        selected.map(|(connection, entry)| (*connection, entry.version)).collect()
    }

    /// Removes the selected connections that have had no request since, and compacts the file.
    pub(super) fn remove(&mut self, selected: &BTreeMap<ClientConnection, u64>) {
        if selected.is_empty() && self.appended == 0 {
            return;
        }
        self.entries.retain(|connection, entry| selected.get(connection) != Some(&entry.version));
        self.appended = 0;
        if let Err(error) = self.rewrite() {
            tracing::debug!(%error, "cannot save the permits of connections");
        }
    }

    fn rewrite(&self) -> io::Result<()> {
        let mut text = String::new();
        for (&connection, entry) in &self.entries {
            for permit in entry.permits.iter().cloned() {
                text += &format!("\n{}", json!(Record { connection, is_multiplexed: true, permit }));
            }
        }
        let temporary = self.path.with_extension("new");
        // A crash may have left it.
        let _ = fs::remove_file(&temporary);
        append(&temporary, &text)?;
        fs::rename(temporary, &self.path)
    }
}

fn append(path: &Path, text: &str) -> io::Result<()> {
    OpenOptions::new().create(true).append(true).mode(0o600).open(path)?.write_all(text.as_bytes())
}
