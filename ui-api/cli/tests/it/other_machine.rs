//! Apps, folders and disks on a joined machine, which is a second fake one.

use std::ffi::OsString;
use std::sync::Arc;

use hearth_cli::exit::Exit;
use hearth_cli::output::Output;
use hearth_engine::{Key, SystemClock};
use hearth_fake::Machine;

use super::full_server::FullServer;
use super::test_server::CommandOutput;

mod health;

const COMPOSE: &str =
    "compose: 'services: { web: { image: registry.home/web:1, expose: [80], volumes: [./data:/data] } }'";

fn manifest(kind: &str, name: &str, spec: &str) -> String {
    format!(
        "---\n{{ apiVersion: hearth.dev/v1, kind: {kind}, metadata: {{ name: {name} }}, spec: {{ {spec} }} }}\n"
    )
}

fn app(name: &str, spec: &str) -> String {
    manifest("App", name, &format!("{COMPOSE}, {spec}"))
}

/// With the machine `attic`, as `prepare` leaves it.
async fn start(prepare: impl FnOnce(&Machine)) -> FullServer {
    let (server, attic) = (FullServer::start().await, Machine::new(Arc::new(SystemClock::start())));
    attic.persist_to(server.folder.path().join("data/fake-attic.json")).unwrap();
    prepare(&attic);
    drop(attic);
    apply(&server, &manifest("Machine", "attic", "")).await;
    server
}

async fn attempt(server: &FullServer, line: &str) -> CommandOutput {
    server.run(&Vec::from_iter(line.split(' '))).await
}

async fn run(server: &FullServer, line: &str) -> String {
    let output = attempt(server, line).await;
    assert_eq!(output.exit, Exit::Done, "{line}: {output:?}");
    output.stdout + &output.stderr
}

async fn apply(server: &FullServer, text: &str) {
    let output = server.apply(text, &["--wait", "--timeout", "90s"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
}

async fn refusal(server: &FullServer, text: &str) -> String {
    let output = server.apply(text, &[]).await;
    assert_ne!(output.exit, Exit::Done, "{text}");
    output.stderr
}

#[track_caller]
fn has(text: &str, part: &str) {
    assert!(text.contains(part), "{part:?} is not in:\n{text}");
}

fn node_of(server: &FullServer, kind: &str, namespace: &str, name: &str) -> String {
    server.running.store.get(&Key::new(kind, namespace, name)).unwrap().node().to_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn commands_wait_for_a_machine() {
    let server = FullServer::start().await;
    let applied = server.apply(&manifest("Machine", "attic", ""), &["--wait"]).await;
    has(&applied.stdout, "✓ Ready");
    has(&run(&server, "wait machine/attic").await, "Ready after");
}

#[tokio::test(flavor = "multi_thread")]
async fn app_is_inspected_changed_and_adopted_there() {
    let server = start(|_| ()).await;
    apply(&server, &app("notes", "node: attic")).await;
    assert!(!server.machine.as_value()["containers"].to_string().contains("notes-web"));
    assert_ne!(run(&server, "logs app/notes").await, "");
    has(&run(&server, "top").await, "notes");
    has(&run(&server, "machine list -o json").await, "notes");
    has(&attempt(&server, "doctor").await.stdout, "on attic: Docker");
    apply(&server, &app("notes", "node: null").replace("web:1", "web:2")).await;
    run(&server, "rollback app/notes --yes").await;
    let exported = run(&server, "export app/notes").await;
    assert!(exported.contains("node: attic") && !exported.contains("hearth.dev/node"), "{exported}");
    let project = format!("export app/notes --compose {}/project", server.folder.path().display());
    has(&attempt(&server, &project).await.stderr, "hearth move notes main");

    run(&server, "uninstall notes").await;
    has(&attempt(&server, "configuration status").await.stdout, "on machine attic");
    run(&server, "configuration adopt app/notes").await;
    run(&server, "wait app/notes --for=Ready --timeout 90s").await;
    assert_eq!(node_of(&server, "Container", "household", "notes-web"), "attic");
}

#[tokio::test(flavor = "multi_thread")]
async fn folders_and_disks_serve_only_their_machine() {
    let server = start(|_| ()).await;
    // Both fake machines have a drive with the same UUID.
    run(&server, "disk add tank /dev/sdb --node attic").await;
    run(&server, "disk add near /dev/sdb").await;
    run(&server, "disk folder films tank").await;
    run(&server, "disk folder scans --node attic").await;
    has(&run(&server, "disk list --node attic").await, "disk tank");
    has(&attempt(&server, "disk --node cellar").await.stderr, "no machine \"cellar\"");
    let grant = "permissions: { folders: [{ folder: films, path: /films }] }";
    apply(&server, &app("player", &format!("node: attic, storage: tank, {grant}"))).await;
    let import = manifest("Import", "old", "source: 'compose:old', plan: { namespace: household, app: old }");
    let output = server.apply(&import, &[]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let refused = [
        (app("old", "node: attic"), "still moving in"),
        (app("a", "node: cellar"), "no machine \"cellar\""),
        (app("a", grant), "folder films is on the machine attic"),
        (app("a", "node: attic, storage: near"), "disk near is on the machine main"),
        (app("player", &format!("node: main, {grant}")), "folder films is on the machine attic"),
        (manifest("Folder", "scans", "node: main"), "is immutable"),
        (manifest("Folder", "a", "node: Any"), "no machine \"Any\""),
        (manifest("Folder", "a", "path: /mnt/hearth-disks/tank/a"), "disk tank is on the machine attic"),
        (manifest("Disk", "a", "combine: [near, tank]"), "disk tank is on the machine attic"),
        (manifest("Share", "a", "folder: films"), "Share works only on main"),
        (manifest("MediaServer", "home", "folders: [films]"), "MediaServer works only on main"),
        (manifest("BackupTarget", "a", "folder: /mnt/hearth-disks/tank/a"), "works only on main"),
    ];
    for (text, reason) in refused {
        has(&refusal(&server, &text).await, reason);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn each_machine_has_its_own_database_server() {
    let server = start(|_| ()).await;
    let secret = "{ apiVersion: v1, kind: Secret, metadata: { name: db }, stringData: { a: b } }\n";
    let database = "mainService: web, databases: [{ name: db, engine: PostgreSQL, version: 17, password: PW }], \
                    values: [{ name: PW, valueFrom: { secretKeyRef: { name: db, key: a } } }]";
    apply(
        &server,
        &[secret, &app("near", database), &app("far", &format!("node: attic, {database}"))].concat(),
    )
    .await;
    for (name, node) in [("postgresql-17", "main"), ("postgresql-17-on-attic", "attic")] {
        assert_eq!(["Container", "Volume"].map(|kind| node_of(&server, kind, "system", name)), [node; 2]);
        let passwords = server.running.store.get(&Key::new("Secret", "system", format!("{name}-accounts")));
        assert_eq!(passwords.unwrap().body["data"].as_object().unwrap().len(), 1);
    }
    run(&server, "uninstall far").await;
    run(&server, "configuration adopt app/far").await;
    run(&server, "wait app/far --for=Ready --timeout 90s").await;
    assert_eq!(node_of(&server, "Container", "household", "far-web"), "attic");
}

#[tokio::test(flavor = "multi_thread")]
async fn package_is_read_on_the_main_machine() {
    let server = FullServer::start().await;
    let compose = b"services: { web: { image: registry.home/web:1 } }".to_vec();
    server.machine.add_package("/srv/wiki", [("compose.yaml".to_owned(), compose)].into());
    let wiki = manifest("App", "wiki", "node: attic, package: { path: /srv/wiki }");
    apply(&server, &(wiki + &manifest("Machine", "attic", ""))).await;
    assert_eq!(node_of(&server, "Container", "household", "wiki-web"), "attic");
}

#[tokio::test(flavor = "multi_thread")]
async fn plan_proposes_the_machine_with_the_device() {
    let server =
        start(|attic| ["/dev/serial/by-id/stick", "/dev/dri"].iter().for_each(|it| attic.plug_in_device(it)))
            .await;
    let proposed = run(&server, "install zigbee2mqtt --yes --no-wait").await;
    has(&proposed, "The machine has no device /dev/serial/by-id/*");
    assert_eq!(node_of(&server, "App", "household", "zigbee2mqtt"), "attic");
    // Its films are on the main machine.
    run(&server, "install jellyfin --yes --no-wait").await;
    assert_eq!(node_of(&server, "App", "household", "jellyfin"), "main");
    let chosen = run(&server, "install jellyfin --name second --node attic --yes --no-wait").await;
    has(&chosen, "The folder media is on machine main");
    has(&attempt(&server, "install jellyfin --node cellar --yes").await.stderr, "no machine \"cellar\"");
}

#[tokio::test(flavor = "multi_thread")]
async fn member_neither_chooses_nor_changes_the_machine() {
    let server = start(|_| ()).await;
    apply(&server, &app("notes", "node: attic")).await;
    let file = server.folder.path().join("anna.kubeconfig").display().to_string();
    run(&server, &format!("token create anna --role member --namespace household --write-kubeconfig {file}"))
        .await;
    for line in ["install jellyfin --node attic --yes", "set app/notes node=main", "machine list"] {
        let (out, captured) = Output::captured(None);
        let words = ["hearth", "--kubeconfig", &file].into_iter().chain(line.split(' ')).map(OsString::from);
        assert_eq!(
            hearth_cli::run_captured(words, &out).await,
            Exit::NotAllowed,
            "{line}: {}",
            captured.stderr()
        );
    }
}
