//! A server that is off at night or during a vacation: jobs catch up without an alarm, or raise an issue with fixes.

use std::time::Duration;

use hearth_fake::Op;
use hearth_meta::Timestamp;
use serde_json::{Value, json};

use super::super::metrics::get_with_token;
use super::super::new_versions::check;
use super::{Webhook, object, open_issue, pass_minutes, until};
use crate::test_server::{TestServer, on_fake, web_app};
use crate::third_party_controller::client;

async fn find_job(server: &TestServer, kind: &str) -> Value {
    let jobs: Value = serde_json::from_str(&server.cli(&["health", "jobs", "-o", "json"]).await).unwrap();
    jobs["items"].as_array().unwrap().iter().find(|job| job["kind"] == kind).cloned().unwrap_or_default()
}

async fn switch_off_for_days(server: &TestServer, days: u64) {
    server.stop().await;
    server.advance_clock(Duration::from_hours(24 * days));
    server.start().await;
}

/// Sends the request of the button "Update now", as the dashboard does.
async fn update_now(server: &TestServer, check: &str) {
    let health: Value =
        serde_json::from_str(&server.try_cli(&["health", "-o", "json"]).await.stdout).unwrap();
    let issue = health["items"].as_array().unwrap().iter().find(|it| it["params"]["check"] == check).unwrap();
    let fixes = issue["fixes"].as_array().unwrap();
    assert_eq!(Vec::from_iter(fixes.iter().map(|fix| &fix["id"])), ["UpdateNow", "MoveWindow"]);
    let request = http::Request::post(fixes[0]["request"]["path"].as_str().unwrap());
    let request = request.header("content-type", "application/json").body(b"{}".to_vec()).unwrap();
    client(server).await.request::<Value>(request).await.unwrap();
}

async fn add_target(server: &TestServer) {
    let (metadata, spec) = (json!({ "name": "cellar" }), json!({ "folder": "/mnt/cellar" }));
    let target =
        json!({ "apiVersion": "hearth.dev/v1", "kind": "BackupTarget", "metadata": metadata, "spec": spec });
    server.apply(&target).await;
    let has_backup = || !server.get("BackupTarget", "/cellar")["status"]["lastSuccess"].is_null();
    server.wait_for("the first backup has succeeded", async || has_backup().then_some(())).await;
}

#[test]
fn fake_missed_windows_are_reported_and_run_on_request() {
    on_fake(async |server| {
        let (machine, webhook) = (server.machine.fake().unwrap(), Webhook::start());
        let channel = json!({ "webhook": { "url": webhook.url } });
        server.apply(&object("NotificationChannel", "household", "hook", &channel)).await;
        let mut notes = web_app(server, "notes").await;
        notes["spec"]["updates"] = json!({ "policy": "Auto", "minimumAgeDays": 0 });
        server.install(&notes).await;
        server.cli(&["machine", "set", "--auto-update", "security"]).await;
        let job = find_job(server, "SystemUpdate").await;
        let opening: Timestamp = job["nextRunAt"].as_str().unwrap().parse().unwrap();
        let until_noon = opening.as_second() + 9 * 3600 - server.now().as_second();
        server.advance_clock(Duration::from_secs(until_noon.unsigned_abs()));

        machine.publish(&server.machine.image("web:1").await).unwrap();
        machine.change_releases(|state| state.vulnerable_packages = vec!["libssl3".into()]);
        server.backends.releases.check().await.unwrap();
        assert!(!check(server).await.0.is_null());
        for (days, state, missed) in [(0, "Scheduled", 0), (2, "Scheduled", 2), (1, "Overdue", 3)] {
            switch_off_for_days(server, days).await;
            for kind in ["AppUpdate", "SystemUpdate"] {
                let is_expected = async || {
                    let job = find_job(server, kind).await;
                    (job["state"] == state && job["missedWindows"] == missed).then_some(())
                };
                server.wait_for(&format!("{kind} has missed {missed} windows"), is_expected).await;
            }
        }
        assert!(server.cli(&["health", "jobs"]).await.contains("Overdue (3 missed)"));

        server.start_observers().await;
        let has_issue = |check: &str| open_issue(server, check).is_some();
        until(server, "both are issues", || has_issue("app-update") && has_issue("system-update")).await;
        until(server, "the webhook is called", || !webhook.titles().is_empty()).await;
        assert!(server.get("App", "notes")["status"]["update"].is_null(), "nothing runs unasked");
        update_now(server, "system-update").await;
        until(server, "the system is updated", || !has_issue("system-update")).await;
        update_now(server, "app-update").await;
        // With larger steps, the update would miss its deadlines on a busy machine.
        let is_updated = async || {
            server.advance_clock(Duration::from_secs(1));
            (server.get("App", "notes")["status"]["update"]["phase"] == "Succeeded").then_some(())
        };
        server.wait_for("the app is updated", is_updated).await;
        until(server, "its issue has ended", || !has_issue("app-update")).await;
        for kind in ["AppUpdate", "SystemUpdate"] {
            assert!(find_job(server, kind).await["lastSuccessAt"].is_string(), "{kind}");
        }
    });
}

#[test]
fn fake_backup_may_catch_up_for_two_hours_after_vacation() {
    on_fake(async |server| {
        add_target(server).await;
        server.machine.fake().unwrap().hang(Op::RunTransfer);
        switch_off_for_days(server, 14).await;
        server.wait_for_why("backuptarget/cellar", "No backup has succeeded").await;
        server.start_observers().await;
        pass_minutes(server, 5).await;
        assert_eq!(["BackupOverdue", "backup-overdue"].map(|check| open_issue(server, check)), [None, None]);
        assert_eq!(find_job(server, "Backup").await["state"], "Running");
        server.advance_clock(Duration::from_hours(2));
        until(server, "the backup is overdue", || open_issue(server, "BackupOverdue").is_some()).await;
        assert_eq!(find_job(server, "Backup").await["state"], "Overdue");
    });
}

#[test]
fn fake_failing_pruning_is_an_issue_only_for_admins() {
    on_fake(async |server| {
        let machine = server.machine.fake().unwrap();
        add_target(server).await;
        machine.set_failing_transfers(&["prune".to_owned()]);
        for _ in 0..3 {
            server.advance_clock(Duration::from_secs(2));
            server.try_cli(&["backup", "now"]).await;
        }
        server.start_observers().await;
        until(server, "pruning is an issue", || open_issue(server, "pruning").is_some()).await;
        assert_eq!(find_job(server, "Pruning").await["state"], "Failing");

        let words = ["token", "create", "monitoring", "--role", "viewer", "--namespace", "*", "-o", "json"];
        let created: Value = serde_json::from_str(&server.cli(&words).await).unwrap();
        for path in ["/hearth/v1/jobs", "/hearth/v1/doctor", "/hearth/v1/overview"] {
            let request = http::Request::get(path).body(Vec::new()).unwrap();
            let as_admin = client(server).await.request_text(request).await.unwrap();
            let as_viewer = get_with_token(server, created["token"].as_str().unwrap(), path);
            assert!(as_admin.to_lowercase().contains("pruning"), "{path}: {as_admin}");
            assert!(
                as_viewer.starts_with('{') && !as_viewer.to_lowercase().contains("pruning"),
                "{path}: {as_viewer}"
            );
        }

        machine.set_failing_transfers(&[]);
        server.cli(&["backup", "now"]).await;
        until(server, "the issue has ended", || open_issue(server, "pruning").is_none()).await;
    });
}
