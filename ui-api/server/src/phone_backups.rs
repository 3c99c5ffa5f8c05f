//! Phone backups: each user's camera folder, and when a photo last arrived in it.
//!
//! The `Setting` is an annotation of the User, so it is backed up and deleted with the user. The [`UploadLog`] searches the
//! folder, at intervals that `schedule` decides. It never wakes a disk, so a folder that can't be searched
//! gets twice as long before it is overdue.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use hearth_api::phone_backups::{PhoneBackup, PhoneBackupObstacle as Obstacle};
use hearth_api::sleep::SleepReport;
use hearth_backends::Backends;
use hearth_backends::files::{FilePath, FileRef, FileTop};
use hearth_backends::folders::FolderRef;
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::paths::{split_path, split_reference};
use hearth_kinds::user::Allow;
use hearth_kinds::{Folder, HealthIssueStatus, Share, User};
use hearth_meta::node::MAIN;
use hearth_meta::{ObjectRef, Timestamp};
use serde::{Deserialize, Serialize};
use tokio::sync::Mutex;

use crate::private_file;

mod schedule;

pub(crate) use schedule::Occasion;
use schedule::Search;

/// The annotation with a User's [`Setting`] as JSON.
pub(crate) const ANNOTATION: &str = "hearth.dev/phone-backup";
/// The name of the health check.
pub(crate) const CHECK: &str = "phone-backup";
/// The last uploads are saved, because users move photos out of their camera folders.
const LOG_FILE: &str = "phone-uploads.json";
/// Slightly more than the backend's own limit for a search.
const TIMEOUT: Duration = Duration::from_secs(15);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Setting {
    pub(crate) share: String,
    pub(crate) path: FilePath,
    pub(crate) warn: bool,
    /// When the folder was chosen. Older files are not uploads.
    pub(crate) since: Timestamp,
}

impl Setting {
    pub(crate) fn of(user: &Object) -> Option<Self> {
        serde_json::from_str(user.annotation(ANNOTATION)?).ok()
    }

    /// Identifies one choice of a folder by one user.
    fn key(&self, user: &Object) -> String {
        format!("{} {}", user.uid(), self.since)
    }
}

/// Lists the enabled users who have a phone backup.
pub(crate) fn list_settings(store: &Store) -> Vec<(Arc<Object>, Setting)> {
    let users = store.list(&Query::of::<User>()).items.into_iter();
    let enabled = users.filter(|user| user.spec_of::<User>().is_some_and(|spec| spec.enabled));
    enabled.filter_map(|user| Setting::of(&user).map(|setting| (user, setting))).collect()
}

/// Whether a health issue is about this user's phone. Members may see such an issue in full.
pub(crate) fn is_issue_of(issue: &HealthIssueStatus, user: &str) -> bool {
    issue.check == CHECK && issue.affects == [ObjectRef::cluster("User", user)]
}

/// Returns the Share if the user can write to it over SMB.
pub(crate) fn find_writable_share(store: &Store, user: &Object, name: &str) -> Option<Share> {
    let object = store.list(&Query::of::<Share>()).items.into_iter().find(|share| share.name() == name)?;
    let share: Share = object.typed().ok()?;
    let is_writer = share.spec.write.iter().any(|writer| writer == user.name());
    (is_writer && user.spec_of::<User>()?.allow.contains(&Allow::Files)).then_some(share)
}

/// The last upload to each camera folder, and the last search of it. Clones share their state.
#[derive(Clone, Default)]
pub struct UploadLog(Arc<Mutex<Option<Records>>>);

/// Both maps use [`Setting::key`].
struct Records {
    uploads: BTreeMap<String, Timestamp>,
    searches: BTreeMap<String, Search>,
}

impl UploadLog {
    /// Reports the state of a phone backup, after searching its folder if that is due. The IP address is left to the caller.
    pub(crate) async fn describe(
        &self,
        (store, backends): (&Store, &Backends),
        (user, setting): (&Object, &Setting),
        occasion: Occasion,
    ) -> PhoneBackup {
        // Holding the lock lets only one search run at a time.
        let mut guard = self.0.lock().await;
        let records = guard.get_or_insert_with(|| Records::load(store));
        let (key, share) = (setting.key(user), find_writable_share(store, user, &setting.share));
        let obstacle = match &share {
            Some(share) if share.status.as_ref().is_none_or(|it| !it.available) => {
                Some(Obstacle::ShareUnavailable)
            }
            Some(share) => records.refresh((store, backends), (&key, setting), share, occasion).await.err(),
            None => Some(Obstacle::NoAccess),
        };
        let last_upload = records.uploads.get(&key).copied();
        let address = share.and_then(|share| share.status?.address);
        // A date from a clock that was ahead would suppress the warning until then.
        let now = store.clock().now();
        let since = setting.since.min(now.saturating_sub(store.age_of(setting.since)).unwrap_or(now));
        PhoneBackup {
            user: user.name().to_owned(),
            server: address.and_then(|address| Some(address.split('/').nth(2)?.to_owned())),
            ip_address: None,
            share: setting.share.clone(),
            path: setting.path.as_str().to_owned(),
            warn: setting.warn,
            state: schedule::state(since, last_upload, obstacle, now),
            last_upload_at: last_upload.map(|time| time.to_string()),
            obstacle,
        }
    }
}

impl Records {
    /// Without the file, the next search finds the last upload among the photos that are still in the folder.
    fn load(store: &Store) -> Self {
        let text = private_file::read(&store.data_dir().join(LOG_FILE)).ok().flatten().unwrap_or_default();
        Self { uploads: serde_json::from_str(&text).unwrap_or_default(), searches: BTreeMap::new() }
    }

    fn save(&mut self, store: &Store) {
        let users = store.list(&Query::of::<User>()).items;
        let keys = Vec::from_iter(users.iter().filter_map(|user| Some(Setting::of(user)?.key(user))));
        self.uploads.retain(|key, _| keys.contains(key));
        self.searches.retain(|key, _| keys.contains(key));
        let text = serde_json::json!(self.uploads).to_string();
        if let Err(error) = private_file::write(&store.data_dir().join(LOG_FILE), &text) {
            tracing::warn!(%error, "cannot save the times of phone uploads");
        }
    }

    async fn refresh(
        &mut self,
        (store, backends): (&Store, &Backends),
        (key, setting): (&str, &Setting),
        share: &Share,
        occasion: Occasion,
    ) -> Result<(), Obstacle> {
        let (clock, now) = (store.clock(), store.clock().now());
        // An upload in the future was recorded while the clock was wrong.
        self.uploads.retain(|_, time| !schedule::is_in_future(*time, now));
        let known = self.uploads.get(key).copied();
        let since = known.unwrap_or(setting.since);
        let (at, folder) = locate(store, share, &setting.path).ok_or(Obstacle::FolderUnavailable)?;
        let resting_disk = find_resting_disk(store, backends, &folder, occasion).await;
        if let Some(last) = self.searches.get(key).filter(|last| !last.is_due(occasion, since, now)) {
            // A search is expensive, but one lookup shows whether the folder was renamed or has returned.
            let was_missing = last.result == Err(Obstacle::FolderMissing);
            if !matches!(resting_disk, Ok(None)) || was_missing == is_missing(store, backends, &at).await {
                return last.result;
            }
        }
        if let Some(disk) = resting_disk? {
            // The folder cannot have returned without waking its disk.
            return if self.searches.get(key).is_some_and(|last| last.result == Err(Obstacle::FolderMissing)) {
                Err(Obstacle::FolderMissing)
            } else if schedule::rules_out_upload(disk.idle_seconds) {
                Ok(())
            } else {
                Err(Obstacle::DiskAsleep)
            };
        }
        let began = clock.elapsed();
        let search = backends.files.find_latest_arrival(&at, since.as_second());
        let found = clock.timeout(TIMEOUT, search).await.and_then(Result::ok);
        let result = match found {
            Some(latest) if latest.is_cut_short => Err(Obstacle::FolderTooLarge),
            Some(latest) if latest.at.is_none() && is_missing(store, backends, &at).await => {
                Err(Obstacle::FolderMissing)
            }
            Some(_) => Ok(()),
            None => Err(Obstacle::FolderUnavailable),
        };
        let duration = clock.elapsed().saturating_sub(began);
        self.searches.insert(key.to_owned(), Search { at: now, duration, result });
        let latest = found.and_then(|latest| Timestamp::from_second(latest.at?).ok());
        if let Some(time) = latest.filter(|time| Some(*time) > known) {
            self.uploads.insert(key.to_owned(), time);
            self.save(store);
        }
        result
    }
}

/// A search finds nothing in a folder that is absent, just as in one without new photos.
async fn is_missing(store: &Store, backends: &Backends, at: &FileRef) -> bool {
    let found = store.clock().timeout(TIMEOUT, backends.files.inspect(at)).await;
    found.and_then(Result::ok).is_some_and(|file| file.is_none_or(|file| !file.is_directory))
}

/// Returns the camera folder, and the Folder that contains it.
fn locate(store: &Store, share: &Share, path: &FilePath) -> Option<(FileRef, Arc<Object>)> {
    let (namespace, (name, subfolder)) =
        (share.metadata.namespace.as_deref()?, split_reference(&share.spec.folder));
    let object = store.on_node(MAIN).get(&Key::of::<Folder>(namespace, name))?;
    let folder = FolderRef {
        namespace: namespace.to_owned(),
        name: name.to_owned(),
        path: object.spec_of::<Folder>()?.path.clone(),
    };
    let top = FileTop::Shared { folder, subfolder: subfolder.to_owned() };
    Some((FileRef { top, path: path.clone() }, object))
}

/// Returns the Folder's disk if it must be left alone.
async fn find_resting_disk(
    store: &Store,
    backends: &Backends,
    folder: &Object,
    occasion: Occasion,
) -> Result<Option<SleepReport>, Obstacle> {
    let path = folder.status_of::<Folder>().and_then(|status| status.path.as_deref());
    let Some((disk, _)) = path.and_then(split_path) else { return Ok(None) };
    let reports = store.clock().timeout(TIMEOUT, crate::drive_sleep::read(store, backends, MAIN)).await;
    let reports = reports.and_then(Result::ok).ok_or(Obstacle::FolderUnavailable)?;
    let report = reports.items.into_iter().find(|report| report.kind == "Disk" && report.name == disk);
    Ok(report.filter(|report| schedule::is_resting(report.state, report.idle_seconds, occasion)))
}
