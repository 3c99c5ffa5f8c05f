//! Finds new versions of apps, and requests the updates of those with the policy `Auto`.
//!
//! [`search`] asks the registries and the catalog; the App controller reports the result in `status.available`.
//! [`policy`] decides which app is next, [`baseline`] what counts as new, and [`minimum_age`] what is old enough. An
//! update is requested with the same annotations that a user uses, and the App controller carries it out. The policy
//! reads only stored objects, so after a restart it neither repeats an attempt nor starts a second update beside the
//! first.
//!
//! This is a task and not a controller, because updating one app at a time concerns all apps, and the catalog is not
//! in the store.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::StreamExt;
use hearth_backends::{BackendError, Backends};
use hearth_controllers::apps::app::Findings;
use hearth_controllers::support::silence::Silence;
use hearth_engine::store::Watch;
use hearth_engine::{Object, Query, Store, WriteError, WriteOptions, pause};
use hearth_kinds::App;
use hearth_kinds::app::RequestedBuilds;
use hearth_kinds::health_issue::gates;
use hearth_meta::labels::{AUTOMATIC_REQUEST_PREFIX, PULL_BUILDS, PULL_REQUESTED_AT, RETRY_REQUESTED_AT};
use hearth_meta::node::node_of;
use hearth_meta::text;
use k8s_openapi::jiff::tz::TimeZone;
use kube::ResourceExt;
use minimum_age::Selection;
use policy::Action;
pub(crate) use policy::{is_busy, next_opening_day, opening, opening_day};
use search::{Packages, Search};
use tokio_util::sync::CancellationToken;

use super::catalog::Catalog;
use super::install::upgrade;
use crate::app_settings;
use crate::config::Config;
use crate::machine::joined::{JoinedMachines, reach};

mod baseline;
mod candidates;
mod database_servers;
mod minimum_age;
mod policy;
mod search;

/// The wall clock may jump, so the start of a window is not computed in advance.
const TICK: Duration = Duration::from_secs(60);
/// Apps whose registries are asked at the same time.
const CONCURRENT_SEARCHES: usize = 4;

pub(crate) struct Updater {
    store: Store,
    backends: Backends,
    joined: JoinedMachines,
    catalog: Catalog,
    findings: Findings,
    time_zone: TimeZone,
}

impl Updater {
    pub(crate) fn new(
        store: Store,
        backends: Backends,
        joined: JoinedMachines,
        findings: Findings,
        config: &Config,
    ) -> Self {
        let time_zone = app_settings::load_time_zone(config);
        Self { store, backends, joined, catalog: Catalog::new(&config.data_dir), findings, time_zone }
    }

    pub(crate) async fn run(self, stop: CancellationToken) {
        let mut searches = BTreeMap::new();
        stop.run_until_cancelled(Box::pin(async {
            loop {
                let watch = self.store.watch(Query::of::<App>(), None).ok();
                self.search_all(&mut searches).await;
                Box::pin(self.start_next_update(&searches)).await;
                tokio::select! { biased;
                    Some(()) = relevant_change(watch) => {}
                    () = self.store.clock().sleep(TICK) => {}
                }
            }
        }))
        .await;
    }

    /// Only its own machine knows which images an app has, and for which processor.
    fn backends_of(&self, app: &App) -> Result<Backends, BackendError> {
        reach(&*self.joined.with_main(self.backends.clone()), &self.store, node_of(&app.metadata))
    }

    fn list_apps(&self) -> Vec<App> {
        let stored = self.store.list(&Query::of::<App>()).items;
        stored.iter().filter(|app| !app.is_terminating()).filter_map(|app| app.typed().ok()).collect()
    }

    /// Repeats the searches that are outdated, and drops those of deleted apps.
    async fn search_all(&self, searches: &mut BTreeMap<String, Search>) {
        let packages = &Packages::new();
        let refreshed = futures::stream::iter(self.list_apps()).map(|app| {
            let uid = app.uid().unwrap_or_default();
            let mut search = searches.remove(&uid).unwrap_or_default();
            async move {
                self.refresh(&mut search, &app, packages).await;
                (uid, search)
            }
        });
        *searches = refreshed.buffer_unordered(CONCURRENT_SEARCHES).collect().await;
        self.findings.retain(|uid| searches.contains_key(uid));
    }

    async fn start_next_update(&self, searches: &BTreeMap<String, Search>) {
        let (mut apps, now) = (self.list_apps(), self.store.clock().now().to_zoned(self.time_zone.clone()));
        // An update that was cut off with its machine must not hold up the others.
        apps.retain(|app| Silence::find(&self.store, node_of(&app.metadata)).is_none());
        if self.store.observe_only().is_some() || apps.iter().any(|app| policy::is_busy(app, now.timestamp()))
        {
            return;
        }
        // If a window is too short for all, those that have waited longest are first in the next one.
        apps.sort_by_key(policy::last_request);
        for app in apps
            .iter()
            .filter(|app| policy::is_due(app, &now) && !self.is_paused(app) && !self.is_blocked(app))
        {
            let search = app.uid().and_then(|uid| searches.get(&uid));
            let Some(selection) = search.and_then(|search| search.selection(app)) else { continue };
            // If a new version of Hearth fails, its store goes back to before this update.
            if self.backends.releases.inspect().await.is_ok_and(|report| report.is_changing()) {
                return;
            }
            match Box::pin(self.request(app, selection)).await {
                Ok(()) => return,
                Err(error) => tracing::warn!(
                    name = app.name_any(),
                    error = format!("{error:#}"),
                    "cannot start an update"
                ),
            }
        }
    }

    fn is_paused(&self, app: &App) -> bool {
        let (now, namespace) = (self.store.clock().now(), app.namespace().unwrap_or_default());
        pause::of_namespace(&self.store, &namespace, now)
            .or(pause::of_object(&Object::from_typed(app), now))
            .is_some()
    }

    /// The store enforces the gates of health issues only for users.
    fn is_blocked(&self, app: &App) -> bool {
        let list = |kind: &str| {
            self.store.list(&Query::of_kind(kind)).items.iter().map(|it| it.to_value()).collect()
        };
        gates::check_app(&serde_json::json!(app), None, &list).is_some()
    }

    /// Writes the new spec and the request together, unless the App has changed since it was read.
    async fn request(&self, app: &App, selection: Selection) -> anyhow::Result<()> {
        let Selection { action, version, builds } = selection;
        let options = WriteOptions::controller("updates");
        let mut planned = app.clone();
        if action == Action::InstallPackage {
            let packages = Packages::new();
            let tags =
                version.as_ref().map_or_else(|| self.reported_tag(app), |it| it.tag.as_slice().to_vec());
            let offer = self.plan_package(app, &packages, &tags).await?;
            let is_selected = version
                .as_ref()
                .zip(packages.get())
                .is_none_or(|(version, catalog)| minimum_age::is_installable(version, (app, catalog), &tags));
            let Some((_, plan)) = offer.filter(|(available, _)| is_selected && available.message.is_none())
            else {
                anyhow::bail!("the catalog has changed");
            };
            upgrade::save_secrets(&self.store, &plan, &options).await?;
            planned = plan.app;
        }
        let request = format!("{AUTOMATIC_REQUEST_PREFIX}{:.0}", self.store.clock().now());
        if action == Action::Retry {
            planned.annotations_mut().insert(RETRY_REQUESTED_AT.to_owned(), request.clone());
        }
        if !builds.is_empty() {
            // The servers come first. After a crash in between, the app's request is still due.
            let candidates = self.findings.get(app).check.candidates;
            database_servers::request_builds(&self.store, app, (&builds, &candidates), &options).await?;
            let builds = RequestedBuilds { request: request.clone(), images: builds };
            planned.annotations_mut().insert(PULL_BUILDS.to_owned(), builds.annotation());
        }
        planned.annotations_mut().insert(PULL_REQUESTED_AT.to_owned(), request);
        Ok(self.save(app, planned, &options).await?)
    }

    async fn save(&self, read: &App, planned: App, options: &WriteOptions) -> Result<(), WriteError> {
        let read = Object::from_typed(read);
        let key = read.key();
        let change = move |stored: &Object| {
            if is_relevant(&read, stored) {
                return Err(WriteError::Conflict(text!(
                    AppChangedDuringUpdate,
                    "the app was changed in the meantime"
                )));
            }
            let mut new = stored.clone();
            upgrade::apply_to(&planned, &mut new);
            Ok(new)
        };
        self.store.update(&key, options, change).await.map(drop)
    }
}

/// `None` if the watch has ended.
async fn relevant_change(watch: Option<Watch>) -> Option<()> {
    let mut watch = watch?;
    loop {
        let change = watch.next_change().await?;
        if let (Some(old), Some(new)) = (&change.old, &change.new)
            && new.kind == "App"
            && is_relevant(old, new)
        {
            return Some(());
        }
    }
}

fn is_relevant(old: &Object, new: &Object) -> bool {
    old.uid() != new.uid()
        || old.metadata.generation != new.metadata.generation
        || old.metadata.annotations != new.metadata.annotations
        || old.status_differs::<App, _>(new, |it| {
            (it.common.observed_generation, &it.revision, it.update.as_ref().map(|update| update.phase))
        })
}
