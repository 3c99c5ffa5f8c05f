//! The DatabaseServer controller runs a PostgreSQL or MariaDB server that several apps share. Each app requests its
//! database with a Database object. The server runs while any Database uses it, and a job (a container that runs once)
//! sets up an account for each.
//!
//! - **Reads** the Databases of its engine, version and machine, with their passwords and networks.
//! - **Owns** an Image, a Network, a Secret and two Containers in the namespace `system`: the server, and the job that
//!   sets up the accounts. It creates a Volume once, and never deletes it.
//! - **Updates** the server to a new build of its image as soon as its tag is pulled, or an automatic update has chosen
//!   a build; see [`super::new_image`].
//! - **Triggered by** changes of the objects that it reads or owns.
//! - **When the server or the job fails** the status has their error message. Existing accounts keep working, and a
//!   failure to drop one database doesn't prevent other accounts from being set up.

use std::collections::BTreeMap;
use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::Images;
use hearth_engine::controller::{
    Comparison, Controller, Desired, ExternalResource, Outcome, Plan, StatusReport, Step, StepContext,
    StepError, Unavailable, Wait, Watch, Watches,
};
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Key, Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::core::Secret;
use hearth_kinds::database_server::ServerBuild;
use hearth_kinds::{
    Container, Database, DatabaseServer, DatabaseServerStatus, Image, Network, SYSTEM, Volume,
};
use hearth_meta::database::ManagedEngine;
use hearth_meta::{Reason, Summary, Text, text};

use super::account::{self, Account, AccountChange};
use super::database::find_referring_databases;
use super::new_image::{Comparisons, Decision, FAILED_IMAGE, FailedImage, ImageChange, ImageStep};
use super::render::Rendering;
use crate::apps::app::{matches_declared, with_declared_fields};
use crate::apps::database::reindex::{Build, has_same_base};
use crate::support::ready::ready_condition;
use crate::support::triggers::all_keys;
use crate::support::typed::ResourceExt;

/// The job's exit code if all required accounts exist, but another task failed, such as dropping a database.
const PARTIAL_SUCCESS: i64 = 20;

pub(super) struct DatabaseServerController {
    pub(super) store: Store,
    pub(super) images: Arc<dyn Images>,
    /// Caches whether a server's old and new image are built on the same Linux release.
    pub(super) comparisons: Comparisons,
}

pub(super) struct ServerObservation {
    accounts: Vec<Account>,
    /// The server's dependent objects and its Volume.
    objects: Vec<Arc<Object>>,
    /// The build to run: the chosen one, or else the one that the image's tag points to on this machine. So a pull of
    /// that tag for any app also updates the server.
    digest: Option<String>,
    /// The digest of the build that an automatic update has chosen.
    chosen: Option<String>,
    /// The last compared images (old and new), and whether they are built on the same Linux release.
    comparison: Option<([Build; 2], bool)>,
}

#[derive(Clone, PartialEq)]
pub(super) enum ServerStep {
    Apply(Box<Object>),
    Delete(Key),
    CompareBaseSystems([Build; 2]),
    /// Records that reindexing failed for a new image, so that the image is not tried again.
    HoldImage(FailedImage),
}

impl ServerObservation {
    fn find(&self, key: &Key) -> Option<&Object> {
        self.objects.iter().map(AsRef::as_ref).find(|object| object.key() == *key)
    }

    /// Whether the store already has this object as declared. `data` is the content of a Secret.
    fn is_applied(&self, declared: &Object) -> bool {
        self.find(&declared.key()).is_some_and(|stored| {
            matches_declared(declared, stored) && declared.body.get("data") == stored.body.get("data")
        })
    }

    /// Returns `None` unless this is a PostgreSQL server that has run before.
    fn image_change<'a>(&'a self, rendering: &'a Rendering<'a>) -> Option<ImageChange<'a>> {
        let find = |name: &str| self.find(&container_key(name))?.typed::<Container>().ok();
        let is_postgres = rendering.server.object.spec.engine == ManagedEngine::PostgreSQL;
        let server = find(rendering.server.name()).filter(|_| is_postgres)?;
        let job = find(&rendering.reindex_job_name());
        Some(ImageChange { rendering, server, job, comparison: self.comparison.as_ref() })
    }

    /// Decides which image the server runs, or what must happen before it switches. Returns `None` until the image is
    /// pulled.
    fn decide(&self, rendering: &Rendering<'_>) -> Option<Decision> {
        let newest = self.digest.as_ref()?;
        Some(
            self.image_change(rendering)
                .map_or_else(|| Decision::Run(newest.clone()), |it| it.decide(newest)),
        )
    }

    /// Whether the accounts job has failed, but has still set up access for all current accounts.
    fn has_only_opened(&self, desired: &Desired<DatabaseServer>) -> bool {
        let rendering = Rendering { server: desired, accounts: &self.accounts };
        let Some((Decision::Run(digest), volume)) =
            self.decide(&rendering).zip(self.find(&rendering.volume().key()))
        else {
            return false;
        };
        let declared = rendering.job(&digest, volume.uid());
        let job = self.find(&declared.key()).and_then(|job| job.typed::<Container>().ok());
        self.is_applied(&declared)
            && job.is_some_and(|job| {
                job.current_status().is_some_and(|it| it.exit_code == Some(PARTIAL_SUCCESS))
            })
    }

    /// `None` if the object is Ready for its present spec.
    fn wait_for(&self, key: &Key) -> Option<Wait> {
        let current = self.find(key).filter(|it| !it.is_terminating() && it.is_observed());
        if current.is_some_and(Object::is_ready) {
            return None;
        }
        let message = current.and_then(|it| it.common().message.clone());
        let message = message.unwrap_or_else(|| text!(ObjectAwaited, "Waiting for {name}", name = key.name));
        Some(Wait::new(Reason::DependencyNotReady, message).on(vec![key.reference()]))
    }
}

/// Returns the digest to run, and the digest that an automatic update has chosen. The server keeps its build until the
/// chosen one is pulled.
fn find_builds(
    desired: &Desired<DatabaseServer>,
    objects: &[Arc<Object>],
) -> (Option<String>, Option<String>) {
    let rendering = Rendering { server: desired, accounts: &[] };
    let find = |key: Key| objects.iter().find(|object| object.key() == key);
    let pulled = |key: Key| find(key)?.status_of::<Image>()?.pinned_id().map(str::to_owned);
    let Some(tagged) = pulled(Key::of::<Image>("", rendering.image_name())) else { return (None, None) };
    let Some(chosen) = ServerBuild::chosen_digest(&desired.object.metadata, &tagged) else {
        return (Some(tagged), None);
    };
    let running = || Some(find(container_key(desired.name()))?.spec_of::<Container>()?.image.digest.clone());
    let digest = pulled(rendering.exact_image(&chosen).key()).or_else(running).unwrap_or(tagged);
    (Some(digest), Some(chosen))
}

/// Deletes the Images of chosen builds that the server no longer needs. `digest` is the build that it runs.
fn delete_old_images(
    rendering: &Rendering<'_>,
    observed: &ServerObservation,
    digest: &str,
) -> Plan<ServerStep> {
    let builds = observed.chosen.as_deref().into_iter().chain([digest]);
    let mut needed = Vec::from_iter(builds.map(|build| rendering.exact_image(build).key()));
    needed.push(Key::of::<Image>("", rendering.image_name()));
    let old = observed.objects.iter().find(|it| it.is::<Image>() && !needed.contains(&it.key()));
    old.map_or_else(Plan::nothing, |image| Plan::steps(vec![ServerStep::Delete(image.key())]))
}

fn plan(desired: &Desired<DatabaseServer>, observed: &ServerObservation) -> Plan<ServerStep> {
    let rendering = Rendering { server: desired, accounts: &observed.accounts };
    let apply = |declared: Object| Plan::steps(vec![ServerStep::Apply(Box::new(declared))]);
    let (server, job) = (container_key(desired.name()), container_key(&rendering.job_name()));
    if let Some(terminating) = observed.objects.iter().find(|object| object.is_terminating()) {
        // It is created again afterwards.
        let wait = Wait::new(
            Reason::Removing,
            text!(DeletionAwaited, "Waiting for {key} to be deleted", key = terminating.key()),
        );
        return Plan::wait(wait.on(vec![terminating.key().reference()]));
    }
    let chosen = observed.chosen.as_deref().map(|digest| rendering.exact_image(digest));
    if let Some(missing) =
        rendering.prerequisites().into_iter().chain(chosen).find(|it| !observed.is_applied(it))
    {
        return apply(missing);
    }
    let digest = &match observed.decide(&rendering) {
        Some(Decision::Run(digest)) => digest,
        Some(Decision::Wait(wait)) => return Plan::wait(wait),
        Some(Decision::Step(step)) => {
            return Plan::steps(vec![match step {
                ImageStep::Compare(builds) => ServerStep::CompareBaseSystems(builds),
                ImageStep::Apply(object) => ServerStep::Apply(object),
                ImageStep::Hold(failure) => ServerStep::HoldImage(failure),
                ImageStep::DeleteJob => ServerStep::Delete(container_key(&rendering.reindex_job_name())),
            }]);
        }
        None => {
            let wait = Wait::new(Reason::Pulling, text!(PullingImage, "Pulling the image"));
            return Plan::wait(
                observed.wait_for(&Key::of::<Image>("", rendering.image_name())).unwrap_or(wait),
            );
        }
    };
    // The Container first, because its image decides how the data directory is created.
    if let Some(changed) =
        [rendering.container(digest), rendering.secret()].into_iter().find(|it| !observed.is_applied(it))
    {
        return apply(changed);
    }
    let Some(volume) = observed.find(&rendering.volume().key()) else { return apply(rendering.volume()) };
    let declared_job = rendering.job(digest, volume.uid());
    match observed.accounts.is_empty() {
        true if observed.find(&job).is_some() => Plan::steps(vec![ServerStep::Delete(job)]),
        true => observed.wait_for(&server).map_or_else(Plan::nothing, Plan::wait),
        false if !observed.is_applied(&declared_job) => apply(declared_job),
        false => observed
            .wait_for(&server)
            .or_else(|| observed.wait_for(&job))
            .map_or_else(|| delete_old_images(&rendering, observed, digest), Plan::wait),
    }
}

fn container_key(name: &str) -> Key {
    Key::of::<Container>(SYSTEM, name)
}

#[async_trait]
impl Controller for DatabaseServerController {
    type Kind = DatabaseServer;
    type Subject = Desired<DatabaseServer>;
    type Observed = ServerObservation;
    type Step = ServerStep;

    const NAME: &'static str = "databaseserver";

    fn watches(&self) -> Watches {
        let if_used =
            |object: &Object, store: &Store| match find_referring_databases(object, store).is_empty() {
                true => Vec::new(),
                false => all_keys::<DatabaseServer>(object, store),
            };
        let of_volume = |volume: &Object, store: &Store| {
            let key = Key::of::<DatabaseServer>("", volume.name());
            Vec::from_iter(store.get(&key).map(|_| key))
        };
        let related = vec![
            Watch::of::<Database>(all_keys::<DatabaseServer>),
            Watch::of::<Secret>(if_used),
            Watch::of::<Network>(if_used),
            Watch::of::<Volume>(of_volume),
        ];
        Watches { owned: vec!["Image", "Network", "Container", "Secret"], related }
    }

    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable> {
        // The controllers of its dependents list what exists in Docker.
        Ok(Vec::new())
    }

    async fn observe(&self, desired: &Desired<DatabaseServer>) -> Result<ServerObservation, Unavailable> {
        let mut accounts = BTreeMap::new();
        for object in self.store.list(&Query::of::<Database>()).items {
            let database: Database = object.typed().map_err(Unavailable)?;
            if database.server().as_deref() == Some(desired.name())
                && let Ok(Some(account)) = account::read(&self.store, &database)
            {
                // If two Databases name the same account, the live one wins over the one that is being deleted.
                if !object.is_terminating() || !accounts.contains_key(&account.name) {
                    accounts.insert(account.name.clone(), account);
                }
            }
        }
        let mut objects = self.store.dependents(desired.uid());
        objects.extend(self.store.get(&Key::of::<Volume>(SYSTEM, desired.name())));
        let (digest, chosen) = find_builds(desired, &objects);
        let comparison = self.comparisons.find(desired.name());
        Ok(ServerObservation {
            accounts: accounts.into_values().collect(),
            objects,
            digest,
            chosen,
            comparison,
        })
    }

    /// The server's dependents follow the Databases, so their changes are not drift.
    fn diff(&self, desired: &Desired<DatabaseServer>, _: &ServerObservation) -> Comparison {
        if desired.deleting { Comparison::Absent } else { Comparison::Owned(Vec::new()) }
    }

    fn plan(&self, desired: &Desired<DatabaseServer>, observed: &ServerObservation) -> Plan<ServerStep> {
        if desired.deleting { Plan::nothing() } else { plan(desired, observed) }
    }

    fn restriction(&self, _: &Desired<DatabaseServer>, _: &ServerObservation) -> Option<ServerStep> {
        None
    }

    async fn act(
        &self,
        step: &ServerStep,
        desired: &Desired<DatabaseServer>,
        _: &StepContext,
    ) -> Result<(), StepError> {
        let (store, options) = (&self.store, WriteOptions::controller(Self::NAME));
        let written = match step.clone() {
            ServerStep::Apply(declared) if store.get(&declared.key()).is_none() => {
                store.create(*declared, &options).await.map(drop)
            }
            ServerStep::Apply(declared) => {
                let key = declared.key();
                let change = move |stored: &Object| {
                    let mut new = with_declared_fields(stored, &declared);
                    new.body.remove("data");
                    new.body.extend(declared.body.get("data").map(|data| ("data".to_owned(), data.clone())));
                    Ok(new)
                };
                store.update(&key, &options, change).await.map(drop)
            }
            ServerStep::CompareBaseSystems(builds) => {
                let is_same = has_same_base(&*self.images, &builds).await?;
                self.comparisons.record(desired.name(), builds, is_same);
                Ok(())
            }
            ServerStep::HoldImage(failure) => {
                let change = move |stored: &Object| {
                    let (mut new, value) = (stored.clone(), serde_json::json!(failure).to_string());
                    new.metadata.annotations.get_or_insert_default().insert(FAILED_IMAGE.into(), value);
                    Ok(new)
                };
                store.update(&container_key(desired.name()), &options, change).await.map(drop)
            }
            ServerStep::Delete(key) => store
                .delete(Deletion { key, preconditions: Preconditions::default() }, &options)
                .await
                .map(drop),
        };
        match written {
            Ok(()) | Err(WriteError::NotFound(_)) => Ok(()),
            Err(error) => Err(StepError::new(Reason::StepFailed, Text::detail(error))),
        }
    }

    fn status(
        &self,
        desired: &Desired<DatabaseServer>,
        observed: Result<&ServerObservation, &Unavailable>,
        outcome: &Outcome<ServerStep>,
    ) -> StatusReport<DatabaseServer> {
        let mut status = desired.object.status.clone().unwrap_or_default();
        let (mut ready, is_in_sync) = (Reason::InSync, matches!(outcome, Outcome::InSync));
        if let Ok(observed) = observed {
            let container =
                observed.find(&container_key(desired.name())).and_then(Object::status_of::<Container>);
            status.running = container.is_some_and(|it| {
                it.state.as_deref() == Some("running") && it.health.as_deref() == Some("healthy")
            });
            // While the job sets up one account, the others stay as they are.
            let is_opened = !is_in_sync && observed.has_only_opened(desired);
            let is_set_up = |it: &&Account| {
                is_in_sync
                    || is_opened && matches!(it.change, AccountChange::Access { .. })
                    || status.accounts.get(&it.name) == Some(&it.hash)
            };
            let accounts = observed.accounts.iter().filter(is_set_up);
            status.accounts = accounts.map(|it| (it.name.clone(), it.hash.clone())).collect();
            if observed.accounts.is_empty() {
                ready = Reason::Stopped;
            }
        }
        let mut common = outcome.common_status(desired.deleting, observed.map(|_| ()), ready);
        let hold = observed.ok().filter(|_| is_in_sync).and_then(|observed| {
            let rendering = Rendering { server: desired, accounts: &observed.accounts };
            observed.image_change(&rendering)?.describe_hold(observed.digest.as_ref()?)
        });
        if hold.is_some() {
            (common.summary, common.reason, common.message) =
                (Some(Summary::Degraded), Some(Reason::JobFailed), hold);
        }
        let conditions = vec![ready_condition(observed.map(|_| is_in_sync), &common)];
        StatusReport { status: DatabaseServerStatus { common, ..status }, conditions }
    }
}

/// Omits the object, which may hold passwords.
impl std::fmt::Debug for ServerStep {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.description())
    }
}

impl Step for ServerStep {
    fn description(&self) -> Text {
        match self {
            Self::Apply(object) => {
                text!(ApplyObject, "Apply {kind} {name}", kind = object.kind, name = object.name())
            }
            Self::Delete(key) => {
                text!(DeleteObject, "Delete {kind} {name}", kind = key.kind, name = key.name)
            }
            Self::CompareBaseSystems(_) => {
                text!(CompareBaseSystems, "Compare the base systems of the PostgreSQL images")
            }
            Self::HoldImage(_) => text!(HoldServerImage, "Put the new image on hold"),
        }
    }

    fn is_slow(&self) -> bool {
        matches!(self, Self::CompareBaseSystems(_))
    }

    fn event(&self) -> (&'static str, Text) {
        match self {
            Self::Apply(object) => (
                "Applied",
                text!(ObjectApplied, "Applied {kind} {name}", kind = object.kind, name = object.name()),
            ),
            Self::Delete(key) => {
                ("Deleted", text!(ObjectDeleted, "Deleted {kind} {name}", kind = key.kind, name = key.name))
            }
            Self::CompareBaseSystems(_) => {
                ("Updating", text!(BaseSystemsCompared, "Compared the base systems of the PostgreSQL images"))
            }
            Self::HoldImage(_) => (
                "ImageHeld",
                text!(ServerImageHeld, "Put the new image on hold because the indexes could not be rebuilt"),
            ),
        }
    }
}
