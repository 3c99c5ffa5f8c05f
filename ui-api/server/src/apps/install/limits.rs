//! Bounds the work and the memory that a hostile package can cause.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use hearth_charts::package::{PackageSpec, RequestedPermissions};
use hearth_meta::{DeviceClass, Problem};
use serde::Serialize;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::Semaphore;

/// Bounds the memory that one package takes.
pub(crate) const MAX_PACKAGE_BYTES: usize = 128 * 1024;
const MAX_REQUESTS: usize = 200;

/// Aliases can expand 3 kB of YAML to 80 MB of memory.
static PARSERS: Semaphore = Semaphore::const_new(1);

/// Always the same thread, because the allocator keeps freed memory for each thread.
static PARSER_THREAD: LazyLock<Runtime> = LazyLock::new(|| {
    Builder::new_current_thread()
        .max_blocking_threads(1)
        .build()
        .expect("a runtime without I/O opens nothing")
});

/// Runs work that parses foreign files: one at a time, and outside of the threads that serve requests.
pub(crate) async fn run_parser<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, String> {
    if crate::blocking::is_inline() {
        return Ok(work());
    }
    let permit = PARSERS.acquire().await.map_err(|error| error.to_string())?;
    // The permit is kept until the work ends, also if the client no longer waits.
    let finished = PARSER_THREAD.spawn_blocking(move || (work(), permit).0);
    finished.await.map_err(|error| error.to_string())
}

/// The size after aliases are expanded.
pub(crate) fn expanded_bytes(value: &impl Serialize) -> usize {
    serde_json::to_vec(value).map_or(0, |bytes| bytes.len())
}

pub(crate) fn check(spec: &PackageSpec) -> Result<(), Problem> {
    if expanded_bytes(spec) > MAX_PACKAGE_BYTES {
        return Err(Problem::new("spec", format!("must be at most {} KiB", MAX_PACKAGE_BYTES / 1024)));
    }
    let RequestedPermissions { ports, folders, devices, capabilities, apps, .. } = &spec.permissions;
    if ports.len() + folders.len() + devices.len() + capabilities.len() + apps.len() > MAX_REQUESTS {
        return Err(Problem::new("spec.permissions", format!("must have at most {MAX_REQUESTS} requests")));
    }
    // The server searches these paths as root.
    if let Some(device) =
        devices.iter().find(|device| DeviceClass::of(&device.path.replace('*', "0")).is_none())
    {
        let message = format!("{:?} cannot be granted; remove the request", device.path);
        return Err(Problem::new("spec.permissions.devices", message));
    }
    let questions = spec.questions.iter().map(|question| &question.name);
    let mut seen = BTreeSet::new();
    match questions.chain(spec.secrets.iter().map(|secret| &secret.name)).find(|name| !seen.insert(*name)) {
        Some(name) => {
            Err(Problem::new("spec", format!("has two questions or secrets called {name}; remove one")))
        }
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt as _;

    use super::{PARSERS, run_parser};

    #[tokio::test]
    async fn abandoned_parser_keeps_others_waiting() {
        let (finish, finished) = std::sync::mpsc::channel::<()>();
        assert!(run_parser(move || finished.recv()).now_or_never().is_none());
        assert_eq!(PARSERS.available_permits(), 0);
        drop(finish);
        assert_eq!(run_parser(|| 1).await, Ok(1));
    }
}
