//! The catalogue: the packages that come with Hearth, and a copy of those of each CatalogSource.
//!
//! Packages are not in the store. They are read when a request needs them, so they cost nothing at the start or at rest.
//! Each copy is one file in `catalogs/` of the data directory; [`source`] reads the folders and indexes.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use async_trait::async_trait;
use hearth_backends::BackendError;
use hearth_backends::remote::Remote;
use hearth_charts::package::{PackageFile, embedded_packages};
use hearth_controllers::catalog_source::{CatalogCopies, CopyStamp, CopySummary};
use hearth_engine::{Query, Store};
use hearth_kinds::catalog_source::RejectedPackage;
use hearth_kinds::{CatalogSource, CatalogSourceSpec};
use serde::{Deserialize, Serialize};

use super::install::Package;
use crate::private_file;

pub mod source;

#[derive(Clone, Debug)]
pub struct Catalog {
    folder: PathBuf,
    agent: Option<Remote>,
}

pub(crate) struct CatalogEntry {
    /// Name of its CatalogSource; `None` if it comes with Hearth.
    pub(crate) source: Option<String>,
    pub(crate) package: Package,
}

/// The file of one source.
#[derive(Serialize, Deserialize)]
struct SourceCopy {
    stamp: CopyStamp,
    packages: source::Packages,
    rejected: Vec<RejectedPackage>,
}

impl Catalog {
    pub fn new(data_dir: &Path) -> Self {
        Self { folder: data_dir.join("catalogs"), agent: None }
    }

    /// With an agent, it reads the folders of sources.
    pub fn with_agent(self, agent: Option<Remote>) -> Self {
        Self { agent, ..self }
    }

    /// All packages by name. One whose name is taken is called `NAME.SOURCE`, so that no source replaces a package of
    /// Hearth or of an older source.
    pub(crate) async fn list(&self, store: &Store) -> BTreeMap<String, CatalogEntry> {
        let mut entries = BTreeMap::new();
        for embedded in embedded_packages() {
            let file = PackageFile::parse(embedded.package).expect("a test checks the embedded packages");
            let package = Package { file, compose: embedded.compose.to_owned() };
            entries.insert(embedded.name.to_owned(), CatalogEntry { source: None, package });
        }
        let mut sources = store.list(&Query::of::<CatalogSource>()).items;
        sources.sort_by_key(|source| source.metadata.creation_timestamp.clone());
        for source in sources {
            // The status of the source reports a copy that cannot be read.
            let Ok(Some(copy)) = self.load(source.uid()).await else { continue };
            for (name, copied) in copy.packages {
                let name =
                    if entries.contains_key(&name) { format!("{name}.{}", source.name()) } else { name };
                entries.insert(
                    name,
                    CatalogEntry { source: Some(source.name().into()), package: copied.package },
                );
            }
        }
        entries
    }

    fn path(&self, uid: &str) -> PathBuf {
        self.folder.join(format!("{uid}.json"))
    }

    /// A damaged copy counts as absent, so that it is made again.
    async fn load(&self, uid: &str) -> Result<Option<SourceCopy>, String> {
        match tokio::fs::read(self.path(uid)).await {
            Ok(bytes) => Ok(serde_json::from_slice(&bytes).ok()),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) => Err(format!("cannot read {}: {error}", self.path(uid).display())),
        }
    }

    fn save(&self, uid: &str, copy: &SourceCopy) -> anyhow::Result<()> {
        private_file::create_folder(&self.folder)?;
        private_file::write(&self.path(uid), &serde_json::to_string(copy)?)
    }
}

#[async_trait]
impl CatalogCopies for Catalog {
    async fn find(&self, uid: &str) -> Result<Option<CopySummary>, BackendError> {
        let copy = self.load(uid).await.map_err(BackendError::Unavailable)?;
        Ok(copy.map(|copy| CopySummary {
            stamp: copy.stamp,
            packages: copy.packages.len(),
            rejected: copy.rejected,
        }))
    }

    async fn refresh(&self, uid: &str, spec: &CatalogSourceSpec, stamp: CopyStamp) -> Result<(), String> {
        let mut before = self.load(uid).await?.map(|copy| copy.packages).unwrap_or_default();
        let mut copy = SourceCopy { stamp, packages: BTreeMap::new(), rejected: Vec::new() };
        for (name, entry) in source::read(spec, &before, self.agent.as_ref()).await? {
            match entry {
                Ok(package) => copy.packages.extend([(name, package)]),
                Err(reason) => {
                    copy.packages.extend(before.remove_entry(&name));
                    let shorten = |text: String| text.chars().take(300).collect();
                    copy.rejected.push(RejectedPackage { name: shorten(name), reason: shorten(reason) });
                }
            }
        }
        self.save(uid, &copy).map_err(|error| format!("{error:#}"))
    }

    async fn remove(&self, uid: &str) -> Result<(), BackendError> {
        match tokio::fs::remove_file(self.path(uid)).await {
            Err(error) if error.kind() != ErrorKind::NotFound => Err(BackendError::Failed(error.to_string())),
            _ => Ok(()),
        }
    }
}
