//! Side effects of replacing an app's images that its plan has to name: rebuilt indexes, and an outage of DNS.

use hearth_api::update::{ImageChange, VersionChange};
use hearth_controllers::apps::database::can_change_collation;
use hearth_engine::{Key, Store};
use hearth_kinds::image::DatabaseEngine;
use hearth_kinds::{App, Container, Power};
use hearth_meta::{Text, text};
use kube::ResourceExt;

/// The notes for a change after which the new images run on the current data.
pub(crate) fn about_collation(store: &Store, app: &App, change: &VersionChange) -> Vec<Text> {
    let note = |ImageChange { service, from, to }: &ImageChange| {
        if !can_change_collation(from.as_ref()?, to.as_ref()?, runs_postgres(store, app, service)) {
            return None;
        }
        // The job that dumps a shared database has the image of its server, so that server gets the new build too.
        let shared =
            app.spec.databases.iter().find(|it| service.strip_suffix("-data") == Some(it.name.as_str()));
        Some(match shared {
            Some(database) => text!(
                SharedIndexesMayBeRebuilt,
                "The shared PostgreSQL server of the database {name} restarts with a new image. If its base system has \
                 changed, Hearth first rebuilds the indexes, and all apps that use the server have to wait.",
                name = database.name
            ),
            None => text!(
                IndexesMayBeRebuilt,
                "If the new PostgreSQL image of {service} has another base system, Hearth rebuilds the indexes before the \
                 app starts, which makes the downtime longer."
            ),
        })
    };
    change.images.iter().filter(|_| !change.data.is_empty()).filter_map(note).collect()
}

pub(crate) fn about_dns(app: &App) -> Option<Text> {
    (app.spec.permissions.serves_dns() && app.spec.state == Power::Running).then(|| {
        text!(
            UpdateInterruptsDns,
            "DNS is interrupted until the app is ready again: devices that use it as their only DNS server can't reach \
             websites. Hearth pulls all images before it stops the app."
        )
    })
}

/// Recognizes PostgreSQL in an image of any name.
fn runs_postgres(store: &Store, app: &App, service: &str) -> bool {
    let find_engine = || {
        let name = &app.status.as_ref()?.services.iter().find(|it| it.name == service)?.container;
        let container = store.get(&Key::of::<Container>(app.namespace()?, name))?;
        Some(container.status_of::<Container>()?.database.as_ref()?.engine)
    };
    find_engine() == Some(DatabaseEngine::PostgreSQL)
}
