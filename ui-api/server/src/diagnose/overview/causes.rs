//! Follows an object that is not ready to its root cause, for the overview and for `hearth why`.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::iter::successors;
use std::sync::Arc;

use hearth_engine::Object;
use hearth_kinds::Disk;
use hearth_kinds::{App, Power};
use hearth_meta::labels::TASK;
use hearth_meta::node::MAIN;
use hearth_meta::{ObjectRef, Reason, ReasonClass, Summary};

/// Deeper than any real chain of owners. Owner references can form a cycle.
const MAX_DEPTH: usize = 20;

/// The objects among which causes are searched.
#[derive(Default)]
pub struct Objects {
    by_reference: BTreeMap<ObjectRef, Arc<Object>>,
    by_uid: HashMap<String, Arc<Object>>,
    by_owner: HashMap<String, Vec<Arc<Object>>>,
    hidden: BTreeSet<ObjectRef>,
}

/// An object and everything that it waits for.
pub struct CauseTree<'a> {
    /// Depth first, starting with the object itself.
    pub steps: Vec<Step<'a>>,
}

pub struct Step<'a> {
    pub reference: ObjectRef,
    /// `None` if it is not among the objects.
    pub object: Option<&'a Object>,
    pub depth: usize,
    /// An object that it waits for and that the caller may not read.
    pub hidden_cause: Option<ObjectRef>,
    has_causes: bool,
    /// Index of the step that waits for this one.
    parent: Option<usize>,
}

impl Objects {
    pub fn insert(&mut self, object: Arc<Object>) {
        if self.by_reference.insert(object.key().reference(), object.clone()).is_some() {
            return;
        }
        for owner in object.owners() {
            self.by_owner.entry(owner.to_owned()).or_default().push(object.clone());
        }
        self.by_uid.insert(object.uid().to_owned(), object);
    }

    /// Records that the caller may not read an object, so that it does not count as absent.
    pub fn hide(&mut self, reference: ObjectRef) {
        self.hidden.insert(reference);
    }

    pub(crate) fn find(&self, reference: &ObjectRef) -> Option<&Object> {
        self.by_reference.get(reference).map(Arc::as_ref)
    }

    pub(crate) fn by_uid(&self, uid: &str) -> Option<&Object> {
        self.by_uid.get(uid).map(Arc::as_ref)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Object> {
        self.by_reference.values().map(Arc::as_ref)
    }

    pub(super) fn dependents<'a>(&'a self, owner: &Object) -> impl Iterator<Item = &'a Object> + use<'a> {
        self.by_owner.get(owner.uid()).into_iter().flatten().map(Arc::as_ref)
    }

    /// The object itself if it has no owner.
    pub(super) fn top_owner<'a>(&'a self, object: &'a Object) -> &'a Object {
        let owners = successors(Some(object), |object| {
            object.owners().find_map(|uid| self.by_uid.get(uid)).map(Arc::as_ref)
        });
        owners.take(MAX_DEPTH).last().unwrap_or(object)
    }

    /// Follows `status.blockedBy`, or else the dependents that are not ready.
    pub fn trace(&self, start: &ObjectRef) -> CauseTree<'_> {
        let mut visited = BTreeSet::from([start.clone()]);
        let mut steps = Vec::new();
        let mut pending = vec![(start.clone(), 0, None)];
        while let Some((reference, depth, parent)) = pending.pop() {
            let object = self.find(&reference);
            let mut causes = object.map(|object| self.causes_of(object)).unwrap_or_default();
            let has_causes = !causes.is_empty();
            let hidden_cause = causes.iter().find(|cause| self.hidden.contains(cause)).cloned();
            causes.retain(|cause| !self.hidden.contains(cause) && visited.insert(cause.clone()));
            pending.extend(causes.into_iter().rev().map(|cause| (cause, depth + 1, Some(steps.len()))));
            steps.push(Step { reference, object, depth, hidden_cause, has_causes, parent });
        }
        CauseTree { steps }
    }

    fn causes_of(&self, object: &Object) -> Vec<ObjectRef> {
        let is_fine = |summary| matches!(summary, Summary::Ready | Summary::Paused);
        if summary_of(object).is_some_and(is_fine) {
            return Vec::new();
        }
        // What its dependents say is from before its machine could no longer be read.
        if object.kind == "App"
            && object.node() != MAIN
            && reason_of(object) == Some(Reason::BackendUnavailable)
        {
            return Vec::new();
        }
        let mut blockers = object.common().blocked_by.clone();
        // Stopping changes the app's route and containers. That takes time, but makes none of them a cause.
        if is_stopping(object) {
            blockers.retain(|blocker| self.find(blocker).is_none_or(needs_action));
            return blockers;
        }
        // No dependent is the cause of a rejected spec, or of a version that cannot be installed any more.
        if !blockers.is_empty() || matches!(reason_of(object), Some(Reason::InvalidSpec | Reason::ImageGone))
        {
            return blockers;
        }
        let is_task = |it: &Object| it.metadata.labels.as_ref().is_some_and(|all| all.contains_key(TASK));
        let unready =
            self.dependents(object).filter(|it| !summary_of(it).is_none_or(is_fine) && !is_task(it));
        unready.map(|dependent| dependent.key().reference()).collect()
    }
}

impl FromIterator<Arc<Object>> for Objects {
    fn from_iter<I: IntoIterator<Item = Arc<Object>>>(all: I) -> Self {
        let mut objects = Self::default();
        all.into_iter().for_each(|object| objects.insert(object));
        objects
    }
}

impl<'a> CauseTree<'a> {
    /// The deepest object that waits for nothing. A problem goes before work that only takes time.
    pub fn root(&self) -> &Step<'a> {
        let root = self.steps.iter().max_by_key(|step| {
            let is_problem = step.object.is_some_and(needs_action) || step.is_ejected_cause();
            (!step.is_ready(), !step.has_causes, is_problem && !step.has_causes, step.depth, step.weight())
        });
        root.unwrap_or(&self.steps[0])
    }

    /// The steps that need no issue of their own. An image that cannot be pulled doesn't explain a failing container.
    pub(super) fn list_explained(&self) -> impl Iterator<Item = &Step<'a>> {
        let is_pull = self.root().reference.kind == "Image";
        self.steps.iter().filter(move |step| {
            let is_failing = !step.has_causes && step.object.is_some_and(needs_action);
            !(is_pull && is_failing && step.reference.kind == "Container")
        })
    }

    /// The existing objects from the start to the root cause.
    pub(super) fn chain(&self) -> Vec<&'a Object> {
        let steps = successors(Some(self.root()), |step| self.steps.get(step.parent?));
        let mut chain: Vec<_> = steps.filter_map(|step| step.object).collect();
        chain.reverse();
        chain
    }
}

impl Step<'_> {
    pub fn summary(&self) -> Option<Summary> {
        self.object.and_then(summary_of)
    }

    pub fn is_ready(&self) -> bool {
        self.summary() == Some(Summary::Ready) && !self.is_ejected_cause()
    }

    /// Whether this is an ejected Disk that another object waits for. Such a Disk is Ready, but only a user ends the wait.
    pub fn is_ejected_cause(&self) -> bool {
        self.depth > 0 && self.object.and_then(|it| it.spec_of::<Disk>()).is_some_and(|spec| spec.ejected)
    }

    /// Orders causes at the same depth.
    fn weight(&self) -> u8 {
        match (self.object, self.summary()) {
            (None, _) => 3,
            (_, Some(Summary::Failed | Summary::NeedsYou)) => 2,
            (_, Some(Summary::Degraded)) => 1,
            _ => 0,
        }
    }
}

/// The summary, if the status is up to date with the spec.
pub(crate) fn summary_of(object: &Object) -> Option<Summary> {
    let status = object.common();
    status.summary.filter(|_| status.observed_generation >= object.metadata.generation)
}

/// Whether the object is an App that a user has stopped, and whose stop is in progress.
pub fn is_stopping(object: &Object) -> bool {
    object.spec_of::<App>().is_some_and(|spec| spec.state == Power::Stopped)
        && !object.is_terminating()
        && summary_of(object) == Some(Summary::Progressing)
        && object
            .common()
            .blocked_by
            .iter()
            .all(|it| ["Route", "Container", "MdnsName"].contains(&it.kind.as_str()))
        && !object.common().blocked_by.is_empty()
}

pub(super) fn reason_of(object: &Object) -> Option<Reason> {
    object.common().reason
}

/// Whether waiting alone is unlikely to help.
pub(super) fn needs_action(object: &Object) -> bool {
    match summary_of(object) {
        Some(Summary::Failed | Summary::NeedsYou | Summary::Degraded | Summary::Paused) => true,
        Some(Summary::Waiting) => {
            matches!(
                reason_of(object),
                Some(
                    Reason::DeviceMissing
                        | Reason::DiskMissing
                        | Reason::FolderMissing
                        | Reason::NasUnreachable
                )
            )
        }
        Some(Summary::Removing) => {
            reason_of(object).is_some_and(|reason| reason.class() == ReasonClass::Retrying)
        }
        Some(Summary::Progressing) => super::ports::listening(object).is_some(),
        Some(Summary::Ready) | None => false,
    }
}
