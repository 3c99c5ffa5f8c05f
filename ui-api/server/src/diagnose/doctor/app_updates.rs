//! Reports apps with automatic updates whose update has been waiting for weeks.

use hearth_api::doctor::Check;
use hearth_engine::Store;
use hearth_kinds::app::UpdatePolicy;
use hearth_kinds::{App, Power};
use hearth_meta::{ObjectRef, Timestamp, text};
use kube::ResourceExt;

/// Longer than a vacation with the server switched off.
const MAX_WAIT_DAYS: i64 = 21;

pub(super) fn check_waiting(store: &Store) -> Vec<Check> {
    let now = store.clock().now();
    store
        .all_of::<App>()
        .iter()
        .filter_map(|app| super::update_confirmation::check_app(app).or_else(|| check_app(app, now)))
        .collect()
}

fn check_app(app: &App, now: Timestamp) -> Option<Check> {
    let status = app.status.as_ref()?;
    let available = status.available.as_ref()?;
    let is_automatic = app.spec.updates.as_ref().is_some_and(|updates| updates.policy == UpdatePolicy::Auto);
    // A version that failed has an issue of its own, and one that was skipped is not expected to arrive.
    let is_held = available.version.is_none() && status.update.as_ref().is_some_and(|update| update.held);
    let days = now.duration_since(available.since.as_ref()?.0).as_hours() / 24;
    if !is_automatic || is_held || app.spec.state != Power::Running || days < MAX_WAIT_DAYS {
        return None;
    }
    let (namespace, name) = (app.namespace()?, app.name_any());
    let cause = available.message.clone().unwrap_or_else(|| {
        text!(UpdateWindowMissed, "The server must be on and the app healthy during the app's update window.")
    });
    let message = text!(
        AppUpdateWaiting,
        "an update of {name} has been waiting for more than {days} days, although automatic updates are on. {cause}",
        days = MAX_WAIT_DAYS
    );
    let next = text!(
        InstallWaitingUpdate,
        "review and install it on the app's Updates tab, or with `hearth upgrade {name} -n {namespace}`"
    );
    let affects = vec![ObjectRef::namespaced("App", namespace.as_str(), name.as_str())];
    let subject = format!("{namespace}/{name}");
    Some(Check { affects, ..Check::warning("app-update", message, next) }.about(subject.as_str()))
}
