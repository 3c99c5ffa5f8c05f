//! `hearth start`, `stop`, `pause`, `resume`, `reconcile`, `drift` and `history`.

use hearth_cli::exit::Exit;
use hearth_engine::Key;

use super::test_server::TestServer;

#[tokio::test(flavor = "multi_thread")]
async fn stop_and_start_set_spec_state() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let key = Key::new("App", "household", "photos");
    let output = server.run(&["stop", "app/photos", "--show"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert_eq!(
        output.stdout,
        "apiVersion: hearth.dev/v1\nkind: App\nmetadata:\n  name: photos\n  namespace: household\nspec:\n  state: Stopped\n"
    );
    assert_eq!(server.store.get(&key).unwrap().spec()["state"], "Stopped");
    let output = server.run(&["start", "app", "photos"]).await;
    assert_eq!((output.exit, output.stderr.as_str()), (Exit::Done, "app/photos is starting\n"));
    assert_eq!(server.store.get(&key).unwrap().spec()["state"], "Running");
    assert_eq!(server.run(&["stop", "volume/x"]).await.exit, Exit::Usage);
    assert_eq!(server.run(&["stop", "app/nothing"]).await.exit, Exit::NotFound);
}

#[tokio::test(flavor = "multi_thread")]
async fn restart_of_a_paused_app_says_that_it_waits() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    for scope in ["app/photos", "--all"] {
        server.run(&["pause", scope]).await;
        for verb in ["restart", "stop", "start"] {
            let printed = server.run(&[verb, "photos"]).await.stderr;
            assert!(printed.ends_with(&format!("app/photos will {verb} when the pause ends\n")), "{printed}");
            assert!(printed.contains(" is paused until 2"), "{printed}");
        }
        server.run(&["resume", scope]).await;
        assert_eq!(server.run(&["restart", "photos"]).await.stderr, "app/photos is restarting\n");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn power_commands_say_what_they_wait_for() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    for (state, reason, event, can_stop) in [
        ("Unavailable", "DiskMissing", "its disk or folder is back", true),
        ("Unknown", "MachineUnreachable", "its machine responds", false),
        ("Unknown", "BackendUnavailable", "Docker or the agent responds", false),
        ("Maintenance", "BackingUp", "the current operation ends", true),
    ] {
        let availability = serde_json::json!({ "state": state, "reason": reason });
        let status = serde_json::json!({ "summary": "Waiting", "availability": availability });
        server.set_status("App", "photos", status).await;
        for verb in ["restart", "stop", "start"] {
            let expected = match verb {
                "stop" if can_stop => "app/photos is stopping\n".to_owned(),
                _ => format!("app/photos will {verb} when {event}\n"),
            };
            assert_eq!(server.run(&[verb, "photos"]).await.stderr, expected, "{reason}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn list_shows_that_a_paused_app_is_unavailable() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let key = Key::new("App", "household", "photos");
    let app = server.store.get(&key).unwrap();
    let availability = serde_json::json!({ "state": "Unavailable", "reason": "ServiceDown" });
    let status =
        serde_json::json!({ "summary": "Paused", "observedGeneration": 1, "availability": availability });
    server.store.update_status(&key, app.uid(), status).await.unwrap();
    let list = server.run(&["get", "apps"]).await.stdout;
    assert!(list.contains("✗ Unavailable"), "{list}");
}

#[tokio::test(flavor = "multi_thread")]
async fn pause_and_resume_set_annotation() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let key = Key::new("App", "household", "photos");
    let output = server.run(&["pause", "app/photos", "--for", "30m"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert!(output.stderr.starts_with("app/photos is paused for 30m (until 2"), "{}", output.stderr);
    let until = server.store.get(&key).unwrap().annotation("hearth.dev/paused-until").unwrap().to_owned();
    assert!(until.ends_with('Z') && until.contains('T'), "{until}");
    assert_eq!(server.run(&["resume", "app/photos"]).await.stderr, "app/photos has been resumed\n");
    assert_eq!(server.store.get(&key).unwrap().annotation("hearth.dev/paused-until"), None);
    assert_eq!(server.run(&["resume", "app/photos"]).await.stderr, "app/photos is not paused\n");
}

#[tokio::test(flavor = "multi_thread")]
async fn reconcile_sets_annotation() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let key = Key::new("App", "household", "photos");
    let output = server.run(&["reconcile", "app/photos", "--show"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let requested_at =
        server.store.get(&key).unwrap().annotation("hearth.dev/reconcile-requested-at").unwrap().to_owned();
    assert!(
        output.stdout.contains(&format!("hearth.dev/reconcile-requested-at: \"{requested_at}\"")),
        "{}",
        output.stdout
    );
    assert_eq!(server.run(&["reconcile", "app/nothing"]).await.exit, Exit::NotFound);
    assert_eq!(server.run(&["reconcile"]).await.exit, Exit::Usage);
    assert_eq!(server.run(&["reconcile", "app/photos", "--all"]).await.exit, Exit::Usage);
}

#[tokio::test(flavor = "multi_thread")]
async fn pause_of_everything_is_shown_by_every_command() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let system = Key::new("Namespace", "", "system");
    let output = server.run(&["pause", "--all", "--for", "2h"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert!(output.stderr.contains("everything is paused for 120m (until 2"), "{}", output.stderr);
    assert!(output.stderr.contains("resume with `hearth resume --all`"), "{}", output.stderr);
    assert!(server.store.get(&system).unwrap().annotation("hearth.dev/paused-until").is_some());
    let output = server.run(&["get", "apps"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert_eq!(output.stderr.matches("everything is paused until 2").count(), 1, "{}", output.stderr);
    assert!(!output.stdout.contains("paused"), "standard output is unchanged: {}", output.stdout);
    server.run(&["resume", "--all"]).await;
    assert_eq!(server.run(&["get", "apps"]).await.stderr, "");
    assert!(server.run(&["resume", "--all"]).await.stderr.contains("everything is not paused"));
    let output = server.run(&["pause", "namespace/household"]).await;
    assert!(
        output.stderr.contains("everything in namespace/household is paused for 30m"),
        "{}",
        output.stderr
    );
    let output = server.run(&["get", "apps"]).await;
    assert!(output.stderr.contains("everything in namespace household is paused until"), "{}", output.stderr);
    assert_eq!(server.run(&["pause"]).await.exit, Exit::Usage);
    assert_eq!(server.run(&["pause", "app/photos", "--all"]).await.exit, Exit::Usage);
    let history = server.run(&["history", "namespace/system"]).await;
    assert_eq!(history.stdout.matches("changed by admin (api)").count(), 2, "{}", history.stdout);
}

#[tokio::test(flavor = "multi_thread")]
async fn drift_is_shown_with_commands_to_resolve_it() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let output = server.run(&["drift", "revert", "app/photos", "--yes"]).await;
    assert_eq!((output.exit, output.stderr.contains("no drift found")), (Exit::Done, true), "{output:?}");
    assert!(server.run(&["drift", "list"]).await.stderr.contains("no drift found"));
    let status = serde_json::json!({
        "summary": "NeedsYou", "reason": "Drifted", "message": "It was changed from outside",
        "differences": [{ "field": "spec.slug", "desired": "photos", "observed": "pictures", "state": "Drifted" }],
        "drift": { "id": "0a1b2c3d4e5f", "since": "2026-11-29T12:00:00Z", "count": 1 },
    });
    server.set_status("App", "photos", status).await;
    let output = server.run(&["diff", "app/photos"]).await;
    assert_eq!(output.exit, Exit::Differs, "{output:?}");
    assert!(output.stdout.contains("Slug: photos → pictures"), "{output:?}");
    assert!(output.stderr.contains("hearth drift revert app/photos --id 0a1b2c3d4e5f"), "{output:?}");
    assert!(!output.stderr.contains("hearth drift keep"), "no controller runs: {output:?}");
    let output = server.run(&["drift", "revert", "app/photos"]).await;
    assert_eq!(output.exit, Exit::Usage, "{output:?}");
    assert!(output.stderr.contains("add --id 0a1b2c3d4e5f"), "{output:?}");
    let output = server.run(&["drift", "revert", "app/photos", "--id", "ffffffffffff"]).await;
    assert_eq!(output.exit, Exit::Conflict, "{output:?}");
    assert!(output.stderr.contains("spec.slug: observed pictures, desired photos"), "{output:?}");
    let output = server.run(&["drift", "revert", "app/photos", "--id", "0a1b2c3d4e5f"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let order = server.store.get(&Key::new("App", "household", "photos")).unwrap();
    let order = order.annotation("hearth.dev/put-back-at").unwrap().to_owned();
    assert!(order.starts_with("20") && order.ends_with(" 0a1b2c3d4e5f"), "{order}");
    // Only a controller can write observed values into the spec, and none is running.
    assert_eq!(server.run(&["drift", "keep", "app/photos", "--yes"]).await.exit, Exit::Conflict);
    assert!(server.run(&["describe", "app/photos"]).await.stdout.contains("Drift "));
}

#[tokio::test(flavor = "multi_thread")]
async fn history_lists_changes_newest_first() {
    let server = TestServer::start().await;
    let file = server.file(
        "photos.yaml",
        "apiVersion: hearth.dev/v1\nkind: App\nmetadata: { name: photos }\nspec: { slug: photos, compose: 'services: { web: { image: x } }' }\n",
    );
    server.run(&["apply", "-f", &file]).await;
    server.run(&["stop", "app/photos"]).await;
    let output = server.run(&["history", "app/photos"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let lines: Vec<&str> = output.stdout.lines().collect();
    assert!(lines[0].starts_with("generation 2  changed by admin (api), "), "{}", output.stdout);
    assert_eq!(lines[1], "    spec.state  Running → Stopped");
    assert!(lines[2].starts_with("generation 1  created by admin (api), "), "{}", output.stdout);
    assert!(lines[3].starts_with("    spec.compose  services:"), "{}", output.stdout);
    assert_eq!(server.run(&["history", "app/nothing"]).await.exit, Exit::NotFound);
}
