//! Keeps an app that comes back from granting access to a later user with the same username. Deleting a user removes
//! the username from every installed app, but cannot change the record of a removed app, or a backup.

use hearth_engine::store::HistoryRow;
use hearth_engine::{Key, Object, Store, WriteError};
use hearth_kinds::{App, User};
use hearth_meta::Text;
use serde::Deserialize;

/// What happens to an app's users if the audit log doesn't have the app, and so cannot show who they were.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UnknownUsers {
    /// For an app that was installed when its spec was saved, so that the list was up to date.
    Keep,
    /// For an app that was removed earlier. Its owner and admins keep their access.
    Remove,
}

/// Returns `app` without the usernames whose user was deleted after getting access to it.
///
/// # Errors
/// If the audit log cannot be read.
pub async fn remove_former_users(
    store: &Store,
    app: &Object,
    unknown: UnknownUsers,
) -> Result<Object, WriteError> {
    let Some(access) = app.spec_of::<App>().and_then(|spec| spec.access.clone()) else {
        return Ok(app.clone());
    };
    let key = app.key();
    let mut history = store.history(&key).await?;
    history.retain(|row| row.uid == app.uid() && row.spec.is_object());
    let mut former = Vec::new();
    for name in access.people.into_iter().chain(access.setup.and_then(|setup| setup.by)) {
        // The owner has access even without being listed.
        if name == key.namespace {
            continue;
        }
        let granted = find_grant(&history, &name);
        let changes = store.history(&Key::of::<User>("", name.as_str())).await?;
        let was_deleted = changes.iter().any(|row| row.verb == "delete" && row.resource_version > granted);
        if was_deleted || history.is_empty() && unknown == UnknownUsers::Remove {
            former.push(name);
        }
    }
    if former.is_empty() {
        return Ok(app.clone());
    }
    let restricted = app.with_spec::<App>(|spec| {
        let Some(access) = &mut spec.access else { return };
        access.people.retain(|name| !former.contains(name));
        if let Some(setup) = &mut access.setup {
            setup.by.take_if(|name| former.contains(&*name));
        }
    });
    restricted.map_err(|error| WriteError::Conflict(Text::detail(error)))
}

/// The fields of an App spec in the audit log that name users. The spec may be in an older format.
#[derive(Deserialize)]
struct PastSpec {
    access: Option<PastAccess>,
}

#[derive(Default, Deserialize)]
struct PastAccess {
    people: Option<Vec<String>>,
    setup: Option<PastSetup>,
}

#[derive(Deserialize)]
struct PastSetup {
    by: Option<String>,
}

/// Returns the resourceVersion since which the app's latest installation has named the user, or 0 if it doesn't.
fn find_grant(history: &[HistoryRow], name: &str) -> i64 {
    let installation = history.iter().rposition(|row| ["create", "restore"].contains(&row.verb.as_str()));
    let names_user = |row: &&HistoryRow| {
        let access = PastSpec::deserialize(&row.spec).ok().and_then(|spec| spec.access).unwrap_or_default();
        let mut users = access.people.into_iter().flatten().chain(access.setup.and_then(|setup| setup.by));
        users.any(|user| user == name)
    };
    let rows = history[installation.unwrap_or(0)..].iter().rev().take_while(names_user);
    rows.map(|row| row.resource_version).min().unwrap_or(0)
}
