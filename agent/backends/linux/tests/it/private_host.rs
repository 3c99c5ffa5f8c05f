//! Runs a test on a disposable copy of this machine, where it may create accounts and configure Samba.

use std::env;
use std::process::Command;

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../testbed/machine/private-host");

/// True inside the private host. Outside, it runs the current test there and returns false.
#[allow(clippy::disallowed_methods, reason = "the test starts itself")]
pub(crate) fn enter(options: &[&str]) -> bool {
    if env::var_os("HEARTH_PRIVATE_HOST").is_some() {
        return true;
    }
    let mut host = Command::new(SCRIPT);
    host.args(options).arg(env::current_exe().unwrap());
    host.args(["--exact", std::thread::current().name().unwrap(), "--include-ignored", "--nocapture"]);
    assert!(host.status().unwrap().success());
    false
}
