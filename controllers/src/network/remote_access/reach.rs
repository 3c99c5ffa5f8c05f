//! Decides where devices connect with WireGuard, and what keeps them from it.

use std::net::Ipv6Addr;

use hearth_backends::uplink::UplinkAnswers;
use hearth_kinds::remote_access::{WireGuardSettings, endpoint_in};
use hearth_kinds::{RemoteAccess, RemoteAccessStatus};
use hearth_meta::{Text, text};

use super::{RemoteObservation, wireguard};

/// Returns what is known to keep devices out.
pub(super) fn find_problem(
    spec: &WireGuardSettings,
    observed: &wireguard::Observed,
    answers: UplinkAnswers,
) -> Option<Text> {
    // A name of the admin's choice may lead to an IPv6 address.
    let needs_ipv4 = spec.endpoint.as_ref().is_none_or(|name| name.starts_with(&endpoint_in("")));
    if observed.is_firewalled {
        Some(text!(
            FirewallBlocksUdp,
            "The firewall blocks port {port}; run `ufw allow {port}/udp`",
            port = spec.port
        ))
    } else if answers.has_provider_nat() && needs_ipv4 {
        let message = text!(
            ProviderNatBlocksTunnel,
            "Your provider shares one address among many homes, so nobody reaches yours. Ask it for a public \
            IPv4 address, or use Tailscale"
        );
        Some(message)
    } else {
        let message = text!(
            PublicAddressUnknownForTunnel,
            "The public address cannot be looked up; check the connection, or name an endpoint"
        );
        (needs_ipv4 && observed.public_address.is_none()).then_some(message)
    }
}

fn advise(spec: &WireGuardSettings, answers: UplinkAnswers, status: &RemoteAccessStatus) -> Vec<Text> {
    let (mut advice, port) = (Vec::new(), spec.port);
    if !answers.is_forwarded && status.lan_address != status.public_address {
        let refused = spec.open_port.then(|| text!(RouterRefusedPort, "The router has not opened the port."));
        let machine =
            status.lan_address.as_ref().map(Text::verbatim).unwrap_or(text!(ThisMachine, "this machine"));
        let forward = text!(ForwardUdpPort, "In your router, forward UDP port {port} to {machine}");
        advice.push(refused.unwrap_or_default().followed_by(" ", forward));
    }
    if answers.has_second_router() {
        advice.push(text!(ForwardUdpInSecondRouter, "Another router is in front of yours. Forward UDP port {port} there too; if it is your provider's, use Tailscale"));
    }
    if spec.endpoint.is_none() {
        advice.push(text!(
            DevicesLoseAddress,
            "Devices lose the home when its public address changes. With a domain they follow it"
        ));
    }
    advice
}

pub(super) fn status(access: &RemoteAccess, all: &RemoteObservation) -> RemoteAccessStatus {
    let (observed, lan_address) = (&all.wireguard, all.lan_address.map(|address| address.to_string()));
    let mut status = RemoteAccessStatus { lan_address, ..RemoteAccessStatus::default() };
    let Some(spec) = &access.spec.wireguard else { return status };
    let with_port = |host: &String| match host.parse::<Ipv6Addr>() {
        Ok(_) => format!("[{host}]:{}", spec.port),
        Err(_) => format!("{host}:{}", spec.port),
    };
    status.public_address.clone_from(&observed.public_address);
    status.endpoint = spec.endpoint.as_ref().or(observed.public_address.as_ref()).map(with_port);
    status.public_key =
        observed.tunnel.as_ref().filter(|_| observed.refusal.is_none()).and_then(|it| it.public_key.clone());
    if let Some(answers) = observed.uplink.as_ref().and_then(|uplink| uplink.answers) {
        (status.is_port_opened, status.advice) = (answers.is_forwarded, advise(spec, answers, &status));
    }
    status
}
