//! `hearth status`, `top`, `version`, `api-resources`, and the help texts.

use hearth_cli::exit::Exit;
use hearth_fake::{Backend, Op};
use serde_json::{Value, json};

use super::full_server::{FullServer, PHOTOS};
use super::test_server::TestServer;

#[tokio::test(flavor = "multi_thread")]
async fn status_fits_one_screen_with_problems_first() {
    let server = FullServer::start().await;
    assert_eq!(server.apply(PHOTOS, &["--wait", "--timeout", "60s"]).await.exit, Exit::Done);
    server.until(&["status"], "! No issues, but ").await;
    let output = server.run_wide(Some(80), &["status"]).await;
    assert!(output.stdout.contains("Apps available: 1 of 1"), "{output:?}");
    assert!(!output.stdout.contains("rejected") && !output.stdout.contains("Objects"), "{output:?}");
    server.machine.set_image_unknown("ghcr.io/example/photos:3", true);
    server.apply(&PHOTOS.replace("photos:2.1", "photos:3"), &[]).await;
    server.until(&["status"], "Affects: app/photos").await;
    server.run(&["pause", "namespace/household", "--for", "1h"]).await;
    for width in [80, 200] {
        let output = server.run_wide(Some(width), &["status"]).await;
        let lines: Vec<&str> = output.stdout.lines().collect();
        assert!(lines[0].contains("issues need attention"), "{output:?}");
        assert!(lines.contains(&"! Auto-repair is paused"), "{output:?}");
        assert!(lines.len() <= 24, "one screen: {}", output.stdout);
        assert!(lines.iter().all(|line| line.chars().count() <= width), "{width}: {}", output.stdout);
        assert!(output.stderr.contains("find out why with `hearth why "), "{output:?}");
    }
    server.running.stop().await;
}

/// Waits until `status`, `health` and `doctor` all print this verdict.
async fn expect_verdict(server: &FullServer, verdict: &str) {
    for command in ["status", "health", "doctor"] {
        server.until(&[command, "-o", "json"], verdict).await;
        let output = server.run(&[command]).await;
        assert!(format!("{}{}", output.stdout, output.stderr).contains(verdict), "{command}: {output:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn missing_backups_and_pauses_are_warnings_everywhere() {
    let server = FullServer::start().await;
    assert_eq!(server.apply(PHOTOS, &["--wait", "--timeout", "60s"]).await.exit, Exit::Done);
    expect_verdict(&server, "No issues, but 1 warning.").await;
    let health = server.run(&["health"]).await;
    assert!(health.exit == Exit::Done && health.stdout.contains("nothing is backed up"), "{health:?}");

    server.run(&["pause", "app/photos", "--for", "1h"]).await;
    server.until(&["get", "app/photos"], "Paused").await;
    expect_verdict(&server, "No issues, but 2 warnings.").await;
    let status = server.run(&["status"]).await.stdout;
    assert!(status.contains("app/photos is paused until") && !status.contains('✗'), "{status}");
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn why_blames_nothing_during_a_stop() {
    let server = FullServer::start().await;
    assert_eq!(server.apply(PHOTOS, &["--wait", "--timeout", "60s"]).await.exit, Exit::Done);
    server.machine.hang(Op::StopContainer);
    server.run(&["set", "app/photos", "state=Stopped"]).await;
    server.until(&["why", "photos"], "app/photos is stopping").await;
    let why = server.run(&["why", "photos"]).await.stdout;
    assert!(!why.contains("root cause") && !why.contains("route/"), "{why}");
    server.machine.release(Op::StopContainer);
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "long"]
async fn long_status_names_unavailable_docker_once() {
    let server = FullServer::start().await;
    for name in ["album", "photos"] {
        let app = PHOTOS.replace("photos", name);
        assert_eq!(server.apply(&app, &["--wait", "--timeout", "60s"]).await.exit, Exit::Done);
    }
    server.machine.set_backend_unreachable(Backend::Engine, true);
    server.until(&["status"], "Affects: app/album, app/photos").await;
    server.until(&["status"], "✗ 1 issue needs attention").await;
    server.machine.set_backend_unreachable(Backend::Engine, false);
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn status_shows_unreconciled_app_as_in_progress() {
    const APP: &str = "apiVersion: hearth.dev/v1\nkind: App\nmetadata: { name: photos }\nspec: { slug: photos, compose: 'services: { web: { image: x } }' }\n";
    let server = TestServer::start().await;
    let file = server.file("photos.yaml", APP);
    assert_eq!(server.run(&["apply", "-f", &file]).await.exit, Exit::Done);
    let output = server.run(&["status"]).await;
    assert!(output.stdout.contains("In progress: app/photos"), "{output:?}");
    let json: Value = serde_json::from_str(&server.run(&["status", "-o", "json"]).await.stdout).unwrap();
    assert_eq!((&json["isHealthy"], &json["notReady"][0]["name"]), (&json!(false), &json!("photos")));
    server.set_status("App", "photos", json!({ "summary": "Ready", "reason": "Running" })).await;
    let output = server.run(&["status"]).await;
    assert!(!output.stdout.contains("app/photos"), "{output:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn top_shows_usage_and_unavailable_docker() {
    let server = FullServer::start().await;
    assert_eq!(server.apply(PHOTOS, &["--wait", "--timeout", "60s"]).await.exit, Exit::Done);
    for width in [80, 200] {
        let output = server.run_wide(Some(width), &["top"]).await;
        assert_eq!(output.exit, Exit::Done, "{output:?}");
        let lines: Vec<&str> = output.stdout.lines().collect();
        assert!(
            lines[0].starts_with("NAME") && lines[0].contains("CPU") && lines[0].contains("MEMORY"),
            "{output:?}"
        );
        let web = lines.iter().find(|line| line.starts_with("photos-web")).unwrap();
        assert!(web.contains('%') && web.ends_with("24 MiB"), "{web}");
        assert!(!output.stdout.contains("photos-migrate"), "a finished job has no usage: {output:?}");
    }
    let output = server.run(&["top", "app/photos", "-o", "json"]).await;
    let usage: Value = serde_json::from_str(&output.stdout).unwrap();
    assert_eq!(usage["items"].as_array().unwrap().len(), 2, "{usage:#}");
    assert!(server.run(&["top", "-A"]).await.stdout.contains("system     caddy"));
    assert_eq!(server.run(&["top", "app/nothing"]).await.exit, Exit::NotFound);
    assert_eq!(server.run(&["top", "volume/x"]).await.exit, Exit::Usage);
    server.machine.set_backend_unreachable(Backend::Engine, true);
    let output = server.run(&["top"]).await;
    assert!(
        output.exit == Exit::Unreachable && output.stderr.contains("Docker is not responding"),
        "{output:?}"
    );
    server.machine.set_backend_unreachable(Backend::Engine, false);
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn lists_versions_and_kinds() {
    let server = TestServer::start().await;
    let output = server.run(&["version"]).await;
    let version = env!("CARGO_PKG_VERSION");
    assert!(
        output.stdout.starts_with(&format!("client  {version}\nserver  {version}  at https://")),
        "{output:?}"
    );
    let output = server.run_with("/nowhere", &["version"]).await;
    assert!(
        output.exit == Exit::Unreachable && output.stdout == format!("client  {version}\n"),
        "{output:?}"
    );
    assert_eq!(server.run_with("/nowhere", &["version", "--client"]).await.exit, Exit::Done);
    let output = server.run_with("/nowhere", &["api-resources"]).await;
    for part in ["NAME", "apps", "ap", "App", "hearth.dev/v1", "events", "yes", "no"] {
        assert!(output.stdout.contains(part), "{part} in {output:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn help_fits_one_screen_and_starts_with_examples() {
    let server = TestServer::start().await;
    for verb in [
        "doctor",
        "support",
        "rollback",
        "history",
        "edit",
        "status",
        "top",
        "disk",
        "version",
        "api-resources",
        "diff",
        "apply",
        "why",
        "set",
        "install",
        "upgrade",
        "uninstall",
        "export",
        "login",
        "context",
        "schema",
        "explain",
        "get",
        "delete",
    ] {
        let output = server.run(&[verb, "-h"]).await;
        let lines = output.stdout.lines().count();
        assert!((5..=40).contains(&lines), "{verb}: {lines} lines\n{}", output.stdout);
        assert!(output.stdout.contains("Examples:\n  hearth "), "{verb}: {}", output.stdout);
        assert!(output.stdout.find("Examples:") < output.stdout.find("Usage:"), "{verb}: {}", output.stdout);
    }
}
