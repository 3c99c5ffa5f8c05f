//! What passes through a real Caddy: over HTTP, over HTTPS and at the port of a route.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::os::unix::net::UnixListener;
use std::process::Command;
use std::time::Duration;

use hearth_backends::proxy::{
    AccessCheck, HomeOnly, Listeners, ObservedRoute, PortRoute, Proxy, ProxyRoute, RouteAction,
};

use super::{Fixture, fixture, free_port};

mod devices;
mod forwarded;
mod holds;
mod machines;
mod relay_link;
mod trusted;

/// Serves an app as `a.local` and at a new port, which it returns.
async fn serve_app(fixture: &Fixture) -> u16 {
    serve_wrapped_app(fixture, |action| action).await
}

/// Like [`serve_app`], with a server that knows Anna's cookie and one public path.
async fn serve_protected_app(fixture: &Fixture) -> u16 {
    let socket = fixture.directory.path().join("api.sock");
    let listener = UnixListener::bind(&socket).unwrap();
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let answer = match read_head(&mut BufReader::new(&stream)) {
                head if head.contains("hearth-app-80=anna") => "204 No Content\r\nRemote-User: anna",
                head if head.contains("x-forwarded-uri: /public?a=%2f") => "204 No Content",
                _ => "401 Unauthorized",
            };
            let _ = write!(stream, "HTTP/1.1 {answer}\r\nConnection: close\r\n\r\n");
        }
    });
    let check =
        AccessCheck { socket: socket.display().to_string(), route_uid: "a".into(), exempt: Vec::new() };
    serve_wrapped_app(fixture, |action| RouteAction::Protected { check, action: Box::new(action) }).await
}

async fn serve_wrapped_app(fixture: &Fixture, wrap: impl FnOnce(RouteAction) -> RouteAction) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let action = wrap(RouteAction::ReverseProxy { address: listener.local_addr().unwrap().to_string() });
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            std::thread::spawn(move || answer(&stream));
        }
    });
    let (port, hosts) = (free_port(), vec!["a.local".to_owned()]);
    let route = ProxyRoute { id: "a".into(), hosts: hosts.clone(), action: action.clone() };
    let ports = vec![PortRoute {
        port,
        action,
        refused: Vec::new(),
        allowed: Vec::new(),
        hosts: vec!["a.local".into()],
    }];
    fixture
        .proxy
        .reset(
            &[route],
            &Listeners {
                https_hosts: hosts,
                ports,
                route_hosts: vec!["a.local".into(), "b.local".into()],
                underscore_headers: vec!["api_key".into(), "x_token".into()],
                ..Listeners::default()
            },
        )
        .await
        .unwrap();
    port
}

/// Echoes a WebSocket, and redirects to `Redirect`. Other requests get their own head and the size of their body, after `Delay` seconds. The
/// body is read after `Busy` seconds.
fn answer(mut stream: &TcpStream) -> std::io::Result<()> {
    let mut reader = BufReader::new(stream);
    let head = read_head(&mut reader);
    if head.contains("upgrade: websocket") {
        write!(
            stream,
            "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n"
        )?;
        return std::io::copy(&mut reader, &mut stream).map(drop);
    }
    if let Some(target) = head.lines().find_map(|line| line.strip_prefix("redirect: ")) {
        return write!(stream, "HTTP/1.1 301 Moved\r\nLocation: {target}\r\nConnection: close\r\n\r\n");
    }
    let number =
        |name: &str| head.lines().find_map(|line| line.strip_prefix(name)?.parse().ok()).unwrap_or(0);
    std::thread::sleep(Duration::from_secs(number("busy: ")));
    let size = std::io::copy(&mut reader.take(number("content-length: ")), &mut std::io::sink())?;
    std::thread::sleep(Duration::from_secs(number("delay: ")));
    write!(stream, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n{head}\nreceived: {size}")
}

fn read_head(reader: &mut impl BufRead) -> String {
    let lines = reader.lines().map_while(Result::ok).take_while(|line| !line.is_empty());
    lines.collect::<Vec<_>>().join("\n").to_lowercase()
}

fn curl(scheme: &str, port: u16, arguments: &[&str]) -> String {
    let mut curl = Command::new("curl");
    curl.args(["-sS", "--insecure", "--noproxy", "*", "--connect-to", "::127.0.0.1:", "-H", "Expect:"]);
    let mut output = curl.args(arguments).arg(format!("{scheme}://a.local:{port}/")).output().unwrap();
    // Right after a reload, the previous server may close the connection without an answer. These are curl's codes for that.
    if output.stdout.is_empty() && matches!(output.status.code(), Some(16 | 35 | 52 | 55 | 56)) {
        std::thread::sleep(Duration::from_millis(500));
        output = curl.output().unwrap();
    }
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn large_upload_arrives_with_true_forwarded_headers() {
    const SIZE: u64 = 128 << 20;
    let fixture = fixture().await;
    let own_port = serve_app(&fixture).await;
    let file = fixture.directory.path().join("film");
    std::fs::File::create(&file).unwrap().set_len(SIZE).unwrap();
    let forged = ["X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP", "Forwarded"];
    let forged = forged.map(|name| format!("-H{name}: forged"));
    let mut arguments = vec!["--upload-file", file.to_str().unwrap()];
    arguments.extend(forged.iter().map(String::as_str));
    for (scheme, port) in [("http", fixture.port), ("https", fixture.https_port), ("http", own_port)] {
        let request = curl(scheme, port, &arguments);
        let expected = format!(
            "host: a.local:{port}\nx-forwarded-host: a.local:{port}\nx-forwarded-proto: {scheme}\n\
             x-forwarded-for: 127.0.0.1\nx-real-ip: 127.0.0.1\nreceived: {SIZE}"
        );
        assert!(expected.lines().all(|expected| request.lines().any(|line| line == expected)), "{request}");
        assert!(!request.contains("forged"), "{request}");
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn apps_reach_the_issuer_and_nothing_else_of_hearth() {
    let fixture = fixture().await;
    let route = |id: &str, hosts: &[&str], action| ProxyRoute {
        id: id.into(),
        hosts: hosts.iter().map(ToString::to_string).collect(),
        action,
    };
    // Nothing listens on the socket, so a request that is let through gets 502.
    let socket = fixture.directory.path().join("none.sock").display().to_string();
    let routes = [
        route("issuer", &["a.local"], RouteAction::Issuer { socket }),
        route(
            "apps",
            &[],
            RouteAction::RefuseApps { ranges: vec!["127.0.0.0/16".into()], allowed: Vec::new() },
        ),
    ];
    fixture.proxy.reset(&routes, &Listeners::default()).await.unwrap();
    for (host, path, status) in [
        ("a.local", "/hearth/oidc/token", "502"),
        ("a.local", "/hearth/oidc/authorize?redirect_uri=http://b.local/../a", "502"),
        ("10.89.0.1", "/hearth/oidc/.well-known/openid-configuration", "502"),
        ("b.local", "/hearth/oidc/token", "403"),
        ("a.local", "/hearth/v1/login", "403"),
        ("a.local", "/hearth/oidc/../v1/login", "403"),
        ("a.local", "/hearth/v1/../oidc/token", "403"),
        ("a.local", "/hearth/v1/login?/hearth/oidc/token", "403"),
    ] {
        let host = format!("Host: {host}");
        let arguments = ["--request-target", path, "-H", &host, "-o", "/dev/null", "-w", "%{http_code}"];
        assert_eq!(curl("http", fixture.port, &arguments), status, "{host} {path}");
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn only_browsers_get_a_notice_while_the_server_is_away() {
    let fixture = fixture().await;
    let socket = fixture.directory.path().join("none.sock").display().to_string();
    serve_wrapped_app(&fixture, |_| RouteAction::Dashboard { socket }).await;
    let page = curl("http", fixture.port, &["-HAccept: text/html,*/*"]);
    for part in
        ["Hearth is not responding", "Hearth antwortet nicht", "http-equiv=\"refresh\"", "replace(to)"]
    {
        assert!(page.contains(part), "{page}");
    }
    assert_eq!(curl("http", fixture.port, &["-w%{http_code}"]), "502");
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn redirect_within_an_app_keeps_the_visitors_scheme() {
    let fixture = fixture().await;
    let own_port = serve_app(&fixture).await;
    for (scheme, port) in [("http", fixture.port), ("https", fixture.https_port), ("http", own_port)] {
        let follow =
            |target: &str| curl(scheme, port, &[&format!("-HRedirect: {target}"), "-w%{redirect_url}"]);
        assert_eq!(follow(&format!("http://a.local:{port}/dav/")), format!("{scheme}://a.local:{port}/dav/"));
        assert_eq!(follow("http://b.local/"), "http://b.local/");
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn port_gets_no_cookies_of_another_host() {
    let fixture = fixture().await;
    let port = serve_app(&fixture).await;
    for (host, arrives) in [("a.local", true), ("attic.local", true), ("b.local", false), ("B.local", false)]
    {
        let answer = curl("http", port, &[&format!("-HHost: {host}:{port}"), "-HCookie: session"]);
        assert_eq!(answer.contains("cookie: session"), arrives, "{host}: {answer}");
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn each_port_answers_with_its_own_route() {
    let fixture = fixture().await;
    let route_hosts = vec!["a.local".to_owned(), "b.local".to_owned()];
    let route = |host: &String| PortRoute {
        port: free_port(),
        action: RouteAction::StaticPage { status: 200, html: format!("page of {host}") },
        refused: Vec::new(),
        allowed: Vec::new(),
        hosts: vec![host.clone()],
    };
    let ports = Vec::from_iter(route_hosts.iter().map(route));
    let listeners = Listeners { ports, route_hosts, ..Listeners::default() };
    fixture.proxy.reset(&[], &listeners).await.unwrap();
    assert_eq!(fixture.proxy.read().await.unwrap().listeners, listeners);
    for PortRoute { port, hosts, .. } in &listeners.ports {
        for host in ["a.local", "b.local", "192.168.1.5"] {
            let answer = curl("http", *port, &[&format!("-HHost: {host}:{port}")]);
            let is_served = host == hosts[0] || !host.ends_with(".local");
            assert_eq!(answer.contains("page of"), is_served, "{host}: {answer}");
            assert_eq!(answer.contains(&format!("page of {}", hosts[0])), is_served, "{host}: {answer}");
        }
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn websocket_and_slow_request_survive_reload() {
    stay_connected(1).await;
}

/// Longer than the minute after which many proxies give up.
#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_silent_connections_stay_open() {
    stay_connected(70).await;
}

async fn stay_connected(seconds: u64) {
    let fixture = fixture().await;
    let own_port = serve_app(&fixture).await;
    let send = |port: u16, headers: &str| {
        let mut stream = TcpStream::connect(("127.0.0.1", port)).unwrap();
        write!(stream, "GET / HTTP/1.1\r\nHost: a.local\r\n{headers}\r\n\r\n").unwrap();
        BufReader::new(stream)
    };
    let mut slow = send(fixture.port, &format!("Delay: {seconds}"));
    let mut sockets =
        [fixture.port, own_port].map(|port| send(port, "Connection: Upgrade\r\nUpgrade: websocket"));
    assert!(sockets.iter_mut().all(|socket| read_head(socket).starts_with("http/1.1 101")));
    serve_app(&fixture).await;
    curl(
        "https",
        fixture.https_port,
        &["--retry", "2", "--retry-all-errors", "-H", &format!("Delay: {seconds}")],
    );
    assert!(read_head(&mut slow).starts_with("http/1.1 200"));
    for mut socket in sockets {
        socket.get_mut().write_all(b"ping\n\n").unwrap();
        assert_eq!(read_head(&mut socket), "ping");
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn ports_of_routes_answer_while_http_port_is_taken() {
    let fixture = fixture().await;
    let other_program = TcpListener::bind(("127.0.0.1", fixture.port)).unwrap();
    let (port, action) = (free_port(), RouteAction::StaticPage { status: 200, html: "here".into() });
    let route =
        PortRoute { port, action, refused: Vec::new(), allowed: Vec::new(), hosts: vec!["a.local".into()] };
    let listeners = Listeners { ports: vec![route], ..Listeners::default() };
    for _ in 0..2 {
        let error = fixture.proxy.reset(&[], &listeners).await.unwrap_err().to_string();
        assert!(error.contains("address already in use"), "{error}");
        assert_eq!(fixture.retry(|| fixture.request_once(port, "a.local")).await.unwrap().0, 200);
    }
    assert!(fixture.proxy.read().await.unwrap().base_problem.unwrap().contains(".listen is"));
    drop(other_program);
    fixture.proxy.reset(&[], &listeners).await.unwrap();
    assert_eq!(fixture.proxy.read().await.unwrap().base_problem, None);
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn reports_taken_https_port_and_outdated_certificates() {
    let fixture = fixture().await;
    let read = async || fixture.proxy.read().await.unwrap();
    let other_program = TcpListener::bind(("127.0.0.1", fixture.https_port)).unwrap();
    assert!(read().await.https_problem.is_some());
    drop(other_program);
    serve_app(&fixture).await;
    assert_eq!(read().await.https_problem, None);
    *fixture.certificates.series.lock().unwrap() = "next".into();
    assert!(read().await.listeners.https_hosts.is_empty());
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn no_app_gets_forged_identity_or_cookies_of_hearth() {
    let forged = "Remote-User rEMOTE_uSER Remote.User Remote-Groups X-Forwarded-User X_Forwarded_User \
                  X-Forwarded_User X.Forwarded.User X-WebAuth-User X-Original-URL X_Real_IP X-Real_IP \
                  X-authentik-username";
    let forged: Vec<String> = forged.split(' ').map(|name| format!("-H{name}: forged")).collect();
    let cookies =
        "-HCookie: hearth-app-80=anna; a=1; __Host-hearth-session=x;hearth-session=x; b=2; hearth-app-9=x";
    let arguments: Vec<&str> = forged.iter().map(String::as_str).chain([cookies, "-dbody"]).collect();
    for is_protected in [false, true] {
        let fixture = fixture().await;
        let own_port =
            if is_protected { serve_protected_app(&fixture).await } else { serve_app(&fixture).await };
        for (scheme, port) in [("http", fixture.port), ("https", fixture.https_port), ("http", own_port)] {
            let request = curl(scheme, port, &arguments);
            assert!(request.starts_with("post / ") && request.ends_with("received: 4"), "{request}");
            assert!(request.contains("\ncookie: a=1; b=2\n") && !request.contains("forged"), "{request}");
            assert_eq!(request.contains("\nremote-user: anna\n"), is_protected, "{request}");
        }
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn protected_app_gets_only_allowed_requests() {
    let fixture = fixture().await;
    let own_port = serve_protected_app(&fixture).await;
    for (scheme, port) in [("http", fixture.port), ("https", fixture.https_port), ("http", own_port)] {
        assert_eq!(curl(scheme, port, &["-w%{http_code}", "-HX-Forwarded-Uri: /public?a=%2f"]), "401");
        let request = curl(scheme, port, &["--request-target", "/public?a=%2f", "-HRemote-User: anna"]);
        assert!(request.starts_with("get /public?a=%2f ") && !request.contains("remote-"), "{request}");
    }
    let mut socket = TcpStream::connect(("127.0.0.1", own_port)).unwrap();
    let headers = "Cookie: hearth-app-80=anna\r\nConnection: Upgrade\r\nUpgrade: websocket";
    write!(socket, "GET / HTTP/1.1\r\nHost: a.local\r\n{headers}\r\n\r\n").unwrap();
    assert!(read_head(&mut BufReader::new(socket)).starts_with("http/1.1 101"));
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn listed_headers_with_underscores_reach_the_app() {
    let fixture = fixture().await;
    let own_port = serve_protected_app(&fixture).await;
    for (scheme, port) in [("http", fixture.port), ("https", fixture.https_port), ("http", own_port)] {
        let request = curl(scheme, port, &["-HCookie: hearth-app-80=anna", "-Hapi_key: 1", "-HX_Token: 2"]);
        assert!(request.contains("api_key: 1") && request.contains("x_token: 2"), "{request}");
    }
}

#[tokio::test]
#[ignore = "long, and needs the real machine"]
async fn long_upload_waits_for_a_busy_app() {
    const SIZE: u64 = 64 << 20;
    let fixture = fixture().await;
    serve_app(&fixture).await;
    let file = fixture.directory.path().join("film");
    std::fs::File::create(&file).unwrap().set_len(SIZE).unwrap();
    let request = curl("https", fixture.https_port, &["--upload-file", file.to_str().unwrap(), "-HBusy: 70"]);
    assert!(request.ends_with(&format!("received: {SIZE}")), "{request}");
}

/// Whatever answers at the server's socket, such as the agent's recovery page, a stranger must not see it.
#[tokio::test]
#[ignore = "needs the real machine"]
async fn stranger_is_refused_at_every_port_with_and_without_server() {
    let fixture = fixture().await;
    let own_port = serve_app(&fixture).await;
    let (socket, observed) = (fixture.directory.path().join("api.sock"), fixture.proxy.read().await.unwrap());
    let home = HomeOnly {
        is_hosted: false,
        issuer: None,
        networks: vec!["192.168.0.0/16".into()],
        public_hosts: vec!["b.local".into()],
        socket: Some(socket.display().to_string()),
    };
    let listeners = Listeners { home_only: Some(home), ..observed.listeners };
    fixture.proxy.write(&[], &listeners, &observed.etag).await.unwrap();
    let observed = fixture.proxy.read().await.unwrap();
    assert_eq!((observed.base_problem, observed.listeners, observed.routes.len()), (None, listeners, 1));
    let is_refused_everywhere = || {
        for (scheme, port) in [("http", fixture.port), ("https", fixture.https_port), ("http", own_port)] {
            let arguments =
                ["--retry", "2", "--retry-all-errors", "-w%{http_code}", "-HX-Forwarded-For: 192.168.1.9"];
            let page = curl(scheme, port, &arguments);
            assert!(page.contains("Local network only") && page.ends_with("403"), "{page}");
        }
    };
    is_refused_everywhere();
    let server = UnixListener::bind(&socket).unwrap();
    std::thread::spawn(move || {
        for mut stream in server.incoming().flatten() {
            read_head(&mut BufReader::new(&stream));
            let _ = write!(stream, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nsecret");
        }
    });
    is_refused_everywhere();
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn public_host_answers_strangers_only_over_https() {
    let fixture = fixture().await;
    let own_port = serve_app(&fixture).await;
    let observed = fixture.proxy.read().await.unwrap();
    let Some(ObservedRoute::Managed(route)) = observed.routes.first().cloned() else {
        panic!("{observed:?}")
    };
    let home = HomeOnly {
        networks: vec!["192.168.0.0/16".into()],
        public_hosts: route.hosts.clone(),
        socket: None,
        is_hosted: false,
        issuer: None,
    };
    let neighbour = ProxyRoute { id: "b".into(), hosts: vec!["b.local".into()], ..route.clone() };
    let listeners = Listeners { home_only: Some(home), ..observed.listeners };
    fixture.proxy.write(&[route, neighbour], &listeners, &observed.etag).await.unwrap();
    assert_eq!(fixture.proxy.read().await.unwrap().listeners, listeners);
    for (scheme, port, header, status) in [
        ("https", fixture.https_port, "Accept: */*", "200"),
        ("https", fixture.https_port, "Host: b.local", "403"),
        ("http", fixture.port, "X-Forwarded-Proto: https", "403"),
        ("http", own_port, "X-Forwarded-Proto: https", "403"),
    ] {
        let page =
            curl(scheme, port, &["--retry", "2", "--retry-all-errors", "-w%{http_code}", "-H", header]);
        assert!(page.ends_with(status), "{scheme} {header}: {page}");
    }
}
