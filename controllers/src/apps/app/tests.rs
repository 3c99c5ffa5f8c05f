//! Tests which child objects (Containers, Volumes, Routes and so on) the App controller creates for an app, and the
//! order in which it creates and deletes them. The tests call the planner on in-memory objects, without Docker or a
//! database. The helpers here are shared with the submodules.

use std::collections::BTreeMap;
use std::sync::Arc;

use hearth_charts::admit::{Package, Value, admit};
use hearth_engine::Object;
use hearth_engine::controller::{Desired, Plan};
use hearth_kinds::{App, AppSpec, DataPolicy, Power};
use hearth_meta::Reason;
use serde_json::json;

use super::AppStep;
use super::children::Children;
use super::observe::{AppObservation, Files, Source};
use super::plan::plan;

mod changes;
mod grants;
mod image_volumes;
mod mdns_name;
mod pages;
mod record;
mod revisions;

const COMPOSE: &str = "services:
  web: { image: 'web:1', expose: ['8080'], environment: { URL: 'pg://u:${PW}@db' }, depends_on: { db: { condition: service_started } } }
  db: { image: 'db:1', volumes: ['./pg:/data'] }
";

/// Returns the sample app `photos`, with a `web` and a `db` service, after `change` has edited its spec.
fn desired(change: impl FnOnce(&mut AppSpec)) -> Desired<App> {
    let values = json!([{"name": "PW", "valueFrom": {"secretKeyRef": {"name": "photos", "key": "pw"}}}]);
    let spec = json!({"compose": COMPOSE, "mainService": "web", "slug": "photos", "values": values});
    let mut spec: AppSpec = serde_json::from_value(spec).unwrap();
    change(&mut spec);
    let mut app = App::new("photos", spec);
    app.metadata.namespace = Some("household".into());
    app.metadata.uid = Some("uid-app".into());
    app.metadata.generation = Some(1);
    Desired::timeless(Arc::new(app))
}

fn read(children: Vec<Object>) -> Children {
    Children::read(children.into_iter().map(Arc::new).collect()).unwrap()
}

/// Returns what the controller would observe for an app with these children, with its files saved and no operation
/// running.
fn observe(desired: &Desired<App>, children: Vec<Object>) -> AppObservation {
    let compose = desired.object.spec.compose.clone().unwrap_or_default();
    let files = Files::from([("compose.yaml".to_owned(), compose.into_bytes())]);
    let values = BTreeMap::from([("PW".to_owned(), Value::Secret)]);
    let package = Package { files: &files, values: &values, devices: &[], main_service: Some("web") };
    let admitted = admit(&package);
    let source = admitted.map(|admitted| Source::new(desired.clone(), admitted, &Default::default()));
    let children = read(children);
    let mut updates = super::update::observe::UpdateObservation::default();
    updates.baseline = super::data_changes::Baseline::stored(&children);
    AppObservation {
        awaited_job: None,
        tasks: Vec::new(),
        moving: Default::default(),
        kept_data: Default::default(),
        recorded_snapshots: Vec::new(),
        problems: source.as_ref().err().cloned().unwrap_or_default(),
        source: source.ok(),
        files,
        files_saved: true,
        record_saved: true,
        is_recorded: false,
        has_files: true,
        updates,
        repair: Default::default(),
        requests: Default::default(),
        holder: None,
        unsaved: super::databases::Unsaved::Keep,
        preparing_for: None,
        freezing_for: None,
        storage: Default::default(),
        children,
        settings: super::AppSettings::default(),
        granted_hosts: desired
            .object
            .spec
            .permissions
            .apps
            .iter()
            .map(|app| format!("{app}.local"))
            .collect(),
    }
}

/// Carries out plans on a list of children until there is no step left. `set_status` gives each new child its
/// status. Returns the children, the log of changes and the last plan.
fn converge(
    desired: &Desired<App>,
    mut children: Vec<Object>,
    set_status: impl Fn(&mut Object),
) -> (Vec<Object>, Vec<String>, Plan<AppStep>) {
    let mut log = Vec::new();
    for _ in 0..100 {
        let observed = observe(desired, children.clone());
        let plan = plan(desired, &observed);
        let step = plan.steps.first().cloned().or_else(|| super::restriction::plan(desired, &observed));
        let Some(step) = step else { return (children, log, plan) };
        match step {
            AppStep::Apply(applied) | AppStep::Stop(applied, _) => {
                for mut child in applied {
                    log.push(format!("+{} {}", child.kind, child.name()));
                    child.metadata.uid = Some(format!("uid-{}-{}", child.kind, child.name()));
                    child.metadata.generation = Some(1);
                    if child.kind == "Network" {
                        child.body["spec"]["subnet"] = json!("10.89.4.0/24");
                    }
                    set_status(&mut child);
                    children.retain(|old| old.key() != child.key());
                    children.push(child);
                }
            }
            AppStep::Delete { kind, name, .. } => {
                log.push(format!("-{kind} {name}"));
                children.retain(|old| old.kind != kind || old.name() != name);
            }
            other => panic!("{other:?}"),
        }
    }
    panic!("the plan never settles: {log:?}");
}

fn ready(child: &mut Object) {
    let mut status = json!({"summary": "Ready", "observedGeneration": 1, "state": "running"});
    if child.kind == "Image" {
        status["digest"] = json!(format!("sha256:{}", child.name()));
    }
    child.body.insert("status".into(), status);
}

/// Every child is ready except the images, which are being pulled.
fn without_images(child: &mut Object) {
    if child.kind == "Image" {
        child.body.insert("status".into(), json!({"summary": "Progressing", "observedGeneration": 1}));
    } else {
        ready(child);
    }
}

fn position(log: &[String], change: &str) -> usize {
    log.iter().position(|entry| entry.starts_with(change)).unwrap_or_else(|| panic!("{change} in {log:?}"))
}

#[test]
fn creates_route_then_images_then_containers() {
    let desired = desired(|_| {});
    let (children, log, plan) = converge(&desired, Vec::new(), ready);
    assert!(position(&log, "+Route") < position(&log, "+Image"));
    assert!(position(&log, "+Image") < position(&log, "+Container"));
    assert!(position(&log, "+Container") < position(&log, "+Volume"));
    let route = children.iter().find(|child| child.kind == "Route").unwrap();
    assert_eq!(route.spec()["mode"], "Upstream");
    assert_eq!(route.spec()["hosts"], json!(["photos.local"]));
    assert_eq!(plan, Plan::nothing());
}

#[test]
fn waits_for_all_images_before_creating_containers() {
    let (children, _, plan) = converge(&desired(|_| {}), Vec::new(), without_images);
    assert!(children.iter().all(|child| child.kind != "Container"));
    let wait = plan.wait.unwrap();
    assert_eq!((wait.reason, wait.on.len()), (Reason::Pulling, 2));
}

#[test]
fn rendered_container_refers_to_secret() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let web = children.iter().find(|child| child.name() == "photos-web").unwrap();
    let parts =
        json!([{"text": "pg://u:"}, {"secretKeyRef": {"name": "photos", "key": "pw"}}, {"text": "@db"}]);
    assert_eq!(web.spec()["env"][0]["valueFrom"]["parts"], parts);
}

#[test]
fn only_main_service_has_fixed_address() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let container = |name: &str| children.iter().find(|child| child.name() == name).unwrap().spec().clone();
    assert_eq!(container("photos-web")["networks"][0]["address"], "10.89.4.2");
    assert!(container("photos-db")["networks"][0]["address"].is_null());
}

#[test]
fn granted_apps_are_known_at_the_gateway() {
    let granting = desired(|spec| spec.permissions.apps = vec!["music".into()]);
    let (children, ..) = converge(&granting, Vec::new(), ready);
    let web = children.iter().find(|child| child.name() == "photos-web").unwrap();
    let hosts = json!([{"name": "music.local", "address": "10.89.4.1"}]);
    assert_eq!(web.spec()["runtimeOptions"]["extraHosts"], hosts);
}

#[test]
fn update_deletes_old_image_after_container_change() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let newer = desired(|spec| spec.compose = Some(COMPOSE.replace("web:1", "web:2")));
    let (waiting, log, _) = converge(&newer, children.clone(), without_images);
    assert!(!log.iter().any(|step| step.starts_with('-')), "{log:?}");
    assert_eq!(waiting.iter().filter(|child| child.kind == "Image").count(), 3);
    let (_, log, _) = converge(&newer, children, ready);
    assert!(position(&log, "+Container photos-web") < position(&log, "-Image"));
    assert!(!log.contains(&"+Container photos-db".to_owned()), "an unchanged child is not applied: {log:?}");
}

#[test]
fn cancels_pull_of_unused_image() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), without_images);
    let newer = desired(|spec| spec.compose = Some(COMPOSE.replace("web:1", "web:2")));
    let (_, log, _) = converge(&newer, children, without_images);
    assert!(log[0].starts_with("-Image"), "{log:?}");
}

#[test]
fn removed_service_keeps_its_volume() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let without_db =
        desired(|spec| spec.compose = Some("services: { web: { image: 'web:1', expose: ['8080'] } }".into()));
    let (children, log, _) = converge(&without_db, children, ready);
    assert!(log.contains(&"-Container photos-db".to_owned()));
    assert!(children.iter().any(|child| child.kind == "Volume"));
}

#[test]
fn stopped_app_keeps_route_and_stops_containers() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let (children, ..) = converge(&desired(|spec| spec.state = Power::Stopped), children, ready);
    let of_kind = |kind: &str| children.iter().filter(|child| child.kind == kind).collect::<Vec<_>>();
    assert_eq!(of_kind("Route")[0].spec()["splash"], "Stopped");
    assert!(of_kind("Container").iter().all(|child| child.spec()["power"] == "Stopped"));
    assert_eq!(of_kind("Revision").len(), 1, "stopping creates no revision");
}

#[test]
fn deletion_removes_data_only_with_policy_delete() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let retaining = Desired { deleting: true, ..desired(|_| {}) };
    let (_, log, plan) = converge(&retaining, children.clone(), ready);
    assert!(position(&log, "-Container") < position(&log, "-Network"));
    assert!(!log.iter().any(|step| step.starts_with('+')) && plan == Plan::nothing(), "{log:?}");
    let deleting = Desired { deleting: true, ..desired(|spec| spec.data_policy = DataPolicy::Delete) };
    let steps = plan_steps(&deleting, children.into_iter().filter(|child| child.kind == "Volume").collect());
    let AppStep::Apply(volumes) = &steps[0] else { panic!("{steps:?}") };
    assert_eq!(volumes[0].spec()["dataPolicy"], "Delete");
}

fn plan_steps(desired: &Desired<App>, children: Vec<Object>) -> Vec<AppStep> {
    plan(desired, &observe(desired, children)).steps
}

fn origin() -> super::Origin {
    super::Origin { lineage: "lineage".into(), namespace_uid: Some("uid-namespace".into()) }
}
