//! Lets a simulation keep parsing on its own thread. Otherwise the computer's load would decide how much virtual time
//! passes during that work.

use std::cell::Cell;

use tokio::task::JoinError;

thread_local! {
    static IS_INLINE: Cell<bool> = const { Cell::new(false) };
}

/// From now on, tasks on this thread do their blocking work themselves.
pub(crate) fn keep_inline() {
    IS_INLINE.set(true);
}

pub(crate) fn is_inline() -> bool {
    IS_INLINE.get()
}

/// Runs work that would block the threads that serve requests.
pub(crate) async fn run<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, JoinError> {
    if is_inline() { Ok(work()) } else { tokio::task::spawn_blocking(work).await }
}
