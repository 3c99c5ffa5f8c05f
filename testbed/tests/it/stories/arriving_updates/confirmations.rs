//! Updates that automatic updates leave to the user.

use std::time::Duration;

use hearth_controllers::apps::app::package_step_id;
use hearth_meta::labels::{ACCEPT_DATA_CHANGE, PACKAGE_VERSION, PULL_REQUESTED_AT};
use serde_json::{Value, json};

use super::super::new_versions::{check, edit, wait_for_status};
use super::{REPOSITORY, publish, read_output, upgrade_to};
use crate::test_server::{TestServer, on_fake};
use crate::third_party_controller::client;

/// Turns on automatic updates with a window that is open in every time zone, and moves the clock to the next night.
pub(super) async fn open_window(server: &TestServer) {
    let since_midnight = server.store().clock().now().as_second().unsigned_abs() % 86_400;
    server.advance_clock(Duration::from_secs(86_400 - since_midnight + 190 * 60));
    let auto =
        json!({ "policy": "Auto", "minimumAgeDays": 0, "window": { "start": "00:00", "end": "23:59" } });
    edit(server, move |app| app["spec"]["updates"] = auto.clone()).await;
    // If the policy began its sleep after the clock moved, only a change of the app wakes it within a minute.
    check(server).await;
}

#[test]
fn fake_update_waits_for_confirmation_if_package_says_so() {
    on_fake(async |server| {
        let (folder, image) = (tempfile::tempdir().unwrap(), format!("{REPOSITORY}:1.0.0"));
        publish(server, folder.path(), &image, json!({ "version": "1.0.0" })).await;
        server.cli(&["install", "notes", "--yes"]).await;
        let confirmations = json!([{ "olderThan": "1.0.0-2", "reason": "Empty the queue first." }]);
        let package = |version: &str| json!({ "version": version, "confirmUpdates": confirmations });
        publish(server, folder.path(), &image, package("1.0.0-2")).await;
        // A new build of the installed tag must wait too.
        server.machine.fake().unwrap().publish(&image).unwrap();
        check(server).await;

        open_window(server).await;
        server.wait_until_ready("notes").await;
        // The policy runs between two checks.
        check(server).await;
        assert_eq!(check(server).await.0["needsConfirmation"], true);
        let skipped = read_output(server, &["upgrade", "--all", "--yes"]).await;
        assert!(skipped.contains("was skipped"), "{skipped}");
        // A script that has not read the plan cannot start the update.
        let request = http::Request::post("/hearth/v1/namespaces/household/apps/notes/update");
        let request = request.header("content-type", "application/json").body(b"{}".to_vec()).unwrap();
        let refusal = client(server).await.request::<Value>(request).await.unwrap_err().to_string();
        assert!(refusal.contains("Before you update: Empty the queue first."), "{refusal}");
        let annotations = server.get("App", "notes")["metadata"]["annotations"].take();
        assert!(annotations[PACKAGE_VERSION] == "1.0.0" && annotations[PULL_REQUESTED_AT].is_null());
        let report = read_output(server, &["doctor"]).await;
        assert!(report.contains("automatic updates of notes are on hold"), "{report}");
        let plan = read_output(server, &["upgrade", "notes", "--dry-run"]).await;
        assert!(plan.contains("Before you update: Empty the queue first."), "{plan}");

        upgrade_to(server, "1.0.0-2").await;
        publish(server, folder.path(), &image, package("1.0.0-3")).await;
        open_window(server).await;
        let status = wait_for_status(server, "/update/toVersion", "1.0.0-3").await;
        assert_eq!(status["update"]["trigger"], "Auto");
    });
}

#[test]
fn fake_edited_image_waits_for_step_of_catalog_source() {
    on_fake(async |server| {
        let (folder, image) = (tempfile::tempdir().unwrap(), format!("{REPOSITORY}:1.0.0"));
        publish(server, folder.path(), &image, json!({ "version": "1.0.0" })).await;
        server.cli(&["install", "notes", "--yes"]).await;
        let steps = json!([{ "olderThan": "1.0.0-2", "reason": "Empty the queue first." }]);
        publish(server, folder.path(), &image, json!({ "version": "1.0.0-2", "confirmUpdates": steps }))
            .await;
        server.machine.fake().unwrap().publish(&format!("{REPOSITORY}:1.0.1")).unwrap();

        edit(server, |app| {
            app["spec"]["compose"] =
                app["spec"]["compose"].as_str().unwrap().replace(":1.0.0", ":1.0.1").into();
        })
        .await;
        let status = wait_for_status(server, "/reason", "InvalidSpec").await;
        assert!(status["message"].as_str().unwrap().contains("Empty the queue first"), "{status}");
        edit(server, |app| {
            app["metadata"]["annotations"][ACCEPT_DATA_CHANGE] = package_step_id("1.0.0-2").into()
        })
        .await;
        wait_for_status(server, "/update/phase", "Succeeded").await;
    });
}
