//! The effects of a change on the machine, which `hearth diff` predicts.

use hearth_cli::exit::Exit;
use hearth_fake::Backend;

use super::full_server::{FullServer, PHOTOS};

async fn diff_output(server: &FullServer, text: &str) -> (Exit, String) {
    let file = server.folder.path().join("changed.yaml");
    std::fs::write(&file, text).unwrap();
    let output = server.run(&["diff", "-f", &file.display().to_string()]).await;
    (output.exit, output.stdout)
}

#[tokio::test(flavor = "multi_thread")]
async fn diff_predicts_which_containers_are_replaced() {
    let server = FullServer::start().await;
    assert_eq!(server.apply(PHOTOS, &["--wait", "--timeout", "60s"]).await.exit, Exit::Done);
    let before = server.machine.write_count();
    let (exit, out) = diff_output(
        &server,
        &PHOTOS.replace("image: database:17", "image: database:17\n        environment: { A: b }"),
    )
    .await;
    assert_eq!(exit, Exit::Differs);
    assert!(out.contains("→ container/photos-db is recreated"), "{out}");
    assert!(!out.contains("container/photos-web is"), "{out}");
    assert!(out.contains("→ the app's data is kept"), "{out}");
    // An image that is not on the machine yet.
    let (_, out) = diff_output(&server, &PHOTOS.replace("database:17", "database:18")).await;
    assert!(out.contains("→ image database:18 is pulled if it is missing"), "{out}");
    assert!(out.contains("→ container/photos-db is recreated"), "{out}");
    // A stopped container is not removed.
    let (_, out) =
        diff_output(&server, &PHOTOS.replace("slug: photos\n", "slug: photos\n  state: Stopped\n")).await;
    assert!(
        out.contains("→ container/photos-web: stop container photos-web") && !out.contains("removed"),
        "{out}"
    );
    // One more service, then one less.
    let (_, out) = diff_output(
        &server,
        &PHOTOS.replace("services:\n", "services:\n      more: { image: \"redis:7\" }\n"),
    )
    .await;
    assert!(out.contains("→ container/photos-more is created"), "{out}");
    let less = PHOTOS.replace("migrate: { condition: service_completed_successfully }", "");
    let less = less.replace(
        "      migrate:\n        image: ghcr.io/example/photos:2.1\n        command: [migrate]\n",
        "",
    );
    let (_, out) = diff_output(&server, &less).await;
    assert!(out.contains("delete Container photos-migrate"), "{out}");
    // Labels have no effect on the machine.
    let (_, out) =
        diff_output(&server, &PHOTOS.replace("{ name: photos }", "{ name: photos, labels: { a: b } }")).await;
    assert!(out.contains("metadata.labels.a") && !out.contains("\n  → "), "{out}");
    assert_eq!(server.machine.write_count(), before, "previews change nothing");
    let output = server.run(&["diff", "app/photos"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn predicted_effects_match_actual_changes() {
    let server = FullServer::start().await;
    assert_eq!(server.apply(PHOTOS, &["--wait", "--timeout", "60s"]).await.exit, Exit::Done);
    let changed = PHOTOS.replace("image: database:17", "image: database:17\n        environment: { A: b }");
    let ids = async |server: &FullServer| {
        let output =
            server.run(&["get", "containers", "-o", "jsonpath={.items[*].status.containerId}"]).await;
        output.stdout.split_whitespace().map(str::to_owned).collect::<Vec<_>>()
    };
    let before = ids(&server).await;
    assert_eq!(server.apply(&changed, &["--wait", "--timeout", "60s"]).await.exit, Exit::Done);
    let after = ids(&server).await;
    let stayed = before.iter().filter(|id| after.contains(id)).count();
    assert_eq!(stayed, before.len() - 1, "only the predicted container was replaced: {before:?} {after:?}");
    server.machine.set_backend_unreachable(Backend::Engine, true);
    let (_, out) = diff_output(&server, PHOTOS).await;
    assert!(out.contains("effects unknown"), "{out}");
    server.machine.set_backend_unreachable(Backend::Engine, false);
    server.running.stop().await;
}

const WIKI: &str = r#"apiVersion: hearth.dev/v1
kind: App
metadata: { name: wiki }
spec:
  mainService: web
  compose: |
    services:
      web: { image: "wiki:1", expose: ["80"], volumes: ["./pages:/pages"] }
      db:
        image: postgres:15
        environment: { POSTGRES_PASSWORD: secret }
        volumes: ["./db:/var/lib/postgresql/data"]
"#;

#[tokio::test(flavor = "multi_thread")]
async fn diff_runs_the_checks_of_the_update() {
    let server = FullServer::start().await;
    let updated = WIKI.replace("wiki:1", "wiki:2");
    for text in [WIKI, &updated] {
        assert_eq!(server.apply(text, &["--wait", "--timeout", "120s"]).await.exit, Exit::Done);
    }
    for (from, to, cause) in [
        ("postgres:15", "postgres:17", "PostgreSQL 17 cannot read data from PostgreSQL 15"),
        ("wiki:2", "wiki:1", "Service web would run an older image"),
        ("./pages", "./texts", "would change to the empty folder"),
        ("postgresql/data", "postgres/data", "./db would move to /var/lib/postgres/data"),
        ("\"./pages:/pages\"", "", "./pages would no longer be mounted"),
        ("PASSWORD: secret", "PASSWORD: other", "reads POSTGRES_PASSWORD only on its first start"),
    ] {
        let (exit, out) = diff_output(&server, &updated.replace(from, to)).await;
        assert_eq!(exit, Exit::Differs);
        assert!(out.contains("→ app/wiki: the change will be refused") && out.contains(cause), "{out}");
        assert!(!out.contains("is recreated") && !out.contains("data is kept"), "{out}");
    }
    let (without_db, _) = updated.split_once("      db:").unwrap();
    let (_, out) = diff_output(&server, without_db).await;
    assert!(out.contains("./db is no longer mounted") && !out.contains("data is kept"), "{out}");
    let (_, out) = diff_output(&server, &updated.replace("wiki:2", "wiki:3")).await;
    assert!(out.contains("→ container/wiki-web is recreated") && !out.contains("refused"), "{out}");
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn diff_knows_the_users_of_the_server() {
    let server = FullServer::start().await;
    let user = "apiVersion: hearth.dev/v1\nkind: User\nmetadata: { name: ben }\nspec: {}\n";
    assert_eq!(server.apply(user, &[]).await.exit, Exit::Done);
    let file = server.folder.path().join("share.yaml").display().to_string();
    let share = "apiVersion: hearth.dev/v1\nkind: Share\nmetadata: { name: a }\nspec: { folder: a, read: [ben, benn] }\n";
    std::fs::write(&file, share).unwrap();
    let output = server.run(&["diff", "-f", &file]).await;
    assert_eq!(
        (output.exit, output.stderr.matches("unknown user").count()),
        (Exit::Differs, 1),
        "{output:?}"
    );
    assert_eq!(server.run(&["diff", "-f", &file, "--strict"]).await.exit, Exit::Rejected);
    server.running.stop().await;
}
