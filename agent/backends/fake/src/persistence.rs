//! Saves the machine to a file, so that it survives a restart of the process like a real machine.
//!
//! The file has one state in JSON on each line, and the last one is current. The [`Tables`] grow with the number of apps,
//! so each line after the first has only their entries that have changed. Large files are saved apart, as [`Contents`].

use std::io::Write;
use std::mem::swap;
use std::path::{Path, PathBuf};

use hearth_backends::BackendError;

use crate::containers::record::Container;
use crate::machine::Machine;
use crate::networks::Network;
use crate::proxy::{StoredPort, StoredRoute};
use crate::state::State;
use crate::table::Table;
use crate::volumes::Instance;

mod contents;

use contents::Contents;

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
        let contents = Contents::next_to(&path);
        let saved = load(&path, &contents).map_err(|error| {
            BackendError::Failed(format!("cannot read the fake machine from {}: {error}", path.display()))
        })?;
        self.restore(saved, StateFile { path, contents, proxy_version: 0, lines: 0 });
        Ok(())
    }

    /// The whole state as JSON.
    pub fn as_value(&self) -> serde_json::Value {
        serde_json::to_value(self.snapshot()).unwrap_or_default()
    }
}

fn load(path: &Path, contents: &Contents) -> std::io::Result<Option<State>> {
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
    contents.resolve(state).map(Some)
}

pub(crate) struct StateFile {
    path: PathBuf,
    contents: Contents,
    /// The version of the proxy's configuration that was saved last.
    proxy_version: u64,
    /// Zero if the file has to be written again from its start.
    lines: usize,
}

impl StateFile {
    /// Only the owner can read the file, since environment variables may be secret.
    pub(crate) fn save(&mut self, state: &mut State) {
        let changes = Tables::take_changes(state, self.proxy_version != state.proxy.version);
        self.proxy_version = state.proxy.version;
        let can_append = (1..MAX_LINES).contains(&self.lines) && !self.contents.has_grown;
        let whole = changes.filter(|_| can_append).map(|it| it.exchange(state));
        let line = self.contents.serialize(state);
        let written = if let Some(whole) = whole {
            whole.exchange(state);
            line.and_then(|line| {
                std::fs::File::options().append(true).open(&self.path)?.write_all(line.as_bytes())
            })
        } else {
            self.lines = 0;
            line.and_then(|line| hearth_engine::private_file::write(&self.path, line.as_bytes()))
                .map(|()| self.contents.clean_up())
        };
        self.lines = if written.is_ok() { self.lines + 1 } else { 0 };
    }
}

#[derive(Default)]
struct Tables {
    containers: Table<Container>,
    networks: Table<Network>,
    instances: Table<Instance>,
    writes: Table<u64>,
    /// Saved as a whole, with the ports. In a later line, none means that neither has changed.
    routes: Vec<StoredRoute>,
    ports: Vec<StoredPort>,
}

impl Tables {
    /// Puts these tables into the state, and returns those that it had.
    fn exchange(mut self, state: &mut State) -> Self {
        swap(&mut self.containers, &mut state.containers);
        swap(&mut self.networks, &mut state.networks);
        swap(&mut self.instances, &mut state.disk.instances);
        swap(&mut self.writes, &mut state.writes);
        swap(&mut self.routes, &mut state.proxy.routes);
        swap(&mut self.ports, &mut state.proxy.ports);
        self
    }

    fn extend(&mut self, other: Self) {
        self.containers.merge(other.containers);
        self.networks.merge(other.networks);
        self.instances.merge(other.instances);
        self.writes.merge(other.writes);
        if !other.routes.is_empty() || !other.ports.is_empty() {
            self.routes = other.routes;
            self.ports = other.ports;
        }
    }

    /// Returns the entries that were changed since the last call, or `None` if a further line cannot express the change.
    fn take_changes(state: &mut State, has_proxy_changed: bool) -> Option<Self> {
        let containers = state.containers.take_changes();
        let networks = state.networks.take_changes();
        let instances = state.disk.instances.take_changes();
        let writes = state.writes.take_changes();
        let (routes, ports) = match has_proxy_changed {
            true if state.proxy.routes.is_empty() => return None,
            true => (state.proxy.routes.clone(), state.proxy.ports.clone()),
            false => (Vec::new(), Vec::new()),
        };
        Some(Self {
            containers: containers?,
            networks: networks?,
            instances: instances?,
            writes: writes?,
            routes,
            ports,
        })
    }
}
