//! Commands in apps: their result, their record, and who may run them for how long.

use std::ffi::OsString;

use hearth_cli::exit::Exit;
use hearth_cli::output::Output;
use hearth_fake::Op;

use super::full_server::{FullServer, PHOTOS};
use super::test_server::CommandOutput;

/// Returns the kubeconfig file of a token for the household.
pub(super) async fn create_token(server: &FullServer, role: &str) -> String {
    let file = server.folder.path().join(role).display().to_string();
    let words =
        ["token", "create", role, "--role", role, "--namespace", "household", "--write-kubeconfig", &file];
    assert_eq!(server.run(&words).await.exit, Exit::Done);
    file
}

/// Without input, `sh` and `cat` of the fake machine end at once.
pub(super) async fn run_as(kubeconfig: &str, line: &str) -> CommandOutput {
    let (out, captured) = Output::captured(None);
    let words = ["hearth", "--kubeconfig", kubeconfig].into_iter().chain(line.split(' '));
    let exit = hearth_cli::run_captured(words.map(OsString::from), &out).await;
    CommandOutput { exit, stdout: captured.stdout(), stderr: captured.stderr() }
}

async fn with_photos() -> FullServer {
    let server = FullServer::start().await;
    assert_eq!(server.apply(PHOTOS, &["--wait"]).await.exit, Exit::Done);
    server
}

#[tokio::test(flavor = "multi_thread")]
async fn passes_on_result_and_records_only_the_program() {
    let server = with_photos().await;
    let script = "echo a&b=ä; echo hunter2 >&2; exit 42";
    for _ in 0..2 {
        let ran = server.run(&["exec", "photos", "--service", "db", "--", "sh", "-c", script]).await;
        assert_eq!((ran.exit.code(), &*ran.stdout, &*ran.stderr), (42, "a&b=ä\n", "hunter2\n"));
    }
    let history = server.run(&["history", "photos", "-o", "json"]).await.stdout;
    assert!(history.contains("1: sh in db") && history.contains("2: sh in db"), "{history}");
    assert!(!history.contains("hunter2"), "{history}");
    assert!(!server.run(&["export", "photos"]).await.stdout.contains("last-command"));
}

#[tokio::test(flavor = "multi_thread")]
async fn says_why_nothing_can_run() {
    let server = with_photos().await;
    for (line, exit, message) in [
        ("exec photos --service cache", Exit::NotFound, "available services: db, web"),
        ("exec photos --service migrate", Exit::Conflict, "migrate is not running"),
        ("exec container/caddy -n system", Exit::NotAllowed, "is not part of an app"),
        ("exec photos -- ", Exit::Rejected, "specify a program"),
    ] {
        let refused = server.run(&Vec::from_iter(line.split(' '))).await;
        assert!(refused.exit == exit && refused.stderr.contains(message), "{line}: {refused:?}");
    }
    assert!(!server.run(&["history", "photos", "-o", "json"]).await.stdout.contains("last-command"));
}

#[tokio::test(flavor = "multi_thread")]
async fn member_runs_commands_only_without_grants() {
    let server = with_photos().await;
    let (member, viewer) = (create_token(&server, "member").await, create_token(&server, "viewer").await);
    let echo = "exec photos -- echo hello";
    assert_eq!(run_as(&member, echo).await.stdout, "hello\n");
    assert_eq!(run_as(&viewer, echo).await.exit, Exit::NotAllowed);

    let granted =
        format!("{PHOTOS}  permissions: {{ ports: [{{ name: ssh, hostPort: 2222, containerPort: 22 }}] }}\n");
    assert_eq!(server.apply(&granted, &["--wait"]).await.exit, Exit::Done);
    let refused = run_as(&member, echo).await;
    assert!(refused.exit == Exit::NotAllowed && refused.stderr.contains("only an admin"), "{refused:?}");
    assert_eq!(server.run(&["exec", "photos", "--", "true"]).await.exit, Exit::Done);

    // The grant is given back, but the container that has it cannot be replaced.
    server.machine.hang(Op::StopContainer);
    server.apply(PHOTOS, &[]).await;
    let refused = run_as(&member, "exec photos --service db -- true").await;
    assert!(refused.exit == Exit::Conflict && refused.stderr.contains("current settings"), "{refused:?}");
    let refused = run_as(&member, "files read photos:data/app.ini").await;
    assert!(refused.exit == Exit::Conflict && refused.stderr.contains("current settings"), "{refused:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn one_off_container_serves_stopped_app_and_is_removed() {
    let server = with_photos().await;
    let member = create_token(&server, "member").await;
    assert_eq!(server.run(&["stop", "photos", "--wait"]).await.exit, Exit::Done);
    assert!(run_as(&member, "exec photos -- true").await.stderr.contains("hearth run photos"));
    let ran = run_as(&member, "run photos -- echo hello").await;
    assert_eq!((ran.exit, &*ran.stdout), (Exit::Done, "hello\n"), "{ran:?}");
    server.until(&["events", "-o", "json"], "Removed container photos-web--run").await;
    assert!(!server.run(&["get", "photos", "-o", "json"]).await.stdout.contains("one-off-containers"));

    assert_eq!(server.run(&["set", "photos", "permissions.lan=true", "--wait"]).await.exit, Exit::Done);
    assert_eq!(run_as(&member, "run photos -- true").await.exit, Exit::NotAllowed);
    assert_eq!(server.run(&["pause", "photos"]).await.exit, Exit::Done);
    assert!(server.run(&["run", "photos", "--", "true"]).await.stderr.contains("is paused"));
}

#[tokio::test(flavor = "multi_thread")]
async fn command_ends_with_the_right_to_it() {
    let server = with_photos().await;
    let member = create_token(&server, "member").await;
    let granted = format!("{PHOTOS}  permissions: {{ apps: [other] }}\n");

    let (ended, _) = tokio::join!(run_as(&member, "exec photos -- sleep"), async {
        server.until(&["history", "photos", "-o", "json"], "1: sleep").await;
        server.apply(&granted, &["--wait"]).await
    });
    assert!(ended.exit == Exit::NotAllowed && ended.stderr.contains("only an admin"), "{ended:?}");

    server.apply(PHOTOS, &["--wait"]).await;
    let (ended, _) = tokio::join!(run_as(&member, "exec photos -- sleep"), async {
        server.until(&["history", "photos", "-o", "json"], "2: sleep").await;
        server.run(&["token", "revoke", "member"]).await
    });
    assert!(ended.exit == Exit::NotAllowed && ended.stderr.contains("session"), "{ended:?}");
}
