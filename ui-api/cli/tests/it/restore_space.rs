//! `hearth backup restore --dry-run` checks the free space.

use hearth_backends::Volumes as _;
use hearth_cli::exit::Exit;

use super::full_server::{FullServer, PHOTOS};

#[tokio::test(flavor = "multi_thread")]
async fn dry_run_fails_if_the_restore_does_not_fit() {
    let server = FullServer::start().await;
    server.apply(PHOTOS, &["--wait", "--timeout", "60s"]).await;
    let target = "apiVersion: hearth.dev/v1\nkind: BackupTarget\nmetadata: { name: nas }\nspec: { folder: /mnt/nas, suspend: true }\n";
    server.apply(target, &[]).await;
    let data_dir = server.machine.list().await.unwrap().into_iter().find(|it| it.data_dir.path == "pgdata");
    let data_dir = data_dir.unwrap().data_dir;
    server.machine.write_data(&data_dir, "rows", "saved");
    assert_eq!(server.run(&["backup", "now", "photos"]).await.exit, Exit::Done);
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
