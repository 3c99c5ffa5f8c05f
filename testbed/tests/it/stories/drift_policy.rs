//! The drift policy decides whether manual changes are reverted or only reported. A pause keeps them, too.

use hearth_backends::volumes::{DataDir, DataDirState};
use serde_json::{Value, json};

use crate::test_server::{ContainerChange, TestServer, on_real, web_app};

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_drift_policy_decides_between_repair_and_report() {
    on_real(drift_policy_decides_between_repair_and_report);
}

async fn drift_policy_decides_between_repair_and_report(server: &TestServer) {
    let mut declared = web_app(server, "page").await;
    declared["spec"]["driftPolicy"] = "Report".into();
    server.install(&declared).await;
    server.wait_until_served("page").await;
    let volume = |policy: &str| {
        json!({
            "apiVersion": "hearth.dev/v1", "kind": "Volume", "metadata": { "name": "volume", "namespace": "household" },
            "spec": { "instance": "volume", "path": "photos", "mode": "0750", "driftPolicy": policy },
        })
    };
    server.apply(&volume("Report")).await;
    server.wait_for_summary("Volume", "volume", "Ready").await;
    let data_dir = DataDir { instance: "volume".into(), path: "photos".into() };

    server.machine.replace_container(&server.docker_name("page-web"), &ContainerChange::Env).await;
    server.machine.chmod(&data_dir, 0o777).await;
    server.resync().await;
    for (kind, name, field, label) in [
        ("Container", "page-web", "spec.env[BY_HAND]", "Environment variable BY_HAND"),
        ("Volume", "volume", "spec.mode", "Permissions"),
    ] {
        server.wait_for_summary(kind, name, "NeedsYou").await;
        let status = server.get(kind, name)["status"].clone();
        assert_eq!(status["reason"], "Drifted", "{kind} {name}");
        let difference = &status["differences"][0];
        assert_eq!(
            (&difference["field"], &difference["state"]),
            (&Value::from(field), &Value::from("Drifted"))
        );
        assert!(difference["since"].is_string());
        let output = server.why(&format!("{}/{name}", kind.to_lowercase())).await;
        assert!(output.contains(label), "{output}");
    }
    let id = server.container_id("page-web").await;
    server.machine.start_recording().await;
    server.resync().await;
    // Longer than the resync interval.
    server.advance_minutes(11).await;
    assert_eq!(
        server.machine.recorded_changes().await,
        Vec::<String>::new(),
        "a reported change is not reverted"
    );
    assert_eq!(server.container_id("page-web").await, id);
    assert_eq!(mode(server, &data_dir).await, 0o777);

    // During a pause no change is reverted.
    for object in ["container/page-web", "volume/volume"] {
        server.cli(&["pause", object, "--for", "30m"]).await;
    }
    declared["spec"]["driftPolicy"] = "Enforce".into();
    server.apply(&declared).await;
    server.apply(&volume("Enforce")).await;
    server.wait_for_summary("Container", "page-web", "Paused").await;
    server.resync().await;
    assert_eq!(server.container_id("page-web").await, id);
    assert_eq!(mode(server, &data_dir).await, 0o777);

    for object in ["container/page-web", "volume/volume"] {
        server.cli(&["resume", object]).await;
    }
    server
        .wait_for("the directory has the mode of the spec", async || {
            (mode(server, &data_dir).await == 0o750).then_some(())
        })
        .await;
    server
        .wait_for("the container matches its spec", async || {
            let container = server.container("page-web").await?;
            (container.state.running && !container.env.contains_key("BY_HAND")).then_some(())
        })
        .await;
    server.wait_until_ready("page").await;
    server.wait_until_served("page").await;
    server.wait_for_summary("Volume", "volume", "Ready").await;
    assert_eq!(server.get("Container", "page-web")["status"]["differences"], Value::Null);
}

async fn mode(server: &TestServer, data_dir: &DataDir) -> u32 {
    match server.data_dir_state(data_dir).await {
        DataDirState::Present(observed) => observed.mode,
        other => panic!("{other:?}"),
    }
}
