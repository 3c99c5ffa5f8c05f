//! The promise itself: after each of many random days, whatever Hearth calls backed up is restored and compared.
//!
//! The server is a process with real restic. One target is on a USB disk, and one on the Disk that the folders move to and
//! from. `home` has the machine, `days` what happens to it, and this file what must hold.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use serde_json::Value;

use crate::test_server::{SeededRandom, TestServer, on_real};

mod days;
mod home;

use home::{FOLDERS, Home, TARGETS};

const KEPT_DAYS: usize = 3;

/// What the test knows about a target without asking Hearth.
#[derive(Default)]
struct Knowledge {
    /// The checksums of a folder's files by the name of each backup and the item.
    saved: BTreeMap<(String, String), String>,
    /// The directory that a folder had set as its path, by the name of each backup and the item.
    paths: BTreeMap<(String, String), String>,
    /// The date and the snapshot of each complete backup by item, since the repository was last tampered with.
    complete: BTreeMap<String, Vec<(i64, String)>>,
    /// Hearth may not know yet, until its next backup.
    has_deleted_file: bool,
    has_deleted_snapshot: bool,
    /// Hearth may not know yet, until it has read those bytes.
    has_unread_damage: bool,
    /// The items that were scrambled since their last complete backup.
    scrambled: Vec<String>,
}

struct Story<'a> {
    home: Home<'a>,
    random: SeededRandom,
    known: [Knowledge; 2],
    day: u64,
    /// The date that the clock shows today, in days from the real date. All correct dates are in the past.
    date: i64,
    /// How many backups were restored and compared.
    compared: usize,
}

#[test]
#[ignore = "needs the real machine"]
fn real_what_is_called_backed_up_comes_back() {
    on_real(async |server| assert!(live(server, 1, 3).await > 0));
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_backups_come_back_with_new_seeds() {
    let minutes = std::env::var("HEARTH_BACKUP_MINUTES").ok().and_then(|minutes| minutes.parse().ok());
    let duration = Duration::from_mins(minutes.unwrap_or(20));
    let (began, mut seed) = (Instant::now(), SeededRandom::seed_from_env());
    while began.elapsed() < duration {
        on_real(async |server| _ = live(server, seed, 25).await);
        seed = seed.wrapping_add(1);
    }
}

#[expect(clippy::print_stdout, reason = "the seed is needed to repeat a failure")]
async fn live(server: &TestServer, seed: u64, days: u64) -> usize {
    println!("HEARTH_TEST_SEED={seed}");
    let (home, random) = (Home::set_up(server).await, SeededRandom::with_seed(seed));
    let mut story = Story { home, random, known: Default::default(), day: 0, date: 0, compared: 0 };
    for day in 0..days {
        story.day = day;
        story.set_clock(-i64::try_from(days - day).unwrap());
        Box::pin(story.live_one_day()).await;
        story.check_promise();
    }
    println!("{} backups were restored and compared", story.compared);
    story.compared
}

impl Story<'_> {
    fn check_promise(&mut self) {
        let safety = self.home.ask("hearth/v1/safety");
        for item in safety["items"].as_array().unwrap() {
            let (name, backups) = (item["item"].as_str().unwrap(), item["backups"].as_array().unwrap());
            let safe = Vec::from_iter(backups.iter().filter(|backup| backup["rating"] == "Safe"));
            assert!(item["rating"] != "Safe" || !safe.is_empty(), "{item:#}");
            for backup in safe {
                let target = TARGETS.iter().position(|target| backup["target"] == *target).unwrap();
                assert!(!self.home.shares_drive(name, target), "{name} is safe on its own drive: {item:#}");
                let saved = (backup["backup"].as_str().unwrap().to_owned(), name.to_owned());
                if let Some(path) = self.known[target].paths.get(&saved) {
                    assert_eq!(*path, self.home.own_path(name), "{name} is safe with another path: {item:#}");
                }
                self.check_restores(target, name, (&backup["backup"], &backup["snapshot"]));
            }
        }
        for (target, name) in TARGETS.into_iter().enumerate() {
            let status = self.home.status("backuptargets", name);
            for change in status["massChanges"].as_array().into_iter().flatten() {
                let (item, snapshot) =
                    (change["item"].as_str().unwrap(), change["keptSnapshot"].as_str().unwrap());
                // It is held until the test accepts it or tampers with the repository.
                if self.known[target]
                    .complete
                    .get(item)
                    .is_some_and(|all| all.iter().any(|(_, id)| id == snapshot))
                {
                    self.check_restores(target, item, (&change["keptBackup"], &change["keptSnapshot"]));
                }
            }
            self.check_retention(target);
        }
    }

    fn check_restores(&mut self, target: usize, item: &str, (backup, snapshot): (&Value, &Value)) {
        let known = &self.known[target];
        match self.home.restore(target, snapshot.as_str().unwrap()) {
            Ok(files) if FOLDERS.contains(&item) => {
                let expected = &known.saved[&(backup.as_str().unwrap().to_owned(), item.to_owned())];
                assert_eq!(files, *expected, "{item} of {backup} has other files");
                self.compared += 1;
            }
            Ok(_) => {}
            Err(_) if known.has_deleted_file || known.has_unread_damage => {}
            Err(error) => panic!("{item} of {backup} is called backed up, and does not come back: {error}"),
        }
    }

    fn check_retention(&self, target: usize) {
        let present = self.home.in_repository(target, "ls snapshots || true").unwrap();
        for (item, complete) in &self.known[target].complete {
            let mut days = BTreeSet::new();
            for (day, snapshot) in complete.iter().rev().filter(|(day, _)| days.insert(*day)).take(KEPT_DAYS)
            {
                assert!(
                    present.contains(snapshot),
                    "the complete backup of {item} from day {day} was removed"
                );
            }
        }
    }

    /// Notes what a Backup has saved, and checks that it has noticed what it has to.
    fn note_backup(&mut self, target: usize, name: &str, run: &Value) {
        let (status, known) = (self.home.status("backuptargets", TARGETS[target]), &mut self.known[target]);
        let items = run["items"].as_array().into_iter().flatten();
        for (item, result) in items.map(|item| (item["item"].as_str().unwrap(), item)) {
            if FOLDERS.contains(&item) {
                known.saved.insert((name.to_owned(), item.to_owned()), self.home.checksums(item));
                known.paths.insert((name.to_owned(), item.to_owned()), self.home.own_path(item));
            }
            if result["phase"] == "Succeeded" && status["damage"].is_null() && !known.has_unread_damage {
                let complete = known.complete.entry(item.to_owned()).or_default();
                let has_finding =
                    status["massChanges"].as_array().into_iter().flatten().any(|it| it["item"] == item);
                let was_scrambled = known.scrambled.iter().any(|it| it == item);
                assert!(
                    has_finding || !was_scrambled || complete.is_empty(),
                    "{item} was scrambled unnoticed: {status:#}"
                );
                assert!(
                    self.date <= 0 || status["futureDated"].is_object(),
                    "the date is not reported: {status:#}"
                );
                if item == FOLDERS[0] && !has_finding {
                    let choice = self
                        .home
                        .ask(&format!("hearth/v1/backup-targets/{}/choice?item={item}", TARGETS[target]));
                    assert_eq!(
                        choice["items"][0]["snapshot"], result["snapshot"],
                        "not the newest: {choice:#}"
                    );
                }
                complete.push((self.date, result["snapshot"].as_str().unwrap().to_owned()));
            }
            known.scrambled.retain(|it| it != item || result["phase"] != "Succeeded");
        }
        if run["items"].is_array() {
            let is_reported = status["vanished"].is_object();
            assert!(
                is_reported || !known.has_deleted_snapshot,
                "a snapshot has vanished unnoticed: {status:#}"
            );
            known.has_deleted_snapshot = false;
        }
        // A backup that finds its disk away cannot notice anything.
        known.has_deleted_file &= !self.home.is_attached(target);
    }
}
