//! Restricts an automatic update to the package versions and image builds that have reached the app's minimum age, and
//! predicts when that update starts. [`super::candidates`] tracks their ages.

use hearth_charts::package::version_order;
use hearth_engine::controller::spec_hash;
use hearth_kinds::app::{AvailableUpdate, UpdateCandidate, UpdatePolicy};
use hearth_kinds::revision::RevisionImage;
use hearth_kinds::{App, Power};
use hearth_meta::{SignedDuration, Text, Time, Timestamp, text};
use k8s_openapi::jiff::tz::TimeZone;

use super::baseline::Baseline;
use super::candidates::{MinimumAge, is_build_of};
use super::policy::{self, Action};
use crate::apps::catalog::Entries;
use crate::apps::install::source::Source;
use crate::apps::install::versions;

/// How much longer than its minimum age an app may stay outdated before its status says so.
const MAX_EXTRA_WAIT: SignedDuration = SignedDuration::from_hours(7 * 24);

/// An automatic update, and exactly what it installs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Selection {
    pub(super) action: Action,
    /// The package version for [`Action::InstallPackage`]; `None` for the latest one.
    pub(super) version: Option<UpdateCandidate>,
    /// The builds to install. Other services get the latest build of their tags.
    pub(super) builds: Vec<RevisionImage>,
}

/// What is known about the newer versions of one app.
pub(super) struct Offer<'a> {
    pub(super) app: &'a App,
    pub(super) baseline: &'a Baseline,
    pub(super) found: &'a AvailableUpdate,
    /// The running builds that their tags point to again, instead of the builds that are held back.
    pub(super) withdrawn: &'a [RevisionImage],
    pub(super) candidates: &'a [UpdateCandidate],
    pub(super) age: &'a MinimumAge<'a>,
}

impl Offer<'_> {
    /// Returns the next automatic update, and how long it still has to wait. `action` is what the policy would request
    /// without a minimum age.
    pub(super) fn find_next(&self, action: Action) -> Option<(Selection, SignedDuration)> {
        if self.age.duration.is_zero() {
            return Some((Selection { action, version: None, builds: Vec::new() }, SignedDuration::ZERO));
        }
        let mut waits = Vec::from_iter(self.candidates.iter().map(|it| self.age.remaining(it)));
        waits.push(SignedDuration::ZERO);
        waits.sort();
        waits.into_iter().find_map(|wait| Some((self.select(action, wait)?, wait)))
    }

    /// Returns the update that is possible after `wait`.
    fn select(&self, action: Action, wait: SignedDuration) -> Option<Selection> {
        let old_enough = Vec::from_iter(self.candidates.iter().filter(|it| self.age.remaining(it) <= wait));
        let find_build = |latest: &RevisionImage| {
            let build = old_enough.iter().rfind(|it| is_build_of(it, latest))?;
            Some(RevisionImage { digest: build.digest.clone(), ..latest.clone() })
        };
        let images = Vec::from_iter(self.found.images.iter().filter_map(find_build));
        if action == Action::Retry {
            let builds = complete(images, self.withdrawn.iter().chain(self.baseline.images()));
            return Some(Selection { action, version: None, builds });
        }
        let offered =
            self.found.version.as_deref().filter(|_| action == Action::InstallPackage).map(version_order);
        let version = offered.and_then(|offered| {
            let mut versions = old_enough.iter().copied().filter(|it| it.service.is_none());
            versions.rfind(|it| version_order(&it.name) <= offered).cloned()
        });
        let only_builds = AvailableUpdate { images, ..AvailableUpdate::default() };
        let action = if version.is_some() {
            Action::InstallPackage
        } else {
            // A version that failed is not retried while its replacement waits.
            policy::decide(self.app, self.baseline, &only_builds).ok()?.filter(|it| *it == Action::Pull)?
        };
        Some(Selection {
            action,
            version,
            builds: complete(only_builds.images, self.baseline.running.iter()),
        })
    }
}

/// Adds the present builds of the other services, whose tags may point to a build that is too new.
fn complete<'a>(
    mut builds: Vec<RevisionImage>,
    present: impl Iterator<Item = &'a RevisionImage>,
) -> Vec<RevisionImage> {
    for image in present.filter(|image| !image.reference.contains('@')) {
        if builds.iter().all(|build| build.service != image.service) {
            builds.push(image.clone());
        }
    }
    builds
}

/// Records in `found` when the next automatic update starts, if it has to `wait` this long for its minimum age.
pub(super) fn announce(
    found: &mut AvailableUpdate,
    app: &App,
    wait: SignedDuration,
    (now, zone): (Timestamp, &TimeZone),
) {
    let is_automatic = app.spec.updates.as_ref().is_some_and(|it| it.policy == UpdatePolicy::Auto);
    if !is_automatic || app.spec.state != Power::Running {
        return;
    }
    found.awaits_minimum_age = !wait.is_zero();
    // Whole minutes keep the status from changing with each check.
    let round_up = if found.awaits_minimum_age { 59 } else { 0 };
    let second = now.as_second().saturating_add(wait.as_secs()).saturating_add(round_up) / 60 * 60;
    let earliest = Timestamp::from_second(second).ok().map(|time| time.to_zoned(zone.clone()));
    let start = earliest.and_then(|earliest| {
        let opening = policy::next_window(app, &earliest)?;
        Some(if found.awaits_minimum_age { opening.max(earliest.timestamp()) } else { opening })
    });
    found.install_at = start.map(Time);
}

/// Asks for a user if the catalog keeps replacing a package before it reaches the minimum age. A replaced version is no
/// longer available, and the replacement may be its fix.
pub(super) fn describe_long_wait(found: &AvailableUpdate, age: &MinimumAge<'_>) -> Option<Text> {
    let outdated_for = (age.age_of)(found.since.as_ref()?.0);
    let is_stuck =
        found.version.is_some() && found.awaits_minimum_age && outdated_for > age.duration + MAX_EXTRA_WAIT;
    is_stuck.then(|| {
        text!(
            VersionsTooNew,
            "The app has been outdated for over a week, but its latest version is still too new for an automatic update. \
             Update it manually, or shorten the waiting period."
        )
    })
}

/// Updates the candidates of an app's package. `offered` are the tags that the latest version is chosen from, and
/// `published` are those in the registry, if it has responded.
pub(super) fn track_package(
    known: Vec<UpdateCandidate>,
    (app, catalog): (&App, &Entries),
    (offered, published): (&[String], Option<&[String]>),
    age: &MinimumAge<'_>,
) -> Vec<UpdateCandidate> {
    let latest = versions::find_newer(catalog, app, offered).map(|source| UpdateCandidate {
        tag: versions::followed_tag(&source.package),
        ..age.new_candidate(&source.package.file.spec.version, &hash_version(&source))
    });
    age.track_versions(known, latest, |candidate| {
        let tag = candidate.tag.clone().filter(|tag| published.is_none_or(|tags| tags.contains(tag)));
        is_installable(candidate, (app, catalog), tag.as_slice())
    })
}

/// Whether an update with these tags leads to exactly this package version.
pub(super) fn is_installable(
    candidate: &UpdateCandidate,
    (app, catalog): (&App, &Entries),
    tags: &[String],
) -> bool {
    versions::find_newer(catalog, app, tags).is_some_and(|source| hash_version(&source) == candidate.digest)
}

/// The Compose file counts too, because a package can pin another build without changing its version.
fn hash_version(source: &Source) -> String {
    spec_hash(&(&source.package.file.spec.version, &source.catalog_version, &source.package.compose))
}
