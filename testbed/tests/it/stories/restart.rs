//! A server that is stopped or killed during an installation continues it and repeats nothing.

use hearth_engine::Query;

use crate::test_server::{TestServer, app, on_real, sample_services};

#[test]
#[ignore = "needs the real machine"]
fn real_killed_server_resumes_install_without_duplicates() {
    on_real(killed_server_resumes_install_without_duplicates);
}

async fn killed_server_resumes_install_without_duplicates(server: &TestServer) {
    server.apply(&app("trio", &sample_services(server).await)).await;
    let interruptions: [(&str, &str, &str); 4] = [
        ("Image", "", "an Image is created"),
        ("Container", "", "a Container is created"),
        ("Container", "trio-db", "the database runs"),
        ("Container", "trio-migrate", "the migration is completed"),
    ];
    for (index, (kind, name, condition)) in interruptions.into_iter().enumerate() {
        server
            .wait_for(condition, async || {
                let listed = server.store().list(&Query::of_kind(kind)).items;
                let of_the_app = listed.iter().filter(|object| !object.name().contains("caddy"));
                let matches = |object: &hearth_engine::Object| match name {
                    "" => true,
                    "trio-db" => object.name() == name && object.status()["state"] == "running",
                    _ => object.name() == name && !object.status()["completedAt"].is_null(),
                };
                of_the_app.into_iter().any(|object| matches(object)).then_some(())
            })
            .await;
        // Kill and graceful stop alternate.
        if index % 2 == 0 {
            server.abort().await;
            server.start().await;
        } else {
            server.restart().await;
        }
    }
    server.wait_until_ready("trio").await;
    server.wait_until_served("trio").await;

    let count = |kind: &str| server.store().list(&Query::of_kind(kind).in_namespace("household")).items.len();
    assert_eq!(["App", "Container", "Network", "Volume", "Route", "Revision"].map(count), [1, 3, 1, 2, 1, 1]);
    let folder = server.data_path("trio", "migrations");
    assert_eq!(server.machine.count_runs(&server.docker_name("trio-migrate"), &folder).await, 1);
    let mut listed: Vec<String> = server
        .backends
        .containers
        .list(None)
        .await
        .unwrap()
        .into_iter()
        .map(|container| container.name)
        .collect();
    listed.retain(|name| name.starts_with(&server.config.name_prefix));
    listed.sort();
    let mut expected =
        ["system/caddy", "trio-db", "trio-migrate", "trio-web"].map(|name| server.docker_name(name));
    expected.sort();
    assert_eq!(listed, expected);
    let (_, networks) = server.machine.resource_names().await;
    assert_eq!(networks, [server.docker_name("trio")]);
    let drifted = async |name: &str| server.count_events("Container", name, "Drifted", "").await;
    for name in ["trio-web", "trio-db", "trio-migrate"] {
        assert_eq!(drifted(name).await, 0, "{name}: an interrupted step is no manual change");
    }
    server.wait_until_idle().await;
    server.machine.start_recording().await;
    server.resync().await;
    assert_eq!(server.machine.recorded_changes().await, Vec::<String>::new());
}
