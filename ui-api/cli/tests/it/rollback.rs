//! `hearth rollback`.

use hearth_cli::exit::Exit;
use serde_json::json;

use super::test_server::{TestServer, dependent_of};

fn app(image: &str) -> String {
    format!(
        "apiVersion: hearth.dev/v1\nkind: App\nmetadata: {{ name: photos }}\nspec:\n  slug: photos\n  compose: |\n    services:\n      web: {{ image: {image} }}\n"
    )
}

async fn with_three_generations() -> TestServer {
    let server = TestServer::start().await;
    for image in ["one", "two", "three"] {
        let file = server.file("photos.yaml", &app(image));
        assert_eq!(server.run(&["apply", "-f", &file]).await.exit, Exit::Done);
    }
    server
}

async fn compose_file(server: &TestServer) -> String {
    server.run(&["get", "app/photos", "-o", "jsonpath={.spec.compose}"]).await.stdout
}

#[tokio::test(flavor = "multi_thread")]
async fn rollback_shows_changes_and_undo_command() {
    let server = with_three_generations().await;
    let output = server.run(&["rollback", "app/photos", "--dry-run"]).await;
    assert_eq!(output.exit, Exit::Differs, "{output:?}");
    assert!(
        output.stdout.contains("-   web: { image: three }")
            && output.stdout.contains("+   web: { image: two }"),
        "{output:?}"
    );
    assert!(
        output.stderr.contains("the app's data is not rolled back")
            && output.stderr.contains("nothing was changed"),
        "{output:?}"
    );
    assert!(compose_file(&server).await.contains("three"));
    let output = server.run(&["rollback", "app/photos"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert!(
        output.stdout.ends_with("app/photos rolled back to generation 2 (now generation 4)\n"),
        "{output:?}"
    );
    assert!(output.stderr.contains("undo: hearth rollback app/photos --to 3"), "{output:?}");
    assert!(compose_file(&server).await.contains("two"));
    assert_eq!(server.run(&["rollback", "app/photos", "--to", "3"]).await.exit, Exit::Done);
    assert!(compose_file(&server).await.contains("three"));
    assert_eq!(server.run(&["rollback", "app/photos", "--to", "1"]).await.exit, Exit::Done);
    assert!(compose_file(&server).await.contains("one"));
    let output = server.run(&["rollback", "app/photos", "--to", "1"]).await;
    assert!(output.exit == Exit::Done && output.stderr.contains("already"), "{output:?}");
    let output = server.run(&["history", "app/photos"]).await;
    assert_eq!(
        output.stdout.matches("changed by admin").count(),
        5,
        "every rollback is a change: {output:?}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn rollback_explains_errors() {
    let server = with_three_generations().await;
    let output = server.run(&["rollback", "app/photos", "--to", "9"]).await;
    assert!(
        output.exit == Exit::NotFound && output.stderr.contains("available generations: 1, 2, 3"),
        "{output:?}"
    );
    let output = server.run(&["rollback", "app/photos", "--to", "nonsense"]).await;
    assert!(output.exit == Exit::Rejected && output.stderr.contains("has not run yet"), "{output:?}");
    let secret = server
        .file("s.yaml", "apiVersion: v1\nkind: Secret\nmetadata: { name: s }\nstringData: { pw: hunter2 }\n");
    assert_eq!(server.run(&["apply", "-f", &secret]).await.exit, Exit::Done);
    let output = server.run(&["rollback", "secret/s"]).await;
    assert!(output.exit == Exit::Rejected && output.stderr.contains("are not stored"), "{output:?}");
    let app = server.create_app("album").await;
    server
        .create(dependent_of(&app, "Volume", "album-data", json!({ "path": "data", "instance": "album" })))
        .await;
    let output = server.run(&["rollback", "volume/album-data"]).await;
    assert!(
        output.exit == Exit::Rejected && output.stderr.contains("hearth rollback app/album"),
        "{output:?}"
    );
    let output = server.run(&["rollback", "app/album"]).await;
    assert!(output.exit == Exit::NotFound && output.stderr.contains("no spec earlier than"), "{output:?}");
    server.finalize_later("App", "photos");
    server.run(&["delete", "app/photos", "--timeout", "30s"]).await;
    let output = server.run(&["rollback", "app/photos"]).await;
    assert!(output.exit == Exit::NotFound && output.stderr.contains("install it again"), "{output:?}");
    let output = server.run(&["rollback", "app/fotos"]).await;
    assert_eq!(output.exit, Exit::NotFound, "{output:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn history_supports_json_and_cluster_scoped_kinds() {
    let server = with_three_generations().await;
    let output = server.run(&["history", "app/photos", "-o", "json"]).await;
    let history: serde_json::Value = serde_json::from_str(&output.stdout).unwrap();
    assert_eq!(history["items"][1]["generation"], 2);
    assert!(history["items"][0]["spec"]["compose"].as_str().unwrap().contains("one"));
    let output = server.run(&["history", "namespace/household"]).await;
    assert!(output.exit == Exit::Done && output.stdout.contains("created by"), "{output:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn rollback_reopens_app_only_if_that_is_the_whole_change() {
    let server = with_three_generations().await;
    server.run(&["set", "app/photos", "access.who=Everyone"]).await;
    server.run(&["set", "app/photos", "access.who=Household"]).await;
    let (kept, changed) = ("access settings are not rolled back", "this changes who can open the app");
    for (generation, who, note) in
        [("1", "Household", kept), ("4", "Household", kept), ("3", "Everyone", changed)]
    {
        let output = server.run(&["rollback", "app/photos", "--to", generation]).await;
        assert!(output.stderr.contains(note), "{output:?}");
        let stored = server.run(&["get", "app/photos", "-o", "jsonpath={.spec.access.who}"]).await;
        assert_eq!(stored.stdout.trim(), who);
    }
}
