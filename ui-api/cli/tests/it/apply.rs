//! `hearth apply`, `get`, `wait` and `delete`.

use std::time::Duration;

use hearth_cli::exit::Exit;
use hearth_engine::Key;
use serde_json::{Value, json};

use super::test_server::TestServer;

const PHOTOS: &str = "apiVersion: hearth.dev/v1\nkind: App\nmetadata:\n  name: photos\nspec:\n  compose: |\n    services: { web: { image: x } }\n  slug: photos\n";
const SECRET: &str =
    "apiVersion: v1\nkind: Secret\nmetadata: { name: photos }\nstringData: { password: hunter2 }\n";

#[tokio::test(flavor = "multi_thread")]
async fn apply_creates_updates_and_detects_no_change() {
    let server = TestServer::start().await;
    let file = server.file("photos.yaml", &format!("{PHOTOS}---\n{SECRET}"));
    let output = server.run(&["apply", "-f", &file]).await;
    assert_eq!(
        (output.exit, output.stdout.as_str()),
        (Exit::Done, "secret/photos created\napp/photos created\n"),
        "{}",
        output.stderr
    );
    let output = server.run(&["apply", "-f", &file]).await;
    assert_eq!(
        (output.exit, output.stdout.as_str()),
        (Exit::Done, "secret/photos unchanged\napp/photos unchanged\n"),
        "{}",
        output.stderr
    );
    server.file("photos.yaml", &PHOTOS.replace("spec:\n", "spec:\n  state: Stopped\n"));
    let output = server.run(&["apply", "--dry-run", "-f", &file]).await;
    assert_eq!(output.stdout, "app/photos changed (dry run)\n");
    let key = Key::new("App", "household", "photos");
    assert_eq!(server.store.get(&key).unwrap().metadata.generation, Some(1));
    let output = server.run(&["apply", "-f", &file]).await;
    assert_eq!(output.stdout, "app/photos changed\n");
    assert_eq!(server.store.get(&key).unwrap().spec()["state"], "Stopped");
}

#[tokio::test(flavor = "multi_thread")]
async fn apply_writes_nothing_if_one_object_is_invalid() {
    let server = TestServer::start().await;
    server.create_app("album").await;
    let file =
        server.file("home.yaml", &format!("{SECRET}---\n{}", PHOTOS.replace("slug: photos", "slug: album")));
    let output = server.run(&["apply", "-f", &file]).await;
    assert_eq!(output.exit, Exit::Rejected);
    assert!(output.stderr.contains("\"album\" is already used by App household/album"), "{}", output.stderr);
    assert!(output.stderr.contains("--> home.yaml:13:"), "{}", output.stderr);
    assert!(output.stderr.contains("13 |   slug: album"), "{}", output.stderr);
    assert!(
        output.stderr.ends_with("error: 1 problem in home.yaml; nothing was changed\n"),
        "{}",
        output.stderr
    );
    assert!(server.store.get(&Key::new("Secret", "household", "photos")).is_none());
}

fn document(kind: &str, name: &str, spec: &Value) -> String {
    let object =
        json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": { "name": name }, "spec": spec });
    format!("---\n{object}\n")
}

fn app(name: &str, spec: &Value) -> String {
    let mut spec = spec.clone();
    spec["compose"] = "services: { web: { image: x } }".into();
    document("App", name, &spec)
}

fn granted(port: u16) -> Value {
    json!({ "permissions": { "ports": [{ "name": "ssh", "hostPort": port, "containerPort": 22 }] } })
}

#[tokio::test(flavor = "multi_thread")]
async fn conflict_between_documents_changes_nothing() {
    let server = TestServer::start().await;
    let both = |spec: Value| app("a", &spec) + &app("b", &spec);
    let nas = json!({ "url": "http://192.168.77.5", "slug": "nas", "hostNames": ["a.home.arpa"] });
    let channel = |number| {
        document("NotificationChannel", &format!("c{number}"), &json!({ "webhook": { "urlSecret": "hook" } }))
    };
    for (documents, problem) in [
        (both(granted(2222)), "2222 is taken"),
        (both(json!({ "slug": "same" })), "is already used by App household/a"),
        (both(json!({ "hostNames": ["a.home.arpa"] })), "a.home.arpa is already used by app/a"),
        (both(json!({ "webPort": 8096 })), "is already used by app/a"),
        (app("a", &json!({ "webPort": 2222 })) + &app("b", &granted(2222)), "is already used by app/a"),
        (app("a", &json!({ "hostNames": ["a.home.arpa"] })) + &document("Shortcut", "nas", &nas), "by app/a"),
        ((0..11).map(channel).collect(), "at most 10 notification channels"),
    ] {
        let file = server.file("home.yaml", &format!("{SECRET}{documents}"));
        for command in [&["apply", "--dry-run"][..], &["diff"], &["apply"]] {
            let output = server.run(&[command, &["-f", file.as_str()]].concat()).await;
            assert!(
                output.exit == Exit::Rejected && output.stderr.contains(problem),
                "{problem}: {output:?}"
            );
            assert!(server.store.get(&Key::new("Secret", "household", "photos")).is_none());
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn port_moves_to_an_earlier_document() {
    let server = TestServer::start().await;
    let file = server.file("home.yaml", &(app("a", &json!({})) + &app("b", &granted(2222))));
    assert_eq!(server.run(&["apply", "-f", &file]).await.exit, Exit::Done);
    server.file("home.yaml", &(app("a", &granted(2222)) + &app("b", &json!({}))));
    let output = server.run(&["diff", "-f", &file]).await;
    assert!(output.exit == Exit::Differs && output.stdout.contains("~ app/a"), "{output:?}");
    let output = server.run(&["apply", "-f", &file, "--dry-run"]).await;
    assert_eq!(output.stdout, "app/b changed (dry run)\napp/a changed (dry run)\n", "{output:?}");
    assert_eq!(server.run(&["apply", "-f", &file]).await.stdout, "app/b changed\napp/a changed\n");
}

#[tokio::test(flavor = "multi_thread")]
async fn two_apps_swap_their_addresses() {
    let server = TestServer::start().await;
    let addresses = |number: u16| {
        let mut spec = granted(2220 + number);
        spec["hostNames"] = json!([format!("app{number}.home.arpa")]);
        spec["webPort"] = (8090 + number).into();
        spec
    };
    let file = server.file("home.yaml", &(app("a", &addresses(1)) + &app("b", &addresses(2))));
    assert_eq!(server.run(&["apply", "-f", &file]).await.exit, Exit::Done);
    server.file("home.yaml", &(app("a", &addresses(2)) + &app("b", &addresses(1))));
    let output = server.run(&["apply", "-f", &file, "--dry-run"]).await;
    assert_eq!(output.stdout, "app/a changed (dry run)\napp/b changed (dry run)\n", "{output:?}");
    assert_eq!(server.run(&["apply", "-f", &file]).await.stdout, "app/a changed\napp/b changed\n");
    let stored = server.store.get(&Key::new("App", "household", "a")).unwrap();
    assert_eq!(stored.spec()["hostNames"], json!(["app2.home.arpa"]));
    assert_eq!(stored.spec()["webPort"], 8092);
    assert_eq!(stored.spec()["permissions"]["ports"][0]["hostPort"], 2222);
}

#[tokio::test(flavor = "multi_thread")]
async fn apply_creates_namespace_before_its_objects() {
    let server = TestServer::start().await;
    std::fs::create_dir(server.folder.path().join("ana")).unwrap();
    server.file("ana/a-app.yaml", &PHOTOS.replace("name: photos\n", "name: photos\n  namespace: ana\n"));
    server.file("ana/b-namespace.yaml", "apiVersion: v1\nkind: Namespace\nmetadata: { name: ana }\n");
    server.file("ana/notes.txt", "not a manifest");
    let folder = server.folder.path().join("ana").display().to_string();
    let output = server.run(&["apply", "-f", &folder]).await;
    assert_eq!(
        (output.exit, output.stdout.as_str()),
        (Exit::Done, "namespace/ana created\napp/photos created\n"),
        "{}",
        output.stderr
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn apply_waits_until_ready() {
    let server = TestServer::start().await;
    let file = server.file("photos.yaml", PHOTOS);
    server.set_status_later(
        Duration::from_millis(200),
        "App",
        "photos",
        json!({ "summary": "Progressing", "message": "Pulling images" }),
    );
    // Late enough that the command sees the first status, also on a busy machine.
    server.set_status_later(Duration::from_secs(4), "App", "photos", json!({ "summary": "Ready" }));
    let output = server.run(&["apply", "-f", &file, "--wait", "--timeout", "20s"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert!(output.stdout.starts_with("app/photos created\napp/photos ✓ Ready after "), "{}", output.stdout);
    assert!(output.stderr.lines().any(|line| line == "Pulling images"), "{}", output.stderr);
}

#[tokio::test(flavor = "multi_thread")]
async fn wait_stops_if_object_needs_you() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    server.set_status_later(
        Duration::from_millis(100),
        "App",
        "photos",
        json!({ "summary": "NeedsYou", "message": "The disk is gone" }),
    );
    let output = server.run(&["wait", "app/photos", "--for=ready", "--timeout", "20s"]).await;
    assert_eq!(output.exit, Exit::Unhealthy, "{output:?}");
    assert!(
        output.stderr.contains(
            "app/photos ✗ NeedsYou: The disk is gone\n  find out what to do with `hearth why app/photos`"
        ),
        "{}",
        output.stderr
    );
    let output = server.run(&["wait", "app/photos", "--for=NeedsYou"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let output = server.run(&["wait", "app/nothing", "--for=ready"]).await;
    assert_eq!(output.exit, Exit::NotFound, "{output:?}");
    server
        .set_status("App", "photos", json!({ "summary": "Waiting", "message": "Waits for its image" }))
        .await;
    let output = server.run(&["wait", "app/photos", "--timeout", "1s"]).await;
    assert_eq!(output.exit, Exit::TimedOut, "{output:?}");
    assert!(
        output.stderr.contains("app/photos is not Ready after 1s; it is Waiting: Waits for its image"),
        "{}",
        output.stderr
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn delete_waits_and_reports_kept_data() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    server.finalize_later("App", "photos");
    let output = server.run(&["delete", "app/photos"]).await;
    assert_eq!((output.exit, output.stdout.as_str()), (Exit::Done, "app/photos deleted\n"), "{output:?}");
    assert!(output.stderr.contains("app/photos: its data is kept"), "{}", output.stderr);
    assert_eq!(server.run(&["delete", "app/photos"]).await.exit, Exit::NotFound);
    assert_eq!(server.run(&["delete", "app/photos", "--ignore-not-found"]).await.exit, Exit::Done);
}

#[tokio::test(flavor = "multi_thread")]
async fn delete_data_requires_confirmation() {
    let server = TestServer::start().await;
    server.create_app("photos").await;
    let output = server.run(&["delete", "app/photos", "--data", "--wait=false"]).await;
    assert_eq!(output.exit, Exit::Usage);
    assert!(output.stderr.contains("this permanently deletes the data of app/photos"), "{}", output.stderr);
    let key = Key::new("App", "household", "photos");
    assert!(!server.store.get(&key).unwrap().is_terminating());
    let output = server.run(&["delete", "app/photos", "--data", "--yes", "--wait=false"]).await;
    assert_eq!(
        (output.exit, output.stdout.as_str()),
        (Exit::Done, "app/photos deletion requested\n"),
        "{output:?}"
    );
    let object = server.store.get(&key).unwrap();
    assert!(object.is_terminating() && object.spec()["dataPolicy"] == "Delete");
}

#[tokio::test(flavor = "multi_thread")]
async fn get_lists_problems_first_and_supports_formats() {
    let server = TestServer::start().await;
    for name in ["album", "photos", "vault"] {
        server.create_app(name).await;
    }
    server.set_status("App", "album", json!({ "summary": "Ready", "url": "http://album.local" })).await;
    server.set_status(
        "App",
        "photos",
        json!({ "summary": "Waiting", "message": "Waits for volume photos-data: its disk was not found" }),
    )
    .await;
    let output = server.run_wide(200, &["get", "apps"]).await;
    // A second may begin between two of the apps, so each has an age of its own.
    let (rows, ages): (Vec<_>, Vec<_>) =
        output.stdout.lines().map(|line| line.rsplit_once(' ').unwrap()).unzip();
    assert_eq!(
        rows,
        [
            "NAME    STATUS     VERSION  ADDRESS             WHY                                                  ",
            "photos  ● Waiting                               Waits for volume photos-data: its disk was not found ",
            "album   ✓ Ready             http://album.local                                                       ",
            "vault                                                                                                ",
        ]
    );
    assert!(ages[0] == "AGE" && ages[1..].iter().all(|age| age.ends_with('s')), "{ages:?}");
    let output = server.run_wide(80, &["get", "apps"]).await;
    assert!(output.stdout.lines().all(|line| line.chars().count() <= 80), "{}", output.stdout);
    assert_eq!(server.run(&["get", "apps", "-o", "name"]).await.stdout, "app/album\napp/photos\napp/vault\n");
    assert_eq!(
        server.run(&["get", "app/album", "-o", "jsonpath={.status.url}"]).await.stdout,
        "http://album.local\n"
    );
    let json: serde_json::Value =
        serde_json::from_str(&server.run(&["get", "apps", "-o", "json"]).await.stdout).unwrap();
    assert_eq!((&json["kind"], json["items"].as_array().unwrap().len()), (&json!("List"), 3));
    let yaml = server.run(&["get", "app/album", "-o", "yaml"]).await.stdout;
    assert!(yaml.starts_with("apiVersion: hearth.dev/v1\nkind: App\nmetadata:\n"), "{yaml}");
    let output = server.run(&["get", "app", "album", "missing"]).await;
    assert!(output.exit == Exit::NotFound && output.stdout.contains("album"), "{output:?}");
    let output = server.run(&["get", "routes"]).await;
    assert_eq!((output.stdout.as_str(), output.stderr.as_str()), ("", "no routes in namespace household\n"));
    let output = server.run(&["get", "all"]).await;
    assert!(output.stdout.contains("app/photos"), "{}", output.stdout);
}

#[tokio::test(flavor = "multi_thread")]
async fn apply_rejects_object_that_is_being_deleted() {
    let server = TestServer::start().await;
    let file = server.file("photos.yaml", PHOTOS);
    server.run(&["apply", "-f", &file]).await;
    server.run(&["delete", "app/photos", "--wait=false"]).await;
    let output = server.run(&["apply", "-f", &file]).await;
    assert_eq!(output.exit, Exit::Conflict, "{output:?}");
    assert!(
        output.stderr.contains(
            "app/photos is being deleted\n  wait for it with `hearth wait app/photos --for=deleted`"
        ),
        "{}",
        output.stderr
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn dry_run_accepts_new_namespace_with_objects() {
    let server = TestServer::start().await;
    let app = PHOTOS.replace("name: photos\n", "name: photos\n  namespace: ana\n");
    let file = server
        .file("ana.yaml", &format!("{app}---\napiVersion: v1\nkind: Namespace\nmetadata: {{ name: ana }}\n"));
    let output = server.run(&["apply", "-f", &file, "--dry-run"]).await;
    let created = "created (dry run)";
    assert_eq!(
        (output.exit, output.stdout),
        (Exit::Done, format!("namespace/ana {created}\napp/photos {created}\n")),
        "{}",
        output.stderr
    );
    assert!(server.store.get(&Key::new("Namespace", "", "ana")).is_none());
    let output = server.run(&["diff", "-f", &file]).await;
    assert_eq!(
        (output.exit, output.stdout.as_str()),
        (Exit::Differs, "+ namespace/ana  new\n+ app/photos  new\n"),
        "{}",
        output.stderr
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn wait_skips_objects_without_status() {
    let server = TestServer::start().await;
    let file = server.file("s.yaml", SECRET);
    let output = server.run(&["apply", "-f", &file, "--wait"]).await;
    assert_eq!(
        (output.exit, output.stdout.as_str()),
        (Exit::Done, "secret/photos created\n"),
        "{}",
        output.stderr
    );
    assert_eq!(server.run(&["wait", "secret/photos"]).await.exit, Exit::Usage);
}
