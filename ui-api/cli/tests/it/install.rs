//! `hearth install`, `upgrade` and `uninstall`.

use hearth_backends::Containers;
use hearth_cli::exit::Exit;
use hearth_engine::Key;
use serde_json::json;

use super::full_server::FullServer;
use super::test_server::TestServer;

const COMPOSE: &str = "services:\n  web:\n    image: ghcr.io/example/photos:2.1\n    expose: [\"8080\"]\n    environment: { TZ: \"${TZ}\" }\n    volumes: [\"./pictures:/photos\"]\n    healthcheck: { test: [CMD, /ok], interval: 100ms }\n";

#[tokio::test(flavor = "multi_thread")]
async fn installs_upgrades_and_uninstalls_app() {
    let server = FullServer::start().await;
    let file = server.folder.path().join("compose.yml");
    std::fs::write(&file, COMPOSE).unwrap();
    let file = file.display().to_string();
    let install = ["install", "photos", "--compose", &file, "--set", "TZ=UTC"];
    let output = server.run(&[&install[..], &["--wait", "--timeout", "60s"][..]].concat()).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert!(output.stdout.starts_with("app/photos created\napp/photos ✓ Ready at http://"), "{output:?}");
    let output = server.run(&install).await;
    assert!(output.exit == Exit::Conflict && output.stderr.contains("hearth upgrade photos"), "{output:?}");

    std::fs::write(&file, COMPOSE.replace("2.1", "2.2")).unwrap();
    let upgrade = ["upgrade", "photos", "--compose", &file, "--set", "EXTRA=1"];
    let output = server.run(&upgrade).await;
    assert!(
        output.exit == Exit::Usage && output.stderr.contains("--yes"),
        "needs a confirmation: {output:?}"
    );
    let output = server.run(&[&upgrade[..], &["--dry-run"][..]].concat()).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    for part in ["+     image: ghcr.io/example/photos:2.2", "spec.values[EXTRA].value", "→ ", "dry run"] {
        assert!(output.stdout.contains(part), "{part} in {output:?}");
    }
    let output = server.run(&[&upgrade[..], &["--yes", "--wait", "--timeout", "60s"][..]].concat()).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert!(output.stderr.contains("undo it with `hearth rollback app/photos`"), "{output:?}");
    assert!(output.stdout.contains("EXTRA has no effect"), "{output:?}");
    let values = server.run(&["get", "app/photos", "-o", "jsonpath={.spec.values[*].name}"]).await.stdout;
    assert_eq!(values, "TZ EXTRA\n", "other values are kept");
    let output = server.run(&[&upgrade[..], &["--yes"][..]].concat()).await;
    assert!(output.exit == Exit::Done && output.stderr.contains("no changes"), "{output:?}");

    let output = server.run(&["uninstall", "photos", "--timeout", "60s"]).await;
    assert_eq!((output.exit, output.stdout.as_str()), (Exit::Done, "app/photos deleted\n"), "{output:?}");
    let kept = output.stderr.lines().find(|line| line.contains("its data is kept")).unwrap_or_default();
    assert!(kept.contains("volume/photos-pictures at /srv/fake/instances/"), "{output:?}");
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn install_supports_dry_run_and_rejects_invalid_input() {
    let server = TestServer::start().await;
    let file = server.file("compose.yml", COMPOSE);
    let output = server
        .run(&["install", "photos", "--compose", &file, "--set", "TZ=UTC", "--show", "--dry-run"])
        .await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert!(output.stderr.contains("app/photos created (dry run)"), "{output:?}");
    let key = Key::new("App", "household", "photos");
    assert!(server.store.get(&key).is_none());
    let shown = server.file("photos.yaml", &output.stdout);
    assert_eq!(server.run(&["apply", "-f", &shown]).await.stdout, "app/photos created\n");
    assert_eq!(server.store.get(&key).unwrap().spec()["values"], json!([{ "name": "TZ", "value": "UTC" }]));
    let cases: [(&[&str], Exit, &str); 10] = [
        (&["install", "notes"], Exit::NotFound, "hearth get packages"),
        (&["install", "No_Name", "--compose", &file], Exit::Usage, "is not a valid app name"),
        (&["install", "notes", "--compose", "/nowhere.yml"], Exit::NotFound, "cannot read /nowhere.yml"),
        (&["install", "notes", "--compose", &file, "--package", "/x"], Exit::Usage, "cannot be used with"),
        (&["install", "notes", "--compose", &file, "--set", "TZ"], Exit::Usage, "--set NAME=VALUE"),
        (
            &["install", "notes", "--compose", &file, "--set", "T-Z=1"],
            Exit::Rejected,
            "letters, digits and _",
        ),
        (&["install", "volume/notes", "--compose", &file], Exit::Usage, "is not an app"),
        (&["upgrade", "photo", "--compose", &file], Exit::NotFound, "did you mean app/photos?"),
        (&["upgrade", "photos"], Exit::Usage, "add --yes"),
        (&["uninstall", "photo"], Exit::NotFound, "did you mean app/photos?"),
    ];
    for (words, exit, part) in cases {
        let output = server.run(words).await;
        assert!(output.exit == exit && output.stderr.contains(part), "{words:?}: {output:?}");
    }
    let output = server.run(&["uninstall", "photos", "--data"]).await;
    assert!(
        output.exit == Exit::Usage && output.stderr.contains("--yes"),
        "deleting data needs a confirmation: {output:?}"
    );
    assert!(server.store.get(&key).is_some());
}

#[tokio::test(flavor = "multi_thread")]
async fn install_rejects_existing_name() {
    let server = TestServer::start().await;
    let first = server.file("compose.yml", COMPOSE);
    assert_eq!(server.run(&["install", "photos", "--compose", &first]).await.exit, Exit::Done);
    let key = Key::new("App", "household", "photos");
    let before = server.store.get(&key).unwrap();
    assert_eq!(before.spec()["access"]["setup"], json!({ "done": false }));
    server.run(&["install", "open", "--compose", &first, "--access", "everyone"]).await;
    let open = server.store.get(&Key::new("App", "household", "open")).unwrap();
    assert_eq!(open.spec()["access"], json!({ "who": "Everyone" }));
    let second = server.file("second.yml", "services: { web: { image: other } }\n");
    for more in [&[][..], &["--dry-run"]] {
        let output = server.run(&[&["install", "photos", "--compose", &second][..], more].concat()).await;
        assert!(
            output.exit == Exit::Conflict && output.stderr.contains("app/photos is already installed"),
            "{output:?}"
        );
    }
    assert_eq!(server.store.get(&key).unwrap(), before);
}

#[tokio::test(flavor = "multi_thread")]
async fn upgrade_reads_package_again() {
    let server = TestServer::start().await;
    let output =
        server.run(&["install", "vault", "--package", "/srv/packages/vault", "--set", "ADMIN=ana"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let key = Key::new("App", "household", "vault");
    assert_eq!(server.store.get(&key).unwrap().spec()["package"], json!({ "path": "/srv/packages/vault" }));
    let output = server.run(&["upgrade", "vault", "--yes"]).await;
    assert!(
        output.exit == Exit::Done && output.stdout.contains("The server will reload /srv/packages/vault"),
        "{output:?}"
    );
    assert!(server.store.get(&key).unwrap().annotation("hearth.dev/reconcile-requested-at").is_some());
    // Replaces the package by a compose file.
    let file = server.file("compose.yml", COMPOSE);
    let output = server.run(&["upgrade", "vault", "--compose", &file, "--yes"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let spec = server.store.get(&key).unwrap().spec().clone();
    assert!(spec["package"].is_null() && spec["compose"].is_string(), "{spec}");
    // `--wait` also works without changes.
    server.set_status("App", "vault", json!({ "summary": "Failed", "reason": "JobFailed" })).await;
    let again = ["upgrade", "vault", "--compose", &file, "--yes", "--wait", "--timeout", "20s"];
    let output = server.run(&again).await;
    assert!(output.exit == Exit::Unhealthy && output.stderr.contains("no changes"), "{output:?}");
    assert_eq!(server.run(&[&again[..], &["--dry-run"]].concat()).await.exit, Exit::Done);
}

#[tokio::test(flavor = "multi_thread")]
async fn upgrade_to_package_removes_inline_files() {
    let server = TestServer::start().await;
    let app = json!({
        "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": { "name": "vault" },
        "spec": { "compose": COMPOSE, "files": [{ "path": ".env", "content": "TZ=UTC\n" }] },
    });
    let file = server.file("vault.yaml", &app.to_string());
    let output = server.run(&["apply", "-f", &file]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let output = server.run(&["upgrade", "vault", "--package", "/srv/packages/vault", "--yes"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let spec = server.store.get(&Key::new("App", "household", "vault")).unwrap().spec().clone();
    assert_eq!(spec["package"], json!({ "path": "/srv/packages/vault" }));
    assert!(spec["compose"].is_null() && spec["files"].is_null(), "{spec}");
}

async fn succeed(server: &FullServer, words: &[&str]) -> String {
    let output = server.run(words).await;
    assert_eq!(output.exit, Exit::Done, "{words:?}: {output:?}");
    output.stdout + &output.stderr
}

#[tokio::test(flavor = "multi_thread")]
async fn file_keeps_its_name_comments_and_free_port() {
    let server = FullServer::start().await;
    let file = server.folder.path().join("notes.yml").display().to_string();
    let write = |port: u16| {
        let text = format!("services:\n  notes: # mine\n    image: sample/web\n    ports: ['{port}:8080']\n");
        std::fs::write(&file, text).unwrap();
    };
    let spec = async |name: &str| {
        let output = server.run(&["get", name, "-o", "json"]).await;
        serde_json::from_str::<serde_json::Value>(&output.stdout).unwrap()["spec"].take()
    };
    write(8088);
    succeed(&server, &["install", &file, "--access", "household", "-y", "--wait"]).await;
    let (app, route) = (spec("app/notes").await, spec("route/notes").await);
    assert!(app["compose"].as_str().unwrap().contains("notes: # mine"), "{app}");
    assert_eq!((&route["port"], &route["access"]["who"]), (&json!(8088), &json!("Household")));
    assert!(app["permissions"]["ports"].is_null(), "{app}");

    // A package from `hearth import` prefers the same port, which is now taken.
    let package = server.folder.path().join("diary").display().to_string();
    succeed(&server, &["import", &file, "--name", "diary", "-o", &package]).await;
    let output = succeed(&server, &["install", &package, "-y"]).await;
    assert!(output.split_once("Warnings:").is_some_and(|(_, text)| text.contains("8088")), "{output}");
    let second = spec("app/diary").await;
    assert!(second["webPort"].is_null() && second["compose"] == app["compose"], "{second}");

    write(8089);
    succeed(&server, &["upgrade", "notes", "--compose", &file, "-y"]).await;
    assert_eq!(spec("app/notes").await["webPort"], 8088);
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn upgrade_converts_file_and_keeps_passwords() {
    let server = FullServer::start().await;
    let file = server.folder.path().join("compose.yml").display().to_string();
    let write = |environment: &str| {
        let web = "image: example/blog:1, expose: [80], volumes: ['pages:/pages', '/opt/blog/old:/old', '/mnt/usb/music:/music']";
        let text = format!(
            "services: {{ web: {{ {web}, environment: [{environment}] }} }}\nvolumes: {{ pages: {{}} }}"
        );
        std::fs::write(&file, text).unwrap();
    };
    write("");
    let install = ["install", &file, "--name", "blog", "--deny", "folder:media/music", "-y"];
    let preview = succeed(&server, &[install.as_slice(), &["--dry-run"]].concat()).await;
    let output = succeed(&server, &install).await;
    for path in ["/opt/blog/old", "/mnt/usb/music"] {
        assert!(output.contains(&format!("cannot access the files in {path}")), "{output}");
    }
    for part in ["example/blog:1 is pulled", "container/blog-web is created", "of memory", "of disk space"] {
        assert!(preview.contains(part), "{preview}");
    }
    let upgrade = ["upgrade", "blog", "--compose", &file, "-y", "--wait"];
    let output = succeed(&server, &upgrade).await;
    assert!(output.contains("no changes") && output.contains("Requested but not granted"), "{output}");

    write("JWT_SECRET=$JWT_SECRET");
    succeed(&server, &upgrade).await;
    let secret = async || {
        let container = server.machine.inspect("hearth_household_blog-web").await.unwrap().unwrap();
        container.env["JWT_SECRET"].clone()
    };
    let generated = secret().await;
    std::fs::write(server.folder.path().join(".env"), "DBPW=hunter2").unwrap();
    write("JWT_SECRET=$JWT_SECRET, DB_PASSWORD=$DBPW");
    let output = succeed(&server, &upgrade).await;
    assert!(output.contains("DBPW") && !output.contains("hunter2"), "{output}");
    assert_eq!(secret().await, generated);

    let output = succeed(&server, &["upgrade", "blog", "--set", "DBPW=sesame", "-y"]).await;
    assert!(output.contains("secret/blog-secrets: DBPW") && !output.contains("sesame"), "{output}");
    let output = succeed(&server, &["get", "secret/blog-secrets", "-o", "yaml"]).await;
    assert!(output.contains("JWT_SECRET") && output.contains("generation: 3"), "{output}");
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn upgrade_takes_version_of_catalog() {
    let server = TestServer::start().await;
    server.run(&["install", "vaultwarden", "--set", "SIGNUPS_ALLOWED=false", "-y", "--no-wait"]).await;
    let spec = async || server.run(&["export", "app/vaultwarden"]).await.stdout;
    let current = spec().await;
    let file = server.file("older.yaml", &current.replace("vaultwarden/server:", "vaultwarden/server:0."));
    server.run(&["apply", "-f", &file]).await;
    assert_ne!(spec().await, current);
    let output = server.run(&["upgrade", "vaultwarden", "--catalog", "-y"]).await;
    assert_eq!(spec().await, current, "{output:?}");
}
