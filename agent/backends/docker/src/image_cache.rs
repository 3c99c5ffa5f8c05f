//! What is known of each image.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, OnceLock};

use hearth_backends::containers::ImageDefaults;

/// An entry takes a few KiB, and a household uses some hundred images at most.
pub(crate) const CACHE_CAPACITY: usize = 512;

/// What an image sets for containers created from it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Image {
    pub(crate) defaults: ImageDefaults,
    /// A setting of the health check that is not part of the spec.
    pub(crate) start_interval: Option<i64>,
    /// `/etc/passwd` and `/etc/group`, once they were read.
    pub(crate) accounts: OnceLock<[String; 2]>,
}

/// Images by id. An id depends on the image's content, so entries never become outdated.
#[derive(Default)]
pub(crate) struct ImageCache(pub(crate) Mutex<HashMap<String, Arc<Image>>>);

impl ImageCache {
    pub(crate) fn find(&self, id: &str) -> Option<Arc<Image>> {
        self.0.lock().ok()?.get(id).cloned()
    }

    pub(crate) fn insert(&self, id: &str, image: &Arc<Image>) {
        if let Ok(mut images) = self.0.lock() {
            if images.len() >= CACHE_CAPACITY {
                images.clear();
            }
            images.insert(id.to_owned(), Arc::clone(image));
        }
    }
}
