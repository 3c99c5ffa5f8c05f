//! Configs and secrets of a compose file are mounted as files that only the app's services can read.

use serde_json::{Value, json};

use crate::test_server::{TestServer, app, door_secret, on_real};

/// Texts that occur nowhere else.
const FIRST: &str = "open-sesame-41d0";
const SECOND: &str = "close-sesame-58ee";

#[test]
#[ignore = "needs the real machine"]
fn real_changed_configs_and_secrets_recreate_containers() {
    on_real(changed_configs_and_secrets_recreate_containers);
}

#[test]
#[ignore = "needs the real machine"]
fn real_mounted_directory_shows_only_its_files() {
    on_real(async |server| {
        let web = json!({
            "image": server.machine.image("web:1").await, "expose": ["8080"], "stop_grace_period": "1s",
            "volumes": ["./data:/data", "./site:/data/site:ro", "./site:/usr/share:ro"],
        });
        for names in [&["a", "b"][..], &["a"]] {
            let mut site = app("site", &json!({ "web": web }));
            let file = |name: &&str| json!({ "path": format!("site/{name}"), "content": "text" });
            site["spec"]["files"] = names.iter().map(file).collect();
            server.install(&site).await;
            let (machine, container) = (server.machine.real().unwrap(), server.docker_name("site-web"));
            for directory in ["/data/site", "/usr/share"] {
                let (_, listing) = machine.exec(&container, &["ls", "-A", directory]).await;
                assert_eq!(Vec::from_iter(listing.split_whitespace()), names, "{directory}");
                let (_, error) =
                    machine.exec(&container, &["sh", "-c", &format!("touch {directory}/new 2>&1")]).await;
                assert!(error.contains("Read-only"), "{error}");
            }
        }
    });
}

async fn changed_configs_and_secrets_recreate_containers(server: &TestServer) {
    server.apply(&door_secret(FIRST)).await;
    server.install(&door(server, "one", FIRST).await).await;
    let before = server.container("door-web").await.unwrap();
    let mounted: Vec<(&str, bool)> =
        before.mounts.iter().map(|mount| (mount.path.as_str(), mount.read_only)).collect();
    let expected = ["/etc/door.conf", "/etc/settings/hall", "/run/secrets/word", "/site/hall.sh"]
        .map(|path| (path, true));
    assert_eq!(mounted, expected);
    assert!(
        !before.env.values().any(|value| value.contains(FIRST)),
        "the secret is in a file and not in the environment"
    );
    assert_eq!(server.container("door-idle").await.unwrap().mounts, []);
    let idle = server.container_id("door-idle").await;

    // The health check expects the new secret in both files.
    server.apply(&door_secret(SECOND)).await;
    server
        .wait_for("the container is recreated with the new secret", async || {
            (server.container("door-web").await?.id != before.id).then_some(())
        })
        .await;
    server.apply(&door(server, "one", SECOND).await).await;
    server.wait_until_ready("door").await;

    let before = server.container_id("door-web").await;
    server.apply(&door(server, "two", SECOND).await).await;
    server
        .wait_for("the container is recreated with the new config", async || {
            (server.container("door-web").await?.id != before).then_some(())
        })
        .await;
    server.wait_until_ready("door").await;
    assert_eq!(
        server.count_events("Container", "door-web", "Drifted", "").await,
        0,
        "a changed spec is no manual change"
    );

    // A resync detects a manually changed file, and the container is recreated.
    let container = server.container("door-web").await.unwrap();
    let word = container.mounts.iter().find(|mount| mount.path == "/run/secrets/word").unwrap();
    server.machine.overwrite_mounted_file(&word.host_path, "by hand").await;
    server.resync().await;
    server.wait_for_event("Container", "door-web", "Drifted", "spec.files", 0).await;
    server
        .wait_for("the container is recreated with the correct secret", async || {
            (server.container("door-web").await?.id != container.id).then_some(())
        })
        .await;
    server.wait_until_ready("door").await;
    assert_eq!(server.container_id("door-idle").await, idle, "a service without these files keeps running");
    assert_secret_is_not_leaked(server).await;
}

/// An app whose health check compares its files with the expected values.
async fn door(server: &TestServer, hall: &str, word: &str) -> Value {
    let test = format!(
        "[ \"$$(cat /etc/settings/hall)\" = {hall} ] && [ \"$$(cat /run/secrets/word)\" = {word} ] && \
         [ \"$$(cat /etc/door.conf)\" = \"word = {word}\" ] && [ \"$$(stat -c %a /run/secrets/word)\" = 400 ] && \
         [ \"$$(/site/hall.sh)\" = {hall} ]"
    );
    let web = json!({
        "image": server.machine.image("web:1").await, "user": "1000:1000", "expose": ["8080"],
        "configs": [
            { "source": "conf", "target": "/etc/door.conf" },
            { "source": "hall", "target": "/etc/settings/hall", "mode": "0440", "uid": "1000", "gid": "1000" },
        ],
        "secrets": ["word"],
        "volumes": ["./site:/site:ro"],
        "healthcheck": { "test": ["CMD-SHELL", test], "interval": "1s", "timeout": "5s", "retries": 30 },
        "stop_grace_period": "1s",
    });
    let idle = json!({ "image": server.machine.image("web:1").await, "stop_grace_period": "1s" });
    let mut door = app("door", &json!({ "web": web, "idle": idle }));
    let compose = json!({
        "services": { "web": web, "idle": idle },
        "configs": { "conf": { "content": "word = ${WORD}" }, "hall": { "environment": "HALL" } },
        "secrets": { "word": { "environment": "WORD" } },
    });
    door["spec"]["compose"] = compose.to_string().into();
    door["spec"]["files"] =
        json!([{ "path": "site/hall.sh", "content": format!("#!/bin/sh\necho {hall}\n") }]);
    door["spec"]["values"] = json!([
        { "name": "WORD", "valueFrom": { "secretKeyRef": { "name": "door", "key": "word" } } },
        { "name": "HALL", "value": hall },
    ]);
    door
}

/// Asserts that the secret is in no object, history, event or output.
async fn assert_secret_is_not_leaked(server: &TestServer) {
    let mut texts: Vec<(String, String)> = Vec::new();
    for object in server.store().all().iter().filter(|object| object.kind != "Secret") {
        let mut value = object.to_value();
        // The health check of this story contains the secret itself.
        value["spec"]["compose"].take();
        value["spec"]["health"].take();
        texts.push((object.key().to_string(), value.to_string()));
    }
    for words in [&["why", "app/door"][..], &["events", "app/door"], &["history", "secret/door"]] {
        let output = server.try_cli(words).await;
        texts.push((words.join(" "), output.stdout + &output.stderr));
    }
    let events = server.store().events(&Default::default()).await.unwrap();
    texts.push(("events".into(), format!("{events:?}")));
    let container = server.container("door-web").await.unwrap();
    texts.push(("labels and variables".into(), format!("{:?}{:?}", container.labels, container.env)));
    for (location, text) in &texts {
        assert!(!text.contains(FIRST) && !text.contains(SECOND), "the secret is in {location}");
    }
}
