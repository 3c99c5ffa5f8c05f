//! `Kind`: all that the rest of Hearth needs to know about a kind, declared in the kind's own file.

pub use hearth_meta::node::Locality;
use hearth_meta::resource::Gate;
use hearth_meta::{KindInfo, Problem, Resource};
use kube::CustomResourceExt;

use crate::Settings;

/// A kind of Hearth's own. The [`registry`](crate::registry) lists it once; roles, the mirror, exports and the App
/// controller follow from this declaration.
pub(crate) trait Kind: Resource + CustomResourceExt {
    const RIGHTS: Rights;
    const PLACEMENT: Placement;
    const LOCALITY: Locality = Locality::Home;
    /// `None` unless Apps own objects of this kind.
    const APP_PART: Option<AppPart> = None;
    /// Whether controllers write objects of this kind routinely; see [`KindInfo::has_routine_history`]. A kind that
    /// controllers write on a schedule needs this, or the history grows without a bound.
    const HAS_ROUTINE_HISTORY: bool = Self::APP_PART.is_some();
    /// Why `hearth export` leaves the kind out, and what to do instead.
    const NOT_EXPORTED: Option<&'static str> = None;
    /// Whether a controller cleans up after a deleted object. The finalizer is named after the kind.
    const HAS_FINALIZER: bool = true;
    /// What refuses a valid change because of other objects, such as a HealthIssue.
    const GATE: Option<Gate> = None;

    /// The rules that the schema cannot express. `old` is the stored object of an update.
    fn validate(new: &Self, old: Option<&Self>) -> Vec<Problem>;

    /// Adds the kind's defaults, claims and special fields.
    fn extend(info: KindInfo, _: &Settings) -> KindInfo {
        info
    }
}

/// What people who are no admins may do with the objects of a kind. Each level includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rights {
    AdminsOnly,
    /// Everybody with access to the namespace reads them. Without a namespace, that takes access to all namespaces.
    Read,
    /// Members also decide about their drift.
    DecideDrift,
    /// Members also create, change and delete them.
    Write,
}

/// Which process has the objects of a kind, if there is an agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Placement {
    /// They never leave the server.
    Server,
    /// The server runs the controller. The agent gets copies, which declare what the server may request.
    Declared { status_fields: &'static [&'static str] },
    /// The agent runs the controller on copies. These fields of the status start a new copy.
    Agent { status_fields: &'static [&'static str] },
}

/// The role of a kind among the dependents of an App.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AppPart {
    /// Recovery restores the kinds in rising order.
    pub restore_order: u8,
    /// Whether it is part of the running app. Such parts are deleted first, since they use the others.
    pub is_running: bool,
    /// The fields of the status that recovery needs, since they cannot be observed again. `None` if the objects are not
    /// recorded at all, but rendered again.
    pub recorded_status: Option<&'static [&'static str]>,
}
