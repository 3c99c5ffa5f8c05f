//! Holds the server-wide settings that apps depend on, such as the time zone, the HTTP ports and the domain. It derives
//! each app's URLs from them, and the `HEARTH_*` variables that compose files can use.

use std::sync::Arc;

use hearth_charts::package::MAIL_PASSWORD;
use hearth_engine::Store;
use hearth_kinds::home_network::ProxyUrl;
use hearth_kinds::network::Pool;
use hearth_kinds::{App, Machine, MailServerSpec};
use hearth_meta::local_time::TimeZone;
use hearth_meta::node::node_of;
use hearth_meta::oidc::ISSUER_PATH;

use super::lan::{GrantedPort, find_granted_ports};
use crate::network::served_domain::ServedDomain;
use crate::support::typed::ResourceExt;

/// The dashboard's hostname, at which apps find the OpenID Connect issuer.
const ISSUER_HOST: &str = "hearth.local";

/// The server settings from which an app's containers are built. The defaults describe a simulated machine, for tests.
#[derive(Clone, Debug)]
pub struct AppSettings {
    /// The first part of the machine's host name.
    pub machine_name: String,
    /// Such as `Europe/Paris`.
    pub time_zone: String,
    /// The zone file of that name, if the machine has it.
    pub zone_file: Option<Arc<[u8]>>,
    /// The zone of the apps' schedules. Without one, they run only on request.
    pub schedule_zone: Option<TimeZone>,
    pub http_port: u16,
    pub https_port: u16,
    /// The IP address range from which app networks get their subnets.
    pub network_pool: Pool,
    /// Whether this is a VPS, where apps are reachable only at hostnames in the Domain.
    pub is_hosted: bool,
    /// The user's domain, if Hearth serves one. It is read from the store (Hearth's object database) for each
    /// reconcile.
    pub domain: Option<ServedDomain>,
    /// The user's own reverse proxy in front of Hearth. Also read for each reconcile.
    pub own_proxy: Option<ProxyUrl>,
    /// The address of the app's machine, unless that is the cluster's main machine. Also read for each reconcile.
    pub machine_address: Option<String>,
    /// The SMTP server, if the app may use it. This follows the App's current spec, even while an earlier version runs.
    pub mail: Option<MailServerSpec>,
    /// The ports of other apps that the app may connect to, and its own. Also read for each reconcile.
    pub granted_ports: Vec<GrantedPort>,
}

impl Default for AppSettings {
    fn default() -> Self {
        let (machine_name, time_zone) = ("home".into(), "Etc/UTC".into());
        Self {
            machine_name,
            time_zone,
            zone_file: None,
            schedule_zone: Some(TimeZone::UTC),
            http_port: 80,
            https_port: 443,
            network_pool: Pool::DEFAULT,
            is_hosted: false,
            domain: None,
            own_proxy: None,
            machine_address: None,
            mail: None,
            granted_ports: Vec::new(),
        }
    }
}

impl AppSettings {
    /// Returns these settings, completed with the store's current values for `app`.
    pub(super) fn for_app(&self, store: &Store, app: &App) -> Self {
        let machine = store.find::<Machine>("", node_of(&app.metadata));
        let machine_address = machine.and_then(|it| it.status.as_ref()?.address.clone());
        let domain = crate::network::served_domain::find_served(store);
        let own_proxy = super::own_proxy::find(store);
        Self {
            domain,
            own_proxy,
            machine_address,
            mail: super::mail::find_granted(store, app),
            granted_ports: find_granted_ports(store, app),
            ..self.clone()
        }
    }

    /// The variables of Hearth whose values are secret.
    pub(super) fn secret_variables(&self) -> impl Iterator<Item = String> + use<> {
        let has_password = self.mail.as_ref().is_some_and(|server| server.credentials.is_some());
        has_password.then(|| MAIL_PASSWORD.to_owned()).into_iter()
    }

    /// Returns the app's URL, or `None` until the app has a slug (the first label of its hostname).
    pub fn url(&self, app: &App) -> Option<String> {
        Some(self.origin(scheme(app), &app.spec.host()?))
    }

    fn origin(&self, scheme: &str, host: &str) -> String {
        let (port, usual) = if scheme == "https" { (self.https_port, 443) } else { (self.http_port, 80) };
        if port == usual { format!("{scheme}://{host}") } else { format!("{scheme}://{host}:{port}") }
    }

    /// The origins of all names at which the proxy serves an app, its main address first.
    pub fn origins(&self, app: &App) -> Vec<String> {
        let local = app.spec.host().map(|host| [self.origin("http", &host), self.origin("https", &host)]);
        let further = app.spec.host_names.iter().map(|host| self.origin("http", host));
        let mut origins = Vec::from_iter(self.domain_url(app).filter(|_| self.uses_domain()));
        origins.extend(self.proxied_origins(app));
        for origin in self
            .url(app)
            .into_iter()
            .chain(self.domain_url(app))
            .chain(local.into_iter().flatten())
            .chain(further)
        {
            if !origins.contains(&origin) {
                origins.push(origin);
            }
        }
        origins
    }

    fn uses_domain(&self) -> bool {
        self.domain.as_ref().is_some_and(|domain| domain.is_in_use)
    }

    fn issuer_domain_host(&self) -> Option<String> {
        self.domain.as_ref()?.alias(ISSUER_HOST, &[])
    }

    /// Returns the OpenID Connect issuer URL. It never uses Hearth's own CA, which no image trusts.
    pub fn issuer(&self) -> String {
        let origin = match self.issuer_domain_host().filter(|_| self.uses_domain()) {
            Some(host) => self.origin("https", &host),
            None => self.main_proxy().map_or_else(|| self.origin("http", ISSUER_HOST), ProxyUrl::origin),
        };
        format!("{origin}{ISSUER_PATH}")
    }

    /// The names under which the app may know the issuer. An app that was configured by hand keeps the one it was given.
    pub(super) fn issuer_hosts(&self, app: &App) -> impl Iterator<Item = String> {
        let hosts = [ISSUER_HOST.to_owned()].into_iter().chain(self.issuer_domain_host());
        app.spec.enabled_oidc().map(|_| hosts).into_iter().flatten()
    }

    fn domain_host(&self, app: &App) -> Option<String> {
        self.domain.as_ref()?.alias(&app.spec.host()?, &app.spec.host_names)
    }

    pub fn domain_url(&self, app: &App) -> Option<String> {
        let at_proxy = || self.proxied_name(app).map(|(proxy, name)| proxy.origin_of(name));
        self.domain_host(app).map(|host| self.origin("https", &host)).or_else(at_proxy)
    }

    /// The variables that Hearth defines for every app.
    pub(super) fn variables(&self, app: &App) -> impl Iterator<Item = (String, String)> {
        let proxy_network = match app.spec.permissions.host_network {
            true => "127.0.0.1/32".to_owned(),
            // The proxy connects from the gateway of the app's subnet. That may change after an app has saved it.
            false => self.network_pool.to_string(),
        };
        // An app that redirects to its main address would stop working if that did not work yet.
        let in_domain = self.domain_host(app);
        let (url, host, other_host, scheme) = match in_domain.filter(|_| self.uses_domain()) {
            Some(host) => (self.domain_url(app), Some(host), app.spec.host(), "https"),
            None => match self.proxied_name(app) {
                Some((proxy, name)) => {
                    (self.domain_url(app), Some(name.to_owned()), app.spec.host(), proxy.scheme)
                }
                None => (self.url(app), app.spec.host(), None, scheme(app)),
            },
        };
        let host_names = Vec::from_iter(app.spec.host_names.iter().cloned().chain(other_host));
        let uid = app.metadata.uid.clone().unwrap_or_default();
        let (issuer, client_id) =
            app.spec.enabled_oidc().map(|_| (self.issuer(), uid.clone())).unwrap_or_default();
        let variables = [
            ("TZ", Some(self.time_zone.clone())),
            ("HEARTH_INSTANCE_ID", Some(uid)),
            ("HEARTH_APP_URL", url),
            // An app's hostnames resolve to the proxy, which is on the main machine.
            ("HEARTH_PORTS_HOST", self.machine_address.clone().or(host.clone())),
            ("HEARTH_APP_HOST", host),
            ("HEARTH_APP_HOST_NAMES", Some(host_names.join(" "))),
            ("HEARTH_APP_SCHEME", Some(scheme.to_owned())),
            ("HEARTH_APP_PUBLIC", Some((!app.spec.exposure.is_home()).to_string())),
            ("HEARTH_PROXY_NETWORK", Some(proxy_network)),
            ("HEARTH_OIDC_ISSUER", Some(issuer)),
            ("HEARTH_OIDC_CLIENT_ID", Some(client_id)),
        ];
        let of_databases = app.spec.databases.iter().flat_map(|database| database.variables(app.uid()));
        let defined = variables.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?)));
        defined.chain(of_databases).chain(super::mail::variables(self.mail.as_ref()))
    }
}

fn scheme(app: &App) -> &'static str {
    if app.spec.secure_context { "https" } else { "http" }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use hearth_charts::package::PROVIDED_VARIABLES;
    use serde_json::json;

    use super::{App, AppSettings};

    #[test]
    fn defines_every_variable_that_packages_may_use() {
        for (spec, expected) in [
            (json!({"slug": "a", "secureContext": true}), ["https://a.local", "10.89.0.0/16"]),
            (
                json!({"slug": "a", "exposure": "Internet", "permissions": {"hostNetwork": true}}),
                ["http://a.local", "127.0.0.1/32"],
            ),
        ] {
            let app = App::new("a", serde_json::from_value(spec).unwrap());
            let variables: BTreeMap<_, _> = AppSettings::default().variables(&app).collect();
            assert!(PROVIDED_VARIABLES.iter().all(|(name, _)| variables.contains_key(*name)));
            assert_eq!(variables["HEARTH_APP_PUBLIC"] == "false", app.spec.exposure.is_home());
            assert_eq!([&variables["HEARTH_APP_URL"], &variables["HEARTH_PROXY_NETWORK"]], expected);
        }
    }
}
