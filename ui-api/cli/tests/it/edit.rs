//! `hearth edit`, with shell scripts as editors.

use std::os::unix::fs::PermissionsExt;

use hearth_cli::exit::Exit;

use super::test_server::{CommandOutput, TestServer};

const APP: &str = "apiVersion: hearth.dev/v1\nkind: App\nmetadata: { name: photos, labels: { mine: \"1\" } }\nspec:\n  slug: photos\n  compose: |\n    services:\n      # kept, since it is part of a text\n      web: { image: x }\n";

async fn server() -> TestServer {
    let server = TestServer::start().await;
    let file = server.file("photos.yaml", APP);
    assert_eq!(server.run(&["apply", "-f", &file]).await.exit, Exit::Done);
    server
}

/// Writes an editor script that changes the file `$1`.
fn editor(server: &TestServer, script: &str) -> String {
    format!("sh {}", server.file("editor.sh", &format!("{script}\n")))
}

async fn edit(server: &TestServer, script: &str) -> CommandOutput {
    let editor = editor(server, script);
    server.run(&["edit", "app/photos", "--yes", "--editor", &editor]).await
}

/// Reads and removes the file that a failed edit leaves.
fn saved_text(output: &CommandOutput) -> String {
    let path = output.stderr.lines().find_map(|line| line.strip_prefix("your edits are saved in ")).unwrap();
    let text = std::fs::read_to_string(path).unwrap();
    assert_eq!(std::fs::metadata(path).unwrap().permissions().mode() & 0o777, 0o600);
    std::fs::remove_file(path).unwrap();
    text
}

#[tokio::test(flavor = "multi_thread")]
async fn hides_status_in_editor_then_prints_and_applies_diff() {
    let server = server().await;
    let copy = server.folder.path().join("seen.yaml").display().to_string();
    let output = edit(
        &server,
        &format!("cp \"$1\" {copy}; sed -i 's/image: x/image: y/; s/mine: \"1\"/mine: \"2\"/' \"$1\""),
    )
    .await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert!(
        output.stdout.contains("+   web: { image: y }")
            && output.stdout.contains("app/photos changed (generation 2)"),
        "{output:?}"
    );
    assert!(output.stderr.contains("undo: hearth rollback app/photos --to 1"), "{output:?}");
    let seen = std::fs::read_to_string(&copy).unwrap();
    assert!(seen.starts_with("#~ app/photos in namespace household."), "{seen}");
    assert!(!seen.contains("status:") && !seen.contains("managedFields") && !seen.contains("uid:"), "{seen}");
    assert!(seen.contains("# kept, since it is part of a text"), "{seen}");
    let label = server
        .run(&["get", "app/photos", "-o", "jsonpath={.metadata.labels.mine} {.spec.compose}"])
        .await
        .stdout;
    assert!(label.starts_with("2 ") && label.contains("image: y") && label.contains("# kept"), "{label}");
}

#[tokio::test(flavor = "multi_thread")]
async fn unchanged_or_empty_file_changes_nothing() {
    let server = server().await;
    for script in ["true", ": > \"$1\"", "echo '#~ a remark' >> \"$1\""] {
        let output = edit(&server, script).await;
        assert!(
            output.exit == Exit::Done && output.stderr.contains("nothing was changed"),
            "{script}: {output:?}"
        );
    }
    assert_eq!(
        server.run(&["get", "app/photos", "-o", "jsonpath={.metadata.generation}"]).await.stdout,
        "1\n"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn reopens_editor_with_problems_above_their_lines() {
    let server = server().await;
    let copy = server.folder.path().join("again.yaml").display().to_string();
    // The first edit has two mistakes, and the second one fixes them.
    let script = format!(
        "if grep -q problems \"$1\"; then cp \"$1\" {copy}; sed -i 's/slgu/slug/; s/Runing/Stopped/' \"$1\"; \
         else sed -i 's/slug: photos/slgu: photos/; s/state: Running/state: Runing/' \"$1\"; fi"
    );
    let output = edit(&server, &script).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let again = std::fs::read_to_string(&copy).unwrap();
    let lines: Vec<&str> = again.lines().collect();
    let above = |part: &str| {
        let at = lines.iter().position(|line| line.trim_start().starts_with(part)).unwrap();
        lines[at - 1].to_owned()
    };
    assert!(above("slgu:").contains("#~ spec.slgu"), "{again}");
    assert!(above("state: Runing").contains("#~ spec.state"), "{again}");
    assert_eq!(server.run(&["get", "app/photos", "-o", "jsonpath={.spec.state}"]).await.stdout, "Stopped\n");
    // Saving the text with its problems ends the edit and keeps the text.
    let output = edit(&server, "grep -q problems \"$1\" || sed -i 's/slug:/slgu:/' \"$1\"").await;
    assert_eq!(output.exit, Exit::Rejected, "{output:?}");
    assert!(saved_text(&output).contains("slgu: photos"));
    // The name cannot be changed.
    let output =
        edit(&server, "grep -q problems \"$1\" || sed -i 's/name: photos/name: album/' \"$1\"").await;
    assert!(
        output.exit == Exit::Rejected && output.stderr.contains("cannot be changed while editing app/photos"),
        "{output:?}"
    );
    saved_text(&output);
}

#[tokio::test(flavor = "multi_thread")]
async fn keeps_text_after_failure() {
    let server = server().await;
    let output = edit(&server, "sed -i 's/image: x/image: mine/' \"$1\"; exit 3").await;
    assert!(
        output.exit == Exit::Rejected && output.stderr.contains("failed with exit status: 3"),
        "{output:?}"
    );
    assert!(saved_text(&output).contains("image: mine"));
    let output = server.run(&["edit", "app/photos", "--editor", "/nowhere/editor"]).await;
    assert!(output.exit == Exit::Rejected && output.stderr.contains("/nowhere/editor"), "{output:?}");
    saved_text(&output);
    // Without a terminal, the change cannot be confirmed.
    let editor = editor(&server, "sed -i 's/image: x/image: mine/' \"$1\"");
    let output = server.run(&["edit", "app/photos", "--editor", &editor]).await;
    assert!(output.exit == Exit::Usage && output.stderr.contains("--yes"), "{output:?}");
    assert!(saved_text(&output).contains("image: mine"));
    let file = server
        .file("s.yaml", "apiVersion: v1\nkind: Secret\nmetadata: { name: s }\nstringData: { pw: hunter2 }\n");
    assert_eq!(server.run(&["apply", "-f", &file]).await.exit, Exit::Done);
    let output = server.run(&["edit", "secret/s", "--editor", &editor]).await;
    assert!(output.exit == Exit::Usage && output.stderr.contains("hearth apply -f -"), "{output:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn offers_rollback_only_for_new_generation() {
    let server = server().await;
    let output = edit(&server, "sed -i 's/mine: .*/mine: \"2\"/' \"$1\"").await;
    assert!(output.exit == Exit::Done && output.stdout.contains("(generation 1)"), "{output:?}");
    assert!(!output.stderr.contains("undo"), "{output:?}");
    let file = server.file("photos.yaml", &APP.replace("image: x", "image: y"));
    let output = server.run(&["apply", "-f", &file]).await;
    assert!(output.stderr.contains("undo: hearth rollback app/photos --to 1"), "{output:?}");
    let file = server.file("photos.yaml", &APP.replace("image: x", "image: y").replace("\"1\"", "\"3\""));
    let output = server.run(&["apply", "-f", &file]).await;
    assert!(output.stdout.contains("changed") && !output.stderr.contains("undo"), "{output:?}");
}

/// A shell command that patches the app while the editor is open.
fn patch_command(server: &TestServer, change: &str) -> String {
    let text = std::fs::read_to_string(server.kubeconfig()).unwrap();
    let of = |part: &str| text.lines().find_map(|line| line.trim().strip_prefix(part)).unwrap().to_owned();
    let (url, token) = (of("server: "), of("token: "));
    format!(
        "curl --noproxy '*' -ksSf -X PATCH -H 'Authorization: Bearer {token}' -H 'Content-Type: application/merge-patch+json' \
         '{url}/apis/hearth.dev/v1/namespaces/household/apps/photos' -d '{change}' > /dev/null || exit 9"
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn merges_concurrent_changes_and_reports_conflicts() {
    let server = server().await;
    let theirs = patch_command(&server, r#"{"spec":{"state":"Stopped"}}"#);
    let output = edit(&server, &format!("{theirs}; sed -i 's/image: x/image: y/' \"$1\"")).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let now = server.run(&["get", "app/photos", "-o", "jsonpath={.spec.state} {.spec.compose}"]).await.stdout;
    assert!(now.starts_with("Stopped ") && now.contains("image: y"), "{now}");
    // Both change the same field. Saving again after the conflict keeps the user's value.
    let theirs = patch_command(&server, r#"{"metadata":{"labels":{"mine":"theirs"}}}"#);
    let script = format!(
        "if grep -q 'while you were editing' \"$1\"; then echo '# meant' >> \"$1\"; \
         else {theirs}; sed -i 's/mine: .*/mine: own/' \"$1\"; fi"
    );
    let output = edit(&server, &script).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    assert!(
        output
            .stderr
            .contains("metadata.labels.mine: was changed while you were editing: it is now \"theirs\""),
        "{output:?}"
    );
    assert_eq!(
        server.run(&["get", "app/photos", "-o", "jsonpath={.metadata.labels.mine}"]).await.stdout,
        "own\n"
    );
    // Other concurrent changes are kept after a conflict.
    let theirs =
        patch_command(&server, r#"{"metadata":{"labels":{"mine":"theirs"}},"spec":{"state":"Running"}}"#);
    let script = format!(
        "if grep -q 'while you were editing' \"$1\"; then echo '# meant' >> \"$1\"; \
         else {theirs}; sed -i 's/mine: .*/mine: own2/' \"$1\"; fi"
    );
    let output = edit(&server, &script).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    let now = server
        .run(&["get", "app/photos", "-o", "jsonpath={.metadata.labels.mine} {.spec.state}"])
        .await
        .stdout;
    assert_eq!(now, "own2 Running\n");
    // Leaving the conflict unresolved cancels the edit.
    let theirs = patch_command(&server, r#"{"metadata":{"labels":{"mine":"again"}}}"#);
    let script = format!(
        "grep -q 'while you were editing' \"$1\" || {{ {theirs}; sed -i 's/mine: .*/mine: other/' \"$1\"; }}"
    );
    let output = edit(&server, &script).await;
    assert_eq!(output.exit, Exit::Conflict, "{output:?}");
    assert!(saved_text(&output).contains("mine: other"));
    assert_eq!(
        server.run(&["get", "app/photos", "-o", "jsonpath={.metadata.labels.mine}"]).await.stdout,
        "again\n"
    );
}
