//! Defines an App's `status`: the URLs, version, updates, data location and service states that the App controller
//! reports for an installed application. A Revision records one applied version of the app. A request annotation is one
//! that a user sets to trigger a one-time action, such as a rollback.

use std::collections::BTreeMap;

use hearth_meta::text::field;
use hearth_meta::{CommonStatus, HasCommonStatus, Summary, Text, Time, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    AppData, Availability, AvailableUpdate, HeldVersion, HookResult, PageStatus, UpdateCheck, UpdateStatus,
};
use crate::network::{BlockedDestination, LanEnforcement};

/// Observed state of an App.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct AppStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Whether a visitor can open the app, and if not, why.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub availability: Option<Availability>,
    /// URL of the app.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// URL of the app on the server's Domain, once the Domain has a certificate. Without a Domain, the app's
    /// URL on your own reverse proxy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub domain_url: Option<String>,
    /// Host port on which the app is also available over HTTP.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<i32>,
    /// Whether the URL's hostname does not resolve to this machine, so only the port works.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub name_unpublished: bool,
    /// URLs of the app's additional web UIs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub pages: Vec<PageStatus>,
    /// Name of the most recently applied Revision.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revision: Option<String>,
    /// Display version of that Revision: the package version, or else the main service's image tag.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// Result of the last request to pull the app's images again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub image_update: Option<ImageUpdate>,
    /// A newer version that is available, unless `update` holds it back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub available: Option<AvailableUpdate>,
    /// The last update check, if it failed, found a newer version or was requested manually.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub update_check: Option<UpdateCheck>,
    /// The update or rollback that is in progress, or else the last one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub update: Option<UpdateStatus>,
    /// Set while the app runs another version than its spec declares.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub held_version: Option<HeldVersion>,
    /// The last accepted value of each request annotation. Once a request is accepted, `update` shows its
    /// progress.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub observed_requests: BTreeMap<String, String>,
    /// Name of the Machine that the app is on; absent for `main`. Differs from `spec.node` until a move is
    /// complete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// The replicas of the main service, with `node: Any`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replicas: Option<super::ReplicaCounts>,
    /// Name of the Disk that holds the data. It differs from `spec.storage` until a move is complete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub storage: Option<String>,
    /// Class of each data directory, by the path of its Volume.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub data: Vec<AppData>,
    /// Data kept from deleted apps with the same name, newest first. Only listed while a new app is waiting
    /// for a decision on whether to use it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub kept_data: Vec<KeptData>,
    /// The most recently run hook.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_hook: Option<HookResult>,
    /// The last result and the next run of each schedule.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub schedules: Vec<super::ScheduleStatus>,
    /// The Backup or Restore for which the app is stopped, such as `backup/usb-20261226-0330`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stopped_for: Option<String>,
    /// The last value of the annotation `hearth.dev/restart-requested-at` for which all services were stopped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub restarted_for: Option<String>,
    /// State of each service.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub services: Vec<ServiceStatus>,
    /// Permissions granted to the app, each described in one sentence.
    #[serde(flatten, with = "field::granted", default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub granted: Vec<Text>,
    /// Whether the app is kept from the local network. Omitted if it has access, or no internet access.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lan_enforcement: Option<LanEnforcement>,
    /// Destinations that the app could not connect to, because it lacks `permissions.lan`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub blocked_destinations: Vec<BlockedDestination>,
    /// Changes made to the compose file on import, and options that were ignored.
    #[serde(flatten, with = "field::warnings", default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(!flatten, with = "Vec<Text>")]
    pub warnings: Vec<Text>,
}

impl AppStatus {
    /// Whether a visitor can open the app.
    pub fn is_available(&self) -> bool {
        self.availability.is_some_and(Availability::is_available)
    }

    /// Why the app can reach the local network although it lacks the permission.
    pub fn lan_not_enforced(&self) -> Option<Text> {
        Some(match self.lan_enforcement? {
            LanEnforcement::Enforced => return None,
            LanEnforcement::AgentOutdated => text!(
                LanNotEnforcedOnOldMachine,
                "The local network block is not enforced until you upgrade Hearth on the app's machine."
            ),
            LanEnforcement::Replicas => {
                text!(LanNotEnforcedForReplicas, "The local network block is not enforced for replicas.")
            }
            LanEnforcement::Failed => text!(
                LanNotEnforcedByFirewall,
                "The local network block is not enforced, because the firewall rules could not be written."
            ),
        })
    }

    /// The value of the annotation `hearth.dev/ignore-kept-data` with which the app starts without any kept data.
    pub fn ignore_kept_data(&self, ignored_so_far: Option<&str>) -> String {
        let listed = self.kept_data.iter().map(|kept| kept.id.as_str());
        Vec::from_iter(ignored_so_far.into_iter().chain(listed)).join(",")
    }
}

/// The data that a deleted app left behind.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct KeptData {
    /// The value for the annotations `hearth.dev/use-kept-data` and `hearth.dev/ignore-kept-data`.
    pub id: String,
    /// Name of the Machine that has the data.
    pub node: String,
    /// When the deleted app was installed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub installed_at: Option<Time>,
    /// False while that machine is unreachable, or if `spec.node` specifies a different machine.
    pub usable: bool,
}

impl HasCommonStatus for AppStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

/// Result of a request to pull an app's images again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct ImageUpdate {
    /// Value of the `hearth.dev/pull-requested-at` annotation that requested the pull.
    pub requested_at: String,
    /// Services whose image changed. If this is empty and there is no error, all images were up to date.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub services: Vec<String>,
    /// Why an image could not be pulled. In that case, the app keeps all of its current images.
    #[serde(flatten, with = "field::error", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub error: Option<Text>,
}

/// Observed state of one service.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ServiceStatus {
    /// Name of the service in the compose file.
    pub name: String,
    /// Whether it is a long-running service or a job.
    pub r#type: crate::container::ContainerType,
    /// Name of the service's Container.
    pub container: String,
    /// Summary of the service's state.
    pub summary: Summary,
    /// Time at which the job completed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub completed_at: Option<hearth_meta::Time>,
    /// The service's own `stop_grace_period`, in seconds. Without one, it has 60 seconds to stop for a backup or an
    /// update, and 10 seconds otherwise.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stop_grace_seconds: Option<i64>,
    /// Up to ten paths at which the service has data outside its volumes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub outside_data: Vec<crate::container::OutsidePath>,
}
