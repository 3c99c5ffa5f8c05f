//! An app with a real database is backed up with restic, changes its data, and gets it back.

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::test_server::{TestServer, app, on_real};

mod hooks;
mod kills;
mod order;
mod promise;
mod syncthing;

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_database_returns_from_backup() {
    on_real(async |server| {
        let _place = back_up_and_change(server).await;
        server.cli(&["backup", "restore", "app/notes", "--yes"]).await;
        assert!(open(server, "notes", "").await.contains("rows: bread; file: bread"));
    });
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_copies_of_database_leave_the_original_alone() {
    on_real(async |server| {
        let _place = back_up_and_change(server).await;
        assert!(server.cli(&["backup", "restore", "app/notes", "--test"]).await.contains("app/notes: done"));
        server.cli(&["backup", "restore", "app/notes", "--as", "earlier"]).await;
        assert!(open(server, "earlier", "").await.contains("rows: bread; file: bread"));
        assert!(open(server, "notes", "").await.contains("rows: bread,milk; file: milk"));
    });
}

async fn open(server: &TestServer, app: &str, query: &str) -> String {
    let (container, url) = (server.docker_name(&format!("{app}-web")), format!("127.0.0.1/?{query}"));
    let (code, page) = server.machine.real().unwrap().exec(&container, &["wget", "-qO-", &url]).await;
    assert_eq!(code, 0, "{page}");
    page
}

/// Returns the directory of the target.
async fn back_up_and_change(server: &TestServer) -> TempDir {
    let services = json!({
        "web": {
            "image": server.machine.image("php:1").await,
            "expose": [80],
            "environment": { "DATABASE_URL": "postgres://postgres:secret@db" },
            "volumes": ["./html:/var/www/html"],
            "depends_on": { "db": { "condition": "service_healthy" } },
        },
        "db": {
            "image": server.machine.image("postgres:1").await,
            "environment": { "POSTGRES_PASSWORD": "secret" },
            "volumes": ["./database:/var/lib/postgresql/data"],
            "healthcheck": { "test": ["CMD", "pg_isready", "-h", "127.0.0.1"], "interval": "1s", "retries": 60 },
        },
    });
    server.install(&app("notes", &services)).await;
    open(server, "notes", "add=bread").await;
    let place = tempfile::tempdir().unwrap();
    let spec = json!({ "folder": place.path(), "suspend": true });
    server.apply(&object("BackupTarget", "nas", &spec)).await;
    assert!(server.cli(&["backup", "now", "app/notes"]).await.contains("app/notes: done"));
    server.wait_until_ready("notes").await;
    open(server, "notes", "add=milk").await;
    place
}

fn object(kind: &str, name: &str, spec: &Value) -> Value {
    json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": { "name": name }, "spec": spec })
}
