//! Stored objects as typed ones, cached between reconciles. Most objects have not changed since the last reconcile,
//! and parsing and hashing them took half of its time.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Weak};

use super::any_value::{AnyDesired, AnyObject, AnyObserved};
use super::{ControllerRunner, lock};
use crate::controller::Unavailable;
use crate::object::{Key, Object};
use crate::store::Query;

/// By key. An entry is removed when its object is deleted.
pub(super) struct TypedCache<K: ?Sized>(HashMap<Key, CachedObject<K>>);

struct CachedObject<K: ?Sized> {
    /// The stored object this was parsed from. Weak, since it only serves to notice a newer version.
    source: Weak<Object>,
    object: Arc<K>,
    spec_hash: Option<String>,
}

impl<K: ?Sized> Default for TypedCache<K> {
    fn default() -> Self {
        Self(HashMap::new())
    }
}

impl<K: ?Sized> TypedCache<K> {
    fn get(&self, key: &Key, source: &Arc<Object>) -> Option<Arc<K>> {
        let cached = self.0.get(key)?;
        std::ptr::eq(cached.source.as_ptr(), Arc::as_ptr(source)).then(|| cached.object.clone())
    }

    /// The entry of an object, unless a newer version was cached.
    fn entry(&mut self, key: &Key, object: &Arc<K>) -> Option<&mut CachedObject<K>> {
        self.0.get_mut(key).filter(|cached| Arc::ptr_eq(&cached.object, object))
    }

    pub(super) fn forget(&mut self, key: &Key) {
        self.0.remove(key);
    }

    /// Removes all other objects.
    pub(super) fn retain(&mut self, objects: &[Arc<Object>]) {
        if self.0.len() > objects.len() {
            let keys: HashSet<Key> = objects.iter().map(|object| object.key()).collect();
            self.0.retain(|key, _| keys.contains(key));
        }
    }
}

impl ControllerRunner {
    /// The desired state of a key. If an object does not match its type, its desired state is unknown, and
    /// nothing may be changed on behalf of it.
    pub(super) fn desired(&self, key: &Key) -> Result<Vec<AnyDesired>, Unavailable> {
        let objects = if self.is_set {
            self.store.list(&Query::of_kind(self.kind.kind)).items
        } else {
            self.store.get(key).into_iter().collect()
        };
        if self.is_set {
            lock(&self.typed_cache).retain(&objects);
        }
        let now = self.clock.now();
        let read = |object: &Arc<Object>| {
            let object = self.read(object).map_err(|error| {
                tracing::error!(
                    kind = self.kind.kind,
                    name = object.name(),
                    error,
                    "could not parse a stored object"
                );
                Unavailable(error)
            })?;
            let deleting = object.meta().deletion_timestamp.is_some();
            Ok(AnyDesired { object, deleting, now, is_held: false })
        };
        objects.iter().map(read).collect()
    }

    /// The cached object, or a newly parsed one.
    pub(super) fn read(&self, object: &Arc<Object>) -> Result<Arc<dyn AnyObject>, String> {
        let key = object.key();
        if let Some(read) = lock(&self.typed_cache).get(&key, object) {
            return Ok(read);
        }
        let typed = self.controller.parse(object)?;
        let cached = CachedObject { source: Arc::downgrade(object), object: typed.clone(), spec_hash: None };
        lock(&self.typed_cache).0.insert(key, cached);
        Ok(typed)
    }

    pub(super) fn desired_hash(&self, desired: &AnyDesired, observed: &AnyObserved) -> String {
        if let Some(hash) = self.controller.desired_hash(desired, observed) {
            return hash;
        }
        let key = Key::new(self.kind.kind, desired.namespace(), desired.name());
        let known = |typed_cache: &mut TypedCache<dyn AnyObject>| {
            typed_cache.entry(&key, &desired.object)?.spec_hash.clone()
        };
        if let Some(hash) = known(&mut lock(&self.typed_cache)) {
            return hash;
        }
        let hash = desired.object.spec_hash();
        if let Some(cached) = lock(&self.typed_cache).entry(&key, &desired.object) {
            cached.spec_hash = Some(hash.clone());
        }
        hash
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::json;

    use super::{CachedObject, TypedCache};
    use crate::object::Object;

    fn object(name: &str) -> Arc<Object> {
        let object = json!({ "apiVersion": "test.dev/v1", "kind": "Lamp", "metadata": { "name": name } });
        Arc::new(Object::from_value(object).unwrap())
    }

    fn typed_cache(objects: &[Arc<Object>]) -> TypedCache<usize> {
        let cached = |index: usize| CachedObject {
            source: Arc::downgrade(&objects[index]),
            object: Arc::new(index),
            spec_hash: None,
        };
        TypedCache((0..objects.len()).map(|index| (objects[index].key(), cached(index))).collect())
    }

    #[test]
    fn returns_entry_only_for_same_version() {
        let mut objects = [object("desk"), object("bed")];
        let mut typed_cache = typed_cache(&objects);
        let bed = typed_cache.get(&objects[1].key(), &objects[1]).unwrap();
        assert_eq!(*bed, 1);
        assert!(typed_cache.entry(&objects[1].key(), &bed).is_some());
        assert!(typed_cache.entry(&objects[0].key(), &bed).is_none(), "entry of another object");
        // An equal object that was written again is a new version.
        objects[1] = object("bed");
        assert!(typed_cache.get(&objects[1].key(), &objects[1]).is_none());
    }

    #[test]
    fn removes_entries_of_deleted_objects() {
        let objects = [object("desk"), object("bed"), object("door")];
        let mut typed_cache = typed_cache(&objects);
        typed_cache.forget(&objects[0].key());
        typed_cache.retain(&objects[1..]);
        assert_eq!(typed_cache.0.len(), 2);
        typed_cache.retain(&objects[2..]);
        assert!(typed_cache.get(&objects[2].key(), &objects[2]).is_some() && typed_cache.0.len() == 1);
    }
}
