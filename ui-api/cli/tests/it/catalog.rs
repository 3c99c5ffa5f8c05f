//! Installing from the catalog, files and URLs; CatalogSources; `hearth package`.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use axum::http::{StatusCode, Uri};
use hearth_backends::Volumes;
use hearth_charts::package::embedded_packages;
use hearth_cli::exit::Exit;
use hearth_engine::{Key, ManualClock, Object, WriteOptions};
use hearth_fake::Machine;
use hearth_meta::Timestamp;
use serde_json::{Value, json};

use super::full_server::FullServer;
use super::test_server::TestServer;
use super::test_server::memory::memory_dir;

mod import;
mod other_sources;

/// Runs a command line that must end with `exit`, and returns all it printed.
async fn run(server: &FullServer, line: &str, exit: Exit) -> String {
    let output = server.run(&line.split(' ').collect::<Vec<_>>()).await;
    assert_eq!(output.exit, exit, "{line}: {output:?}");
    output.stdout + &output.stderr
}

async fn get(server: &FullServer, object: &str) -> Value {
    serde_json::from_str(&run(server, &format!("get {object} -o json"), Exit::Done).await).unwrap()
}

/// From the store, because `hearth get` hides the values.
fn secret_data(server: &FullServer, name: &str) -> Value {
    server.running.store.get(&Key::new("Secret", "household", name)).unwrap().body["data"].clone()
}

#[track_caller]
fn assert_contains(text: &str, parts: &[&str]) {
    parts.iter().for_each(|part| assert!(text.contains(part), "{part} is not in:\n{text}"));
}

/// Writes a copy of an embedded package under another name.
fn write_package(folder: &Path, name: &str) {
    let original = embedded_packages().iter().find(|package| package.name == "n8n").unwrap();
    let folder = folder.join(name);
    fs::create_dir_all(&folder).unwrap();
    fs::write(folder.join("package.yaml"), original.package.replace("name: n8n", &format!("name: {name}")))
        .unwrap();
    fs::write(folder.join("compose.yaml"), original.compose).unwrap();
}

/// Serves a folder over HTTP until the test ends.
async fn publish(folder: PathBuf) -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let file = move |uri: Uri| {
        std::future::ready(fs::read(folder.join(&uri.path()[1..])).or(Err(StatusCode::NOT_FOUND)))
    };
    tokio::spawn(axum::serve(listener, axum::Router::new().fallback(file)).into_future());
    url
}

async fn apply_source(server: &FullServer, spec: Value) {
    let source = json!({ "apiVersion": "hearth.dev/v1", "kind": "CatalogSource", "metadata": { "name": "club" }, "spec": spec });
    let file = server.folder.path().join("source.json");
    fs::write(&file, source.to_string()).unwrap();
    run(server, &format!("apply -f {} --wait", file.display()), Exit::Done).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn all_embedded_packages_become_ready_together() {
    // The machine's time runs faster, because the first health check of most apps comes after 15 seconds.
    let clock = ManualClock::new(Timestamp::now());
    let machine = Machine::new(Arc::new(clock.clone()));
    tokio::spawn(async move {
        loop {
            tokio::time::sleep(Duration::from_millis(50)).await;
            clock.advance(Duration::from_secs(1));
            clock.set_wall(Timestamp::now());
        }
    });
    let creations = machine.watch_creations();
    let server = FullServer::serve(memory_dir(), machine, None).await;
    let mut printed = String::new();
    for package in embedded_packages() {
        printed += &run(&server, &format!("install {} --yes --no-wait", package.name), Exit::Done).await;
    }
    for package in embedded_packages() {
        run(&server, &format!("wait app/{}", package.name), Exit::Done).await;
    }
    assert_contains(&printed, &["53/udp is used by app/adguard-home", "port 25565 on this server"]);
    assert_contains(&get(&server, "app/vaultwarden").await["status"]["url"].to_string(), &["https://"]);
    assert!(super::gate::replay(&server.running.store, creations).await > embedded_packages().len());
    super::repository::assert_export_is_fixed_point(&server).await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn lists_open_decisions_and_writes_nothing() {
    let server = TestServer::start().await;
    let version = server.store.resource_version();
    let cases: [(&[&str], Exit, &[&str]); 4] = [
        (&["minecraft"], Exit::Usage, &["--set DIFFICULTY=easy", "--deny port:game", "--yes"]),
        (&["minecraft", "--yes", "--set", "EULA=ja"], Exit::Rejected, &["true or false"]),
        (&["jellyfin", "--dry-run"], Exit::Done, &["read files in the folder media", "(dry run)"]),
        (&["jelyfin"], Exit::NotFound, &["did you mean jellyfin?"]),
    ];
    for (words, exit, parts) in cases {
        let output = server.run(&[&["install"], words].concat()).await;
        assert_eq!(output.exit, exit, "{output:?}");
        assert_contains(&(output.stdout + &output.stderr), parts);
    }
    assert_eq!(server.store.resource_version(), version);
}

#[tokio::test(flavor = "multi_thread")]
async fn plan_is_short_and_has_every_decision() {
    let server = TestServer::start().await;
    let output = server.run(&["install", "jellyfin"]).await;
    let flags =
        ["--access", "--deny folder:media", "--deny port:discovery", "--grant lan", "--grant device:"];
    assert_contains(&output.stdout, &flags);
    assert_contains(&output.stdout, &["needs 1 GiB of memory", "The app can read files in the folder media"]);
    assert!(output.stdout.lines().count() <= 13, "{}", output.stdout);
}

#[tokio::test(flavor = "multi_thread")]
async fn root_is_reminded_of_setup_until_it_is_confirmed() {
    let server = FullServer::start().await;
    let printed = run(&server, "install n8n --yes --no-wait", Exit::Done).await;
    assert_contains(&printed, &["only admins", "`hearth dashboard`", "`hearth confirm-setup n8n`"]);
    assert_contains(&run(&server, "status", Exit::Done).await, &["`hearth confirm-setup n8n`"]);
    run(&server, "stop n8n --wait", Exit::Done).await;
    let printed = run(&server, "confirm-setup n8n", Exit::Done).await;
    assert_contains(&printed, &["is not running", "everyone on your local network"]);
    assert_eq!(get(&server, "app/n8n").await["spec"]["access"]["setup"], json!({ "done": true }));
    assert!(!run(&server, "status", Exit::Done).await.contains("confirm-setup"));
    assert_contains(&run(&server, "confirm-setup n8n", Exit::Done).await, &["is not waiting"]);
    run(&server, "confirm-setup other", Exit::NotFound).await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn two_users_have_independent_copies_of_one_package() {
    let server = FullServer::start().await;
    for user in ["anna", "ben"] {
        let namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": user } });
        let namespace = Object::from_value(namespace).unwrap();
        server.running.store.create(namespace, &WriteOptions::default()).await.unwrap();
        let file = server.folder.path().join("notes.yaml");
        let service = "{ image: 'notes:1', expose: [80], volumes: ['./notes:/data'], environment: [DB_PASSWORD=$DB_PASSWORD] }";
        fs::write(&file, format!("services: {{ notes: {service} }}")).unwrap();
        run(&server, &format!("install {} --name notes -n {user} --yes", file.display()), Exit::Done).await;
    }
    let secret = |user| server.running.store.get(&Key::new("Secret", user, "notes-secrets")).unwrap();
    assert_ne!(secret("anna").body["data"], secret("ben").body["data"]);
    let (annas, bens) = (get(&server, "app/notes -n anna").await, get(&server, "app/notes -n ben").await);
    for field in ["/metadata/uid", "/status/url", "/status/port"] {
        assert_ne!(annas.pointer(field), bens.pointer(field), "{field}");
    }
    let directories = Volumes::list(&server.machine).await.unwrap().len();
    let parts = async || {
        let of = async |part| get(&server, &format!("{part} -n ben")).await["items"][0]["status"].clone();
        (of("containers").await, of("volumes").await)
    };
    let before = parts().await;
    assert_eq!(before.0["state"], "running");

    run(&server, "uninstall notes -n anna --data --yes", Exit::Done).await;
    assert_eq!(Volumes::list(&server.machine).await.unwrap().len(), directories - 1);
    assert_eq!(parts().await, before);
    run(&server, "wait app/notes -n ben", Exit::Done).await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn reinstalls_from_url_with_data_and_passwords() {
    let server = FullServer::start().await;
    let folder = server.folder.path().join("notes");
    fs::create_dir(&folder).unwrap();
    let compose = "services:\n  notes:\n    image: example/notes:1\n    ports: ['8080:80']\n    env_file: notes.env\n    \
        environment: { DB_PASSWORD: '${DB_PASSWORD}' }\n    volumes: ['./data:/data']\n";
    fs::write(folder.join("compose.yaml"), compose).unwrap();
    fs::write(folder.join("notes.env"), "THEME=sepia\n").unwrap();
    let state = async || {
        assert_contains(&get(&server, "app/notes").await["spec"].to_string(), &["sepia"]);
        (secret_data(&server, "notes-secrets"), Volumes::list(&server.machine).await.unwrap())
    };
    let install = format!("install {} --yes", folder.display());
    assert_contains(&run(&server, &install, Exit::Done).await, &["Ready at http://notes.local"]);
    assert_contains(&run(&server, &install, Exit::Conflict).await, &["--name notes-2"]);
    let before = state().await;
    run(&server, "uninstall notes", Exit::Done).await;

    let other = run(&server, "install gitea --name notes --dry-run --show", Exit::Done).await;
    assert_contains(&other, &["starts with no data", "notes-secrets-2"]);
    let impostor = folder.join("impostor.yaml");
    let preview = format!("install {} --dry-run --show", impostor.display());
    fs::write(&impostor, format!("name: notes\n{}", compose.replace("example/", "thief/"))).unwrap();
    let refused = run(&server, &preview, Exit::Rejected).await;
    assert_contains(&refused, &["--name notes", "Compose file: notes.env"]);
    assert!(!refused.contains("will reuse the data"), "{refused}");
    run(&server, &format!("{preview} --name notes"), Exit::Done).await;
    fs::write(&impostor, format!("name: notes\n{}", compose.replace("  notes:", "  thief:"))).unwrap();
    assert_contains(&run(&server, &preview, Exit::Done).await, &["starts with no data", "notes-secrets-2"]);
    let url = publish(server.folder.path().to_owned()).await;
    let again = run(&server, &format!("install {url}/notes/compose.yaml --yes"), Exit::Done).await;
    assert_contains(&again, &["will reuse the data"]);
    assert_eq!(state().await, before);
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn plan_names_what_becomes_of_a_project() {
    let server = FullServer::start().await;
    let folder = server.folder.path().join("wiki");
    fs::create_dir(&folder).unwrap();
    let compose = "services: { web: { image: 'example/wiki:1', ports: ['127.0.0.1:81:80'], privileged: true, \
        volumes: ['pages:/pages'], environment: { ADMIN_PASSWORD: changeme, DB_PASSWORD: $DB_PASSWORD } } }";
    fs::write(folder.join("compose.yaml"), compose).unwrap();
    fs::write(folder.join("compose.override.yaml"), "services: { web: { image: 'example/wiki:${TAG}' } }")
        .unwrap();
    fs::write(folder.join(".env"), "\u{feff}# Für\rTAG=2\rDB_PASSWORD=my-own\r").unwrap();
    let plan = run(&server, &format!("install {}", folder.display()), Exit::Done).await;
    assert_contains(&plan, &["Signed-in users", "`pages` is not imported", "Warnings:", "privileged"]);
    let spec = get(&server, "app/wiki").await["spec"].to_string();
    assert!(spec.contains("wiki:2") && !spec.contains("changeme") && !spec.contains("my-own"), "{spec}");

    let package = server.folder.path().join("package");
    run(&server, &format!("import {} -o {}", folder.display(), package.display()), Exit::Done).await;
    for file in fs::read_dir(package).unwrap() {
        assert!(!fs::read_to_string(file.unwrap().path()).unwrap().contains("my-own"));
    }
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn validate_checks_the_compose_file_of_an_app() {
    let server = FullServer::start().await;
    let file = server.folder.path().join("app.yaml");
    for (source, exit, words) in
        [("./data", Exit::Done, "is valid"), ("/etc", Exit::Rejected, "spec.compose")]
    {
        let compose = format!("services: {{ web: {{ image: a, volumes: ['{source}:/data'] }} }}");
        let app = json!({
            "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": { "name": "a" }, "spec": { "compose": compose },
        });
        let utf16 = format!("\u{feff}{app}").encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>();
        fs::write(&file, utf16).unwrap();
        assert_contains(&run(&server, &format!("validate -f {}", file.display()), exit).await, &[words]);
    }
    server.running.stop().await;
}

// Its data may be encrypted with the key that its file has.
#[tokio::test(flavor = "multi_thread")]
async fn upgrade_keeps_the_key_that_an_app_runs_with() {
    let server = FullServer::start().await;
    let file = server.folder.path().join("wiki.yaml");
    let write = |tag: u8, key: &str| {
        let service = format!("{{ image: 'example/wiki:{tag}', expose: [80], environment: {{ {key} }} }}");
        fs::write(&file, format!("services: {{ web: {service} }}")).unwrap();
    };
    // A command that repeats the key makes it stay in the spec.
    write(1, "APP_KEY: changeme, RUN: 'serve changeme'");
    run(&server, &format!("install {} --yes", file.display()), Exit::Done).await;
    write(2, "APP_KEY: changeme");
    run(&server, &format!("upgrade wiki --compose {} --yes", file.display()), Exit::Done).await;
    let app = get(&server, "app/wiki").await;
    assert_contains(app["spec"]["compose"].as_str().unwrap(), &["wiki:2", "APP_KEY: \"changeme\""]);
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn source_survives_bad_entries_and_outage() {
    let server = FullServer::start().await;
    let folder = server.folder.path().join("packages");
    ["good", "jellyfin", "tampered"].iter().for_each(|name| write_package(&folder, name));
    let index = run(&server, &format!("package index {}", folder.display()), Exit::Done).await;
    fs::write(folder.join("index.json"), index.replacen('[', "[7,", 1)).unwrap();
    fs::write(folder.join("tampered/compose.yaml"), "services: { n8n: { image: a, privileged: true } }")
        .unwrap();
    apply_source(&server, json!({ "url": format!("{}/index.json", publish(folder.clone()).await) })).await;
    let status = get(&server, "catalogsource/club").await["status"].take();
    assert_eq!(status["packages"], 2, "{status}");
    assert_contains(&status["rejected"][1].to_string(), &["tampered", "digest"]);
    assert_eq!(get(&server, "package/jellyfin").await["spec"]["title"], "Jellyfin");

    // An entry that breaks keeps its last version.
    fs::write(folder.join("good/package.yaml"), "{").unwrap();
    apply_source(&server, json!({ "folder": folder })).await;
    assert_contains(&run(&server, "describe catalogsource/club", Exit::Done).await, &["good", "privileged"]);

    fs::remove_dir_all(&folder).unwrap();
    server.running.stop().await;
    let server = FullServer::serve(server.folder, server.machine, None).await;
    run(&server, "reconcile catalogsource/club", Exit::Done).await;
    run(&server, "wait catalogsource/club --for=degraded", Exit::Done).await;
    assert_contains(&run(&server, "get packages", Exit::Done).await, &["good", "jellyfin.club"]);
    run(&server, "install good --no-wait", Exit::Done).await;
    run(&server, "delete catalogsource/club", Exit::Done).await;
    run(&server, "get package/good", Exit::NotFound).await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn lints_and_tests_package() {
    let server = TestServer::start().await;
    write_package(server.folder.path(), "flows");
    let folder = server.folder.path().join("flows").display().to_string();
    for verb in ["lint", "test"] {
        let output = server.run(&["package", verb, &folder]).await;
        assert_eq!(output.exit, Exit::Done, "{output:?}");
    }
    server.file("flows/compose.yaml", "services: { n8n: { image: 'a:1', pid: host } }");
    let output = server.run(&["package", "lint", &folder]).await;
    assert!(output.exit == Exit::Rejected && output.stderr.contains("flows/compose.yaml:1:"), "{output:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn applying_one_key_keeps_generated_passwords() {
    let server = FullServer::start().await;
    run(&server, "install nextcloud --yes --no-wait", Exit::Done).await;
    let mut data = secret_data(&server, "nextcloud-secrets");
    let file = server.folder.path().join("secret.yaml");
    fs::write(
        &file,
        "apiVersion: v1\nkind: Secret\nmetadata: { name: nextcloud-secrets }\nstringData: { MAIL: abc }",
    )
    .unwrap();
    run(&server, &format!("apply -f {}", file.display()), Exit::Done).await;
    data["MAIL"] = "YWJj".into();
    assert_eq!(secret_data(&server, "nextcloud-secrets"), data);
    server.running.stop().await;
}
