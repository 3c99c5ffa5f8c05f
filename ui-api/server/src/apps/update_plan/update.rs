//! The plan of an update: how the App that would be written differs from what runs.

use hearth_api::update::{ImageChange, Requests, UpdateOptions, UpdatePlan};
use hearth_controllers::apps::app::{compose_warnings, outline};
use hearth_controllers::apps::database::find_hazard;
use hearth_kinds::app::{AppData, DataClass, UpdatePhase, UpdateStatus, UpdateTrigger};
use hearth_kinds::revision::RevisionImage;
use hearth_kinds::{App, Power, Revision};
use hearth_meta::labels::{
    DECLARED_IN, MIGRATION_REQUESTED_AT, PACKAGE_VERSION, PULL_REQUESTED_AT, RECONCILE_REQUESTED_AT,
    RETRY_REQUESTED_AT, TRIAL_REQUESTED_AT,
};
use hearth_meta::{Problem, Text, Timestamp, text};
use kube::ResourceExt;
use serde_json::json;

use super::{InstalledApp, References, image_changes, references};
use crate::apps::install::versions::installed_package_version;

pub(crate) struct Update<'a> {
    pub(crate) installed: &'a InstalledApp,
    /// The App as it would be stored.
    pub(crate) target: &'a App,
    pub(crate) options: &'a UpdateOptions,
}

impl Update<'_> {
    pub(crate) fn plan(&self, now: Timestamp) -> UpdatePlan {
        let (images, data) = outline(self.target).map(|outline| (outline.images, outline.data)).unzip();
        let mut plan = UpdatePlan {
            generation: self.installed.app.metadata.generation.unwrap_or_default(),
            spec: json!(self.target.spec),
            is_retry: self.retried().is_some(),
            ..UpdatePlan::default()
        };
        if let Some(current) = self.installed.current_revision().filter(|_| !self.stays_undone()) {
            // The images of a package folder are known only to the controller.
            let images = images.or_else(|| self.retried_revision().map(references));
            self.add_versions(&mut plan, current, &images.unwrap_or_else(|| references(current)));
        }
        plan.has_changes =
            self.is_edited() || self.reads_folder() || plan.is_retry || !plan.change.images.is_empty();
        plan.change.data = self.existing_data(&data.unwrap_or_default());
        plan.change.requests = self.requests(&plan, now);
        plan.change.notes = self.notes(&plan);
        plan.change.problems.extend(self.check_manifest(&plan).or_else(|| check_downgrade(&plan)));
        self.add_hazards(&mut plan);
        plan
    }

    fn is_edited(&self) -> bool {
        let installed = &self.installed.app;
        self.target.spec != installed.spec
            || package_version(self.target) != package_version(installed)
            || installed_package_version(self.target) != installed_package_version(installed)
    }

    /// The folder may contain a new version although its path is the same.
    fn reads_folder(&self) -> bool {
        self.target.spec.package.is_some()
    }

    fn pulls_tags(&self) -> bool {
        self.options.spec.is_none() || self.reads_folder()
    }

    fn held(&self) -> Option<&UpdateStatus> {
        self.installed.status.update.as_ref().filter(|update| update.held)
    }

    /// A version that is held back is tried again only if there is nothing else to install.
    fn retried(&self) -> Option<&UpdateStatus> {
        let has_newer = self.pulls_tags() && self.installed.status.available.is_some();
        self.held().filter(|_| !self.is_edited() && !has_newer)
    }

    fn retried_revision(&self) -> Option<&Revision> {
        let update = self.retried()?;
        self.installed.revision(match (update.trigger, update.phase) {
            (UpdateTrigger::Rollback, UpdatePhase::Succeeded) => &update.from_revision,
            _ => update.to_revision.as_ref()?,
        })
    }

    /// A new setting does not install a version that a user has undone.
    fn stays_undone(&self) -> bool {
        let images = |app| outline(app).map(|outline| outline.images);
        self.held().is_some_and(|update| update.trigger == UpdateTrigger::Rollback)
            && self.is_edited()
            && !self.pulls_tags()
            && images(self.target) == images(&self.installed.app)
    }

    fn known_builds(&self) -> &[RevisionImage] {
        let available = self.installed.status.available.as_ref().filter(|_| self.pulls_tags());
        let held = self.retried_revision().map(|revision| &revision.spec.images);
        held.or(available.map(|available| &available.images)).map_or(&[], Vec::as_slice)
    }

    fn add_versions(&self, plan: &mut UpdatePlan, current: &Revision, images: &References) {
        // The pull also installs a database image that was held back, although only another image is newer.
        let held = self.held().filter(|update| self.pulls_tags() && !update.hazards.is_empty());
        let builds = [self.known_builds(), held.map_or(&[][..], |update| &update.held_images[..])].concat();
        plan.change.images = image_changes(current, images, &builds);
        if let Some(version) = package_version(self.target) {
            plan.change.to_version = Some(version.clone());
            plan.change.from_version = match self.held().or(self.installed.unfinished_update()) {
                Some(_) => self.installed.version_of(current),
                None => package_version(&self.installed.app).cloned(),
            };
        }
        if self.is_edited() && replaced_images(plan).any(|(_, from, to)| from != to) {
            let revisions = || self.installed.revisions.iter();
            // Settings make Revisions too, also after a newer version has failed.
            let of_current = revisions().filter(|revision| references(revision) == references(current));
            let first = of_current.map(|revision| revision.spec.number).min();
            let earlier = revisions().filter(|it| Some(it.spec.number) < first && references(it) == *images);
            plan.earlier_revision = earlier.max_by_key(|it| it.spec.number).map(ResourceExt::name_any);
        }
    }

    /// The directories that the app has now, with the classes of the new version.
    fn existing_data(&self, declared: &[AppData]) -> Vec<AppData> {
        let existing = self.installed.status.data.iter();
        existing.map(|old| declared.iter().find(|new| new.path == old.path).unwrap_or(old).clone()).collect()
    }

    fn requests(&self, plan: &UpdatePlan, now: Timestamp) -> Requests {
        let requests = [
            (PULL_REQUESTED_AT, self.pulls_tags()),
            (RECONCILE_REQUESTED_AT, self.reads_folder()),
            (RETRY_REQUESTED_AT, plan.is_retry),
            (MIGRATION_REQUESTED_AT, self.options.migrate),
            (TRIAL_REQUESTED_AT, self.options.try_on_copy),
        ];
        let needed = requests.into_iter().filter(|(_, is_needed)| *is_needed);
        needed.map(|(name, _)| (name.to_owned(), now.to_string())).collect()
    }

    fn add_hazards(&self, plan: &mut UpdatePlan) {
        if !plan.change.data.is_empty() {
            plan.hazards = replaced_images(plan)
                .filter_map(|(service, from, to)| find_hazard(service, from, to))
                .collect();
        }
        for hazard in plan.hazards.iter().filter(|hazard| !hazard.can_migrate) {
            plan.change.problems.push(Problem::new("hazards", &hazard.message));
        }
        // The last attempt has read the images themselves. A user may have removed the danger since.
        if let Some(last) = self.retried().filter(|last| !last.hazards.is_empty()) {
            plan.hazards.clone_from(&last.hazards);
        }
        if !self.options.migrate && plan.hazards.iter().any(|hazard| hazard.can_migrate) {
            let message =
                text!(MigrationNeedsConsent, "a database migration is required and needs your confirmation");
            plan.change.problems.push(Problem::new("migrate", message));
        }
    }

    /// The file would put the old images back, on the data of the new ones.
    fn check_manifest(&self, plan: &UpdatePlan) -> Option<Problem> {
        let file = self.installed.app.annotations().get(DECLARED_IN)?;
        let message = text!(
            VersionDeclaredInManifest,
            "is declared in {file} in the manifest folder; change the version there"
        );
        (self.is_edited() && !plan.change.images.is_empty()).then(|| Problem::new("spec", message))
    }

    fn notes(&self, plan: &UpdatePlan) -> Vec<Text> {
        let known = compose_warnings(&self.installed.app);
        let mut notes = compose_warnings(self.target);
        // Only the author of a compose file can act on its warnings.
        notes.retain(|warning| self.options.spec.is_some() && !known.contains(warning));
        if let Some(package) = &self.target.spec.package {
            notes.push(text!(
                PackageReadAgain,
                "The server will reload {path}; changes to it are not shown here.",
                path = package.path
            ));
        }
        if let Some(cause) = self.retried().and_then(|last| last.message.as_ref()) {
            notes.push(text!(LastAttemptEnded, "The last attempt failed: {cause}"));
        } else if self.held().is_some() && self.pulls_tags() && !self.is_edited() {
            notes.extend(self.installed.status.available.iter().filter_map(|it| it.message.clone()));
        }
        if self.retried().is_some_and(|last| last.undo_until.is_some()) {
            notes.push(text!(
                StartsOnPresentData,
                "The app will start with the current data. To restore the data that was set aside, roll back a second time."
            ));
        }
        if self.stays_undone() {
            notes.push(text!(UndoneStaysHeld, "The version that was rolled back is still on hold."));
        }
        if self.options.try_on_copy && plan.is_update() {
            notes.push(text!(
                TriedOnCopyFirst,
                "The new version will run on a copy of the app's data first. The app is updated only after you confirm."
            ));
        }
        if self.target.spec.state == Power::Stopped && plan.is_update() {
            notes.push(text!(
                TestedAtNextStart,
                "The app is stopped. The new version will be tested when you start the app."
            ));
        }
        notes
    }
}

fn check_downgrade(plan: &UpdatePlan) -> Option<Problem> {
    let revision = plan.earlier_revision.as_ref()?;
    let message = text!(
        NamesEarlierVersion,
        "specifies an older version, which may not be compatible with the current data; roll back to {revision} instead"
    );
    (!plan.change.paths_of(DataClass::State).is_empty()).then(|| Problem::new("spec", message))
}

fn package_version(app: &App) -> Option<&String> {
    app.annotations().get(PACKAGE_VERSION)
}

/// The service, and its old and new reference.
fn replaced_images(plan: &UpdatePlan) -> impl Iterator<Item = (&String, &String, &String)> {
    let images = plan.change.images.iter();
    images.filter_map(|ImageChange { service, from, to }| Some((service, from.as_ref()?, to.as_ref()?)))
}
