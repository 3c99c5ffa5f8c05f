//! A change that can be undone suspends a link at once, and destroys nothing.

use hearth_engine::Key;
use hearth_kinds::{Share, ShareLink};
use serde_json::{Value, json};

use super::super::{Household, USERS, ok, until};
use super::{KINDS, Visitor, begin, create, delete, set_expiry, start};

async fn until_shared(home: &Household) {
    let share = || home.running.store.get(&Key::of::<Share>("anna", "anna"));
    until(|| share().is_some_and(|it| !it.is_terminating() && it.is_observed() && it.is_ready())).await;
}

fn is_suspended(home: &Household, link: &Value) -> bool {
    let stored = home.running.store.get(&Key::of::<ShareLink>("anna", link["name"].as_str().unwrap()));
    stored.expect("the link is kept").status()["suspended"] == true
}

#[tokio::test(flavor = "multi_thread")]
async fn link_stops_at_once_and_returns_with_the_permission() {
    let (home, _) = start().await;
    let (share, user) = (format!("{KINDS}/anna/shares/anna"), format!("{USERS}/anna"));
    for (access, path, change, undo) in [
        (
            "Upload",
            &share,
            json!({ "write": [], "read": ["anna"] }),
            json!({ "write": ["anna"], "read": [] }),
        ),
        ("Download", &share, json!({ "write": [] }), json!({ "write": ["anna"] })),
        ("Download", &user, json!({ "enabled": false }), json!({ "enabled": true })),
        ("Download", &share, json!({ "folder": "files/trip" }), json!({ "folder": "files" })),
        ("Download", &share, json!({ "folder": "mistyped" }), json!({ "folder": "files" })),
    ] {
        until_shared(&home).await;
        let link = ok(create(&home.root, "anna", json!({ "person": "anna", "access": access })).await);
        let visitor = Visitor::open(&home, &link, None).await;
        ok(home.root.merge(path, &json!({ "spec": change })).await);
        assert_eq!(visitor.get("entries").await.code, 410, "{change}");
        assert_eq!(begin(&home, &link, None).await.body["reason"], "LinkSuspended", "{change}");
        assert_ne!(set_expiry(&home.root, &link, json!({ "isPermanent": true })).await.code, 200);
        until(|| is_suspended(&home, &link)).await;

        ok(home.root.merge(path, &json!({ "spec": undo })).await);
        until(|| !is_suspended(&home, &link)).await;
        until_shared(&home).await;
        ok(begin(&home, &link, None).await);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn link_never_returns_after_revocation_or_deletion() {
    let (home, anna) = start().await;
    let (revoked, orphaned) =
        (ok(create(&anna, "anna", json!({})).await), ok(create(&anna, "anna", json!({})).await));
    home.change_user("anna", json!({ "enabled": false })).await;
    ok(delete(&home.root, &format!("/hearth/v1/links/anna/{}", revoked["name"].as_str().unwrap())).await);
    home.change_user("anna", json!({ "enabled": true })).await;
    assert_eq!(begin(&home, &revoked, None).await.body["reason"], "LinkRevoked");

    // Hearth creates a user's Share again.
    ok(delete(&home.root, &format!("{KINDS}/anna/shares/anna")).await);
    until_shared(&home).await;
    assert_eq!(begin(&home, &orphaned, None).await.code, 410);
}

#[tokio::test(flavor = "multi_thread")]
async fn turning_smb_off_keeps_files_and_links() {
    let (home, anna) = start().await;
    let link = ok(create(&anna, "anna", json!({ "path": "trip" })).await);
    home.change_user("anna", json!({ "allow": [] })).await;
    let user = || home.running.store.get(&Key::new("User", "", "anna")).unwrap();
    until(|| user().status()["admits"].is_null()).await;
    assert!(Visitor::open(&home, &link, None).await.get("entries").await.text.contains("b.pdf"));
    super::store_file(&anna, "new.txt", "new").await;
    ok(create(&anna, "anna", json!({ "path": "new.txt" })).await);
}
