//! One reconcile of a source: applies every declared object, then prunes.

use std::time::Duration;

use hearth_api::manifests::{PendingRemoval, RejectedObject};
use hearth_engine::store::EventKind;
use hearth_engine::{Key, Store};
use hearth_meta::overrides::Origin;
use hearth_meta::{Problem, Text, text};

use super::apply::{Applier, SyncOptions, record_event};
use super::objects::{Declarations, ManifestProblem};
use super::prune::{self, Undeclared};
use super::removal::{RemovalDecision, RemovalStep, Removals};
use super::source::{Source, release};
use super::verdict::{Verdict, validate};

/// The interval of reconciles without a change.
pub(super) const RESYNC_INTERVAL: Duration = Duration::from_secs(60);

/// The state of one source between its reconciles.
pub(super) struct Reconciler {
    store: Store,
    pub(super) removals: Removals,
    /// What the last reconcile reported, which is not reported again.
    reported: Vec<ManifestProblem>,
    reported_removal: Option<PendingRemoval>,
}

/// The result of a reconcile.
#[derive(Default)]
pub(super) struct Report {
    pub(super) problems: Vec<Problem>,
    pub(super) rejected: Vec<RejectedObject>,
    pub(super) pending_removal: Option<PendingRemoval>,
    /// The time until a deletion or the end of an override is due.
    pub(super) wait: Option<Duration>,
}

/// Does what the server does with a new commit: validates the tree and, if it is accepted, applies and prunes it.
pub async fn sync_once(store: &Store, tree: &Declarations, options: &SyncOptions) -> Verdict {
    let mut verdict = validate(store, tree, options).await;
    if verdict.is_accepted() {
        match options.source.remove_other_managers(store, tree).await {
            Ok(()) => {
                let mut reconciler = Reconciler::new(store, &options.source);
                // No reconcile follows, so there is no grace period.
                reconciler.removals = Removals::for_repository();
                drop(reconciler.reconcile(tree, options, None).await);
            }
            Err(error) => verdict.problems.push(Problem::new("", Text::detail(error))),
        }
    }
    verdict
}

impl Reconciler {
    pub(super) fn new(store: &Store, source: &Source) -> Self {
        let removals =
            if *source == Source::Folder { Removals::default() } else { Removals::for_repository() };
        Self { store: store.clone(), removals, reported: Vec::new(), reported_removal: None }
    }

    /// Continues with the pending removal from before a restart, so that it is neither reported nor asked about again.
    pub(super) fn resume(&mut self, removal: Option<PendingRemoval>) {
        self.removals.kept =
            removal.as_ref().filter(|removal| removal.kept).map(|removal| removal.id.clone());
        self.reported_removal = removal;
    }

    /// Applies each object on its own, so that one with a problem does not keep the drift of others from being corrected.
    pub(super) async fn reconcile(
        &mut self,
        tree: &Declarations,
        options: &SyncOptions,
        decision: Option<RemovalDecision>,
    ) -> Report {
        let mut report = Report::default();
        let mut problems = tree.problems.clone();
        let applier = Applier::new(&self.store, options.clone());
        problems.extend(applier.apply_all(tree.objects.iter().collect()).await);
        if options.prune && tree.unreadable.is_none() {
            let undeclared = Undeclared::find(&self.store, tree, &options.source);
            self.prune(&undeclared, tree.is_empty(), options, decision, &mut report).await;
            problems.extend(undeclared.problems);
        } else {
            self.removals.reset();
        }
        self.end_overrides(tree, &options.source, &mut report).await;
        self.reported_removal.clone_from(&report.pending_removal);
        report.problems = problems.iter().map(|found| found.problem.clone()).collect();
        let rejected = problems.iter().filter_map(|found| {
            Some(RejectedObject {
                object: found.object.as_ref()?.reference(),
                problem: found.problem.clone(),
            })
        });
        report.rejected = rejected.collect();
        for found in problems.iter().filter(|found| !self.reported.contains(found)) {
            tracing::warn!(source = %options.source, problem = %found.problem, "a manifest has a problem");
            if let Some(key) = &found.object {
                self.warn(key, found.reason, found.problem.to_text()).await;
            }
        }
        self.reported = problems;
        report
    }

    /// Ends the overrides of deleted objects that are no longer declared.
    async fn end_overrides(&mut self, tree: &Declarations, source: &Source, report: &mut Report) {
        // Files that are lost may return, and must not recreate a user or a share that an admin has deleted.
        let may_lack_files = tree.unreadable.is_some()
            || tree.is_empty()
            || report.wait.is_some()
            || report.pending_removal.is_some();
        let manager = source.field_manager();
        let find_origin = |key: &Key| {
            let declared = tree.objects.iter().find(|declared| declared.key == *key)?;
            Some(Origin { file: declared.file.clone(), git_source: source.git_name().map(str::to_owned) })
        };
        crate::overrides::claim_deleted(&self.store, &manager, find_origin).await;
        let mut undeclared = crate::overrides::deleted_keys(&self.store, &manager);
        undeclared.retain(|key| !may_lack_files && !tree.declares(key));
        let now = self.store.clock().elapsed();
        let (expired, wait) = self.removals.expire_overrides(undeclared, now);
        report.wait = report.wait.or(wait);
        crate::overrides::forget_undeclared(&self.store, &manager, |key| !expired.contains(key)).await;
    }

    async fn prune(
        &mut self,
        undeclared: &Undeclared,
        is_empty: bool,
        options: &SyncOptions,
        decision: Option<RemovalDecision>,
        report: &mut Report,
    ) {
        for object in &undeclared.built_in {
            release(&self.store, object).await;
        }
        let now = self.store.clock().elapsed();
        match self.removals.decide(&undeclared.objects, undeclared.declared, is_empty, decision.as_ref(), now)
        {
            RemovalStep::Nothing => {}
            RemovalStep::Wait(left) => report.wait = Some(left),
            RemovalStep::AwaitDecision(removal) => {
                if self.reported_removal.as_ref() != Some(&removal) {
                    self.report_pending(&removal, undeclared, &options.source).await;
                }
                report.pending_removal = Some(removal);
            }
            RemovalStep::Remove => {
                let admin = decision.as_ref().map(|decision| decision.actor.as_str());
                let mut count = 0;
                for object in &undeclared.objects {
                    count += usize::from(prune::delete(&self.store, object, options, admin).await);
                }
                self.removals.record(count, now);
            }
        }
    }

    async fn report_pending(&self, removal: &PendingRemoval, undeclared: &Undeclared, source: &Source) {
        tracing::warn!(%source, reason = removal.reason, "nothing is deleted until an admin decides");
        let message = match source {
            Source::Folder => text!(
                NoLongerDeclared,
                "No longer declared in any file; kept until you review it with `hearth configuration status`"
            ),
            Source::Git { .. } => text!(
                NoLongerInRepository,
                "No longer declared in the repository; kept until you review it with `hearth git status`"
            ),
        };
        for object in &undeclared.objects {
            self.warn(&object.key(), "RemovalPending", message.clone()).await;
        }
    }

    async fn warn(&self, key: &Key, reason: &str, message: Text) {
        let uid = self.store.get(key).map(|object| object.uid().to_owned()).unwrap_or_default();
        record_event(&self.store, (key, &uid), EventKind::Warning, reason, message).await;
    }
}
