//! Plans and starts the update or the rollback of an app, with the rights of the caller. See [`crate::apps::update_plan`].

use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::{Extension, Json};
use hearth_api::install::{InstallPlan, PlanRequest};
use hearth_api::object_diff;
use hearth_api::update::{RollbackOptions, RollbackPlan, UpdateOptions, UpdatePlan, VersionChange};
use hearth_controllers::apps::app::kept_compose_files;
use hearth_engine::controller::spec_hash;
use hearth_engine::{Key, Object, WriteError};
use hearth_kinds::App;
use hearth_kinds::app::DataClass;
use hearth_meta::{KindInfo, Problem, Text, text};
use hearth_wire::{AccessRequest, ApiError, Caller};
use serde_json::json;

use super::install::{check_right_to_secrets, observer, rejection, unavailable, write_error};
use crate::apps::install::origin;
use crate::apps::install::source::Source;
use crate::apps::install::upgrade;
use crate::apps::install::versions;
use crate::apps::update_plan::update::Update;
use crate::apps::update_plan::{InstalledApp, cautions, release_notes, rollback};
use crate::endpoint::JsonBody;
use crate::http::machine_backends;
use crate::http::state::{ServerAccess, ServerAuthorizer};

/// A plan does not wait for millions of files. The update measures them in any case.
const MEASURE_TIMEOUT: Duration = Duration::from_secs(3);

pub(super) async fn update(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Path((namespace, name)): Path<(String, String)>,
    body: JsonBody<UpdateOptions>,
) -> Result<Json<UpdatePlan>, ApiError> {
    let app = WritableApp::find(&authorizer, &caller, &namespace, &name)?;
    let options = body.parse()?;
    let (package, texts) = app.plan_package(&options).await?.unzip();
    let (planned, spec) = (package.as_ref().map(|package| package.app.clone()), options.spec.clone());
    let edit = move |object: &mut Object| {
        planned.iter().for_each(|planned| upgrade::apply_to(planned, object));
        object.body.extend(spec.clone().map(|spec| ("spec".to_owned(), spec)));
    };
    let mut plan = app.plan_update(edit.clone(), package.as_ref(), &options).await?;
    let PackageTexts { release_notes, confirmations } = texts.unwrap_or_default();
    (plan.release_notes, plan.confirmations) = (release_notes, confirmations);
    plan.change.notes.extend(cautions::about_collation(app.access.store(), &app.installed.app, &plan.change));
    plan.change.notes.extend(cautions::about_dns(&app.installed.app).filter(|_| plan.has_changes));
    if options.dry_run {
        app.measure(&mut plan).await;
        plan.release_links = app.find_release_links(&plan.change).await;
        return Ok(Json(plan));
    }
    check_approved(&plan.change, options.digest.as_ref())?;
    check_confirmed(&plan, &options)?;
    if let Some(package) = &package {
        let saved =
            upgrade::save_secrets(app.access.store(), package, &app.access.write_options(false)).await;
        saved.map_err(|error| write_error(error, "Secret", &name, &app.access))?;
    }
    app.start(&plan.change, edit).await?;
    Ok(Json(plan))
}

pub(super) async fn roll_back(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    Path((namespace, name)): Path<(String, String)>,
    body: JsonBody<RollbackOptions>,
) -> Result<Json<RollbackPlan>, ApiError> {
    let app = WritableApp::find(&authorizer, &caller, &namespace, &name)?;
    let options = body.parse()?;
    let mut plan = rollback::plan(&app.installed, &options, app.access.store().clock().now());
    if options.keep_data {
        plan.change.notes.extend(cautions::about_collation(
            app.access.store(),
            &app.installed.app,
            &plan.change,
        ));
    }
    plan.change.notes.extend(cautions::about_dns(&app.installed.app).filter(|_| !plan.is_current));
    if plan.snapshot.is_some() {
        let catalog = app.access.state().catalog.list(app.access.store()).await;
        let entry = crate::apps::install::versions::find_entry(&catalog, &app.installed.app);
        let notes = entry.into_iter().flat_map(|(_, entry)| &entry.package.file.spec.restore_notes);
        plan.change.notes.extend(notes.map(Text::verbatim));
    }
    if !options.dry_run {
        check_approved(&plan.change, options.digest.as_ref())?;
        app.start(&plan.change, |_| {}).await?;
    }
    Ok(Json(plan))
}

fn outdated() -> Text {
    text!(
        UpdatePlanOutdated,
        "the app or its package has changed since the plan was created; review the plan again"
    )
}

fn check_approved(change: &VersionChange, approved: Option<&String>) -> Result<(), ApiError> {
    if approved.is_some_and(|approved| *approved != change.digest) {
        return Err(ApiError::new(StatusCode::CONFLICT, "Conflict", outdated()));
    }
    if change.problems.is_empty() { Ok(()) } else { Err(rejection(&change.problems)) }
}

/// The plan's digest is the confirmation, because clients of every release can send it.
fn check_confirmed(plan: &UpdatePlan, options: &UpdateOptions) -> Result<(), ApiError> {
    if plan.confirmations.is_empty() || options.digest.is_some() {
        return Ok(());
    }
    let steps = plan.confirmations.join(" ");
    let message =
        format!("is required to confirm this update; get it with dryRun. Before you update: {steps}");
    Err(rejection(&[Problem::new("digest", message)]))
}

/// What a package says about the update to it.
#[derive(Default)]
struct PackageTexts {
    release_notes: Option<String>,
    confirmations: Vec<String>,
}

/// An App that the caller may read and change.
struct WritableApp<'a> {
    access: ServerAccess,
    kind: &'a KindInfo,
    stored: Arc<Object>,
    installed: InstalledApp,
}

impl<'a> WritableApp<'a> {
    fn find(
        authorizer: &'a ServerAuthorizer,
        caller: &Caller,
        namespace: &str,
        name: &str,
    ) -> Result<Self, ApiError> {
        let kind = authorizer.kinds().find(|kind| kind.kind == "App").ok_or_else(ApiError::path_not_found)?;
        let right = |verb| AccessRequest::for_kind(verb, kind, namespace, name);
        caller.check(&right("get"))?;
        let access = authorizer.authorize(caller, &right("patch"))?;
        let stored = access.store().get(&Key::of::<App>(namespace, name));
        let stored = stored.ok_or_else(|| ApiError::not_found(kind, name))?;
        if stored.is_terminating() {
            return Err(ApiError::conflict(kind, name, &text!(ObjectBeingDeleted, "it is being deleted")));
        }
        let dependents = access.store().dependents(stored.uid());
        let of_kind = |kind: &'static str| dependents.iter().filter(move |object| object.kind == kind);
        let app = parse_app(&stored)?;
        let installed = InstalledApp {
            status: app.status.clone().unwrap_or_default(),
            app,
            revisions: of_kind("Revision").filter_map(|object| object.typed().ok()).collect(),
            snapshots: of_kind("Snapshot").filter_map(|object| object.typed().ok()).collect(),
        };
        Ok(Self { access, kind, stored, installed })
    }

    async fn find_package(&self, options: &UpdateOptions) -> Result<Option<Source>, ApiError> {
        if options.spec.is_some() {
            return Ok(None);
        }
        let (app, catalog) =
            (&self.installed.app, self.access.state().catalog.list(self.access.store()).await);
        if !options.catalog {
            let found = app.status.as_ref().and_then(|status| status.available.as_ref()?.tag.clone());
            return Ok(versions::find_newer(&catalog, app, found.as_slice()));
        }
        let entry = versions::find_entry(&catalog, app);
        let missing =
            || rejection(&[Problem::new("catalog", "has no package of this app; use a compose file")]);
        entry.map(|(name, entry)| Some(Source::of_entry(name, entry))).ok_or_else(missing)
    }

    /// The version of the catalog and its release notes, if the update takes it.
    async fn plan_package(
        &self,
        options: &UpdateOptions,
    ) -> Result<Option<(InstallPlan, PackageTexts)>, ApiError> {
        let Some(source) = self.find_package(options).await? else { return Ok(None) };
        let namespace = self.stored.key().namespace;
        check_right_to_secrets(self.access.caller(), &namespace)?;
        let (answers, grants) = (options.answers.clone(), options.grants.clone());
        let request = PlanRequest { answers, grants, ..PlanRequest::default() };
        let observer = observer(&self.access, &namespace);
        let installed = self.find_original().await?;
        let plan = upgrade::prepare(&observer, &source, &installed, &request).await;
        let mut plan = plan.map_err(|error| unavailable(&error))?;
        let confirmations = upgrade::confirm_steps(&mut plan, &source, &installed);
        let texts = PackageTexts { release_notes: source.package.file.spec.release_notes, confirmations };
        Ok(Some((plan, texts)))
    }

    /// The App with a record of the compose file that was edited. Its kept versions may still have that file.
    async fn find_original(&self) -> Result<App, ApiError> {
        let mut app = self.installed.app.clone();
        if origin::lacks_original(&app) && self.access.state().machine.is_some() {
            let machine = machine_backends::backends(&self.access, self.stored.node())?;
            let files = machine.instance_files.load_files(self.stored.uid()).await;
            let files = files.map_err(|error| unavailable(&error.into()))?.unwrap_or_default();
            origin::add_original(&mut app, &kept_compose_files(&files));
        }
        Ok(app)
    }

    async fn plan_update(
        &self,
        edit: impl Fn(&mut Object) + Send + Sync + 'static,
        package: Option<&InstallPlan>,
        options: &UpdateOptions,
    ) -> Result<UpdatePlan, ApiError> {
        let mut plan = UpdatePlan { has_changes: true, ..UpdatePlan::default() };
        match self.write(edit, true).await {
            Ok(target) => {
                let update = Update { installed: &self.installed, target: &parse_app(&target)?, options };
                plan = update.plan(self.access.store().clock().now());
                let [old, new] = [&self.stored, &target].map(|object| json!({ "spec": object.spec() }));
                plan.differences = object_diff::diff(&old, &new, self.kind);
            }
            // The plan still has to list the questions and grants that would make the spec valid.
            Err(WriteError::Invalid(problems)) => plan.change.problems = problems,
            Err(error) => return Err(ApiError::from_write_error(error, self.kind, self.stored.name())),
        }
        let package_digest = package.map(|package| &package.digest);
        plan.change.digest =
            spec_hash(&(self.stored.uid(), self.stored.spec(), package_digest, plan.is_retry));
        if let Some(package) = package.cloned() {
            (plan.grants, plan.questions) = (package.grants, package.questions);
            let is_listed = |note: &Text| plan.grants.iter().any(|grant| note.has_part(&grant.sentence));
            plan.change.notes.extend(package.notes.into_iter().filter(|note| !is_listed(note)));
            plan.change.problems.extend(package.problems);
        }
        Ok(plan)
    }

    async fn measure(&self, plan: &mut UpdatePlan) {
        let paths = plan.change.paths_of(DataClass::State);
        let is_copied = !paths.is_empty() && !plan.change.images.is_empty() && plan.is_update();
        let backends = crate::http::machine_backends::find_backends(&self.access, self.stored.node());
        let Some(backends) = backends.ok().filter(|_| is_copied) else { return };
        let estimate = backends.snapshots.measure(self.stored.uid(), &paths);
        if let Ok(Ok(estimate)) = tokio::time::timeout(MEASURE_TIMEOUT, estimate).await {
            (plan.snapshot_bytes, plan.free_bytes) = (Some(estimate.data_bytes), Some(estimate.free_bytes));
            plan.change.problems.extend(estimate.shortage().map(|message| Problem::new("", message)));
        }
    }

    async fn find_release_links(&self, change: &VersionChange) -> Vec<String> {
        let catalog = self.access.state().catalog.list(self.access.store()).await;
        let package =
            versions::find_entry(&catalog, &self.installed.app).map(|(_, it)| &it.package.file.spec);
        let backends = machine_backends::find_backends(&self.access, self.stored.node()).ok();
        let search = release_notes::find_links(change, package, backends.as_ref().map(|it| &*it.images));
        match tokio::time::timeout(MEASURE_TIMEOUT, search).await {
            Ok(links) => links,
            Err(_) => release_notes::find_links(change, package, None).await,
        }
    }

    /// Spec and requests are one write, so that they lead to one transaction.
    async fn start(
        &self,
        change: &VersionChange,
        edit: impl Fn(&mut Object) + Send + Sync + 'static,
    ) -> Result<(), ApiError> {
        let requests = change.requests.clone();
        let with_requests = move |object: &mut Object| {
            edit(object);
            for (name, value) in requests.clone() {
                object.metadata.annotations.get_or_insert_default().insert(name, value);
            }
        };
        let written = self.write(with_requests, false).await;
        written.map(drop).map_err(|error| ApiError::from_write_error(error, self.kind, self.stored.name()))
    }

    async fn write(
        &self,
        edit: impl Fn(&mut Object) + Send + Sync + 'static,
        is_dry_run: bool,
    ) -> Result<Arc<Object>, WriteError> {
        let planned_for = self.stored.clone();
        let change = move |old: &Object| {
            if (old.uid(), old.spec()) != (planned_for.uid(), planned_for.spec()) {
                return Err(WriteError::Conflict(outdated()));
            }
            let mut new = old.clone();
            edit(&mut new);
            Ok(new)
        };
        self.access.store().update(&self.stored.key(), &self.access.write_options(is_dry_run), change).await
    }
}

fn parse_app(object: &Object) -> Result<App, ApiError> {
    object.typed().map_err(|error| ApiError::internal(format!("the App cannot be read: {error}")))
}
