//! A changed app: only the affected containers are recreated, and data is kept.

use hearth_backends::volumes::DataDirState;
use hearth_cli::exit::Exit;
use serde_json::json;

use crate::test_server::{TestServer, app, on_fake, on_real, sample_services, web_app};

mod night;
mod notebook;
mod random_kills;
mod transactions;

#[test]
#[ignore = "needs the real machine"]
fn real_changed_environment_recreates_one_container() {
    on_real(changed_environment_recreates_one_container);
}

async fn changed_environment_recreates_one_container(server: &TestServer) {
    let mut services = sample_services(server).await;
    server.install(&app("trio", &services)).await;
    let (web, db) = (server.container_id("trio-web").await, server.container_id("trio-db").await);
    let proxy = server.container("system/caddy").await.unwrap();
    services["web"]["environment"]["NAME"] = "renamed".into();
    let renamed = app("trio", &services);

    let path = server.write_file("renamed.json", &renamed.to_string());
    let output = server.try_cli(&["diff", "-f", &path]).await;
    assert_eq!(output.exit, Exit::Differs, "{}{}", output.stdout, output.stderr);
    assert_eq!(server.container_id("trio-web").await, web, "'hearth diff' changes nothing");

    server.apply(&renamed).await;
    server
        .wait_for("the container has the new name", async || {
            let container = server.container("trio-web").await?;
            (container.env.get("NAME")? == "renamed").then_some(())
        })
        .await;
    server.wait_until_ready("trio").await;
    server.wait_until_served("trio").await;
    assert_ne!(server.container_id("trio-web").await, web);
    assert_eq!(server.container_id("trio-db").await, db);
    let after = server.container("system/caddy").await.unwrap();
    assert_eq!((after.id, after.state.started_at), (proxy.id, proxy.state.started_at));
    assert_eq!(
        server.count_events("Container", "trio-web", "Drifted", "").await,
        0,
        "a changed spec is no manual change"
    );
}

#[test]
fn fake_removed_service_is_deleted_and_keeps_data() {
    on_fake(removed_service_is_deleted_and_keeps_data);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_removed_service_is_deleted_and_keeps_data() {
    on_real(removed_service_is_deleted_and_keeps_data);
}

async fn removed_service_is_deleted_and_keeps_data(server: &TestServer) {
    let mut services = sample_services(server).await;
    server.install(&app("trio", &services)).await;
    let data_dir = server.data_dir("trio", "rows");
    let DataDirState::Present(before) = server.data_dir_state(&data_dir).await else {
        panic!("the data exists")
    };
    let rows = || std::fs::read(server.data_path("trio", "rows").join("born")).ok();
    let born = rows();
    assert_eq!(born.is_some(), server.machine.real().is_some());

    services["web"]["depends_on"] = json!({});
    services.as_object_mut().unwrap().retain(|name, _| name == "web");
    server.apply(&app("trio", &services)).await;
    server.wait_until_deleted("Container", "trio-db").await;
    server.wait_until_deleted("Container", "trio-migrate").await;
    server.wait_until_ready("trio").await;
    server.wait_until_served("trio").await;
    assert!(server.container("trio-db").await.is_none());
    assert_eq!(server.data_dir_state(&data_dir).await, DataDirState::Present(before));
    assert_eq!(rows(), born);
    server.wait_for_summary("Volume", "trio-rows", "Ready").await;
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_stopped_app_shows_status_page_and_starts_again() {
    on_real(stopped_app_shows_status_page_and_starts_again);
}

async fn stopped_app_shows_status_page_and_starts_again(server: &TestServer) {
    server.install(&app("trio", &sample_services(server).await)).await;
    let (web, db) = (server.container_id("trio-web").await, server.container_id("trio-db").await);
    server.cli(&["stop", "app/trio"]).await;
    server
        .wait_for("its page shows that it is stopped", async || {
            let page = server.get_page("trio").await;
            (page.status == 503 && page.body.contains("is stopped")).then_some(())
        })
        .await;
    server.wait_until_ready("trio").await;
    for name in ["trio-web", "trio-db"] {
        assert!(!server.container(name).await.unwrap().state.running, "{name}");
    }
    assert_eq!(server.get("App", "trio")["status"]["reason"], "Stopped");
    server.resync().await;
    assert!(!server.container("trio-web").await.unwrap().state.running, "a resync does not start it");

    server.cli(&["start", "app/trio"]).await;
    server.wait_until_served("trio").await;
    server.wait_until_ready("trio").await;
    assert_eq!((server.container_id("trio-web").await, server.container_id("trio-db").await), (web, db));
    let folder = server.data_path("trio", "migrations");
    assert_eq!(server.machine.count_runs(&server.docker_name("trio-migrate"), &folder).await, 1);
}

#[test]
fn fake_app_with_used_slug_is_rejected() {
    on_fake(app_with_used_slug_is_rejected);
}

async fn app_with_used_slug_is_rejected(server: &TestServer) {
    server.install(&web_app(server, "first").await).await;
    let mut second = web_app(server, "second").await;
    second["spec"]["slug"] = "first".into();
    let output = server.try_apply(&second).await;
    assert_eq!(output.exit, Exit::Rejected, "{}{}", output.stdout, output.stderr);
    let words = output.stdout + &output.stderr;
    assert!(words.contains("spec.slug") && words.contains("household/first"), "{words}");
    assert!(server.find("App", "second").is_none());
    server.wait_until_served("first").await;
}
