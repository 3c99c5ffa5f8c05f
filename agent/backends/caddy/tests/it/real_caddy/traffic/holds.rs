//! Requests that wait at a gate of a real Caddy.

use std::collections::BTreeSet;
use std::io::{BufReader, Write};
use std::net::TcpStream;
use std::os::unix::net::UnixListener;
use std::time::{Duration, Instant};

use hearth_backends::proxy::{Gate, Listeners, ObservedRoute, Proxy};

use super::{Fixture, curl, fixture, read_head, serve_app, serve_protected_app};

/// Holds the requests of the route `a`, and returns the socket at which they wait.
async fn hold(fixture: &Fixture) -> UnixListener {
    let socket = fixture.directory.path().join("wait.sock");
    let observed = fixture.proxy.read().await.unwrap();
    let ObservedRoute::Managed(route) = observed.routes[0].clone() else { panic!("{:?}", observed.routes) };
    let gates = vec![Gate { route_id: "a".into(), port: None, socket: socket.display().to_string() }];
    let listeners = Listeners { gates, ..observed.listeners };
    fixture.proxy.write(&[route], &listeners, &observed.etag).await.unwrap();
    fixture.proxy.set_holds(&BTreeSet::from(["a".to_owned()])).await.unwrap();
    // The server of the previous configuration may still accept connections.
    tokio::time::sleep(Duration::from_millis(300)).await;
    UnixListener::bind(socket).unwrap()
}

/// Sends a request, releases it once it waits, and returns curl's output.
fn release(server: UnixListener, port: u16, arguments: &[&str]) -> String {
    let waited = std::thread::spawn(move || {
        let (mut stream, _) = server.accept().unwrap();
        let head = read_head(&mut BufReader::new(&stream));
        write!(stream, "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n").unwrap();
        head
    });
    let output = curl("http", port, arguments);
    let head = waited.join().unwrap();
    assert!(head.starts_with("get /hearth/v1/app-access/a/wait"), "{head}");
    output
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn held_upload_reaches_the_app_with_its_body() {
    let fixture = fixture().await;
    serve_app(&fixture).await;
    let output = release(hold(&fixture).await, fixture.port, &["--data", "12345"]);
    assert!(output.starts_with("post / ") && output.ends_with("received: 5"), "{output}");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn released_request_still_needs_the_sign_in() {
    let fixture = fixture().await;
    serve_protected_app(&fixture).await;
    assert_eq!(release(hold(&fixture).await, fixture.port, &["-w", "%{http_code}"]), "401");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn upstream_is_busy_while_a_request_runs() {
    let fixture = fixture().await;
    serve_app(&fixture).await;
    assert!(fixture.proxy.list_busy_upstreams().await.unwrap().is_empty());
    let (port, began) = (fixture.port, Instant::now());
    let request = std::thread::spawn(move || curl("http", port, &["-H", "Delay: 2"]));
    while fixture.proxy.list_busy_upstreams().await.unwrap().is_empty() {
        assert!(began.elapsed() < Duration::from_secs(10), "the request was never counted");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    request.join().unwrap();
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn open_websocket_does_not_make_its_upstream_busy() {
    let fixture = fixture().await;
    serve_app(&fixture).await;
    drop(hold(&fixture).await);
    fixture.proxy.set_holds(&BTreeSet::new()).await.unwrap();
    let mut stream = TcpStream::connect(("127.0.0.1", fixture.port)).unwrap();
    write!(stream, "GET / HTTP/1.1\r\nHost: a.local\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
        .unwrap();
    assert!(read_head(&mut BufReader::new(&stream)).starts_with("http/1.1 101"));
    assert!(fixture.proxy.list_busy_upstreams().await.unwrap().is_empty());
}
