//! The contents of `scenario.toml`, which explains the fields.

use std::collections::BTreeMap;
use std::path::Path;

use hearth_simulation::random::Random;
use regex::Regex;
use serde::{Deserialize, Deserializer};
use serde_json::Value;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Scenario {
    pub(super) short_run: String,
    pub(super) quiet_seconds: u64,
    pub(super) wake_minutes: Vec<[u64; 2]>,
    pub(super) window_minutes: [u64; 2],
    pub(super) disruptive_calls: Pattern,
    pub(super) lasting_issues: Pattern,
    pub(super) days_between: Releases,
    pub(super) objects: Vec<Value>,
    pub(super) jobs: Vec<Job>,
    pub(super) remedies: Vec<Remedy>,
    pub(super) bounds: BTreeMap<String, Bound>,
    recovery: Episode,
    episodes: Vec<Episode>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Releases {
    pub(super) app_versions: usize,
    pub(super) security_updates: usize,
    pub(super) hearth_versions: usize,
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Episode {
    pub(super) name: String,
    days: [u64; 2],
    pub(super) is_off: bool,
    pub(super) has_nights_off: bool,
    pub(super) has_power_cuts: bool,
    pub(super) clock_error_hours: i64,
    pub(super) starts_with_boot: bool,
    pub(super) starts_with_releases: bool,
    pub(super) has_no_system_updates: bool,
    pub(super) are_targets_away: bool,
    pub(super) is_registry_down: bool,
    pub(super) is_update_source_down: bool,
    pub(super) security_failure: Option<String>,
    pub(super) failing_transfers: Vec<String>,
    pub(super) failing_calls: Vec<String>,
    pub(super) must_report: Vec<Pattern>,
    pub(super) is_recovery: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Job {
    pub(super) evidence: String,
    pub(super) period_hours: u64,
    pub(super) patience_days: u64,
    pub(super) issues: Pattern,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Remedy {
    pub(super) issues: Pattern,
    pub(super) action: Action,
}

#[derive(Clone, Copy, Debug, Deserialize)]
pub(super) enum Action {
    ConfirmKeys,
    ConfirmTime,
    AcceptFutureDates,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Bound {
    pub(super) max: u64,
    #[serde(default)]
    pub(super) per_year: u64,
}

#[derive(Clone)]
pub(super) struct Pattern(pub(super) Regex);

impl<'de> Deserialize<'de> for Pattern {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Regex::new(&String::deserialize(deserializer)?).map(Self).map_err(serde::de::Error::custom)
    }
}

/// A number from the first to the last.
pub(super) fn choose(random: &mut Random, [first, last]: [u64; 2]) -> u64 {
    first + random.next() % (last - first + 1)
}

impl Scenario {
    pub(super) fn load() -> Self {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/simulation/years/scenario.toml");
        toml::from_str(&std::fs::read_to_string(path).unwrap()).unwrap_or_else(|error| panic!("{error}"))
    }

    /// Parses `NAME:DAYS,NAME:DAYS`.
    pub(super) fn parse_episodes(&self, list: &str) -> Vec<(Episode, u64)> {
        let parse = |entry: &str| {
            let (name, days) = entry.split_once(':')?;
            let episode =
                self.episodes.iter().chain([&self.recovery]).find(|episode| episode.name == name)?;
            let (mut episode, days): (Episode, u64) = (episode.clone(), days.parse().ok()?);
            // A shortened episode may end before its issues are due.
            if days < episode.days[0] {
                episode.must_report.clear();
            }
            Some((episode, days))
        };
        let entries = list.split(',');
        entries.map(|entry| parse(entry).unwrap_or_else(|| panic!("{entry:?} is not EPISODE:DAYS"))).collect()
    }

    /// Rounds of all episodes in random order, each followed by a recovery, for at least this many days.
    pub(super) fn choose_episodes(&self, days: u64, random: &mut Random) -> Vec<(Episode, u64)> {
        let (mut chosen, mut round): (Vec<(Episode, u64)>, Vec<Episode>) = (Vec::new(), Vec::new());
        while chosen.iter().map(|(_, days)| days).sum::<u64>() < days {
            if round.is_empty() {
                round.clone_from(&self.episodes);
            }
            let next = round.swap_remove(random.below(round.len()));
            for episode in [next, self.recovery.clone()] {
                let length = choose(random, episode.days);
                chosen.push((episode, length));
            }
        }
        chosen
    }
}
