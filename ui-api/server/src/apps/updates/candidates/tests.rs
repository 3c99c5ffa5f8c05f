//! Tests of how update candidates are tracked over several days.

use hearth_kinds::app::UpdateCandidate;
use hearth_kinds::revision::RevisionImage;
use hearth_meta::{SignedDuration, Timestamp};

use super::{MAX_CANDIDATES, MinimumAge};

/// Runs `action` at this hour, with a minimum age of three days.
fn at<T>(hour: i64, action: impl FnOnce(&MinimumAge<'_>) -> T) -> T {
    let now = Timestamp::from_second(hour * 3600).unwrap();
    let age_of = |time: Timestamp| now.duration_since(time).max(SignedDuration::ZERO);
    action(&MinimumAge { duration: SignedDuration::from_hours(72), now, age_of: &age_of })
}

fn image(digest: &str) -> RevisionImage {
    RevisionImage { service: "web".into(), reference: "web:1".into(), digest: digest.into() }
}

fn track(hour: i64, known: &[UpdateCandidate], installed: &str, latest: &str) -> Vec<UpdateCandidate> {
    at(hour, |age| age.track_builds(known, &image(installed), Some(&image(latest)), true))
}

fn digests(candidates: &[UpdateCandidate]) -> Vec<&str> {
    candidates.iter().map(|it| it.digest.as_str()).collect()
}

fn three_builds() -> Vec<UpdateCandidate> {
    [(0, "b"), (24, "c"), (48, "d")]
        .into_iter()
        .fold(Vec::new(), |known, (hour, new)| track(hour, &known, "a", new))
}

#[test]
fn frequent_builds_keep_arriving_from_a_bounded_list() {
    let (mut known, mut installed) = (Vec::new(), "first".to_owned());
    for hour in 0..30 * 24 {
        known = track(hour, &known, &installed, &hour.to_string());
        assert!(known.len() <= MAX_CANDIDATES);
        if hour % 24 == 0 && hour >= 72 {
            if let Some(build) = at(hour, |age| known.iter().rfind(|it| age.remaining(it).is_zero())) {
                installed.clone_from(&build.digest);
            }
            let age = hour - installed.parse::<i64>().unwrap();
            assert!((72..=120).contains(&age), "at hour {hour}, the installed build is {age} hours old");
        }
    }
}

#[test]
fn builds_before_the_installed_one_are_dropped() {
    assert_eq!(digests(&track(50, &three_builds(), "c", "d")), ["d"]);
    // A manual update has installed a build that no check had found.
    assert_eq!(digests(&track(50, &three_builds(), "e", "f")), ["f"]);
}

#[test]
fn withdrawn_builds_are_dropped_but_survive_an_outage() {
    assert_eq!(digests(&track(50, &three_builds(), "a", "b")), ["b"]);
    for (is_certain, expected) in [(true, 0), (false, 3)] {
        let known = at(50, |age| age.track_builds(&three_builds(), &image("a"), None, is_certain));
        assert_eq!(known.len(), expected);
    }
}

#[test]
fn build_from_the_future_waits_only_the_minimum_age() {
    let known = track(10, &track(90_000, &[], "a", "b"), "a", "b");
    assert_eq!([81, 82].map(|hour| at(hour, |age| age.remaining(&known[0]).as_hours())), [1, 0]);
}

#[test]
fn replacement_in_the_catalog_waits_the_full_minimum_age() {
    let mut known = Vec::new();
    for day in 0..30_i64 {
        known = at(day * 24, |age| {
            age.track_versions(known, Some(age.new_candidate("1", &day.to_string())), |_| false)
        });
        assert_eq!(known.len(), 1);
        assert_eq!(at(day * 24, |age| age.remaining(&known[0]).as_hours()), 72, "day {day}");
    }
}
