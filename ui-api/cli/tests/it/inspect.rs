//! `hearth why`, `describe`, `diff`, `events`, `explain` and `get` of secrets.

use hearth_cli::exit::Exit;
use hearth_engine::store::EventKind;
use hearth_meta::Reason;
use serde_json::json;

use super::test_server::{TestServer, dependent_of};

/// An app that waits for a volume without data.
async fn app_without_data() -> TestServer {
    let server = TestServer::start().await;
    let app = server.create_app("photos").await;
    let image = json!({ "ref": "web", "digest": "sha256:aa" });
    server
        .create(dependent_of(
            &app,
            "Container",
            "photos-web",
            json!({ "image": image, "networks": [{ "name": "photos" }] }),
        ))
        .await;
    server
        .create(dependent_of(&app, "Volume", "photos-data", json!({ "path": "data", "instance": "photos" })))
        .await;
    let blocked_by =
        |kind: &str, name: &str| json!([{ "kind": kind, "namespace": "household", "name": name }]);
    server.set_status(
        "App",
        "photos",
        json!({
            "summary": "Waiting", "reason": "DependencyNotReady", "message": "Waits for its service web",
            "blockedBy": blocked_by("Container", "photos-web"), "url": "http://photos.local",
            "conditions": [{ "type": "Ready", "status": "False", "reason": "DependencyNotReady", "message": "Waits for its service web", "lastTransitionTime": "2026-01-01T00:00:00Z" }],
        }),
    )
    .await;
    server.set_status(
        "Container",
        "photos-web",
        json!({
            "summary": "Waiting", "reason": "DependencyNotReady", "message": "Waits for its volume",
            "blockedBy": blocked_by("Volume", "photos-data"),
            "differences": [{ "field": "state", "desired": "Running", "observed": "Absent", "state": "Blocked", "since": "2026-01-01T00:00:00Z" }],
        }),
    )
    .await;
    server.set_status(
        "Volume",
        "photos-data",
        json!({ "summary": "NeedsYou", "reason": "DataMissing", "message": "Its data is gone from the disk" }),
    )
    .await;
    server
}

#[tokio::test(flavor = "multi_thread")]
async fn why_finds_root_cause_and_suggests_fix() {
    let server = app_without_data().await;
    let output = server.run(&["why", "app/photos"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let fix = Reason::DataMissing.fix().replace("KIND/NAME", "volume/photos-data");
    let expected = format!(
        "app/photos is ● Waiting because of volume/photos-data: Its data is gone from the disk\n\
         \n\
         \x20 app/photos                ● Waiting  Waits for its service web\n\
         \x20 └─ container/photos-web   ● Waiting  Waits for its volume\n\
         \x20    └─ volume/photos-data  ✗ NeedsYou   ← root cause\n\
         \n\
         Next step: {fix}\n"
    );
    assert_eq!(output.stdout, expected);
}

#[tokio::test(flavor = "multi_thread")]
async fn lengthy_cause_is_printed_once_and_fits_the_terminal() {
    let server = app_without_data().await;
    let cause = format!("Pull image failed: {}", ["no such host"; 20].join(", "));
    for (kind, name, message) in [
        ("Volume", "photos-data", cause.clone()),
        ("Container", "photos-web", cause.clone()),
        ("App", "photos", format!("Container photos-web: {cause}")),
    ] {
        server.set_status(kind, name, json!({ "summary": "Failed", "message": message })).await;
    }
    for verb in ["why", "describe", "tree"] {
        let text = server.run_wide(80, &[verb, "photos"]).await.stdout;
        assert_eq!(text.matches("Pull").count(), 1, "{verb}: {text}");
        assert!(text.lines().all(|line| line.chars().count() <= 80), "{verb}: {text}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn why_reports_ready_and_new_apps() {
    let server = TestServer::start().await;
    server.create_app("album").await;
    server.set_status("App", "album", json!({ "summary": "Ready", "reason": "AllServicesHealthy" })).await;
    assert_eq!(server.run(&["why", "app/album"]).await.stdout, "app/album is ✓ Ready\n");
    server.create_app("new").await;
    assert_eq!(
        server.run(&["why", "app/new"]).await.stdout,
        "app/new was created and has not been reconciled yet\n"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn why_checks_dependents_and_missing_objects() {
    let server = TestServer::start().await;
    let app = server.create_app("photos").await;
    server
        .create(dependent_of(&app, "Volume", "photos-data", json!({ "path": "data", "instance": "photos" })))
        .await;
    server
        .set_status("App", "photos", json!({ "summary": "Degraded", "message": "One part is unwell" }))
        .await;
    server
        .set_status(
            "Volume",
            "photos-data",
            json!({
                "summary": "Waiting", "message": "Waits for its secret",
                "blockedBy": [{ "kind": "Secret", "namespace": "household", "name": "photos" }],
            }),
        )
        .await;
    let output = server.run(&["why", "app/photos"]).await;
    assert!(
        output.stdout.starts_with("app/photos is ✗ Degraded because secret/photos does not exist\n"),
        "{}",
        output.stdout
    );
    assert!(
        output.stdout.contains("└─ secret/photos") && output.stdout.contains("missing   ← root cause"),
        "{}",
        output.stdout
    );
    assert!(
        output.stdout.contains("Next step: Create secret/photos, or change the resources that refer to it"),
        "{}",
        output.stdout
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn describe_shows_summary_dependents_and_events() {
    let server = app_without_data().await;
    server
        .record_event("photos", EventKind::Warning, "Blocked", "The data of a volume was found missing")
        .await;
    let output = server.run_wide(200, &["describe", "app/photos"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let mut lines = output.stdout.lines();
    assert_eq!(lines.next(), Some("app/photos is ● Waiting: Waits for its service web"));
    for part in [
        "  URL            http://photos.local\n",
        "  Reason         DependencyNotReady\n",
        "\nConditions\n  CONDITION  STATUS  REASON              SINCE",
        "\nWaiting for\n  container/photos-web\n",
        "\nDependents\n  app/photos",
        "  ├─ container/photos-web  ● Waiting  Waits for its volume\n",
        "  └─ volume/photos-data    ✗ NeedsYou  Its data is gone from the disk\n",
        "\nEvents\n  LAST",
        "Warning  app/photos  Blocked  The data of a volume was found missing",
    ] {
        assert!(output.stdout.contains(part), "{part:?} in\n{}", output.stdout);
    }
    assert_eq!(server.run(&["describe", "app/nothing"]).await.exit, Exit::NotFound);
}

#[tokio::test(flavor = "multi_thread")]
async fn diff_includes_dependents() {
    let server = app_without_data().await;
    let output = server.run(&["diff", "app/photos"]).await;
    assert_eq!(output.exit, Exit::Differs, "{output:?}");
    assert!(
        output.stdout.starts_with("container/photos-web is ● Waiting: Waits for its volume\n  Differences"),
        "{}",
        output.stdout
    );
    assert!(output.stdout.contains("    State: Running → Absent  (blocked"), "{}", output.stdout);
    server.set_status("Container", "photos-web", json!({ "summary": "Ready" })).await;
    server.set_status("App", "photos", json!({ "summary": "Ready" })).await;
    let output = server.run(&["diff", "app/photos"]).await;
    assert!(output.exit == Exit::Differs && output.stdout.contains("Its data is gone"), "{output:?}");
    server.set_status("Volume", "photos-data", json!({ "summary": "Ready" })).await;
    let output = server.run(&["diff", "app/photos"]).await;
    assert_eq!((output.exit, output.stdout.as_str()), (Exit::Done, ""), "{output:?}");
    assert_eq!(output.stderr, "app/photos: no differences\n");
}

#[tokio::test(flavor = "multi_thread")]
async fn diff_reports_unreconciled_object() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let output = server.run(&["diff", "app/photos"]).await;
    assert_eq!(
        (output.exit, output.stdout.as_str()),
        (Exit::Differs, "app/photos was created and has not been reconciled yet\n")
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn diff_of_files_lists_changed_fields() {
    let server = TestServer::start().await;
    let file = server.file(
        "photos.yaml",
        "apiVersion: hearth.dev/v1\nkind: App\nmetadata: { name: photos }\nspec:\n  slug: photos\n  compose: |\n    services:\n      web: { image: x }\n",
    );
    let output = server.run(&["diff", "-f", &file]).await;
    assert_eq!((output.exit, output.stdout.as_str()), (Exit::Differs, "+ app/photos  new\n"), "{output:?}");
    assert_eq!(output.stderr, "1 object: 1 to create, 0 to change. Nothing was changed.\n");
    assert_eq!(server.run(&["apply", "-f", &file]).await.exit, Exit::Done);
    let output = server.run(&["diff", "-f", &file]).await;
    assert_eq!((output.exit, output.stdout.as_str()), (Exit::Done, ""), "{output:?}");
    let text = std::fs::read_to_string(&file).unwrap();
    std::fs::write(
        &file,
        text.replace("image: x", "image: y").replace("slug: photos\n", "slug: photos\n  state: Stopped\n"),
    )
    .unwrap();
    let output = server.run(&["diff", "-f", &file]).await;
    assert_eq!(
        (output.exit, output.stdout.as_str()),
        (
            Exit::Differs,
            "~ app/photos\n    spec.compose\n        services:\n      -   web: { image: x }\n      +   web: { image: y }\n    spec.state    Running → Stopped\n"
        ),
        "{output:?}"
    );
    let json: serde_json::Value =
        serde_json::from_str(&server.run(&["diff", "-f", &file, "-o", "json"]).await.stdout).unwrap();
    assert_eq!(json["items"][0]["differences"][1]["field"], "spec.state");
    std::fs::write(&file, text.replace("slug:", "slgu:")).unwrap();
    assert_eq!(server.run(&["diff", "-f", &file]).await.exit, Exit::Rejected);
}

#[tokio::test(flavor = "multi_thread")]
async fn events_include_dependents() {
    let server = app_without_data().await;
    server.create_app("album").await;
    server.record_event("album", EventKind::Normal, "Installed", "The app was installed").await;
    server.record_event("photos", EventKind::Warning, "Blocked", "The data was found missing").await;
    let output = server.run(&["events", "app/photos"]).await;
    assert!(
        output.stdout.contains("Blocked  The data was found missing") && !output.stdout.contains("album"),
        "{output:?}"
    );
    let output = server.run(&["events", "-A"]).await;
    assert!(
        output.stdout.starts_with("NAMESPACE  LAST") && output.stdout.contains("app/album"),
        "{output:?}"
    );
    let output = server.run(&["events", "volume/photos-data"]).await;
    assert_eq!((output.exit, output.stderr.as_str()), (Exit::Done, "no events found\n"), "{output:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn explain_works_without_server() {
    let server = TestServer::start().await;
    let output = server.run_with("/nowhere", &["explain", "app.spec.state"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert!(
        output.stdout.starts_with("app.spec.state  string\n  Whether the app should run."),
        "{}",
        output.stdout
    );
    assert!(output.stdout.contains("One of Running, Stopped"), "{}", output.stdout);
    let output = server.run_with("/nowhere", &["explain", "app.spec.stat"]).await;
    assert!(output.exit == Exit::Usage && output.stderr.contains("did you mean \"state\"?"), "{output:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn secret_values_are_hidden_without_reveal_flag() {
    let server = TestServer::start().await;
    let file = server
        .file("s.yaml", "apiVersion: v1\nkind: Secret\nmetadata: { name: s }\nstringData: { pw: hunter2 }\n");
    assert_eq!(server.run(&["apply", "-f", &file]).await.exit, Exit::Done);
    for form in ["yaml", "json", "jsonpath={.data.pw}"] {
        for words in [["get", "secret/s"], ["get", "secrets"]] {
            let output = server.run(&[words[0], words[1], "-o", form]).await;
            assert!(output.exit == Exit::Done && !output.stdout.contains("aHVudGVyMg"), "{output:?}");
        }
    }
    let output = server.run(&["get", "secret/s", "--reveal", "-o", "jsonpath={.data.pw}"]).await;
    assert_eq!(output.stdout, "aHVudGVyMg==\n");
    for words in
        [vec!["describe", "secret/s"], vec!["history", "secret/s", "--full"], vec!["diff", "-f", &file]]
    {
        let output = server.run(&words).await;
        assert!(
            !format!("{output:?}").contains("hunter2") && !format!("{output:?}").contains("aHVudGVyMg"),
            "{output:?}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn output_fits_80_columns() {
    let server = app_without_data().await;
    let output = server.run_wide(80, &["describe", "app/photos"]).await;
    assert!(output.stdout.lines().all(|line| line.chars().count() <= 80), "{}", output.stdout);
    let output = server.run_wide(80, &["get", "all"]).await;
    assert!(output.stdout.lines().all(|line| line.chars().count() <= 80), "{}", output.stdout);
}

#[tokio::test(flavor = "multi_thread")]
async fn why_omits_healthy_dependents() {
    let server = TestServer::start().await;
    let app = server.create_app("photos").await;
    for (name, summary) in [("a", "Waiting"), ("b", "Ready"), ("c", "Failed")] {
        server
            .create(dependent_of(&app, "Volume", name, json!({ "path": name, "instance": "photos" })))
            .await;
        server
            .set_status("Volume", name, json!({ "summary": summary, "message": format!("{name} it is") }))
            .await;
    }
    server
        .set_status("App", "photos", json!({ "summary": "Degraded", "message": "Two parts are unwell" }))
        .await;
    let output = server.run(&["why", "app/photos"]).await;
    let tree: Vec<&str> = output.stdout.lines().skip(2).take(3).collect();
    assert_eq!(
        tree,
        [
            "  app/photos   ✗ Degraded  Two parts are unwell",
            "  ├─ volume/a  ● Waiting  a it is",
            "  └─ volume/c  ✗ Failed   ← root cause",
        ],
        "{}",
        output.stdout
    );
}
