//! A changed secret recreates the containers that use it, and is never stored in plain text.

use std::path::Path;

use serde_json::{Value, json};

use crate::test_server::{TestServer, door_secret, on_real, web_app};

/// Texts that occur nowhere else.
const FIRST: &str = "open-sesame-7c1f";
const SECOND: &str = "close-sesame-93ab";

#[test]
#[ignore = "needs the real machine"]
fn real_changed_secret_replaces_containers_and_never_leaks() {
    on_real(changed_secret_replaces_containers_and_never_leaks);
}

async fn changed_secret_replaces_containers_and_never_leaks(server: &TestServer) {
    server.apply(&door_secret(FIRST)).await;
    let mut user = web_app(server, "user").await;
    let compose = user["spec"]["compose"].as_str().unwrap().to_owned();
    let mut compose: Value = serde_json::from_str(&compose).unwrap();
    compose["services"]["web"]["environment"]["DOOR"] = "${DOOR}".into();
    compose["services"]["web"]["environment"]["URL"] = "door://${DOOR}@host".into();
    user["spec"]["compose"] = compose.to_string().into();
    user["spec"]["values"] =
        json!([{ "name": "DOOR", "valueFrom": { "secretKeyRef": { "name": "door", "key": "word" } } }]);
    server.install(&user).await;
    server.install(&web_app(server, "bystander").await).await;
    let (before, bystander) =
        (server.container("user-web").await.unwrap(), server.container_id("bystander-web").await);
    assert_eq!(before.env["DOOR"], FIRST);
    assert_eq!(before.env["URL"], format!("door://{FIRST}@host"));

    server.apply(&door_secret(SECOND)).await;
    server
        .wait_for("the container has the new secret", async || {
            let container = server.container("user-web").await?;
            (container.env["DOOR"] == SECOND).then_some(())
        })
        .await;
    server.wait_until_ready("user").await;
    server.wait_until_served("user").await;
    assert_ne!(server.container_id("user-web").await, before.id);
    assert_eq!(server.container_id("bystander-web").await, bystander);
    assert_eq!(
        server.count_events("Container", "user-web", "Drifted", "").await,
        0,
        "a changed spec is no manual change"
    );

    server
        .machine
        .replace_container(&server.docker_name("user-web"), &crate::test_server::ContainerChange::Env)
        .await;
    server.wait_for_event("Container", "user-web", "Drifted", "", 0).await;
    server.wait_until_ready("user").await;
    assert_secret_is_not_leaked(server).await;
}

async fn assert_secret_is_not_leaked(server: &TestServer) {
    let mut texts: Vec<(String, String)> = Vec::new();
    for object in server.store().all().iter().filter(|object| object.kind != "Secret") {
        texts.push((object.key().to_string(), object.to_value().to_string()));
    }
    for object in server.store().all() {
        let history = server.store().history(&object.key()).await.unwrap();
        texts.push((format!("history of {}", object.key()), format!("{history:?}")));
    }
    let events = server.store().events(&Default::default()).await.unwrap();
    texts.push(("events".into(), format!("{events:?}")));
    for words in [
        &["diff", "app/user"][..],
        &["why", "app/user"],
        &["describe", "app/user"],
        &["events", "app/user"],
        &["history", "secret/door"],
        &["history", "app/user"],
        &["logs", "app/user"],
        &["get", "all", "-A", "-o", "yaml"],
    ] {
        let output = server.try_cli(words).await;
        texts.push((words.join(" "), output.stdout + &output.stderr));
    }
    let container = server.container("user-web").await.unwrap();
    texts.push(("labels".into(), format!("{:?}", container.labels)));
    for (location, text) in &texts {
        assert!(!contains_secret(text.as_bytes()), "the secret is in {location}");
    }
    server.stop().await;
    assert_no_file_contains_secret(&server.config.data_dir);
    server.start().await;
}

fn assert_no_file_contains_secret(folder: &Path) {
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            assert_no_file_contains_secret(&path);
        } else if path.is_file() {
            assert!(!contains_secret(&std::fs::read(&path).unwrap()), "the secret is in {}", path.display());
        }
    }
}

/// Whether bytes contain a secret as plain text or in base64.
fn contains_secret(bytes: &[u8]) -> bool {
    // The base64 of the whole values, as the API returns them.
    let encoded = ["b3Blbi1zZXNhbWUtN2MxZg", "Y2xvc2Utc2VzYW1lLTkzYWI"];
    [FIRST, SECOND]
        .iter()
        .chain(&encoded)
        .any(|word| bytes.windows(word.len()).any(|part| part == word.as_bytes()))
}
