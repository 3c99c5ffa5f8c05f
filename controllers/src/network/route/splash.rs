//! Builds the placeholder pages that the proxy serves at the URL of an app that is starting, stopped or failed.
//!
//! They refresh automatically and load nothing else, so they work even while the server is down.

use hearth_backends::notice::Notice;
use hearth_backends::proxy::RouteAction;
use hearth_kinds::Route;
use hearth_kinds::route::Splash;
use hearth_meta::labels;

/// Returns the dashboard URL with the logs of the app that this proxy Route belongs to.
pub(super) fn logs_link(route: &Route, http_port: u16) -> Option<String> {
    let (namespace, app) =
        (route.metadata.namespace.as_ref()?, route.metadata.labels.as_ref()?.get(labels::APP)?);
    let port = if http_port == 80 { String::new() } else { format!(":{http_port}") };
    Some(format!("http://hearth.local{port}/apps/{namespace}/{app}/logs"))
}

/// Returns the proxy action that serves the page for this app state. Only the failure page links to the logs.
pub(super) fn page(title: &str, splash: Option<Splash>, logs: Option<&str>) -> RouteAction {
    let link = logs.filter(|_| splash == Some(Splash::Failed));
    RouteAction::StaticPage { status: 503, html: notice(splash).page(title, link) }
}

/// Returns the notice for this app state.
pub fn notice(splash: Option<Splash>) -> Notice {
    match splash.unwrap_or(Splash::Starting) {
        Splash::Starting => Notice::Starting,
        Splash::Updating => Notice::Updating,
        Splash::Stopped => Notice::Stopped,
        Splash::Failed => Notice::Failed,
    }
}
