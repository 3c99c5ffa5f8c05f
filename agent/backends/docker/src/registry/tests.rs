use std::sync::{Arc, Mutex};

use hearth_backends::BackendError;
use serde_json::json;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;

use super::session::{origin, token_url};
use crate::Docker;

fn digest(digit: &str) -> String {
    format!("sha256:{}", digit.repeat(64))
}

/// A registry that wants tokens, as Docker Hub does. Returns a repository in it, and the requests that it received.
async fn registry_with_tokens() -> (String, Arc<Mutex<Vec<String>>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (address, requests) = (listener.local_addr().unwrap(), Arc::new(Mutex::new(Vec::new())));
    let received = requests.clone();
    tokio::spawn(async move {
        loop {
            let (mut stream, mut head) = (BufReader::new(listener.accept().await.unwrap().0), String::new());
            while stream.read_line(&mut head).await.unwrap() > 2 {}
            let status = if head.contains("/manifests/limited") {
                "429 Too Many Requests".to_owned()
            } else if head.starts_with("GET /token?") || head.contains("Bearer abc") {
                format!("200 OK\r\ndocker-content-digest: {}", digest("2"))
            } else {
                format!("401 Unauthorized\r\nwww-authenticate: Bearer realm=\"http://{address}/token\"")
            };
            let body =
                if head.starts_with("GET") { json!({"token": "abc"}).to_string() } else { String::new() };
            received.lock().unwrap().push(head);
            let response = format!("HTTP/1.1 {status}\r\nconnection: close\r\n\r\n{body}");
            stream.write_all(response.as_bytes()).await.unwrap();
        }
    });
    (format!("{address}/web"), requests)
}

#[tokio::test]
async fn downloads_manifests_once_and_only_after_change() {
    let (repository, requests) = registry_with_tokens().await;
    let docker = Docker::connect("/absent").unwrap();
    let ask = async |tag, current| docker.ask_registry((&repository, tag), &digest(current), None).await;
    let downloads = || requests.lock().unwrap().iter().filter(|head| head.starts_with("GET /v2/")).count();
    assert_eq!((ask("1", "2").await, downloads()), (Ok(None), 0));
    for _ in 0..2 {
        assert_eq!((ask("1", "1").await, downloads()), (Ok(Some(digest("2"))), 2));
    }
    let limited = BackendError::Failed("the registry's rate limit is reached".into());
    assert_eq!(ask("limited", "1").await, Err(limited), "Docker must not ask a second time");
}

#[test]
fn password_never_leaves_machine_unencrypted() {
    let hub = r#"Bearer realm="https://auth.docker.io/token",service="registry.docker.io""#;
    assert_eq!(
        token_url("redis", hub).unwrap(),
        "https://auth.docker.io/token?scope=repository%3Alibrary%2Fredis%3Apull&service=registry.docker.io"
    );
    assert_eq!(token_url("example.org/web", r#"Bearer realm="http://example.org/token""#), None);
    assert_eq!(origin("127.0.0.1.example.org"), "https://127.0.0.1.example.org");
}
