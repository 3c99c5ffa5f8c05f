//! The ports of an app to which its owner's proxy leads, and under which names.
//!
//! Traefik, caddy-docker-proxy and nginx-proxy read that from the labels and variables of the app. Other proxies have it in
//! their own files.

use std::collections::BTreeMap;

use serde_json::Value;

use super::proxy_files::{Handling, Site, Syntax, classify_for_caddy};
use super::{Treatment, entries, image_of, items, text, unescape};
use crate::import::main_service::{may_have_page, most_likely_port};
use crate::import::{images, pages, render};
use crate::node::{Location, Node};

/// A container outside the app whose files could be read.
#[derive(Clone, Debug, Default)]
pub struct Proxy {
    pub container: String,
    pub sites: Vec<Site>,
    /// The containers of the app that it can call by name.
    pub connected: Vec<String>,
    /// The names and addresses at which it reaches the ports of the machine.
    pub machine_hosts: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ProxiedPort {
    pub(super) service: String,
    pub(super) port: u16,
    pub(super) hosts: Vec<String>,
    pub(super) handling: Handling,
    /// Whether only the labels or variables of the service say so, and no file of a proxy.
    pub(super) is_from_labels: bool,
}

/// With names and values in lower case.
type Labels = BTreeMap<String, String>;

pub(super) fn find(model: &Value, proxies: &[Proxy]) -> Vec<ProxiedPort> {
    let mut found = Vec::new();
    for (service, fields) in entries(&model["services"]) {
        let labels =
            entries(&fields["labels"]).map(|(name, it)| (name.to_lowercase(), text(it).to_lowercase()));
        let labels = Labels::from_iter(labels);
        let declared = [of_traefik(&labels), of_caddy(&labels), of_nginx_proxy(fields)].concat();
        let guard = if may_be_guarded(fields) { Handling::Guarded } else { Handling::Plain };
        found.extend(declared.into_iter().map(|(site, port)| ProxiedPort {
            service: service.clone(),
            port: port.unwrap_or_else(|| usual_port(fields)),
            hosts: site.hosts,
            handling: site.handling.max(guard),
            is_from_labels: true,
        }));
        found.extend(proxies.iter().flat_map(|proxy| proxy.find_ports(service, fields)));
    }
    found
}

/// The sites in the files that the app mounts itself.
#[must_use]
pub fn own_sites(model: &Value, treatments: &BTreeMap<String, Treatment>) -> Vec<Site> {
    let mounts = entries(&model["services"]).flat_map(|(_, service)| items(&service["volumes"]));
    let read = |mount: &Value| match treatments.get(&unescape(&mount["source"]))? {
        Treatment::Text { content, .. } => Some(Syntax::of(text(&mount["target"]))?.parse(content)),
        _ => None,
    };
    mounts.filter_map(read).flatten().collect()
}

impl Proxy {
    fn find_ports(&self, service: &str, fields: &Value) -> Vec<ProxiedPort> {
        let mut found = Vec::new();
        for site in &self.sites {
            // Another site may have some paths of the same name.
            let is_divided = self.sites.iter().any(|other| {
                !other.upstreams.is_empty()
                    && other.upstreams != site.upstreams
                    && other.hosts.iter().any(|host| site.hosts.contains(host))
            });
            let ports = site.upstreams.iter().filter_map(|upstream| self.resolve(upstream, service, fields));
            found.extend(ports.map(|port| ProxiedPort {
                service: service.to_owned(),
                port,
                hosts: site.hosts.clone(),
                handling: if is_divided { Handling::Complex } else { site.handling },
                is_from_labels: false,
            }));
        }
        found
    }

    /// The port of the service, if the upstream leads there.
    fn resolve(&self, (host, port): &(String, u16), service: &str, fields: &Value) -> Option<u16> {
        if self.machine_hosts.contains(host) {
            let mut published = items(&fields["ports"]).filter(|entry| entry["protocol"] != "udp");
            let entry = published.find(|entry| text(&entry["published"]) == port.to_string())?;
            return entry["target"].as_u64()?.try_into().ok();
        }
        let container = text(&fields["container_name"]);
        let endpoints = || entries(&fields["networks"]).map(|(_, endpoint)| endpoint);
        let aliases = endpoints().flat_map(|endpoint| items(&endpoint["aliases"]));
        let others = aliases.chain(endpoints().map(|endpoint| &endpoint["ipv4_address"])).map(text);
        let is_named = [service, container].into_iter().chain(others).any(|it| it.eq_ignore_ascii_case(host));
        (is_named && self.connected.iter().any(|name| name == container)).then_some(*port)
    }
}

/// The port that a proxy takes if it is given none.
fn usual_port(fields: &Value) -> u16 {
    let exposed = items(&fields["expose"]).filter_map(|port| text(port).parse::<u16>().ok());
    most_likely_port(&Vec::from_iter(exposed.filter(|port| may_have_page(*port)))).unwrap_or(80)
}

fn may_be_guarded(fields: &Value) -> bool {
    let section = |key: &str| {
        let pairs = entries(&fields[key]).map(|(name, value)| (name.clone(), render::text(text(value))));
        Node::map(pairs.collect(), Location::default())
    };
    let service = render::map([("labels", section("labels")), ("environment", section("environment"))]);
    pages::find_protection(&service, None).is_some()
}

/// Each site with its port, if the labels name one.
fn of_traefik(labels: &Labels) -> Vec<(Site, Option<u16>)> {
    if labels.get("traefik.enable").is_some_and(|value| value == "false") {
        return Vec::new();
    }
    let mut sites = Vec::new();
    for (name, rule) in labels.iter().filter(|(name, _)| name.starts_with("traefik.http.routers.")) {
        let Some(router) = name.strip_suffix(".rule") else { continue };
        // A router without a service gets the only one of its container.
        let prefix = match labels.get(&format!("{router}.service")) {
            Some(service) => format!("traefik.http.services.{}.", service.trim_end_matches("@docker")),
            None => "traefik.http.services.".to_owned(),
        };
        let setting = |end: &str| {
            labels.iter().find(|(name, _)| name.starts_with(&prefix) && name.ends_with(end)).map(|(_, it)| it)
        };
        let mut site = parse_rule(rule);
        if setting(".server.scheme").is_some_and(|scheme| scheme != "http") {
            site.handling = Handling::Complex;
        }
        sites.push((site, setting(".server.port").and_then(|port| port.parse().ok())));
    }
    sites
}

/// A plain rule is one or more alternatives of `host(…)`.
fn parse_rule(rule: &str) -> Site {
    let (mut site, mut terms) = (Site::default(), rule.split("host("));
    let mut rest = terms.next().unwrap_or_default().to_owned();
    for term in terms {
        let (names, after) = term.split_once(')').unwrap_or((term, ""));
        site.add_hosts(names.split(['`', '"']));
        rest.push_str(after);
    }
    if !rest.chars().all(|c| c.is_whitespace() || "|()".contains(c)) {
        site.handling = Handling::Complex;
    }
    site
}

fn of_caddy(labels: &Labels) -> Vec<(Site, Option<u16>)> {
    // Numbers order and repeat what would otherwise be the same label.
    let without_numbers = |word: &str| word.trim_matches(|c: char| c.is_ascii_digit() || c == '_').to_owned();
    let mut sites = Vec::new();
    for (head, addresses) in labels.iter().filter(|(name, _)| without_numbers(name) == "caddy") {
        let (mut site, prefix, mut ports) = (Site::default(), format!("{head}."), Vec::new());
        site.add_hosts([addresses.as_str()].into_iter());
        for (path, value) in labels.iter().filter_map(|(name, it)| Some((name.strip_prefix(&prefix)?, it))) {
            let directive = without_numbers(path.split('.').next().unwrap_or_default());
            site.handling = site.handling.max(classify_for_caddy(&directive));
            let Some((before, arguments)) = value.split_once("upstreams") else { continue };
            ports.push(arguments.split([' ', '}']).find_map(|word| word.parse::<u16>().ok()).unwrap_or(80));
            if before.trim() != "{{" || arguments.contains("https") || ports.len() > 1 {
                site.handling = Handling::Complex;
            }
        }
        sites.extend(ports.into_iter().map(|port| (site.clone(), Some(port))));
    }
    sites
}

fn of_nginx_proxy(fields: &Value) -> Vec<(Site, Option<u16>)> {
    let variable = |name: &str| text(&fields["environment"][name]);
    // A database gets these variables through an env file that all services share.
    if variable("VIRTUAL_HOST").is_empty() || images::database(&image_of(fields)).is_some() {
        return Vec::new();
    }
    let mut site = Site::default();
    site.add_hosts([variable("VIRTUAL_HOST")].into_iter());
    if !matches!(variable("VIRTUAL_PATH"), "" | "/") || !matches!(variable("VIRTUAL_PROTO"), "" | "http") {
        site.handling = Handling::Complex;
    }
    vec![(site, variable("VIRTUAL_PORT").parse().ok())]
}
