//! [`Subject`]: whether a controller reconciles its objects one by one or all together.

use super::Desired;

/// The desired state that one reconcile is about.
pub trait Subject<K>: Sync {
    const IS_SET: bool;

    /// The subject of a reconcile, from the objects that have its key.
    fn of(desired: &[Desired<K>]) -> &Self;
}

/// One object, which has a key of its own.
impl<K: Send + Sync> Subject<K> for Desired<K> {
    const IS_SET: bool = false;

    fn of(desired: &[Desired<K>]) -> &Self {
        desired.first().expect("a key without its object is not reconciled")
    }
}

/// All objects of a kind under one key, for a backend that stores them as one document, such as a proxy configuration.
///
/// Nothing is written while any of them cannot be read. While a pause or a drift policy protects some of them, a change
/// of another one must leave what exists of those as it is, see [`Desired::is_held`].
impl<K: Send + Sync> Subject<K> for [Desired<K>] {
    const IS_SET: bool = true;

    fn of(desired: &[Desired<K>]) -> &Self {
        desired
    }
}
