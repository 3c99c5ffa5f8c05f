//! The container in which a caller may run a command.

use std::sync::Arc;

use axum::http::StatusCode;
use hearth_backends::Commands;
use hearth_backends::commands::Command;
use hearth_engine::{Key, Object};
use hearth_kinds::{App, Container, SYSTEM};
use hearth_meta::{Text, text};
use hearth_wire::ApiError;

use crate::http::apps::inside_app::{InsideApp, Work};
use crate::http::kubernetes_views::pods;
use crate::http::machine_backends;
use crate::http::state::ServerAccess;

const MAX_PROGRAM_CHARS: usize = 40;

pub(super) struct Target {
    pub(super) inside: InsideApp,
    pub(super) container: Arc<Object>,
    /// The ID in Docker.
    pub(super) id: String,
}

pub(super) fn conflict(message: Text) -> ApiError {
    ApiError::new(StatusCode::CONFLICT, "Conflict", message)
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
                text!(CommandOutsideApp, "{name} is not part of an app, so you cannot run commands in it"),
            )
        })?;
        let id = container.status_of::<Container>().and_then(|status| status.container_id.clone());
        let inside = InsideApp { access, app, work: Work::Command };
        let target = Self { inside, container, id: id.unwrap_or_default() };
        target.inside.check().await?;
        if target.container.spec_of::<Container>().is_some_and(|spec| spec.replicas.is_some()) {
            return Err(conflict(text!(
                ReplicasRunNoCommands,
                "{service} runs as replicas, which do not support running commands",
                service = pods::container_name(&target.container)
            )));
        }
        Ok(target)
    }

    pub(super) fn check_running(&self) -> Result<(), ApiError> {
        let (service, app) = (pods::container_name(&self.container), self.inside.app.name());
        let status = self.container.status_of::<Container>();
        if self.id.is_empty() || status.and_then(|status| status.state.as_deref()) != Some("running") {
            return Err(conflict(text!(
                ServiceNeedsOneOff,
                "{service} is not running; use a one-off container, with `hearth run {app} --service {service}`"
            )));
        }
        self.inside.check_current()
    }

    pub(super) fn commands(&self) -> Result<Arc<dyn Commands>, ApiError> {
        Ok(machine_backends::backends(&self.inside.access, self.container.node())?.commands)
    }

    /// Records only the program, since an argument may be a password.
    pub(super) async fn record(&self, command: &Command) -> Result<(), ApiError> {
        let first = command.words.first().and_then(|word| word.split_whitespace().next()).unwrap_or_default();
        let program = String::from_iter(first.chars().take_while(|it| *it != '=').take(MAX_PROGRAM_CHARS));
        self.inside.record(format!("{program} in {}", pods::container_name(&self.container))).await
    }

    /// Returns the reason once the caller may not have this command any more.
    pub(super) async fn lost(&self) -> ApiError {
        let (store, mut checked) = (self.inside.access.store(), self.inside.app.metadata.generation);
        let mut commits = store.watch_commits();
        let refused = async {
            loop {
                let generation = store.by_uid(self.inside.app.uid()).and_then(|app| app.metadata.generation);
                if generation != checked {
                    match self.inside.check().await {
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
        let ended = || {
            ApiError::unauthorized(text!(CommandSessionEnded, "the session ended or the server shut down"))
        };
        self.inside.access.caller().revoked.run_until_cancelled(refused).await.unwrap_or_else(ended)
    }
}
