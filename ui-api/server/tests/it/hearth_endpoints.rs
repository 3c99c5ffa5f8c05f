//! Hearth's own endpoints.

use std::sync::Arc;
use std::time::Duration;

use axum::http::{Method, StatusCode};
use hearth_engine::ManualClock;
use hearth_meta::Timestamp;
use serde_json::{Value, json};

use super::test_server::{APPS, TestServer, app, ok};

#[tokio::test(flavor = "multi_thread")]
async fn diff_reports_changes_without_writing() {
    let server = TestServer::start().await;
    let new = server.post("/hearth/v1/diff", &app("photos")).await.body;
    assert_eq!(
        (&new["exists"], &new["differences"][0]["field"]),
        (&json!(false), &json!("spec.compose")),
        "{new}"
    );
    server.create_app("photos").await;
    let version = server.store.resource_version();
    let mut expected = app("photos");
    assert_eq!(server.post("/hearth/v1/diff", &expected).await.body["differences"], json!([]));
    expected["spec"]["state"] = "Stopped".into();
    let changed = server.post("/hearth/v1/diff", &expected).await.body;
    assert_eq!(
        (&changed["exists"], &changed["differences"][0]["field"]),
        (&json!(true), &json!("spec.state"))
    );
    expected["spec"]["state"] = "Stoped".into();
    let wrong = server.post("/hearth/v1/diff", &expected).await;
    assert_eq!(
        (wrong.code.as_u16(), &wrong.body["details"]["causes"][0]["field"]),
        (422, &json!("spec.state"))
    );
    assert_eq!(server.store.resource_version(), version);
}

#[tokio::test(flavor = "multi_thread")]
async fn history_remains_after_deletion() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let one = format!("{APPS}/photos");
    server.merge(&one, &json!({ "spec": { "state": "Stopped" } })).await;
    server.send(Method::DELETE, &one, &[], "").await;
    server.merge(&one, &json!({ "metadata": { "finalizers": null } })).await;
    assert_eq!(server.get(&one).await.code, StatusCode::NOT_FOUND);
    let history = server.get("/hearth/v1/history/apps/household/photos").await.body;
    let rows = history["items"].as_array().unwrap();
    let verbs: Vec<_> = rows.iter().map(|row| row["verb"].as_str().unwrap()).collect();
    assert_eq!(verbs, ["create", "update", "delete"]);
    assert_eq!(
        (&rows[1]["actor"], &rows[1]["differences"][0]["field"]),
        (&json!("admin"), &json!("spec.state"))
    );
    assert_eq!(server.get("/hearth/v1/history/apps/household/nobody").await.code, StatusCode::NOT_FOUND);
    assert_eq!(server.get("/hearth/v1/history/namespaces/household").await.code, StatusCode::OK);
}

#[tokio::test(flavor = "multi_thread")]
async fn member_reads_no_history_of_earlier_namesake() {
    let clock = ManualClock::new(Timestamp::now());
    let server = TestServer::start_with_clock(Arc::new(clock.clone())).await;
    server.create_namespace("anna").await;
    let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "diary" } });
    server.post("/api/v1/namespaces/anna/secrets", &secret).await;
    for path in ["/api/v1/namespaces/anna/secrets/diary", "/api/v1/namespaces/anna"] {
        server.send(Method::DELETE, path, &[], "").await;
    }
    let set_clock_back = || clock.set_wall(hearth_engine::Clock::now(&clock) - Duration::from_hours(1));
    set_clock_back();
    server.create_namespace("anna").await;
    let anna = server.create_user("anna", "Member", &["anna"]).await;
    let path = "/hearth/v1/history/secrets/anna/diary";
    assert_eq!(server.get(path).await.code, StatusCode::OK);
    assert_eq!(anna.get(path).await.code, StatusCode::NOT_FOUND);

    set_clock_back();
    server.post("/api/v1/namespaces/anna/secrets", &secret).await;
    assert_eq!(anna.get(path).await.body["items"].as_array().unwrap().len(), 1);
    let all = anna.get("/hearth/v1/history").await;
    assert_eq!(
        all.body["items"].as_array().unwrap().iter().filter(|it| it["object"]["name"] == "diary").count(),
        1
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn tree_has_only_dependents_that_caller_may_read() {
    let server = TestServer::start().await;
    server.create_app("other").await;
    let mut owner = server.create_app("photos").await;
    let mut secret = json!({ "apiVersion": "v1", "kind": "Secret", "stringData": { "word": "hunter2" } });
    for (path, object) in [(APPS, &mut app("album")), ("/api/v1/namespaces/household/secrets", &mut secret)] {
        let (name, uid) = (&owner["metadata"]["name"], &owner["metadata"]["uid"]);
        let reference = json!({ "apiVersion": "hearth.dev/v1", "kind": "App", "name": name, "uid": uid });
        object["metadata"] = json!({ "name": "album", "ownerReferences": [reference] });
        owner = ok(server.post(path, object).await);
    }
    let path = "/hearth/v1/tree/apps/household/photos";
    let kinds = |tree: &Value| {
        json!(Vec::from_iter(tree["dependents"].as_array().unwrap().iter().map(|it| &it["kind"])))
    };
    let tree = ok(server.get(path).await);
    assert_eq!(
        (&tree["object"]["metadata"]["name"], kinds(&tree)),
        (&json!("photos"), json!(["App", "Secret"]))
    );
    assert_eq!(tree["dependents"][1], ok(server.get("/api/v1/namespaces/household/secrets/album").await));
    let viewer = server.create_user("ben", "Viewer", &["household"]).await;
    assert_eq!(kinds(&ok(viewer.get(path).await)), json!(["App"]));
    server.create_namespace("anna").await;
    let stranger = server.create_user("anna", "Member", &["anna"]).await;
    assert_eq!(stranger.get(path).await.code, StatusCode::FORBIDDEN);
    assert_eq!(server.get("/hearth/v1/tree/apps/household/nobody").await.code, StatusCode::NOT_FOUND);
}

#[tokio::test(flavor = "multi_thread")]
async fn metrics_count_objects() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let text = server.get("/metrics").await.text;
    assert!(text.contains("hearth_objects{kind=\"App\"} 1\n"), "{text}");
    assert!(text.contains("hearth_store_resource_version 3\n"), "{text}");
}

#[tokio::test(flavor = "multi_thread")]
async fn log_of_missing_container_is_not_found() {
    let server = TestServer::start().await;
    let logs = server.get("/hearth/v1/namespaces/household/containers/web/logs").await;
    assert_eq!((logs.code, &logs.body["reason"]), (StatusCode::NOT_FOUND, &json!("NotFound")));
}

#[tokio::test(flavor = "multi_thread")]
async fn closed_store_is_service_unavailable_everywhere() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let admin = server.without_retries().await;
    server.store.close().await;
    let tried = [
        admin.post("/hearth/v1/diff", &app("photos")).await,
        admin.post("/hearth/v1/diff", &app("new")).await,
        admin.post(APPS, &app("new")).await,
    ];
    for refused in tried {
        let (code, reason) = (refused.code, &refused.body["reason"]);
        assert_eq!((code, reason), (StatusCode::SERVICE_UNAVAILABLE, &json!("ServiceUnavailable")));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn install_has_only_rights_of_caller() {
    let server = TestServer::start().await;
    server.create_namespace("anna").await;
    let anna = server.create_user("anna", "Member", &["anna"]).await;
    for (endpoint, request, code) in [
        ("plan", json!({ "namespace": "household", "package": "gitea" }), 403),
        ("plan", json!({ "namespace": "anna", "url": "http://127.0.0.1:1/" }), 403),
        ("install", json!({ "namespace": "anna", "package": "gitea", "grants": { "port:ssh": true } }), 422),
        ("install", json!({ "namespace": "anna", "package": "gitea", "digest": "of-another-version" }), 409),
        ("install", json!({ "namespace": "anna", "package": "gitea" }), 201),
        ("install", json!({ "namespace": "anna", "package": "gitea" }), 409),
    ] {
        let answer = anna.post(&format!("/hearth/v1/{endpoint}"), &request).await;
        assert_eq!(answer.code, code, "{request}: {}", answer.body);
    }
    let app = anna.get("/apis/hearth.dev/v1/namespaces/anna/apps/gitea").await.body;
    assert_eq!(app["spec"]["permissions"], json!({ "internet": true }));
}

#[tokio::test(flavor = "multi_thread")]
async fn whole_history_is_paged_and_limited_to_caller() {
    let server = TestServer::start().await;
    server.create_namespace("anna").await;
    let anna = server.create_user("anna", "Member", &["anna"]).await;
    for name in ["first", "second"] {
        let mut own = app(name);
        own["metadata"]["namespace"] = "anna".into();
        assert_eq!(anna.post("/apis/hearth.dev/v1/namespaces/anna/apps", &own).await.code, 201);
        server.create_app(&format!("shared-{name}")).await;
    }
    let page = anna.get("/hearth/v1/history?limit=1").await.body;
    assert_eq!(page["items"][0]["object"], json!({ "kind": "App", "name": "second", "namespace": "anna" }));
    let rest =
        anna.get(&format!("/hearth/v1/history?continue={}", page["continue"].as_str().unwrap())).await.body;
    assert_eq!(rest["items"][0]["object"]["name"], "first");
    assert!(rest["items"][1].is_null() && rest["continue"].is_null(), "{rest}");
    let all = server.get("/hearth/v1/history").await.text;
    assert!(all.contains("shared-first") && all.contains("Token") && !all.contains("sha256"), "{all}");
    assert_eq!(server.get("/hearth/v1/history?limit=0").await.code, 400);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_admins_get_bundles_and_new_tokens() {
    let server = TestServer::start().await;
    let member = server.create_user("anna", "Member", &["*"]).await;
    let token = json!({ "apiVersion": "hearth.dev/v1", "kind": "Token", "metadata": { "name": "mine" }, "spec": { "role": "Admin" } });
    assert_eq!(member.get("/hearth/v1/support-bundle").await.code, 403);
    assert_eq!(member.post("/hearth/v1/tokens", &token).await.code, 403);
    for (body, code) in [(&token, 201), (&token, 409), (&app("photos"), 400), (&json!([]), 400)] {
        assert_eq!(server.post("/hearth/v1/tokens", body).await.code, code, "{body}");
    }
}
