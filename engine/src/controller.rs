//! Defines the [`Controller`] trait, which you implement to add a kind. The engine does everything else.
//!
//! A controller makes the machine match the objects of its kind. Each reconcile of an object runs:
//!
//! ```text
//! observe -> diff -> plan -> act on the first step -> observe again -> ... -> status
//! ```
//!
//! The engine supplies the queue and the workers, retries with backoff, pauses and drift policies,
//! finalizers, events, and recovery after a crash.
//!
//! Rules for every controller:
//!
//! - **Unavailable is not absent.** If a backend cannot be read, return [`Unavailable`]. The engine then
//!   changes nothing.
//! - **Steps are idempotent.** A step may run twice, and the machine may have changed since it was planned.
//! - **Reconciles are level-triggered.** Compare desired and observed state. Do not depend on what triggered
//!   the reconcile, and keep no progress in memory.
//! - **`diff`, `plan` and `status` are pure.** `hearth diff`, previews and unit tests call them too.
//! - **Restrictions never wait.** Whatever narrows access is also returned by [`Controller::restriction`], so that
//!   no pause delays it.
//! - **Plans remove first, then create.** If nothing can be done yet, return a [`Wait`] that names what it
//!   waits for.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use data_encoding::HEXLOWER;
use futures::stream::BoxStream;
use hearth_meta::labels::OWNER_UID;
use hearth_meta::{FieldDiff, ObjectMeta, Problem, Resource, Text, Timestamp};
use kube::core::object::HasStatus;
use serde_json::Value;

use crate::accept_change::CANNOT_ACCEPT;
use crate::object::Object;

mod outcome;
mod plan;
mod step;
mod subject;
mod watches;

pub use outcome::{Outcome, StatusEvent, StatusReport};
pub use plan::{Blocked, Plan, Wait};
pub use step::{Guarantee, PreviewedStep, Step, StepContext, StepError};
pub use subject::Subject;
pub use watches::{KeyMapper, Trigger, Watch, Watches};

/// Timeout of a step or an orphan removal that sets none of its own.
pub const DEFAULT_STEP_TIMEOUT: Duration = Duration::from_secs(180);

/// The longest delay between two attempts of an observation, or of a step that sets none of its own.
pub const DEFAULT_MAX_RETRY_DELAY: Duration = Duration::from_secs(300);

/// Reconciles the objects of one kind with the machine. See the [module documentation](self) for the rules.
#[async_trait]
pub trait Controller: Send + Sync + 'static {
    /// The kind of object that the controller reconciles.
    type Kind: Resource<Spec: Sync, Status: Sync>;
    /// The input of one reconcile: `Desired<Kind>`, or `[Desired<Kind>]` for all objects of the kind.
    type Subject: Subject<Self::Kind> + ?Sized;
    /// The observed state, in the terms of the spec.
    type Observed: Send + Sync + 'static;
    /// One idempotent change to the machine.
    type Step: Step;

    /// The name in finalizers, events and logs.
    const NAME: &'static str;

    /// How many background jobs may run at once: slow steps, such as image pulls, and removals of resources whose
    /// object no longer exists (orphans). They are shared fairly among namespaces and owners.
    const MAX_SLOW_STEPS: usize = 16;

    /// Who may always run one slow step, even beyond [`Controller::MAX_SLOW_STEPS`]: each namespace, or each owner.
    const GUARANTEE: Guarantee = Guarantee::OnePerNamespace;

    /// Whether the controller's resources record the store version at which they were created
    /// ([`ExternalResource::store_version`]). If so, all controllers wait at startup until this controller has listed
    /// its resources, because a resource that is newer than the store proves that an old copy of the store was
    /// restored.
    const RECORDS_STORE_VERSION: bool = false;

    /// What triggers a reconcile besides a change of the object itself.
    fn watches(&self) -> Watches {
        Watches::default()
    }

    /// For a kind that is reconciled as a set: whether this change must not wait while others are collected.
    fn is_urgent(_old: &Object, _new: &Object) -> bool {
        false
    }

    /// Events of the backend. The engine subscribes again when the stream ends.
    fn backend_events(&self) -> Option<BoxStream<'static, Trigger>> {
        None
    }

    /// Lists every resource in the backend that Hearth created for this kind. It runs once a minute, so it
    /// should be cheap. The engine uses it to notice changes without events, and to find orphans.
    async fn list_external(&self) -> Result<Vec<ExternalResource>, Unavailable>;

    /// Reads everything that `diff`, `plan` and `status` need. Times out after 30 seconds, which counts as
    /// unavailable.
    async fn observe(&self, desired: &Self::Subject) -> Result<Self::Observed, Unavailable>;

    /// A hash of the desired state ([`spec_hash`]) if it depends on more than the spec, such as the content
    /// of a Secret. It is compared with [`crate::store::Intent::last_applied`] to tell a new spec from drift.
    fn desired_hash(&self, desired: &Desired<Self::Kind>, observed: &Self::Observed) -> Option<String> {
        let _ = (desired, observed);
        None
    }

    /// Whether `diff` could compare every field. If not, the absence of differences does not show that the spec was
    /// applied, and a difference that appears later is not drift.
    fn is_diff_complete(&self, desired: &Desired<Self::Kind>, observed: &Self::Observed) -> bool {
        let _ = (desired, observed);
        true
    }

    /// Compares one object with the observed state, field by field.
    fn diff(&self, desired: &Desired<Self::Kind>, observed: &Self::Observed) -> Comparison;

    /// Decides what to do next. Only the first step is carried out; then the engine observes and plans again.
    fn plan(&self, desired: &Self::Subject, observed: &Self::Observed) -> Plan<Self::Step>;

    /// The next step that takes away access which the desired state no longer allows, such as a permission, a public
    /// hostname or a grant. It must not depend on other steps, and `plan` must not undo it. If a change both narrows and
    /// widens access, return only the part that narrows it.
    ///
    /// The engine runs it whenever the plan cannot proceed at once, including during a pause. There is no default, so
    /// that every controller has to state whether it guards any access.
    ///
    /// It is not applied to drift, which a pause or the drift policy may protect. In a set, [`Desired::is_held`] marks
    /// the objects with such drift.
    fn restriction(&self, desired: &Self::Subject, observed: &Self::Observed) -> Option<Self::Step>;

    /// Steps to show for a spec that is not saved yet. Override it if `plan` stops at a dependency that does
    /// not exist before the save.
    fn preview(&self, desired: &Desired<Self::Kind>, observed: &Self::Observed) -> Vec<Self::Step> {
        self.plan(Subject::of(std::slice::from_ref(desired)), observed).steps
    }

    /// Carries out one step. It is canceled and fails after [`Step::timeout`].
    async fn act(
        &self,
        step: &Self::Step,
        desired: &Self::Subject,
        cx: &StepContext,
    ) -> Result<(), StepError>;

    /// Computes the status and its conditions. The engine adds generation, timestamps and differences.
    fn status(
        &self,
        desired: &Desired<Self::Kind>,
        observed: Result<&Self::Observed, &Unavailable>,
        outcome: &Outcome<Self::Step>,
    ) -> StatusReport<Self::Kind>;

    /// Copies one observed value into the spec, for a user who accepts a change made outside Hearth.
    /// Support only fields whose observed form is also valid in the spec; [`crate::accept_change`] has
    /// helpers.
    ///
    /// # Errors
    /// Why the value cannot be copied, as one sentence about the field.
    fn accept_change(&self, spec: &mut Value, difference: &FieldDiff) -> Result<(), String> {
        let _ = (spec, difference);
        Err(CANNOT_ACCEPT.into())
    }

    /// Events to emit when the status changes, in addition to those of steps.
    fn status_events(
        &self,
        before: Option<&<Self::Kind as HasStatus>::Status>,
        after: &<Self::Kind as HasStatus>::Status,
    ) -> Vec<StatusEvent> {
        let _ = (before, after);
        Vec::new()
    }

    /// Timeout of one orphan removal. It is tried again after the next listing.
    fn orphan_removal_timeout(&self) -> Duration {
        DEFAULT_STEP_TIMEOUT
    }

    /// Removes a resource that Hearth created and whose object no longer exists. Never delete users' data
    /// here.
    async fn remove_orphan(&self, orphan: &ExternalResource) -> Result<(), StepError> {
        let _ = orphan;
        Ok(())
    }
}

/// Hash of a spec, in hexadecimal. Equal specs have equal hashes.
pub fn spec_hash<T: serde::Serialize>(spec: &T) -> String {
    // Converts to a `Value` first, whose maps are sorted, so that the order of fields in a struct does not matter.
    let value = serde_json::to_value(spec).unwrap_or_default();
    content_hash(&serde_json::to_vec(&value).unwrap_or_default())
}

/// Hash of some bytes, in hexadecimal.
pub fn content_hash(bytes: &[u8]) -> String {
    use sha2::{Digest, Sha256};
    HEXLOWER.encode(&Sha256::digest(bytes)[..16])
}

/// The desired state of one object.
#[derive(Clone, Debug)]
pub struct Desired<K> {
    /// The object, without `metadata.managedFields`.
    pub object: Arc<K>,
    /// Whether `metadata.deletionTimestamp` is set.
    pub deleting: bool,
    /// When this reconcile began.
    pub now: Timestamp,
    /// When the machine booted or its clock last jumped. See [`Desired::counted_from`].
    pub steady_since: Timestamp,
    /// Whether a pause or the drift policy protects this object's existing resources. A plan then keeps them as
    /// observed. Only kinds that are reconciled as a set use it.
    pub is_held: bool,
}

/// A backend can report a time after [`Desired::now`], because it is read later.
const MAX_READING_DELAY: Duration = Duration::from_mins(10);

impl<K> Desired<K> {
    /// Wraps an object outside a reconcile, for code that depends on neither the time nor a deletion or a pause.
    pub fn timeless(object: Arc<K>) -> Self {
        let (now, steady_since) = (Timestamp::UNIX_EPOCH, Timestamp::MIN);
        Self { object, deleting: false, now, steady_since, is_held: false }
    }

    /// Returns the time of a past event. If a clock that was ahead recorded it, that is the moment of the correction.
    pub fn corrected(&self, stamp: Timestamp) -> Timestamp {
        let is_future = self.now.saturating_add(MAX_READING_DELAY).is_ok_and(|latest| stamp > latest);
        if is_future { self.steady_since } else { stamp }
    }

    /// Returns the time from which to count a deadline for work that began at `since`. The deadline starts again after a
    /// boot or a clock jump, so that it neither passes at once nor moves years away.
    pub fn counted_from(&self, since: Timestamp) -> Timestamp {
        self.corrected(since).max(self.steady_since)
    }
}

impl<K: Resource> Desired<K> {
    pub fn name(&self) -> &str {
        self.object.meta().name.as_deref().unwrap_or_default()
    }

    /// The namespace; empty for cluster-scoped kinds.
    pub fn namespace(&self) -> &str {
        self.object.meta().namespace.as_deref().unwrap_or_default()
    }

    pub fn uid(&self) -> &str {
        self.object.meta().uid.as_deref().unwrap_or_default()
    }

    /// The UID that the object's external resources are labeled with: the UID of its first owner, of its former owner
    /// if it was orphaned, or else its own.
    pub fn owner_uid(&self) -> &str {
        owner_uid(self.object.meta())
    }
}

/// See [`Desired::owner_uid`].
pub(crate) fn owner_uid(meta: &ObjectMeta) -> &str {
    let owner = meta.owner_references.iter().flatten().next().map(|owner| &owner.uid);
    let former = || meta.labels.as_ref()?.get(OWNER_UID);
    owner.or_else(former).or(meta.uid.as_ref()).map_or("", String::as_str)
}

/// The backend could not be read, so the observed state is unknown.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Unavailable(pub Text);

/// The result of comparing desired and observed state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Comparison {
    /// The resource does not exist.
    Absent,
    /// The name is taken by a resource that Hearth did not create. The text describes that resource.
    Foreign(Text),
    /// The resource exists, with these differences; in sync if there are none.
    Owned(Vec<FieldDiff>),
}

/// A resource in the backend that Hearth created.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExternalResource {
    /// The uid of the object it was created for.
    pub uid: String,
    /// The lineage (permanent ID) of the store that created the resource. Resources of another Hearth installation are
    /// never touched.
    pub lineage: String,
    /// The name in the backend.
    pub name: String,
    /// Changes with the resource, as far as the fields of a listing show it.
    pub fingerprint: String,
    /// The resourceVersion of the store when it was created; 0 if not recorded.
    pub store_version: u64,
    /// The resource is not treated as an orphan before this time, even if its object does not exist.
    pub keep_until: Option<Timestamp>,
}

/// Joins problems into one sentence, for a [`Blocked`] or a [`StepError`].
pub fn join_problems(problems: &[Problem]) -> Text {
    Text::join(problems.iter().map(Problem::to_text), "; ")
}
