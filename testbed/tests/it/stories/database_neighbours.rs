//! The scripts of the shared servers, against real PostgreSQL and MariaDB on which one app misbehaves.

use serde_json::json;

use crate::test_server::{app, on_real};

const STORY: &str = include_str!("database_neighbours.sh");
const JOB: &str = include_str!("../../../../controllers/src/apps/app/databases.sh");

fn run_story(image: &'static str, script: &'static str) {
    on_real(async |server| {
        let db = json!({
            "image": server.machine.image(&format!("{image}:1")).await, "command": ["sleep", "600"], "init": true,
            "user": "0:0", "tmpfs": ["/data", "/database"],
        });
        let mut app = app("notes", &json!({ "db": db }));
        app["spec"]["slug"].take();
        server.install(&app).await;
        let (machine, container) = (server.machine.real().unwrap(), server.docker_name("notes-db"));
        let as_server = r#"chown 999 /data /database && exec s6-applyuidgid -u 999 -g 999 sh -c "$@""#;
        let command = ["sh", "-c", as_server, "start", STORY, "story", script, image, JOB];
        let (code, output) = machine.exec(&container, &command).await;
        assert_eq!(code, 0, "{output}");
    });
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_postgresql_keeps_apps_apart() {
    run_story("postgres", include_str!("../../../../controllers/src/apps/shared_databases/postgresql.sh"));
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_mariadb_keeps_apps_apart() {
    run_story("mariadb", include_str!("../../../../controllers/src/apps/shared_databases/mariadb.sh"));
}
