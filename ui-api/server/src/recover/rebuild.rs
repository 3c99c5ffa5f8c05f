//! `hearth configuration rebuild`: replaces a lost store. The new one has the same lineage and a later version than any that
//! clients may know. It is observe-only until a user accepts it.
//!
//! The old files are moved to another folder, never deleted. The new store is written to a staging folder and moved into
//! place when it is complete. After a crash at any point, rebuild can run again.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context, bail};
use hearth_backends::Backends;
use hearth_controllers::support::naming::Naming;
use hearth_engine::store::{LOST_HISTORY_GAP, LostStore, read_high_water_mark, recreate_lost_store};
use hearth_engine::{Clock, WriteOptions};

use super::inventory::{Inventory, read_inventory};
use super::restore::restore;
use super::store_condition::check_store;
use crate::config::Config;

/// Folder in the data directory in which the new store is written.
const STAGING_DIR: &str = "rebuilding";

/// File name of the complete new store.
const COMPLETE_STORE: &str = "whole.db";

/// The files of a store, except for its key.
const FILES: [&str; 4] = ["store.db", "store.db-wal", "store.db-shm", "high-water"];

/// The result of a rebuild.
#[derive(Clone, Debug, Default)]
pub struct RebuildReport {
    pub lineage: String,
    /// The restored apps, as `namespace/name`.
    pub apps: Vec<String>,
    /// Number of restored objects.
    pub objects: usize,
    /// What was not restored, and what to do about it.
    pub missing: Vec<String>,
    /// The folder with the old files, if there were any.
    pub aside: Option<PathBuf>,
}

/// Rebuilds a store from the apps' records on the machine. `lineage` selects a server if there were several. Without
/// `confirmed` nothing is written, and the result is a preview.
///
/// # Errors
/// If the store is intact, in use or of a newer version, or if a backend is unavailable.
pub async fn rebuild(
    config: &Config,
    backends: &Backends,
    clock: Arc<dyn Clock>,
    lineage: Option<&str>,
    confirmed: bool,
) -> anyhow::Result<RebuildReport> {
    let dir = &config.data_dir;
    let store_condition = check_store(dir).await;
    if !store_condition.can_be_rebuilt() {
        bail!(
            "the configuration database was not rebuilt: {}; next: {}",
            store_condition.message,
            store_condition.next.join(", or ")
        );
    }
    let inventory = read_inventory(backends, &Naming::new(&config.name_prefix))
        .await
        .map_err(|error| anyhow::anyhow!("the machine cannot be read: {error}; start Docker first"))?;
    let mark = read_high_water_mark(dir).unwrap_or_default();
    let lineage = choose_lineage(lineage, mark.as_ref(), &inventory)?;
    let high_water_version = mark.filter(|(of, _)| *of == lineage).map_or(0, |(_, version)| version);
    let mut report = RebuildReport { lineage: lineage.clone(), ..RebuildReport::default() };
    let apps = select_apps(&inventory, &lineage, &mut report.missing);
    if !confirmed {
        report.apps = apps.iter().map(|record| super::inventory::qualified_name(&record.app.key())).collect();
        report_unmanaged(&inventory, &mut report);
        return Ok(report);
    }
    let lost_store = LostStore {
        resource_version: high_water_version.max(inventory.latest_version(&lineage)) + LOST_HISTORY_GAP,
        observe_only: format!(
            "The configuration database was rebuilt from {} apps and may lack later changes",
            apps.len()
        ),
        uids: inventory.uids(&lineage),
        lineage,
    };
    let staging = write_store(config, clock.clone(), &lost_store, &apps, &mut report).await?;
    report.aside = put_in_place(dir, &staging, &*clock)?;
    report_unmanaged(&inventory, &mut report);
    Ok(report)
}

/// The lineage of the lost store: the requested one, the one in the high-water mark, or the only one on the machine.
fn choose_lineage(
    requested: Option<&str>,
    mark: Option<&(String, u64)>,
    inventory: &Inventory,
) -> anyhow::Result<String> {
    if let Some(lineage) = requested.or(mark.map(|(lineage, _)| lineage.as_str())) {
        return Ok(lineage.to_owned());
    }
    let status = inventory.lineages();
    let mut lineages = status.keys();
    match (lineages.next(), lineages.next()) {
        (Some(lineage), None) => Ok(lineage.clone()),
        (None, _) => bail!(
            "this machine has no apps from which a configuration database could be rebuilt; start the server, which creates a new one"
        ),
        _ => {
            let status: Vec<String> =
                status.iter().map(|(of, count)| format!("{of} ({count} resources)")).collect();
            bail!(
                "this machine has resources of several servers; choose yours with --lineage: {}",
                status.join(", ")
            )
        }
    }
}

/// Selects the apps to restore, and adds the reasons against the others to `missing`.
fn select_apps<'a>(
    inventory: &'a Inventory,
    lineage: &str,
    missing: &mut Vec<String>,
) -> Vec<&'a hearth_controllers::apps::app::Record> {
    let mut apps = Vec::new();
    for instance in &inventory.instances {
        match &instance.record {
            Some(Err(reason)) => missing.push(format!("the app in folder {}: {reason}", instance.name)),
            Some(Ok(record)) if record.is_deleted => {}
            Some(Ok(record)) => match &record.lineage {
                Some(of) if of != lineage => missing.push(format!(
                    "App {}: it belongs to another server ({of}); recover it with `hearth configuration adopt`",
                    instance.qualified_name()
                )),
                // Records of older versions lack the deletion, but a deleted app has no resources.
                None if !inventory.has_resources_of(&instance.name) => missing.push(format!(
                    "App {}: it has no containers, so it may have been deleted; restore it with `hearth configuration adopt {0}`",
                    instance.qualified_name()
                )),
                _ => apps.push(record),
            },
            None => {}
        }
    }
    apps
}

/// Writes the new store to the staging folder, after deleting an incomplete one. Returns the folder.
async fn write_store(
    config: &Config,
    clock: Arc<dyn Clock>,
    lost_store: &LostStore,
    apps: &[&hearth_controllers::apps::app::Record],
    report: &mut RebuildReport,
) -> anyhow::Result<PathBuf> {
    let staging = config.data_dir.join(STAGING_DIR);
    if staging.exists() {
        fs::remove_dir_all(&staging).with_context(|| format!("clearing {}", staging.display()))?;
    }
    fs::create_dir_all(&staging).with_context(|| format!("creating {}", staging.display()))?;
    recreate_lost_store(&staging, lost_store).await.context("creating the new configuration database")?;
    let key = config.data_dir.join("store.key");
    if is_key(&key)? {
        fs::copy(&key, staging.join("store.key")).context("copying the configuration database key")?;
    }
    let staging_config = Config { data_dir: staging.clone(), ..config.clone() };
    let store = crate::store::open_store(&staging_config, clock).await?;
    let options = WriteOptions { actor: "admin".into(), source: "rebuild".into(), dry_run: false };
    for record in apps {
        let qualified_name = super::inventory::qualified_name(&record.app.key());
        match restore(&store, record, &options).await {
            Ok(restored) => {
                report.apps.push(qualified_name);
                report.objects += restored.objects;
                report.missing.extend(restored.problems);
            }
            Err(reason) => {
                report.missing.push(format!("App {qualified_name}: {reason}"));
                let uids = std::iter::once(&record.app).chain(&record.children);
                let uids = uids.map(|object| (object.key(), object.uid().to_owned())).collect();
                store.reserve_uids(uids).await.context("writing the new configuration database")?;
            }
        }
    }
    // A copy is a single file without a journal, so it can be moved safely.
    let complete_store = staging.join(COMPLETE_STORE);
    store.copy_to(&complete_store).await.context("writing the new configuration database")?;
    store.close().await;
    fs::File::open(&complete_store)
        .and_then(|file| file.sync_all())
        .context("flushing the new configuration database to disk")?;
    Ok(staging)
}

/// Whether the file is a usable key. A damaged one is treated as missing.
fn is_key(path: &Path) -> anyhow::Result<bool> {
    match fs::read(path) {
        Ok(bytes) => Ok(bytes.len() == hearth_engine::store::KEY_BYTES),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error).with_context(|| format!("reading the key {}", path.display())),
    }
}

/// Moves the old files to another folder, and the new store into place. The old key stays until the new one replaces it:
/// a data directory with a key and without a store counts as lost, so rebuild can run again after a crash.
fn put_in_place(dir: &Path, staging: &Path, clock: &dyn Clock) -> anyhow::Result<Option<PathBuf>> {
    let moment = clock.now().strftime("%Y%m%dT%H%M%SZ").to_string();
    let aside = dir.join(format!("lost-{moment}"));
    let old_files: Vec<&str> = FILES.into_iter().filter(|file| dir.join(file).exists()).collect();
    let has_key = dir.join("store.key").exists();
    if !old_files.is_empty() || has_key {
        fs::create_dir_all(&aside).with_context(|| format!("creating {}", aside.display()))?;
    }
    if has_key {
        fs::copy(dir.join("store.key"), aside.join("store.key")).context("copying the old key")?;
    }
    let move_file = |from: PathBuf, to: PathBuf| {
        fs::rename(&from, &to).with_context(|| format!("moving {} to {}", from.display(), to.display()))
    };
    for file in &old_files {
        move_file(dir.join(file), aside.join(file))?;
    }
    sync(&aside, dir)?;
    move_file(staging.join("store.key"), dir.join("store.key"))?;
    move_file(staging.join(COMPLETE_STORE), dir.join("store.db"))?;
    sync(dir, dir)?;
    fs::remove_dir_all(staging).with_context(|| format!("clearing {}", staging.display()))?;
    Ok((!old_files.is_empty() || has_key).then_some(aside))
}

/// Flushes two folders to disk, so that their renames survive a power failure.
fn sync(one: &Path, other: &Path) -> anyhow::Result<()> {
    for folder in [one, other].into_iter().filter(|folder| folder.exists()) {
        fs::File::open(folder)
            .and_then(|folder| folder.sync_all())
            .with_context(|| format!("flushing {}", folder.display()))?;
    }
    Ok(())
}

/// Reports resources without an object in the new store: users declared them directly, or they belong to other servers.
fn report_unmanaged(inventory: &Inventory, report: &mut RebuildReport) {
    let apps: Vec<&str> = inventory.instances.iter().map(|instance| instance.name.as_str()).collect();
    let own = |resource: &&super::inventory::ManagedResource| {
        let is_system = resource.key.as_ref().is_some_and(|key| key.namespace == hearth_kinds::SYSTEM);
        !is_system && !apps.contains(&resource.owner_uid.as_str())
    };
    for resource in inventory.resources_of(&report.lineage).filter(own) {
        let what = resource.key.as_ref().map_or_else(|| resource.name.clone(), ToString::to_string);
        report.missing.push(format!(
            "{what}: its settings were not saved; it is not changed until you declare it again"
        ));
    }
    let foreign = inventory.resources.iter().filter(|resource| resource.lineage != report.lineage).count();
    if foreign > 0 {
        report.missing.push(format!("{foreign} resources of other servers, which are not changed"));
    }
    report.missing.push(
        "`spec.path` of Folders: set it again before `hearth configuration accept`, or apps get an empty folder"
            .into(),
    );
    report.missing.push(
        "Users: their accounts and files remain; invite them again, or declare them with `adopt: true`"
            .into(),
    );
    report.missing.push(
        "Secrets, objects without an app, and the history: they are in the old configuration database and in backups".into(),
    );
}
