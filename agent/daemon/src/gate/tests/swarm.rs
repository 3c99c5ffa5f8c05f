//! A hostile server gets neither a swarm nor a service that a container could not be.

use hearth_backends::networks::NewNetwork;
use hearth_backends::{BackendError, Request};
use hearth_contracts::swarm::sample_service;
use hearth_gate::Declarations;
use serde_json::{Value, from_value, json};

use super::{StoredDeclarations, declare, save, start};
use crate::gate::services::check;

async fn declare_member(gate: &StoredDeclarations, name: &str, spec: Value) {
    let metadata = json!({ "name": name, "uid": name, "generation": 1 });
    save(
        gate,
        json!({ "apiVersion": "hearth.dev/v1", "kind": "SwarmMember", "metadata": metadata, "spec": spec }),
    )
    .await;
}

async fn approve_as_root(gate: &StoredDeclarations) {
    gate.agent.approvals.approve(&gate.agent.approvals.list().pending, "root").await.unwrap();
}

async fn call(gate: &StoredDeclarations, request: Value) -> Result<(), BackendError> {
    check(&gate.agent, &from_value::<Request>(request).unwrap()).await
}

/// Declares the sample, and returns the request for it.
async fn declare_service(gate: &StoredDeclarations) -> Value {
    let mut service = json!(sample_service("web@sha256:a"));
    service["spec"]["networks"][0]["name"] = "pages".into();
    declare(gate, "Container", "web", service["spec"].clone()).await;
    service["spec"]["networks"][0]["name"] = "hearth_household_pages".into();
    (service["name"], service["labels"]) =
        ("hearth_household_web".into(), json!({ "hearth.dev/uid": "web" }));
    json!({ "ApplyService": service })
}

#[tokio::test]
async fn only_root_approves_and_only_one_swarm() {
    let (gate, _folder) = start().await;
    let joining =
        |letter: &str| json!({ "manager": { "address": "192.0.2.1", "fingerprint": letter.repeat(50) } });
    declare_member(&gate, "attic", joining("a")).await;
    let approvals = &gate.agent.approvals;
    let by_password = approvals.approve_with_password(&approvals.list().pending, "any").await;
    assert!(by_password.unwrap_err().to_string().contains("Only root"));
    approve_as_root(&gate).await;
    assert!(approvals.list().pending.is_empty());
    declare_member(&gate, "attic", joining("b")).await;
    assert_eq!(approvals.list().pending.len(), 1);
}

#[tokio::test]
async fn swarm_is_unusable_before_its_approval() {
    let (gate, _folder) = start().await;
    declare(&gate, "Network", "pages", json!({ "overlay": true, "subnet": "10.89.4.0/24" })).await;
    let scale = |replicas| json!({ "ScaleService": { "uid": "web", "replicas": replicas, "note": "" } });
    let requests = [declare_service(&gate).await, scale(2), json!("WorkerToken")];
    assert!(call(&gate, json!("WorkerToken")).await.is_err());
    declare_member(&gate, "main", json!({})).await;
    for is_approved in [false, true] {
        if is_approved {
            approve_as_root(&gate).await;
        }
        assert_eq!(gate.network("hearth_household_pages").await.is_ok(), is_approved);
        for request in &requests {
            let result = call(&gate, request.clone()).await;
            assert_eq!(result.is_ok(), is_approved, "{result:?}");
        }
    }
    assert!(call(&gate, scale(50)).await.is_err());
}

#[tokio::test]
async fn service_has_limits_and_declaration_of_container() {
    let (gate, _folder) = start().await;
    declare_member(&gate, "main", json!({})).await;
    approve_as_root(&gate).await;
    let valid = declare_service(&gate).await;
    assert_eq!(call(&gate, valid.clone()).await, Ok(()));
    // These are refused before any declaration is read.
    for (field, value, limit) in [
        ("capabilities", json!(["NET_ADMIN"]), "with granted capabilities"),
        ("capabilities", json!(["ALL"]), "with granted capabilities"),
        ("hostNetwork", json!(true), "with hostNetwork"),
        ("devices", json!(["/dev/dri"]), "with devices"),
        ("mounts", json!([{ "volume": "data", "path": "/data" }]), "with mounts"),
        ("ports", json!([{ "hostPort": 8080, "containerPort": 8080 }]), "with ports"),
        ("tmpfs", json!([{ "path": "/tmp/../proc" }]), "must not cover"),
        ("files", json!([{ "path": "../../dev/null", "mode": "0400" }]), "must not cover"),
        ("workingDir", json!("/proc/self/fd/7"), "must be in the image"),
        ("labels", json!([{ "name": "hearth.dev/uid", "value": "web" }]), "must not be Hearth's"),
        ("replicas", Value::Null, "out of range"),
    ] {
        let mut request = valid.clone();
        request["ApplyService"]["spec"][field] = value;
        let refusal = call(&gate, request).await.unwrap_err();
        assert!(refusal.message().contains(limit), "{field}: {refusal}");
    }
    for (field, undeclared) in [
        ("name", json!("hearth_household_other")),
        ("image", json!("web@sha256:b")),
        ("env", json!({ "KEY": "", "LD_PRELOAD": "/x" })),
        ("labels", json!({ "hearth.dev/uid": "other" })),
        ("spec/networks/0/name", json!("host")),
        ("spec/networks/0/name", json!("hearth_household_other")),
    ] {
        let mut request = valid.clone();
        *request.pointer_mut(&format!("/ApplyService/{field}")).unwrap() = undeclared;
        assert!(call(&gate, request).await.is_err(), "{field}");
    }
}

#[tokio::test]
async fn service_cannot_join_network_of_somebody_else() {
    let (gate, _folder) = start().await;
    declare_member(&gate, "main", json!({})).await;
    approve_as_root(&gate).await;
    let (name, subnet) = ("hearth_household_pages".into(), "10.89.4.0/24".into());
    let network = NewNetwork { name, subnet, internal: false, overlay: false, labels: [].into() };
    gate.agent.backends.networks.create(&network).await.unwrap();
    let refusal = call(&gate, declare_service(&gate).await).await.unwrap_err();
    assert!(refusal.message().contains("is not the server's"), "{refusal}");
}
