//! The server is killed before or after any step, or after any write to the store. The next one continues, repeats
//! nothing, and reports no manual change.

use hearth_engine::Query;
use hearth_fake::{Machine, Op};
use serde_json::{Value, json};

use crate::test_server::{TestServer, app, on_fake};

/// Backend calls of an installation: the operation, and which of its calls is interrupted.
const INSTALL: [(Op, usize); 10] = [
    (Op::SaveFiles, 0),
    (Op::CreateNetwork, 0),
    (Op::PullImage, 1),
    (Op::CreateDataDir, 0),
    (Op::WriteProxy, 0),
    (Op::CreateContainer, 0),
    (Op::CreateContainer, 1),
    (Op::StartContainer, 0),
    (Op::StartContainer, 1),
    (Op::WriteProxy, 1),
];

/// Backend calls of a deletion.
const REMOVAL: [(Op, usize); 10] = [
    (Op::WriteProxy, 0),
    (Op::StopContainer, 0),
    (Op::RemoveContainer, 0),
    (Op::RemoveContainer, 1),
    (Op::RemoveNetwork, 0),
    (Op::RemoveDataDir, 0),
    (Op::RemoveDataDir, 1),
    (Op::RemoveImage, 0),
    (Op::RemoveImage, 1),
    (Op::RemoveFiles, 0),
];

#[test]
#[ignore = "long"]
fn long_fake_kill_before_any_step_runs_it_once() {
    on_fake(async |server| kill_at_every_step(server, Machine::hang_before).await);
}

#[test]
#[ignore = "long"]
fn long_fake_kill_after_any_step_does_not_repeat_it() {
    on_fake(async |server| kill_at_every_step(server, Machine::hang_after).await);
}

async fn kill_at_every_step(server: &TestServer, stop: fn(&Machine, Op, usize)) {
    for (index, ((install, nth), (removal, nth_removal))) in INSTALL.into_iter().zip(REMOVAL).enumerate() {
        let name = format!("app-{index}");
        // Every app has its own images, which are pulled and removed with it.
        let declared = small_app(&name);
        kill_at_call(server, stop, (install, nth), async || server.apply(&declared).await).await;
        server.wait_until_ready(&name).await;
        server.wait_until_served(&name).await;
        assert_created_once(server, &name).await;

        kill_at_call(server, stop, (removal, nth_removal), async || {
            server.cli(&["delete", &format!("app/{name}"), "--yes", "--wait", "false"]).await;
        })
        .await;
        server.wait_until_deleted("App", &name).await;
        server.wait_until_idle().await;
        assert_deleted(server, &name).await;
    }
}

/// Makes a change, and kills the server at the given backend call.
async fn kill_at_call(
    server: &TestServer,
    stop: fn(&Machine, Op, usize),
    (op, nth): (Op, usize),
    change: impl AsyncFnOnce(),
) {
    let machine = server.machine.fake().unwrap();
    let stopped = machine.hung_calls();
    stop(machine, op, nth);
    change().await;
    server
        .wait_for(&format!("call {nth} of {op:?} is reached"), async || {
            (machine.hung_calls() > stopped).then_some(())
        })
        .await;
    server.abort().await;
    machine.clear_planned_faults();
    server.start().await;
}

#[test]
#[ignore = "long"]
fn long_fake_work_resumes_after_kill_at_any_store_write() {
    on_fake(async |server| {
        for writes in (1..=45).step_by(4) {
            let name = format!("app-{writes}");
            let declared = small_app(&name);
            kill_after_writes(server, writes, async || server.apply(&declared).await).await;
            server.wait_until_ready(&name).await;
            assert_created_once(server, &name).await;
            kill_after_writes(server, writes, async || {
                server.cli(&["delete", &format!("app/{name}"), "--yes", "--wait", "false"]).await;
            })
            .await;
            server.wait_until_deleted("App", &name).await;
            server.wait_until_idle().await;
            assert_deleted(server, &name).await;
        }
    });
}

/// Makes a change, and kills the server after this number of writes to the store, or when it is idle.
async fn kill_after_writes(server: &TestServer, writes: u64, change: impl AsyncFnOnce()) {
    let end = server.store().resource_version() + writes;
    change().await;
    let mut idle_polls = 0;
    while server.store().resource_version() < end && idle_polls < 200 {
        idle_polls = if server.engine().is_idle() { idle_polls + 1 } else { 0 };
        tokio::task::yield_now().await;
    }
    server.abort().await;
    server.start().await;
}

/// A web service and a job, each with a volume.
fn small_app(name: &str) -> Value {
    let image = |service: &str| format!("registry.test/{name}/{service}:1");
    let services = json!({
        "web": {
            "image": image("web"), "expose": ["8080"], "volumes": ["./pages:/data"], "stop_grace_period": "1s",
            "depends_on": { "job": { "condition": "service_completed_successfully" } },
        },
        "job": { "image": image("job"), "restart": "no", "volumes": ["./work:/data"] },
    });
    let mut app = app(name, &services);
    app["spec"]["dataPolicy"] = "Delete".into();
    app
}

async fn assert_created_once(server: &TestServer, name: &str) {
    server.wait_until_idle().await;
    let machine = server.machine.fake().unwrap();
    let writes = machine.writes();
    let count = |what: &str, part: &str| {
        writes.get(&format!("{what} {}", server.docker_name(&format!("{name}{part}")))).copied().unwrap_or(0)
    };
    for part in ["-web", "-job"] {
        // Only completed calls are counted.
        assert_eq!(count("create container", part), 1, "{name}{part} is created once");
        assert_eq!(count("start container", part), 1, "{name}{part} is started once");
        let drifted = server.count_events("Container", &format!("{name}{part}"), "Drifted", "").await;
        assert_eq!(drifted, 0, "{name}{part} has no manual change");
    }
    assert_eq!(count("create network", ""), 1, "network {name} is created once");
    for kind in ["Network", "Route", "App"] {
        assert_eq!(
            server.count_events(kind, name, "Drifted", "").await,
            0,
            "{kind} {name} has no manual change"
        );
    }
    server.machine.start_recording().await;
    server.resync().await;
    server.wait_until_idle().await;
    assert_eq!(
        server.machine.recorded_changes().await,
        Vec::<String>::new(),
        "{name}: nothing is left to do"
    );
}

async fn assert_deleted(server: &TestServer, name: &str) {
    let left = server.store().list(&Query::of_kind(Query::EVERY_KIND)).items;
    let left: Vec<String> = left
        .iter()
        .filter(|object| object.name() == name || object.name().contains(&format!("{name}-")))
        .map(|object| object.key().to_string())
        .collect();
    assert_eq!(left, Vec::<String>::new());
    let (containers, networks) = server.machine.resource_names().await;
    let count_of_apps = |all: &[String]| all.iter().filter(|each| each.contains("household")).count();
    assert_eq!((count_of_apps(&containers), count_of_apps(&networks)), (0, 0), "{containers:?} {networks:?}");
    // Only the volumes of the proxy remain.
    assert_eq!(server.backends.volumes.list().await.unwrap().len(), 2);
    for service in ["web", "job"] {
        let image = format!("registry.test/{name}/{service}:1");
        assert!(server.backends.images.inspect(&image).await.unwrap().is_none(), "{image}");
    }
    assert_eq!(server.get_page(name).await.status, 404);
}
