//! The faults of remote access.

use serde_json::{Value, json};

use super::{RootCause, machine};
use crate::test_server::TestServer;

async fn turn_on(server: &TestServer, spec: Value) -> RootCause {
    server.apply(&json!({ "apiVersion": "hearth.dev/v1", "kind": "RemoteAccess", "metadata": { "name": "home" }, "spec": spec })).await;
    ("remoteaccess/home", "remoteaccess/home")
}

pub(super) async fn provider_shares_its_address(server: &TestServer) -> RootCause {
    machine(server)
        .change_remote(|remote| remote.answers.facts.router_address = Some([100, 72, 0, 9].into()));
    turn_on(server, json!({ "wireguard": {} })).await
}

pub(super) async fn relay_stops_answering(server: &TestServer) -> RootCause {
    let key = "hSDwCYkwp1R0i33ctD73Wg2/Og0mOBr066SpjqqbTmo=";
    let relay = json!({ "address": "198.51.100.5", "publicKey": key });
    machine(server).change_relay_link(|link| link.relay_key = Some(key.into()));
    turn_on(server, json!({ "relay": relay })).await;
    let is_connected =
        async || server.find("RemoteAccess", "/home")?.status()["relay"].get("isConnected").map(drop);
    server.wait_for("the relay has joined", is_connected).await;
    let long_ago = hearth_meta::Time(hearth_meta::Timestamp::UNIX_EPOCH);
    machine(server).change_relay_link(|link| (link.relay_key, link.last_handshake) = (None, Some(long_ago)));
    // A change of the spec spares the wait for the next resync.
    turn_on(server, json!({ "relay": relay, "wireguard": {} })).await
}

pub(super) async fn nobody_has_signed_in(server: &TestServer) -> RootCause {
    turn_on(server, json!({ "tailscale": {} })).await
}

pub(super) async fn network_of_device_changes(server: &TestServer) -> RootCause {
    let wait_for = async |kind, name, field: &str| {
        let has_field = async || server.find(kind, name)?.status().get(field).map(drop);
        server.wait_for(&format!("{kind} has its {field}"), has_field).await;
    };
    turn_on(server, json!({ "wireguard": {} })).await;
    wait_for("RemoteAccess", "/home", "endpoint").await;
    let spec = json!({ "publicKey": "hSDwCYkwp1R0i33ctD73Wg2/Og0mOBr066SpjqqbTmo=" });
    server.apply(&json!({ "apiVersion": "hearth.dev/v1", "kind": "RemoteDevice", "metadata": { "name": "phone" }, "spec": spec })).await;
    wait_for("RemoteDevice", "phone", "connection").await;
    turn_on(server, json!({ "wireguard": { "network": "10.9.9.0/24" } })).await;
    ("remotedevice/phone", "remotedevice/phone")
}
