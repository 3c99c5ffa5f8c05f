//! The one answer to "is this safe?", which every screen, command and notification shows.
//!
//! [`Situation::assess`] is a pure function. `read` collects its input from the store and the machines, for each
//! request, so that a moved folder or a pulled drive changes the answer at once. It wakes no disk.

use std::collections::{BTreeMap, BTreeSet};

use hearth_api::safety::{DiskSafety, ItemBackup, ItemSafety, PlaceSafety, Rating, Safety, TargetSafety};
use hearth_backends::repositories;
use hearth_backends::saved_item::is_future;
use hearth_backends::sensors::Mount;
use hearth_controllers::operations::backups::Inclusion;
use hearth_controllers::operations::backups::sources::covers;
use hearth_kinds::backup::Item;
use hearth_kinds::backup_target::LatestBackup;
use hearth_kinds::hardware::Hardware;
use hearth_kinds::{BackupTarget, BackupTargetStatus};
use hearth_meta::node::MAIN;
use hearth_meta::{SignedDuration, Text, Timestamp, text};

mod read;
mod site;
#[cfg(test)]
mod tests;

use site::{Presence, Separation, Site};

const MAX_NAMED: usize = 5;
/// How late the first backup of an item may be.
const GRACE: SignedDuration = SignedDuration::from_hours(24);

pub(crate) struct Situation {
    now: Timestamp,
    items: Vec<Data>,
    targets: Vec<BackupTarget>,
    /// The Disks by name, and without a name the disk of Hearth's own data.
    disks: Vec<(Option<String>, Site)>,
    /// The items of the apps that have data outside their volumes.
    outside_volumes: BTreeSet<String>,
    /// Those of the main machine.
    mounts: Vec<Mount>,
    /// The file systems on the main machine that could hold a repository.
    attached: Vec<repositories::Disk>,
}

/// An app, a Folder or the home.
struct Data {
    item: String,
    uid: Option<String>,
    created_at: Option<Timestamp>,
    /// Fingerprints of the directories that hold its data now.
    sources: BTreeSet<String>,
    /// When a Folder last left a directory behind.
    path_changed_at: Option<Timestamp>,
    site: Site,
    /// The items of the Folders that an app's data directories have become.
    folders: Vec<String>,
    inclusion: Inclusion,
}

impl Data {
    /// Whether a backup of the same object was made from the directories that hold its data now.
    fn is_saved_in(&self, backup: &LatestBackup) -> bool {
        if backup.sources.is_empty() {
            // Earlier releases did not record the directories.
            return self.path_changed_at.is_none_or(|time| time <= backup.time.0);
        }
        covers(&backup.sources, &self.sources)
    }
}

pub(crate) enum Place {
    /// The UUID of a file system.
    Disk(String),
    Folder(String),
}

/// A target, and where it is now.
struct Located<'a> {
    name: &'a str,
    target: &'a BackupTarget,
    status: BackupTargetStatus,
    site: Site,
    presence: Presence,
}

impl Situation {
    pub(crate) fn assess(&self) -> Safety {
        let targets = Vec::from_iter(self.targets.iter().map(|target| self.locate(target)));
        let mut items = Vec::from_iter(self.items.iter().map(|data| self.assess_item(data, &targets)));
        let own = BTreeMap::from_iter(items.iter().map(|item| (item.item.clone(), item.rating)));
        for (item, data) in items.iter_mut().zip(&self.items) {
            let of_folders = data.folders.iter().filter_map(|folder| own.get(folder).copied());
            item.rating =
                of_folders.filter(|rating| *rating != Rating::Excluded).fold(item.rating, Rating::max);
        }
        items.sort_by_key(|item| (item.rating == Rating::Excluded, std::cmp::Reverse(item.rating)));
        let (rating, names) = find_worst(items.iter().map(|item| (item.item.as_str(), item.rating)));
        let included = items.iter().filter(|item| item.rating != Rating::Excluded);
        let times = included.map(|item| item.backups.first()?.time.as_deref()?.parse::<Timestamp>().ok());
        let excluded = Vec::from_iter(
            items.iter().filter(|it| it.rating == Rating::Excluded).map(|it| it.item.as_str()),
        );
        Safety {
            rating,
            message: match rating {
                _ if targets.is_empty() => text!(NothingIsBackedUp, "nothing is backed up"),
                Rating::Safe if items.iter().any(|item| item.is_requested == Some(false)) => text!(
                    AllSafeExceptLeftOut,
                    "everything is backed up to separate hardware, except {names}",
                    names = name_items(&excluded)
                ),
                Rating::Safe => describe(rating, &excluded),
                _ => describe(rating, &names),
            },
            backed_up_at: times.min().flatten().map(|time| time.to_string()),
            targets: targets.iter().map(|target| assess_target(target, &items)).collect(),
            disks: self
                .disks
                .iter()
                .map(|(disk, site)| self.assess_disk(disk.clone(), site, &targets))
                .collect(),
            items,
        }
    }

    pub(crate) fn assess_place(&self, place: &Place) -> PlaceSafety {
        let hardware = match place {
            Place::Disk(uuid) => site::find_attached(&self.attached, uuid),
            Place::Folder(path) => Some(site::find_below(&self.mounts, path)),
        };
        let site = Site::on(
            MAIN,
            hardware.unwrap_or_else(|| vec![Hardware::unknown("a disk that is not plugged in")]),
        );
        let included = self.items.iter().filter(|data| data.inclusion.is_included());
        let shared = included.filter(|data| data.site.separation(&site) == Separation::Shared);
        PlaceSafety { holds: shared.map(|data| data.item.clone()).collect(), hardware: site.hardware }
    }

    /// Whether the status of this target is an issue already.
    pub(crate) fn reports_fault(&self, target: &str) -> bool {
        let target = self.targets.iter().find(|it| it.metadata.name.as_deref() == Some(target));
        let status = target.and_then(|target| target.status.as_ref());
        let reason = status.and_then(|status| status.common.reason);
        use hearth_meta::Reason as R;
        matches!(
            reason,
            Some(
                R::BackupTargetUnavailable
                    | R::BackupFailed
                    | R::BackupOverdue
                    | R::BackupsVanished
                    | R::BackupDamaged
            )
        )
    }

    /// Whether the item's disk is unavailable, which is an issue already.
    pub(crate) fn is_unavailable(&self, item: &str) -> bool {
        self.items.iter().any(|data| data.item == item && data.site.is_missing)
    }

    fn locate<'a>(&self, target: &'a BackupTarget) -> Located<'a> {
        let status = target.status.clone().unwrap_or_default();
        let (hardware, mut presence) =
            site::find_target(&target.spec.location, &status.hardware, &self.mounts, &self.attached);
        // Whatever has taken the data may have taken the backups too.
        if presence == Presence::Unplugged
            && self.items.iter().any(|data| data.site.is_missing && data.site.node == MAIN)
        {
            presence = Presence::Disconnected;
        }
        let name = target.metadata.name.as_deref().unwrap_or_default();
        Located { name, target, status, site: Site::on(MAIN, hardware), presence }
    }

    fn assess_item(&self, data: &Data, targets: &[Located<'_>]) -> ItemSafety {
        let mut backups = Vec::from_iter(targets.iter().map(|target| self.assess_backup(data, target)));
        backups.sort_by_key(|backup| (backup.rating, std::cmp::Reverse(backup.time.clone())));
        let without_target = match data.inclusion {
            Inclusion::NotRequested => Rating::Excluded,
            Inclusion::Undecided => Rating::Undecided,
            Inclusion::Always | Inclusion::Requested => Rating::NoBackup,
        };
        let best = backups.first().map_or(without_target, |backup| backup.rating);
        let best =
            if self.outside_volumes.contains(&data.item) { best.max(Rating::OutsideVolumes) } else { best };
        // A target that has not seen the change yet must not hide it.
        let has_changed = targets.iter().any(|target| target.has_mass_change(&data.item));
        ItemSafety {
            item: data.item.clone(),
            rating: if has_changed { best.max(Rating::Changed) } else { best },
            hardware: data.site.hardware.clone(),
            backups,
            is_requested: (data.inclusion != Inclusion::Always)
                .then_some(data.inclusion == Inclusion::Requested),
        }
    }

    fn assess_backup(&self, data: &Data, target: &Located<'_>) -> ItemBackup {
        let status = &target.status;
        let is_usable =
            matches!(target.presence, Presence::There | Presence::Unplugged) && status.unusable.is_none();
        let of_object =
            status.latest.iter().find(|latest| latest.item == data.item && latest.uid == data.uid);
        let latest = of_object.filter(|latest| data.is_saved_in(latest));
        let separation = data.site.separation(&target.site);
        let rating = match latest {
            _ if target.excludes(data) => Rating::Excluded,
            _ if data.inclusion == Inclusion::Undecided => Rating::Undecided,
            Some(_) if target.presence == Presence::Missing => Rating::Missing,
            Some(_) if target.presence == Presence::Disconnected => Rating::Disconnected,
            Some(_) if status.unusable.is_some() => Rating::Unusable,
            Some(latest) if latest.newer_is_damaged => Rating::Damaged,
            Some(latest) if target.may_have_lost_newer(latest) => Rating::Missing,
            Some(_) if target.has_failed_test(&data.item) => Rating::TestFailed,
            Some(_) if separation == Separation::Shared => Rating::SameHardware,
            Some(_) if target.has_mass_change(&data.item) => Rating::Changed,
            Some(latest) if self.is_overdue(latest) => Rating::Overdue,
            Some(_) if separation == Separation::Unknown => Rating::UnknownHardware,
            Some(_) => Rating::Safe,
            None if status.damage.as_ref().is_some_and(|damage| damage.items.contains(&data.item)) => {
                Rating::Damaged
            }
            None if status.vanished.as_ref().is_some_and(|gone| gone.items.contains(&data.item)) => {
                Rating::Missing
            }
            None if is_usable
                && separation != Separation::Shared
                && self.is_first_backup_ahead(data, of_object, status) =>
            {
                Rating::Pending
            }
            None => Rating::NoBackup,
        };
        let latest = latest.filter(|_| is_usable);
        let field = |read: fn(&LatestBackup) -> String| latest.map(read);
        ItemBackup {
            target: target.name.to_owned(),
            rating,
            backup: field(|it| it.backup.clone()),
            snapshot: field(|it| it.snapshot.clone()),
            time: field(|it| it.time.0.to_string()),
        }
    }

    /// The age of a future-dated backup is unknown.
    fn is_overdue(&self, backup: &LatestBackup) -> bool {
        backup.overdue_at.0 <= self.now || is_future(&backup.time, self.now)
    }

    /// `former` is a backup of the same object from before it had its current directories.
    fn is_first_backup_ahead(
        &self,
        data: &Data,
        former: Option<&LatestBackup>,
        status: &BackupTargetStatus,
    ) -> bool {
        let is_untried = status.last_attempt.as_ref().is_none_or(|attempt| {
            // Creation times have whole seconds.
            data.created_at.is_some_and(|created_at| attempt.time.0.as_second() <= created_at.as_second())
        });
        former.map_or(is_untried, |former| !self.is_overdue(former))
            && status.next_backup_at.as_ref().is_some_and(|next| self.now.duration_since(next.0) < GRACE)
    }

    fn assess_disk(&self, disk: Option<String>, site: &Site, targets: &[Located<'_>]) -> DiskSafety {
        let shares = |target: &&Located<'_>| site.separation(&target.site) == Separation::Shared;
        let is_endangered = |data: &&Data| {
            let including = Vec::from_iter(targets.iter().filter(|target| !target.excludes(data)));
            data.uid.is_some() && !including.is_empty() && including.iter().all(shares)
        };
        DiskSafety {
            disk,
            hardware: site.hardware.clone(),
            targets: targets.iter().filter(shares).map(|target| target.name.to_owned()).collect(),
            endangers: self.items.iter().filter(is_endangered).map(|data| data.item.clone()).collect(),
        }
    }
}

impl Located<'_> {
    fn excludes(&self, data: &Data) -> bool {
        data.inclusion == Inclusion::NotRequested
            || self.target.spec.exclude.iter().any(|excluded| excluded.parse::<Item>() == data.item.parse())
    }

    /// Whether backups of the item have vanished, and it has not been backed up since.
    fn may_have_lost_newer(&self, latest: &LatestBackup) -> bool {
        let vanished = self.status.vanished.as_ref();
        vanished.is_some_and(|gone| gone.items.contains(&latest.item) && latest.time < gone.since)
    }

    fn has_failed_test(&self, item: &str) -> bool {
        self.status.failed_tests.iter().any(|test| test.item.as_deref() == Some(item))
    }

    fn has_mass_change(&self, item: &str) -> bool {
        self.status.mass_changes.iter().any(|change| change.item == item)
    }
}

fn assess_target(target: &Located<'_>, items: &[ItemSafety]) -> TargetSafety {
    let own = |item: &'_ ItemSafety| {
        item.backups.iter().find(|backup| backup.target == target.name).map(|it| it.rating)
    };
    let (rating, names) = find_worst(items.iter().filter_map(|item| Some((item.item.as_str(), own(item)?))));
    TargetSafety {
        name: target.name.to_owned(),
        rating,
        items: names.into_iter().filter(|_| rating != Rating::Safe).map(str::to_owned).collect(),
        hardware: target.site.hardware.clone(),
        is_unplugged: target.presence != Presence::There,
    }
}

/// The worst rating of the items that are not excluded, and the items that have it.
fn find_worst<'a>(items: impl Iterator<Item = (&'a str, Rating)> + Clone) -> (Rating, Vec<&'a str>) {
    let ratings = items.clone().map(|(_, rating)| rating).filter(|rating| *rating != Rating::Excluded);
    let worst = ratings.max().unwrap_or(Rating::Excluded);
    (worst, items.filter(|(_, rating)| *rating == worst).map(|(item, _)| item).collect())
}

fn name_items(items: &[&str]) -> Text {
    let mut names = Text::verbatim(items[..items.len().min(MAX_NAMED)].join(", "));
    if items.len() > MAX_NAMED {
        names = text!(NamesAndMore, "{names} and {count} more", count = items.len() - MAX_NAMED);
    }
    names
}

/// A sentence about some items, which for `Safe` are the excluded ones.
pub(crate) fn describe(rating: Rating, items: &[&str]) -> Text {
    let names = name_items(items);
    match rating {
        Rating::Safe if items.is_empty() => text!(AllSafe, "everything is backed up to separate hardware"),
        Rating::Safe => {
            text!(
                AllSafeExcept,
                "everything is backed up to separate hardware, except {names}, which you excluded"
            )
        }
        Rating::OutsideVolumes => {
            text!(NotAllDataInVolumes, "the data outside the volumes of {names} is not backed up")
        }
        Rating::UnknownHardware => {
            text!(HardwareUnknown, "Hearth cannot tell whether the backup of {names} is on separate hardware")
        }
        Rating::Overdue => text!(BackupTooOld, "the last backup of {names} is too old"),
        Rating::Changed => text!(MostFilesChanged, "many files in {names} have changed or disappeared"),
        Rating::Pending => text!(FirstBackupPending, "the first backup of {names} has not run yet"),
        Rating::Undecided => {
            text!(NasBackupUndecided, "files that apps or users save to the NAS in {names} are not backed up")
        }
        Rating::SameHardware => {
            text!(BackupOnSameDrive, "the only backup of {names} is on the same disk as the data")
        }
        Rating::TestFailed => text!(TestCouldNotRestore, "the restore test failed for {names}"),
        Rating::Unusable => {
            text!(TargetDoesNotWork, "the backup target for {names} is not working")
        }
        Rating::Disconnected => text!(BackupDiskDisconnected, "the backup disk for {names} is not connected"),
        Rating::Missing => text!(BackupsAreMissing, "the backups of {names} are missing"),
        Rating::Damaged => text!(BackupsAreDamaged, "the backups of {names} are damaged"),
        Rating::NoBackup => text!(NoCompleteBackup, "there is no complete backup of {names}"),
        Rating::Excluded => text!(AllExcluded, "everything is excluded from backups"),
    }
}
