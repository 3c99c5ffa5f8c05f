//! `hearth git wait` against a complete server, and the server's verdict on a commit that is not applied.

use std::ffi::OsString;
use std::sync::Arc;
use std::time::Duration;

use hearth_api::manifests::RolloutPhase::{Blocked, Healthy, Pending, Rejected, Superseded};
use hearth_backends::Backends;
use hearth_cli::exit::Exit;
use hearth_cli::output::Output;
use hearth_engine::SystemClock;
use hearth_fake::{Behaviour, SAMPLE_REPOSITORY};
use hearth_meta::labels::RECONCILE_REQUESTED_AT;
use hearth_server::config::Config;
use hearth_server::diagnose::rollout::assess;
use hearth_server::start::RunningServer;
use serde_json::{Value, json};

use super::full_server::FullServer;
use super::test_server::polling::poll;

fn push(server: &FullServer, image: &str, mount: &str) -> String {
    let compose =
        json!({ "services": { "web": { "image": image, "expose": ["8080"], "volumes": [mount] } } });
    let app = json!({
        "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": { "name": "page" },
        "spec": { "compose": compose.to_string(), "healthDeadlineSeconds": 2 },
    });
    server.machine.push_commit(SAMPLE_REPOSITORY, "main", &[("page.yaml", &*app.to_string())])
}

async fn expect(server: &FullServer, commit: &str, exit: Exit, part: &str) {
    let output = server.run(&["git", "wait", commit, "--timeout", "90s"]).await;
    assert!(
        output.exit == exit && format!("{}{}", output.stdout, output.stderr).contains(part),
        "{output:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn wait_ends_with_the_outcome_of_its_commit() {
    let server = FullServer::start().await;
    server.run(&["git", "connect", SAMPLE_REPOSITORY]).await;
    let first = push(&server, "web:1", "./data:/data");
    expect(&server, &first[..7], Exit::Done, "is applied and healthy").await;
    assert!(server.run(&["get", "app", "page"]).await.stdout.contains("Ready"));

    let invalid = push(&server, "web:1", "/etc:/data");
    expect(&server, &invalid, Exit::Rejected, "page.yaml").await;

    let refused = push(&server, "web:1", "./data:/other");
    expect(&server, &refused, Exit::Unhealthy, "would move to /other").await;

    server.machine.set_behaviour("web:2", Behaviour::Exits { after: Duration::ZERO, code: 1 });
    let broken = push(&server, "web:2", "./data:/data");
    expect(&server, &broken, Exit::Unhealthy, "an update was rolled back").await;

    // The issue of the failed update still exists when the wait for its fix begins.
    let fixed = push(&server, "web:3", "./data:/data");
    let output = server.run(&["git", "wait", "-o", "json"]).await;
    let document: Value = serde_json::from_str(&output.stdout).unwrap();
    assert_eq!(
        (output.exit, &document["status"]["appliedCommit"]),
        (Exit::Done, &json!(fixed)),
        "{output:?}"
    );
    expect(&server, &broken, Exit::Conflict, &fixed[..10]).await;

    let output = server.run(&["git", "wait", "--timeout", "1s"]).await;
    assert_eq!(output.exit, Exit::TimedOut, "{output:?}");
    assert_eq!(server.run(&["git", "wait", "main"]).await.exit, Exit::Usage);
}

#[test]
fn verdict_is_about_the_given_commit() {
    // The awaited commit, the fetched and the applied one, the source's reason, and the last handled request.
    for (commit, fetched, applied, reason, handled, expected) in [
        (Some("b"), "b1", "b1", "InSync", "now", Healthy),
        (None, "b1", "b1", "InSync", "now", Healthy),
        (Some("b"), "a1", "a1", "InSync", "earlier", Pending),
        (None, "a1", "a1", "InSync", "earlier", Pending),
        (Some("b"), "a1", "a1", "GitFetchFailed", "now", Pending),
        (None, "a1", "a1", "GitFetchFailed", "now", Pending),
        (Some("b"), "b1", "b1", "GitFetchFailed", "now", Healthy),
        (Some("b"), "b1", "b1", "Applying", "now", Pending),
        (Some("b"), "b1", "a1", "CommitRejected", "now", Rejected),
        (None, "b1", "a1", "CommitRejected", "now", Rejected),
        (Some("b"), "c1", "b1", "CommitRejected", "now", Healthy),
        (Some("b"), "c1", "a1", "CommitRejected", "now", Superseded),
        (Some("b"), "c1", "c1", "InSync", "now", Superseded),
        (Some("b"), "a1", "a1", "Stopped", "now", Blocked),
    ] {
        let source = json!({
            "apiVersion": "hearth.dev/v1", "kind": "GitSource", "spec": { "url": "" },
            "metadata": { "annotations": { RECONCILE_REQUESTED_AT: "now" } },
            "status": {
                "fetchedCommit": fetched, "appliedCommit": applied, "reason": reason, "lastHandledReconcileAt": handled,
            },
        });
        let rollout = assess(&serde_json::from_value(source).unwrap(), commit, &[], Vec::new());
        assert_eq!(rollout.phase, expected, "{commit:?} {fetched} {applied} {reason} {handled}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn wait_continues_while_the_server_restarts() {
    let server = FullServer::start().await;
    server.run(&["git", "connect", SAMPLE_REPOSITORY]).await;
    let commit = push(&server, "web:1", "./data:/data");
    let FullServer { running, folder, machine } = server;
    let kubeconfig = running.server.kubeconfig().display().to_string();
    let text = std::fs::read_to_string(&kubeconfig).unwrap();
    let address = text.lines().find_map(|line| line.trim().strip_prefix("server: https://")).unwrap();
    let config = Config { listen: address.parse().unwrap(), ..FullServer::config(&folder) };
    let (out, captured) = Output::captured(None);
    let until_printed = async |part: &str| {
        let attempt = async || captured.stderr().contains(part).then_some(());
        poll(Duration::from_secs(60), Duration::from_millis(10), attempt).await.unwrap();
    };
    let restart = async {
        until_printed("Waiting: ").await;
        running.stop().await;
        until_printed("the server does not respond").await;
        RunningServer::start_with(&config, Arc::new(SystemClock::start()), Backends::of(machine))
            .await
            .unwrap()
    };
    let words = ["hearth", "--kubeconfig", &kubeconfig, "git", "wait", &commit].map(OsString::from);
    let (exit, _restarted) = tokio::join!(Box::pin(hearth_cli::run_captured(words, &out)), Box::pin(restart));
    assert_eq!(exit, Exit::Done, "{}", captured.stderr());
}
