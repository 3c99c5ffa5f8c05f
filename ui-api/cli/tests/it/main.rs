//! Integration tests: the command line against a real server and store.
#![allow(clippy::unwrap_used, clippy::panic, reason = "everything here is a test")]

mod test_server;
mod apply;
mod inspect;
mod lifecycle;
mod watch;
mod backup;
mod backup_choice;
mod restore_space;
mod backup_status;
mod backup_nas;
mod full_server;
mod git_keys;
mod git_wait;
mod files;
mod app_files;
mod doctor;
mod support;
mod credentials;
mod removed_apps;
mod rename;
mod repository;
mod stacks;
mod rollback;
mod edit;
mod set;
mod oidc;
mod omitted_settings;
mod share;
mod remote;
mod remote_check;
mod disk;
mod disk_location;
mod other_machine;
mod install;
mod upgrade;
mod catalog;
mod gate;
mod export;
mod login;
mod lost_machine;
mod overview;
mod placement;
mod diff_effects;
mod kubernetes_clients;
mod tokens;
#[cfg(feature = "simulation")]
mod cases;
#[cfg(feature = "simulation")]
mod golden;
mod exec;
mod schedules;
mod exits;
mod email;
mod every_command;
mod everyday;

use hearth_cli::exit::Exit;
use test_server::TestServer;

#[tokio::test(flavor = "multi_thread")]
async fn missing_kubeconfig_has_hint() {
    let server = TestServer::start().await;
    let output = server.run_with("/nowhere/admin.kubeconfig", &["get", "apps"]).await;
    assert_eq!(output.exit, Exit::Unreachable);
    assert!(output.stderr.contains("/nowhere/admin.kubeconfig does not exist"), "{}", output.stderr);
    assert!(output.stderr.contains("--kubeconfig FILE or HEARTH_KUBECONFIG"), "{}", output.stderr);
}

#[tokio::test(flavor = "multi_thread")]
async fn names_unreachable_server() {
    let server = TestServer::start().await;
    let unreachable = server.kubeconfig_for("http://127.0.0.1:9");
    let output = server.run_with(&unreachable, &["get", "apps"]).await;
    assert_eq!(output.exit, Exit::Unreachable);
    assert!(
        output.stderr.starts_with("error: cannot reach the server at http://127.0.0.1:9: "),
        "{}",
        output.stderr
    );
    assert!(output.stderr.contains("hearth serve"), "{}", output.stderr);
}

#[tokio::test(flavor = "multi_thread")]
async fn suggests_similar_verb_flag_or_kind() {
    let server = TestServer::start().await;
    let output = server.run(&["get", "aps"]).await;
    assert_eq!(output.exit, Exit::Usage);
    assert!(output.stderr.contains("did you mean"), "{}", output.stderr);
    for (words, similar) in [
        (&["gett", "apps"][..], "'get'"),
        (&["instal", "photos"], "'install'"),
        (&["contxt"], "'context'"),
        (&["install", "photos", "--compse", "x"], "'--compose'"),
    ] {
        let output = server.run(words).await;
        assert!(output.exit == Exit::Usage && output.stderr.contains(similar), "{words:?}: {output:?}");
    }
    for verb in [
        "get",
        "describe",
        "why",
        "tree",
        "diff",
        "events",
        "logs",
        "history",
        "wait",
        "edit",
        "set",
        "delete",
        "rollback",
        "start",
        "stop",
        "pause",
        "resume",
        "reconcile",
        "export",
        "explain",
        "schema",
    ] {
        let object = if ["explain", "schema"].contains(&verb) { "contaner" } else { "contaner/x" };
        let more: &[&str] = if verb == "set" { &["a=b"] } else { &[] };
        let output = server.run(&[&[verb, object][..], more].concat()).await;
        assert_eq!(output.exit, Exit::Usage, "{verb}: {output:?}");
        assert!(output.stderr.contains("did you mean \"container\"?"), "{verb}: {output:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn distinguishes_wrong_token_and_wrong_certificate() {
    let (server, other) = (TestServer::start().await, TestServer::start().await);
    let text = std::fs::read_to_string(server.kubeconfig()).unwrap();
    let token = text.lines().find_map(|line| line.trim().strip_prefix("token: ")).unwrap();
    let wrong_token = server.file("wrong-token.kubeconfig", &text.replace(token, "not-a-token"));
    let output = server.run_with(&wrong_token, &["get", "apps"]).await;
    assert_eq!(output.exit, Exit::NotAllowed, "{output:?}");
    assert!(output.stderr.contains("copy the server's admin.kubeconfig again"), "{}", output.stderr);
    let server_line = |text: &str| text.lines().find(|line| line.contains("server: ")).unwrap().to_owned();
    let of_other = std::fs::read_to_string(other.kubeconfig()).unwrap();
    let mixed =
        server.file("mixed.kubeconfig", &of_other.replace(&server_line(&of_other), &server_line(&text)));
    let output = server.run_with(&mixed, &["get", "apps"]).await;
    assert_eq!(output.exit, Exit::Unreachable, "{output:?}");
    assert!(output.stderr.contains("cannot trust the server"), "{}", output.stderr);
}
