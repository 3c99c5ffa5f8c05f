//! The checks that need no running server.

use std::path::Path;
use std::sync::Arc;

use hearth_api::doctor::Check;
use hearth_engine::{Clock, SystemClock};
use hearth_meta::{Text, Timestamp, text};

use super::{backends, certificates, clock, disk_space, store, vitals};
use crate::config::Config;
use crate::machine;
use crate::recover::store_condition::check_store;

/// Checks a data directory and, unless its machine is fake, the machine.
pub async fn check_data_dir(config: &Config) -> Vec<Check> {
    let clock: Arc<dyn Clock> = Arc::new(SystemClock::start());
    let data_dir = &config.data_dir;
    // Connecting the backends would create directories on the system's disk.
    if let Some(missing) = hearth_linux::storage::data_disk::DataDisks::default().find_missing(data_dir) {
        let next = text!(
            MountDiskAt,
            "mount the disk at {mount_point}",
            mount_point = missing.mount_point.display()
        );
        return vec![Check::failure("disk", Text::detail(missing), next)];
    }
    let mut checks = match config.fake {
        true => Vec::new(),
        false => check_backends(config, &clock).await,
    };
    checks
        .extend((!config.fake && hearth_linux::system::sensors::has_snap_docker()).then(vitals::snap_docker));
    checks.push(disk_space::check_disk("disk", data_dir));
    checks.push(clock::check_clock(clock.now(), last_change(data_dir)));
    checks.push(check_store_files(data_dir).await);
    checks.push(store::check_copies_in(data_dir));
    checks.extend(certificates::check_files(data_dir, clock.now()));
    checks.extend(config.manifests.as_deref().map(check_manifests_dir));
    checks
}

async fn check_backends(config: &Config, clock: &Arc<dyn Clock>) -> Vec<Check> {
    let backends = match machine::connect_backends(config, clock) {
        Ok(backends) => backends,
        Err(error) => {
            let message = text!(
                NoConnectionToMachine,
                "cannot connect to the machine: {error}",
                error = Text::detail(format!("{error:#}"))
            );
            return vec![Check::failure(
                "docker",
                message,
                text!(CorrectWhatIsNamed, "fix the problem described in the message"),
            )];
        }
    };
    if let Some(socket) = &config.agent
        && let Err(error) = hearth_agent_client::Client::new(socket).check_health().await
    {
        return vec![backends::agent_failure(&error)];
    }
    let (docker, observed) = backends::check_docker(&*backends.containers, &**clock).await;
    let mut checks = vec![docker];
    // With an agent, the server's account reaches the proxy only from inside its container.
    if config.agent.is_none() {
        checks.push(backends::check_proxy(&*backends.proxy, &**clock).await.0);
    }
    checks.extend(disk_space::check_docker_disk(observed, &*backends.file_systems).await);
    checks.extend(disk_space::check_data_disks(&backends, &config.data_dir).await);
    checks
}

/// The last change of the store. The clock must be later.
fn last_change(data_dir: &Path) -> Option<Timestamp> {
    let written = std::fs::metadata(data_dir.join("store.db")).and_then(|found| found.modified());
    Timestamp::try_from(written.ok()?).ok()
}

async fn check_store_files(data_dir: &Path) -> Check {
    let found = check_store(data_dir).await;
    let (message, next) = (Text::detail(&found.message), Text::detail(found.next.join("; or: ")));
    match found.state {
        "Ready" => Check::ok("store", message),
        "InUse" => Check::warning(
            "store",
            message,
            text!(AskRunningServer, "the server is running; check it with `hearth doctor`"),
        ),
        "None" => Check::warning("store", message, next),
        _ => Check::failure("store", message, next),
    }
}

fn check_manifests_dir(folder: &Path) -> Check {
    match std::fs::read_dir(folder) {
        Ok(_) => {
            Check::ok("manifests", text!(FolderReadable, "{folder} is readable", folder = folder.display()))
        }
        Err(error) => {
            let message = text!(
                PathUnreadable,
                "{path} cannot be read: {error}",
                path = folder.display(),
                error = Text::detail(error)
            );
            Check::failure(
                "manifests",
                message,
                text!(RestoreManifestsFolder, "restore the folder, or remove the `manifests` setting"),
            )
        }
    }
}
