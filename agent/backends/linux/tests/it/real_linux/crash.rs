//! A process that is killed at any time leaves no partial directory and no partial file.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use hearth_backends::InstanceFiles;
use hearth_backends::volumes::{DataDir, DataDirState, Volumes};
use hearth_linux::LinuxVolumes;
use tempfile::TempDir;

const MARKER: &str = "5a2f7a0e-6d0c-4a3e-9a53-0c4f6a1f2b11";
const MODE: u32 = 0o2750;
const RUNS: u64 = 30;

/// Makes this program, started by the test below, work in this directory until it is killed.
const ROOT: &str = "HEARTH_TEST_CRASH_ROOT";

fn data_dir() -> DataDir {
    DataDir { instance: "i".into(), path: "db/pgdata".into() }
}

/// Files written together: all contain the same letter.
fn files(letter: u8) -> BTreeMap<String, Vec<u8>> {
    ["one", "deep/two"].map(|path| (path.to_owned(), vec![letter; 200_000])).into()
}

/// Not a test of its own, but the process that the test below starts and kills.
#[tokio::test]
#[ignore = "a process that another test starts"]
async fn helper_process_changes_files_until_killed() {
    let Ok(root) = std::env::var(ROOT) else { return };
    let volumes = LinuxVolumes::new(&root).unwrap();
    loop {
        volumes.create(&data_dir(), MARKER, None, Some(MODE), None).await.unwrap();
        let contents = Path::new(&root).join("i/data/db/pgdata");
        for number in 0..8 {
            std::fs::create_dir_all(contents.join(format!("d{number}/e"))).unwrap();
            std::fs::write(contents.join(format!("d{number}/e/f")), "x").unwrap();
        }
        volumes.save_files("i", &files(b'a')).await.unwrap();
        volumes.save_files("i", &files(b'b')).await.unwrap();
        volumes.remove(&data_dir(), MARKER).await.unwrap();
        volumes.remove_files("i").await.unwrap();
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn kill_leaves_data_dir_and_files_complete_or_absent() {
    let directory = TempDir::new().unwrap();
    let root = directory.path().join("instances");
    LinuxVolumes::new(&root).unwrap();
    let mut outcomes = BTreeMap::new();
    for run in 0..RUNS {
        run_and_kill_helper(&root, Duration::from_millis(20 + run * 3));
        let volumes = LinuxVolumes::new(&root).unwrap();
        match volumes.inspect(&data_dir()).await.unwrap() {
            DataDirState::Absent => *outcomes.entry("absent").or_insert(0) += 1,
            DataDirState::Present(observed) => {
                assert_eq!((observed.marker.as_deref(), observed.mode), (Some(MARKER), MODE));
                *outcomes.entry("present").or_insert(0) += 1;
            }
            other => panic!("{other:?}"),
        }
        for (path, bytes) in volumes.load_files("i").await.unwrap().unwrap_or_default() {
            let is_intact = bytes.len() == 200_000 && bytes.iter().all(|byte| *byte == bytes[0]);
            assert!(is_intact, "{path} is incomplete");
        }
        // The next calls work whatever was left.
        volumes.create(&data_dir(), MARKER, None, Some(MODE), None).await.unwrap();
        volumes.save_files("i", &files(b'c')).await.unwrap();
        assert_eq!(volumes.load_files("i").await.unwrap(), Some(files(b'c')));
        volumes.remove(&data_dir(), MARKER).await.unwrap();
        volumes.remove_files("i").await.unwrap();
        assert_eq!(std::fs::read_dir(&root).unwrap().count(), 0, "files are left behind");
    }
    eprintln!("{RUNS} runs: {outcomes:?}");
}

/// Runs the helper process and kills it after this time.
fn run_and_kill_helper(root: &Path, duration: Duration) {
    #[expect(clippy::disallowed_methods, reason = "only a separate process can be killed")]
    let mut child = Command::new(std::env::current_exe().unwrap())
        .args(["--ignored", "--exact", "real_linux::crash::helper_process_changes_files_until_killed"])
        .env(ROOT, root)
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    std::thread::sleep(duration);
    child.kill().unwrap();
    child.wait().unwrap();
}
