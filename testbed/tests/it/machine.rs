//! The real machine that `testbed/test --machine` prepares, for tests called `real_...`.
//!
//! These tests are marked `#[ignore]`, and fail if they are run without that machine.

use std::env;
use std::path::PathBuf;

/// Addresses and paths from `HEARTH_TEST_*`.
pub(crate) struct TestEnvironment {
    /// Docker's address, `unix:///...`.
    pub(crate) docker: String,
    /// Reference of a Caddy image that is in Docker.
    pub(crate) caddy_image: String,
    /// `127.0.0.1:PORT` of a writable registry.
    pub(crate) registry: String,
    /// Prefix of the sample images `/web`, `/db` and `/migrate`, each with the tags `1` and `2`.
    pub(crate) image_prefix: String,
    /// The `hearth` binary.
    pub(crate) binary: PathBuf,
}

impl TestEnvironment {
    /// Panics if a variable is missing.
    pub(crate) fn from_env() -> Self {
        let mut missing = Vec::new();
        let mut variable = |name: &'static str| {
            let found = env::var(name).ok().filter(|value| !value.is_empty());
            if found.is_none() {
                missing.push(name);
            }
            found.unwrap_or_default()
        };
        let machine = Self {
            docker: variable("HEARTH_TEST_DOCKER"),
            caddy_image: variable("HEARTH_TEST_CADDY_IMAGE"),
            registry: variable("HEARTH_TEST_REGISTRY"),
            image_prefix: variable("HEARTH_TEST_IMAGE_PREFIX"),
            binary: variable("HEARTH_TEST_BINARY").into(),
        };
        assert!(missing.is_empty(), "{} not set; `testbed/test --machine` prepares them", missing.join(", "));
        machine
    }
}

/// Where the registry keeps its images.
pub(crate) fn registry_folder() -> String {
    let default = |_| format!("{}/.run", env!("CARGO_MANIFEST_DIR"));
    env::var("HEARTH_RUN_DIR").unwrap_or_else(default) + "/registry"
}

#[test]
#[ignore = "needs the real machine"]
fn configured_real_machine_is_reachable() {
    use std::net::TcpStream;
    use std::os::unix::net::UnixStream;

    let machine = TestEnvironment::from_env();
    let socket = machine.docker.strip_prefix("unix://").expect("Docker's address is a UNIX socket");
    UnixStream::connect(socket).expect("Docker accepts connections");
    TcpStream::connect(&machine.registry).expect("the registry accepts connections");
    assert!(machine.image_prefix.starts_with(&machine.registry), "the sample images are in the registry");
    assert!(machine.caddy_image.contains(':'), "the Caddy image has a tag");
    assert!(machine.binary.is_file(), "{} does not exist", machine.binary.display());
}
