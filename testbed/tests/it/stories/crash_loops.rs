//! Crash loops are reported, and only Docker restarts the containers. Completed jobs are not repeated.

use serde_json::{Value, json};

use crate::test_server::{TestServer, app, on_fake, on_real, sample_services, web_app};

/// A text that occurs nowhere else.
const SECRET: &str = "swordfish-51d0";

#[test]
#[ignore = "long"]
fn long_fake_crash_loop_is_reported_with_last_log_lines() {
    on_fake(crash_loop_is_reported_with_last_log_lines);
}

#[test]
#[ignore = "needs the real machine"]
fn real_crash_loop_is_reported_with_last_log_lines() {
    on_real(crash_loop_is_reported_with_last_log_lines);
}

async fn crash_loop_is_reported_with_last_log_lines(server: &TestServer) {
    server
        .apply(&json!({
            "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "door", "namespace": "household" },
            "stringData": { "word": SECRET },
        }))
        .await;
    let mut services = sample_services(server).await;
    services["web"]["environment"]["DOOR"] = "${DOOR}".into();
    services["web"]["command"] = json!(["sh", "-c", "echo cannot open db with $$DOOR; exit 3"]);
    server.apply(&with_secret(&services)).await;
    server
        .wait_for("the crash loop is reported", async || {
            (server.find("App", "trio")?.status()["reason"] == "CrashLoopBackOff").then_some(())
        })
        .await;
    assert_eq!(server.summary("App", "trio"), "Degraded");
    let status = server.get("Container", "trio-web")["status"].clone();
    assert!(status["restarts"].as_i64() > Some(4), "{status}");
    assert_eq!(status["exitCode"], 3);
    for verb in ["why", "describe"] {
        for object in ["app/trio", "container/trio-web"] {
            let output = server.cli(&[verb, object]).await;
            assert!(output.contains("cannot open db with (redacted)"), "{output}");
            assert!(output.contains("keeps crashing") && !output.contains(SECRET), "{output}");
        }
    }
    // Everybody who may see the container may read its status, but not its log.
    assert!(!status.to_string().contains("cannot open db"), "{status}");
    let everything: Vec<Value> = server.store().all().iter().map(|object| object.to_value()).collect();
    let open = |object: &&Value| object["kind"] != "Secret" && object.to_string().contains(SECRET);
    assert_eq!(everything.iter().find(open), None);

    // A restarted server reports nothing twice, and starts no container.
    server.restart().await;
    server.resync().await;
    assert_eq!(server.summary("App", "trio"), "Degraded");
    let count = async |reason: &str| server.count_events("Container", "trio-web", reason, "").await;
    assert_eq!((count("CrashLoopBackOff").await, count("CrashLoopOver").await), (1, 0));
    assert_eq!(count("Started").await, 1, "only Docker restarts the container");

    services["web"].as_object_mut().unwrap().remove("command");
    server.apply(&with_secret(&services)).await;
    server.wait_until_ready("trio").await;
    server.wait_until_served("trio").await;
    assert_eq!((count("CrashLoopBackOff").await, count("CrashLoopOver").await), (1, 1));
    assert!(server.get("Container", "trio-web")["status"]["crashLoop"].is_null());
}

#[test]
#[ignore = "needs the real machine"]
fn real_lack_of_memory_is_named_while_it_runs_again() {
    on_real(async |server| {
        // Only the first run asks for too much, so Docker's inspection soon shows nothing of it.
        // It ends a little after the kill, since a busy Docker otherwise misses the cause now and then.
        let script = "[ -e /data/ran ] && exec sleep 1000; touch /data/ran; \
            dd if=/dev/zero of=/dev/null bs=200M count=1; code=$$?; sleep 3; exit $$code";
        let image = server.machine.image("web:1").await;
        let hog = json!({
            "image": image, "command": ["sh", "-c", script], "volumes": ["./data:/data"], "mem_limit": "32m",
            "restart": "unless-stopped", "healthcheck": { "test": "false", "interval": "1h" }, "stop_grace_period": "1s",
        });
        server.apply(&app("hog", &json!({ "main": hog }))).await;
        let runs_again = async || {
            let status = server.find("Container", "hog-main")?.status().clone();
            (status["state"] == "running" && status["restarts"] == 1).then_some(status)
        };
        let status = server.wait_for("it runs again", runs_again).await;
        assert_eq!(
            (&status["exitCode"], &status["lastExit"]["outOfMemory"]),
            (&json!(137), &json!(true)),
            "{status}"
        );
        let why = server.wait_for_why("app/hog", "too much memory").await;
        assert!(why.contains("memory limit of 32Mi with `hearth set app/hog"), "{why}");
    });
}

fn with_secret(services: &Value) -> Value {
    let mut app = app("trio", services);
    app["spec"]["values"] =
        json!([{ "name": "DOOR", "valueFrom": { "secretKeyRef": { "name": "door", "key": "word" } } }]);
    app
}

#[test]
#[ignore = "long"]
fn long_fake_recovered_crash_loop_ends_after_five_minutes() {
    on_fake(recovered_crash_loop_ends_after_five_minutes);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_recovered_crash_loop_ends_after_five_minutes() {
    on_real(recovered_crash_loop_ends_after_five_minutes);
}

async fn recovered_crash_loop_ends_after_five_minutes(server: &TestServer) {
    server.install(&web_app(server, "page").await).await;
    let name = server.docker_name("page-web");
    let id = server.container_id("page-web").await;
    for death in 1..=6 {
        server.machine.crash(&name).await;
        server
            .wait_for("Docker has restarted the container", async || {
                let state = server.container("page-web").await?.state;
                (state.running && state.restarts == death).then_some(())
            })
            .await;
    }
    server
        .wait_for("the crash loop is reported", async || {
            (server.find("App", "page")?.status()["reason"] == "CrashLoopBackOff").then_some(())
        })
        .await;
    // The app is degraded and responds.
    server.wait_until_served("page").await;
    assert_eq!(server.summary("App", "page"), "Degraded");
    for _ in 0..3 {
        server.advance_minutes(1).await;
        assert_eq!(server.summary("App", "page"), "Degraded");
    }
    server.advance_minutes(2).await;
    server.wait_until_ready("page").await;
    server.wait_until_served("page").await;
    server.advance_minutes(3).await;
    let count = async |reason: &str| server.count_events("Container", "page-web", reason, "").await;
    assert_eq!((count("CrashLoopBackOff").await, count("CrashLoopOver").await), (1, 1));
    assert_eq!(server.container_id("page-web").await, id);
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_completed_job_is_not_repeated() {
    on_real(completed_job_is_not_repeated);
}

async fn completed_job_is_not_repeated(server: &TestServer) {
    let services = sample_services(server).await;
    server.install(&app("trio", &services)).await;
    let folder = server.data_path("trio", "migrations");
    let runs = async || server.machine.count_runs(&server.docker_name("trio-migrate"), &folder).await;
    assert_eq!(runs().await, 1);
    let before = server.get("Container", "trio-migrate");
    server.cli(&["delete", "container/trio-migrate", "--yes"]).await;
    server
        .wait_for("the object is recreated", async || {
            let now = server.find("Container", "trio-migrate")?;
            (now.uid() != before["metadata"]["uid"]).then_some(())
        })
        .await;
    server.wait_until_ready("trio").await;
    assert!(server.container("trio-migrate").await.is_none(), "the container was deleted with its object");
    let now = server.get("Container", "trio-migrate");
    assert_eq!(now["status"]["completedAt"], before["status"]["completedAt"]);
    assert_eq!(runs().await, 1);
    // A changed job runs again.
    let mut changed = services.clone();
    changed["migrate"]["environment"] = json!({ "WORK_SECONDS": "0" });
    server.apply(&app("trio", &changed)).await;
    server.wait_for("the changed job has run", async || (runs().await == 2).then_some(())).await;
    server.wait_until_ready("trio").await;
}
