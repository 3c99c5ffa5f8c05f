//! `hearth remote`.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use hearth_cli::exit::Exit;
use hearth_kinds::remote_access::relay_code::RelayCode;
use hearth_kinds::{RemoteAccess, RemoteAccessSpec};
use serde_json::Value;
use x25519_dalek::{X25519_BASEPOINT_BYTES, x25519};

use super::full_server::FullServer;

#[tokio::test(flavor = "multi_thread")]
async fn remote_turns_each_network_on_and_off_by_itself() {
    let server = FullServer::start().await;
    for (line, exit, expected) in [
        ("remote", Exit::NotFound, "is off"),
        ("remote add phone", Exit::Rejected, "an admin must turn it on"),
        ("remote on --endpoint attic.local", Exit::Rejected, "only works on the LAN"),
        ("remote on", Exit::Done, "forward UDP port 51820"),
        ("remote on --open-port --port 443", Exit::Done, "port is forwarded"),
        ("remote on --endpoint Family.example.org", Exit::Done, "family.example.org:443"),
        ("remote off --dry-run", Exit::Done, "WireGuard would be turned off"),
        ("remote tailscale --off --dry-run", Exit::Done, "Tailscale is already off"),
        ("remote", Exit::Done, "WireGuard: on"),
        ("remote add phone --no-wait", Exit::Done, "Address = 10.213.57.2/32\nDNS = 10.213.57.1"),
        ("remote add phone", Exit::Conflict, "already exists"),
        ("remote tailscale --login-server headscale.example.org", Exit::Rejected, "such as https://"),
        ("remote tailscale", Exit::Unhealthy, "sign in:  https://controlplane.tailscale.com/a/"),
        ("remote tailscale --off --dry-run", Exit::Done, "Tailscale would be turned off"),
        ("remote off", Exit::Unhealthy, "Tailscale: NeedsSignIn"),
        ("remote tailscale --off", Exit::Done, "is off"),
        ("remote off", Exit::Done, "is off"),
    ] {
        let output = server.run(&line.split(' ').collect::<Vec<_>>()).await;
        let text = format!("{}{}", output.stdout, output.stderr);
        assert!(output.exit == exit && text.contains(expected), "{line}: {output:?}");
    }
}

/// Returns the object after the command, and the code that the command has made.
async fn run_for_json(server: &FullServer, line: &str) -> (RemoteAccess, Option<RelayCode>) {
    let output = server.run(&Vec::from_iter(line.split(' ').chain(["-o", "json"]))).await;
    let document: Value = serde_json::from_str(&output.stdout).expect("the command prints a document");
    let code = document["code"].as_str().map(|code| code.parse().unwrap());
    (serde_json::from_value(document).unwrap(), code)
}

#[tokio::test(flavor = "multi_thread")]
async fn relay_and_ipv6_outlast_the_other_parts() {
    let server = FullServer::start().await;
    for (line, exit, expected) in [
        ("remote relay", Exit::Usage, "ADDRESS"),
        ("remote relay --new-code", Exit::NotFound, "no relay is set up"),
        ("remote relay 192.168.1.9", Exit::Rejected, "public IPv4 address"),
        ("remote relay 203.0.113.5", Exit::Done, "sudo hearth agent join hearthrelay1"),
        ("remote relay --off --dry-run", Exit::Done, "Keep 203.0.113.5 until"),
        ("remote ipv6 --off --dry-run", Exit::Done, "IPv6 is already off"),
        ("remote ipv6 --only", Exit::Unhealthy, "IPv6: no address is published"),
    ] {
        let output = server.run(&line.split(' ').collect::<Vec<_>>()).await;
        let text = format!("{}{}", output.stdout, output.stderr);
        assert!(output.exit == exit && text.contains(expected), "{line}: {output:?}");
    }
    let before = run_for_json(&server, "remote").await.0.spec;
    for line in ["remote off", "remote tailscale --off"] {
        assert_eq!(run_for_json(&server, line).await.0.spec, before, "{line}");
    }
    let without_relay = RemoteAccessSpec { relay: None, ..before };
    assert_eq!(run_for_json(&server, "remote relay --off").await.0.spec, without_relay);
    let changed = run_for_json(&server, "remote ipv6 --only=false --open-ports").await.0.spec.ipv6.unwrap();
    assert!(changed.open_ports && !changed.only);
    assert!(server.run(&["remote", "ipv6", "--off"]).await.stdout.contains("Remote access is off"));
    assert_eq!(server.run(&["remote"]).await.exit, Exit::NotFound);
}

#[tokio::test(flavor = "multi_thread")]
async fn joined_relay_gets_a_new_code_only_on_request() {
    let server = FullServer::start().await;
    let (_, first) = run_for_json(&server, "remote relay 203.0.113.5 --ipv6-address 2001:db8::5").await;
    let (access, code) = run_for_json(&server, "remote relay 203.0.113.5").await;
    assert!(first.is_some() && first != code);
    let (code, relay) = (code.unwrap(), access.spec.relay.unwrap());
    let private_key = BASE64_STANDARD.decode(code.private_key()).unwrap().try_into().unwrap();
    let public_key = BASE64_STANDARD.encode(x25519(private_key, X25519_BASEPOINT_BYTES));
    assert_eq!(relay.public_key.as_ref(), Some(&public_key));
    assert_eq!(relay.ipv6_address.as_deref(), Some("2001:db8::5"));
    assert_eq!(access.status.unwrap().relay.unwrap().public_key, Some(code.home_key()));

    server.machine.change_relay_link(|link| link.relay_key = Some(public_key.clone()));
    server.run(&["reconcile", "remoteaccess/home"]).await;
    server.until(&["remote"], "Relay: connected").await;
    let (access, code) = run_for_json(&server, "remote relay 203.0.113.5 --ipv6-address=").await;
    let relay = access.spec.relay.unwrap();
    assert!(code.is_none());
    assert_eq!((relay.public_key, relay.ipv6_address), (Some(public_key.clone()), None));
    let (access, code) = run_for_json(&server, "remote relay --new-code").await;
    assert!(code.is_some() && access.spec.relay.unwrap().public_key != Some(public_key));
}

#[tokio::test(flavor = "multi_thread")]
async fn new_link_names_devices_and_how_to_remove_them() {
    let server = FullServer::start().await;
    for (line, exit, expected) in [
        ("user invite ben", Exit::Done, "#invite="),
        ("wait user/ben", Exit::Done, ""),
        ("remote on", Exit::Done, ""),
        ("remote add phone -n ben --no-wait", Exit::Done, ""),
        ("token create script --user ben --role member -n ben", Exit::Done, ""),
        ("user invite ben", Exit::Done, "Device/phone (phone)\n  Token/script (script)\nIf the account"),
        ("user revoke ben shares/current", Exit::NotFound, "that can be removed"),
        ("user revoke ben --credentials --dry-run", Exit::Done, "Device/phone removed (dry run)"),
        ("user access ben", Exit::Done, "Token/script"),
        ("user revoke ben --credentials", Exit::Done, "Token/script removed\nDevice/phone removed\n"),
        ("user revoke ben token/script", Exit::NotFound, "that can be removed"),
        ("user revoke ben invitation/current", Exit::Done, "Invitation/current removed"),
        ("user access eve", Exit::NotFound, "eve"),
    ] {
        let output = server.run(&line.split(' ').collect::<Vec<_>>()).await;
        let text = format!("{}{}", output.stdout, output.stderr);
        assert!(output.exit == exit && text.contains(expected), "{line}: {output:?}");
    }
}
