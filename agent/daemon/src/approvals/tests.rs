use hearth_backends::Backends;
use hearth_backends::accounts::{AccountRef, AccountSettings};
use hearth_backends::folders::{FolderRef, FolderState};
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{OpenOptions, SystemClock, WriteOptions};
use hearth_fake::{Latency, Machine};
use hearth_meta::labels::OWNER_UID;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::*;
use crate::{Config, policy};

mod disk_checks;
mod remote_access;

const KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f";

struct Fixture {
    directory: TempDir,
    approvals: Approvals,
    backends: Backends,
}

impl Fixture {
    async fn new(is_new_machine: bool) -> Self {
        let (directory, clock) = (TempDir::new().unwrap(), Arc::new(SystemClock::start()));
        let machine = Machine::new(clock.clone());
        machine.set_latency(Latency::NONE);
        let kinds = hearth_kinds::all(&hearth_kinds::Settings::default());
        let store =
            Store::open(OpenOptions { data_dir: directory.path().into(), kinds, clock }).await.unwrap();
        let namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": "anna" } });
        store.create(Object::from_typed(&namespace), &WriteOptions::controller("test")).await.unwrap();
        let backends = Backends::of(machine);
        let approvals = Approvals::open(directory.path(), store, backends.clone(), is_new_machine).unwrap();
        Self {
            backends: policy::guard(backends, &approvals, &Config::in_folder(directory.path())),
            approvals,
            directory,
        }
    }

    /// Creates or changes the object `anna` of this kind.
    async fn declare(&self, kind: &str, spec: Value) -> Arc<Object> {
        let metadata = json!({ "name": "anna", "namespace": (kind != "User").then_some("anna") });
        let new = json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": metadata, "spec": spec });
        let (new, store, options) =
            (Object::from_typed(&new), &self.approvals.store, WriteOptions::controller("test"));
        let key = new.key();
        let stored = match store.get(&key) {
            Some(_) => {
                store
                    .update(&key, &options, move |old: &Object| {
                        Ok(Object { body: new.body.clone(), ..old.clone() })
                    })
                    .await
            }
            None => store.create(new, &options).await,
        };
        self.approvals.revoke_undeclared().unwrap();
        stored.unwrap()
    }

    /// Creates the object `anna` of this kind as a part of an app.
    async fn add_to_app(&self, app: &str, kind: &str, spec: Value) -> Arc<Object> {
        let uid = format!("copy-{}", self.approvals.store.resource_version());
        let metadata =
            json!({ "name": "anna", "namespace": "anna", "uid": uid, "labels": { OWNER_UID: app } });
        let new = json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": metadata, "spec": spec });
        let options = WriteOptions::controller("test");
        let stored = self.approvals.store.mirror(Object::from_typed(&new), &options).await.unwrap();
        self.approvals.revoke_undeclared().unwrap();
        stored
    }

    async fn remove(&self, object: &Object) {
        let store = &self.approvals.store;
        let deletion = Deletion { key: object.key(), preconditions: Preconditions::default() };
        store.delete(deletion, &WriteOptions::controller("test")).await.unwrap();
        for finalizer in object.metadata.finalizers.iter().flatten() {
            store.remove_finalizer(&object.key(), object.uid(), finalizer).await.unwrap();
        }
        self.approvals.revoke_undeclared().unwrap();
    }

    async fn add_account(&self, name: &str, password: &str) -> AccountRef {
        let account = AccountRef { name: name.into(), owner: name.into() };
        let settings = AccountSettings { is_enabled: true, ..AccountSettings::default() };
        self.backends.accounts.ensure(&account, &settings).await.unwrap();
        self.backends.accounts.set_password(&account, password).await.unwrap();
        account
    }

    async fn accepts(&self, password: &str) -> bool {
        self.approvals.approve_with_password(&self.approvals.list().pending, password).await.is_ok()
    }

    fn reopen(&self) -> Approvals {
        Approvals::open(self.directory.path(), self.approvals.store.clone(), self.backends.clone(), true)
            .unwrap()
    }
}

#[tokio::test]
async fn server_can_neither_reset_nor_invent_an_approver() {
    let fixture = Fixture::new(true).await;
    tokio::time::pause();
    let accounts = &fixture.backends.accounts;
    let anna = fixture.add_account("anna", "the first one").await;
    fixture.add_account("mallory", "of the server").await;
    accounts.set_password(&anna, "of the server").await.unwrap();
    accounts.change_password(&anna, "of the server", "of the server").await.unwrap();
    assert!(!fixture.accepts("of the server").await);

    accounts.change_password(&anna, "the first one", "the second one").await.unwrap();
    assert!(fixture.accepts("the second one").await && !fixture.accepts("the first one").await);

    accounts.ensure(&anna, &AccountSettings::default()).await.unwrap();
    accounts.remove(&anna).await.unwrap();
    let restarted = fixture.reopen();
    restarted.ensure_first_approver("mallory", "of the server").await.unwrap();
    assert!(restarted.list().approvers.is_empty());
}

#[tokio::test]
async fn used_machine_gets_approvers_only_from_root() {
    let fixture = Fixture::new(false).await;
    fixture.add_account("mallory", "of the server").await;
    fixture.approvals.set_approver("ben", "chosen by root").await.unwrap();
    assert_eq!(fixture.approvals.list().approvers, ["ben"]);
    assert!(fixture.accepts("chosen by root").await);
    fixture.approvals.remove_approver("ben").unwrap();
    tokio::time::pause();
    assert!(!fixture.accepts("chosen by root").await);
}

#[tokio::test]
async fn only_an_enabled_admin_approves() {
    for (role, enabled, approves) in [("Admin", true, true), ("Admin", false, false), ("Member", true, false)]
    {
        let fixture = Fixture::new(true).await;
        fixture.add_account("anna", "the first one").await;
        fixture.declare("User", json!({ "role": role, "enabled": enabled })).await;
        assert_eq!(fixture.accepts("the first one").await, approves, "{role}, {enabled}");
        assert_eq!(fixture.approvals.list().approvers, ["anna"], "the server hides no approver from root");
    }
}

#[tokio::test]
async fn approval_covers_one_grant_while_it_is_declared() {
    let fixture = Fixture::new(true).await;
    let approvals = &fixture.approvals;
    let declare = async |mut spec: Value| {
        spec["image"] = json!({ "ref": "image", "digest": "sha256:0" });
        fixture.declare("Container", spec).await
    };
    for spec in [
        json!({ "hostNetwork": true }),
        json!({ "capabilities": ["cap_net_raw"] }),
        json!({ "devices": ["/dev/bus/usb"] }),
    ] {
        let container = declare(spec.clone()).await;
        approvals.check(&container).unwrap_err();
        approvals.approve(&Grant::list(&container), "root").await.unwrap();
        fixture.reopen().check(&container).unwrap();
        let mut namesake = Object::clone(&container);
        namesake.metadata.uid = Some("another".into());
        approvals.check(&namesake).unwrap_err();

        approvals
            .check(&*declare(json!({ "capabilities": ["CHOWN"], "devices": ["/dev/dri"] })).await)
            .unwrap();
        approvals.approve(&Grant::list(&container), "root").await.unwrap_err();
        approvals.check(&*declare(spec).await).unwrap_err();
    }
}

#[tokio::test]
async fn approval_passes_only_to_successor_in_same_app() {
    let spec = |capability: &str| json!({ "image": { "ref": "image", "digest": "sha256:0" }, "capabilities": [capability] });
    for (app, capability, is_uninstalled, is_approved) in [
        ("lamps", "NET_RAW", false, true),
        ("lamps", "NET_ADMIN", false, false),
        ("another", "NET_RAW", false, false),
        ("lamps", "NET_RAW", true, false),
    ] {
        let fixture = Fixture::new(true).await;
        let network = fixture.add_to_app("lamps", "Network", json!({})).await;
        let first = fixture.add_to_app("lamps", "Container", spec("NET_RAW")).await;
        fixture.approvals.approve(&Grant::list(&first), "root").await.unwrap();
        fixture.remove(&first).await;
        if is_uninstalled {
            fixture.remove(&network).await;
        }
        // The agent may restart in the middle of a rollback.
        let fixture = Fixture { approvals: fixture.reopen(), ..fixture };
        let second = fixture.add_to_app(app, "Container", spec(capability)).await;
        assert_eq!(
            fixture.approvals.check(&second).is_ok(),
            is_approved,
            "{app} {capability} {is_uninstalled}"
        );
        assert_eq!(fixture.approvals.record.read().approved.len(), usize::from(is_approved));
    }
}

#[tokio::test]
async fn folder_path_is_not_read_before_its_approval() {
    let fixture = Fixture::new(true).await;
    let folders = &fixture.backends.folders;
    let at =
        |path: &str| FolderRef { namespace: "anna".into(), name: "anna".into(), path: Some(path.into()) };
    let state = async |path| folders.inspect(&at(path), &[].into()).await.unwrap().state;
    let folder = fixture.declare("Folder", json!({ "path": "/mnt/films" })).await;
    assert!(matches!(state("/mnt/films").await, FolderState::Unapproved(_)));
    fixture.approvals.approve(&Grant::list(&folder), "root").await.unwrap();
    assert_eq!(state("/mnt/films").await, FolderState::Absent);
    assert!(matches!(folders.mount(&at("/mnt"), "").await, Err(BackendError::ApprovalRequired(_))));
}

#[tokio::test]
async fn ssh_works_only_with_keys_that_root_approved() {
    let fixture = Fixture::new(true).await;
    fixture.add_account("ben", "the first one").await;
    let user = fixture.declare("User", json!({ "role": "Admin", "allow": ["SSH"], "sshKeys": [KEY] })).await;
    let (accounts, anna) =
        (&fixture.backends.accounts, AccountRef { name: "anna".into(), owner: user.uid().into() });
    let ssh_keys = vec![KEY.into(), "ssh-ed25519 of-the-server".into()];
    let settings =
        AccountSettings { is_enabled: true, allows_ssh: true, ssh_keys, ..AccountSettings::default() };
    let apply = async || {
        assert!(matches!(accounts.ensure(&anna, &settings).await, Err(BackendError::ApprovalRequired(_))));
        let applied = accounts.inspect(&anna).await.unwrap().present().unwrap().settings.clone();
        (applied.allows_ssh, applied.ssh_keys)
    };
    assert!(!fixture.accepts("the first one").await);
    assert_eq!(apply().await, (false, vec![]));
    fixture.approvals.approve(&Grant::list(&user), "root").await.unwrap();
    assert_eq!(apply().await, (true, vec![KEY.to_owned()]));
}
