//! The faults of disks.

use hearth_backends::Backends;
use hearth_backends::disks::MountFault;
use hearth_contracts::disks::{disk, erasure};
use hearth_fake::FILMS_UUID;
use hearth_kinds::ErasureSpec;
use serde_json::{Value, json};

use super::{RootCause, machine};
use crate::test_server::TestServer;

async fn apply(server: &TestServer, kind: &str, spec: Value) -> RootCause {
    server.apply(&json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": { "name": "tank" }, "spec": spec })).await;
    ("disk/tank", "disk/tank")
}

async fn confirm(server: &TestServer, devices: &[&str]) -> ErasureSpec {
    erasure(&Backends::of(machine(server).clone()), &disk("tank"), devices).await
}

async fn erase(server: &TestServer, spec: &ErasureSpec) -> RootCause {
    apply(server, "Erasure", json!(spec)).await;
    apply(server, "Disk", json!({ "uuid": spec.uuid })).await
}

async fn create_mirror(server: &TestServer) -> ErasureSpec {
    let spec = confirm(server, &["/dev/sdc", "/dev/sdd"]).await;
    erase(server, &spec).await;
    server.wait_for_summary("Disk", "/tank", "Ready").await;
    spec
}

async fn look_again(server: &TestServer) -> RootCause {
    server.try_cli(&["reconcile", "disk/tank"]).await;
    ("disk/tank", "disk/tank")
}

async fn add_share(server: &TestServer, fault: MountFault) -> RootCause {
    machine(server).set_nas_fault("nas.local", Some(fault));
    apply(server, "Disk", json!({ "smb": { "server": "nas.local", "share": "Films" } })).await
}

pub(super) async fn nas_is_off(server: &TestServer) -> RootCause {
    add_share(server, MountFault::NoAnswer).await
}

pub(super) async fn nas_refuses_guests(server: &TestServer) -> RootCause {
    add_share(server, MountFault::SignInRefused).await
}

pub(super) async fn nas_lacks_the_share(server: &TestServer) -> RootCause {
    add_share(server, MountFault::ShareMissing).await
}

pub(super) async fn nas_has_only_smb1(server: &TestServer) -> RootCause {
    add_share(server, MountFault::OldProtocol).await
}

pub(super) async fn mount_helper_is_missing(server: &TestServer) -> RootCause {
    add_share(server, MountFault::HelperMissing).await
}

pub(super) async fn disk_is_ejected(server: &TestServer) -> RootCause {
    apply(server, "Disk", json!({ "uuid": FILMS_UUID, "ejected": true })).await
}

pub(super) async fn disk_of_folder_is_pulled(server: &TestServer) -> RootCause {
    server.cli(&["disk", "add", "tank", "/dev/sdb"]).await;
    server.cli(&["disk", "folder", "photos", "tank"]).await;
    machine(server).plug_drive("FAKE-7F2K", None);
    ("folder/photos", look_again(server).await.1)
}

pub(super) async fn disk_has_a_twin(server: &TestServer) -> RootCause {
    machine(server).clone_drive("FAKE-7F2K", "FAKE-91AA");
    apply(server, "Disk", json!({ "uuid": FILMS_UUID })).await
}

pub(super) async fn disk_is_encrypted(server: &TestServer) -> RootCause {
    erase(server, &ErasureSpec { encrypted: true, ..confirm(server, &["/dev/sdc"]).await }).await
}

pub(super) async fn disk_is_locked(server: &TestServer) -> RootCause {
    let (uuid, keys) = (confirm(server, &[]).await.uuid, Backends::of(machine(server).clone()).disk_keys);
    disk_is_encrypted(server).await;
    let key = server.wait_for("the drive is erased", async || keys.show_recovery_key(&uuid).await.ok()).await;
    assert_eq!(keys.confirm_recovery_key(&uuid, &key, Some("four words are enough")).await, Ok(true));
    look_again(server).await;
    server.wait_for_summary("Disk", "/tank", "Ready").await;
    server.cli(&["disk", "eject", "tank"]).await;
    server.cli(&["set", "disk/tank", "ejected=false"]).await;
    look_again(server).await
}

pub(super) async fn mirror_loses_a_drive(server: &TestServer) -> RootCause {
    create_mirror(server).await;
    machine(server).plug_drive("FAKE-91AA", None);
    look_again(server).await
}

pub(super) async fn mirror_refuses_writes(server: &TestServer) -> RootCause {
    machine(server).set_mirror_failing(&create_mirror(server).await.uuid, true);
    look_again(server).await
}

pub(super) async fn mirror_is_damaged(server: &TestServer) -> RootCause {
    machine(server).damage_mirror(&create_mirror(server).await.uuid);
    look_again(server).await
}

pub(super) async fn file_system_has_errors(server: &TestServer) -> RootCause {
    machine(server).damage_file_system(FILMS_UUID, true);
    apply(server, "Disk", json!({ "uuid": FILMS_UUID })).await
}

pub(super) async fn journal_is_damaged(server: &TestServer) -> RootCause {
    file_system_has_errors(server).await;
    apply(server, "DiskCheck", json!({ "disk": "tank", "uuid": FILMS_UUID })).await;
    ("diskcheck/tank", "diskcheck/tank")
}

pub(super) async fn drive_has_changed(server: &TestServer) -> RootCause {
    let spec = confirm(server, &["/dev/sdc"]).await;
    machine(server).clone_drive("FAKE-7F2K", "FAKE-91AA");
    (erase(server, &spec).await.0, "erasure/tank")
}

pub(super) async fn home_lacks_its_disk(server: &TestServer) -> RootCause {
    server.cli(&["disk", "add", "tank", "/dev/sdb"]).await;
    server.cli(&["disk", "folder", "photos", "tank"]).await;
    super::target_is_added(server).await;
    server.cli(&["backup", "now"]).await;
    machine(server).plug_drive("FAKE-7F2K", None);
    look_again(server).await;
    server.wait_for_summary("Disk", "/tank", "Waiting").await;
    let restore = json!({
        "apiVersion": "hearth.dev/v1", "kind": "Restore", "metadata": { "name": "all" },
        "spec": { "target": "nas", "item": "home" },
    });
    server.apply(&restore).await;
    ("restore/all", "restore/all")
}
