//! A backup to a disk does not wait for a slow one that goes off site.
#![expect(clippy::disallowed_methods, reason = "the story starts a REST server")]

use std::process::{Command, Stdio};

use serde_json::json;

use super::object;
use crate::test_server::{free_port, on_real};

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_local_backup_interrupts_an_off_site_one() {
    on_real(async |server| {
        let (place, port) = (tempfile::tempdir().unwrap(), free_port());
        // It ends with its standard input, and so with the test.
        let script =
            format!("restic-rest-server --listen 127.0.0.1:{port} --no-auth --path . & read -r _; kill $!");
        let mut shell = Command::new("bash");
        let mut rest = shell
            .args(["-c", &script])
            .current_dir(&place)
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .spawn()
            .unwrap();
        server.wait_for("it listens", async || std::net::TcpStream::connect(("127.0.0.1", port)).ok()).await;
        let mut folder = object("Folder", "films", &json!({}));
        folder["metadata"]["namespace"] = "household".into();
        server.apply(&folder).await;
        server.wait_for_summary("Folder", "films", "Ready").await;
        let film = format!(
            "head -c 20000000 /dev/urandom > {}/film",
            server.get("Folder", "films")["status"]["path"]
        );
        assert!(Command::new("sh").args(["-c", &film]).status().unwrap().success());

        // At this limit the film takes 27 minutes.
        let mut far = json!({ "rest": { "url": format!("http://127.0.0.1:{port}/family") }, "suspend": true, "uploadLimitKilobitsPerSecond": 100 });
        server.apply(&object("BackupTarget", "far", &far)).await;
        server
            .apply(&object(
                "BackupTarget",
                "usb",
                &json!({ "folder": place.path().join("usb"), "suspend": true }),
            ))
            .await;
        server.apply(&object("Backup", "slow", &json!({ "target": "far", "items": ["folder/films"] }))).await;
        let slow = || server.get("Backup", "/slow")["status"].take();
        server
            .wait_for("it sends", async || slow()["progress"]["done"].as_u64().filter(|done| *done > 0))
            .await;
        assert!(server.cli(&["backup", "now", "--target", "usb"]).await.contains("folder/films: done"));
        assert_eq!(slow()["phase"], "Running");

        far.as_object_mut().unwrap().insert("uploadLimitKilobitsPerSecond".into(), 1_000_000.into());
        server.apply(&object("BackupTarget", "far", &far)).await;
        server.wait_for("it ends", async || slow()["finishedAt"].is_string().then_some(())).await;
        assert_eq!(slow()["phase"], "Succeeded", "{:#}", slow());
        drop(rest.stdin.take());
        rest.wait().unwrap();
    });
}
