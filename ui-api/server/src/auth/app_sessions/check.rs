//! Answers the proxy's question whether a request may reach an app. Every response but 204 goes to the visitor.

use std::cmp::Reverse;
use std::net::IpAddr;
use std::sync::Arc;

use axum::Extension;
use axum::extract::{Path, State};
use axum::http::header::{ACCEPT, CACHE_CONTROL, HOST, LOCATION, ORIGIN, SET_COOKIE};
use axum::http::{HeaderMap, HeaderValue, StatusCode};
use axum::response::{Html, IntoResponse, Response};
use hearth_backends::notice::Notice;
use hearth_backends::proxy::{CHECKED_URI, IDENTITY_HEADERS};
use hearth_engine::{Key, Object};
use hearth_kinds::User;
use hearth_meta::labels::SETUP_DEVICES;
use hearth_wire::Caller;
use url::Url;

use super::public_paths::is_public;
use super::{AppSessions, RETURN_PATH, domain_host, has_own_host, has_own_port, page_at};
use crate::apps::install::first_visit::admit_device;
use crate::apps::shared_apps::can_open;
use crate::auth::browser;
use crate::auth::connections::Permit;
use crate::auth::limits::Peer;
use crate::auth::tokens::is_admin;
use crate::certificates::dashboard_hosts;
use crate::credentials::{generate_token, hash_token};

/// The cookie ends earlier, with its dashboard session.
const COOKIE_SECONDS: u32 = 365 * 24 * 60 * 60;
/// The cookie with the random value that ties a code to the browser that began the sign-in.
const MARK: &str = "mark";
const SESSION: &str = "session";

/// A request for an app.
struct Visit<'a> {
    sessions: &'a AppSessions,
    route: &'a Object,
    url: Url,
    headers: &'a HeaderMap,
}

/// `GET /hearth/v1/app-access/{route}`
pub(crate) async fn answer(
    State(sessions): State<Arc<AppSessions>>,
    Path(route): Path<String>,
    peer: Option<Extension<Peer>>,
    headers: HeaderMap,
) -> impl IntoResponse {
    // The page does not redirect: a browser without cookies would go round in circles.
    let refusal = || (StatusCode::UNAUTHORIZED, Html(Notice::SignIn.page("", Some("/"))));
    let response = decide(&sessions, &route, &headers).ok_or_else(refusal);
    let is_allowed = response.as_ref().is_ok_and(|response| response.status() == StatusCode::NO_CONTENT);
    if let Some(address) = peer.and_then(|peer| peer.address()).filter(|_| is_allowed) {
        admit_installer(&sessions, &route, address).await;
    }
    ([(CACHE_CONTROL, "no-store")], response)
}

/// During an app's setup, only its installer passes the check.
async fn admit_installer(sessions: &AppSessions, route_uid: &str, address: IpAddr) {
    let store = &sessions.store;
    let app = store.by_uid(route_uid).and_then(|route| route.owners().find_map(|uid| store.by_uid(uid)));
    if let Some(app) = app.filter(|app| app.annotation(SETUP_DEVICES).is_some())
        && let Err(error) = admit_device(store, &app, address).await
    {
        tracing::warn!(%error, app = app.name(), "cannot admit the installer's device to the app's ports");
    }
}

/// `None` refuses the request.
fn decide(sessions: &AppSessions, route_uid: &str, headers: &HeaderMap) -> Option<Response> {
    let text = |name: &str| headers.get(name)?.to_str().ok();
    let (route, access) = sessions.find_route(route_uid)?;
    let uri = text(CHECKED_URI).filter(|uri| uri.starts_with('/'))?;
    let url = Url::parse(&format!("{}://{}{uri}", text("x-forwarded-proto")?, text(HOST.as_str())?)).ok()?;
    let visit = Visit { sessions, route: &route, url, headers };
    if visit.url.path() == RETURN_PATH {
        return visit.finish_sign_in();
    }
    let is_open =
        !access.needs_sign_in() || access.pending_setup().is_none() && is_public(&access.public_paths, uri);
    let mut callers = visit.cookies(SESSION).filter_map(|it| sessions.find_caller(it, &route, &visit.url));
    match callers.find(|(caller, _)| can_open(&sessions.store, caller, &route, &access)) {
        Some((caller, permit)) if !visit.is_from_other_page() => {
            sessions.connections.record(headers, permit);
            Some(visit.allow(&caller))
        }
        _ if is_open => {
            let mut public_paths = access.public_paths.clone();
            public_paths.retain(|path| is_public(std::slice::from_ref(path), uri));
            sessions
                .connections
                .record(headers, Permit::Anonymous { route: route_uid.to_owned(), public_paths });
            Some(StatusCode::NO_CONTENT.into_response())
        }
        _ if text(ACCEPT.as_str())?.contains("text/html") => visit.begin_sign_in(),
        _ => None,
    }
}

impl Visit<'_> {
    /// Browsers keep one set of cookies for all ports of a host. The proxy removes cookies by this prefix.
    fn cookie_name(&self, purpose: &str) -> String {
        let prefix = if self.url.scheme() == "https" { "__Host-" } else { "" };
        format!("{prefix}hearth-app-{purpose}-{}", self.url.port_or_known_default().unwrap_or_default())
    }

    fn cookies(&self, purpose: &str) -> impl Iterator<Item = &str> {
        let own = self.cookie_name(purpose);
        browser::cookies(self.headers).filter(move |(name, _)| *name == own).map(|(_, value)| value)
    }

    fn redirect_with_cookie(&self, target: &Url, purpose: &str, value: &str) -> Response {
        let secure = if self.url.scheme() == "https" { "; Secure" } else { "" };
        let name = self.cookie_name(purpose);
        let cookie =
            format!("{name}={value}; Path=/; Max-Age={COOKIE_SECONDS}; HttpOnly; SameSite=Lax{secure}");
        (StatusCode::SEE_OTHER, [(LOCATION, target.as_str()), (SET_COOKIE, &cookie)]).into_response()
    }

    /// `SameSite` does not keep an app at another port of the same address from sending requests with the cookie.
    fn is_from_other_page(&self) -> bool {
        match self.headers.get(ORIGIN) {
            None => false,
            // Also sent by the forms of an app that hides its referrer.
            Some(origin) if origin == "null" => !has_own_host(self.route, &self.url),
            Some(origin) => *origin != self.url.origin().ascii_serialization(),
        }
    }

    fn allow(&self, caller: &Caller) -> Response {
        let user = self.sessions.store.get(&Key::of::<User>("", &caller.name));
        let display_name =
            user.as_ref().and_then(|user| user.spec_of::<User>()).map(|spec| spec.display_name.as_str());
        let display_name =
            display_name.filter(|name| !name.is_empty() && HeaderValue::from_str(name).is_ok());
        let [user, name, groups] = IDENTITY_HEADERS;
        let identity = [
            (user, caller.name.as_str()),
            (name, display_name.unwrap_or(&caller.name)),
            (groups, if is_admin(caller) { "admins" } else { "members" }),
        ];
        (StatusCode::NO_CONTENT, identity).into_response()
    }

    fn is_dashboard(&self, host: &str) -> bool {
        let home = hearth_controllers::network::home::load(&self.sessions.store);
        dashboard_hosts().contains(host) || home.host_names().any(|name| name == host)
    }

    /// The name of the dashboard at the household's own proxy, if the visitor has its scheme and port. Otherwise the added
    /// name that shares the longest domain with `host`, and the first of several. Behind another proxy, the machine's
    /// address leads to that proxy's own page.
    fn find_added_name(&self, host: &str) -> Option<String> {
        let home = hearth_controllers::network::home::load(&self.sessions.store);
        let entrance = (self.url.scheme(), self.url.port());
        if let Some(proxy) = home.spec.own_proxy().filter(|proxy| (proxy.scheme, proxy.port) == entrance) {
            return Some(proxy.host);
        }
        let shared = |name: &String| {
            name.rsplit('.').zip(host.rsplit('.')).take_while(|(own, other)| own == other).count()
        };
        // A device that resolves the app's name may know nothing of another domain.
        home.spec
            .host_names
            .into_iter()
            .filter(|name| shared(name) > 0)
            .min_by_key(|name| Reverse(shared(name)))
    }

    fn begin_sign_in(&self) -> Option<Response> {
        let mut dashboard = self.url.clone();
        match self.url.domain() {
            Some(host) if has_own_host(self.route, &self.url) && host.ends_with(".local") => {
                dashboard.set_host(Some("hearth.local")).ok()?;
            }
            Some(host) if domain_host(self.route) == Some(host) => {
                dashboard.set_host(Some(&format!("hearth.{}", host.split_once('.')?.1))).ok()?;
            }
            // A device that uses a further host name may not resolve `.local`.
            Some(host) if has_own_host(self.route, &self.url) => match self.find_added_name(host) {
                Some(name) => dashboard.set_host(Some(&name)).ok()?,
                None => dashboard.set_ip_host(self.sessions.addresses.preferred()).ok()?,
            },
            // A name that Hearth does not know could lead a code anywhere, so the app is opened by address instead.
            Some(host) if !self.is_dashboard(host) => {
                let mut by_address = self.url.clone();
                by_address.set_ip_host(self.sessions.addresses.preferred()).ok()?;
                return Some((StatusCode::SEE_OTHER, [(LOCATION, by_address.as_str())]).into_response());
            }
            _ => {}
        }
        if has_own_port(self.route, &self.url) {
            dashboard.set_port(self.sessions.http_port).ok()?;
        }
        // Several tabs may begin at once.
        let mark =
            self.cookies(MARK).next().map(str::to_owned).or_else(|| Some(generate_token().ok()?.token))?;
        let query = [("route", self.route.uid()), ("to", self.url.as_str()), ("browser", &hash_token(&mark))];
        Some(self.redirect_with_cookie(&page_at(&dashboard, "/open", &query), MARK, &mark))
    }

    fn finish_sign_in(&self) -> Option<Response> {
        let (_, code) = self.url.query_pairs().find(|(name, _)| name == "code")?;
        let code = self.sessions.codes.take(&code, self.sessions.store.clock().elapsed())?;
        self.sessions.find_caller(&code.cookie, self.route, &self.url)?;
        let is_same_browser = self.cookies(MARK).any(|mark| hash_token(mark) == code.browser);
        is_same_browser.then(|| self.redirect_with_cookie(&code.target, SESSION, &code.cookie))
    }
}
