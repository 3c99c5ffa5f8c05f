//! Requests through a proxy that nobody has declared, which curl plays from the loopback.

use std::io::{BufReader, Write};
use std::os::unix::net::UnixListener;
use std::sync::mpsc;

use hearth_backends::proxy::{Forwarding, HomeOnly, Listeners, ObservedRoute, Proxy};
use hearth_kinds::home_network::forwarded::parse_addresses;
use hearth_kinds::home_network::is_private;

use super::{Fixture, curl, fixture, read_head, serve_app};

const APP: &str = "127.0.0.3";
const TRUSTED: &str = "127.0.0.4";

/// Returns the app's own port. Nothing listens on the server's socket yet.
async fn serve_lan_only(fixture: &Fixture) -> u16 {
    let own_port = serve_app(fixture).await;
    let observed = fixture.proxy.read().await.unwrap();
    let Some(ObservedRoute::Managed(app)) = observed.routes.first().cloned() else { panic!("{observed:?}") };
    let networks = Vec::from(["127.0.0.0/30", "192.168.0.0/16", "fc00::/7", "fe80::/10"].map(String::from));
    let socket = Some(fixture.directory.path().join("api.sock").display().to_string());
    let forwarding = Forwarding { local: Some(networks.clone()), apps: vec![format!("{APP}/32")], socket };
    let listeners = Listeners {
        home_only: Some(HomeOnly {
            networks,
            public_hosts: Vec::new(),
            socket: None,
            is_hosted: false,
            issuer: None,
        }),
        forwarding: Some(forwarding),
        trusted_proxies: vec![format!("{TRUSTED}/32")],
        ..observed.listeners
    };
    fixture.proxy.write(&[app], &listeners, &observed.etag).await.unwrap();
    let observed = fixture.proxy.read().await.unwrap();
    assert_eq!((observed.base_problem, observed.listeners, observed.routes.len()), (None, listeners, 2));
    own_port
}

/// `headers` are separated by line breaks.
fn is_served(scheme: &str, port: u16, source: &str, headers: &str) -> bool {
    let arguments =
        headers.lines().flat_map(|header| ["-H", header]).chain(["--interface", source, "-dbody"]);
    let page = curl(scheme, port, &Vec::from_iter(arguments));
    assert!(page.ends_with("received: 4") || page.contains("Local network only"), "{headers}: {page}");
    page.ends_with("received: 4")
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn any_outside_address_in_a_header_is_refused() {
    let fixture = fixture().await;
    let own_port = serve_lan_only(&fixture).await;
    let crowd = format!("X-Forwarded-For: {}", "192.168.1.9, ".repeat(11));
    for (headers, is_local) in [
        ("X-Forwarded-For: 192.168.1.9:4711, [fd00::1]:80, FE80::1%eth0, ::ffff:192.168.1.9", true),
        ("X-Forwarded-For: 100.101.102.103\nTailscale-User-Login: anna@example.org", true),
        ("Forwarded: For=\"[fd00::1]:80\";proto=https;by=203.0.113.1;host=a, for=192.168.1.9", true),
        ("X-Real-IP: 192.168.1.9\nX-Forwarded-For: 192.168.1.9", true),
        ("X-Forwarded-For: 192.168.1.9, 203.0.113.9:4711, 192.168.1.9", false),
        ("X-Forwarded-For: 192.168.1.9\nX-Forwarded-For: 203.0.113.9\nX-Forwarded-For: 192.168.1.9", false),
        ("X-Forwarded-For: [2001:db8::1]:80", false),
        ("X-Forwarded-For: ::ffff:203.0.113.9", false),
        ("X-Forwarded-For: host=, 2001:db8::1", false),
        ("X-Forwarded-For: unknown", false),
        ("X-Forwarded-For: 192.168.1.999", false),
        ("X-Forwarded-For: {http.request.remote.host}", false),
        (crowd.as_str(), false),
        ("Forwarded: proto=https;for=203.0.113.9", false),
        ("Forwarded: for=_hidden", false),
        ("X-Real-IP: 203.0.113.9\nX-Forwarded-For: 192.168.1.9", false),
        ("CF-Connecting-IP: 203.0.113.9", false),
        ("True-Client-IP: 203.0.113.9", false),
        ("Tailscale-Funnel-Request: ?1", false),
    ] {
        assert_eq!(is_served("http", fixture.port, "127.0.0.1", headers), is_local, "{headers}");
        let values = Vec::from_iter(
            headers.lines().filter(|it| !it.contains("Login")).filter_map(|it| Some(it.split_once(": ")?.1)),
        );
        assert_eq!(
            parse_addresses(&values.join(",")).into_iter().all(is_private),
            is_local,
            "the server: {headers}"
        );
    }
    for (scheme, port) in [("https", fixture.https_port), ("http", own_port)] {
        assert!(!is_served(scheme, port, "127.0.0.1", "X-Forwarded-For: 203.0.113.9"));
        assert!(is_served(scheme, port, "127.0.0.1", "X-Forwarded-For: 192.168.1.9"));
    }
    for (source, headers, expected) in [
        (APP, "X-Forwarded-For: 203.0.113.9\nX-Real-IP: 203.0.113.9", true),
        (TRUSTED, "X-Forwarded-For: 203.0.113.9, 192.168.1.9", true),
        (TRUSTED, "X-Forwarded-For: 192.168.1.9\nCF-Connecting-IP: 203.0.113.9", false),
        ("127.0.0.9", "X-Forwarded-For: 192.168.1.9", false),
    ] {
        assert_eq!(is_served("http", fixture.port, source, headers), expected, "{source} {headers}");
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn server_learns_the_connection_of_a_forwarded_visitor() {
    let fixture = fixture().await;
    serve_lan_only(&fixture).await;
    let server = UnixListener::bind(fixture.directory.path().join("api.sock")).unwrap();
    let (sender, notifications) = mpsc::channel();
    std::thread::spawn(move || {
        for mut stream in server.incoming().flatten() {
            let head = read_head(&mut BufReader::new(&stream));
            let status = if head.contains("192.168.1.66") { "403 Forbidden" } else { "204 No Content" };
            let _ = sender.send(head);
            let _ = write!(stream, "HTTP/1.1 {status}\r\nConnection: close\r\n\r\n");
        }
    });
    let forged =
        ["-HX-Forwarded-For: 192.168.1.9", "-HHearth-Connection: forged", "-HHearth-Forwarded: forged"];
    let request = curl("http", fixture.port, &forged);
    assert!(request.contains("x-forwarded-for: 127.0.0.1") && !request.contains("forged"), "{request}");
    let head = notifications.try_recv().unwrap();
    assert!(
        head.contains("hearth-forwarded: 192.168.1.9,") && head.contains("hearth-connection: 127.0.0.1 "),
        "{head}"
    );
    assert!(!is_served("http", fixture.port, "127.0.0.1", "X-Forwarded-For: 192.168.1.66"));
    assert_eq!(curl("http", fixture.port, &["-HConnection: Hearth-Connection", "-w%{http_code}"]), "400");
    assert!(is_served("http", fixture.port, "127.0.0.1", ""));
    assert_eq!(notifications.try_iter().count(), 1, "a direct visitor causes no notification");
}
