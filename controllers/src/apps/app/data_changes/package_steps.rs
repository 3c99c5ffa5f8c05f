//! Finds the steps that a package requires before an update, for updates that don't go through the App Store's plan.

use hearth_charts::package::{PACKAGE_FILE, PackageFile, embedded_packages, version_order};
use hearth_kinds::App;
use hearth_meta::labels::{PACKAGE, PACKAGE_ORIGIN};
use hearth_meta::{Text, text};
use serde_json::Value;

use super::DataChange;
use crate::apps::app::observe::AppObservation;
use crate::apps::app::render::Rendering;

/// The ID that confirms the step for packages older than this version.
pub fn package_step_id(older_than: &str) -> String {
    DataChange::new(&("confirmUpdates", older_than), Text::default()).id
}

pub(super) fn find_changes(rendering: &Rendering<'_>, observed: &AppObservation) -> Option<Vec<DataChange>> {
    let current = observed.updates.journal.current.as_ref();
    let installed = current.filter(|it| rendering.version.is_other_release(it))?.package_version.as_ref()?;
    let steps = find_package(rendering.app(), observed)?.spec.confirm_updates.into_iter();
    let due = steps.filter(|step| version_order(installed) < version_order(&step.older_than));
    let changes = due.map(|step| {
        let description = text!(
            PackageStepDue,
            "the package requires a step before this update: {step}",
            step = step.reason.trim_end_matches('.').to_owned()
        );
        DataChange { id: package_step_id(&step.older_than), description }
    });
    Some(changes.collect())
}

/// The controller knows package directories and the built-in packages, but no other catalogs.
fn find_package(app: &App, observed: &AppObservation) -> Option<PackageFile> {
    if app.spec.package.is_some() {
        return PackageFile::parse(&String::from_utf8_lossy(observed.files.get(PACKAGE_FILE)?)).ok();
    }
    let origin = app.metadata.annotations.as_ref().and_then(|all| all.get(PACKAGE_ORIGIN));
    let origin: Value = origin.and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default();
    let name = app.metadata.labels.as_ref()?.get(PACKAGE).filter(|_| origin["catalogSource"].is_null())?;
    PackageFile::parse(embedded_packages().iter().find(|it| it.name == name)?.package).ok()
}
