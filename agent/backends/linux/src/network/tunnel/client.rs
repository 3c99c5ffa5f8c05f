//! The other end of the tunnel, on a machine that has joined a home from outside. It leads only to the server.

use std::net::Ipv4Addr;

use hearth_backends::BackendError;

use super::MTU;
use crate::base::program;
use crate::network::wireguard::{self, KEEPALIVE_SECONDS};

pub struct ClientSettings {
    pub key: String,
    pub address: Ipv4Addr,
    pub server_key: String,
    pub server_address: Ipv4Addr,
    pub endpoint: String,
}

fn interface(name_prefix: &str) -> String {
    wireguard::interface_name("wgc", name_prefix)
}

fn ip(words: &[&str]) -> Result<(), BackendError> {
    program::run(&[&["ip"], words].concat(), "").map(drop)
}

fn exists(name: &str) -> Result<bool, BackendError> {
    program::check(&["ip", "link", "show", "dev", name], "", 1)
}

/// Each call looks the endpoint up again and starts a new handshake, since the server may have moved or restarted.
pub fn ensure(name_prefix: &str, settings: &ClientSettings) -> Result<(), BackendError> {
    program::require("wg", "wireguard-tools")?;
    let (name, server) = (&*interface(name_prefix), &*format!("{}/32", settings.server_address));
    if !exists(name)? {
        wireguard::create(name)?;
    }
    ip(&["address", "replace", &settings.address.to_string(), "peer", server, "dev", name])?;
    ip(&["link", "set", "dev", name, "mtu", MTU, "up"])?;
    let peer = ["wg", "set", name, "private-key", "/dev/stdin", "peer", &settings.server_key];
    let options =
        ["endpoint", &settings.endpoint, "allowed-ips", server, "persistent-keepalive", KEEPALIVE_SECONDS];
    program::run(&[&peer[..], &["remove"]].concat(), &settings.key)?;
    program::run(&[&peer[..], &options].concat(), &settings.key).map(drop)
}

pub fn remove(name_prefix: &str) -> Result<(), BackendError> {
    let name = interface(name_prefix);
    if exists(&name)? { ip(&["link", "delete", "dev", &name]) } else { Ok(()) }
}
