//! Freezes real containers. `real_freeze.sh` has what the app, its dump job and other programs do meanwhile.
#![expect(clippy::disallowed_methods, reason = "runs the containers that it freezes")]

use std::process::Command;
use std::sync::Arc;

use hearth_backends::Volumes;
use hearth_backends::transfers::{DumpJob, FreezeFailure, Seal, Transfer, Work};
use hearth_backends::volumes::DataDir;
use hearth_contracts::backups::{complete, finish};
use hearth_docker::Docker;
use hearth_linux::{LinuxBackups, LinuxFolders, LinuxVolumes};
use tempfile::TempDir;

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/it/real_freeze.sh");
const PATHS: [&str; 2] = ["rows", "db@dump"];

/// Runs a function of the script. The directory's name is also the app's name and its container's prefix.
fn run(directory: &TempDir, function: &str) {
    let output = Command::new("bash").args([SCRIPT, function]).current_dir(directory).output().unwrap();
    assert!(output.status.success(), "{function}: {}", String::from_utf8_lossy(&output.stderr));
}

struct Fixture {
    directory: TempDir,
    instance: String,
    backups: LinuxBackups,
}

impl Fixture {
    async fn new(prepare: &str) -> Self {
        let directory = tempfile::Builder::new().prefix("freeze").tempdir().unwrap();
        run(&directory, prepare);
        let path = directory.path().to_owned();
        let instance = path.file_name().unwrap().to_str().unwrap().to_owned();
        let volumes = LinuxVolumes::new(path.join("instances")).unwrap();
        for name in PATHS {
            let data_dir = DataDir { instance: instance.clone(), path: name.into() };
            Volumes::create(&volumes, &data_dir, "marker", None, None, None).await.unwrap();
        }
        let docker = Docker::connect(&std::env::var("HEARTH_TEST_DOCKER").unwrap()).unwrap();
        let folders = LinuxFolders::new(path.clone(), path.join("mounts"));
        let backups = LinuxBackups::new(path.join("state"), &instance, volumes, folders, None, None)
            .with_containers(Arc::new(docker), &instance);
        let fixture = Self { directory, instance, backups };
        fixture.run("start_app");
        fixture
    }

    fn run(&self, function: &str) {
        run(&self.directory, function);
    }

    fn work(&self, is_sealed: bool, has_dump: bool) -> Work {
        Work::Freeze {
            instance: self.instance.clone(),
            paths: PATHS.map(str::to_owned).into(),
            seal: is_sealed.then(|| Seal { backup: "monday".into(), description: "{}".into() }),
            dumps: Vec::from_iter(has_dump.then(|| DumpJob { uid: "job".into(), path: "db@dump".into() })),
        }
    }

    async fn freeze(&self, has_dump: bool) -> Option<FreezeFailure> {
        complete(&self.backups, &self.work(true, has_dump)).await.freeze.unwrap().failure
    }

    async fn copy_live(&self) {
        assert_eq!(complete(&self.backups, &self.work(false, false)).await.freeze, None);
    }
}

impl Drop for Fixture {
    fn drop(&mut self) {
        drop(Command::new("bash").args([SCRIPT, "clean_up"]).current_dir(&self.directory).output());
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn copy_counts_only_if_the_app_stayed_frozen() {
    let fixture = Fixture::new("true").await;
    for (job, expected) in [
        ("dump", None),
        ("dump_after_thaw_and_freeze", Some(FreezeFailure::Interrupted)),
        ("fail_to_dump", Some(FreezeFailure::DumpFailed)),
        ("dump_after_killing_guard", None),
    ] {
        fixture.run(job);
        assert_eq!(fixture.freeze(true).await, expected, "{job}");
        fixture.run("check_app_runs");
        fixture.run(if expected.is_none() { "check_sealed_copy" } else { "check_unsealed" });
    }
    fixture.run("dump_after_starting_another_container");
    assert_eq!(fixture.freeze(true).await, Some(FreezeFailure::Interrupted));
    fixture.run("check_unsealed");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn open_files_are_copied_despite_old_timestamps() {
    let fixture = Fixture::new("true").await;
    fixture.run("open_files");
    fixture.copy_live().await;
    fixture.run("mark_copies");
    assert_eq!(fixture.freeze(false).await, None);
    fixture.run("check_open_files_were_copied");
    // They were open during the previous pass, and may have changed before they were closed.
    fixture.run("close_files");
    fixture.run("mark_copies");
    fixture.copy_live().await;
    fixture.run("check_open_files_were_copied");
    fixture.run("mark_copies");
    fixture.copy_live().await;
    fixture.run("check_nothing_was_copied");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn mapped_write_without_timestamp_is_in_the_copy() {
    let fixture = Fixture::new("use_tmpfs").await;
    fixture.run("create_old_files");
    fixture.copy_live().await;
    fixture.run("write_through_mapping_and_close");
    assert_eq!(fixture.freeze(false).await, None);
    fixture.run("check_mapped_write_was_copied");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn freeze_during_a_rewrite_is_repeated() {
    let fixture = Fixture::new("true").await;
    fixture.run("rewrite_file");
    for _ in 0..3 {
        assert_eq!(fixture.freeze(false).await, None);
        fixture.run("check_rewritten_file_is_whole");
    }
    fixture.run("close_files");
}

/// A hostile server can choose the labels of an image, but not the name of somebody else's container.
#[tokio::test]
#[ignore = "needs the real machine"]
async fn refuses_to_freeze_a_foreign_container() {
    let fixture = Fixture::new("true").await;
    fixture.run("rename_container");
    let result = finish(&fixture.backups, &fixture.work(true, false)).await;
    assert!(matches!(result, Transfer::Failed(why) if why.contains("does not belong to an app")));
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn guard_thaws_at_its_limit_and_without_its_parent() {
    Fixture::new("true").await.run("check_guard");
}

#[tokio::test]
#[ignore = "long"]
async fn long_freeze_ends_at_its_time_limit() {
    let fixture = Fixture::new("true").await;
    fixture.run("dump_only_after_thaw");
    assert_eq!(fixture.freeze(true).await, Some(FreezeFailure::TimedOut));
    fixture.run("check_app_runs");
    fixture.run("check_unsealed");
}
