//! Finds the operations that currently need an app's data: backups, restores, imports, exports and migrations to
//! another machine (Moves). Each makes a *request*, such as "stop the app", which is derived from its stored object.
//! The parent module ranks the requests, so that only one operation controls the app at a time.

use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::app::UpdatePhase;
use hearth_kinds::backup::{Item, ItemPhase, Run};
use hearth_kinds::import::ImportPhase;
use hearth_kinds::r#move::MovePhase;
use hearth_kinds::{App, Backup, Import, Move, Restore};
use hearth_meta::labels::{EXPORTING_UNTIL, IMPORTED_BY};
use hearth_meta::{Resource, SignedDuration, Text, Timestamp};

use super::{Holder, Need, Request};
use crate::support::moves::{is_under_way, list_moves};
use crate::support::runs::{is_unfinished, run_of};
use crate::support::typed::ResourceExt;

/// How long an export keeps an app stopped unless the request is renewed. If the server is killed, the app starts again
/// after this time.
pub(crate) const EXPORT_LEASE: SignedDuration = SignedDuration::from_mins(10);

/// The requests for one app.
#[derive(Clone, Debug, Default)]
pub(crate) struct Requests(Vec<Request>);

impl Requests {
    /// Loads the requests for the App whose UID is `instance`. Updates, restarts and disk moves are not included,
    /// because the App controller runs them and adds their requests itself.
    pub(crate) fn load(store: &Store, instance: &str) -> Self {
        let Some(app) = store.by_uid(instance) else { return Self::default() };
        // The name under which Backups and Restores list this app.
        let item = Item::App { namespace: app.key().namespace, name: app.name().to_owned() }.to_string();
        let mut requests = Vec::new();
        for (query, holder) in [
            (Query::of::<Restore>(), Holder::Restore as fn(String) -> Holder),
            (Query::of::<Backup>(), Holder::Backup),
        ] {
            requests.extend(store.list(&query).items.iter().filter_map(|object| {
                let need = need_of_run(run_of(object).filter(|_| is_unfinished(object))?, &item, instance)?;
                Some(Request { holder: holder(object.name().to_owned()), need })
            }));
        }
        requests.extend(import_request(store, &app));
        requests.extend(export_request(store, &app));
        requests.extend(list_moves(store, instance).iter().filter_map(move_request));
        requests.extend(unreadable_request(store, &app));
        Self(requests)
    }

    /// Adds a request by `holder`, unless `need` is `None`.
    pub(crate) fn with(mut self, holder: Holder, need: Option<Need>) -> Self {
        self.0.extend(need.map(|need| Request { holder, need }));
        self
    }

    /// Returns the request with the highest priority. `stopped_for` is the App's `status.stoppedFor`, which names the
    /// operation that the app is already stopped for.
    pub(crate) fn first(&self, stopped_for: Option<&str>) -> Option<&Request> {
        self.0.iter().min_by_key(|request| request.rank(stopped_for))
    }

    /// Returns the operation that is working on the app's files. Moves to another disk or machine wait for it to end.
    pub(crate) fn find_file_user(&self) -> Option<&Holder> {
        self.0.iter().map(|request| &request.holder).filter(|holder| holder.uses_files()).min()
    }

    /// Whether an Import is still copying data into the app.
    pub(crate) fn is_importing(&self) -> bool {
        self.0.iter().any(|request| matches!(request.holder, Holder::Import(_)))
    }

    /// Whether the only operations on the app are backups that don't stop it.
    pub(crate) fn are_only_live_backups(&self) -> bool {
        self.0.iter().all(|it| matches!(it, Request { holder: Holder::Backup(_), need: Need::Share }))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// Names the operation that makes it unsafe for a user to edit the app's files now, if any. For example, a restore
/// would overwrite the edit, and an export might copy only part of it.
pub fn find_data_owner(store: &Store, app: &Object) -> Option<Text> {
    let update = app.status_of::<App>().and_then(|status| status.update.as_ref());
    let is_updating = update.is_some_and(|it| {
        !it.phase.is_finished() && !matches!(it.phase, UpdatePhase::Pulling | UpdatePhase::Trying)
    });
    let mut requests =
        Requests::load(store, app.uid()).with(Holder::Update, is_updating.then_some(Need::Control));
    // A backup of the running app doesn't block edits. It can upload for hours, while the app itself writes too.
    requests.0.retain(|it| !matches!(it, Request { holder: Holder::Backup(_), need: Need::Share }));
    requests.first(None).map(|request| request.holder.name())
}

impl Holder {
    pub(crate) fn of_move(record: &Move) -> Self {
        let name = record.name().to_owned();
        if record.phase() == MovePhase::Returning { Self::Return(name) } else { Self::Move(name) }
    }
}

/// Returns what a Backup or a Restore needs of the app. A run claims its current item from the start, since it may
/// download before the phase changes.
fn need_of_run(run: &Run, item: &str, instance: &str) -> Option<Need> {
    if run.items.iter().any(|held| held.phase.stops_app() && held.instance.as_deref() == Some(instance)) {
        return Some(Need::Stop);
    }
    run.current().filter(|(_, current)| current.item == item).map(|_| Need::Share)
}

/// Whether a Backup, a Restore or an Import has changed its requests.
pub(crate) fn has_changed(old: &Object, new: &Object) -> bool {
    let requests = |object: &Object| {
        let run = run_of(object).filter(|_| is_unfinished(object))?;
        let asking = run.items.iter().filter(|item| {
            item.phase.stops_app() || matches!(item.phase, ItemPhase::Preparing | ItemPhase::Freezing)
        });
        let asking = Vec::from_iter(asking.map(|item| (item.phase.stops_app(), item.instance.clone())));
        Some((run.current()?.1.item.clone(), asking))
    };
    requests(old) != requests(new) || old.status_differs::<Import, _>(new, |status| status.phase)
}

fn import_request(store: &Store, app: &Object) -> Option<Request> {
    let import = store.by_uid(app.annotation(IMPORTED_BY)?)?;
    let need = match import.status_of::<Import>()?.phase {
        ImportPhase::Copying => Need::Stop,
        ImportPhase::Starting => Need::Control,
        ImportPhase::Preparing | ImportPhase::Done | ImportPhase::Returning | ImportPhase::Returned => {
            return None;
        }
    };
    Some(Request { holder: Holder::Import(import.name().to_owned()), need })
}

/// An export is an annotation with a time, so it ends even if its command is killed.
fn export_request(store: &Store, app: &Object) -> Option<Request> {
    let until = app.annotation(EXPORTING_UNTIL)?.parse::<Timestamp>().ok()?;
    (store.age_of(until.checked_sub(EXPORT_LEASE).ok()?) < EXPORT_LEASE)
        .then(|| Request { holder: Holder::Export(app.name().to_owned()), need: Need::Stop })
}

fn move_request(record: &Move) -> Option<Request> {
    let need = match record.phase() {
        _ if !is_under_way(record) => return None,
        MovePhase::Stopping => Need::Stop,
        MovePhase::Finishing | MovePhase::Switching | MovePhase::Returning => Need::StayStopped,
        MovePhase::Starting => Need::Control,
        _ => Need::Share,
    };
    Some(Request { holder: Holder::of_move(record), need })
}

/// An operation whose object this release cannot read may be halfway through the data, so the app stays stopped for it.
fn unreadable_request(store: &Store, app: &Object) -> Option<Request> {
    fn is_unreadable<K: Resource>(store: &Store, namespace: &str, name: &str) -> bool {
        store.get(&Key::of::<K>(namespace, name)).is_some_and(|object| object.read::<K>().is_err())
    }
    let stopped_for = app.status_of::<App>()?.stopped_for.as_deref();
    let (namespace, name) = (app.key().namespace, stopped_for?.split_once('/')?.1);
    let holders = [Holder::Import, Holder::Restore, Holder::Backup, Holder::Move, Holder::Return];
    let holder = holders
        .map(|holder| holder(name.to_owned()))
        .into_iter()
        .find(|it| it.is_answered_by(stopped_for))?;
    let is_unknown = match holder {
        Holder::Import(_) => is_unreadable::<Import>(store, "", name),
        Holder::Restore(_) => is_unreadable::<Restore>(store, "", name),
        Holder::Backup(_) => is_unreadable::<Backup>(store, "", name),
        _ => is_unreadable::<Move>(store, &namespace, name),
    };
    is_unknown.then_some(Request { holder, need: Need::StayStopped })
}
