//! Gives shared database servers the builds that an app's automatic update installs.
//!
//! A server follows its image's tag on its machine. An update that waits for a minimum age pulls a build by its digest
//! and leaves the tag alone, so it has to name that build for the server.

use hearth_engine::{Key, Object, Store, WriteError, WriteOptions};
use hearth_kinds::app::UpdateCandidate;
use hearth_kinds::database_server::{ServerBuild, name_on};
use hearth_kinds::revision::RevisionImage;
use hearth_kinds::{App, Container, DatabaseServer, Image, Revision, SYSTEM};
use hearth_meta::Timestamp;
use hearth_meta::labels::SERVER_BUILD;
use hearth_meta::node::node_of;

/// Requests the new `builds` for the servers of the app's databases. `candidates` are ordered from oldest to latest.
pub(super) async fn request_builds(
    store: &Store,
    app: &App,
    (builds, candidates): (&[RevisionImage], &[UpdateCandidate]),
    options: &WriteOptions,
) -> Result<(), WriteError> {
    for database in app.spec.databases.iter().filter(|it| it.engine.is_shared()) {
        let reference = database.engine.image(database.version);
        let is_requested = |candidate: &UpdateCandidate| {
            builds.iter().any(|build| build.reference == reference && build.digest == candidate.digest)
        };
        let of_image = candidates.iter().filter(|it| it.name == reference);
        let from_requested = Vec::from_iter(of_image.skip_while(|it| !is_requested(it)));
        let name = name_on(database.engine.server_name(database.version), node_of(&app.metadata));
        let Some(build) = choose_build(store, &name, &from_requested) else { continue };
        let change = move |stored: &Object| {
            let mut new = stored.clone();
            new.metadata.annotations.get_or_insert_default().insert(SERVER_BUILD.into(), build.annotation());
            Ok(new)
        };
        store.update(&Key::of::<DatabaseServer>("", &name), options, change).await?;
    }
    Ok(())
}

/// Returns the first of `candidates`, unless another app has already given the server that build or a later one.
fn choose_build(store: &Store, name: &str, candidates: &[&UpdateCandidate]) -> Option<ServerBuild> {
    let requested = candidates.first()?;
    let server = store.get(&Key::of::<DatabaseServer>("", name))?;
    let container = store.get(&Key::of::<Container>(SYSTEM, name))?;
    let image = store.get(&Key::of::<Image>("", &container.spec_of::<Container>()?.image.image))?;
    let tag_digest = image.status_of::<Image>()?.pinned_id()?.to_owned();
    let chosen = ServerBuild::chosen_digest(&server.metadata, &tag_digest);
    // A manual update may have pulled a build that no check has found yet.
    let is_pulled_since = chosen.is_none()
        && first_use(store, &tag_digest).is_some_and(|time| time > requested.first_seen_at.0);
    let present = chosen.as_ref().unwrap_or(&tag_digest);
    let is_newer = !is_pulled_since && candidates.iter().all(|it| it.digest != *present);
    is_newer.then(|| ServerBuild { digest: requested.digest.clone(), tag_digest })
}

/// Returns when an app first got this build.
fn first_use(store: &Store, digest: &str) -> Option<Timestamp> {
    let revisions = store.all_of::<Revision>();
    let users = revisions.iter().filter(|it| it.spec.images.iter().any(|image| image.digest == digest));
    users.filter_map(|it| it.metadata.creation_timestamp.as_ref().map(|time| time.0)).min()
}
