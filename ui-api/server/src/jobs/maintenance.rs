//! Describes the jobs that catch up by themselves: backups, pruning, restore tests, scrubs, renewals and copies.

use hearth_api::jobs::JobKind;
use hearth_controllers::support::silence::Silence;
use hearth_engine::{Object, Query, Store, pause};
use hearth_kinds::backup_target::{BackupTargetStatus, TestResult};
use hearth_kinds::disk::{DiskLayout, SCRUB_INTERVAL, Upkeep};
use hearth_kinds::domain::{DomainCheckName, DomainCheckResult};
use hearth_kinds::{Backup, BackupTarget, BackupTargetSpec, Disk, Domain, Restore};
use hearth_meta::{Reason, SignedDuration, Timestamp};

use super::{Job, Schedule, state_of};
use crate::certificates::{RENEW_BEFORE_EXPIRY, VALIDITY, read_certificate_expiry};

const DAY: SignedDuration = SignedDuration::from_hours(24);

pub(super) fn list_jobs(store: &Store) -> Vec<Job> {
    let mut jobs = list_target_jobs(store);
    jobs.extend(store.list(&Query::of::<Disk>()).items.iter().filter_map(|disk| describe_scrub(store, disk)));
    jobs.extend(store.list(&Query::of::<Domain>()).items.iter().filter_map(|it| describe_renewal(store, it)));
    jobs.extend(read_certificate_expiry(store.data_dir()).map(|expiry| {
        let due = expiry.checked_sub(RENEW_BEFORE_EXPIRY).ok();
        Job {
            last_success: expiry.checked_sub(VALIDITY).ok(),
            next_run: due,
            schedule: due.map_or(Schedule::Idle, Schedule::At),
            ..Job::new(JobKind::CertificateRenewal, None)
        }
    }));
    let copies = store.copy_status();
    jobs.push(Job {
        state: state_of(false, copies.error.is_some(), false),
        last_success: copies.newest,
        ..Job::new(JobKind::ConfigurationCopy, None)
    });
    jobs
}

/// A job that works on this object.
pub(super) fn job_of(kind: JobKind, object: &Object) -> Job {
    let created = object.metadata.creation_timestamp.as_ref().map(|time| time.0);
    Job { created, ..Job::new(kind, Some(object.key().reference())) }
}

/// Whether Hearth leaves this object alone at present.
pub(crate) fn is_paused(store: &Store, object: &Object) -> bool {
    let now = store.clock().now();
    object.is_terminating()
        || store.observe_only().is_some()
        || pause::of_namespace(store, &object.key().namespace, now)
            .or(pause::of_object(object, now))
            .is_some()
}

pub(super) fn list_target_jobs(store: &Store) -> Vec<Job> {
    let mut jobs = Vec::new();
    for object in &store.list(&Query::of::<BackupTarget>()).items {
        let (Some(spec), Some(status)) =
            (object.spec_of::<BackupTarget>(), object.status_of::<BackupTarget>())
        else {
            continue;
        };
        let target =
            Target { store, object, spec, status, is_paused: spec.suspend || is_paused(store, object) };
        jobs.push(target.describe_backup());
        jobs.extend((!spec.append_only).then(|| target.describe_pruning()));
        jobs.extend((spec.restore_test.every_days > 0).then(|| target.describe_restore_test()));
    }
    jobs
}

struct Target<'a> {
    store: &'a Store,
    object: &'a Object,
    spec: &'a BackupTargetSpec,
    status: &'a BackupTargetStatus,
    is_paused: bool,
}

impl Target<'_> {
    fn interval(&self) -> SignedDuration {
        self.spec.schedule.every_hours.map_or(DAY, |hours| SignedDuration::from_hours(hours.into()))
    }

    fn next_backup(&self) -> Option<Timestamp> {
        self.status.next_backup_at.as_ref().map(|time| time.0)
    }

    /// Whether the target has an issue that also explains why nothing else runs on it.
    fn is_out_of_order(&self) -> bool {
        use Reason as R;
        let reason = self.status.common.reason;
        self.status.repository_id.is_none()
            || matches!(reason, Some(R::BackupTargetUnavailable | R::BackupOverdue | R::BackupDamaged))
    }

    fn describe_backup(&self) -> Job {
        let is_running = self.store.all_of::<Backup>().iter().any(|backup| {
            backup.spec.target == self.object.name()
                && backup.status.as_ref().is_none_or(|status| !status.run.is_finished())
        });
        let has_failed = self.status.last_attempt.as_ref().is_some_and(|attempt| attempt.failure.is_some());
        Job {
            state: state_of(self.is_paused, has_failed, is_running),
            last_success: self.status.last_success.as_ref().map(|backup| backup.time.0),
            next_run: self.next_backup(),
            schedule: Schedule::Every(self.interval()),
            ..job_of(JobKind::Backup, self.object)
        }
    }

    /// Pruning is the last step of each backup.
    fn describe_pruning(&self) -> Job {
        let pruning = self.status.pruning.as_ref();
        let last_success = pruning.and_then(|it| it.last_success_at.as_ref()).map(|time| time.0);
        let last_backup = self.status.last_success.as_ref().map(|backup| backup.time.0);
        let is_behind = last_success.is_some() && last_success < last_backup;
        Job {
            state: state_of(self.is_paused, pruning.is_some_and(|it| it.is_failing()), false),
            last_success,
            next_run: self.next_backup(),
            schedule: if is_behind { Schedule::Every(self.interval()) } else { Schedule::Idle },
            is_blocked: self.is_out_of_order(),
            cause: pruning.and_then(|it| it.failure.clone()),
            ..job_of(JobKind::Pruning, self.object)
        }
    }

    fn describe_restore_test(&self) -> Job {
        let is_running = self.store.all_of::<Restore>().iter().any(|restore| {
            restore.spec.test
                && restore.spec.target == self.object.name()
                && restore.status.as_ref().is_none_or(|status| !status.run.is_finished())
        });
        let (last, interval) =
            (self.status.last_restore_test.as_ref(), DAY * self.spec.restore_test.every_days);
        let has_failed = last.is_some_and(|test| test.result == TestResult::Failed && !test.repaired);
        let next_run = match last.filter(|test| !test.repaired) {
            Some(test) => test.time.0.checked_add(if has_failed { DAY } else { interval }).ok(),
            // The first test follows a backup.
            None => self.status.last_attempt.as_ref().map(|backup| backup.time.0).or(self.next_backup()),
        };
        Job {
            state: state_of(self.is_paused, has_failed, is_running),
            last_success: last.filter(|test| test.result != TestResult::Failed).map(|test| test.time.0),
            next_run,
            schedule: if has_failed { Schedule::Idle } else { Schedule::Every(interval) },
            is_blocked: self.is_out_of_order() || self.status.last_attempt.is_none(),
            ..job_of(JobKind::RestoreTest, self.object)
        }
    }
}

fn describe_scrub(store: &Store, disk: &Object) -> Option<Job> {
    let status = disk.status_of::<Disk>().filter(|status| status.layout == Some(DiskLayout::Mirrored))?;
    let is_paused = disk.spec_of::<Disk>()?.ejected || is_paused(store, disk);
    let is_running = status.upkeep.is_some_and(|upkeep| upkeep.task == Upkeep::Scrub);
    let last_success = status.scrubbed_at.as_ref().map(|time| time.0);
    Some(Job {
        state: state_of(is_paused, false, is_running),
        last_success,
        next_run: last_success.and_then(|time| time.checked_add(SCRUB_INTERVAL).ok()),
        schedule: Schedule::Every(SCRUB_INTERVAL),
        is_blocked: status.mount_point.is_none()
            || matches!(status.common.reason, Some(Reason::MirrorDegraded | Reason::StepFailed))
            || Silence::find(store, disk.node()).is_some(),
        ..job_of(JobKind::Scrub, disk)
    })
}

fn describe_renewal(store: &Store, domain: &Object) -> Option<Job> {
    let status = domain.status_of::<Domain>()?;
    let certificate = status.certificate.as_ref();
    let has_failed = status
        .checks
        .iter()
        .any(|check| check.name == DomainCheckName::Certificate && check.result == DomainCheckResult::Failed);
    Some(Job {
        state: state_of(is_paused(store, domain), has_failed, false),
        last_success: certificate.and_then(|it| it.not_before.as_ref()).map(|time| time.0),
        next_run: certificate.map(|it| it.renew_at.0),
        schedule: certificate.map_or(Schedule::Idle, |it| Schedule::At(it.renew_at.0)),
        ..job_of(JobKind::CertificateRenewal, domain)
    })
}
