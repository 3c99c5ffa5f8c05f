//! Runs work that may block outside of the async threads.

use std::io;

use hearth_backends::BackendError;

/// A dead disk or network share may block for long.
pub(crate) async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, BackendError> + Send + 'static,
) -> Result<T, BackendError> {
    let result = tokio::task::spawn_blocking(work).await;
    result.unwrap_or_else(|_| {
        Err(BackendError::Unavailable("a disk operation panicked or was cancelled".into()))
    })
}

pub(crate) async fn read<T: Send + 'static>(
    subject: &'static str,
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> Result<T, BackendError> {
    let unavailable = move |error| BackendError::Unavailable(format!("cannot read {subject}: {error}"));
    run_blocking(move || work().map_err(unavailable)).await
}
