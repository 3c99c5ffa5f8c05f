//! Damages the database files, and tests that the store then refuses to open with instructions, loads correctly, or
//! blocks all changes by controllers until a user accepts it (observe-only mode).
#![expect(clippy::disallowed_methods, reason = "these tests damage the store's files")]

use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::Arc;

use hearth_engine::store::{DiskSpace, EventQuery, HistoryRow, Intent, OpenError};
use hearth_engine::{Object, Store};
use serde_json::json;
use sqlx::{Connection, SqliteConnection};
use tempfile::TempDir;

use crate::fixtures::{TestStore, key, options};
use crate::memory::memory_dir;

/// The page size of the database.
const PAGE: u64 = 8192;

async fn connect(file: &Path) -> SqliteConnection {
    SqliteConnection::connect(&format!("sqlite://{}", file.display())).await.unwrap()
}

/// Random numbers from a seed, so that failures can be reproduced.
struct Random(u64);

impl Random {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % bound
    }
}

/// Everything that a store returns to its callers.
#[derive(Debug, PartialEq)]
struct Contents {
    objects: Vec<Arc<Object>>,
    resource_version: u64,
    intents: Vec<Option<Intent>>,
    histories: Vec<Vec<HistoryRow>>,
    lineage: String,
}

impl Contents {
    async fn of(store: &Store, names: &[Arc<Object>]) -> Result<Self, String> {
        let mut histories = Vec::new();
        for object in names {
            histories.push(store.history(&object.key()).await.map_err(|error| error.to_string())?);
        }
        Ok(Self {
            objects: store.all(),
            resource_version: store.resource_version(),
            intents: names.iter().map(|object| store.intent(object.uid())).collect(),
            histories,
            lineage: store.lineage().to_owned(),
        })
    }
}

/// A store with data in every table, and its contents.
async fn store_with_objects() -> (TestStore, Contents) {
    let test = TestStore::new().await;
    let secret = json!({"kind": "Secret", "metadata": {"name": "s", "namespace": "den"}, "data": {"a": "b"}});
    test.create(secret).await.unwrap();
    for n in 0..60 {
        let lamp = test.lamp(&format!("lamp-{n}"), json!({"color": "x".repeat(40 * n + 1)})).await;
        let status = json!({"summary": "Ready", "n": n});
        test.store.update_status(&lamp.key(), lamp.uid(), status).await.unwrap();
        test.store.record_intent(intent(lamp.uid(), n)).await.unwrap();
    }
    // SQLite does this by itself when the log has grown.
    let mut connection = connect(&test.folder.path().join("store.db")).await;
    sqlx::query("PRAGMA wal_checkpoint").execute(&mut connection).await.unwrap();
    connection.close().await.unwrap();
    for n in 0..30 {
        test.patch(key("Lamp", &format!("lamp-{n}")), json!({"spec": {"color": "blue"}})).await.unwrap();
        test.card(&format!("card-{n}")).await;
        test.delete(key("Card", &format!("card-{n}"))).await.unwrap();
    }
    let contents = Contents::of(&test.store, &test.store.all()).await.unwrap();
    (test, contents)
}

fn intent(uid: &str, n: usize) -> Intent {
    Intent {
        uid: uid.into(),
        epoch: 1,
        target: format!("target-{n}"),
        step: "paint it".into(),
        dangerous: n.is_multiple_of(2),
        opened_at: hearth_meta::Timestamp::UNIX_EPOCH,
        closed_at: None,
        last_applied: None,
    }
}

/// A copy of the files, as a killed process leaves them.
fn files_of_killed_process(test: &TestStore) -> TempDir {
    let image = memory_dir();
    for name in ["store.db", "store.db-wal", "store.db-shm", "store.key", "high-water"] {
        std::fs::copy(test.folder.path().join(name), image.path().join(name)).unwrap();
    }
    image
}

fn files_of_closed_store(test: &TestStore) -> TempDir {
    let image = memory_dir();
    for name in ["store.db", "store.key", "high-water"] {
        std::fs::copy(test.folder.path().join(name), image.path().join(name)).unwrap();
    }
    image
}

/// The result of opening a damaged store.
#[derive(Debug, PartialEq)]
enum Outcome {
    Refused,
    /// All contents are correct.
    Intact,
    ObserveOnly,
    /// It opened, and returns an error for a damaged entry of the audit log.
    HistoryError,
}

/// Opens a damaged store and panics if it returns wrong contents without any sign of damage.
async fn open(image: &TempDir, test: &TestStore, contents: &Contents, damage: &str) -> Outcome {
    let store = match Store::open(options(image, &test.clock)).await {
        Ok(store) => store,
        Err(error) => {
            let message = error.to_string();
            let folder = image.path().display();
            assert!(message.contains("hearth configuration restore"), "{damage}: {message}");
            assert!(message.contains(&format!("--data-dir {folder}")), "{damage}: {message}");
            return Outcome::Refused;
        }
    };
    // Events have no checksums; reading them must not panic.
    let _ = store.events(&EventQuery::default()).await;
    let now = Contents::of(&store, &contents.objects).await;
    let is_observe_only = store.observe_only().is_some();
    store.close().await;
    match now {
        Ok(now) if now == *contents => Outcome::Intact,
        _ if is_observe_only => Outcome::ObserveOnly,
        Ok(now) => panic!(
            "{damage}: opened with {} objects at version {} instead of {} at {}",
            now.objects.len(),
            now.resource_version,
            contents.objects.len(),
            contents.resource_version
        ),
        Err(message) => {
            assert!(message.contains("wrong checksum") || message.contains("error"), "{damage}: {message}");
            Outcome::HistoryError
        }
    }
}

#[tokio::test]
async fn truncated_log_is_detected_by_high_water_mark() {
    let (test, contents) = store_with_objects().await;
    let size = std::fs::metadata(test.folder.path().join("store.db-wal")).unwrap().len();
    let mut random = Random(1);
    let mut observe_only = 0;
    for seed in 0..60 {
        let image = files_of_killed_process(&test);
        let cut = random.below(size + 1);
        let log = std::fs::OpenOptions::new().write(true).open(image.path().join("store.db-wal")).unwrap();
        log.set_len(cut).unwrap();
        let damage = format!("seed {seed}: the log truncated to {cut} of {size} bytes");
        let outcome = open(&image, &test, &contents, &damage).await;
        observe_only += usize::from(outcome == Outcome::ObserveOnly);
    }
    assert!(observe_only > 10, "an older state is observe-only: {observe_only} of 60");
    let image = files_of_killed_process(&test);
    assert_eq!(open(&image, &test, &contents, "no damage").await, Outcome::Intact);
    // A lost intent is detected too, although intents use no version.
    let lamp = test.store.get(&key("Lamp", "lamp-1")).unwrap();
    let before = std::fs::metadata(test.folder.path().join("store.db-wal")).unwrap().len();
    test.store.record_intent(intent(lamp.uid(), 77)).await.unwrap();
    let image = files_of_killed_process(&test);
    let log = std::fs::OpenOptions::new().write(true).open(image.path().join("store.db-wal")).unwrap();
    if std::fs::metadata(test.folder.path().join("store.db-wal")).unwrap().len() > before {
        log.set_len(before).unwrap();
        let store = Store::open(options(&image, &test.clock)).await.unwrap();
        assert!(store.observe_only().unwrap().contains("the last steps"));
    }
}

#[tokio::test]
async fn detects_damaged_pages() {
    let (test, contents) = store_with_objects().await;
    test.store.close().await;
    let original = std::fs::read(test.folder.path().join("store.db")).unwrap();
    let pages = original.len() as u64 / PAGE;
    let mut outcomes = Vec::new();
    for seed in 0..100 {
        let mut random = Random(seed);
        let mut bytes = original.clone();
        let page = if seed % 10 == 0 { pages - 1 } else { random.below(pages) };
        let first = page * PAGE;
        // One byte, some bytes, or the whole page.
        let (start, count) = match seed % 3 {
            0 => (first + random.below(PAGE), 1),
            1 => (first + random.below(PAGE - 96), 1 + random.below(90)),
            _ => (first, PAGE),
        };
        for position in start..start + count {
            bytes[usize::try_from(position).unwrap()] ^= u8::try_from(1 + random.below(255)).unwrap();
        }
        let image = files_of_closed_store(&test);
        std::fs::write(image.path().join("store.db"), &bytes).unwrap();
        let damage = format!("seed {seed}: {count} bytes of page {page} of {pages}");
        outcomes.push(open(&image, &test, &contents, &damage).await);
    }
    let refused = outcomes.iter().filter(|outcome| **outcome == Outcome::Refused).count();
    assert!(refused >= 50, "{outcomes:?}");
}

#[tokio::test]
async fn detects_changed_byte_in_object() {
    let (test, contents) = store_with_objects().await;
    test.store.close().await;
    let original = std::fs::read(test.folder.path().join("store.db")).unwrap();
    let positions: Vec<usize> =
        (0..original.len() - 8).filter(|at| original[*at..].starts_with(b"\"summary\"")).collect();
    assert!(positions.len() > 60, "the statuses are not encrypted");
    for at in positions.into_iter().step_by(7) {
        let mut bytes = original.clone();
        bytes[at + 1] = b'S';
        let image = files_of_closed_store(&test);
        std::fs::write(image.path().join("store.db"), &bytes).unwrap();
        let outcome = open(&image, &test, &contents, &format!("one letter at {at}")).await;
        // Damage in free pages and old changes has no effect.
        assert!(outcome == Outcome::Refused || outcome == Outcome::Intact, "{outcome:?}");
    }
}

/// Like a user who restores the database with `cp` and does not know about its log.
#[tokio::test]
async fn rejects_copy_beside_log_of_other_time() {
    let (test, _) = store_with_objects().await;
    let copy = test.folder.path().join("copy.db");
    test.store.copy_to(&copy).await.unwrap();
    let raw = files_of_killed_process(&test);
    for n in 0..40 {
        test.patch(key("Lamp", &format!("lamp-{n}")), json!({"spec": {"color": "y".repeat(n * 50 + 1)}}))
            .await
            .unwrap();
        test.card(&format!("later-{n}")).await;
    }
    let contents = Contents::of(&test.store, &test.store.all()).await.unwrap();
    for (description, source) in [("a copy", copy), ("the file alone", raw.path().join("store.db"))] {
        let image = files_of_killed_process(&test);
        std::fs::copy(&source, image.path().join("store.db")).unwrap();
        open(&image, &test, &contents, description).await;
        // Without the newer log it opens as an older copy.
        let image = files_of_killed_process(&test);
        for log in ["store.db-wal", "store.db-shm"] {
            std::fs::remove_file(image.path().join(log)).unwrap();
        }
        std::fs::copy(&source, image.path().join("store.db")).unwrap();
        assert_eq!(open(&image, &test, &contents, description).await, Outcome::ObserveOnly);
    }
}

#[tokio::test]
async fn detects_missing_rows() {
    for sql in [
        "DELETE FROM standing WHERE name = 'lamp-7'",
        "UPDATE standing SET rv = 1 WHERE name = 'lamp-7'",
        "UPDATE standing SET name = 'lamp-77' WHERE name = 'lamp-7'",
        "DELETE FROM changes WHERE name = 'lamp-7' AND rv = (SELECT max(rv) FROM changes WHERE name = 'lamp-7')",
        "DELETE FROM changes WHERE rv = 20",
        "UPDATE history_last SET name = 'lamp-77' WHERE name = 'lamp-7'",
        "UPDATE history_last SET id = 1 WHERE name = 'lamp-7'",
        "DELETE FROM history_last WHERE name = 'lamp-7'",
        "UPDATE history_before SET before = NULL WHERE id = (SELECT id FROM history_last WHERE name = 'lamp-7')",
        "DELETE FROM history_before WHERE id = 20",
    ] {
        let (test, contents) = store_with_objects().await;
        test.store.close().await;
        let mut connection = connect(&test.folder.path().join("store.db")).await;
        assert_eq!(sqlx::query(sql).execute(&mut connection).await.unwrap().rows_affected(), 1);
        connection.close().await.unwrap();
        assert_eq!(open(&files_of_closed_store(&test), &test, &contents, sql).await, Outcome::Refused);
    }
}

#[tokio::test]
async fn detects_missing_audit_log_entry() {
    let (test, _) = store_with_objects().await;
    test.store.close().await;
    let mut connection = connect(&test.folder.path().join("store.db")).await;
    for sql in
        ["DROP TRIGGER history_no_delete", "DELETE FROM history WHERE name = 'lamp-7' AND verb = 'create'"]
    {
        sqlx::query(sql).execute(&mut connection).await.unwrap();
    }
    connection.close().await.unwrap();
    let test = test.reopen().await;
    test.store.history(&key("Lamp", "lamp-7")).await.unwrap_err();
    assert_eq!(test.store.history(&key("Lamp", "lamp-8")).await.unwrap().len(), 2);
    test.store.copy_to(&test.folder.path().join("copy.db")).await.unwrap_err();
}

async fn open_error(damage: impl FnOnce(&Path)) -> (OpenError, String) {
    let test = TestStore::new().await;
    test.store.close().await;
    let image = files_of_closed_store(&test);
    damage(&image.path().join("store.db"));
    let refused =
        Store::open(options(&image, &test.clock)).await.err().expect("a damaged store must not open");
    let message = refused.to_string().replace(&image.path().display().to_string(), "DIR");
    (refused, message)
}

#[tokio::test]
async fn error_explains_how_to_restore() {
    let (error, message) = open_error(|file| std::fs::write(file, "").unwrap()).await;
    assert!(matches!(error, OpenError::Missing { .. }), "{message}");
    assert_eq!(
        message,
        "DIR/store.db is missing or empty, but its key exists; list its copies with `hearth configuration list --data-dir \
         DIR` and restore a copy or a backup with `hearth configuration restore FILE --data-dir DIR`; or move the key away to \
         start a new configuration database"
    );
    let (error, message) =
        open_error(|file| std::fs::write(file, "no database ".repeat(2000)).unwrap()).await;
    assert!(matches!(error, OpenError::Damaged { .. }), "{message}");
    assert!(
        message.contains("the configuration database in DIR is damaged")
            && message.contains("hearth configuration restore FILE"),
        "{message}"
    );
    let (error, message) = open_error(|file| {
        std::fs::remove_file(file).unwrap();
        std::fs::create_dir(file).unwrap();
    })
    .await;
    assert!(matches!(error, OpenError::File { .. }) && message.contains("it is not a file"), "{message}");
    let (error, message) = open_error(|file| {
        std::fs::remove_file(file).unwrap();
        std::os::unix::fs::symlink(file, file).unwrap();
    })
    .await;
    assert!(
        matches!(error, OpenError::File { .. }) && message.starts_with("looking for DIR/store.db"),
        "{message}"
    );
}

#[tokio::test]
async fn reports_permission_error_of_system() {
    let test = TestStore::new().await;
    test.store.close().await;
    let image = files_of_closed_store(&test);
    let file = image.path().join("store.db");
    std::fs::set_permissions(&file, std::fs::Permissions::from_mode(0o000)).unwrap();
    // Root can read the file, and then the store opens.
    let can_read = std::fs::File::open(&file).is_ok();
    let opened = Store::open(options(&image, &test.clock)).await;
    match opened {
        Ok(_) => assert!(can_read),
        Err(error) => assert!(!can_read && error.to_string().contains("opening"), "{error}"),
    }
}

#[tokio::test]
async fn rejects_newer_store_unchanged() {
    let test = TestStore::new().await;
    test.store.close().await;
    let file = test.folder.path().join("store.db");
    let mut connection = connect(&file).await;
    sqlx::query("PRAGMA user_version = 99").execute(&mut connection).await.unwrap();
    connection.close().await.unwrap();
    let before = std::fs::read(&file).unwrap();
    let error = Store::open(options(&test.folder, &test.clock)).await.err().unwrap();
    assert!(matches!(error, OpenError::Newer { found: 99, .. }), "{error}");
    assert!(error.to_string().contains("run the newer version again"), "{error}");
    assert_eq!(std::fs::read(&file).unwrap(), before);
}

#[test]
fn reads_disk_space() {
    let space = DiskSpace::of(Path::new("/")).unwrap();
    assert!(space.total_bytes >= space.free_bytes && space.total_bytes > 0);
}
