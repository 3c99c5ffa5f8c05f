//! What triggers a reconcile: changes of other objects, and events of the backend.

use hearth_meta::resource::kind_name;

use crate::object::{Key, Object};
use crate::store::Store;

/// The kinds whose changes trigger a reconcile, besides the controller's own. Triggering one too many does no
/// harm.
#[derive(Default)]
pub struct Watches {
    /// Kinds whose objects it creates. A change triggers a reconcile of the owner.
    pub owned: Vec<&'static str>,
    /// Kinds that its objects refer to.
    pub related: Vec<Watch>,
}

/// The keys to reconcile after a change of an object.
pub type KeyMapper = fn(&Object, &Store) -> Vec<Key>;

/// A kind that a controller's objects refer to.
#[derive(Clone, Copy)]
pub struct Watch {
    pub kind: &'static str,
    pub keys: KeyMapper,
    /// Whether the difference between the old and the new object matters.
    pub is_relevant: fn(&Object, &Object) -> bool,
}

impl Watch {
    /// Every change triggers a reconcile.
    pub fn of<K: kube::Resource<DynamicType = ()>>(keys: KeyMapper) -> Self {
        Self::new(kind_name::<K>(), keys)
    }

    /// For a kind that is known only at run time.
    pub fn new(kind: &'static str, keys: KeyMapper) -> Self {
        Self { kind, keys, is_relevant: |_, _| true }
    }

    /// Only changes that are relevant trigger one, besides creation and deletion. `is_relevant` must cover
    /// every field that the controller reads; other changes are noticed only by the next resync.
    #[must_use]
    pub fn if_changed(self, is_relevant: fn(&Object, &Object) -> bool) -> Self {
        Self { is_relevant, ..self }
    }
}

/// Which objects an event of the backend concerns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trigger {
    All,
    /// The object with this uid.
    Uid(String),
    Key(Key),
}
