//! Manual changes to containers and networks are reverted and reported.

use std::collections::BTreeMap;

use hearth_backends::containers::{ContainerState, NetworkAttachment, ObservedContainer};
use hearth_backends::networks::{NewNetwork, ObservedNetwork};
use hearth_cli::exit::Exit;
use hearth_engine::Query;
use hearth_kinds::Network;
use hearth_meta::labels;

use crate::test_server::{ContainerChange, TestServer, app, on_fake, on_real, sample_services, web_app};

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_stopped_or_removed_container_is_restored() {
    on_real(stopped_or_removed_container_is_restored);
}

async fn stopped_or_removed_container_is_restored(server: &TestServer) {
    server.install(&app("trio", &sample_services(server).await)).await;
    let web = server.docker_name("trio-web");
    let drifted = async |part: &str| server.count_events("Container", "trio-web", "Drifted", part).await;
    let started = async || server.count_events("Container", "trio-web", "Started", "").await;
    let id = server.container_id("trio-web").await;

    for stop_it in [true, false] {
        let (before, starts) = (drifted("spec.power").await, started().await);
        // The repair may be over before a status shows the fault, so only the events are certain.
        match stop_it {
            true => server.machine.stop(&web).await,
            false => server.machine.kill(&web).await,
        }
        server.wait_for_event("Container", "trio-web", "Drifted", "spec.power", before).await;
        server.wait_for_event("Container", "trio-web", "Started", "", starts).await;
        server.wait_until_ready("trio").await;
        server.wait_until_served("trio").await;
        assert_eq!(server.container_id("trio-web").await, id, "it is started, not recreated");
    }

    let before = drifted("it was removed").await;
    let made = server.count_events("Container", "trio-web", "Created", "").await;
    server.machine.remove(&web).await;
    server.wait_for_event("Container", "trio-web", "Drifted", "it was removed", before).await;
    server.wait_for_event("Container", "trio-web", "Created", "", made).await;
    server.wait_until_ready("trio").await;
    server.wait_until_served("trio").await;
    assert_ne!(server.container_id("trio-web").await, id);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_crashed_process_is_restarted_by_docker_only() {
    on_real(crashed_process_is_restarted_by_docker_only);
}

async fn crashed_process_is_restarted_by_docker_only(server: &TestServer) {
    server.install(&web_app(server, "page").await).await;
    let before = server.container("page-web").await.unwrap();
    let starts = server.count_events("Container", "page-web", "Started", "").await;
    server.machine.crash(&server.docker_name("page-web")).await;
    server
        .wait_for("Docker has restarted the container", async || {
            let state = server.container("page-web").await?.state;
            (state.running && state.restarts == before.state.restarts + 1).then_some(())
        })
        .await;
    server.wait_until_ready("page").await;
    server.wait_until_served("page").await;
    assert_eq!(server.container_id("page-web").await, before.id);
    assert_eq!(
        server.count_events("Container", "page-web", "Started", "").await,
        starts,
        "only Docker restarts the container"
    );
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_disconnected_networks_are_restored() {
    on_real(disconnected_networks_are_restored);
}

async fn disconnected_networks_are_restored(server: &TestServer) {
    server.install(&app("trio", &sample_services(server).await)).await;
    let network = server.docker_name("trio");
    let id = server.container_id("trio-web").await;
    let proxy = server.container("system/caddy").await.unwrap();
    explains_disconnected_networks(server).await;

    server.machine.disconnect(&network, &server.docker_name("trio-web")).await;
    let before = server.count_events("Container", "trio-web", "Connected", "network trio").await;
    server.wait_for_event("Container", "trio-web", "Drifted", "spec.networks[trio]", 0).await;
    server.wait_for_event("Container", "trio-web", "Connected", "network trio", before).await;
    server.wait_until_ready("trio").await;
    server.wait_until_served("trio").await;

    let before = server.backends.networks.inspect(&network).await.unwrap().unwrap();
    let made = server.count_events("Network", "trio", "Created", "").await;
    // Docker removes only networks without containers. Without a pause, Hearth would reconnect them at once and
    // report a conflict.
    server.cli(&["pause", "app/trio", "--for", "10m"]).await;
    server.machine.remove_network(&network).await;
    server.cli(&["resume", "app/trio"]).await;
    server.wait_for_event("Network", "trio", "Created", "", made).await;
    server
        .wait_for("every container is connected to the new network", async || {
            let now = server.backends.networks.inspect(&network).await.unwrap()?;
            (now.id != before.id && now.attached == before.attached).then_some(())
        })
        .await;
    server.wait_until_ready("trio").await;
    server.wait_until_served("trio").await;
    assert!(server.count_events("Network", "trio", "Drifted", "it was removed").await > 0);
    let after = server.backends.networks.inspect(&network).await.unwrap().unwrap();
    let declared = |mut network: ObservedNetwork| {
        network.labels.remove(labels::STORE_VERSION);
        (network.subnet, network.labels)
    };
    assert_eq!(declared(after), declared(before));
    assert_eq!(server.container_id("trio-web").await, id, "no container is recreated");
    let after = server.container("system/caddy").await.unwrap();
    assert_eq!((after.id, after.state.started_at), (proxy.id, proxy.state.started_at));
}

/// `hearth why` explains the problem while a pause prevents the repair.
async fn explains_disconnected_networks(server: &TestServer) {
    let (network, web) = (server.docker_name("trio"), server.docker_name("trio-web"));
    let pause = async |object: &str| drop(server.cli(&["pause", object, "--for", "10m"]).await);
    let resume = async |object: &str| {
        server.cli(&["resume", object]).await;
        server.wait_until_ready("trio").await;
        server.wait_until_served("trio").await;
    };
    pause("container/trio-web").await;
    server.machine.disconnect(&network, &web).await;
    server.wait_for_why("container/trio-web", "Network trio").await;
    server.wait_for_why("app/trio", "because of container/trio-web").await;
    resume("container/trio-web").await;

    pause("app/trio").await;
    server.machine.remove_network(&network).await;
    server.wait_for_why("network/trio", "the resource does not exist").await;
    resume("app/trio").await;
}

#[test]
fn fake_extra_network_is_disconnected() {
    on_fake(extra_network_is_disconnected);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_extra_network_is_disconnected() {
    on_real(extra_network_is_disconnected);
}

async fn extra_network_is_disconnected(server: &TestServer) {
    server.install(&web_app(server, "page").await).await;
    server.wait_until_served("page").await;
    let id = server.container_id("page-web").await;
    // The subnet 200 does not overlap those of the apps.
    let unmanaged = create_unmanaged_network(server, 200).await;
    let joined = NetworkAttachment { name: unmanaged.clone(), aliases: Vec::new(), address: None };
    server.backends.networks.connect(&joined, &id).await.unwrap();
    server.wait_for_event("Container", "page-web", "Drifted", "networks", 0).await;
    server
        .wait_for("the extra network is disconnected", async || {
            let networks = server.container("page-web").await?.networks;
            (networks.len() == 1).then_some(())
        })
        .await;
    server.wait_until_ready("page").await;
    server.wait_until_served("page").await;
    assert_eq!(server.container_id("page-web").await, id);
    let after = server.backends.networks.inspect(&unmanaged).await.unwrap().unwrap();
    server.backends.networks.remove(&after.id).await.unwrap();
}

#[test]
#[ignore = "long"]
fn long_fake_app_avoids_subnet_of_another_network() {
    on_fake(app_avoids_subnet_of_another_network);
}

#[test]
#[ignore = "needs the real machine"]
fn real_app_avoids_subnet_of_another_network() {
    on_real(app_avoids_subnet_of_another_network);
}

async fn app_avoids_subnet_of_another_network(server: &TestServer) {
    // The subnet that the next app would get.
    let next = server.store().list(&Query::of::<Network>()).items.len();
    let unmanaged = create_unmanaged_network(server, next).await;
    server.install(&web_app(server, "page").await).await;
    server.wait_until_served("page").await;
    let reason = format!("because network {unmanaged} uses");
    assert_eq!(server.count_events("Network", "page", "SubnetChanged", &reason).await, 1);
    let network = server.backends.networks.inspect(&unmanaged).await.unwrap().unwrap();
    server.backends.networks.remove(&network.id).await.unwrap();
}

/// Creates an unmanaged network with a subnet from the server's pool.
async fn create_unmanaged_network(server: &TestServer, number: usize) -> String {
    let pool = server.config.network_pool.to_string();
    let name = format!("{}-by-hand", server.config.name_prefix);
    let subnet = pool.replace(".0.0/16", &format!(".{number}.0/24"));
    let new = NewNetwork {
        name: name.clone(),
        subnet,
        internal: false,
        overlay: false,
        labels: BTreeMap::default(),
    };
    server.backends.networks.create(&new).await.unwrap();
    name
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_container_recreated_with_changes_is_replaced() {
    on_real(container_recreated_with_changes_is_replaced);
}

async fn container_recreated_with_changes_is_replaced(server: &TestServer) {
    server.install(&app("trio", &sample_services(server).await)).await;
    let other_image = server.machine.image("web:2").await;
    let before = server.container("trio-web").await.unwrap();
    let changes = [
        (ContainerChange::Env, "spec.env[BY_HAND]", "Environment variable BY_HAND:"),
        (ContainerChange::Image(other_image), "spec.image", "Image ID:"),
        (ContainerChange::Mount, "spec.mounts", "Mounts:"),
        (ContainerChange::Capability, "spec.capabilities", "Capabilities:"),
    ];
    for (change, field, title) in changes {
        // Without a pause, Hearth might see the moment without a container.
        server.cli(&["pause", "container/trio-web", "--for", "10m"]).await;
        server.machine.replace_container(&server.docker_name("trio-web"), &change).await;
        server
            .wait_for(&format!("diff names {field}"), async || {
                let output = server.try_cli(&["diff", "container/trio-web"]).await;
                (output.exit == Exit::Differs && output.stdout.contains(title)).then_some(())
            })
            .await;
        server.wait_for_why("app/trio", "container/trio-web").await;
        server.cli(&["resume", "container/trio-web"]).await;
        server.wait_for_event("Container", "trio-web", "Drifted", field, 0).await;
        server
            .wait_for(&format!("{field} matches the spec"), async || {
                let now = server.container("trio-web").await?;
                (now.state.running && settings(now) == settings(before.clone())).then_some(())
            })
            .await;
        server.wait_until_ready("trio").await;
        server.wait_until_served("trio").await;
    }
}

/// The observed container without ids, addresses and state.
fn settings(mut observed: ObservedContainer) -> ObservedContainer {
    observed.id = String::new();
    observed.state = ContainerState::default();
    observed.labels.remove(labels::STORE_VERSION);
    for network in &mut observed.networks {
        (network.ip, network.network_id) = Default::default();
    }
    observed
}
