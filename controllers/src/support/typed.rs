//! Converts stored objects to the Rust types of their kinds.

use std::any::Any;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError, Weak};

use hearth_engine::controller::Unavailable;
use hearth_engine::{Key, Object, Query, Store};
use hearth_meta::{HasCommonStatus, ObjectRef, Resource, Summary};

/// Typed copies of stored objects. Every reconcile reads many objects that rarely change, so a copy is kept
/// as long as the store keeps the object that it was read from.
#[derive(Default)]
pub(crate) struct TypedObjects {
    copies: Mutex<HashMap<Key, TypedCopy>>,
}

struct TypedCopy {
    source: Weak<Object>,
    typed: Arc<dyn Any + Send + Sync>,
}

impl TypedObjects {
    /// Converts an object to the type of its kind.
    ///
    /// # Errors
    /// The object does not match its kind; the message names it.
    pub(crate) fn read<K: Resource>(&self, object: &Arc<Object>) -> Result<Arc<K>, Unavailable> {
        let key = object.key();
        let mut copies = self.copies.lock().unwrap_or_else(PoisonError::into_inner);
        let known = copies.get(&key).filter(|copy| std::ptr::eq(copy.source.as_ptr(), Arc::as_ptr(object)));
        if let Some(typed) = known.and_then(|copy| copy.typed.clone().downcast::<K>().ok()) {
            return Ok(typed);
        }
        let typed = Arc::new(object.typed::<K>().map_err(Unavailable)?);
        // Only when the table would grow, so that reading an object does not cost more with each other one.
        if copies.len() == copies.capacity() {
            copies.retain(|_, copy| copy.source.strong_count() > 0);
            let room = copies.len() / 4;
            copies.reserve(room);
        }
        copies.insert(key, TypedCopy { source: Arc::downgrade(object), typed: typed.clone() });
        Ok(typed)
    }

    /// The objects of kind `K` that `is_wanted` selects. The others are not converted, which saves time and memory.
    ///
    /// # Errors
    /// One of them does not match its kind; the message names it.
    pub(crate) fn select<K: Resource>(
        &self,
        store: &Store,
        is_wanted: impl Fn(&Object) -> bool,
    ) -> Result<Vec<Arc<K>>, Unavailable> {
        let objects = store.list(&Query::of::<K>()).items;
        objects.iter().filter(|object| is_wanted(object)).map(|object| self.read(object)).collect()
    }

    /// The objects that match a query for kind `K`.
    ///
    /// # Errors
    /// One of them does not match its kind; the message names it.
    pub(crate) fn list<K: Resource>(&self, store: &Store, query: &Query) -> Result<Vec<Arc<K>>, Unavailable> {
        store.list(query).items.iter().map(|object| self.read(object)).collect()
    }
}

/// Metadata and status, read the same way for every kind.
pub(crate) trait ResourceExt: Resource {
    fn name(&self) -> &str {
        self.meta().name.as_deref().unwrap_or_default()
    }

    fn uid(&self) -> &str {
        self.meta().uid.as_deref().unwrap_or_default()
    }

    fn is_terminating(&self) -> bool {
        self.meta().deletion_timestamp.is_some()
    }

    fn reference(&self) -> ObjectRef {
        let kind = Self::kind(&()).into_owned();
        ObjectRef { kind, namespace: self.meta().namespace.clone(), name: self.name().to_owned() }
    }

    /// The status, unless it was written for an older spec.
    fn current_status(&self) -> Option<&Self::Status> {
        self.status().filter(|status| status.common().observed_generation == self.meta().generation)
    }

    fn summary(&self) -> Option<Summary> {
        self.current_status()?.common().summary
    }
}

impl<K: Resource> ResourceExt for K {}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use hearth_engine::Object;
    use hearth_kinds::Image;
    use serde_json::json;

    use super::TypedObjects;

    fn image(reference: &serde_json::Value) -> Arc<Object> {
        let image = json!({
            "apiVersion": "hearth.dev/v1", "kind": "Image", "metadata": {"name": "web"},
            "spec": {"reference": reference},
        });
        Arc::new(Object::from_value(image).unwrap())
    }

    #[test]
    fn reads_changed_object_again() {
        let objects = TypedObjects::default();
        let read = |object| objects.read::<Image>(object).unwrap();
        let (old, new) = (image(&json!("web:1")), image(&json!("web:2")));
        assert!(Arc::ptr_eq(&read(&old), &read(&old)), "an unchanged object is read once");
        assert_eq!(read(&new).spec.reference, "web:2");
    }

    #[test]
    fn error_names_object_that_does_not_match_its_kind() {
        let error = TypedObjects::default().read::<Image>(&image(&json!(7))).unwrap_err();
        assert!(error.0.contains("Image web"), "{error}");
    }
}
