//! What the commands say about whether data would come back, and `hearth backup accept`.

use hearth_backends::folders::FolderRef;
use hearth_cli::exit::Exit;
use serde_json::Value;

use super::full_server::FullServer;

/// The file system on `/dev/sdb`, and the disk that only ever holds backups.
const FILMS: &str = "9b2e61d4-30c7-4f58-a1e9-6d04c8b7f253";
const PORTABLE: &str = "3f1c9a52-7b0e-4d6a-9c41-58e2d07a6b13";

async fn start_with_photos() -> FullServer {
    let server = FullServer::start().await;
    let folder = "apiVersion: hearth.dev/v1\nkind: Folder\nmetadata: { name: photos }\nspec: {}\n";
    server.apply(folder, &["--wait", "--timeout", "60s"]).await;
    server
}

/// Runs a command that must succeed, and returns all that it has printed.
async fn succeed(server: &FullServer, command: &str) -> String {
    let output = server.run(&Vec::from_iter(command.split(' '))).await;
    assert_eq!(output.exit, Exit::Done, "{command}: {output:?}");
    output.stdout + &output.stderr
}

async fn read_json(server: &FullServer, command: &str) -> Value {
    let output = server.run(&Vec::from_iter(command.split(' ').chain(["-o", "json"]))).await;
    serde_json::from_str(&output.stdout).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn data_beside_its_only_backup_gets_no_tick() {
    let server = start_with_photos().await;
    succeed(&server, "disk add safe /dev/sdb").await;
    succeed(&server, &format!("backup add usb --disk {FILMS}")).await;
    server.until(&["status"], "✓ Last complete backup").await;
    assert!(read_json(&server, "status").await["lastBackup"].is_string());
    let disks = succeed(&server, "disk list").await;
    assert!(disks.lines().any(|line| line.starts_with("safe") && line.contains("usb")), "{disks}");

    // Without a terminal they warn and continue.
    for command in
        ["install jellyfin --disk safe --dry-run", "disk move folder/photos safe", "disk folder clips safe"]
    {
        let text = succeed(&server, command).await;
        assert!(text.contains("warning: the only backup of"), "{command}: {text}");
    }
    succeed(&server, "backup now").await;
    for command in ["status", "backup status", "disk list"] {
        let text = succeed(&server, command).await;
        assert!(text.contains("is on the same disk") && !text.contains("Last complete"), "{command}: {text}");
    }
    let text = succeed(&server, "disk move folder/photos --back").await;
    assert!(!text.contains("warning"), "{text}");

    server.machine.plug_drive("FAKE-7F2K", None);
    // By itself, Hearth looks only once a minute.
    server.run(&["reconcile", "disk/safe"]).await;
    server.until(&["backup", "status"], "the backup disk for").await;
    assert!(read_json(&server, "status").await["lastBackup"].is_null());
}

#[tokio::test(flavor = "multi_thread")]
async fn damage_in_the_newest_backup_removes_the_tick() {
    let server = start_with_photos().await;
    succeed(&server, &format!("backup add usb --disk {PORTABLE}")).await;
    server.until(&["status"], "✓ Last complete backup").await;
    let newest = read_json(&server, "backup now").await["name"].take();
    server.machine.damage_backups_where(|saved| newest == saved.label.backup && saved.label.item != "home");
    server.run(&["backup", "restore", "home", "--test"]).await;
    server.until(&["status"], "are damaged (see `hearth backup status`)").await;
    assert_eq!(read_json(&server, "backup status").await["rating"], "Damaged");
}

#[tokio::test(flavor = "multi_thread")]
async fn new_path_removes_the_tick_and_warns_of_old_files() {
    let server = start_with_photos().await;
    let photos = FolderRef { namespace: "household".into(), name: "photos".into(), path: None };
    server.machine.write_to_folder(&photos, "beach", "sand");
    server.machine.mount_disk("/mnt/other");
    succeed(&server, &format!("backup add usb --disk {PORTABLE}")).await;
    server.until(&["status"], "✓ Last complete backup").await;

    let text = succeed(&server, "set folder/photos path=/mnt/other").await;
    assert!(text.contains("household/photos stay there"), "{text}");
    assert_eq!(read_json(&server, "backup status").await["rating"], "Pending");
    server.until(&["get", "folder/photos", "-o", "json"], "formerPaths").await;
    succeed(&server, "backup now").await;
    server.until(&["backup", "status"], "✓ Last complete backup").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn accept_ends_only_the_named_findings() {
    let server = start_with_photos().await;
    assert_eq!(
        server.run(&["backup", "add", "usb", "--disk", PORTABLE, "--upload-limit", "5M"]).await.exit,
        Exit::Usage
    );
    succeed(&server, &format!("backup add usb --disk {PORTABLE} --upload-limit 2.5")).await;
    assert_eq!(
        read_json(&server, "get backuptarget/usb").await["spec"]["uploadLimitKilobitsPerSecond"],
        2500
    );
    server.until(&["status"], "✓ Last complete backup").await;
    server.machine.scramble("folder/photos");
    server.machine.scramble("home");
    server.run(&["backup", "now"]).await;
    server.until(&["backup", "status"], "200 of 200 files in folder/photos").await;

    assert_eq!(server.run(&["backup", "accept", "folder/typo"]).await.exit, Exit::NotFound);
    assert_eq!(read_json(&server, "backup accept --dry-run").await["items"].as_array().unwrap().len(), 2);
    let text = succeed(&server, "backup accept folder/photos").await;
    assert!(text.contains("usb: 200 of 200 files in folder/photos") && !text.contains("in home"), "{text}");
    let open = read_json(&server, "get backuptarget/usb").await["status"]["massChanges"].take();
    assert!(open[0]["item"] == "home" && open[1].is_null(), "{open}");
    succeed(&server, "backup accept").await;
    assert_eq!(read_json(&server, "backup status").await["rating"], "Safe");
}
