//! Apps that move in from a machine on which other projects run, and attempts that fail.

use hearth_backends::other_containers::OtherContainer;
use hearth_backends::other_files::OtherPath;
use hearth_backends::{BackendError, InstanceFiles, Op, Volumes};
use hearth_cli::exit::Exit;
use serde_json::{Value, json};

use super::{assert_contains, get, run, secret_data};
use crate::full_server::FullServer;
use crate::test_server::api_client::connect;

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

fn change_original(server: &FullServer, name: &str, change: impl FnOnce(&mut Value)) {
    server.machine.change_originals(|all| {
        change(&mut all.containers.get_mut(&format!("container:{name}")).unwrap()[0].container);
    });
}

/// It has port 80 of the machine, and mounts this Caddyfile.
fn add_proxy(server: &FullServer, caddyfile: &str) {
    add_original(server, "proxy", "TZ=UTC");
    change_original(server, "proxy", |container| {
        container["HostConfig"]["PortBindings"] = json!({ "80/tcp": [{ "HostPort": "80" }] });
        container["Mounts"][0]["Destination"] = json!("/etc/caddy/Caddyfile");
    });
    let file = OtherPath::Text { content: caddyfile.into(), owner: (0, 0), mode: 0o644 };
    server.machine.change_originals(|originals| originals.paths.insert("/opt/proxy".into(), file));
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
    assert_contains(&refusal, &["series connects to loader", "--accept-loss series", "shares with notes"]);
    let refusal = run(&server, "import --running series --yes", Exit::Rejected).await;
    assert_contains(
        &refusal,
        &["The app connects to loader", "--accept-loss loader", "--running series loader`"],
    );
    assert!(is_running(&server, "loader") && is_running(&server, "series"));

    run(&server, "import --running loader --yes --accept-loss series --timeout 40s", Exit::Done).await;
    assert!(!is_running(&server, "loader"));
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn converted_repository_fits_the_imported_app() {
    // Both directories are named `config`, so their data directories depend on the order of the mounts.
    let server = FullServer::start().await;
    add_original(&server, "notes", "DB_PASSWORD=s3cret-value");
    let mount =
        |source, target| json!({ "Type": "bind", "Source": source, "Destination": target, "RW": true });
    let mounts = [("/opt/b/config", "/b"), ("/opt/a/config", "/a")];
    change_original(&server, "notes", |it| it["Mounts"] = json!(mounts.map(|(from, to)| mount(from, to))));
    let directory = || OtherPath::Directory { bytes: 9, is_partial: false, folder_problem: None };
    server
        .machine
        .change_originals(|all| all.paths.extend(mounts.map(|(path, _)| (path.to_owned(), directory()))));
    let compose = "services: { notes: { image: 'example/notes:1', ports: ['8085:8085'], \
                   environment: [DB_PASSWORD=s3cret-value], volumes: ['/opt/b/config:/b', '/opt/a/config:/a'] } }";
    let [source, target] = ["notes", "out"].map(|name| server.folder.path().join(name).display().to_string());
    std::fs::create_dir(&source).unwrap();
    std::fs::write(format!("{source}/compose.yaml"), compose).unwrap();

    run(&server, &format!("import {source} --to-repository {target}"), Exit::Done).await;
    run(&server, "import --running notes --yes --timeout 40s", Exit::Done).await;
    let before = get(&server, "container/notes-notes").await;
    run(&server, &format!("apply -R -f {target} --wait --timeout 40s"), Exit::Done).await;
    let after = get(&server, "container/notes-notes").await;
    assert_eq!(before["spec"]["mounts"].as_array().unwrap().len(), 2, "{before}");
    assert_eq!(
        [&after["spec"]["mounts"], &after["spec"]["env"]],
        [&before["spec"]["mounts"], &before["spec"]["env"]]
    );
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn failed_attempt_is_repeated_with_other_answers() {
    let server = FullServer::start().await;
    add_original(&server, "loader", "TZ=UTC");
    let plan = run(&server, "import --running loader --dry-run", Exit::Done).await;
    assert_contains(&plan, &["routes to port 8085 of loader"]);

    server.machine.fail_next(Op::CopyOtherPath, BackendError::Failed("input/output error".into()));
    run(&server, "import --running loader --yes --main-port 8080 --timeout 40s", Exit::Unhealthy).await;
    assert!(is_running(&server, "loader"));
    let first = get(&server, "app/loader").await;
    assert_eq!(first["spec"]["mainPort"], 8080);

    let output =
        run(&server, "import --running loader --yes --access household --timeout 40s", Exit::Done).await;
    assert_contains(&output, &["Data from the removed app loader is kept"]);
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

#[tokio::test(flavor = "multi_thread")]
async fn projects_move_in_together_with_their_host_names() {
    let server = FullServer::start().await;
    add_original(&server, "loader", "TZ=UTC");
    add_original(&server, "series", "LOADER_URL=http://loader:8085");
    change_original(&server, "series", |container| container["HostConfig"]["PortBindings"] = json!({}));
    let sites = [("series", "series:8080"), ("loader", "loader:8085"), ("nas", "192.168.1.9")];
    let sites = sites.map(|(name, target)| format!("{name}.home.arpa {{\n  reverse_proxy {target}\n}}\n"));
    add_proxy(&server, &sites.concat());

    let refusal = run(&server, "import --running series --yes", Exit::Rejected).await;
    assert_contains(
        &refusal,
        &["--running series loader`", "--running proxy --dry-run", "--accept-loss proxy"],
    );
    let refusal = run(&server, "import --running proxy --yes", Exit::Rejected).await;
    assert_contains(
        &refusal,
        &["cannot run as an app", "the proxy stops: loader.home.arpa, nas.home.arpa, series"],
    );

    let both = "import --running series loader --yes --accept-loss proxy --timeout 40s";
    let refusal = run(&server, &format!("{both} --page stats=louder:9090"), Exit::Rejected).await;
    assert_contains(
        &refusal,
        &["--page: the original has no service louder; its services are loader, series"],
    );
    let output = run(&server, &format!("{both} --host-name get.home.arpa=loader"), Exit::Done).await;
    assert_contains(
        &output,
        &["forward series.home.arpa to port 18080", "web UI loader at series-loader.local"],
    );
    let spec = &get(&server, "app/series").await["spec"];
    let names = ["loader.home.arpa", "get.home.arpa"];
    assert_eq!(spec["hostNames"], json!(["series.home.arpa"]));
    assert_eq!(
        spec["pages"],
        json!([{ "name": "loader", "service": "loader", "port": 8085, "hostNames": names }])
    );
    assert_eq!(["series", "loader", "proxy"].map(|name| is_running(&server, name)), [false, false, true]);

    let plan = run(&server, "import --running proxy --dry-run", Exit::Rejected).await;
    assert_contains(
        &plan,
        &["this proxy: loader.home.arpa, series.home.arpa.", "proxy stops: nas.home.arpa."],
    );
    let refusal = run(&server, "import --running loader --yes", Exit::Rejected).await;
    assert_contains(&refusal, &["import/series is importing or has imported some of the same containers"]);
    run(&server, "import --running loader --undo --timeout 40s", Exit::Done).await;
    let import = get(&server, "import/series").await;
    assert!(is_running(&server, "series") && is_running(&server, "loader"), "{import}");
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn earlier_attempt_keeps_its_secret_and_can_be_deleted() {
    let server = FullServer::start().await;
    add_original(&server, "loader", "API_TOKEN=tulip7");
    let import_app = "import --running loader --yes --timeout 40s";
    server.machine.fail_next(Op::CopyOtherPath, BackendError::Failed("input/output error".into()));
    run(&server, import_app, Exit::Unhealthy).await;
    let first = get(&server, "app/loader").await;
    // A user changes the password of the stopped app, whose data then needs that one.
    let secret = json!({
        "apiVersion": "v1", "kind": "Secret", "metadata": get(&server, "secret/loader-secrets").await["metadata"],
        "stringData": { "API_TOKEN": "changed" },
    });
    let client = client_of(&server).await;
    let request = http::Request::put("/api/v1/namespaces/household/secrets/loader-secrets")
        .header("Content-Type", "application/json");
    client.request_text(request.body(secret.to_string().into_bytes()).unwrap()).await.unwrap();

    run(&server, import_app, Exit::Done).await;
    let second = get(&server, "app/loader").await;
    assert_eq!(second["spec"]["values"][0]["valueFrom"]["secretKeyRef"]["name"], "loader-secrets-2");
    let tokens =
        ["loader-secrets", "loader-secrets-2"].map(|name| secret_data(&server, name)["API_TOKEN"].clone());
    assert_eq!(tokens, ["Y2hhbmdlZA==", "dHVsaXA3"]);

    let uids = [&first, &second].map(|app| app["metadata"]["uid"].as_str().unwrap().to_owned());
    let have_data = async || {
        let listed = Volumes::list(&server.machine).await.unwrap();
        uids.each_ref().map(|uid| listed.iter().any(|it| it.data_dir.instance == *uid))
    };
    assert_eq!(have_data().await, [true, true]);
    let request = http::Request::delete(format!("/hearth/v1/recover/instances/{}", uids[0]));
    client.request_text(request.body(Vec::new()).unwrap()).await.unwrap();
    assert_eq!(have_data().await, [false, true]);
    assert!(!server.machine.list_instances().await.unwrap().contains(&uids[0]));
    assert_eq!(get(&server, "app/loader").await["metadata"]["uid"], uids[1]);
    server.running.stop().await;
}

async fn client_of(server: &FullServer) -> kube::Client {
    connect(server.running.server.kubeconfig()).await
}
