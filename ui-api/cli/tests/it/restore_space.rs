//! `hearth backup restore --dry-run` checks the free space, and `hearth backup discard` frees that of replaced files.

use hearth_backends::Volumes as _;
use hearth_backends::volumes::DataDir;
use hearth_cli::exit::Exit;

use super::full_server::{FullServer, PHOTOS};

async fn start_with_backup(command: &[&str]) -> (FullServer, DataDir) {
    let server = FullServer::start().await;
    server.apply(PHOTOS, &["--wait", "--timeout", "60s"]).await;
    let target = "apiVersion: hearth.dev/v1\nkind: BackupTarget\nmetadata: { name: nas }\nspec: { folder: /mnt/nas, suspend: true }\n";
    server.apply(target, &[]).await;
    let data_dir = server.machine.list().await.unwrap().into_iter().find(|it| it.data_dir.path == "pgdata");
    let data_dir = data_dir.unwrap().data_dir;
    server.machine.write_data(&data_dir, "rows", "saved");
    assert_eq!(server.run(command).await.exit, Exit::Done);
    (server, data_dir)
}

#[tokio::test(flavor = "multi_thread")]
async fn dry_run_fails_if_the_restore_does_not_fit() {
    let (server, data_dir) = start_with_backup(&["backup", "now", "photos"]).await;
    for (is_full, words, exit, expected) in [
        (false, "photos", Exit::Done, "on the system disk"),
        (false, "photos --as old", Exit::Done, "on the system disk"),
        (true, "photos", Exit::Rejected, "not enough free space"),
        // The file is unchanged, so restoring only that needs no space.
        (true, "photos pgdata/rows", Exit::Done, "would be restored"),
    ] {
        server.machine.set_disk_full(&data_dir, is_full);
        let arguments = ["backup", "restore", "--dry-run"].into_iter().chain(words.split(' '));
        let output = server.run(&Vec::from_iter(arguments)).await;
        let text = format!("{}{}", output.stdout, output.stderr);
        assert!(output.exit == exit && text.contains(expected), "{words}: {output:?}");
        assert!(!text.contains("could not check"), "{words}: {output:?}");
    }
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn dry_run_of_the_server_counts_only_what_it_lacks() {
    let (server, _) = start_with_backup(&["backup", "now"]).await;
    let measure = async || {
        let output = server.run(&["backup", "restore", "home", "--dry-run", "-o", "json"]).await;
        let answer: serde_json::Value = serde_json::from_str(&output.stdout).unwrap();
        let disks = answer["space"].as_array().unwrap_or_else(|| panic!("{output:?}"));
        disks.iter().map(|disk| disk["minBytes"].as_u64().unwrap()).sum::<u64>()
    };
    assert_eq!(measure().await, 0);
    assert_eq!(server.run(&["uninstall", "photos", "--data", "--yes"]).await.exit, Exit::Done);
    assert!(measure().await > 0);
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn replaced_files_are_discarded_after_confirmation() {
    let (server, data_dir) = start_with_backup(&["backup", "now", "photos"]).await;
    server.machine.write_data(&data_dir, "rows", "newer");
    let restored = server.run(&["backup", "restore", "photos", "pgdata/rows"]).await;
    assert!(restored.stderr.contains("kept 1 replaced file (5 B)"), "{restored:?}");
    assert_eq!(server.run(&["backup", "discard"]).await.exit, Exit::Usage);
    assert_eq!(server.machine.read_data(&data_dir).len(), 2);
    assert_eq!(server.run(&["backup", "discard", "--yes"]).await.exit, Exit::Done);
    assert_eq!(Vec::from_iter(server.machine.read_data(&data_dir).into_values()), ["saved"]);
    server.running.stop().await;
}
