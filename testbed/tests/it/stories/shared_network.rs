//! A service that uses the network stack of another, as a downloader behind a VPN does.
#![expect(clippy::disallowed_methods, reason = "kills the process of a container")]

use std::process::Command;

use serde_json::{Value, json};

use crate::test_server::{TestServer, app, free_port, on_fake, on_real};

#[test]
fn fake_service_follows_the_network_of_another() {
    on_fake(async |server| follows_its_vpn(server).await);
}

#[test]
#[ignore = "needs the real machine"]
fn real_service_follows_the_network_of_another() {
    on_real(async |server| follows_its_vpn(server).await);
}

async fn downloader(server: &TestServer, port: u16, region: &str) -> Value {
    let image = server.machine.image("web:1").await;
    let vpn = json!({ "image": image, "environment": { "PORT": 9000, "REGION": region }, "healthcheck": { "disable": true } });
    let web = json!({ "image": image, "network_mode": "service:vpn", "expose": ["8080"] });
    let mut loader = app("loader", &json!({ "vpn": vpn, "web": web }));
    loader["spec"]["permissions"] =
        json!({ "ports": [{ "name": "peers", "containerPort": 6881, "hostPort": port }] });
    // Following the other container is no manual change, so it needs no decision.
    loader["spec"]["driftPolicy"] = json!("Report");
    loader
}

async fn follows_its_vpn(server: &TestServer) {
    let port = free_port();
    server.install(&downloader(server, port, "north").await).await;
    server.wait_until_served("loader").await;
    let (vpn, web) =
        (server.container("loader-vpn").await.unwrap(), server.container("loader-web").await.unwrap());
    assert_eq!((web.network_of.as_ref(), web.networks.len(), web.ports.len()), (Some(&vpn.id), 0, 0));
    assert_eq!(vpn.ports[0].host_port, i32::from(port));

    // The VPN crashes, and Docker starts it again with a new stack.
    match server.machine.fake() {
        Some(machine) => machine.exit(&vpn.name, 1),
        None => {
            let pid = vpn.state.pid.unwrap().to_string();
            assert!(Command::new("sh").args(["-c", "kill -KILL $0", &pid]).status().unwrap().success());
        }
    }
    let has_restarted = async || {
        let now = server.container("loader-web").await?;
        (now.state.running && now.state.started_at > web.state.started_at).then_some(now.id)
    };
    assert_eq!(server.wait_for("the downloader restarts", has_restarted).await, web.id);
    server.wait_until_served("loader").await;

    server.apply(&downloader(server, port, "south").await).await;
    let has_moved = async || {
        let (new, web) = (server.container("loader-vpn").await?, server.container("loader-web").await?);
        (new.id != vpn.id && web.network_of == Some(new.id) && web.state.running).then_some(())
    };
    server.wait_for("the downloader joins the new container", has_moved).await;
    server.wait_until_ready("loader").await;
    server.wait_until_served("loader").await;
}
