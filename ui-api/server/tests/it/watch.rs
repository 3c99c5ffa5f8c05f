//! Watches of one kind.

use std::time::Duration;

use serde_json::{Value, json};

use hearth_engine::{Key, Object, WriteOptions};

use super::test_server::{APPS, TestServer, app, event_names};

const EXPIRED: &str = "Expired";

#[tokio::test(flavor = "multi_thread")]
async fn watch_continues_from_version_of_list() {
    let server = TestServer::start().await;
    server.create_app("before").await;
    let version = server.get(APPS).await.body["metadata"]["resourceVersion"].as_str().unwrap().to_owned();
    server.create_app("one").await;
    server.merge(&format!("{APPS}/one"), &json!({ "spec": { "state": "Stopped" } })).await;
    let path = format!("{APPS}?watch=true&resourceVersion={version}&timeoutSeconds=4");
    let (lines, _) = tokio::join!(server.watch(&path), async {
        tokio::time::sleep(Duration::from_millis(300)).await;
        server.create_app("two").await;
        server.send(axum::http::Method::DELETE, &format!("{APPS}/two"), &[], "").await;
        server.merge(&format!("{APPS}/two"), &json!({ "metadata": { "finalizers": null } })).await
    });
    assert_eq!(
        event_names(&lines),
        ["ADDED one", "MODIFIED one", "ADDED two", "MODIFIED two", "DELETED two"]
    );
    let versions: Vec<u64> = lines
        .iter()
        .map(|line| line["object"]["metadata"]["resourceVersion"].as_str().unwrap().parse().unwrap())
        .collect();
    assert!(versions.is_sorted_by(|one, other| one < other), "{versions:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_without_version_starts_with_current_objects() {
    let server = TestServer::start().await;
    server.create_app("one").await;
    for version in ["", "&resourceVersion=0"] {
        let lines =
            server.watch(&format!("/apis/hearth.dev/v1/apps?watch=1{version}&timeoutSeconds=1")).await;
        assert_eq!(event_names(&lines), ["ADDED one"], "{version:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn initial_events_end_with_bookmark() {
    let server = TestServer::start().await;
    server.create_app("one").await;
    server.create_app("two").await;
    let path = format!(
        "{APPS}?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&timeoutSeconds=1&fieldSelector=metadata.name%3Dtwo"
    );
    let lines = server.watch(&path).await;
    assert_eq!(event_names(&lines), ["ADDED two", "BOOKMARK -"]);
    assert_eq!(lines[1]["object"]["metadata"]["annotations"]["k8s.io/initial-events-end"], "true");
    assert_eq!(lines[1]["object"]["kind"], "App");
    let refused = server.get(&format!("{APPS}?watch=true&sendInitialEvents=true")).await;
    assert_eq!((refused.code.as_u16(), &refused.body["reason"]), (422, &json!("Invalid")));
}

#[tokio::test(flavor = "multi_thread")]
async fn object_leaving_selection_is_reported_as_deleted() {
    let server = TestServer::start().await;
    let mut labelled = app("one");
    labelled["metadata"]["labels"] = json!({ "tier": "a" });
    server.post(APPS, &labelled).await;
    let version = server.store.resource_version();
    server.merge(&format!("{APPS}/one"), &json!({ "metadata": { "labels": { "tier": "b" } } })).await;
    server.merge(&format!("{APPS}/one"), &json!({ "spec": { "state": "Stopped" } })).await;
    server.merge(&format!("{APPS}/one"), &json!({ "metadata": { "labels": { "tier": "a" } } })).await;
    let path = format!("{APPS}?watch=true&resourceVersion={version}&labelSelector=tier%3Da&timeoutSeconds=1");
    assert_eq!(event_names(&server.watch(&path).await), ["DELETED one", "ADDED one"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_from_expired_version_reports_error() {
    let server = TestServer::start().await;
    let lines = server.watch(&format!("{APPS}?watch=true&resourceVersion=999999&timeoutSeconds=1")).await;
    let status = &lines[0]["object"];
    assert_eq!(
        (&lines[0]["type"], &status["code"], &status["reason"]),
        (&json!("ERROR"), &json!(410), &json!(EXPIRED))
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_sends_table_columns_once() {
    let server = TestServer::start().await;
    server.create_app("one").await;
    server.create_app("two").await;
    let accept = ("accept", "application/json;as=Table;v=v1;g=meta.k8s.io,application/json");
    let answer = server
        .send(axum::http::Method::GET, &format!("{APPS}?watch=true&timeoutSeconds=1"), &[accept], "")
        .await;
    let text = answer.text;
    let lines: Vec<Value> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let columns = |line: &Value| line["object"]["columnDefinitions"].as_array().unwrap().len();
    assert!(columns(&lines[0]) > 3 && columns(&lines[1]) == 0, "{text}");
    assert_eq!(lines[1]["object"]["rows"][0]["cells"][0], "two");
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_receives_new_events() {
    let server = TestServer::start().await;
    let event = |message: &str| {
        json!({
            "apiVersion": "events.k8s.io/v1", "kind": "Event", "metadata": { "generateName": "x-" },
            "regarding": { "kind": "App", "name": "photos", "namespace": "household", "uid": "u" },
            "reason": "Looked", "note": message, "type": "Normal", "reportingController": "somebody",
        })
    };
    let place = "/apis/events.k8s.io/v1/namespaces/household/events";
    assert_eq!(server.post(place, &event("Started the app")).await.code.as_u16(), 201);
    server.create_app("photos").await;
    let version =
        server.get("/api/v1/events").await.body["metadata"]["resourceVersion"].as_str().unwrap().to_owned();
    let path =
        format!("/api/v1/namespaces/household/events?watch=true&resourceVersion={version}&timeoutSeconds=3");
    let (lines, _) = tokio::join!(server.watch(&path), async {
        tokio::time::sleep(Duration::from_millis(200)).await;
        server.post(place, &event("Started the app")).await;
        server.post(place, &event("Stopped the app")).await;
        server.create_app("other").await
    });
    let mut seen: Vec<String> =
        lines.iter().map(|line| format!("{} {}", line["type"], line["object"]["message"])).collect();
    seen.sort();
    assert_eq!(seen, [r#""ADDED" "Stopped the app""#, r#""MODIFIED" "Started the app""#]);
}

const RUNNING: &str = "/api/v1/namespaces/household/pods?watch=true&fieldSelector=status.phase%3DRunning";

/// Creates a container with a status, without a controller.
async fn container(server: &TestServer, name: &str, state: &str) {
    let digest = format!("sha256:{}", "0".repeat(64));
    let object = json!({
        "apiVersion": "hearth.dev/v1", "kind": "Container",
        "metadata": { "name": name, "namespace": "household" },
        "spec": { "image": { "ref": "x", "digest": digest } },
    });
    server
        .store
        .create(Object::from_value(object).unwrap(), &WriteOptions::controller("test"))
        .await
        .unwrap();
    stands(server, name, state).await;
}

async fn stands(server: &TestServer, name: &str, state: &str) {
    let status = json!({ "state": state, "exitCode": (state == "exited").then_some(1) });
    let key = Key::new("Container", "household", name);
    server.store.change_status(&key, &WriteOptions::controller("test"), |_| Ok(status)).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_reports_selection_changes_since_its_version() {
    let server = TestServer::start().await;
    container(&server, "leaves", "running").await;
    container(&server, "enters", "exited").await;
    let version = server.store.resource_version();
    stands(&server, "leaves", "exited").await;
    stands(&server, "enters", "running").await;
    container(&server, "comes", "running").await;
    let lines = server.watch(&format!("{RUNNING}&resourceVersion={version}&timeoutSeconds=1")).await;
    assert_eq!(event_names(&lines), ["DELETED leaves", "ADDED enters", "ADDED comes"]);
    let lines = server.watch(&format!("{RUNNING}&timeoutSeconds=1")).await;
    assert_eq!(event_names(&lines), ["ADDED comes", "ADDED enters"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_reports_deleted_pod_after_restart() {
    let server = TestServer::start().await;
    container(&server, "leaves", "running").await;
    // More changes than the server loads after a restart.
    for number in 0..1100 {
        let key = Key::new("Namespace", "", "household");
        let change = move |old: &Object| {
            let mut new = old.clone();
            new.metadata.annotations.get_or_insert_default().insert("n".into(), number.to_string());
            Ok(new)
        };
        server.store.update(&key, &WriteOptions::controller("test"), change).await.unwrap();
    }
    let version = server.store.resource_version();
    stands(&server, "leaves", "exited").await;
    let server = server.restart().await;
    let lines = server.watch(&format!("{RUNNING}&resourceVersion={version}&timeoutSeconds=1")).await;
    assert_eq!(event_names(&lines), ["DELETED leaves"]);
}
