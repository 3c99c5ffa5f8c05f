//! A server for tests: TLS on a free port, a store in a temporary folder, and no controllers.

use std::ops::Deref;
use std::sync::Arc;
use std::time::Duration;

use axum::http::{HeaderMap, Method, Request, StatusCode};
use hearth_engine::clock::SystemClock;
use hearth_engine::store::OpenOptions;
use hearth_engine::{Clock, Object, Store, WriteOptions};
use hearth_server::http::{Server, ServerOptions};
use http_body_util::BodyExt;
use kube::client::Body;
use kube::config::{KubeConfigOptions, Kubeconfig};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use tempfile::TempDir;
use tokio::task::JoinHandle;

pub(crate) const APPS: &str = "/apis/hearth.dev/v1/namespaces/household/apps";

pub(crate) struct TestServer {
    pub(crate) store: Store,
    pub(crate) api: Server,
    pub(crate) admin: ApiClient,
    pub(crate) folder: TempDir,
}

/// Requests through the server itself are sent by the admin.
impl Deref for TestServer {
    type Target = ApiClient;

    fn deref(&self) -> &ApiClient {
        &self.admin
    }
}

/// A response. `body` is null if the text is not JSON.
#[derive(Debug)]
pub(crate) struct Answer {
    pub(crate) code: StatusCode,
    pub(crate) headers: HeaderMap,
    pub(crate) text: String,
    pub(crate) body: Value,
}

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
        let folder = tempfile::tempdir().unwrap();
        let store = open(&folder, clock).await;
        for name in ["household", "system"] {
            let namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name } });
            store.create(Object::from_value(namespace).unwrap(), &WriteOptions::default()).await.unwrap();
        }
        Self::serve(folder, store, settings).await
    }

    async fn serve(folder: TempDir, store: Store, settings: impl FnOnce(&mut ServerOptions)) -> Self {
        let mut options = ServerOptions::new(store.clone(), folder.path().to_owned());
        settings(&mut options);
        let api = Server::start(options).await.unwrap();
        let client = client(Kubeconfig::read_from(api.kubeconfig()).unwrap()).await;
        Self { store, api, admin: ApiClient { client }, folder }
    }

    /// Restarts the server with the same data directory.
    pub(crate) async fn restart(self) -> Self {
        self.restart_with(|_| {}).await
    }

    pub(crate) async fn restart_with(self, settings: impl FnOnce(&mut ServerOptions)) -> Self {
        let Self { store, api, folder, .. } = self;
        api.stop().await;
        store.close().await;
        drop(store);
        let store = open(&folder, Arc::new(SystemClock::start())).await;
        Self::serve(folder, store, settings).await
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
        let mut file = Kubeconfig::read_from(self.api.kubeconfig()).unwrap();
        file.auth_infos[0].auth_info.as_mut().unwrap().token = Some(token.into());
        ApiClient { client: client(file).await }
    }

    /// An admin client that does not retry.
    pub(crate) async fn without_retries(&self) -> ApiClient {
        let file = Kubeconfig::read_from(self.api.kubeconfig()).unwrap();
        let mut config =
            kube::Config::from_custom_kubeconfig(file, &KubeConfigOptions::default()).await.unwrap();
        config.default_retry = false;
        ApiClient { client: kube::Client::try_from(config).unwrap() }
    }

    pub(crate) async fn create_namespace(&self, name: &str) {
        let namespace = json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name } });
        self.store.create(Object::from_value(namespace).unwrap(), &WriteOptions::default()).await.unwrap();
    }

    /// Replaces the token of the default client.
    pub(crate) async fn with_token(self, token: Option<&str>) -> Self {
        let mut file = Kubeconfig::read_from(self.api.kubeconfig()).unwrap();
        file.auth_infos[0].auth_info.as_mut().unwrap().token = token.map(|token| token.to_owned().into());
        Self { admin: ApiClient { client: client(file).await }, ..self }
    }

    pub(crate) async fn create_app(&self, name: &str) -> Value {
        let made = self.post(APPS, &app(name)).await;
        assert_eq!(made.code, StatusCode::CREATED, "{}", made.body);
        made.body
    }
}

async fn open(folder: &TempDir, clock: Arc<dyn Clock>) -> Store {
    let kinds = hearth_kinds::all(&hearth_kinds::Settings::default());
    Store::open(OpenOptions { data_dir: folder.path().to_owned(), kinds, clock }).await.unwrap()
}

/// A client with its own token.
pub(crate) struct ApiClient {
    pub(crate) client: kube::Client,
}

impl ApiClient {
    pub(crate) async fn send(
        &self,
        method: Method,
        path: &str,
        head: &[(&str, &str)],
        body: impl Into<Vec<u8>>,
    ) -> Answer {
        let mut request = Request::builder().method(method).uri(path);
        for (name, value) in head {
            request = request.header(*name, *value);
        }
        let answer = self.client.send(request.body(Body::from(body.into())).unwrap()).await.unwrap();
        let (parts, body) = answer.into_parts();
        let bytes = body.collect().await.unwrap().to_bytes();
        let text = String::from_utf8_lossy(&bytes).into_owned();
        let body = serde_json::from_slice(&bytes).unwrap_or_default();
        Answer { code: parts.status, headers: parts.headers, text, body }
    }

    pub(crate) async fn get(&self, path: &str) -> Answer {
        self.send(Method::GET, path, &[], "").await
    }

    pub(crate) async fn post(&self, path: &str, body: &Value) -> Answer {
        self.send(Method::POST, path, &[("content-type", "application/json")], body.to_string()).await
    }

    pub(crate) async fn put(&self, path: &str, body: &Value) -> Answer {
        self.send(Method::PUT, path, &[("content-type", "application/json")], body.to_string()).await
    }

    pub(crate) async fn merge(&self, path: &str, body: &Value) -> Answer {
        self.send(Method::PATCH, path, &[("content-type", "application/merge-patch+json")], body.to_string())
            .await
    }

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

pub(crate) async fn client(file: Kubeconfig) -> kube::Client {
    let config = kube::Config::from_custom_kubeconfig(file, &KubeConfigOptions::default()).await.unwrap();
    kube::Client::try_from(config).unwrap()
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
