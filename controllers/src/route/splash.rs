//! Pages that the proxy serves at the address of an app that is starting, stopped or failed.
//!
//! They refresh automatically and load nothing else, so they work even while the server does not.

use hearth_backends::proxy::RouteAction;
use hearth_kinds::Route;
use hearth_kinds::route::Splash;
use hearth_meta::labels;

const REFRESH_INTERVAL_SECONDS: u32 = 2;

/// The page of the dashboard with the logs of the app that a Route belongs to.
pub(super) fn logs_link(route: &Route, http_port: u16) -> Option<String> {
    let (namespace, app) =
        (route.metadata.namespace.as_ref()?, route.metadata.labels.as_ref()?.get(labels::APP)?);
    let port = if http_port == 80 { String::new() } else { format!(":{http_port}") };
    Some(format!("http://hearth.local{port}/apps/{namespace}/{app}/logs"))
}

pub(super) fn page(title: &str, splash: Option<Splash>, logs: Option<&str>) -> RouteAction {
    let (heading, text) = match splash.unwrap_or(Splash::Starting) {
        Splash::Starting => ("is starting", "This page opens the app as soon as it is ready."),
        Splash::Updating => ("is being updated", "This page opens the app as soon as it is back."),
        Splash::Stopped => ("is stopped", "You can start it again in Hearth."),
        Splash::Failed => ("is not running", "Open Hearth to see why. Hearth keeps trying to start it."),
    };
    let logs = logs.filter(|_| splash == Some(Splash::Failed));
    let link =
        logs.map(|url| format!("<p><a href=\"{}\">Read its logs</a></p>", escape(url))).unwrap_or_default();
    let title = escape(title);
    let html = format!(
        "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\">\
<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\
<meta http-equiv=\"refresh\" content=\"{REFRESH_INTERVAL_SECONDS}\"><title>{title} {heading}</title>\
<style>body{{font:18px/1.5 system-ui,sans-serif;display:grid;place-items:center;min-height:100vh;margin:0;\
color:#222;background:#faf7f2}}main{{text-align:center;padding:2rem}}\
@media(prefers-color-scheme:dark){{body{{color:#eee;background:#1c1a18}}}}</style></head>\
<body><main role=\"status\"><h1>{title} {heading}</h1><p>{text}</p>{link}</main></body></html>"
    );
    RouteAction::StaticPage { status: 503, html }
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
