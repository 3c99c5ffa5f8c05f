//! Every issue describes a real fault, and every real fault has exactly one issue that names the right thing.

use regex::Regex;

use super::{Home, Reports, Truth, describe_issue};
use crate::statuses::action::{App, Fault, Permission, Version};
use crate::statuses::client::text;
use crate::statuses::model::DiskState;

/// The name of its rule in `scenario.toml`, and the app that it concerns.
type RealFault = (&'static str, Option<App>);

pub(super) fn check(home: &mut Home, reports: &Reports, truth: &Truth) {
    let mut faults = list_server_faults(home);
    App::ALL.into_iter().for_each(|app| faults.extend(list_app_faults(home, reports, truth, app)));
    let issues = Vec::from_iter(reports.issues().iter().map(describe_issue));
    let (mut unexplained, mut violations) = (issues.clone(), Vec::new());
    for (name, app) in &faults {
        let rule = &home.scenario.faults[*name];
        let pattern = Regex::new(&rule.issue.replace("APP", app.map_or("", App::name))).unwrap();
        unexplained.retain(|issue| !pattern.is_match(issue));
        let hides = |(other, of): &RealFault| {
            rule.hidden_by.iter().any(|it| it == other) && (of.is_none() || of == app)
        };
        let count = issues.iter().filter(|issue| pattern.is_match(issue)).count();
        if count > 1 || count == 0 && !rule.is_optional && !faults.iter().any(hides) {
            violations.push(format!("{name} {} has {count} issues", app.map_or("", App::name)));
        }
    }
    violations.extend(unexplained.iter().map(|issue| format!("no real fault explains {issue}")));
    for app in App::ALL {
        let is_down = reports.should_run(app) && !truth.opens(app);
        // A user who has paused an app may also have stopped it.
        if is_down && !home.model.app(app).is_paused && reports.issues_of(app).next().is_none() {
            violations.push(format!("{app:?} can't be opened, but no issue affects it"));
        }
    }
    violations.into_iter().for_each(|violation| home.report(format!("issues: {violation}")));
}

fn list_server_faults(home: &Home) -> Vec<RealFault> {
    let model = &home.model;
    let faults = [
        ("DockerDown", model.has(Fault::DockerDown)),
        ("RegistryDown", model.has(Fault::RegistryDown)),
        ("SambaStopped", model.has(Fault::SambaStopped)),
        ("GitDown", model.has(Fault::GitDown)),
        ("TargetAway", model.has(Fault::TargetAway)),
        ("DriveUnplugged", model.has(Fault::DriveUnplugged) && model.disk == DiskState::Mounted),
        ("DiskEjected", model.disk == DiskState::Ejected),
        ("DiskRemoved", model.disk == DiskState::Removed),
        ("DeliveryFailed", home.chat.lock().unwrap().has_refused_last),
        ("CommitInvalid", model.is_commit_invalid),
        ("BackupDisturbed", model.is_backup_disturbed),
        ("PhoneBlocked", model.permission != Permission::Write || model.is_folder_renamed),
    ];
    faults.into_iter().filter_map(|(name, is_real)| is_real.then_some((name, None))).collect()
}

fn list_app_faults(home: &mut Home, reports: &Reports, truth: &Truth, app: App) -> Vec<RealFault> {
    let is_hanging = home.model.has(Fault::AppHangs(app));
    let (model, service) = (home.model.app(app), truth.services.get(&app));
    let declared = reports.apps.get(&app).and_then(|it| Version::find(app, text(&it["spec"]["compose"])));
    let faults = [
        ("AppHangs", truth.running(app).is_some_and(|it| is_hanging || it.version.is_broken())),
        ("UpdateFailed", model.has_failed_update),
        ("VersionNotRunning", declared.is_some() && declared != service.map(|it| it.version)),
        ("Paused", model.is_paused),
        ("RestoreDisturbed", model.is_restore_disturbed),
    ];
    faults.into_iter().filter_map(|(name, is_real)| is_real.then_some((name, Some(app)))).collect()
}
