//! Manual changes that a user reverts or accepts, and changes that conflict with another program.

use hearth_backends::volumes::{DataDir, DataDirState};
use hearth_cli::exit::Exit;
use serde_json::json;

use crate::test_server::{ContainerChange, TestServer, on_fake, on_real, web_app};

#[test]
#[ignore = "needs the real machine"]
fn real_reported_volume_change_is_reverted_or_accepted() {
    on_real(reported_volume_change_is_reverted_or_accepted);
}

async fn reported_volume_change_is_reverted_or_accepted(server: &TestServer) {
    server.apply(&json!({
        "apiVersion": "hearth.dev/v1", "kind": "Volume", "metadata": { "name": "shelf", "namespace": "household" },
        "spec": { "instance": "shelf", "path": "films", "mode": "0750", "driftPolicy": "Report" },
    }))
    .await;
    server.wait_for_summary("Volume", "shelf", "Ready").await;
    let data_dir = DataDir { instance: "shelf".into(), path: "films".into() };
    let mode = async || match server.data_dir_state(&data_dir).await {
        DataDirState::Present(observed) => observed.mode,
        other => panic!("{other:?}"),
    };
    let changed = async |bits: u32| {
        server.machine.chmod(&data_dir, bits).await;
        server.resync().await;
        server.wait_for_summary("Volume", "shelf", "NeedsYou").await;
        let field = format!("spec.mode: observed {bits:04o}, desired 0750");
        server.wait_for_event("Volume", "shelf", "DriftReported", &field, 0).await;
        server.get("Volume", "shelf")["status"]["drift"]["id"].as_str().unwrap().to_owned()
    };

    let first = changed(0o777).await;
    let output = server.try_cli(&["diff", "volume/shelf"]).await;
    assert_eq!(output.exit, Exit::Differs, "{output:?}");
    let suggestion = format!("hearth drift revert volume/shelf --id {first}");
    assert!(output.stderr.contains(&suggestion), "{output:?}");
    assert!(server.cli(&["drift", "list"]).await.contains("volume/shelf"));
    assert_eq!(
        server.try_cli(&["drift", "keep", "volume/shelf"]).await.exit,
        Exit::Usage,
        "needs a confirmation"
    );
    server.advance_minutes(15).await;
    assert_eq!(mode().await, 0o777, "the change is kept until a user decides");

    let second = changed(0o700).await;
    for verb in ["revert", "keep"] {
        let output = server.try_cli(&["drift", verb, "volume/shelf", "--id", &first]).await;
        assert_eq!(output.exit, Exit::Conflict, "{output:?}");
        assert!(
            output.stderr.contains("observed 0700, desired 0750"),
            "shows the current difference: {output:?}"
        );
    }
    server.cli(&["drift", "revert", "volume/shelf", "--id", &second]).await;
    server.wait_for("the mode is restored", async || (mode().await == 0o750).then_some(())).await;
    server.wait_for_summary("Volume", "shelf", "Ready").await;

    // A decision applies to one change. The same change again needs a new one.
    let third = changed(0o700).await;
    server.advance_minutes(15).await;
    assert_eq!(mode().await, 0o700);
    server.cli(&["drift", "keep", "volume/shelf", "--dry-run"]).await;
    assert_eq!(server.get("Volume", "shelf")["spec"]["mode"], "0750");
    server.cli(&["drift", "keep", "volume/shelf", "--id", &third]).await;
    server.wait_for_summary("Volume", "shelf", "Ready").await;
    assert_eq!((mode().await, &server.get("Volume", "shelf")["spec"]["mode"]), (0o700, &json!("0700")));
    let history = server.cli(&["history", "volume/shelf"]).await;
    for line in ["spec.mode  0750 → 0700", "metadata.annotations[hearth.dev/put-back-at]", "by admin (api)"]
    {
        assert!(history.contains(line), "{line} in {history}");
    }
    server.wait_for_event("Volume", "shelf", "DriftAccepted", "admin accepted", 0).await;

    // A change during a pause can be accepted, too. Otherwise it would be reverted after the pause.
    server.apply(&json!({
        "apiVersion": "hearth.dev/v1", "kind": "Volume", "metadata": { "name": "shelf", "namespace": "household" },
        "spec": { "instance": "shelf", "path": "films", "mode": "0700", "driftPolicy": "Enforce" },
    }))
    .await;
    server.wait_for_summary("Volume", "shelf", "Ready").await;
    server.cli(&["pause", "volume/shelf", "--for", "1h"]).await;
    server.machine.chmod(&data_dir, 0o711).await;
    server.resync().await;
    server
        .wait_for("the change is reported", async || {
            (server.get("Volume", "shelf")["status"]["drift"] != json!(null)).then_some(())
        })
        .await;
    server.cli(&["drift", "keep", "volume/shelf", "--yes"]).await;
    server.cli(&["resume", "volume/shelf"]).await;
    server.wait_for_summary("Volume", "shelf", "Ready").await;
    server.wait_until_idle().await;
    assert_eq!((mode().await, &server.get("Volume", "shelf")["spec"]["mode"]), (0o711, &json!("0711")));
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_added_variable_of_app_container_cannot_be_kept() {
    on_real(added_variable_of_app_container_cannot_be_kept);
}

async fn added_variable_of_app_container_cannot_be_kept(server: &TestServer) {
    let mut app = web_app(server, "page").await;
    app["spec"]["driftPolicy"] = "Report".into();
    server.install(&app).await;
    server.machine.replace_container(&server.docker_name("page-web"), &ContainerChange::Env).await;
    server.wait_for_summary("Container", "page-web", "NeedsYou").await;
    server.wait_for_why("app/page", "container/page-web").await;
    let altered = server.container_id("page-web").await;
    let output = server.try_cli(&["drift", "keep", "container/page-web", "--yes"]).await;
    assert_eq!(output.exit, Exit::Rejected, "{output:?}");
    assert!(output.stderr.contains("may be a secret"), "{output:?}");
    assert_eq!(server.container_id("page-web").await, altered);
    server.cli(&["drift", "revert", "container/page-web", "--yes"]).await;
    server
        .wait_for("the container matches its spec", async || {
            let now = server.container("page-web").await?;
            (now.state.running && !now.env.contains_key("BY_HAND")).then_some(())
        })
        .await;
    server.wait_until_ready("page").await;
    server.wait_until_served("page").await;

    // Stopped and removed containers are restored at once under every policy.
    for remove in [false, true] {
        let name = server.docker_name("page-web");
        if remove {
            server.machine.remove(&name).await
        } else {
            server.machine.stop(&name).await
        }
        server.wait_until_served("page").await;
        server.wait_until_ready("page").await;
    }
}

#[test]
fn fake_memory_limit_is_reverted_or_kept_during_pause() {
    on_fake(memory_limit_is_reverted_or_kept_during_pause);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_memory_limit_is_reverted_or_kept_during_pause() {
    on_real(memory_limit_is_reverted_or_kept_during_pause);
}

async fn memory_limit_is_reverted_or_kept_during_pause(server: &TestServer) {
    let mut app = web_app(server, "page").await;
    app["spec"]["resources"] = json!({ "memoryLimit": "256Mi" });
    server.install(&app).await;
    server.cli(&["pause", "app/page", "--for", "1h"]).await;
    let limit_memory = async || {
        server.machine.limit_memory(&server.docker_name("page-web"), 64 << 20).await;
        server.resync().await;
        server.wait_for_summary("Container", "page-web", "Paused").await;
    };
    let runs_with = async |bytes: i64| {
        let is_done = async || {
            let container = server.container("page-web").await?;
            let is_clean = container.state.running && container.unmanaged_settings.is_empty();
            (is_clean && container.memory_bytes == Some(bytes)).then_some(())
        };
        server.wait_for("the container runs with the limit", is_done).await;
        server.wait_for_summary("Container", "page-web", "Ready").await;
    };

    limit_memory().await;
    let output = server.try_cli(&["diff", "page"]).await;
    assert!(output.exit == Exit::Differs && output.stdout.contains(": 256 MiB → 64 MiB"), "{output:?}");
    // Recreating a container takes several steps, and the pause must not stop any of them.
    server.cli(&["drift", "revert", "container/page-web", "--yes"]).await;
    runs_with(256 << 20).await;

    limit_memory().await;
    server.cli(&["drift", "keep", "container/page-web", "--yes"]).await;
    for (kind, name, limit) in [("App", "page", "64Mi"), ("Container", "page-web", "67108864")] {
        assert_eq!(server.get(kind, name)["spec"]["resources"]["memoryLimit"], limit);
    }
    server.cli(&["resume", "app/page"]).await;
    runs_with(64 << 20).await;
    server.wait_until_ready("page").await;
}

#[test]
#[ignore = "long"]
fn long_fake_repeated_conflicting_change_slows_down_repair() {
    on_fake(repeated_conflicting_change_slows_down_repair);
}

async fn repeated_conflicting_change_slows_down_repair(server: &TestServer) {
    server.install(&web_app(server, "page").await).await;
    let name = server.docker_name("page-web");
    let mut held = 0;
    for _ in 0..10 {
        server.machine.replace_container(&name, &ContainerChange::Env).await;
        server
            .wait_for("the change was reverted or held", async || {
                let is_repaired = !server.container("page-web").await?.env.contains_key("BY_HAND");
                let is_held = server.get("Container", "page-web")["status"]["reason"] == "ConflictingWriters";
                (is_repaired || is_held).then_some(())
            })
            .await;
        if server.get("Container", "page-web")["status"]["reason"] == "ConflictingWriters" {
            held += 1;
        }
        server.advance_minutes(6).await;
    }
    // From the eighth repair within an hour, the delay is longer than the interval between the changes.
    assert!((1..=3).contains(&held), "{held} of 10 repairs were held back");
    server.machine.replace_container(&name, &ContainerChange::Env).await;
    server.wait_for_why("app/page", "Another program keeps changing spec.env[BY_HAND]").await;
    let status = server.get("Container", "page-web")["status"].clone();
    assert!(status["drift"]["count"].as_i64().unwrap() >= 6, "{status}");
    let rows = server.events("Container", "page-web").await;
    assert_eq!(
        rows.iter().filter(|row| row.event.reason == "ConflictingWriters").count(),
        1,
        "one event for the whole conflict"
    );

    // Stopped and removed containers are still restored at once.
    server.machine.stop(&name).await;
    server.wait_until_served("page").await;
    server.wait_until_ready("page").await;
    server.machine.replace_container(&name, &ContainerChange::Env).await;
    server.wait_for_summary("Container", "page-web", "NeedsYou").await;
    server.machine.remove(&name).await;
    server.wait_until_served("page").await;
    server.wait_until_ready("page").await;

    // After an hour without conflict, the next change is reverted at once.
    server.advance_minutes(62).await;
    let drifted = server.count_events("Container", "page-web", "Drifted", "").await;
    server.machine.replace_container(&name, &ContainerChange::Env).await;
    server.wait_for_event("Container", "page-web", "Drifted", "", drifted).await;
    server.wait_until_ready("page").await;
    assert_eq!(server.get("Container", "page-web")["status"]["drift"], json!(null));
}
