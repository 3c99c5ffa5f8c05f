//! Performs the actions on apps. An operation that has a dry run begins with it, as in the dashboard.

use std::time::Duration;

use hearth_engine::Clock;
use hearth_fake::{Behaviour, SAMPLE_REPOSITORY};
use hearth_meta::labels::{PAUSED_UNTIL, RESTART_REQUESTED_AT};
use serde_json::{Value, json};

use super::action::{App, AppAction, Commit, Version};
use super::client::{KINDS, entries, text};
use super::home::Home;
use super::model::{Data, Promise};

pub(super) const DISK: &str = "tank";
/// The service neither responds nor passes its health check.
pub(super) const HANGS: Behaviour = Behaviour::ListensAfter { after: Duration::from_hours(10_000) };

pub(super) fn perform(home: &mut Home, app: App, action: AppAction) {
    let now = home.simulation.clock.now();
    let folders = |folders: Value| json!({ "permissions": { "folders": folders } });
    let spec = match action {
        AppAction::Install => return install(home, app),
        AppAction::Update(version) => return update(home, app, version),
        AppAction::RollBack => return roll_back(home, app),
        AppAction::Uninstall | AppAction::UninstallWithData => return uninstall(home, app, action),
        AppAction::RestoreRemoved => return restore_removed(home, app),
        AppAction::RestoreBackup => return restore_backup(home, app),
        AppAction::Pause => return annotate(home, app, PAUSED_UNTIL, &json!(now + Duration::from_hours(12))),
        AppAction::Resume => return annotate(home, app, PAUSED_UNTIL, &Value::Null),
        AppAction::Restart => return annotate(home, app, RESTART_REQUESTED_AT, &json!(now)),
        AppAction::Configure(color) => json!({ "values": values(color) }),
        AppAction::Stop => json!({ "state": "Stopped" }),
        AppAction::Start => json!({ "state": "Running" }),
        AppAction::MoveToDisk => json!({ "storage": DISK }),
        AppAction::MoveBack => json!({ "storage": "" }),
        AppAction::GrantFolder => folders(json!([{ "folder": "photos", "path": "/photos" }])),
        AppAction::RevokeFolder => folders(Value::Null),
    };
    if home.patch_spec(&app.path(), &spec)
        && let AppAction::Configure(color) = action
    {
        // The installer replaces an unset variable with its default. The server warns that the value then has no effect.
        let is_used =
            home.find(&app.path()).is_some_and(|it| text(&it["spec"]["compose"]).contains("${COLOR"));
        home.model.app(app).color = is_used.then_some(color);
    }
}

fn values(color: u32) -> Value {
    json!([{ "name": "COLOR", "value": color.to_string() }])
}

fn annotate(home: &mut Home, app: App, name: &str, value: &Value) {
    let change = json!({ "metadata": { "annotations": { name: value } } });
    if home.send("PATCH", &app.path(), &change).is_success && name == PAUSED_UNTIL {
        home.model.app(app).is_paused = !value.is_null();
    }
}

/// Publishes the version, and returns its Compose file.
fn publish(home: &mut Home, app: App, version: Version) -> String {
    if version.is_broken() {
        home.simulation.machine.set_behaviour(&app.image(version), HANGS);
    }
    home.versions.published.push((app, version));
    home.scenario.compose.replace("IMAGE", &app.image(version))
}

/// Compares the result of a request with that of its dry run, and returns whether the request was accepted.
fn compare(home: &mut Home, app: App, action: AppAction, is_planned: bool, is_accepted: bool) -> bool {
    if is_planned != is_accepted && home.model.is_settled {
        home.report(format!(
            "plans: {action:?} of {app:?}: dry run passes: {is_planned}, request passes: {is_accepted}"
        ));
    }
    is_accepted
}

fn promise(home: &mut Home, app: App, promise: Promise) {
    home.model.app(app).promise = home.model.is_calm().then_some(promise);
}

/// Sends a request after its dry run. Returns the plan if the request was accepted.
fn plan_and_send(home: &mut Home, app: App, action: AppAction, verb: &str, mut body: Value) -> Option<Value> {
    let path = format!("/hearth/v1/namespaces/household/apps/{}/{verb}", app.name());
    body["dryRun"] = true.into();
    let plan = home.send("POST", &path, &body);
    (body["dryRun"], body["digest"]) = (false.into(), plan.body["digest"].clone());
    let is_planned = plan.is_success && entries(&plan.body["problems"]).is_empty();
    let is_accepted = home.send("POST", &path, &body).is_success;
    compare(home, app, action, is_planned, is_accepted).then_some(plan.body)
}

/// The version that runs after this plan.
fn planned_version(home: &mut Home, app: App, plan: &Value) -> Option<Version> {
    let unchanged = || Some(home.read_truth().running(app)?.version);
    Version::find(app, text(&plan["images"][0]["to"])).or_else(unchanged)
}

fn install(home: &mut Home, app: App) {
    let version = home.model.app(app).version.unwrap_or(Version::FIRST);
    let compose = publish(home, app, version);
    let request = json!({ "name": app.name(), "compose": compose, "access": { "who": "Everyone" } });
    let plan = home.send("POST", "/hearth/v1/plan", &request);
    let has_obstacle = ["problems", "conflicts"].iter().any(|list| !entries(&plan.body[*list]).is_empty());
    let is_accepted = home.send("POST", "/hearth/v1/install", &request).is_success;
    if compare(home, app, AppAction::Install, plan.is_success && !has_obstacle, is_accepted) {
        let version = Version::find(app, text(&plan.body["app"]["spec"]["compose"]));
        home.model.app(app).is_removed = false;
        promise(home, app, Promise { action: AppAction::Install, version, data: Data::Kept, restore: None });
    }
}

fn update(home: &mut Home, app: App, version: Version) {
    let Some(stored) = home.find(&app.path()) else { return };
    let (mut spec, action) = (stored["spec"].clone(), AppAction::Update(version));
    spec["compose"] = publish(home, app, version).into();
    let Some(plan) = plan_and_send(home, app, action, "update", json!({ "spec": spec })) else { return };
    home.model.app(app).version = Some(version);
    let version = planned_version(home, app, &plan);
    promise(home, app, Promise { action, version, data: Data::Kept, restore: None });
}

fn roll_back(home: &mut Home, app: App) {
    let action = AppAction::RollBack;
    let Some(plan) = plan_and_send(home, app, action, "rollback", json!({})) else { return };
    // The repository still declares its value.
    if app != App::Blog {
        home.model.app(app).color = None;
    }
    let data = if plan["snapshot"].is_null() { Data::Kept } else { Data::Replaced };
    let version = planned_version(home, app, &plan);
    promise(home, app, Promise { action, version, data, restore: None });
}

fn uninstall(home: &mut Home, app: App, action: AppAction) {
    let flags = if action == AppAction::UninstallWithData { "--data --yes" } else { "--yes" };
    let command = format!("uninstall {} {flags}", app.name());
    let plan = home.run_command(&format!("{command} --dry-run"));
    let is_accepted = home.run_command(&format!("{command} --wait=false")).is_success;
    if compare(home, app, action, plan.is_success, is_accepted) {
        let data = if plan.json["items"][0]["deletesData"] == true { Data::Deleted } else { Data::Kept };
        let model = home.model.app(app);
        (model.is_removed, model.color) = (true, None);
        promise(home, app, Promise { action, version: None, data, restore: None });
    }
}

fn restore_removed(home: &mut Home, app: App) {
    let (status, name) = (home.get("/hearth/v1/recover"), format!("household/{}", app.name()));
    let is_offered = |instance: &&Value| instance["deleted"] == true && instance["app"] == name.as_str();
    let Some(instance) = entries(&status["instances"]).iter().find(is_offered) else { return };
    let response = home.send("POST", "/hearth/v1/recover/adopt", &json!({ "items": [instance["name"]] }));
    if response.is_success && entries(&response.body["refused"]).is_empty() {
        home.model.app(app).is_removed = false;
        let action = AppAction::RestoreRemoved;
        promise(home, app, Promise { action, version: None, data: Data::Kept, restore: None });
    } else if home.model.is_calm() {
        home.report(format!(
            "plans: {app:?} is offered as removed, but its restore fails: {}",
            response.body
        ));
    }
}

fn restore_backup(home: &mut Home, app: App) {
    let (command, action) = (format!("backup restore app/{}", app.name()), AppAction::RestoreBackup);
    if !home.run_command(&format!("{command} --dry-run")).is_success {
        return;
    }
    let restores = format!("{KINDS}/restores");
    let earlier = home.get(&restores);
    let is_accepted = home.run_command(&format!("{command} --yes --no-wait")).is_success;
    if !compare(home, app, action, true, is_accepted) {
        return;
    }
    let name = |restore: &Value| text(&restore["metadata"]["name"]).to_owned();
    let earlier = Vec::from_iter(entries(&earlier["items"]).iter().map(name));
    let restore = entries(&home.get(&restores)["items"]).iter().map(name).find(|it| !earlier.contains(it));
    let is_calm = home.model.is_calm();
    let model = home.model.app(app);
    (model.is_removed, model.color) = (false, None);
    model.is_restore_disturbed |= !is_calm || model.backed_up.is_none();
    if let Some(version) = model.backed_up {
        promise(home, app, Promise { action, version: Some(version), data: Data::Replaced, restore });
    }
}

pub(super) fn back_up(home: &mut Home) {
    let (truth, is_calm) = (home.read_truth(), home.model.is_calm());
    let backup = json!({
        "apiVersion": "hearth.dev/v1", "kind": "Backup", "metadata": { "generateName": "backup-" },
        "spec": { "target": "nas" },
    });
    if !home.send("POST", &format!("{KINDS}/backups"), &backup).is_success {
        return;
    }
    home.model.is_backup_disturbed = !is_calm;
    for app in App::ALL {
        let version = truth.running(app).map(|service| service.version);
        home.model.app(app).backed_up = version.filter(|version| is_calm && !version.is_broken());
    }
}

pub(super) fn push(home: &mut Home, commit: Commit) {
    let blog = home.model.app(App::Blog);
    match commit {
        Commit::Update(version) => blog.version = Some(version),
        Commit::Configure(color) => blog.color = Some(color),
        Commit::Invalid => {}
    }
    let (version, color) = (blog.version.unwrap_or(Version::FIRST), blog.color.unwrap_or_default());
    home.model.is_commit_invalid = commit == Commit::Invalid;
    let state = if commit == Commit::Invalid { "Sleeping" } else { "Running" };
    let manifest = json!({
        "apiVersion": "hearth.dev/v1", "kind": "App", "metadata": { "name": "blog", "namespace": "household" },
        "spec": { "compose": publish(home, App::Blog, version), "values": values(color), "state": state },
    });
    home.simulation.machine.push_commit(SAMPLE_REPOSITORY, "main", &[("blog.yaml", &manifest.to_string())]);
}
