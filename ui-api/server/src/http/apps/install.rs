//! Plans and carries out the installation of an app, with the rights of the caller. See [`crate::apps::install`].

use anyhow::Context;
use axum::extract::State;
use axum::http::StatusCode;
use axum::{Extension, Json};
use hearth_api::install::{Conflict, ConflictKind, InstallPlan, PlanRequest};
use hearth_controllers::apps::app::KeptApp;
use hearth_engine::controller::join_problems;
use hearth_engine::{Object, WriteError};
use hearth_kinds::App;
use hearth_meta::node::{ANY, MAIN};
use hearth_meta::{Problem, Text, labels, text};
use hearth_wire::{AccessRequest, ApiError, Caller};
use serde_json::json;

use super::{effect_preview, originals};
use crate::apps::effects;
use crate::apps::install::import::{self, Move};
use crate::apps::install::machines::Candidates;
use crate::apps::install::observe::{Observed, Observer};
use crate::apps::install::shares::NewShares;
use crate::apps::install::source::{self, Source, SourceError};
use crate::apps::install::{plan, save_secret, upgrade};
use crate::auth::active_user;
use crate::auth::limits::Peer;
use crate::endpoint::JsonBody;
use crate::http::state::{ServerAccess, ServerAuthorizer};
use crate::http::{machine_backends, machine_names};

pub(super) async fn preview(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    body: JsonBody<PlanRequest>,
) -> Result<Json<InstallPlan>, ApiError> {
    let (request, access) = authorize(&authorizer, &caller, body.parse()?)?;
    Ok(Json(prepare(&request, &access, None).await?.0))
}

/// The App is written last, so an interrupted request can be repeated.
pub(super) async fn create(
    State(authorizer): State<ServerAuthorizer>,
    Extension(caller): Extension<Caller>,
    peer: Option<Extension<Peer>>,
    body: JsonBody<PlanRequest>,
) -> Result<(StatusCode, Json<InstallPlan>), ApiError> {
    let (request, access) = authorize(&authorizer, &caller, body.parse()?)?;
    if request.upgrade {
        let message = text!(
            InstallUpgradeOnlyPlanned,
            "upgrade: only allowed for a plan; to upgrade, write the plan's Secret and App"
        );
        return Err(ApiError::bad_request(message));
    }
    let (plan, observed, moving, shares) =
        prepare(&request, &access, peer.and_then(|peer| peer.address())).await?;
    // The same request must not install the app a second time.
    if let Some(taken) = plan.conflicts.iter().find(|conflict| conflict.kind == ConflictKind::Name) {
        let message =
            text!(InstallNameTaken, "{app} is already installed; choose another name", app = taken.holder);
        return Err(ApiError::new(StatusCode::CONFLICT, "AlreadyExists", message));
    }
    if !plan.problems.is_empty() {
        return Err(rejection(&plan.problems));
    }
    for secret in &plan.secrets {
        let saved =
            save_secret(access.store(), secret, observed.has_secret, &access.write_options(false)).await;
        saved.map_err(|error| write_error(error, "Secret", &observed.secret_name, &access))?;
    }
    for share in shares.iter() {
        let saved = share.save(access.store(), &access.write_options(false)).await;
        saved.map_err(|(key, error)| write_error(error, &key.kind, &key.name, &access))?;
    }
    let failed = |error| write_error(error, "App", &observed.name, &access);
    if let Some(moving) = moving {
        moving.save(&plan, access.store(), &access.write_options(false)).await.map_err(failed)?;
    }
    let (store, app) = (access.store(), Object::from_typed(&plan.app));
    if let Some(removed) = &observed.removed {
        let node = plan.app.spec.node.as_deref().filter(|node| *node != ANY).unwrap_or(MAIN);
        let kept = load_kept_app(&access, node, &removed.uid).await.map_err(|error| unavailable(&error))?;
        kept.attach(store).await.map_err(failed)?;
        kept.allow_declared_version(store).await.map_err(|error| unavailable(&error.into()))?;
        store.reserve_uids(vec![(app.key(), removed.uid.clone())]).await.map_err(failed)?;
    }
    let created = store.create(app, &access.write_options(false)).await;
    if let Some(removed) = observed.removed.as_ref().filter(|_| created.is_err()) {
        // Otherwise any later App of this name would get the data unchecked.
        store.release_uid(&removed.uid).await.map_err(failed)?;
    }
    created.map_err(failed)?;
    Ok((StatusCode::CREATED, Json(plan)))
}

async fn load_kept_app(access: &ServerAccess, node: &str, uid: &str) -> anyhow::Result<KeptApp> {
    let backends = machine_backends::find_backends(access, node).map_err(anyhow::Error::msg)?;
    let kept = KeptApp::load(&backends, node, uid).await.context("reading the data of the removed app")?;
    kept.context("the data of the removed app was just deleted; start the installation again")
}

fn authorize(
    authorizer: &ServerAuthorizer,
    caller: &Caller,
    mut request: PlanRequest,
) -> Result<(PlanRequest, ServerAccess), ApiError> {
    if request.namespace.is_none() && !caller.is_allowed(&right_to_apps("create", request.namespace())) {
        // Members install into their own namespace.
        request.namespace = caller.grants.iter().find_map(|grant| grant.namespace.clone());
    }
    let namespace = request.namespace();
    let access = authorizer.authorize(caller, &right_to_apps("create", namespace))?;
    check_right_to_secrets(caller, namespace)?;
    if request.upgrade {
        caller.check(&right_to_apps("get", namespace))?;
    }
    // The server reaches addresses that members cannot, such as the databases of all apps.
    if request.url.is_some() && !caller.is_allowed(&right_to_apps("grant", namespace)) {
        let message = text!(
            InstallUrlNeedsAdmin,
            "only an admin can install from a URL; download the file and install it instead"
        );
        return Err(ApiError::new(StatusCode::FORBIDDEN, "Forbidden", message));
    }
    check_node(&request, &access)?;
    Ok((request, access))
}

fn check_node(request: &PlanRequest, access: &ServerAccess) -> Result<(), ApiError> {
    let Some(node) = request.node.as_deref().filter(|node| *node != MAIN) else { return Ok(()) };
    if !access.caller().is_allowed(&right_to_apps("grant", request.namespace())) {
        let message =
            text!(InstallMachineNeedsAdmin, "only an admin can choose which machine an app runs on");
        return Err(ApiError::new(StatusCode::FORBIDDEN, "Forbidden", message));
    }
    if request.import.is_some() || request.upgrade {
        let message =
            "cannot be chosen while an app is being imported or updated; use `hearth move` afterwards";
        return Err(rejection(&[Problem::new("node", message)]));
    }
    if node == ANY { Ok(()) } else { machine_names::check_exists(access, node) }
}

pub(super) fn check_right_to_secrets(caller: &Caller, namespace: &str) -> Result<(), ApiError> {
    for verb in ["get", "create", "update"] {
        caller.check(&AccessRequest::resource(verb, ("", "secrets", ""), namespace, ""))?;
    }
    Ok(())
}

/// A token may install apps with their permissions, and still lack these rights.
fn may_add_disks(caller: &Caller, namespace: &str) -> bool {
    let may_create = |plural: &str, namespace: &str| {
        caller.is_allowed(&AccessRequest::resource("create", (labels::GROUP, plural, ""), namespace, ""))
    };
    may_create("disks", "")
        && may_create("folders", namespace)
        && check_right_to_secrets(caller, labels::SYSTEM).is_ok()
}

pub(super) fn observer<'a>(access: &'a ServerAccess, namespace: &'a str) -> Observer<'a> {
    Observer {
        store: access.store(),
        backends: access.state().machine.as_ref().map(|machine| &machine.backends),
        joined: machine_backends::joined_machines(access),
        namespace,
        can_grant: access.caller().is_allowed(&right_to_apps("grant", namespace)),
    }
}

fn right_to_apps(verb: &str, namespace: &str) -> AccessRequest {
    AccessRequest::resource(verb, (labels::GROUP, "apps", ""), namespace, "")
}

async fn load_source(
    request: &PlanRequest,
    access: &ServerAccess,
) -> Result<(Source, Option<Move>), ApiError> {
    if let Some(import) = &request.import {
        return originals::load(import, request, access).await.map(|(source, moving)| (source, Some(moving)));
    }
    let lengths =
        [request.accept_loss.len(), request.pages.len(), request.host_names.len(), request.leave_out.len()];
    if request.main_port.is_some() || lengths != [0; 4] {
        let message = text!(
            InstallOptionsNeedImport,
            "mainPort, acceptLoss, pages, hostNames and leaveOut can only be used with import"
        );
        return Err(ApiError::bad_request(message));
    }
    match source::load(request, &access.state().catalog, access.store()).await {
        Ok(source) => Ok((source, None)),
        Err(SourceError::NotInCatalog(message)) => {
            Err(ApiError::new(StatusCode::NOT_FOUND, "NotFound", message))
        }
        Err(SourceError::Invalid(problems)) => Err(rejection(&problems)),
    }
}

async fn prepare(
    request: &PlanRequest,
    access: &ServerAccess,
    device: Option<std::net::IpAddr>,
) -> Result<(InstallPlan, Observed, Option<Move>, NewShares), ApiError> {
    let (store, (source, moving)) = (access.store(), load_source(request, access).await?);
    let observer = observer(access, request.namespace());
    let candidates = Candidates::read(&observer, &source, request).await;
    let proposal = candidates.propose().filter(|_| request.node.is_none());
    let request = &PlanRequest { node: request.node.clone().or(proposal.clone()), ..request.clone() };
    let observed = observer.observe(&source, request).await;
    let mut observed = observed.map_err(|error| unavailable(&error))?;
    observed.installer = active_user::uid_of_caller(access.caller()).map(|_| access.caller().name.clone());
    observed.device = device;
    moving.iter().for_each(|moving| moving.adjust(&mut observed));
    let mut shares = NewShares::find(&source, request, &mut observed, store);
    let mut plan = plan::plan(&source, request, &observed);
    shares.add_to(&mut plan, may_add_disks(access.caller(), request.namespace()));
    shares.dry_run(&mut plan, store, &access.write_options(true)).await;
    candidates.add_to(&mut plan, proposal.is_some());
    moving.iter().for_each(|moving| moving.complete(&mut plan, &observed));
    let is_new_file = source.catalog_name.is_none() && moving.is_none() && observed.earlier_spec().is_none();
    // Members do not learn what else runs on the machine.
    let may_import = access.caller().is_allowed(&AccessRequest::resource(
        "create",
        (labels::GROUP, "imports", ""),
        "",
        "",
    ));
    if let Some(backends) = observer.backends.filter(|_| is_new_file && may_import) {
        import::offer(backends, &source, &mut plan).await;
    }
    if request.digest.as_ref().is_some_and(|approved| *approved != plan.digest) {
        let message = text!(
            InstallPlanOutdated,
            "the package has changed since its plan was shown; start the installation again"
        );
        return Err(ApiError::new(StatusCode::CONFLICT, "Conflict", message));
    }
    if request.upgrade {
        let missing = || {
            let message = text!(
                UpgradeAppNotFound,
                "there is no app/{name}; install it before upgrading it",
                name = observed.name
            );
            ApiError::new(StatusCode::NOT_FOUND, "NotFound", message)
        };
        let installed = store.get(&Object::from_typed(&plan.app).key()).and_then(|app| app.typed().ok());
        upgrade::review_settings(&mut plan, &installed.ok_or_else(missing)?, request);
    } else if plan.problems.is_empty() {
        dry_run(&mut plan, &observed, access).await?;
    }
    Ok((plan, observed, moving, shares))
}

/// Adds what only the store and the controllers know: the app's address and effects, or why it would be rejected.
async fn dry_run(plan: &mut InstallPlan, observed: &Observed, access: &ServerAccess) -> Result<(), ApiError> {
    let name = &observed.name;
    match access.store().create(Object::from_typed(&plan.app), &access.write_options(true)).await {
        Ok(created) => {
            plan.app.spec.slug = created.spec_of::<App>().and_then(|spec| spec.slug.clone());
            match effects::of_new_app(&effect_preview(access), &created, observed.removed.is_some()).await {
                Ok(effects) => plan.effects = effects,
                Err(unavailable) => plan.effects_unknown = Some(unavailable.0.into()),
            }
        }
        Err(WriteError::Invalid(problems)) => plan.problems = problems,
        Err(error) => return Err(write_error(error, "App", name, access)),
    }
    plan.conflicts.extend(plan.app.spec.slug.iter().filter(|slug| *slug != name).map(|slug| Conflict {
        kind: ConflictKind::Address,
        requested: format!("{name}.local"),
        holder: "another app or this machine".to_owned(),
        proposed: format!("{slug}.local"),
    }));
    Ok(())
}

pub(in crate::http) fn write_error(
    error: WriteError,
    kind: &str,
    name: &str,
    access: &ServerAccess,
) -> ApiError {
    let kind = access.store().kind(kind);
    kind.map_or_else(ApiError::path_not_found, |kind| ApiError::from_write_error(error, kind, name))
}

pub(super) fn unavailable(error: &anyhow::Error) -> ApiError {
    ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "ServiceUnavailable", Text::detail(format!("{error:#}")))
}

pub(in crate::http) fn rejection(problems: &[Problem]) -> ApiError {
    ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "Invalid", join_problems(problems))
        .with_details(json!({ "causes": problems }))
}
