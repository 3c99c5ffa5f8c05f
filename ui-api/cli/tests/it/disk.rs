//! `hearth disk`.

use hearth_cli::exit::Exit;

use super::full_server::FullServer;

const ALBUM: &str = "apiVersion: hearth.dev/v1
kind: App
metadata: { name: album }
spec:
  storage: tank
  data: [{ path: ./library, class: Files }]
  compose: 'services: { web: { image: registry.home/web:1, volumes: [./library:/library] } }'
";

#[tokio::test(flavor = "multi_thread")]
async fn directory_becomes_a_folder_on_the_disk_of_its_app() {
    let server = FullServer::start().await;
    assert_eq!(server.run(&["disk", "add", "tank", "/dev/sdb"]).await.exit, Exit::Done);
    assert_eq!(server.apply(ALBUM, &["--wait"]).await.exit, Exit::Done);
    let moved = server.run(&["disk", "move", "app/album", "tank", "--path", "library"]).await;
    assert_eq!(moved.exit, Exit::Done, "{moved:?}");
    // A second generation would mean that its files were on the disk of Hearth's own data in between.
    let fields = "jsonpath={.metadata.generation} {.status.storage}";
    assert_eq!(server.run(&["get", "folder/album-library", "-o", fields]).await.stdout.trim(), "1 tank");
}

async fn start_with_data_on_tank() -> FullServer {
    let server = FullServer::start().await;
    assert_eq!(server.run(&["disk", "add", "tank", "/dev/sdb"]).await.exit, Exit::Done);
    assert_eq!(server.apply(ALBUM, &["--wait"]).await.exit, Exit::Done);
    server.until(&["get", "volume/album-library", "-o", "yaml"], "diskUuids").await;
    server
}

#[tokio::test(flavor = "multi_thread")]
async fn removed_disk_with_data_cannot_be_erased() {
    let server = start_with_data_on_tank().await;
    assert_eq!(server.run(&["disk", "folder", "clips", "tank"]).await.exit, Exit::Done);
    let removed = server.run(&["delete", "disk/tank"]).await;
    assert!(removed.stderr.contains("app/album, folder/clips will be unavailable"), "{removed:?}");
    let listed = server.run(&["disk", "list"]).await;
    assert!(listed.stdout.contains("holds the data of app/album, folder/clips"), "{listed:?}");
    assert!(listed.stderr.contains("hearth disk add tank /dev/sdb"), "{listed:?}");
    for command in ["disk erase new /dev/sdb", "backup add usb --erase /dev/sdb"] {
        let refused = server.run(&Vec::from_iter(command.split(' '))).await;
        assert!(refused.exit == Exit::Usage && refused.stderr.contains("app/album"), "{refused:?}");
    }

    // Another drive that takes the name has none of the data.
    let other =
        "{ apiVersion: hearth.dev/v1, kind: Disk, metadata: { name: tank }, spec: { uuid: 0123-4567 } }";
    assert_eq!(server.apply(other, &[]).await.exit, Exit::Done);
    for object in ["volume/album-library", "folder/clips"] {
        server.run(&["reconcile", object]).await;
    }
    assert!(server.run(&["disk", "list"]).await.stdout.contains("holds the data of app/album, folder/clips"));
}

#[tokio::test(flavor = "multi_thread")]
async fn drive_is_reusable_once_its_data_is_moved_or_deleted() {
    let deleted = ["delete disk/tank", "delete app/album --data --yes", "delete folder/clips --yes"];
    let moved = ["disk move app/album --back", "disk move folder/clips --back", "delete disk/tank"];
    for commands in [deleted, moved] {
        let server = start_with_data_on_tank().await;
        for command in ["disk folder clips tank"].into_iter().chain(commands) {
            let output = server.run(&Vec::from_iter(command.split(' '))).await;
            assert_eq!(output.exit, Exit::Done, "{command}: {output:?}");
        }
        server.until(&["disk", "erase", "new", "/dev/sdb", "--dry-run", "-o", "json"], "FAKE-7F2K").await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn erasing_names_the_kept_data_of_uninstalled_apps() {
    let server = start_with_data_on_tank().await;
    for command in ["delete app/album --yes", "delete disk/tank"] {
        let output = server.run(&Vec::from_iter(command.split(' '))).await;
        assert_eq!(output.exit, Exit::Done, "{command}: {output:?}");
    }
    let named = "holds data kept from uninstalled apps: app/album";
    server.until(&["disk", "erase", "new", "/dev/sdb", "--dry-run"], named).await;
    assert_eq!(server.run(&["disk", "list"]).await.stdout.matches(named).count(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn eject_names_what_stops_and_why_names_the_disk() {
    let server = start_with_data_on_tank().await;
    let ejected = server.run(&["disk", "eject", "tank"]).await;
    assert!(ejected.stderr.contains("app/album will be unavailable"), "{ejected:?}");
    server.until(&["why", "album"], "hearth disk mount disk/tank").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn backups_beside_the_data_warn_and_scripts_go_on() {
    let server = FullServer::start().await;
    let added = server.run(&["backup", "add", "near", "--folder", "/srv/backups"]).await;
    assert_eq!(added.exit, Exit::Done, "{added:?}");
    assert!(added.stderr.contains("warning: this target is on the same drive as"), "{added:?}");
    for (name, device, exit) in [("near", "/dev/sdc", Exit::Conflict), ("usb", "/dev/sda", Exit::Usage)] {
        assert_eq!(server.run(&["backup", "add", name, "--erase", device]).await.exit, exit, "{device}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn export_of_a_nas_becomes_a_disk() {
    let server = FullServer::start().await;
    assert!(server.run(&["disk", "find"]).await.stdout.contains("attic.local"));
    assert!(
        server.run(&["disk", "find", "attic.local"]).await.stderr.contains("does not allow guest access")
    );
    for _ in 0..2 {
        let added = server.run(&["disk", "add", "music", "nfs://attic.local/volume1/music"]).await;
        assert_eq!(added.exit, Exit::Done, "{added:?}");
    }
    assert!(server.run(&["disk", "list"]).await.stdout.contains("attic.local:/volume1/music"));
    let exported = server.run(&["export"]).await.stdout;
    assert!(exported.contains("kind: Disk") && exported.contains("/volume1/music"), "{exported}");
    assert_eq!(server.apply(&exported, &[]).await.exit, Exit::Done);
    let refused = server.run(&["disk", "add", "films", "smb://anna:tulip7@attic.local/Films"]).await;
    assert!(refused.exit == Exit::Usage && !refused.stderr.contains("tulip7"), "{refused:?}");
}
