//! Reads from the stored objects what each operation needs of an app.

use hearth_engine::{Object, Query, Store};
use hearth_kinds::backup::{Item, ItemPhase, ItemStatus, Run};
use hearth_kinds::import::ImportPhase;
use hearth_kinds::r#move::MovePhase;
use hearth_kinds::{Backup, Import, Move, Restore};
use hearth_meta::Timestamp;
use hearth_meta::labels::{EXPORTING_UNTIL, IMPORTED_BY};
use serde::Deserialize;

use super::{Holder, Need, Request};
use crate::support::moves::{is_under_way, list_moves};
use crate::support::typed::ResourceExt;

/// The requests for one app.
#[derive(Clone, Debug, Default)]
pub(crate) struct Requests(Vec<Request>);

impl Requests {
    /// The requests of the operations that have objects or annotations. The App controller adds its own.
    pub(crate) fn load(store: &Store, instance: &str) -> Self {
        let Some(app) = store.by_uid(instance) else { return Self::default() };
        let item = Item::App { namespace: app.key().namespace, name: app.name().to_owned() }.to_string();
        let mut requests = Vec::new();
        for (query, holder) in [
            (Query::of::<Restore>(), Holder::Restore as fn(String) -> Holder),
            (Query::of::<Backup>(), Holder::Backup),
        ] {
            requests.extend(store.list(&query).items.iter().filter_map(|object| {
                let need = need_of_run(&read_unfinished(object)?, &item, instance)?;
                Some(Request { holder: holder(object.name().to_owned()), need })
            }));
        }
        requests.extend(of_import(store, &app));
        requests.extend(of_export(&app, store.clock().now()));
        requests.extend(list_moves(store, instance).iter().filter_map(of_move));
        Self(requests)
    }

    pub(crate) fn with(mut self, holder: Holder, need: Option<Need>) -> Self {
        self.0.extend(need.map(|need| Request { holder, need }));
        self
    }

    /// The request that goes first. `answer` is the App's `status.stoppedFor`.
    pub(crate) fn first(&self, answer: Option<&str>) -> Option<&Request> {
        self.0.iter().min_by_key(|request| request.rank(answer))
    }

    /// The operation for whose end both moves wait, because it works on the app's files.
    pub(crate) fn find_file_user(&self) -> Option<&Holder> {
        self.0.iter().map(|request| &request.holder).filter(|holder| holder.uses_files()).min()
    }

    /// Whether the app is still getting the data of an original.
    pub(crate) fn is_moving_in(&self) -> bool {
        self.0.iter().any(|request| matches!(request.holder, Holder::Import(_)))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl Holder {
    pub(crate) fn of_move(record: &Move) -> Self {
        let name = record.name().to_owned();
        if record.phase() == MovePhase::Returning { Self::Return(name) } else { Self::Move(name) }
    }
}

/// Finished runs are not parsed, since a home keeps many and this runs for every App.
fn read_unfinished(run: &Object) -> Option<Run> {
    run.status()["finishedAt"].is_null().then(|| Run::deserialize(run.status()).ok()).flatten()
}

/// The item that a Backup or a Restore is at.
pub(crate) fn current_item(run: &Object) -> Option<ItemStatus> {
    read_unfinished(run)?.items.into_iter().find(|item| !item.phase.is_finished())
}

/// A run has its current item from the start, since it may download before the phase changes.
fn need_of_run(run: &Run, item: &str, instance: &str) -> Option<Need> {
    if run.items.iter().any(|held| held.phase.stops_app() && held.instance.as_deref() == Some(instance)) {
        return Some(Need::Stop);
    }
    run.current().filter(|(_, current)| current.item == item).map(|_| Need::Share)
}

/// Whether a Backup or a Restore asks something else of an app.
pub(crate) fn has_changed(old: &Object, new: &Object) -> bool {
    let requests = |object: &Object| {
        let run = read_unfinished(object)?;
        let asking =
            run.items.iter().filter(|item| item.phase.stops_app() || item.phase == ItemPhase::Preparing);
        let asking = Vec::from_iter(asking.map(|item| (item.phase.stops_app(), item.instance.clone())));
        Some((run.current()?.1.item.clone(), asking))
    };
    requests(old) != requests(new)
}

fn annotation<'a>(app: &'a Object, name: &str) -> Option<&'a String> {
    app.metadata.annotations.as_ref()?.get(name)
}

fn of_import(store: &Store, app: &Object) -> Option<Request> {
    let import = store.by_uid(annotation(app, IMPORTED_BY)?)?.typed::<Import>().ok()?;
    let need = match import.status.as_ref()?.phase {
        ImportPhase::Copying => Need::Stop,
        ImportPhase::Starting => Need::Control,
        ImportPhase::Preparing | ImportPhase::Done | ImportPhase::Returning | ImportPhase::Returned => {
            return None;
        }
    };
    Some(Request { holder: Holder::Import(import.name().to_owned()), need })
}

/// An export is an annotation with a time, so it ends even if its command is killed.
fn of_export(app: &Object, now: Timestamp) -> Option<Request> {
    let until = annotation(app, EXPORTING_UNTIL)?.parse::<Timestamp>().ok()?;
    (now < until).then(|| Request { holder: Holder::Export(app.name().to_owned()), need: Need::Stop })
}

fn of_move(record: &Move) -> Option<Request> {
    let need = match record.phase() {
        _ if !is_under_way(record) => return None,
        MovePhase::Stopping => Need::Stop,
        MovePhase::Finishing | MovePhase::Switching | MovePhase::Returning => Need::StayStopped,
        MovePhase::Starting => Need::Control,
        _ => Need::Share,
    };
    Some(Request { holder: Holder::of_move(record), need })
}
