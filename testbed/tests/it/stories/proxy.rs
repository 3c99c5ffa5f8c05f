//! Manual changes to the proxy are reverted, and every app responds at its address again.

use std::collections::BTreeMap;

use hearth_backends::networks::NewNetwork;
use hearth_cli::exit::Exit;
use hearth_engine::{Object, WriteOptions};
use serde_json::json;

use crate::test_server::{TestServer, on_fake, on_real, web_app};

#[test]
fn fake_edited_proxy_config_is_restored() {
    on_fake(edited_proxy_config_is_restored);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_edited_proxy_config_is_restored() {
    on_real(edited_proxy_config_is_restored);
}

async fn edited_proxy_config_is_restored(server: &TestServer) {
    server.install(&web_app(server, "page").await).await;
    server.wait_until_served("page").await;
    server.wait_until_idle().await;
    let proxy = server.container("system/caddy").await.unwrap();

    let count = async |reason: &str| server.count_events("Route", "page", reason, "").await;

    // The pause gives `hearth why` time to see the change.
    let before = count("RoutesUpdated").await;
    server.cli(&["pause", "route/page", "--for", "10m"]).await;
    server.machine.edit_route("page.local").await;
    wait_for_page_status(server, 418).await;
    server.resync().await;
    let output = server.try_cli(&["diff", "route/page"]).await;
    assert_eq!(output.exit, Exit::Differs, "{}{}", output.stdout, output.stderr);
    server.wait_for_why("app/page", "route/page").await;
    assert_eq!(server.get_page("page").await.status, 418, "a paused route is not repaired");
    server.cli(&["resume", "route/page"]).await;
    wait_until_restored(server, "RoutesUpdated", before).await;

    let before = count("RoutesUpdated").await;
    server.cli(&["pause", "route/page", "--for", "10m"]).await;
    server.machine.move_catch_all_first().await;
    wait_for_page_status(server, 404).await;
    server.resync().await;
    server.wait_for_why("route/page", "after the catch-all").await;
    server.wait_for_why("app/page", "because of route/page").await;
    server.cli(&["resume", "route/page"]).await;
    wait_until_restored(server, "RoutesUpdated", before).await;
    assert!(
        server.count_events("Route", "page", "RoutesUpdated", "moved the catch-all route to the end").await
            > 0
    );

    let before = count("ProxyReset").await;
    server.cli(&["pause", "route/page", "--for", "10m"]).await;
    server.machine.clear_proxy_config().await;
    assert!(!server.get_page("page").await.is_from_app());
    server.resync().await;
    server.wait_for_why("route/page", "the resource does not exist").await;
    server.wait_for_why("app/page", "because of route/page").await;
    server.cli(&["resume", "route/page"]).await;
    wait_until_restored(server, "ProxyReset", before).await;

    assert!(server.count_events("Route", "page", "Drifted", "").await >= 2);
    let after = server.container("system/caddy").await.unwrap();
    assert_eq!((after.id, after.state.started_at), (proxy.id, proxy.state.started_at));
}

async fn wait_until_restored(server: &TestServer, reason: &str, before: i64) {
    server.resync().await;
    server.wait_for_event("Route", "page", reason, "", before).await;
    server.wait_until_ready("page").await;
    server.wait_until_served("page").await;
    assert_eq!(server.get_page("nobody").await.status, 404);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_removed_proxy_is_recreated_with_all_routes() {
    on_real(removed_proxy_is_recreated_with_all_routes);
}

async fn removed_proxy_is_recreated_with_all_routes(server: &TestServer) {
    server.install(&web_app(server, "page").await).await;
    server.wait_until_served("page").await;
    let (id, app) = (server.container_id("system/caddy").await, server.container_id("page-web").await);
    // The pause gives `hearth why` time to see the change.
    server.cli(&["pause", "container/caddy", "-n", "system", "--for", "10m"]).await;
    server.machine.remove(&server.docker_name("system/caddy")).await;
    server.resync().await;
    server.wait_for_why("app/page", "route/page").await;
    server.wait_for_why("route/page", "proxy").await;
    server.cli(&["resume", "container/caddy", "-n", "system"]).await;
    server.wait_for_event("Container", "system/caddy", "Drifted", "it was removed", 0).await;
    server.wait_for_summary("Container", "system/caddy", "Ready").await;
    server.wait_until_served("page").await;
    server.wait_until_ready("page").await;
    assert_ne!(server.container_id("system/caddy").await, id);
    assert_eq!(server.container_id("page-web").await, app);
    assert_eq!(server.count_events("Route", "page", "Drifted", "").await, 0, "nobody changed the route");
    assert_eq!(server.get_page("nobody").await.status, 404);
}

#[test]
#[ignore = "needs the real machine"]
fn real_everything_returns_after_networks_were_pruned() {
    on_real(everything_returns_after_networks_were_pruned);
}

/// `docker stop $(docker ps -q); docker network prune -f`, and another program takes the addresses of the app.
async fn everything_returns_after_networks_were_pruned(server: &TestServer) {
    server.install(&web_app(server, "page").await).await;
    server.wait_until_served("page").await;
    server.stop().await;
    let (containers, networks) = server.machine.resource_names().await;
    for container in &containers {
        server.machine.stop(container).await;
    }
    let networks_api = &server.backends.networks;
    let subnet = networks_api.inspect(&server.docker_name("page")).await.unwrap().unwrap().subnet;
    for network in &networks {
        server.machine.remove_network(network).await;
    }
    let name = format!("{}-by-hand", server.config.name_prefix);
    let other = NewNetwork {
        name,
        subnet: subnet.clone(),
        internal: false,
        overlay: false,
        labels: BTreeMap::default(),
    };
    let other = networks_api.create(&other).await.unwrap();
    server.start().await;
    server.wait_for_event("Network", "page", "SubnetChanged", &subnet, 0).await;
    server.wait_until_ready("page").await;
    server.wait_until_served("page").await;
    let (remaining, _) = server.machine.resource_names().await;
    assert_eq!(remaining.len(), containers.len());
    networks_api.remove(&other).await.unwrap();
}

/// Earlier versions declared a network for the proxy.
#[test]
fn fake_network_of_older_proxy_is_removed() {
    on_fake(async |server| {
        let network = json!({
            "apiVersion": "hearth.dev/v1", "kind": "Network",
            "metadata": { "name": "control", "namespace": "system" },
            "spec": {},
        });
        let network = Object::from_value(network).unwrap();
        server.store().create(network, &WriteOptions::controller("test")).await.unwrap();
        server.wait_until_deleted("Network", "system/control").await;
    });
}

/// Polls, since a reloading proxy may drop a connection.
async fn wait_for_page_status(server: &TestServer, status: u16) {
    server
        .wait_for("the page responds with the changed route", async || {
            (server.get_page("page").await.status == status).then_some(())
        })
        .await;
}
