//! Authentication, and paths that need none.

use axum::http::{Method, StatusCode};

use super::test_server::TestServer;

#[tokio::test(flavor = "multi_thread")]
async fn rejects_unknown_token() {
    let server = TestServer::start().await;
    assert_eq!(server.get("/apis").await.code, StatusCode::OK);
    let server = server.with_token(Some("hearth_0000")).await;
    let answer = server.get("/apis").await;
    assert_eq!((answer.code, &answer.body["reason"]), (StatusCode::UNAUTHORIZED, &"Unauthorized".into()));
    assert_eq!(
        server.send(Method::GET, "/apis", &[("authorization", "Basic YTpi")], "").await.code,
        StatusCode::UNAUTHORIZED
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn only_probes_and_version_need_no_token() {
    let server = TestServer::start().await;
    let server = server.with_token(None).await;
    for open in ["/healthz", "/livez", "/readyz", "/version", "/version/"] {
        assert_eq!(server.get(open).await.code, StatusCode::OK, "{open}");
    }
    for closed in [
        "/metrics",
        "/api",
        "/apis/hearth.dev/v1/apps",
        "/hearth/v1/controllers",
        "/openapi/v3",
        "/healthz/x",
        "//healthz",
    ] {
        assert_eq!(server.get(closed).await.code, StatusCode::UNAUTHORIZED, "{closed}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn clients_can_parse_version() {
    let server = TestServer::start().await;
    let version = server.client.apiserver_version().await.unwrap();
    assert!(version.git_version.starts_with("v1.37.0+hearth."), "{}", version.git_version);
}

#[tokio::test(flavor = "multi_thread")]
async fn stopping_server_ends_watches() {
    let server = TestServer::start().await;
    let address = server.api.address();
    let watching = server.open_watch("/apis/hearth.dev/v1/apps?watch=true&timeoutSeconds=600").await;
    let begun = std::time::Instant::now();
    server.api.stop().await;
    assert!(begun.elapsed() < std::time::Duration::from_secs(5), "{:?}", begun.elapsed());
    watching.await.unwrap();
    assert!(tokio::net::TcpStream::connect(address).await.is_err());
    drop(server.folder);
}
