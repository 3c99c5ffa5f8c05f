//! Every path of the server on one screen. Resources are served by `hearth_wire`; the other paths are here, each with the
//! reason why it is no resource.

use std::path::Path;

use axum::middleware::{from_fn, from_fn_with_state, map_request_with_state};
use axum::routing::{delete, get, post, put};
use axum::{Extension, Router};
use hearth_backends::proxy::CHECK_PATH;
use hearth_engine::Store;
use hearth_wire::{ApiServer, multi_watch};

use super::files::links::{self as share_links, ShareLinks};
use super::kubernetes_views::{metrics, nodes, pod_logs};
use super::live::{self, LiveState};
use super::outsiders::{self, Outsiders};
use super::refusals::{self, Refusals};
use super::state::{ProbeState, ServerAuthorizer};
use super::{
    app_updates, approvals, backup, backup_targets, connection_close, dashboard, diff, doctor, drift, export,
    former_names, history, install, logs, manifests, monitoring, new_token, notifications, oidc_clients,
    orphans, overview, packages, pause_warnings, recover, request_limits, restore_checklist, resync, shares,
    support, usage, usage_history,
};
use crate::auth::app_sessions::{check, codes};
use crate::auth::authentication::{self, Authenticator};
use crate::auth::oidc::{self, Provider};
use crate::auth::sessions;
use crate::auth::sign_in::{
    SignInState, account, confirmation, invites, links, passkeys, passwords, recovery, second_factor, setup,
    setup_restore, ways_in,
};
use crate::auth::tickets::{self, Tickets};
use crate::certificates::web_authority::{self, WebAuthority};
use crate::machine::links::Links;
use crate::paths;

/// Every path, behind authentication. Handlers that are not resources take [`Authorized`](super::state::Authorized), which
/// checks the right to their method and path, or ask `authorizer` for the right they need.
pub(super) fn router(
    api: ApiServer,
    authorizer: ServerAuthorizer,
    store: Store,
    authenticator: Authenticator,
    (sign_in, links): (SignInState, Option<Links>),
    data_dir: &Path,
) -> Router {
    let probe_state = ProbeState { store: store.clone(), closing: api.shutdown.clone() };
    let outsiders = Outsiders::new(store.clone());
    let probes = Router::new()
        // Liveness checks nothing on purpose: a restart repairs no disk and no Docker.
        .route("/healthz", get(monitoring::alive))
        .route("/livez", get(monitoring::alive))
        .route("/readyz", get(monitoring::ready))
        .with_state(probe_state);
    // Browsers allow few connections per host, so one stream carries all watches of a page.
    let multi_watch = Router::new().route("/hearth/v1/watch", get(multi_watch)).with_state(api.clone());
    // Both check the caller themselves: a sign-in has none yet, and browsers send no headers with a WebSocket.
    let clock = store.clock().clone();
    let live = LiveState {
        api: api.clone(),
        authorizer: authorizer.clone(),
        authenticator: authenticator.clone(),
        clock,
    };
    let own_authentication = sign_in_endpoints()
        .with_state(sign_in.clone())
        .route("/hearth/v1/live", get(live::connect))
        .with_state(live)
        // A joined machine proves its key inside the upgraded connection.
        .route("/hearth/v1/machines/{name}/link", get(super::joining::connect))
        .with_state((links, authenticator.limits.clone()));
    let tickets = Tickets::default();
    let (limits, address) = (authenticator.limits.clone(), sign_in.address.clone());
    let file_links =
        ShareLinks::start(store.clone(), authorizer.clone(), limits, address, api.shutdown.clone());
    let (files, visits) = super::files::routes(tickets.clone(), &file_links, data_dir);
    let exec = get(super::exec::connect).post(super::exec::connect);
    let endpoints = own_endpoints()
        .layer(from_fn(former_names::translate))
        // People's files are on the disks, and no objects.
        .merge(files)
        // The server chooses the secret of a link, and checks the right of its person.
        .merge(file_links.own_routes())
        .merge(machine_endpoints())
        // A command in an app is a connection, and no desired state.
        .route(
            "/api/v1/namespaces/{namespace}/pods/{name}/exec",
            exec.layer(Extension(authenticator.limits.clone())),
        )
        // An ordinary update would skip the password that a new device needs.
        .route(
            "/hearth/v1/devices/{namespace}/{name}/enable",
            post(restore_checklist::enable_device).layer(Extension(store.clone())),
        )
        .layer(Extension(authenticator.oidc.clone()))
        .with_state(authorizer.clone())
        // A part of objects that the caller may not read.
        .route(shares::SHARED_PATH, get(shares::list_shared).with_state(store.clone()))
        .route(hearth_api::phones::PATH, get(super::phones::show_offer))
        .merge(account_endpoints().layer(Extension(authenticator.oidc.clone())).with_state(sign_in.clone()))
        .merge(probes)
        .merge(multi_watch)
        .fallback_service(hearth_wire::router(api));
    // A file made of the responses of the other paths.
    let support_bundle = get(support::download).with_state(authorizer).layer(Extension(endpoints.clone()));
    let app_sessions = authenticator.app_sessions.clone();
    let provider = authenticator.oidc.clone();
    endpoints
        .route("/hearth/v1/support-bundle", support_bundle)
        // A secret, short-lived code with which a session opens an app.
        .route("/hearth/v1/app-codes", post(codes::create).with_state(app_sessions.clone()))
        // The same for the sign-in inside an app.
        .route("/hearth/oidc/codes", post(oidc::authorization::create_code).with_state(provider.clone()))
        .layer(from_fn_with_state(Refusals::new(store.clone()), refusals::record))
        .layer(from_fn_with_state(store, pause_warnings::add))
        .layer(map_request_with_state(sign_in, confirmation::redeem))
        .layer(from_fn_with_state(authenticator.clone(), authentication::authenticate))
        .merge(own_authentication)
        // The visitors of links have no account.
        .merge(visits)
        .merge(oidc_endpoints().with_state(provider))
        // The proxy asks about a visitor of an app.
        .route(&format!("{CHECK_PATH}{{route}}"), get(check::answer).with_state(app_sessions))
        // A public file, for devices that never sign in.
        .route(
            "/hearth/v1/authority.crt",
            get(web_authority::download).with_state(WebAuthority::new(data_dir)),
        )
        .layer(from_fn(dashboard::serve))
        .merge(share_links::page::routes())
        .layer(from_fn(share_links::confine))
        .layer(from_fn_with_state(authenticator, request_limits::enforce))
        .layer(map_request_with_state(tickets, tickets::redeem))
        .layer(from_fn(connection_close::close_after_early_refusal))
        .layer(from_fn_with_state(outsiders, outsiders::refuse))
}

fn own_endpoints() -> Router<ServerAuthorizer> {
    Router::new()
        // Prometheus reads only its own text format.
        .route("/metrics", get(monitoring::metrics))
        // Logs are streams that Hearth does not store.
        .route("/hearth/v1/namespaces/{namespace}/containers/{name}/logs", get(logs::stream))
        // In a status, everybody who sees the container could read it.
        .route("/hearth/v1/namespaces/{namespace}/containers/{name}/health", get(logs::health))
        // Its outages are no objects, and each caller gets another part.
        .route(crate::paths::PROBLEMS, get(overview::list_problems))
        // The audit log is append-only, so it is no resource that clients could change.
        .route("/hearth/v1/history", get(history::of_all_objects))
        .route("/hearth/v1/history/{plural}/{name}", get(history::of_cluster_object))
        .route("/hearth/v1/history/{plural}/{namespace}/{name}", get(history::of_namespaced_object))
        // The effects of a change that may never be stored.
        .route("/hearth/v1/diff", post(diff::preview))
        // What an installation would create; and the same carried out, with the data of a removed app.
        .route("/hearth/v1/plan", post(install::preview))
        .route("/hearth/v1/install", post(install::create))
        // Apps that run without Hearth have no objects.
        .route("/hearth/v1/originals", get(super::originals::list))
        // What an update or a rollback would do; and the same started, by a write to the App.
        .route("/hearth/v1/namespaces/{namespace}/apps/{name}/update", post(app_updates::update))
        .route("/hearth/v1/namespaces/{namespace}/apps/{name}/rollback", post(app_updates::roll_back))
        .route("/hearth/v1/namespaces/{namespace}/apps/{name}/export", post(export::hold))
        // The values that an app needs for OpenID Connect; the App and a generated secret are written together.
        .route(
            "/hearth/v1/namespaces/{namespace}/apps/{name}/oidc",
            get(oidc_clients::show).post(oidc_clients::enable),
        )
        // The agent keeps approvals, and checks the password.
        .route(paths::APPROVALS, post(approvals::create))
        // A read-only kind that is not stored.
        .route("/apis/hearth.dev/v1/packages", get(packages::serve))
        .route("/apis/hearth.dev/v1/packages/{name}", get(packages::serve))
        .route("/hearth/v1/package-translations/{language}", get(packages::list_translations))
        .route("/hearth/v1/packages/{name}/pictures/{picture}", get(packages::show_picture))
        // Decisions about one observed change, valid only while that change still exists.
        .route("/hearth/v1/drift/{plural}/{name}", post(drift::of_cluster_object))
        .route("/hearth/v1/drift/{plural}/{namespace}/{name}", post(drift::of_namespaced_object))
        // Counters of the controllers that are kept in memory only, and a resync of every object.
        .route("/hearth/v1/controllers", get(monitoring::controllers).post(resync::reconcile_all))
        // Derived from all objects, and different for each caller.
        .route("/hearth/v1/overview", get(overview::show))
        // Annotations of a User, which its person may not update. The overview contains them.
        .route("/hearth/v1/account/tiles", put(super::personal::order_tiles))
        .route("/hearth/v1/app-requests", post(super::personal::ask))
        .route("/hearth/v1/app-requests/{person}/{package}", delete(super::personal::remove_request))
        // Diagnosis runs on request; its result is not stored.
        .route("/hearth/v1/doctor", get(doctor::diagnose))
        .route("/hearth/v1/doctor/time", post(doctor::confirm_time))
        // Current CPU and memory use; in a status it would cause constant writes.
        .route("/hearth/v1/usage", get(usage::list))
        .route(crate::usage::MACHINE_PATH, get(usage_history::show_machine))
        .route(crate::usage::APPS_PATH, get(usage_history::list_apps))
        // The answer of the channel's server is wanted at once, and changes nothing.
        .route("/hearth/v1/notifications/{namespace}/{name}/test", post(notifications::test))
        .route("/hearth/v1/mail/test", post(notifications::test_mail_server))
        // What takes up the disk is measured on request.
        .route(crate::diagnose::disk_usage::PATH, get(super::disk_usage::show))
        // It follows from the free space, and is needed before there is a Share.
        .route("/hearth/v1/time-machine-size", get(shares::propose_size))
        // Who is connected changes too often for a status.
        .route(paths::SHARE_CONNECTIONS, get(shares::list_connections))
        // Whether the store can be trusted concerns all objects at once.
        .route("/hearth/v1/recover", get(recover::status).post(recover::accept))
        .route("/hearth/v1/recover/adopt", post(recover::adopt))
        .route("/hearth/v1/recover/instances/{uid}", delete(recover::delete_instance))
        // Orphans have no object that could carry the decision.
        .route("/hearth/v1/recover/orphans", post(orphans::decide))
        // The manifests folder is no object, and its removals concern many objects at once.
        .route("/hearth/v1/manifests", get(manifests::status).post(manifests::decide))
        // Read-only views for programs made for Kubernetes; nothing of them is stored.
        .route("/api/v1/namespaces/{namespace}/pods/{name}/log", get(pod_logs::stream))
        .route("/api/v1/nodes", get(nodes::serve))
        .route("/api/v1/nodes/{name}", get(nodes::serve))
        .route("/apis/metrics.k8s.io/v1beta1/{*path}", get(metrics::serve))
        // A backup of the whole server as one file, which contains every secret; and the copies of its store.
        .route("/hearth/v1/backup", get(backup::download))
        .route("/hearth/v1/copies", get(backup::list_copies))
        // Disks and backups are read from the machine and the target on request, and a key is in no object.
        .route("/hearth/v1/safety", get(backup_targets::assess))
        .route("/hearth/v1/safety/place", get(backup_targets::assess_place))
        .route("/hearth/v1/disks", get(backup_targets::list_disks))
        .route("/hearth/v1/backup-targets/{name}/backups", get(backup_targets::list_backups))
        .route("/hearth/v1/backup-targets/{name}/choice", get(backup_targets::show_choice))
        .route("/hearth/v1/backup-targets/{name}/files", get(backup_targets::list_files))
        .route("/hearth/v1/backup-targets/{name}/key", post(backup_targets::enter_key))
        .route("/hearth/v1/backup-targets/{name}/key/show", post(backup_targets::show_key))
        .route("/hearth/v1/backup-targets/{name}/key/confirm", post(backup_targets::confirm_key))
        .route(paths::RESTORE_CHECKLIST, get(restore_checklist::show).delete(restore_checklist::dismiss))
        .route("/hearth/v1/machines/{name}/recover", post(super::machine_recovery::recover))
        // The object has only the hash of the code's password.
        .route("/hearth/v1/backup-spaces/{name}/code", post(super::backup_spaces::create_code))
        // Drives are read on request, and the secrets of a Disk are in no object.
        .route(hearth_api::machines::PATH, get(super::machine_list::list))
        .route(hearth_api::storage::PATH, get(super::storage::show))
        .route(hearth_api::sleep::PATH, get(super::sleep::show))
        .route("/hearth/v1/storage/servers", get(super::storage::network::find_servers))
        .route("/hearth/v1/storage/shares", post(super::storage::network::list_shares))
        .route("/hearth/v1/storage/disks", post(super::storage::network::create))
        .route("/hearth/v1/storage/disks/{name}/account", post(super::storage::network::change_account))
        .route("/hearth/v1/storage/erase", post(super::storage::erase::create))
        .route("/hearth/v1/storage/disks/{name}/unlock", post(super::storage::unlock))
        .route("/hearth/v1/storage/disks/{name}/key/show", post(super::storage::show_key))
        .route("/hearth/v1/storage/disks/{name}/key/confirm", post(super::storage::confirm_key))
        // Creates a Token and returns its secret, which the object never contains.
        .route("/hearth/v1/tokens", post(new_token::create))
}

/// What the machine has is read on request, since no object need declare it. The actions are no desired state.
fn machine_endpoints() -> Router<ServerAuthorizer> {
    Router::new()
        .route(hearth_api::machine::PATH, get(super::machine::show))
        .route(hearth_api::line::PATH, get(super::line::show))
        .route("/hearth/v1/machines/{name}/token", post(super::joining::create_token))
        .route("/hearth/v1/machine/power", post(super::machine::shut_down))
        .route("/hearth/v1/machine/network-changes/{name}/confirm", post(super::machine::confirm))
        .route(hearth_api::machine::UPDATES_PATH, get(super::machine_updates::show))
        .route("/hearth/v1/machine/updates/check", post(super::machine_updates::check))
        .route("/hearth/v1/machine/updates/hearth", post(super::machine_updates::install))
        .route("/hearth/v1/machine/updates/security", post(super::machine_updates::install_security_updates))
}

/// The ways in, for visitors without a session. Passwords and codes are secret, and no objects that others could read.
fn sign_in_endpoints() -> Router<SignInState> {
    Router::new()
        .route("/hearth/v1/sign-in", get(setup::status))
        .route("/hearth/v1/setup", post(setup::create_first_admin))
        .route("/hearth/v1/setup/disks", post(setup_restore::list_disks))
        .route("/hearth/v1/setup/backups", post(setup_restore::list_backups))
        .route("/hearth/v1/setup/restore", post(setup_restore::start))
        .route("/hearth/v1/setup/restore/progress", post(setup_restore::show_progress))
        .route("/hearth/v1/session", post(passwords::sign_in))
        .route("/hearth/v1/login", post(passwords::log_in))
        .route("/hearth/v1/invite", post(invites::show))
        .route("/hearth/v1/invite/accept", post(invites::accept))
        .route("/hearth/v1/recovery", post(recovery::redeem))
        .route("/hearth/v1/passkey/challenge", post(passkeys::begin_sign_in))
        .route("/hearth/v1/passkey/session", post(passkeys::sign_in))
}

/// The protocol of OpenID Connect. Apps reach these paths too, and each handler checks its caller itself.
fn oidc_endpoints() -> Router<Provider> {
    Router::new()
        .route("/hearth/oidc/.well-known/openid-configuration", get(oidc::discovery::describe))
        .route("/hearth/oidc/keys", get(oidc::discovery::list_keys))
        .route("/hearth/oidc/token", post(oidc::exchange::issue))
        .route("/hearth/oidc/revoke", post(oidc::exchange::revoke))
        .route("/hearth/oidc/userinfo", get(oidc::claims::show).post(oidc::claims::show))
        .layer(from_fn(oidc::protocol::add_headers))
        .route("/hearth/oidc/authorize", get(oidc::authorization::begin).post(oidc::authorization::begin))
}

/// Credentials, and what belongs to the caller whatever their role. Each handler checks the caller itself.
fn account_endpoints() -> Router<SignInState> {
    Router::new()
        .route(paths::WHO_AM_I, get(account::who_am_i))
        .route("/hearth/v1/people", get(account::list_people))
        .route(
            "/hearth/v1/account",
            get(account::show).patch(account::change).post(setup::create_own_account),
        )
        .route("/hearth/v1/account/password", post(passwords::change))
        .route("/hearth/v1/account/confirmation", post(confirmation::create))
        .route("/hearth/v1/account/recovery-code", post(recovery::replace))
        .route("/hearth/v1/account/second-factor", post(second_factor::add))
        .route("/hearth/v1/account/second-factor/secret", post(second_factor::propose))
        .route("/hearth/v1/account/second-factor/remove", post(second_factor::remove))
        .route("/hearth/v1/account/passkey-challenge", post(passkeys::begin_adding))
        .route("/hearth/v1/account/passkeys", post(passkeys::add))
        .route("/hearth/v1/account/passkeys/{id}", delete(passkeys::remove))
        .route("/hearth/v1/sessions", get(sessions::list))
        .route("/hearth/v1/sessions/{id}", delete(sessions::end))
        .route("/hearth/v1/sign-in-links", post(links::create))
        .route("/hearth/v1/users/{name}/invite", post(invites::create))
        .route("/hearth/v1/users/{name}/access", get(ways_in::list))
        .route("/hearth/v1/users/{name}/access/{kind}/{id}", delete(ways_in::remove))
}
