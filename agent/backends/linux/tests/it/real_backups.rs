//! Backups with the real restic. They need root for their mounts, and the programs of `testbed/test --machine`.
#![allow(
    clippy::disallowed_methods,
    reason = "the tests change the machine as a user would, and start servers"
)]

use std::path::PathBuf;
use std::process::Command;
use std::sync::Arc;

use hearth_backends::Backends;
use hearth_backends::folders::FolderRef;
use hearth_backends::remote::Remote;
use hearth_backends::repositories::{Connection, Target};
use hearth_backends::saved_item::{ItemLabel, Series};
use hearth_backends::target_record::Contents;
use hearth_backends::transfers::{Destination, Report, Saved, Selection, Source, Transfer, Work};
use hearth_backends::volumes::DataDir;
use hearth_contracts::backups::{self, BackupFixture, complete, finish};
use hearth_kinds::backup_target::{Location, Retention};
use hearth_linux::{LinuxBackups, LinuxFolders, LinuxMachineTransfer, LinuxTunnel, LinuxVolumes};
use serde_json::Value;
use tempfile::TempDir;

mod changes;
mod creation;
mod damage;
mod files;
mod git_keys;
mod joined;
mod network;
mod pruning;
mod random_tree;
mod round_trip;
mod scale;
mod state;
mod targets;
mod vpn_key;

/// Prints everything about a tree that a restore keeps.
const DESCRIBE: &str = r#"describe() (cd "$1"; find . -mindepth 1 -printf '%p %y %m %U:%G %l %T@ %n\n' | sort; find . -type f -exec md5sum {} + | sort)"#;

struct Fixture {
    directory: TempDir,
    backends: Backends,
}

impl Fixture {
    fn new() -> Self {
        let directory = tempfile::Builder::new().prefix("backups").tempdir().unwrap();
        let backends = Self::connect(&directory);
        Self { directory, backends }
    }

    /// The backends of a process that has just started.
    fn connect(directory: &TempDir) -> Backends {
        let (path, prefix) = (directory.path(), directory.path().file_name().unwrap().to_str().unwrap());
        let volumes = LinuxVolumes::new(path.join("instances")).unwrap();
        let folders = LinuxFolders::new(path.into(), path.join("mounts"));
        let tunnel = Some(LinuxTunnel::new(&prefix.replace("backups", ""), path.join("wireguard.key")));
        let git = hearth_linux::LinuxGit::new(path.join("git-keys.txt"));
        let backups = Arc::new(LinuxBackups::new(
            path.join("state"),
            prefix,
            volumes.clone(),
            folders.clone(),
            tunnel,
            Some(git.clone()),
        ));
        Backends {
            repositories: backups.clone(),
            transfers: backups,
            git_keys: Arc::new(git),
            machine_transfer: Arc::new(LinuxMachineTransfer::new(folders.clone(), volumes.clone())),
            snapshots: Arc::new(volumes.clone()),
            volumes: Arc::new(volumes),
            folders: Arc::new(folders),
            ..Backends::of(Remote::default())
        }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    /// Returns the output of a script that must succeed.
    fn shell(&self, script: &str) -> String {
        let output = Command::new("bash")
            .args(["-ec", &format!("{DESCRIBE}\n{script}")])
            .current_dir(&self.directory)
            .output()
            .unwrap();
        let text = String::from_utf8_lossy(&output.stdout).trim().to_owned();
        assert!(output.status.success(), "{script}\n{text}\n{}", String::from_utf8_lossy(&output.stderr));
        text
    }

    async fn open(&self, target: Target) -> Target {
        assert_eq!(self.backends.repositories.connect(&target, None).await, Ok(Connection::Open));
        target
    }

    async fn open_folder(&self) -> Target {
        self.open(Target { location: self.location(), ..target(&serde_json::json!({})) }).await
    }

    /// Opens a copy of the repository whose key takes no time to derive.
    async fn open_quick(&self, target: Target, directory: &str) -> Target {
        self.shell(&format!("mkdir -p {directory}; cp -r {QUICK_REPOSITORY}/. {directory}"));
        assert_eq!(self.backends.repositories.connect(&target, Some(QUICK_KEY)).await, Ok(Connection::Open));
        target
    }

    async fn open_quick_folder(&self) -> Target {
        self.open_quick(Target { location: self.location(), ..target(&serde_json::json!({})) }, "repository")
            .await
    }

    /// All that a Backup of the photos asks for, without the pruning.
    async fn back_up(&self, target: &Target) -> Report {
        self.complete(survey(target)).await;
        let report = self.complete(upload_photos(target)).await;
        self.complete(survey(target)).await;
        report
    }

    async fn contents(&self, target: &Target) -> Contents {
        self.backends.repositories.inspect(&target.uid).await.unwrap().contents.unwrap()
    }

    /// Runs a script in which `restic` uses the repository in this directory.
    fn with_restic(&self, repository: &str, script: &str) -> String {
        self.shell(&format!(
            "export RESTIC_PASSWORD_FILE=$PWD/state/target/key RESTIC_REPOSITORY=$PWD/{repository} RESTIC_CACHE_DIR=$PWD/cache\n{script}"
        ))
    }

    async fn complete(&self, work: Work) -> Report {
        complete(&*self.backends.transfers, &work).await
    }

    /// The message of work that must fail.
    async fn fail(&self, work: Work) -> String {
        match finish(&*self.backends.transfers, &work).await {
            Transfer::Failed(why) => why,
            Transfer::TargetFailed(fault) => {
                assert_eq!(fault.is_full, fault.message.contains("The backup target is full"), "{fault:?}");
                format!("target: {}", fault.message)
            }
            _ => panic!("{} did not fail", work.name()),
        }
    }

    /// Creates the folder `folders/household/photos`, and runs a script in it.
    async fn fill_photos(&self, script: &str) {
        self.backends.folders.create(&photos(), &[]).await.unwrap();
        self.shell(&format!("cd {PHOTOS}; {script}"));
    }

    async fn save_photos(&self, target: &Target) -> Saved {
        Saved {
            target: target.clone(),
            snapshot: self.complete(upload_photos(target)).await.snapshot.unwrap(),
        }
    }
}

impl Drop for Fixture {
    fn drop(&mut self) {
        let views = format!("/run/hearth-backups/{}", self.directory.path().file_name().unwrap().display());
        self.shell(&format!(r#"grep -oE " ($PWD/[^ ]*|{views})( |$)" /proc/self/mounts | sort -r | xargs -r umount -l || true; rmdir {views} || true"#));
    }
}

const QUICK_REPOSITORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../testbed/machine/repository");
const QUICK_KEY: &str = "0000-1111-2222-3333-4444-5555-6666-7777";
const PHOTOS: &str = "folders/household/photos";

fn photos() -> FolderRef {
    FolderRef { namespace: "household".into(), name: "photos".into(), path: None }
}

pub(crate) fn target(location: &Value) -> Target {
    let location = serde_json::from_value(location.clone()).unwrap();
    Target {
        uid: "target".into(),
        location,
        username: None,
        password: None,
        may_create: true,
        upload_limit: None,
    }
}

fn label(item: &str) -> ItemLabel {
    ItemLabel { home: "home".into(), backup: "monday".into(), item: item.into(), ..ItemLabel::default() }
}

pub(crate) fn survey(target: &Target) -> Work {
    Work::Survey { target: target.clone(), home: "home".into(), backup: "monday".into() }
}

fn check(target: &Target, percent: i32) -> Work {
    Work::Check { target: target.clone(), percent, every_days: 7 }
}

fn prune(target: &Target, keep: Retention) -> Work {
    let series = vec![Series { home: "home".into(), item: "folder/photos".into(), uid: None, since: None }];
    Work::Prune { target: target.clone(), series, keep, removes_waste: true }
}

pub(crate) fn upload_photos(target: &Target) -> Work {
    Work::Upload {
        target: target.clone(),
        label: label("folder/photos"),
        source: Source::Folder { folder: photos(), description: "{}".into() },
    }
}

pub(crate) fn restore_photos(from: &Saved, paths: &[&str]) -> Work {
    let selection = if paths.is_empty() {
        Selection::All
    } else {
        Selection::Paths(paths.iter().map(|it| (*it).into()).collect())
    };
    Work::RestoreFiles {
        from: from.clone(),
        into: Destination::Folder(photos()),
        selection,
        keep_changed_as: Some("before".into()),
    }
}

impl BackupFixture for Fixture {
    fn backends(&self) -> &Backends {
        &self.backends
    }

    fn location(&self) -> Location {
        Location { folder: Some(self.path("repository").display().to_string()), ..Location::default() }
    }

    fn write(&self, DataDir { instance, path }: &DataDir, text: &str) {
        std::fs::write(self.path(&format!("instances/{instance}/data/{path}/note")), text).unwrap();
    }

    fn read(&self, DataDir { instance, path }: &DataDir) -> String {
        self.shell(&format!("cat instances/{instance}/data/{path}/note"))
    }

    fn redate(&self, Target { uid, .. }: &Target, snapshot: &str, date: &str) {
        self.shell(&format!(
            "restic -q --no-cache -r repository -p state/{uid}/key rewrite --forget --new-time '{date} 12:00:00' {snapshot}"
        ));
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn backups_keep_their_contract() {
    let fixture = Fixture::new();
    backups::run_tests(&fixture).await;
}
