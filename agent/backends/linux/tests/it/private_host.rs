//! Runs a test on a disposable copy of this machine, where it may create accounts and configure Samba.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The tests of several crates use this file.
fn script() -> PathBuf {
    let scripts = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
    scripts
        .map(|directory| directory.join("testbed/machine/private-host"))
        .find(|path| path.exists())
        .unwrap()
}

/// True inside the private host. Outside, it runs the current test there and returns false.
#[allow(clippy::disallowed_methods, reason = "the test starts itself")]
pub(crate) fn enter(options: &[&str]) -> bool {
    if env::var_os("HEARTH_PRIVATE_HOST").is_some() {
        return true;
    }
    let mut host = Command::new(script());
    host.args(options).arg(env::current_exe().unwrap());
    host.args(["--exact", std::thread::current().name().unwrap(), "--include-ignored", "--nocapture"]);
    assert!(host.status().unwrap().success());
    false
}
