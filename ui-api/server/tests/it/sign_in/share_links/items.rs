//! A link serves only the item that it was made for. `real_files::links` has the cases that need a real file system.

use hearth_backends::Backend;
use hearth_engine::{Key, Object, WriteError, WriteOptions};
use hearth_kinds::ShareLink;
use serde_json::{Value, json};

use super::{KINDS, Visitor, begin, create, start, store_file};
use crate::sign_in::files::join;
use crate::sign_in::{ok, until};
use crate::test_server::{Answer, ApiClient};

fn name_of(link: &Value) -> &str {
    link["name"].as_str().unwrap()
}

async fn attach(client: &ApiClient, link: &Value, request: Value) -> Answer {
    client.post(&format!("/hearth/v1/links/anna/{}/attach", name_of(link)), &request).await
}

/// The link as its owner's list shows it.
async fn show(anna: &ApiClient, link: &Value) -> Value {
    ok(anna.post("/hearth/v1/link-check", &json!({})).await);
    ok(anna.get(&format!("{KINDS}/anna/sharelinks/{}", name_of(link))).await)
}

#[tokio::test(flavor = "multi_thread")]
async fn replaced_file_is_served_only_after_attaching() {
    let (home, anna) = start().await;
    let link = ok(create(&anna, "anna", json!({ "path": "trip/b.pdf" })).await);
    let visitor = Visitor::open(&home, &link, None).await;
    ok(anna.post("/hearth/v1/files/anna/delete", &json!({ "path": "trip/b.pdf" })).await);
    assert_eq!(show(&anna, &link).await["status"]["itemProblem"], "Missing");
    store_file(&anna, "trip/b.pdf", "private").await;
    assert_eq!(visitor.get("content?path=b.pdf").await.code, 404);
    assert_eq!(begin(&home, &link, None).await.code, 404);
    assert_eq!(show(&anna, &link).await["status"]["state"], "Replaced");

    let admin = join(&home, "ben", "Admin").await;
    assert_eq!(attach(&admin, &link, json!({})).await.code, 403);
    assert_eq!(attach(&anna, &link, json!({ "path": "trip" })).await.code, 422);
    assert_eq!(attach(&anna, &link, json!({ "share": "ben" })).await.code, 404);
    ok(attach(&anna, &link, json!({})).await);
    assert_eq!(visitor.get("content?path=b.pdf").await.text, "private");
    assert_eq!(show(&anna, &link).await["status"]["itemProblem"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn old_link_binds_without_a_visit_once_its_disk_is_back() {
    let (home, anna) = start().await;
    let kept = ok(create(&anna, "anna", json!({ "path": "trip/a.html" })).await);
    let lost = ok(create(&anna, "anna", json!({ "path": "trip/b.pdf" })).await);
    ok(anna.post("/hearth/v1/files/anna/delete", &json!({ "path": "trip/b.pdf" })).await);
    let (store, key) = (&home.running.store, |link: &Value| Key::of::<ShareLink>("anna", name_of(link)));
    home.machine.set_backend_unreachable(Backend::Disk, true);
    for link in [&kept, &lost] {
        let unbind = |old: &Object| {
            old.with_spec::<ShareLink>(|spec| spec.identity = None).map_err(WriteError::unreadable)
        };
        store.update(&key(link), &WriteOptions::controller("test"), unbind).await.unwrap();
    }
    assert_eq!(begin(&home, &kept, None).await.code, 503);
    let is_bound = |link| store.get(&key(link)).unwrap().spec_of::<ShareLink>().unwrap().identity.is_some();
    assert!(!is_bound(&kept) && !is_bound(&lost));

    home.machine.set_backend_unreachable(Backend::Disk, false);
    until(|| is_bound(&kept) && is_bound(&lost)).await;
    store_file(&anna, "trip/b.pdf", "private").await;
    ok(begin(&home, &kept, None).await);
    assert_eq!(begin(&home, &lost, None).await.code, 404);
}
