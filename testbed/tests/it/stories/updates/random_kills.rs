//! The server process is killed at random moments of updates, failing updates and rollbacks on real Docker.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use hearth_meta::labels;
use serde_json::{Value, json};

use super::notebook::{Notebook, manifest};
use crate::test_server::{SeededRandom, TestServer, on_real};

/// For each of the three transactions.
const MIN_KILLS: usize = 20;
/// A process lives at least until the app's status has changed, or for this time.
const MAX_WAIT: Duration = Duration::from_secs(12);
const MAX_DELAY: Duration = Duration::from_millis(400);

/// After this many kills in one phase, each process lives a second longer than the one before.
const MAX_REPEATS: usize = 4;

/// The phase before each kill.
type Kills = Vec<String>;

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_data_survives_random_kills() {
    on_real(async |server| {
        let random = &mut SeededRandom::with_seed(SeededRandom::seed_from_env());
        let notebook = Notebook::install(server, &server.machine.image("web:1").await).await;
        let revision = server.get("App", "notebook")["status"]["revision"].as_str().unwrap().to_owned();
        let mut app = manifest("notebook", &server.machine.image("web:2").await);
        let mut kills = BTreeMap::<&str, Kills>::new();
        for round in 0.. {
            notebook.write("notes/pages/round", round.to_string());
            let old = notebook.state();
            let transactions = [
                ("failing update", labels::RETRY_REQUESTED_AT, 1, &old),
                ("update", labels::RETRY_REQUESTED_AT, 2, &notebook.migrated(&old)),
                ("rollback", labels::ROLLBACK, 1, &old),
            ];
            notebook.write("photos/crash", "");
            for (name, annotation, version, data) in transactions {
                app["metadata"]["annotations"][annotation] = json!(format!("{revision}@{name} {round}"));
                let phases = apply_with_kills(server, &app, random).await;
                println!("{name}: killed in {phases:?}");
                kills.entry(name).or_default().extend(phases);
                notebook.expect(server, version, data).await;
                if name == "failing update" {
                    std::fs::remove_file(notebook.path("photos/destroyed")).unwrap();
                    std::fs::remove_file(notebook.path("photos/crash")).unwrap();
                }
            }
            if kills.values().all(|phases| phases.len() >= MIN_KILLS) {
                break;
            }
        }
    });
}

/// Applies the app, and kills server processes until one has finished the transaction.
async fn apply_with_kills(server: &TestServer, app: &Value, random: &mut SeededRandom) -> Kills {
    let previous = status(server).await["update"]["startedAt"].take();
    server.stop().await;
    let mut kills = Kills::new();
    loop {
        let mut process = server.spawn_process();
        server.wait_until_accepting(&mut process).await;
        if kills.is_empty() {
            server.apply(app).await;
        }
        let (began, first) = (Instant::now(), status(server).await);
        let is_finished =
            |update: &Value| update["startedAt"] != previous && update["finishedAt"].is_string();
        while !is_finished(&first["update"]) && began.elapsed() < MAX_WAIT && status(server).await == first {
            tokio::time::sleep(Duration::from_millis(30)).await;
        }
        // Some phases last milliseconds, so short delays are more likely.
        let limit = random.duration_below(MAX_DELAY);
        // On a busy disk, syncing takes longer than any of these delays.
        let repeats = kills.iter().rev().take_while(|phase| Some(*phase) == kills.last()).count();
        let grace = Duration::from_secs(repeats.saturating_sub(MAX_REPEATS) as u64);
        tokio::time::sleep(random.duration_below(limit) + grace).await;
        let last = status(server).await;
        process.kill();
        if is_finished(&last["update"]) {
            server.start().await;
            return kills;
        }
        kills.push(last["update"]["phase"].as_str().unwrap_or_default().to_owned());
        assert!(kills.len() < 200, "the transaction does not end: {last}");
    }
}

async fn status(server: &TestServer) -> Value {
    let app = server.cli(&["get", "app/notebook", "-o", "json"]).await;
    serde_json::from_str::<Value>(&app).unwrap()["status"].take()
}
