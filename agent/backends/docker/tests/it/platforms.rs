//! Runs the tests of `real_docker` in a box of each platform.

use std::env;
use std::process::Command;

fn run_in_box(platform: &str) {
    #[allow(clippy::disallowed_methods, reason = "the test starts a box")]
    let status = Command::new("sh")
        .args(["-ec", include_str!("platforms.sh"), "platforms.sh", env!("CARGO_MANIFEST_DIR"), platform])
        .arg(env::current_exe().unwrap())
        .status();
    assert!(status.unwrap().success(), "the tests fail on {platform}");
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_contracts_hold_on_debian_12() {
    run_in_box("debian-12");
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_contracts_hold_on_debian_13() {
    run_in_box("debian-13");
}

#[test]
#[ignore = "long, and needs the real machine"]
fn long_real_contracts_hold_on_docker_28() {
    run_in_box("docker-28");
}
