//! Validates a HomeNetwork's spec: its networks, proxies, hostnames and headers.
//!
//! The HomeNetwork is the object that defines which clients count as local. `proxies` lists tunnels that forward
//! traffic from the internet, and `trustedProxies` lists reverse proxies whose `X-Forwarded-For` header Hearth trusts.

use std::net::Ipv4Addr;

use hearth_meta::Problem;
use hearth_meta::name::check_host_name;

use super::{HomeNetwork, NAME, is_private, overlaps, own_proxy, parse_network, parse_proxies};

/// The limit on each list. Each entry becomes a rule in the proxy and in the firewall.
const MAX_ENTRIES: usize = 64;
/// The limit on proxies. Excluding one proxy splits a local network into dozens of ranges.
const MAX_PROXIES: usize = 8;

/// Prefixes of the headers that Hearth sets, that apps trust, or that browsers need.
const RESERVED_HEADERS: &str = "accept access-control cache- content- hearth if- last-event proxy- remote sec- \
    transfer- upgrade user-agent x-auth-request x-auth-user x-authenticated x-forwarded x-original x-real x-remote \
    x-rewrite x-webauth";

pub(crate) fn validate(new: &HomeNetwork, _old: Option<&HomeNetwork>) -> Vec<Problem> {
    let mut problems = check_list("networks", &new.spec.networks, check_network);
    problems.extend(check_list("proxies", &new.spec.proxies, check_proxy));
    problems.extend(check_list("trustedProxies", &new.spec.trusted_proxies, check_proxy));
    if new.spec.proxies.len() > MAX_PROXIES {
        let message =
            format!("may have at most {MAX_PROXIES} entries; proxies with a public address need none");
        problems.push(Problem::new("spec.proxies", message));
    } else if new.spec.proxies.len() + new.spec.trusted_proxies.len() > MAX_PROXIES {
        let message = format!("may have at most {MAX_PROXIES} entries together with spec.proxies");
        problems.push(Problem::new("spec.trustedProxies", message));
    }
    let tunnels = parse_proxies(&new.spec.proxies);
    if let Some(network) = new.spec.trusted_networks().into_iter().find(|it| overlaps(*it, &tunnels)) {
        let message = format!(
            "{network} overlaps spec.proxies, whose headers must not be believed; give the tunnel another address, or \
             remove it from spec.proxies if it ends X-Forwarded-For with the visitor's address"
        );
        problems.push(Problem::new("spec.trustedProxies", message));
    }
    problems.extend(own_proxy::validate(&new.spec));
    let is_public = |it: Ipv4Addr| !(is_private(it.into()) || it.is_unspecified() || it.is_multicast());
    if !new.spec.public_address.iter().all(|text| text.parse().is_ok_and(is_public)) {
        problems
            .push(Problem::new("spec.publicAddress", "must be a public IPv4 address, such as 203.0.113.5"));
    }
    problems.extend(check_list("hostNames", &new.spec.host_names, check_name));
    problems.extend(check_list("underscoreHeaders", &new.spec.underscore_headers, check_header));
    if new.metadata.name.as_deref() != Some(NAME) {
        problems.push(Problem::new("metadata.name", "must be home, because there is only one HomeNetwork"));
    }
    problems
}

fn check_list(field: &str, entries: &[String], check: fn(&str) -> Result<(), String>) -> Vec<Problem> {
    if entries.len() > MAX_ENTRIES {
        return vec![Problem::new(
            format!("spec.{field}"),
            format!("may have at most {MAX_ENTRIES} entries"),
        )];
    }
    let problem = |(index, entry): (usize, &String)| {
        Some(Problem::new(format!("spec.{field}[{index}]"), check(entry).err()?))
    };
    entries.iter().enumerate().filter_map(problem).collect()
}

fn check_network(text: &str) -> Result<(), String> {
    match parse_network(text) {
        None => Err(format!("{text:?} is not an address or a network; write it as 203.0.113.0/24")),
        Some(network) if network.prefix_len() < 8 => Err(format!(
            "{text:?} is too large for a LAN; to allow access from the internet, set spec.reach to Everybody"
        )),
        Some(_) => Ok(()),
    }
}

fn check_proxy(text: &str) -> Result<(), String> {
    let network = parse_network(text).filter(|network| network.prefix_len() >= 8);
    network
        .map(drop)
        .ok_or_else(|| format!("{text:?} is not the address of a proxy; write it as 192.168.1.20"))
}

fn check_name(name: &str) -> Result<(), String> {
    check_host_name(name)?;
    if name.ends_with(".local") {
        return Err(format!(
            "{name:?} would not be announced; use hearth.local, or a name in another domain"
        ));
    }
    Ok(())
}

fn check_header(name: &str) -> Result<(), String> {
    let is_plain = name.len() <= 64 && name.chars().all(|c| c.is_ascii_alphanumeric() || "_-".contains(c));
    if !is_plain || !name.contains('_') {
        return Err(format!("{name:?} is not the name of a header with an underscore, such as api_key"));
    }
    let twin = name.to_ascii_lowercase().replace('_', "-");
    if RESERVED_HEADERS.split(' ').any(|start| twin.starts_with(start)) {
        return Err(format!("{name:?} could pass for {twin}, which apps rely on; remove it"));
    }
    Ok(())
}
