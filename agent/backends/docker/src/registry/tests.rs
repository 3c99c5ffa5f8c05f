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

/// Answers each request with the next of these responses; an empty one closes the connection. Returns a repository.
async fn scripted_registry(responses: Vec<(&'static str, String)>) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move {
        for (status, body) in responses {
            let (mut stream, mut head) = (BufReader::new(listener.accept().await.unwrap().0), String::new());
            while stream.read_line(&mut head).await.unwrap() > 2 {}
            if !status.is_empty() {
                let response = format!("HTTP/1.1 {status}\r\nconnection: close\r\n\r\n{body}");
                stream.write_all(response.as_bytes()).await.unwrap();
            }
        }
    });
    format!("{address}/web")
}

const WITH_NEXT_PAGE: &str = "200 OK\r\nlink: </next>; rel=\"next\"";

fn page(tags: std::ops::Range<u32>) -> String {
    json!({ "tags": Vec::from_iter(tags.map(|number| format!("sha-{number:040}"))) }).to_string()
}

#[tokio::test]
async fn refused_or_broken_page_is_requested_again() {
    let responses = vec![
        (WITH_NEXT_PAGE, page(0..1000)),
        ("429 Too Many Requests\r\nretry-after: 0", String::new()),
        ("", String::new()),
        // This registry ignores the page size.
        ("200 OK", page(1000..25_000)),
    ];
    let tags = super::list_tags(&scripted_registry(responses).await, None).await;
    assert_eq!(tags.map(|tags| tags.len()), Ok(25_000));
}

#[tokio::test]
async fn rate_limit_or_repeated_page_ends_the_listing() {
    for (responses, expected) in [
        (vec![("429 Too Many Requests\r\nretry-after: 3600", String::new())], "rate limit"),
        (vec![(WITH_NEXT_PAGE, page(0..2)), (WITH_NEXT_PAGE, page(0..2))], "does not advance"),
    ] {
        let error = super::list_tags(&scripted_registry(responses).await, None).await.unwrap_err();
        assert!(error.message().contains(expected), "{error}");
    }
}

#[tokio::test]
async fn next_page_uses_the_links_query_on_the_same_host() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let unused = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let other = unused.local_addr().unwrap();
    tokio::spawn(async move {
        let links =
            format!("link: </a?last=0>; rel=\"prev\", <http://{other}/b?last=x%2By>; rel=\"next\"\r\n");
        for (query, links, body) in [("n=1000", links, page(0..2)), ("last=x%2By", String::new(), page(2..3))]
        {
            let (mut stream, mut head) = (BufReader::new(listener.accept().await.unwrap().0), String::new());
            while stream.read_line(&mut head).await.unwrap() > 2 {}
            assert!(head.starts_with(&format!("GET /v2/web/tags/list?{query} ")), "{head}");
            let response = format!("HTTP/1.1 200 OK\r\n{links}connection: close\r\n\r\n{body}");
            stream.write_all(response.as_bytes()).await.unwrap();
        }
    });
    let tags = super::list_tags(&format!("{address}/web"), None).await;
    assert_eq!(tags.map(|tags| tags.len()), Ok(3));
}
