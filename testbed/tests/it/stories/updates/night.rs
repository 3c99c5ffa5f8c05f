//! Twenty real apps with the policy `Auto` find a tag that was pushed again, and are updated in one night.

use std::time::{Duration, Instant};

use serde_json::json;

use super::notebook::{Notebook, manifest};
use crate::test_server::{TestServer, on_real};

const APPS: usize = 20;
/// The new version destroys the data of these.
const FAILING: [usize; 2] = [4, 13];

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_twenty_apps_are_updated_one_at_a_time() {
    on_real(async |server| {
        let image = server.machine.image("web:1").await;
        let mut apps = Vec::new();
        for number in 0..APPS {
            let notebook = install_automatic(server, &format!("app-{number:02}"), &image).await;
            if FAILING.contains(&number) {
                notebook.write("photos/crash", "");
            }
            apps.push((notebook.state(), notebook));
        }
        server.machine.move_tag(&image, "web:2").await;
        // How far away the night is depends on the hour of the test, so the limit is on the server's clock.
        let limit = server.now() + Duration::from_hours(36);
        while server.get("App", "app-00")["status"].get("update").is_none() {
            assert!(
                server.now() < limit,
                "a night has passed without an update:\n{}",
                server.describe_state().await
            );
            server.advance_clock(Duration::from_mins(40));
            server.wait_until_idle().await;
        }

        let (began, mut periods) = (Instant::now(), Vec::new());
        for (number, (old, notebook)) in apps.iter().enumerate() {
            let (phase, version, data) = match FAILING.contains(&number) {
                true => ("RolledBack", 1, old),
                false => ("Succeeded", 2, &notebook.migrated(old)),
            };
            let update = notebook.wait_for_phase(server, phase).await;
            notebook.expect(server, version, data).await;
            assert_eq!(update["trigger"], "Auto");
            println!("{}: {phase}, away for {} s", notebook.name, update["downtimeSeconds"]);
            periods.extend(["startedAt", "finishedAt"].map(|field| update[field].to_string()));
        }
        assert!(periods.is_sorted(), "updates overlap: {periods:?}");
        println!("{APPS} updates took {:.0?}", began.elapsed());
    });
}

async fn install_automatic(server: &TestServer, name: &str, image: &str) -> Notebook {
    let mut app = manifest(name, image);
    // Twenty health checks per second would keep a small machine busy.
    app["spec"]["compose"] = app["spec"]["compose"].as_str().unwrap().replace("\"1s\"", "\"4s\"").into();
    app["spec"]["updates"] =
        json!({ "policy": "Auto", "minimumAgeDays": 0, "window": { "start": "00:00", "end": "06:00" } });
    // The copy of a trial gets no photos, so the failing versions pass their trial and fail only on the app's data.
    server.apply(&app).await;
    Notebook::fill(server, name).await
}
