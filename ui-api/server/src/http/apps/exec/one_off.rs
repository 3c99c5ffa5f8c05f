//! Requests a one-off container from the App controller for one command, and withdraws the request afterwards.

use std::time::Duration;

use hearth_controllers::apps::app::OneOff;
use hearth_controllers::find_data_owner;
use hearth_engine::{Object, Store, WriteError, WriteOptions};
use hearth_kinds::Container;
use hearth_meta::labels::SERVICE;
use hearth_meta::{Summary, Text, text};
use hearth_wire::ApiError;

use super::target::{Target, conflict};
use crate::http::apps::inside_app::InsideApp;

const START_TIMEOUT: Duration = Duration::from_secs(60);

pub(super) struct OneOffContainer {
    inside: InsideApp,
    request: OneOff,
}

fn service_of(target: &Target) -> Option<&String> {
    target.container.metadata.labels.as_ref()?.get(SERVICE)
}

/// Fails at once if the App controller would not create the container now.
pub(super) fn check(target: &Target) -> Result<(), ApiError> {
    let (store, app) = (target.inside.access.store(), &target.inside.app);
    let name = app.name();
    if service_of(target).is_none() {
        let container = target.container.name();
        return Err(conflict(text!(
            OneOffNeedsService,
            "{container} is not one of the app's services; choose a service"
        )));
    }
    if crate::jobs::is_paused(store, app) {
        return Err(conflict(text!(
            OneOffWhilePaused,
            "Hearth creates no containers while {name} is paused; resume it, and try again"
        )));
    }
    if let Some(operation) = find_data_owner(store, app) {
        return Err(conflict(text!(
            OneOffWhileBusy,
            "{operation} is using the data of {name}; try again when it has finished"
        )));
    }
    target.inside.check_current()
}

impl OneOffContainer {
    pub(super) fn new(target: &Target) -> Self {
        let (service, requested_at) =
            (service_of(target).cloned().unwrap_or_default(), target.inside.access.store().clock().now());
        Self { inside: target.inside.clone(), request: OneOff { service, requested_at } }
    }

    fn store(&self) -> &Store {
        self.inside.access.store()
    }

    /// Returns the ID in Docker once the container is running.
    pub(super) async fn start(&self) -> Result<String, ApiError> {
        let not_started =
            |cause: Text| conflict(text!(OneOffNotStarted, "the one-off container did not start: {cause}"));
        self.write(true).await.map_err(|error| not_started(Text::detail(error)))?;
        let (store, app) = (self.store(), &self.inside.app);
        let (namespace, name) = (app.key().namespace, self.request.container_name(app.name()));
        let find_status = || store.find::<Container>(&namespace, &name)?.status.clone();
        let mut commits = store.watch_commits();
        let started = async {
            loop {
                let status = find_status().unwrap_or_default();
                match (status.container_id, status.common.summary) {
                    (Some(id), _) if status.state.as_deref() == Some("running") => return Some(id),
                    (_, Some(Summary::Failed | Summary::NeedsYou)) => return None,
                    _ => commits.changed().await.ok()?,
                }
            }
        };
        let Some(id) = store.clock().patient_timeout(START_TIMEOUT, started).await.flatten() else {
            let status = find_status().unwrap_or_default();
            return Err(not_started(match status.exit_code {
                Some(126 | 127) => text!(
                    OneOffNeedsSleep,
                    "the image has no `sleep` program, so it has no tools for debugging either"
                ),
                _ => status.common.message.unwrap_or_else(|| {
                    text!(
                        OneOffAppBusy,
                        "the app is busy; run `hearth why {app}` for details",
                        app = app.name()
                    )
                }),
            }));
        };
        // An admin may have granted the app a permission meanwhile, which the container has inherited.
        self.inside.check().await?;
        Ok(id)
    }

    pub(super) async fn remove(&self) {
        if let Err(error) = self.write(false).await {
            tracing::warn!(%error, app = self.inside.app.name(), "cannot remove a one-off container; it expires instead");
        }
    }

    /// Adds or removes the request. The caller's command is recorded separately.
    async fn write(&self, is_requested: bool) -> Result<(), WriteError> {
        let (request, uid, now) =
            (self.request.clone(), self.inside.app.uid().to_owned(), self.store().clock().now());
        let change = move |stored: &Object| {
            let mut requests = OneOff::list(&stored.metadata, now);
            requests.retain(|other| *other != request);
            requests.extend(is_requested.then(|| request.clone()));
            let mut new = stored.clone();
            OneOff::write(&requests, &mut new.metadata);
            if stored.uid() == uid { Ok(new) } else { Err(WriteError::NotFound(stored.key())) }
        };
        self.store().update(&self.inside.app.key(), &WriteOptions::controller("app"), change).await.map(drop)
    }
}
