//! A shared value that is computed when it is first read.

use std::ops::Deref;
use std::sync::{Arc, LazyLock};

type Compute<T> = Box<dyn FnOnce() -> T + Send>;

/// A value that is computed at most once, for all of its clones.
#[derive(Clone)]
pub struct Lazy<T>(Arc<LazyLock<T, Compute<T>>>);

impl<T> Lazy<T> {
    pub fn new(compute: impl FnOnce() -> T + Send + 'static) -> Self {
        Self(Arc::new(LazyLock::new(Box::new(compute))))
    }
}

impl<T: Send + 'static> From<T> for Lazy<T> {
    fn from(value: T) -> Self {
        Self::new(move || value)
    }
}

impl<T> Deref for Lazy<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}
