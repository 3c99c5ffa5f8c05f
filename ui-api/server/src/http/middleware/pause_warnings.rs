//! Adds a `Warning` header about active pauses to every response. kubectl and `hearth` show it, so that users know why
//! nothing changes. The response to a change of a paused App also says that this change waits.

use axum::extract::{Request, State};
use axum::http::header::WARNING;
use axum::http::{HeaderValue, Method};
use axum::middleware::Next;
use axum::response::Response;
use hearth_api::PAUSED_UNTIL_HEADER;
use hearth_engine::pause::{self, Pause};
use hearth_engine::{Key, Store};
use hearth_kinds::App;
use hearth_meta::Timestamp;
use hearth_wire::{AccessRequest, Caller};

/// Middleware that adds the warnings about namespaces that the caller may see.
pub(in crate::http) async fn add(State(store): State<Store>, request: Request, next: Next) -> Response {
    let Some(caller) = request.extensions().get::<Caller>().cloned() else { return next.run(request).await };
    let app = find_changed_app(&request);
    let was_paused = app.as_ref().is_some_and(|app| find_own_pause(&store, app).is_some());
    let mut answer = next.run(request).await;
    if let Some(app) = app.filter(|_| answer.status().is_success()) {
        // The request that starts a pause waits for nothing.
        let own = find_own_pause(&store, &app).filter(|_| was_paused);
        report_deferral(&store, &app, own, &mut answer);
    }
    let is_visible = |pause: &Pause| {
        let request = AccessRequest::resource("get", ("", "namespaces", ""), "", &pause.namespace);
        pause.is_global || caller.is_allowed(&request)
    };
    for pause in pause::active_pauses(&store).into_iter().filter(is_visible) {
        if let Ok(value) = HeaderValue::from_str(&format!("299 - \"{}\"", describe(&pause))) {
            answer.headers_mut().append(WARNING, value);
        }
    }
    answer
}

fn find_changed_app(request: &Request) -> Option<Key> {
    let path = request.uri().path().strip_prefix("/apis/hearth.dev/v1/namespaces/")?;
    let (namespace, name) = path.split_once("/apps/")?;
    [Method::PATCH, Method::PUT].contains(request.method()).then(|| Key::of::<App>(namespace, name))
}

fn find_own_pause(store: &Store, app: &Key) -> Option<Timestamp> {
    pause::of_object(&*store.get(app)?, store.clock().now())
}

/// Says until when a change of an App waits. A pause of its namespace has a warning already.
fn report_deferral(store: &Store, app: &Key, own: Option<Timestamp>, response: &mut Response) {
    let until = own.max(pause::of_namespace(store, &app.namespace, store.clock().now()));
    let warning = own.map(|until| {
        let (name, until) = (&app.name, Timestamp::from_second(until.as_second()).unwrap_or(until));
        format!("299 - \"app/{name} is paused until {until}; changes and restarts wait until then; resume with hearth resume app/{name}\"")
    });
    for (header, text) in [(PAUSED_UNTIL_HEADER, until.map(|it| it.to_string())), ("warning", warning)] {
        if let Some(value) = text.and_then(|text| HeaderValue::from_str(&text).ok()) {
            response.headers_mut().append(header, value);
        }
    }
}

/// Describes a pause in one sentence without quotes, as the header requires.
pub(in crate::http) fn describe(pause: &Pause) -> String {
    let seconds = Timestamp::from_second(pause.until.as_second()).unwrap_or(pause.until);
    let (what, end) = if pause.is_global {
        ("everything is paused".to_owned(), "hearth resume --all".to_owned())
    } else {
        let name = &pause.namespace;
        (format!("everything in namespace {name} is paused"), format!("hearth resume namespace/{name}"))
    };
    format!(
        "{what} until {seconds}; nothing is changed or repaired until then, except to restrict access; resume with {end}"
    )
}
