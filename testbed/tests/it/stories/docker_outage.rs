//! Docker is unavailable, or has lost its state: no object is reported as ready, nothing is forgotten, and recovery
//! causes no burst of work.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use hearth_engine::Query;
use hearth_fake::Backend;
use serde_json::json;

use crate::test_server::{
    TestServer, app, on_fake, on_faulty_docker, on_separate_docker, sample_services, web_app,
};

/// The objects of an installed `web_app`, and the proxy.
const WEB_APP: [(&str, &str); 4] =
    [("Container", "page-web"), ("Network", "page"), ("Container", "system/caddy"), ("App", "page")];
/// The objects of an app with `sample_services`.
const SAMPLE_APP: [(&str, &str); 4] =
    [("Container", "trio-web"), ("Container", "trio-db"), ("Network", "trio"), ("App", "trio")];

#[test]
#[ignore = "long"]
fn long_fake_docker_outage_is_reported_and_changes_nothing() {
    on_fake(async |server| {
        let machine = server.machine.fake().unwrap();
        docker_outage_is_reported_and_changes_nothing(server, |is_unavailable| {
            machine.set_backend_unreachable(Backend::Engine, is_unavailable);
        })
        .await;
    });
}

#[test]
#[ignore = "needs the real machine"]
fn real_docker_outage_is_reported_and_changes_nothing() {
    on_faulty_docker(async |server, docker| {
        docker_outage_is_reported_and_changes_nothing(server, |is_unavailable| {
            if is_unavailable { docker.disconnect() } else { docker.clear_faults() }
        })
        .await;
    });
}

async fn docker_outage_is_reported_and_changes_nothing(server: &TestServer, set_unavailable: impl Fn(bool)) {
    server.install(&web_app(server, "page").await).await;
    server.wait_until_served("page").await;
    server.wait_until_idle().await;
    let (objects, containers) = (object_uids(server), container_ids(server).await);
    server.machine.start_recording().await;

    set_unavailable(true);
    wait_until_unknown(server, &WEB_APP).await;
    let conditions = server.get("Container", "page-web")["status"]["conditions"].clone();
    let reconciles = count_reconciles(server);
    server.advance_minutes(5).await;
    // Each object is retried with a growing delay of up to five minutes.
    let reconciles = count_reconciles(server) - reconciles;
    assert!(reconciles < 300, "{reconciles} reconciles in five minutes");
    assert_unknown(server, &WEB_APP).await;
    assert_eq!(
        server.get("Container", "page-web")["status"]["conditions"],
        conditions,
        "the start of the outage"
    );
    assert_eq!(object_uids(server), objects);

    set_unavailable(false);
    wait_until_recovered(server, &WEB_APP).await;
    assert_eq!(server.machine.recorded_changes().await, Vec::<String>::new());
    assert_eq!(object_uids(server), objects);
    assert_eq!(container_ids(server).await, containers);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_apps_survive_stopped_and_killed_docker() {
    on_separate_docker(async |server, dockerd| {
        install_both(server).await;
        let (objects, containers) = (object_uids(server), container_ids(server).await);

        dockerd.stop().await;
        wait_until_unknown(server, &both_apps()).await;
        // Changes are accepted during the outage.
        let mut changed = web_app(server, "page").await;
        changed["metadata"]["labels"] = json!({ "room": "den" });
        server.apply(&changed).await;
        server.advance_minutes(5).await;
        assert_unknown(server, &both_apps()).await;
        assert_eq!(object_uids(server), objects);
        dockerd.spawn_daemon();
        wait_until_recovered(server, &both_apps()).await;
        assert_eq!(container_ids(server).await, containers, "Docker restarted its containers");

        dockerd.kill().await;
        wait_until_unknown(server, &both_apps()).await;
        dockerd.spawn_daemon();
        wait_until_recovered(server, &both_apps()).await;
        assert_eq!(object_uids(server), objects);
        assert_eq!(container_ids(server).await, containers);
        assert_eq!(count_migrations(server).await, 1);
    });
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_docker_data_loss_recreates_apps_and_keeps_data() {
    on_separate_docker(async |server, dockerd| {
        install_both(server).await;
        let (objects, containers) = (object_uids(server), container_ids(server).await);
        let user_file = server.data_path("trio", "rows").join("user-file");
        std::fs::write(&user_file, "content").unwrap();

        dockerd.stop().await;
        dockerd.delete_data();
        wait_until_unknown(server, &both_apps()).await;
        dockerd.spawn_daemon();
        wait_until_recovered(server, &both_apps()).await;

        assert_eq!(object_uids(server), objects);
        let recreated = container_ids(server).await;
        assert!(recreated.iter().all(|(name, id)| containers[name] != *id), "every container is new");
        // A completed job does not run again.
        let missing: Vec<&String> = containers.keys().filter(|name| !recreated.contains_key(*name)).collect();
        assert_eq!(missing, [&server.docker_name("trio-migrate")]);
        assert_eq!(count_migrations(server).await, 1);
        assert_eq!(std::fs::read_to_string(user_file).unwrap(), "content");
        assert_eq!(server.count_events("Container", "trio-web", "Drifted", "it was removed").await, 1);
    });
}

async fn install_both(server: &TestServer) {
    server.install(&app("trio", &sample_services(server).await)).await;
    server.install(&web_app(server, "page").await).await;
    server.wait_until_served("trio").await;
    server.wait_until_served("page").await;
    server.wait_until_idle().await;
}

fn both_apps() -> Vec<(&'static str, &'static str)> {
    [WEB_APP, SAMPLE_APP].concat()
}

/// Waits until every object has the status of an unavailable backend, well before the next periodic listing.
async fn wait_until_unknown(server: &TestServer, objects: &[(&str, &str)]) {
    let began = Instant::now();
    for (kind, name) in objects {
        server.wait_for_summary(kind, name, "Degraded").await;
    }
    assert!(began.elapsed() < Duration::from_secs(50), "the outage was reported after {:?}", began.elapsed());
    assert_unknown(server, objects).await;
}

/// No object is `Ready`, and the status has the reason, the start and the next retry.
async fn assert_unknown(server: &TestServer, objects: &[(&str, &str)]) {
    for (kind, name) in objects {
        assert_ne!(server.summary(kind, name), "Ready", "{kind} {name}");
    }
    let status = server.get("Container", "page-web")["status"].clone();
    assert_eq!(status["reason"], "BackendUnavailable");
    let conditions = status["conditions"].as_array().unwrap();
    let ready = conditions.iter().find(|condition| condition["type"] == "Ready").unwrap();
    assert_eq!(ready["status"], "Unknown");
    assert!(ready["lastTransitionTime"].is_string());
    assert!(status["nextTryAt"].is_string());
    let output = server.why("app/page").await;
    assert!(output.contains("Next automatic attempt: ") && !output.contains("is Ready"), "{output}");
}

/// Waits until Docker is available again and every object is `Ready`, without unnecessary reconciles.
async fn wait_until_recovered(server: &TestServer, objects: &[(&str, &str)]) {
    let reconciles = count_reconciles(server);
    for (kind, name) in objects {
        server.wait_for_summary(kind, name, "Ready").await;
    }
    server.wait_until_idle().await;
    for (_, app) in objects.iter().filter(|(kind, _)| *kind == "App") {
        server.wait_until_served(app).await;
    }
    let reconciles = count_reconciles(server) - reconciles;
    let count = server.store().all().len() as u64;
    assert!(reconciles < 25 * count, "{reconciles} reconciles for {count} objects");
}

fn object_uids(server: &TestServer) -> Vec<String> {
    let objects = server.store().list(&Query::of_kind(Query::EVERY_KIND)).items;
    objects.iter().map(|object| format!("{} {}", object.key(), object.uid())).collect()
}

async fn container_ids(server: &TestServer) -> BTreeMap<String, String> {
    let mut ids = BTreeMap::new();
    for name in server.machine.resource_names().await.0 {
        let container = server.backends.containers.inspect(&name).await.unwrap().unwrap();
        ids.insert(name, container.id);
    }
    ids
}

async fn count_migrations(server: &TestServer) -> usize {
    let directory = server.data_path("trio", "migrations");
    server.machine.count_runs(&server.docker_name("trio-migrate"), &directory).await
}

fn count_reconciles(server: &TestServer) -> u64 {
    server.engine().diagnostics().iter().map(|controller| controller.reconciles).sum()
}
