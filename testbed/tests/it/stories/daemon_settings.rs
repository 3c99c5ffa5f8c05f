//! Apps and the proxy run on a Docker whose `daemon.json` adds to every request, and from an image whose paths Docker
//! rewrites. None of that is a difference, and real drift is still found.

use serde_json::{Value, json};

use crate::test_server::{ContainerChange, Dockerd, TestServer, app, on_docker_with};

fn unusual_settings() -> Value {
    json!({
        "log-driver": "json-file", "log-opts": { "compress": "true", "tag": "{{.Name}}", "max-size": "1m", "max-file": "2" },
        "default-ulimits": { "nofile": ulimit("nofile", 4000), "core": ulimit("core", 0) },
        "default-shm-size": "128M", "default-ipc-mode": "shareable", "default-cgroupns-mode": "private",
        "init": true, "no-new-privileges": true, "mtu": 1400,
        "dns": ["127.0.0.1"], "dns-search": ["home.test"], "dns-opts": ["ndots:2"],
        "runtimes": { "other": { "path": "runc" } }, "default-runtime": "other",
    })
}

fn ulimit(name: &str, value: u32) -> Value {
    json!({ "Name": name, "Soft": value, "Hard": value })
}

/// The sample with `WORKDIR /tmp/` and `VOLUME /run/cache/`. Docker's classic builder would remove the slashes.
async fn image_with_slashes(server: &TestServer, dockerd: &Dockerd) -> &'static str {
    let sample = server.machine.pulled_image("web:1").await;
    dockerd.run(&format!(
        r#"docker create --name sample {sample}
        curl --silent --fail --unix-socket "${{DOCKER_HOST#unix://}}" --header 'Content-Type: application/json' \
            --data '{{"WorkingDir": "/tmp/", "Volumes": {{"/run/cache/": {{}}}}}}' \
            'http://docker/commit?container=sample&repo=127.0.0.1:1/slashes&tag=1'
        test "$(docker image inspect --format '{{{{.Config.WorkingDir}}}}' 127.0.0.1:1/slashes:1)" = /tmp/"#
    ));
    "127.0.0.1:1/slashes:1"
}

fn page(image: &str, ulimits: &Value) -> Value {
    let web = json!({ "image": image, "expose": ["8080"], "ulimits": ulimits, "stop_grace_period": "1s" });
    app("page", &json!({ "web": web }))
}

/// Waits until the app runs, and asserts how many containers that took.
async fn assert_created(server: &TestServer, times: i64) {
    server.wait_for_event("Container", "page-web", "Created", "", times - 1).await;
    server.wait_until_ready("page").await;
    server.wait_until_served("page").await;
    server.resync().await;
    for (kind, name, times) in
        [("Container", "page-web", times), ("Container", "system/caddy", 1), ("Network", "page", 1)]
    {
        assert_eq!(server.count_events(kind, name, "Created", "").await, times, "{name}");
        assert_eq!(server.get(kind, name)["status"]["baseline"]["deviations"], Value::Null, "{name}");
    }
}

#[test]
#[ignore = "needs the real machine"]
fn real_settings_of_daemon_are_no_difference() {
    on_docker_with(&unusual_settings(), async |server, dockerd| {
        let image = image_with_slashes(server, dockerd).await;
        server.apply(&page(image, &json!({ "nofile": 1000 }))).await;
        assert_created(server, 1).await;
        let host =
            server.machine.real().unwrap().inspect(&server.docker_name("page-web")).await["HostConfig"]
                .take();
        assert_eq!(host["LogConfig"]["Config"]["compress"], "true");
        assert_eq!((&host["Ulimits"][1], &host["Runtime"]), (&ulimit("core", 0), &json!("other")));

        dockerd.run(&format!("docker update --cpu-shares 100 {}", server.docker_name("page-web")));
        server.wait_for_event("Container", "page-web", "Drifted", "cpu shares 100", 0).await;
        assert_created(server, 2).await;
    });
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_ulimits_of_daemon_and_of_app_stay_apart() {
    on_docker_with(&unusual_settings(), async |server, dockerd| {
        let (image, name) = (server.machine.image("web:1").await, server.docker_name("page-web"));
        server.apply(&page(&image, &json!({ "nofile": 1000 }))).await;
        assert_created(server, 1).await;

        // New defaults show in existing containers too.
        dockerd.stop().await;
        let mut settings = unusual_settings();
        settings["default-ulimits"]["msgqueue"] = ulimit("msgqueue", 8192);
        dockerd.configure(&settings);
        dockerd.spawn_daemon();
        dockerd.wait_until_ready().await;
        server.restart().await;
        assert_created(server, 1).await;

        server.apply(&page(&image, &json!({}))).await;
        assert_created(server, 2).await;
        assert_eq!(server.machine.real().unwrap().exec(&name, &["sh", "-c", "ulimit -n"]).await.1, "4000\n");

        server.cli(&["pause", "app/page", "--for", "10m"]).await;
        server.machine.replace_container(&name, &ContainerChange::Env).await;
        server.cli(&["resume", "app/page"]).await;
        server.wait_for_event("Container", "page-web", "Drifted", "BY_HAND", 0).await;
        assert_created(server, 3).await;
    });
}
