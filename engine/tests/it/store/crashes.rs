//! Kills a process that writes, copies and restores, at random moments. No acknowledged write is lost, and
//! resourceVersions have no gaps and are never reused.
#![expect(clippy::disallowed_methods, reason = "these tests start and kill their own process, in real time")]

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Arc;

use hearth_engine::store::{CopyInfo, Deletion, Preconditions, Replacement, verify};
use hearth_engine::{Object, OpenOptions, Query, Store, SystemClock};
use proptest::prelude::*;
use proptest::test_runner::Config;
use serde_json::json;
use tempfile::TempDir;

use crate::fixtures::{as_user, card, create_den, key, kinds, object};

const CHILD: &str = "HEARTH_TEST_WRITES_AT_RANDOM_IN";
const SEED: &str = "HEARTH_TEST_SEED";

/// The command that runs an ignored test of this program as a process of its own, with its output piped.
pub(super) fn helper_process(test: &str) -> Command {
    let mut command = Command::new(std::env::current_exe().unwrap());
    command.args(["--ignored", "--exact", test, "--nocapture"]).stdout(Stdio::piped()).stderr(Stdio::null());
    command
}

async fn open(folder: &Path) -> Store {
    let clock = Arc::new(SystemClock::start());
    Store::open(OpenOptions { data_dir: folder.to_owned(), kinds: kinds(), clock }).await.unwrap()
}

/// Not a test: the process that the next test kills. It creates, updates and deletes cards and copies the store.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "a process that another test starts"]
async fn helper_process_writes_randomly_until_killed() {
    let Some(folder) = std::env::var_os(CHILD) else { return };
    let mut seed: u64 = std::env::var(SEED).unwrap().parse().unwrap();
    let store = open(Path::new(&folder)).await;
    if store.get(&key("Namespace", "den")).is_none() {
        create_den(&store).await;
    }
    let copying = store.clone();
    tokio::spawn(async move {
        for n in 0..u64::MAX {
            let file = copying.data_dir().join(format!("copy-{n}.db"));
            // Fails if a killed process left a copy of this name.
            if copying.copy_to(&file).await.is_ok() {
                std::fs::rename(file, copying.data_dir().join("copy.db")).unwrap();
            }
        }
    });
    let report = |line: String| std::io::stdout().lock().write_all(line.as_bytes()).unwrap();
    loop {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        let name = format!("c{}", (seed >> 33) % 20);
        let at = key("Card", &name);
        let written = match (store.get(&at), (seed >> 40) % 4) {
            (None, _) => store.create(object(card(&name)), &as_user()).await,
            (Some(_), 0) => {
                let deletion = Deletion { key: at, preconditions: Preconditions::default() };
                store.delete(deletion, &as_user()).await
            }
            (Some(old), 1) => store.update_status(&at, old.uid(), json!({"n": seed})).await,
            (Some(_), _) => {
                let change = move |old: &Object| {
                    let mut new = old.clone();
                    new.body.insert(
                        "spec".into(),
                        json!({"n": seed, "text": "x".repeat((seed >> 50) as usize % 3000)}),
                    );
                    Ok(new)
                };
                store.update(&at, &as_user(), change).await
            }
        };
        let written = written.unwrap();
        let state = if store.get(&key("Card", &name)).is_some() { "exists" } else { "deleted" };
        report(format!("acknowledged {} {name} {state}\n", written.resource_version()));
    }
}

/// The acknowledged writes of a killed process: the newest version of each card, and whether it exists.
fn run_and_kill(folder: &Path, seed: u64, acknowledged: usize) -> BTreeMap<String, (u64, bool)> {
    let mut child = helper_process("store::crashes::helper_process_writes_randomly_until_killed")
        .env(CHILD, folder)
        .env(SEED, seed.to_string())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map_while(Result::ok);
    let parse = |line: String| line.split("acknowledged ").nth(1).map(str::to_owned);
    let mut reported = Vec::new();
    while reported.len() < acknowledged {
        reported.extend(parse(lines.next().expect("it writes until it is killed")));
    }
    child.kill().unwrap();
    reported.extend(lines.filter_map(parse));
    child.wait().unwrap();
    let mut newest = BTreeMap::new();
    for line in reported {
        // The last line may be incomplete.
        if let [version, name, state @ ("exists" | "deleted")] = line.split(' ').collect::<Vec<_>>()[..] {
            newest.insert(name.to_owned(), (version.parse().unwrap(), state == "exists"));
        }
    }
    newest
}

/// The versions of all changes that are kept, in order.
async fn versions(store: &Store) -> Vec<u64> {
    let file = store.data_dir().join("store.db");
    let options = format!("sqlite://{}?mode=ro", file.display());
    let mut connection = <sqlx::SqliteConnection as sqlx::Connection>::connect(&options).await.unwrap();
    let found: Vec<i64> =
        sqlx::query_scalar("SELECT rv FROM changes ORDER BY rv").fetch_all(&mut connection).await.unwrap();
    found.into_iter().map(i64::unsigned_abs).collect()
}

async fn round(folder: &Path, seed: u64, acknowledged: usize, highest: &mut u64) {
    let reported = run_and_kill(folder, seed, acknowledged);
    let store = open(folder).await;
    for (name, (version, exists)) in &reported {
        let found = store.get(&key("Card", name)).map(|card| card.resource_version());
        match found {
            // The last write may be committed without being reported.
            Some(found) => {
                assert!(found > *version || (*exists && found == *version), "{name}: {found} {version}")
            }
            None => assert!(!exists || store.resource_version() > *version, "{name} is lost"),
        }
    }
    let last = reported.values().map(|(version, _)| *version).max().unwrap_or(0);
    assert!(store.resource_version() >= last && last > *highest, "no version is reused: {last} {highest}");
    *highest = store.resource_version();
    store.close().await;
}

async fn kill_and_restore(seeds: &[(u64, usize, bool)]) {
    let folder = TempDir::new().unwrap();
    let data = folder.path().join("data");
    let (mut highest, mut restored) = (0, 0);
    for (seed, acknowledged, restores) in seeds {
        round(&data, *seed, *acknowledged, &mut highest).await;
        let store = open(&data).await;
        let versions = versions(&store).await;
        let gaps = versions.windows(2).filter(|pair| pair[1] != pair[0] + 1).count();
        assert!(gaps <= restored, "only a restore skips versions: {versions:?}");
        assert_eq!(versions.iter().collect::<BTreeSet<_>>().len(), versions.len());
        assert_eq!(store.observe_only().is_some(), restored > 0, "a killed store is not an older copy");
        store.close().await;
        drop(store);
        let copy = data.join("copy.db");
        if *restores && copy.exists() {
            let info = restore(&data, &copy).await;
            restored += 1;
            let store = open(&data).await;
            assert!(store.observe_only().unwrap().starts_with("Restored"));
            assert!(store.resource_version() > highest.min(info.resource_version));
            let all = store.list(&Query::of_kind("Card")).items;
            assert!(
                all.iter().all(|card| card.resource_version() <= info.resource_version),
                "only objects of the copy"
            );
            highest = highest.max(store.resource_version());
            store.close().await;
        }
    }
}

async fn restore(data: &Path, copy: &Path) -> CopyInfo {
    let info = verify(copy, &data.join("store.key")).await.unwrap();
    let replacement = Replacement::begin(data).unwrap();
    std::fs::rename(copy, replacement.parts().join("store.db")).unwrap();
    replacement.verify().await.unwrap();
    replacement.install("Restored from a copy", hearth_meta::Timestamp::UNIX_EPOCH).await.unwrap();
    info
}

proptest! {
    #![proptest_config(Config { cases: 4, ..Config::default() })]
    #[test]
    fn kills_and_restores_lose_no_write_and_reuse_no_version(
        seeds in proptest::collection::vec((any::<u64>(), 1_usize..120, any::<bool>()), 2..4)
    ) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(kill_and_restore(&seeds));
    }
}

/// Not a test: the process that the next test kills.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "a process that another test starts"]
async fn helper_process_restores_until_killed() {
    let Some(folder) = std::env::var_os(RESTORES) else { return };
    let data = Path::new(&folder).join("data");
    println!("started");
    for copy in ["a.db", "b.db"].iter().cycle() {
        let replacement = Replacement::begin(&data).unwrap();
        std::fs::copy(Path::new(&folder).join(copy), replacement.parts().join("store.db")).unwrap();
        replacement.install(copy, hearth_meta::Timestamp::UNIX_EPOCH).await.unwrap();
        std::fs::remove_dir_all(data.join("replaced")).unwrap();
    }
}

const RESTORES: &str = "HEARTH_TEST_RESTORES_IN";

#[tokio::test]
async fn killed_restore_leaves_old_or_new_store() {
    let folder = TempDir::new().unwrap();
    let data = folder.path().join("data");
    let store = open(&data).await;
    create_den(&store).await;
    for name in ["a", "b"] {
        store.create(object(card(name)), &as_user()).await.unwrap();
        store.copy_to(&folder.path().join(format!("{name}.db"))).await.unwrap();
    }
    store.close().await;
    drop(store);
    let mut outcomes = BTreeSet::new();
    // Kills later in each round until a restore has completed, since its duration depends on the machine.
    for n in 0_u64..100 {
        if n >= 20 && outcomes.len() > 1 {
            break;
        }
        let mut child = helper_process("store::crashes::helper_process_restores_until_killed")
            .env(RESTORES, folder.path())
            .spawn()
            .unwrap();
        let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map_while(Result::ok);
        lines.find(|line| line.contains("started")).expect("it starts");
        tokio::time::sleep(std::time::Duration::from_micros(n * n * 100)).await;
        child.kill().unwrap();
        child.wait().unwrap();
        let store = open(&data).await;
        let names: Vec<String> =
            store.list(&Query::of_kind("Card")).items.iter().map(|c| c.name().to_owned()).collect();
        let expected: &[&str] = match store.observe_only().as_deref() {
            Some("a.db") => &["a"],
            Some("b.db") | None => &["a", "b"],
            other => panic!("{other:?}"),
        };
        assert_eq!(names, expected, "killed after {n}");
        outcomes.insert(store.observe_only());
        store.close().await;
    }
    assert!(outcomes.len() > 1, "some restores were complete: {outcomes:?}");
}
