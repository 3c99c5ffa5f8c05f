//! The overview: root causes, their fixes, and who may see them.

use std::sync::Arc;

use hearth_api::Endpoint;
use hearth_api::doctor::{Check, CheckStatus};
use hearth_api::endpoints::diagnose::ShowOverview;
use hearth_api::overview::{Diagnosis, Overview};
use hearth_controllers::support::silence::Silence;
use hearth_engine::Object;
use hearth_engine::pause::Pause;
use hearth_meta::{Reason, ReasonClass, Text};
use hearth_server::diagnose::overview::{ServerConditions, summarize};
use hearth_server::diagnose::verdict::report_with_issues;
use hearth_wire::Caller;
use serde_json::{Value, json};

use super::test_server::{APPS, TestServer};

const PATH: &str = ShowOverview::DECLARATION.path;

fn object(kind: &str, name: &str, summary: &str, reason: &str) -> Value {
    let spec = if kind == "Share" { json!({ "folder": name }) } else { json!({}) };
    json!({
        "apiVersion": "hearth.dev/v1", "kind": kind, "spec": spec,
        "metadata": { "name": name, "namespace": "household", "uid": name },
        "status": { "summary": summary, "reason": reason },
    })
}

fn app(name: &str, causes: &[&Value]) -> Value {
    let mut app = object("App", name, "Waiting", "DependencyNotReady");
    let reference = |cause: &&Value| json!({ "kind": cause["kind"], "namespace": "household", "name": cause["metadata"]["name"] });
    app["status"]["blockedBy"] = causes.iter().map(reference).collect();
    app
}

fn overview(objects: &[Value]) -> Overview {
    let objects =
        objects.iter().map(|object| Arc::new(Object::from_value(object.clone()).unwrap())).collect();
    summarize(&objects, &ServerConditions::default(), &Caller::cluster_admin("admin"))
}

/// Each issue as `REASON: AFFECTED...`.
fn issues(objects: &[Value]) -> Vec<String> {
    let lines = overview(objects).issues.into_iter().map(|issue| {
        let names: Vec<_> = issue.affected.into_iter().map(|subject| subject.object.name).collect();
        format!("{}: {}", issue.reason, names.join(" "))
    });
    lines.collect()
}

fn container(summary: &str, reason: &str) -> Value {
    let mut container = object("Container", "jellyfin-db", summary, reason);
    let variable =
        |key| json!({ "name": key, "valueFrom": { "secretKeyRef": { "name": "db", "key": key } } });
    container["spec"] = json!({
        "image": { "ref": "db", "digest": "sha256:1" },
        "env": [variable("PASSWORD"), variable("TOKEN")],
        "resources": { "memoryLimit": "256Mi" },
    });
    container["status"]["drift"] = json!({ "id": "1", "since": "2030-01-01T00:00:00.000000Z", "count": 1 });
    container
}

#[test]
fn advises_to_install_samba_only_if_it_is_missing() {
    let mut share = object("Share", "films", "Degraded", "BackendUnavailable");
    let advice = |share: &Value| overview(std::slice::from_ref(share)).issues.remove(0).advice;
    assert!(
        advice(&share).contains("system load") && !advice(&share).contains("install"),
        "{}",
        advice(&share)
    );
    share["status"]["missingPackage"] = "samba".into();
    assert!(advice(&share).contains("apt-get install"));
}

#[test]
fn paused_app_that_is_down_is_an_issue() {
    let paused = |name: &str, availability: Value| {
        let mut app = object("App", name, "Paused", "Paused");
        app["status"]["availability"] = availability;
        app
    };
    let mut copy = paused("copy", json!({ "state": "Available" }));
    copy["metadata"]["labels"] = json!({ hearth_meta::labels::RESTORE_TEST: "1" });
    let apps = [
        copy,
        paused("up", json!({ "state": "Available" })),
        paused("off", json!({ "state": "Unavailable", "reason": "Stopped" })),
        paused("down", json!({ "state": "Unavailable", "reason": "ServiceDown" })),
    ];
    assert_eq!(issues(&apps), ["Paused: down"]);
    let issue = overview(&apps).issues.remove(0);
    assert_eq!(issue.title.to_string(), "down is unavailable, and auto-repair is paused");
    assert_eq!(issue.severity, hearth_api::overview::Severity::Failed);
    let counts = overview(&apps).apps;
    assert_eq!((counts.available, counts.total), (1, 3));
}

#[test]
fn paused_app_on_a_missing_disk_has_one_issue() {
    let mut app = unavailable("Paused", "DiskMissing");
    app["status"]["storage"] = "tank".into();
    for (name, expected) in [("tank", 1), ("other", 2)] {
        let mut disk = object("Disk", name, "Waiting", "DiskMissing");
        disk["metadata"] = json!({ "name": name, "uid": name });
        let found = issues(&[app.clone(), disk]);
        assert_eq!(found.len(), expected, "{found:?}");
        assert_eq!(found.iter().filter(|issue| issue.contains("jellyfin")).count(), 1, "{found:?}");
    }
}

fn unavailable(summary: &str, reason: &str) -> Value {
    let mut app =
        object("App", "jellyfin", summary, if summary == "Ready" { "AllServicesHealthy" } else { summary });
    app["status"]["availability"] = json!({ "state": "Unavailable", "reason": reason });
    app
}

fn owned(mut dependent: Value) -> Value {
    dependent["metadata"]["ownerReferences"] =
        json!([{ "apiVersion": "hearth.dev/v1", "kind": "App", "name": "jellyfin", "uid": "jellyfin" }]);
    dependent
}

fn with_silent_port() -> [Value; 2] {
    let mut container = owned(container("Ready", "InSync"));
    container["status"]["warnings"] = json!([
        "Port 3000 of jellyfin-db is not responding; if the app listens on a different port, set mainPort"
    ]);
    container["status"]["warningsCoded"] =
        json!([{ "code": "MainPortSilent", "params": { "number": "3000", "name": "jellyfin-db" } }]);
    [unavailable("Ready", "ServiceDown"), container]
}

#[test]
fn ready_app_with_a_silent_port_is_an_issue() {
    assert_eq!(issues(&with_silent_port()), ["AppUnavailable: jellyfin"]);
    let found = overview(&with_silent_port());
    assert_eq!(found.sentence.text, "1 issue needs attention.");
    assert!(found.issues[0].message.starts_with("Port 3000 "), "{found:?}");
    assert!(found.issues[0].advice.contains("`hearth set app/jellyfin mainPort="), "{found:?}");
}

#[test]
fn unavailable_app_has_one_issue_or_a_shared_cause() {
    let mut proxy = object("Container", "caddy", "Failed", "CrashLoopBackOff");
    proxy["metadata"]["namespace"] = "system".into();
    let docker = object("Network", "other", "Degraded", "BackendUnavailable");
    let crashing = owned(container("Failed", "CrashLoopBackOff"));
    for (objects, expected) in [
        (vec![unavailable("Ready", "RouteDown")], Diagnosis::AppUnavailable),
        (vec![unavailable("Ready", "RouteDown"), proxy.clone()], Diagnosis::ProxyDown),
        (vec![unavailable("Paused", "RouteDown"), proxy], Diagnosis::ProxyDown),
        (vec![unavailable("Ready", "BackendUnavailable"), docker], Diagnosis::DockerUnavailable),
        (vec![unavailable("Ready", "ServiceDown"), crashing], Diagnosis::Status(Reason::CrashLoopBackOff)),
    ] {
        let found = overview(&objects).issues;
        assert_eq!(Vec::from_iter(found.iter().map(|issue| issue.reason)), [expected]);
        assert_eq!(found[0].affected.iter().filter(|it| it.object.kind == "App").count(), 1, "{found:?}");
    }
    assert_eq!(overview(&[unavailable("Ready", "Stopped")]).sentence.code, "Fine");
    let starting = [unavailable("Ready", "ServiceDown"), owned(container("Progressing", "Starting"))];
    assert_eq!(overview(&starting).sentence.code, "Working");
}

#[test]
fn import_counts_as_work_only_with_a_plan() {
    let mut import = object("Import", "proxy", "Waiting", "DependencyNotReady");
    import["metadata"] = json!({ "name": "proxy", "uid": "proxy" });
    import["spec"] = json!({ "source": "compose:proxy" });
    assert!(overview(std::slice::from_ref(&import)).work.is_empty());
    import["spec"]["plan"] = json!({ "namespace": "household", "app": "proxy" });
    assert_eq!(overview(&[import]).work.len(), 1);
}

#[test]
fn shared_cause_is_one_issue_and_worst_is_first() {
    let folder = object("Folder", "media", "Failed", "FolderMissing");
    let broken = object("App", "notes", "Failed", "InvalidSpec");
    let found = issues(&[app("films", &[&folder]), app("music", &[&folder]), folder, broken]);
    assert_eq!(found, ["FolderMissing: films music", "InvalidSpec: notes"]);
}

#[test]
fn unavailable_docker_is_one_issue() {
    let [a, b, c] =
        ["Container", "Network", "Route"].map(|kind| object(kind, kind, "Degraded", "BackendUnavailable"));
    let objects = [app("a", &[&a]), app("b", &[&b]), app("c", &[&c]), a, b, c];
    assert_eq!(issues(&objects), ["DockerUnavailable: a b c"]);
}

#[test]
fn causes_of_different_machines_stay_apart() {
    let causes = [
        ("a", "main", "AgentUnavailable"),
        ("b", "attic", "BackendUnavailable"),
        ("c", "attic", "ApprovalRequired"),
    ];
    let containers = causes.map(|(name, node, reason)| {
        let mut container = object("Container", name, "Degraded", reason);
        container["metadata"]["labels"] = json!({ "hearth.dev/node": node });
        container["spec"]["hostNetwork"] = true.into();
        container
    });
    let issues = overview(&containers).issues;
    assert_eq!(issues[1].title, "Docker is not responding (on attic)");
    assert_eq!(issues[2].advice, "Run `sudo hearth agent approve` on the machine attic");
    assert!(issues[2].fixes.iter().all(|fix| fix.id != "Approve"), "it would ask for a password");
}

#[test]
fn failure_is_not_hidden_by_deeper_work() {
    let starting = object("Container", "web", "Progressing", "Starting");
    let (waiting, job) = (app("b", &[&starting]), object("Container", "job", "Failed", "JobFailed"));
    assert_eq!(issues(&[app("a", &[&job, &waiting]), waiting, starting, job]), ["JobFailed: a"]);
}

#[test]
fn offers_to_set_only_missing_keys() {
    let mut secret = object("Secret", "db", "Ready", "InSync");
    secret["data"] = json!({ "PASSWORD": "eA==" });
    let issue = overview(&[container("NeedsYou", "SecretNotFound"), secret]).issues.remove(0);
    let titles: Vec<_> = issue.fixes.iter().map(|fix| &fix.title).collect();
    assert_eq!(titles, ["Set TOKEN", "Edit configuration"]);
}

#[test]
fn inherited_pause_is_ended_on_the_app() {
    let part = container("Paused", "Paused");
    let mut app = app("films", &[&part]);
    app["metadata"]["annotations"] = json!({ "hearth.dev/paused-until": "2030-01-01T00:00:00Z" });
    let answer = json!(overview(&[app, part]));
    assert_eq!(answer["issues"][0]["fixes"][0]["request"]["path"], format!("{APPS}/films"));
}

fn with_held_update(phase: &str, trigger: &str) -> Value {
    let mut app = object("App", "jellyfin", "Ready", "AllServicesHealthy");
    app["status"]["revision"] = "jellyfin-1".into();
    app["status"]["update"] = json!({
        "phase": phase, "trigger": trigger, "fromRevision": "jellyfin-1", "toVersion": "2.0",
        "startedAt": "2030-01-01T03:00:00Z", "held": true,
    });
    app
}

#[test]
fn undone_and_available_updates_need_nobody() {
    let mut app = with_held_update("Succeeded", "Rollback");
    app["status"]["available"] = json!({ "version": "3.0" });
    assert_eq!(overview(&[app]).sentence.text, "Everything is working. 1 update is available.");
}

#[test]
fn offers_migration_only_where_it_is_possible() {
    for (can_migrate, fix) in [(true, "MigrateDatabase"), (false, "Configure")] {
        let mut app = with_held_update("Aborted", "Auto");
        app["status"]["update"]["hazards"] =
            json!([{ "service": "db", "message": "", "canMigrate": can_migrate }]);
        assert_eq!(overview(&[app]).issues[0].fixes[0].id, fix);
    }
}

#[test]
fn offers_usable_kept_data_and_a_fresh_start() {
    let mut app = object("App", "photos", "NeedsYou", "KeptDataFound");
    app["status"]["keptData"] = json!([{ "id": "a", "node": "main", "usable": true }, { "id": "b", "node": "attic", "usable": false }]);
    let fixes = json!(overview(&[app]).issues[0].fixes);
    let annotations = |fix: &Value| fix["request"]["body"]["metadata"]["annotations"].clone();
    assert_eq!(
        Vec::from_iter(fixes.as_array().unwrap().iter().map(annotations)),
        [json!({ "hearth.dev/use-kept-data": "a" }), json!({ "hearth.dev/ignore-kept-data": "a,b" })]
    );
}

#[test]
fn offers_to_accept_a_refused_data_change() {
    let mut app = object("App", "photos", "Degraded", "InvalidSpec");
    app["status"]["message"] = "refused".into();
    app["status"]["messageCoded"] = json!({ "code": "DataChangeRefused", "params": { "ids": "c1,c2" } });
    let fixes = json!(overview(&[app]).issues[0].fixes);
    assert_eq!([&fixes[0]["id"], &fixes[1]["id"]], ["Configure", "AcceptDataChange"]);
    let annotations = &fixes[1]["request"]["body"]["metadata"]["annotations"];
    assert_eq!(*annotations, json!({ "hearth.dev/accept-data-change": "c1,c2" }));
}

fn with_former_path() -> Value {
    let mut folder = object("Folder", "media", "Ready", "InSync");
    folder["status"]["formerPaths"] =
        json!([{ "id": "1", "path": "/mnt/old", "since": "2030-01-01T03:00:00Z" }]);
    folder
}

fn with_found_data() -> [Value; 2] {
    let mut snapshot = object("Snapshot", "jellyfin-restore-1", "Ready", "InSync");
    snapshot["metadata"]["ownerReferences"] =
        json!([{ "apiVersion": "hearth.dev/v1", "kind": "App", "name": "jellyfin", "uid": "jellyfin" }]);
    snapshot["spec"] = json!({ "app": "jellyfin", "instance": "jellyfin", "reason": "FoundOnDisk", "revision": "", "paths": [] });
    snapshot["status"]["verified"] = true.into();
    [snapshot, object("App", "jellyfin", "Ready", "AllServicesHealthy")]
}

#[test]
fn unused_data_is_an_issue_until_it_is_dismissed() {
    for (mut objects, expected) in [
        (vec![with_former_path()], "FilesLeftBehind: media"),
        (with_found_data().into(), "NewerDataFound: jellyfin"),
    ] {
        assert_eq!(issues(&objects), [expected]);
        let dismissal = json!(overview(&objects).issues[0].fixes.last());
        objects[0]["metadata"]["annotations"] =
            dismissal["request"]["body"]["metadata"]["annotations"].clone();
        assert_eq!(issues(&objects), [""; 0]);
    }
}

fn with_replaced_data() -> [Value; 2] {
    let [mut snapshot, app] = with_found_data();
    snapshot["spec"]["reason"] = "BeforeRollback".into();
    snapshot["status"] = json!({
        "summary": "Ready", "reason": "InSync", "verified": true, "size": "1.3 GB", "takenAt": "2030-01-01T03:00:00Z",
        "reminderDue": true,
    });
    [app, snapshot]
}

#[test]
fn reminder_of_replaced_data_comes_once() {
    let mut objects = with_replaced_data();
    assert_eq!(issues(&objects), ["ReplacedDataKept: jellyfin"]);
    let issue = overview(&objects).issues.remove(0);
    assert!(issue.message.contains("1.3 GB"), "{issue:?}");
    assert!(issue.advice.contains("`hearth delete snapshot/jellyfin-restore-1`"), "{issue:?}");
    objects[0]["metadata"]["annotations"] =
        json!(issue.fixes[1])["request"]["body"]["metadata"]["annotations"].take();
    assert_eq!(issues(&objects), [""; 0]);

    let mut recent = with_replaced_data();
    recent[1]["status"]["reminderDue"] = false.into();
    assert_eq!(issues(&recent), [""; 0]);
}

fn with_kept_files() -> [Value; 2] {
    let (mut restore, folder) =
        (object("Restore", "back", "Ready", "Completed"), object("Folder", "media", "Ready", "InSync"));
    restore["metadata"]["namespace"].take();
    restore["spec"] = json!({ "target": "usb", "item": "folder/media" });
    restore["status"]["phase"] = "Succeeded".into();
    restore["status"]["startedAt"] = "2030-01-01T03:00:00Z".into();
    restore["status"]["keptFiles"] =
        json!({ "owner": folder["metadata"]["uid"], "files": 3, "bytes": 5_000_000, "reminderDue": true });
    [restore, folder]
}

#[test]
fn reminder_of_kept_files_comes_once() {
    let mut objects = with_kept_files();
    assert_eq!(issues(&objects), ["ReplacedFilesKept: media"]);
    let issue = overview(&objects).issues.remove(0);
    assert!(issue.message.contains(" MB"), "{issue:?}");
    assert!(issue.advice.contains("`hearth backup discard back`"), "{issue:?}");
    objects[0]["metadata"]["annotations"] =
        json!(issue.fixes[0])["request"]["body"]["metadata"]["annotations"].take();
    assert_eq!(issues(&objects), [""; 0]);
}

fn with_unlisted_files(package: &str, directory: &str) -> [Value; 2] {
    let mut app = object("App", package, "Ready", "AllServicesHealthy");
    app["metadata"]["labels"] = json!({ "hearth.dev/package": package });
    app["metadata"]["annotations"] = json!({ "hearth.dev/unlisted-files-since": "2030-01-01T03:00:00Z" });
    let mut volume = object("Volume", directory, "Ready", "InSync");
    volume["spec"] = json!({ "instance": package, "path": directory });
    volume["status"]["hostPath"] = "/srv/files".into();
    [app, volume]
}

#[test]
fn issue_about_unlisted_files_says_where_they_are() {
    for (package, directory, path) in [
        ("immich", "photos", Some("/srv/files/upload, /srv/files/library")),
        ("paperless-ngx", "documents", Some("/srv/files/documents/originals")),
        ("jellyfin", "artwork", None),
    ] {
        let issue = overview(&with_unlisted_files(package, directory)).issues.pop();
        assert_eq!(issue.as_ref().map(|issue| issue.params["path"].as_str()), path);
        if let Some(issue) = issue {
            let annotations = json!(issue.fixes[0])["request"]["body"]["metadata"]["annotations"].take();
            assert_eq!(annotations, json!({ "hearth.dev/unlisted-files-since": null }));
        }
    }
}

#[test]
fn only_the_proxy_container_is_blamed_on_the_proxy() {
    for (name, reason) in
        [("caddy", Diagnosis::ProxyDown), ("postgres", Diagnosis::Status(Reason::CrashLoopBackOff))]
    {
        let mut container = object("Container", name, "Failed", "CrashLoopBackOff");
        container["metadata"]["namespace"] = "system".into();
        assert_eq!(overview(&[container]).issues[0].reason, reason);
    }
}

fn examples_on_joined_machine() -> [Overview; 2] {
    let cause = container("NeedsYou", "ApprovalRequired");
    let objects = [app("jellyfin", &[&cause]), cause].map(|mut object| {
        object["metadata"]["labels"] = json!({ "hearth.dev/node": "attic" });
        Arc::new(Object::from_value(object).unwrap())
    });
    let silence = Silence { node: "attic".into(), since: Some("2030-01-01T18:00:00Z".into()) };
    [Vec::new(), vec![silence]].map(|silent_machines| {
        let server = ServerConditions { silent_machines, ..ServerConditions::default() };
        summarize(&objects.iter().cloned().collect(), &server, &Caller::cluster_admin("admin"))
    })
}

/// A container that is still within its deadline, and is expected to listen on port 3000.
fn listening_on(port: u16, is_loopback: bool) -> Value {
    let mut container = container("Progressing", "Starting");
    container["metadata"]["ownerReferences"] =
        json!([{ "apiVersion": "hearth.dev/v1", "kind": "App", "name": "jellyfin", "uid": "jellyfin" }]);
    container["metadata"]["labels"] = json!({ hearth_meta::labels::SERVICE: "db" });
    container["spec"]["readinessPort"] = 3000.into();
    container["status"]["listening"] = json!({ "ports": [port], "loopbackOnly": is_loopback });
    container
}

#[test]
fn wrong_port_fix_changes_main_port_or_that_of_its_page() {
    let container = listening_on(8080, false);
    let with_page =
        json!({ "mainService": "web", "pages": [{ "name": "admin", "service": "db", "port": 3000 }] });
    for (spec, pointer, field) in [
        (json!({}), "/spec/mainPort", "mainPort=8080"),
        (with_page, "/spec/pages/0/port", "pages[0].port=8080"),
    ] {
        let mut app = app("jellyfin", &[&container]);
        app["spec"] = spec;
        let issue = overview(&[app, container.clone()]).issues.remove(0);
        let fix = json!(issue.fixes[0]);
        assert_eq!((issue.reason, &fix["id"]), (Diagnosis::WrongPort, &json!("UsePort")));
        assert_eq!(fix["request"]["body"].pointer(pointer), Some(&json!(8080)));
        assert!(issue.advice.contains(field), "{}", issue.advice);
    }
}

#[test]
fn missing_directory_is_offered_for_creation() {
    let mut waiting = container("Waiting", "FolderMissing");
    let params = json!({ "path": "/srv/media", "subfolder": "podcasts" });
    waiting["status"]["message"] = "Waiting for directory /srv/media/podcasts".into();
    waiting["status"]["messageCoded"] = json!({ "code": "SubfolderAwaited", "params": params });
    let folder = json!({ "apiVersion": "hearth.dev/v1", "kind": "Folder", "spec": {}, "status": { "path": "/srv/media" },
        "metadata": { "name": "media", "namespace": "household", "uid": "media" } });
    let issue = overview(&[app("jellyfin", &[&waiting]), waiting.clone(), folder]).issues.remove(0);
    let path = "/hearth/v1/namespaces/household/folders/media/subfolders/podcasts";
    assert_eq!(json!(issue.fixes[0])["request"]["path"], path);
}

fn on_tank(kind: &str, name: &str) -> Value {
    let mut waiting =
        object(kind, name, "Waiting", if kind == "App" { "DiskMissing" } else { "FolderMissing" });
    waiting["status"]["blockedBy"] = json!([{ "kind": "Disk", "name": "tank" }]);
    waiting
}

fn cluster_object(kind: &str, name: &str, summary: &str, reason: &str) -> Value {
    let mut found = object(kind, name, summary, reason);
    found["metadata"] = json!({ "name": name, "uid": name });
    found
}

/// The Disk `tank` while it is unplugged, ejected and removed, with the expected reason.
fn disk_states() -> [(Vec<Value>, &'static str); 3] {
    let mut ejected = cluster_object("Disk", "tank", "Ready", "Ejected");
    ejected["spec"] = json!({ "ejected": true });
    let unplugged = cluster_object("Disk", "tank", "Waiting", "DiskMissing");
    [(vec![unplugged], "DiskMissing"), (vec![ejected], "DiskEjected"), (Vec::new(), "DiskRemoved")]
}

#[test]
fn unavailable_disk_is_one_issue_with_its_consequences() {
    for (disk, reason) in disk_states() {
        let users = vec![on_tank("App", "notes"), on_tank("App", "wiki"), on_tank("Folder", "photos")];
        let objects = [users, disk].concat();
        assert_eq!(issues(&objects), [format!("{reason}: notes wiki photos")]);
        let issue = overview(&objects).issues.remove(0);
        assert!(issue.title.starts_with("Disk tank "), "{}", issue.title);
        assert_eq!(issue.advice.contains("cable"), reason == "DiskMissing", "{}", issue.advice);
    }
    let [_, (ejected, _), _] = disk_states();
    assert!(issues(&ejected).is_empty(), "nothing needs the disk");
    let mounting = cluster_object("Disk", "tank", "Progressing", "Applying");
    assert!(issues(&[on_tank("App", "notes"), mounting]).is_empty());
}

#[test]
fn backup_that_lacks_only_the_disk_is_its_consequence() {
    let mut target = cluster_object("BackupTarget", "usb", "Degraded", "BackupFailed");
    target["spec"] = json!({ "folder": "/mnt/usb" });
    target["status"]["message"] = "The last backup is incomplete".into();
    target["status"]["messageCoded"] = json!({ "code": "LastBackupIncomplete" });
    target["status"]["lastAttempt"] = json!({ "backup": "night", "time": "2030-01-01T00:00:00Z" });
    let [_, (ejected, _), _] = disk_states();
    for (failed, expected) in [
        ("app/notes", &["DiskEjected: notes usb"][..]),
        ("app/wiki", &["DiskEjected: notes", "BackupFailed: usb"]),
    ] {
        let mut backup = cluster_object("Backup", "night", "Failed", "BackupFailed");
        backup["spec"] = json!({ "target": "usb" });
        backup["status"]["items"] = json!([{ "item": failed, "phase": "Failed" }]);
        assert_eq!(issues(&[on_tank("App", "notes"), ejected[0].clone(), target.clone(), backup]), expected);
    }
}

#[test]
fn disk_without_inodes_is_not_called_full() {
    let mut volume = object("Volume", "notes-data", "NeedsYou", "DiskFull");
    volume["status"]["message"] = "The disk has run out of inodes".into();
    volume["status"]["messageCoded"] = json!({ "code": "DiskOutOfInodes" });
    assert!(overview(&[app("notes", &[&volume]), volume]).issues[0].title.contains("inodes"));
}

/// One overview for each reason that is not normal.
fn examples() -> Vec<Overview> {
    let reasons = Reason::ALL.iter().filter(|reason| reason.class() != ReasonClass::Normal);
    let mut causes: Vec<Value> = reasons
        .filter(|reason| **reason != Reason::DiskMissing)
        .map(|reason| match reason.class() {
            ReasonClass::Waiting => container("Waiting", reason.as_str()),
            ReasonClass::NeedsInput => container("NeedsYou", reason.as_str()),
            _ => container("Failed", reason.as_str()),
        })
        .collect();
    causes.extend(
        ["Volume", "Route", "MdnsName", "Share"]
            .map(|kind| object(kind, "part", "Degraded", "BackendUnavailable")),
    );
    let mut incomplete = object("Share", "part", "Degraded", "BackendUnavailable");
    incomplete["status"]["missingPackage"] = "samba".into();
    let mut killed = container("Failed", "Restarting");
    killed["status"]["conditions"] = json!([{
        "type": "OutOfMemory", "status": "True", "reason": "Restarting", "message": "",
        "lastTransitionTime": "2030-01-01T00:00:00Z",
    }]);
    let mut unknown = container("Failed", "ImagePullFailed");
    unknown["status"]["message"] = "manifest unknown".into();
    causes.extend([incomplete, killed, unknown, listening_on(8080, false), listening_on(3000, true)]);
    let pauses = [("system", true), ("household", false)].map(|(name, is_global)| {
        let pause =
            Pause { namespace: name.into(), is_global, until: "2030-01-01T18:00:00Z".parse().unwrap() };
        ServerConditions { pauses: vec![pause], ..ServerConditions::default() }
    });
    let failed_upgrade = Some(Text::detail("Hearth 2.0.0 failed: its agent did not answer"));
    let servers = pauses
        .into_iter()
        .chain([ServerConditions { failed_upgrade, ..ServerConditions::default() }])
        .map(|server| summarize(&std::iter::empty().collect(), &server, &Caller::cluster_admin("admin")));
    let updates = ["RolledBack", "Aborted"].map(|phase| overview(&[with_held_update(phase, "Auto")]));
    let homes = [("Undecided", "Ready", "InSync"), ("Home", "Degraded", "BackendUnavailable")];
    let homes = homes.map(|(reach, summary, reason)| {
        let mut home = object("HomeNetwork", "home", summary, reason);
        home["metadata"]["namespace"].take();
        home["spec"] = json!({ "reach": reach });
        overview(&[home])
    });
    let mut undecided = object("App", "jellyfin", "Ready", "AllServicesHealthy");
    undecided["spec"] = json!({ "permissions": { "lanUndecided": true } });
    causes
        .into_iter()
        .map(|cause| overview(&[app("jellyfin", &[&cause]), cause]))
        .chain(servers)
        .chain(updates)
        .chain([overview(&[with_former_path()]), overview(&with_found_data())])
        .chain([overview(&with_replaced_data()), overview(&with_unlisted_files("immich", "photos"))])
        .chain([overview(&with_kept_files())])
        .chain(homes)
        .chain([overview(&[with_open_port()])])
        .chain([overview(&[undecided]), overview(&[suspended_source()])])
        .chain([overview(&with_unplugged_device())])
        .chain([overview(&with_silent_port())])
        .chain(examples_on_joined_machine())
        .chain(disk_states().map(|(disk, _)| overview(&[vec![on_tank("App", "jellyfin")], disk].concat())))
        .collect()
}

#[test]
fn app_with_replicas_is_not_offered_a_lan_block() {
    for (node, expected) in [("main", &["AllowLan", "BlockLan"][..]), ("Any", &["AllowLan"])] {
        let mut app = object("App", "pages", "Ready", "AllServicesHealthy");
        app["spec"] = json!({ "node": node, "permissions": { "lanUndecided": true } });
        let overview = overview(&[app]);
        assert_eq!(Vec::from_iter(overview.issues[0].fixes.iter().map(|fix| fix.id.as_str())), expected);
    }
}

fn with_unplugged_device() -> [Value; 2] {
    let mut app = object("App", "jellyfin", "Ready", "AllServicesHealthy");
    app["spec"] = json!({ "permissions": { "devices": [{ "path": "/dev/dri" }] } });
    let mut container = container("Ready", "InSync");
    container["metadata"]["ownerReferences"] =
        json!([{ "apiVersion": "hearth.dev/v1", "kind": "App", "name": "jellyfin", "uid": "jellyfin" }]);
    container["status"]["optionalDevices"] =
        json!([{ "path": "/dev/dri", "attached": false, "since": "2030-01-01T00:00:00Z" }]);
    [app, container]
}

fn suspended_source() -> Value {
    let mut source = object("GitSource", "homelab", "Paused", "Stopped");
    source["metadata"]["namespace"].take();
    source["spec"] = json!({ "url": "https://git.example/homelab.git", "suspend": true });
    source
}

#[test]
fn restored_git_source_is_an_issue_after_the_restore() {
    let mut source = suspended_source();
    assert_eq!(issues(std::slice::from_ref(&source)), ["GitSuspended: homelab"]);
    let mut restore = object("Restore", "home", "Progressing", "Applying");
    restore["spec"] = json!({ "target": "usb", "item": "home" });
    assert_eq!(issues(&[source.clone(), restore]), [""; 0]);
    // An admin has suspended this one.
    source["status"]["appliedCommit"] = "3f1c9a52be".into();
    assert_eq!(issues(&[source]), [""; 0]);
}

#[test]
fn problem_counts_once_as_issue_or_as_check() {
    let failure = |name: &str| Check::failure(name, Text::detail("down"), Text::default());
    let container = container("Degraded", "BackendUnavailable");
    let docker_down = overview(&[app("jellyfin", &[&container]), container]);
    let crashed = overview(&[object("App", "jellyfin", "Failed", "Stalled")]);
    let on_attic = Check { node: Some("attic".into()), ..failure("docker") };
    for (overview, checks, names, text) in [
        (&docker_down, vec![failure("docker")], "docker", "1 issue needs attention."),
        (&docker_down, vec![on_attic], "docker issue", "1 issue and 1 failed check need attention."),
        (&crashed, Vec::new(), "issue", "1 issue needs attention."),
        (&overview(&[]), vec![failure("drive")], "drive", "1 failed check needs attention."),
    ] {
        let report = report_with_issues(checks, overview);
        assert_eq!(Vec::from_iter(report.checks.iter().map(|check| check.name.as_str())).join(" "), names);
        let verdict = report.verdict.unwrap();
        assert_eq!((&*verdict.text, verdict.status, verdict.is_healthy), (text, CheckStatus::Failure, false));
    }
}

fn with_open_port() -> Value {
    let mut app = object("App", "jellyfin", "Ready", "InSync");
    app["metadata"]["annotations"] = json!({ hearth_meta::labels::OPEN_PORTS: "25565/tcp" });
    app
}

/// The dashboard's tests show each of these answers. `HEARTH_WRITE_SCHEMAS=1` writes the file.
#[test]
fn every_reason_has_advice_and_an_example() {
    let mut lines = String::new();
    for example in examples() {
        assert_eq!(example.issues.len() + example.work.len(), 1, "{example:?}");
        assert!(example.issues.iter().all(|issue| !issue.advice.is_empty()), "{example:?}");
        lines += &(serde_json::to_string(&example).unwrap() + "\n");
    }
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../dashboard/e2e/reasons.jsonl");
    if std::env::var_os("HEARTH_WRITE_SCHEMAS").is_some() {
        std::fs::write(path, &lines).unwrap();
    }
    let saved = std::fs::read_to_string(path).unwrap();
    let saved: Vec<Overview> = saved.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert!(saved == examples(), "{path} is out of date; run this test with HEARTH_WRITE_SCHEMAS=1");
}

#[tokio::test(flavor = "multi_thread")]
async fn callers_get_only_what_they_may_read_and_do() {
    let server = TestServer::start().await;
    server.create_namespace("anna").await;
    server.create_app("photos").await;
    let status = json!({ "status": { "summary": "Failed", "reason": "Stalled", "observedGeneration": 1 } });
    assert!(server.merge(&format!("{APPS}/photos/status"), &status).await.code.is_success());
    let parse = |body| serde_json::from_value::<Overview>(body).unwrap();
    let admin = parse(server.get(PATH).await.body);
    assert_eq!(
        (admin.issues[0].reason, &*admin.issues[0].fixes[0].id),
        (Diagnosis::Status(Reason::Stalled), "Retry")
    );
    let member = parse(server.create_user("anna", "Member", &["anna"]).await.get(PATH).await.body);
    assert_eq!((member.issues.len(), &*member.sentence.code), (0, "Empty"));
    let viewer = parse(server.create_user("ben", "Viewer", &["household"]).await.get(PATH).await.body);
    assert_eq!((viewer.issues.len(), viewer.issues[0].fixes.len()), (1, 0));
}
