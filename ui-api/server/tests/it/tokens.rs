//! Revocation, expiry and permissions of tokens, and secrecy of their hashes.

use std::time::{Duration, Instant};

use axum::http::{Method, StatusCode};
use hearth_engine::Key;
use serde_json::json;

use super::test_server::TestServer;

const TOKENS: &str = "/apis/hearth.dev/v1/tokens";
const OWN: &str = "/apis/hearth.dev/v1/namespaces/anna/apps";

async fn with_anna() -> (TestServer, super::test_server::ApiClient) {
    let server = TestServer::start().await;
    server.create_namespace("anna").await;
    let anna = server.create_user("anna", "Member", &["anna"]).await;
    (server, anna)
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_ends_with_its_token() {
    let changes: [(&str, Method, serde_json::Value); 3] = [
        ("revoked", Method::DELETE, json!({})),
        ("given another role", Method::PATCH, json!({ "spec": { "role": "Viewer" } })),
        ("run out", Method::PATCH, json!({ "spec": { "expiresAt": "2020-01-01T00:00:00Z" } })),
    ];
    for (what, method, body) in changes {
        let (server, anna) = with_anna().await;
        let watching = anna.open_watch(&format!("{OWN}?watch=true&timeoutSeconds=600")).await;
        tokio::time::sleep(Duration::from_millis(300)).await;
        assert!(!watching.is_finished(), "{what}");
        let began = Instant::now();
        let head = [("content-type", "application/merge-patch+json")];
        let head = if method == Method::DELETE { [("content-type", "application/json")] } else { head };
        let done = server.send(method, &format!("{TOKENS}/anna"), &head, body.to_string()).await;
        assert_eq!(done.code, StatusCode::OK, "{what}: {}", done.text);
        let ended = tokio::time::timeout(Duration::from_secs(10), watching).await;
        assert!(ended.is_ok(), "{what}: the watch went on");
        assert!(began.elapsed() < Duration::from_secs(10), "{what}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn revoked_token_is_rejected_at_once() {
    let (server, anna) = with_anna().await;
    for _ in 0..20 {
        assert_eq!(anna.get(OWN).await.code, StatusCode::OK);
        server.send(Method::DELETE, &format!("{TOKENS}/anna"), &[], "").await;
        let refused = anna.get(OWN).await;
        assert_eq!(refused.code, StatusCode::UNAUTHORIZED, "{}", refused.text);
        assert!(refused.body["message"].as_str().unwrap().contains("revoked"), "{}", refused.text);
        server.create_user("anna", "Member", &["anna"]).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn token_hash_is_never_returned() {
    let (server, _anna) = with_anna().await;
    let one = format!("{TOKENS}/anna");
    let table = [("accept", "application/json;as=Table;v=v1;g=meta.k8s.io,application/json")];
    let hash = server.store.get(&Key::new("Token", "", "anna")).unwrap().spec()["sha256"]
        .as_str()
        .unwrap()
        .to_owned();
    let read = server.get(&one).await;
    let mut event_names = vec![
        read.text.clone(),
        server.get(TOKENS).await.text,
        server.get(&format!("{TOKENS}?watch=true&timeoutSeconds=1")).await.text,
        server.send(Method::GET, &format!("{TOKENS}?includeObject=Object"), &table, "").await.text,
        server.merge(&one, &json!({ "metadata": { "labels": { "a": "b" } } })).await.text,
        server.get("/hearth/v1/history/tokens/anna").await.text,
    ];
    // Writing back a token without its hash keeps the hash.
    let mut back = server.get(&one).await.body;
    back["spec"]["namespaces"] = json!(["household"]);
    let put = server.put(&one, &back).await;
    assert_eq!(put.code, StatusCode::OK, "{}", put.text);
    event_names.push(put.text);
    assert_eq!(server.store.get(&Key::new("Token", "", "anna")).unwrap().spec()["sha256"], hash);
    event_names.push(
        server
            .post(
                "/hearth/v1/diff",
                &json!({
                    "apiVersion": "hearth.dev/v1", "kind": "Token", "metadata": { "name": "anna" },
                    "spec": { "role": "Viewer", "namespaces": ["anna"], "sha256": "0".repeat(64) },
                }),
            )
            .await
            .text,
    );
    event_names.push(server.send(Method::DELETE, &one, &[], "").await.text);
    for text in event_names {
        assert!(!text.contains(&hash) && !text.contains(&"0".repeat(64)), "{text}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn last_use_of_token_is_written_once_per_hour() {
    let (server, anna) = with_anna().await;
    let one = format!("{TOKENS}/anna");
    assert!(server.get(&one).await.body["status"]["lastUsedAt"].is_null());
    anna.get(OWN).await;
    let mut event_names = json!(null);
    for _ in 0..200 {
        event_names = server.get(&one).await.body["status"]["lastUsedAt"].clone();
        if !event_names.is_null() {
            break;
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    assert!(event_names.as_str().is_some_and(|at| at.ends_with('Z')), "{event_names}");
    let version = server.store.resource_version();
    for _ in 0..10 {
        anna.get(OWN).await;
    }
    tokio::time::sleep(Duration::from_millis(200)).await;
    assert_eq!(server.store.resource_version(), version, "more uses within the hour are not written");
}

#[tokio::test(flavor = "multi_thread")]
async fn only_admin_manages_tokens() {
    let (server, anna) = with_anna().await;
    let new = json!({ "apiVersion": "hearth.dev/v1", "kind": "Token", "metadata": { "name": "x" },
        "spec": { "role": "Admin", "sha256": "0".repeat(64) } });
    assert_eq!(anna.post(TOKENS, &new).await.code, StatusCode::FORBIDDEN);
    assert_eq!(anna.get(TOKENS).await.code, StatusCode::FORBIDDEN);
    let own = format!("{TOKENS}/anna");
    assert_eq!(anna.get(&own).await.code, StatusCode::FORBIDDEN);
    assert_eq!(anna.merge(&own, &json!({ "spec": { "role": "Admin" } })).await.code, StatusCode::FORBIDDEN);
    assert_eq!(anna.send(Method::DELETE, &own, &[], "").await.code, StatusCode::FORBIDDEN);
    let bad = json!({ "apiVersion": "hearth.dev/v1", "kind": "Token", "metadata": { "name": "x" },
        "spec": { "role": "Member", "sha256": "secret" } });
    let refused = server.post(TOKENS, &bad).await;
    let mut fields = super::test_server::fields(&refused);
    fields.sort();
    assert_eq!(fields, ["spec.namespaces", "spec.sha256"], "{}", refused.body);
}
