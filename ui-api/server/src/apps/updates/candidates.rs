//! Tracks when each new package version and image build of an app was first found. The functions are pure.
//!
//! Every candidate has its own age. If only the latest one counted, an app with daily releases would never be updated.
//! Each list is ordered from the oldest candidate to the latest.

use hearth_kinds::app::UpdateCandidate;
use hearth_kinds::revision::RevisionImage;
use hearth_meta::{SignedDuration, Time, Timestamp};

#[cfg(test)]
mod tests;

/// The limit for each service, and for the package.
const MAX_CANDIDATES: usize = 8;

/// An app's minimum age, and the clock that measures it.
pub(super) struct MinimumAge<'a> {
    pub(super) duration: SignedDuration,
    pub(super) now: Timestamp,
    /// Returns the age of a timestamp, without clock jumps.
    pub(super) age_of: &'a dyn Fn(Timestamp) -> SignedDuration,
}

impl MinimumAge<'_> {
    /// Returns how much longer a candidate has to wait.
    pub(super) fn remaining(&self, candidate: &UpdateCandidate) -> SignedDuration {
        (self.duration - self.age(&candidate.first_seen_at)).max(SignedDuration::ZERO)
    }

    /// Returns a candidate that is found now.
    pub(super) fn new_candidate(&self, name: &str, digest: &str) -> UpdateCandidate {
        UpdateCandidate {
            service: None,
            name: name.to_owned(),
            tag: None,
            digest: digest.to_owned(),
            replaces: None,
            first_seen_at: self.stamp(),
        }
    }

    /// Updates the builds of one service. `installed` is the build that runs or is held back, and `latest` is the newer
    /// build that its tag points to. `is_certain` is whether the registries have responded.
    pub(super) fn track_builds(
        &self,
        known: &[UpdateCandidate],
        installed: &RevisionImage,
        latest: Option<&RevisionImage>,
        is_certain: bool,
    ) -> Vec<UpdateCandidate> {
        let mut builds = Vec::from_iter(known.iter().filter(|it| is_build_of(it, installed)).cloned());
        // A build from before the installed one would be a downgrade.
        match builds.iter().position(|build| build.digest == installed.digest) {
            Some(index) => builds = builds.split_off(index + 1),
            None => builds.retain(|build| build.replaces.as_ref() == Some(&installed.digest)),
        }
        // A publisher withdraws builds by moving the tag back.
        match latest {
            Some(latest) => match builds.iter().position(|build| build.digest == latest.digest) {
                Some(index) => builds.truncate(index + 1),
                None => builds.push(UpdateCandidate {
                    service: Some(latest.service.clone()),
                    ..self.new_candidate(&latest.reference, &latest.digest)
                }),
            },
            None if is_certain => builds.clear(),
            None => {}
        }
        for build in &mut builds {
            build.replaces = Some(installed.digest.clone());
        }
        self.tidy(builds)
    }

    /// Updates the package versions. `is_installable` is whether the catalog and the registry still offer a version.
    pub(super) fn track_versions(
        &self,
        known: Vec<UpdateCandidate>,
        latest: Option<UpdateCandidate>,
        is_installable: impl Fn(&UpdateCandidate) -> bool,
    ) -> Vec<UpdateCandidate> {
        let mut versions = Vec::from_iter(known.into_iter().filter(is_installable));
        let new = latest.filter(|latest| versions.iter().all(|it| it.digest != latest.digest));
        versions.extend(new);
        self.tidy(versions)
    }

    /// Restarts ages that cannot be measured, and limits the length of a list.
    fn tidy(&self, mut candidates: Vec<UpdateCandidate>) -> Vec<UpdateCandidate> {
        for candidate in &mut candidates {
            // A clock that was ahead on another server could otherwise delay the update for years.
            if candidate.first_seen_at.0 > self.now && self.age(&candidate.first_seen_at).is_zero() {
                candidate.first_seen_at = self.stamp();
            }
        }
        while candidates.len() > MAX_CANDIDATES {
            candidates.remove(self.find_least_useful(&candidates));
        }
        candidates
    }

    /// The first candidate stays until the second is old enough, so that one always reaches the minimum age. Otherwise
    /// the one with the closest neighbors is dropped, which keeps the rest evenly spread.
    fn find_least_useful(&self, candidates: &[UpdateCandidate]) -> usize {
        if candidates.get(1).is_some_and(|second| self.remaining(second).is_zero()) {
            return 0;
        }
        let ages = Vec::from_iter(candidates.iter().map(|it| self.age(&it.first_seen_at)));
        let gaps = ages.iter().zip(ages.iter().skip(2)).map(|(before, after)| *before - *after);
        gaps.enumerate().min_by_key(|(_, gap)| *gap).map_or(0, |(index, _)| index + 1)
    }

    fn age(&self, time: &Time) -> SignedDuration {
        (self.age_of)(time.0)
    }

    /// The stored form has no fractions of a second.
    fn stamp(&self) -> Time {
        Time(Timestamp::from_second(self.now.as_second()).unwrap_or(self.now))
    }
}

pub(super) fn is_build_of(candidate: &UpdateCandidate, image: &RevisionImage) -> bool {
    candidate.service.as_ref() == Some(&image.service) && candidate.name == image.reference
}
