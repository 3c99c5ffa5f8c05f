//! Tests which writes the store accepts on a disk with little or no free space.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use hearth_meta::{KindInfo, Scope};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::MeasureSpace;
use crate::clock::ManualClock;
use crate::disk_space::{DiskSpace, MIB};
use crate::object::{Key, Object};
use crate::store::open::Opened;
use crate::store::{
    Deletion, Intent, OpenOptions, Preconditions, Store, StoreHooks, WriteError, WriteOptions, database,
};

fn lamp(name: &str, text: &str) -> Object {
    let spec = json!({"text": text, "state": "Running"});
    let lamp = json!({"apiVersion": "test.dev/v1", "kind": "Lamp", "metadata": {"name": name}, "spec": spec});
    Object::from_value(lamp).unwrap()
}

fn user() -> WriteOptions {
    WriteOptions { actor: "admin".into(), source: WriteOptions::USER_SOURCES[0].into(), dry_run: false }
}

fn key(name: &str) -> Key {
    Key::new("Lamp", "", name)
}

async fn open(folder: &TempDir, measure_space: MeasureSpace) -> Opened {
    let lamp = KindInfo::new("test.dev", "Lamp", ("lamps", "lamp"), Scope::Cluster);
    let options = OpenOptions {
        data_dir: folder.path().to_owned(),
        kinds: vec![KindInfo { has_status: true, ..lamp }],
        clock: Arc::new(ManualClock::new("2026-11-29T12:00:00Z".parse().unwrap())),
    };
    Store::open_with(options, measure_space, StoreHooks::default()).await.unwrap()
}

#[test]
fn floor_is_smaller_on_small_disk() {
    let space = |free_bytes, total_bytes| DiskSpace { free_bytes, total_bytes, is_out_of_inodes: false };
    assert_eq!(space(0, 1 << 40).floor_bytes(), 64 * MIB);
    assert_eq!(space(0, 32 * MIB).floor_bytes(), 2 * MIB);
    assert!(space(2 * MIB - 1, 32 * MIB).is_low() && !space(2 * MIB, 32 * MIB).is_low());
}

#[tokio::test]
async fn lack_of_inodes_is_not_reported_as_space() {
    let folder = TempDir::new().unwrap();
    let opened =
        open(&folder, |_| Ok(DiskSpace { free_bytes: 0, total_bytes: 1 << 40, is_out_of_inodes: true }))
            .await;
    let message = opened.start().low_disk_space().unwrap();
    assert!(message.contains("run out of inodes") && !message.contains("free of"), "{message}");
}

/// The free space that [`measure`] reports.
static FREE: AtomicU64 = AtomicU64::new(0);

fn measure(_: &Path) -> std::io::Result<DiskSpace> {
    Ok(DiskSpace { free_bytes: FREE.load(Ordering::SeqCst), total_bytes: 1 << 40, is_out_of_inodes: false })
}

#[tokio::test]
async fn refuses_only_new_user_data_below_the_floor() {
    FREE.store(1 << 39, Ordering::SeqCst);
    let folder = TempDir::new().unwrap();
    let store = open(&folder, measure).await.start();
    let a = store.create(lamp("a", &"x".repeat(500)), &user()).await.unwrap();
    store.create(lamp("b", ""), &user()).await.unwrap();
    FREE.store(3 << 20, Ordering::SeqCst);

    let from_manifests = WriteOptions { source: "manifests".into(), ..user() };
    for options in [user(), from_manifests] {
        let refused = store.create(lamp("c", ""), &options).await.unwrap_err();
        let WriteError::InsufficientStorage(message) = &refused else { panic!("{refused:?}") };
        for part in [&*folder.path().to_string_lossy(), "3 MiB free of 1 TiB", "64 MiB", "delete"] {
            assert!(message.contains(part), "{part} in {message}");
        }
    }
    let set = async |pointer: &'static str, value: Value| {
        let edit = move |old: &Object| {
            let mut new = old.to_value();
            match pointer {
                "pause" => new["metadata"]["annotations"]["hearth.dev/paused-until"] = value.clone(),
                field => new["spec"][field] = value.clone(),
            }
            Ok(Object::from_value(new).unwrap())
        };
        store.update(&key("a"), &user(), edit).await
    };
    let refused = set("text", "y".repeat(400).into()).await;
    assert!(matches!(refused, Err(WriteError::InsufficientStorage(_))), "{refused:?}");

    set("pause", "2026-11-30T00:00:00Z".into()).await.unwrap();
    set("state", "Stopped".into()).await.unwrap();
    store.update_status(&key("a"), a.uid(), json!({"summary": "Failed"})).await.unwrap();
    store.create(lamp("child", ""), &WriteOptions::controller("lamp")).await.unwrap();
    let deletion = Deletion { key: key("b"), preconditions: Preconditions::default() };
    store.delete(deletion, &user()).await.unwrap();

    FREE.store(1 << 39, Ordering::SeqCst);
    store.create(lamp("c", ""), &user()).await.unwrap();
}

/// The database may not grow beyond a number of pages, which SQLite reports like a full disk.
#[tokio::test]
async fn refuses_every_write_on_full_disk_until_space_is_free() {
    let folder = TempDir::new().unwrap();
    let mut opened = open(&folder, DiskSpace::of).await;
    opened.writer.database.limit_pages(60).await;
    let store = opened.start();
    let first = store.create(lamp("first", ""), &user()).await.unwrap();
    let (created, refused) = create_until_refused(&store).await;
    assert!(matches!(refused, WriteError::InsufficientStorage(_)), "{refused:?}");
    assert_eq!(store.resource_version(), 1 + created, "a refused write takes no version");

    let status = json!({"summary": "Failed", "message": "x".repeat(50_000)});
    let refused = store.update_status(&key("first"), first.uid(), status.clone()).await;
    assert!(matches!(refused, Err(WriteError::InsufficientStorage(_))), "{refused:?}");
    assert_eq!(store.get(&key("first")).unwrap().status(), &Value::Null, "shows what is stored");
    let refused = store.record_intent(intent(first.uid())).await;
    assert!(
        matches!(refused, Err(WriteError::InsufficientStorage(_))),
        "no step without its intent: {refused:?}"
    );

    free_pages(&folder.path().join("store.db")).await;
    store.update_status(&key("first"), first.uid(), status.clone()).await.unwrap();
    assert_eq!(store.get(&key("first")).unwrap().status(), &status);
}

/// Creates objects until one is refused; returns how many were created.
async fn create_until_refused(store: &Store) -> (u64, WriteError) {
    let mut created = 0;
    loop {
        match store.create(lamp(&format!("fill-{created}"), &"x".repeat(3000)), &user()).await {
            Ok(_) => created += 1,
            Err(error) => return (created, error),
        }
    }
}

/// Deletes rows over a connection of its own, so that their pages can be used again.
async fn free_pages(file: &Path) {
    let mut connection = database::connect(file, false).await.unwrap();
    for table in ["standing", "changes"] {
        let sql = format!("DELETE FROM {table} WHERE rv > 1 AND rv < 40");
        sqlx::query(sqlx::AssertSqlSafe(sql)).execute(&mut connection).await.unwrap();
    }
}

fn intent(uid: &str) -> Intent {
    Intent {
        uid: uid.into(),
        epoch: 1,
        target: "x".repeat(40_000),
        step: "paint".into(),
        dangerous: false,
        opened_at: hearth_meta::Timestamp::UNIX_EPOCH,
        closed_at: None,
        last_applied: None,
    }
}
