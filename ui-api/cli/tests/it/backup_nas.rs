//! A NAS folder that something writes to needs an admin's decision about backups.

use hearth_cli::exit::Exit;
use serde_json::Value;

use super::full_server::FullServer;

const FOLDER: &str = "apiVersion: hearth.dev/v1
kind: Folder
metadata: { name: films }
spec: { path: /mnt/hearth-disks/attic/Films }
";
const PLAYER: &str = "apiVersion: hearth.dev/v1
kind: App
metadata: { name: player }
spec:
  compose: 'services: { web: { image: registry.home/web:1 } }'
  permissions: { folders: [{ folder: films/new, path: /films, access: Read }] }
";
const ADVICE: &str = "hearth backup include folder/films";

/// Runs a command that must succeed, and returns its messages.
async fn succeed(server: &FullServer, command: &str) -> String {
    let output = server.run(&Vec::from_iter(command.split(' '))).await;
    assert_eq!(output.exit, Exit::Done, "{command}: {output:?}");
    output.stderr
}

async fn apply(server: &FullServer, manifest: &str) -> String {
    let output = server.apply(manifest, &[]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    output.stderr
}

async fn rate_films(server: &FullServer) -> Value {
    let safety: Value =
        serde_json::from_str(&server.run(&["backup", "status", "-o", "json"]).await.stdout).unwrap();
    safety["items"].as_array().unwrap().iter().find(|it| it["item"] == "folder/films").unwrap()["rating"]
        .clone()
}

#[tokio::test(flavor = "multi_thread")]
async fn write_access_to_a_nas_folder_needs_a_decision() {
    let server = FullServer::start().await;
    succeed(&server, "disk add attic nfs://attic.local/volume1/video").await;
    assert!(!apply(&server, &format!("{FOLDER}---\n{PLAYER}")).await.contains(ADVICE));
    assert_eq!(rate_films(&server).await, "Excluded");

    assert!(apply(&server, &PLAYER.replace("Read", "Write")).await.contains(ADVICE));
    assert_eq!(rate_films(&server).await, "Undecided");
    assert!(!succeed(&server, "set app/player state=Stopped").await.contains(ADVICE));
    apply(&server, PLAYER).await;
    assert_eq!(rate_films(&server).await, "Excluded");

    apply(&server, "apiVersion: hearth.dev/v1\nkind: User\nmetadata: { name: anna }\nspec: {}\n").await;
    assert!(succeed(&server, "share films --write anna").await.contains(ADVICE));
    assert_eq!(rate_films(&server).await, "Undecided");

    for (command, rating) in
        [("backup include folder/films --undo", "Excluded"), ("backup include folder/films", "NoBackup")]
    {
        succeed(&server, command).await;
        // The manifest doesn't mention backups, so the decision stays.
        apply(&server, FOLDER).await;
        assert_eq!(rate_films(&server).await, rating);
    }
}
