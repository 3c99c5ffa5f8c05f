//! An app with a real database is backed up with restic, changes its data, and gets it back.

use serde_json::json;

use crate::test_server::{TestServer, app, on_real};

mod hooks;
mod kills;

#[test]
fn long_real_database_returns_from_backup() {
    on_real(database_returns_from_backup);
}

async fn database_returns_from_backup(server: &TestServer) {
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
    let open = async |app: &str, query: &str| {
        let (container, url) = (server.docker_name(&format!("{app}-web")), format!("127.0.0.1/?{query}"));
        let (code, page) = server.machine.real().unwrap().exec(&container, &["wget", "-qO-", &url]).await;
        assert_eq!(code, 0, "{page}");
        page
    };
    open("notes", "add=bread").await;
    let place = tempfile::tempdir().unwrap();
    server.cli(&["backup", "add", "nas", "--folder", &place.path().display().to_string()]).await;
    assert!(server.cli(&["backup", "now"]).await.contains("app/notes: done"));
    server.wait_until_ready("notes").await;
    open("notes", "add=milk").await;

    assert!(server.cli(&["backup", "restore", "app/notes", "--test"]).await.contains("app/notes: done"));
    server.cli(&["backup", "restore", "app/notes", "--as", "earlier"]).await;
    assert!(open("earlier", "").await.contains("rows: bread; file: bread"));
    assert!(open("notes", "").await.contains("rows: bread,milk; file: milk"));
    server.cli(&["backup", "restore", "app/notes", "--yes"]).await;
    assert!(open("notes", "").await.contains("rows: bread; file: bread"));
}
