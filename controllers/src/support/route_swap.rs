//! Frees the old addresses of a Route whose update was rejected. Two Routes that swap a hostname or a port would otherwise
//! block each other forever.

use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::route::ANY_PORT;
use hearth_kinds::{App, Route, RouteSpec};

/// Does nothing unless `declared` is a Route that exists.
pub(crate) async fn release_old_addresses(
    store: &Store,
    declared: &Object,
    options: &WriteOptions,
) -> Result<(), WriteError> {
    let key = declared.key();
    let Some(stored) = store.get(&key).filter(|stored| stored.kind == "Route") else { return Ok(()) };
    let (Some(old), Some(new)) = (stored.spec_of::<Route>(), declared.spec_of::<Route>()) else {
        return Ok(());
    };
    let is_given_up = new.port.is_some_and(|port| port != ANY_PORT) && new.port != old.port;
    if is_given_up && old.port.is_some_and(|port| is_declared_by_app(store, port)) {
        // A Route always has a port, so only its deletion frees that port. Its owner then creates it again.
        let preconditions = Preconditions { uid: Some(stored.uid().to_owned()), resource_version: None };
        return store.delete(Deletion { key, preconditions }, options).await.map(drop);
    }
    let hosts = new.hosts.clone();
    let release = move |spec: &mut RouteSpec| spec.hosts.retain(|host| hosts.contains(host));
    store.update_spec::<Route>(&key, options, release).await.map(drop)
}

fn is_declared_by_app(store: &Store, port: i32) -> bool {
    store.list(&Query::of::<App>()).items.iter().filter_map(|app| app.spec_of::<App>()).any(|spec| {
        spec.web_port == Some(port)
            || spec.pages.iter().any(|page| page.web_port.map(i32::from) == Some(port))
    })
}
