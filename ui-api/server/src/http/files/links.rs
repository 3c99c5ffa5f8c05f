//! Links to files for people without an account.
//!
//! - `manage`: a person creates and revokes theirs. `validity`: whether a link works at this moment.
//! - `restored`: lists and re-enables the links that were restored from a backup.
//! - `page`: what a visitor's browser loads. `visits`: how it exchanges the secret for a cookie, and what that admits.
//! - `upload`: receives the files of visitors. `password`: hashes and checks the optional password.
//!
//! Downloads use the handlers of Files, with a Share that is narrowed to the link's path.

use std::sync::Arc;

use axum::extract::Request;
use axum::http::header::HOST;
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodRouter, delete, get, post, put};
use axum::{Extension, Router};
use hearth_api::files::PATH;
use hearth_engine::Store;
use hearth_kinds::exposure::LINKS_HOST;
use hearth_wire::ApiError;
use tokio_util::sync::CancellationToken;

use super::{archive, content};
use crate::auth::limits::Limits;
use crate::auth::sign_in::internal;
use crate::auth::sign_in::links::DashboardAddress;
use crate::credentials::hex;
use crate::http::state::ServerAuthorizer;

mod manage;
pub(in crate::http) mod page;
mod password;
pub(in crate::http) mod restored;
mod upload;
pub(in crate::http) mod validity;
pub(super) mod visits;

const VISITS: &str = "/hearth/v1/visits";
/// The secret of a link has 128 random bits, so a fast hash is enough.
const SECRET_BYTES: usize = 16;

/// What the handlers of links share. Clones share their state.
#[derive(Clone)]
pub(in crate::http) struct ShareLinks {
    store: Store,
    authorizer: ServerAuthorizer,
    limits: Limits,
    address: DashboardAddress,
    passwords: Arc<password::Passwords>,
    uploads: Arc<upload::Uploads>,
    /// Held between counting a person's links and adding one.
    creating: Arc<tokio::sync::Mutex<()>>,
}

impl ShareLinks {
    /// Also removes the links that have ended, until `closing` is cancelled.
    pub(in crate::http) fn start(
        store: Store,
        authorizer: ServerAuthorizer,
        limits: Limits,
        address: DashboardAddress,
        closing: CancellationToken,
    ) -> Self {
        tokio::spawn(validity::remove_ended(store.clone(), closing));
        let passwords = Arc::new(password::Passwords::new(store.clock().clone()));
        Self {
            store,
            authorizer,
            limits,
            address,
            passwords,
            uploads: Arc::default(),
            creating: Arc::default(),
        }
    }

    /// The paths for people with an account.
    pub(in crate::http) fn own_routes(&self) -> Router<ServerAuthorizer> {
        Router::new()
            .route(&format!("{PATH}/{{share}}/links"), get(manage::show_options).post(manage::create))
            .route("/hearth/v1/links/{namespace}/{name}", delete(manage::revoke))
            .route("/hearth/v1/links/{namespace}/{name}/enable", post(restored::enable))
            .layer(Extension(self.clone()))
    }

    /// The paths for visitors, who have no caller. It takes those handlers of Files that have a state of their own.
    pub(in crate::http) fn visitor_routes(
        &self,
        [entries, thumbnail, preview]: [MethodRouter<ServerAuthorizer>; 3],
    ) -> Router {
        let routes = [
            ("entries", entries),
            ("content", get(content::download)),
            ("archive", get(archive::download)),
            ("thumbnail", thumbnail),
            ("preview", preview),
            ("upload", put(upload::receive)),
        ];
        let mut router = Router::new().route(VISITS, post(visits::begin));
        for (name, route) in routes {
            let route = route.route_layer(from_fn_with_state(self.clone(), visits::admit));
            router = router.route(&format!("{VISITS}/{{id}}/{name}"), route);
        }
        router.layer(Extension(self.clone())).with_state(self.authorizer.clone())
    }
}

/// Whether it is one of the paths for visitors. It compares whole paths, since any other reaches the API or the dashboard.
pub(in crate::http) fn is_for_visitors(path: &str) -> bool {
    path == VISITS || visits::parse_path(path).is_some() || page::contains(path)
}

/// Whether visitors upload files at this path. The body is read only after the link has been checked.
pub(in crate::http) fn is_upload(path: &str) -> bool {
    visits::parse_path(path).is_some_and(|(_, verb)| verb == "upload")
}

/// Middleware that lets the name for links answer nothing else, also to visitors at home.
pub(in crate::http) async fn confine(request: Request, next: Next) -> Response {
    let host = request.headers().get(HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
    let label = host.split('.').next().unwrap_or_default();
    let is_links_name = label.eq_ignore_ascii_case(LINKS_HOST.trim_end_matches(".local"));
    if is_links_name && !is_for_visitors(request.uri().path()) {
        return ApiError::path_not_found().into_response();
    }
    next.run(request).await
}

fn random_hex(bytes: usize) -> Result<String, ApiError> {
    let mut random = vec![0; bytes];
    getrandom::fill(&mut random).map_err(internal)?;
    Ok(hex(&random))
}
