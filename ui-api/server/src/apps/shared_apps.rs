//! Who may open an app, and what users see of the apps that they may open but not read.
//!
//! An App, its Containers and its events may contain passwords, so members get only a [`SharedApp`] of them.

use hearth_api::overview::{SharedApp, ShortcutTile};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::access::{Access, Audience};
use hearth_kinds::{App, HOUSEHOLD, Route, Shortcut, User};
use hearth_meta::labels;
use hearth_wire::{AccessRequest, Caller};

/// The setting of an App, a Shortcut or a Route; `None` if it is unreadable.
pub(crate) fn access_of(object: &Object) -> Option<Access> {
    let of_app = object.spec_of::<App>().map(|spec| &spec.access);
    let of_owner = of_app.or_else(|| Some(&object.spec_of::<Shortcut>()?.access));
    Some(of_owner.or_else(|| Some(&object.spec_of::<Route>()?.access))?.clone().unwrap_or_default())
}

/// The name of an App's package. One from a manifest is taken to be the package of its own name.
pub(crate) fn package_of(app: &Object) -> Option<&str> {
    let label = app.metadata.labels.as_ref().and_then(|all| all.get(labels::PACKAGE));
    Some(label.map_or(app.name(), String::as_str)).filter(|name| *name != super::install::OWN_FILE)
}

fn has_right(caller: &Caller, verb: &str, namespace: &str) -> bool {
    caller.is_allowed(&AccessRequest::resource(verb, (labels::GROUP, "apps", ""), namespace, ""))
}

/// The owner and admins can, since they could change the setting. But while somebody else sets the app up, they must
/// not become its administrator by accident.
pub(crate) fn can_open(store: &Store, caller: &Caller, object: &Object, access: &Access) -> bool {
    let can_change = || has_right(caller, "update", &object.key().namespace);
    if let Some(setup) = access.pending_setup() {
        let installer = setup.by.as_ref().filter(|name| can_sign_in(store, name));
        return installer.map_or_else(can_change, |name| *name == caller.name);
    }
    access.who != Audience::People || access.people.contains(&caller.name) || can_change()
}

/// A personal app that is open to everyone has accounts of its own; its owner has not shared it.
fn is_shared(app: &Object, access: &Access) -> bool {
    app.key().namespace == HOUSEHOLD || access.who != Audience::Everyone
}

/// Whether the caller may sign in inside the app, which gives them an account there.
pub(crate) fn can_enter(store: &Store, caller: &Caller, app: &Object) -> bool {
    access_of(app).is_some_and(|access| {
        can_open(store, caller, app, &access)
            && (is_shared(app, &access) || has_right(caller, "update", &app.key().namespace))
    })
}

fn can_sign_in(store: &Store, name: &str) -> bool {
    let user = store.get(&Key::of::<User>("", name));
    user.is_some_and(|user| !user.is_terminating() && user.spec_of::<User>().is_some_and(|spec| spec.enabled))
}

fn is_member(caller: &Caller) -> bool {
    let mut namespaces = caller.grants.iter().filter_map(|grant| grant.namespace.as_deref());
    namespaces.any(|namespace| has_right(caller, "update", namespace))
}

/// Empty for viewers, whose tokens are limited to their namespaces.
pub(crate) fn list(store: &Store, caller: &Caller) -> Vec<SharedApp> {
    if !is_member(caller) {
        return Vec::new();
    }
    store.list(&Query::of::<App>()).items.iter().filter_map(|app| shared_app(store, caller, app)).collect()
}

fn shared_app(store: &Store, caller: &Caller, app: &Object) -> Option<SharedApp> {
    let (key, access) = (app.key(), access_of(app)?);
    if !is_shared(app, &access)
        || !can_open(store, caller, app, &access)
        || has_right(caller, "get", &key.namespace)
    {
        return None;
    }
    let status = app.status_of::<App>()?;
    Some(SharedApp {
        namespace: key.namespace,
        name: key.name,
        display_name: app.annotation(labels::DISPLAY_NAME).map(str::to_owned),
        package: package_of(app).map(str::to_owned),
        url: status.url.clone()?,
        domain_url: status.domain_url.clone(),
        port: status.port.and_then(|port| port.try_into().ok()),
        secure_context: app.spec_of::<App>()?.secure_context,
        name_unpublished: status.name_unpublished,
        is_serving: status.is_available(),
    })
}

/// The Shortcuts on the caller's Home: those that they would see if each were an app. Only admins read the objects.
pub(crate) fn list_shortcuts(store: &Store, caller: &Caller) -> Vec<ShortcutTile> {
    let tile = |shortcut: &Object| {
        let (key, status) = (shortcut.key(), shortcut.status_of::<Shortcut>()?);
        let is_visible = is_member(caller) || has_right(caller, "update", &key.namespace);
        if !is_visible || shortcut.is_terminating() || !can_enter(store, caller, shortcut) {
            return None;
        }
        Some(ShortcutTile {
            display_name: shortcut
                .spec_of::<Shortcut>()?
                .display_name
                .clone()
                .unwrap_or_else(|| key.name.clone()),
            namespace: key.namespace,
            name: key.name,
            url: status.url.clone()?,
            domain_url: status.domain_url.clone(),
            port: status.port.and_then(|port| port.try_into().ok()),
            name_unpublished: status.name_unpublished,
        })
    };
    store.list(&Query::of::<Shortcut>()).items.iter().filter_map(|shortcut| tile(shortcut)).collect()
}
