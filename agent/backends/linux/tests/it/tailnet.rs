//! The backend for Tailscale, against a stand-in for its command.
#![expect(clippy::disallowed_methods, reason = "plays the admin")]

use std::process::Command;

use hearth_backends::Tailnet;
use hearth_backends::tailnet::TailnetSettings;
use hearth_contracts::tunnel;
use hearth_kinds::remote_access::TailscaleState;
use hearth_linux::LinuxTailnet;

const STAND_IN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../testbed/machine/tailscale-stand-in");

#[tokio::test]
async fn tailscale_is_only_signed_out_if_hearth_set_it_up() {
    let directory = tempfile::tempdir().unwrap();
    let program = directory.path().join("tailscale");
    let tailnet = LinuxTailnet::new(program.to_str().unwrap(), directory.path().join("agent/marker"));
    let state = async || tailnet.inspect().await.unwrap().status.state;
    let by_hand = |line: &str| drop(Command::new(&program).args(line.split(' ')).output().unwrap());
    assert_eq!(state().await, TailscaleState::NotInstalled);
    std::os::unix::fs::symlink(STAND_IN, &program).unwrap();
    tunnel::tailnet_is_joined_changed_and_left(&tailnet, || by_hand("visit")).await;

    let away = TailnetSettings { login_server: "https://headscale.invalid".into(), route: None };
    let refusal = tailnet.join(&away).await.unwrap_err().to_string();
    assert!(refusal.contains("cannot sign in at https://headscale.invalid"), "{refusal}");
    tailnet.leave().await.unwrap();

    ["up --reset", "visit", "set --ssh"].into_iter().for_each(by_hand);
    tailnet.leave().await.unwrap();
    assert_eq!((state().await, tailnet.inspect().await.unwrap().settings), (TailscaleState::Connected, None));
    std::fs::write(directory.path().join("tailscale.state/silent"), "").unwrap();
    assert_eq!(state().await, TailscaleState::Unknown);
}
