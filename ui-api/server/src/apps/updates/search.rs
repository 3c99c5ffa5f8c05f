//! Searches the registries and the catalog for a newer version of one app.

use std::time::Duration;

use hearth_api::install::{InstallPlan, PlanRequest};
use hearth_backends::BackendError;
use hearth_controllers::apps::app::Finding;
use hearth_controllers::apps::image::{find_credentials, pull_secrets};
use hearth_engine::controller::{join_problems, spec_hash};
use hearth_engine::{Key, Query, WriteError, WriteOptions};
use hearth_kinds::app::{AvailableUpdate, UpdateCandidate, UpdateCheck};
use hearth_kinds::core::Secret;
use hearth_kinds::revision::RevisionImage;
use hearth_kinds::{App, CatalogSource, Image};
use hearth_meta::labels::{CHECK_REQUESTED_AT, DECLARED_IN, PACKAGE};
use hearth_meta::{Reason, Text, Timestamp, text};
use kube::ResourceExt;
use tokio::sync::OnceCell;

use super::Updater;
use super::baseline::{Baseline, last_update};
use super::candidates::MinimumAge;
use super::minimum_age::{self, Offer, Selection};
use super::policy;
use crate::apps::catalog::Entries;
use crate::apps::install::observe::Observer;
use crate::apps::install::origin::Origin;
use crate::apps::install::{OWN_FILE, docker_version, upgrade, versions};

/// The images of a new app were just pulled, and a machine that has just started may have no network yet.
const FIRST_DELAY: Duration = Duration::from_secs(30 * 60);
/// The period of Docker Hub's rate limit.
const INTERVAL: Duration = Duration::from_secs(6 * 3600);
const INTERVAL_AFTER_ERROR: Duration = Duration::from_secs(3600);
/// After this time no further image of an app is looked up, since other apps wait.
const MAX_SEARCH_TIME: Duration = Duration::from_secs(60);
/// Keeps the status small, whatever a package or a registry says.
const MAX_TEXT_CHARS: usize = 4000;

/// The catalog, which is read only if an app needs it.
pub(super) type Packages = OnceCell<Entries>;

/// What is known about newer versions of one app.
#[derive(Default)]
pub(super) struct Search {
    images: Answer<Vec<RevisionImage>>,
    /// The running builds that their tags point to again, instead of the builds that are held back.
    withdrawn: Vec<RevisionImage>,
    /// The digests of candidates that their registries have deleted.
    deleted: Vec<String>,
    package: Answer<AvailableUpdate>,
    /// The releases in the registry that its package follows; `None` until the registry has answered.
    tags: Option<Vec<String>>,
    /// When the registries are asked next, on the monotonic clock.
    due: Option<Duration>,
    /// With the [`state_hash`] of the app that it was decided for.
    selection: Option<(Selection, String)>,
    /// The inputs of `package` for which the package's candidates were last updated.
    tracked_inputs: String,
}

#[derive(Default)]
struct Answer<T> {
    /// Hash of everything in the store that the answer depends on.
    inputs: String,
    found: T,
    error: Option<Text>,
}

impl Search {
    /// What the policy would request, unless the app has changed since the search.
    pub(super) fn selection(&self, app: &App) -> Option<Selection> {
        self.selection.clone().filter(|(_, state)| *state == state_hash(app)).map(|(selection, _)| selection)
    }

    /// Returns the app's candidates after this search. `tags` are those that its package version was chosen from.
    fn track(
        &mut self,
        known: &[UpdateCandidate],
        (app, baseline): (&App, &Baseline),
        (packages, tags): (&Packages, &[String]),
        age: &MinimumAge<'_>,
    ) -> Vec<UpdateCandidate> {
        let mut candidates = Vec::from_iter(known.iter().filter(|it| it.service.is_none()).cloned());
        if !is_from_catalog(app) {
            candidates.clear();
        } else if let Some(catalog) = packages.get().filter(|_| self.tracked_inputs != self.package.inputs) {
            candidates =
                minimum_age::track_package(candidates, (app, catalog), (tags, self.tags.as_deref()), age);
            self.tracked_inputs.clone_from(&self.package.inputs);
        }
        for installed in baseline.images() {
            let mut newer = self.images.found.iter();
            let latest =
                newer.find(|it| it.service == installed.service && it.reference == installed.reference);
            candidates.extend(age.track_builds(known, installed, latest, self.images.error.is_none()));
        }
        candidates.retain(|candidate| !self.deleted.contains(&candidate.digest));
        candidates
    }
}

fn state_hash(app: &App) -> String {
    spec_hash(&(app.metadata.generation, app.annotations(), last_update(app)))
}

impl Updater {
    pub(super) async fn refresh(&self, search: &mut Search, app: &App, packages: &Packages) {
        let Some(baseline) = Baseline::load(&self.store, app) else {
            let requested_at = app.annotations().get(CHECK_REQUESTED_AT).cloned();
            let known = self.findings.get(app);
            if known.check.requested_at != requested_at {
                // Answers the request now. The error makes the search follow as soon as it can.
                let error = Some(text!(StillInstalling, "the app is still being installed or updated"));
                let check = UpdateCheck { requested_at, error, ..known.check };
                self.findings.publish(app, Finding { available: known.available, check });
                search.images.inputs.clear();
            }
            return;
        };
        self.refresh_images(search, app, &baseline, packages).await;
        let tags = search.tags.clone().unwrap_or_else(|| self.reported_tag(app));
        self.refresh_package(&mut search.package, app, (packages, &tags)).await;
        self.publish(search, (app, baseline), (packages, &tags));
    }

    /// Decides on the next automatic update, and reports the result of the search.
    fn publish(
        &self,
        search: &mut Search,
        (app, baseline): (&App, Baseline),
        sources: (&Packages, &[String]),
    ) {
        let (known, now) = (self.findings.get(app), self.store.clock().now());
        let age_of = |time: Timestamp| self.store.age_of(time);
        let duration = app.spec.updates.clone().unwrap_or_default().minimum_age();
        let age = MinimumAge { duration, now, age_of: &age_of };
        let candidates = search.track(&known.check.candidates, (app, &baseline), sources, &age);
        let mut found =
            AvailableUpdate { images: search.images.found.clone(), ..search.package.found.clone() };
        let decision = policy::decide(app, &baseline, &found);
        let offer = Offer {
            app,
            baseline: &baseline,
            found: &found,
            withdrawn: &search.withdrawn,
            candidates: &candidates,
            age: &age,
        };
        let next = decision.clone().ok().flatten().and_then(|action| offer.find_next(action));
        if let Some((_, wait)) = &next {
            minimum_age::announce(&mut found, app, *wait, (now, &self.time_zone));
        }
        search.selection = next.filter(|(_, wait)| wait.is_zero()).map(|(it, _)| (it, state_hash(app)));
        found.message = found.message.or(decision.err());
        let known = known.available.map(|(known, _)| known);
        found.since = Some(policy::waiting_since(app, known.as_ref(), &found, now));
        found.message = found.message.take().or_else(|| minimum_age::describe_long_wait(&found, &age));
        let is_newer = found.version.is_some() || !found.images.is_empty();
        let error =
            search.images.error.clone().or(search.package.error.clone()).map(|error| error.map(shorten));
        let available = is_newer.then_some((found, baseline.revision));
        let requested_at = app.annotations().get(CHECK_REQUESTED_AT).cloned();
        let check = UpdateCheck { requested_at, error, candidates };
        self.findings.publish(app, Finding { available, check });
    }

    /// Asks the registries when it is time, on request, and when a reported image or error may no longer apply.
    async fn refresh_images(&self, search: &mut Search, app: &App, baseline: &Baseline, packages: &Packages) {
        let Finding { available, check } = self.findings.get(app);
        let secrets =
            pull_secrets(app).into_iter().map(|secret| Key::of::<Secret>(secret.namespace, secret.name));
        let secrets: Vec<_> = secrets.map(|key| Some(self.store.get(&key)?.resource_version())).collect();
        let inputs = spec_hash(&(&baseline.running, &baseline.held, secrets, last_update(app)));
        let is_reported = check.error.is_some()
            || check.candidates.iter().any(|candidate| candidate.service.is_some())
            || available.as_ref().is_some_and(|(found, _)| !found.images.is_empty());
        let is_requested = check.requested_at.as_ref() != app.annotations().get(CHECK_REQUESTED_AT);
        let now = self.store.clock().elapsed();
        let is_due = now >= *search.due.get_or_insert(now + FIRST_DELAY);
        if is_due || is_requested || is_reported && inputs != search.images.inputs {
            let known = available.filter(|(_, revision)| *revision == baseline.revision);
            let known = known.map(|(found, _)| found.images).unwrap_or_default();
            let (tagged, mut error) = self.find_images(app, baseline, &known).await;
            // A publisher may withdraw a bad version by moving the tag back.
            let (withdrawn, found): (Vec<_>, Vec<_>) =
                tagged.into_iter().partition(|image| baseline.running.contains(image));
            search.withdrawn = withdrawn;
            search.deleted = self.find_deleted(app, &check.candidates, &found).await;
            match self.find_tags(app, packages).await {
                Ok(tags) => search.tags = Some(tags),
                Err(message) => error = error.or(Some(message)),
            }
            search.due = Some(now + if error.is_some() { INTERVAL_AFTER_ERROR } else { INTERVAL });
            search.images = Answer { inputs, found, error: error.map(Text::detail) };
            // What held up the package may have changed outside the store, such as Docker's version.
            if search.package.found.message.is_some() {
                search.package.inputs.clear();
            }
        }
    }

    /// The tag that was last offered, also before a restart.
    pub(super) fn reported_tag(&self, app: &App) -> Vec<String> {
        Vec::from_iter(self.findings.get(app).available.and_then(|(found, _)| found.tag))
    }

    async fn find_tags(&self, app: &App, packages: &Packages) -> Result<Vec<String>, String> {
        if !is_from_catalog(app) {
            return Ok(Vec::new());
        }
        let packages = packages.get_or_init(|| self.catalog.list(&self.store)).await;
        let package = versions::find_entry(packages, app).map(|(_, entry)| &entry.package);
        let followed = package.and_then(|it| Some((versions::followed_image(it)?, &it.file.spec)));
        let Some((image, spec)) = followed else { return Ok(Vec::new()) };
        let listing = async {
            let credentials = find_credentials(&self.store, &pull_secrets(app), &image)?;
            self.backends_of(app)?.images.list_tags(&image, credentials.as_ref()).await
        };
        let tags = listing.await.map_err(|error| format!("{image}: {}", describe(error)))?;
        Ok(tags.into_iter().filter(|tag| spec.match_release(tag).is_some()).collect())
    }

    /// The newer images, and the first error. An image whose registry fails keeps what was `known` about it.
    async fn find_images(
        &self,
        app: &App,
        baseline: &Baseline,
        known: &[RevisionImage],
    ) -> (Vec<RevisionImage>, Option<String>) {
        let (mut found, mut first_error) = (Vec::new(), None);
        let deadline = self.store.clock().elapsed() + MAX_SEARCH_TIME;
        for image in baseline.images().iter().filter(|image| !image.reference.contains('@')) {
            match self.find_digest(app, image, deadline).await {
                Ok(digest) => found.extend(digest.map(|digest| RevisionImage { digest, ..image.clone() })),
                Err(error) => {
                    first_error.get_or_insert(format!("{}: {}", image.reference, describe(error)));
                    found.extend(
                        known.iter().find(|known| known.service == image.service && *known != image).cloned(),
                    );
                }
            }
        }
        (found, first_error)
    }

    /// Returns the digests of superseded builds that can no longer be pulled. Some registries delete untagged builds.
    async fn find_deleted(
        &self,
        app: &App,
        candidates: &[UpdateCandidate],
        latest: &[RevisionImage],
    ) -> Vec<String> {
        let mut deleted = Vec::new();
        let deadline = self.store.clock().elapsed() + MAX_SEARCH_TIME;
        for build in candidates {
            let is_superseded = build.service.is_some() && latest.iter().all(|it| it.digest != build.digest);
            if !is_superseded || self.store.clock().elapsed() > deadline {
                continue;
            }
            // A registry that doesn't respond may still have the build.
            if matches!(self.is_published(app, build).await, Ok(false)) {
                deleted.push(build.digest.clone());
            }
        }
        deleted
    }

    async fn is_published(&self, app: &App, build: &UpdateCandidate) -> Result<bool, BackendError> {
        let credentials = find_credentials(&self.store, &pull_secrets(app), &build.name)?;
        let backends = self.backends_of(app)?;
        backends.images.is_published(&build.name, &build.digest, credentials.as_ref()).await
    }

    async fn find_digest(
        &self,
        app: &App,
        image: &RevisionImage,
        deadline: Duration,
    ) -> Result<Option<String>, BackendError> {
        if self.store.clock().elapsed() > deadline {
            return Err(BackendError::Failed("the registries took too long to respond".into()));
        }
        let credentials = find_credentials(&self.store, &pull_secrets(app), &image.reference)?;
        let (images, credentials) = (&self.backends_of(app)?.images, credentials.as_ref());
        // The registry's image of that name could be a stranger's.
        if self.may_be_built_here(&image.reference)
            && !images.is_published(&image.reference, &image.digest, credentials).await?
        {
            return Ok(None);
        }
        images.find_newer(&image.reference, &image.digest, credentials).await
    }

    /// In the containerd image store, where digest and id are the same, a digest does not prove a pull.
    fn may_be_built_here(&self, reference: &str) -> bool {
        let images = self.store.all_of::<Image>();
        let mut statuses =
            images.iter().filter(|it| it.spec.reference == reference).filter_map(|it| it.status.as_ref());
        statuses.any(|it| it.digest.is_some() && it.digest == it.image_id && it.pulled_at.is_none())
    }

    async fn refresh_package(
        &self,
        answer: &mut Answer<AvailableUpdate>,
        app: &App,
        (packages, tags): (&Packages, &[String]),
    ) {
        let sources = self.store.list(&Query::of::<CatalogSource>()).items;
        let sources: Vec<u64> = sources.iter().map(|source| source.resource_version()).collect();
        let inputs = spec_hash(&(app.metadata.generation, app.annotations(), app.labels(), sources, tags));
        if inputs == answer.inputs {
            return;
        }
        *answer = match self.plan_package(app, packages, tags).await {
            Ok(offer) => Answer {
                inputs,
                found: offer.unzip().0.unwrap_or_default(),
                error: self.catalog_error(app, packages),
            },
            Err(error) => {
                // Without the hold, new image builds would be installed while the plan fails.
                let source = packages.get().and_then(|entries| versions::find_newer(entries, app, tags));
                let needs_confirmation =
                    source.is_some_and(|source| !versions::list_confirmations(&source, app).is_empty());
                Answer {
                    inputs: String::new(),
                    found: AvailableUpdate { needs_confirmation, ..AvailableUpdate::default() },
                    error: Some(Text::detail(format!("{error:#}"))),
                }
            }
        };
    }

    /// The copy of a source that cannot be read may lack a newer version.
    fn catalog_error(&self, app: &App, packages: &Packages) -> Option<Text> {
        let name = Origin::of(app)?.catalog_source?;
        let Some(source) = self.store.get(&Key::of::<CatalogSource>("", &name)) else {
            return Some(text!(
                CatalogueRemoved,
                "the catalog {name} was removed; add it again to get updates"
            ));
        };
        if packages.get().is_some_and(|packages| versions::is_withdrawn(packages, app, &name)) {
            return Some(text!(
                AppWithdrawn,
                "the catalog {name} no longer offers this app; the app keeps running, but gets no more updates from that catalog"
            ));
        }
        let is_failing = source.common().reason == Some(Reason::StepFailed);
        is_failing.then(|| text!(CatalogueUnreadable, "the catalog {name} cannot be read"))
    }

    /// A newer version of the app's package, and its plan without any decision of a user.
    pub(super) async fn plan_package(
        &self,
        app: &App,
        packages: &Packages,
        tags: &[String],
    ) -> anyhow::Result<Option<(AvailableUpdate, InstallPlan)>> {
        if !is_from_catalog(app) {
            return Ok(None);
        }
        let packages = packages.get_or_init(|| self.catalog.list(&self.store)).await;
        let Some(source) = versions::find_newer(packages, app, tags) else { return Ok(None) };
        let namespace = &app.namespace().unwrap_or_default();
        // Without decisions, the plan lists requests but grants none.
        let observer = Observer {
            store: &self.store,
            backends: Some(&self.backends),
            joined: self.joined.clone(),
            namespace,
            can_grant: true,
        };
        let plan = upgrade::prepare(&observer, &source, app, &PlanRequest::default()).await?;
        let needs_confirmation = !versions::list_confirmations(&source, app).is_empty();
        let message = match upgrade::find_warning(&source, app) {
            _ if needs_confirmation => Some(text!(
                UpdateNeedsConfirmation,
                "This update needs your confirmation. The update plan says what to do first."
            )),
            Some(warning) => Some(warning.to_owned()),
            None => self.find_obstacle(app, &plan).await,
        };
        let message = message.or_else(|| {
            versions::is_new_major(&source, app)
                .then(|| text!(NewMajorVersion, "This is a new major version."))
        });
        let tag = versions::followed_tag(&source.package);
        let package = source.package.file.spec;
        let available = AvailableUpdate {
            version: Some(package.version),
            tag,
            notes: package.release_notes.as_deref().map(shorten),
            new_permissions: plan.grants.iter().map(|grant| grant.sentence.clone()).collect(),
            message,
            needs_confirmation,
            ..AvailableUpdate::default()
        };
        Ok(Some((available, plan)))
    }

    /// Why a plan cannot be carried out without a user.
    async fn find_obstacle(&self, app: &App, plan: &InstallPlan) -> Option<Text> {
        if !plan.grants.is_empty() {
            return Some(text!(AsksForMorePermissions, "The new version requests additional permissions."));
        }
        if let Some(gap) = plan.problems.iter().find(|problem| problem.field == "version") {
            return Some(text!(VersionHasGap, "Version {gap}.", gap = gap.message));
        }
        if let Some(problem) = plan.problems.iter().find(|problem| problem.field == docker_version::FIELD) {
            return Some(text!(
                UpdateNeedsNewerDocker,
                "The update cannot be installed: {cause}.",
                cause = problem.message
            ));
        }
        if !plan.problems.is_empty() {
            return Some(text!(HasQuestion, "The new version has a setting that you need to fill in."));
        }
        if let Some(file) = app.annotations().get(DECLARED_IN) {
            return Some(text!(
                AppDeclaredInFile,
                "The app is declared in {file}; edit that file to update the app."
            ));
        }
        let dry_run = WriteOptions { dry_run: true, ..WriteOptions::controller("updates") };
        let Err(WriteError::Invalid(problems)) = self.save(app, plan.app.clone(), &dry_run).await else {
            return None;
        };
        Some(
            text!(
                DoesNotFitSettings,
                "The new version is not compatible with the app's settings: {problems}",
                problems = join_problems(&problems)
            )
            .map(shorten),
        )
    }
}

fn is_from_catalog(app: &App) -> bool {
    app.labels().get(PACKAGE).is_some_and(|name| name != OWN_FILE)
}

fn describe(error: BackendError) -> String {
    match error {
        BackendError::Rejected(message) | BackendError::Failed(message) => message,
        other => other.to_string(),
    }
}

fn shorten(text: &str) -> String {
    text.chars().take(MAX_TEXT_CHARS).collect()
}
