//! Tests what the App controller plans when an installed app is stopped, updated, deleted or given an invalid compose
//! file.
//!
//! `desired` builds the sample app `photos`. `converge` applies the controller's plans to a list of child objects until
//! no step is left, and returns the children, a change log and the last plan. Its last argument sets each new child's
//! status: `ready` makes all healthy, and `without_images` leaves the images unpulled.

use std::collections::BTreeMap;

use hearth_engine::Object;
use hearth_engine::controller::{Comparison, Desired, Outcome, Plan, StatusReport, Step};
use hearth_kinds::app::PackageSource;
use hearth_kinds::{App, AppSpec, Power};
use hearth_meta::labels::RECONCILE_REQUESTED_AT;
use hearth_meta::{ConditionStatus, Problem, Reason, Summary, Time, Timestamp};
use serde_json::json;

use super::super::AppSettings;
use super::super::AppStep;
use super::super::act::{check_ownership, with_declared_fields};
use super::super::admission::{inline_files, validate_inline_compose};
use super::super::children::matches_declared;
use super::super::image_pins::image_pins;
use super::super::observe::{AppObservation, Files, evaluate, is_package_copy_current};
use super::super::plan::{compare, desired_hash, plan};
use super::super::record::{RECORD, record};
use super::super::status::report;
use super::{COMPOSE, converge, desired, observe, origin, plan_steps, read, ready, without_images};

const INVALID_COMPOSE: &str = "services: { web: { image: 'web:2', privileged: true } }";

fn object(kind: &str, name: &str, spec: serde_json::Value) -> Object {
    let value = json!({
        "apiVersion": "hearth.dev/v1", "kind": kind,
        "metadata": {"name": name, "uid": format!("uid-{kind}-{name}"), "generation": 1}, "spec": spec,
    });
    Object::from_value(value).unwrap()
}

/// Merges `status` into the status of the child with this kind and name.
fn set_status(children: &mut [Object], kind: &str, name: &str, status: serde_json::Value) {
    let child = children.iter_mut().find(|child| child.kind == kind && child.name() == name).unwrap();
    let before = child.status().clone();
    let mut after = json!({"observedGeneration": 1});
    for (field, value) in [before, status].iter().flat_map(|fields| fields.as_object().unwrap()) {
        after[field] = value.clone();
    }
    child.body.insert("status".into(), after);
}

fn terminating(mut child: Object) -> Object {
    child.metadata.deletion_timestamp = Some(Time(Timestamp::UNIX_EPOCH));
    child
}

/// Returns the App's status, and asserts that the controller has no step left to run.
fn status(desired: &Desired<App>, observed: &AppObservation) -> StatusReport<App> {
    let plan = plan(desired, observed);
    assert_eq!(plan.steps, []);
    let outcome = match (plan.blocked, plan.wait) {
        (Some(blocked), _) => Outcome::Blocked(blocked),
        (None, Some(wait)) => Outcome::Waiting(wait),
        (None, None) => Outcome::InSync,
    };
    report(desired, Ok(observed), &outcome)
}

#[test]
fn stops_app_without_images_or_valid_source() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let stopped = desired(|spec| {
        spec.state = Power::Stopped;
        spec.compose = Some(COMPOSE.replace("web:1", "web:2"));
    });
    let rejected = || AppObservation {
        source: None,
        problems: vec![Problem::new("services.web.privileged", "is not allowed")],
        ..observe(&stopped, children.clone())
    };
    let steps = plan(&stopped, &rejected()).steps;
    let changed: Vec<_> = steps
        .iter()
        .flat_map(|step| if let AppStep::Apply(children) = step { children } else { panic!("{step:?}") })
        .collect();
    assert_eq!((changed[0].kind.as_str(), &changed[0].spec()["splash"]), ("Route", &json!("Stopped")));
    assert_eq!(changed.len(), 3);
    assert!(changed[1..].iter().all(|c| c.kind == "Container" && c.spec()["power"] == "Stopped"));

    let (children, _, plan) = converge(&stopped, children, without_images);
    let containers = children.iter().filter(|child| child.kind == "Container");
    assert!(containers.clone().count() == 2 && containers.clone().all(|c| c.spec()["power"] == "Stopped"));
    assert_eq!(plan.wait.unwrap().reason, Reason::Pulling);
}

#[test]
fn reads_package_again_on_new_path_or_request() {
    let packaged = |path: &str, requested_at: Option<&str>, change: fn(&mut AppSpec)| {
        let mut app = App::clone(&desired(change).object);
        app.spec.compose = None;
        app.spec.package = Some(PackageSource { path: path.into() });
        app.metadata.annotations =
            requested_at.map(|at| BTreeMap::from([(RECONCILE_REQUESTED_AT.to_owned(), at.to_owned())]));
        app
    };
    let saved = |app: &App| Files::from([(RECORD.to_owned(), record(app, &origin(), &[]))]);
    let kept = saved(&packaged("/p", None, |_| {}));
    let stop: fn(&mut AppSpec) = |spec| spec.state = Power::Stopped;
    assert!(is_package_copy_current(&packaged("/p", None, stop), &kept));
    assert!(!is_package_copy_current(&packaged("/q", None, |_| {}), &kept));
    assert!(!is_package_copy_current(&packaged("/p", Some("now"), |_| {}), &kept));
    assert!(is_package_copy_current(
        &packaged("/p", Some("now"), stop),
        &saved(&packaged("/p", Some("now"), |_| {}))
    ));
    assert!(!is_package_copy_current(&packaged("/p", None, |_| {}), &Files::new()));
}

#[test]
fn route_targets_main_service_while_it_runs() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let cases = [
        (json!("Waiting"), "running", "Upstream"),
        (json!("NeedsYou"), "running", "Upstream"),
        (json!("Progressing"), "running", "Upstream"),
        (json!(null), "running", "Upstream"),
        (json!("Failed"), "running", "Splash"),
        (json!("Waiting"), "exited", "Splash"),
        (json!("NeedsYou"), "exited", "Splash"),
    ];
    for (summary, state, mode) in cases {
        let mut children = children.clone();
        let status = json!({"summary": summary, "state": state});
        set_status(&mut children, "Container", "photos-web", status.clone());
        let (children, ..) = converge(&desired(|_| {}), children, ready);
        let route = children.iter().find(|child| child.kind == "Route").unwrap();
        assert_eq!(route.spec()["mode"], mode, "{status}");
    }
}

/// The app with a new compose file, and the saved files of its last admitted version.
fn updated(compose: &str, change: impl FnOnce(&mut AppSpec)) -> (Desired<App>, Files) {
    let before = desired(|_| {});
    let mut saved = inline_files(COMPOSE, &[]);
    saved.insert(RECORD.to_owned(), record(&before.object, &origin(), &[]));
    let after = desired(|spec| {
        spec.compose = Some(compose.to_owned());
        change(spec);
    });
    (after, saved)
}

#[test]
fn invalid_spec_keeps_last_admitted_app() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let (invalid, saved) = updated(INVALID_COMPOSE, |_| {});
    let observe = |children: &[Object]| {
        let declared = inline_files(INVALID_COMPOSE, &[]);
        evaluate(
            &invalid,
            Ok(declared),
            Some(saved.clone()),
            read(children.to_vec()),
            &AppSettings::default(),
        )
    };
    let report = status(&invalid, &observe(&children));
    let common = &report.status.common;
    assert_eq!((common.summary, common.reason), (Some(Summary::Degraded), Some(Reason::InvalidSpec)));
    assert!(common.message.as_ref().unwrap().contains("privileged"), "{common:?}");
    let admitted = report.conditions.iter().find(|condition| condition.kind == "Admitted").unwrap();
    assert!(
        admitted.status == ConditionStatus::False && admitted.message.contains("privileged"),
        "{admitted:?}"
    );
    assert_eq!(report.status.services.len(), 2);
    assert!(report.status.revision.is_some());
    let comparison = compare(&invalid, &observe(&children));
    assert!(matches!(comparison, Comparison::Owned(differences) if differences.len() == 1));

    let missing: Vec<_> = children.iter().filter(|child| child.name() != "photos-db").cloned().collect();
    let steps = plan(&invalid, &observe(&missing)).steps;
    let mut applied = steps.iter().flat_map(Step::writes);
    assert!(applied.any(|child| child.name() == "photos-db"));

    let (stopped, saved) = updated("nonsense", |spec| spec.state = Power::Stopped);
    let observed = evaluate(
        &stopped,
        Ok(inline_files("nonsense", &[])),
        Some(saved),
        read(children),
        &AppSettings::default(),
    );
    assert_eq!(observed.source.unwrap().desired.object.spec.state, Power::Stopped);
}

#[test]
fn new_app_with_invalid_spec_fails() {
    let (invalid, _) = updated(INVALID_COMPOSE, |_| {});
    let observed = evaluate(
        &invalid,
        Ok(inline_files(INVALID_COMPOSE, &[])),
        None,
        read(Vec::new()),
        &AppSettings::default(),
    );
    let common = status(&invalid, &observed).status.common;
    assert_eq!((common.summary, common.reason), (Some(Summary::Failed), Some(Reason::InvalidSpec)));
}

#[test]
fn waits_for_terminating_children_that_are_needed() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let with_terminating = |kind: &str, name: &str| {
        let delete = |child: Object| {
            if child.kind == kind && child.name().starts_with(name) { terminating(child) } else { child }
        };
        let children: Vec<_> = children.iter().cloned().map(delete).collect();
        let observed = observe(&desired(|_| {}), children);
        (plan(&desired(|_| {}), &observed), status(&desired(|_| {}), &observed).status.common)
    };
    for (kind, name) in
        [("Container", "photos-db"), ("Network", "photos"), ("Volume", "photos"), ("Route", "photos")]
    {
        let (plan, common) = with_terminating(kind, name);
        assert_eq!(plan.wait.unwrap().reason, Reason::Removing, "{kind}");
        let expected = (Some(Summary::Progressing), Some(Reason::Removing));
        assert_eq!((common.summary, common.reason), expected, "{kind}");
        assert!(common.progress.is_some(), "{kind}");
    }
    assert_eq!(with_terminating("Revision", "photos").0, Plan::nothing());
    assert_eq!(with_terminating("Image", "household").0, Plan::nothing());
    let mut others = children.clone();
    let spec = json!({"image": {"ref": "old", "digest": ""}});
    others.push(terminating(object("Container", "photos-old", spec)));
    let plan = plan(&desired(|_| {}), &observe(&desired(|_| {}), others));
    assert!(plan.steps.is_empty() && plan.wait.is_none(), "a removed service is not waited for: {plan:?}");
}

#[test]
fn desired_hash_includes_rendered_children() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let hash = |desired: &Desired<App>, children: &[Object]| {
        desired_hash(desired, &observe(desired, children.to_vec()))
    };
    let current = hash(&desired(|_| {}), &children);
    assert_eq!(current, hash(&desired(|_| {}), &children));
    // Images and Networks determine the digests and addresses.
    let is_source = |child: &&Object| ["Image", "Network"].contains(&child.kind.as_str());
    let sources: Vec<_> = children.iter().filter(is_source).cloned().collect();
    assert_eq!(current, hash(&desired(|_| {}), &sources), "a missing child is no new desired state");
    // A new version of Hearth may render the same spec differently.
    let mut upgraded = observe(&desired(|_| {}), children.clone());
    upgraded.source.as_mut().unwrap().admitted.services[0].init = Some(true);
    assert_ne!(current, desired_hash(&desired(|_| {}), &upgraded));
    assert_ne!(current, hash(&desired(|spec| spec.state = Power::Stopped), &children));
}

#[test]
fn container_keeps_pinned_image_when_its_tag_moves() {
    let (mut children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let image =
        children.iter().find(|c| c.kind == "Image" && c.name().contains("web")).unwrap().name().to_owned();
    let pin = |children: &[Object]| {
        let observed = observe(&desired(|_| {}), children.to_vec());
        image_pins(&observed.rendering().unwrap(), &observed.children).unwrap()["web"].clone()
    };
    let before = pin(&children);
    set_status(&mut children, "Image", &image, json!({"digest": "sha256:moved"}));
    assert_eq!(pin(&children), before);
    let (children, log, _) = converge(&desired(|_| {}), children, ready);
    assert!(log.is_empty(), "{log:?}");

    let newer = desired(|spec| spec.compose = Some(COMPOSE.replace("web:1", "web:2")));
    let (children, ..) = converge(&newer, children, ready);
    assert_ne!(pin_of(&children, "photos-web"), before, "a new reference is a new image");
}

fn pin_of(children: &[Object], container: &str) -> String {
    let container = children.iter().find(|child| child.name() == container).unwrap();
    container.spec()["image"]["digest"].as_str().unwrap().to_owned()
}

#[test]
fn restores_owner_and_labels_of_children() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    for remove in [
        |child: &mut Object| child.metadata.owner_references = None,
        |child: &mut Object| child.metadata.labels = None,
    ] {
        let mut children = children.clone();
        let web = children.iter_mut().find(|child| child.name() == "photos-web").unwrap();
        remove(web);
        let (children, log, _) = converge(&desired(|_| {}), children, ready);
        assert_eq!(log, ["+Container photos-web"]);
        let web = children.iter().find(|child| child.name() == "photos-web").unwrap();
        assert_eq!(web.owners().collect::<Vec<_>>(), ["uid-app"]);
    }
}

#[test]
fn changes_only_own_children() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let web = children.iter().find(|child| child.name() == "photos-web").unwrap();
    let without = |owner: bool, label: bool| {
        let mut child = web.clone();
        child.metadata.owner_references = child.metadata.owner_references.filter(|_| owner);
        child.metadata.labels = child.metadata.labels.filter(|_| label);
        child
    };
    for child in [without(true, true), without(true, false), without(false, true)] {
        assert_eq!(check_ownership(&child, "uid-app"), Ok(()));
        assert!(matches_declared(web, &with_declared_fields(&child, web)));
    }
    let error = |child: &Object| check_ownership(child, "uid-app").unwrap_err().reason;
    assert_eq!(error(&without(false, false)), Reason::NameConflict);
    assert_eq!(error(&terminating(without(false, false))), Reason::Removing);
    assert_eq!(error(&terminating(web.clone())), Reason::Removing);

    let observed = observe(&desired(|_| {}), children.clone());
    let outcome = Outcome::Failed {
        step: AppStep::Apply(vec![web.clone()]),
        error: check_ownership(&terminating(web.clone()), "uid-app").unwrap_err(),
        attempts: 1,
        next_try: Timestamp::UNIX_EPOCH,
    };
    let common = report(&desired(|_| {}), Ok(&observed), &outcome).status.common;
    assert_eq!((common.summary, common.reason), (Some(Summary::Progressing), Some(Reason::Removing)));
}

#[test]
fn deletes_route_of_app_without_port() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let without_port = desired(|spec| spec.compose = Some(COMPOSE.replace("expose: ['8080'], ", "")));
    let (children, log, plan) = converge(&without_port, children, ready);
    assert!(log.contains(&"-Route photos".to_owned()), "{log:?}");
    assert!(children.iter().all(|child| child.kind != "Route"));
    assert_eq!(plan, Plan::nothing());
}

#[test]
fn app_answers_at_web_port_of_its_image() {
    let without_port = desired(|spec| spec.compose = Some(COMPOSE.replace("expose: ['8080'], ", "")));
    let exposing = |ports: serde_json::Value| {
        move |child: &mut Object| {
            ready(child);
            if child.kind == "Image" {
                child.body["status"]["exposedPorts"] = ports.clone();
            }
        }
    };
    let (children, ..) = converge(&without_port, Vec::new(), exposing(json!([22, 3000])));
    let route = children.iter().find(|child| child.kind == "Route").unwrap();
    assert_eq!(route.spec()["upstream"], json!({"container": "photos-web", "port": 3000}));
    let url = |children| status(&without_port, &observe(&without_port, children)).status;
    assert_eq!(url(children).url.as_deref(), Some("http://photos.local"));

    let (children, ..) = converge(&without_port, Vec::new(), exposing(json!([5432])));
    let found = url(children);
    assert_eq!((found.url, found.common.summary), (None, Some(Summary::Ready)));
    assert!(found.common.message.unwrap().contains("hearth set app/photos mainPort=PORT"));
}

#[test]
fn waiting_page_says_that_another_part_has_failed() {
    let (mut children, ..) = converge(&desired(|_| {}), Vec::new(), without_images);
    let splash = |children: &[Object]| {
        let (children, ..) = converge(&desired(|_| {}), children.to_vec(), ready);
        children.iter().find(|child| child.kind == "Route").unwrap().spec()["splash"].clone()
    };
    assert_eq!(splash(&children), "Starting");
    let image = children.iter().find(|child| child.kind == "Image").unwrap().name().to_owned();
    set_status(&mut children, "Image", &image, json!({"summary": "Failed"}));
    assert_eq!(splash(&children), "Failed");

    let (mut children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    set_status(&mut children, "Container", "photos-web", json!({"summary": "Waiting", "state": "created"}));
    assert_eq!(splash(&children), "Starting");
    set_status(&mut children, "Container", "photos-db", json!({"summary": "Failed"}));
    assert_eq!(splash(&children), "Failed");
}

#[test]
fn rejects_unsupported_mounts_and_devices() {
    let cases = [
        ("volumes: ['/srv/photos:/photos']", "services.web.volumes"),
        ("devices: ['/dev/dri:/dev/card']", "services.web.devices"),
        ("devices: ['/dev/dri:/dev/dri:r']", "services.web.devices"),
    ];
    let granted = |service: &str| {
        let mut app = App::clone(&desired(|_| {}).object);
        app.spec.permissions = serde_json::from_value(json!({"devices": [{"path": "/dev/dri"}]})).unwrap();
        app.spec.compose = Some(format!("services:\n  web:\n    image: web:1\n    {service}\n"));
        validate_inline_compose(&app)
    };
    for (service, field) in cases {
        let problems = granted(service);
        assert!(problems.len() == 1 && problems[0].to_string().contains(field), "{service}: {problems:?}");
    }
    assert_eq!(granted("devices: ['/dev/dri', '/dev/dri:/dev/dri:rwm']"), []);
}

#[test]
fn message_names_the_step_or_the_failed_child() {
    let (mut children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let cases = [
        (json!({"summary": "Waiting", "reason": "InSync"}), "Starting db"),
        (json!({"summary": null, "message": "of an older spec"}), "Starting db"),
        (json!({"summary": "Progressing", "reason": "Applying", "message": "Create it"}), "Starting db"),
        (json!({"summary": "Progressing", "reason": "Starting", "message": "Slow"}), "Starting db: Slow"),
        (json!({"summary": "Failed", "message": "The container exited"}), "Service db: The container exited"),
    ];
    for (child_status, message) in cases {
        set_status(&mut children, "Container", "photos-db", child_status);
        let report = status(&desired(|_| {}), &observe(&desired(|_| {}), children.clone()));
        assert_eq!(report.status.common.message.as_deref(), Some(message));
    }
}

#[test]
fn progress_has_one_message_for_each_step() {
    let app = desired(|_| {});
    let step = |children: &[Object]| {
        let common = status(&app, &observe(&app, children.to_vec())).status.common;
        format!("{} {}", common.progress.unwrap().index, common.message.unwrap())
    };
    assert!(step(&converge(&app, Vec::new(), without_images).0).starts_with("1 Pulling "));
    let (mut children, ..) = converge(&app, Vec::new(), ready);
    for (kind, name, expected) in [
        ("Route", "photos", "3 Setting up the app's URL"),
        ("Container", "photos-web", "2 Starting web"),
        ("Container", "photos-db", "2 Starting db"),
    ] {
        set_status(&mut children, kind, name, json!({"summary": "Progressing", "reason": "Applying"}));
        // The Route holds requests while a service starts.
        children = converge(&app, children, ready).0;
        assert_eq!(step(&children), expected);
    }
}

#[test]
fn deletes_dependents_before_their_dependencies() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let deleting = Desired { deleting: true, ..desired(|_| {}) };
    let names = |children: Vec<Object>| -> Vec<String> {
        let steps = plan_steps(&deleting, children).into_iter();
        steps.map(|step| if let AppStep::Delete { name, .. } = step { name } else { panic!() }).collect()
    };
    assert_eq!(
        names(children.clone()),
        ["photos", "photos", "photos-web"],
        "the route, its name, and the service without dependents"
    );
    let delete_web = |child: Object| if child.name() == "photos-web" { terminating(child) } else { child };
    let containers = || children.iter().filter(|child| child.kind == "Container").cloned();
    assert!(
        names(containers().map(delete_web).collect()).is_empty(),
        "the database stays until web is deleted"
    );
    assert_eq!(names(containers().filter(|c| c.name() == "photos-db").collect()), ["photos-db"]);
    let cycle = ["a", "b"].map(|name| {
        let other = if name == "a" { "b" } else { "a" };
        object(
            "Container",
            name,
            json!({"image": {"ref": "x", "digest": ""}, "dependsOn": [{"container": other}]}),
        )
    });
    assert_eq!(names(cycle.into()), ["a", "b"]);
}

#[test]
fn changing_source_of_used_mount_blocks_app_update() {
    let (children, ..) = converge(&desired(|_| {}), Vec::new(), ready);
    let renamed = desired(|spec| spec.compose = Some(COMPOSE.replace("./pg:/data", "./other:/data")));
    // A service that has never run has no data.
    let (new, _, plan_of_new) = converge(&renamed, children.clone(), ready);
    assert!(new.iter().any(|child| child.name() == "photos-other") && plan_of_new == Plan::nothing());

    let mut children = children;
    set_status(&mut children, "Container", "photos-db", json!({"startedAt": "2026-01-01T00:00:00Z"}));
    let observed = observe(&renamed, children.clone());
    let plan = plan(&renamed, &observed);
    assert_eq!(plan.steps, []);
    let blocked = plan.blocked.unwrap();
    assert_eq!(blocked.reason, Reason::InvalidSpec);
    let message = status(&renamed, &observed).status.common.message.unwrap_or_default();
    for part in ["services.db.volumes", "./pg", "accept-data-change"] {
        assert!(message.contains(part), "{message}");
    }

    // Reverting the change is fine, and so is accepting it.
    assert_eq!(converge(&desired(|_| {}), children.clone(), ready).2, Plan::nothing());
    let (mut app, ids) =
        (App::clone(&renamed.object), message.find_param("DataChangeRefused", "ids").unwrap());
    app.metadata.annotations = Some([(hearth_meta::labels::ACCEPT_DATA_CHANGE.into(), ids.into())].into());
    let (children, ..) = converge(&Desired { object: app.into(), ..renamed }, children, ready);
    assert!(children.iter().any(|child| child.kind == "Volume" && child.name() == "photos-other"));
    let is_old_volume = |child: &Object| child.kind == "Volume" && child.name() == "photos-pg";
    assert!(children.iter().any(is_old_volume), "the old data stays");
}
