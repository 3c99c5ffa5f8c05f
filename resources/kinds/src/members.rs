//! What the kinds that members may write have in common. Each kind lists its own decisions.

use hearth_meta::members::{Decision, Exists, Right};
use hearth_meta::{former_names, labels};
use serde_json::Value;

use crate::HOUSEHOLD;
use crate::paths::split_reference;

/// The store writes the label of the machine, and keeps the finalizers of controllers, whatever a request says.
pub(crate) const COMMON: Decision = Decision {
    rights: [Right::Change; 3],
    fields: &["metadata.finalizers"],
    labels: &[labels::NODE],
    annotations: &[
        labels::DISPLAY_NAME,
        labels::PUT_BACK_AT,
        labels::RECONCILE_REQUESTED_AT,
        former_names::RECONCILE_ANNOTATION,
    ],
};

/// For the kinds whose controllers take access away in spite of a pause, or give none.
pub(crate) const PAUSE_AND_OWNERS: Decision = Decision {
    annotations: &[labels::PAUSED_UNTIL],
    ..Decision::of([Right::Change; 3], &["metadata.ownerReferences"])
};

/// Whether a reference in this object leads into a Folder of its person, who can share that with themselves anyway.
/// Without such a Folder, the name means one of the household.
pub(crate) fn is_own_folder(object: &Value, reference: &str, exists: Exists<'_>) -> bool {
    object["metadata"]["namespace"] != HOUSEHOLD && exists("Folder", split_reference(reference).0)
}

#[cfg(test)]
mod tests;
