//! The server, and restic with it, is killed at random moments of backups and restores.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use hearth_cli::exit::Exit;
use serde_json::{Value, json};

use super::object;
use crate::test_server::{Process, SeededRandom, TestServer, app, on_real};

const KILLS: usize = 50;
const MAX_LIFETIME: Duration = Duration::from_secs(4);
const FILES: usize = 100;
const FILE_BYTES: usize = 100_000;

/// Directories whose files each repeat one byte, their generation.
struct Data(Vec<PathBuf>);

impl Data {
    fn files(&self) -> impl Iterator<Item = PathBuf> {
        self.0.iter().flat_map(|directory| (0..FILES).map(|number| directory.join(format!("file-{number}"))))
    }

    fn write(&self, generation: u8) {
        self.files().for_each(|path| fs::write(path, vec![generation; FILE_BYTES]).unwrap());
    }

    /// Every file has to be whole.
    fn generations(&self) -> Vec<u8> {
        let read = |path: PathBuf| {
            let bytes = fs::read(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
            assert!(bytes == vec![bytes[0]; FILE_BYTES], "{} is half written", path.display());
            bytes[0]
        };
        Vec::from_iter(BTreeSet::from_iter(self.files().map(read)))
    }
}

struct Killer<'a> {
    server: &'a TestServer,
    process: Option<Process>,
    random: SeededRandom,
    kills: usize,
    state: Data,
    photos: Data,
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_backups_and_restores_survive_random_kills() {
    on_real(async |server| {
        let volumes = ["./rows:/data", "./index:/index", "./photos:/photos"];
        let services = json!({ "db": { "image": server.machine.image("db:1").await, "volumes": volumes, "stop_grace_period": "1s" } });
        let mut notes = app("notes", &services);
        notes["spec"]["data"] = json!([{ "path": "./photos", "class": "Files" }]);
        server.install(&notes).await;
        let data = |paths: &[&str]| Data(paths.iter().map(|path| server.data_path("notes", path)).collect());
        let (state, photos, place) =
            (data(&["rows", "index"]), data(&["photos"]), tempfile::tempdir().unwrap());
        server
            .apply(&object("BackupTarget", "nas", &json!({ "folder": place.path(), "suspend": true })))
            .await;
        server.wait_for_why("backuptarget/nas", "key").await;
        server.stop().await;
        let random = SeededRandom::with_seed(SeededRandom::seed_from_env());
        let mut killer = Killer { server, process: None, random, kills: 0, state, photos };
        for generation in (1..).step_by(2) {
            killer.back_up_and_restore(generation).await;
            if killer.kills >= KILLS {
                break;
            }
        }
        drop(killer);
        server.start().await;
        server.wait_until_ready("notes").await;
    });
}

impl Killer<'_> {
    async fn back_up_and_restore(&mut self, generation: u8) {
        let name = format!("run-{generation}");
        [&self.state, &self.photos].iter().for_each(|data| data.write(generation));
        self.complete("Backup", &name, json!({ "items": ["app/notes"] })).await;
        [&self.state, &self.photos].iter().for_each(|data| data.write(generation + 1));
        self.complete(
            "Restore",
            &name,
            json!({ "item": "app/notes", "backup": name, "changedFiles": "Replace" }),
        )
        .await;
        assert_eq!([self.state.generations(), self.photos.generations()], [[generation]; 2]);
    }

    async fn complete(&mut self, kind: &str, name: &str, mut spec: Value) {
        spec["target"] = "nas".into();
        let (server, reference) = (self.server, format!("{}/{name}", kind.to_lowercase()));
        self.ensure_running().await;
        while server.try_apply(&object(kind, name, &spec)).await.exit != Exit::Done {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        // A slow machine gets more and more time for a phase.
        for attempt in 0.. {
            let lifetime = self.random.duration_below(MAX_LIFETIME * (1 + attempt / 10));
            tokio::time::sleep(lifetime).await;
            let run = server.try_cli(&["get", &reference, "-o", "json"]).await.stdout;
            let status = serde_json::from_str::<Value>(&run).unwrap_or_default()["status"].take();
            if status["finishedAt"].is_string() {
                return assert!(status["phase"] == "Succeeded" && status["warning"].is_null(), "{status:#}");
            }
            self.process.take().unwrap().kill();
            self.kills += 1;
            self.check().await;
            self.ensure_running().await;
        }
    }

    async fn ensure_running(&mut self) {
        let process = self.process.get_or_insert_with(|| self.server.spawn_process());
        self.server.wait_until_accepting(process).await;
    }

    /// Directories are exchanged one after the other, and meanwhile the app has no container.
    async fn check(&self) {
        self.photos.generations();
        assert!(self.state.0.iter().all(|directory| Data(vec![directory.clone()]).generations().len() == 1));
        assert!(self.state.generations().len() == 1 || self.server.container("notes-db").await.is_none());
    }
}
