//! Saves the machine to a file, so that it survives a restart of the process like a real machine.
//!
//! The file has one state in JSON on each line, and the last one is current. The [`Tables`] grow with the number of apps,
//! so each line after the first has only their entries that have changed.

use std::collections::BTreeMap;
use std::io::Write;
use std::mem::swap;
use std::path::{Path, PathBuf};

use hearth_backends::BackendError;

use crate::containers::record::Container;
use crate::machine::Machine;
use crate::networks::Network;
use crate::proxy::StoredPort;
use crate::state::State;
use crate::volumes::Instance;

/// After so many lines the file is written again from its start.
const MAX_LINES: usize = 200;

impl Machine {
    /// Loads the machine from a file, if it exists, and saves it there after each change.
    ///
    /// Errors while saving are ignored, since this is only a simulation.
    ///
    /// # Errors
    ///
    /// [`BackendError::Failed`] if the file exists but cannot be read. It must not be taken for an empty machine.
    pub fn persist_to(&self, path: impl Into<PathBuf>) -> Result<(), BackendError> {
        let path = path.into();
        let saved = load(&path).map_err(|error| {
            BackendError::Failed(format!("cannot read the fake machine from {}: {error}", path.display()))
        })?;
        self.restore(saved, StateFile { path, saved: Tables::default(), lines: 0 });
        Ok(())
    }

    /// The whole state as JSON.
    pub fn as_value(&self) -> serde_json::Value {
        serde_json::to_value(self.snapshot()).unwrap_or_default()
    }
}

fn load(path: &Path) -> std::io::Result<Option<State>> {
    let bytes = match std::fs::read(path) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
        read => read?,
    };
    let (mut last, mut tables) = (None, Tables::default());
    for line in serde_json::Deserializer::from_slice(&bytes).into_iter::<State>() {
        let mut state = match line {
            // The process was killed while it wrote this line.
            Err(error) if error.is_eof() && last.is_some() => break,
            line => line?,
        };
        tables.extend(Tables::default().exchange(&mut state));
        last = Some(state);
    }
    let mut state = last.ok_or(std::io::ErrorKind::UnexpectedEof)?;
    tables.exchange(&mut state);
    Ok(Some(state))
}

pub(crate) struct StateFile {
    path: PathBuf,
    saved: Tables,
    /// Zero if the file has to be written again from its start.
    lines: usize,
}

impl StateFile {
    /// Only the owner can read the file, since environment variables may be secret.
    pub(crate) fn save(&mut self, state: &mut State) {
        let current = Tables::default().exchange(state);
        let changes = self.saved.update(&current).filter(|_| (1..MAX_LINES).contains(&self.lines));
        let is_appended = changes.is_some();
        changes.unwrap_or_else(|| current.clone()).exchange(state);
        let line = serde_json::to_string(state).unwrap_or_default() + "\n";
        current.exchange(state);
        let written = if is_appended {
            std::fs::File::options()
                .append(true)
                .open(&self.path)
                .and_then(|mut file| file.write_all(line.as_bytes()))
        } else {
            self.lines = 0;
            hearth_engine::private_file::write(&self.path, line.as_bytes())
        };
        self.lines = if written.is_ok() { self.lines + 1 } else { 0 };
    }
}

#[derive(Clone, Default)]
struct Tables {
    containers: BTreeMap<String, Container>,
    networks: BTreeMap<String, Network>,
    instances: BTreeMap<String, Instance>,
    writes: BTreeMap<String, u64>,
    /// Saved as a whole. In a later line, none means that they have not changed.
    ports: Vec<StoredPort>,
}

impl Tables {
    /// Puts these tables into the state, and returns those that it had.
    fn exchange(mut self, state: &mut State) -> Self {
        swap(&mut self.containers, &mut state.containers);
        swap(&mut self.networks, &mut state.networks);
        swap(&mut self.instances, &mut state.disk.instances);
        swap(&mut self.writes, &mut state.writes);
        swap(&mut self.ports, &mut state.proxy.ports);
        self
    }

    fn extend(&mut self, other: Self) {
        self.containers.extend(other.containers);
        self.networks.extend(other.networks);
        self.instances.extend(other.instances);
        self.writes.extend(other.writes);
        if !other.ports.is_empty() {
            self.ports = other.ports;
        }
    }

    /// Makes these tables equal to the current ones. Returns the changed entries, or `None` if one was removed.
    fn update(&mut self, current: &Self) -> Option<Self> {
        let containers = update(&mut self.containers, &current.containers);
        let networks = update(&mut self.networks, &current.networks);
        let instances = update(&mut self.instances, &current.instances);
        let writes = update(&mut self.writes, &current.writes);
        let mut ports = Some(Vec::new());
        if self.ports != current.ports {
            self.ports.clone_from(&current.ports);
            ports = Some(current.ports.clone()).filter(|ports| !ports.is_empty());
        }
        Some(Self {
            containers: containers?,
            networks: networks?,
            instances: instances?,
            writes: writes?,
            ports: ports?,
        })
    }
}

fn update<V: Clone + PartialEq>(
    saved: &mut BTreeMap<String, V>,
    current: &BTreeMap<String, V>,
) -> Option<BTreeMap<String, V>> {
    // Both are sorted, so one pass compares them.
    let mut old = saved.iter().peekable();
    let changed = current.iter().filter(|&(key, value)| {
        old.next_if(|(old_key, _)| *old_key == key).is_none_or(|(_, old_value)| old_value != value)
    });
    let changed: BTreeMap<String, V> = changed.map(|(key, value)| (key.clone(), value.clone())).collect();
    if old.peek().is_some() {
        saved.clone_from(current);
        return None;
    }
    saved.extend(changed.clone());
    Some(changed)
}
