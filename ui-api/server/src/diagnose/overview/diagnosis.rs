//! Names a root cause. That is the reason of its status, unless users need a finer or a wider one.

use hearth_api::overview::{Diagnosis, Params, Severity};
use hearth_api::resource::Target;
use hearth_controllers::apps::image::is_unknown_image;
use hearth_engine::Object;
use hearth_kinds::app::AvailabilityReason;
use hearth_kinds::container::OUT_OF_MEMORY;
use hearth_kinds::{App, Container, Folder, HOUSEHOLD, HostFile, Image, Share, Volume};
use hearth_meta::quantity::parse_bytes;
use hearth_meta::{ObjectRef, Reason, Summary};

use super::causes::{needs_action, reason_of, summary_of};
use super::machines::{approving_machine, is_on_joined_machine};
use super::{is_system, ports};

pub fn diagnose(object: &Object) -> Option<Diagnosis> {
    let message = object.common().message.as_deref().unwrap_or_default();
    Some(match (reason_of(object)?, object.kind.as_str()) {
        (Reason::BackendUnavailable, "Container" | "Image" | "Network") => Diagnosis::DockerUnavailable,
        (Reason::BackendUnavailable, "Route") => Diagnosis::ProxyDown,
        (Reason::BackendUnavailable, "MdnsName") => Diagnosis::NamesUnavailable,
        (Reason::BackendUnavailable, "Share")
            if object.status_of::<Share>().is_some_and(|it| it.missing_package.is_some()) =>
        {
            Diagnosis::SambaUnavailable
        }
        (Reason::BackendUnavailable, "Share") => Diagnosis::SambaNotAnswering,
        (reason @ (Reason::ObserveOnly | Reason::Paused), _) => Diagnosis::Status(reason),
        (Reason::ApprovalRequired, _) if approving_machine(object).is_some() => Diagnosis::ApprovalOnMachine,
        // It is only blocked by another object if the proxy is the problem, and not the packet filter.
        (_, "HomeNetwork")
            if needs_action(object)
                && object.common().blocked_by.is_empty()
                && !Diagnosis::Status(reason_of(object)?).is_about_agent() =>
        {
            Diagnosis::PortsUnguarded
        }
        (_, "Container") if is_proxy(object) && needs_action(object) && !is_on_joined_machine(object) => {
            Diagnosis::ProxyDown
        }
        (_, "Container") if is_out_of_memory(object) => Diagnosis::OutOfMemory,
        (_, "Container") if let Some(diagnosis) = ports::diagnose(object) => diagnosis,
        (Reason::ImagePullFailed, _) if is_unknown_image(message) => Diagnosis::ImageUnknown,
        (reason, _) => Diagnosis::Status(reason),
    })
}

/// Shared databases run in the same namespace.
fn is_proxy(container: &Object) -> bool {
    is_system(container) && container.name() == "caddy"
}

fn is_out_of_memory(container: &Object) -> bool {
    container.common().conditions.iter().any(|condition| condition.type_ == OUT_OF_MEMORY)
}

/// The advice for a Container that has too little memory. The limit is a setting of its owner.
pub fn advise_on_memory(container: &Object) -> Option<String> {
    diagnose(container).filter(|diagnosis| *diagnosis == Diagnosis::OutOfMemory)?;
    let limit = container.status_of::<Container>()?.limits.memory_limit.as_ref()?;
    let mut reference = container.key().reference();
    if let Some(owner) = container.metadata.owner_references.iter().flatten().next() {
        (reference.kind, reference.name) = (owner.kind.clone(), owner.name.clone());
    }
    let target = Target::from_reference(&reference)?;
    let advice = "Raise the memory limit of LIMIT with `hearth set KIND/NAME resources.memoryLimit=SIZE`";
    Some(name_target(advice, &target).replace("LIMIT", limit))
}

fn name_target(advice: &str, target: &Target) -> String {
    advice.replace("KIND/NAME", &format!("{target}{}", target.namespace_flag(HOUSEHOLD)))
}

/// What to do on the command line.
#[expect(clippy::too_many_lines, reason = "it is a table with one row for each diagnosis")]
pub(super) fn advice(diagnosis: Diagnosis, cause: Option<&ObjectRef>) -> String {
    let advice = match diagnosis {
        Diagnosis::OutOfMemory => "Raise spec.resources.memoryLimit of the app",
        Diagnosis::ImageUnknown => "Correct the image name or tag",
        Diagnosis::WrongPort => "Change the configuration to the port that the app listens on",
        Diagnosis::LoopbackOnly => {
            "Configure the app to listen on 0.0.0.0, usually with a variable such as HOST or an option such as --host"
        }
        Diagnosis::AppUnavailable => {
            "Check `hearth logs KIND/NAME`; if the app listens on a different port, run `hearth set KIND/NAME mainPort=PORT`"
        }
        Diagnosis::DockerUnavailable => {
            "Start Docker with `systemctl start docker`; if it is already running, check the system load"
        }
        Diagnosis::DiskEjected => "Mount the disk with `hearth disk mount KIND/NAME`",
        Diagnosis::DiskRemoved => {
            "Add its drive under the same name, as `hearth disk list` shows; if the drive is lost, run `hearth backup \
             restore` for each folder and app"
        }
        Diagnosis::ProxyDown => "See why with `hearth why container/caddy -n system`",
        Diagnosis::NamesUnavailable => {
            "Start Avahi with `systemctl start avahi-daemon`; if it is already running, check the system load"
        }
        Diagnosis::SambaUnavailable => {
            "Run `apt-get install samba samba-vfs-modules` and `systemctl start smbd`"
        }
        Diagnosis::SambaNotAnswering => {
            "Start Samba with `systemctl start smbd`; if it is already running, check the system load"
        }
        Diagnosis::ReachUndecided => {
            "Allow only the LAN with `hearth set homenetwork/home reach=Home`, or also the internet with `reach=Everybody`"
        }
        Diagnosis::LanUndecided => {
            "Allow an app with `hearth set APP permissions.lan=true`, or block it with `permissions.lan=false`"
        }
        Diagnosis::PortsUndecided => {
            "Restrict the ports to the local network with `hearth set KIND/NAME \
             'metadata.annotations[hearth.dev/keep-ports-open]=false'`, or keep them open with `=true`"
        }
        Diagnosis::PortsUnguarded => {
            "Check that `iptables -t mangle -S` and `ip6tables -t mangle -S` work as root"
        }
        Diagnosis::MachineUnreachable => {
            "Check the machine's power and network connection; if it is lost, see `hearth machine recover --help`"
        }
        Diagnosis::ApprovalOnMachine => "Run `sudo hearth agent approve`",
        Diagnosis::GitSuspended => {
            "Once your apps are restored, run `hearth git resume NAME` and `hearth git adopt NAME`"
        }
        Diagnosis::CheckFailed => "Ask an admin",
        Diagnosis::ServerPaused => "Resume with `hearth resume --all`",
        Diagnosis::NamespacePaused => "Resume with `hearth resume KIND/NAME`",
        Diagnosis::UpgradeFailed => "Install another version, or run `sudo /usr/lib/hearth/launcher retry`",
        Diagnosis::UpdateRolledBack | Diagnosis::UpdateBlocked => {
            "Try again with `hearth upgrade KIND/NAME`, or skip this version with `hearth rollback KIND/NAME`"
        }
        Diagnosis::DeviceDisconnected => {
            "Plug the device in and check its cable, or remove it from the app's spec.permissions.devices"
        }
        Diagnosis::FilesLeftBehind => {
            "Move the files into the folder or change its path back. Dismiss this warning with `hearth set KIND/NAME \
             'metadata.annotations[hearth.dev/accepted]=ANSWER'`"
        }
        Diagnosis::NewerDataFound => {
            "Switch to that data with `hearth rollback KIND/NAME --to ANSWER`, or delete the snapshot if you do not need it"
        }
        Diagnosis::ReplacedDataKept => {
            "Return to that data with `hearth rollback KIND/NAME --to SNAPSHOT`, discard it with `hearth delete \
             snapshot/SNAPSHOT`, or keep it with `hearth set KIND/NAME 'metadata.annotations[hearth.dev/keep-snapshots]=ANSWER'`"
        }
        Diagnosis::ReplacedFilesKept => {
            "Discard them with `hearth backup discard ANSWER`, or keep them with `hearth set restore/ANSWER \
             'metadata.annotations[hearth.dev/accepted]=keep'`"
        }
        Diagnosis::FilesUnlisted => {
            "ANSWER Then dismiss this issue with `hearth set KIND/NAME 'metadata.annotations[hearth.dev/unlisted-files-since]-'`"
        }
        Diagnosis::Status(Reason::DiskFull) => {
            "Run `hearth disk` to see what is using the space, and delete what you do not need"
        }
        Diagnosis::Status(reason) => reason.fix(),
    };
    match cause.and_then(Target::from_reference) {
        Some(target) => name_target(advice, &target),
        None => advice.to_owned(),
    }
}

/// How bad the cause is for the object that users use.
pub(super) fn severity(diagnosis: Diagnosis, subject: &Object, cause: &Object) -> Severity {
    match (diagnosis, summary_of(subject)) {
        (Diagnosis::NamesUnavailable | Diagnosis::SambaUnavailable | Diagnosis::SambaNotAnswering, _) => {
            Severity::Degraded
        }
        (
            Diagnosis::DockerUnavailable | Diagnosis::ProxyDown | Diagnosis::Status(Reason::AgentUnavailable),
            _,
        ) => Severity::Failed,
        (
            Diagnosis::Status(
                Reason::DeviceMissing | Reason::DiskMissing | Reason::FolderMissing | Reason::NasUnreachable,
            ),
            _,
        ) => Severity::NeedsYou,
        (_, Some(Summary::Failed)) => Severity::Failed,
        (_, Some(Summary::Degraded)) if is_down(subject) => Severity::Failed,
        (_, Some(Summary::NeedsYou)) | (Diagnosis::WrongPort | Diagnosis::LoopbackOnly, _) => {
            Severity::NeedsYou
        }
        _ if summary_of(cause) == Some(Summary::NeedsYou) => Severity::NeedsYou,
        _ => Severity::Degraded,
    }
}

/// Whether an object is an App that should be available and is not.
pub(super) fn is_down(object: &Object) -> bool {
    let availability = object.status_of::<App>().and_then(|status| status.availability);
    availability.is_some_and(|it| {
        !it.is_available() && !it.is_maintenance() && it.reason != Some(AvailabilityReason::Stopped)
    })
}

/// Facts about a cause that texts can name.
pub(super) fn params(cause: &Object) -> Params {
    let path = (cause.status_of::<Folder>().and_then(|status| status.path.clone()))
        .or_else(|| cause.status_of::<HostFile>()?.path.clone())
        .or_else(|| cause.spec_of::<Folder>()?.path.clone())
        .or_else(|| Some(cause.spec_of::<Volume>()?.path.clone()));
    let facts = [
        ("image", cause.spec_of::<Image>().map(|spec| spec.reference.clone())),
        ("path", path),
        ("port", ports::expected_port(cause).map(|port| port.to_string())),
        (
            "listeningPorts",
            ports::listening(cause)
                .map(|found| Vec::from_iter(found.ports.iter().map(i32::to_string)).join(", ")),
        ),
        ("restarts", cause.status_of::<Container>().and_then(|status| Some(status.restarts?.to_string()))),
        ("memoryBytes", memory_limit(cause).map(|bytes| bytes.to_string())),
    ];
    facts.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?))).collect()
}

/// In bytes.
pub(super) fn memory_limit(container: &Object) -> Option<i64> {
    let declared = container.spec_of::<Container>()?.resources.memory_limit.as_ref();
    parse_bytes(declared.or_else(|| container.status_of::<Container>()?.limits.memory_limit.as_ref())?).ok()
}
