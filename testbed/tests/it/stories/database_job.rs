//! The job of a shared database, against real PostgreSQL and a disk that can be filled.

use serde_json::json;

use crate::test_server::{app, on_real};

const JOB: &str = include_str!("../../../../controllers/src/apps/app/databases.sh");
const STORY: &str = include_str!("database_job.sh");

#[test]
#[ignore = "needs the real machine"]
fn real_database_is_emptied_only_if_saved_or_given_up() {
    on_real(async |server| {
        let db = json!({
            "image": server.machine.image("postgres:1").await, "environment": ["POSTGRES_PASSWORD=secret"],
            "volumes": ["./db:/var/lib/postgresql/data"], "tmpfs": ["/database:size=1m"],
            "healthcheck": { "test": ["CMD", "pg_isready", "-h", "db"], "interval": "1s", "retries": 100 },
        });
        let mut app = app("notes", &json!({ "db": db }));
        app["spec"]["slug"].take();
        server.install(&app).await;
        let (machine, container) = (server.machine.real().unwrap(), server.docker_name("notes-db"));
        let (code, output) = machine.exec(&container, &["sh", "-c", STORY, "story", JOB]).await;
        assert_eq!(code, 0, "{output}");
    });
}
