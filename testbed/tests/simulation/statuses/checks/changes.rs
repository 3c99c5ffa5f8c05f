//! Every accepted change has taken effect, or is shown as waiting with its reason.

use hearth_backends::placement::Place;
use serde_json::Value;

use super::{Home, Reports, Truth, describe_status, is_waiting};
use crate::statuses::action::{App, Permission, Version};
use crate::statuses::client::{entries, text};
use crate::statuses::truth::Service;

pub(super) fn check(home: &mut Home, reports: &Reports, truth: &Truth) {
    for app in App::ALL {
        let missing = match reports.apps.get(&app) {
            Some(stored) if is_waiting(stored) => continue,
            Some(stored) => list_missing(home, reports, truth, app, stored),
            None => check_absent(home, truth, app).into_iter().collect(),
        };
        let status = reports.apps.get(&app).map(describe_status).unwrap_or_default();
        for change in missing {
            home.report(format!("changes: {app:?} {change}, but its status is: {status}"));
        }
    }
    let permitted = match home.model.permission {
        Permission::None => None,
        Permission::Read => Some(false),
        Permission::Write => Some(true),
    };
    let actual = truth.connect("anna");
    if actual != permitted && !is_waiting(&reports.share) {
        home.report(format!("changes: Anna's write access is {actual:?} instead of {permitted:?}"));
    }
}

fn check_absent(home: &mut Home, truth: &Truth, app: App) -> Option<String> {
    let model = home.model.app(app);
    if truth.services.contains_key(&app) {
        return Some("has a container".into());
    }
    (!model.is_removed && !model.is_restore_disturbed).then(|| "doesn't exist".into())
}

/// The changes that have not taken effect.
fn list_missing(home: &mut Home, reports: &Reports, truth: &Truth, app: App, stored: &Value) -> Vec<String> {
    let (model, spec, mut missing) = (home.model.app(app).clone(), &stored["spec"], Vec::new());
    if model.is_removed {
        missing.push("was uninstalled".to_owned());
    }
    if truth.running(app).is_some() != reports.should_run(app) {
        missing.push(format!("is not {}", text(&spec["state"])));
    }
    let place = spec["storage"].as_str().map_or(Place::DataDirectory, |disk| Place::Disk(disk.into()));
    if truth.machine.place_of(&model.instance).is_some_and(|actual| actual != place) {
        missing.push(format!("has not moved to {place:?}"));
    }
    let Some(service) = truth.running(app) else { return missing };
    missing.extend(check_version(app, stored, service));
    let waiting = entries(&stored["status"]["heldVersion"]["waitingChanges"]);
    let waits = |field: &str| waiting.iter().any(|change| text(change).contains(field));
    if service.has_folder == entries(&spec["permissions"]["folders"]).is_empty() && !waits("permissions") {
        missing.push(format!("has the folder: {}", service.has_folder));
    }
    if app == App::Blog && !entries(&reports.overview["unapplied"]).is_empty() {
        return missing;
    }
    if model.color.is_some_and(|color| color.to_string() != service.color) && !waits("COLOR") {
        missing.push(format!("has the color {} instead of {:?}", service.color, model.color));
    }
    if app == App::Blog && model.version != Version::find(app, text(&spec["compose"])) {
        missing.push(format!("lacks the pushed {:?}", model.version));
    }
    missing
}

/// Another version than the declared one may only run if the status says so.
fn check_version(app: App, stored: &Value, service: &Service) -> Option<String> {
    let (status, running) = (&stored["status"], service.version);
    if status["version"] != running.0.to_string().as_str() {
        return Some(format!("runs {running:?} and not the reported version {}", status["version"]));
    }
    let declared = Version::find(app, text(&stored["spec"]["compose"]));
    let is_shown = Version::find(app, text(&status["heldVersion"]["running"])) == Some(running)
        || status["heldVersion"]["running"] == status["version"];
    (declared != Some(running) && !is_shown).then(|| format!("runs {running:?} instead of {declared:?}"))
}
