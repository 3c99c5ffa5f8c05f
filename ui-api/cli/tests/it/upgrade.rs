//! `hearth upgrade` and `hearth rollback` of an app with data: their plans, and how they report each ending.

use hearth_backends::volumes::DataDir;
use hearth_cli::exit::Exit;
use hearth_fake::Behaviour;
use serde_json::json;

use super::full_server::FullServer;

const IMAGE: &str = "example/notes:1";

fn compose(image: &str) -> String {
    format!(
        "services: {{ web: {{ image: '{image}', expose: [80], environment: [POSTGRES_PASSWORD=x], \
         volumes: ['./db:/var/lib/postgresql/data', './photos:/photos'], healthcheck: {{ test: [CMD, /ok], interval: 100ms }} }} }}"
    )
}

fn manifest(compose: &str, deadline_seconds: u32) -> String {
    let data = json!([{ "path": "./photos", "class": "Files" }]);
    let spec = json!({ "compose": compose, "data": data, "healthDeadlineSeconds": deadline_seconds });
    format!("apiVersion: hearth.dev/v1\nkind: App\nmetadata: {{ name: notes }}\nspec: {spec}\n")
}

async fn with_app(image: &str) -> FullServer {
    let server = FullServer::start().await;
    let output = server.apply(&manifest(&compose(image), 120), &["--wait"]).await;
    assert_eq!(output.exit, Exit::Done, "{output:?}");
    server
}

async fn expect(server: &FullServer, command: &str, exit: Exit, parts: &[&str]) -> String {
    let words: Vec<&str> = command.split(' ').chain(["--timeout", "90s"]).collect();
    let output = server.run(&words).await;
    let text = output.stdout + &output.stderr;
    assert!(
        output.exit == exit && parts.iter().all(|part| text.contains(part)),
        "{command}: {:?}\n{text}",
        output.exit
    );
    text
}

async fn state_dir(server: &FullServer) -> DataDir {
    let uid = expect(server, "get app/notes -o jsonpath={.metadata.uid}", Exit::Done, &[]).await;
    DataDir { instance: uid.trim().into(), path: "db".into() }
}

fn upgrade_to(server: &FullServer, image: &str) -> String {
    let file = server.folder.path().join("compose.yml");
    std::fs::write(&file, compose(image)).unwrap();
    format!("upgrade notes --yes --compose {}", file.display())
}

#[tokio::test(flavor = "multi_thread")]
async fn wait_ends_with_reason_if_change_does_not_apply() {
    let server = with_app(IMAGE).await;
    let apply = async |compose: &str, exit: Exit, part: &str| {
        let output = server.apply(&manifest(compose, 120), &["--wait", "--timeout", "60s"]).await;
        assert!(output.exit == exit && output.stderr.contains(part), "{output:?}");
    };
    let moved = |compose: &str| compose.replace("./db:", "./other:");
    apply(&moved(&compose(IMAGE)), Exit::Unhealthy, "accept-data-change").await;
    let new = compose("example/notes:2");
    apply(&new, Exit::Done, "").await;
    expect(&server, "rollback notes --yes", Exit::Done, &[]).await;
    let edited = new.replace("environment: [", "environment: [TITLE=new, ");
    apply(&edited, Exit::Done, "is on hold").await;
    expect(&server, "get container/notes-web -o yaml", Exit::Done, &["TITLE"]).await;
    apply(&moved(&edited), Exit::Unhealthy, "is installed: services.web.volumes").await;
    expect(&server, "pause app/notes", Exit::Done, &[]).await;
    apply(&edited, Exit::Unhealthy, "Paused").await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn finds_new_build_and_never_hides_failed_check() {
    let server = with_app(IMAGE).await;
    expect(&server, "rollback notes", Exit::Rejected, &["never been updated"]).await;
    expect(&server, "upgrade notes", Exit::Done, &["already up to date"]).await;
    server.machine.publish(IMAGE).unwrap();
    server.machine.set_registry_down(true);
    expect(&server, "upgrade", Exit::Done, &["could not be checked", "unknown"]).await;
    expect(&server, "upgrade notes --yes", Exit::Unhealthy, &["was not started"]).await;
    server.machine.set_registry_down(false);
    expect(&server, "upgrade", Exit::Done, &["new build of web"]).await;
    expect(
        &server,
        "upgrade notes",
        Exit::Usage,
        &["stopped: db (", "Not in the snapshot: photos", "add --yes"],
    )
    .await;
    expect(&server, "upgrade --all --yes", Exit::Done, &["update succeeded", "hearth rollback app/notes"])
        .await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn tried_update_is_installed_once_it_is_accepted() {
    let server = with_app(IMAGE).await;
    expect(&server, "upgrade notes --accept", Exit::Conflict, &["has no trial", "--try"]).await;
    let trial = upgrade_to(&server, "example/notes:2") + " --try";
    expect(&server, &trial, Exit::Done, &["works on a copy", "--accept"]).await;
    expect(&server, "get app/notes -o jsonpath={.status.update.phase}", Exit::Done, &["Trying"]).await;
    expect(&server, "upgrade notes --accept", Exit::Done, &["to version 2 succeeded"]).await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn second_rollback_brings_newer_data_back() {
    let server = with_app(IMAGE).await;
    let state = state_dir(&server).await;
    let has_note = || server.machine.read_data(&state).contains_key("note");
    expect(&server, &upgrade_to(&server, "example/notes:2"), Exit::Done, &["to version 2 succeeded"]).await;
    server.machine.write_data(&state, "note", "newer");
    expect(&server, "stop app/notes --wait", Exit::Done, &[]).await;

    // Neither the old file nor the old generation may put the old version on the new data.
    expect(&server, &upgrade_to(&server, IMAGE), Exit::Rejected, &["roll back"]).await;
    expect(&server, "rollback notes --to 1", Exit::Usage, &["from version 2 to 1", "replaces newer data"])
        .await;
    expect(&server, "rollback notes --yes", Exit::Done, &["rollback to version 1 succeeded"]).await;
    assert!(!has_note());
    expect(&server, "rollback notes --yes", Exit::Done, &["rollback to version 2 succeeded"]).await;
    assert!(has_note());
    assert!(
        !expect(&server, "export app/notes --with-secrets", Exit::Done, &[])
            .await
            .contains("hearth.dev/rollback")
    );

    for snapshot in expect(&server, "get snapshots -o name", Exit::Done, &[]).await.lines() {
        expect(&server, &format!("delete {snapshot} --yes"), Exit::Done, &[]).await;
    }
    expect(&server, "rollback notes --yes", Exit::Rejected, &["no longer exists", "--keep-data"]).await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn uninstall_names_data_that_a_rollback_set_aside() {
    let server = with_app(IMAGE).await;
    expect(&server, &upgrade_to(&server, "example/notes:2"), Exit::Done, &[]).await;
    expect(&server, "rollback notes --yes", Exit::Done, &[]).await;
    expect(&server, "stop notes --wait", Exit::Done, &[]).await;
    expect(&server, "get snapshots", Exit::Done, &["SIZE", "48 MB"]).await;
    expect(&server, "delete snapshot/notes-2-before --dry-run", Exit::Done, &["permanently deletes 48 MB"])
        .await;
    expect(
        &server,
        "uninstall notes --yes",
        Exit::Done,
        &["deleted (notes-1-before)", "notes-2-before is kept, with 48 MB"],
    )
    .await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn failed_update_is_reported_until_it_is_skipped() {
    let server = with_app(IMAGE).await;
    server.machine.set_behaviour("example/notes:2", Behaviour::Unhealthy);
    let failing = manifest(&compose("example/notes:2"), 1);
    let output = server.apply(&failing, &["--wait"]).await;
    assert!(
        output.exit == Exit::Unhealthy && output.stderr.contains("failed and was rolled back"),
        "{output:?}"
    );
    expect(&server, "why app/notes", Exit::Done, &["Cause", "skip this version"]).await;
    expect(&server, "status", Exit::Done, &["failed and was rolled back", "hearth why app/notes"]).await;
    expect(&server, "upgrade notes --dry-run", Exit::Done, &["Retry the update", "notes:2"]).await;
    expect(&server, "rollback notes --yes", Exit::Done, &["No data is replaced", "skipped the new"]).await;
    assert!(!expect(&server, "status", Exit::Done, &[]).await.contains("The update for notes failed"));
    expect(&server, "upgrade --all --yes", Exit::Done, &["No updates"]).await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn plan_refuses_database_change_and_full_disk() {
    let server = with_app("postgres:16").await;
    expect(&server, &upgrade_to(&server, "postgres:17"), Exit::Rejected, &["add --migrate"]).await;
    server.machine.set_disk_full(&state_dir(&server).await, true);
    expect(&server, &upgrade_to(&server, "postgres:16.9"), Exit::Rejected, &["disk space"]).await;
    server.running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn app_gets_example_values_only_if_installed_with_them() {
    let server = FullServer::start().await;
    let file = server.folder.path().join("compose.yml");
    let write = |tag| {
        let text = "services: { web: { image: 'web:TAG', ports: ['80'], environment: ['DB_NAME=${DB_NAME:-first}'] } }";
        std::fs::write(&file, text.replace("TAG", tag)).unwrap();
    };
    write("1");
    expect(&server, &format!("install {} --name old --yes", file.display()), Exit::Done, &[]).await;
    std::fs::write(file.with_file_name("sample.env"), "DB_NAME=second\n").unwrap();
    expect(&server, &format!("install {} --name new --yes", file.display()), Exit::Done, &[]).await;
    write("2");
    for (app, database) in [("old", "first"), ("new", "second")] {
        expect(&server, &format!("upgrade {app} --yes --compose {}", file.display()), Exit::Done, &[]).await;
        let show = format!("get app/{app} -o jsonpath={{.spec.compose}}");
        expect(&server, &show, Exit::Done, &["web:2", database]).await;
    }
    server.running.stop().await;
}
