//! The list of all kinds, as the store and the API need it.

use std::ops::RangeInclusive;
use std::sync::Arc;

use hearth_meta::labels::finalizer;
use hearth_meta::resource::Column;
use hearth_meta::{KindInfo, Problem, Resource, Scope};
use k8s_openapi::apiextensions_apiserver::pkg::apis::apiextensions::v1::CustomResourceDefinition;
use kube::CustomResourceExt;
use serde_json::Value;

use crate::catalog_source::{self, CatalogSource};
use crate::home_network::{self, HomeNetwork};
use crate::host_file::{self, HostFile};
use crate::host_package::{self, HostPackage};
use crate::host_unit::{self, HostUnit};
use crate::network::Pool;
use crate::permissions::rules as grants;
use crate::share::{self, Share};
use crate::snapshot::{self, Snapshot};
use crate::user::{self, User};
use crate::{App, Container, Folder, Image, MdnsName, Network, Revision, Route, Token, Volume};
use crate::{app, container, core, folder, image, mdns_name, network, revision, route, token, volume};

/// Settings of this server that the kinds depend on.
#[derive(Clone, Debug)]
pub struct Settings {
    /// Address pool for the subnets of Networks.
    pub network_pool: Pool,
    /// The machine's name on the local network, which no app may have as its slug.
    pub host_name: Option<String>,
    /// The ports from which Routes get theirs.
    pub route_ports: RangeInclusive<u16>,
}

impl Default for Settings {
    fn default() -> Self {
        Self { network_pool: Pool::DEFAULT, host_name: None, route_ports: route::DEFAULT_PORTS }
    }
}

pub fn all(settings: &Settings) -> Vec<KindInfo> {
    let kinds = own_kinds(settings).into_iter().chain([snapshot_kind()]);
    kinds.chain(people_kinds()).chain(host_kinds()).chain(core_kinds()).collect()
}

fn own_kinds(settings: &Settings) -> Vec<KindInfo> {
    let (pool, host_name) = (settings.network_pool, settings.host_name.clone());
    let route_ports = settings.route_ports.clone();
    vec![
        KindInfo {
            default: app::default,
            validate: |new, old| validate_typed(new, old, app::validate),
            claims: Some(app::claims),
            privileged_fields: &app::PRIVILEGED_FIELDS,
            protected_fields: grants::protected_fields,
            allocate: Arc::new(move |object, holder| {
                [app::allocate(object, host_name.as_deref(), holder), grants::propose_ports(object, holder)]
                    .concat()
            }),
            finalizers: vec![finalizer("app")],
            ..info::<App>(&["ap"])
        },
        KindInfo {
            validate: |new, old| validate_typed(new, old, revision::validate),
            ..info::<Revision>(&["rev"])
        },
        KindInfo {
            default: container::default,
            validate: |new, old| validate_typed(new, old, container::validate),
            finalizers: vec![finalizer("container")],
            ..info::<Container>(&["ct"])
        },
        KindInfo {
            default: network::default,
            validate: |new, old| validate_typed(new, old, network::validate),
            claims: Some(network::claims),
            allocate: Arc::new(move |object, holder| network::allocate(object, pool, holder)),
            finalizers: vec![finalizer("network")],
            ..info::<Network>(&["net"])
        },
        KindInfo {
            validate: |new, old| validate_typed(new, old, volume::validate),
            finalizers: vec![finalizer("volume")],
            ..info::<Volume>(&["vol"])
        },
        KindInfo {
            validate: |new, old| validate_typed(new, old, folder::validate),
            finalizers: vec![finalizer("folder")],
            ..info::<Folder>(&[])
        },
        KindInfo {
            validate: |new, old| validate_typed(new, old, image::validate),
            finalizers: vec![finalizer("image")],
            ..info::<Image>(&["img"])
        },
        KindInfo {
            validate: |new, old| validate_typed(new, old, route::validate),
            default: route::default,
            claims: Some(route::claims),
            allocate: Arc::new(move |object, holder| route::allocate(object, &route_ports, holder)),
            finalizers: vec![finalizer("route")],
            ..info::<Route>(&["rt"])
        },
        KindInfo {
            validate: |new, old| validate_typed(new, old, mdns_name::validate),
            claims: Some(mdns_name::claims),
            finalizers: vec![finalizer("mdnsname")],
            ..info::<MdnsName>(&["mdns"])
        },
        KindInfo {
            default: token::default,
            validate: |new, old| validate_typed(new, old, token::validate),
            write_only_fields: &token::WRITE_ONLY_FIELDS,
            ..info::<Token>(&[])
        },
        KindInfo {
            validate: |new, old| validate_typed(new, old, catalog_source::validate),
            finalizers: vec![finalizer("catalogsource")],
            ..info::<CatalogSource>(&["catalog"])
        },
    ]
}

fn snapshot_kind() -> KindInfo {
    KindInfo {
        validate: |new, old| validate_typed(new, old, snapshot::validate),
        finalizers: vec![finalizer("snapshot")],
        ..info::<Snapshot>(&["snap"])
    }
}

fn people_kinds() -> [KindInfo; 2] {
    [
        KindInfo {
            validate: |new, old| validate_typed(new, old, user::validate),
            finalizers: vec![finalizer("user")],
            ..info::<User>(&[])
        },
        KindInfo {
            validate: |new, old| validate_typed(new, old, share::validate),
            claims: Some(share::claims),
            finalizers: vec![finalizer("share")],
            ..info::<Share>(&[])
        },
    ]
}

fn host_kinds() -> [KindInfo; 4] {
    [
        KindInfo {
            validate: |new, old| validate_typed(new, old, home_network::validate),
            finalizers: vec![finalizer("homenetwork")],
            ..info::<HomeNetwork>(&[])
        },
        KindInfo {
            validate: |new, old| validate_typed(new, old, host_file::validate),
            finalizers: vec![finalizer("hostfile")],
            ..info::<HostFile>(&[])
        },
        KindInfo {
            validate: |new, old| validate_typed(new, old, host_package::validate),
            finalizers: vec![finalizer("hostpackage")],
            ..info::<HostPackage>(&[])
        },
        KindInfo {
            validate: |new, old| validate_typed(new, old, host_unit::validate),
            finalizers: vec![finalizer("hostunit")],
            ..info::<HostUnit>(&[])
        },
    ]
}

fn core_kinds() -> [KindInfo; 2] {
    [
        KindInfo {
            validate: core::validate_namespace,
            ..core_info("Namespace", "namespaces", "namespace", &["ns"], Scope::Cluster)
        },
        KindInfo {
            default: core::default_secret,
            validate: core::validate_secret,
            is_secret: true,
            ..core_info("Secret", "secrets", "secret", &[], Scope::Namespaced)
        },
    ]
}

/// The CRDs of Hearth's own kinds.
pub fn crds() -> Vec<CustomResourceDefinition> {
    vec![
        crd::<App>(),
        crd::<Revision>(),
        crd::<Container>(),
        crd::<Network>(),
        crd::<Volume>(),
        crd::<Snapshot>(),
        crd::<Folder>(),
        crd::<Image>(),
        crd::<Route>(),
        crd::<MdnsName>(),
        crd::<Token>(),
        crd::<CatalogSource>(),
        crd::<User>(),
        crd::<Share>(),
        crd::<HomeNetwork>(),
        crd::<HostFile>(),
        crd::<HostPackage>(),
        crd::<HostUnit>(),
    ]
}

/// The CRD of a kind, with the description of its spec as the description of the whole object.
fn crd<K: CustomResourceExt>() -> CustomResourceDefinition {
    let mut crd = K::crd();
    for version in &mut crd.spec.versions {
        let schema = version.schema.as_mut().and_then(|schema| schema.open_api_v3_schema.as_mut());
        let Some(schema) = schema else { continue };
        let spec = schema.properties.as_ref().and_then(|fields| fields.get("spec"));
        if let Some(text) = spec.and_then(|spec| spec.description.clone()) {
            schema.description = Some(text);
        }
    }
    crd
}

fn validate_typed<K: Resource>(
    new: &Value,
    old: Option<&Value>,
    rules: fn(&K, Option<&K>) -> Vec<Problem>,
) -> Vec<Problem> {
    let parsed: Result<K, _> = serde_json::from_value(new.clone());
    // An old object that no longer parses must still accept a valid update.
    let old = old.and_then(|old| serde_json::from_value(old.clone()).ok());
    match parsed {
        Ok(new) => rules(&new, old.as_ref()),
        Err(error) => vec![Problem::new("", error.to_string())],
    }
}

fn info<K: CustomResourceExt>(short_names: &'static [&'static str]) -> KindInfo {
    let crd = crd::<K>();
    let version = &crd.spec.versions[0];
    let columns = version.additional_printer_columns.iter().flatten().map(|column| Column {
        name: column.name.clone(),
        kind: column.type_.clone(),
        json_path: column.json_path.clone(),
        priority: column.priority.unwrap_or(0),
        description: column.description.clone().unwrap_or_default(),
    });
    let schema = version.schema.as_ref().and_then(|s| s.open_api_v3_schema.as_ref());
    let names = (leak(&crd.spec.names.plural), leak(crd.spec.names.singular.as_deref().unwrap_or_default()));
    let scope = if crd.spec.scope == "Namespaced" { Scope::Namespaced } else { Scope::Cluster };
    KindInfo {
        version: hearth_meta::labels::VERSION,
        short_names,
        has_status: true,
        columns: columns.collect(),
        schema: schema.and_then(|schema| serde_json::to_value(schema).ok()),
        ..KindInfo::new(hearth_meta::labels::GROUP, leak(&crd.spec.names.kind), names, scope)
    }
}

/// The JSON Schema of each kind for editors, by the singular name of the kind.
pub fn json_schemas() -> Vec<(String, Value)> {
    let of = |crd: CustomResourceDefinition| {
        let name = crd.spec.names.singular.clone().unwrap_or_default();
        let schema = crd.spec.versions.into_iter().next().and_then(|version| version.schema);
        let schema = schema.and_then(|schema| schema.open_api_v3_schema);
        let mut schema = serde_json::to_value(schema).unwrap_or_default();
        add_editor_metadata(&mut schema, &crd.spec.names.kind);
        (name, schema)
    };
    crds().into_iter().map(of).collect()
}

/// Adds the `$schema` and `title` that editors expect.
pub fn add_editor_metadata(schema: &mut Value, kind: &str) {
    if let Some(fields) = schema.as_object_mut() {
        fields.insert("$schema".into(), "http://json-schema.org/draft-07/schema#".into());
        fields.insert("title".into(), kind.into());
    }
}

/// The number of kinds is fixed, so this leaks a small constant amount of memory.
fn leak(name: &str) -> &'static str {
    Box::leak(name.to_owned().into_boxed_str())
}

fn core_info(
    kind: &'static str,
    plural: &'static str,
    singular: &'static str,
    short_names: &'static [&'static str],
    scope: Scope,
) -> KindInfo {
    let age = Column {
        name: "Age".into(),
        kind: "date".into(),
        json_path: ".metadata.creationTimestamp".into(),
        priority: 0,
        description: "Time since creation".into(),
    };
    KindInfo { short_names, columns: vec![age], ..KindInfo::new("", kind, (plural, singular), scope) }
}

#[cfg(test)]
mod tests {
    use super::{Settings, all};

    #[test]
    fn every_kind_has_schema_with_common_status() {
        for info in all(&Settings::default()).iter().filter(|info| !info.group.is_empty()) {
            let schema = info.schema.as_ref().unwrap_or_else(|| panic!("{} has no schema", info.kind));
            let status = &schema["properties"]["status"]["properties"];
            assert!(
                status["summary"].is_object() && status["conditions"].is_object(),
                "{}: {status}",
                info.kind
            );
            assert!(schema["properties"]["spec"]["properties"].is_object(), "{}", info.kind);
        }
    }
}
