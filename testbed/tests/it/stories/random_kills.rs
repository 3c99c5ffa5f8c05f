//! `hearth serve` is killed at random moments while apps are changed: no acknowledged write is lost, nothing is created
//! twice, and nothing is left over.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Mutex;
use std::time::Duration;

use hearth_backends::proxy::{ObservedRoute, RouteAction};
use hearth_cli::exit::Exit;
use hearth_engine::Query;
use hearth_kinds::Container;
use serde_json::{Value, json};

use crate::test_server::{
    BackgroundWriters, SeededRandom, TestServer, app, on_fake, on_real, repetitions, sample_services, web_app,
};

const FAKE_KILLS: usize = 25;
const REAL_KILLS: usize = 10;
const MAX_LIFETIME: Duration = Duration::from_millis(900);
/// For processes that are killed while they start.
const EARLY_KILL: Duration = Duration::from_millis(300);

#[test]
#[ignore = "long"]
fn long_fake_random_kills_lose_no_acknowledged_write() {
    assert_same_result_as_without_kills(SeededRandom::seed_from_env());
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_random_kills_lose_no_acknowledged_write() {
    on_real(async |server| {
        let plan = ChangePlan::random(server, &mut SeededRandom::with_seed(5), 12).await;
        apply_during_kills(server, &plan, REAL_KILLS * repetitions(), &mut SeededRandom::with_seed(5)).await;
        plan.assert_result(server).await;
    });
}

/// The same changes lead to the same result with and without kills.
fn assert_same_result_as_without_kills(seed: u64) {
    let kills = FAKE_KILLS * repetitions();
    let run = |with_kills: bool| {
        let result = Mutex::new(Vec::new());
        on_fake(async |server| {
            let plan = ChangePlan::random(server, &mut SeededRandom::with_seed(seed), kills).await;
            if with_kills {
                apply_during_kills(server, &plan, kills, &mut SeededRandom::with_seed(seed)).await;
            } else {
                apply_without_kills(server, &plan).await;
            }
            plan.assert_result(server).await;
            *result.lock().unwrap() = plan.describe_result(server).await;
        });
        result.into_inner().unwrap()
    };
    // Both mostly wait, so they run in parallel.
    let (with_kills, without_kills) = std::thread::scope(|scope| {
        let undisturbed = scope.spawn(|| run(false));
        (run(true), undisturbed.join().unwrap())
    });
    assert_eq!(with_kills, without_kills);
}

/// Applies the changes one after the other.
async fn apply_without_kills(server: &TestServer, plan: &ChangePlan) {
    for change in &plan.changes {
        apply_changes(server, &mut VecDeque::from([change.clone()]), 1).await;
        match change {
            Change::Declare(object) => {
                server.wait_until_ready(object["metadata"]["name"].as_str().unwrap()).await
            }
            Change::Power(name, _) => server.wait_until_ready(name).await,
            Change::Delete(name) => server.wait_until_deleted("App", name).await,
        }
    }
}

/// A change with the command line.
#[derive(Clone, Debug)]
enum Change {
    Declare(Value),
    Power(&'static str, &'static str),
    Delete(&'static str),
}

impl Change {
    /// Tries the change once and returns whether it was acknowledged.
    async fn apply(&self, server: &TestServer) -> bool {
        let output = match self {
            Self::Declare(object) => server.try_apply(object).await,
            Self::Power(name, verb) => server.try_cli(&[verb, &format!("app/{name}")]).await,
            Self::Delete(name) => {
                let object = format!("app/{name}");
                server.try_cli(&["delete", &object, "--yes", "--wait", "false", "--ignore-not-found"]).await
            }
        };
        // An app that is being deleted cannot be created yet.
        let retriable = [Exit::Done, Exit::Unreachable, Exit::Conflict, Exit::Rejected, Exit::NotFound];
        assert!(retriable.contains(&output.exit), "{self:?}: {}{}", output.stdout, output.stderr);
        output.exit == Exit::Done
    }
}

/// The expected final state of an app.
#[derive(Clone, Debug, Default)]
struct ExpectedApp {
    exists: bool,
    is_stopped: bool,
    has_database: bool,
}

/// A sequence of changes and its expected result.
#[derive(Debug, Default)]
struct ChangePlan {
    changes: Vec<Change>,
    apps: BTreeMap<&'static str, ExpectedApp>,
    /// Upper limits of creations and starts, by the name of the Container object.
    max_created: BTreeMap<String, u64>,
    max_started: BTreeMap<String, u64>,
    max_networks: BTreeMap<String, u64>,
}

const APPS: [&str; 4] = ["one", "two", "three", "four"];

impl ChangePlan {
    /// About `count` random changes. At the end one app runs, one is stopped and one is deleted.
    async fn random(server: &TestServer, random: &mut SeededRandom, count: usize) -> Self {
        let (trio, images) = (
            sample_services(server).await,
            [server.machine.image("web:1").await, server.machine.image("web:2").await],
        );
        let mut plan = Self::default();
        let mut services: BTreeMap<&'static str, Value> = BTreeMap::new();
        for name in APPS {
            let has_database = matches!(name, "one" | "three");
            let own =
                if has_database { trio.clone() } else { compose_services(&web_app(server, name).await) };
            services.insert(name, own);
            plan.apps.insert(name, ExpectedApp { has_database, ..ExpectedApp::default() });
            plan.declare(name, &services[name]);
        }
        while plan.changes.len() < count.saturating_sub(3) {
            let name = *random.choose(&APPS);
            match (random.below(6), plan.apps[name].exists) {
                (_, false) => plan.declare(name, &services[name]),
                (0, true) => plan.delete(name),
                (1, true) => plan.set_power(name, "stop"),
                (2, true) => plan.set_power(name, "start"),
                // With data, the outcome would depend on whether the update before has finished.
                (3, true) if !plan.apps[name].has_database => {
                    // An update that the next change cancels creates the old container again.
                    plan.count(name, "web");
                    let own = services.get_mut(name).unwrap();
                    own["web"]["image"] = random.choose(&images).as_str().into();
                    plan.change_service(name, "web", own);
                }
                (_, true) => {
                    let changed = if plan.apps[name].has_database { "db" } else { "web" };
                    let own = services.get_mut(name).unwrap();
                    own[changed]["environment"]["LEVEL"] = random.below(1000).to_string().into();
                    plan.change_service(name, changed, own);
                }
            }
        }
        for name in ["one", "two"] {
            if !plan.apps[name].exists {
                plan.declare(name, &services[name]);
            }
        }
        plan.set_power("one", "start");
        plan.set_power("two", "stop");
        if plan.apps["three"].exists {
            plan.delete("three");
        }
        plan
    }

    fn declare(&mut self, name: &'static str, services: &Value) {
        self.changes.push(Change::Declare(app_without_retained_data(name, services)));
        let expected = self.apps.get_mut(name).unwrap();
        (expected.exists, expected.is_stopped) = (true, false);
        *self.max_networks.entry(name.to_owned()).or_default() += 1;
        let services: &[&str] = if expected.has_database { &["web", "db", "migrate"] } else { &["web"] };
        for service in services {
            self.count(name, service);
        }
    }

    /// Changes one service. Applying an app also sets its state to running.
    fn change_service(&mut self, name: &'static str, service: &str, services: &Value) {
        self.changes.push(Change::Declare(app_without_retained_data(name, services)));
        self.apps.get_mut(name).unwrap().is_stopped = false;
        self.count(name, service);
        self.count_starts(name);
    }

    fn set_power(&mut self, name: &'static str, verb: &'static str) {
        self.changes.push(Change::Power(name, verb));
        self.apps.get_mut(name).unwrap().is_stopped = verb == "stop";
        if verb == "start" {
            self.count_starts(name);
        }
    }

    fn delete(&mut self, name: &'static str) {
        self.changes.push(Change::Delete(name));
        self.apps.get_mut(name).unwrap().exists = false;
    }

    fn count(&mut self, name: &str, service: &str) {
        let container = format!("{name}-{service}");
        *self.max_created.entry(container.clone()).or_default() += 1;
        *self.max_started.entry(container).or_default() += 1;
    }

    /// Every stopped service may be started again, but no completed job.
    fn count_starts(&mut self, name: &str) {
        for (container, count) in &mut self.max_started {
            if container.starts_with(&format!("{name}-")) && !container.ends_with("-migrate") {
                *count += 1;
            }
        }
    }

    async fn assert_result(&self, server: &TestServer) {
        let mut expected: Vec<String> = vec![server.docker_name("system/caddy")];
        let mut networks = Vec::new();
        for (name, app) in &self.apps {
            if !app.exists {
                server.wait_until_deleted("App", name).await;
                continue;
            }
            server.wait_for_summary("App", name, "Ready").await;
            networks.push(server.docker_name(name));
            if !app.is_stopped {
                let services: &[&str] = if app.has_database { &["web", "db", "migrate"] } else { &["web"] };
                let names = services.iter().map(|service| server.docker_name(&format!("{name}-{service}")));
                expected.extend(names);
            }
        }
        server.wait_until_idle().await;
        for (name, app) in &self.apps {
            let is_served = app.exists && !app.is_stopped;
            if is_served {
                server.wait_until_served(name).await;
            }
            assert_eq!(server.get_page(name).await.is_from_app(), is_served, "{name}");
        }
        let (mut containers, mut existing_networks) = server.machine.resource_names().await;
        containers.retain(|name| !self.is_optional(server, name));
        for names in [&mut expected, &mut containers, &mut networks, &mut existing_networks] {
            names.sort();
        }
        assert_eq!(
            (containers, existing_networks),
            (expected, networks),
            "containers and networks on the machine"
        );
        self.assert_creation_counts(server).await;
        self.assert_jobs_ran_once(server).await;
        for object in server.store().list(&Query::of::<Container>()).items {
            let namespace = object.metadata.namespace.clone().unwrap_or_default();
            let name = format!("{namespace}/{}", object.name());
            let drifted = server.count_events("Container", &name, "Drifted", "").await;
            assert_eq!(drifted, 0, "{name}: an interrupted step is no manual change");
        }
        // The proxy collects the changes of a burst for a few seconds.
        server.advance_clock(Duration::from_secs(3));
        server.wait_until_idle().await;
        server.machine.start_recording().await;
        server.resync().await;
        server.wait_until_idle().await;
        assert_eq!(server.machine.recorded_changes().await, Vec::<String>::new(), "nothing is left to do");
    }

    /// A stopped app keeps existing containers and creates no new ones.
    fn is_optional(&self, server: &TestServer, container: &str) -> bool {
        let is_stopped = |(_, app): &(&&str, &ExpectedApp)| app.exists && app.is_stopped;
        let mut stopped = self.apps.iter().filter(is_stopped);
        stopped.any(|(name, _)| container.starts_with(&server.docker_name(&format!("{name}-"))))
    }

    /// Asserts that nothing was created or started more often than the changes required.
    async fn assert_creation_counts(&self, server: &TestServer) {
        let counts = server.machine.count_creates_and_starts().await;
        let count = |what: &str, name: &str| {
            counts.get(&format!("{what} {}", server.docker_name(name))).copied().unwrap_or_default()
        };
        for (name, limit) in &self.max_created {
            let created = count("create container", name);
            assert!(created <= *limit, "{name} was created {created} times instead of {limit}");
            let limit = self.max_started[name];
            let started = count("start container", name);
            assert!(started <= limit, "{name} was started {started} times instead of {limit}");
        }
        for (name, limit) in &self.max_networks {
            let created = count("create network", name);
            assert!(created <= *limit, "network {name} was created {created} times instead of {limit}");
        }
    }

    async fn assert_jobs_ran_once(&self, server: &TestServer) {
        for (name, _) in self.apps.iter().filter(|(_, app)| app.exists && app.has_database) {
            let job = format!("{name}-migrate");
            if server.machine.real().is_some() {
                let folder = server.data_path(name, "migrations");
                assert_eq!(server.machine.count_runs(&server.docker_name(&job), &folder).await, 1, "{job}");
            }
            if !self.apps[name].is_stopped {
                assert!(!server.get("Container", &job)["status"]["completedAt"].is_null(), "{job}");
            }
        }
    }
}

fn compose_services(app: &Value) -> Value {
    let compose: Value = serde_json::from_str(app["spec"]["compose"].as_str().unwrap()).unwrap();
    compose["services"].clone()
}

fn app_without_retained_data(name: &str, services: &Value) -> Value {
    let mut app = app(name, services);
    // Retained data would block a new app with the same volumes.
    app["spec"]["dataPolicy"] = "Delete".into();
    app
}

/// Applies the changes while other clients write and the server process is killed again and again. Then asserts that no
/// acknowledged write is lost.
async fn apply_during_kills(server: &TestServer, plan: &ChangePlan, kills: usize, random: &mut SeededRandom) {
    server.stop().await;
    server.machine.hand_over_to_process().await;
    let mut process = server.spawn_process();
    server.wait_until_accepting(&mut process).await;
    let writers = BackgroundWriters::start(server).await;
    let mut remaining: VecDeque<Change> = plan.changes.iter().cloned().collect();
    for kill in 0..kills {
        let moment = if random.below(5) == 0 {
            random.duration_below(EARLY_KILL)
        } else {
            server.wait_until_accepting(&mut process).await;
            writers.wait_for_updates(10).await;
            random.duration_below(MAX_LIFETIME)
        };
        let share = remaining.len().div_ceil(kills - kill);
        let _ = tokio::time::timeout(moment, apply_changes(server, &mut remaining, share)).await;
        process.kill();
        process = server.spawn_process();
    }
    server.wait_until_accepting(&mut process).await;
    let all = remaining.len();
    apply_changes(server, &mut remaining, all).await;
    let logs = writers.stop().await;
    process.kill();
    server.machine.take_back_from_process().await;
    server.start().await;
    server.wait_until_idle().await;
    let acknowledged = logs.check(server).await;
    assert!(acknowledged > kills * 5, "only {acknowledged} writes were acknowledged");
}

/// Applies the next `count` changes, each until it is acknowledged.
async fn apply_changes(server: &TestServer, remaining: &mut VecDeque<Change>, count: usize) {
    for _ in 0..count {
        while let Some(change) = remaining.front() {
            if change.apply(server).await {
                remaining.pop_front();
                break;
            }
            tokio::time::sleep(Duration::from_millis(30)).await;
        }
    }
}

impl ChangePlan {
    /// Describes all resources without ids and times, to compare two runs.
    async fn describe_result(&self, server: &TestServer) -> Vec<String> {
        let mut lines = Vec::new();
        let (containers, networks) = server.machine.resource_names().await;
        for name in containers.into_iter().filter(|name| !self.is_optional(server, name)) {
            let observed = server.backends.containers.inspect(&name).await.unwrap().unwrap();
            let mounts = observed.mounts.iter().map(|mount| {
                let (_, data_dir) = mount.host_path.rsplit_once('/').unwrap_or_default();
                format!("{data_dir} at {}", mount.path)
            });
            let networks =
                observed.networks.iter().map(|location| format!("{} {:?}", location.name, location.aliases));
            lines.push(format!(
                "{name}: {} {} {:?} {:?} {:?} {:?}",
                observed.state.status,
                observed.image_id,
                observed.env,
                mounts.collect::<Vec<_>>(),
                networks.collect::<Vec<_>>(),
                observed.restart
            ));
        }
        for name in networks {
            let observed = server.backends.networks.inspect(&name).await.unwrap().unwrap();
            lines.push(format!("{name}: {} {:?}", observed.internal, observed.attached));
        }
        for route in server.backends.proxy.read().await.unwrap().routes {
            lines.push(match route {
                ObservedRoute::Managed(route) => describe_route(&route.hosts, &route.action),
                other => format!("{other:?}"),
            });
        }
        for object in server.store().all() {
            let is_from_writer = object.name().starts_with("writer-");
            let is_compared = ["Volume", "Network", "Container", "Route", "App"].contains(&&*object.kind);
            let is_optional =
                object.kind == "Container" && self.is_optional(server, &server.docker_name(object.name()));
            if is_compared && !is_from_writer && !is_optional {
                lines.push(format!("{}: {}", object.key(), json!(object.status()["summary"])));
            }
        }
        let data_dirs = server.backends.volumes.list().await.unwrap();
        lines.push(format!("{} data directories", data_dirs.len()));
        // Routes are ordered by random ids.
        lines.sort();
        lines
    }
}

/// Without subnets, since an app gets another one if that of a deleted app is not free yet.
fn describe_route(hosts: &[String], action: &RouteAction) -> String {
    match action {
        RouteAction::ReverseProxy { .. } => format!("{hosts:?}: an app"),
        RouteAction::RefuseApps { allowed, .. } => {
            format!("apps may call {:?}", BTreeSet::from_iter(allowed.iter().map(|app| &app.hosts)))
        }
        // Only `hearth serve` creates the HomeNetwork, which gives it further names.
        RouteAction::Dashboard { .. } => "the dashboard".to_owned(),
        other => format!("{hosts:?}: {other:?}"),
    }
}
