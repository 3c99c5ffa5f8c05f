use hearth_api::install::{InstallPlan, PlanRequest};
use hearth_charts::package::version_order;
use hearth_charts::package::{self, PackageFile, embedded_packages};
use hearth_kinds::App;
use hearth_kinds::app::DataClass;
use serde_json::{Value, json};

use super::{ask_for_new_grants, confirm_steps, find_warning, keep_settings};
use crate::apps::install::observe::Observed;
use crate::apps::install::source::Source;
use crate::apps::install::{Package, origin, plan};

fn source(permissions: Value) -> Source {
    let embedded = embedded_packages().iter().find(|it| it.name == "adguard-home").unwrap();
    let mut file = PackageFile::parse(embedded.package).unwrap();
    file.spec.permissions = serde_json::from_value(permissions).unwrap();
    file.spec.secrets = serde_json::from_value(json!([{"name": "KEY"}])).unwrap();
    let cache = |path: &str| package::DataPath { path: path.into(), class: package::DataClass::Cache };
    file.spec.data = vec![cache("./a"), cache("./b")];
    Source { catalog_name: Some("notes".into()), ..Package { file, compose: String::new() }.into() }
}

fn with_folder(access: &str) -> Source {
    let folder =
        json!({"folder": "media", "path": "/media", "access": access, "need": "Required", "reason": ""});
    source(json!({"folders": [folder]}))
}

fn plan(source: &Source, installed: Option<&App>, grants: &Value) -> InstallPlan {
    let request: PlanRequest = serde_json::from_value(json!({"grants": grants})).unwrap();
    let mut plan = plan::plan(source, &request, &Observed::example(&source.package));
    if let Some(installed) = installed {
        keep_settings(&mut plan, installed, &request);
    }
    plan
}

#[test]
fn orders_versions_by_their_numbers() {
    let versions = ["1.9", "v1.10.0-beta.3", "1.10.0-RC1", "1.10.0", "1.10.0-ls2", "1.10.1", "2026.01"];
    assert!(versions.map(version_order).is_sorted_by(|earlier, later| earlier < later));
}

#[test]
fn granted_device_becomes_optional_without_a_question() {
    let mut source = source(json!({"devices": [{"path": "/dev/dri", "need": "Recommended", "reason": ""}]}));
    let mut app = plan(&source, None, &json!({"device:/dev/dri": true})).app;
    for (is_converted, before, after) in
        [(false, None, Some(true)), (false, Some(false), Some(false)), (true, None, None)]
    {
        source.is_converted = is_converted;
        app.spec.permissions.devices[0].optional = before;
        let next = plan(&source, Some(&app), &json!({}));
        assert!(next.grants.is_empty());
        assert_eq!(next.app.spec.permissions.devices[0].optional, after);
    }
}

#[test]
fn declined_request_is_not_new() {
    let app = plan(&with_folder("Read"), None, &json!({"folder:media": false})).app;
    let next = plan(&with_folder("Read"), Some(&app), &json!({}));
    assert!(next.grants.is_empty() && next.secrets.is_empty());
    assert_eq!(next.app.spec, app.spec);
}

#[test]
fn guessed_capability_needs_no_decision() {
    let app = plan(&source(json!({})), None, &json!({})).app;
    let mut source =
        source(json!({"capabilities": [{"name": "NET_RAW", "need": "Recommended", "reason": ""}]}));
    for is_guessed in [false, true] {
        source.guessed_capabilities.extend(is_guessed.then(|| "NET_RAW".to_owned()));
        let mut next = plan(&source, Some(&app), &json!({}));
        ask_for_new_grants(&mut next, &source, &PlanRequest::default());
        assert_eq!(next.problems.is_empty(), is_guessed, "{:?}", next.problems);
        assert_eq!(next.app.spec.permissions.capabilities, []);
    }
}

#[test]
fn request_for_lan_holds_only_an_app_that_would_lack_it() {
    for (need, had, is_asked) in [
        ("Required", json!({ "lanUndecided": true }), false),
        ("Required", json!({ "hostNetwork": true }), false),
        ("Required", json!({ "internet": false }), false),
        ("Optional", json!({}), false),
        ("Recommended", json!({}), true),
    ] {
        let mut app = plan(&source(json!({})), None, &json!({})).app;
        app.spec.permissions = serde_json::from_value(had.clone()).unwrap();
        let next = plan(&source(json!({ "lan": { "need": need, "reason": "" } })), Some(&app), &json!({}));
        assert_eq!(!next.grants.is_empty(), is_asked, "{need} {had}");
        assert_eq!(next.app.spec, app.spec);
    }
}

#[test]
fn request_for_mail_does_not_hold_up_an_update() {
    let app = plan(&source(json!({})), None, &json!({})).app;
    let with_mail = source(json!({"mail": {"reason": ""}}));
    let undecided = plan(&with_mail, Some(&app), &json!({}));
    assert!(undecided.grants.is_empty() && !undecided.app.spec.permissions.mail);
    let granted = plan(&with_mail, Some(&app), &json!({"mail": true})).app;
    assert!(granted.spec.permissions.mail);
    assert!(plan(&with_mail, Some(&granted), &json!({})).app.spec.permissions.mail);
}

#[test]
fn corrected_port_stays_until_the_package_changes_it() {
    let mut source = source(json!({}));
    source.package.file.spec.main_port = Some(9000);
    let mut app = plan(&source, None, &json!({})).app;
    app.spec.main_port = Some(8080);
    assert_eq!(plan(&source, Some(&app), &json!({})).app.spec.main_port, Some(8080));
    source.package.file.spec.main_port = Some(3000);
    let next = plan(&source, Some(&app), &json!({}));
    assert_eq!(next.app.spec.main_port, Some(3000));
    assert!(next.notes.iter().any(|note| note.contains("port 3000 instead of 8080")), "{:?}", next.notes);
}

#[test]
fn update_does_not_close_app_for_setup() {
    let mut source = source(json!({}));
    let app = plan(&source, None, &json!({})).app;
    source.package.file.spec.first_sign_in.get_or_insert_default().visitor_becomes_admin = true;
    assert!(plan(&source, None, &json!({})).app.spec.access.is_some());
    assert_eq!(plan(&source, Some(&app), &json!({})).app.spec.access, None);
}

#[test]
fn update_never_turns_on_the_sign_in_with_hearth() {
    let mut source = source(json!({}));
    let mut app = plan(&source, None, &json!({})).app;
    source.package.file.spec.oidc = serde_json::from_value(json!({"redirects": ["/new"]})).unwrap();
    assert!(plan(&source, None, &json!({})).app.spec.enabled_oidc().is_some());
    for (installed, expected) in [
        (json!(null), json!({"enabled": false, "redirects": ["/new"]})),
        (json!({"enabled": false, "redirects": ["/new"]}), json!({"enabled": false, "redirects": ["/new"]})),
        (json!({"redirects": ["/own"]}), json!({"enabled": true, "redirects": ["/new", "/own"]})),
    ] {
        app.spec.oidc = serde_json::from_value(installed).unwrap();
        let observed = Observed { installed: Some(app.spec.clone()), ..Observed::example(&source.package) };
        let mut next = plan::plan(&source, &PlanRequest::default(), &observed);
        keep_settings(&mut next, &app, &PlanRequest::default());
        assert_eq!(json!(next.app.spec.oidc), expected);
    }
}

#[test]
fn package_only_raises_the_migration_deadline() {
    let mut source = source(json!({}));
    let mut app = plan(&source, None, &json!({})).app;
    source.package.file.spec.migration_deadline_seconds = Some(7200);
    assert_eq!(plan(&source, None, &json!({})).app.spec.migration_deadline_seconds, Some(7200));
    for (installed, expected) in [(None, 7200), (Some(600), 7200), (Some(9000), 9000)] {
        app.spec.migration_deadline_seconds = installed;
        let updated = plan(&source, Some(&app), &json!({})).app;
        assert_eq!(updated.spec.migration_deadline_seconds, Some(expected));
    }
}

#[test]
fn wider_permission_needs_decision() {
    for (old, new, id) in [
        (with_folder("Read"), with_folder("Write"), "folder:media"),
        (source(json!({"internet": false})), source(json!({})), "internet"),
    ] {
        let app = plan(&old, None, &json!({})).app;
        let undecided = plan(&new, Some(&app), &json!({}));
        assert_eq!(undecided.grants[0].id, id);
        assert_eq!(undecided.app.spec, app.spec);
        assert_eq!(
            plan(&new, Some(&app), &json!({id: true})).app.spec,
            plan(&new, None, &json!({})).app.spec
        );
    }
}

#[test]
fn data_class_follows_package_unless_user_chose_it() {
    let mut source = source(json!({}));
    let mut app = plan(&source, None, &json!({})).app;
    app.spec.data[0].class = DataClass::Files;
    source.package.file.spec.data.iter_mut().for_each(|data| data.class = package::DataClass::State);
    let data = plan(&source, Some(&app), &json!({})).app.spec.data;
    assert_eq!([data[0].class, data[1].class], [DataClass::Files, DataClass::State]);
}

#[test]
fn warns_of_edited_file_and_other_source() {
    let same = source(json!({}));
    let mut app = plan(&same, None, &json!({})).app;
    assert_eq!(find_warning(&same, &app), None);
    assert!(
        find_warning(&Source { catalog_source: Some("other".into()), ..source(json!({})) }, &app).is_some()
    );
    app.spec.compose = Some("# edited".into());
    assert!(find_warning(&same, &app).is_some());
}

#[test]
fn edits_of_the_compose_file_outlast_several_updates() {
    let file =
        |tag: u32, user: &str| format!("services:\n  web:\n    image: notes:{tag}\n    user: {user}\n");
    let version = |tag, user| {
        let mut source = source(json!({}));
        source.package.compose = file(tag, user);
        source
    };
    let mut app = plan(&version(1, "ana"), None, &json!({})).app;
    app.spec.compose = Some(file(1, "ben"));
    // The record as release 0.3.0 writes it.
    origin::add_original(&mut app, &[]);
    assert!(origin::lacks_original(&app));
    origin::add_original(&mut app, &[file(1, "ben"), file(1, "ana")]);
    for tag in [2, 3] {
        let mut next = plan(&version(tag, "ana"), Some(&app), &json!({}));
        assert_eq!(confirm_steps(&mut next, &version(tag, "ana"), &app), [""; 0]);
        app = next.app;
        assert_eq!(app.spec.compose, Some(file(tag, "ben")));
    }
    let mut next = plan(&version(4, "eve"), Some(&app), &json!({}));
    assert!(confirm_steps(&mut next, &version(4, "eve"), &app)[0].contains("`user: ben`"));
}

#[test]
fn backup_mode_follows_the_package_unless_changed() {
    let [stop, freeze]: [Option<hearth_meta::backup_mode::AppBackup>; 2] =
        ["Stop", "Freeze"].map(|mode| serde_json::from_value(json!({ "mode": mode })).ok());
    let mut source = source(json!({}));
    source.package.file.spec.backup = None;
    let mut app = plan(&source, None, &json!({})).app;
    source.package.file.spec.backup = freeze;
    assert_eq!(plan(&source, None, &json!({})).app.spec.backup, freeze);
    for (installed, expected) in [(None, freeze), (stop, stop)] {
        app.spec.backup = installed;
        assert_eq!(plan(&source, Some(&app), &json!({})).app.spec.backup, expected);
    }
}
