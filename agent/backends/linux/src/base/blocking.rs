//! Runs work that may block outside of the async threads.

use std::io;

use hearth_backends::BackendError;
use tokio::sync::oneshot;

/// A dead disk or network share may block for long.
pub(crate) async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, BackendError> + Send + 'static,
) -> Result<T, BackendError> {
    let (sender, result) = oneshot::channel();
    // Tokio compiles about a hundred functions for each type of task, so all callers share one type.
    let task: Box<dyn FnOnce() + Send> = Box::new(move || drop(sender.send(work())));
    tokio::task::spawn_blocking(task);
    result.await.unwrap_or_else(|_| {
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
