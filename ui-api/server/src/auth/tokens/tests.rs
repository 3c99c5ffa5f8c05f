//! Tokens that change while a request uses them.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use hearth_engine::clock::ManualClock;
use hearth_engine::store::{Deletion, OpenOptions, Preconditions};
use hearth_engine::{Clock, Key, Object, Store, WriteOptions};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio_util::sync::CancellationToken;

use super::Tokens;
use crate::auth::admin_credential::AdminCredential;
use crate::credentials;

const TOKEN: &str = "hearth_anna";

struct Fixture {
    tokens: Tokens,
    store: Store,
    clock: ManualClock,
    _folder: TempDir,
}

fn credential(folder: &Path) -> AdminCredential {
    let address = "127.0.0.1:1".parse().unwrap();
    AdminCredential::load_or_create(folder, &folder.join("admin.kubeconfig"), "", address).unwrap()
}

async fn fixture() -> Fixture {
    let folder = tempfile::tempdir().unwrap();
    let clock = ManualClock::new("2030-01-01T00:00:00Z".parse().unwrap());
    let kinds = hearth_kinds::all(&hearth_kinds::Settings::default());
    let data_dir = folder.path().to_owned();
    let options = OpenOptions { data_dir, kinds, clock: Arc::new(clock.clone()) };
    let store = Store::open(options).await.unwrap();
    let token = json!({
        "apiVersion": "hearth.dev/v1", "kind": "Token", "metadata": { "name": "anna" },
        "spec": { "role": "Viewer", "namespaces": ["anna"], "sha256": credentials::hash_token(TOKEN) },
    });
    store.create(Object::from_value(token).unwrap(), &WriteOptions::controller("test")).await.unwrap();
    let tokens = Tokens::new(store.clone(), credential(folder.path()), CancellationToken::new());
    Fixture { tokens, store, clock, _folder: folder }
}

impl Fixture {
    async fn change(&self, field: &'static str, value: Value) {
        let change = move |old: &Object| {
            let mut new = old.clone();
            new.body["spec"][field] = value.clone();
            Ok(new)
        };
        let key = Key::new("Token", "", "anna");
        self.store.update(&key, &WriteOptions::controller("test"), change).await.unwrap();
    }

    fn revoke_invalid_callers(&self) -> Duration {
        self.tokens.revoke_invalid_callers(self.clock.now())
    }
}

#[tokio::test]
async fn rejects_token_revoked_during_lookup() {
    let fixture = fixture().await;
    let found = fixture.tokens.find_object(TOKEN).unwrap();
    let deletion = Deletion { key: Key::new("Token", "", "anna"), preconditions: Preconditions::default() };
    fixture.store.delete(deletion, &WriteOptions::controller("test")).await.unwrap();
    fixture.revoke_invalid_callers();
    assert!(fixture.tokens.caller_for(&found).is_none(), "its streams would never end");
}

#[tokio::test]
async fn caller_stays_valid_if_token_is_extended_during_lookup() {
    let fixture = fixture().await;
    let found = fixture.tokens.find_object(TOKEN).unwrap();
    fixture.change("expiresAt", json!("2030-01-02T00:00:00Z")).await;
    let (new, _) = fixture.tokens.find(TOKEN).unwrap();
    let (old, _) = fixture.tokens.caller_for(&found).unwrap();
    fixture.revoke_invalid_callers();
    assert!(!new.revoked.is_cancelled(), "the later lookup uses the current token");
    assert!(!old.revoked.is_cancelled(), "so does the earlier one");
}

#[tokio::test]
async fn rejects_old_value_of_token_replaced_during_lookup() {
    let fixture = fixture().await;
    let found = fixture.tokens.find_object(TOKEN).unwrap();
    fixture.change("sha256", credentials::hash_token("hearth_other").into()).await;
    assert!(fixture.tokens.caller_for(&found).is_none());
}

#[tokio::test]
async fn revokes_caller_when_token_expires_between_checks() {
    let fixture = fixture().await;
    fixture.change("expiresAt", json!("2030-01-01T00:00:05Z")).await;
    // With a recent `lastUsedAt` its use writes nothing that would trigger a check.
    let object = fixture.tokens.find_object(TOKEN).unwrap();
    let status = json!({ "lastUsedAt": "2030-01-01T00:00:00Z" });
    fixture.store.update_status(&object.key(), object.uid(), status).await.unwrap();
    let watcher = tokio::spawn(fixture.tokens.clone().watch_revocations());
    tokio::time::sleep(Duration::from_millis(200)).await;
    let (caller, _) = fixture.tokens.find(TOKEN).unwrap();
    tokio::time::sleep(Duration::from_millis(200)).await;
    fixture.clock.advance(Duration::from_secs(6));
    let ended = tokio::time::timeout(Duration::from_secs(10), caller.revoked.cancelled()).await;
    assert!(ended.is_ok(), "the caller is valid after the token expired");
    watcher.abort();
}
