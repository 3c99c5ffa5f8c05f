//! Checks the objects in the store, the controllers, the manifests folder, pauses and pending decisions.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;

use hearth_api::doctor::Check;
use hearth_api::manifests::ManifestsStatus;
use hearth_api::resource;
use hearth_engine::diagnostics::Diagnostics;
use hearth_engine::{Engine, Key, Object, Query, Store, pause};
use hearth_kinds::core::Namespace;
use hearth_kinds::home_network::Reach;
use hearth_kinds::{Container, ContainerStatus, GitSource, HOUSEHOLD, SYSTEM, User, UserRole};
use hearth_meta::{SignedDuration, Summary, Text, Timestamp, text};

/// Further objects are only counted.
pub(super) const MAX_NAMED: usize = 5;
const RECENT_CRASH: SignedDuration = SignedDuration::from_mins(10);

/// Only reports a proxy whose container is not ready.
pub(super) fn check_proxy_container(store: &Store) -> Option<Check> {
    let advice = text!(SeeWhyProxy, "run `hearth why container/caddy -n system` for details");
    let Some(caddy) = store.get(&Key::of::<Container>(SYSTEM, "caddy")) else {
        let next = text!(
            SeeProxyImage,
            "check the reverse proxy's image with `hearth get images`, and see `hearth events -n system`"
        );
        return Some(Check::failure(
            "edge",
            text!(
                ProxyNotCreated,
                "the reverse proxy has not been created yet, because its image is missing"
            ),
            next,
        ));
    };
    let (summary, message) = (
        caddy.common().summary.map_or("", Summary::as_str),
        caddy.common().message.clone().unwrap_or_default(),
    );
    (!caddy.is_ready()).then(|| {
        Check::failure(
            "edge",
            text!(AppsUnreachable, "apps are unreachable, because the reverse proxy is {summary}: {message}"),
            advice,
        )
    })
}

/// For a proxy that listens on this port.
pub(super) fn check_address(addresses: &[IpAddr], port: u16) -> Check {
    match addresses.first() {
        Some(address) => {
            Check::ok("edge", text!(AppsReachable, "apps are reachable at {address} on port {port}"))
        }
        None => Check::warning(
            "edge",
            text!(
                NoNetworkAddress,
                "other devices cannot reach apps, because no IP address was found for this machine"
            ),
            text!(
                CheckNetwork,
                "check the network cable or Wi-Fi, and the router; `ip address` lists the machine's IP addresses"
            ),
        ),
    }
}

/// Only reports an installation whose admins have not decided yet.
pub(super) fn check_reach(store: &Store) -> Option<Check> {
    let is_undecided = hearth_controllers::network::home::load(store).spec.reach == Reach::Undecided;
    is_undecided.then(|| {
        Check::warning(
            "reach",
            text!(ReachUndecided, "the dashboard, apps and shared folders accept connections from anywhere"),
            text!(
                DecideReach,
                "restrict access to the LAN with `hearth set homenetwork/home reach=Home`, or keep it open to \
                 the internet with `reach=Everybody`"
            ),
        )
    })
}

/// A home without users is run with root's link and with tokens.
pub(super) fn check_admins(store: &Store) -> Option<Check> {
    let stored = store.list(&Query::of::<User>()).items;
    let users = Vec::from_iter(stored.iter().filter_map(|user| user.typed::<User>().ok()));
    let has_password = |user: &User| user.status.as_ref().is_some_and(|status| status.has_password);
    let can_manage =
        |user: &User| user.is_active() && user.spec.role == UserRole::Admin && has_password(user);
    (users.iter().any(has_password) && !users.iter().any(can_manage)).then(|| {
        Check::warning(
            "admins",
            text!(
                NoAdminCanSignIn,
                "there is no enabled admin with a password, so no one can sign in to manage this server"
            ),
            text!(
                MakeAnAdmin,
                "run `sudo hearth dashboard` on the server, and make someone an admin under Users"
            ),
        )
    })
}

/// Finds the containers that are running again after repeated crashes, which their status does not show as a problem.
pub(super) fn check_crashes(store: &Store) -> Vec<Check> {
    let now = store.clock().now();
    let mut containers = store.list(&Query::of::<Container>()).items;
    containers
        .retain(|container| container.status_of::<Container>().is_some_and(|it| keeps_crashing(it, now)));
    // Users know an app, and not its containers.
    let owners = containers.into_iter().map(|container| {
        let owner = container.owners().find_map(|uid| store.by_uid(uid));
        owner.unwrap_or(container)
    });
    let owners = BTreeMap::from_iter(owners.map(|owner| (owner.key(), owner)));
    let check = |owner: &Object| {
        let name = format!("{}/{}", owner.kind.to_lowercase(), owner.name());
        let message = text!(CrashedRecently, "{name} has crashed repeatedly, and is running again");
        let next = text!(SeeCrashLogs, "see `hearth logs {name}{flag}`", flag = namespace_flag(owner));
        Check { affects: vec![owner.key().reference()], ..Check::warning("crashes", message, next) }
    };
    owners.values().map(Arc::as_ref).map(check).collect()
}

/// Between two crashes it may well be ready.
fn keeps_crashing(status: &ContainerStatus, now: Timestamp) -> bool {
    let is_recent =
        status.last_exit.as_ref().is_some_and(|exit| now.duration_since(exit.at.0).abs() < RECENT_CRASH);
    is_recent && status.restarts > Some(1) && status.state.as_deref() == Some("running")
}

pub(super) fn check_controllers(engine: &Engine) -> Check {
    let diagnostics = engine.diagnostics();
    let failing: Vec<&Diagnostics> = diagnostics.iter().filter(|controller| controller.failing > 0).collect();
    if failing.is_empty() {
        return Check::ok(
            "controllers",
            text!(AllControllersWork, "all {count} controllers are healthy", count = diagnostics.len()),
        );
    }
    let describe = |controller: &&Diagnostics| {
        let cause = controller.last_error.as_ref().map(Text::detail).unwrap_or_default();
        text!(FailingOfKind, "{count} of kind {kind}", count = controller.failing, kind = controller.kind)
            .followed_by(": ", cause)
    };
    let message =
        text!(ControllersFailing, "failing: {kinds}", kinds = Text::join(failing.iter().map(describe), "; "));
    Check::warning(
        "controllers",
        message,
        text!(ControllersRetry, "Hearth retries automatically; see `hearth get all -A`"),
    )
}

pub(super) fn check_manifests(status: &ManifestsStatus) -> Check {
    let name = &status.folder;
    let advice = text!(SeeConfigurationStatus, "see `hearth configuration status`");
    if let Some(reason) = &status.unreadable {
        return Check::failure(
            "manifests",
            text!(
                ManifestsUnreadable,
                "{name} could not be read completely: {reason}",
                reason = Text::detail(reason)
            ),
            advice,
        );
    }
    if let Some(problem) = status.problems.first() {
        let message = text!(
            ManifestProblems,
            "{name} has {count} problems, starting with: {problem}",
            count = status.problems.len(),
            problem = problem.to_text()
        );
        return Check::failure("manifests", message, advice);
    }
    if let Some(removal) = &status.pending_removal {
        return Check::warning("manifests", Text::detail(&removal.reason), advice);
    }
    if let Some(reason) = &status.watch_error {
        let message = text!(
            ManifestsUnwatched,
            "changes in {name} take up to a minute to be detected: {reason}",
            reason = Text::detail(reason)
        );
        return Check::warning("manifests", message, text!(MoveManifests, "move the folder to a local disk"));
    }
    Check::ok(
        "manifests",
        text!(
            ManifestsDeclare,
            "{name} declares {objects} objects in {files} files",
            objects = status.objects,
            files = status.files
        ),
    )
}

pub(super) fn check_pauses(store: &Store) -> Vec<Check> {
    let namespaces = pause::active_pauses(store).into_iter().map(|pause| {
        let (what, end) = if pause.is_global {
            (text!(Everything, "everything"), "hearth resume --all".to_owned())
        } else {
            let name = &pause.namespace;
            (
                text!(EverythingInNamespace, "everything in namespace {name}"),
                format!("hearth resume namespace/{name}"),
            )
        };
        let message = text!(
            PausedScope,
            "{what} is paused until {until}: no changes or repairs are made",
            until = pause.until
        );
        Check::warning("paused", message, text!(ResumeWith, "resume with `{end}`"))
    });
    let mut checks: Vec<Check> = namespaces.collect();
    let now = store.clock().now();
    checks.extend(store.all().iter().filter_map(|object| {
        let until = (!object.is::<Namespace>()).then(|| pause::of_object(object, now)).flatten()?;
        let name = format!("{}/{}", object.kind.to_lowercase(), object.name());
        let message = text!(ObjectPausedUntil, "{name} is paused until {until}");
        let next =
            text!(ResumeObject, "resume with `hearth resume {name}{flag}`", flag = namespace_flag(object));
        Some(Check { affects: vec![object.key().reference()], ..Check::warning("paused", message, next) })
    }));
    let sources = store.list(&Query::of::<GitSource>()).items;
    let suspended = sources.iter().filter(|it| it.spec_of::<GitSource>().is_some_and(|spec| spec.suspend));
    checks.extend(suspended.map(|source| {
        let name = source.name();
        let message =
            text!(GitSyncSuspended, "Git repository {name} is suspended, so new commits are not applied");
        let next = text!(ResumeWith, "resume with `{end}`", end = format!("hearth git resume {name}"));
        Check { affects: vec![source.key().reference()], ..Check::warning("paused", message, next) }
    }));
    checks
}

/// Removals of orphans that need a decision.
pub(super) fn check_orphans(engine: &Engine) -> Vec<Check> {
    let undecided = engine.orphans().into_iter().filter_map(|orphans| {
        let (reason, set) = (orphans.reason?, orphans.undecided?);
        let message = text!(
            OrphansNeedDecision,
            "{count} orphaned resources of kind {kind} need review: {reason}",
            count = set.items.len(),
            kind = orphans.kind,
            reason = Text::detail(reason)
        );
        Some(Check::warning(
            "question",
            message,
            text!(SeeConfigurationStatus, "see `hearth configuration status`"),
        ))
    });
    undecided.collect()
}

/// The `-n` option for a command about this object.
fn namespace_flag(object: &Object) -> String {
    resource::namespace_flag(object.metadata.namespace.as_deref(), HOUSEHOLD)
}

#[cfg(test)]
mod tests {
    use hearth_api::doctor::CheckStatus;
    use serde_json::json;

    use super::{check_address, keeps_crashing};

    #[test]
    fn only_recent_and_repeated_crashes_count() {
        for (restarts, at, expected) in [(4, "11:59", true), (4, "11:00", false), (1, "11:59", false)] {
            let last_exit = json!({ "at": format!("2030-01-01T{at}:00Z") });
            let status = json!({ "state": "running", "restarts": restarts, "lastExit": last_exit });
            let (status, now) =
                (serde_json::from_value(status).unwrap(), "2030-01-01T12:00:00Z".parse().unwrap());
            assert_eq!(keeps_crashing(&status, now), expected, "{restarts} restarts, last at {at}");
        }
    }

    #[test]
    fn machine_without_address_is_not_reachable() {
        assert_eq!(check_address(&[], 80).status, CheckStatus::Warning);
        assert_eq!(check_address(&[[192, 168, 1, 5].into()], 80).status, CheckStatus::Ok);
    }
}
