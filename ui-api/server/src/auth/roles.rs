//! The permissions of each role. Those on Hearth's own kinds follow from the [`Rights`] that each kind declares.
//!
//! Members read nothing in `household`, whose objects may contain passwords. See [`crate::apps::shared_apps`].

use std::sync::LazyLock;

use hearth_api::{Access, Declaration, endpoints};
use hearth_kinds::kind::Rights;
use hearth_kinds::registry::{Entry, KINDS};
use hearth_kinds::token::ALL_NAMESPACES;
use hearth_kinds::{HOUSEHOLD, Role};
use hearth_wire::{ALL, Caller, Grant, Rule};
use serde_json::Value;

use crate::redact::Redactor;

const GROUP: &str = "hearth.dev";
const METHODS: [&str; 5] = ["get", "post", "put", "patch", "delete"];
const READ: [&str; 3] = ["get", "list", "watch"];
const WRITE: [&str; 5] = ["create", "update", "patch", "delete", "deletecollection"];

/// The resources that follow from the [`Rights`] of the kinds.
struct Resources {
    /// Objects and their statuses.
    readable: Vec<&'static str>,
    history: Vec<&'static str>,
    drift: Vec<&'static str>,
    writable: Vec<&'static str>,
}

static NAMESPACED: LazyLock<Resources> = LazyLock::new(|| Resources::of(Entry::is_namespaced));
static CLUSTER_SCOPED: LazyLock<Resources> = LazyLock::new(|| Resources::of(|kind| !kind.is_namespaced()));

impl Resources {
    /// The names last as long as the process.
    fn of(is_included: fn(&Entry) -> bool) -> Self {
        let names = |least: Rights, suffix: &str| -> Vec<&'static str> {
            let kinds = KINDS.iter().filter(|kind| is_included(kind) && kind.rights >= least);
            kinds.map(|kind| &*format!("{}{suffix}", kind.plural()).leak()).collect()
        };
        Self {
            readable: [names(Rights::Read, ""), names(Rights::Read, "/status")].concat(),
            history: names(Rights::Read, "/history"),
            drift: names(Rights::DecideDrift, "/drift"),
            writable: names(Rights::Write, ""),
        }
    }
}

/// The permissions of a role in the given namespaces.
pub(crate) fn grants(role: Role, namespaces: &[String]) -> Vec<Grant> {
    if role == Role::Admin {
        return vec![Grant::cluster_admin()];
    }
    let sees_all = namespaces.iter().any(|namespace| namespace == ALL_NAMESPACES);
    let namespace_rules = |namespace: &str| match role {
        Role::Member => [read_rules(), record_rules(), member_rules(namespace)].concat(),
        Role::Admin | Role::Viewer => [read_rules(), record_rules()].concat(),
    };
    if sees_all {
        return vec![Grant {
            namespace: None,
            rules: [namespace_rules(ALL_NAMESPACES), cluster_rules()].concat(),
        }];
    }
    let mut grants: Vec<Grant> = namespaces
        .iter()
        .map(|namespace| Grant { namespace: Some(namespace.clone()), rules: namespace_rules(namespace) })
        .collect();
    let rules = [vec![rule(&READ, GROUP, &["packages"])], endpoint_rules(Access::AllRoles)].concat();
    grants.push(Grant { namespace: None, rules });
    grants
}

/// A caller who may not read Secrets does not get the credentials in other objects either.
pub(crate) fn caller(name: &str, grants: Vec<Grant>) -> Caller {
    let mut resources = grants.iter().flat_map(|grant| &grant.rules).flat_map(|rule| &rule.resources);
    let reads_secrets = resources.any(|resource| [ALL, "secrets"].contains(resource));
    let redact: fn(&Value) -> Value = |object| Redactor::for_credentials().value(object);
    Caller { redact: (!reads_secrets).then_some(redact), ..Caller::new(name, grants) }
}

/// The namespaces that a role can read; `*` means all.
pub(crate) fn readable_namespaces(role: Role, namespaces: &[String]) -> Vec<String> {
    match role {
        Role::Admin => vec![ALL_NAMESPACES.to_owned()],
        _ => {
            let mut granted = grants(role, namespaces);
            granted.retain(|grant| grant.rules.iter().any(|rule| rule.resources.contains(&"apps")));
            granted
                .into_iter()
                .map(|grant| grant.namespace.unwrap_or_else(|| ALL_NAMESPACES.to_owned()))
                .collect()
        }
    }
}

fn rule(verbs: &[&'static str], group: &'static str, resources: &[&'static str]) -> Rule {
    Rule { verbs: verbs.to_vec(), groups: vec![group], resources: resources.to_vec(), ..Rule::default() }
}

/// Permissions of everybody with access to a namespace.
fn read_rules() -> Vec<Rule> {
    vec![
        rule(&READ, GROUP, &NAMESPACED.readable),
        rule(&READ, "", &["events", "namespaces", "pods", "services"]),
        rule(&["get", "list"], "metrics.k8s.io", &["pods"]),
        rule(&READ, "events.k8s.io", &["events"]),
    ]
}

fn record_rules() -> Vec<Rule> {
    vec![
        rule(&["get"], GROUP, &NAMESPACED.history),
        rule(&["get"], GROUP, &["containers/log"]),
        rule(&["get"], "", &["pods/log"]),
    ]
}

/// Permissions of members in their namespaces.
fn member_rules(namespace: &str) -> Vec<Rule> {
    // The channels of the household and of admins get all issues, and reach the machine's own services. A device
    // of the household would outlast its creator.
    let mut writable = NAMESPACED.writable.clone();
    let is_shared = [HOUSEHOLD, ALL_NAMESPACES].contains(&namespace);
    writable.retain(|kind| !is_shared || !["notificationchannels", "remotedevices"].contains(kind));
    vec![
        rule(&WRITE, GROUP, &writable),
        rule(&["update"], GROUP, &NAMESPACED.drift),
        // An app's owner decides when to discard the data that a rollback has replaced.
        rule(&["delete"], GROUP, &["snapshots"]),
        rule(&[&READ[..], &WRITE[..]].concat(), "", &["secrets"]),
        rule(&["get"], "", &["secrets/history"]),
        // The store then decides by the app, as for a change of its program.
        rule(&["create"], "", &["pods/exec"]),
        rule(&["create"], "", &["events"]),
        rule(&["create"], "events.k8s.io", &["events"]),
    ]
}

/// Allows the endpoints that declare this access rule. The paths of those have no parameters.
fn endpoint_rules(access: Access) -> Vec<Rule> {
    let allow = |endpoint: &Declaration| Rule {
        verbs: METHODS.into_iter().filter(|verb| verb.eq_ignore_ascii_case(endpoint.method)).collect(),
        paths: vec![endpoint.path],
        ..Rule::default()
    };
    endpoints::all().filter(|endpoint| endpoint.access == access).map(allow).collect()
}

fn cluster_rules() -> Vec<Rule> {
    let resources = vec![
        rule(&READ, GROUP, &CLUSTER_SCOPED.readable),
        rule(&READ, GROUP, &["packages"]),
        rule(&["get"], GROUP, &CLUSTER_SCOPED.history),
        rule(&READ, "", &["nodes"]),
        rule(&["get", "list"], "metrics.k8s.io", &["nodes"]),
    ];
    [resources, endpoint_rules(Access::ServerViewers), endpoint_rules(Access::AllRoles)].concat()
}

#[cfg(test)]
mod tests {
    use hearth_kinds::Role;
    use hearth_wire::{AccessRequest, Caller};

    use super::grants;

    fn of(role: Role, namespaces: &[&str]) -> Caller {
        let namespaces: Vec<String> = namespaces.iter().map(|name| (*name).to_owned()).collect();
        Caller::new("anna", grants(role, &namespaces))
    }

    #[test]
    fn roles_have_exactly_their_permissions() {
        let (member, viewer) = (of(Role::Member, &["anna"]), of(Role::Viewer, &["anna"]));
        let global_viewer = of(Role::Viewer, &["*"]);
        let own = "hearth.dev";
        for (verb, group, resource, namespace, expected) in [
            // Member, viewer, viewer of all namespaces.
            ("get", own, "apps", "anna", [true, true, true]),
            ("create", own, "apps", "anna", [true, false, false]),
            ("grant", own, "apps", "anna", [false, false, false]),
            ("update", own, "apps/status", "anna", [false, false, false]),
            ("watch", own, "containers", "anna", [true, true, true]),
            ("create", own, "containers", "anna", [false, false, false]),
            ("list", own, "snapshots", "anna", [true, true, true]),
            ("create", own, "snapshots", "anna", [false, false, false]),
            ("delete", own, "snapshots", "anna", [true, false, false]),
            ("delete", own, "snapshots", "household", [false, false, false]),
            ("create", own, "folders", "anna", [false, false, false]),
            ("patch", own, "volumes", "anna", [false, false, false]),
            ("get", own, "containers/log", "anna", [true, true, true]),
            ("get", own, "apps/history", "anna", [true, true, true]),
            ("update", own, "containers/drift", "anna", [true, false, false]),
            ("list", "", "pods", "anna", [true, true, true]),
            ("get", "", "pods/log", "anna", [true, true, true]),
            ("get", "", "pods/log", "household", [false, false, true]),
            ("create", "", "pods/exec", "anna", [true, false, false]),
            ("create", "", "pods/exec", "household", [false, false, false]),
            ("list", "metrics.k8s.io", "pods", "ben", [false, false, true]),
            ("get", "", "nodes", "", [false, false, true]),
            ("get", "", "secrets", "anna", [true, false, false]),
            ("list", "", "events", "anna", [true, true, true]),
            ("create", "", "events", "anna", [true, false, false]),
            ("get", own, "apps", "household", [false, false, true]),
            ("patch", own, "apps", "household", [false, false, false]),
            ("get", "", "secrets", "household", [false, false, false]),
            ("get", own, "containers/log", "household", [false, false, true]),
            ("get", own, "apps/history", "household", [false, false, true]),
            ("get", own, "apps", "ben", [false, false, true]),
            ("list", own, "apps", "", [false, false, true]),
            ("list", own, "images", "", [false, false, true]),
            ("list", own, "packages", "", [true, true, true]),
            ("create", own, "hostfiles", "", [false, false, false]),
            ("patch", own, "hostunits", "", [false, false, false]),
            ("list", own, "hostpackages", "", [false, false, false]),
            ("list", own, "catalogsources", "", [false, false, false]),
            ("list", own, "tokens", "", [false, false, false]),
            ("list", "", "namespaces", "", [false, false, true]),
        ] {
            let (resource, part) = resource.split_once('/').unwrap_or((resource, ""));
            let request = AccessRequest::resource(verb, (group, resource, part), namespace, "");
            let found = [
                member.is_allowed(&request),
                viewer.is_allowed(&request),
                global_viewer.is_allowed(&request),
            ];
            assert_eq!(found, expected, "{verb} {resource}/{part} in {namespace}");
        }
        let metrics = AccessRequest::path("get", "/metrics");
        assert_eq!(
            [&member, &viewer, &global_viewer].map(|who| who.is_allowed(&metrics)),
            [false, false, true]
        );
        let backup = AccessRequest::path("get", "/hearth/v1/backup");
        assert_eq!([&member, &global_viewer].map(|who| who.is_allowed(&backup)), [false, false]);
        assert!(of(Role::Admin, &[]).is_allowed(&backup));
    }

    #[test]
    fn members_write_only_channels_of_their_own() {
        for (granted, namespace, expected) in
            [("anna", "anna", true), ("household", "household", false), ("*", "ben", false)]
        {
            let request =
                AccessRequest::resource("create", ("hearth.dev", "notificationchannels", ""), namespace, "");
            assert_eq!(of(Role::Member, &[granted]).is_allowed(&request), expected, "{granted}");
        }
    }

    #[test]
    fn member_of_household_can_write_there() {
        let member = of(Role::Member, &["household"]);
        assert!(member.is_allowed(&AccessRequest::resource(
            "create",
            ("hearth.dev", "apps", ""),
            "household",
            ""
        )));
        assert!(member.is_allowed(&AccessRequest::resource(
            "get",
            ("hearth.dev", "containers", "log"),
            "household",
            "web"
        )));
    }
}
