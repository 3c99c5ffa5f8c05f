//! Records on the HomeNetwork where the proxy listens. Each joined agent keeps a copy, which also serves after a reboot
//! without the server.

use std::net::IpAddr;

use hearth_controllers::network::home::{key, load};
use hearth_engine::{Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::home_network::{PROXY_LOCATION, ProxyLocation};
use hearth_kinds::network::Subnet;
use hearth_kinds::{Network, Route};

use crate::config::Config;

pub(super) fn find(store: &Store, config: &Config, addresses: &[IpAddr]) -> ProxyLocation {
    let ipv4 = |address: &IpAddr| if let IpAddr::V4(address) = address { Some(*address) } else { None };
    let mut addresses = Vec::from_iter(addresses.iter().filter_map(ipv4));
    addresses.sort();
    if addresses.is_empty() {
        // They are unknown, as early in a boot.
        addresses = load(store).proxy_location().unwrap_or_default().addresses;
    }
    let (routes, usual) = (store.list(&Query::of::<Route>()).items, &config.route_ports);
    let ports = routes.iter().filter_map(|route| u16::try_from(route.spec_of::<Route>()?.port?).ok());
    let ports = ports.filter(|port| *port > 0 && !usual.contains(port)).map(|port| (port, port));
    let (networks, pool) = (store.list(&Query::of::<Network>()).items, config.network_pool.to_string());
    let subnets =
        networks.iter().filter_map(|it| it.spec_of::<Network>()?.subnet.as_ref()?.parse::<Subnet>().ok());
    let subnets = subnets.filter(|subnet| !pool.parse().is_ok_and(|pool: Subnet| pool.includes(*subnet)));
    ProxyLocation {
        addresses,
        http_port: config.edge_http_port,
        https_port: config.edge_https_port,
        route_ports: [(*usual.start(), *usual.end())].into_iter().chain(ports).collect(),
        app_ranges: [pool.clone()].into_iter().chain(subnets.map(|subnet| subnet.to_string())).collect(),
    }
}

pub(super) async fn save(store: &Store, location: Option<ProxyLocation>) -> Result<(), WriteError> {
    let (key, text) = (key(), location.map(|it| serde_json::json!(it).to_string()));
    if store.get(&key).is_none_or(|home| home.annotation(PROXY_LOCATION) == text.as_deref()) {
        return Ok(());
    }
    let change = move |old: &Object| {
        let mut new = old.clone();
        let annotations = new.metadata.annotations.get_or_insert_default();
        annotations.remove(PROXY_LOCATION);
        annotations.extend(text.clone().map(|text| (PROXY_LOCATION.to_owned(), text)));
        Ok(new)
    };
    store.update(&key, &WriteOptions::controller("traffic"), change).await.map(drop)
}
