//! PostgreSQL gets an image with another base system, and its indexes are rebuilt before it serves.

use std::time::Duration;

use hearth_controllers::support::naming::child_name;
use hearth_fake::Behaviour;
use hearth_meta::labels::PULL_REQUESTED_AT;
use serde_json::{Value, json};

use super::super::new_versions::{check, edit, wait_for_status};
use super::confirmations::open_window;
use crate::test_server::{TestServer, app, on_fake, on_real};

const CHECK_INDEX: &str = "SELECT bt_index_check('entries_pkey', true)";

/// Publishes a new build of PostgreSQL on this release of Debian.
async fn rebuild(server: &TestServer, release: u32) {
    let os_release = format!("ID=debian\nVERSION_ID={release}\n");
    match server.machine.fake() {
        Some(machine) => {
            machine.publish_on_system(&server.machine.image("postgres:1").await, &os_release).unwrap()
        }
        None => server.machine.real().unwrap().rebuild_image("postgres:1", &os_release).await,
    }
}

async fn install(server: &TestServer) {
    rebuild(server, 12).await;
    let db = json!({
        "image": server.machine.image("postgres:1").await, "environment": ["POSTGRES_PASSWORD=secret", "POSTGRES_USER=Ana"],
        "volumes": ["./db:/var/lib/postgresql/data"],
        "healthcheck": { "test": ["CMD", "pg_isready", "-h", "db"], "interval": "1s", "retries": 100 },
    });
    let mut notes = app("notes", &json!({ "db": db }));
    notes["spec"]["slug"].take();
    server.install(&notes).await;
}

/// Requests an update to a new build, and returns how it has ended.
async fn update(server: &TestServer, release: u32) -> Value {
    rebuild(server, release).await;
    let request = server.store().resource_version().to_string();
    let annotation = request.clone();
    edit(server, move |app| app["metadata"]["annotations"][PULL_REQUESTED_AT] = annotation.as_str().into())
        .await;
    let has_ended = async || {
        if server.machine.fake().is_some() {
            server.advance_clock(Duration::from_secs(1));
        }
        let mut status = server.get("App", "notes")["status"].take();
        let is_answered = status["imageUpdate"]["requestedAt"] == request.as_str();
        Some(status["update"].take()).filter(|update| is_answered && update["finishedAt"].is_string())
    };
    server.wait_for("the update has ended", has_ended).await
}

#[test]
fn fake_every_update_to_another_base_rebuilds_indexes() {
    on_fake(async |server| {
        let (machine, job) =
            (server.machine.fake().unwrap(), server.docker_name(&child_name("notes", "db@reindex")));
        let count = || machine.writes().get(&format!("start container {job}")).copied().unwrap_or_default();
        let running = || server.get("Container", "notes-db")["spec"]["image"]["digest"].take();
        install(server).await;
        for (release, rebuilds) in [(12, 0), (13, 1)] {
            assert_eq!(update(server, release).await["phase"], "Succeeded");
            assert_eq!(count(), rebuilds);
        }

        let before = running();
        machine.set_behaviour(&job, Behaviour::Exits { after: Duration::ZERO, code: 32 });
        let failed = update(server, 14).await;
        assert!(
            failed["phase"] == "RolledBack" && failed.to_string().contains("IndexHasDuplicates"),
            "{failed}"
        );
        assert_eq!(running(), before);

        machine.reset_behaviour(&job);
        rebuild(server, 15).await;
        check(server).await;
        open_window(server).await;
        let automatic = wait_for_status(server, "/update/phase", "Succeeded").await;
        assert_eq!((&automatic["update"]["trigger"], count()), (&json!("Auto"), 3));

        edit(server, |app| app["spec"]["data"] = json!([{ "path": "./db", "class": "Files" }])).await;
        let refused = update(server, 16).await;
        assert!(
            refused["phase"] == "Aborted" && refused.to_string().contains("ReindexNeedsState"),
            "{refused}"
        );
    });
}

/// The exit code and the output of a query over the network.
async fn query(server: &TestServer, database: &str, sql: &str) -> (i64, String) {
    let command = ["psql", &format!("postgres://Ana:secret@db/{database}"), "-Atc", sql];
    server.machine.real().unwrap().exec(&server.docker_name("notes-db"), &command).await
}

async fn run(server: &TestServer, database: &str, sql: &str) -> String {
    let (code, output) = query(server, database, sql).await;
    assert_eq!(code, 0, "{output}");
    output
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_indexes_pass_amcheck_after_collation_change() {
    on_real(async |server| {
        install(server).await;
        let database =
            "CREATE DATABASE notes TEMPLATE template0 ENCODING UTF8 LOCALE_PROVIDER icu ICU_LOCALE 'en'";
        run(server, "postgres", database).await;
        // As with another library, the order and the version change underneath the index: 10 sorts after 9.
        let content = "CREATE EXTENSION amcheck; CREATE TABLE entries (title text PRIMARY KEY);
            INSERT INTO entries SELECT generate_series(1, 5000);
            UPDATE pg_database SET daticulocale = 'en-u-kn', datcollversion = '1' WHERE datname = 'notes'";
        run(server, "notes", content).await;
        let (code, output) = query(server, "notes", CHECK_INDEX).await;
        assert!(code != 0 && output.contains("invariant violated"), "{output}");

        let updated = update(server, 13).await;
        assert_eq!(updated["phase"], "Succeeded", "{updated}");
        assert_eq!(run(server, "notes", CHECK_INDEX).await.trim(), "", "there is no warning either");

        let duplicates = "CREATE FUNCTION key(text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1; END';
            CREATE UNIQUE INDEX ON entries (key(title));
            CREATE OR REPLACE FUNCTION key(text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN 1; END'";
        run(server, "notes", duplicates).await;
        let failed = update(server, 14).await;
        assert!(
            failed["phase"] == "RolledBack" && failed.to_string().contains("IndexHasDuplicates"),
            "{failed}"
        );
        server.wait_until_ready("notes").await;
        assert_eq!(run(server, "notes", "SELECT count(*) FROM entries").await.trim(), "5000");
    });
}
