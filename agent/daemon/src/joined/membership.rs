//! The files that say which home the machine has joined. They are not in the store, which the server fills.

use std::net::SocketAddr;
use std::path::Path;
use std::{fs, io};

use anyhow::{Context, Result};
use hearth_engine::private_file;
use hearth_link::{Identity, TunnelAccess};
use serde::{Deserialize, Serialize};

const FILE: &str = "membership.json";
const KEY_FILE: &str = "link.key";

#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Membership {
    pub(super) name: String,
    pub(super) phase: Phase,
    /// The fingerprint of the server.
    pub(super) server: String,
    /// The one that answered last comes first.
    pub(super) addresses: Vec<SocketAddr>,
    pub(super) tunnel: Option<TunnelAccess>,
    /// The stores that a restored server has replaced.
    pub(super) former_lineages: Vec<String>,
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(super) enum Phase {
    /// The home has accepted the key, and the machine's own server may still exist.
    Joining,
    Member,
    Leaving,
}

impl Membership {
    pub(super) fn load(directory: &Path) -> Result<Option<Self>> {
        let path = directory.join(FILE);
        let read = fs::read(&path).and_then(|json| Ok(serde_json::from_slice(&json)?));
        if_exists(read).with_context(|| format!("reading {}", path.display()))
    }

    pub(super) fn save(&self, directory: &Path) -> Result<()> {
        let path = directory.join(FILE);
        private_file::write(&path, &serde_json::to_vec_pretty(self)?)
            .with_context(|| format!("writing {}", path.display()))
    }

    pub(super) fn remove(directory: &Path) -> Result<()> {
        for name in [KEY_FILE, FILE] {
            if_exists(fs::remove_file(directory.join(name))).with_context(|| format!("removing {name}"))?;
        }
        Ok(fs::File::open(directory)?.sync_all()?)
    }
}

/// The key is on the disk before a server learns it, so a join whose answer was lost can be repeated.
pub(super) fn ensure_identity(directory: &Path) -> Result<Identity> {
    let path = directory.join(KEY_FILE);
    let ensure = || {
        if !path.try_exists()? {
            private_file::write(&path, Identity::generate()?.as_bytes())?;
        }
        Identity::parse(&fs::read_to_string(&path)?)
    };
    ensure().with_context(|| format!("cannot use {}", path.display()))
}

pub(super) fn if_exists<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        other => other.map(Some),
    }
}
