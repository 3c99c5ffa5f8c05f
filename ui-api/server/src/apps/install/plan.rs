//! The pure function from a package, a user's decisions and the observed state to an App and its Secret.

use std::collections::BTreeMap;

use hearth_api::install::{Conflict, ConflictKind, InstallPlan, PlanRequest};
use hearth_charts::package::{self, FirstSignIn};
use hearth_engine::controller::spec_hash;
use hearth_kinds::access::{Access, Audience};
use hearth_kinds::app::{AppData, DataClass, Hook, HookEvent, default_health_deadline};
use hearth_kinds::core::Secret;
use hearth_kinds::{App, AppSpec, HOUSEHOLD};
use hearth_meta::{ObjectMeta, Problem, Text, labels, text};

use super::observe::Observed;
use super::source::{Source, is_about_earlier_data};
use super::{OWN_FILE, databases, docker_version, first_visit, grants, oidc, origin, values, web_port};

pub(crate) fn plan(source: &Source, request: &PlanRequest, observed: &Observed) -> InstallPlan {
    let source = source.for_app(observed.earlier_spec());
    let package = &source.package.file.spec;
    let values = values::decide(source, &request.answers, observed);
    let grants = grants::decide(source, request, observed);
    let access = request.access.clone().or_else(|| default_access(source, request, observed));
    let mut spec = AppSpec {
        compose: Some(source.package.compose.clone()),
        main_service: Some(package.main_service.clone()),
        main_port: package.main_port.map(i32::from),
        secure_context: package.requires_https,
        values: values.of_app(&observed.secret_name),
        permissions: grants.permissions,
        access: first_visit::protect(access, source, request, observed),
        health_deadline_seconds: package
            .health_deadline_seconds
            .map_or_else(default_health_deadline, i64::from),
        migration_deadline_seconds: package.migration_deadline_seconds.map(i64::from),
        data: package.data.iter().map(|data| app_data(data, observed.earlier_spec())).collect(),
        storage: request.storage.clone().or_else(|| observed.earlier_spec()?.storage.clone()),
        node: request.node.clone().filter(|node| node != hearth_meta::node::MAIN),
        needed_files: package.needed_files.clone(),
        extra_volumes: observed.earlier_spec().map(|it| it.extra_volumes.clone()).unwrap_or_default(),
        backup: package.backup,
        hooks: package.hooks.iter().map(app_hook).collect(),
        ..AppSpec::default()
    };
    oidc::add(&mut spec, package, observed.earlier_spec(), &values);
    databases::add(&mut spec, package, observed.earlier_spec());
    let port = web_port::assign(&mut spec, package, observed.web_port.as_ref());
    let mut origin = origin::annotations(source, &spec, &grants.list);
    ignore_kept_data(&mut origin, request, observed);
    first_visit::hold_ports(&mut origin, &spec, observed);
    let metadata = |name: &str| ObjectMeta {
        name: Some(name.to_owned()),
        namespace: Some(request.namespace().to_owned()),
        labels: Some(BTreeMap::from([(labels::PACKAGE.to_owned(), package_label(source))])),
        ..ObjectMeta::default()
    };
    let first_sign_in = package.first_sign_in.clone().map(|first| FirstSignIn {
        password: first.password.and_then(|name| values.secret.get(&name).cloned()),
        ..first
    });
    let digest = spec_hash(&source.package);
    let kept_data = check_kept_data(source, request, observed);
    let docker = docker_version::check(&source.package, observed.outdated_docker.as_ref());
    let annotations = Some(BTreeMap::from([(labels::PACKAGE_DIGEST.to_owned(), digest.clone())]));
    let secret = (!values.secret.is_empty()).then(|| Secret {
        metadata: ObjectMeta { annotations, ..metadata(&observed.secret_name) },
        string_data: Some(values.secret),
        ..Secret::default()
    });
    let warnings = [port.warnings, grants.warnings, source.warnings.clone()].concat();
    let own_notes = notes(source, &spec, observed, kept_data.is_empty());
    let source_notes = source_notes(source, observed);
    InstallPlan {
        title: package.title.clone(),
        digest,
        memory: source.catalog_name.as_ref().map(|_| package.memory.clone()),
        memory_capacity: observed.memory,
        disk_capacity: observed.disk,
        effects: Vec::new(),
        effects_unknown: None,
        notes: [port.notes, own_notes, warnings.clone(), grants.notes, values.notes, source_notes].concat(),
        warnings,
        app: App {
            metadata: ObjectMeta { annotations: origin, ..metadata(&observed.name) },
            spec,
            status: None,
        },
        secrets: secret.into_iter().collect(),
        questions: values.questions,
        grants: grants.list,
        conflicts: name_conflict(source, request, observed).into_iter().chain(grants.conflicts).collect(),
        first_sign_in,
        directories: Vec::new(),
        losses: Vec::new(),
        machines: Vec::new(),
        shares: Vec::new(),
        problems: [values.problems, grants.problems, kept_data, Vec::from_iter(docker)].concat(),
    }
}

/// A user who confirms a plan that says "It starts empty" has decided against the kept data, and an import brings its own.
/// After any other request the App waits for that decision.
fn ignore_kept_data(
    annotations: &mut Option<BTreeMap<String, String>>,
    request: &PlanRequest,
    observed: &Observed,
) {
    if observed.has_unrelated_data && (request.digest.is_some() || request.import.is_some()) {
        let ids = observed.kept_instances.join(",");
        annotations.get_or_insert_default().insert(labels::IGNORE_KEPT_DATA.to_owned(), ids);
    }
}

fn source_notes(source: &Source, observed: &Observed) -> Vec<Text> {
    let notes = source.notes.iter().filter(|note| observed.installed.is_none() || applies_to_upgrade(note));
    notes.cloned().collect()
}

/// An upgrade keeps the app's data, and who may open it.
fn applies_to_upgrade(note: &Text) -> bool {
    !is_about_earlier_data(note) && note.find_param("AboutField", "field") != Some("access")
}

fn app_hook(hook: &package::PackageHook) -> Hook {
    let on = match hook.on {
        package::PackageHookEvent::BeforeBackup => HookEvent::BeforeBackup,
        package::PackageHookEvent::AfterRestore => HookEvent::AfterRestore,
        package::PackageHookEvent::BeforeUpdate => HookEvent::BeforeUpdate,
        package::PackageHookEvent::AfterRollback => HookEvent::AfterRollback,
        package::PackageHookEvent::Repair => HookEvent::Repair,
    };
    Hook { on, service: hook.service.clone(), command: hook.command.clone(), user: hook.user.clone() }
}

/// Files that have become a Folder stay there.
fn app_data(data: &package::DataPath, earlier: Option<&AppSpec>) -> AppData {
    let class = match data.class {
        package::DataClass::State => DataClass::State,
        package::DataClass::Files => DataClass::Files,
        package::DataClass::Cache => DataClass::Cache,
    };
    let moved =
        earlier.and_then(|spec| spec.data.iter().find(|it| it.path == data.path && it.folder.is_some()));
    moved.cloned().unwrap_or_else(|| AppData::new(&data.path, class))
}

/// Kept data stays as closed as it was. Only packages of the catalog are known to have accounts of their own.
fn default_access(source: &Source, request: &PlanRequest, observed: &Observed) -> Option<Access> {
    let lacks_accounts = source.package.file.spec.access == package::Access::Household;
    let usual = match request.namespace() {
        HOUSEHOLD => lacks_accounts.then(|| (Audience::Household, Vec::new())),
        owner => (lacks_accounts || source.catalog_name.is_none())
            .then(|| (Audience::People, vec![owner.to_owned()])),
    };
    let earlier = observed.earlier_spec().and_then(|spec| spec.access.clone());
    earlier.or(usual.map(|(who, people)| Access { who, people, ..Access::default() }))
}

/// The value of [`labels::PACKAGE`]. A file cannot pose as a package of the catalog.
pub(super) fn package_label(source: &Source) -> String {
    source.catalog_name.clone().unwrap_or_else(|| OWN_FILE.to_owned())
}

pub(super) fn requested_name<'a>(source: &'a Source, request: &'a PlanRequest) -> &'a str {
    request.name.as_ref().unwrap_or(&source.package.file.metadata.name)
}

/// Whether the author of a file chose the app's name. It may be that of a removed app, to get its data and passwords.
fn names_itself(source: &Source, request: &PlanRequest) -> bool {
    source.catalog_name.is_none() && request.name.is_none()
}

fn check_kept_data(source: &Source, request: &PlanRequest, observed: &Observed) -> Vec<Problem> {
    let is_other_file =
        observed.removed.as_ref().is_some_and(|removed| !source.has_compose_of(&removed.spec));
    let name = &observed.name;
    let message = text!(
        KeptDataOfOtherFile,
        "the removed app {name} had a different Compose file; to reuse its data and passwords, enter the name explicitly \
         (--name {name}), or choose another name to start fresh"
    );
    Vec::from_iter((is_other_file && names_itself(source, request)).then(|| Problem::new("name", message)))
}

fn name_conflict(source: &Source, request: &PlanRequest, observed: &Observed) -> Option<Conflict> {
    let requested = requested_name(source, request);
    (requested != observed.name).then(|| Conflict {
        kind: ConflictKind::Name,
        requested: requested.to_owned(),
        holder: format!("app/{requested}"),
        proposed: observed.name.clone(),
    })
}

fn notes(source: &Source, spec: &AppSpec, observed: &Observed, can_use_kept_data: bool) -> Vec<Text> {
    let name = &observed.name;
    let mut notes = Vec::new();
    if observed.removed.is_some() {
        notes.extend(can_use_kept_data.then(|| text!(ContinuesWithKeptData, "The app will reuse the data and passwords from the removed app {name}. Choose another name to start fresh.")));
    } else if observed.has_unrelated_data {
        notes.push(text!(
            StartsEmpty,
            "The app starts with no data. Data from a different removed app named {name} is kept but not used."
        ));
    }
    if let Some(name) = &observed.other_kept_name {
        notes.push(text!(
            KeptDataUnderOtherName,
            "A removed app named {name} left data that may belong to this app. To reuse it, enter {name} as the name."
        ));
    }
    let spec = observed.installed.as_ref().unwrap_or(spec);
    notes.extend(first_visit::notes(&source.package.file.spec, spec, observed));
    notes.extend(spec.sign_in_bypass(true));
    notes.extend(databases::notes(spec).filter(|_| observed.installed.is_none()));
    if observed.installed.is_none() && spec.enabled_oidc().is_some() {
        notes.push(text!(
            SignsInWithHearth,
            "Users with access sign in to the app with their Hearth account."
        ));
    }
    let is_open = spec.access.as_ref().is_none_or(|access| access.who == Audience::Everyone);
    if is_open && source.package.file.spec.access == package::Access::Household {
        notes.push(text!(HasNoSignIn, "The app has no sign-in, so anyone on your network can open it."));
    }
    notes.extend(source.package.file.spec.notes.iter().map(Text::verbatim));
    notes
}
