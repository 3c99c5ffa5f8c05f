//! The shared test server, with what only the API tests need: other clocks, restarts, tokens and watches.

use std::sync::Arc;
use std::time::Duration;

use axum::http::{Request, StatusCode};
use hearth_engine::{Clock, SystemClock};
use hearth_server::http::ServerOptions;
use http_body_util::BodyExt;
use kube::client::Body;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use tokio::task::JoinHandle;

#[path = "../../../../testbed/tests/fixtures/api_client.rs"]
pub(crate) mod api_client;
#[path = "../../../../testbed/tests/fixtures/api_server.rs"]
pub(crate) mod api_server;
#[path = "../../../../testbed/tests/fixtures/memory.rs"]
pub(crate) mod memory;
#[path = "../../../../testbed/tests/fixtures/polling.rs"]
pub(crate) mod polling;

use api_client::connect_with;
pub(crate) use api_client::{Answer, ApiClient, client};
pub(crate) use api_server::TestServer;

pub(crate) const APPS: &str = "/apis/hearth.dev/v1/namespaces/household/apps";

impl TestServer {
    pub(crate) async fn start() -> Self {
        Self::start_with(|_| {}).await
    }

    pub(crate) async fn start_with(settings: impl FnOnce(&mut ServerOptions)) -> Self {
        Self::start_with_clock_and(Arc::new(SystemClock::start()), settings).await
    }

    pub(crate) async fn start_with_clock(clock: Arc<dyn Clock>) -> Self {
        Self::start_with_clock_and(clock, |_| {}).await
    }

    pub(crate) async fn start_with_clock_and(
        clock: Arc<dyn Clock>,
        settings: impl FnOnce(&mut ServerOptions),
    ) -> Self {
        let folder = memory::memory_dir();
        let data_dir = folder.path().to_owned();
        Self::serve(folder, &data_dir, clock, settings).await
    }

    /// Restarts the server with the same data directory.
    pub(crate) async fn restart(self) -> Self {
        self.restart_with(|_| {}).await
    }

    pub(crate) async fn restart_with(self, settings: impl FnOnce(&mut ServerOptions)) -> Self {
        let data_dir = self.folder.path().to_owned();
        Self::serve(self.stop().await, &data_dir, Arc::new(SystemClock::start()), settings).await
    }

    /// Creates a token, and a client that uses it.
    pub(crate) async fn create_user(&self, name: &str, role: &str, namespaces: &[&str]) -> ApiClient {
        let token = token_of(name);
        let hash: String =
            Sha256::digest(token.as_bytes()).iter().map(|byte| format!("{byte:02x}")).collect();
        let object = json!({
            "apiVersion": "hearth.dev/v1", "kind": "Token", "metadata": { "name": name },
            "spec": { "role": role, "namespaces": namespaces, "sha256": hash },
        });
        let made = self.post("/apis/hearth.dev/v1/tokens", &object).await;
        assert_eq!(made.code, StatusCode::CREATED, "{}", made.body);
        self.client_with_token(Some(&token)).await
    }

    async fn client_with_token(&self, token: Option<&str>) -> ApiClient {
        let token = token.map(|token| token.to_owned().into());
        ApiClient {
            client: connect_with(self.api.kubeconfig(), |config| config.auth_info.token = token).await,
        }
    }

    /// An admin client that does not retry.
    pub(crate) async fn without_retries(&self) -> ApiClient {
        ApiClient { client: connect_with(self.api.kubeconfig(), |config| config.default_retry = false).await }
    }

    pub(crate) async fn create_namespace(&self, name: &str) {
        api_server::create_namespace(&self.store, name).await;
    }

    /// Replaces the token of the default client.
    pub(crate) async fn with_token(self, token: Option<&str>) -> Self {
        Self { admin: self.client_with_token(token).await, ..self }
    }

    pub(crate) async fn create_app(&self, name: &str) -> Value {
        let made = self.post(APPS, &app(name)).await;
        assert_eq!(made.code, StatusCode::CREATED, "{}", made.body);
        made.body
    }
}

impl ApiClient {
    /// Returns once the server has accepted a watch. The task ends with the watch.
    pub(crate) async fn open_watch(&self, path: &str) -> JoinHandle<()> {
        let response = self.client.send(Request::get(path).body(Body::empty()).unwrap()).await.unwrap();
        assert_eq!(response.status(), StatusCode::OK);
        tokio::spawn(async move { drop(response.into_body().collect().await.unwrap()) })
    }

    /// Reads a watch until its timeout.
    pub(crate) async fn watch(&self, path: &str) -> Vec<Value> {
        let read = tokio::time::timeout(Duration::from_secs(20), self.get(path));
        let answer = read.await.expect("the watch ends after its timeout");
        answer.text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
    }
}

/// The token of a user from [`TestServer::create_user`].
pub(crate) fn token_of(name: &str) -> String {
    format!("hearth_{name}_0123456789abcdef")
}

/// The manifest of an app.
pub(crate) fn app(name: &str) -> Value {
    app_of("household", name)
}

pub(crate) fn app_of(namespace: &str, name: &str) -> Value {
    json!({
        "apiVersion": "hearth.dev/v1", "kind": "App",
        "metadata": { "name": name, "namespace": namespace },
        "spec": { "slug": name, "compose": "services: { web: { image: \"nginx:1.27\" } }" },
    })
}

/// The fields in the causes of an error.
pub(crate) fn fields(answer: &Answer) -> Vec<String> {
    let causes = answer.body["details"]["causes"].as_array().cloned().unwrap_or_default();
    causes.iter().map(|cause| cause["field"].as_str().unwrap_or_default().to_owned()).collect()
}

/// `TYPE NAME` of each line of a watch.
pub(crate) fn event_names(lines: &[Value]) -> Vec<String> {
    let name = |line: &Value| line["object"]["metadata"]["name"].as_str().unwrap_or("-").to_owned();
    lines.iter().map(|line| format!("{} {}", line["type"].as_str().unwrap_or_default(), name(line))).collect()
}

/// Returns the body of a response that must be successful.
#[track_caller]
pub(crate) fn ok(answer: Answer) -> Value {
    assert!(answer.code.is_success(), "{}", answer.text);
    answer.body
}
