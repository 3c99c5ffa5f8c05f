//! Renames an app. The App gets its new name in one write and keeps its UID, to which its data, databases and backups
//! belong. Its children follow: a child is *outdated* while its owner reference has the old name. An Image has no owner
//! reference, so its label counts.
//!
//! Children that hold data, an image or a port are renamed. Containers, networks and the like are deleted, and the app then
//! declares new ones as usual. Revisions and Snapshots keep their names, because the update journal refers to them.

use std::sync::Arc;

use hearth_engine::controller::{Desired, Plan, StepError, Wait};
use hearth_engine::{Key, Object, Store, WriteError, WriteOptions, pause};
use hearth_kinds::backup::Item;
use hearth_kinds::route::{RouteMode, Splash};
use hearth_kinds::{App, Backup, Container, Database, Image, Restore, Revision, Route, Snapshot, Volume};
use hearth_meta::labels::{APP, FORMER_NAME, SERVICE};
use hearth_meta::{Reason, Text, text};

use super::act::{with_declared_fields, write_failed};
use super::children::Children;
use super::record::owner;
use super::step::delete;
use super::teardown::has_dependents;
use super::{AppController, AppStep};
use crate::hold::Requests;
use crate::support::naming::{child_name, image_name};
use crate::support::runs::{run_of, unfinished};

/// Returns why the app cannot be renamed right now.
pub fn check_rename(store: &Store, app: &Object) -> Option<Text> {
    let (name, now) = (app.name(), store.clock().now());
    if pause::of_object(app, now).or(pause::of_namespace(store, &app.key().namespace, now)).is_some() {
        return Some(text!(RenameWhilePaused, "{name} is paused; resume it before you rename it"));
    }
    let update = app.status_of::<App>().and_then(|status| status.update.as_ref());
    // A backup or a restore lists its apps by name when it begins.
    let item = Item::App { namespace: app.key().namespace, name: name.to_owned() }.to_string();
    let lists_app =
        |run: Arc<Object>| run_of(&run).is_some_and(|run| run.items.iter().any(|it| it.item == item));
    let is_busy = update.is_some_and(|update| !update.phase.is_finished())
        || Requests::load(store, app.uid()).first(None).is_some()
        || unfinished::<Backup>(store).chain(unfinished::<Restore>(store)).any(lists_app);
    is_busy.then(|| {
        text!(
            RenameWhileBusy,
            "{name} is busy with an update, a backup or another operation, and can be renamed when that has finished"
        )
    })
}

/// Gives the App its new name. The App controller does the rest.
///
/// # Errors
/// If the name is invalid or taken, or the caller may not change the app's Compose file.
pub async fn rename(
    store: &Store,
    app: &Object,
    to: &str,
    options: &WriteOptions,
) -> Result<Arc<Object>, WriteError> {
    let note_name = |stored: &Object| {
        let mut new = stored.clone();
        new.metadata.annotations.get_or_insert_default().insert(FORMER_NAME.into(), stored.name().into());
        Ok(new)
    };
    store.rename((&app.key(), app.uid()), to, options, note_name).await
}

fn find_label<'a>(child: &'a Object, name: &str) -> Option<&'a str> {
    child.metadata.labels.as_ref()?.get(name).map(String::as_str)
}

/// Returns the app's name that an outdated child has.
fn find_old_name<'a>(desired: &Desired<App>, child: &'a Object) -> Option<&'a str> {
    let name = if child.is::<Image>() {
        find_label(child, APP)?
    } else {
        &child.metadata.owner_references.iter().flatten().find(|owner| owner.uid == desired.uid())?.name
    };
    (name != desired.name()).then_some(name)
}

/// The order in which outdated children are handled. The containers use the data and the networks.
fn rank(child: &Object) -> u8 {
    match child.kind.as_str() {
        "Route" => 0,
        "Volume" | "Database" | "Image" | "Revision" | "Snapshot" => 2,
        "Network" => 3,
        _ => 1,
    }
}

/// Returns `None` if no child is outdated.
pub(super) fn plan(desired: &Desired<App>, children: &Children) -> Option<Plan<AppStep>> {
    let all = children.all.iter().map(|child| child.object.as_ref());
    // A Snapshot may take long to delete, and nothing depends on that.
    let all = all.filter(|child| !(child.is::<Snapshot>() && child.is_terminating()));
    let mut outdated = Vec::from_iter(all.filter(|child| find_old_name(desired, child).is_some()));
    let first = outdated.iter().map(|child| rank(child)).min()?;
    outdated.retain(|child| rank(child) == first);
    let is_needed =
        |child: &Object| child.is::<Container>() && has_dependents(child.name(), &children.containers);
    let next = outdated.iter().filter(|child| !child.is_terminating() && !is_needed(child));
    let steps = Vec::from_iter(next.map(|child| follow(desired, child)));
    if !steps.is_empty() {
        return Some(Plan::steps(steps));
    }
    let message =
        text!(OldResourcesAwaited, "Waiting for the resources with the app's old name to be removed");
    let awaited = outdated.iter().map(|child| child.key().reference()).collect();
    Some(Plan::wait(Wait::new(Reason::Applying, message).on(awaited)))
}

fn follow(desired: &Desired<App>, child: &Object) -> AppStep {
    let keeps_name = child.is::<Revision>() || child.is::<Snapshot>();
    let new = if keeps_name { Some(child.clone()) } else { rename_child(desired, child) };
    let Some(mut new) = new else { return delete(&child.kind, &child.metadata) };
    if !new.is::<Image>() {
        new.metadata.owner_references = Some(vec![owner(desired.name(), desired.uid())]);
    }
    new.metadata.labels.get_or_insert_default().insert(APP.into(), desired.name().into());
    if new.name() == child.name() {
        AppStep::Apply(vec![new])
    } else {
        AppStep::RenameChild { from: child.name().to_owned(), child: Box::new(new) }
    }
}

/// Returns the child with its new name, or `None` if it is to be deleted.
fn rename_child(desired: &Desired<App>, child: &Object) -> Option<Object> {
    let (old, app) = (find_old_name(desired, child)?, desired.name());
    let (name, mut new) = if let Some(spec) = child.spec_of::<Volume>() {
        (child_name(app, &spec.path), child.clone())
    } else if let Some(spec) = child.spec_of::<Database>() {
        let part = format!("{}-{}", spec.host, spec.engine.server_name(spec.version));
        let moved = child.with_spec::<Database>(|spec| {
            app.clone_into(&mut spec.network);
            spec.container = spec.container.as_ref().map(|_| child_name(app, &spec.host));
        });
        (child_name(app, &part), moved.ok()?)
    } else if let Some(spec) = child.spec_of::<Image>() {
        (image_name(desired.namespace(), app, find_label(child, SERVICE)?, &spec.reference), child.clone())
    } else if child.is::<Route>() {
        let pages = desired.object.spec.pages.iter().map(|page| format!("page-{}", page.name));
        let mut names = pages.map(|page| (child_name(old, &page), child_name(app, &page)));
        let page = names.find(|(before, _)| before == child.name()).map(|(_, name)| name);
        let closed = child.with_spec::<Route>(|spec| {
            (spec.mode, spec.splash, spec.upstream) = (RouteMode::Splash, Some(Splash::Starting), None);
        });
        (page.or_else(|| (child.name() == old).then(|| app.to_owned()))?, closed.ok()?)
    } else {
        return None;
    };
    new.metadata.name = Some(name);
    Some(new)
}

impl AppController {
    pub(super) async fn rename_child(&self, from: &str, child: &Object) -> Result<(), StepError> {
        let (key, declared) = (Key { name: from.to_owned(), ..child.key() }, child.clone());
        let change = move |stored: &Object| Ok(with_declared_fields(stored, &declared));
        let options = WriteOptions::controller("app");
        match self.store.rename((&key, child.uid()), child.name(), &options, change).await {
            Ok(_) | Err(WriteError::NotFound(_)) => Ok(()),
            // The Image of a removed app that had the new name declares the same image.
            Err(WriteError::AlreadyExists(_)) if child.is::<Image>() => self.delete(key, child.uid()).await,
            Err(error) => Err(write_failed(error)),
        }
    }
}
