//! Manual changes to a machine and ways to inspect it without Hearth. Containers and networks have Docker's names.

use std::collections::BTreeMap;
use std::path::Path;

use async_trait::async_trait;
use hearth_backends::Backends;
use hearth_backends::volumes::DataDir;

use super::real_machine::RealMachine;

/// The machine that a [`TestServer`](super::TestServer) manages.
#[async_trait]
pub(crate) trait TestMachine: Send + Sync {
    /// New backends, as a starting server creates them.
    fn backends(&self) -> Backends;

    /// Reference of a sample image such as `web:1`, which is in a registry and not on the machine.
    async fn image(&self, name: &str) -> String;

    /// The same, but the image is already on the machine.
    async fn pulled_image(&self, name: &str) -> String;

    /// Makes a reference name another version of its sample image in the registry.
    async fn move_tag(&self, reference: &str, sample: &str);

    /// Reference of an image whose registry never responds.
    async fn unresponsive_image(&self, name: &str) -> String;

    /// `GET /` for a host, through the proxy.
    async fn get_page(&self, host: &str) -> PageResponse;

    /// `docker kill`.
    async fn kill(&self, container: &str);
    /// The main process of a container crashes.
    async fn crash(&self, container: &str);
    /// Writes a file as the program in a running container would.
    async fn write_in_container(&self, container: &str, path: &str, text: &str);
    async fn read_in_container(&self, container: &str, path: &str) -> Option<String>;
    /// `docker stop`.
    async fn stop(&self, container: &str);
    /// `docker update --memory BYTES --memory-swap BYTES`.
    async fn limit_memory(&self, container: &str, bytes: i64);
    /// `docker rm -f`.
    async fn remove(&self, container: &str);
    /// `docker container prune`, limited to the containers of this server.
    async fn prune(&self);
    /// Replaces a container by one with the same name and labels and one difference.
    async fn replace_container(&self, container: &str, change: &ContainerChange);
    /// `docker network disconnect -f`.
    async fn disconnect(&self, network: &str, container: &str);
    /// `docker network rm`, after every container was disconnected.
    async fn remove_network(&self, network: &str);

    /// How often a one-shot container has completed. It writes the count to a file in `folder`.
    async fn count_runs(&self, container: &str, folder: &Path) -> usize;

    /// `chmod` of a data directory.
    async fn chmod(&self, data_dir: &DataDir, mode: u32);
    /// Replaces a data directory by an exact copy, as after a move to another disk and back.
    async fn copy_data_dir(&self, data_dir: &DataDir);
    /// `rm -r` of a data directory.
    async fn delete_data_dir(&self, data_dir: &DataDir);
    /// Replaces a data directory by a symbolic link to `/etc`.
    async fn replace_data_dir_with_link(&self, data_dir: &DataDir);

    /// Changes a file that is mounted into a container.
    async fn overwrite_mounted_file(&self, path: &str, text: &str);

    /// Deletes the proxy's configuration.
    async fn clear_proxy_config(&self);
    /// Makes the route of a host respond with status 418.
    async fn edit_route(&self, host: &str);
    /// Moves the catch-all route before all others.
    async fn move_catch_all_first(&self);
    /// How often the proxy has loaded a configuration since it started.
    async fn count_proxy_reloads(&self) -> usize;

    /// Starts recording changes to the machine.
    async fn start_recording(&self);
    /// Every change since [`TestMachine::start_recording`].
    async fn recorded_changes(&self) -> Vec<String>;

    /// Names of the containers and networks that this server created.
    async fn resource_names(&self) -> (Vec<String>, Vec<String>);

    /// Lets server processes use the machine; this object must not change it until
    /// [`TestMachine::take_back_from_process`].
    async fn hand_over_to_process(&self);
    /// Uses the machine again after the last server process ended.
    async fn take_back_from_process(&self);
    /// Counts of `create container NAME`, `start container NAME` and `create network NAME`, at least since
    /// [`TestMachine::hand_over_to_process`].
    async fn count_creates_and_starts(&self) -> BTreeMap<String, u64>;

    /// Removes everything that the story created.
    async fn clean_up(&self);

    /// The fake machine, for faults that only it can simulate.
    fn fake(&self) -> Option<&hearth_fake::Machine> {
        None
    }

    /// The real machine, for checks that need Docker itself.
    fn real(&self) -> Option<&RealMachine> {
        None
    }
}

/// The response of the proxy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PageResponse {
    /// 0 without a response.
    pub(crate) status: u16,
    pub(crate) body: String,
}

impl PageResponse {
    /// Whether a sample app responded, not a status page of Hearth.
    pub(crate) fn is_from_app(&self) -> bool {
        self.status == 200 && self.body.starts_with("Hello from")
    }
}

/// The difference between a replaced container and the original.
#[derive(Clone, Debug)]
pub(crate) enum ContainerChange {
    /// One more environment variable.
    Env,
    /// Another image, by reference.
    Image(String),
    /// One more host directory.
    Mount,
    /// One more capability.
    Capability,
}
