use std::path::Path;
use std::sync::Arc;

use hearth_backends::Backends;
use hearth_backends::instance_files::{MountedFile, MountedFiles};
use hearth_backends::networks::NewNetwork;
use hearth_backends::volumes::DataDir;
use hearth_engine::{SystemClock, WriteOptions};
use hearth_fake::Machine;
use hearth_gate::{Declarations, DeclaredContainer, GateError, Rule, Source};
use hearth_linux::LinuxVolumes;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{StoredDeclarations, proxy};
use crate::{Agent, Config};

mod swarm;

/// An agent with real data directories on a fake machine.
async fn start() -> (StoredDeclarations, TempDir) {
    let folder = tempfile::tempdir().unwrap();
    let config = Config::in_folder(folder.path());
    let mut backends = Backends::of(Machine::new(Arc::new(SystemClock::start())));
    let volumes = Arc::new(LinuxVolumes::new(config.instances_dir()).unwrap());
    backends.instance_files = volumes.clone();
    backends.volumes = volumes;
    let gate = StoredDeclarations::new(Agent::open(config, backends).await.unwrap());
    let metadata = json!({ "name": "household", "uid": "household", "generation": 1 });
    save(&gate, json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": metadata })).await;
    (gate, folder)
}

async fn save(gate: &StoredDeclarations, object: Value) {
    let options = WriteOptions::controller("test");
    gate.agent.store.mirror(serde_json::from_value(object).unwrap(), &options).await.unwrap();
}

async fn declare(gate: &StoredDeclarations, kind: &str, name: &str, spec: Value) {
    let metadata = json!({ "namespace": "household", "name": name, "uid": name, "generation": 1 });
    save(gate, json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": metadata, "spec": spec }))
        .await;
}

async fn container(gate: &StoredDeclarations, mut spec: Value) -> Result<DeclaredContainer, GateError> {
    spec["image"] = json!({ "ref": "web", "digest": "sha256:a" });
    declare(gate, "Container", "web", spec).await;
    gate.container("hearth_household_web").await
}

#[tokio::test]
async fn mounts_only_the_marked_directory_of_a_volume() {
    let (gate, _folder) = start().await;
    for (instance, marker) in [("app", "own"), ("caddy", "sockets")] {
        let data_dir = DataDir { instance: instance.into(), path: "a".into() };
        gate.agent.backends.volumes.create(&data_dir, marker, None, None, None).await.unwrap();
    }
    let mount = async |name: &str, instance: &str, path: &str| {
        declare(&gate, "Volume", name, json!({ "instance": instance, "path": path })).await;
        container(&gate, json!({ "mounts": [{ "volume": name, "path": "/data" }] })).await
    };
    let own = mount("own", "app", "a").await.unwrap().binds.remove(0).source;
    let Source::Directory(path) = own else { panic!("{own:?}") };
    assert!(matches!(mount("other", "app", "a").await, Err(GateError::NotFound(_))));
    let is_forbidden = |result| matches!(result, Err(GateError::Refused(Rule::Forbidden, _)));
    assert!(is_forbidden(mount("nested", "app", "a/b").await));
    assert!(is_forbidden(mount("sockets", "caddy", "a").await));
    std::fs::remove_dir(&path).unwrap();
    std::os::unix::fs::symlink("/", &path).unwrap();
    assert!(is_forbidden(mount("own", "app", "a").await));
}

#[tokio::test]
async fn expects_mounted_files_where_they_are_written() {
    let (gate, _folder) = start().await;
    let account = gate.agent.config.account;
    let file = MountedFile { bytes: Vec::new(), mode: 0o400, uid: account.uid, gid: account.gid };
    let files = MountedFiles { instance: "web".into(), container: "web".into(), files: vec![file] };
    let written = gate.agent.backends.instance_files.write_mounted_files(&files).await.unwrap();
    let spec = json!({ "files": [{ "path": "/key", "mode": "0400", "uid": 0, "gid": 0 }] });
    let source = container(&gate, spec).await.unwrap().binds.remove(0).source;
    assert!(matches!(source, Source::FileIn(path) if Path::new(&written[0]).parent() == Some(path.as_ref())));
}

#[tokio::test]
async fn gateways_are_those_of_the_same_app() {
    let (gate, _folder) = start().await;
    let image = json!({ "ref": "web", "digest": "sha256:a" });
    for (kind, name, owner, spec) in [
        ("Network", "notes", "notes", json!({ "subnet": "10.89.4.0/24" })),
        ("Network", "photos", "photos", json!({ "subnet": "10.89.5.0/24" })),
        ("Container", "web", "notes", json!({ "image": image })),
    ] {
        let (uid, labels) = (format!("uid-{name}"), json!({ (super::OWNER_UID): owner }));
        let metadata =
            json!({ "namespace": "household", "name": name, "uid": uid, "generation": 1, "labels": labels });
        let object =
            json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": metadata, "spec": spec });
        save(&gate, object).await;
    }
    let gateways = gate.container("hearth_household_web").await.unwrap().gateways;
    assert_eq!(gateways, [std::net::Ipv4Addr::new(10, 89, 4, 1)]);
}

#[tokio::test]
async fn grants_count_only_once_approved() {
    let (gate, _folder) = start().await;
    for spec in [json!({ "hostNetwork": true }), json!({ "capabilities": ["NET_ADMIN"] })] {
        assert!(matches!(container(&gate, spec.clone()).await, Err(GateError::Refused(Rule::Unapproved, _))));
        let approvals = &gate.agent.approvals;
        approvals.approve(&approvals.list().pending, "root").await.unwrap();
        container(&gate, spec).await.unwrap();
    }
    assert!(matches!(
        container(&gate, json!({ "devices": ["/dev/ttyUSB7"] })).await,
        Err(GateError::NotFound(_))
    ));
}

#[tokio::test]
async fn unplugged_optional_device_is_not_declared() {
    let (gate, _folder) = start().await;
    let annotations = json!({ hearth_meta::labels::OPTIONAL_DEVICES: "/dev/ttyUSB7" });
    let metadata = json!({ "namespace": "household", "name": "web", "uid": "web", "generation": 1, "annotations": annotations });
    let spec = json!({ "image": { "ref": "web", "digest": "sha256:a" }, "devices": ["/dev/ttyUSB7"] });
    save(
        &gate,
        json!({ "apiVersion": "hearth.dev/v1", "kind": "Container", "metadata": metadata, "spec": spec }),
    )
    .await;
    assert!(gate.container("hearth_household_web").await.unwrap().spec.devices.is_empty());
}

#[tokio::test]
async fn network_cannot_take_addresses_in_use() {
    let (gate, _folder) = start().await;
    declare(&gate, "Network", "web", json!({ "subnet": "172.30.1.0/24" })).await;
    gate.network("hearth_household_web").await.unwrap();
    let used = NewNetwork {
        name: "home".into(),
        subnet: "172.30.0.0/16".into(),
        internal: false,
        overlay: false,
        labels: [].into(),
    };
    gate.agent.backends.networks.create(&used).await.unwrap();
    assert!(matches!(gate.network("hearth_household_web").await, Err(GateError::Conflict(_))));
}

#[test]
fn server_cannot_choose_what_runs_in_the_proxy() {
    let env: Vec<Value> =
        proxy::ENV.iter().map(|(name, value)| json!({ "name": name, "value": value })).collect();
    let standard = json!({
        "image": { "ref": "caddy", "digest": "sha256:a" }, "env": env, "tmpfs": [{ "path": "/config" }],
        "mounts": [
            { "volume": "data", "path": "/data", "readOnly": true },
            { "volume": "run", "path": "/run/hearth" },
        ],
        "readOnlyRoot": true, "hostNetwork": true, "capabilities": ["NET_BIND_SERVICE"],
    });
    let is_standard = |spec| proxy::is_standard(&serde_json::from_value(spec).unwrap(), "sha256:a");
    assert!(is_standard(standard.clone()));
    let mut with_writable_flags = standard.clone();
    with_writable_flags["mounts"][0]["readOnly"] = json!(false);
    assert!(!is_standard(with_writable_flags));
    let changes = json!({
        "image": { "ref": "caddy", "digest": "sha256:b" }, "command": ["/data/x"], "entrypoint": ["/data/x"],
        "health": { "test": ["CMD", "/data/x"] }, "env": [{ "name": "PATH", "value": "/data" }],
        "mounts": [{ "volume": "data", "path": "/usr/bin" }], "capabilities": ["NET_RAW"], "readOnlyRoot": false,
    });
    for (field, value) in changes.as_object().unwrap() {
        let mut spec = standard.clone();
        spec[field] = value.clone();
        assert!(!is_standard(spec), "{field}");
    }
}

/// The name of a Container is part of the path of its mounted files.
#[tokio::test]
async fn server_cannot_declare_a_path_as_a_name() {
    let (gate, _folder) = start().await;
    for name in [".", "..", "a/../../data", "web: It is harmless", "web-1.a"] {
        let copy = json!({
            "apiVersion": "hearth.dev/v1", "kind": "Container",
            "metadata": { "namespace": "household", "name": name, "uid": "web", "generation": 1 },
            "spec": { "image": { "ref": "web", "digest": "sha256:a" } },
        });
        let changes = json!({ "lineage": "store", "copies": [copy], "deletions": [] });
        let applied = gate.agent.mirror.apply(&serde_json::from_value(changes).unwrap()).await.unwrap();
        assert_eq!(applied.rejected.is_empty(), name == "web-1.a", "{name}");
    }
}
