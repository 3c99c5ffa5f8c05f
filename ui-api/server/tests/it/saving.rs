//! Saving an object together with its Secret.

use hearth_engine::{Key, Object, Query, WriteOptions};
use hearth_kinds::core::Secret;
use hearth_meta::labels::DECLARED_IN;
use serde_json::{Value, json};

use crate::test_server::{TestServer, fields};

const SAVE: &str = "/hearth/v1/save";

fn mail_server(host: &str, password: Option<&str>) -> Value {
    let spec = json!({ "host": host, "from": "home@example.org", "username": password.map(|_| "home") });
    let credentials = password.map(|password| json!({ "password": password }));
    json!({ "kind": "MailServer", "name": "home", "spec": spec, "credentials": credentials })
}

/// `NAME KEY=VALUE` for each key of each Secret.
fn secrets(server: &TestServer, namespace: &str) -> Vec<String> {
    let mut lines = Vec::new();
    for secret in server.store.list(&Query::of::<Secret>().in_namespace(namespace)).items {
        for (key, value) in
            serde_json::from_value::<Secret>(secret.to_value()).unwrap().data.unwrap_or_default()
        {
            lines.push(format!("{} {key}={}", secret.name(), String::from_utf8_lossy(&value.0)));
        }
    }
    lines
}

#[tokio::test]
async fn password_follows_its_mail_server() {
    let server = TestServer::start().await;
    for (host, password) in [("a.example.org", "first"), ("b.example.org", "second")] {
        let saved = server.post(SAVE, &mail_server(host, Some(password))).await;
        assert_eq!(saved.body["spec"]["credentials"], "mail-password", "{}", saved.text);
        // Without a field manager, `hearth export` would leave the object out.
        assert_eq!(saved.body["metadata"]["managedFields"][0]["manager"], "hearth");
        assert_eq!(secrets(&server, "system"), [format!("mail-password password={password}")]);
    }
    let version = server.store.resource_version();
    let invalid = server.post(SAVE, &mail_server("not a host", Some("third"))).await;
    assert_eq!(fields(&invalid), ["spec.host"]);
    for (field, value, code) in [
        ("annotations", json!({ "bad key": "" }), 422),
        ("dryRun", json!(true), 200),
        ("mode", json!("Create"), 409),
    ] {
        let mut request = mail_server("c.example.org", Some("third"));
        request[field] = value;
        assert_eq!(server.post(SAVE, &request).await.code, code);
    }
    assert_eq!(server.store.resource_version(), version);
    assert_eq!(server.post(SAVE, &mail_server("c.example.org", None)).await.code, 200);
    assert_eq!(secrets(&server, "system"), [""; 0]);
}

#[tokio::test]
async fn secret_stays_for_another_channel_or_a_manifest() {
    let server = TestServer::start().await;
    server.create_namespace("anna").await;
    let save = async |name: &str, secret: Option<&str>, more: Value| {
        let mail = json!({ "host": "smtp.example.org", "from": "a@example.org", "to": ["a@example.org"] });
        let spec = json!({ "mail": mail, "credentials": secret });
        let mut request =
            json!({ "kind": "NotificationChannel", "namespace": "anna", "name": name, "spec": spec });
        json_patch::merge(&mut request, &more);
        let saved = server.post(SAVE, &request).await;
        assert_eq!(saved.code, 200, "{}", saved.text);
    };
    let with_password = json!({ "credentials": { "password": "p" } });
    for name in ["alone", "declared", "shared"] {
        save(name, None, with_password.clone()).await;
    }
    save("other", Some("notify-shared"), json!({})).await;
    let declare = |old: &Object| {
        let mut new = old.clone();
        new.metadata.annotations.get_or_insert_default().insert(DECLARED_IN.into(), "channels.yaml".into());
        Ok(new)
    };
    let key = Key::new("NotificationChannel", "anna", "declared");
    server.store.update(&key, &WriteOptions::controller("manifests"), declare).await.unwrap();
    for name in ["alone", "declared", "shared"] {
        save(name, None, json!({})).await;
    }
    assert_eq!(secrets(&server, "anna"), ["notify-declared password=p", "notify-shared password=p"]);
}

#[tokio::test]
async fn saving_needs_permissions_for_object_and_secret() {
    let server = TestServer::start().await;
    server.create_namespace("anna").await;
    let member = server.create_user("anna", "Member", &["anna"]).await;
    let viewer = server.create_user("vera", "Viewer", &["*"]).await;
    let channel = |namespace: &str, url: &str| {
        let spec = json!({ "ntfy": { "url": url } });
        json!({ "kind": "NotificationChannel", "namespace": namespace, "name": "phone", "spec": spec, "credentials": { "token": "t" } })
    };
    let url = "https://ntfy.example.org/topic";
    for (caller, request, code) in [
        (&viewer, channel("anna", url), 403),
        (&member, channel("household", url), 403),
        (&member, mail_server("a.example.org", Some("first")), 403),
        (&member, channel("anna", "not a URL"), 422),
    ] {
        assert_eq!(caller.post(SAVE, &request).await.code, code, "{request}");
    }
    assert_eq!(server.store.list(&Query::of::<Secret>()).items.len(), 0);
    let saved = member.post(SAVE, &channel("anna", url)).await;
    assert_eq!(saved.code, 200, "{}", saved.text);
    assert_eq!(
        secrets(&server, "anna"),
        ["notify-phone token=t".to_owned(), format!("notify-phone.url url={url}")]
    );
    let stored = server.store.get(&Key::new("NotificationChannel", "anna", "phone")).unwrap();
    assert_eq!(stored.spec()["ntfy"], json!({ "urlSecret": "notify-phone.url" }));

    let mut change = channel("anna", "https://ntfy.example.org/other");
    (change["mode"], change["credentials"]) = ("Merge".into(), json!({ "password": "p" }));
    assert_eq!(member.post(SAVE, &change).await.code, 200);
    let url = "notify-phone.url url=https://ntfy.example.org/other";
    assert_eq!(secrets(&server, "anna"), ["notify-phone password=p", "notify-phone token=t", url]);
}
