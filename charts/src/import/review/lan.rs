//! Requests the local network for an app whose settings name a private address or a local hostname.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;

use super::addresses::names_of;
use super::variables;
use crate::import::render;
use crate::import::variables::names::{self, has_word};
use crate::node::{Map, Node};
use crate::package::{Need, PackageSpec, RequestedLan};

/// Settings with these words list the app's own addresses or its clients.
const INBOUND: &str = "LISTEN BIND ADVERTISE ADVERTISED CORS ORIGIN ORIGINS TRUSTED ALLOW ALLOWED WHITELIST";
const LOCAL_DOMAINS: [&str; 8] =
    [".local", ".lan", ".home", ".home.arpa", ".internal", ".localdomain", ".fritz.box", ".ts.net"];
/// A reason has at most 80 characters.
const MAX_HOST_LENGTH: usize = 55;

pub(in crate::import) fn find_request(
    spec: &PackageSpec,
    services: &Map,
    sections: &Map,
) -> Option<RequestedLan> {
    if !spec.permissions.internet || spec.permissions.host_network.is_some() {
        return None;
    }
    let defaults = spec.questions.iter().map(|it| (it.name.as_str(), it.default.as_str()));
    let settings = services.values().flat_map(variables).chain(defaults);
    let is_outbound =
        |name: &str| !has_word(name, INBOUND) && !names::is_public_address(name) && !names::is_own_host(name);
    let mut texts = Vec::from_iter(settings.filter(|it| is_outbound(it.0)).map(|it| it.1.to_owned()));
    for service in services.values() {
        let fields = ["command", "entrypoint", "extra_hosts"].into_iter().filter_map(|key| service.get(key));
        texts.extend(fields.flat_map(render::texts_of));
    }
    let configs = sections.get("configs").and_then(Node::as_map).into_iter().flatten();
    texts.extend(configs.filter_map(|(_, config)| Some(config.get("content")?.as_text()?.to_owned())));
    let own = BTreeSet::from_iter(services.iter().flat_map(|(name, node)| names_of(name, node)));
    let is_own = |host: &str| own.contains(host) && host.parse::<Ipv4Addr>().is_err();
    let mut hosts = texts.iter().flat_map(|text| local_hosts(text));
    let host = hosts.find(|host| host == "host-gateway" || !is_own(host))?;
    let reason = format!("Its settings refer to {host:.MAX_HOST_LENGTH$}");
    Some(RequestedLan { need: Need::Recommended, reason })
}

/// The local hosts in a text, without comments, address ranges, file paths and email addresses.
fn local_hosts(text: &str) -> impl Iterator<Item = String> {
    let lines = text.lines().filter(|line| !line.trim_start().starts_with('#'));
    let words = lines.flat_map(|line| line.split(|c: char| c.is_whitespace() || ",;=\"'[]()".contains(c)));
    let authorities = words.filter_map(|word| match word.split_once("://") {
        Some((_, rest)) => rest.split(['/', '?']).next()?.rsplit('@').next(),
        None => Some(word).filter(|word| !word.contains(['/', '@'])),
    });
    authorities.flat_map(|authority| authority.split(':')).map(str::to_lowercase).filter(|it| is_local(it))
}

fn is_local(host: &str) -> bool {
    if let Ok(address) = host.parse::<Ipv4Addr>() {
        let is_vpn = matches!(address.octets(), [100, 64..=127, ..]);
        return address.is_private() || is_vpn;
    }
    let is_name = host.starts_with(|c: char| c.is_ascii_alphanumeric())
        && host.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '.' | '-'));
    is_name && LOCAL_DOMAINS.iter().any(|domain| host.ends_with(domain))
        || matches!(host, "fritz.box" | "host-gateway")
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use crate::import::{ImportRequest, import_own_file};

    #[test]
    fn requests_lan_only_for_a_local_destination() {
        for (field, expected) in [
            ("environment: { MQTT_HOST: 192.168.1.20 }", Some("192.168.1.20")),
            ("environment: { CAMERA: 'rtsp://cam.lan:554/live' }", Some("cam.lan")),
            ("environment: { PRINTER: '${PRINTER:-10.0.0.7:631}' }", Some("10.0.0.7")),
            ("command: [run, '--broker=100.100.1.2:1883']", Some("100.100.1.2")),
            ("extra_hosts: ['nas:172.16.0.4']", Some("172.16.0.4")),
            ("environment: { TRUSTED_PROXIES: 192.168.1.1, NETWORKS: 10.0.0.0/8 }", None),
            (
                "environment: { CONTACT: admin@home.lan, RULES: /etc/jail.local, FEED: 'http://1.1.1.1' }",
                None,
            ),
            ("ports: ['192.168.1.5:8080:80']", None),
        ] {
            let compose = format!("services:\n  web:\n    image: example/sensor:1\n    {field}\n");
            let files = BTreeMap::from([("compose.yaml".to_owned(), compose.into_bytes())]);
            let request = ImportRequest { file: "compose.yaml", files: &files, name: None, folder: None };
            let lan = import_own_file(&request).package.unwrap().file.spec.permissions.lan;
            let expected = expected.map(|host| format!("Its settings refer to {host}"));
            assert_eq!(lan.map(|request| request.reason), expected, "{field}");
        }
    }
}
