//! The mirror between a server and an agent, through the agent's socket.

use std::time::Duration;

use hearth_agent_client::mirror::messages::Changes;
use hearth_backends::Folders;
use hearth_backends::folders::FolderRef;
use hearth_engine::{Object, Store, WriteOptions};
use hearth_meta::Reason;
use hearth_meta::labels::{OWNER_UID, PAUSED_UNTIL};
use serde_json::json;

use self::split::{Host, count_events, create, delete, eventually, expect_reason, key, manifest};
use crate::test_server::app;

mod split;
mod api;
mod approvals;
mod outages;

async fn make_read_only(store: &Store) {
    let change = |old: &Object| {
        let mut new = old.clone();
        new.body.insert("spec".into(), json!({ "folder": "films", "read": ["anna"] }));
        Ok(new)
    };
    store.update(&key("Share", "films"), &WriteOptions::default(), change).await.unwrap();
}

#[tokio::test]
async fn agent_keeps_machine_while_server_is_away() {
    let mut host = Host::new();
    let agent = host.start_agent().await;
    let server = host.start_sharing().await;
    eventually("the event arrives", async || count_events(&server.store, "Created").await == 1).await;
    server.stop().await;

    // A reboot ends mounts and names.
    agent.stop().await;
    let films = FolderRef { namespace: "household".into(), name: "films".into(), path: None };
    host.machine.unmount(&films, "").await.unwrap();
    host.machine.restart_avahi();
    host.config.resync_interval = Duration::from_millis(100);
    let _agent = host.start_agent().await;
    eventually("the machine is back", async || host.is_sharing()).await;
    host.machine.delete_share("films");
    eventually("the drift is repaired", async || host.is_sharing()).await;

    let server = host.start_server("server").await;
    eventually("missed events arrive", async || count_events(&server.store, "Mounted").await == 2).await;
    assert_eq!(count_events(&server.store, "Created").await, 1);
}

#[tokio::test]
async fn server_reconnects_and_fills_lost_store_of_agent() {
    let host = Host::new();
    let agent = host.start_agent().await;
    let server = host.start_sharing().await;
    agent.stop().await;
    std::fs::remove_dir_all(host.config.agent_dir()).unwrap();
    make_read_only(&server.store).await;

    let _agent = host.start_agent().await;
    expect_reason(&server.store, "Share", "InSync").await;
    assert_eq!(host.machine.connect_to_share("films", "anna"), Some(false));
}

#[tokio::test]
async fn deletions_reach_agent_after_both_were_stopped() {
    let host = Host::new();
    let agent = host.start_agent().await;
    let server = host.start_sharing().await;
    agent.stop().await;
    delete(&server.store, "Share", "films").await;
    let anna = delete(&server.store, "User", "anna").await;
    server.store.remove_finalizer(&anna.key(), anna.uid(), "hearth.dev/user").await.unwrap();
    server.stop().await;

    let server = host.start_server("server").await;
    assert!(server.store.get(&key("Share", "films")).is_some());
    let agent = host.start_agent().await;
    eventually("the Share is deleted", async || server.store.get(&key("Share", "films")).is_none()).await;
    assert!(!host.is_sharing());
    assert_eq!((agent.store.get(&anna.key()), agent.store.get(&key("Share", "films"))), (None, None));
}

#[tokio::test]
async fn declaration_follows_a_rename() {
    let host = Host::new();
    let agent = host.start_agent().await;
    let server = host.start_sharing().await;
    let spec = json!({ "instance": "0b9c1f0e-6a52-4c7e-9d1b-3f4a5b6c7d8e", "path": "data" });
    let volume = create(&server.store, "Volume", "diary-data", spec).await;
    let has_name = |name: &str| agent.store.by_uid(volume.uid()).is_some_and(|copy| copy.name() == name);
    eventually("the Volume is declared", async || has_name("diary-data")).await;
    let (old, options) = ((&volume.key(), volume.uid()), WriteOptions::default());
    server.store.rename(old, "journal-data", &options, |it: &Object| Ok(it.clone())).await.unwrap();
    eventually("it has its new name", async || has_name("journal-data")).await;
}

#[tokio::test]
async fn other_store_is_refused_and_deletes_nothing() {
    let host = Host::new();
    let agent = host.start_agent().await;
    host.start_sharing().await.stop().await;

    let empty = host.start_server("empty").await;
    let folder = create(&empty.store, "Folder", "films", json!({})).await;
    expect_reason(&empty.store, "Folder", "AgentRefused").await;
    assert!(empty.mirror.delivered().await.is_err() && agent.mirror.check_server().is_err());
    assert_eq!(agent.store.by_uid(folder.uid()), None);

    agent.mirror.adopt().await.unwrap();
    expect_reason(&empty.store, "Folder", "InSync").await;
    assert!(empty.mirror.resync().await.unwrap().is_idle && host.is_sharing());
    assert_eq!(agent.mirror.lineage().as_deref(), Some(empty.store.lineage()));
    assert_eq!(empty.mirror.state().unknown.len(), 3);

    assert_eq!(agent.mirror.preview_prune().unwrap().len(), 3);
    assert_eq!(agent.mirror.prune().await.unwrap().len(), 3);
    eventually("the share is removed", async || host.machine.connect_to_share("films", "anna").is_none())
        .await;
    eventually("nothing is unknown", async || empty.mirror.state().unknown.is_empty()).await;
    // Replaced copies load again.
    agent.stop().await;
    assert!(host.start_agent().await.store.by_uid(folder.uid()).is_some());
}

#[tokio::test]
async fn older_generation_is_refused_until_adopted() {
    let host = Host::new();
    let agent = host.start_agent().await;
    host.start_sharing().await.stop().await;
    host.copy_store("server", "older");
    let server = host.start_server("server").await;
    make_read_only(&server.store).await;
    expect_reason(&server.store, "Share", "InSync").await;
    server.stop().await;

    let older = host.start_server("older").await;
    delete(&older.store, "MdnsName", "films").await;
    expect_reason(&older.store, "Share", "AgentRefused").await;
    assert_eq!(older.mirror.state().problem.unwrap().reason, Reason::AgentRefused);
    assert_eq!(host.machine.connect_to_share("films", "anna"), Some(false));
    assert!(!agent.store.get(&key("MdnsName", "films")).unwrap().is_terminating());

    agent.mirror.adopt().await.unwrap();
    expect_reason(&older.store, "Share", "InSync").await;
    assert_eq!(host.machine.connect_to_share("films", "anna"), Some(true));
}

#[tokio::test]
async fn observe_only_server_delivers_nothing() {
    let host = Host::new();
    let agent = host.start_agent().await;
    let server = host.start_sharing().await;
    server.store.enter_observe_only("It was restored", 0).await.unwrap();
    make_read_only(&server.store).await;
    expect_reason(&server.store, "Share", "ObserveOnly").await;
    assert!(host.is_sharing());

    server.store.accept("admin").await.unwrap();
    server.mirror.delivered().await.unwrap();
    assert_eq!(agent.store.get(&key("Share", "films")).unwrap().metadata.generation, Some(2));
}

#[tokio::test]
async fn copy_has_uid_and_pause_of_its_owner() {
    let host = Host::new();
    let (agent, server) = (host.start_agent().await, host.start_server("server").await);
    let save = async |value| {
        server.store.create(Object::from_value(value).unwrap(), &WriteOptions::default()).await.unwrap()
    };
    let mut paused = app("films");
    paused["metadata"]["annotations"][PAUSED_UNTIL] = "2999-01-01T00:00:00Z".into();
    let owner = save(paused).await;
    let mut name = manifest("MdnsName", "films", json!({ "host": "films.local" }));
    name["metadata"]["ownerReferences"] =
        json!([{ "apiVersion": "hearth.dev/v1", "kind": "App", "name": "films", "uid": owner.uid() }]);
    let name = save(name).await;
    expect_reason(&server.store, "MdnsName", "Paused").await;
    assert_eq!(
        agent.store.by_uid(name.uid()).unwrap().to_value()["metadata"]["labels"][OWNER_UID],
        owner.uid()
    );
}

#[tokio::test]
async fn agent_validates_every_copy() {
    let host = Host::new();
    let (agent, server) = (host.start_agent().await, host.start_server("server").await);
    eventually("the agent is bound", async || server.mirror.delivered().await.is_ok()).await;
    let copy = |kind, name, uid: &str, spec| {
        let mut copy = Object::from_value(manifest(kind, name, spec)).unwrap();
        (copy.metadata.uid, copy.metadata.generation) = (Some(uid.into()), Some(1));
        copy
    };
    let mut copies = vec![
        copy("Folder", "valid", "valid", json!({})),
        copy("Folder", "a", "system-path", json!({ "path": "/etc" })),
        copy("Folder", "b", "unknown-field", json!({ "mode": 4755 })),
        copy("Share", "c", "uid\nroot preexec = sh", json!({ "folder": "valid" })),
        copy("Secret", "d", "secret", json!({})),
    ];
    copies.extend(["Folder", "Share", "User"].map(|kind| copy(kind, "../etc", kind, json!({}))));
    let changes = Changes { lineage: server.store.lineage().into(), copies, ..Changes::default() };
    let applied = agent.mirror.apply(&changes).await.unwrap();
    for uid in changes.copies.iter().map(Object::uid) {
        assert_eq!(applied.rejected.contains_key(uid), uid != "valid", "{uid}");
        assert_eq!(agent.store.by_uid(uid).is_some(), uid == "valid", "{uid}");
    }
}

#[tokio::test]
async fn agent_migrates_copies_of_an_older_server() {
    let host = Host::new();
    let (agent, server) = (host.start_agent().await, host.start_server("server").await);
    eventually("the agent is bound", async || server.mirror.delivered().await.is_ok()).await;
    let image = json!({ "ref": "web", "digest": format!("sha256:{:064}", 0) });
    let mut copy = manifest("Container", "web", json!({ "image": image, "surroundings": { "tty": true } }));
    (copy["metadata"]["uid"], copy["metadata"]["generation"]) = (json!("web"), json!(1));
    let message = json!({ "lineage": server.store.lineage(), "copies": [copy], "deletions": [] });
    let applied = agent.mirror.apply(&serde_json::from_value(message).unwrap()).await.unwrap();
    assert_eq!(applied.rejected, [].into());
    assert_eq!(agent.store.by_uid("web").unwrap().spec()["runtimeOptions"]["tty"], true);
}

#[tokio::test]
async fn agent_guards_shares_and_takes_only_networks_from_a_server() {
    let host = Host::new();
    let agent = host.start_agent().await;
    let server = host.start_sharing().await;
    let home = create(&server.store, "HomeNetwork", "home", json!({ "networks": ["203.0.113.9"] })).await;
    let has_rule = |rule: &str| host.machine.filter_rules().iter().any(|found| found == rule);
    eventually("Samba is guarded", async || has_rule("445/tcp") && has_rule("203.0.113.9/32")).await;
    let names = || server.store.get(&home.key()).unwrap().status()["machineNames"].to_string();
    eventually("the names of the machine arrive", async || names().contains("attic.lan")).await;

    let mut hostile = (*server.store.get(&home.key()).unwrap()).clone();
    hostile.metadata.generation = Some(9);
    hostile.body.insert("spec".into(), json!({ "networks": ["10.0.0.0/8 -j ACCEPT\n-F"] }));
    let changes =
        Changes { lineage: server.store.lineage().into(), copies: vec![hostile], ..Changes::default() };
    assert_eq!(agent.mirror.apply(&changes).await.unwrap().rejected.len(), 1);
}
