//! Trials of another address of the machine.

use serde_json::json;

use super::RootCause;
use crate::test_server::TestServer;

async fn request(server: &TestServer, interface: &str) -> RootCause {
    let (metadata, spec) = (json!({ "name": "dhcp" }), json!({ "interface": interface }));
    server.apply(&json!({ "apiVersion": "hearth.dev/v1", "kind": "NetworkChange", "metadata": metadata, "spec": spec })).await;
    ("networkchange/dhcp", "networkchange/dhcp")
}

pub(super) async fn address_is_on_trial(server: &TestServer) -> RootCause {
    request(server, "eth0").await
}

pub(super) async fn interface_is_unknown(server: &TestServer) -> RootCause {
    request(server, "eth9").await
}
