//! The update and rollback of an app allow nothing that a write to the App would not.

use serde_json::json;

use super::test_server::{APPS, TestServer};

const UPDATE: &str = "/hearth/v1/namespaces/household/apps/photos/update";

#[tokio::test(flavor = "multi_thread")]
async fn update_has_only_the_rights_of_its_caller() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let viewer = server.create_user("ben", "Viewer", &["household"]).await;
    for path in [UPDATE, &UPDATE.replace("update", "rollback")] {
        assert_eq!(viewer.post(path, &json!({})).await.code, 403);
    }
    let member = server.create_user("anna", "Member", &["household"]).await;
    let mut spec = member.post(UPDATE, &json!({})).await.body["spec"].take();
    spec["permissions"]["capabilities"] = json!([{ "name": "NET_ADMIN" }]);
    let answer = member.post(UPDATE, &json!({ "spec": spec })).await;
    assert!(answer.code == 403 && answer.text.contains("cannot grant"), "{}", answer.text);
}

#[tokio::test(flavor = "multi_thread")]
async fn dry_run_and_outdated_plan_write_nothing() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let app = format!("{APPS}/photos");
    let plan = server.post(UPDATE, &json!({ "dryRun": true })).await.body;
    server.merge(&app, &json!({ "spec": { "state": "Stopped" } })).await;
    assert_eq!(server.post(UPDATE, &json!({ "digest": plan["digest"] })).await.code, 409);
    assert_eq!(server.post(UPDATE, &json!({ "spec": "text" })).await.code, 422);
    assert!(!server.get(&app).await.text.contains("requested-at"));
}
