//! A dry run and the real operation agree on success, version and deletions.

use hearth_backends::volumes::DataDir;

use super::{Home, Reports, Truth, describe_status};
use crate::statuses::action::{App, AppAction, Version};
use crate::statuses::client::KINDS;
use crate::statuses::model::{Data, Promise};

pub(super) fn check(home: &mut Home, reports: &Reports, truth: &Truth) {
    for app in App::ALL {
        let Some(promise) = home.model.app(app).promise.take() else { continue };
        let differences = [
            check_restore(home, &promise),
            check_version(home, reports, truth, app, &promise),
            check_data(home, truth, app, &promise),
        ];
        for difference in differences.into_iter().flatten() {
            home.report(format!("plans: after {:?} of {app:?}, {difference}", promise.action));
        }
    }
}

pub(super) fn read_mark(truth: &Truth, instance: &str) -> Option<String> {
    truth.machine.read_data(&DataDir { instance: instance.into(), path: "data".into() }).remove("mark")
}

fn check_restore(home: &mut Home, promise: &Promise) -> Option<String> {
    let restore = home.get(&format!("{KINDS}/restores/{}", promise.restore.as_ref()?));
    (restore["status"]["phase"] != "Succeeded")
        .then(|| format!("the restore is {}", describe_status(&restore)))
}

fn check_version(
    home: &mut Home,
    reports: &Reports,
    truth: &Truth,
    app: App,
    promise: &Promise,
) -> Option<String> {
    if !reports.should_run(app) {
        return None;
    }
    let running = truth.running(app).map(|service| service.version);
    // No plan can know that a new version will fail.
    let may_update = matches!(promise.action, AppAction::Update(_) | AppAction::Install);
    if may_update && promise.version.is_some_and(Version::is_broken) {
        home.model.app(app).has_failed_update = running != promise.version;
        return None;
    }
    let is_kept = running.is_some() && promise.version.is_none_or(|version| Some(version) == running);
    (!is_kept).then(|| format!("{running:?} runs instead of {:?}", promise.version))
}

fn check_data(home: &mut Home, truth: &Truth, app: App, promise: &Promise) -> Option<String> {
    let model = home.model.app(app);
    let (written, found) = (model.mark.as_ref()?, read_mark(truth, &model.instance));
    let is_kept = match promise.data {
        Data::Kept => found.as_ref() == Some(written),
        Data::Replaced => found.as_ref() != Some(written),
        Data::Deleted => found.is_none(),
    };
    (!is_kept).then(|| format!("the data is not {:?}", promise.data))
}
