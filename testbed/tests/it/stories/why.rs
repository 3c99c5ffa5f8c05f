//! For every status reason, a fault on the fake machine causes it, and `hearth why` finds the root cause and its fix.

use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::volumes::DataDir;
use hearth_fake::{Backend, Behaviour, Machine, Op};
use hearth_kinds::Image;
use hearth_meta::{Reason, Timestamp};
use serde_json::{Value, json};

use super::grants::{folder_at, granted_app, port};
use crate::test_server::{TestServer, app, on_fake, sample_services, web_app};

/// The argument of `hearth why`, and the object that has the reason, both as `kind/name`.
type RootCause = (&'static str, &'static str);

/// Reasons that no fault can cause yet.
const UNREACHABLE: [(Reason, &str); 3] = [
    (Reason::AgentUnavailable, "these servers have no agent"),
    (Reason::AgentRefused, "these servers have no agent"),
    (Reason::ApprovalRequired, "only an agent asks for approvals"),
];

mod disks;
mod domain;
mod git;
mod moving_apps;
mod import;
mod network;
mod remote;

use disks::{
    disk_has_a_twin, disk_is_ejected, disk_is_encrypted, disk_is_locked, disk_of_folder_is_pulled,
    drive_has_changed, file_system_has_errors, home_lacks_its_disk, journal_is_damaged, mirror_is_damaged,
    mirror_loses_a_drive, mirror_refuses_writes, mount_helper_is_missing, nas_has_only_smb1, nas_is_off,
    nas_lacks_the_share, nas_refuses_guests,
};
use domain::{authority_refuses, home_answers_everybody, router_drops_answers, token_is_wrong};
use git::{commit_deletes_everything, commit_is_invalid, repository_is_missing};
use import::app_starts_before_its_data_is_copied;
use moving_apps::{app_has_left_its_data, new_machine_is_removed};
use network::{address_is_on_trial, interface_is_unknown};
use remote::{
    network_of_device_changes, nobody_has_signed_in, provider_shares_its_address, relay_stops_answering,
};

macro_rules! why_tests {
    ($($(#[$attribute:meta])* $test:ident: $reason:ident by $story:ident;)*) => {
        const TESTED: &[Reason] = &[$(Reason::$reason,)*];

        $(#[test]
        $(#[$attribute])*
        fn $test() {
            on_fake(async |server: &TestServer| {
                let object = $story(server).await;
                assert_why_finds_root_cause(server, object, Reason::$reason).await;
            });
        })*
    };
}

why_tests! {
    why_reports_in_sync: InSync by volume_is_ready;
    why_reports_all_services_healthy: AllServicesHealthy by app_is_ready;
    why_reports_stopped: Stopped by app_is_stopped;
    why_reports_completed: Completed by job_is_completed;
    why_reports_applying: Applying by stop_hangs;
    why_reports_pulling: Pulling by pull_hangs;
    why_reports_starting: Starting by container_keeps_starting;
    why_reports_dependency_not_ready: DependencyNotReady by database_keeps_starting;
    why_reports_waiting_for_install_slot: WaitingForInstallSlot by install_slots_are_occupied;
    why_reports_removing: Removing by removal_hangs;
    why_reports_step_failed: StepFailed by container_creation_fails;
    why_reports_step_had_no_effect: StepHadNoEffect by replacement_has_no_effect;
    #[ignore = "long"]
    long_why_reports_stalled: Stalled by pull_times_out;
    why_reports_backend_unavailable: BackendUnavailable by docker_is_unavailable;
    why_reports_image_pull_failed: ImagePullFailed by registry_is_unavailable;
    why_reports_health_check_failing: HealthCheckFailing by health_check_starts_failing;
    why_reports_health_deadline_exceeded: HealthDeadlineExceeded by health_deadline_passes;
    why_reports_job_failed: JobFailed by job_fails;
    why_reports_restarting: Restarting by exited_once;
    why_reports_crash_loop_back_off: CrashLoopBackOff by exited_repeatedly;
    why_reports_drifted: Drifted by volume_mode_is_changed;
    why_reports_conflicting_writers: ConflictingWriters by volume_mode_is_changed_repeatedly;
    why_reports_paused: Paused by volume_is_paused;
    why_reports_observe_only: ObserveOnly by server_observes_only;
    why_reports_not_managed: NotManaged by unmanaged_directory_exists;
    why_reports_data_missing: DataMissing by data_is_deleted;
    why_reports_kept_data_found: KeptDataFound by other_app_takes_the_name;
    why_reports_data_not_writable: DataNotWritable by user_is_changed;
    why_reports_disk_full: DiskFull by disk_is_full;
    why_reports_unsafe_path: UnsafePath by data_is_replaced_by_symlink;
    why_reports_sandbox_weakened: SandboxWeakened by docker_adds_privileges;
    why_reports_interrupted: Interrupted by dpkg_is_interrupted;
    why_reports_name_conflict: NameConflict by network_name_is_used;
    why_reports_device_missing: DeviceMissing by device_is_unplugged;
    why_reports_folder_missing: FolderMissing by folder_is_on_missing_disk;
    why_reports_port_unavailable: PortUnavailable by firewall_denies_port;
    why_reports_secret_not_found: SecretNotFound by secret_does_not_exist;
    why_reports_backup_target_unavailable: BackupTargetUnavailable by target_is_unreachable;
    why_reports_backup_key_required: BackupKeyRequired by target_has_backups;
    why_reports_backup_key_unconfirmed: BackupKeyUnconfirmed by target_is_added;
    why_reports_backup_failed: BackupFailed by backup_lacks_data;
    why_reports_backup_overdue: BackupOverdue by backup_hangs_for_days;
    why_reports_backup_damaged: BackupDamaged by backups_are_damaged;
    why_reports_backups_vanished: BackupsVanished by backups_are_deleted;
    why_reports_backup_dated_in_future: BackupDatedInFuture by backups_are_postdated;
    why_reports_files_changed: FilesChanged by files_are_scrambled;
    why_reports_restore_failed: RestoreFailed by restore_finds_no_backup;
    why_reports_restore_needs_disk: RestoreNeedsDisk by home_lacks_its_disk;
    why_reports_delivery_failed: DeliveryFailed by heartbeat_is_refused;
    why_reports_ejected: Ejected by disk_is_ejected;
    why_reports_disk_missing: DiskMissing by disk_of_folder_is_pulled;
    why_reports_disk_unusable: DiskUnusable by disk_has_a_twin;
    why_reports_disk_key_unconfirmed: DiskKeyUnconfirmed by disk_is_encrypted;
    why_reports_nas_unreachable: NasUnreachable by nas_is_off;
    why_reports_nas_sign_in_refused: NasSignInRefused by nas_refuses_guests;
    why_reports_nas_share_missing: NasShareMissing by nas_lacks_the_share;
    why_reports_nas_protocol_too_old: NasProtocolTooOld by nas_has_only_smb1;
    why_reports_nas_client_missing: NasClientMissing by mount_helper_is_missing;
    why_reports_disk_locked: DiskLocked by disk_is_locked;
    why_reports_mirror_degraded: MirrorDegraded by mirror_loses_a_drive;
    why_reports_mirror_failing: MirrorFailing by mirror_refuses_writes;
    why_reports_mirror_damaged: MirrorDamaged by mirror_is_damaged;
    why_reports_dns_record_wrong: DnsRecordWrong by token_is_wrong;
    why_reports_certificate_failed: CertificateFailed by authority_refuses;
    why_reports_domain_unreachable: DomainUnreachable by router_drops_answers;
    why_reports_remote_access_blocked: RemoteAccessBlocked by provider_shares_its_address;
    why_reports_relay_away: RelayAway by relay_stops_answering;
    why_reports_tailscale_needs_sign_in: TailscaleNeedsSignIn by nobody_has_signed_in;
    why_reports_device_not_paired: DeviceNotPaired by network_of_device_changes;
    why_reports_exposure_blocked: ExposureBlocked by home_answers_everybody;
    why_reports_file_system_damaged: FileSystemDamaged by file_system_has_errors;
    why_reports_disk_check_failed: DiskCheckFailed by journal_is_damaged;
    why_reports_erase_failed: EraseFailed by drive_has_changed;
    why_reports_network_unconfirmed: NetworkUnconfirmed by address_is_on_trial;
    why_reports_network_reverted: NetworkReverted by interface_is_unknown;
    why_reports_import_failed: ImportFailed by app_starts_before_its_data_is_copied;
    why_reports_move_failed: MoveFailed by new_machine_is_removed;
    why_reports_copy_left_behind: CopyLeftBehind by app_has_left_its_data;
    why_reports_git_fetch_failed: GitFetchFailed by repository_is_missing;
    why_reports_commit_rejected: CommitRejected by commit_is_invalid;
    why_reports_removal_pending: RemovalPending by commit_deletes_everything;
    why_reports_invalid_spec: InvalidSpec by package_is_invalid;
    why_reports_image_gone: ImageGone by image_is_withdrawn;
    why_reports_image_unsupported: ImageUnsupported by image_lacks_platform;
    why_reports_image_not_present: ImageNotPresent by image_is_never_pulled;
}

#[test]
fn every_reason_has_a_story_or_an_exception() {
    for reason in Reason::ALL {
        let tested = TESTED.iter().filter(|tested| *tested == reason).count();
        let unreachable = UNREACHABLE.iter().filter(|(tested, _)| tested == reason).count();
        assert_eq!(
            tested + unreachable,
            1,
            "{reason} needs a test in why_tests!, or an entry in UNREACHABLE"
        );
    }
}

/// Asserts that `hearth why` prints the root cause with its message and fix.
async fn assert_why_finds_root_cause(server: &TestServer, (object, root): RootCause, reason: Reason) {
    let (kind, name) = root.split_once('/').unwrap();
    let kind = server.store().kinds().find(|known| known.singular == kind).unwrap().kind;
    // These have no namespace.
    let name = if matches!(
        kind,
        "Image"
            | "HostPackage"
            | "BackupTarget"
            | "Restore"
            | "Disk"
            | "Domain"
            | "Erasure"
            | "DiskCheck"
            | "Import"
            | "NetworkChange"
            | "RemoteAccess"
            | "GitSource"
    ) {
        format!("/{name}")
    } else {
        name.to_owned()
    };
    let name = name.as_str();
    server
        .wait_for(&format!("{root} has the reason {reason}"), async || {
            (server.find(kind, name)?.status()["reason"] == reason.as_str()).then_some(())
        })
        .await;
    // The CLI prints times in the user's time zone.
    let time = regex::Regex::new(r"\d{4}-\d\d-\d\dT[\d:.]+Z").unwrap();
    // The status of dependent objects follows a moment later.
    server
        .wait_for(&format!("'hearth why {object}' finds {root}: {reason}"), async || {
            let output = server.why(object).await;
            let status = server.find(kind, name)?.status().clone();
            let message = status["message"].as_str().unwrap_or_default().to_owned();
            let names_root = output.contains(root) && time.split(&message).all(|part| output.contains(part));
            let is_root = object == root
                || output.lines().any(|line| line.contains(root) && line.contains("root cause"));
            let fix = match reason {
                // A waiting object is never the root cause.
                Reason::DependencyNotReady => "root cause".to_owned(),
                other => other.fix().replace("KIND/NAME", root),
            };
            (names_root && is_root && output.contains(&fix)).then_some(())
        })
        .await;
}

fn machine(server: &TestServer) -> &Machine {
    server.machine.fake().expect("runs on the fake machine")
}

fn volume() -> Value {
    json!({
        "apiVersion": "hearth.dev/v1", "kind": "Volume", "metadata": { "name": "volume", "namespace": "household" },
        "spec": { "instance": "volume", "path": "films", "mode": "0750" },
    })
}

fn volume_data_dir() -> DataDir {
    DataDir { instance: "volume".into(), path: "films".into() }
}

async fn volume_is_ready(server: &TestServer) -> RootCause {
    server.apply(&volume()).await;
    server.wait_for_summary("Volume", "volume", "Ready").await;
    ("volume/volume", "volume/volume")
}

async fn device_is_unplugged(server: &TestServer) -> RootCause {
    server.apply(&granted_app(server, "one", json!({ "devices": [{ "path": "/dev/dri" }] })).await).await;
    ("app/one", "container/one-web")
}

async fn folder_is_on_missing_disk(server: &TestServer) -> RootCause {
    server.apply(&folder_at("/mnt/disk/films")).await;
    let permissions = json!({ "folders": [{ "folder": "films", "path": "/films" }] });
    server.apply(&granted_app(server, "one", permissions).await).await;
    ("app/one", "folder/films")
}

async fn firewall_denies_port(server: &TestServer) -> RootCause {
    machine(server).set_firewalled_ports(&[25565]);
    server.apply(&granted_app(server, "one", json!({ "ports": [port(25565, "TCP")] })).await).await;
    ("app/one", "container/one-web")
}

async fn app_is_ready(server: &TestServer) -> RootCause {
    server.install(&web_app(server, "page").await).await;
    ("app/page", "app/page")
}

async fn app_is_stopped(server: &TestServer) -> RootCause {
    app_is_ready(server).await;
    server.cli(&["stop", "app/page"]).await;
    ("app/page", "app/page")
}

async fn job_is_completed(server: &TestServer) -> RootCause {
    server.install(&app("trio", &sample_services(server).await)).await;
    ("container/trio-migrate", "container/trio-migrate")
}

async fn changed_web_app(server: &TestServer) -> Value {
    let mut changed = web_app(server, "page").await;
    let compose =
        changed["spec"]["compose"].as_str().unwrap().replace("\"NAME\":\"page\"", "\"NAME\":\"other\"");
    changed["spec"]["compose"] = compose.into();
    changed
}

async fn stop_hangs(server: &TestServer) -> RootCause {
    app_is_ready(server).await;
    machine(server).hang(Op::StopContainer);
    server.apply(&changed_web_app(server).await).await;
    ("app/page", "container/page-web")
}

async fn pull_hangs(server: &TestServer) -> RootCause {
    machine(server).hang(Op::PullImage);
    server.apply(&web_app(server, "page").await).await;
    let image = image_of(server).await;
    ("app/page", image)
}

/// The Image object of the app.
async fn image_of(server: &TestServer) -> &'static str {
    let name = server
        .wait_for("the Image is created", async || {
            let images = server.store().list(&hearth_engine::Query::of::<Image>()).items;
            images.iter().find(|image| image.name().contains("page")).map(|image| image.name().to_owned())
        })
        .await;
    // Every test is a process of its own, so the leak is harmless.
    Box::leak(format!("image/{name}").into_boxed_str())
}

async fn container_keeps_starting(server: &TestServer) -> RootCause {
    machine(server).set_behaviour(
        &server.docker_name("page-web"),
        Behaviour::HealthyAfter { after: Duration::from_secs(3600) },
    );
    server.apply(&web_app(server, "page").await).await;
    ("app/page", "container/page-web")
}

async fn database_keeps_starting(server: &TestServer) -> RootCause {
    machine(server).set_behaviour(
        &server.docker_name("trio-db"),
        Behaviour::HealthyAfter { after: Duration::from_secs(3600) },
    );
    server.apply(&app("trio", &sample_services(server).await)).await;
    // The web service waits for its database, which is the root cause.
    server
        .wait_for("the web service waits", async || {
            (server.find("Container", "trio-web")?.status()["reason"] == "DependencyNotReady").then_some(())
        })
        .await;
    server
        .wait_for("the database is the root cause", async || {
            let output = server.why("app/trio").await;
            output
                .lines()
                .any(|line| line.contains("container/trio-db") && line.contains("root cause"))
                .then_some(())
        })
        .await;
    ("container/trio-web", "container/trio-web")
}

async fn install_slots_are_occupied(server: &TestServer) -> RootCause {
    for name in ["one", "two", "three"] {
        let starting = Behaviour::HealthyAfter { after: Duration::from_secs(3600) };
        machine(server).set_behaviour(&server.docker_name(&format!("{name}-web")), starting);
        server.apply(&web_app(server, name).await).await;
        server.wait_for_summary("Container", &format!("{name}-web"), "Progressing").await;
    }
    server.apply(&web_app(server, "page").await).await;
    ("app/page", "app/page")
}

async fn removal_hangs(server: &TestServer) -> RootCause {
    app_is_ready(server).await;
    machine(server).hang(Op::StopContainer);
    server.cli(&["delete", "app/page", "--wait=false"]).await;
    ("app/page", "app/page")
}

async fn container_creation_fails(server: &TestServer) -> RootCause {
    for _ in 0..60 {
        machine(server)
            .fail_next(Op::CreateContainer, BackendError::Failed("no space left on device".into()));
    }
    server.apply(&web_app(server, "page").await).await;
    ("app/page", "container/page-web")
}

async fn docker_adds_privileges(server: &TestServer) -> RootCause {
    machine(server).rewrite_containers(Op::CreateContainer, |container| container.no_new_privileges = false);
    server.apply(&web_app(server, "page").await).await;
    ("app/page", "container/page-web")
}

async fn replacement_has_no_effect(server: &TestServer) -> RootCause {
    app_is_ready(server).await;
    machine(server).set_stale_reads(true);
    server.apply(&changed_web_app(server).await).await;
    ("app/page", "container/page-web")
}

async fn pull_times_out(server: &TestServer) -> RootCause {
    let (_, image) = pull_hangs(server).await;
    let name = image.trim_start_matches("image");
    // The delay between attempts grows, until the state lasts long enough to be read.
    let stays_stalled = async || {
        let status = server.get("Image", name)["status"].take();
        let next_try = status["nextTryAt"].as_str().and_then(|time| time.parse::<Timestamp>().ok());
        let is_far = next_try.is_some_and(|time| time > server.now() + Duration::from_secs(60));
        if status["reason"] == Reason::Stalled.as_str() && is_far {
            return Some(());
        }
        server.advance_clock(Duration::from_secs(10));
        None
    };
    server.wait_for("the pull has stalled several times", stays_stalled).await;
    ("app/page", image)
}

async fn docker_is_unavailable(server: &TestServer) -> RootCause {
    app_is_ready(server).await;
    machine(server).set_backend_unreachable(Backend::Engine, true);
    // Every object in Docker has this reason itself.
    ("container/page-web", "container/page-web")
}

async fn registry_is_unavailable(server: &TestServer) -> RootCause {
    machine(server).set_registry_down(true);
    server.apply(&web_app(server, "page").await).await;
    let image = image_of(server).await;
    ("app/page", image)
}

async fn image_lacks_platform(server: &TestServer) -> RootCause {
    let error = BackendError::Rejected("no matching manifest for linux/arm64/v8".into());
    machine(server).fail_next(Op::PullImage, error);
    server.apply(&web_app(server, "page").await).await;
    ("app/page", image_of(server).await)
}

async fn health_check_starts_failing(server: &TestServer) -> RootCause {
    app_is_ready(server).await;
    machine(server).set_behaviour(&server.docker_name("page-web"), Behaviour::Unhealthy);
    advance_until_reason(server, Duration::from_secs(1), Reason::HealthCheckFailing).await;
    ("app/page", "container/page-web")
}

async fn health_deadline_passes(server: &TestServer) -> RootCause {
    container_keeps_starting(server).await;
    server.wait_for_summary("Container", "page-web", "Progressing").await;
    advance_until_reason(server, Duration::from_secs(60), Reason::HealthDeadlineExceeded).await;
    ("app/page", "container/page-web")
}

/// Moves the clock ahead step by step until the container has a reason.
async fn advance_until_reason(server: &TestServer, step: Duration, reason: Reason) {
    server
        .wait_for(&format!("the container has the reason {reason}"), async || {
            server.advance_clock(step);
            (server.find("Container", "page-web")?.status()["reason"] == reason.as_str()).then_some(())
        })
        .await;
}

async fn job_fails(server: &TestServer) -> RootCause {
    let mut services = sample_services(server).await;
    services["migrate"]["command"] = json!(["sh", "-c", "echo no such table; exit 2"]);
    server.apply(&app("trio", &services)).await;
    ("app/trio", "container/trio-migrate")
}

async fn user_is_changed(server: &TestServer) -> RootCause {
    let page = |user| {
        app(
            "page",
            &json!({ "web": { "image": "web:1", "expose": ["80"], "user": user, "volumes": ["./data:/data"] } }),
        )
    };
    server.install(&page("1000")).await;
    server.apply(&page("2000")).await;
    ("app/page", "container/page-web")
}

async fn exited_once(server: &TestServer) -> RootCause {
    // Without a health check, only time shows that the container is stable.
    server.install(&app("page", &json!({ "web": { "image": "redis:7", "expose": ["6379"] } }))).await;
    machine(server).exit(&server.docker_name("page-web"), 1);
    ("app/page", "container/page-web")
}

async fn exited_repeatedly(server: &TestServer) -> RootCause {
    let command = json!(["sh", "-c", "echo cannot open the door; exit 3"]);
    server
        .apply(&app(
            "page",
            &json!({ "web": { "image": "redis:7", "expose": ["6379"], "command": command } }),
        ))
        .await;
    ("app/page", "container/page-web")
}

async fn volume_mode_is_changed(server: &TestServer) -> RootCause {
    let mut volume = volume();
    volume["spec"]["driftPolicy"] = "Report".into();
    server.apply(&volume).await;
    server.wait_for_summary("Volume", "volume", "Ready").await;
    server.machine.chmod(&volume_data_dir(), 0o777).await;
    server.resync().await;
    ("volume/volume", "volume/volume")
}

async fn volume_mode_is_changed_repeatedly(server: &TestServer) -> RootCause {
    volume_is_ready(server).await;
    for _ in 0..8 {
        server.machine.chmod(&volume_data_dir(), 0o777).await;
        server.resync().await;
        server.wait_until_idle().await;
        if server.get("Volume", "volume")["status"]["reason"] == "ConflictingWriters" {
            break;
        }
        server.advance_clock(Duration::from_secs(20));
    }
    ("volume/volume", "volume/volume")
}

async fn volume_is_paused(server: &TestServer) -> RootCause {
    volume_is_ready(server).await;
    server.cli(&["pause", "volume/volume", "--for", "1h"]).await;
    ("volume/volume", "volume/volume")
}

async fn server_observes_only(server: &TestServer) -> RootCause {
    server.store().enter_observe_only("This store is an older copy", 0).await.unwrap();
    server.apply(&volume()).await;
    ("volume/volume", "volume/volume")
}

async fn unmanaged_directory_exists(server: &TestServer) -> RootCause {
    machine(server).replace_data_dir_with_empty(&volume_data_dir());
    server.apply(&volume()).await;
    ("volume/volume", "volume/volume")
}

async fn install_app_with_data(server: &TestServer) {
    let image = server.machine.image("db:1").await;
    let web = json!({ "image": image, "expose": ["8080"], "volumes": ["./rows:/data"] });
    server.install(&app("page", &json!({ "web": web }))).await;
}

async fn data_is_deleted(server: &TestServer) -> RootCause {
    install_app_with_data(server).await;
    server.machine.delete_data_dir(&server.data_dir("page", "rows")).await;
    server.resync().await;
    ("app/page", "volume/page-rows")
}

async fn other_app_takes_the_name(server: &TestServer) -> RootCause {
    install_app_with_data(server).await;
    server.cli(&["delete", "app/page", "--yes"]).await;
    server.wait_until_deleted("App", "page").await;
    server.apply(&web_app(server, "page").await).await;
    ("app/page", "app/page")
}

async fn disk_is_full(server: &TestServer) -> RootCause {
    install_app_with_data(server).await;
    machine(server).set_disk_full(&server.data_dir("page", "rows"), true);
    server.resync().await;
    server.wait_for_summary("App", "page", "NeedsYou").await;
    let path = server.get("Volume", "page-rows")["status"]["hostPath"].as_str().unwrap().to_owned();
    let report = server.try_cli(&["doctor"]).await.stdout;
    assert!(report.contains("data-disk") && report.contains(&path), "{report}");
    ("app/page", "volume/page-rows")
}

async fn data_is_replaced_by_symlink(server: &TestServer) -> RootCause {
    install_app_with_data(server).await;
    server.machine.replace_data_dir_with_link(&server.data_dir("page", "rows")).await;
    server.resync().await;
    ("app/page", "volume/page-rows")
}

async fn network_name_is_used(server: &TestServer) -> RootCause {
    server.apply(&json!({
        "apiVersion": "hearth.dev/v1", "kind": "Network", "metadata": { "name": "page", "namespace": "household" },
        "spec": {},
    }))
    .await;
    server.apply(&web_app(server, "page").await).await;
    ("app/page", "app/page")
}

async fn secret_does_not_exist(server: &TestServer) -> RootCause {
    let mut page = web_app(server, "page").await;
    let compose =
        page["spec"]["compose"].as_str().unwrap().replace("\"NAME\":\"page\"", "\"NAME\":\"${DOOR}\"");
    page["spec"]["compose"] = compose.into();
    page["spec"]["values"] =
        json!([{ "name": "DOOR", "valueFrom": { "secretKeyRef": { "name": "door", "key": "word" } } }]);
    server.apply(&page).await;
    ("container/page-web", "container/page-web")
}

async fn package_is_invalid(server: &TestServer) -> RootCause {
    let compose = "services:\n  web:\n    image: x\n    privileged: true\n";
    machine(server)
        .add_package("/packages/page", [("compose.yaml".to_owned(), compose.as_bytes().to_vec())].into());
    server.apply(&json!({
        "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": { "name": "page", "namespace": "household" },
        "spec": { "slug": "page", "package": { "path": "/packages/page" } },
    }))
    .await;
    ("app/page", "app/page")
}

async fn image_is_withdrawn(server: &TestServer) -> RootCause {
    let app = app_is_ready(server).await;
    machine(server).set_image_unknown(&server.machine.image("web:1").await, true);
    machine(server).lose_docker_state();
    server.advance_clock(Duration::from_mins(10));
    app
}

async fn image_is_never_pulled(server: &TestServer) -> RootCause {
    server
        .apply(&json!({
            "apiVersion": "hearth.dev/v1", "kind": "Image", "metadata": { "name": "mine" },
            "spec": { "reference": "mine/local:1", "pull": "Never" },
        }))
        .await;
    ("image/mine", "image/mine")
}

async fn dpkg_is_interrupted(server: &TestServer) -> RootCause {
    machine(server).interrupt_dpkg();
    let package = json!({
        "apiVersion": "hearth.dev/v1", "kind": "HostPackage", "metadata": { "name": "samba" }, "spec": {},
    });
    server.apply(&package).await;
    ("hostpackage/samba", "hostpackage/samba")
}

async fn add_target(server: &TestServer, name: &str, folder: &str) {
    let target = json!({
        "apiVersion": "hearth.dev/v1", "kind": "BackupTarget", "metadata": { "name": name }, "spec": { "folder": folder },
    });
    server.apply(&target).await;
}

async fn target_is_unreachable(server: &TestServer) -> RootCause {
    add_target(server, "nas", "/mnt/unreachable").await;
    ("backuptarget/nas", "backuptarget/nas")
}

async fn target_is_added(server: &TestServer) -> RootCause {
    add_target(server, "nas", "/mnt/nas").await;
    server.wait_for_summary("BackupTarget", "/nas", "NeedsYou").await;
    ("backuptarget/nas", "backuptarget/nas")
}

async fn target_has_backups(server: &TestServer) -> RootCause {
    target_is_added(server).await;
    add_target(server, "again", "/mnt/nas").await;
    ("backuptarget/again", "backuptarget/again")
}

async fn backup_lacks_data(server: &TestServer) -> RootCause {
    data_is_deleted(server).await;
    target_is_added(server).await
}

/// Makes a backup, lets something happen, and runs a command.
async fn disturb_backups(server: &TestServer, disturb: impl FnOnce(), command: &[&str]) -> RootCause {
    let target = target_is_added(server).await;
    server.cli(&["backup", "now"]).await;
    disturb();
    server.try_cli(command).await;
    target
}

async fn backups_are_damaged(server: &TestServer) -> RootCause {
    disturb_backups(server, || machine(server).damage_backups(), &["backup", "restore", "home", "--test"])
        .await
}

async fn backups_are_deleted(server: &TestServer) -> RootCause {
    disturb_backups(server, || machine(server).delete_backups(), &["backup", "show"]).await
}

async fn backups_are_postdated(server: &TestServer) -> RootCause {
    let postdate = || machine(server).rewrite_backups(|saved| saved.time.0 += Duration::from_hours(48));
    disturb_backups(server, postdate, &["backup", "now"]).await
}

async fn files_are_scrambled(server: &TestServer) -> RootCause {
    disturb_backups(server, || machine(server).scramble("home"), &["backup", "now"]).await
}

async fn backup_hangs_for_days(server: &TestServer) -> RootCause {
    machine(server).hang(Op::RunTransfer);
    let target = target_is_added(server).await;
    server.advance_clock(Duration::from_secs(49 * 3600));
    server.cli(&["reconcile", "backuptarget/nas"]).await;
    target
}

async fn heartbeat_is_refused(server: &TestServer) -> RootCause {
    server.start_observers().await;
    let url = format!("http://127.0.0.1:{}", crate::test_server::free_port());
    server.try_cli(&["notify", "add", "alive", "--heartbeat", &url]).await;
    server.advance_clock(Duration::from_secs(10));
    ("notificationchannel/alive", "notificationchannel/alive")
}

async fn restore_finds_no_backup(server: &TestServer) -> RootCause {
    target_is_added(server).await;
    let restore = json!({
        "apiVersion": "hearth.dev/v1", "kind": "Restore", "metadata": { "name": "lost" },
        "spec": { "target": "nas", "item": "app/lost" },
    });
    server.apply(&restore).await;
    ("restore/lost", "restore/lost")
}
