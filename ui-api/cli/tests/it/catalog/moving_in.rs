//! Apps that move in from a machine on which other projects run, and attempts that fail.

use hearth_backends::other_containers::OtherContainer;
use hearth_backends::other_files::OtherPath;
use hearth_backends::{BackendError, Op};
use hearth_cli::exit::Exit;
use serde_json::json;

use super::{assert_contains, get, run};
use crate::full_server::FullServer;

/// Its image is `example/NAME:1`, which exposes port 8080. It publishes 8085, and is in the network `shared`.
fn add_original(server: &FullServer, name: &str, variable: &str) {
    let (image, path) = (format!("example/{name}:1"), format!("/opt/{name}"));
    let container = json!({
        "Id": "0123456789ab", "Name": format!("/{name}"), "State": { "Running": true },
        "Config": { "Image": image, "Env": [variable], "ExposedPorts": { "8080/tcp": {} } },
        "HostConfig": { "RestartPolicy": { "Name": "always" }, "PortBindings": { "8085/tcp": [{ "HostPort": "8085" }] } },
        "Mounts": [{ "Type": "bind", "Source": path, "Destination": "/config", "RW": true }],
        "NetworkSettings": { "Networks": { "shared": {} } },
    });
    server.machine.change_originals(|originals| {
        let original = OtherContainer { container, reference: image, ..OtherContainer::default() };
        originals.containers.insert(format!("container:{name}"), vec![original]);
        originals
            .paths
            .insert(path, OtherPath::Directory { bytes: 9, is_partial: false, folder_problem: None });
    });
}

fn is_running(server: &FullServer, name: &str) -> bool {
    server.machine.change_originals(|all| all.containers[&format!("container:{name}")][0].state().running)
}

#[tokio::test(flavor = "multi_thread")]
async fn app_with_a_caller_moves_only_if_that_is_accepted() {
    let server = FullServer::start().await;
    add_original(&server, "loader", "TZ=UTC");
    add_original(&server, "series", "LOADER_URL=http://loader:8085");
    add_original(&server, "notes", "TZ=UTC");

    let refusal = run(&server, "import --running loader --yes", Exit::Rejected).await;
    assert_contains(&refusal, &["series calls loader", "--accept-loss series", "shares with notes"]);
    let refusal = run(&server, "import --running series --yes", Exit::Rejected).await;
    assert_contains(&refusal, &["The app calls loader", "--accept-loss loader"]);
    assert!(is_running(&server, "loader") && is_running(&server, "series"));

    run(&server, "import --running loader --yes --accept-loss series --timeout 40s", Exit::Done).await;
    assert!(!is_running(&server, "loader"));
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn failed_attempt_is_repeated_with_other_answers() {
    let server = FullServer::start().await;
    add_original(&server, "loader", "TZ=UTC");
    let plan = run(&server, "import --running loader --dry-run", Exit::Done).await;
    assert_contains(&plan, &["leads to port 8085 of loader; --main-port"]);

    server.machine.fail_next(Op::CopyOtherPath, BackendError::Failed("input/output error".into()));
    run(&server, "import --running loader --yes --main-port 8080 --timeout 40s", Exit::Unhealthy).await;
    assert!(is_running(&server, "loader"));
    let first = get(&server, "app/loader").await;
    assert_eq!(first["spec"]["mainPort"], 8080);

    let output =
        run(&server, "import --running loader --yes --access household --timeout 40s", Exit::Done).await;
    assert_contains(&output, &["The data of the removed app loader is kept"]);
    let second = get(&server, "app/loader").await;
    assert_ne!(second["metadata"]["uid"], first["metadata"]["uid"]);
    assert_eq!(
        (&second["spec"]["mainPort"], &second["spec"]["access"]["who"]),
        (&json!(8085), &json!("Household"))
    );
    assert_eq!(
        get(&server, "import/loader").await["spec"]["plan"]["ports"],
        json!([{ "service": "loader", "port": 8085 }])
    );
    server.running.stop().await;
}
