//! `hearth schedule`: results, logs, the health issue of a failed run, and who may run a schedule.

use hearth_cli::exit::Exit;

use super::exec::{create_token, run_as};
use super::full_server::{FullServer, PHOTOS};

/// Adds a schedule that the clock won't start during the test.
async fn add(server: &FullServer, script: &str) {
    let added =
        server.run(&["schedule", "add", "photos", "export", "0 2 29 2 *", "--", "sh", "-c", script]).await;
    assert_eq!(added.exit, Exit::Done, "{added:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn failed_run_has_a_log_and_an_issue_until_it_succeeds() {
    let server = FullServer::start().await;
    assert_eq!(server.apply(PHOTOS, &["--wait"]).await.exit, Exit::Done);
    add(&server, "echo disk is full; exit 3").await;
    let failed = server.run(&["schedule", "run", "photos", "export"]).await;
    assert_eq!((failed.exit, &*failed.stdout), (Exit::Unhealthy, "disk is full\n"), "{failed:?}");
    assert!(failed.stderr.contains("code 3"), "{failed:?}");
    assert_eq!(server.run(&["schedule", "logs", "photos", "export"]).await.stdout, "disk is full\n");
    assert!(server.run(&["schedule", "list", "photos"]).await.stdout.contains("Failed"));
    assert!(server.run(&["doctor"]).await.stdout.contains("app-schedule"));
    assert_eq!(server.run(&["wait", "photos"]).await.exit, Exit::Done, "the app itself works");

    add(&server, "echo exported; exit 0").await;
    let succeeded = server.run(&["schedule", "run", "photos", "export"]).await;
    assert_eq!((succeeded.exit, &*succeeded.stdout), (Exit::Done, "exported\n"), "{succeeded:?}");
    assert!(!server.run(&["doctor"]).await.stdout.contains("app-schedule"));
    assert!(!server.run(&["export", "photos"]).await.stdout.contains("requested-runs"));
}

#[tokio::test(flavor = "multi_thread")]
async fn says_what_is_wrong_with_a_schedule() {
    let server = FullServer::start().await;
    assert_eq!(server.apply(PHOTOS, &["--wait"]).await.exit, Exit::Done);
    for (line, exit, message) in [
        ("schedule add photos export nightly -- true", Exit::Rejected, "not a cron expression"),
        ("schedule add photos export @daily --service cache -- true", Exit::Rejected, "no service cache"),
        ("schedule run photos export", Exit::NotFound, "no schedule named export"),
    ] {
        let refused = server.run(&Vec::from_iter(line.split(' '))).await;
        assert!(refused.exit == exit && refused.stderr.contains(message), "{line}: {refused:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn member_uses_schedules_only_without_grants() {
    let server = FullServer::start().await;
    let member = create_token(&server, "member").await;
    let lines = ["schedule add photos export @yearly -- true", "schedule run photos export"];
    assert_eq!(server.apply(PHOTOS, &["--wait"]).await.exit, Exit::Done);
    for line in lines {
        assert_eq!(run_as(&member, line).await.exit, Exit::Done, "{line}");
    }
    assert_eq!(server.run(&["set", "photos", "permissions.lan=true", "--wait"]).await.exit, Exit::Done);
    for line in [&lines[0].replace("true", "false"), lines[1]] {
        assert_eq!(run_as(&member, line).await.exit, Exit::NotAllowed, "{line}");
    }
}
