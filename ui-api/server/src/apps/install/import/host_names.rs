//! The host names of the owner's proxy: where Hearth learns them, and what the owner has to change for each.
//!
//! The files of a proxy are read like those of any original, so only while an Import of it is approved.

use std::collections::{BTreeMap, BTreeSet};

use hearth_backends::other_containers::{Neighbour, OtherContainer};
use hearth_backends::other_files::OtherPath;
use hearth_backends::{BackendError, Backends};
use hearth_charts::import::running::proxied::Proxy;
use hearth_charts::import::running::proxy_files::{Handling, Site, Syntax};
use hearth_controllers::network::home;
use hearth_engine::{Query, Store};
use hearth_kinds::import::{Original, overlaps};
use hearth_kinds::{AppSpec, Import, Route};
use hearth_meta::{Text, text};
use serde::Deserialize;

/// At these, a container reaches the machine if it was given the name, or Docker has its usual network.
const GATEWAY_HOSTS: [&str; 2] = ["host.docker.internal", "172.17.0.1"];
const LOOPBACK_HOSTS: [&str; 2] = ["localhost", "127.0.0.1"];

/// The fields of Docker's container description that locate a proxy's files and ports. Docker writes null for empty lists.
#[derive(Default, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Inspection {
    mounts: Option<Vec<Mount>>,
    host_config: Option<HostConfig>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Mount {
    source: Option<String>,
    destination: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct HostConfig {
    network_mode: Option<String>,
    port_bindings: Option<BTreeMap<String, Option<Vec<PortBinding>>>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct PortBinding {
    host_ip: Option<String>,
}

impl Inspection {
    fn read(proxy: &OtherContainer) -> Self {
        Self::deserialize(&proxy.container).unwrap_or_default()
    }

    fn uses_host_network(&self) -> bool {
        self.host_config.as_ref().is_some_and(|host| host.network_mode.as_deref() == Some("host"))
    }
}

/// The names that Hearth answers.
pub(super) fn list_taken(store: &Store) -> BTreeSet<String> {
    let mut names = BTreeSet::from_iter(home::load(store).host_names().cloned());
    for route in store.list(&Query::of::<Route>()).items {
        names.extend(route.spec_of::<Route>().into_iter().flat_map(|spec| spec.hosts.clone()));
        names.extend(route.status_of::<Route>().and_then(|status| status.domain_host.clone()));
    }
    names
}

/// The containers with sites among those of the Imports that a user has only looked at. `own` is the original.
pub(super) async fn read_proxies(
    own: &str,
    neighbours: &[Neighbour],
    store: &Store,
    backends: &Backends,
) -> Result<Vec<Proxy>, BackendError> {
    let imports = store.list(&Query::of::<Import>()).items;
    let unplanned = imports.iter().filter_map(|it| it.spec_of::<Import>()).filter(|spec| spec.plan.is_none());
    let mut sources = BTreeSet::from_iter(unplanned.map(|spec| spec.source.clone()));
    sources
        .retain(|it| !overlaps(own, it) && !matches!(Original::parse(it), Some(Original::Installation(..))));
    let mut proxies = Vec::new();
    for source in &sources {
        let containers = match backends.other_containers.inspect(source).await {
            Err(BackendError::ApprovalRequired(_)) => continue,
            other => other?,
        };
        for container in &containers {
            let (name, sites) = (container.state().name, read_sites(source, container, backends).await?);
            if sites.is_empty() {
                continue;
            }
            let connected = neighbours.iter().find(|it| it.name == name).map(|it| it.connected.clone());
            let machine_hosts = list_machine_hosts(container, backends).await?;
            proxies.push(Proxy {
                container: name,
                sites,
                connected: connected.unwrap_or_default(),
                machine_hosts,
            });
        }
    }
    Ok(proxies)
}

/// The agent reads only what is mounted itself, and no file in a mounted directory.
async fn read_sites(
    source: &str,
    container: &OtherContainer,
    backends: &Backends,
) -> Result<Vec<Site>, BackendError> {
    let mut sites = Vec::new();
    for mount in Inspection::read(container).mounts.unwrap_or_default() {
        let syntax = mount.destination.as_deref().and_then(Syntax::of);
        let Some((syntax, path)) = syntax.zip(mount.source.as_deref()) else { continue };
        match backends.other_files.inspect(source, path).await {
            Ok(OtherPath::Text { content, .. }) => sites.extend(syntax.parse(&content)),
            // It was mounted after the approval. The plan says of each proxy that it was not read.
            Ok(_) | Err(BackendError::Rejected(_)) => {}
            Err(error) => return Err(error),
        }
    }
    if !is_open_to_all(container) {
        for site in &mut sites {
            site.handling = site.handling.max(Handling::Guarded);
        }
    }
    Ok(sites)
}

/// A proxy without a port at all addresses of the machine may be meant only for a VPN, or a tunnel that asks who comes.
fn is_open_to_all(proxy: &OtherContainer) -> bool {
    let inspection = Inspection::read(proxy);
    let ports = inspection.host_config.as_ref().and_then(|host| host.port_bindings.as_ref());
    let mut bindings = ports.into_iter().flat_map(BTreeMap::values).flatten().flatten();
    inspection.uses_host_network()
        || bindings.any(|it| matches!(it.host_ip.as_deref(), None | Some("" | "0.0.0.0" | "::")))
}

async fn list_machine_hosts(
    proxy: &OtherContainer,
    backends: &Backends,
) -> Result<Vec<String>, BackendError> {
    let mut hosts = Vec::from_iter(backends.host.lan_addresses().await?.iter().map(ToString::to_string));
    hosts.extend(GATEWAY_HOSTS.map(String::from));
    if Inspection::read(proxy).uses_host_network() {
        hosts.extend(LOOPBACK_HOSTS.map(String::from));
    }
    Ok(hosts)
}

/// A warning for each name that the app gets. `http_port` is that of Hearth's proxy.
pub(super) fn describe_changes(spec: &AppSpec, http_port: u16) -> Vec<Text> {
    let main = spec.main_service.as_deref().unwrap_or_default();
    let of_main = spec.host_names.iter().map(|name| (name, main));
    let of_pages =
        spec.pages.iter().flat_map(|page| page.host_names.iter().map(|name| (name, page.service.as_str())));
    let describe = |(name, service): (&String, &str)| {
        text!(
            PassHostNameOn,
            "In your reverse proxy, forward {name} to port {http_port} on this machine and preserve the Host header. \
             Hearth routes it to {service}. Until then, the hostname will not work, unless your proxy uses a port that \
             stays published."
        )
    };
    let mut warnings = Vec::from_iter(of_main.chain(of_pages).map(describe));
    if !warnings.is_empty() {
        warnings.push(text!(
            NameProxyFirst,
            "Before you forward any hostnames, add your proxy under Network > Access rules > Trusted reverse \
             proxies (trustedProxies). Otherwise, internet visitors who connect through the proxy are treated as \
             local visitors. Without your proxy, these hostnames have no HTTPS."
        ));
    }
    warnings
}

/// For an original that is a proxy: a note of the names that Hearth answers, and a warning of the others.
pub(super) fn describe_sites(sites: &[Site], taken: &BTreeSet<String>) -> (Option<Text>, Option<Text>) {
    let names = BTreeSet::from_iter(sites.iter().flat_map(|site| &site.hosts).map(String::as_str));
    let (answered, others): (Vec<&str>, Vec<&str>) =
        names.into_iter().partition(|name| taken.contains(*name));
    let note = (!answered.is_empty()).then(|| {
        text!(
            SitesAreInHearth,
            "Hearth already serves these sites from this proxy: {names}.",
            names = answered.join(", ")
        )
    });
    let warning = (!others.is_empty()).then(|| {
        text!(
            SitesAreNotInHearth,
            "These sites will go offline when the proxy stops: {names}. Import the app behind each site, or add a shortcut \
             if it is on another device.",
            names = others.join(", ")
        )
    });
    (note, warning)
}
