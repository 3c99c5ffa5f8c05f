//! Updates and rollbacks of an app with data, on real Docker with a real registry.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use hearth_cli::exit::Exit;
use serde_json::json;
use tempfile::TempDir;
use tokio::net::{TcpListener, TcpStream};

use super::notebook::{Notebook, manifest};
use crate::test_server::{free_port, on_real, on_real_in};

const UPGRADE: &[&str] = &["upgrade", "notebook", "--yes"];
const ROLLBACK: &[&str] = &["rollback", "notebook", "--yes"];

#[test]
#[ignore = "needs the real machine"]
fn real_moved_tag_is_updated_and_undone_without_registry() {
    on_real(async |server| {
        let (image, is_reachable) = behind_switch(&server.machine.image("web:1").await).await;
        let notebook = Notebook::install(server, &image).await;
        let (old, container) = (notebook.state(), server.container("notebook-web").await.unwrap());
        assert!(server.cli(UPGRADE).await.contains("up to date"));
        server.machine.move_tag(&image, "web:2").await;

        is_reachable.store(false, Ordering::SeqCst);
        let output = server.try_cli(UPGRADE).await;
        assert_ne!(output.exit, Exit::Done, "{output:?}");
        assert_eq!(
            server.container("notebook-web").await.unwrap().state.started_at,
            container.state.started_at
        );
        notebook.expect(server, 1, &old).await;

        is_reachable.store(true, Ordering::SeqCst);
        server.cli(UPGRADE).await;
        notebook.expect(server, 2, &notebook.migrated(&old)).await;
        notebook.write("notes/pages/later", "written after the update");
        notebook.write("photos/later", "taken after the update");
        let new = notebook.state();

        is_reachable.store(false, Ordering::SeqCst);
        server.cli(ROLLBACK).await;
        notebook.expect(server, 1, &old).await;
        assert_eq!(server.container("notebook-web").await.unwrap().image_id, container.image_id);
        assert!(notebook.path("photos/later").exists());

        // Undoing the rollback returns the data that it replaced.
        server.cli(ROLLBACK).await;
        notebook.expect(server, 2, &new).await;
    });
}

/// The same image in a registry that can be switched off.
async fn behind_switch(image: &str) -> (String, Arc<AtomicBool>) {
    let (registry, name) = image.split_once('/').unwrap();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let reference = format!("{}/{name}", listener.local_addr().unwrap());
    let switch = Arc::new(AtomicBool::new(true));
    let (registry, is_reachable) = (registry.to_owned(), switch.clone());
    tokio::spawn(async move {
        while let Ok((mut client, _)) = listener.accept().await {
            if is_reachable.load(Ordering::SeqCst) {
                let mut upstream = TcpStream::connect(&registry).await.unwrap();
                tokio::spawn(async move { tokio::io::copy_bidirectional(&mut client, &mut upstream).await });
            }
        }
    });
    (reference, switch)
}

#[test]
#[ignore = "needs the real machine"]
fn real_unhealthy_version_is_rolled_back_with_its_data() {
    on_real(async |server| {
        let notebook = Notebook::install(server, &server.machine.image("web:1").await).await;
        let (old, update) = (notebook.state(), manifest("notebook", &server.machine.image("web:2").await));
        notebook.write("photos/hang", "");
        let began = Instant::now();
        server.apply(&update).await;
        let is_waiting = async || {
            let status = server.get("Container", "notebook-web")["status"].take();
            // With the port open, no probe is under way when the clock jumps.
            let has_deadline = status["waitingSince"].is_string() && status["port"]["state"] == "Open";
            (has_deadline && notebook.path("photos/destroyed").exists()).then_some(())
        };
        server.wait_for("the new version has destroyed the data", is_waiting).await;
        assert!(!notebook.path("notes/pages").exists());
        server.wait_until_idle().await;
        let route = server.get("Route", "notebook");
        assert!(route["spec"]["mode"] == "Hold" && route["status"]["applied"] == true, "{route}");

        let deadline = server.get("App", "notebook")["spec"]["healthDeadlineSeconds"].as_u64().unwrap();
        // An observation that is under way would time out in one long jump, and the deadline would begin again.
        for _ in 0..deadline.div_ceil(20) {
            server.advance_clock(Duration::from_secs(20));
            server.wait_until_idle().await;
        }
        notebook.expect(server, 1, &old).await;
        println!("the page was away for the health deadline and at most {:.1?}", began.elapsed());
        assert_eq!(notebook.wait_for_phase(server, "RolledBack").await["held"], true);
        server.wait_until_idle().await;
        assert!(server.get_page("notebook").await.body.starts_with("Hello from my notes"));
    });
}

#[test]
#[ignore = "needs the real machine"]
fn real_granted_port_opens_only_for_a_healthy_version() {
    on_real(async |server| {
        let port = free_port();
        let with_port = async |tag| {
            let mut app = manifest("notebook", &server.machine.image(tag).await);
            app["spec"]["permissions"] =
                json!({ "ports": [{ "name": "sync", "hostPort": port, "containerPort": 8080 }] });
            app
        };
        let client = hearth_http::plain_client().timeout(Duration::from_secs(5)).build().unwrap();
        let visit = async || client.get(format!("http://127.0.0.1:{port}/")).send().await?.text().await;
        let serves = async |version: &str| visit().await.ok().filter(|page| page.contains(version));
        server.apply(&with_port("web:1").await).await;
        let notebook = Notebook::fill(server, "notebook").await;
        server.wait_for("the old version has the port", async || serves("SAMPLE_VERSION=1").await).await;

        notebook.write("photos/hang", "");
        server.apply(&with_port("web:2").await).await;
        let has_started = async || notebook.path("photos/destroyed").exists().then_some(());
        server.wait_for("the new version runs", has_started).await;
        assert!(TcpStream::connect(("127.0.0.1", port)).await.is_err());

        std::fs::remove_file(notebook.path("photos/hang")).unwrap();
        let real = server.machine.real().unwrap();
        real.exec(&server.docker_name("notebook-web"), &["rm", "/tmp/sick"]).await;
        notebook.wait_for_phase(server, "Succeeded").await;
        server.wait_for("the new version has the port", async || serves("SAMPLE_VERSION=2").await).await;
    });
}

#[test]
#[ignore = "needs the real machine"]
fn real_update_is_refused_until_disk_has_space() {
    let disk = Disk(tempfile::tempdir().unwrap());
    disk.run("mount", &["-t", "tmpfs", "-o", "size=100m", "tmpfs"]);
    on_real_in(disk.0.path(), async |server| {
        let notebook = Notebook::install(server, &server.machine.image("web:1").await).await;
        notebook.write("notes/large", vec![1; 55 << 20]);
        let (old, container) = (notebook.state(), server.container("notebook-web").await.unwrap());
        server.apply(&manifest("notebook", &server.machine.image("web:2").await)).await;
        let update = notebook.wait_for_phase(server, "Aborted").await;
        assert!(update["message"].as_str().unwrap().contains("disk space"), "{update}");
        notebook.expect(server, 1, &old).await;
        assert_eq!(
            server.container("notebook-web").await.unwrap().state.started_at,
            container.state.started_at
        );

        disk.run("mount", &["-o", "remount,size=4g"]);
        server.cli(UPGRADE).await;
        notebook.expect(server, 2, &notebook.migrated(&old)).await;
    });
}

/// A mount point.
struct Disk(TempDir);

impl Disk {
    #[expect(clippy::disallowed_methods, reason = "mounts a disk as a user would")]
    fn run(&self, program: &str, options: &[&str]) {
        assert!(
            std::process::Command::new(program).args(options).arg(self.0.path()).status().unwrap().success()
        );
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        self.run("umount", &["--lazy"]);
    }
}
