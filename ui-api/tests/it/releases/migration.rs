//! Tests that migrating a release's databases loses nothing, even if the migration is interrupted.

use std::path::Path;
use std::sync::Arc;

use hearth_engine::store::{HistoryEntry, HistoryQuery};
use hearth_engine::{Key, OpenOptions, Store, SystemClock};
use hearth_meta::{CommonStatus, Reason};
use serde_json::Value;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{Connection, Executor, SqliteConnection};

use super::record::unpack;
use super::{FORMAT_4_RELEASES, assert_whole, server_directory};

/// Each has the SQL that interrupts one stage of the migration, and the SQL that removes the interruption. As after a
/// crash, the stage's transaction is never committed.
const CRASHES: [(&str, &str); 3] = [
    // Fails the schema's last statement, after the old table of events has been dropped.
    ("DROP INDEX events_age; CREATE INDEX events_age ON intents (body)", "DROP INDEX events_age"),
    (
        "CREATE TRIGGER crash AFTER INSERT ON changes BEGIN SELECT RAISE(FAIL, 'crash'); END",
        "DROP TRIGGER crash",
    ),
    (
        "CREATE TRIGGER crash BEFORE INSERT ON meta WHEN NEW.key = 'before format 5'
         BEGIN SELECT RAISE(FAIL, 'crash'); END",
        "DROP TRIGGER crash",
    ),
];

async fn open(data_dir: &Path) -> Result<Store, String> {
    let kinds = hearth_kinds::all(&hearth_kinds::Settings::default());
    let options = OpenOptions { data_dir: data_dir.into(), kinds, clock: Arc::new(SystemClock::start()) };
    Store::open(options).await.map_err(|error| error.to_string())
}

async fn connect(data_dir: &Path) -> SqliteConnection {
    // The connection of a store that failed to open closes in the background.
    let options = SqliteConnectOptions::new().filename(data_dir.join("store.db"));
    SqliteConnection::connect_with(&options.busy_timeout(std::time::Duration::from_secs(60))).await.unwrap()
}

async fn execute(data_dir: &Path, sql: &'static str) {
    let mut connection = connect(data_dir).await;
    connection.execute(sqlx::raw_sql(sql)).await.unwrap();
    connection.close().await.unwrap();
}

/// Returns every value in the two logs whose tables differ between releases.
async fn read_logs(data_dir: &Path) -> Vec<String> {
    let (mut connection, mut values) = (connect(data_dir).await, Vec::new());
    for table in ["events", "routine_history"] {
        let columns = sqlx::query_scalar::<_, String>("SELECT name FROM pragma_table_info(?)").bind(table);
        for column in columns.fetch_all(&mut connection).await.unwrap() {
            let sql = format!(
                "SELECT '{table} ' || rowid || ' {column} ' || {column} FROM {table} WHERE {column} NOTNULL"
            );
            let query = sqlx::query_scalar::<_, String>(sqlx::AssertSqlSafe(sql));
            values.extend(query.fetch_all(&mut connection).await.unwrap());
        }
    }
    connection.close().await.unwrap();
    values.sort();
    values
}

async fn read_objects_and_history(data_dir: &Path) -> (Vec<Value>, Vec<HistoryEntry>) {
    let store = open(data_dir).await.unwrap();
    assert_eq!(store.observe_only(), None);
    let objects = Vec::from_iter(store.all().iter().map(|object| object.to_value()));
    let query = HistoryQuery { before: None, limit: u32::MAX, with_controllers: true };
    let history = store.history_page(query).await.unwrap();
    store.close().await;
    (objects, history)
}

#[tokio::test]
async fn stores_open_whole_after_crashes_in_mid_migration() {
    for release in FORMAT_4_RELEASES {
        let server = server_directory(release);
        let (record, uninterrupted) = (unpack(release), unpack(release));
        // The first release had no agent.
        for store in [server].into_iter().chain((release != "aa934a7").then_some("data/agent")) {
            let data_dir = record.path().join(store);
            let logs = read_logs(&data_dir).await;
            assert!(!logs.is_empty());
            std::fs::write(data_dir.join("store.before-5.half"), "an incomplete copy").unwrap();
            for (crash, repair) in CRASHES {
                execute(&data_dir, crash).await;
                let error =
                    open(&data_dir).await.err().unwrap_or_else(|| panic!("{release} {store}: {crash}"));
                assert!(error.contains("events_age") || error.contains("crash"), "{error}");
                execute(&data_dir, repair).await;
            }
            let expected = read_objects_and_history(&uninterrupted.path().join(store)).await;
            assert_eq!(read_objects_and_history(&data_dir).await, expected, "{release} {store}");
            assert_eq!(read_logs(&data_dir).await, logs, "{release} {store}");
            for status in expected.0.iter().filter_map(|object| object.get("status")) {
                serde_json::from_value::<CommonStatus>(status.clone()).unwrap();
            }
        }
        assert_whole(release, record.path(), record.path().join(server)).await;
    }
}

#[tokio::test]
async fn first_release_keeps_its_reasons_and_differences() {
    let record = unpack("aa934a7");
    let store = open(&record.path().join("data")).await.unwrap();
    let image = store.get(&Key::new("Image", "", "system-caddy-caddy-18ec61b1")).unwrap();
    let status: CommonStatus = serde_json::from_value(image.to_value()["status"].take()).unwrap();
    assert_eq!(status.reason, Some(Reason::ImageNotPresent));
    let query = HistoryQuery { before: None, limit: u32::MAX, with_controllers: true };
    let history = store.history_page(query).await.unwrap();
    let differences = Vec::from_iter(history.iter().flat_map(|entry| &entry.row.differences));
    assert!(differences.iter().any(|it| it.desired.is_some() && it.observed.is_some()));
    assert!(differences.iter().all(|it| it.desired.is_some() || it.observed.is_some()), "{differences:?}");
    let secret = store.history(&Key::new("Secret", "household", "ledger")).await.unwrap();
    assert!(secret[0].differences[0].desired.is_some());
    store.close().await;
}
