//! `hearth share`, and uploads to a share.

use hearth_backends::BackendError;
use hearth_cli::exit::Exit;
use hearth_fake::Op;
use serde_json::Value;

use super::full_server::FullServer;

#[tokio::test(flavor = "multi_thread")]
async fn share_changes_rights_of_named_users_only() {
    let server = FullServer::start().await;
    let users = ["anna", "ben", "carl"].map(|name| ("User", name));
    for (kind, name) in users.into_iter().chain([("Folder", "media"), ("Folder", "photos")]) {
        let manifest =
            format!("apiVersion: hearth.dev/v1\nkind: {kind}\nmetadata: {{ name: {name} }}\nspec: {{}}\n");
        assert_eq!(server.apply(&manifest, &[]).await.exit, Exit::Done);
    }
    for (line, exit) in [
        ("share media/movies --write anna,ben,carl", Exit::Done),
        ("share media/movies --recycle-bin=false", Exit::Done),
        ("share media/movies --read ben --remove carl", Exit::Done),
        ("share media/movies --read ben --write ben", Exit::Usage),
        ("share media/movies --read bem", Exit::NotFound),
        ("share films --read ben", Exit::NotFound),
        ("share photos --name movies --read ben", Exit::Usage),
        ("share photos --remove ben", Exit::Usage),
    ] {
        let output = server.run(&line.split(' ').collect::<Vec<_>>()).await;
        assert_eq!(output.exit, exit, "{line}: {output:?}");
    }
    server.until(&["events", "share/movies"], "write: anna; read: ben").await;
    server.until(&["get", "share/movies", "-o", "yaml"], "recycleBin: false").await;
    server.until(&["get", "share/movies"], "smb://hearth.local/movies").await;

    server.until(&["get", "folder/media"], "Ready").await;
    for (flags, exit, size) in [
        ("--time-machine-size 5G", Exit::Usage, ""),
        ("--time-machine --time-machine-size 500", Exit::Usage, ""),
        ("--time-machine", Exit::Done, "274G"),
        ("--time-machine-size 2T", Exit::Done, "2T"),
        ("--read carl", Exit::Done, "2T"),
        ("--time-machine-size none", Exit::Done, ""),
        ("--time-machine", Exit::Done, ""),
    ] {
        let output =
            server.run(&Vec::from_iter(["share", "media/movies"].into_iter().chain(flags.split(' ')))).await;
        assert_eq!(output.exit, exit, "{flags}: {output:?}");
        let saved = server.run(&["get", "share/movies", "-o", "yaml"]).await.stdout;
        let saved = saved.lines().find_map(|line| line.strip_prefix("  timeMachineSize: "));
        assert_eq!(saved.unwrap_or_default().trim_matches(['"', '\'']), size, "{flags}");
    }

    server.until(&["get", "shares", "-n", "ben"], "smb://hearth.local/ben").await;
    let squatted = server.run(&["share", "files", "-n", "ben", "--name", "photos", "--read", "anna"]).await;
    assert!(squatted.stderr.contains("such as ben-photos"), "{squatted:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn folder_upload_reports_exactly_which_files_arrived() {
    let server = FullServer::start().await;
    for (kind, name) in [("User", "anna"), ("Folder", "media")] {
        let manifest = format!(
            "{{ apiVersion: hearth.dev/v1, kind: {kind}, metadata: {{ name: {name} }}, spec: {{}} }}"
        );
        assert_eq!(server.apply(&manifest, &[]).await.exit, Exit::Done);
    }
    assert_eq!(server.run(&["share", "media", "--write", "anna"]).await.exit, Exit::Done);
    server.until(&["get", "share/media"], "Ready").await;
    let local = server.folder.path().join("trip");
    std::fs::create_dir(&local).unwrap();
    (100..250).for_each(|number| std::fs::write(local.join(number.to_string()), number.to_string()).unwrap());
    let upload = async || {
        let output = server.run(&["files", "upload", local.to_str().unwrap(), "media", "-o", "json"]).await;
        let report: Value = serde_json::from_str(&output.stdout).unwrap();
        let count = |list: &str| report[list].as_array().unwrap().len();
        (output.exit, ["uploaded", "failed", "unconfirmed"].map(count))
    };

    server.machine.fail_next(Op::FinishUpload, BackendError::Unavailable("the disk hangs".into()));
    let (exit, [uploaded, failed, unconfirmed]) = upload().await;
    assert_eq!((exit, failed, unconfirmed), (Exit::Unreachable, 0, 1));
    let listing = server.run(&["files", "list", "media/trip", "-o", "json"]).await;
    let listing: Value = serde_json::from_str(&listing.stdout).unwrap();
    assert!(
        listing["items"].as_array().unwrap().len() == uploaded && uploaded < 149,
        "{uploaded}: {listing}"
    );

    assert_eq!(upload().await, (Exit::Done, [150, 0, 0]));
    std::fs::write(local.join("170"), "changed").unwrap();
    assert_eq!(upload().await, (Exit::Conflict, [149, 1, 0]));

    // The conflict comes later in the same batch, and doesn't hide that the result of the new file is unknown.
    std::fs::write(local.join("100a"), "new").unwrap();
    std::fs::write(local.join("101"), "changed").unwrap();
    server.machine.fail_next(Op::FinishUpload, BackendError::Unavailable("the disk hangs".into()));
    let (exit, [_, failed, unconfirmed]) = upload().await;
    assert_eq!((exit, failed > 0, unconfirmed), (Exit::Unreachable, true, 1));
}
