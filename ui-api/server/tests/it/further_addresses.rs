//! Who gets into the further pages of an app, and who sees and writes Shortcuts.

use axum::http::{Method, StatusCode};
use hearth_engine::{Key, Object, WriteOptions};
use serde_json::{Value, json};

use super::test_server::{APPS, TestServer};

fn shortcut(namespace: &str, name: &str, access: &Value) -> Value {
    json!({
        "apiVersion": "hearth.dev/v1", "kind": "Shortcut", "metadata": { "name": name, "namespace": namespace },
        "spec": { "url": "http://192.168.1.30", "slug": name, "access": access },
    })
}

fn shortcuts(namespace: &str) -> String {
    format!("/apis/hearth.dev/v1/namespaces/{namespace}/shortcuts")
}

#[tokio::test(flavor = "multi_thread")]
async fn public_path_opens_only_the_main_page() {
    let server = TestServer::start().await;
    let uid = server.create_app("media").await["metadata"]["uid"].clone();
    let access = json!({ "spec": { "access": { "who": "Household", "publicPaths": ["/api"] } } });
    assert_eq!(server.merge(&format!("{APPS}/media"), &access).await.code, StatusCode::OK);
    let owner = json!({ "apiVersion": "hearth.dev/v1", "kind": "App", "name": "media", "uid": uid });
    for (name, labels, expected) in
        [("media", json!({}), 204), ("media-sync", json!({ "hearth.dev/page": "sync" }), 401)]
    {
        let host = format!("{name}.local");
        let route = json!({
            "apiVersion": "hearth.dev/v1", "kind": "Route",
            "metadata": { "name": name, "namespace": "household", "labels": labels, "ownerReferences": [owner] },
            "spec": { "hosts": [host], "splash": "Starting" },
        });
        let route =
            server.store.create(Object::from_value(route).unwrap(), &WriteOptions::default()).await.unwrap();
        let headers = [("host", host.as_str()), ("x-forwarded-proto", "http"), ("x-forwarded-uri", "/api/a")];
        let path = format!("/hearth/v1/app-access/{}", route.uid());
        assert_eq!(server.send(Method::GET, &path, &headers, "").await.code.as_u16(), expected, "{name}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn members_see_the_tiles_for_them_and_write_no_shortcut() {
    let server = TestServer::start().await;
    server.create_namespace("anna").await;
    server.create_namespace("cleo").await;
    let everyone = json!({ "who": "Everyone" });
    for (namespace, name, access) in [
        ("household", "printer", &everyone),
        ("household", "router", &json!({ "who": "People", "people": ["cleo"] })),
        ("cleo", "scanner", &everyone),
    ] {
        let created = server.post(&shortcuts(namespace), &shortcut(namespace, name, access)).await;
        assert_eq!(created.code, StatusCode::CREATED, "{}", created.text);
        let stored = server.store.get(&Key::new("Shortcut", namespace, name)).unwrap();
        let status = json!({ "url": format!("http://{name}.local") });
        server.store.update_status(&stored.key(), stored.uid(), status).await.unwrap();
    }
    let anna = server.create_user("anna-browser", "Member", &["anna"]).await;
    let names = |overview: Value| {
        Vec::from_iter(overview["shortcuts"].as_array().unwrap().iter().map(|tile| tile["name"].clone()))
    };
    assert_eq!(names(anna.get("/hearth/v1/overview").await.body), ["printer"]);
    assert_eq!(names(server.get("/hearth/v1/overview").await.body).len(), 3);
    let written = anna.post(&shortcuts("anna"), &shortcut("anna", "own", &everyone)).await;
    assert_eq!(written.code, StatusCode::FORBIDDEN);
}
