use hearth_api::install::InstallPlan;
use hearth_charts::import::{ImportRequest, import, import_own_file};
use hearth_charts::package::{EmbeddedPackage, embedded_packages};
use hearth_kinds::permissions::{Permissions, Protocol};
use serde_json::{Value, json};

use super::Package;
use super::observe::{Observed, RemovedApp, TakenPort};
use super::source::{raw_file, sibling_url};
use super::web_port::Availability;

fn embedded(name: &str) -> &'static EmbeddedPackage {
    embedded_packages().iter().find(|package| package.name == name).unwrap()
}

pub(super) fn plan(name: &str, request: Value, change: impl FnOnce(&mut Observed)) -> InstallPlan {
    let package = Package::parse(&embedded(name).files()).unwrap();
    let mut observed = Observed::example(&package);
    change(&mut observed);
    super::plan::plan(&package.into(), &serde_json::from_value(request).unwrap(), &observed)
}

fn rejected_fields(plan: &InstallPlan) -> Vec<&str> {
    plan.problems.iter().map(|problem| problem.field.as_str()).collect()
}

#[test]
fn grants_follow_need_machine_and_decisions() {
    let bare = plan("home-assistant", json!({}), |_| {});
    assert_eq!(json!(bare.app.spec.permissions), json!({ "internet": true, "hostNetwork": true }));
    let request = json!({ "grants": { "host-network": false, "capability:NET_RAW": true } });
    let stick = "/dev/serial/by-id/usb-zigbee";
    let chosen = plan("home-assistant", request, |observed| {
        observed.devices.insert("/dev/serial/by-id/*".into(), vec![stick.into()]);
    });
    let expected = json!({ "internet": true, "lan": true, "devices": [{ "path": stick, "optional": true }], "capabilities": [{ "name": "NET_RAW" }] });
    assert_eq!(json!(chosen.app.spec.permissions), expected);
}

#[test]
fn plan_with_replicas_requests_the_local_network() {
    for (request, expected) in [(json!({}), false), (json!({ "node": "Any" }), true)] {
        let plan = plan("vaultwarden", request, |_| {});
        let is_listed = plan.grants.iter().any(|grant| grant.id == "lan" && grant.is_granted);
        assert_eq!((is_listed, plan.app.spec.permissions.lan), (expected, expected));
    }
}

#[test]
fn taken_port_is_replaced_if_required_and_dropped_if_optional() {
    let plan = plan("syncthing", json!({}), |observed| {
        for protocol in [Protocol::Tcp, Protocol::Udp] {
            observed
                .taken_ports
                .insert((22000, protocol), TakenPort { holder: "app/sync".into(), next_free: 22001 });
        }
    });
    let permissions = &plan.app.spec.permissions;
    assert_eq!(
        (permissions.host_network, permissions.host_ports(None)),
        (false, vec![(22001, Protocol::Tcp)])
    );
    assert_eq!(plan.conflicts[0].holder, "app/sync");
}

#[test]
fn warns_of_each_grant_that_would_not_work() {
    let take_dns = |observed: &mut Observed| {
        for protocol in [Protocol::Tcp, Protocol::Udp] {
            let taken = TakenPort { holder: "app/pi-hole".into(), next_free: 54 };
            observed.taken_ports.insert((53, protocol), taken);
        }
    };
    let graphics = json!({ "grants": { "device:/dev/dri": true } });
    for (plan, expected) in [
        (plan("adguard-home", json!({}), take_dns), "port 54, because port 53 is in use by pi-hole"),
        (plan("frigate", graphics, |_| {}), "will run without the device /dev/dri"),
        (plan("zigbee2mqtt", json!({}), |_| {}), "no matching device is connected"),
        (plan("jellyfin", json!({}), |observed| observed.folders.clear()), "the folder media exists"),
    ] {
        assert!(matches!(&plan.warnings[..], [only] if only.contains(expected)), "{:?}", plan.warnings);
    }
    assert!(plan("frigate", json!({}), |_| {}).warnings.is_empty());
    let update = plan("adguard-home", json!({}), |observed| {
        take_dns(observed);
        observed.installed = Some(hearth_kinds::AppSpec::default());
    });
    assert!(update.warnings.is_empty(), "{:?}", update.warnings);
}

#[test]
fn grants_nothing_unrequested_and_nothing_to_members() {
    let unrequested = plan("n8n", json!({ "grants": { "host-network": true } }), |_| {});
    let member = plan("plex", json!({}), |observed| observed.can_grant = false);
    for (plan, field) in [(unrequested, "grants.host-network"), (member, "grants.folder:media")] {
        assert_eq!(plan.app.spec.permissions, Permissions::default());
        assert_eq!(rejected_fields(&plan), [field]);
    }
}

#[test]
fn mail_is_granted_only_by_decision_of_an_admin() {
    for (grants, can_grant, expected) in [
        (json!({}), true, false),
        (json!({ "mail": true }), true, true),
        (json!({ "mail": true }), false, false),
    ] {
        let plan = plan("vaultwarden", json!({ "grants": grants }), |observed| {
            (observed.has_mail_server, observed.can_grant) = (true, can_grant);
        });
        assert_eq!((plan.app.spec.permissions.mail, plan.problems.is_empty()), (expected, can_grant));
        assert!(plan.grants[0].sentence.contains("the SMTP password"));
    }
    let entered = plan("vaultwarden", json!({ "answers": { "HEARTH_MAIL_PASSWORD": "sesame" } }), |_| {});
    assert_eq!(rejected_fields(&entered), ["answers.HEARTH_MAIL_PASSWORD"]);
}

#[test]
fn reports_all_wrong_answers() {
    let answers =
        json!({ "EULA": "ja", "DIFFICULTY": "cruel", "MODE": "x", "GAME_MEMORY": "4G", "TZ": "UTC" });
    let plan = plan("minecraft", json!({ "answers": answers }), |_| {});
    assert_eq!(rejected_fields(&plan), ["answers.EULA", "answers.DIFFICULTY", "answers.MODE"]);
}

#[test]
fn never_replaces_lost_password_of_kept_data() {
    let spec = plan("immich", json!({}), |_| {}).app.spec;
    let removed = |observed: &mut Observed| {
        observed.removed = Some(RemovedApp { spec: spec.clone(), uid: String::new() })
    };
    assert_eq!(rejected_fields(&plan("immich", json!({}), removed)), ["answers.DB_PASSWORD"]);
    let entered = plan("immich", json!({ "answers": { "DB_PASSWORD": "hunter2" } }), removed);
    assert!(entered.problems.is_empty() && !json!(entered.app).to_string().contains("hunter2"));
    assert_eq!(json!(entered.secrets)[0]["stringData"], json!({ "DB_PASSWORD": "hunter2" }));
}

#[test]
fn sibling_urls_stay_in_folder_of_raw_file() {
    let file = raw_file("https://github.com/a/b/blob/main/compose.yaml".parse().unwrap());
    for name in [".env", "../x", "%2e%2e/x", "//other.example/x", "http://other.example", "..\\x"] {
        assert!(sibling_url(&file, name).as_str().starts_with("https://github.com/a/b/raw/main/"), "{name}");
    }
}

/// An embedded package with one field of its spec replaced.
fn package_with(field: &str, value: Value) -> Result<Package, Vec<hearth_meta::Problem>> {
    let mut files = embedded("adguard-home").files();
    let mut file = json!(Package::parse(&files)?.file);
    file["spec"][field] = value;
    files.insert("package.yaml".into(), file.to_string().into_bytes());
    Package::parse(&files)
}

#[test]
fn control_of_machine_is_never_a_default() {
    let requests = json!({
        "hostNetwork": { "reason": "" },
        "devices": [{ "path": "/dev/bus/usb", "reason": "" }],
        "capabilities": [{ "name": "NET_ADMIN", "reason": "" }],
    });
    let package = package_with("permissions", requests).unwrap();
    for (decisions, expected) in [
        (json!({}), [true, false, false]),
        (json!({ "host-network": false }), [false, false, true]),
        (json!({ "device:/dev/bus/usb": true, "capability:NET_ADMIN": true }), [true; 3]),
    ] {
        let request = serde_json::from_value(json!({ "grants": decisions })).unwrap();
        let plan = super::plan::plan(&package.clone().into(), &request, &Observed::example(&package));
        assert_eq!(plan.grants.iter().map(|grant| grant.is_granted).collect::<Vec<_>>(), expected);
    }
}

#[test]
fn bounds_work_for_hostile_package_and_answers() {
    for (field, value, message) in [
        ("description", json!("a".repeat(140_000)), "128 KiB"),
        ("permissions", json!({ "apps": vec![json!({ "name": "a", "reason": "" }); 201] }), "200 requests"),
        ("permissions", json!({ "devices": [{ "path": "/*", "reason": "" }] }), "cannot be granted"),
        ("secrets", json!([{ "name": "A" }, { "name": "A" }]), "two questions"),
    ] {
        assert!(package_with(field, value).unwrap_err()[0].message.contains(message), "{message}");
    }
    let many = |value: Value| (0..100).map(|number| (format!("A{number}"), value.clone())).collect::<Value>();
    let plan = plan("n8n", json!({ "answers": many(json!("")), "grants": many(json!(true)) }), |_| {});
    assert_eq!(plan.problems.len(), 2 * super::MAX_UNKNOWN_NAMES);
}

#[test]
fn key_that_an_app_has_run_with_is_not_generated_again() {
    let file = |key| format!("services: {{a: {{image: a, environment: {{ENCRYPTION_KEY: '{key}'}}}}}}");
    let files = [("compose.yaml".to_owned(), file("changeme").into_bytes())].into();
    let request = ImportRequest { file: "compose.yaml", files: &files, name: Some("notes"), folder: None };
    let imported = import(&request).package.unwrap();
    let package = Package { file: imported.file, compose: imported.compose };
    for (installed, expected) in [(Some("change$$me"), "change$me".to_owned()), (None, "5e".repeat(16))] {
        let mut observed = Observed::example(&package);
        observed.installed =
            installed.map(|key| hearth_kinds::AppSpec { compose: Some(file(key)), ..Default::default() });
        let plan = super::plan::plan(&package.clone().into(), &Default::default(), &observed);
        assert_eq!(plan.secrets[0].string_data.as_ref().unwrap()["ENCRYPTION_KEY"], expected);
    }
}

#[test]
fn personal_file_is_closed_and_bypass_is_named() {
    assert_eq!(plan("syncthing", json!({}), |_| {}).app.spec.access, None);
    let personal = plan("syncthing", json!({ "namespace": "anna" }), |_| {});
    assert_eq!(personal.app.spec.access.unwrap().people, ["anna"]);
    assert!(personal.notes.iter().any(|note| note.contains("without signing in")), "{:?}", personal.notes);
}

#[test]
fn new_port_is_for_the_home_unless_opened() {
    let first_port =
        |plan: &InstallPlan| plan.grants.iter().position(|it| it.id.starts_with("port:")).unwrap();
    let default = plan("minecraft", json!({}), |_| {});
    let grant = &default.grants[first_port(&default)];
    assert!(grant.sentence.ends_with("from the local network only."), "{}", grant.sentence);
    assert_eq!(json!(default.app.spec.permissions)["ports"][0]["reach"], "Home");
    let opened = plan("minecraft", json!({ "grants": { format!("{}:everybody", grant.id): true } }), |_| {});
    assert_eq!(json!(opened.app.spec.permissions)["ports"][0]["reach"], "Everybody");
    assert_eq!(rejected_fields(&opened), rejected_fields(&default));

    let (mut replacement, mut earlier) = (grant.clone(), default.app.spec.permissions.clone());
    earlier.ports[0].reach = None;
    super::grants::keep_reach(&mut replacement, &earlier, &std::collections::BTreeMap::new());
    assert_eq!(replacement.permissions.ports[0].reach, None, "an update keeps the reach of a port");
}

#[test]
fn translations_change_neither_app_nor_digest() {
    let plan_of = |package: Package| {
        let observed = Observed::example(&package);
        let plan = super::plan::plan(&package.into(), &serde_json::from_value(json!({})).unwrap(), &observed);
        (plan.digest, json!(plan.app))
    };
    let translated = Package::parse(&embedded("adguard-home").files()).unwrap();
    assert!(!translated.file.spec.translations.is_empty());
    assert_eq!(plan_of(translated), plan_of(package_with("translations", json!([])).unwrap()));
}

#[test]
fn web_port_is_kept_or_the_plan_warns() {
    let used = || Availability::UsedBy(hearth_meta::Text::verbatim("wiki"));
    for (port, availability, is_granted, expected, warning) in [
        (3001, Availability::Free, false, Some(3001), None),
        (3001, Availability::Free, true, None, None),
        (3001, Availability::Firewalled, false, Some(3001), Some("WebPortBlocked")),
        (3001, used(), false, None, Some("WebPortInUse")),
        (3001, Availability::NeedsAdmin, false, None, Some("WebPortNeedsAdmin")),
        (81, Availability::Free, false, None, Some("WebPortReserved")),
    ] {
        let package = paste(&format!("services: {{notes: {{image: a, ports: ['{port}:3000']}}}}"));
        let observed = Observed { web_port: Some(availability), ..Observed::example(&package) };
        let request = json!({ "grants": { format!("port:tcp-{port}"): is_granted } });
        let plan = super::plan::plan(&package.into(), &serde_json::from_value(request).unwrap(), &observed);
        assert_eq!((plan.app.spec.web_port, rejected_fields(&plan)), (expected, Vec::new()));
        let warnings = json!(plan)["warningsCoded"].to_string();
        assert!(warning.map_or(plan.warnings.is_empty(), |code| warnings.contains(code)), "{warnings}");
    }
}

fn paste(compose: &str) -> Package {
    let files = [("compose.yaml".to_owned(), compose.as_bytes().to_vec())].into();
    let request = ImportRequest { file: "compose.yaml", files: &files, name: None, folder: None };
    let imported = import_own_file(&request).package.unwrap();
    Package { file: imported.file, compose: imported.compose }
}

#[test]
fn kept_data_is_used_although_comments_differ() {
    let removed = "services:\n  notes:\n    image: \"a\"\n";
    for (image, expected) in [("a", vec![]), ("b", vec!["name"])] {
        let package = paste(&format!("services:\n  notes:\n    image: {image} # mine\n"));
        let spec = hearth_kinds::AppSpec { compose: Some(removed.to_owned()), ..Default::default() };
        let removed = Some(RemovedApp { spec, uid: String::new() });
        let observed = Observed { removed, ..Observed::example(&package) };
        let plan = super::plan::plan(&package.into(), &Default::default(), &observed);
        assert_eq!(rejected_fields(&plan), expected);
    }
}

#[test]
fn plan_points_to_data_kept_under_the_image_name() {
    let package = paste("services: {notes: {image: sample/web}}");
    let observed = Observed { other_kept_name: Some("sample".into()), ..Observed::example(&package) };
    let plan = super::plan::plan(&package.into(), &Default::default(), &observed);
    assert!(plan.notes.iter().any(|note| note.contains("enter sample as the name")), "{:?}", plan.notes);
}
