//! Combines the routers of all areas with the middleware. [`hearth_api::endpoints`] declares the paths, and `hearth_wire`
//! serves the resources.

use std::path::Path;

use axum::middleware::{from_fn, from_fn_with_state, map_request_with_state};
use axum::routing::get;
use axum::{Extension, Router};
use hearth_api::endpoints::diagnose::{DownloadSupportBundle, Live, Watch};
use hearth_api::endpoints::machines::ConnectMachine;
use hearth_backends::Backends;
use hearth_backends::proxy::CHECK_PATH;
use hearth_engine::Store;
use hearth_wire::{ApiServer, multi_watch};

use super::files::links::{self as share_links, ShareLinks};
use super::live::{self, LiveState};
use super::middleware::outsiders::{self, Outsiders};
use super::middleware::refusals::{self, Refusals};
use super::middleware::{connection_close, pause_warnings, request_limits};
use super::state::{ProbeState, ServerAuthorizer};
use super::{
    apps, backups, dashboard, diagnose, files, kubernetes_views, machines, objects, overrides, storage, users,
};
use crate::auth::app_sessions::check;
use crate::auth::authentication::{self, Authenticator};
use crate::auth::sign_in::{SignInState, confirmation};
use crate::auth::tickets::{self, Tickets};
use crate::endpoint::Routes;
use crate::machine::links::Links;

pub(super) fn router(
    api: ApiServer,
    authorizer: ServerAuthorizer,
    store: Store,
    authenticator: Authenticator,
    (sign_in, links, backends): (SignInState, Option<Links>, Option<Backends>),
    data_dir: &Path,
) -> Router {
    let outsiders = Outsiders::new(store.clone(), authenticator.app_sessions.connections.clone());
    let (limits, tickets) = (authenticator.limits.clone(), Tickets::default());
    let address = sign_in.address.clone();
    let held_requests =
        super::held_requests::routes(store.clone(), backends.as_ref().map(|backends| backends.proxy.clone()));
    let file_links = ShareLinks::new(store.clone(), backends, authorizer.clone(), limits.clone(), address);
    let (files, visits) = files::routes(tickets.clone(), &file_links, data_dir);
    let live = LiveState {
        api: api.clone(),
        authorizer: authorizer.clone(),
        authenticator: authenticator.clone(),
        clock: store.clock().clone(),
    };
    let without_token = Router::new()
        // Browsers send no headers with a WebSocket, and a joined machine proves its key inside the connection.
        .hand_written::<Live, _>(live::connect)
        .with_state(live)
        .hand_written::<ConnectMachine, _>(machines::joining::connect)
        .with_state((links, limits.clone()))
        // The proxy checks each visitor of an app. This path is not part of the public API.
        .route(&format!("{CHECK_PATH}{{route}}"), get(check::answer))
        .with_state(authenticator.app_sessions.clone())
        .merge(users::anonymous_routes(&sign_in, &authenticator, data_dir))
        .merge(held_requests)
        .merge(visits);
    let endpoints = Router::new()
        .merge(apps::routes().layer(Extension(api.clone())))
        .merge(backups::routes())
        .merge(diagnose::routes())
        .merge(kubernetes_views::routes())
        .merge(machines::routes())
        .merge(objects::routes())
        .merge(overrides::routes())
        .merge(users::routes())
        .merge(storage::routes())
        .merge(files)
        .with_state(authorizer.clone())
        .merge(users::account_routes(&sign_in, &authenticator))
        .merge(diagnose::probes(ProbeState { store: store.clone(), closing: api.shutdown.clone() }))
        // Browsers allow few connections per host, so one stream carries all watches of a page.
        .merge(Router::new().hand_written::<Watch, _>(multi_watch).with_state(api.clone()))
        .layer((Extension(store.clone()), Extension(limits), Extension(authenticator.oidc.clone())))
        .fallback_service(hearth_wire::router(api));
    // A support bundle is made of the responses of the other paths.
    Router::new()
        .endpoint::<DownloadSupportBundle, _>(diagnose::support::download)
        .layer(Extension(endpoints.clone()))
        .with_state(authorizer)
        .merge(endpoints)
        .layer(from_fn_with_state(Refusals::new(store.clone()), refusals::record))
        .layer(from_fn(overrides::add_notices))
        .layer(from_fn_with_state(store.clone(), pause_warnings::add))
        .layer(map_request_with_state(sign_in, confirmation::redeem))
        .layer(from_fn_with_state(authenticator.clone(), authentication::authenticate))
        .merge(without_token)
        .layer(from_fn(dashboard::serve))
        .merge(share_links::page::routes())
        .layer(from_fn(share_links::confine))
        .layer(from_fn_with_state(authenticator, request_limits::enforce))
        .layer(map_request_with_state(tickets, tickets::redeem))
        .layer(from_fn(connection_close::close_after_early_refusal))
        .layer(from_fn_with_state(outsiders, outsiders::refuse))
}
