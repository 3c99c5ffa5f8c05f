//! `App`: an application that is installed from a Compose file or a package. This file has the App's spec, defaults and
//! validation. The App controller creates Containers, Volumes and other objects from the spec.
//!
//! A package is an App Store entry: a Compose file with metadata. The slug is the app's name in its URL, such as
//! `photos` in `photos.local`. A Revision records one applied version of the app.

use std::sync::Arc;

use hearth_meta::backup_mode::AppBackup;
use hearth_meta::database::{DatabaseRequest, check_requests};
use hearth_meta::name::{check_dns_label, check_slug};
use hearth_meta::resource::Gate;
use hearth_meta::{KindInfo, Problem};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::Settings;
use crate::access::{Access, keep_access};
use crate::disk;
use crate::exposure::AppExposure;
use crate::fields::{Limits, SecretKeyRef, check_unique};
use crate::health_issue::gates;
use crate::kind::{Kind, Locality, Placement, Rights};
pub use crate::permissions::Permissions;
use crate::permissions::{rules as grants, undecided_lan};
use crate::policy::{DataPolicy, DriftPolicy, Power};

mod address;
mod availability;
mod candidates;
mod data;
mod extra_volumes;
mod files;
mod hooks;
pub(crate) mod reach;
mod members;
mod oidc;
mod pages;
mod renames;
mod replicas;
mod schedules;
mod slug;
mod status;
mod trial;
mod updates;

pub use address::first_half_of_swap;
pub(crate) use address::{check_additional_hostname, check_conflicts};
pub use availability::{Availability, AvailabilityReason, AvailabilityState};
pub use candidates::{RequestedBuilds, UpdateCandidate};
pub use data::{AppData, DataClass};
pub use extra_volumes::ExtraVolume;
pub use files::{MAX_FILES, MAX_FILES_BYTES, SourceFile};
pub use hooks::{Hook, HookEvent, HookResult};
pub use oidc::Oidc;
pub use pages::{AppPage, MAX_PAGES, PageStatus};
pub use replicas::{ReplicaCounts, refuse_for_replicas};
pub use schedules::{Schedule, ScheduleAction, ScheduleRun, ScheduleStatus};
pub(crate) use slug::slug_claim;
use slug::{allocate, claims};
pub use status::{AppStatus, ImageUpdate, KeptData, ServiceStatus};
pub use trial::{TrialPhase, TrialStatus};
pub(crate) use updates::parse_time_of_day;
pub use updates::{
    AvailableUpdate, HeldVersion, ImagePullSecret, RollbackRequest, UpdateCheck, UpdateHazard, UpdatePhase,
    UpdatePolicy, UpdateStatus, UpdateTrigger, UpdateWindow, Updates,
};

/// Desired state of an App.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "App",
    plural = "apps",
    singular = "app",
    shortname = "ap",
    category = "all",
    namespaced,
    status = "AppStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Version","type":"string","jsonPath":".status.version","description":"Applied version"}"#,
    printcolumn = r#"{"name":"Address","type":"string","jsonPath":".status.url","description":"URL of the app"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#,
    printcolumn = r#"{"name":"Availability","type":"string","jsonPath":".status.availability.state","priority":1,"description":"Whether a visitor can open the app"}"#,
    printcolumn = r#"{"name":"Slug","type":"string","jsonPath":".spec.slug","priority":1,"description":"Name used in the URL"}"#,
    printcolumn = r#"{"name":"Revision","type":"string","jsonPath":".status.revision","priority":1,"description":"Applied revision"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct AppSpec {
    /// The compose file, inline. Exactly one of `compose` and `package` must be set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compose: Option<String>,
    /// Text files that `compose` refers to: env files, configs, included files and read-only mounts. At most 200 files
    /// with 1 MiB in total.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["path"]))]
    pub files: Vec<SourceFile>,
    /// Package directory on the server's disk. Its files are copied into the app's own directory.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub package: Option<PackageSource>,
    /// The service behind the app's URL. Required if the compose file has several services.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub main_service: Option<String>,
    /// Container port of the main service. Defaults to its first container port in the compose file, or else to a port
    /// that its image exposes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 65535))]
    pub main_port: Option<i32>,
    /// Name in the app's URL, `<slug>.local`. Unique on this server and immutable once set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slug: Option<String>,
    /// Names to try in order if `slug` is not set. The first free one is stored as `slug`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub preferred_slugs: Vec<String>,
    /// Name that replaces the slug in the app's URL. Hearth sets it to `<slug>-<machine>` if another device
    /// is using `<slug>.local` during installation. If omitted, the current value is kept.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub local_name: Option<String>,
    /// Additional hostnames for the app, served over HTTP. Your router or DNS server must resolve them to
    /// this machine.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub host_names: Vec<String>,
    /// Host port on which the app is also available, for devices that cannot resolve `.local` names. By
    /// default, Hearth assigns a permanent port.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 65535))]
    pub web_port: Option<i32>,
    /// Up to 16 additional web UIs, each at `<slug>-<name>.local`. `access` also applies to them, except for
    /// its public paths. `exposure` does not apply.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub pages: Vec<AppPage>,
    /// Whether the app needs features that browsers offer only over HTTPS. Its URL then starts with `https`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub secure_context: bool,
    /// Whether the app should run.
    #[serde(default)]
    pub state: Power,
    /// Values for `${NAME}` variables in the compose file.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub values: Vec<AppValue>,
    /// Access to resources outside the app.
    #[serde(default)]
    pub permissions: Permissions,
    /// Who can access the app. Defaults to everyone for a new App. If omitted later, the current value is
    /// kept.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access: Option<Access>,
    /// Whether the app is private (`Home`, the default) or public (`Internet`). `Internet` requires a Domain,
    /// confirmed setup and approval.
    #[serde(default, skip_serializing_if = "AppExposure::is_home")]
    pub exposure: AppExposure,
    /// Single sign-on (SSO) with Hearth accounts, using OpenID Connect. `access` controls who can sign in.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub oidc: Option<Oidc>,
    /// Resource limits for each service.
    #[serde(default, skip_serializing_if = "Limits::is_empty")]
    pub resources: Limits,
    /// How long the services may take to become healthy, in seconds.
    #[serde(default = "default_health_deadline")]
    #[schemars(range(min = 1, max = 86400))]
    pub health_deadline_seconds: i64,
    /// Timeout for migrations, in seconds. Applies to the first start of a new version and to each job.
    /// Defaults to `healthDeadlineSeconds` for a new version and six hours for a job.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 2_592_000))]
    pub migration_deadline_seconds: Option<i64>,
    /// Classes of the data directories. An unlisted directory uses the class from the package, or else
    /// `State`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub data: Vec<AppData>,
    /// Paths that get a data directory although the compose file mounts nothing there. Each directory starts with the
    /// files that the service has at that path. If omitted later, the current value is kept.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub extra_volumes: Vec<ExtraVolume>,
    /// Databases that Hearth runs for the app. They are part of its snapshots and backups.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub databases: Vec<DatabaseRequest>,
    /// Name of the Machine that runs the app and stores its data. Defaults to `main` for a new App. Changing
    /// it moves the app. If omitted later, the current value is kept. `Any` lets Docker Swarm place an app
    /// that has no data directories.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// Number of replicas per service. Defaults to 1. Only valid with `node: Any`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = crate::container::MAX_REPLICAS))]
    pub replicas: Option<i32>,
    /// Name of the Disk that stores all of the app's data. It cannot be a storage pool or a network share.
    /// Defaults to Hearth's data disk. Changing it moves the data. If omitted later, the current value is kept. An
    /// empty string selects the data disk again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub storage: Option<String>,
    /// Files and directories of class `Files` that the app needs to start, such as `./photos/.marker`.
    /// Restore tests and copies restored alongside the original get only these files from that class.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub needed_files: Vec<String>,
    /// Whether the app is stopped (the default) or frozen for backups.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup: Option<AppBackup>,
    /// Commands that run around backups, restores and updates.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hooks: Vec<Hook>,
    /// Up to 16 commands and restarts that run on a schedule.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub schedules: Vec<Schedule>,
    /// When new versions are installed. Updates are manual by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub updates: Option<Updates>,
    /// Registry credentials for pulling the images.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub image_pull_secrets: Vec<ImagePullSecret>,
    /// What happens to the data when the App is deleted.
    #[serde(default)]
    pub data_policy: DataPolicy,
    /// What happens when the app's resources are changed outside Hearth.
    #[serde(default)]
    pub drift_policy: DriftPolicy,
}

pub fn default_health_deadline() -> i64 {
    120
}

/// A package directory on the server's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PackageSource {
    /// Absolute path of the directory that contains `compose.yml` or `compose.yaml`. In a manifest file, it can be
    /// relative to that file. The directory's files are then stored in `compose` and `files`.
    #[schemars(length(min = 1))]
    pub path: String,
}

/// A value for the compose file, either inline or from a Secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AppValue {
    /// Name of the variable.
    #[schemars(length(min = 1))]
    pub name: String,
    /// The value in plain text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// Source of a secret value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value_from: Option<ValueSource>,
}

/// Source of a value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ValueSource {
    /// Key of a Secret in the App's namespace.
    pub secret_key_ref: SecretKeyRef,
}

/// Sets an App's defaults, and keeps the stored values of fields that a write omits, such as the slug. A new App
/// without a preferred slug uses its own name.
pub(crate) fn default(new: &mut Value, old: Option<&Value>) {
    address::keep_local_name(new, old);
    extra_volumes::keep_if_omitted(new, old);
    undecided_lan::keep_until_decided(new, old);
    keep_access(new, old);
    crate::placement::keep_node(new, old);
    crate::placement::remove_empty_locations(new);
    // `Home` is stored as an absent field, because members may make their app private only by removing the field.
    if let Some(spec) = new
        .get_mut("spec")
        .and_then(Value::as_object_mut)
        .filter(|spec| spec.get("exposure").is_some_and(|it| it == "Home"))
    {
        spec.remove("exposure");
    }
    reach::keep_port_annotations(new, old);
    if !new["spec"].is_object() || !new["spec"]["slug"].is_null() {
        return;
    }
    if let Some(slug) = old.and_then(|old| old["spec"]["slug"].as_str()) {
        new["spec"]["slug"] = slug.into();
        // Applying the same file again must not change the object, so an omitted list is kept too.
        let preferred = old.map(|old| old["spec"]["preferredSlugs"].clone()).unwrap_or_default();
        if new["spec"]["preferredSlugs"].is_null() && preferred.is_array() {
            new["spec"]["preferredSlugs"] = preferred;
        }
    } else if new["spec"]["preferredSlugs"].as_array().is_none_or(Vec::is_empty) {
        new["spec"]["preferredSlugs"] = Value::from(vec![new["metadata"]["name"].clone()]);
    }
}

impl Kind for App {
    const RIGHTS: Rights = Rights::Write;
    const PLACEMENT: Placement = Placement::Server;
    const LOCALITY: Locality = Locality::Placed;
    const GATE: Option<Gate> = Some(|new, old, list| {
        renames::check_new(new, old, list)
            .or_else(|| disk::gates::check_app(new, old, list))
            .or_else(|| crate::placement::check_app(new, old, list))
            .or_else(|| gates::check_app(new, old, list))
            .or_else(|| reach::check_annotations(new))
            .or_else(|| check_conflicts(new, old, list))
    });

    fn validate(new: &Self, old: Option<&Self>) -> Vec<Problem> {
        validate(new, old)
    }

    fn extend(info: KindInfo, settings: &Settings) -> KindInfo {
        let host_name = settings.host_name.clone();
        KindInfo {
            default,
            keep_omitted: crate::placement::keep_app_location,
            claims: Some(claims),
            member_rules: Some(members::RULES),
            guarded_secrets: Some(members::guarded_secrets),
            allocate: Arc::new(move |object, holder| {
                [allocate(object, host_name.as_deref(), holder), grants::propose_ports(object, holder)]
                    .concat()
            }),
            ..info
        }
    }
}

/// Rules that the schema cannot express. The compose file itself is checked by `hearth_charts`.
pub fn validate(new: &App, old: Option<&App>) -> Vec<Problem> {
    let spec = &new.spec;
    let mut problems = Vec::new();
    match (&spec.compose, &spec.package) {
        (None, None) => {
            problems.push(Problem::new("spec", "needs a source: set spec.compose or spec.package"))
        }
        (Some(_), Some(_)) => problems
            .push(Problem::new("spec.package", "cannot be combined with spec.compose; remove one of them")),
        (None, Some(package)) if !package.path.starts_with('/') => {
            problems.push(Problem::new("spec.package.path", "must be an absolute path on the server"));
        }
        _ => {}
    }
    if let Some(name) = &new.metadata.name {
        problems.extend(
            hearth_meta::name::check_chosen_name(name)
                .err()
                .map(|message| Problem::new("metadata.name", message)),
        );
    }
    if let Some(slug) = &spec.slug {
        let unchanged = old.is_some_and(|old| old.spec.slug.as_ref() == Some(slug));
        // The generated slug of a personal app contains `--`, which users may not write themselves.
        let personal =
            slug.split_once("--").is_some_and(|(_, owner)| new.metadata.namespace.as_deref() == Some(owner));
        let checked = match personal {
            // The slug would be an internationalized hostname. The proxy may reject that, and with it all other routes.
            true if slug.starts_with("xn--") => Err(format!("{slug:?} must not start with xn--")),
            true => check_dns_label(slug),
            false => check_slug(slug),
        };
        if !unchanged {
            problems.extend(checked.err().map(|message| Problem::new("spec.slug", message)));
        }
    }
    if let Some(before) = old.and_then(|old| old.spec.slug.as_ref())
        && spec.slug.as_ref() != Some(before)
    {
        problems.push(Problem::new(
            "spec.slug",
            format!("is immutable ({before:?}); to change the app's URL, set spec.localName"),
        ));
    }
    for (index, slug) in spec.preferred_slugs.iter().enumerate() {
        problems
            .extend(check_slug(slug).err().map(|m| Problem::new(format!("spec.preferredSlugs[{index}]"), m)));
    }
    problems.extend(files::validate(spec));
    problems.extend(address::validate(spec));
    problems.extend(pages::validate(spec));
    problems.extend(spec.access.iter().flat_map(Access::check));
    if !spec.exposure.is_home() && spec.access.as_ref().is_some_and(|access| access.pending_setup().is_some())
    {
        let name = new.metadata.name.as_deref().unwrap_or_default();
        let message = format!(
            "cannot be Internet while the first visitor may become the app's admin; set the app up, and run \
             `hearth confirm-setup {name}`"
        );
        problems.push(Problem::new("spec.exposure", message));
    }
    problems.extend(oidc::validate(spec));
    problems.extend(replicas::validate(new, old));
    problems.extend(data::validate(&spec.data));
    problems.extend(extra_volumes::validate(spec));
    problems.extend(check_databases(spec));
    let disk = spec.storage.as_deref().and_then(|disk| hearth_meta::name::check_dns_label(disk).err());
    problems.extend(disk.map(|message| Problem::new("spec.storage", message)));
    problems.extend(hooks::validate(&spec.hooks));
    problems.extend(schedules::validate(spec));
    problems.extend(spec.updates.iter().flat_map(|updates| &updates.window).flat_map(UpdateWindow::check));
    problems.extend(check_values(&spec.values));
    problems.extend(grants::validate(&spec.permissions, old.map(|old| &old.spec.permissions)));
    problems.extend(spec.resources.check("spec.resources"));
    problems
}

/// Rules for `spec.databases`.
pub fn check_databases(spec: &AppSpec) -> Vec<Problem> {
    let is_secret = |name: &str| spec.values.iter().any(|it| it.name == name && it.value_from.is_some());
    let mut problems = check_requests(&spec.databases, is_secret);
    if spec.permissions.host_network && spec.databases.iter().any(|it| it.engine.is_shared()) {
        let message = "cannot be combined with hostNetwork, from which the server has no name; make the database a service";
        problems.push(Problem::new("spec.databases", message));
    }
    problems
}

fn check_values(values: &[AppValue]) -> Vec<Problem> {
    let mut problems = check_unique("spec.values", values.iter().map(|v| v.name.as_str()));
    for (index, value) in values.iter().enumerate() {
        let field = format!("spec.values[{index}]");
        match (&value.value, &value.value_from) {
            (None, None) => problems.push(Problem::new(field.clone(), "needs value or valueFrom")),
            (Some(_), Some(_)) => {
                problems.push(Problem::new(field.clone(), "has both value and valueFrom; remove one of them"))
            }
            _ => {}
        }
        let secret = value.value_from.as_ref().map(|source| source.secret_key_ref.name.as_str());
        if secret == Some(crate::fields::MAIL_REFERENCE) {
            problems.push(Problem::new(
                format!("{field}.valueFrom.secretKeyRef.name"),
                "names no Secret; with permissions.mail, the password is in HEARTH_MAIL_PASSWORD",
            ));
        }
        let plain = |c: char| c.is_ascii_alphanumeric() || c == '_';
        if !value.name.chars().all(plain) || value.name.starts_with(|c: char| c.is_ascii_digit()) {
            problems.push(Problem::new(
                format!("{field}.name"),
                "may only contain letters, digits and _, and must not start with a digit",
            ));
        }
    }
    problems
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::default;

    #[test]
    fn value_cannot_refer_to_the_mail_password() {
        let reference = crate::mail_server::password_reference();
        let value = json!({ "name": "A", "valueFrom": { "secretKeyRef": reference } });
        let problems = super::check_values(&[serde_json::from_value(value).unwrap()]);
        let fields = String::from_iter(problems.into_iter().map(|it| it.field));
        assert_eq!(fields, "spec.values[0].valueFrom.secretKeyRef.name");
    }

    #[test]
    fn applying_same_file_again_changes_nothing() {
        let cases = [(json!({}), json!(["photos"])), (json!({"preferredSlugs": ["pics"]}), json!(["pics"]))];
        for (file, preferred) in cases {
            let mut first = json!({"metadata": {"name": "photos"}, "spec": file});
            let mut again = first.clone();
            default(&mut first, None);
            assert_eq!(first["spec"]["preferredSlugs"], preferred);
            first["spec"]["slug"] = json!("photos-2");
            default(&mut again, Some(&first));
            assert_eq!(again, first);
        }
    }

    #[test]
    fn keeps_slug_when_preferred_slugs_change() {
        let old =
            json!({"metadata": {"name": "photos"}, "spec": {"slug": "photos", "preferredSlugs": ["photos"]}});
        let mut new = json!({"metadata": {"name": "photos"}, "spec": {"preferredSlugs": ["pics"]}});
        default(&mut new, Some(&old));
        assert_eq!(new["spec"], json!({"slug": "photos", "preferredSlugs": ["pics"]}));
    }
}
