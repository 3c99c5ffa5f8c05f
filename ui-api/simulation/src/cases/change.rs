//! Previews the change between two checkouts of a repository, for `hearth test --base`.
//!
//! A simulated server installs the base and then receives the new files as a Git commit. The findings are the
//! differences between its states before and after, so they come from the real controllers.
//!
//! - `history` gives the server a past in which a reverted image has run before.
//! - `effects` compares the two states.
//! - `risks` and `settings` find what endangers data, and `access` finds what widens access.
//! - `mistakes` and `hostnames` find new warnings, and `secrets` compares the encrypted files.
//! - [`acceptance`] reads which of those findings the change accepts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hearth_engine::controller::spec_hash;
use hearth_engine::{Key, Object};
use hearth_kinds::Container;
use hearth_meta::labels::SERVICE;
use hearth_server::loader::Manifest;
use hearth_server::manifests::{Source, Verdict};
use serde_json::Value;

use super::objects::Objects;
use super::warnings::{self, Warning};
use super::{HOUSEHOLD, installed, machine};
use crate::{ErrorKind, Simulation, SimulationError};

pub mod acceptance;
mod access;
mod effects;
mod history;
mod hostnames;
mod mistakes;
mod risks;
mod secrets;
mod settings;

/// What the change does to an object. The most serious effects come first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effect {
    /// The server rejects the whole commit.
    Rejected,
    /// The server accepts the commit, but the app keeps running its previous version.
    Refused,
    NotReady,
    DataErased,
    DataAtRisk,
    /// The server waits for an admin.
    NeedsConfirmation,
    /// A user, an app or the internet gets more access.
    Granted,
    /// The server has a new warning, or the change is likely a mistake.
    Warning,
    Deleted,
    Updated,
    Recreated,
    Restarted,
    Stopped,
    Started,
    Created,
    Changed,
}

impl Effect {
    /// Whether the server would not end up as the files declare.
    pub fn is_failure(self) -> bool {
        matches!(self, Self::Rejected | Self::Refused | Self::NotReady)
    }

    /// Whether the change must not be merged without a review.
    pub fn needs_acceptance(self) -> bool {
        matches!(
            self,
            Self::DataErased | Self::DataAtRisk | Self::NeedsConfirmation | Self::Granted | Self::Warning
        )
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Finding {
    pub effect: Effect,
    /// `KIND/NAME`, `KIND/NAMESPACE/NAME` outside the household, or a file.
    pub object: String,
    /// The rest of a sentence that starts with the object.
    pub message: String,
}

impl Finding {
    fn new(effect: Effect, key: &Key, message: impl Into<String>) -> Self {
        Self { effect, object: display_name(key), message: message.into() }
    }

    /// The finding for a change that cannot be simulated. Its checksum limits an acceptance to these files.
    pub fn of_invalid_base(head: &Objects) -> Self {
        let files = Value::from_iter(head.items().map(|item| item.manifest.value.clone()));
        let message = format!("({}) may have any effect, because the base is invalid", checksum(&files));
        Self { effect: Effect::Warning, object: "the change".to_owned(), message }
    }
}

/// Identifies a value that is too long for a finding, or may contain a credential.
fn checksum(value: &Value) -> String {
    format!("checksum {:.8}", spec_hash(value))
}

fn service_of(container: &Object) -> &str {
    let service = container.metadata.labels.as_ref().and_then(|labels| labels.get(SERVICE));
    service.map_or(container.name(), String::as_str)
}

/// An object's name as case files and findings write it.
pub fn display_name(key: &Key) -> String {
    let kind = key.kind.to_lowercase();
    match key.namespace.as_str() {
        "" | HOUSEHOLD => format!("{kind}/{}", key.name),
        namespace => format!("{kind}/{namespace}/{}", key.name),
    }
}

/// The simulated server at one moment.
struct State {
    objects: BTreeMap<Key, Arc<Object>>,
    /// The data directories on all machines, as the app's UID and a path.
    data: BTreeSet<(String, String)>,
    /// Why each declared object is not ready.
    unready: BTreeMap<Key, String>,
    warnings: BTreeSet<Warning>,
    /// The Containers by the UID of their owner.
    containers: BTreeMap<String, Vec<Arc<Object>>>,
}

impl State {
    fn of(simulation: &Simulation, declared: &Objects) -> Self {
        let store = simulation.store();
        let machines = simulation.machine_names().into_iter().map(|name| simulation.machine_of(&name));
        let why = |item: &super::objects::Item| {
            Some((item.object.key.clone(), installed::why_unready(&store, &item.object)?))
        };
        let warnings =
            warnings::on_acceptance(declared).into_iter().chain(warnings::in_statuses(&store, declared));
        let mut containers = BTreeMap::<String, Vec<Arc<Object>>>::new();
        for container in store.all().into_iter().filter(|object| object.is::<Container>()) {
            let owner = container.owners().next().unwrap_or_default().to_owned();
            containers.entry(owner).or_default().push(container);
        }
        Self {
            warnings: warnings.map(Warning::without_position).collect(),
            containers,
            objects: store.all().into_iter().map(|object| (object.key(), object)).collect(),
            data: machines
                .flat_map(|it| machine::all_data_dirs(&it))
                .map(|dir| (dir.instance, dir.path))
                .collect(),
            unready: declared.items().filter_map(why).collect(),
        }
    }

    fn containers_of(&self, app: &Object) -> impl Iterator<Item = &Object> + use<'_> {
        self.containers.get(app.uid()).into_iter().flatten().map(Arc::as_ref)
    }
}

/// The files and the server, before and after the change.
struct Transition<'a> {
    base: &'a Objects,
    head: &'a Objects,
    before: State,
    after: State,
    /// Deletions that the mass-deletion guard holds back.
    held: Vec<Key>,
    /// Apps for which the simulation assumed an earlier update.
    reverted: BTreeSet<Key>,
}

impl Transition<'_> {
    /// The key that an object has after the change. It differs only for a renamed app.
    fn key_after<'a>(&'a self, key: &'a Key) -> &'a Key {
        find_renamed(key, &self.before, &self.after)
    }

    fn key_before<'a>(&'a self, key: &'a Key) -> &'a Key {
        find_renamed(key, &self.after, &self.before)
    }
}

fn find_renamed<'a>(key: &'a Key, from: &State, to: &'a State) -> &'a Key {
    let app = from.objects.get(key).filter(|_| key.kind == "App" && !to.objects.contains_key(key));
    let found = app.and_then(|app| to.objects.iter().find(|(_, other)| other.uid() == app.uid()));
    found.map_or(key, |(key, _)| key)
}

/// Simulates the change, and returns its effects with the most serious ones first.
///
/// # Errors
/// With [`ErrorKind::Rejected`] if the server rejects the base, so that the state before the change is unknown.
pub fn preview(base: &Objects, head: &Objects, seed: u64) -> Result<Vec<Finding>, SimulationError> {
    let unreadable = [secrets::find_edited_files(base, head), find_unsuitable_packages(head)].concat();
    if !unreadable.is_empty() {
        return Ok(unreadable);
    }
    let mut simulation = Simulation::new(seed)?;
    simulation.start()?;
    installed::prepare(&mut simulation, base, &source())?;
    let past = history::assume(base, head);
    for manifests in past.commits.into_iter().chain([base.manifests()]).filter(|all| !all.is_empty()) {
        install(&mut simulation, manifests)?;
        installed::await_ready(&mut simulation, &base.names())?;
    }
    installed::connect_hardware(&mut simulation, head, base)?;
    installed::add_placeholders(
        &mut simulation,
        head,
        &base.items().map(|item| item.object.key.clone()).collect(),
    )?;
    let before = State::of(&simulation, base);
    let mut findings = Vec::new();
    let mut verdict = sync(&mut simulation, head)?;
    if !verdict.unmanaged.is_empty() {
        let message = "exists already, so the commit waits until an admin runs `hearth git adopt`";
        findings.extend(
            verdict.unmanaged.iter().map(|key| Finding::new(Effect::NeedsConfirmation, key, message)),
        );
        // The next sync reports the same problems.
        let _ = install(&mut simulation, head.manifests());
        verdict = sync(&mut simulation, head)?;
    }
    if verdict.problems.is_empty() && !verdict.deleted.is_empty() {
        // An object that takes over the hostname or port of a deleted one is created once the deletion has finished.
        installed::await_ready(&mut simulation, &[])?;
        verdict = sync(&mut simulation, head)?;
    }
    if !verdict.problems.is_empty() {
        return Ok(verdict.problems.iter().map(rejection).collect());
    }
    installed::await_ready(&mut simulation, &head.names())?;
    let after = State::of(&simulation, head);
    let transition = Transition { base, head, before, after, held: verdict.held, reverted: past.apps };
    findings.extend(effects::find(&transition));
    findings.extend(risks::find(&transition));
    findings.extend(access::find(&transition));
    findings.extend(mistakes::find(&transition));
    findings.extend(secrets::find_new_readers(base, head));
    findings.sort();
    findings.dedup();
    Ok(findings)
}

/// The loader leaves an app's binary or large files on the local disk, which a Git source cannot do.
fn find_unsuitable_packages(head: &Objects) -> Vec<Finding> {
    let is_absolute = |app: &Value| app["spec"]["package"]["path"].as_str().map(|path| path.starts_with('/'));
    let is_unsuitable = |manifest: &Manifest| {
        (is_absolute(manifest.as_written()), is_absolute(&manifest.value)) == (Some(false), Some(true))
    };
    let message = "is rejected: its files are binary or too large for a Git source; put them into the image or a shared folder";
    let items = head.items().filter(|item| is_unsuitable(&item.manifest));
    items.map(|item| Finding::new(Effect::Rejected, &item.object.key, message)).collect()
}

fn source() -> Source {
    Source::Git { name: "repository".into(), uid: "00000000-0000-4000-8000-000000000000".into() }
}

fn install(simulation: &mut Simulation, manifests: Vec<Manifest>) -> Result<(), SimulationError> {
    let installed = simulation.run_task(installed::install(simulation.store(), manifests, source(), true))?;
    installed.map_err(|error| simulation.error(ErrorKind::Rejected, error.to_string()))
}

fn sync(simulation: &mut Simulation, objects: &Objects) -> Result<Verdict, SimulationError> {
    simulation.run_task(installed::sync(simulation.store(), objects.manifests(), source()))
}

fn rejection(problem: &hearth_meta::Problem) -> Finding {
    let file = problem.file.clone().unwrap_or_else(|| "the commit".to_owned());
    let line = problem.position.map(|position| format!(":{}", position.line)).unwrap_or_default();
    let field = if problem.field.is_empty() { String::new() } else { format!("{}: ", problem.field) };
    Finding {
        effect: Effect::Rejected,
        object: format!("{file}{line}"),
        message: format!("is rejected: {field}{}", problem.message),
    }
}
