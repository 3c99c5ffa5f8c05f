//! Discovery, get and list, and the formats of responses.

use axum::http::{Method, StatusCode};
use hearth_kinds::App;
use hearth_meta::{ObjectRef, Text};
use kube::Api;
use kube::api::ListParams;
use kube::discovery::{Discovery, verbs};
use serde_json::{Value, json};

use super::test_server::{APPS, TestServer};

const TABLE: (&str, &str) = ("accept", "application/json;as=Table;v=v1;g=meta.k8s.io,application/json");

#[tokio::test(flavor = "multi_thread")]
async fn discovery_lists_kinds_in_both_formats() {
    let server = TestServer::start().await;
    let old = Discovery::new(server.client.clone()).run().await.unwrap();
    let new = Discovery::new(server.client.clone()).run_aggregated().await.unwrap();
    for found in [old, new] {
        let group = found.get("hearth.dev").expect("the group is there");
        let (app, able) = group.recommended_kind("App").expect("the kind is there");
        assert_eq!((app.plural.as_str(), able.supports_operation(verbs::WATCH)), ("apps", true));
        assert!(able.subresources.iter().any(|(part, _)| part.plural.contains("status")), "{able:?}");
        assert!(found.has_group("events.k8s.io") && found.has_group(""));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn responds_in_yaml_if_asked() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let yaml = [("accept", "application/yaml")];
    for (path, code, line) in [
        (format!("{APPS}/photos"), StatusCode::OK, "  slug: photos\n"),
        (APPS.to_owned(), StatusCode::OK, "kind: AppList\n"),
        (format!("{APPS}/none"), StatusCode::NOT_FOUND, "reason: NotFound\n"),
        ("/api/v1".to_owned(), StatusCode::OK, "groupVersion: v1\n"),
    ] {
        let answer = server.send(Method::GET, &path, &yaml, "").await;
        assert_eq!(
            (answer.code, &answer.headers["content-type"]),
            (code, &"application/yaml".parse().unwrap())
        );
        assert!(answer.text.contains(line), "{path}: {}", answer.text);
    }
}

/// `kubectl cluster-info` lists them.
#[tokio::test(flavor = "multi_thread")]
async fn list_of_services_is_empty() {
    let server = TestServer::start().await;
    let path = "/api/v1/namespaces/kube-system/services?labelSelector=kubernetes.io%2Fcluster-service%3Dtrue";
    let answer = server.get(path).await;
    assert_eq!((&answer.body["kind"], &answer.body["items"]), (&json!("ServiceList"), &json!([])));
}

#[tokio::test(flavor = "multi_thread")]
async fn unchanged_document_is_not_sent_again() {
    let server = TestServer::start().await;
    for path in ["/apis", "/openapi/v3", "/openapi/v3/apis/hearth.dev/v1"] {
        let first = server.get(path).await;
        let tag = first.headers["etag"].to_str().unwrap().to_owned();
        let again = server.send(Method::GET, path, &[("if-none-match", &tag)], "").await;
        assert_eq!(again.code, StatusCode::NOT_MODIFIED, "{path}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn openapi_declares_field_validation() {
    let server = TestServer::start().await;
    let document = server.get("/openapi/v3/apis/hearth.dev/v1?hash=any").await.body;
    let patch = &document["paths"]["/apis/hearth.dev/v1/namespaces/{namespace}/apps/{name}"]["patch"];
    let names: Vec<&Value> = patch["parameters"].as_array().unwrap().iter().map(|one| &one["name"]).collect();
    assert!(names.contains(&&json!("fieldValidation")), "{names:?}");
    assert_eq!(patch["x-kubernetes-group-version-kind"]["kind"], "App");
    let schema = &document["components"]["schemas"]["dev.hearth.v1.App"];
    assert!(schema["properties"]["spec"]["properties"]["slug"]["description"].is_string());
    assert_eq!(server.get("/openapi/v3/apis/nobody.dev/v1").await.code, StatusCode::NOT_FOUND);
}

#[tokio::test(flavor = "multi_thread")]
async fn selectors_filter_lists() {
    let server = TestServer::start().await;
    for (name, tier) in [("one", "a"), ("two", "b"), ("three", "c")] {
        server.create_app(name).await;
        server.merge(&format!("{APPS}/{name}"), &json!({ "metadata": { "labels": { "tier": tier } } })).await;
    }
    let apps: Api<App> = Api::namespaced(server.client.clone(), "household");
    for (labels, fields, expected) in [
        ("", "", "one three two"),
        ("tier=a", "", "one"),
        ("tier!=a", "", "three two"),
        ("tier in (a,b)", "", "one two"),
        ("!tier", "", ""),
        ("", "metadata.name=two", "two"),
        ("tier=a", "metadata.name=two", ""),
    ] {
        let list = apps.list(&ListParams::default().labels(labels).fields(fields)).await.unwrap();
        let names: Vec<&str> = list.items.iter().map(|app| app.metadata.name.as_deref().unwrap()).collect();
        assert_eq!(names.join(" "), expected, "{labels:?} {fields:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn tables_have_columns_of_kind() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let table = server.send(Method::GET, &format!("{APPS}?limit=500"), &[TABLE], "").await.body;
    assert_eq!(table["kind"], "Table");
    let columns: Vec<&str> = table["columnDefinitions"]
        .as_array()
        .unwrap()
        .iter()
        .map(|column| column["name"].as_str().unwrap())
        .collect();
    assert_eq!(columns[..3], ["Name", "Status", "Version"]);
    assert_eq!(table["rows"][0]["cells"][0], "photos");
    assert_eq!(table["rows"][0]["object"]["kind"], "PartialObjectMetadata");
    let bare = server.send(Method::GET, &format!("{APPS}?includeObject=None"), &[TABLE], "").await.body;
    assert!(bare["rows"][0].get("object").is_none());
}

#[tokio::test(flavor = "multi_thread")]
async fn lists_only_metadata_if_requested() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let apps: Api<App> = Api::namespaced(server.client.clone(), "household");
    let list = apps.list_metadata(&ListParams::default()).await.unwrap();
    assert_eq!(list.items[0].metadata.name.as_deref(), Some("photos"));
    let raw = ("accept", "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1");
    let body = server.send(Method::GET, APPS, &[raw], "").await.body;
    assert!(body["items"][0].get("spec").is_none(), "{body}");
}

#[tokio::test(flavor = "multi_thread")]
async fn missing_object_and_unknown_path_return_404() {
    let server = TestServer::start().await;
    let answer = server.get(&format!("{APPS}/nobody")).await;
    assert_eq!(answer.code, StatusCode::NOT_FOUND);
    assert_eq!(answer.body["message"], "apps.hearth.dev \"nobody\" not found");
    assert_eq!(answer.body["details"]["kind"], "apps");
    for nowhere in [
        "/apis/hearth.dev/v1/nothings",
        "/apis/hearth.dev/v2/apps",
        "/api/v1/apps",
        "/apis/hearth.dev/v1/apps/x",
        "/nowhere",
        "/apis/nobody.dev",
    ] {
        let answer = server.get(nowhere).await;
        assert_eq!(
            (answer.code, &answer.body["reason"]),
            (StatusCode::NOT_FOUND, &json!("NotFound")),
            "{nowhere}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn events_exist_in_both_groups_and_can_be_selected() {
    use hearth_engine::store::{EventKind, NewEvent};
    let server = TestServer::start().await;
    let uid = server.create_app("photos").await["metadata"]["uid"].as_str().unwrap().to_owned();
    let note = |about: ObjectRef, uid: &str, message: &str| NewEvent {
        about,
        uid: uid.to_owned(),
        kind: EventKind::Warning,
        reason: "Restarted".into(),
        message: Text::detail(message),
        reporter: "controller/container".into(),
    };
    server
        .store
        .record_event(note(ObjectRef::namespaced("App", "household", "photos"), &uid, "It was restarted"))
        .await;
    let image = ObjectRef { kind: "Image".into(), namespace: None, name: "nginx".into() };
    server.store.record_event(note(image, "u2", "It was pulled")).await;
    // Events are written with the next batch, so a further write makes sure that they are stored.
    server.create_app("other").await;
    let selector = format!(
        "involvedObject.name%3Dphotos%2CinvolvedObject.namespace%3Dhousehold%2CinvolvedObject.kind%3DApp%2CinvolvedObject.uid%3D{uid}"
    );
    let core =
        server.get(&format!("/api/v1/namespaces/household/events?fieldSelector={selector}")).await.body;
    assert_eq!(core["items"].as_array().unwrap().len(), 1, "{core}");
    let event = &core["items"][0];
    assert_eq!(
        (&event["message"], &event["count"], &event["type"]),
        (&json!("It was restarted"), &json!(1), &json!("Warning"))
    );
    assert_eq!(event["involvedObject"]["apiVersion"], "hearth.dev/v1");
    let newer = server.get("/apis/events.k8s.io/v1/events?fieldSelector=regarding.kind%3DImage").await.body;
    assert_eq!(newer["items"][0]["note"], "It was pulled", "{newer}");
    let typed: Api<k8s_openapi::api::core::v1::Event> = Api::all(server.client.clone());
    assert_eq!(typed.list(&ListParams::default()).await.unwrap().items.len(), 2);
    let name = event["metadata"]["name"].as_str().unwrap();
    assert_eq!(server.get(&format!("/api/v1/namespaces/household/events/{name}")).await.code, StatusCode::OK);
}
