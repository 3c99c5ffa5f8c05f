//! Tests with a mock of Docker's API: Docker hangs, closes connections or returns invalid data, and calls are cancelled.

use std::path::PathBuf;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::StreamExt;
use hearth_backends::containers::LogOptions;
use hearth_backends::{BackendError, BackendEvent, Containers, Events, Images, Networks};
use hearth_docker::Docker;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{UnixListener, UnixStream};

mod swarm;

enum Response {
    /// A status and a body; then the connection is closed.
    Complete(u16, &'static str),
    /// The head and the first chunk of a stream, which stays open.
    Open(&'static str),
    /// The head and the first chunk of a stream; then the connection is closed.
    Truncated(&'static str),
    /// No response.
    Hang,
}

/// Listens on a socket in place of Docker.
struct MockDocker {
    socket: PathBuf,
    requests: Arc<Mutex<Vec<String>>>,
    closed_connections: Arc<AtomicU32>,
}

static COUNT: AtomicU32 = AtomicU32::new(0);

impl MockDocker {
    fn new(api: &'static str, response: impl Fn(&str) -> Response + Send + Sync + 'static) -> Self {
        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let name = format!("hearth-mock-docker-{}-{number}.sock", std::process::id());
        let socket = std::env::temp_dir().join(name);
        let listener = UnixListener::bind(&socket).unwrap();
        let (requests, closed_connections) =
            (Arc::<Mutex<Vec<String>>>::default(), Arc::<AtomicU32>::default());
        let (log, closed, response) =
            (Arc::clone(&requests), Arc::clone(&closed_connections), Arc::new(response));
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let (log, closed, response) = (Arc::clone(&log), Arc::clone(&closed), Arc::clone(&response));
                tokio::spawn(async move { serve(stream, api, &log, &closed, &*response).await });
            }
        });
        Self { socket, requests, closed_connections }
    }

    fn docker(&self) -> Docker {
        Docker::connect(&format!("unix://{}", self.socket.display())).unwrap()
    }

    fn requests(&self) -> Vec<String> {
        self.requests.lock().unwrap().clone()
    }
}

impl Drop for MockDocker {
    fn drop(&mut self) {
        std::fs::remove_file(&self.socket).unwrap();
    }
}

async fn serve(
    mut stream: UnixStream,
    api: &str,
    requests: &Mutex<Vec<String>>,
    closed_connections: &AtomicU32,
    response: &(dyn Fn(&str) -> Response + Send + Sync),
) {
    let mut head = Vec::new();
    while !head.ends_with(b"\r\n\r\n") {
        let Ok(byte) = stream.read_u8().await else { return };
        head.push(byte);
    }
    let head = String::from_utf8(head).unwrap();
    let line = head.lines().next().unwrap().trim_end_matches(" HTTP/1.1").to_owned();
    requests.lock().unwrap().push(line.clone());
    if line.ends_with("/_ping") {
        let pong = format!("HTTP/1.1 200 OK\r\nApi-Version: {api}\r\nContent-Length: 0\r\n\r\n");
        stream.write_all(pong.as_bytes()).await.unwrap();
        return;
    }
    let stream_head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
    let chunk =
        |text: &str| if text.is_empty() { String::new() } else { format!("{:x}\r\n{text}\r\n", text.len()) };
    match response(&line) {
        Response::Complete(status, body) => {
            let message = format!("HTTP/1.1 {status} X\r\nContent-Length: {}\r\n\r\n{body}", body.len());
            stream.write_all(message.as_bytes()).await.unwrap();
            return;
        }
        Response::Truncated(text) => {
            stream.write_all(format!("{stream_head}{}", chunk(text)).as_bytes()).await.unwrap();
            return;
        }
        Response::Open(text) => {
            stream.write_all(format!("{stream_head}{}", chunk(text)).as_bytes()).await.unwrap()
        }
        Response::Hang => {}
    }
    // Read until the client closes the connection; it may still send a body.
    let mut rest = [0; 1024];
    while stream.read(&mut rest).await.is_ok_and(|count| count > 0) {}
    closed_connections.fetch_add(1, Ordering::SeqCst);
}

async fn wait_until(what: &str, condition: impl Fn() -> bool) {
    for _ in 0..500 {
        if condition() {
            return;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    panic!("timed out after 5 s waiting until {what}");
}

fn is_unavailable<T>(response: Result<T, BackendError>) -> bool {
    matches!(response, Err(BackendError::Unavailable(_)))
}

#[tokio::test]
async fn missing_socket_is_unavailable() {
    let docker = Docker::connect("unix:///nowhere/docker.sock").unwrap();
    assert!(is_unavailable(Containers::list(&docker, None).await));
    assert!(is_unavailable(Containers::inspect(&docker, "web").await));
    assert!(is_unavailable(docker.start("aa").await));
    assert!(is_unavailable(docker.stop("aa", Duration::ZERO).await), "must not count as stopped");
    assert!(is_unavailable(Networks::inspect(&docker, "net").await));
    assert!(is_unavailable(Images::inspect(&docker, "web:1").await));
    assert!(is_unavailable(docker.pull("web:1", None, &|_| {}).await));
    assert!(is_unavailable(docker.logs("aa", &LogOptions::default()).await));
    let mut events = docker.subscribe();
    assert!(is_unavailable(events.next().await.unwrap()));
    assert_eq!(events.next().await, None);
}

#[test]
fn connect_rejects_address_without_unix_socket() {
    for address in ["", "tcp://127.0.0.1:2375", "docker.sock"] {
        assert!(matches!(Docker::connect(address), Err(BackendError::Rejected(_))), "{address}");
    }
}

// Time is paused and advances to the next timeout whenever all tasks wait.
#[tokio::test(start_paused = true)]
async fn hanging_docker_is_unavailable() {
    let hanging = MockDocker::new("1.41", |_| Response::Hang);
    let docker = hanging.docker();
    assert!(is_unavailable(Containers::list(&docker, None).await));
    assert!(is_unavailable(Containers::inspect(&docker, "web").await));
    assert!(is_unavailable(docker.start("aa").await));
    assert!(is_unavailable(docker.stop("aa", Duration::from_secs(600)).await));
    assert!(is_unavailable(Containers::remove(&docker, "aa").await));
    assert!(is_unavailable(Networks::list(&docker).await));
    assert!(is_unavailable(docker.logs("aa", &LogOptions::default()).await));
    assert!(is_unavailable(docker.subscribe().next().await.unwrap()), "an event arrived before the response");
}

#[tokio::test]
async fn invalid_response_is_unavailable() {
    let invalid = MockDocker::new("1.41", |_| Response::Complete(200, "<html>"));
    assert!(is_unavailable(Containers::list(&invalid.docker(), None).await));
    assert!(is_unavailable(Containers::inspect(&invalid.docker(), "web").await));
    let truncated = MockDocker::new("1.41", |_| Response::Truncated("[{\"Id\":"));
    assert!(is_unavailable(Containers::list(&truncated.docker(), None).await));
    let without_version = MockDocker::new("", |_| Response::Complete(200, "[]"));
    assert!(is_unavailable(Containers::list(&without_version.docker(), None).await));
}

#[tokio::test]
async fn server_error_is_unavailable_for_reads_and_failed_for_writes() {
    let broken = MockDocker::new("1.41", |_| Response::Complete(500, r#"{"message":"database is locked"}"#));
    assert!(is_unavailable(Containers::list(&broken.docker(), None).await));
    assert!(is_unavailable(Images::inspect(&broken.docker(), "web:1").await));
    let failed = Err(BackendError::Failed("database is locked".to_owned()));
    assert_eq!(broken.docker().start("aa").await, failed);
    let starting = MockDocker::new("1.41", |_| Response::Complete(503, ""));
    assert!(is_unavailable(starting.docker().start("aa").await));
}

#[tokio::test]
async fn negotiates_newest_common_api_version_once() {
    for (supported, used) in [("1.41", "1.41"), ("1.48", "1.48"), ("1.99", "1.53")] {
        let docker = MockDocker::new(supported, |_| Response::Complete(200, "[]"));
        let docker_client = docker.docker();
        for _ in 0..2 {
            assert_eq!(Containers::list(&docker_client, None).await, Ok(Vec::new()));
        }
        let requests = docker.requests();
        assert_eq!((requests.len(), requests[0].as_str()), (3, "GET /_ping"));
        assert!(requests[1].starts_with(&format!("GET /v{used}/containers/json?")), "{}", requests[1]);
    }
}

#[tokio::test]
async fn rejects_outdated_docker_with_upgrade_hint() {
    let old = MockDocker::new("1.40", |_| Response::Complete(200, "[]"));
    let Err(BackendError::Rejected(message)) = Containers::list(&old.docker(), None).await else {
        panic!("expected a rejection")
    };
    assert!(message.contains("upgrade Docker"), "{message}");
}

#[tokio::test]
async fn negotiates_api_version_again_after_client_error() {
    let docker = MockDocker::new("1.44", |_| {
        Response::Complete(400, r#"{"message":"client version 1.44 is too old"}"#)
    });
    let docker_client = docker.docker();
    for _ in 0..2 {
        assert!(Containers::list(&docker_client, None).await.is_err());
    }
    assert_eq!(docker.requests().iter().filter(|line| line.ends_with("/_ping")).count(), 2);
}

#[tokio::test]
async fn dropped_pull_closes_connection() {
    let slow = MockDocker::new("1.41", |_| Response::Open("{\"status\":\"Pulling from web\"}\n"));
    let (docker, reports) = (slow.docker(), Arc::new(AtomicU32::new(0)));
    let count = Arc::clone(&reports);
    let pull = tokio::spawn(async move {
        let report = move |_| {
            count.fetch_add(1, Ordering::SeqCst);
        };
        docker.pull("web:1", None, &report).await
    });
    wait_until("it has begun", || reports.load(Ordering::SeqCst) == 1).await;
    assert_eq!(slow.closed_connections.load(Ordering::SeqCst), 0);
    pull.abort();
    wait_until("the connection is closed", || slow.closed_connections.load(Ordering::SeqCst) == 1).await;
}

#[tokio::test]
async fn interrupted_pull_returns_error() {
    let truncated = MockDocker::new("1.41", |_| Response::Truncated("{\"status\":\"Pulling from web\"}\n"));
    assert!(is_unavailable(truncated.docker().pull("web:1", None, &|_| {}).await));
    let full =
        "{\"errorDetail\":{\"message\":\"no space left on device\"},\"error\":\"no space left on device\"}\n";
    let full = MockDocker::new("1.41", move |_| Response::Open(full));
    let failed = Err(BackendError::Failed("no space left on device".to_owned()));
    assert_eq!(full.docker().pull("web:1", None, &|_| {}).await, failed);
}

#[tokio::test]
async fn pull_requests_exactly_one_tag_or_digest() {
    let docker = MockDocker::new("1.41", |_| Response::Complete(200, ""));
    let digest = format!("sha256:{}", "a".repeat(64));
    for reference in ["web", "127.0.0.1:5000/a/web:2", &format!("web@{digest}"), &format!("web:2@{digest}")] {
        docker.docker().pull(reference, None, &|_| {}).await.unwrap();
    }
    let pulls: Vec<String> = docker.requests().into_iter().filter(|line| line.starts_with("POST")).collect();
    let exact = format!("tag=sha256%3A{}", "a".repeat(64));
    for (pull, parts) in pulls.iter().zip([
        ["fromImage=web&", "tag=latest"],
        ["fromImage=127.0.0.1%3A5000%2Fa%2Fweb&", "tag=2"],
        ["fromImage=web&", &exact],
        ["fromImage=web&", &exact],
    ]) {
        assert!(parts.iter().all(|part| pull.contains(part)), "{pull}");
    }
    assert_eq!(pulls.len(), 4);
}

#[tokio::test]
async fn event_stream_starts_after_response_and_ends_on_error() {
    let quiet = MockDocker::new("1.41", |_| Response::Open(""));
    let mut events = quiet.docker().subscribe();
    assert_eq!(events.next().await, Some(Ok(BackendEvent::Subscribed)));
    drop(events);
    wait_until("the connection is closed", || quiet.closed_connections.load(Ordering::SeqCst) == 1).await;
    let died = "{\"Type\":\"container\",\"Action\":\"die\",\"Actor\":{\"Attributes\":{\"name\":\"web\"}}}\n";
    let truncated = MockDocker::new("1.41", move |_| Response::Truncated(died));
    let events: Vec<_> = truncated.docker().subscribe().collect().await;
    assert_eq!(events[0], Ok(BackendEvent::Subscribed));
    assert!(matches!(&events[1], Ok(BackendEvent::Container { name, .. }) if name == "web"), "{events:?}");
    assert!(events.len() == 3 && is_unavailable(events[2].clone()), "{events:?}");
    let closed_connections =
        MockDocker::new("1.41", |_| Response::Complete(403, r#"{"message":"not allowed"}"#));
    let events: Vec<_> = closed_connections.docker().subscribe().collect().await;
    assert_eq!(events, [Err(BackendError::Rejected("not allowed".to_owned()))]);
}

#[tokio::test]
async fn remove_waits_for_removal_in_progress() {
    let inspections = AtomicU32::new(0);
    let docker = MockDocker::new("1.41", move |line| {
        if line.starts_with("DELETE") {
            return Response::Complete(
                409,
                r#"{"message":"removal of container aa is already in progress"}"#,
            );
        }
        match inspections.fetch_add(1, Ordering::SeqCst) {
            0 => Response::Complete(200, r#"{"Id":"aa","Name":"/web"}"#),
            _ => Response::Complete(404, r#"{"message":"No such container: aa"}"#),
        }
    });
    assert_eq!(Containers::remove(&docker.docker(), "aa").await, Ok(()));
    assert_eq!(docker.requests().iter().filter(|line| line.contains("/json")).count(), 2);
}

#[tokio::test]
async fn container_with_missing_image_is_unavailable() {
    let image = format!("sha256:{}", "a".repeat(64));
    let container: &'static str = format!(r#"{{"Id":"aa","Name":"/web","Image":"{image}"}}"#).leak();
    let docker = MockDocker::new("1.41", move |line| {
        if line.contains("/images/") {
            Response::Complete(404, r#"{"message":"No such image"}"#)
        } else {
            Response::Complete(200, container)
        }
    });
    assert!(is_unavailable(Containers::inspect(&docker.docker(), "web").await));
}

#[tokio::test]
async fn ambiguous_network_name_conflicts() {
    let message = r#"{"message":"network net is ambiguous (2 matches found on name)"}"#;
    let docker = MockDocker::new("1.41", move |_| Response::Complete(400, message));
    let response = Networks::inspect(&docker.docker(), "net").await;
    assert!(
        matches!(&response, Err(BackendError::Conflict(message)) if message.contains("two networks")),
        "{response:?}"
    );
}

#[tokio::test]
async fn network_that_docker_counts_as_used_suggests_restart() {
    let message = r#"{"message":"error while removing network: network net id c0 has active endpoints"}"#;
    let docker = MockDocker::new("1.41", move |_| Response::Complete(403, message));
    let response = Networks::remove(&docker.docker(), "c0").await;
    assert!(
        matches!(&response, Err(BackendError::Conflict(message)) if message.contains("restart Docker")),
        "{response:?}"
    );
}
