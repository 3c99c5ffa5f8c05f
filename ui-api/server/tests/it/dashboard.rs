//! Signing in with a browser, requests forged by other pages, and the dashboard's files and live connection.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use axum::http::StatusCode;
use futures::{SinkExt, StreamExt};
use hearth_engine::Clock;
use hearth_engine::clock::{ManualClock, SystemClock};
use hearth_server::http::ProxyAccess;
use http_body_util::BodyExt;
use hyper_util::rt::TokioIo;
use serde_json::{Value, json};
use tokio::net::UnixStream;
use tokio_tungstenite::tungstenite::{Error, Message};
use tokio_tungstenite::{WebSocketStream, client_async};

use super::test_server::{APPS, TestServer};

const HOME: &str = "hearth.local";

/// A browser that reaches the server through the proxy.
struct Browser<'a> {
    server: &'a TestServer,
    cookie: String,
    key: String,
}

pub(super) struct Answer {
    pub(super) code: StatusCode,
    headers: http::HeaderMap,
    pub(super) text: String,
}

type Headers<'a> = &'a [(&'a str, &'a str)];

async fn start() -> TestServer {
    start_with_clock(Arc::new(SystemClock::start())).await
}

pub(super) async fn start_with_clock(clock: Arc<dyn Clock>) -> TestServer {
    let server = TestServer::start_with_clock_and(clock, |options| {
        options.proxy = Some(ProxyAccess {
            https_port: 443,
            socket: options.data_dir.join("api.sock"),
            socket_mode: 0o600,
            port: 8080,
        });
    })
    .await;
    while !server.folder.path().join("api.sock").exists() {
        tokio::task::yield_now().await;
    }
    server
}

pub(super) async fn connect(folder: &Path) -> UnixStream {
    UnixStream::connect(folder.join("api.sock")).await.unwrap()
}

/// Sends a request as the proxy does.
pub(super) async fn send(
    server: &TestServer,
    request: (&str, &str),
    headers: Headers<'_>,
    body: Value,
) -> Answer {
    let stream = TokioIo::new(connect(server.folder.path()).await);
    let (mut sender, connection) = hyper::client::conn::http1::handshake(stream).await.unwrap();
    tokio::spawn(connection);
    let mut builder = http::Request::builder().method(request.0).uri(request.1);
    for (name, value) in headers {
        builder = builder.header(*name, *value);
    }
    let body = if body.is_null() { String::new() } else { body.to_string() };
    let answer = sender.send_request(builder.body(body).unwrap()).await.unwrap();
    let (parts, body) = answer.into_parts();
    let bytes = body.collect().await.unwrap().to_bytes();
    Answer { code: parts.status, headers: parts.headers, text: String::from_utf8_lossy(&bytes).into_owned() }
}

/// The code of a new link.
async fn new_code(server: &TestServer) -> String {
    let link = server.post("/hearth/v1/sign-in-links", &json!({})).await;
    let url = link.body["url"].as_str().unwrap().to_owned();
    let (address, code) = url.split_once("/#").unwrap();
    assert!(address.starts_with("http://") && address.ends_with(":8080"), "{url}");
    code.to_owned()
}

async fn exchange(server: &TestServer, origin: &str, code: &str) -> Answer {
    let headers =
        [("host", HOME), ("origin", origin), ("user-agent", "Mozilla/5.0 (Android 16) Firefox/150")];
    send(server, ("POST", "/hearth/v1/session"), &headers, json!({ "code": code })).await
}

async fn sign_in(server: &TestServer) -> Browser<'_> {
    let answer = exchange(server, "http://hearth.local", &new_code(server).await).await;
    assert_eq!(answer.code, StatusCode::OK, "{}", answer.text);
    let cookie = answer.headers["set-cookie"].to_str().unwrap();
    for part in ["HttpOnly", "SameSite=Lax", "Path=/"] {
        assert!(cookie.contains(part), "{cookie}");
    }
    assert!(!cookie.contains("Domain"), "other hosts must not get it: {cookie}");
    let key = serde_json::from_str::<Value>(&answer.text).unwrap()["key"].as_str().unwrap().to_owned();
    Browser { server, cookie: cookie.split(';').next().unwrap().to_owned(), key }
}

impl Browser<'_> {
    /// A request with both halves of the session.
    async fn send(&self, method: &str, path: &str, origin: Option<&str>, body: Value) -> Answer {
        let mut headers = vec![("host", HOME), ("cookie", &*self.cookie), ("hearth-session", &*self.key)];
        headers.extend([("content-type", "application/json")]);
        headers.extend(origin.map(|origin| ("origin", origin)));
        send(self.server, (method, path), &headers, body).await
    }

    async fn get(&self, path: &str) -> Answer {
        self.send("GET", path, None, Value::Null).await
    }

    async fn watch_apps(&self) -> WebSocketStream<UnixStream> {
        let mut socket = self.open_socket("http://hearth.local").await.unwrap();
        for message in
            [json!({ "session": self.key }), json!({ "subscribe": { "id": "apps", "of": "apps" } })]
        {
            socket.send(Message::text(message.to_string())).await.unwrap();
        }
        socket
    }

    async fn open_socket(&self, origin: &str) -> Result<WebSocketStream<UnixStream>, Error> {
        let stream = connect(self.server.folder.path()).await;
        let request = http::Request::builder()
            .uri("ws://hearth.local/hearth/v1/live")
            .header("host", HOME)
            .header("origin", origin)
            .header("cookie", &self.cookie)
            .header("connection", "Upgrade")
            .header("upgrade", "websocket")
            .header("sec-websocket-version", "13")
            .header("sec-websocket-key", "dGhlIHNhbXBsZSBub25jZQ==");
        client_async(request.body(()).unwrap(), stream).await.map(|(socket, _)| socket)
    }
}

/// The next event, without its object; `None` when the socket is closed.
async fn next_event(socket: &mut WebSocketStream<UnixStream>) -> Option<(String, String)> {
    let Some(Ok(Message::Text(text))) = socket.next().await else { return None };
    let event: Value = serde_json::from_str(&text).unwrap();
    Some((
        event["type"].as_str()?.to_owned(),
        event["object"]["metadata"]["name"].as_str().unwrap_or("").to_owned(),
    ))
}

#[tokio::test(flavor = "multi_thread")]
async fn link_signs_in_once_as_its_admin() {
    let server = start().await;
    let code = new_code(&server).await;
    let anna = server.create_user("anna", "Member", &["anna"]).await;
    assert_eq!(anna.post("/hearth/v1/sign-in-links", &json!({})).await.code, StatusCode::FORBIDDEN);
    // A page of another origin may know the code, but gets no session.
    for origin in ["http://photos.local", "http://hearth.local:8096", "https://hearth.local", "null"] {
        assert_eq!(exchange(&server, origin, &code).await.code, StatusCode::FORBIDDEN, "{origin}");
    }
    assert_eq!(exchange(&server, "http://hearth.local", &code).await.code, StatusCode::OK);
    assert_eq!(exchange(&server, "http://hearth.local", &code).await.code, StatusCode::UNAUTHORIZED);
    let browser = sign_in(&server).await;
    let me: Value = serde_json::from_str(&browser.get("/hearth/v1/whoami").await.text).unwrap();
    assert_eq!(me, json!({ "name": "admin", "role": "admin", "hasAccount": false, "namespaces": ["*"] }));
}

#[tokio::test(flavor = "multi_thread")]
async fn link_expires_after_ten_minutes() {
    let clock = ManualClock::new("2030-01-01T00:00:00Z".parse().unwrap());
    let server = start_with_clock(Arc::new(clock.clone())).await;
    let (early, late) = (new_code(&server).await, new_code(&server).await);
    clock.advance(Duration::from_secs(599));
    assert_eq!(exchange(&server, "http://hearth.local", &early).await.code, StatusCode::OK);
    clock.advance(Duration::from_secs(1));
    assert_eq!(exchange(&server, "http://hearth.local", &late).await.code, StatusCode::UNAUTHORIZED);
}

#[tokio::test(flavor = "multi_thread")]
async fn wrong_clock_neither_revives_nor_extends_a_session() {
    let year = |year: u32| format!("{year}-01-01T00:00:00Z").parse::<hearth_meta::Timestamp>().unwrap();
    let clock = ManualClock::new(year(2040));
    let server = start_with_clock(Arc::new(clock.clone())).await;
    let early = sign_in(&server).await;
    clock.set_wall(year(2030));
    assert_eq!(early.get("/hearth/v1/sessions").await.code, StatusCode::OK);
    clock.advance(Duration::from_hours(90 * 24));
    assert_eq!(early.get("/hearth/v1/sessions").await.code, StatusCode::UNAUTHORIZED);

    clock.set_wall(year(2020));
    assert_eq!(early.get("/hearth/v1/sessions").await.code, StatusCode::UNAUTHORIZED);
    assert_eq!(sign_in(&server).await.get("/hearth/v1/sessions").await.code, StatusCode::OK);
}

#[tokio::test(flavor = "multi_thread")]
async fn link_ends_with_token_that_created_it() {
    let server = start().await;
    let (browser, origin) = (sign_in(&server).await, Some("http://hearth.local"));
    let link = browser.send("POST", "/hearth/v1/sign-in-links", origin, json!({})).await;
    let link: Value = serde_json::from_str(&link.text).unwrap();
    let (_, code) = link["url"].as_str().unwrap().split_once("/#").unwrap();
    let mut socket = browser.watch_apps().await;
    assert!(next_event(&mut socket).await.is_some());
    let sessions = server.get("/hearth/v1/sessions").await.body;
    let path = format!("/hearth/v1/sessions/{}", sessions["items"][0]["id"].as_str().unwrap());
    browser.send("DELETE", &path, origin, Value::Null).await;
    while next_event(&mut socket).await.is_some() {}
    assert_eq!(exchange(&server, "http://hearth.local", code).await.code, StatusCode::UNAUTHORIZED);
}

#[tokio::test(flavor = "multi_thread")]
async fn limits_sockets_that_do_not_sign_in() {
    let server = start().await;
    let stranger = Browser { server: &server, cookie: "none=1".into(), key: String::new() };
    let mut sockets = Vec::new();
    while let Ok(socket) = stranger.open_socket("http://hearth.local").await {
        sockets.push(socket);
        assert!(sockets.len() < 100);
    }
    assert!(sockets.len() >= 12, "a browser may restore a dozen tabs at once");
}

/// Cookies ignore ports, so an app on another port of the same host gets the cookie and can make browsers send it.
#[tokio::test(flavor = "multi_thread")]
async fn refuses_forged_requests() {
    let server = start().await;
    let browser = sign_in(&server).await;
    assert_eq!(browser.get(APPS).await.code, StatusCode::OK);
    let with = async |headers: Headers<'_>| send(&server, ("GET", APPS), headers, Value::Null).await.code;
    let (cookie, key) = (("cookie", &*browser.cookie), ("hearth-session", &*browser.key));
    let host = ("host", HOME);
    assert_eq!(
        with(&[host]).await,
        StatusCode::UNAUTHORIZED,
        "the proxy's uid is root, which grants nothing"
    );
    assert_eq!(with(&[host, cookie]).await, StatusCode::UNAUTHORIZED, "only the cookie");
    assert_eq!(with(&[host, key]).await, StatusCode::UNAUTHORIZED, "only the key");
    let app = super::test_server::app("photos");
    for origin in [None, Some("http://photos.local"), Some("http://hearth.local:8096"), Some("null")] {
        let answer = browser.send("POST", APPS, origin, app.clone()).await;
        assert_eq!(answer.code, StatusCode::FORBIDDEN, "{origin:?}");
        if let Some(origin) = origin {
            assert!(browser.open_socket(origin).await.is_err(), "{origin}");
        }
    }
    let own = browser.send("POST", APPS, Some("http://hearth.local"), app).await;
    assert_eq!(own.code, StatusCode::CREATED, "{}", own.text);
}

#[tokio::test(flavor = "multi_thread")]
async fn sessions_survive_restarts_and_can_be_ended() {
    let server = start().await;
    let browser = sign_in(&server).await;
    let (cookie, key) = (browser.cookie.clone(), browser.key.clone());
    let server = server
        .restart_with(|options| {
            options.proxy = Some(ProxyAccess {
                https_port: 443,
                socket: options.data_dir.join("api.sock"),
                socket_mode: 0o600,
                port: 8080,
            });
        })
        .await;
    while UnixStream::connect(server.folder.path().join("api.sock")).await.is_err() {
        tokio::task::yield_now().await;
    }
    let browser = Browser { server: &server, cookie, key };
    let mut socket = browser.open_socket("http://hearth.local").await.unwrap();
    socket.send(Message::text(json!({ "session": browser.key }).to_string())).await.unwrap();
    let sessions: Value = serde_json::from_str(&browser.get("/hearth/v1/sessions").await.text).unwrap();
    let session = &sessions["items"][0];
    assert_eq!((&session["name"], &session["current"]), (&json!("Firefox on Android"), &json!(true)));
    let path = format!("/hearth/v1/sessions/{}", session["id"].as_str().unwrap());
    let ended = browser.send("DELETE", &path, Some("http://hearth.local"), Value::Null).await;
    assert_eq!(ended.code, StatusCode::NO_CONTENT, "{}", ended.text);
    assert_eq!(browser.get(APPS).await.code, StatusCode::UNAUTHORIZED);
    assert_eq!(next_event(&mut socket).await, None, "its live connection ends, too");
}

#[tokio::test(flavor = "multi_thread")]
async fn live_connection_carries_all_subscriptions() {
    let server = start().await;
    let browser = sign_in(&server).await;
    server.create_app("photos").await;
    let mut socket = browser.watch_apps().await;
    let event = |kind: &str, name: &str| Some((kind.to_owned(), name.to_owned()));
    assert_eq!(next_event(&mut socket).await, event("LIST", ""));
    assert_eq!(next_event(&mut socket).await, event("ADDED", "photos"));
    assert_eq!(next_event(&mut socket).await, event("BOOKMARK", ""));
    server.create_app("notes").await;
    assert_eq!(next_event(&mut socket).await, event("ADDED", "notes"));
    let unknown = json!({ "unsubscribe": { "id": "apps" }, "subscribe": { "id": "pets", "of": "pets" } });
    socket.send(Message::text(unknown.to_string())).await.unwrap();
    assert_eq!(next_event(&mut socket).await, event("ERROR", ""));
    // A key of somebody else closes the socket before anything is sent.
    let mut other = browser.open_socket("http://hearth.local").await.unwrap();
    other.send(Message::text(json!({ "session": "hearth_0" }).to_string())).await.unwrap();
    assert_eq!(next_event(&mut other).await, None);
}

#[tokio::test(flavor = "multi_thread")]
async fn serves_page_to_browsers_only() {
    let server = start().await;
    let get = async |path: &str, accept: &str| {
        send(&server, ("GET", path), &[("host", HOME), ("accept", accept)], Value::Null).await
    };
    let html = "text/html,application/xhtml+xml";
    for path in ["/", "/apps/household/photos", "/index.html"] {
        let page = get(path, html).await;
        assert_eq!(page.code, StatusCode::OK, "{path}");
        let policy = page.headers["content-security-policy"].to_str().unwrap();
        assert!(policy.contains("frame-ancestors 'none'") && policy.contains("'nonce-"), "{policy}");
        assert!(page.text.contains("<title>Hearth") && !page.text.contains("__CSP_NONCE__"), "{}", page.text);
    }
    for path in ["/apis/hearth.dev/v1/apps", "/api", "/hearth/v1/doctor", "/openapi/v3"] {
        assert_eq!(get(path, html).await.code, StatusCode::UNAUTHORIZED, "{path}");
    }
    assert_eq!(get("/assets/missing.js", "*/*").await.code, StatusCode::UNAUTHORIZED);
}
