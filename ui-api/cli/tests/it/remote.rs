//! `hearth remote`.

use hearth_cli::exit::Exit;

use super::full_server::FullServer;

#[tokio::test(flavor = "multi_thread")]
async fn remote_turns_each_network_on_and_off_by_itself() {
    let server = FullServer::start().await;
    for (line, exit, expected) in [
        ("remote", Exit::NotFound, "is off"),
        ("remote add phone", Exit::Rejected, "an admin must turn it on"),
        ("remote on --endpoint attic.local", Exit::Rejected, "only works at home"),
        ("remote on", Exit::Done, "forward UDP port 51820"),
        ("remote on --open-port --port 443", Exit::Done, "forwards the port"),
        ("remote on --endpoint Family.example.org", Exit::Done, "family.example.org:443"),
        ("remote off --dry-run", Exit::Done, "WireGuard would be turned off"),
        ("remote tailscale --off --dry-run", Exit::Done, "Tailscale is off already"),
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

#[tokio::test(flavor = "multi_thread")]
async fn new_link_names_devices_and_how_to_remove_them() {
    let server = FullServer::start().await;
    for (line, exit, expected) in [
        ("person invite ben", Exit::Done, "#invite="),
        ("wait user/ben", Exit::Done, ""),
        ("remote on", Exit::Done, ""),
        ("remote add phone -n ben --no-wait", Exit::Done, ""),
        ("token create script --user ben --role member -n ben", Exit::Done, ""),
        ("person invite ben", Exit::Done, "Device/phone (phone)\n  Token/script (script)\nIf somebody else"),
        ("person revoke ben shares/current", Exit::NotFound, "that can be removed"),
        ("person revoke ben --lasting --dry-run", Exit::Done, "Device/phone removed (dry run)"),
        ("person access ben", Exit::Done, "Token/script"),
        ("person revoke ben --lasting", Exit::Done, "Token/script removed\nDevice/phone removed\n"),
        ("person revoke ben token/script", Exit::NotFound, "that can be removed"),
        ("person revoke ben invitation/current", Exit::Done, "Invitation/current removed"),
        ("person access eve", Exit::NotFound, "eve"),
    ] {
        let output = server.run(&line.split(' ').collect::<Vec<_>>()).await;
        let text = format!("{}{}", output.stdout, output.stderr);
        assert!(output.exit == exit && text.contains(expected), "{line}: {output:?}");
    }
}
