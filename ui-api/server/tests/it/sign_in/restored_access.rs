//! Which credentials work after the configuration database was replaced by an older one.

use std::path::Path;

use axum::http::Method;
use hearth_engine::store::Replacement;
use hearth_engine::{Key, Query};
use hearth_kinds::{RemoteDevice, Token};
use hearth_meta::Timestamp;
use hearth_server::restored_access::keep_current_credentials;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::second_factor::{add_second_factor, code_of};
use super::ways_in::{DEVICES, KEYS, device, home_of_ana};
use super::{Household, NEW_PASSWORD, PASSWORD, WHO_AM_I, invite, ok};

const SYSTEM_SECRETS: &str = "/api/v1/namespaces/system/secrets";
const RECORDS: &str = "pki/sign-in.json";

/// A server, and a copy from before its admin took access away.
struct Scene {
    home: Household,
    copy: TempDir,
    /// The tokens `kept` and `leaked`.
    tokens: Vec<String>,
    replaced_invitation: String,
    invitation: String,
    recovery_code: Value,
}

async fn revoke_after_copy() -> Scene {
    let (home, recovery_code) = home_of_ana().await;
    let mut tokens = Vec::new();
    for name in ["kept", "leaked"] {
        let token = json!({ "apiVersion": "hearth.dev/v1", "kind": "Token", "metadata": { "name": name }, "spec": { "role": "Admin" } });
        tokens.push(
            ok(home.root.post("/hearth/v1/tokens", &token).await)["token"].as_str().unwrap().to_owned(),
        );
    }
    for name in ["ben", "cleo"] {
        home.create_user(name, "Admin").await;
    }
    for (name, key) in [("phone", KEYS[0]), ("stolen", KEYS[1])] {
        ok(home.root.post(DEVICES, &device(name, key)).await);
    }
    let machine_key = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "link-attic" } });
    ok(home.root.post(SYSTEM_SECRETS, &machine_key).await);
    let replaced_invitation = invite(&home.root, "ben").await;
    let copy = tempfile::tempdir().unwrap();
    home.running.store.copy_to(&copy.path().join("store.db")).await.unwrap();
    std::fs::copy(home.folder.path().join(RECORDS), copy.path().join("records")).unwrap();

    home.change_user("ben", json!({ "role": "Member" })).await;
    let invitation = invite(&home.root, "ben").await;
    for path in
        ["/apis/hearth.dev/v1/tokens/leaked", "/apis/hearth.dev/v1/users/cleo", &format!("{DEVICES}/stolen")]
    {
        ok(home.root.send(Method::DELETE, path, &[], "").await);
    }
    ok(home.root.send(Method::DELETE, &format!("{SYSTEM_SECRETS}/link-attic"), &[], "").await);
    Scene { home, copy, tokens, replaced_invitation, invitation, recovery_code }
}

/// Does what `hearth configuration restore` does with an archive.
async fn restore(data_dir: &Path, copy: &Path) {
    let replacement = Replacement::begin(data_dir).unwrap();
    let parts = replacement.parts();
    std::fs::create_dir(parts.join("pki")).unwrap();
    std::fs::copy(copy.join("store.db"), parts.join("store.db")).unwrap();
    std::fs::copy(copy.join("records"), parts.join(RECORDS)).unwrap();
    keep_current_credentials(data_dir, &parts).unwrap();
    replacement.install("Restored", Timestamp::now()).await.unwrap();
}

async fn accept(home: &Household) -> String {
    ok(home.root.post("/hearth/v1/recover", &json!({})).await)["revocations"].to_string()
}

async fn status_of_tokens(home: &Household, tokens: &[String]) -> Vec<u16> {
    let mut codes = Vec::new();
    for token in tokens {
        codes.push(home.client(Some(token)).await.get(WHO_AM_I).await.code.as_u16());
    }
    codes
}

fn assert_users_and_machine_stay_out(home: &Household) {
    let spec = |name| home.running.store.get(&Key::new("User", "", name)).unwrap().spec().clone();
    assert_eq!((&spec("ben")["role"], &spec("cleo")["enabled"]), (&json!("Member"), &json!(false)));
    assert!(home.running.store.get(&Key::new("Secret", "system", "link-attic")).is_none());
}

fn list_devices(home: &Household) -> Vec<(String, bool)> {
    let devices = home.running.store.list(&Query::of::<RemoteDevice>()).items;
    let devices = devices.iter().filter(|device| !device.is_terminating());
    devices.map(|device| (device.name().to_owned(), device.spec()["disabled"] == true)).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn restore_repeats_exactly_the_known_revocations() {
    let Scene { home, copy, tokens, replaced_invitation, invitation, recovery_code } =
        revoke_after_copy().await;
    let secret = add_second_factor(&home, "ana").await;
    home.running.stop().await;
    restore(home.folder.path(), copy.path()).await;
    // The server dies before the database is accepted.
    let home = Household::serve(home.folder, home.machine).await.restart().await;
    assert_eq!(status_of_tokens(&home, &tokens).await, [401, 401]);

    let revoked = accept(&home).await;
    assert!(revoked.contains("token/leaked") && !revoked.contains("token/kept"), "{revoked}");
    assert_eq!(status_of_tokens(&home, &tokens).await, [200, 401]);
    assert_users_and_machine_stay_out(&home);
    assert_eq!(list_devices(&home), [("phone".to_owned(), false)]);
    assert_eq!(home.accept(&replaced_invitation).await.code, 401);
    ok(home.submit("invite", json!({ "code": invitation })).await);
    let login = json!({ "user": "ana", "password": PASSWORD, "secondFactor": code_of(&secret, 1) });
    ok(home.submit("login", login).await);
    ok(home
        .submit("recovery", json!({ "user": "ana", "code": recovery_code, "password": NEW_PASSWORD }))
        .await);
    assert_eq!(ok(home.root.get("/hearth/v1/people").await)["items"][0]["hasSecondFactor"], true);
}

#[tokio::test(flavor = "multi_thread")]
async fn database_copied_by_hand_revokes_all_tokens_and_codes() {
    let Scene { home, copy, tokens, invitation, recovery_code, .. } = revoke_after_copy().await;
    // An automatic copy knows a part of what happened later.
    let copies = home.folder.path().join("copies");
    std::fs::create_dir_all(&copies).unwrap();
    let later = home.running.store.copy_to(&copy.path().join("later.db")).await.unwrap();
    home.running.stop().await;
    let name = format!("2026-11-29T12-00-00Z-hourly-at-{}.db", later.resource_version);
    std::fs::copy(copy.path().join("later.db"), copies.join(name)).unwrap();
    std::fs::copy(copy.path().join("store.db"), home.folder.path().join("store.db")).unwrap();
    let home = Household::serve(home.folder, home.machine).await;

    let revoked = accept(&home).await;
    for part in
        ["token/kept", "hearth token create", "invitation of ben", "recovery code of ana", "remote enable"]
    {
        assert!(revoked.contains(part), "{part}: {revoked}");
    }
    assert!(home.running.store.list(&Query::of::<Token>()).items.is_empty());
    assert_eq!(status_of_tokens(&home, &tokens).await, [401, 401]);
    assert_users_and_machine_stay_out(&home);
    assert_eq!(list_devices(&home), [("phone".to_owned(), true)]);
    assert_eq!(home.accept(&invitation).await.code, 401);
    let recovery = json!({ "user": "ana", "code": recovery_code, "password": NEW_PASSWORD });
    assert_eq!(home.submit("recovery", recovery).await.code, 401);
    home.log_in("ana", PASSWORD).await;
}
