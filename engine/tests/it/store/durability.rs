//! Tests that acknowledged writes survive restarts and kills, and that an unreadable store is never replaced by a new
//! one.
#![expect(
    clippy::disallowed_methods,
    reason = "these tests read and damage the store's files, and kill their process"
)]

use std::io::{BufRead, BufReader, Write};
use std::time::Duration;

use hearth_engine::store::OpenError;
use hearth_engine::{ManualClock, Query, Store, WriteError};
use serde_json::json;
use sqlx::{Connection, Executor, SqliteConnection};
use tempfile::TempDir;

use super::crashes::helper_process;
use crate::fixtures::{TestStore, as_user, card, create_den, key, object, options};

#[tokio::test]
async fn reopens_with_all_objects() {
    let test = TestStore::new().await;
    test.lamp("a", json!({"color": "red", "room": "hall"})).await;
    test.card("c").await;
    test.delete(key("Card", "c")).await.unwrap();
    let (all, lineage) = (test.store.all(), test.store.lineage().to_owned());
    test.store.close().await;
    assert_eq!(test.create(card("d")).await.unwrap_err(), WriteError::Closed);
    let store = Store::open(options(&test.folder, &test.clock)).await.unwrap();
    assert_eq!((store.all(), store.lineage()), (all, lineage.as_str()));
    assert_eq!(store.resource_version(), 4, "even if the newest change is a deletion");
}

#[tokio::test]
async fn rejects_second_process() {
    let test = TestStore::new().await;
    let second = Store::open(options(&test.folder, &test.clock)).await;
    assert!(matches!(second.err(), Some(OpenError::InUse(_))));
}

/// Simulates a database tool that leaves a transaction open.
#[tokio::test]
async fn writes_fail_while_another_program_locks_database() {
    let test = TestStore::new().await;
    let file = test.folder.path().join("store.db");
    let mut other = SqliteConnection::connect(&format!("sqlite://{}", file.display())).await.unwrap();
    other.execute("BEGIN IMMEDIATE").await.unwrap();
    let (waits, ()) = tokio::join!(test.create(card("soon")), async {
        tokio::time::sleep(Duration::from_millis(500)).await;
        other.execute("COMMIT").await.unwrap();
    });
    waits.unwrap();
    other.execute("BEGIN IMMEDIATE").await.unwrap();
    let refused = test.create(card("never")).await.unwrap_err();
    assert!(matches!(&refused, WriteError::Storage(why) if why.contains("locked")), "{refused:?}");
    assert!(
        test.store.get(&key("Card", "never")).is_none() && test.store.get(&key("Card", "soon")).is_some()
    );
    other.execute("ROLLBACK").await.unwrap();
    test.create(card("later")).await.unwrap();
    other.close().await.unwrap();
    let (before, test) = (test.store.all(), test.reopen().await);
    assert_eq!(test.store.all(), before);
    assert!(test.store.get(&key("Card", "never")).is_none());
}

async fn open_error(description: &str, damage: impl AsyncFnOnce(&TempDir)) -> OpenError {
    let test = TestStore::new().await;
    test.store.close().await;
    let TestStore { store, clock, folder } = test;
    drop(store);
    damage(&folder).await;
    let refused = Store::open(options(&folder, &clock)).await;
    refused.err().unwrap_or_else(|| panic!("{description}: the store opened"))
}

/// Replaces the database and removes its write-ahead log.
fn replace(folder: &TempDir, content: &str) {
    for log in ["store.db-wal", "store.db-shm"] {
        // The log files exist only until the last connection is closed.
        let _ = std::fs::remove_file(folder.path().join(log));
    }
    std::fs::write(folder.path().join("store.db"), content).unwrap();
}

#[tokio::test]
async fn rejects_unreadable_store() {
    let error = open_error("no file", async |folder: &TempDir| {
        std::fs::remove_file(folder.path().join("store.db")).unwrap();
    });
    assert!(matches!(error.await, OpenError::Missing { .. }));
    let error = open_error("no key", async |folder: &TempDir| {
        std::fs::remove_file(folder.path().join("store.key")).unwrap();
    });
    assert!(matches!(error.await, OpenError::File { .. }));
    let error = open_error("another key", async |folder: &TempDir| {
        std::fs::write(folder.path().join("store.key"), [7; 32]).unwrap();
    });
    assert!(matches!(error.await, OpenError::Key { .. }), "a key of another store");
    let error = open_error("not a database", async |folder: &TempDir| {
        replace(folder, &"not a database at all ".repeat(1000));
    });
    assert!(matches!(error.await, OpenError::Damaged { .. }));
    let error = open_error("an empty file", async |folder: &TempDir| replace(folder, ""));
    assert!(matches!(error.await, OpenError::Missing { .. }));
    let error = open_error("a newer store", async |folder: &TempDir| {
        let file = format!("sqlite://{}", folder.path().join("store.db").display());
        let mut connection = SqliteConnection::connect(&file).await.unwrap();
        sqlx::query("PRAGMA user_version = 99").execute(&mut connection).await.unwrap();
        connection.close().await.unwrap();
    });
    assert!(matches!(error.await, OpenError::Newer { found: 99, .. }));
    let error = open_error("an unreadable intent", async |folder: &TempDir| {
        let file = format!("sqlite://{}", folder.path().join("store.db").display());
        let mut connection = SqliteConnection::connect(&file).await.unwrap();
        sqlx::query("INSERT INTO intents (uid, body) VALUES ('u', '{}')")
            .execute(&mut connection)
            .await
            .unwrap();
        connection.close().await.unwrap();
    });
    assert!(matches!(error.await, OpenError::Damaged { .. }), "an unreadable intent");
}

#[tokio::test]
async fn finishes_interrupted_first_start() {
    let folder = TempDir::new().unwrap();
    std::fs::write(folder.path().join("store.db"), "").unwrap();
    let clock = ManualClock::new(hearth_meta::Timestamp::UNIX_EPOCH);
    Store::open(options(&folder, &clock)).await.unwrap();
}

#[tokio::test]
async fn concurrent_writes_share_commits() {
    let test = TestStore::new().await;
    let log_size = || std::fs::metadata(test.folder.path().join("store.db-wal")).unwrap().len();
    let start = log_size();
    test.card("one").await;
    let one = log_size() - start;
    let start = log_size();
    let writes = (0..64).map(|n| test.create(card(&format!("c{n}"))));
    for written in futures::future::join_all(writes).await {
        written.unwrap();
    }
    let many = log_size() - start;
    assert!(many < one * 16, "64 writes took {many} bytes of the log, a single one {one}");
}

const CHILD: &str = "HEARTH_TEST_WRITES_IN";

/// Not a test: the process that the next test kills.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "a process that another test starts"]
async fn helper_process_writes_until_killed() {
    let Some(folder) = std::env::var_os(CHILD) else { return };
    let clock = std::sync::Arc::new(hearth_engine::SystemClock::start());
    let options =
        hearth_engine::OpenOptions { data_dir: folder.into(), kinds: crate::fixtures::kinds(), clock };
    let store = Store::open(options).await.unwrap();
    create_den(&store).await;
    let writer = |writer: usize| {
        let store = store.clone();
        async move {
            for n in 0..u64::MAX {
                let name = format!("w{writer}-{n}");
                let created = store.create(object(card(&name)), &as_user()).await.unwrap();
                let line = format!("acknowledged {} {name}\n", created.resource_version());
                std::io::stdout().lock().write_all(line.as_bytes()).unwrap();
            }
        }
    };
    futures::future::join_all((0..8).map(writer)).await;
}

#[tokio::test]
async fn keeps_acknowledged_writes_after_kill() {
    for acknowledged in [1, 50, 400] {
        let folder = TempDir::new().unwrap();
        let mut child = helper_process("store::durability::helper_process_writes_until_killed")
            .env(CHILD, folder.path())
            .spawn()
            .unwrap();
        let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map_while(Result::ok);
        let mut reported = Vec::new();
        let parse = |line: String| line.split("acknowledged ").nth(1).map(str::to_owned);
        while reported.len() < acknowledged {
            reported.extend(parse(lines.next().expect("it writes until it is killed")));
        }
        child.kill().unwrap();
        // Includes the lines up to the kill, except the last one, which may be incomplete.
        reported.extend(lines.filter_map(parse));
        child.wait().unwrap();
        reported.pop();
        let clock = ManualClock::new(hearth_meta::Timestamp::UNIX_EPOCH);
        let store = Store::open(options(&folder, &clock)).await.unwrap();
        let kept: std::collections::BTreeMap<_, _> = store
            .list(&Query::of_kind("Card"))
            .items
            .iter()
            .map(|o| (o.name().to_owned(), o.resource_version()))
            .collect();
        for line in &reported {
            let (version, name) = line.split_once(' ').unwrap();
            assert_eq!(kept.get(name).map(ToString::to_string).as_deref(), Some(version), "{name}");
        }
        let mut versions: Vec<_> = kept.values().copied().collect();
        versions.sort_unstable();
        assert_eq!(
            versions,
            (2..=store.resource_version()).collect::<Vec<_>>(),
            "complete batches without gaps"
        );
    }
}
