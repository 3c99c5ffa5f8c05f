//! Refuses visitors who are not at home, except for what is on the internet, and records those whom the proxy has refused.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::http::header::{CONNECTION, HOST, HeaderValue};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use hearth_backends::proxy::{CHECK_PATH, FORWARDED_PATH, RELAY_HEADER};
use hearth_controllers::network::home::{is_hosted, key, load};
use hearth_controllers::network::public_names::{PublicNames, Served};
use hearth_engine::Store;
use hearth_engine::store::{EventKind, NewEvent};
use hearth_kinds::home_network::{Reach, VISITOR_REFUSED, is_private};
use hearth_kinds::{HomeNetwork, HomeNetworkSpec};
use hearth_meta::oidc::ISSUER_PATH;
use hearth_meta::{Text, text};
use hearth_wire::ApiError;

use super::sign_in_pages::{self, SignInOnly};
use crate::auth::browser::PlainHttp;
use crate::auth::connections::Connections;
use crate::auth::limits::{FromInternet, Hosted, Peer, ReportedOutsider};
use crate::http::files::links;
use crate::http::listen::Proxied;

mod forwarded;

/// Scanners try every public address all day, and must not fill the events or keep the disk awake.
const EVENT_INTERVAL: Duration = Duration::from_secs(10 * 60);

/// The endpoints of OpenID Connect that apps call themselves.
const FOR_APPS: [&str; 5] = ["/.well-known/openid-configuration", "/keys", "/token", "/userinfo", "/revoke"];

/// An extension of requests from outside the LAN while no admin has decided whether to allow those.
#[derive(Clone, Copy)]
pub(in crate::http) struct UndecidedOutsider;

/// Clones share the times of the last events.
#[derive(Clone)]
pub(in crate::http) struct Outsiders {
    store: Store,
    connections: Arc<Connections>,
    last_event: Arc<Mutex<Option<Duration>>>,
    reported_proxies: Arc<Mutex<BTreeMap<IpAddr, Duration>>>,
}

impl Outsiders {
    pub(in crate::http) fn new(store: Store, connections: Arc<Connections>) -> Self {
        Self { store, connections, last_event: Arc::default(), reported_proxies: Arc::default() }
    }

    fn find_outsider(&self, request: &Request) -> Option<IpAddr> {
        let Peer::Network(address) = request.extensions().get::<Peer>()? else { return None };
        let address = address.to_canonical();
        // A tunnel on this machine must not keep its own programs from the API's port.
        let is_local = address.is_loopback() && request.extensions().get::<Proxied>().is_none();
        (is_relayed(request) || !is_local && !self.is_at_home(address)).then_some(address)
    }

    /// Whether a direct connection from this address comes from the internet.
    pub(in crate::http) fn is_outside(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        !address.is_loopback() && !self.is_at_home(address)
    }

    fn is_at_home(&self, address: IpAddr) -> bool {
        let has_proxies = || {
            self.store
                .get(&key())
                .is_some_and(|it| it.spec_of::<HomeNetwork>().is_none_or(HomeNetworkSpec::has_proxies))
        };
        is_private(address) && !has_proxies() || load(&self.store).is_at_home(address)
    }

    fn is_event_due(&self) -> bool {
        let now = self.store.clock().elapsed();
        let mut last = self.last_event.lock().unwrap_or_else(PoisonError::into_inner);
        let is_due = last.is_none_or(|last| now >= last + EVENT_INTERVAL);
        if is_due {
            *last = Some(now);
        }
        is_due
    }

    async fn record(&self, visitor: IpAddr) {
        if self.is_event_due() {
            let message = text!(
                OutsiderRefused,
                "Blocked a visitor from {visitor}, which is outside the local network. To allow a network, add it to \
                 spec.networks in homenetwork/home"
            );
            self.record_event(VISITOR_REFUSED, message).await;
        }
    }

    async fn record_event(&self, reason: &str, message: Text) {
        let Some(home) = self.store.get(&key()) else { return };
        let event = NewEvent {
            about: home.key().reference(),
            uid: home.uid().to_owned(),
            kind: EventKind::Warning,
            reason: reason.to_owned(),
            message,
            reporter: "server".to_owned(),
        };
        self.store.record_event(event).await;
    }
}

/// A visitor who sends the header themselves only loses by it.
fn is_relayed(request: &Request) -> bool {
    request.headers().contains_key(RELAY_HEADER)
}

/// `None` unless the request is for something that is on the internet.
fn find_served(public: &PublicNames, request: &Request) -> Option<Served> {
    let host = request.headers().get(HOST)?.to_str().ok()?.split(':').next()?.to_ascii_lowercase();
    let (served, path) = (*public.hosts.get(&host)?, request.uri().path());
    let is_included = match served {
        // At the name of an app, only the proxy's own question reaches this server.
        Served::App => path.starts_with(CHECK_PATH),
        Served::SignInPages => sign_in_pages::contains(path),
        // Links need an approval of their own.
        Served::Dashboard => !links::is_for_visitors(path),
        Served::Links => links::is_for_visitors(path),
    };
    (is_included && request.extensions().get::<PlainHttp>().is_none()).then_some(served)
}

/// An app that calls the issuer at a trusted proxy on this machine arrives there from the proxy's own network.
fn is_call_of_issuer(home: &HomeNetworkSpec, visitor: IpAddr, request: &Request) -> bool {
    request.uri().path().strip_prefix(ISSUER_PATH).is_some_and(|endpoint| FOR_APPS.contains(&endpoint))
        && home.proxy_url.is_some()
        && home.trusted_networks().iter().any(|network| network.contains(&visitor))
}

/// Comes before all paths, also the one at which the proxy reports a refusal.
pub(in crate::http) async fn refuse(
    State(outsiders): State<Outsiders>,
    mut request: Request,
    next: Next,
) -> Response {
    // The proxy of a rented server lets everybody reach the dashboard, and nobody is at home.
    if is_hosted(&outsiders.store) {
        request.extensions_mut().insert(Hosted);
        request.extensions_mut().insert(FromInternet);
        return next.run(request).await;
    }
    let is_proxied = request.extensions().get::<Proxied>().is_some();
    if is_proxied && request.uri().path() == FORWARDED_PATH {
        return outsiders.admit_forwarded(request).await.into_response();
    }
    // A relay chooses the address, and `reach` is not about its visitors.
    let is_direct = !is_relayed(&request);
    let is_router = |address: &IpAddr| {
        is_direct && is_proxied && PublicNames::load(&outsiders.store).router_address == Some(*address)
    };
    let by_address = outsiders.find_outsider(&request).filter(|address| !is_router(address));
    let Some(visitor) = by_address.or_else(|| outsiders.find_reported_outsider(&request)) else {
        return next.run(request).await;
    };
    let (home, public) = (load(&outsiders.store).spec, PublicNames::load(&outsiders.store));
    if by_address.is_none() {
        request.extensions_mut().insert(ReportedOutsider);
        // Hearth's proxy reports others at `FORWARDED_PATH`.
        let peer = request.extensions().get::<Peer>().copied().filter(|_| !is_proxied);
        if let Some(Peer::Network(proxy)) = peer {
            outsiders.report_proxy(proxy.to_canonical()).await;
        }
    }
    if is_direct && home.reach == Reach::Undecided {
        if by_address.is_some() {
            request.extensions_mut().insert(UndecidedOutsider);
        }
        return next.run(request).await;
    }
    let served = find_served(&public, &request).filter(|_| is_proxied);
    if served == Some(Served::SignInPages) {
        request.extensions_mut().insert(SignInOnly);
    }
    let is_admitted =
        home.reach == Reach::Everybody || by_address.is_some() && is_call_of_issuer(&home, visitor, &request);
    if served.is_some() || is_direct && is_admitted {
        request.extensions_mut().insert(FromInternet);
        return next.run(request).await;
    }
    outsiders.record(visitor).await;
    let message = text!(
        OutsiderNotAllowed,
        "this server only accepts requests from the LAN, and {visitor} is outside it; an admin can \
         add the address to spec.networks in homenetwork/home"
    );
    let mut response = ApiError::new(StatusCode::FORBIDDEN, "Forbidden", message).into_response();
    response.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
    response
}
