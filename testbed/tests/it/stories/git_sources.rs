//! Git sources on the fake machine: a commit applies as a whole or not at all, and each source prunes only its own objects.

use std::time::Duration;

use hearth_backends::Op;
use hearth_backends::git::GitError;
use hearth_cli::exit::Exit;
use hearth_engine::Query;
use hearth_engine::store::{EventQuery, HistoryQuery};
use hearth_fake::{Behaviour, Machine, SAMPLE_REPOSITORY as URL};
use hearth_kinds::HealthIssue;
use hearth_simulation::settle::key;
use serde_json::{Value, json};

use crate::test_server::{TestServer, app, on_fake, on_fake_with_manifests, web_app};

fn machine(server: &TestServer) -> &Machine {
    server.machine.fake().expect("runs on the fake machine")
}

fn object(kind: &str, name: &str, spec: Value) -> Value {
    json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": { "name": name }, "spec": spec })
}

fn secret(name: &str, word: &str) -> Value {
    json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name }, "stringData": { "word": word } })
}

/// Pushes a commit with one file for each object, named after it.
fn push_to(server: &TestServer, url: &str, objects: &[&Value]) -> String {
    let file = |it: &&Value| (format!("{}.yaml", it["metadata"]["name"].as_str().unwrap()), it.to_string());
    let files: Vec<(String, String)> = objects.iter().map(file).collect();
    let files: Vec<(&str, &str)> = files.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect();
    machine(server).push_commit(url, "main", &files)
}

async fn connect(server: &TestServer, objects: &[&Value]) -> String {
    let commit = push_to(server, URL, objects);
    server.cli(&["git", "connect", URL]).await;
    commit
}

async fn apply_commit(server: &TestServer, objects: &[&Value]) {
    push_to(server, URL, objects);
    server.cli(&["git", "sync", "homelab"]).await;
}

/// Pushes a commit that must not be applied completely, and returns the CLI's explanation.
async fn push_rejected(server: &TestServer, objects: &[&Value]) -> String {
    push_to(server, URL, objects);
    failed_sync(server).await
}

async fn failed_sync(server: &TestServer) -> String {
    let output = server.try_cli(&["git", "sync", "homelab"]).await;
    assert_eq!(output.exit, Exit::Unhealthy, "{output:?}");
    output.stderr
}

fn status(server: &TestServer) -> Value {
    server.get("GitSource", "/homelab")["status"].clone()
}

async fn wait_for_word(server: &TestServer, name: &str, encoded: &str) {
    let poll = async || (server.find("Secret", name)?.to_value()["data"]["word"] == encoded).then_some(());
    server.wait_for(&format!("the Secret {name} has {encoded}"), poll).await;
}

#[test]
fn one_commit_swaps_the_addresses_of_two_apps() {
    on_fake(async |server: &TestServer| {
        let with_addresses = |mut app: Value, number: u16| {
            let port = json!({ "name": "sync", "containerPort": 8080, "hostPort": 2220 + number });
            app["spec"]["permissions"] = json!({ "ports": [port] });
            app["spec"]["hostNames"] = json!([format!("app{number}.home.arpa")]);
            app["spec"]["webPort"] = (8090 + number).into();
            app
        };
        let (notes, wiki) = (web_app(server, "notes").await, web_app(server, "wiki").await);
        connect(server, &[&with_addresses(notes.clone(), 1), &with_addresses(wiki.clone(), 2)]).await;
        server.wait_until_ready("notes").await;
        server.wait_until_ready("wiki").await;
        apply_commit(server, &[&with_addresses(notes, 2), &with_addresses(wiki, 1)]).await;
        for _ in 0..4 {
            server.wait_until_idle().await;
            server.advance_minutes(1).await;
        }
        for (name, number) in [("notes", 2), ("wiki", 1)] {
            server.wait_until_ready(name).await;
            let route = server.get("Route", name)["spec"].clone();
            assert!(route["hosts"].to_string().contains(&format!("app{number}.home.arpa")), "{route}");
            assert_eq!(route["port"], 8090 + number);
            let container = server.container(&format!("{name}-web")).await.unwrap();
            assert_eq!(container.ports[0].host_port, 2220 + number);
        }
    });
}

#[test]
fn adoption_restarts_nothing_and_disconnect_keeps_all() {
    on_fake(async |server: &TestServer| {
        let mut notes = web_app(server, "notes").await;
        notes["metadata"]["labels"] = json!({ "tier": "family" });
        server.install(&notes).await;
        let container = server.container_id("notes-web").await;
        let commit = push_to(server, URL, &[&notes, &secret("door", "1")]);
        let output = server.try_cli(&["git", "connect", URL]).await;
        assert!(output.stderr.contains("hearth git adopt homelab"), "{output:?}");
        assert!(server.find("Secret", "door").is_none(), "no part of the commit is applied before adoption");
        assert!(server.cli(&["git", "adopt", "--yes"]).await.contains("notes: matches its file"));
        server.wait_until_ready("notes").await;
        assert_eq!(server.container_id("notes-web").await, container);
        assert_eq!(status(server)["appliedCommit"], commit);
        let history = server.store().history(&key("Secret", "door")).await.unwrap();
        assert_eq!(history[0].actor, format!("git/homelab@{}:door.yaml", &commit[..10]));

        assert!(!server.cli(&["export", "notes"]).await.contains("homelab"), "an export names no source");

        // The file can remove a field that was set before the adoption.
        notes["metadata"]["labels"] = Value::Null;
        apply_commit(server, &[&notes, &secret("door", "1")]).await;
        assert!(server.get("App", "notes")["metadata"]["labels"]["tier"].is_null());

        server.cli(&["git", "disconnect"]).await;
        let is_released =
            async || server.find("Secret", "door")?.metadata.annotations.is_none().then_some(());
        server.wait_for("the Secret is released", is_released).await;
        // A new source of the same name does not inherit the objects.
        connect(server, &[&secret("other", "1")]).await;
        assert!(server.find("Secret", "door").is_some());
        assert_eq!(server.container_id("notes-web").await, container);
    });
}

#[test]
fn git_status_fails_after_update_was_rolled_back() {
    on_fake(async |server: &TestServer| {
        let page = |image: &str| {
            app(
                "page",
                &json!({ "web": { "image": image, "expose": ["8080"], "volumes": ["./data:/data"] } }),
            )
        };
        connect(server, &[&page("web:1")]).await;
        server.wait_until_ready("page").await;
        assert!(server.cli(&["git", "status"]).await.contains("Ready"));
        machine(server).set_behaviour("web:2", Behaviour::Exits { after: Duration::ZERO, code: 1 });
        apply_commit(server, &[&page("web:2")]).await;
        let is_held = async || {
            server.advance_clock(Duration::from_secs(5));
            (server.get("App", "page")["status"]["update"]["phase"] == "RolledBack").then_some(())
        };
        server.wait_for("the update is rolled back", is_held).await;
        let output = server.try_cli(&["git", "status"]).await;
        assert_eq!(output.exit, Exit::Unhealthy, "{output:?}");
        assert!(output.stdout.contains("was rolled back") && !output.stdout.contains("Ready"), "{output:?}");

        apply_commit(server, &[&page("web:1")]).await;
        let is_clear = async || (server.try_cli(&["git", "status"]).await.exit == Exit::Done).then_some(());
        server.wait_for("the reverted commit is in effect", is_clear).await;
    });
}

#[test]
fn restored_target_is_declared_by_its_former_name() {
    on_fake(async |server: &TestServer| {
        let spec = json!({ "folder": "/mnt/backups", "suspend": true });
        let mut restored = object("BackupTarget", "restored", spec.clone());
        restored["metadata"]["annotations"] = json!({ hearth_meta::labels::FORMER_NAME: "usb" });
        server.apply(&restored).await;
        let usb = object("BackupTarget", "usb", spec);
        push_to(server, URL, &[&usb]);
        server.try_cli(&["git", "connect", URL]).await;
        server.cli(&["git", "adopt", "--yes"]).await;
        apply_commit(server, &[&usb, &secret("door", "1")]).await;
        assert!(server.find("BackupTarget", "/usb").is_none());
        let target = server.find("BackupTarget", "/restored").unwrap();
        assert!(target.annotation("hearth.dev/git-source") == Some("homelab") && !target.is_terminating());
    });
}

#[test]
fn reconnecting_revives_no_deleted_or_disabled_user() {
    on_fake(async |server: &TestServer| {
        let (anna, ben) =
            (object("User", "anna", json!({ "role": "Admin" })), object("User", "ben", json!({})));
        let [cleo, dora] =
            ["cleo", "dora"].map(|name| object("User", name, json!({ "enabled": true, "role": "Admin" })));
        connect(server, &[&anna, &ben, &cleo, &dora]).await;
        server.wait_for_summary("User", "/ben", "Ready").await;
        server.cli(&["set", "user/cleo", "enabled=false"]).await;
        server.cli(&["delete", "user/ben", "--yes"]).await;
        server.wait_until_deleted("User", "/ben").await;
        server.cli(&["git", "disconnect"]).await;
        let is_released = async || {
            let user = server.find("User", "/anna")?;
            user.annotation("hearth.dev/git-source").is_none().then_some(())
        };
        server.wait_for("the other user is released", is_released).await;
        server.cli(&["set", "user/dora", "role=Member"]).await;

        assert_eq!(server.try_cli(&["git", "connect", URL]).await.exit, Exit::Unhealthy);
        server.cli(&["git", "adopt", "--yes"]).await;
        assert!(server.find("User", "/ben").is_none());
        assert_eq!(server.get("User", "/cleo")["spec"]["enabled"], false);
        assert_eq!(server.get("User", "/dora")["spec"]["role"], "Member");
        server.cli(&["overrides", "clear", "user/ben"]).await;
        server.cli(&["git", "sync", "homelab"]).await;
        assert!(server.find("User", "/ben").is_some());
    });
}

#[test]
fn last_valid_commit_stays_in_effect_after_restart() {
    on_fake(async |server: &TestServer| {
        let good = connect(server, &[&secret("a", "1"), &secret("b", "1")]).await;
        let wrong = app("wrong", &json!({ "web": { "image": "a", "privileged": true } }));
        let output = push_rejected(server, &[&secret("a", "2"), &secret("c", "1"), &wrong]).await;
        assert!(output.contains("wrong.yaml:1") && output.contains("privileged"), "{output}");
        assert_eq!(server.get("Secret", "a")["data"]["word"], "MQ==");
        assert!(server.find("Secret", "b").is_some() && server.find("Secret", "c").is_none());
        assert_eq!(status(server)["appliedCommit"], good);

        machine(server).change_git(|git| git.failures.insert(URL.into(), GitError::TimedOut));
        server.restart().await;
        server.start_observers().await;
        server.wait_for_summary("GitSource", "/homelab", "Degraded").await;
        server.apply(&secret("a", "by hand")).await;
        wait_for_word(server, "a", "MQ==").await;
        let has_issue = async || {
            server.advance_clock(Duration::from_secs(15));
            let issues = server.store().list(&Query::of::<HealthIssue>()).items;
            issues.iter().any(|issue| issue.status()["check"] == "GitFetchFailed").then_some(())
        };
        server.wait_for("a health issue is open", has_issue).await;

        machine(server).change_git(|git| git.failures.clear());
        server.cli(&["git", "suspend"]).await;
        push_to(server, URL, &[&secret("a", "2"), &secret("b", "1")]);
        assert!(failed_sync(server).await.contains("hearth git resume"));
        assert_eq!(server.get("Secret", "a")["data"]["word"], "MQ==");
        server.cli(&["git", "resume"]).await;
        assert_eq!(server.get("Secret", "a")["data"]["word"], "Mg==");
    });
}

#[test]
fn commit_is_validated_with_its_dependencies_and_claims() {
    on_fake(async |server: &TestServer| {
        let with_slug = async |name: &str, slug: &str| {
            let mut app = web_app(server, name).await;
            app["spec"]["slug"] = slug.into();
            app
        };
        let namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": "lab" } });
        let mut door = secret("door", "1");
        door["metadata"]["namespace"] = "lab".into();
        let (a, b) = (with_slug("a", "one").await, with_slug("b", "two").await);
        connect(server, &[&namespace, &door, &a, &b]).await;

        let (c, d) = (with_slug("c", "same").await, with_slug("d", "same").await);
        let output = push_rejected(server, &[&namespace, &door, &a, &b, &c, &d]).await;
        assert!(output.contains("already used"), "{output}");
        assert!(server.find("App", "c").is_none());

        // A user takes the email address that a later file gives up.
        let user = |name: &str, email: &str| object("User", name, json!({ "email": email }));
        let (anna, ben) = (user("anna", "a@example.org"), user("ben", "b@example.org"));
        apply_commit(server, &[&namespace, &door, &a, &b, &anna, &ben]).await;
        let (anna, ben) = (user("anna", "b@example.org"), user("ben", "c@example.org"));
        apply_commit(server, &[&namespace, &door, &a, &b, &anna, &ben]).await;

        // A new app takes the slug of a deleted one.
        push_to(server, URL, &[&namespace, &door, &a, &with_slug("c", "two").await, &anna, &ben]);
        let is_created = async || {
            server.advance_clock(Duration::from_secs(60));
            server.find("App", "c").map(drop)
        };
        server.wait_for("the new app exists", is_created).await;
        assert!(server.find("App", "b").is_none());
    });
}

#[test]
fn repository_cannot_widen_itself_or_remove_last_admin() {
    on_fake(async |server: &TestServer| {
        let (anna, ben) =
            (object("User", "anna", json!({ "role": "Admin" })), object("User", "ben", json!({})));
        let share = object("Share", "family", json!({ "folder": "scans", "read": ["ben"] }));
        let folder = object("Folder", "scans", json!({}));
        let good = connect(server, &[&anna, &ben, &folder, &share]).await;
        let source = object("GitSource", "homelab", json!({ "url": URL, "branch": "other" }));
        for (objects, expected) in [
            (vec![&anna, &ben, &source], "cannot declare a GitSource"),
            (vec![&object("User", "anna", json!({ "role": "Member" })), &ben], "anna is the last admin"),
            (vec![&object("User", "anna", json!({ "role": "Admin", "enabled": false })), &ben], "last admin"),
            (vec![&ben], "anna is the last admin"),
            (vec![&anna, &share], "user ben is no longer declared"),
        ] {
            let output = push_rejected(server, &objects).await;
            assert!(output.contains(expected), "{output}");
            assert_eq!(status(server)["appliedCommit"], good);
        }
    });
}

#[test]
fn removing_a_user_does_not_delete_apps_from_the_dashboard() {
    on_fake(async |server: &TestServer| {
        let (anna, ben) =
            (object("User", "anna", json!({ "role": "Admin" })), object("User", "ben", json!({})));
        connect(server, &[&anna, &ben]).await;
        server.wait_for_summary("User", "/ben", "Ready").await;
        let mut photos = web_app(server, "photos").await;
        photos["metadata"]["namespace"] = "ben".into();
        server.apply(&photos).await;
        let output = push_rejected(server, &[&anna]).await;
        assert!(output.contains("photos"), "{output}");
    });
}

#[test]
fn pruning_keeps_data_and_objects_of_other_sources() {
    on_fake_with_manifests(async |server: &TestServer| {
        let folder = server.config.manifests.clone().unwrap();
        server.apply(&secret("local", "1")).await;
        std::fs::write(folder.join("local.yaml"), secret("local", "2").to_string()).unwrap();
        server.wait_for_event("Secret", "local", "NotManaged", "hearth git adopt --folder", 0).await;
        assert_eq!(server.try_cli(&["git", "adopt", "--folder"]).await.exit, Exit::Usage, "it would change");
        server.cli(&["git", "adopt", "--folder", "--yes"]).await;
        wait_for_word(server, "local", "Mg==").await;
        let other = "https://git.example/me/other.git";
        push_to(server, other, &[&secret("foreign", "1")]);
        server.cli(&["git", "connect", other]).await;

        let web = json!({ "image": server.machine.image("db:1").await, "volumes": ["./rows:/data"] });
        let (mut notes, door) = (app("notes", &json!({ "web": web })), secret("door", "1"));
        notes["spec"]["dataPolicy"] = "Delete".into();
        connect(server, &[&notes, &door]).await;
        server.wait_until_ready("notes").await;
        let rows = server.data_dir("notes", "rows");
        assert!(push_rejected(server, &[&notes, &door, &secret("foreign", "2")]).await.contains("adopt"));
        apply_commit(server, &[&door]).await;
        server.wait_until_deleted("App", "notes").await;
        apply_commit(server, &[&notes, &door]).await;
        server.wait_until_ready("notes").await;
        assert_eq!(server.data_dir("notes", "rows"), rows);

        assert!(push_rejected(server, &[]).await.contains("hearth git prune"));
        server.cli(&["git", "prune", "homelab", "--keep"]).await;
        server.restart().await;
        server.cli(&["git", "sync", "homelab"]).await;
        assert!(server.find("Secret", "door").is_some());
        server.cli(&["git", "prune", "homelab", "--yes"]).await;
        server.wait_until_deleted("Secret", "door").await;
        assert!(server.find("Secret", "local").is_some() && server.find("Secret", "foreign").is_some());
    });
}

#[test]
fn decrypted_secret_is_in_no_record_or_file() {
    on_fake(async |server: &TestServer| {
        let push = |data: &str| {
            let manifest =
                format!("apiVersion: v1\nkind: Secret\nmetadata:\n  name: door\nstringData:\n{data}");
            let encrypted = machine(server).encrypt_with_sops(&manifest);
            machine(server).push_commit(URL, "main", &[("door.sops.yaml", &encrypted)]);
        };
        push("  word: plaintext-4711\n  old: x\n");
        machine(server).change_git(|git| git.lacks_sops = true);
        let output = server.try_cli(&["git", "connect", URL]).await;
        assert!(output.exit == Exit::Unhealthy && output.stderr.contains("door.sops.yaml"), "{output:?}");
        machine(server).change_git(|git| git.lacks_sops = false);
        server.cli(&["git", "sync"]).await;
        push("  word: plaintext-4711\n");
        server.cli(&["git", "sync"]).await;
        let encoded = "cGxhaW50ZXh0LTQ3MTE=";
        assert_eq!(server.get("Secret", "door")["data"], json!({ "word": encoded }));

        push("  word: [plaintext-4711]\n  pin: 90210817\n");
        let store = server.store();
        let mut records = failed_sync(server).await + &status(server).to_string();
        records += &format!("{:?}", store.events(&EventQuery::default()).await.unwrap());
        let query = HistoryQuery { before: None, with_controllers: true, limit: 1000 };
        records += &format!("{:?}", store.history_page(query).await.unwrap());
        let saved = std::fs::read_dir(server.config.data_dir.join("git")).unwrap().next().unwrap().unwrap();
        records += &String::from_utf8_lossy(&std::fs::read(saved.path()).unwrap());
        for value in ["plaintext-4711", encoded, "90210817"] {
            assert!(!records.contains(value), "{value} is in {records}");
        }
    });
}

#[test]
fn connecting_again_keeps_the_branch_and_no_prune() {
    on_fake(async |server: &TestServer| {
        push_to(server, URL, &[&secret("door", "1")]);
        server.cli(&["git", "connect", URL, "--no-prune"]).await;
        server.cli(&["git", "connect", URL]).await;
        assert!(server.cli(&["get", "gitsource/homelab", "-o", "yaml"]).await.contains("prune: false"));
        let output = server.try_cli(&["git", "connect", URL, "--no-prune", "--branch", "next"]).await;
        assert_eq!(output.exit, Exit::Conflict);
    });
}

#[test]
fn first_host_key_stays_pinned() {
    on_fake(async |server: &TestServer| {
        let url = "git@git.example:me/homelab.git";
        assert!(server.cli(&["git", "connect", url]).await.contains("ssh-ed25519 "));
        let key = format!("SHA256:{}", "a".repeat(43));
        machine(server).change_git(|git| git.host_key.clone_from(&key));
        push_to(server, url, &[&secret("door", "1")]);
        server.restart().await;
        assert!(failed_sync(server).await.contains(&key));
        assert_eq!(server.try_cli(&["git", "connect", url]).await.exit, Exit::Unhealthy);
        assert!(server.find("Secret", "door").is_none());
        server.cli(&["git", "connect", url, "--host-key", &key]).await;
        assert!(server.find("Secret", "door").is_some());
    });
}

#[test]
fn poll_without_new_commit_writes_nothing() {
    on_fake(async |server: &TestServer| {
        connect(server, &[&secret("door", "1")]).await;
        server.wait_until_idle().await;
        let store = server.store();
        let events = store.events(&EventQuery::default()).await.unwrap();
        let version = store.resource_version();
        // A fetch would now fail, and so change the status.
        let error = hearth_backends::BackendError::Failed("the same commit was fetched again".into());
        machine(server).fail_next(Op::FetchGitCommit, error);
        // When the third poll starts, two are complete.
        machine(server).hang_before(Op::PollGitBranch, 2);
        let is_polling = async || {
            server.advance_clock(Duration::from_secs(60));
            (machine(server).hung_calls() > 0).then_some(())
        };
        server.wait_for("the third poll has started", is_polling).await;
        assert_eq!(store.resource_version(), version);
        assert_eq!(store.events(&EventQuery::default()).await.unwrap(), events);
    });
}

#[test]
fn crash_during_commit_converges_without_the_remote() {
    on_fake(async |server: &TestServer| {
        let secrets = |word: &str| Vec::from_iter((10..50).map(|number| secret(&format!("s{number}"), word)));
        let (old, mut new) = (secrets("1"), secrets("2"));
        new.pop();
        connect(server, &Vec::from_iter(&old)).await;
        let commit = push_to(server, URL, &Vec::from_iter(&new));
        let mut changes = server.store().watch(Query::of_kind("Secret"), None).unwrap();
        server.advance_clock(Duration::from_secs(301));
        let first_change = tokio::time::timeout(Duration::from_secs(60), changes.next_change());
        first_change.await.expect("the commit is being applied");
        machine(server).change_git(|git| git.failures.insert(URL.into(), GitError::TimedOut));
        server.abort().await;
        server.start().await;
        wait_for_word(server, "s48", "Mg==").await;
        server.wait_until_deleted("Secret", "s49").await;
        let is_reported = async || (status(server)["appliedCommit"] == commit).then_some(());
        server.wait_for("the status shows the commit", is_reported).await;
    });
}
