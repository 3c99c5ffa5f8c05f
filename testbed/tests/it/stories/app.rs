//! An app with three services starts in order of their dependencies, responds at its address, and runs its job once.

use serde_json::json;

use crate::test_server::{TestServer, app, on_real, sample_services};

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_services_start_in_order_and_job_runs_once() {
    on_real(services_start_in_order_and_job_runs_once);
}

async fn services_start_in_order_and_job_runs_once(server: &TestServer) {
    let mut services = sample_services(server).await;
    server.apply(&app("trio", &services)).await;
    // Until it is ready, `hearth why` explains what it waits for, and its address shows a status page.
    server.wait_for_why("app/trio", "trio-").await;
    assert!(!server.get_page("trio").await.is_from_app());
    server.wait_until_ready("trio").await;
    server.wait_until_served("trio").await;
    let status = &server.get("App", "trio")["status"];
    assert_eq!(status["url"], format!("http://trio.local:{}", server.config.edge_http_port));
    let service_statuses = status["services"].as_array().unwrap();
    assert!(
        service_statuses.len() == 3 && service_statuses.iter().all(|service| service["summary"] == "Ready")
    );
    assert_eq!(server.get_page("nobody").await.status, 404);

    let started = |name: &str| {
        let name = format!("trio-{name}");
        async move { server.container(&name).await.unwrap().state.started_at.unwrap() }
    };
    let (web, db, migrate) = (started("web").await, started("db").await, started("migrate").await);
    assert!(db < migrate && migrate < web, "db {db}, migrate {migrate}, web {web}");

    let runs = async || {
        let folder = server.data_path("trio", "migrations");
        server.machine.count_runs(&server.docker_name("trio-migrate"), &folder).await
    };
    assert_eq!(runs().await, 1);
    for _ in 0..100 {
        server.resync().await;
    }
    assert_eq!(runs().await, 1, "after a hundred resyncs");

    server.machine.prune().await;
    server
        .wait_for("the container of the job is pruned", async || {
            server.container("trio-migrate").await.is_none().then_some(())
        })
        .await;
    server.resync().await;
    server.wait_until_ready("trio").await;
    assert_eq!(runs().await, 1, "after its container was pruned");
    assert_eq!(server.container("trio-migrate").await.map(|container| container.id), None);

    let before = server.container_id("trio-db").await;
    services["db"]["environment"] = json!({ "LEVEL": "2" });
    server.apply(&app("trio", &services)).await;
    server
        .wait_for("the database has the new environment", async || {
            let level = server.container("trio-db").await?.env.get("LEVEL").cloned();
            (level.as_deref() == Some("2")).then_some(())
        })
        .await;
    server.wait_until_ready("trio").await;
    assert_ne!(server.container_id("trio-db").await, before);
    assert_eq!(runs().await, 1, "after another service's environment changed");
    server.wait_until_served("trio").await;
}
