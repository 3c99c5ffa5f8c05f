//! The container in which a caller may run a command.
//!
//! A command is recorded as the caller's change of an annotation of the App. The store allows that to those who may change the
//! app's program, so the rule is the same by construction, and no command runs without its entry in the history.

use std::sync::Arc;

use axum::http::StatusCode;
use hearth_backends::Commands;
use hearth_backends::commands::Command;
use hearth_controllers::apps::app::has_revoked;
use hearth_engine::{Key, Object, WriteError};
use hearth_kinds::{App, Container, SYSTEM};
use hearth_meta::labels::LAST_COMMAND;
use hearth_meta::{KindInfo, Text, text};
use hearth_wire::{AccessRequest, ApiError};

use crate::http::kubernetes_views::pods;
use crate::http::placed;
use crate::http::state::ServerAccess;

const MAX_PROGRAM_CHARS: usize = 40;

pub(super) struct Target {
    pub(super) access: ServerAccess,
    app: Arc<Object>,
    container: Arc<Object>,
    /// The ID in Docker.
    pub(super) id: String,
}

impl Target {
    pub(super) async fn find(
        access: ServerAccess,
        namespace: &str,
        name: &str,
        service: Option<&str>,
    ) -> Result<Self, ApiError> {
        let store = access.store();
        let container = store.get(&Key::of::<Container>(namespace, name));
        let container = container.ok_or_else(|| ApiError::not_found(&pods::kind(), name))?;
        pods::check_container_name(&container, service)?;
        let app = container.owners().filter_map(|uid| store.by_uid(uid)).find(|owner| owner.is::<App>());
        let app = app.filter(|_| namespace != SYSTEM).ok_or_else(|| {
            ApiError::new(
                StatusCode::FORBIDDEN,
                "Forbidden",
                format!("{name} belongs to no app, so it runs no commands"),
            )
        })?;
        let id = container.status_of::<Container>().and_then(|status| status.container_id.clone());
        let target = Self { access, app, container, id: id.unwrap_or_default() };
        target.write(String::new(), true).await?;
        target.check_state()?;
        Ok(target)
    }

    fn app_kind(&self) -> Result<&KindInfo, ApiError> {
        self.access.store().kind("App").ok_or_else(ApiError::path_not_found)
    }

    fn right(&self, verb: &str) -> Result<AccessRequest, ApiError> {
        Ok(AccessRequest::for_kind(verb, self.app_kind()?, &self.app.key().namespace, self.app.name()))
    }

    fn check_state(&self) -> Result<(), ApiError> {
        let conflict = |message: Text| Err(ApiError::new(StatusCode::CONFLICT, "Conflict", message));
        let (service, app) = (pods::container_name(&self.container), self.app.name());
        let status = self.container.status_of::<Container>();
        if status.is_some_and(|status| !status.replicas.is_empty()) {
            return conflict(text!(ReplicasRunNoCommands, "{service} has replicas, which run no commands"));
        }
        if self.id.is_empty() || status.and_then(|status| status.state.as_deref()) != Some("running") {
            return conflict(text!(
                CommandNeedsRunningService,
                "{service} is not running; `hearth why {app}` says why"
            ));
        }
        if !self.is_current() && !self.access.caller().is_allowed(&self.right("grant")?) {
            return conflict(text!(
                CommandAwaitsSettings,
                "{app} does not run with its present settings yet; try again when it does"
            ));
        }
        Ok(())
    }

    /// A member can give a grant back, but its container has it until it is replaced, and the other services reach that.
    fn is_current(&self) -> bool {
        let dependents = self.access.store().dependents(self.app.uid());
        dependents.iter().filter(|child| child.is::<Container>()).all(|container| {
            let (common, specs) =
                (container.common(), container.spec_of::<Container>().zip(self.app.spec_of::<App>()));
            !container.is_terminating()
                && common.observed_generation == container.metadata.generation
                && common.differences.iter().all(|difference| difference.field == "spec.power")
                && specs.is_some_and(|(container, app)| !has_revoked(container, app))
        })
    }

    pub(super) fn commands(&self) -> Result<Arc<dyn Commands>, ApiError> {
        Ok(placed::backends(&self.access, self.container.node())?.commands)
    }

    /// Records only the program, since an argument may be a password.
    pub(super) async fn record(&self, command: &Command) -> Result<(), ApiError> {
        let first = command.words.first().and_then(|word| word.split_whitespace().next()).unwrap_or_default();
        let program = String::from_iter(first.chars().take_while(|it| *it != '=').take(MAX_PROGRAM_CHARS));
        self.write(format!("{program} in {}", pods::container_name(&self.container)), false).await
    }

    async fn write(&self, description: String, is_dry_run: bool) -> Result<(), ApiError> {
        self.access.caller().check(&self.right("update")?)?;
        let uid = self.app.uid().to_owned();
        let change = move |old: &Object| {
            // The number makes each value a change, without which the store would neither check nor record it.
            let last =
                old.annotation(LAST_COMMAND).and_then(|last| last.split_once(':')?.0.parse::<u64>().ok());
            let value = format!("{}: {description}", last.unwrap_or(0).wrapping_add(1));
            let mut new = old.clone();
            new.metadata.annotations.get_or_insert_default().insert(LAST_COMMAND.into(), value);
            if old.uid() == uid { Ok(new) } else { Err(WriteError::NotFound(old.key())) }
        };
        match self
            .access
            .store()
            .update(&self.app.key(), &self.access.write_options(is_dry_run), change)
            .await
        {
            Ok(_) => Ok(()),
            Err(WriteError::Forbidden(_)) => {
                let message = text!(
                    CommandNeedsAdmin,
                    "only an admin can run commands in {app}, since it has permissions or is on the internet",
                    app = self.app.name()
                );
                Err(ApiError::new(StatusCode::FORBIDDEN, "Forbidden", message))
            }
            Err(error) => Err(ApiError::from_write_error(error, self.app_kind()?, self.app.name())),
        }
    }

    /// Returns the reason once the caller may not have this command any more.
    pub(super) async fn lost(&self) -> ApiError {
        let (store, mut checked) = (self.access.store(), self.app.metadata.generation);
        let mut commits = store.watch_commits();
        let refused = async {
            loop {
                let generation = store.by_uid(self.app.uid()).and_then(|app| app.metadata.generation);
                if generation != checked {
                    match self.write(String::new(), true).await {
                        Err(error) if error.status_code() == StatusCode::FORBIDDEN => return error,
                        Err(_) => {}
                        Ok(()) => checked = generation,
                    }
                }
                if commits.changed().await.is_err() {
                    return ApiError::shutting_down();
                }
            }
        };
        let ended =
            || ApiError::unauthorized(text!(CommandSessionEnded, "the session or the server has ended"));
        self.access.caller().revoked.run_until_cancelled(refused).await.unwrap_or_else(ended)
    }
}
