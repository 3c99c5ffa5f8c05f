//! Server-side apply, as kubectl and controllers use it.

use std::time::Duration;

use axum::http::{Method, StatusCode};
use hearth_kinds::App;
use hearth_server::manifests::ManifestsFolder;
use kube::Api;
use kube::api::{Patch, PatchParams};
use serde_json::{Value, json};
use tokio_util::sync::CancellationToken;

use super::test_server::{APPS, Answer, TestServer, app, fields};

async fn apply(server: &TestServer, manager: &str, force: bool, config: &Value) -> Answer {
    let name = config["metadata"]["name"].as_str().unwrap();
    let path = format!("{APPS}/{name}?fieldManager={manager}&force={force}&fieldValidation=Strict");
    let head = [("content-type", "application/apply-patch+yaml")];
    server.send(Method::PATCH, &path, &head, config.to_string()).await
}

#[tokio::test(flavor = "multi_thread")]
async fn apply_creates_updates_and_removes_fields() {
    let server = TestServer::start().await;
    let mut desired = app("photos");
    desired["metadata"]["labels"] = json!({ "tier": "a" });
    desired["status"] = json!({ "summary": "Ready" });
    let made = apply(&server, "me", false, &desired).await;
    assert_eq!(made.code, StatusCode::CREATED, "{}", made.body);
    assert!(made.body.get("status").is_none() && made.body["spec"]["slug"] == "photos", "{}", made.body);
    let entry = &made.body["metadata"]["managedFields"][0];
    assert_eq!((&entry["manager"], &entry["operation"]), (&json!("me"), &json!("Apply")));
    let version = server.store.resource_version();
    let again = apply(&server, "me", false, &desired).await;
    assert_eq!((again.code, &again.body), (StatusCode::OK, &made.body));
    assert_eq!(server.store.resource_version(), version, "nothing was written");
    desired["metadata"].as_object_mut().unwrap().remove("labels");
    let less = apply(&server, "me", false, &desired).await;
    assert!(less.body["metadata"].get("labels").is_none_or(|labels| labels == &json!({})), "{}", less.body);
}

#[tokio::test(flavor = "multi_thread")]
async fn apply_conflicts_with_other_field_manager() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    server
        .merge(&format!("{APPS}/photos?fieldManager=editor"), &json!({ "spec": { "state": "Stopped" } }))
        .await;
    let mut desired = app("photos");
    desired["spec"]["state"] = "Running".into();
    let refused = apply(&server, "me", false, &desired).await;
    assert_eq!((refused.code, &refused.body["reason"]), (StatusCode::CONFLICT, &json!("Conflict")));
    assert_eq!(fields(&refused), [".spec.state"]);
    let cause = &refused.body["details"]["causes"][0];
    assert_eq!(
        (&cause["reason"], &cause["message"]),
        (&json!("FieldManagerConflict"), &json!("conflict with \"editor\" using hearth.dev/v1"))
    );
    let taken = apply(&server, "me", true, &desired).await;
    assert_eq!(taken.body["spec"]["state"], "Running", "{}", taken.body);
    let again = apply(&server, "me", false, &desired).await;
    assert_eq!(again.code, StatusCode::OK);
}

#[tokio::test(flavor = "multi_thread")]
async fn apply_reports_invalid_fields() {
    let server = TestServer::start().await;
    let mut desired = app("photos");
    desired["spec"]["state"] = "Runing".into();
    desired["metadata"]["lables"] = json!({});
    let mut named = fields(&apply(&server, "me", false, &desired).await);
    named.sort();
    assert_eq!(named, ["metadata.lables", "spec.state"]);
    let nobody = server
        .send(
            Method::PATCH,
            &format!("{APPS}/photos"),
            &[("content-type", "application/apply-patch+yaml")],
            app("photos").to_string(),
        )
        .await;
    assert_eq!(fields(&nobody), ["fieldManager"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn controller_applies_object_and_status() {
    let server = TestServer::start().await;
    let apps: Api<App> = Api::namespaced(server.client.clone(), "household");
    let params = PatchParams::apply("controller").force();
    apps.patch("photos", &params, &Patch::Apply(app("photos"))).await.unwrap();
    let condition = |kind: &str, status: &str| json!({ "type": kind, "status": status, "reason": "Fine", "message": "", "lastTransitionTime": "2030-01-01T00:00:00Z" });
    let status = |conditions: Value| json!({ "apiVersion": "hearth.dev/v1", "kind": "App", "status": { "conditions": conditions } });
    apps.patch_status("photos", &params, &Patch::Apply(status(json!([condition("Ready", "False")]))))
        .await
        .unwrap();
    let written = apps
        .patch_status(
            "photos",
            &params,
            &Patch::Apply(status(json!([condition("Ready", "True"), condition("Pulled", "True")]))),
        )
        .await
        .unwrap();
    let conditions = written.status.unwrap().common.conditions;
    let shown: Vec<String> = conditions.iter().map(|one| format!("{} {}", one.type_, one.status)).collect();
    assert_eq!(shown, ["Ready True", "Pulled True"]);
    assert_eq!(written.metadata.generation, Some(1));
}

#[tokio::test(flavor = "multi_thread")]
async fn apply_of_old_version_conflicts() {
    let server = TestServer::start().await;
    let made = server.create_app("photos").await;
    server.merge(&format!("{APPS}/photos"), &json!({ "spec": { "state": "Stopped" } })).await;
    let mut desired = app("photos");
    desired["metadata"]["resourceVersion"] = made["metadata"]["resourceVersion"].clone();
    assert_eq!(apply(&server, "me", true, &desired).await.body["reason"], "Conflict");
}

/// An entry of `managedFields`.
fn entry(manager: &str) -> Value {
    json!({
        "manager": manager, "operation": "Apply", "apiVersion": "hearth.dev/v1", "fieldsType": "FieldsV1",
        "fieldsV1": { "f:spec": { "f:slug": {} } },
    })
}

fn managers(object: &Value) -> Vec<String> {
    let entries = object["metadata"]["managedFields"].as_array().cloned().unwrap_or_default();
    entries.iter().map(|entry| entry["manager"].as_str().unwrap_or_default().to_owned()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn clients_cannot_use_manifests_field_manager() {
    let server = TestServer::start().await;
    let made = server.create_app("photos").await;
    let path = format!("{APPS}/photos");
    let as_folder = apply(&server, "manifests", true, &app("photos")).await;
    assert_eq!(as_folder.code, StatusCode::UNPROCESSABLE_ENTITY, "{}", as_folder.text);
    assert_eq!(fields(&as_folder), ["fieldManager"]);
    assert!(as_folder.text.contains("use another name"), "{}", as_folder.text);
    let new = server.post(&format!("{APPS}?fieldManager=manifests"), &app("music")).await;
    assert_eq!(fields(&new), ["fieldManager"], "{}", new.text);
    let mut forged = made.clone();
    forged["metadata"]["managedFields"] = json!([entry("me"), entry("manifests")]);
    let metadata = json!({ "metadata": { "managedFields": [entry("me"), entry("manifests")] } });
    let operations =
        json!([{ "op": "add", "path": "/metadata/managedFields/-", "value": entry("manifests") }]);
    let json_patch = [("content-type", "application/json-patch+json")];
    for refused in [
        server.put(&path, &forged).await,
        server.merge(&path, &metadata).await,
        server.send(Method::PATCH, &path, &json_patch, operations.to_string()).await,
    ] {
        assert_eq!(refused.code, StatusCode::UNPROCESSABLE_ENTITY, "{}", refused.text);
        assert_eq!(fields(&refused), ["metadata.managedFields[1].manager"], "{}", refused.text);
    }
    let named_so = [("content-type", "application/merge-patch+json"), ("user-agent", "manifests/1.0")];
    let change = json!({ "metadata": { "labels": { "tier": "a" } } }).to_string();
    let changed = server.send(Method::PATCH, &path, &named_so, change).await;
    assert_eq!(changed.code, StatusCode::OK, "{}", changed.text);
    let others = server.merge(&path, &json!({ "metadata": { "managedFields": [entry("me")] } })).await;
    assert_eq!(others.code, StatusCode::OK, "{}", others.text);
    let stands = server.get(&path).await.body;
    assert!(!managers(&stands).contains(&"manifests".to_owned()), "{stands}");
}

#[tokio::test(flavor = "multi_thread")]
async fn clients_cannot_remove_manifests_field_manager() {
    let server = TestServer::start().await;
    let files = tempfile::tempdir().unwrap();
    std::fs::write(files.path().join("photos.yaml"), app("photos").to_string()).unwrap();
    let stop = CancellationToken::new();
    let folder = ManifestsFolder::new(files.path().to_owned());
    let keeping = tokio::spawn(folder.run(server.store.clone(), stop.clone()));
    let path = format!("{APPS}/photos");
    let mut read = server.get(&path).await;
    for _ in 0..200 {
        if read.code == StatusCode::OK {
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
        read = server.get(&path).await;
    }
    stop.cancel();
    keeping.await.unwrap();
    assert_eq!(managers(&read.body), ["manifests"], "{}", read.text);
    let mut labelled = read.body.clone();
    labelled["metadata"]["labels"] = json!({ "tier": "a" });
    let put = server.put(&path, &labelled).await;
    assert_eq!(put.code, StatusCode::OK, "what was read may be brought back: {}", put.text);
    let cleared = server.merge(&path, &json!({ "metadata": { "managedFields": [] } })).await;
    assert_eq!(cleared.code, StatusCode::OK, "{}", cleared.text);
    assert!(managers(&cleared.body).contains(&"manifests".to_owned()), "{}", cleared.text);
}

#[tokio::test(flavor = "multi_thread")]
async fn omitted_status_stays_and_foreign_uid_conflicts() {
    let server = TestServer::start().await;
    let made = server.create_app("photos").await;
    let one = format!("{APPS}/photos/status");
    server.merge(&one, &json!({ "status": { "summary": "Ready", "observedGeneration": 1 } })).await;
    let head = [("content-type", "application/apply-patch+yaml")];
    let path = format!("{one}?fieldManager=me");
    for text in [json!({}), json!({ "status": null }), json!({ "status": { "summary": null } })] {
        let mut config = json!({ "metadata": { "name": "photos", "uid": made["metadata"]["uid"] } });
        config.as_object_mut().unwrap().extend(text.as_object().unwrap().clone());
        let written = server.send(Method::PATCH, &path, &head, config.to_string()).await;
        assert_eq!(
            (&written.body["status"]["summary"], &written.body["status"]["observedGeneration"]),
            (&json!("Ready"), &json!(1)),
            "{text}: {}",
            written.body
        );
    }
    let mut stranger = server.get(&format!("{APPS}/photos")).await.body;
    stranger["metadata"]["uid"] = "another".into();
    stranger["metadata"].as_object_mut().unwrap().remove("resourceVersion");
    stranger["metadata"].as_object_mut().unwrap().remove("managedFields");
    stranger["status"] = json!({ "summary": "Failed" });
    let applied = server.send(Method::PATCH, &path, &head, stranger.to_string()).await;
    for refused in [server.put(&one, &stranger).await, server.merge(&one, &stranger).await, applied] {
        assert_eq!(refused.code, StatusCode::CONFLICT, "{}", refused.body);
    }
    assert_eq!(server.get(&format!("{APPS}/photos")).await.body["status"]["summary"], "Ready");
}

#[tokio::test(flavor = "multi_thread")]
async fn apply_rejects_duplicate_list_keys() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let mut desired = app("photos");
    desired["spec"]["values"] = json!([{ "name": "A", "value": "1" }, { "name": "A", "value": "2" }]);
    let refused = apply(&server, "me", true, &desired).await;
    assert_eq!(refused.code, StatusCode::UNPROCESSABLE_ENTITY, "{}", refused.body);
    assert!(fields(&refused)[0].starts_with("spec.values[name"), "{}", refused.body);
    desired["spec"].as_object_mut().unwrap().remove("values");
    let owner = json!({ "apiVersion": "hearth.dev/v1", "kind": "App", "name": "x", "uid": "u" });
    desired["metadata"]["ownerReferences"] = json!([owner, owner]);
    for refused in [apply(&server, "me", true, &desired).await, server.post(APPS, &desired).await] {
        assert!(fields(&refused)[0].starts_with("metadata.ownerReferences[uid"), "{}", refused.body);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn apply_tolerates_unknown_fields_in_stored_status() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let key = hearth_engine::Key::new("App", "household", "photos");
    let left = json!({ "observedGeneration": 1, "summary": "Rejected", "gone": "field" });
    server
        .store
        .change_status(&key, &hearth_engine::WriteOptions::controller("test"), |_| Ok(left))
        .await
        .unwrap();
    let path = format!("{APPS}/photos/status?fieldManager=me&force=true&fieldValidation=Strict");
    let head = [("content-type", "application/apply-patch+yaml")];
    for message in ["first", "second"] {
        let config = json!({ "status": { "message": message } });
        let written = server.send(Method::PATCH, &path, &head, config.to_string()).await;
        let status = &written.body["status"];
        assert_eq!((written.code, &status["message"]), (StatusCode::OK, &json!(message)), "{}", written.text);
        assert_eq!((&status["summary"], &status["gone"]), (&json!("Rejected"), &json!("field")));
    }
    let config = json!({ "status": { "summary": "Refused", "gone": "away" } });
    let refused = server.send(Method::PATCH, &path, &head, config.to_string()).await;
    let mut named = fields(&refused);
    named.sort();
    assert_eq!(named, ["status.gone", "status.summary"], "{}", refused.text);
    let config = json!({ "status": { "cards": 3 } });
    let refused = server.send(Method::PATCH, &path, &head, config.to_string()).await;
    assert_eq!(fields(&refused), ["status.cards"]);
    let message = refused.body["message"].as_str().unwrap();
    assert!(
        message.contains("conditions") && message.contains("annotation"),
        "it says what to do: {message}"
    );
}
