//! Collects everything that the App controller needs to know about an app before it plans: its compose file, its files
//! on disk, its child objects, and the backups or other operations that involve it.
//!
//! A source is a compose file or package together with its spec, and is "admitted" once it passes validation. The
//! instance folder (the app's directory) keeps the last admitted source, which keeps running if a new one is rejected.
//! That folder also holds the recovery record, a file from which the app's objects can be rebuilt.

use std::collections::BTreeMap;
use std::sync::Arc;

use hearth_backends::BackendError;
use hearth_charts::admit::AdmittedApp;
use hearth_engine::controller::{Desired, Unavailable, Wait};
use hearth_engine::store::ORPHAN_FINALIZER;
use hearth_engine::{Object, Query, Store};
use hearth_kinds::backup::ItemPhase;
use hearth_kinds::core::Secret;
use hearth_kinds::registry::{Entry, app_parts};
use hearth_kinds::{App, AppSpec, Container};
use hearth_meta::{Problem, Text, labels};

use super::admission::{admit_app, inline_files};
use super::awaited_files::AwaitedFiles;
use super::children::Children;
use super::databases::Unsaved;
use super::image_volumes::image_mounts;
use super::kept_data::KeptCopies;
use super::kept_data::snapshots::{RecordedSnapshot, list_recorded};
use super::moving::Moving;
use super::record::{
    Origin, RECORD, belongs_to_existing_app, has_same_source, prefer_saved, read_app, reconcile_request,
    record,
};
use super::render::Rendering;
use super::repair::RepairObservation;
use super::storage::StorageObservation;
use super::update::observe::UpdateObservation;
use super::update::version::Version;
use super::{AppController, AppSettings};
use crate::apps::completed_jobs::{self, COMPLETED_JOBS_FILE, CompletedJob, CompletedJobs};
use crate::hold::{Holder, Requests};
use crate::network::route::app_access::granted_hosts;
use crate::support::errors::unavailable;
use crate::support::silence::Silence;

/// Files by path.
pub(super) type Files = BTreeMap<String, Vec<u8>>;

/// Observed state of an app.
#[derive(Debug)]
pub struct AppObservation {
    /// The source that should run now. It is an earlier one if the spec is invalid, if the spec's version was rolled
    /// back, or if an update has not switched to that version yet.
    pub(super) source: Option<Source>,
    /// Why the current source is rejected; empty if it is admitted.
    pub(super) problems: Vec<Problem>,
    /// The files that the instance folder should contain.
    pub(super) files: Files,
    /// Whether the folder contains `files`, ignoring an outdated list of children in the recovery record.
    pub(super) files_saved: bool,
    /// Whether the folder also contains the current recovery record.
    pub(super) record_saved: bool,
    /// Whether the saved recovery record describes an app that is not deleted.
    pub(super) is_recorded: bool,
    /// Whether the folder contains files that have to be removed with the app.
    pub(super) has_files: bool,
    pub(super) children: Children,
    pub(super) settings: AppSettings,
    /// The hostnames that the app may call: those of other apps, and those of its OpenID Connect issuer.
    pub(super) granted_hosts: Vec<String>,
    pub(super) updates: UpdateObservation,
    pub(super) repair: RepairObservation,
    /// The requests that other controllers' operations, such as backups, have made for the app.
    pub(super) requests: Requests,
    /// The operation for which the app has to be stopped.
    pub(super) holder: Option<Holder>,
    /// Whether that operation may discard a database that cannot be dumped.
    pub(super) unsaved: Unsaved,
    /// The UID of the Backup that waits for the hook `beforeBackup`.
    pub(super) preparing_for: Option<String>,
    /// The UID of the Backup that freezes the app.
    pub(super) freezing_for: Option<String>,
    /// Set while an operation has to wait for a scheduled command before it stops the app.
    pub(super) awaited_job: Option<Wait>,
    /// The Containers of the scheduled commands and one-off containers that are still needed.
    pub(super) tasks: Vec<Object>,
    pub(super) storage: StorageObservation,
    pub(super) moving: Moving,
    /// The data that deleted apps of the same name have left. Empty unless the app is new.
    pub(super) kept_data: KeptCopies,
    /// The Snapshots that the recovery record lists but the store lacks.
    pub(super) recorded_snapshots: Vec<RecordedSnapshot>,
}

/// A compose file or package that passed admission, with the spec that belongs to it.
#[derive(Clone, Debug)]
pub(super) struct Source {
    /// The app with the spec that was admitted.
    pub(super) desired: Desired<App>,
    pub(super) admitted: AdmittedApp,
    /// Keyed hashes of the package files that services mount, by path.
    pub(super) hashes: BTreeMap<String, String>,
    pub(super) version: Version,
    /// Whether this is a kept earlier version rather than the version in the spec.
    pub(super) is_kept: bool,
    pub(super) settings: AppSettings,
}

impl Source {
    pub(super) fn new(desired: Desired<App>, admitted: AdmittedApp, settings: &AppSettings) -> Self {
        let settings = settings.clone();
        Self {
            desired,
            admitted,
            hashes: BTreeMap::new(),
            version: Version::default(),
            is_kept: false,
            settings,
        }
    }

    pub(super) fn rendering<'a>(&'a self, children: &'a Children) -> Rendering<'a> {
        let Self { desired, admitted, hashes, version, settings, .. } = self;
        let subnet = children.subnet(desired.name());
        let mut rendering = Rendering {
            desired,
            admitted,
            version,
            settings,
            hashes,
            subnet,
            granted_hosts: &[],
            closed_services: &[],
            held_services: &[],
            is_migrating: false,
            main_image: None,
            image_mounts: BTreeMap::new(),
        };
        rendering.main_image = rendering.main().and_then(|main| children.image(&rendering.image_name(main)));
        rendering.image_mounts = image_mounts(&rendering, children);
        rendering
    }
}

impl AppObservation {
    /// `None` if no source was ever admitted.
    pub(super) fn rendering(&self) -> Option<Rendering<'_>> {
        self.source.as_ref().map(|source| self.render(source))
    }

    pub(super) fn render<'a>(&'a self, source: &'a Source) -> Rendering<'a> {
        let (granted_hosts, closed_services) = (&self.granted_hosts, &self.updates.closed_services);
        let is_trial = super::update::trial::origin_of(&source.desired.object.metadata).is_some();
        let is_migrating = self.updates.journal.is_migrating() || is_trial;
        let held_services = &self.repair.held_services;
        Rendering {
            granted_hosts,
            closed_services,
            held_services,
            is_migrating,
            ..source.rendering(&self.children)
        }
    }

    /// The source that runs once a pending update has succeeded.
    pub(super) fn next_source(&self) -> Option<&Source> {
        let declared = self.updates.declared.as_ref();
        declared
            .filter(|declared| !self.updates.journal.holds_source(&declared.version))
            .or(self.source.as_ref())
    }
}

impl AppController {
    pub(super) async fn observe_app(&self, desired: &Desired<App>) -> Result<AppObservation, Unavailable> {
        if let Some(silence) =
            Silence::find(&self.store, hearth_meta::node::node_of(&desired.object.metadata))
        {
            return Err(Unavailable(silence.describe_apps()));
        }
        // Read the requests before the files, because a restore changes the files until it releases the app.
        let moving = Moving::read(&self.store, desired);
        let requests = Requests::load(&self.store, desired.uid());
        let awaited = AwaitedFiles::find(&self.store, &desired.object);
        let saved = self.files.load_files(desired.uid()).await.map_err(unavailable)?;
        let is_orphaning = is_orphaning(desired);
        let mut objects = list_children(&self.store, desired);
        // Routes, MdnsNames and Exposures are never orphaned, because they would occupy the app's hostname forever.
        objects.retain(|child| {
            !is_orphaning || ["Route", "MdnsName", "Exposure"].contains(&child.kind.as_str())
        });
        let declared = match desired.deleting {
            true => Ok(Files::new()),
            false => self.declared_files(desired, saved.as_ref(), &objects).await?,
        };
        let children = Children::read(objects)?;
        let settings = self.settings.for_app(&self.store, &desired.object);
        let mut observed = evaluate(desired, declared, saved.clone(), children, &settings);
        observed.granted_hosts = granted_hosts(&self.store, desired.namespace(), &desired.object);
        observed.granted_hosts.extend(Vec::from_iter(
            observed.granted_hosts.iter().filter_map(|it| settings.domain.as_ref()?.alias(it, &[])),
        ));
        observed.granted_hosts.extend(settings.issuer_hosts(&desired.object));
        (observed.moving, observed.requests) = (moving, requests);
        observed.repair.awaited = awaited;
        observed.storage = self.observe_storage(desired).await?;
        observed.holder = super::hold::find(desired, &observed);
        observed.unsaved = super::hold::find_discard_consent(&self.store, observed.holder.as_ref());
        observed.preparing_for = super::hold::find_backup(&self.store, desired, ItemPhase::Preparing);
        observed.freezing_for = super::hold::find_backup(&self.store, desired, ItemPhase::Freezing);
        observed.awaited_job = super::schedules::find_awaited_job(desired, &observed.children);
        // Orphaned children keep using the files.
        observed.has_files &= !is_orphaning;
        if let Some(source) = &mut observed.source {
            self.hash_mounted_files(source, &observed.files);
        }
        let saved = saved.unwrap_or_default();
        self.observe_updates(desired, &saved, &mut observed)?;
        observed.tasks = super::tasks::needed(desired, &observed);
        if !observed.record_saved {
            observed.recorded_snapshots = list_recorded(&self.store, &desired.object, &saved);
        }
        Ok(observed)
    }

    /// The hash is keyed, so that nobody can guess the content of a file from its hash in the Container's spec.
    pub(super) fn hash_mounted_files(&self, source: &mut Source, files: &Files) {
        let services = source.admitted.services.iter();
        let paths = services.flat_map(|service| &service.files).filter_map(|file| file.package_path());
        let hash = |path: &str| Some((path.to_owned(), self.store.keyed_hash(files.get(path)?)));
        source.hashes = paths.filter_map(hash).collect();
    }

    /// The app's own files as they are written, and the recovery record. A package is copied when the app is
    /// created, when it names another package, and on request; after that the copy in the instance folder is
    /// used.
    async fn declared_files(
        &self,
        desired: &Desired<App>,
        saved: Option<&Files>,
        children: &[Arc<Object>],
    ) -> Result<Result<Files, Problem>, Unavailable> {
        let app = &desired.object;
        let mut files = match (&app.spec.compose, &app.spec.package) {
            (Some(compose), _) => inline_files(compose, &app.spec.files),
            (None, Some(package)) => match saved.filter(|saved| is_package_copy_current(app, saved)) {
                Some(copy) => copy.clone(),
                None => match self.packages.read_package(&package.path).await {
                    Ok(files) => files,
                    Err(BackendError::Unavailable(message)) => {
                        return Err(Unavailable(Text::detail(message)));
                    }
                    Err(error) => return Ok(Err(Problem::new("spec.package.path", error.to_string()))),
                },
            },
            (None, None) => Files::new(),
        };
        let record = record(app, &Origin::of(&self.store, app), children);
        files.insert(RECORD.to_owned(), prefer_saved(record, saved));
        Ok(Ok(files))
    }
}

/// Whether the app is being deleted with orphan propagation. Its children stay, except for those that make up its
/// address. They keep its label, keep using its folder, and become its children again if it is recovered.
pub(super) fn is_orphaning(desired: &Desired<App>) -> bool {
    let mut finalizers = desired.object.metadata.finalizers.iter().flatten();
    desired.deleting && finalizers.any(|finalizer| finalizer == ORPHAN_FINALIZER)
}

/// Decides which source the app is made of: the declared one or, if that is rejected, the saved one.
pub(super) fn evaluate(
    desired: &Desired<App>,
    declared: Result<Files, Problem>,
    saved: Option<Files>,
    children: Children,
    settings: &AppSettings,
) -> AppObservation {
    let without_source = AppObservation {
        source: None,
        problems: Vec::new(),
        files: Files::new(),
        files_saved: true,
        record_saved: true,
        is_recorded: saved.as_ref().is_some_and(belongs_to_existing_app),
        has_files: saved.as_ref().is_some_and(|saved| !saved.is_empty()),
        children,
        settings: settings.clone(),
        granted_hosts: Vec::new(),
        updates: UpdateObservation::default(),
        repair: RepairObservation::default(),
        requests: Requests::default(),
        holder: None,
        unsaved: Unsaved::Keep,
        preparing_for: None,
        freezing_for: None,
        awaited_job: None,
        tasks: Vec::new(),
        storage: StorageObservation::default(),
        moving: Moving::default(),
        kept_data: KeptCopies::default(),
        recorded_snapshots: Vec::new(),
    };
    if desired.deleting {
        return without_source;
    }
    let declared = declared.map_err(|problem| vec![problem]);
    match declared
        .and_then(|files| admit_app(&desired.object, &files, settings).map(|admitted| (files, admitted)))
    {
        Ok((mut files, admitted)) => {
            let source = Source::new(desired.clone(), admitted, settings);
            add_completed_jobs(&mut files, saved.as_ref(), &source, &without_source.children);
            AppObservation {
                files_saved: saved.as_ref().is_some_and(|saved| has_same_source(saved, &files)),
                record_saved: saved.as_ref() == Some(&files),
                files,
                source: Some(source),
                ..without_source
            }
        }
        Err(problems) => {
            let files = saved.unwrap_or_default();
            AppObservation {
                problems,
                source: last_admitted(desired, &files, settings),
                files,
                ..without_source
            }
        }
    }
}

/// Records the completed jobs in `files`, from their Containers' status, a kept version, or else the saved file.
pub(super) fn add_completed_jobs(
    files: &mut Files,
    saved: Option<&Files>,
    source: &Source,
    children: &Children,
) {
    // The copy of a package still contains the saved file.
    files.remove(COMPLETED_JOBS_FILE);
    let Ok(before) = saved.map_or_else(|| Ok(CompletedJobs::new()), completed_jobs::parse) else {
        // A damaged file is kept for a user to repair.
        let damaged = saved.and_then(|saved| saved.get(COMPLETED_JOBS_FILE));
        files.extend(damaged.map(|bytes| (COMPLETED_JOBS_FILE.to_owned(), bytes.clone())));
        return;
    };
    let rendering = source.rendering(children);
    let names = rendering.services().iter().map(|service| rendering.container_name(&service.name));
    let jobs: CompletedJobs = names
        // The job of a database has to run again after every restore.
        .filter(|name| !children.container(name).is_some_and(super::databases::is_job))
        .filter_map(|name| {
            let job = children.container(&name).and_then(completed_job);
            Some((
                name.clone(),
                job.or_else(|| source.version.jobs.get(&name).or(before.get(&name)).cloned())?,
            ))
        })
        .collect();
    if !jobs.is_empty() {
        files.insert(COMPLETED_JOBS_FILE.to_owned(), completed_jobs::render(&jobs));
    }
}

fn completed_job(container: &Container) -> Option<CompletedJob> {
    let status = container.status.as_ref()?;
    Some(CompletedJob {
        completed_for: status.completed_for.clone()?,
        completed_at: status.completed_at.clone(),
    })
}

/// Whether the saved files are a copy of the package that the app names, made after the last request to read
/// it again.
pub(super) fn is_package_copy_current(app: &App, saved: &Files) -> bool {
    read_app(saved).is_some_and(|before| {
        before.spec.package == app.spec.package && reconcile_request(&before) == reconcile_request(app)
    })
}

/// Returns the source in the saved files. The current spec still decides the app's name, access and power state, and
/// grants that were revoked since are removed.
pub(super) fn last_admitted(desired: &Desired<App>, saved: &Files, settings: &AppSettings) -> Option<Source> {
    let mut app = App::clone(&desired.object);
    let before = read_app(saved)?;
    let annotations = app.metadata.annotations.get_or_insert_default();
    annotations.remove(labels::PACKAGE_VERSION);
    annotations.extend(before.metadata.annotations.into_iter().flatten());
    app.spec = AppSpec {
        state: app.spec.state,
        replicas: app.spec.replicas,
        local_name: app.spec.local_name.take(),
        access: app.spec.access.take(),
        exposure: app.spec.exposure,
        oidc: app.spec.oidc.take(),
        ..before.spec
    };
    super::saved_spec::confine(&mut app.spec, &desired.object);
    let admitted = admit_app(&app, saved, settings).ok()?;
    if super::saved_spec::may_be_forged(&desired.object) {
        app.spec.permissions.clone_from(&desired.object.spec.permissions);
        app.spec.data.clone_from(&desired.object.spec.data);
    }
    let now = &desired.object.spec;
    app.spec.permissions = super::update::sources::still_granted(app.spec.permissions, &now.permissions);
    for data in &mut app.spec.data {
        data.folder.take_if(|folder| !now.data.iter().any(|it| it.folder.as_ref() == Some(folder)));
    }
    let desired = Desired { object: Arc::new(app), ..desired.clone() };
    Some(Source::new(desired, admitted, settings))
}

/// The objects that name the app as their owner or carry its uid as a label. Images are cluster-scoped and
/// have only the label; other children may have lost one of the two when a user replaced them.
pub(super) fn list_children(store: &Store, desired: &Desired<App>) -> Vec<Arc<Object>> {
    let uid = desired.uid();
    let mut children = store.dependents(uid);
    // A restored copy owns its Secrets only so that they are deleted with it. Secrets never report that they are ready.
    children.retain(|child| !child.is::<Secret>());
    let labelled = |query: Query| store.list(&query.with_label(labels::OWNER_UID, uid)).items;
    let of_kind = |(kind, _): (&Entry, _)| match kind.is_namespaced() {
        true => labelled(Query::of_kind(kind.name()).in_namespace(desired.namespace())),
        false => labelled(Query::of_kind(kind.name())),
    };
    for child in app_parts().flat_map(of_kind) {
        if !children.iter().any(|known| known.uid() == child.uid()) {
            children.push(child);
        }
    }
    children
}
