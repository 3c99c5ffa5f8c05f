//! Listeners, rate limits, and clients that are slow or stop reading.

use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use hearth_engine::clock::ManualClock;
use kube::config::{KubeConfigOptions, Kubeconfig};
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, UnixStream};
use tokio_rustls::TlsConnector;

use super::test_server::{TestServer, client, token_of};

const OWN: &str = "/apis/hearth.dev/v1/namespaces/anna/apps";

/// Sends a request over the UNIX socket, and returns the open connection.
async fn open(socket: &Path, path: &str, token: Option<&str>) -> UnixStream {
    let mut stream = UnixStream::connect(socket).await.unwrap();
    let token = token.map(|token| format!("Authorization: Bearer {token}\r\n")).unwrap_or_default();
    let request = format!("GET {path} HTTP/1.1\r\nHost: hearth\r\n{token}Connection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).await.unwrap();
    stream
}

/// Sends a request over the UNIX socket, and returns the complete response.
async fn ask(socket: &Path, path: &str, token: Option<&str>) -> String {
    let mut answer = String::new();
    open(socket, path, token).await.read_to_string(&mut answer).await.unwrap();
    answer
}

fn code(answer: &str) -> u16 {
    answer.split(' ').nth(1).and_then(|code| code.parse().ok()).unwrap_or_default()
}

/// Reads only the status code of a response.
pub(super) async fn code_of(stream: &mut UnixStream) -> u16 {
    let mut head = [0; 12];
    stream.read_exact(&mut head).await.unwrap();
    code(std::str::from_utf8(&head).unwrap())
}

#[tokio::test(flavor = "multi_thread")]
async fn only_root_uses_socket_without_token() {
    let server = TestServer::start().await;
    let socket = server.api.socket().unwrap().to_owned();
    assert_eq!(std::fs::metadata(&socket).unwrap().permissions().mode() & 0o777, 0o600);
    let is_root = rustix::process::geteuid().is_root();
    let answer = ask(&socket, "/apis/hearth.dev/v1/apps", None).await;
    assert_eq!(code(&answer), if is_root { 200 } else { 401 }, "{answer}");
    let wrong = ask(&socket, "/apis/hearth.dev/v1/apps", Some("hearth_0")).await;
    assert_eq!(code(&wrong), 401, "a wrong token is not root's: {wrong}");
    server.api.stop().await;
    assert!(!socket.exists(), "the socket is removed when the server stops");
}

#[tokio::test(flavor = "multi_thread")]
async fn lan_listener_has_its_own_certificate() {
    let server =
        TestServer::start_with(|options| options.lan_listen = Some(([127, 0, 0, 1], 0).into())).await;
    let address = server.api.lan_address().unwrap();
    assert_ne!(address, server.api.address());
    let mut file = Kubeconfig::read_from(server.api.kubeconfig()).unwrap();
    file.clusters[0].cluster.as_mut().unwrap().server = Some(format!("https://{address}"));
    let lan = client(file).await;
    assert!(lan.apiserver_version().await.is_ok());
    let made = std::fs::read_to_string(server.folder.path().join("pki/lan.pem")).unwrap();
    let names = made.lines().next().unwrap();
    assert!(names.contains(" 127.0.0.1 ") && !names.contains("localhost"), "{names}");
    let without = TestServer::start().await;
    assert!(without.api.lan_address().is_none() && !without.folder.path().join("pki/lan.pem").exists());
}

#[tokio::test(flavor = "multi_thread")]
async fn wrong_tokens_are_limited_without_blocking_others() {
    let clock = ManualClock::new("2030-01-01T00:00:00Z".parse().unwrap());
    let server = TestServer::start_with_clock(Arc::new(clock.clone())).await;
    let socket = server.api.socket().unwrap().to_owned();
    for _ in 0..30 {
        assert_eq!(code(&ask(&socket, "/apis", Some("hearth_guess")).await), 401);
    }
    let refused = ask(&socket, "/apis", Some("hearth_guess")).await;
    assert_eq!(code(&refused), 429, "{refused}");
    assert!(refused.to_lowercase().contains("retry-after: 2\r\n"), "{refused}");
    let body: serde_json::Value = serde_json::from_str(refused.split("\r\n\r\n").nth(1).unwrap()).unwrap();
    assert_eq!((&body["kind"], &body["reason"]), (&json!("Status"), &json!("TooManyRequests")));
    assert_eq!(body["details"]["retryAfterSeconds"], 2);
    assert_eq!(code(&ask(&socket, "/healthz", Some("hearth_guess")).await), 200, "what is open stays open");
    clock.advance(Duration::from_secs(2));
    assert_eq!(code(&ask(&socket, "/apis", Some("hearth_guess")).await), 401);
    assert_eq!(code(&ask(&socket, "/apis", Some("hearth_guess")).await), 429);
    // A valid token from the same address works.
    server.create_namespace("anna").await;
    server.create_user("anna", "Member", &["anna"]).await;
    assert_eq!(code(&ask(&socket, OWN, Some(&super::test_server::token_of("anna"))).await), 200);
}

/// Creates a member with her own namespace. Returns her token and the UNIX socket.
async fn anna_of(server: &TestServer) -> (String, PathBuf) {
    server.create_namespace("anna").await;
    server.create_user("anna", "Member", &["anna"]).await;
    (token_of("anna"), server.api.socket().unwrap().to_owned())
}

#[tokio::test(flavor = "multi_thread")]
async fn limits_requests_and_streams_per_token() {
    let clock = ManualClock::new("2030-01-01T00:00:00Z".parse().unwrap());
    let server = TestServer::start_with_clock(Arc::new(clock.clone())).await;
    let (token, socket) = anna_of(&server).await;
    let watch = format!("{OWN}?watch=true&timeoutSeconds=600");
    let mut open_ones = Vec::new();
    for number in 0..16 {
        let mut stream = open(&socket, &watch, Some(&token)).await;
        assert_eq!(code_of(&mut stream).await, 200, "{number}");
        open_ones.push(stream);
    }
    let mut one_more = open(&socket, &watch, Some(&token)).await;
    assert_eq!(code_of(&mut one_more).await, 429);
    assert_eq!(code(&ask(&socket, OWN, Some(&token)).await), 200, "what ends by itself is still answered");
    drop(open_ones.pop());
    let mut is_let_in = false;
    for _ in 0..200 {
        let mut again = open(&socket, &watch, Some(&token)).await;
        is_let_in = code_of(&mut again).await == 200;
        if is_let_in {
            break;
        }
        clock.advance(Duration::from_secs(1));
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    assert!(is_let_in, "a closed stream does not count any more");
    let mut codes = Vec::new();
    for _ in 0..310 {
        codes.push(code(&ask(&socket, OWN, Some(&token)).await));
    }
    let last = codes.last().copied();
    assert!(codes[0] == 200 && last == Some(429), "{codes:?}");
    clock.advance(Duration::from_secs(1));
    assert_eq!(code(&ask(&socket, OWN, Some(&token)).await), 200);
}

fn photos_of_anna() -> String {
    let mut app = super::test_server::app("photos");
    app["metadata"]["namespace"] = "anna".into();
    app.to_string()
}

/// Sends a request except for the last byte of its body.
async fn begun(socket: &Path, token: &str, body: &str) -> UnixStream {
    let mut stream = UnixStream::connect(socket).await.unwrap();
    let head = format!(
        "POST {OWN} HTTP/1.1\r\nHost: hearth\r\nAuthorization: Bearer {token}\r\nContent-Type: application/json\r\n\
         Content-Length: {}\r\nConnection: close\r\n\r\n",
        body.len()
    );
    stream.write_all(head.as_bytes()).await.unwrap();
    stream.write_all(&body.as_bytes()[..body.len() - 1]).await.unwrap();
    stream
}

#[tokio::test(flavor = "multi_thread")]
async fn request_fails_if_token_is_revoked_before_its_end() {
    let server = TestServer::start().await;
    let (token, socket) = anna_of(&server).await;
    let body = photos_of_anna();
    let mut finished = begun(&socket, &token, &body).await;
    finished.write_all(&body.as_bytes()[body.len() - 1..]).await.unwrap();
    assert_eq!(code_of(&mut finished).await, 201);
    let body = body.replace("photos", "late");
    let mut parked = begun(&socket, &token, &body).await;
    // Nothing shows when the server has authenticated the request.
    tokio::time::sleep(Duration::from_secs(1)).await;
    server.send(axum::http::Method::DELETE, "/apis/hearth.dev/v1/tokens/anna", &[], "").await;
    let refused = code_of(&mut parked).await;
    assert_eq!(refused, 503, "it may be sent again, with a token that is still good");
    let _ = parked.write_all(&body.as_bytes()[body.len() - 1..]).await;
    tokio::time::sleep(Duration::from_millis(200)).await;
    assert_eq!(server.get(&format!("{OWN}/late")).await.code, axum::http::StatusCode::NOT_FOUND);
}

#[tokio::test(flavor = "multi_thread")]
async fn incomplete_body_has_its_own_error() {
    let clock = ManualClock::new("2030-01-01T00:00:00Z".parse().unwrap());
    let server = TestServer::start_with_clock(Arc::new(clock.clone())).await;
    let (token, socket) = anna_of(&server).await;
    let body = photos_of_anna();
    let mut cut = begun(&socket, &token, &body).await;
    cut.shutdown().await.unwrap();
    assert_eq!(code_of(&mut cut).await, 400);
    let mut late = begun(&socket, &token, &body).await;
    // The server may not have begun to wait for the body yet.
    let code = loop {
        match tokio::time::timeout(Duration::from_millis(200), code_of(&mut late)).await {
            Ok(code) => break code,
            Err(_) => clock.advance(Duration::from_secs(61)),
        }
    };
    assert_eq!(code, 408);
    assert_eq!(server.get(&format!("{OWN}/photos")).await.code, axum::http::StatusCode::NOT_FOUND);
}

const WRITE_TIMEOUT: Duration = Duration::from_secs(1);

/// A server whose list of apps is larger than the buffers of a connection, and the size of that list.
async fn with_much_to_read() -> (TestServer, usize) {
    let server = TestServer::start_with(|options| options.write_timeout = WRITE_TIMEOUT).await;
    for number in 0..80 {
        let mut app = super::test_server::app(&format!("app-{number}"));
        app["metadata"]["annotations"] = json!({ "long": "x".repeat(200_000) });
        assert_eq!(server.post(super::test_server::APPS, &app).await.code.as_u16(), 201);
    }
    server.create_user("reader", "Admin", &[]).await;
    let size = server.get(super::test_server::APPS).await.text.len();
    (server, size)
}

/// Reads until the connection ends. Returns the number of bytes.
async fn read_on(stream: &mut (impl AsyncReadExt + Unpin)) -> usize {
    let (mut came, mut piece) = (0, vec![0; 65536]);
    while let Ok(count @ 1..) = stream.read(&mut piece).await {
        came += count;
    }
    came
}

#[tokio::test(flavor = "multi_thread")]
async fn closes_stalled_network_connection() {
    let (server, size) = with_much_to_read().await;
    let file = Kubeconfig::read_from(server.api.kubeconfig()).unwrap();
    let config = kube::Config::from_custom_kubeconfig(file, &KubeConfigOptions::default()).await.unwrap();
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from(config.root_cert.unwrap()[0].clone())).unwrap();
    let provider = hearth_http::crypto_provider();
    let config = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions().unwrap();
    let config = config.with_root_certificates(roots).with_no_client_auth();
    let socket = TcpSocket::new_v4().unwrap();
    socket.set_recv_buffer_size(8192).unwrap();
    let stream = socket.connect(server.api.address()).await.unwrap();
    let name = ServerName::try_from("localhost").unwrap();
    let mut stream = TlsConnector::from(Arc::new(config)).connect(name, stream).await.unwrap();
    let request = format!(
        "GET {} HTTP/1.1\r\nHost: hearth\r\nAuthorization: Bearer {}\r\nConnection: close\r\n\r\n",
        super::test_server::APPS,
        token_of("reader")
    );
    stream.write_all(request.as_bytes()).await.unwrap();
    // The response has begun; from now on the server waits for this client.
    stream.read_u8().await.unwrap();
    tokio::time::sleep(4 * WRITE_TIMEOUT).await;
    let came = read_on(&mut stream).await;
    assert!(came < size, "the connection was not closed: received all {came} bytes");
}

#[tokio::test(flavor = "multi_thread")]
async fn closes_stalled_but_not_slow_socket_connection() {
    let (server, size) = with_much_to_read().await;
    let socket = server.api.socket().unwrap().to_owned();
    let token = token_of("reader");
    let mut stalled = open(&socket, super::test_server::APPS, Some(&token)).await;
    let mut slow = open(&socket, super::test_server::APPS, Some(&token)).await;
    let (mut came, mut piece) = (0, vec![0; size / 50]);
    for _ in 0..40 {
        tokio::time::sleep(WRITE_TIMEOUT / 10).await;
        slow.read_exact(&mut piece).await.unwrap();
        came += piece.len();
    }
    let left = read_on(&mut slow).await;
    assert!(came + left > size, "who reads slowly has it all in the end: {came} and {left} of {size}");
    let came = read_on(&mut stalled).await;
    assert!(came < size, "the connection was not closed: received all {came} bytes");
}
