//! Lists the App settings that a member (a user who is not an admin) may change.
//!
//! An admin grants an app a permission (such as a device or a host port), or makes it reachable from the internet,
//! trusting the program that the app runs. From then on, every setting that selects that program or its input needs an
//! admin.
//!
//! Each `Decision` lists settings with three rights, in this order: for an ordinary app, for an app with a granted
//! permission, and for a public app. `[Change, Change, Nothing]` thus lets a member change the settings unless the app
//! is public. `Remove` only lets a member remove a value.

use hearth_meta::labels;
use hearth_meta::members::Right::{Change, Nothing, Remove};
use hearth_meta::members::{Decision, Exists, MemberRules, Situation};
use serde::Deserialize;
use serde_json::Value;

use super::{AppSpec, Permissions};
use crate::members::{COMMON, is_own_folder};
use crate::paths::split_reference;
use crate::user::OWN_FOLDER;

pub(super) const RULES: MemberRules = MemberRules { decisions: DECISIONS, situations, remove_own_values };

const DECISIONS: &[Decision] = &[
    COMMON,
    // These settings control how the app runs and what happens to its own data.
    Decision {
        annotations: &[
            labels::ACCEPT_DATA_CHANGE,
            labels::CHECK_REQUESTED_AT,
            labels::EXPORTING_UNTIL,
            labels::FIRST_STEPS_DONE,
            labels::IGNORE_KEPT_DATA,
            labels::KEEP_SNAPSHOTS,
            labels::RESTART_REQUESTED_AT,
        ],
        ..Decision::of(
            [Change; 3],
            &[
                "spec.backup.mode",
                "spec.data[].class",
                "spec.data[].path",
                "spec.dataPolicy",
                "spec.driftPolicy",
                "spec.healthDeadlineSeconds",
                "spec.migrationDeadlineSeconds",
                "spec.preferredSlugs",
                "spec.resources.cpuLimit",
                "spec.resources.memoryLimit",
                "spec.resources.processLimit",
                "spec.secureContext",
                "spec.slug",
                "spec.state",
            ],
        )
    },
    // The approval to make an app public covers its hostname and its access rules.
    Decision::of(
        [Change, Change, Nothing],
        &[
            "spec.access.people",
            "spec.access.publicPaths",
            "spec.access.setup.by",
            "spec.access.setup.done",
            "spec.access.who",
            "spec.localName",
        ],
    ),
    // Members can confirm the setup anyway, and the store only ever shortens the list of open ports.
    Decision { annotations: &[labels::OPEN_PORTS, labels::SETUP_DEVICES], ..Decision::of([Change; 3], &[]) },
    Decision { annotations: &[labels::KEEP_PORTS_OPEN], ..Decision::of([Remove; 3], &[]) },
    // These settings select the app's code. So do updates and rollbacks, because the member may control the image tags.
    Decision {
        labels: &[labels::PACKAGE],
        annotations: &[
            labels::FORMER_NAME,
            labels::LAST_COMMAND,
            labels::LAST_EDIT,
            labels::MIGRATION_REQUESTED_AT,
            labels::ONE_OFF_CONTAINERS,
            labels::PACKAGE_DIGEST,
            labels::PACKAGE_ORIGIN,
            labels::PACKAGE_VERSION,
            labels::PULL_BUILDS,
            labels::PULL_REQUESTED_AT,
            labels::RENAMED_FROM,
            labels::REQUESTED_RUNS,
            labels::RETRY_REQUESTED_AT,
            labels::ROLLBACK,
            labels::TRIAL_ACCEPTED,
            labels::TRIAL_REQUESTED_AT,
            labels::USE_KEPT_DATA,
        ],
        ..Decision::of(
            [Change, Nothing, Nothing],
            &[
                "spec.compose",
                "spec.databases[].engine",
                "spec.databases[].name",
                "spec.databases[].password",
                "spec.databases[].version",
                "spec.extraVolumes[].path",
                "spec.extraVolumes[].service",
                "spec.files[].content",
                "spec.files[].path",
                "spec.hooks[].command",
                "spec.hooks[].on",
                "spec.hooks[].service",
                "spec.hooks[].user",
                "spec.imagePullSecrets[].name",
                "spec.mainPort",
                "spec.mainService",
                "spec.neededFiles",
                "spec.oidc.enabled",
                "spec.oidc.public",
                "spec.oidc.redirects",
                "spec.schedules[].action",
                "spec.schedules[].command",
                "spec.schedules[].name",
                "spec.schedules[].schedule",
                "spec.schedules[].service",
                "spec.schedules[].timeoutSeconds",
                "spec.schedules[].user",
                "spec.updates.minimumAgeDays",
                "spec.updates.policy",
                "spec.updates.tryOnCopy",
                "spec.updates.window.end",
                "spec.updates.window.start",
                "spec.values[].name",
                "spec.values[].value",
                "spec.values[].valueFrom.secretKeyRef.key",
                "spec.values[].valueFrom.secretKeyRef.name",
            ],
        )
    },
    // An additional web UI opens a port to visitors. On the host network, that port may belong to any program.
    Decision::of(
        [Change, Remove, Remove],
        &["spec.pages[].name", "spec.pages[].port", "spec.pages[].service"],
    ),
    // Pausing the app, or an object that owns it, would keep an admin from changing an app that has a grant.
    Decision {
        annotations: &[labels::PAUSED_UNTIL],
        ..Decision::of([Change, Nothing, Nothing], &["metadata.ownerReferences"])
    },
    // An admin may have granted a folder only because the app cannot send it anywhere.
    Decision::of([Change, Remove, Remove], &["spec.permissions.internet"]),
    // A member may give up what an admin has granted.
    Decision::of(
        [Remove; 3],
        &[
            "spec.data[].folder",
            "spec.exposure",
            "spec.hostNames",
            "spec.pages[].hostNames",
            "spec.pages[].webPort",
            "spec.permissions.apps",
            "spec.permissions.capabilities",
            "spec.permissions.devices",
            "spec.permissions.folders",
            "spec.permissions.hostNetwork",
            "spec.permissions.lan",
            "spec.permissions.lanUndecided",
            "spec.permissions.mail",
            "spec.permissions.ports",
            "spec.replicas",
            "spec.webPort",
        ],
    ),
    Decision::of([Remove, Nothing, Nothing], &["spec.package"]),
    // Removing either field would move the data.
    Decision::of([Nothing; 3], &["spec.node", "spec.storage"]),
];

fn situations(app: &Value, exists: Exists<'_>) -> Vec<Situation> {
    let spec = &app["spec"];
    // The schema rejects unparsable grants. `lanUndecided` is ignored, because no admin has granted it.
    let Permissions {
        internet: _,
        lan,
        lan_undecided: _,
        ports,
        folders,
        devices,
        capabilities,
        host_network,
        apps,
        mail,
    } = Permissions::deserialize(&spec["permissions"]).unwrap_or_default();
    let mut data = spec["data"].as_array().into_iter().flatten().filter_map(|data| data["folder"].as_str());
    // The copy of a trial has no grants, but it has the data and passwords of an app that may have some.
    let is_granted = app["metadata"]["labels"][labels::TRIAL_OF].is_string()
        || host_network
        || lan
        || mail
        || ports.len() + folders.len() + devices.len() + capabilities.len() + apps.len() > 0
        || data.any(|folder| !is_own_folder(app, folder, exists));
    let on_internet = (spec["exposure"] == "Internet").then_some(Situation::OnInternet);
    is_granted.then_some(Situation::Granted).into_iter().chain(on_internet).collect()
}

/// Removes the grants of a user's own Folder to their own app, which need no admin. The Folder could be mounted over
/// the app's program, so this exception ends once an admin has granted the app anything.
fn remove_own_values(app: &mut Value, exists: Exists<'_>) {
    let is_own = |folder: &str| split_reference(folder).0 == OWN_FOLDER && is_own_folder(app, folder, exists);
    let mut rest = app.clone();
    if let Some(Value::Array(grants)) = rest.pointer_mut("/spec/permissions/folders") {
        grants.retain(|grant| !grant["folder"].as_str().is_some_and(is_own));
    }
    if situations(&rest, exists).is_empty() {
        *app = rest;
    }
}

pub(super) fn guarded_secrets(app: &Value, exists: Exists<'_>) -> Vec<String> {
    let mut app = app.clone();
    remove_own_values(&mut app, exists);
    if situations(&app, exists).is_empty() {
        return Vec::new();
    }
    let spec = AppSpec::deserialize(&app["spec"]).unwrap_or_default();
    let values = spec.values.into_iter().filter_map(|value| Some(value.value_from?.secret_key_ref.name));
    values.chain(spec.image_pull_secrets.into_iter().map(|secret| secret.name)).collect()
}
