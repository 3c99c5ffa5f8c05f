//! Visitors behind a proxy or tunnel: what their headers report, and the event that names an undeclared proxy.

use std::net::IpAddr;
use std::sync::PoisonError;

use axum::extract::Request;
use axum::http::StatusCode;
use axum::http::header::HOST;
use hearth_backends::proxy::FORWARDED_HEADER;
use hearth_controllers::network::home::load;
use hearth_controllers::network::public_names::PublicNames;
use hearth_kinds::home_network::forwarded::{FORWARDED_FOR, OTHER_HEADERS, parse_addresses};
use hearth_kinds::home_network::{PROXY_UNDECLARED, Reach};
use hearth_meta::text;

use super::{EVENT_INTERVAL, Outsiders, is_relayed};
use crate::auth::browser::PlainHttp;
use crate::auth::connections::{Permit, find_connection};
use crate::auth::limits::Peer;
use crate::http::listen::Proxied;

/// Any device on the LAN can send a forwarding header, from many addresses, and must not fill the events.
const MAX_REPORTED_PROXIES: usize = 4;

/// The addresses in a request's forwarding headers. Hearth's own proxy has already collected those that count.
fn list_reported(request: &Request) -> Vec<IpAddr> {
    let names = match request.extensions().get::<Proxied>() {
        Some(Proxied) => vec![FORWARDED_HEADER],
        None => [FORWARDED_FOR].into_iter().chain(OTHER_HEADERS).collect(),
    };
    let values = names.into_iter().flat_map(|name| request.headers().get_all(name));
    parse_addresses(&Vec::from_iter(values.map(|it| String::from_utf8_lossy(it.as_bytes()))).join(","))
}

impl Outsiders {
    /// The first address in the forwarding headers that isn't local.
    pub(super) fn find_reported_outsider(&self, request: &Request) -> Option<IpAddr> {
        list_reported(request).into_iter().find(|address| !self.is_local_visitor(*address))
    }

    /// Like Hearth's proxy, this accepts the router's public address.
    fn is_local_visitor(&self, address: IpAddr) -> bool {
        self.is_at_home(address) || PublicNames::load(&self.store).router_address == Some(address)
    }

    /// Whether a visitor with these addresses may use a hostname over HTTPS, or with `None` plain HTTP.
    pub(in crate::http) fn admits(&self, addresses: &[IpAddr], host: Option<&str>) -> bool {
        addresses.iter().all(|address| self.is_local_visitor(*address))
            || load(&self.store).spec.reach != Reach::Home
            || host.is_some_and(|host| PublicNames::load(&self.store).hosts.contains_key(host))
    }

    /// Responds to the proxy's notification of a visitor behind another proxy, and records the visitor's connection.
    pub(super) async fn admit_forwarded(&self, request: Request) -> StatusCode {
        let (Some((connection, _)), Some(&Peer::Network(visitor))) =
            (find_connection(request.headers()), request.extensions().get::<Peer>())
        else {
            return StatusCode::NO_CONTENT;
        };
        let (visitor, source) = (visitor.to_canonical(), connection.peer.ip());
        let is_undeclared = visitor == source;
        // The proxy judges these by their address alone.
        if is_relayed(&request)
            || is_undeclared && !self.is_local_visitor(source)
            || load(&self.store).spec.has_proxy_in(&visitor.to_string())
        {
            return StatusCode::NO_CONTENT;
        }
        let host = request.headers().get(HOST).and_then(|host| host.to_str().ok()?.split(':').next());
        let host =
            host.filter(|_| request.extensions().get::<PlainHttp>().is_none()).map(str::to_ascii_lowercase);
        let addresses = Vec::from_iter([visitor].into_iter().chain(list_reported(&request)));
        let outsider = addresses.iter().copied().find(|address| !self.is_local_visitor(*address));
        if is_undeclared && outsider.is_some() {
            self.report_proxy(source).await;
        }
        if let Some(outsider) = outsider.filter(|_| !self.admits(&addresses, host.as_deref())) {
            self.record(outsider).await;
            return StatusCode::FORBIDDEN;
        }
        // Only public hostnames matter, and a client could make up any number of others.
        let host = host.filter(|host| PublicNames::load(&self.store).hosts.contains_key(host));
        self.connections.record(request.headers(), Permit::Forwarded { addresses, host });
        StatusCode::NO_CONTENT
    }

    /// Records the event from which the health check takes the proxy's address.
    pub(super) async fn report_proxy(&self, proxy: IpAddr) {
        if load(&self.store).spec.has_proxy_in(&proxy.to_string()) || !self.is_report_due(proxy) {
            return;
        }
        let message = text!(
            ProxyUndeclared,
            "{proxy} forwarded a request from the internet, but is not declared as a reverse proxy or tunnel"
        );
        self.record_event(PROXY_UNDECLARED, message).await;
    }

    fn is_report_due(&self, proxy: IpAddr) -> bool {
        let now = self.store.clock().elapsed();
        let mut reported = self.reported_proxies.lock().unwrap_or_else(PoisonError::into_inner);
        reported.retain(|_, at| now < *at + EVENT_INTERVAL);
        let is_due = reported.len() < MAX_REPORTED_PROXIES && !reported.contains_key(&proxy);
        if is_due {
            reported.insert(proxy, now);
        }
        is_due
    }
}
