//! Limits for clients that have not signed in, behind the proxy.

use std::sync::Arc;
use std::time::Duration;

use hearth_engine::clock::ManualClock;
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;

use super::connections::code_of;
use super::dashboard::{connect, start_with_clock};
use super::test_server::{APPS, TestServer, token_of};

const STRANGER: &str = "198.51.100.9";
const VISIT: &str = "POST /hearth/v1/visits";
const UNFINISHED: &str = "Content-Length: 9\r\nExpect: 100-continue\r\n";
/// The server sends this status when it starts to read a body.
const CONTINUE: u16 = 100;

async fn start() -> (TestServer, ManualClock) {
    let clock = ManualClock::new("2030-01-01T00:00:00Z".parse().unwrap());
    let server = start_with_clock(Arc::new(clock.clone())).await;
    let home = json!({
        "apiVersion": "hearth.dev/v1", "kind": "HomeNetwork", "metadata": { "name": "home" }, "spec": { "reach": "Everybody" },
    });
    assert_eq!(server.post("/apis/hearth.dev/v1/homenetworks", &home).await.code, 201);
    (server, clock)
}

/// Sends the head of a request as the proxy does. Returns the first status and the open connection.
async fn begin(server: &TestServer, client: &str, request: &str, headers: &str) -> (u16, UnixStream) {
    let mut stream = connect(server.folder.path()).await;
    let head =
        format!("{request} HTTP/1.1\r\nHost: hearth.local\r\nX-Forwarded-For: {client}\r\n{headers}\r\n");
    stream.write_all(head.as_bytes()).await.unwrap();
    (code_of(&mut stream).await, stream)
}

/// Leaves requests unfinished until one is refused.
async fn occupy(server: &TestServer, client: &str, request: &str, headers: &str) -> Vec<UnixStream> {
    let mut held = Vec::new();
    while held.len() < 200 {
        match begin(server, client, request, headers).await {
            (CONTINUE, stream) => held.push(stream),
            (code, _) => {
                assert_eq!(code, 429);
                break;
            }
        }
    }
    held
}

#[tokio::test(flavor = "multi_thread")]
async fn limits_unfinished_requests_on_every_route() {
    let (server, clock) = start().await;
    server.create_user("anna", "Admin", &[]).await;
    let held = occupy(&server, STRANGER, VISIT, UNFINISHED).await;
    assert_eq!(held.len(), 32);
    for request in [
        "POST /hearth/v1/session",
        "POST /hearth/v1/setup",
        "POST /hearth/v1/invite/accept",
        "POST /hearth/oidc/token",
        "PUT /hearth/v1/visits/1/upload",
        "GET /hearth/v1/machines/attic/link",
        "GET /hearth/v1/app-access/1",
        "GET /healthz",
        "POST /unknown",
    ] {
        let headers = format!("{UNFINISHED}Authorization: Bearer wrong\r\n");
        assert_eq!(begin(&server, STRANGER, request, &headers).await.0, 429, "{request}");
    }
    assert_eq!(begin(&server, "198.51.100.10", VISIT, UNFINISHED).await.0, CONTINUE);
    assert_eq!(begin(&server, STRANGER, "GET /hearth/v1/sign-in", "").await.0, 200);
    // A user at the same address has a limit of their own, also on the routes that need no token.
    let with_token = format!("{UNFINISHED}Authorization: Bearer {}\r\n", token_of("anna"));
    assert_eq!(begin(&server, STRANGER, &format!("GET {APPS}"), &with_token).await.0, 200);
    assert_eq!(occupy(&server, STRANGER, VISIT, &with_token).await.len(), 64);

    clock.advance(Duration::from_secs(10));
    for mut stream in held {
        let mut rest = String::new();
        stream.read_to_string(&mut rest).await.unwrap();
        assert!(rest.contains("HTTP/1.1 400"), "{rest}");
    }
    assert_eq!(begin(&server, STRANGER, VISIT, UNFINISHED).await.0, CONTINUE);
}

#[tokio::test(flavor = "multi_thread")]
async fn internet_cannot_starve_the_lan_or_sign_in_checks() {
    // Both ends of each connection are in this process.
    let files = rustix::process::getrlimit(rustix::process::Resource::Nofile);
    let raised = rustix::process::Rlimit { current: files.maximum, ..files };
    rustix::process::setrlimit(rustix::process::Resource::Nofile, raised).unwrap();
    let (server, _clock) = start().await;
    let mut held = Vec::new();
    for host in 1..20 {
        held.extend(occupy(&server, &format!("198.51.100.{host}"), VISIT, UNFINISHED).await);
    }
    assert_eq!(held.len(), 512);
    assert_eq!(begin(&server, "192.168.1.20", VISIT, UNFINISHED).await.0, CONTINUE);
    assert_eq!(begin(&server, STRANGER, "GET /hearth/v1/app-access/1", "").await.0, 401);
}
