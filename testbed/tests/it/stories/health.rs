//! Something goes wrong with the machine: it becomes one issue, blocks what it must, and users hear of it once.

use std::time::Duration;

use hearth_backends::sensors::{Drive, DriveHealth, ErrorCounts, MountAccess, Pool, PoolProgram};
use hearth_engine::{Key, Query};
use hearth_kinds::HealthIssue;
use serde_json::{Value, json};

use super::grants::{folder_at, granted_app};
use crate::test_server::{TestServer, on_fake, web_app};

mod disks;
mod os_support;
mod overdue_jobs;
mod pending_updates;
mod phone_backup;
mod real_servers;
mod webhook;

use webhook::Webhook;

/// Lets the server's time run until the condition holds.
async fn until(server: &TestServer, what: &str, is_met: impl Fn() -> bool) {
    let poll = async || {
        server.advance_clock(Duration::from_secs(15));
        is_met().then_some(())
    };
    server.wait_for(what, poll).await;
}

async fn pass_minutes(server: &TestServer, minutes: i64) {
    let end = server.now().as_second() + 60 * minutes;
    until(server, "the time has passed", || server.now().as_second() > end).await;
}

/// The name of the issue with this check, while it lasts.
fn open_issue(server: &TestServer, check: &str) -> Option<String> {
    let issues = server.store().list(&Query::of::<HealthIssue>()).items;
    let issue =
        issues.iter().find(|it| it.status()["check"] == check && it.status()["resolvedAt"].is_null())?;
    Some(issue.name().to_owned())
}

fn set_drive(server: &TestServer, health: DriveHealth) {
    let (model, serial) = (Some("Example 4TB".into()), Some("ZX7F2K".into()));
    let drive = Drive {
        id: "naa.5000".into(),
        device: "/dev/sdb".into(),
        model,
        serial,
        temperature_celsius: None,
        health,
    };
    server.machine.fake().unwrap().set_drives(&[drive]);
}

fn object(kind: &str, namespace: &str, name: &str, spec: &Value) -> Value {
    let metadata = json!({ "name": name, "namespace": namespace });
    json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": metadata, "spec": spec })
}

#[test]
fn fake_failing_drive_is_sent_once_across_restarts() {
    on_fake(async |server| {
        let (webhook, heartbeat) = (Webhook::start(), Webhook::start());
        server.start_observers().await;
        server
            .apply(&object(
                "NotificationChannel",
                "household",
                "hook",
                &json!({ "webhook": { "url": webhook.url } }),
            ))
            .await;
        server.cli(&["notify", "add", "alive", "--heartbeat", &heartbeat.url]).await;
        until(server, "the heartbeat is called", || heartbeat.titles().len() > 2).await;

        set_drive(server, DriveHealth::Failing("reports that it is about to fail".into()));
        until(server, "the webhook is called", || !webhook.titles().is_empty()).await;
        for command in ["health", "status", "doctor"] {
            assert!(server.try_cli(&[command]).await.stdout.contains("serial number ZX7F2K"), "{command}");
        }
        // It sleeps, so nothing is known of it after the restart.
        set_drive(server, DriveHealth::Unknown("is asleep".into()));
        server.stop().await;
        let beats = heartbeat.titles().len();
        server.start().await;
        server.start_observers().await;
        pass_minutes(server, 11).await;
        assert_eq!((webhook.titles().len(), heartbeat.titles().len()), (1, beats));

        server.cli(&["health", "snooze", &open_issue(server, "drive").unwrap()]).await;
        assert!(server.cli(&["health"]).await.contains("snoozed until"));
        until(server, "the heartbeat goes on", || heartbeat.titles().len() > beats).await;
        set_drive(server, DriveHealth::Good);
        until(server, "the end is reported", || webhook.titles().len() > 1).await;
        assert_eq!(webhook.titles(), ["A disk is about to fail", "Resolved: A disk is about to fail"]);
        assert!(server.cli(&["health", "--all"]).await.contains("Resolved:\n  A disk is about to fail"));
        let problems = server.cli(&["history", "--problems"]).await;
        assert_eq!(problems.matches("A disk is about to fail\n    started ").count(), 1, "{problems}");
        assert!(problems.contains("resolved after "), "{problems}");
    });
}

#[test]
fn fake_unconfirmed_backup_key_is_sent_after_grace_period() {
    on_fake(async |server| {
        let webhook = Webhook::start();
        server.start_observers().await;
        let channel = json!({ "webhook": { "url": webhook.url } });
        server.apply(&object("NotificationChannel", "household", "hook", &channel)).await;
        let mut target = object("BackupTarget", "", "inside", &json!({ "folder": "/srv/backups" }));
        target["metadata"] = json!({ "name": "inside" });
        server.apply(&target).await;
        until(server, "it is an issue", || open_issue(server, "BackupKeyUnconfirmed").is_some()).await;
        let is_sent = || webhook.titles().iter().any(|title| title.contains("key"));
        pass_minutes(server, 5).await;
        assert!(!is_sent());
        until(server, "the reminder is sent", is_sent).await;
    });
}

#[test]
fn fake_damaged_drive_that_disappears_is_not_solved() {
    on_fake(async |server| {
        server.start_observers().await;
        set_drive(server, DriveHealth::Worn("has 8 sectors that it cannot read".into()));
        until(server, "it is an issue", || open_issue(server, "drive").is_some()).await;
        let name = open_issue(server, "drive").unwrap();
        server.cli(&["health", "snooze", &name]).await;
        server.machine.fake().unwrap().set_drives(&[]);
        until(server, "it is missed", || open_issue(server, "vanished").is_some()).await;
        pass_minutes(server, 5).await;
        assert!(server.try_cli(&["health"]).await.stdout.contains("A damaged disk is no longer detected"));
        server.cli(&["health", "snooze", &name]).await;
        until(server, "it is over", || open_issue(server, "vanished").is_none()).await;
    });
}

#[test]
fn fake_silent_source_of_releases_is_an_issue_after_days() {
    on_fake(async |server| {
        let machine = server.machine.fake().unwrap();
        server.start_observers().await;
        machine.change_releases(|releases| releases.is_unreachable = true);
        assert!(server.cli(&["machine", "updates", "--check"]).await.contains("unknown: cannot download"));
        assert!(!server.try_cli(&["doctor"]).await.stdout.contains("cannot download"));
        server.advance_clock(Duration::from_hours(72));
        until(server, "it is an issue", || open_issue(server, "update-source").is_some()).await;
        machine.change_releases(|releases| releases.is_unreachable = false);
        machine.publish_release("2.0.0");
        server.advance_clock(Duration::from_hours(6));
        until(server, "the version is found", || open_issue(server, "new-version").is_some()).await;
        until(server, "the issue is over", || open_issue(server, "update-source").is_none()).await;
        assert!(server.cli(&["machine", "update", "--yes"]).await.contains("Installed Hearth 2.0.0"));
    });
}

#[test]
fn fake_absent_channel_is_an_issue_and_catches_up() {
    on_fake(async |server| {
        let (absent, other) = (Webhook::start(), Webhook::start());
        absent.answer_with(503);
        server.start_observers().await;
        for (name, webhook) in [("absent", &absent), ("other", &other)] {
            let spec = json!({ "webhook": { "url": webhook.url }, "minimumSeverity": "Info" });
            server.apply(&object("NotificationChannel", "household", name, &spec)).await;
        }
        server
            .machine
            .fake()
            .unwrap()
            .change_vitals(|vitals| vitals.restart_for = Some(vec!["linux".into()]));
        until(server, "the other channel tells of it", || other.titles().len() == 2).await;
        assert_eq!(
            other.titles(),
            ["The machine needs a restart", "Notifications to absent are not being delivered"]
        );
        until(server, "its status says that no agent reports outages", || {
            let channel = server.store().get(&Key::new("NotificationChannel", "household", "other"));
            channel.is_some_and(|channel| channel.status()["outages"]["reason"] == "NoAgent")
        })
        .await;
        // Messages are sent from memory, so the store may have the issue only after the other channel.
        until(server, "it is an issue", || open_issue(server, "DeliveryFailed").is_some()).await;
        let test = server.try_cli(&["notify", "test", "absent"]).await;
        assert!(test.stderr.contains("127.0.0.1 responded with 503"), "{test:?}");

        absent.answer_with(200);
        until(server, "it works again", || open_issue(server, "DeliveryFailed").is_none()).await;
        assert_eq!(absent.titles(), ["The machine needs a restart"]);
    });
}

#[test]
fn fake_failed_test_of_a_channel_is_in_its_status() {
    on_fake(async |server| {
        let webhook = Webhook::start();
        webhook.answer_with(503);
        server.start_observers().await;
        let spec = json!({ "webhook": { "url": webhook.url }, "minimumSeverity": "Critical" });
        server.apply(&object("NotificationChannel", "household", "hook", &spec)).await;
        let reason = || server.get("NotificationChannel", "hook")["status"]["reason"].clone();
        until(server, "nothing is known to be wrong", || reason() == "InSync").await;
        server.try_cli(&["notify", "test", "hook"]).await;
        assert_eq!(reason(), "DeliveryFailed");
        pass_minutes(server, 1).await;
        assert_eq!(reason(), "DeliveryFailed");
        webhook.answer_with(200);
        until(server, "it works again", || reason() == "InSync").await;
    });
}

#[test]
fn fake_channel_without_its_secret_is_not_ready() {
    on_fake(async |server| {
        let webhook = Webhook::start();
        server.start_observers().await;
        // Nothing is critical, so no delivery reveals the problem.
        let spec = json!({ "webhook": { "urlSecret": "hook" }, "minimumSeverity": "Critical" });
        server.apply(&object("NotificationChannel", "household", "hook", &spec)).await;
        until(server, "it is an issue", || open_issue(server, "DeliveryFailed").is_some()).await;
        assert!(server.cli(&["get", "channels"]).await.contains("The Secret hook does not exist"));

        let (metadata, data) =
            (json!({ "name": "hook", "namespace": "household" }), json!({ "url": webhook.url }));
        server
            .apply(&json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": data }))
            .await;
        until(server, "it works", || open_issue(server, "DeliveryFailed").is_none()).await;
        assert_eq!(webhook.titles().len(), 0);
    });
}

#[test]
fn fake_channel_of_member_does_not_reach_the_machine() {
    on_fake(async |server| {
        let webhook = Webhook::start();
        server
            .apply(&json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": "ben" } }))
            .await;
        for host in ["127.0.0.1", "localhost", "[::ffff:127.0.0.1]", "2130706433"] {
            server.advance_clock(Duration::from_secs(5));
            let url = webhook.url.replace("127.0.0.1", host);
            let output = server.try_cli(&["notify", "add", "hook", "-n", "ben", "--webhook", &url]).await;
            assert!(output.stderr.contains("only admins can use servers on the local network"), "{output:?}");
        }
        assert_eq!(webhook.titles().len(), 0);
    });
}

#[test]
fn fake_errors_of_a_pool_last_until_they_are_reset() {
    on_fake(async |server| {
        let set_failed_writes = |failed_writes| {
            let errors = ErrorCounts { failed_writes, ..ErrorCounts::default() };
            let pool = Pool { errors, ..Pool::new("a".into(), "tank".into(), PoolProgram::Btrfs) };
            server.machine.fake().unwrap().change_vitals(|vitals| vitals.pools = vec![pool]);
        };
        server.start_observers().await;
        set_failed_writes(7);
        until(server, "it is an issue", || open_issue(server, "drive-errors").is_some()).await;
        pass_minutes(server, 5).await;
        assert!(server.try_cli(&["health"]).await.stdout.contains("7 write errors"));
        set_failed_writes(0);
        until(server, "it is over", || open_issue(server, "drive-errors").is_none()).await;
    });
}

#[test]
fn fake_full_disk_is_one_issue_with_its_name() {
    on_fake(async |server| {
        server.cli(&["disk", "add", "tank", "/dev/sdb"]).await;
        server.cli(&["disk", "folder", "photos", "tank"]).await;
        server.start_observers().await;
        server.machine.fake().unwrap().fill_disk("tank", true);
        until(server, "it is an issue", || open_issue(server, "data-disk").is_some()).await;
        until(server, "it is not Ready", || server.get("Disk", "/tank")["status"]["reason"] == "DiskFull")
            .await;
        let health = server.try_cli(&["health"]).await.stdout;
        assert!(health.contains("Disk tank is full") && !health.contains("The disk is full"), "{health}");
        assert!(!health.contains("/mnt/"), "{health}");
    });
}

#[test]
fn fake_read_only_disk_blocks_only_what_is_on_it() {
    on_fake(async |server| {
        let machine = server.machine.fake().unwrap();
        machine.mount_disk("/mnt/tank");
        server.apply(&folder_at("/mnt/tank")).await;
        let grant = json!({ "folders": [{ "folder": "films", "path": "/films", "access": "Write" }] });
        let mut player = granted_app(server, "player", grant).await;
        server.install(&player).await;
        server.start_observers().await;
        machine.set_mount("/mnt/tank", MountAccess::Refused);
        until(server, "it is an issue", || open_issue(server, "data-disk-writes").is_some()).await;
        assert!(server.try_cli(&["health"]).await.stdout.contains("Affects: app/player, folder/films"));

        player["metadata"]["name"] = "second".into();
        player["spec"]["slug"] = "second".into();
        let (refusal, issue) =
            (server.try_apply(&player).await.stderr, open_issue(server, "data-disk-writes").unwrap());
        assert!(refusal.contains(&format!("{issue}: Disk at /mnt/tank is read-only")), "{refusal}");
        server.apply(&web_app(server, "elsewhere").await).await;
        for verb in ["stop", "start", "delete"] {
            server.cli(&[verb, "app/player"]).await;
        }
        machine.set_mount("/mnt/tank", MountAccess::Writable);
        until(server, "it is over", || open_issue(server, "data-disk-writes").is_none()).await;
        server.apply(&player).await;
    });
}
