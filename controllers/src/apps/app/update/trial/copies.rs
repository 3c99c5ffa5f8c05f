//! Creates, finds and deletes the temporary Apps on which an update is tried.
//!
//! A copy names its original, the "origin", in a label. The origin's controller deletes every copy that its journal
//! does not call for, and a copy whose origin no longer exists deletes itself.

use std::sync::Arc;

use hearth_engine::controller::{Desired, Plan, StepError, Unavailable, Watch, content_hash};
use hearth_engine::{Key, Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::access::Audience;
use hearth_kinds::app::TrialPhase;
use hearth_kinds::{Access, App, AppSpec, DataPolicy, Power};
use hearth_meta::labels::{PACKAGE_VERSION, RESTORE_TEST, TRIAL_OF, TRIAL_PREVIEW};
use hearth_meta::node::{node_of, set_node};
use hearth_meta::{ObjectMeta, Reason, Text};

use super::{dumps, fill, give_up, is_requested};
use crate::apps::app::AppController;
use crate::apps::app::act::write_failed;
use crate::apps::app::children::Children;
use crate::apps::app::isolation::isolate;
use crate::apps::app::observe::{AppObservation, Source, list_children};
use crate::apps::app::step::{AppStep, delete};
use crate::apps::app::update::journal::{Journal, Transaction};
use crate::apps::app::update::machine::Stage;
use crate::support::naming::dns_label;
use crate::support::typed::ResourceExt;

/// How many characters of the origin's name go into the name of a copy.
const MAX_ORIGIN_NAME: usize = 17;

/// The copies of an app, or the state of an app that is itself a copy.
#[derive(Debug, Default)]
pub(in crate::apps::app) struct TrialObservation {
    /// The copy that the journal calls for, once it exists.
    pub(super) current: Option<TrialCopy>,
    /// The old version's copy, until the second attempt has got its data from it.
    pub(super) base: Option<TrialCopy>,
    /// All other copies, including those that are being deleted.
    pub(super) obsolete: Vec<Arc<Object>>,
    /// Whether this app is a copy whose origin was deleted.
    has_lost_origin: bool,
}

#[derive(Debug)]
pub(super) struct TrialCopy {
    pub(super) app: Arc<App>,
    pub(super) children: Children,
}

impl TrialObservation {
    pub(in crate::apps::app) fn load(
        store: &Store,
        desired: &Desired<App>,
        journal: &Journal,
    ) -> Result<Self, Unavailable> {
        let is_lost = |uid: &str| store.by_uid(uid).is_none_or(|origin| origin.is_terminating());
        let has_lost_origin = origin_of(&desired.object.metadata).is_some_and(is_lost);
        let mut observed = Self { has_lost_origin, ..Self::default() };
        let wanted = journal.transaction.as_ref().and_then(wanted_uid);
        let stored = wanted.as_deref().and_then(|uid| store.by_uid(uid));
        let is_filled = stored.and_then(|it| it.typed::<App>().ok()).is_some_and(|it| fill::is_filled(&it));
        let base = journal.transaction.as_ref().and_then(base_uid).filter(|_| !is_filled);
        for copy in list(store, desired.namespace(), desired.uid()) {
            let is_base = base.as_deref() == Some(copy.uid());
            if !is_base && wanted.as_deref() != Some(copy.uid()) || copy.is_terminating() {
                observed.obsolete.push(copy);
                continue;
            }
            let app = Arc::new(copy.typed::<App>().map_err(Unavailable)?);
            let children = Children::read(list_children(store, &Desired::timeless(Arc::clone(&app))))?;
            let slot = if is_base { &mut observed.base } else { &mut observed.current };
            *slot = Some(TrialCopy { app, children });
        }
        Ok(observed)
    }
}

/// Returns the UID of the App whose update this App tries, or `None` for an ordinary App.
pub(in crate::apps::app) fn origin_of(app: &ObjectMeta) -> Option<&str> {
    app.labels.as_ref()?.get(TRIAL_OF).map(String::as_str)
}

fn list(store: &Store, namespace: &str, origin: &str) -> Vec<Arc<Object>> {
    store.list(&Query::of::<App>().in_namespace(namespace).with_label(TRIAL_OF, origin)).items
}

/// A change of a copy triggers its origin, and the deletion of an origin triggers its copies.
pub(in crate::apps::app) fn watch() -> Watch {
    Watch::of::<App>(related_apps)
}

fn related_apps(app: &Object, store: &Store) -> Vec<Key> {
    let origin = origin_of(&app.metadata).and_then(|uid| store.by_uid(uid));
    let is_deleted = app.is_terminating() || store.by_uid(app.uid()).is_none();
    let copies = if is_deleted { list(store, &app.key().namespace, app.uid()) } else { Vec::new() };
    origin.into_iter().chain(copies).map(|related| related.key()).collect()
}

/// Derives a UUID-shaped ID, so that a step that is repeated gets the same ID.
pub(super) fn derive_uid(seed: &str) -> String {
    let hash = content_hash(seed.as_bytes());
    format!("{}-{}-8{}-8{}-{}", &hash[..8], &hash[8..12], &hash[13..16], &hash[17..20], &hash[20..])
}

/// Returns the UID of the only copy that may run now.
pub(super) fn wanted_uid(transaction: &Transaction) -> Option<String> {
    let trial = transaction.trial.as_ref().filter(|_| transaction.stage == Stage::Trying)?;
    let new = if transaction.is_second_attempt { "second" } else { "new" };
    let version = match trial.phase {
        TrialPhase::NewVersion => new,
        TrialPhase::Passed if trial.awaits_decision_since.is_some() => new,
        TrialPhase::OldVersion => "old",
        TrialPhase::Passed | TrialPhase::Failed | TrialPhase::Inconclusive => return None,
    };
    uid_of(transaction, version)
}

/// Returns the UID of the old version's copy during the second attempt, which gets that copy's data.
pub(super) fn base_uid(transaction: &Transaction) -> Option<String> {
    let is_needed = transaction.is_second_attempt
        && transaction.stage == Stage::Trying
        && super::is_in_phase(transaction, TrialPhase::NewVersion);
    uid_of(transaction, "old").filter(|_| is_needed)
}

fn uid_of(transaction: &Transaction, version: &str) -> Option<String> {
    Some(derive_uid(&format!("{} {} {version}", transaction.trial.as_ref()?.id, transaction.to.source)))
}

/// Builds the copy that runs the version in `source`.
pub(super) fn build(transaction: &Transaction, source: &Source) -> Option<App> {
    let (uid, origin) = (wanted_uid(transaction)?, &source.desired);
    let name = format!("{}-trial-{}", dns_label(origin.name(), MAX_ORIGIN_NAME), &uid[..6]);
    let metadata = ObjectMeta { namespace: Some(origin.namespace().to_owned()), ..ObjectMeta::default() };
    let original = App { metadata, spec: origin.object.spec.clone(), status: None };
    let mut app = isolate(original, (&name, &uid), DataPolicy::Delete);
    // Other users must not mistake the copy for the app, and save their work in it.
    app.spec.access = Some(Access { who: Audience::People, ..Access::default() });
    let version = source.version.package_version.clone();
    app.metadata.annotations = version.map(|version| [(PACKAGE_VERSION.to_owned(), version)].into());
    let is_preview = is_requested(transaction) && super::is_in_phase(transaction, TrialPhase::NewVersion);
    let labels = [(RESTORE_TEST, name.as_str()), (TRIAL_OF, origin.uid())].into_iter();
    let labels = labels.chain(is_preview.then_some((TRIAL_PREVIEW, "true")));
    app.metadata.labels = Some(labels.map(|(name, value)| (name.to_owned(), value.to_owned())).collect());
    set_node(&mut app.metadata, node_of(&origin.object.metadata));
    Some(app)
}

/// Deletes what a trial no longer needs. An app that is a copy gets its data before anything else.
pub(in crate::apps::app) fn plan(desired: &Desired<App>, observed: &AppObservation) -> Option<Plan<AppStep>> {
    let trial = &observed.updates.trial;
    if trial.has_lost_origin {
        return Some(Plan::steps(vec![delete("App", &desired.object.metadata)]));
    }
    if origin_of(&desired.object.metadata).is_some() {
        return match fill::find_failure(&desired.object) {
            Some(cause) => Some(Plan::blocked(Reason::DataMissing, cause)),
            None if fill::is_filled(&desired.object) => None,
            None => Some(Plan::steps(vec![AppStep::FillTrialCopy])),
        };
    }
    let copies = trial.obsolete.iter().filter(|copy| !copy.is_terminating());
    let mut steps = Vec::from_iter(copies.map(|copy| delete("App", &copy.metadata)));
    if observed.updates.journal.transaction.as_ref().and_then(wanted_uid).is_none() {
        let dumps = observed.children.volumes.iter().filter(|it| dumps::is_dump(it) && !it.is_terminating());
        steps.extend(dumps.map(|volume| delete("Volume", &volume.metadata)));
    }
    (!steps.is_empty()).then(|| Plan::steps(steps))
}

impl AppController {
    pub(in crate::apps::app) async fn stop_trial_copy(
        &self,
        name: &str,
        desired: &Desired<App>,
    ) -> Result<(), StepError> {
        let key = Key::of::<App>(desired.namespace(), name);
        let stop = |spec: &mut AppSpec| spec.state = Power::Stopped;
        let written = self.store.update_spec::<App>(&key, &WriteOptions::controller("app"), stop).await;
        written.map(drop).map_err(write_failed)
    }

    /// Creates a copy. If the App is rejected, for example because its compose file needs a device, the trial ends.
    pub(in crate::apps::app) async fn start_trial(
        &self,
        copy: &Object,
        desired: &Desired<App>,
    ) -> Result<(), StepError> {
        if self.store.by_uid(copy.uid()).is_some_and(|stored| !stored.is_terminating()) {
            return Ok(());
        }
        let cause = match self.store.restore(copy.clone(), &WriteOptions::controller("app")).await {
            Ok(_) => return Ok(()),
            Err(error @ (WriteError::Storage(_) | WriteError::Closed)) => return Err(write_failed(error)),
            Err(error) => Text::detail(error),
        };
        let mut journal = self.observe_again(desired).await?.updates.journal;
        journal.transaction = journal.transaction.take().map(|it| give_up(it, cause, desired.now));
        Box::pin(self.save_journal(&journal, desired)).await
    }
}
