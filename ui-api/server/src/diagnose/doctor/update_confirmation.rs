//! Reports apps with automatic updates whose package requires a user to confirm the next update.

use hearth_api::doctor::Check;
use hearth_kinds::App;
use hearth_kinds::app::UpdatePolicy;
use hearth_meta::{ObjectRef, text};
use kube::ResourceExt;

/// The issue is raised at once, because waiting does not resolve it.
pub(super) fn check_app(app: &App) -> Option<Check> {
    let available = app.status.as_ref()?.available.as_ref()?;
    if !available.needs_confirmation || app.spec.updates.as_ref()?.policy != UpdatePolicy::Auto {
        return None;
    }
    let (namespace, name) = (app.namespace()?, app.name_any());
    let message = text!(
        AppUpdateUnconfirmed,
        "automatic updates of {name} are on hold, because its next update needs your confirmation"
    );
    let next = text!(
        ConfirmHeldUpdate,
        "read what to do first in the update plan, on the app's Updates tab or with `hearth upgrade {name} -n {namespace}`"
    );
    let affects = vec![ObjectRef::namespaced("App", namespace.as_str(), name.as_str())];
    let subject = format!("{namespace}/{name}");
    Some(Check { affects, ..Check::warning("app-update", message, next) }.about(subject.as_str()))
}
