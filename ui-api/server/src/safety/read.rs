//! Collects a [`Situation`] from the store and from what the machines report about their mounts.

use std::collections::{BTreeMap, BTreeSet};

use hearth_backends::sensors::Mount;
use hearth_backends::{BackendError, repositories};
use hearth_controllers::operations::backups::{find_inclusion, find_series, list_items, sources};
use hearth_controllers::storage::folder::find_folder;
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::backup::Item;
use hearth_kinds::hardware::Hardware;
use hearth_kinds::paths::{mount_point, split_path, split_reference};
use hearth_kinds::{App, BackupTarget, Disk, Folder, Machine};
use hearth_meta::Reason;
use hearth_meta::node::MAIN;

use super::site::{Site, find_attached, find_below};
use super::{Data, Situation};
use crate::machine::MachineAccess;

/// What one machine has reported. A silent one has no mounts.
#[derive(Default)]
struct Layout {
    data_dir: String,
    mounts: Vec<Mount>,
    attached: Vec<repositories::Disk>,
}

struct Reader<'a> {
    store: &'a Store,
    layouts: BTreeMap<String, Layout>,
}

impl Situation {
    pub(crate) async fn read(store: &Store, machine: &MachineAccess) -> Result<Self, BackendError> {
        let data_dir = store.data_dir().canonicalize().unwrap_or_else(|_| store.data_dir().to_owned());
        let (mounts, attached) =
            tokio::try_join!(machine.backends.sensors.mounts(), machine.backends.repositories.list_disks())?;
        let main = Layout {
            data_dir: data_dir.display().to_string(),
            mounts: mounts.clone(),
            attached: attached.clone(),
        };
        let mut reader = Reader { store, layouts: [(MAIN.to_owned(), main)].into() };
        for (node, _) in machine.joined.list() {
            if let Some(readings) = machine.joined.find_readings(store, &node).await {
                let (data_dir, mounts) = (readings.data_dir, readings.mounts.unwrap_or_default());
                reader.layouts.insert(node, Layout { data_dir, mounts, attached: Vec::new() });
            }
        }
        let disks = store.list(&Query::of::<Disk>()).items;
        let disks = disks
            .iter()
            .map(|disk| (Some(disk.name().to_owned()), reader.locate_disk(disk.node(), disk.name())));
        let targets = store.list(&Query::of::<BackupTarget>()).items;
        let targets = targets.iter().filter(|target| !target.is_terminating());
        Ok(Self {
            now: store.clock().now(),
            items: list_items(store).into_iter().filter_map(|item| reader.describe(item)).collect(),
            targets: targets.filter_map(|target| target.typed().ok()).collect(),
            disks: [(None, reader.locate_path(MAIN, None))].into_iter().chain(disks).collect(),
            outside_volumes: list_apps_with_outside_data(store),
            mounts,
            attached,
        })
    }
}

fn list_apps_with_outside_data(store: &Store) -> BTreeSet<String> {
    let has_data =
        |app: &App| app.status.iter().flat_map(|it| &it.services).any(|it| !it.outside_data.is_empty());
    let keys = store.keys_where::<App>(None, has_data).into_iter();
    keys.map(|Key { namespace, name, .. }| Item::App { namespace, name }.to_string()).collect()
}

impl Reader<'_> {
    fn describe(&self, item: String) -> Option<Data> {
        let series = find_series(self.store, &item)?;
        let object = series.uid.as_deref().and_then(|uid| self.store.by_uid(uid));
        let former = object.as_ref().and_then(|it| it.status_of::<Folder>()?.former_paths.last());
        let (path_changed_at, sources) =
            (former.map(|it| it.since.0), sources::list_fingerprints(self.store, &item));
        let (site, folders) = match object {
            Some(app) if app.is::<App>() => self.describe_app(&app)?,
            Some(folder) => (self.locate_folder(&folder)?, Vec::new()),
            None => (self.locate_path(MAIN, None), Vec::new()),
        };
        let (created_at, inclusion) = (series.since.map(|time| time.0), find_inclusion(self.store, &item));
        Some(Data { item, uid: series.uid, created_at, sources, path_changed_at, site, folders, inclusion })
    }

    /// All data of an app is on one disk.
    fn describe_app(&self, object: &Object) -> Option<(Site, Vec<String>)> {
        let app = object.typed::<App>().ok()?;
        let site = match app.status.as_ref().and_then(|status| status.storage.as_deref()) {
            Some(disk) => self.locate_disk(object.node(), disk),
            None => {
                let data_dir =
                    self.layouts.get(object.node()).map(|layout| format!("{}/instances", layout.data_dir));
                self.locate_path(object.node(), data_dir.as_deref())
            }
        };
        let references = app.spec.data.iter().filter_map(|data| data.folder.as_deref());
        let folders = references
            .filter_map(|it| find_folder(self.store, &object.key().namespace, split_reference(it).0));
        let item = |Key { namespace, name, .. }| Item::Folder { namespace, name }.to_string();
        Some((site, folders.map(|folder| item(folder.key())).collect()))
    }

    fn locate_folder(&self, object: &Object) -> Option<Site> {
        let (node, Folder { spec, status, .. }) = (object.node(), object.typed::<Folder>().ok()?);
        let status = status.unwrap_or_default();
        let (may_be_remote, path) = (spec.path.is_some(), status.path.or(spec.path));
        let on_disk = path.as_deref().and_then(split_path).map(|(disk, _)| disk);
        Some(match status.storage.as_deref().or(on_disk) {
            Some(disk) => self.locate_disk(node, disk),
            None if status.common.reason == Some(Reason::FolderMissing) => {
                Site { may_be_remote, ..self.missing(node) }
            }
            None => self.locate_path(node, path.as_deref()),
        })
    }

    fn locate_disk(&self, node: &str, name: &str) -> Site {
        let (layout, point) = (self.layouts.get(node), mount_point(name));
        let disk = self.store.get(&Key::of::<Disk>("", name)).and_then(|disk| disk.typed::<Disk>().ok());
        if let Some(server) = disk.as_ref().and_then(|disk| disk.spec.server()) {
            return self.locate_path(node, Some(&point)).served_by(server);
        }
        let is_absent = disk
            .as_ref()
            .is_none_or(|it| it.status.as_ref().and_then(|it| it.common.reason) == Some(Reason::DiskMissing));
        let uuid = disk.and_then(|disk| disk.spec.uuid);
        match layout.zip(uuid).and_then(|(layout, uuid)| find_attached(&layout.attached, &uuid)) {
            _ if !is_absent && layout.is_none_or(|it| it.mounts.iter().any(|mount| mount.point == point)) => {
                self.locate_path(node, Some(&point))
            }
            // One that is ejected may still share its drive with a target.
            Some(hardware) => self.site(node, hardware),
            None if is_absent => self.missing(node),
            None => Site {
                is_missing: true,
                ..self.site(node, vec![Hardware::unknown("a disk that is not mounted")])
            },
        }
    }

    /// Without a path it is the data directory.
    fn locate_path(&self, node: &str, path: Option<&str>) -> Site {
        let silent = Layout::default();
        let layout = self.layouts.get(node).unwrap_or(&silent);
        // The paths in statuses may lead through the link that the data directory is.
        let inside = path
            .filter(|_| node == MAIN)
            .and_then(|it| std::path::Path::new(it).strip_prefix(self.store.data_dir()).ok());
        let resolved = inside.map(|rest| format!("{}/{}", layout.data_dir, rest.display()));
        self.site(node, find_below(&layout.mounts, resolved.as_deref().or(path).unwrap_or(&layout.data_dir)))
    }

    fn missing(&self, node: &str) -> Site {
        Site { is_missing: true, ..self.site(node, Vec::new()) }
    }

    fn site(&self, node: &str, hardware: Vec<Hardware>) -> Site {
        let machine = self.store.get(&Key::of::<Machine>("", node)).filter(|_| node != MAIN);
        let address = machine.and_then(|machine| machine.typed::<Machine>().ok()?.status?.address);
        Site { address, ..Site::on(node, hardware) }
    }
}
