//! Contract tests against a real Caddy in a temporary directory.
#![allow(clippy::disallowed_methods, reason = "the tests start Caddy")]

use std::io::{Read as _, Write as _};
use std::net::TcpListener;
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use async_trait::async_trait;
use hearth_backends::BackendError;
use hearth_backends::proxy::{Listeners, Proxy};
use hearth_caddy::render::Listen;
use hearth_caddy::{Caddy, Certificates};
use hearth_contracts::proxy::{ProxyFixture, UPSTREAM_BODY, run_test};
use reqwest::{Client, Method, StatusCode};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

mod traffic;

const START_TIMEOUT: Duration = Duration::from_secs(20);
const ROUTES: &str = "/config/apps/http/servers/hearth/routes";

struct Fixture {
    caddy: Mutex<Child>,
    proxy: Caddy,
    admin: Client,
    port: u16,
    https_port: u16,
    certificates: Arc<SelfSigned>,
    directory: TempDir,
}

#[derive(Default)]
struct SelfSigned {
    series: Mutex<String>,
}

impl Certificates for SelfSigned {
    fn series(&self) -> Result<String, BackendError> {
        Ok(self.series.lock().unwrap().clone())
    }

    fn ensure_certificate(&self, host: &str) -> Result<String, BackendError> {
        let issued = rcgen::generate_simple_self_signed([host.to_owned()]).unwrap();
        Ok(format!("{}{}", issued.cert.pem(), issued.signing_key.serialize_pem()))
    }
}

fn program() -> String {
    let program = std::env::var("HEARTH_TEST_CADDY").unwrap_or_else(|_| "caddy".into());
    let runs = run(Command::new(&program).arg("version")).is_some();
    assert!(runs, "{program} does not run; set HEARTH_TEST_CADDY to the path of Caddy");
    program
}

fn run(command: &mut Command) -> Option<()> {
    let output = command.stdin(Stdio::null()).output().ok()?;
    output.status.success().then_some(())
}

async fn fixture() -> Fixture {
    let program = program();
    let directory = TempDir::new().unwrap();
    let socket = directory.path().join("admin.sock");
    let listen = format!("unix/{}", socket.display());
    let log = std::fs::File::create(directory.path().join("log")).unwrap();
    let caddy = Command::new(program)
        .arg("run")
        .env("CADDY_ADMIN", &listen)
        .env("HOME", directory.path())
        .env("XDG_CONFIG_HOME", directory.path())
        .env("XDG_DATA_HOME", directory.path())
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(log)
        .spawn()
        .unwrap();
    // Created before anything can panic, since dropping it stops Caddy.
    let (port, https_port, certificates) = (free_port(), free_port(), Arc::new(SelfSigned::default()));
    let holds = directory.path().display().to_string();
    let listen = Listen { host: "127.0.0.1".into(), http_port: port, https_port, admin: listen, holds };
    let proxy = Caddy::new(&socket, directory.path(), listen, certificates.clone()).unwrap();
    let admin =
        hearth_http::plain_client().unix_socket(socket.as_path()).pool_max_idle_per_host(0).build().unwrap();
    let fixture =
        Fixture { caddy: Mutex::new(caddy), proxy, admin, port, https_port, certificates, directory };
    let started = Instant::now();
    while std::os::unix::net::UnixStream::connect(&socket).is_err() {
        assert!(started.elapsed() < START_TIMEOUT, "Caddy did not start");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    fixture
}

/// A port below the system's ephemeral range that no other test takes until this process ends.
fn free_port() -> u16 {
    let reserve = |port: &u16| {
        let lock = std::fs::File::create(std::env::temp_dir().join(format!("hearth-port-{port}.lock")));
        lock.is_ok_and(|lock| lock.try_lock().map(|()| std::mem::forget(lock)).is_ok())
    };
    (14_000..15_000).filter(reserve).find(|port| TcpListener::bind(("0.0.0.0", *port)).is_ok()).unwrap()
}

impl Drop for Fixture {
    fn drop(&mut self) {
        kill(&mut self.caddy.lock().unwrap());
    }
}

fn kill(caddy: &mut Child) {
    // It may have exited already.
    let _ = caddy.kill();
    let _ = caddy.wait();
}

impl Fixture {
    /// Sends a request to the admin API outside Hearth.
    async fn request_admin(&self, method: Method, path: &str, body: &Value) {
        let result = self.retry(|| async {
            let request = self
                .admin
                .request(method.clone(), format!("http://x{path}"))
                .header("Origin", "http://hearth");
            request.json(body).send().await?.error_for_status()
        });
        result.await.unwrap();
    }

    /// Retries for a second: after a reload, the previous server may still respond or close the connection.
    async fn retry<T, E, F: Future<Output = Result<T, E>>>(&self, request: impl Fn() -> F) -> Result<T, E> {
        for _ in 0..20 {
            if let Ok(response) = request().await {
                return Ok(response);
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        request().await
    }

    /// Sends one request on a new connection.
    async fn request_once(&self, port: u16, host: &str) -> std::io::Result<(u16, String)> {
        let mut stream = TcpStream::connect(("127.0.0.1", port)).await?;
        let request = format!("GET / HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n");
        stream.write_all(request.as_bytes()).await?;
        let mut response = String::new();
        stream.read_to_string(&mut response).await?;
        let (head, body) = response.split_once("\r\n\r\n").unwrap_or((&response, ""));
        let status = head.split(' ').nth(1).and_then(|status| status.parse().ok());
        let status =
            status.ok_or_else(|| std::io::Error::other(format!("invalid response: {response:?}")))?;
        Ok((status, body.to_owned()))
    }
}

#[async_trait]
impl ProxyFixture for Fixture {
    fn proxy(&self) -> &dyn Proxy {
        &self.proxy
    }

    async fn start_upstream(&self) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap().to_string();
        std::thread::spawn(move || {
            for stream in listener.incoming() {
                let Ok(mut stream) = stream else { continue };
                let mut request = [0_u8; 4096];
                let _ = stream.read(&mut request);
                let length = UPSTREAM_BODY.len();
                let head =
                    format!("HTTP/1.1 200 OK\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n");
                let _ = stream.write_all(format!("{head}{UPSTREAM_BODY}").as_bytes());
            }
        });
        address
    }

    async fn unreachable_address(&self) -> String {
        format!("127.0.0.1:{}", free_port())
    }

    async fn http_get(&self, host: &str) -> (u16, String) {
        // A reload may close a new connection; browsers retry, too.
        self.retry(|| self.request_once(self.port, host)).await.unwrap()
    }

    fn free_port(&self) -> u16 {
        free_port()
    }

    async fn take_port(&self) -> u16 {
        self.start_upstream().await.parse::<std::net::SocketAddr>().unwrap().port()
    }

    async fn status_at_port(&self, port: u16) -> u16 {
        self.retry(|| self.request_once(port, "192.0.2.7")).await.unwrap().0
    }

    async fn edit_route(&self, id: &str) {
        let handle = json!([{ "handler": "static_response", "status_code": 200, "body": "edited" }]);
        self.request_admin(Method::PATCH, &format!("/id/{id}/handle"), &handle).await;
    }

    async fn add_foreign_route(&self) {
        let route =
            json!({ "match": [{ "host": ["foreign.local"] }], "handle": [{ "handler": "file_server" }] });
        self.request_admin(Method::PUT, &format!("{ROUTES}/0"), &route).await;
    }

    async fn clear_configuration(&self) {
        self.request_admin(Method::DELETE, "/config/", &Value::Null).await;
    }

    async fn stop_proxy(&self) {
        kill(&mut self.caddy.lock().unwrap());
    }
}

macro_rules! tests {
    ($($test:ident)*) => { $(
        #[tokio::test]
        #[ignore = "needs the real machine"]
        async fn $test() {
            run_test(&fixture().await, stringify!($test)).await;
        }
    )* };
}
hearth_contracts::proxy_contract_tests!(tests);

#[tokio::test]
#[ignore = "needs the real machine"]
async fn configured_admin_api_rejects_other_origins() {
    let fixture = fixture().await;
    fixture.proxy.reset(&[], &Listeners::default()).await.unwrap();
    for origin in [None, Some("http://evil"), Some("http://127.0.0.1")] {
        let result = fixture.retry(|| async {
            let request = fixture.admin.get("http://x/config/");
            let request =
                origin.into_iter().fold(request, |request, origin| request.header("Origin", origin));
            match request.send().await {
                Ok(response) if response.status() == StatusCode::FORBIDDEN => Ok(()),
                other => Err(other),
            }
        });
        result.await.unwrap();
    }
    fixture.proxy.read().await.unwrap();
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn rejected_configuration_reports_reason_and_keeps_old() {
    let fixture = fixture().await;
    fixture.proxy.reset(&[], &Listeners::default()).await.unwrap();
    let listen = Listen {
        host: "203.0.113.9".into(),
        http_port: 80,
        https_port: 443,
        admin: "unix//nowhere/x.sock".into(),
        holds: "/nowhere".into(),
    };
    let folder = fixture.directory.path();
    let elsewhere =
        Caddy::new(folder.join("admin.sock"), folder, listen, fixture.certificates.clone()).unwrap();
    let result = elsewhere.reset(&[], &Listeners::default()).await.unwrap_err().to_string();
    assert!(result.contains("listen"), "{result}");
    assert_eq!(fixture.proxy.read().await.unwrap().base_problem, None);
}
