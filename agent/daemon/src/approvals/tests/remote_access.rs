//! The approvals of remote access, from one version to another.

use hearth_agent_client::approvals::Privilege;
use hearth_engine::{Object, WriteOptions};
use serde_json::{Value, json};

use super::Fixture;
use crate::approvals::Approvals;

fn access(spec: &Value) -> Object {
    let metadata = json!({ "name": "home", "uid": "first" });
    Object::from_typed(
        &json!({ "apiVersion": "hearth.dev/v1", "kind": "RemoteAccess", "metadata": metadata, "spec": spec }),
    )
}

/// Approves all of the spec, and returns the file.
async fn approve(fixture: &Fixture, spec: &Value) -> Value {
    let approvals = &fixture.approvals;
    approvals.store.mirror(access(spec), &WriteOptions::controller("test")).await.unwrap();
    approvals.approve(&approvals.list().pending, "root").await.unwrap();
    serde_json::from_slice(&std::fs::read(fixture.directory.path().join("approvals.json")).unwrap()).unwrap()
}

#[tokio::test]
async fn relay_and_ipv6_are_kept_where_other_versions_pass_over_them() {
    let fixture = Fixture::new(false).await;
    let spec = json!({ "relay": { "address": "203.0.113.5" }, "ipv6": { "openPorts": true } });
    let stored = approve(&fixture, &spec).await;
    assert_eq!((&stored["approved"], stored["alsoApproved"].as_array().unwrap().len()), (&json!([]), 3));
}

#[tokio::test]
async fn only_an_upgrade_adopts_a_stun_server() {
    let fixture = Fixture::new(false).await;
    let with = |server: &str| json!({ "wireguard": { "stunServers": [server] } });
    let mut stored = approve(&fixture, &with("stun.example.org:3478")).await;
    assert!(fixture.approvals.check(&access(&with("other.example.org:3478"))).is_err());
    assert_eq!(fixture.approvals.check(&access(&with("stun.nextcloud.com:3478"))), Ok(()));

    let server = Privilege::StunServer("stun.example.org:3478".into());
    for (field, is_adopted) in [("alsoApproved", false), ("hasStunApprovals", true)] {
        stored.as_object_mut().unwrap().remove(field).unwrap();
        std::fs::write(fixture.directory.path().join("approvals.json"), stored.to_string()).unwrap();
        let (store, backends) = (fixture.approvals.store.clone(), fixture.backends.clone());
        let reopened = Approvals::open(fixture.directory.path(), store, backends, false).unwrap();
        assert_eq!(reopened.is_approved(&server, |_| true), is_adopted, "{field}");
    }
}
