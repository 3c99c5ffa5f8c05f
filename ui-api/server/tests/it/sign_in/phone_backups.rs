//! Phone backups: who may set them up, and how uploads are detected.

use std::time::Duration;

use axum::http::Method;
use hearth_meta::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use super::files::join;
use super::photos::upload;
use super::{Household, PASSWORD, USERS, ok};
use crate::test_server::{Answer, ApiClient};

const BACKUPS: &str = "/hearth/v1/phone-backups";

async fn send(client: &ApiClient, method: Method, user: &str, body: Value) -> Answer {
    let headers = [("content-type", "application/json")];
    client.send(method, &format!("{BACKUPS}/{user}"), &headers, body.to_string()).await
}

async fn list(client: &ApiClient) -> Value {
    ok(client.get(BACKUPS).await)["items"].clone()
}

async fn find_check(home: &Household) -> Value {
    let report = ok(home.root.get("/hearth/v1/doctor").await);
    let mut checks = report["checks"].as_array().unwrap().iter();
    checks.find(|check| check["name"] == "phone-backup").cloned().unwrap_or_default()
}

/// Gives Anna a phone backup that was set up this long ago.
async fn set_up_earlier(home: &Household, days: i64) {
    let since = Timestamp::now() - SignedDuration::from_hours(days * 24);
    let setting = json!({ "share": "anna", "path": "Camera", "warn": true, "since": since });
    let change = json!({ "metadata": { "annotations": { "hearth.dev/phone-backup": setting.to_string() } } });
    ok(home.root.merge(&format!("{USERS}/anna"), &change).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn members_manage_only_their_own_phone_backup() {
    let home = Household::start().await;
    let (anna, ben) = (join(&home, "anna", "Member").await, join(&home, "ben", "Member").await);
    let created = ok(send(&anna, Method::PUT, "anna", json!({})).await);
    let fields = ["share", "path", "state"].map(|field| &created[field]);
    assert_eq!(fields, ["anna", "Photos/Camera", "Waiting"]);
    ok(anna.get("/hearth/v1/files/anna/entries?path=Photos/Camera").await);
    assert_eq!((list(&ben).await, &list(&home.root).await[0]["user"]), (json!([]), &json!("anna")));

    let viewer = json!({ "user": "anna", "role": "Viewer", "namespaces": ["anna"] });
    let viewer = home.create_token(&home.root, "t", viewer).await;
    for (client, user) in [(&ben, "anna"), (&ben, "nobody"), (&viewer, "anna")] {
        for method in [Method::PUT, Method::DELETE] {
            assert_eq!(send(client, method, user, json!({})).await.code, 403, "{user}");
        }
    }
    for (client, body, code) in [
        (&anna, json!({ "share": "ben" }), 404),
        (&home.root, json!({ "share": "ben" }), 422),
        (&anna, json!({ "path": "../ben" }), 400),
        (&anna, json!({ "path": "" }), 400),
    ] {
        assert_eq!(send(client, Method::PUT, "anna", body.clone()).await.code, code, "{body}");
    }
    ok(send(&anna, Method::DELETE, "anna", json!({})).await);
    assert_eq!(list(&anna).await, json!([]));
}

async fn until_state(client: &ApiClient, expected: Value) {
    let poll = async {
        loop {
            let backup = list(client).await[0].take();
            if json!([backup["state"], backup["obstacle"]]) == expected {
                return;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), poll).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn recent_upload_does_not_hide_that_uploads_fail() {
    let home = Household::start().await;
    let anna = join(&home, "anna", "Member").await;
    ok(send(&anna, Method::PUT, "anna", json!({})).await);
    upload(&anna, "Photos/Camera/a.jpg", 1, b"photo").await;
    until_state(&anna, json!(["Active", null])).await;

    ok(anna.post("/hearth/v1/files/anna/move", &json!({ "path": "Photos", "to": "Pictures" })).await);
    until_state(&anna, json!(["Blocked", "FolderMissing"])).await;
    assert_eq!(find_check(&home).await["status"], "Warning");

    let read_only = json!({ "spec": { "write": [], "read": ["anna"] } });
    ok(home.root.merge("/apis/hearth.dev/v1/namespaces/anna/shares/anna", &read_only).await);
    until_state(&anna, json!(["Blocked", "NoAccess"])).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn upload_ends_the_warning_and_is_remembered() {
    let home = Household::start().await;
    let anna = join(&home, "anna", "Member").await;
    ok(send(&anna, Method::PUT, "anna", json!({ "path": "Camera" })).await);
    set_up_earlier(&home, 15).await;
    assert_eq!(find_check(&home).await["status"], "Warning");
    assert_eq!(ok(send(&anna, Method::PUT, "anna", json!({ "warn": false })).await)["state"], "Overdue");
    assert_eq!(find_check(&home).await, Value::Null);

    // The photo's modification time is in 1970.
    upload(&anna, "Camera/2026/a.jpg", 1, b"photo").await;
    let arrival = async {
        while list(&anna).await[0]["state"] != "Active" {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), arrival).await.unwrap();
    let uploaded =
        ok(send(&anna, Method::PUT, "anna", json!({ "warn": true })).await)["lastUploadAt"].clone();
    assert_eq!(find_check(&home).await["status"], "Ok");

    ok(anna.post("/hearth/v1/files/anna/move", &json!({ "path": "Camera/2026", "to": "Album" })).await);
    let home = home.restart().await;
    assert_eq!(list(&home.log_in("anna", PASSWORD).await).await[0]["lastUploadAt"], uploaded);
}
