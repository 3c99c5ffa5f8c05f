use std::net::IpAddr;

use hearth_api::install::InstallPlan;
use hearth_charts::package::embedded_packages;
use hearth_engine::Object;
use hearth_kinds::AppSpec;
use hearth_meta::labels::SETUP_DEVICES;
use serde_json::{Value, json};

use crate::apps::install::Package;
use crate::apps::install::observe::{Observed, RemovedApp};
use crate::apps::install::source::Source;
use crate::apps::install::tests::plan;

fn setup(plan: &InstallPlan) -> Value {
    json!(plan.app.spec.access)["setup"].clone()
}

fn says(plan: &InstallPlan, words: &str) -> bool {
    plan.notes.iter().any(|note| note.contains(words))
}

fn spec(access: &Value) -> AppSpec {
    serde_json::from_value(json!({ "access": access })).unwrap()
}

fn by_anna(observed: &mut Observed) {
    observed.installer = Some("anna".into());
}

#[test]
fn only_installer_opens_new_app_whatever_its_audience() {
    for request in [json!({}), json!({ "access": { "who": "Everyone" } })] {
        let plan = plan("jellyfin", request, by_anna);
        assert_eq!(setup(&plan), json!({ "by": "anna", "done": false }));
        // Its port for discovery does not lead to its pages.
        assert!(says(&plan, "only you") && !says(&plan, "host"), "{:?}", plan.notes);
    }
    let by_root = plan("jellyfin", json!({}), |_| {});
    assert_eq!(setup(&by_root), json!({ "done": false }));
    assert!(says(&by_root, "only admins"));
    assert_eq!(plan("gitea", json!({}), by_anna).app.spec.access, None);
}

#[test]
fn kept_data_opens_only_if_its_setup_was_confirmed() {
    let (confirmed, pending) = (json!({ "by": "ben", "done": true }), json!({ "by": "anna", "done": false }));
    for (earlier, expected) in [
        (json!({ "setup": confirmed }), &confirmed),
        (json!({ "setup": { "by": "ben" } }), &pending),
        (Value::Null, &pending),
    ] {
        for request in [json!({}), json!({ "access": { "who": "Household" } })] {
            let plan = plan("jellyfin", request, |observed| {
                by_anna(observed);
                observed.removed = Some(RemovedApp { spec: spec(&earlier), uid: String::new() });
            });
            assert_eq!(setup(&plan), *expected, "{earlier}");
        }
    }
}

#[test]
fn host_network_admits_only_the_installers_device() {
    for (device, expected) in [("::ffff:192.168.1.7", "192.168.1.7"), ("127.0.0.1", "")] {
        let plan = plan("home-assistant", json!({}), |observed| observed.device = device.parse().ok());
        assert_eq!(plan.app.metadata.annotations.as_ref().unwrap()[SETUP_DEVICES], expected);
        assert!(says(&plan, "own ports") && !says(&plan, "unprotected"), "{:?}", plan.notes);
    }
}

#[test]
fn newest_devices_of_the_installer_are_admitted() {
    let mut app = plan("home-assistant", json!({}), |_| {}).app;
    for host in [1, 2, 3, 2, 4, 5] {
        if let Some(devices) = super::add_device(&Object::from_typed(&app), [10, 0, 0, host].into()) {
            app.metadata.annotations.get_or_insert_default().insert(SETUP_DEVICES.into(), devices);
        }
    }
    assert_eq!(app.setup_devices().unwrap(), [2, 3, 4, 5].map(|host| IpAddr::from([10, 0, 0, host])));
}

#[test]
fn package_without_account_or_web_ui_decides_the_hold() {
    for (name, is_held) in [("vaultwarden", true), ("gitea", false), ("minecraft", false)] {
        assert_eq!(!setup(&plan(name, json!({}), by_anna)).is_null(), is_held, "{name}");
    }
}

#[test]
fn compose_file_is_held_only_when_it_starts_fresh() {
    let gitea = embedded_packages().iter().find(|package| package.name == "gitea").unwrap();
    let package = Package::parse(&gitea.files()).unwrap();
    // The generated password of a converted file may belong to anything.
    let source = Source { is_converted: true, ..package.into() };
    let pending = json!({ "setup": { "by": "ben" } });
    for (request, earlier, is_held) in [
        (json!({}), None, true),
        (json!({ "access": { "who": "Everyone" } }), None, false),
        (json!({}), Some(Value::Null), false),
        (json!({}), Some(pending), true),
    ] {
        let removed = earlier.as_ref().map(|access| RemovedApp { spec: spec(access), uid: String::new() });
        let observed = Observed { removed, ..Observed::default() };
        let access = super::protect(None, &source, &serde_json::from_value(request).unwrap(), &observed);
        assert_eq!(access.is_some_and(|it| it.pending_setup().is_some()), is_held, "{earlier:?}");
    }
}

#[test]
fn update_says_that_accounts_keep_their_passwords() {
    let installed = |observed: &mut Observed| observed.installed = Some(spec(&Value::Null));
    assert!(says(&plan("gitea", json!({}), installed), "keep their passwords"));
    assert!(!says(&plan("gitea", json!({}), |_| {}), "keep their passwords"));
    assert!(!says(&plan("jellyfin", json!({}), installed), "confirm"));
}

#[test]
fn plan_has_notes_of_package() {
    assert!(says(&plan("pi-hole", json!({}), |_| {}), "stopped or updating"));
}
