//! The one list of all kinds, and their descriptions for the store and the API.

use std::any::TypeId;
use std::ops::RangeInclusive;

use hearth_meta::labels::finalizer;
use hearth_meta::resource::Column;
use hearth_meta::{KindInfo, Problem, Scope};
use k8s_openapi::apiextensions_apiserver::pkg::apis::apiextensions::v1::CustomResourceDefinition;
use kube::CustomResourceExt;
use kube::core::NamespaceResourceScope;
use serde_json::Value;

use crate::home_network::Profile;
use crate::kind::{AppPart, Kind, Placement, Rights};
use crate::network::Pool;
use crate::{core, route};

/// Settings of this server that the kinds depend on.
#[derive(Clone, Debug)]
pub struct Settings {
    /// Address pool for the subnets of Networks.
    pub network_pool: Pool,
    /// The machine's name on the local network, which no app may have as its slug.
    pub host_name: Option<String>,
    /// The ports from which Routes get theirs.
    pub route_ports: RangeInclusive<u16>,
    /// `None` leaves the profile of the HomeNetwork as it is, for a store of copies.
    pub profile: Option<Profile>,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            network_pool: Pool::DEFAULT,
            host_name: None,
            route_ports: route::DEFAULT_PORTS,
            profile: None,
        }
    }
}

/// Hearth's own kinds, in the order in which clients list them.
pub static KINDS: &[Entry] = &[
    Entry::of::<crate::app::App>(),
    Entry::of::<crate::revision::Revision>(),
    Entry::of::<crate::container::Container>(),
    Entry::of::<crate::network::Network>(),
    Entry::of::<crate::volume::Volume>(),
    Entry::of::<crate::folder::Folder>(),
    Entry::of::<crate::image::Image>(),
    Entry::of::<crate::route::Route>(),
    Entry::of::<crate::mdns_name::MdnsName>(),
    Entry::of::<crate::token::Token>(),
    Entry::of::<crate::catalog_source::CatalogSource>(),
    Entry::of::<crate::snapshot::Snapshot>(),
    Entry::of::<crate::user::User>(),
    Entry::of::<crate::share::Share>(),
    Entry::of::<crate::home_network::HomeNetwork>(),
    Entry::of::<crate::host_file::HostFile>(),
    Entry::of::<crate::host_package::HostPackage>(),
    Entry::of::<crate::host_unit::HostUnit>(),
    Entry::of::<crate::backup_target::BackupTarget>(),
    Entry::of::<crate::backup::Backup>(),
    Entry::of::<crate::restore::Restore>(),
    Entry::of::<crate::health_issue::HealthIssue>(),
    Entry::of::<crate::notification_channel::NotificationChannel>(),
    Entry::of::<crate::disk::Disk>(),
    Entry::of::<crate::erasure::Erasure>(),
    Entry::of::<crate::domain::Domain>(),
    Entry::of::<crate::exposure::Exposure>(),
    Entry::of::<crate::remote_access::RemoteAccess>(),
    Entry::of::<crate::remote_device::RemoteDevice>(),
    Entry::of::<crate::backup_space::BackupSpace>(),
    Entry::of::<crate::database::Database>(),
    Entry::of::<crate::database_server::DatabaseServer>(),
    Entry::of::<crate::import::Import>(),
    Entry::of::<crate::machine::Machine>(),
    Entry::of::<crate::network_change::NetworkChange>(),
    Entry::of::<crate::media_server::MediaServer>(),
];

/// What a kind declares about itself.
pub struct Entry {
    pub rights: Rights,
    pub placement: Placement,
    pub app_part: Option<AppPart>,
    /// Why `hearth export` leaves the kind out, and what to do instead.
    pub not_exported: Option<&'static str>,
    name: fn() -> &'static str,
    plural: fn() -> &'static str,
    is_namespaced: fn() -> bool,
    info: fn(&Settings) -> KindInfo,
    crd: fn() -> CustomResourceDefinition,
}

impl Entry {
    const fn of<K: Kind<Scope: 'static>>() -> Self {
        Self {
            rights: K::RIGHTS,
            placement: K::PLACEMENT,
            app_part: K::APP_PART,
            not_exported: K::NOT_EXPORTED,
            name: hearth_meta::resource::kind_name::<K>,
            plural: || K::crd_name().split('.').next().unwrap_or_default(),
            is_namespaced: || TypeId::of::<K::Scope>() == TypeId::of::<NamespaceResourceScope>(),
            info: info::<K>,
            crd: crd::<K>,
        }
    }

    /// The entry of a kind, such as `App`; `None` for the kinds of Kubernetes.
    pub fn find(name: &str) -> Option<&'static Self> {
        KINDS.iter().find(|kind| kind.name() == name)
    }

    pub fn name(&self) -> &'static str {
        (self.name)()
    }

    pub fn plural(&self) -> &'static str {
        (self.plural)()
    }

    pub fn is_namespaced(&self) -> bool {
        (self.is_namespaced)()
    }
}

/// The kinds whose objects Apps own.
pub fn app_parts() -> impl DoubleEndedIterator<Item = (&'static Entry, AppPart)> {
    KINDS.iter().filter_map(|kind| Some((kind, kind.app_part?)))
}

/// Every kind that the store has.
pub fn all(settings: &Settings) -> Vec<KindInfo> {
    KINDS.iter().map(|kind| (kind.info)(settings)).chain(core_kinds()).collect()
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
    KINDS.iter().map(|kind| (kind.crd)()).collect()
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

fn validate<K: Kind>(new: &Value, old: Option<&Value>) -> Vec<Problem> {
    let parsed: Result<K, _> = serde_json::from_value(new.clone());
    // An old object that no longer parses must still accept a valid update.
    let old = old.and_then(|old| serde_json::from_value(old.clone()).ok());
    match parsed {
        Ok(new) => K::validate(&new, old.as_ref()),
        Err(error) => vec![Problem::new("", error.to_string())],
    }
}

fn info<K: Kind>(settings: &Settings) -> KindInfo {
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
    let info = KindInfo {
        version: hearth_meta::labels::VERSION,
        short_names: K::shortnames(),
        finalizers: Vec::from_iter(K::HAS_FINALIZER.then(|| finalizer(names.1))),
        validate: validate::<K>,
        gate: K::GATE,
        has_status: true,
        columns: columns.collect(),
        schema: schema.and_then(|schema| serde_json::to_value(schema).ok()),
        ..KindInfo::new(hearth_meta::labels::GROUP, leak(&crd.spec.names.kind), names, scope)
    };
    K::extend(info, settings)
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
