//! The agent's copy of the notification channels follows the channels and their owners.

use std::sync::Arc;

use hearth_backends::Backends;
use hearth_engine::{Key, SystemClock};
use hearth_server::start::RunningServer;
use kube::config::Kubeconfig;
use serde_json::{Value, json};

use super::split::{Host, create, delete, eventually};
use crate::test_server::{ApiClient, client};

#[tokio::test]
async fn agent_keeps_only_current_channels_of_admins() {
    let mut host = Host::new();
    host.config.launches_server = true;
    let _agent = host.start_agent().await;
    let (config, clock) = (host.server_config("server"), Arc::new(SystemClock::start()));
    let server = RunningServer::start_with(&config, clock, Backends::of(host.machine.clone())).await.unwrap();
    let api = ApiClient { client: client(Kubeconfig::read_from(server.server.kubeconfig()).unwrap()).await };
    // It is bound but doesn't listen, so test messages fail at once.
    let socket = tokio::net::TcpSocket::new_v4().unwrap();
    socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let address = socket.local_addr().unwrap();
    // A test also updates the agent's copy.
    let test = async |owner: &str| {
        let reply = api.post(&format!("/hearth/v1/notifications/{owner}/hook/test"), &Value::Null).await;
        reply.body["outages"]["reason"].clone()
    };

    for (owner, role, severity, reason) in [
        ("anna", "Admin", "Warning", "OnThisServer"),
        ("ben", "Member", "Warning", "AdminsOnly"),
        ("cleo", "Admin", "Critical", "BelowMinimumSeverity"),
        ("household", "", "Error", "OnThisServer"),
    ] {
        if !role.is_empty() {
            create(&server.store, "User", owner, json!({ "role": role })).await;
        }
        let namespace = Key::new("Namespace", "", owner);
        eventually("the namespace exists", async || server.store.get(&namespace).is_some()).await;
        let spec =
            json!({ "webhook": { "url": format!("http://{address}/{owner}") }, "minimumSeverity": severity });
        let request =
            json!({ "kind": "NotificationChannel", "namespace": owner, "name": "hook", "spec": spec });
        let saved = api.post("/hearth/v1/save", &request).await;
        assert!(saved.code.is_success(), "{}", saved.text);
        eventually(reason, async || test(owner).await == reason).await;
    }
    let stored = async || {
        test("ben").await;
        let text =
            std::fs::read_to_string(host.config.agent_dir().join("outage-channels.json")).unwrap_or_default();
        let owners = ["anna", "ben", "cleo", "household"].into_iter();
        Vec::from_iter(owners.filter(|owner| text.contains(&format!("{address}/{owner}"))))
    };
    assert_eq!(stored().await, ["anna", "household"]);
    delete(&server.store, "User", "anna").await;
    eventually("the admin's channel is removed", async || stored().await == ["household"]).await;
    delete(&server.store, "NotificationChannel", "hook").await;
    eventually("the last channel is removed", async || stored().await.is_empty()).await;
}
