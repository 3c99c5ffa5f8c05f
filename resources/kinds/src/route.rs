//! `Route`: a reverse proxy route from hostnames to a container, another device or a status page.
//!
//! The status page, called a splash, is shown instead of an app that is unavailable, for example while it starts. A
//! Shortcut is a dashboard tile for something that Hearth doesn't run, such as a printer.

use std::ops::RangeInclusive;
use std::sync::Arc;

use hearth_meta::name::check_host_name;
use hearth_meta::text::field;
use hearth_meta::{Claim, ClaimHolder, CommonStatus, HasCommonStatus, KindInfo, Problem, Text, Time};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::Settings;
use crate::access::Access;
use crate::kind::{AppPart, Kind, Placement, Rights};
use crate::permissions::{self, Protocol};

mod device;

pub use device::{Device, OwnAddresses};

/// The ports that Routes get by default. Popular apps use none of them.
pub const DEFAULT_PORTS: RangeInclusive<u16> = 19_000..=19_899;
/// The value of `spec.port` that lets Hearth choose the port.
pub const ANY_PORT: i32 = 0;

/// Desired state of a Route.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "Route",
    plural = "routes",
    singular = "route",
    shortname = "rt",
    category = "all",
    namespaced,
    status = "RouteStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Hosts","type":"string","jsonPath":".spec.hosts","description":"Hostnames"}"#,
    printcolumn = r#"{"name":"Port","type":"integer","jsonPath":".status.port","description":"Host port on which the route is also served"}"#,
    printcolumn = r#"{"name":"Mode","type":"string","jsonPath":".spec.mode","description":"Whether the app or a status page is served"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct RouteSpec {
    /// Hostnames of the route.
    #[schemars(length(min = 1))]
    pub hosts: Vec<String>,
    /// Host port on which the route is also served. If omitted or 0, Hearth assigns a port and keeps it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 65535))]
    pub port: Option<i32>,
    /// Who may access the route. Defaults to everyone on the network.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access: Option<Access>,
    /// Name of the app on status pages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// Whether the route serves the app or a status page.
    #[serde(default)]
    pub mode: RouteMode,
    /// Status page to show. Required in the modes `Splash` and `Hold`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub splash: Option<Splash>,
    /// Container to forward requests to. Mode `Upstream` requires either this or `device`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub upstream: Option<Upstream>,
    /// Another device on the local network to forward requests to, as for a Shortcut.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub device: Option<Device>,
}

/// Whether the route serves the app or a status page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum RouteMode {
    /// The route serves a status page.
    #[default]
    Splash,
    /// The route serves the app.
    Upstream,
    /// Requests wait until the mode changes. After 30 seconds, they get the status page or status 503.
    Hold,
}

/// A status page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Splash {
    /// The app is starting.
    Starting,
    /// The app is being updated.
    Updating,
    /// The app is stopped.
    Stopped,
    /// The app failed.
    Failed,
}

/// The container port that requests are forwarded to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Upstream {
    /// Name of a Container in the Route's namespace.
    #[schemars(length(min = 1))]
    pub container: String,
    /// Port of the container.
    #[schemars(range(min = 1, max = 65535))]
    pub port: i32,
}

/// Observed state of a Route.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct RouteStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Whether the proxy serves the route as specified.
    #[serde(default)]
    pub applied: bool,
    /// Host port on which the route is currently served.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<i32>,
    /// Why the route is not available on its port. Its hostnames work without the port.
    #[serde(flatten, with = "field::port_problem", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub port_problem: Option<Text>,
    /// Why the route is not available over HTTPS.
    #[serde(flatten, with = "field::https_problem", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub https_problem: Option<Text>,
    /// The hostname in the server's Domain at which the route is also served.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub domain_host: Option<String>,
    /// Whether an Exposure makes `domainHost` accessible from the internet.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub exposed: bool,
    /// Whether the proxy rejects clients outside the local network.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub at_home_only: bool,
    /// Time since which the proxy has been serving the route.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub served_since: Option<Time>,
}

impl HasCommonStatus for RouteStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

impl Kind for Route {
    const RIGHTS: Rights = Rights::DecideDrift;
    const PLACEMENT: Placement = Placement::Server;
    const APP_PART: Option<AppPart> =
        Some(AppPart { restore_order: 8, is_running: true, recorded_status: Some(&[]) });

    fn validate(new: &Self, _old: Option<&Self>) -> Vec<Problem> {
        let spec = &new.spec;
        let mut problems = Vec::new();
        if spec.hosts.is_empty() {
            problems.push(Problem::new("spec.hosts", "needs at least one host name"));
        }
        for (index, host) in spec.hosts.iter().enumerate() {
            if spec.hosts[..index].contains(host) {
                problems.push(Problem::new(
                    format!("spec.hosts[{index}]"),
                    format!("{host:?} is already listed"),
                ));
            }
            problems
                .extend(check_host_name(host).err().map(|m| Problem::new(format!("spec.hosts[{index}]"), m)));
        }
        problems.extend(spec.access.iter().flat_map(Access::check));
        if spec.device.is_some() && spec.upstream.is_some() {
            problems.push(Problem::new(
                "spec.device",
                "cannot be combined with spec.upstream; remove one of them",
            ));
        }
        if spec.device.is_some_and(|device| !device.address.is_private()) {
            problems
                .push(Problem::new("spec.device.address", "must be a private address, such as 192.168.1.30"));
        }
        match spec.mode {
            RouteMode::Splash if spec.splash.is_none() => {
                problems.push(Problem::new(
                    "spec.splash",
                    "is required in mode Splash: Starting, Stopped or Failed",
                ));
            }
            RouteMode::Upstream if spec.upstream.is_none() && spec.device.is_none() => {
                problems.push(Problem::new("spec.upstream", "is required in mode Upstream"));
            }
            RouteMode::Hold if spec.upstream.is_none() || spec.splash.is_none() => {
                problems.push(Problem::new("spec.mode", "Hold requires spec.upstream and spec.splash"));
            }
            _ => {}
        }
        problems
    }

    fn extend(info: KindInfo, settings: &Settings) -> KindInfo {
        let ports = settings.route_ports.clone();
        KindInfo {
            default,
            claims: Some(claims),
            allocate: Arc::new(move |object, holder| allocate(object, &ports, holder)),
            ..info
        }
    }
}

/// Claims the host names and the port.
pub(crate) fn claims(route: &Value) -> Vec<Claim> {
    let hosts = route["spec"]["hosts"].as_array().into_iter().flatten().filter_map(Value::as_str);
    hosts.map(host_claim).chain(chosen_port(route).map(port_claim)).collect()
}

pub fn host_claim(host: &str) -> Claim {
    Claim { space: "host", name: host.to_owned(), field: "spec.hosts" }
}

fn port_claim(port: u16) -> Claim {
    permissions::port_claim(port, Protocol::Tcp, "spec.port")
}

fn chosen_port(route: &Value) -> Option<u16> {
    route["spec"]["port"].as_i64()?.try_into().ok().filter(|port| *port > 0)
}

fn needs_port(route: &Value) -> bool {
    let port = &route["spec"]["port"];
    route["spec"].is_object() && (port.is_null() || *port == ANY_PORT)
}

/// Keeps the port of an existing Route.
pub(crate) fn default(new: &mut Value, old: Option<&Value>) {
    if let Some(port) = old.and_then(chosen_port).filter(|_| needs_port(new)) {
        new["spec"]["port"] = port.into();
    }
}

/// Stores a free port, if there is one. The search starts at a port that is derived from the name. A reinstalled app
/// therefore gets its old port, and a new app doesn't inherit a removed app's port and bookmarks.
pub(crate) fn allocate(
    route: &mut Value,
    ports: &RangeInclusive<u16>,
    holder: &dyn Fn(&Claim) -> ClaimHolder,
) -> Vec<Problem> {
    let name = route["metadata"]["name"].as_str().unwrap_or_default();
    let start = name.bytes().fold(0, |sum, byte| (sum * 131 + usize::from(byte)) % 65_521);
    let mut candidates = ports.clone().cycle().skip(start).take(ports.len());
    if needs_port(route)
        && let Some(port) = candidates.find(|port| !holder(&port_claim(*port)).is_other())
    {
        route["spec"]["port"] = port.into();
    }
    Vec::new()
}

#[cfg(test)]
mod tests {
    use hearth_meta::ClaimHolder;
    use serde_json::json;

    use super::{allocate, chosen_port};

    #[test]
    fn chooses_only_ports_that_nobody_claims() {
        for (free, expected) in [("10/tcp", Some(10)), ("12/tcp", Some(12)), ("13/tcp", None)] {
            let mut route = json!({"metadata": {"name": "photos"}, "spec": {}});
            let other = || ClaimHolder::Other { namespace: "household".into() };
            allocate(&mut route, &(10..=12), &|claim| {
                if claim.name == free { ClaimHolder::Nobody } else { other() }
            });
            assert_eq!(chosen_port(&route), expected);
        }
    }
}
