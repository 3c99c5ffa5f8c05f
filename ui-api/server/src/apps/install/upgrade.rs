//! The way from an installed App to a new version of its package. The app keeps its settings, values and permissions,
//! and gets a further permission only by a user's decision.

use hearth_api::install::{Grant, InstallPlan, PlanRequest};
use hearth_charts::package::Need;
use hearth_controllers::apps::app::package_step_id;
use hearth_engine::controller::spec_hash;
use hearth_engine::{Object, Store, WriteError, WriteOptions};
use hearth_kinds::app::default_health_deadline;
use hearth_kinds::permissions::Permissions;
use hearth_kinds::{App, AppSpec};
use hearth_meta::labels::ACCEPT_DATA_CHANGE;
use hearth_meta::{Problem, Text, text};
use kube::ResourceExt;
use serde_json::json;

use super::edits::{self, Merged};
use super::observe::Observer;
use super::origin::{Origin, annotations_with_new_tags, permission_keys};
use super::source::Source;
use super::{grants, plan, save_secret, versions};

#[cfg(test)]
mod tests;

/// The id of the request to reach the internet, which an installation does not ask about.
const INTERNET: &str = "internet";

/// What a user should know before the package replaces the app's compose file.
pub(crate) fn find_warning(source: &Source, installed: &App) -> Option<Text> {
    source.catalog_name.as_ref()?;
    let keeps_edits = || {
        text!(
            UpdateKeepsEdits,
            "The update changes the image tags in the Compose file, and keeps your other edits."
        )
    };
    match Origin::of(installed) {
        None if source.changes_only_tags => Some(keeps_edits()),
        None => Some(text!(
            UpdateReplacesFile,
            "The update replaces the Compose file, including any changes you made to it."
        )),
        Some(origin) if origin.catalog_source != source.catalog_source => Some(text!(
            UpdateFromOtherSource,
            "The new version comes from a different source than the installed version."
        )),
        Some(origin) if origin.compose_hash == spec_hash(&installed.spec.compose) => None,
        Some(_) if source.changes_only_tags => Some(keeps_edits()),
        Some(_) if merge_edits(installed, &source.package.compose).loss.is_none() => {
            Some(text!(UpdateMergesEdits, "The update keeps your edits to the Compose file."))
        }
        Some(_) => {
            Some(text!(UpdateConflictsWithEdits, "The update conflicts with your edits to the Compose file."))
        }
    }
}

/// The package's new compose file with the edits that a user has made to its old one.
fn merge_edits(installed: &App, new: &str) -> Merged {
    let origin = Origin::of(installed).filter(|it| it.compose_hash != spec_hash(&installed.spec.compose));
    match origin.zip(installed.spec.compose.as_deref()) {
        Some((origin, edited)) => edits::merge(origin.compose_lines.as_deref(), edited, new),
        None => Merged { compose: new.to_owned(), loss: None },
    }
}

/// Returns what a user must do before the update. The planned App records that the package's steps were confirmed, so it must
/// not be written without that confirmation.
pub(crate) fn confirm_steps(plan: &mut InstallPlan, source: &Source, installed: &App) -> Vec<String> {
    let steps = versions::list_confirmations(source, installed);
    if !steps.is_empty() {
        let ids = Vec::from_iter(steps.iter().map(|step| package_step_id(&step.older_than)));
        plan.app.annotations_mut().insert(ACCEPT_DATA_CHANGE.to_owned(), ids.join(","));
    }
    let loss = merge_edits(installed, &source.package.compose).loss.filter(|_| !source.changes_only_tags);
    steps.into_iter().map(|step| step.reason).chain(loss.map(|loss| loss.to_string())).collect()
}

/// Plans the new version with the answers and decisions of `request`. The plan lists only new questions and grants,
/// and each grant without a decision is a problem.
pub(crate) async fn prepare(
    observer: &Observer<'_>,
    source: &Source,
    installed: &App,
    request: &PlanRequest,
) -> anyhow::Result<InstallPlan> {
    let mut install = PlanRequest {
        name: installed.metadata.name.clone(),
        namespace: installed.namespace(),
        upgrade: true,
        ..request.clone()
    };
    install.grants.remove(INTERNET);
    let mut observed = observer.observe(source, &install).await?;
    // An update does not ask about every app that was installed since.
    observed.apps.clear();
    let mut plan = plan::plan(source, &install, &observed);
    if source.changes_only_tags {
        plan = change_only_tags(plan, source, installed);
    } else {
        keep_settings(&mut plan, installed, request);
    }
    plan.problems
        .extend(versions::find_gap(source, installed).map(|message| Problem::new("version", message)));
    plan.notes.extend(find_warning(source, installed));
    ask_for_new_grants(&mut plan, source, request);
    Ok(plan)
}

/// Drops everything that the package declares, since it is written for a newer major version than the app gets.
fn change_only_tags(mut plan: InstallPlan, source: &Source, installed: &App) -> InstallPlan {
    plan.app.spec = AppSpec { compose: Some(source.package.compose.clone()), ..installed.spec.clone() };
    plan.app.metadata.annotations = Some(annotations_with_new_tags(source, installed));
    InstallPlan {
        secrets: Vec::new(),
        questions: Vec::new(),
        grants: Vec::new(),
        conflicts: Vec::new(),
        notes: Vec::new(),
        warnings: Vec::new(),
        problems: Vec::new(),
        ..plan
    }
}

/// A capability that the import only guesses needs no decision: the app has run without it, and its files may be unchanged.
fn ask_for_new_grants(plan: &mut InstallPlan, source: &Source, request: &PlanRequest) {
    let is_guessed = |grant: &Grant| {
        grant.permissions.capabilities.iter().any(|it| source.guessed_capabilities.contains(&it.name))
    };
    for grant in
        plan.grants.iter().filter(|grant| !request.grants.contains_key(&grant.id) && !is_guessed(grant))
    {
        let message = text!(
            NewPermission,
            "is a new permission; allow or deny it. {sentence}",
            sentence = grant.sentence
        );
        plan.problems.push(Problem::new(format!("grants.{}", grant.id), message));
    }
}

/// Like [`keep_settings`], but all questions and requests stay listed, for a user who changes an earlier decision.
pub(crate) fn review_settings(plan: &mut InstallPlan, installed: &App, request: &PlanRequest) {
    let all = (plan.questions.clone(), plan.grants.clone());
    let loss = keep_settings(plan, installed, request);
    plan.warnings.extend(loss.clone());
    plan.notes.extend(loss);
    (plan.questions, plan.grants) = all;
    let granted = permission_keys(&plan.app.spec.permissions);
    for grant in &mut plan.grants {
        grant.is_granted = permission_keys(&grant.permissions).is_subset(&granted);
    }
}

/// Reduces the plan of an installation to what a new version may change. Returns which edits of the compose file it replaces.
fn keep_settings(plan: &mut InstallPlan, installed: &App, request: &PlanRequest) -> Option<Text> {
    let (origin, mut loss) = (Origin::of(installed), None);
    let mut new = std::mem::replace(&mut plan.app.spec, installed.spec.clone());
    // A user's own file is meant to replace the old one.
    if let Some(compose) = new.compose.as_mut().filter(|_| Origin::of(&plan.app).is_some()) {
        let merged = merge_edits(installed, compose);
        (*compose, loss) = (merged.compose, merged.loss);
    }
    adopt_optional_devices(plan);
    keep_new_grants(plan, origin.as_ref(), new.permissions.internet);
    // The new version works as before without mail, so that request must not hold up an update.
    plan.grants.retain(|grant| grant.id != grants::MAIL || request.grants.contains_key(grants::MAIL));
    // Neither does a request for the local network, unless the new version needs access that the app lacks.
    let had = &installed.spec.permissions;
    let lacks_lan = |grant: &Grant| grant.need != Need::Optional && had.internet && !had.reaches_lan();
    plan.grants
        .retain(|it| it.id != grants::LAN || lacks_lan(it) || request.grants.contains_key(grants::LAN));
    for grant in &mut plan.grants {
        grants::keep_reach(grant, &installed.spec.permissions, &request.grants);
        grant.is_granted &= request.grants.get(&grant.id) == Some(&true);
        if grant.is_granted {
            add_grant(&mut plan.app.spec.permissions, grant);
        } else {
            plan.notes.push(text!(
                RequestedNotGranted,
                "Requested but not granted: {sentence}",
                sentence = grant.sentence
            ));
        }
    }
    merge(&mut plan.app.spec, new, origin.as_ref(), request);
    if let Some((old, new)) = installed.spec.main_port.zip(plan.app.spec.main_port).filter(|(a, b)| a != b) {
        plan.notes.push(text!(MainPortChanges, "The app's URL will point to port {new} instead of {old}."));
    }
    let is_kept = |name: &str| installed.spec.values.iter().any(|value| value.name == name);
    plan.questions.retain(|question| !is_kept(&question.name));
    // Values and grants that stay as they are need no answer and no admin.
    plan.problems.retain(|problem| match problem.field.split_once('.') {
        Some(("answers", name)) => request.answers.contains_key(name) || !is_kept(name),
        Some(("grants", id)) => request.grants.contains_key(id),
        _ => true,
    });
    // A password that was lost must not be replaced by a random one.
    for keys in plan.secrets.iter_mut().filter_map(|secret| secret.string_data.as_mut()) {
        keys.retain(|name, _| request.answers.contains_key(name) || !is_kept(name));
    }
    plan.secrets.retain(|secret| secret.string_data.as_ref().is_some_and(|keys| !keys.is_empty()));
    plan.conflicts.clear();
    loss
}

fn merge(spec: &mut AppSpec, new: AppSpec, origin: Option<&Origin>, request: &PlanRequest) {
    (spec.compose, spec.package) = (new.compose, None);
    // A user may have corrected the port, so it follows the package only when that changes it.
    if spec.main_service != new.main_service || origin.is_none_or(|it| it.main_port != new.main_port) {
        spec.main_port = new.main_port.or(spec.main_port);
    }
    (spec.main_service, spec.oidc) = (new.main_service, new.oidc);
    if new.health_deadline_seconds != default_health_deadline() {
        spec.health_deadline_seconds = spec.health_deadline_seconds.max(new.health_deadline_seconds);
    }
    spec.migration_deadline_seconds = spec.migration_deadline_seconds.max(new.migration_deadline_seconds);
    // The backup mode follows the package unless a user has changed it.
    if spec.backup == origin.and_then(|origin| origin.backup) {
        spec.backup = new.backup;
    }
    for value in new.values {
        match spec.values.iter_mut().find(|old| old.name == value.name) {
            Some(old) if request.answers.contains_key(&value.name) => *old = value,
            Some(_) => {}
            None => spec.values.push(value),
        }
    }
    // What only a user has added stays.
    spec.hooks.retain(|old| new.hooks.iter().all(|hook| hook.on != old.on));
    spec.hooks.extend(new.hooks);
    spec.databases.retain(|old| new.databases.iter().all(|database| database.name != old.name));
    spec.databases.extend(new.databases);
    spec.needed_files.retain(|old| !new.needed_files.contains(old));
    spec.needed_files.extend(new.needed_files);
    for data in new.data {
        match spec.data.iter_mut().find(|old| old.path == data.path) {
            Some(old) if old.folder.is_none() && origin.is_some_and(|origin| origin.data.contains(old)) => {
                *old = data
            }
            Some(_) => {}
            None => spec.data.push(data),
        }
    }
}

/// A device grant that does not say whether it is optional takes that from the package's request.
fn adopt_optional_devices(plan: &mut InstallPlan) {
    for device in plan.app.spec.permissions.devices.iter_mut().filter(|device| device.optional.is_none()) {
        let mut requested = plan.grants.iter().flat_map(|grant| &grant.permissions.devices);
        let optional = requested.find(|it| it.path == device.path).and_then(|it| it.optional);
        device.optional = optional;
    }
}

/// Keeps the requests that the app was not granted and that its installed version did not make.
fn keep_new_grants(plan: &mut InstallPlan, origin: Option<&Origin>, needs_internet: bool) {
    let granted = &plan.app.spec.permissions;
    let mut known = permission_keys(granted);
    known.extend(origin.iter().flat_map(|origin| origin.requests.clone()));
    plan.grants.retain(|grant| !permission_keys(&grant.permissions).is_subset(&known));
    if needs_internet && !granted.internet && origin.is_some_and(|origin| !origin.internet) {
        plan.grants.push(Grant {
            id: INTERNET.to_owned(),
            sentence: text!(CanReachInternet, "The app can access the internet."),
            reason: "Requested by the new version".to_owned(),
            permissions: Permissions::default(),
            need: Need::Recommended,
            is_granted: true,
            obstacle: None,
        });
    }
}

/// A grant replaces the one with the same port name, or with the same path in the container.
fn add_grant(permissions: &mut Permissions, grant: &Grant) {
    let Permissions { ports, folders, .. } = &grant.permissions;
    permissions
        .ports
        .retain(|old| !ports.iter().any(|new| (&new.name, new.protocol) == (&old.name, old.protocol)));
    permissions
        .folders
        .retain(|old| !folders.iter().any(|new| (&new.service, &new.path) == (&old.service, &old.path)));
    permissions.internet |= grant.id == INTERNET;
    grants::extend(permissions, &grant.permissions);
}

/// Copies the planned spec and the annotations of its package into the stored App.
pub(crate) fn apply_to(planned: &App, stored: &mut Object) {
    stored.body.insert("spec".to_owned(), json!(planned.spec));
    stored.metadata.annotations.get_or_insert_default().extend(planned.annotations().clone());
}

/// Adds the new keys to the app's Secret. It is written before the App, so an interrupted update can be repeated.
pub(crate) async fn save_secrets(
    store: &Store,
    plan: &InstallPlan,
    options: &WriteOptions,
) -> Result<(), WriteError> {
    for secret in &plan.secrets {
        let exists = store.get(&Object::from_typed(secret).key()).is_some();
        save_secret(store, secret, exists, options).await?;
    }
    Ok(())
}
