//! `hearth backup show` and `restore` name the same backup and its machine.

use hearth_cli::exit::Exit;

use super::full_server::{FullServer, PHOTOS};

#[tokio::test(flavor = "multi_thread")]
async fn every_answer_names_backup_and_machine() {
    let server = FullServer::start().await;
    server.apply(PHOTOS, &["--wait", "--timeout", "60s"]).await;
    let target = "apiVersion: hearth.dev/v1\nkind: BackupTarget\nmetadata: { name: nas }\nspec: { folder: /mnt/nas, suspend: true }\n";
    server.apply(target, &[]).await;
    let output = server.run(&["backup", "now", "photos", "-o", "json"]).await;
    let name = serde_json::from_str::<serde_json::Value>(&output.stdout).unwrap()["name"].clone();
    for (words, exit) in [
        ("show", Exit::Done),
        ("show latest", Exit::Done),
        ("show latest photos", Exit::Done),
        ("restore photos --dry-run", Exit::Done),
        ("restore photos", Exit::Usage),
        ("restore photos --yes", Exit::Done),
        ("restore photos mistyped\nname", Exit::Unhealthy),
    ] {
        let output = server.run(&Vec::from_iter(["backup"].into_iter().chain(words.split(' ')))).await;
        let text = format!("{}{}", output.stdout, output.stderr);
        assert_eq!(output.exit, exit, "{words}: {text}");
        assert!(text.contains(name.as_str().unwrap()) && text.contains("this machine ("), "{words}: {text}");
    }
    server.until(&["get", "restores"], "not in this backup").await;
    let status = server.run(&["status"]).await;
    assert!(
        status.stdout.contains("1 issue needs") && !status.stdout.contains("A restore failed"),
        "{status:?}"
    );
    let output = server.run(&["backup", "restore", "photos", "--installation", "other", "--dry-run"]).await;
    assert!(output.exit == Exit::NotFound && output.stderr.contains("installation other"), "{output:?}");
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn restore_of_whole_server_ends_with_checklist() {
    let server = FullServer::start().await;
    let target = "apiVersion: hearth.dev/v1\nkind: BackupTarget\nmetadata: { name: nas }\nspec: { folder: /mnt/nas, suspend: true }\n";
    server.apply(target, &[]).await;
    for (line, exit, expected) in [
        ("backup checklist", Exit::Done, "No restore tasks remaining"),
        ("backup now", Exit::Done, "home: done"),
        ("backup restore home", Exit::Done, "now exist twice"),
        ("backup checklist", Exit::Done, "now exist twice"),
        ("backup checklist --dismiss", Exit::Done, "No restore tasks remaining"),
        ("remote enable anna/phone", Exit::NotFound, "anna has no VPN device phone"),
        ("remote enable anna/", Exit::Usage, "USER/NAME"),
        ("link enable link-1", Exit::NotFound, "link-1 not found"),
    ] {
        let output = server.run(&Vec::from_iter(line.split(' '))).await;
        let text = format!("{}{}", output.stdout, output.stderr);
        assert!(output.exit == exit && text.contains(expected), "{line}: {output:?}");
    }
    server.running.stop().await;
}
