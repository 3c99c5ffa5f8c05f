//! Names a root cause. That is the reason of its status, unless people need a finer or a wider one.

use std::fmt;

use hearth_engine::Object;
use hearth_kinds::HOUSEHOLD;
use hearth_meta::quantity::parse_bytes;
use hearth_meta::{ObjectRef, Reason, Summary};
use serde::{Deserialize, Serialize};

use super::causes::{needs_person, reason_of, summary_of};
use super::{Params, Severity, is_system, text};
use crate::resource::Target;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Diagnosis {
    OutOfMemory,
    /// The registry does not have the image, so another attempt does not help.
    ImageUnknown,
    DockerUnavailable,
    ProxyDown,
    NamesUnavailable,
    SambaUnavailable,
    ServerPaused,
    NamespacePaused,
    /// Hearth answers everybody, as before an upgrade, and no admin has decided about it.
    ReachUndecided,
    /// The packet filter does not keep ports to the home.
    PortsUnguarded,
    /// A new version of Hearth itself failed.
    UpgradeFailed,
    /// A new version of an app failed, and the earlier one runs again.
    UpdateRolledBack,
    /// A new version of an app was not started.
    UpdateBlocked,
    #[serde(untagged)]
    Status(Reason),
}

impl Diagnosis {
    pub fn of(object: &Object) -> Option<Self> {
        let message = object.status()["message"].as_str().unwrap_or_default();
        Some(match (reason_of(object)?, object.kind.as_str()) {
            (Reason::BackendUnavailable, "Container" | "Image" | "Network") => Self::DockerUnavailable,
            (Reason::BackendUnavailable, "Route") => Self::ProxyDown,
            (Reason::BackendUnavailable, "MdnsName") => Self::NamesUnavailable,
            (Reason::BackendUnavailable, "Share") => Self::SambaUnavailable,
            (reason @ (Reason::ObserveOnly | Reason::Paused), _) => Self::Status(reason),
            (_, "HomeNetwork")
                if needs_person(object) && !Self::Status(reason_of(object)?).is_about_agent() =>
            {
                Self::PortsUnguarded
            }
            (_, "Container") if is_system(object) && needs_person(object) => Self::ProxyDown,
            _ if message.ends_with("used too much memory") => Self::OutOfMemory,
            (Reason::ImagePullFailed, _)
                if message.contains("manifest unknown") || message.contains("not found") =>
            {
                Self::ImageUnknown
            }
            (reason, _) => Self::Status(reason),
        })
    }

    /// Whether all objects with this diagnosis share one cause.
    pub(super) fn is_machine_wide(self) -> bool {
        match self {
            Self::OutOfMemory | Self::ImageUnknown | Self::UpdateRolledBack | Self::UpdateBlocked => false,
            Self::DockerUnavailable
            | Self::ProxyDown
            | Self::NamesUnavailable
            | Self::SambaUnavailable
            | Self::ServerPaused
            | Self::NamespacePaused
            | Self::ReachUndecided
            | Self::PortsUnguarded
            | Self::UpgradeFailed => true,
            Self::Status(reason) => {
                matches!(reason, Reason::ObserveOnly | Reason::DiskFull) || self.is_about_agent()
            }
        }
    }

    pub(super) fn is_about_agent(self) -> bool {
        matches!(self, Self::Status(Reason::AgentUnavailable | Reason::AgentRefused))
    }

    /// What to do on the command line.
    pub(super) fn advice(self, cause: Option<&ObjectRef>) -> String {
        let advice = match self {
            Self::OutOfMemory => "Raise spec.resources.memoryLimit of the app",
            Self::ImageUnknown => "Correct the name or the tag of the image",
            Self::DockerUnavailable => "Start Docker with `systemctl start docker`",
            Self::ProxyDown => "See why with `hearth why container/caddy -n system`",
            Self::NamesUnavailable => "Start Avahi with `systemctl start avahi-daemon`",
            Self::SambaUnavailable => {
                "Run `apt-get install samba samba-vfs-modules` and `systemctl start smbd`"
            }
            Self::ReachUndecided => {
                "Decide with `hearth set homenetwork/home reach=Home`, or with `reach=Everybody`"
            }
            Self::PortsUnguarded => {
                "Check that `iptables -t mangle -S` and `ip6tables -t mangle -S` work as root"
            }
            Self::ServerPaused => "Resume with `hearth resume --all`",
            Self::NamespacePaused => "Resume with `hearth resume KIND/NAME`",
            Self::UpgradeFailed => "Install another version, or run `sudo /usr/lib/hearth/launcher retry`",
            Self::UpdateRolledBack | Self::UpdateBlocked => {
                "Try again with `hearth upgrade KIND/NAME`, or skip this version with `hearth rollback KIND/NAME`"
            }
            Self::Status(Reason::DiskFull) => {
                "See what is large with `hearth disk`, and delete what you do not need"
            }
            Self::Status(reason) => reason.fix(),
        };
        match cause.and_then(Target::from_reference) {
            Some(target) => {
                advice.replace("KIND/NAME", &format!("{target}{}", target.namespace_flag(HOUSEHOLD)))
            }
            None => advice.to_owned(),
        }
    }

    /// How bad the cause is for the object that people use.
    pub(super) fn severity(self, subject: &Object, cause: &Object) -> Severity {
        match (self, summary_of(subject)) {
            (Self::NamesUnavailable | Self::SambaUnavailable, _) => Severity::Degraded,
            (Self::DockerUnavailable | Self::ProxyDown | Self::Status(Reason::AgentUnavailable), _) => {
                Severity::Failed
            }
            (Self::Status(Reason::DeviceMissing | Reason::FolderMissing), _) => Severity::NeedsYou,
            (_, Some(Summary::Failed)) => Severity::Failed,
            (_, Some(Summary::Degraded)) if is_main_service_down(subject) => Severity::Failed,
            (_, Some(Summary::NeedsYou)) => Severity::NeedsYou,
            _ if summary_of(cause) == Some(Summary::NeedsYou) => Severity::NeedsYou,
            _ => Severity::Degraded,
        }
    }
}

impl fmt::Display for Diagnosis {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Status(reason) => reason.fmt(f),
            other => write!(f, "{other:?}"),
        }
    }
}

fn is_main_service_down(app: &Object) -> bool {
    let services = || app.status()["services"].as_array().into_iter().flatten();
    let named = services().find(|service| service["name"] == app.spec()["mainService"]);
    let main = named.or_else(|| services().find(|service| service["type"] == "Service"));
    main.is_some_and(|main| main["summary"] != Summary::Ready.as_str())
}

/// Facts about a cause that texts can name.
pub(super) fn params(cause: &Object) -> Params {
    let facts = [
        ("image", text(&cause.spec()["reference"])),
        ("path", text(&cause.status()["path"]).or_else(|| text(&cause.spec()["path"]))),
        ("restarts", cause.status()["restarts"].as_i64().map(|count| count.to_string())),
        ("memoryBytes", memory_limit(cause).map(|bytes| bytes.to_string())),
    ];
    facts.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?))).collect()
}

/// In bytes.
pub(super) fn memory_limit(container: &Object) -> Option<i64> {
    let declared = container.spec()["resources"]["memoryLimit"].as_str();
    parse_bytes(declared.or(container.status()["limits"]["memoryLimit"].as_str())?).ok()
}
