//! Derives and validates the hostnames of an App: its `.local` name and `spec.hostNames`.
//!
//! The slug is the app's unique short name, such as `photos`. The app's URL is `<slug>.local`, unless `spec.localName`
//! replaces the slug there. A claim reserves a name, so that the object store rejects a second object with that name. A
//! personal app belongs to one user, and may have a slug such as `photos--anna`.

use hearth_meta::name::{check_dns_label, check_host_name, check_slug};
use hearth_meta::resource::ListObjects;
use hearth_meta::{Claim, Problem, Text, text};
use serde::Deserialize;
use serde_json::Value;

use super::{AppSpec, slug_claim};
use crate::fields::check_unique;
use crate::permissions::{PortGrant, Protocol, port_claim, rules as grants};

impl AppSpec {
    /// Returns the hostname in the app's URL, such as `photos.local`, once its slug is chosen.
    pub fn host(&self) -> Option<String> {
        self.local_name.as_ref().or(self.slug.as_ref()).map(|name| format!("{name}.local"))
    }
}

/// Keeps the stored `spec.localName` if a write omits it, because a manifest doesn't contain the name that Hearth
/// chose.
pub(super) fn keep_local_name(new: &mut Value, old: Option<&Value>) {
    if let Some(name) = old.and_then(|old| old["spec"]["localName"].as_str())
        && let Some(spec) = new.get_mut("spec").and_then(Value::as_object_mut)
        && spec.get("localName").is_none_or(Value::is_null)
    {
        spec.insert("localName".into(), name.into());
    }
}

/// Claims `spec.localName`, so that no other app can use it as its slug.
pub(super) fn local_name_claim(app: &Value) -> Option<Claim> {
    let name = app["spec"]["localName"].as_str().filter(|name| app["spec"]["slug"] != *name)?;
    Some(Claim { field: "spec.localName", ..slug_claim(name) })
}

pub(super) fn validate(spec: &AppSpec) -> Vec<Problem> {
    let mut problems = check_unique("spec.hostNames", spec.host_names.iter().map(String::as_str));
    for (index, host) in spec.host_names.iter().enumerate() {
        let problem = |message| Problem::new(format!("spec.hostNames[{index}]"), message);
        problems.extend(check_additional_hostname(host).err().map(problem));
    }
    if let Some(name) = &spec.local_name {
        // The slug of a personal app contains `--`, which users may not write themselves.
        let is_personal = spec.slug.as_ref().is_some_and(|slug| {
            slug.contains("--") && (name == slug || name.starts_with(&format!("{slug}-")))
        });
        let checked = if is_personal { check_dns_label(name) } else { check_slug(name) };
        problems.extend(checked.err().map(|message| Problem::new("spec.localName", message)));
    }
    problems
}

/// Refuses a new hostname or host port that another App or Shortcut declares. The store would notice the conflict only
/// when their Routes are created. A conflict that is already stored must not block other changes.
pub(crate) fn check_conflicts(new: &Value, old: Option<&Value>, list: ListObjects<'_>) -> Option<Text> {
    let has = |claims: &[Claim], claim: &Claim| {
        claims.iter().any(|it| (it.space, &it.name) == (claim.space, &claim.name))
    };
    let (mut added, known) = (declared_addresses(new), old.map(declared_addresses).unwrap_or_default());
    added.retain(|claim| !has(&known, claim));
    added.first()?;
    let own = &new["metadata"];
    let mut others = ["App", "Shortcut"].into_iter().flat_map(list).filter(|other| {
        other["metadata"]["uid"] != own["uid"] && other["metadata"]["deletionTimestamp"].is_null()
    });
    others.find_map(|other| {
        let theirs = declared_addresses(&other);
        let Claim { field, name, .. } = added.iter().find(|claim| has(&theirs, claim))?;
        // The caller may not be allowed to see another namespace.
        if other["metadata"]["namespace"] != own["namespace"] {
            return Some(text!(AddressUsedElsewhere, "{field}: {name} is already used; choose another"));
        }
        let holder =
            format!("{}/{}", other["kind"].as_str()?.to_lowercase(), other["metadata"]["name"].as_str()?);
        Some(text!(AddressUsedByObject, "{field}: {name} is already used by {holder}; choose another"))
    })
}

fn declared_addresses(object: &Value) -> Vec<Claim> {
    let spec = &object["spec"];
    let pages = spec["pages"].as_array().into_iter().flatten().map(|page| (page, ["spec.pages"; 2]));
    let mut claims = grants::claims(object);
    for (page, [field, port_field]) in [(spec, ["spec.hostNames", "spec.webPort"])].into_iter().chain(pages) {
        let names = page["hostNames"].as_array().into_iter().flatten().filter_map(Value::as_str);
        claims.extend(names.map(|name| Claim { space: "host", name: name.to_owned(), field }));
        let port = page["webPort"].as_u64().and_then(|port| u16::try_from(port).ok());
        claims.extend(port.map(|port| port_claim(port, Protocol::Tcp, port_field)));
    }
    claims
}

/// Returns the App or Shortcut `new` without the hostnames and ports that it gains, if it also gives up some of `old`.
/// Objects that swap addresses reject each other, so each is first written in this form.
pub fn first_half_of_swap(new: &Value, old: &Value) -> Option<Value> {
    new["kind"].as_str().filter(|kind| ["App", "Shortcut"].contains(kind))?;
    let half = with_shared_addresses(new, old);
    (half != *new && with_shared_addresses(old, new) != *old).then_some(half)
}

/// Removes the hostnames and ports from `object` that `other` doesn't declare.
fn with_shared_addresses(object: &Value, other: &Value) -> Value {
    let (mut object, spec) = (object.clone(), &other["spec"]);
    let pages = Vec::from_iter(spec["pages"].as_array().into_iter().flatten().chain([spec]));
    let keep_shared = |page: &mut Value| {
        let Some(page) = page.as_object_mut() else { return };
        if let Some(Value::Array(names)) = page.get_mut("hostNames") {
            names.retain(|name| {
                pages.iter().any(|it| it["hostNames"].as_array().is_some_and(|names| names.contains(name)))
            });
        }
        page.retain(|field, port| field != "webPort" || pages.iter().any(|it| it["webPort"] == *port));
    };
    if let Some(spec) = object.get_mut("spec") {
        keep_shared(spec);
    }
    if let Some(Value::Array(pages)) = object.pointer_mut("/spec/pages") {
        pages.iter_mut().for_each(keep_shared);
    }
    if let Some(Value::Array(grants)) = object.pointer_mut("/spec/permissions/ports") {
        let port = |grant: &Value| PortGrant::deserialize(grant).ok().map(|grant| grant.host());
        let shared = Vec::from_iter(spec["permissions"]["ports"].as_array().into_iter().flatten().map(port));
        grants.retain(|grant| shared.contains(&port(grant)));
    }
    object
}

/// Checks a hostname that a user has added besides the `.local` name.
pub(crate) fn check_additional_hostname(host: &str) -> Result<(), String> {
    if host.rsplit('.').next() == Some("local") {
        return Err(format!(
            "{host:?} ends in .local, and each page has only one such name; for an app, set spec.localName to change it"
        ));
    }
    if host.parse::<std::net::IpAddr>().is_ok() {
        return Err(format!("{host:?} is an address; set spec.webPort to open the app by address and port"));
    }
    // The proxy would reject an invalid internationalized name, and with it all other routes.
    if host.split('.').any(|label| label.starts_with("xn--")) {
        return Err(format!("{host:?} is an internationalized name, which is not supported; choose another"));
    }
    check_host_name(host)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{check_conflicts, validate};

    #[test]
    fn only_a_new_address_conflicts_with_another_app() {
        let app = |name: &str, spec| json!({ "kind": "App", "metadata": { "name": name, "uid": name }, "spec": spec });
        let page = json!({ "name": "sync", "hostNames": ["sync.lan"], "webPort": 8384 });
        let other = app("other", json!({ "hostNames": ["a.lan"], "webPort": 8080, "pages": [page] }));
        let list = |_: &str| vec![other.clone()];
        let grant =
            |protocol| json!({ "name": "a", "containerPort": 80, "hostPort": 8080, "protocol": protocol });
        for (spec, is_refused) in [
            (json!({ "hostNames": ["b.lan"], "webPort": 8081 }), false),
            (json!({ "hostNames": ["b.lan", "sync.lan"] }), true),
            (json!({ "webPort": 8384 }), true),
            (json!({ "pages": [{ "hostNames": ["a.lan"] }] }), true),
            (json!({ "permissions": { "ports": [grant(json!(super::Protocol::Tcp))] } }), true),
            (json!({ "permissions": { "ports": [grant(json!(super::Protocol::Udp))] } }), false),
        ] {
            let new = app("new", spec);
            assert_eq!(check_conflicts(&new, None, &list).is_some(), is_refused, "{new}");
            assert_eq!(check_conflicts(&new, Some(&new), &list), None);
        }
    }

    #[test]
    fn rejects_reserved_or_invalid_local_and_host_names() {
        for (spec, is_valid) in [
            (json!({"slug": "photos", "localName": "photos-attic", "hostNames": ["photos.home.arpa"]}), true),
            (json!({"slug": "photos--anna", "localName": "photos--anna-attic"}), true),
            (json!({"slug": "photos", "localName": "photos--anna"}), false),
            (json!({"slug": "photos--ann", "localName": "photos--anna"}), false),
            (json!({"localName": "hearth"}), false),
            (json!({"hostNames": ["music.local"]}), false),
            (json!({"hostNames": ["192.168.1.5"]}), false),
            (json!({"hostNames": ["*.example.org"]}), false),
        ] {
            let problems = validate(&serde_json::from_value(spec.clone()).unwrap());
            assert_eq!(problems.is_empty(), is_valid, "{spec}: {problems:?}");
        }
    }
}
