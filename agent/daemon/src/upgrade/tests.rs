//! Changes of version over real files, with executables that are only text.

use std::cell::Cell;
use std::fs::{self, File};
use std::os::fd::OwnedFd;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Result, ensure};
use tempfile::TempDir;

use super::directory::{Directory, load_version};
use super::plan::{MAX_STARTS, Step, plan};
use super::prepare::{Machine, Mode, Preparation};
use super::replaced::Replacement;
use super::trial::Health::{AgentSilent, DockerUnavailable, Healthy, ServerNotReady};
use super::trial::{Decision, Health, Probes};

mod launcher;

const DATABASES: [&str; 2] = ["agent/store.db", "server/store.db"];

#[derive(Default)]
struct FakeMachine {
    is_docker_down: Cell<bool>,
    removals: Cell<u32>,
}

impl Machine for FakeMachine {
    fn check_executes(&self, executable: &Path) -> Result<()> {
        ensure!(fs::read(executable)? != b"garbage", "wrong format");
        Ok(())
    }

    async fn remove_server(&self) -> Result<()> {
        ensure!(!self.is_docker_down.get(), "Docker is unavailable");
        self.removals.set(self.removals.get() + 1);
        Ok(())
    }
}

struct Fixture {
    root: TempDir,
    directory: Directory,
    preparation: Preparation<FakeMachine>,
}

impl Fixture {
    /// Version "old" has run and written both stores; `next` is installed.
    async fn new(next: &str) -> Self {
        let root = tempfile::tempdir().unwrap();
        let directory = Directory { data_dir: root.path().to_owned() };
        let installed = root.path().join("hearth");
        let preparation =
            Preparation { directory: directory.clone(), installed, machine: FakeMachine::default() };
        let fixture = Self { root, directory, preparation };
        fs::create_dir(fixture.path("server")).unwrap();
        fixture.write("hearth", "old");
        fixture.expect_start(Mode::Current, "old").await;
        fixture.write_stores("old");
        fixture.write("hearth", next);
        fixture
    }

    fn path(&self, name: &str) -> PathBuf {
        self.root.path().join(name)
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.path(name), text).unwrap();
    }

    fn write_stores(&self, text: &str) {
        DATABASES.iter().for_each(|name| self.write(name, text));
    }

    fn stores_in(&self, folder: &str) -> [String; 2] {
        DATABASES.map(|name| fs::read_to_string(self.path(folder).join(name)).unwrap())
    }

    async fn expect_start(&self, mode: Mode, content: &str) {
        let (chosen, executable) = self.preparation.run().await.unwrap();
        assert_eq!((chosen, fs::read_to_string(executable).unwrap().as_str()), (mode, content));
    }

    fn record(&self, decision: &Decision) {
        let mut trial = self.directory.load().unwrap().trial.unwrap();
        assert!(super::watch::record(&self.directory, &mut trial, decision).unwrap());
    }

    fn reason(&self) -> String {
        self.directory.load().unwrap().held.unwrap().reason
    }
}

#[tokio::test]
async fn version_that_passes_becomes_current() {
    let fixture = Fixture::new("new").await;
    fixture.expect_start(Mode::Trial, "new").await;
    fixture.write_stores("new");
    fixture.record(&Decision::Passed);
    fixture.expect_start(Mode::Current, "new").await;
    assert_eq!(fixture.stores_in(""), ["new"; 2]);
    assert_eq!(fixture.stores_in("agent/upgrade/before"), ["old"; 2]);
    assert_eq!(fs::read(fixture.directory.join("current/hearth")).unwrap(), b"new");
    assert_eq!(fs::read_dir(fixture.directory.join("versions")).unwrap().count(), 1);
}

#[tokio::test]
async fn returns_after_power_cut_at_every_step() {
    // Begin, each Start, Fail, SetAside, Restore. The step at the cut runs, but is not recorded.
    for cut in 0..MAX_STARTS + 4 {
        let fixture = Fixture::new("new").await;
        let installed = load_version(&fixture.path("hearth")).unwrap();
        let migrate = || {
            fixture.write_stores("new");
            fixture.write("server/store.db-wal", "new");
        };
        for index in 0..=cut {
            let mut record = fixture.directory.load().unwrap();
            let step = plan(&record, &installed).unwrap();
            fixture.preparation.act(&step).await.unwrap();
            if index < cut {
                matches!(step, Step::Start(_)).then(migrate);
                record.complete(step);
                fixture.directory.save(&record).unwrap();
            }
        }
        while fixture.preparation.run().await.unwrap().0 == Mode::Trial {
            migrate();
        }
        fixture.expect_start(Mode::Current, "old").await;
        assert_eq!(fixture.stores_in(""), ["old"; 2], "cut at {cut}");
        assert_eq!(fixture.stores_in("agent/upgrade/replaced"), ["new"; 2], "cut at {cut}");
        assert!(!fixture.path("server/store.db-wal").exists(), "the new log would damage the old database");
        assert_eq!(fixture.reason(), "its agent stopped 3 times");
    }
}

#[tokio::test]
async fn partly_installed_package_is_not_tried() {
    let mut fixture = Fixture::new("old").await;
    for folder in ["bin", "lib/hearth"] {
        fs::create_dir_all(fixture.path(folder)).unwrap();
    }
    fixture.preparation.installed = fixture.path("bin/hearth");
    fixture.write("bin/hearth", "new");
    fixture.write("lib/hearth/version.dpkg-new", "2.0.0");
    fixture.expect_start(Mode::Current, "old").await;
    fs::rename(fixture.path("lib/hearth/version.dpkg-new"), fixture.path("lib/hearth/version")).unwrap();
    fixture.expect_start(Mode::Trial, "new").await;
}

#[tokio::test]
async fn nothing_starts_on_half_moved_stores() {
    let fixture = Fixture::new("new").await;
    fixture.expect_start(Mode::Trial, "new").await;
    fixture.write_stores("new");
    fixture.record(&Decision::Failed("broken".into()));
    let obstacle = fixture.directory.join("before/replaced/server/store.db");
    fs::create_dir_all(&obstacle).unwrap();
    fixture.preparation.run().await.unwrap_err();
    fs::remove_dir(obstacle).unwrap();
    fixture.expect_start(Mode::Current, "old").await;
    assert_eq!(fixture.stores_in(""), ["old"; 2]);
}

#[tokio::test]
async fn version_that_cannot_execute_leaves_server_running() {
    let fixture = Fixture::new("garbage").await;
    fixture.expect_start(Mode::Current, "old").await;
    assert_eq!(fixture.reason(), "it cannot execute: wrong format");
    assert_eq!(fixture.preparation.machine.removals.get(), 0);
    fixture.write("hearth", "fixed");
    fixture.expect_start(Mode::Trial, "fixed").await;
}

#[tokio::test]
async fn root_can_retry_or_force_held_version() {
    let fixture = Fixture::new("new").await;
    for force in [false, true] {
        fixture.expect_start(Mode::Trial, "new").await;
        fixture.record(&Decision::Failed("broken".into()));
        fixture.expect_start(Mode::Current, "old").await;
        super::retry(fixture.root.path(), force).unwrap();
    }
    fixture.expect_start(Mode::Current, "new").await;
}

#[tokio::test]
async fn deep_directory_of_server_does_not_prevent_return() {
    use rustix::fs::{Mode as FileMode, OFlags, mkdirat, openat};
    use rustix::process::{Resource, getrlimit};

    let fixture = Fixture::new("new").await;
    // Deeper than the process can have open directories.
    let depth = getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX).min(25_000);
    for levels in [depth, 0] {
        fixture.expect_start(Mode::Trial, "new").await;
        let mut parent: OwnedFd = File::open(fixture.path("server")).unwrap().into();
        for _ in 0..levels {
            mkdirat(&parent, "store.db-journal", FileMode::RWXU).unwrap();
            parent = openat(&parent, "store.db-journal", OFlags::DIRECTORY, FileMode::empty()).unwrap();
        }
        fixture.record(&Decision::Failed("broken".into()));
        fixture.expect_start(Mode::Current, "old").await;
        super::retry(fixture.root.path(), false).unwrap();
    }
}

#[tokio::test]
async fn version_installed_during_trial_starts_from_old_stores() {
    let fixture = Fixture::new("new").await;
    fixture.expect_start(Mode::Trial, "new").await;
    let mut outdated = fixture.directory.load().unwrap().trial.unwrap();
    fixture.write_stores("new");
    fixture.write("hearth", "newer");
    fixture.expect_start(Mode::Trial, "newer").await;
    assert_eq!(fixture.stores_in(""), ["old"; 2]);
    assert!(!super::watch::record(&fixture.directory, &mut outdated, &Decision::Passed).unwrap());
}

#[tokio::test]
async fn reboots_without_docker_do_not_fail_version() {
    let fixture = Fixture::new("new").await;
    fixture.preparation.machine.is_docker_down.set(true);
    for _ in 0..=MAX_STARTS {
        fixture.expect_start(Mode::Trial, "new").await;
        fixture.record(&Decision::Postponed);
    }
}

#[tokio::test]
async fn store_in_use_is_not_copied() {
    let fixture = Fixture::new("new").await;
    fixture.preparation.machine.is_docker_down.set(true);
    let locks =
        ["agent", "server"].map(|store| File::create(fixture.path(store).join("store.lock")).unwrap());
    locks.iter().for_each(|file| file.lock().unwrap());
    fixture.preparation.run().await.unwrap_err();
    locks[0].unlock().unwrap();
    fixture.expect_start(Mode::Current, "old").await;
    assert!(fixture.reason().contains("the server is still running"));
}

#[tokio::test]
async fn refuses_link_pipe_and_huge_file_in_server_store() {
    for reason in ["cannot open", "not a regular file", "disk space"] {
        let fixture = Fixture::new("new").await;
        let key = fixture.path("server/store.key");
        match reason {
            "cannot open" => symlink("../agent/store.db", key).unwrap(),
            "disk space" => File::create(key).unwrap().set_len(15 << 40).unwrap(),
            _ => rustix::fs::mkfifoat(rustix::fs::CWD, key, rustix::fs::Mode::RWXU).unwrap(),
        }
        fixture.expect_start(Mode::Current, "old").await;
        assert!(fixture.reason().contains(reason), "{}", fixture.reason());
    }
}

#[tokio::test]
async fn return_does_not_write_through_link() {
    let fixture = Fixture::new("new").await;
    fixture.expect_start(Mode::Trial, "new").await;
    fixture.write("shadow", "secret");
    fs::remove_file(fixture.path("server/store.db")).unwrap();
    symlink("../shadow", fixture.path("server/store.db")).unwrap();
    fixture.record(&Decision::Failed("broken".into()));
    fixture.expect_start(Mode::Current, "old").await;
    assert_eq!(fixture.stores_in(""), ["old"; 2]);
    assert_eq!(fs::read(fixture.path("shadow")).unwrap(), b"secret");
}

#[tokio::test]
async fn starts_when_either_executable_is_deleted() {
    for deleted in ["hearth", "agent/upgrade/current/hearth"] {
        let fixture = Fixture::new("old").await;
        fs::remove_file(fixture.path(deleted)).unwrap();
        fixture.expect_start(Mode::Current, "old").await;
    }
}

#[tokio::test]
async fn agent_exits_only_for_other_content_that_is_not_held() {
    let fixture = Fixture::new("old").await;
    let running = fixture.directory.join("current/hearth");
    let mut replacement = Replacement::new(fixture.directory.clone(), running, fixture.path("hearth"));
    let mut exits_after = |content| {
        fixture.write("unpacked", content);
        fs::rename(fixture.path("unpacked"), fixture.path("hearth")).unwrap();
        assert!(!replacement.check().unwrap(), "waits until the file stays the same");
        replacement.check().unwrap()
    };
    assert!(!exits_after("old"));
    assert!(exits_after("garbage"));
    fixture.expect_start(Mode::Current, "old").await;
    assert!(!exits_after("garbage"));
    assert!(!exits_after("old"));
    assert_eq!(fixture.directory.load().unwrap().held, None);
}

/// The second in which a trial ends, and how. The seconds of each health repeat.
fn outcome(series: &[(Health, usize)]) -> Option<(u64, Decision)> {
    outcome_slowed(1, series)
}

/// The same on a machine whose time counts only in part.
fn outcome_slowed(factor: u32, series: &[(Health, usize)]) -> Option<(u64, Decision)> {
    let mut probes = Probes::default();
    let healths = series.iter().flat_map(|&(health, seconds)| std::iter::repeat_n(health, seconds)).cycle();
    (0..2000)
        .zip(healths)
        .map(|(second, health)| {
            let now = Duration::from_secs(second);
            (second, probes.add(health, now, now / factor))
        })
        .find(|(_, decision)| matches!(decision, Decision::Passed | Decision::Failed(_)))
}

#[test]
fn trial_ends_exactly_at_its_limits() {
    let passed = |second| Some((second, Decision::Passed));
    let agent = |second| Some((second, Decision::Failed("its agent did not answer".into())));
    let server = |second| Some((second, Decision::Failed("its server did not become ready".into())));
    assert_eq!(outcome(&[(Healthy, 1)]), passed(10));
    assert_eq!(outcome(&[(AgentSilent, 60), (Healthy, 11)]), passed(70));
    assert_eq!(outcome(&[(AgentSilent, 61), (Healthy, 11)]), agent(60));
    assert_eq!(outcome(&[(ServerNotReady, 120), (Healthy, 11)]), passed(130));
    assert_eq!(outcome(&[(ServerNotReady, 121), (Healthy, 11)]), server(120));
    assert_eq!(outcome(&[(Healthy, 10), (ServerNotReady, 1)]), server(120));
    assert_eq!(outcome(&[(Healthy, 10), (AgentSilent, 1)]), agent(120));
    assert_eq!(outcome(&[(DockerUnavailable, 1)]), None);
    assert_eq!(outcome(&[(DockerUnavailable, 1000), (ServerNotReady, 119), (Healthy, 11)]), passed(1129));
    assert_eq!(outcome(&[(DockerUnavailable, 1000), (AgentSilent, 61)]), agent(1060));
}

#[test]
fn overloaded_machine_gets_longer_for_its_trial() {
    let slow_start = [(AgentSilent, 300), (ServerNotReady, 600), (Healthy, 11)];
    assert_eq!(outcome_slowed(10, &slow_start), Some((910, Decision::Passed)));
    assert!(matches!(outcome_slowed(10, &[(ServerNotReady, 1)]), Some((1200, Decision::Failed(_)))));
}
