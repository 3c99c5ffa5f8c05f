//! Accepts connections and answers one request on each, so that no request can hide behind another.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::header::{CONTENT_ENCODING, TRANSFER_ENCODING, UPGRADE};
use http::request::Parts;
use http::{HeaderMap, HeaderValue, Method, Request};
use http_body_util::BodyExt;
use hyper::body::{Body, Incoming};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use serde_json::json;
use tokio::net::{UnixListener, UnixStream};
use tokio::sync::{Mutex, Semaphore};

use crate::call::{self, Call};
use crate::command::{self, Allowed};
use crate::exchange::{Exchange, Settings};
use crate::upstream::{Reply, Upstream, json_reply};
use crate::{Declarations, GateError, Rule, redact};

/// Further connections wait. Each needs two of the 1024 file descriptors that a service gets by default.
const MAX_CONNECTIONS: usize = 256;
/// A container with a very large environment.
const MAX_BODY_BYTES: u64 = 1 << 20;
/// Requests with a body that are in memory at the same time.
const MAX_BODIES: usize = 16;
const MAX_HEAD_BYTES: usize = 32 << 10;
/// For the head of a request, and again for its body.
const READ_TIMEOUT: Duration = Duration::from_secs(30);
/// Accepting fails while the process has no file descriptors left.
const ACCEPT_RETRY: Duration = Duration::from_millis(100);
const MAX_MESSAGE_CHARS: usize = 400;

/// The reply, and the command that takes over the connection after it.
type Answer = (Reply, Option<Allowed>);

pub struct Gate {
    settings: Settings,
    declarations: Arc<dyn Declarations>,
    bodies: Semaphore,
}

impl Gate {
    pub fn new(settings: Settings, declarations: Arc<dyn Declarations>) -> Self {
        Self { settings, declarations, bodies: Semaphore::new(MAX_BODIES) }
    }

    /// Serves until the future is dropped, which also ends all connections.
    pub async fn serve(self, listener: UnixListener) {
        let gate = Arc::new(self);
        let mut connections = tokio::task::JoinSet::new();
        loop {
            tokio::select! {
                Some(_) = connections.join_next() => {}
                accepted = listener.accept(), if connections.len() < MAX_CONNECTIONS => match accepted {
                    Ok((stream, _)) => drop(connections.spawn(Arc::clone(&gate).serve_connection(stream))),
                    Err(_) => tokio::time::sleep(ACCEPT_RETRY).await,
                },
            }
        }
    }

    async fn serve_connection(self: Arc<Self>, stream: UnixStream) {
        let allowed = Mutex::new(None);
        let service = service_fn(|mut request: Request<Incoming>| async {
            let upgrade = hyper::upgrade::on(&mut request);
            let (reply, command) = self.answer(request).await;
            *allowed.lock().await = command.map(|command| (command, upgrade));
            Ok::<_, Infallible>(reply)
        });
        let connection = http1::Builder::new()
            .keep_alive(false)
            .timer(TokioTimer::new())
            .header_read_timeout(READ_TIMEOUT)
            .max_buf_size(MAX_HEAD_BYTES)
            .serve_connection(TokioIo::new(stream), service)
            .with_upgrades();
        if connection.await.is_err_and(|error| error.is_parse()) {
            self.declarations.report(Rule::Unsupported, "the request is not valid HTTP/1.1").await;
        }
        if let Some((Allowed { container, command }, upgrade)) = allowed.into_inner()
            && let Ok(upgraded) = upgrade.await
        {
            self.declarations.run_command(container, command, TokioIo::new(upgraded)).await;
        }
    }

    async fn answer(&self, request: Request<Incoming>) -> Answer {
        let (head, body) = request.into_parts();
        let error = match self.pass(&head, body).await {
            Ok(answer) => return answer,
            Err(error) => error,
        };
        if let GateError::Refused(rule, message) = &error {
            let message = format!("{} {:.100}: {message}", head.method, head.uri.path());
            self.declarations.report(*rule, &printable(&message)).await;
        }
        (json_reply(error.status(), &json!({ "message": printable(&error.to_string()) })), None)
    }

    async fn pass(&self, head: &Parts, body: Incoming) -> Result<Answer, GateError> {
        for header in [TRANSFER_ENCODING, CONTENT_ENCODING] {
            Rule::Unsupported
                .require(!head.headers.contains_key(&header), || format!("header {header} is not allowed"))?;
        }
        let _permit = if body.is_end_stream() { None } else { self.bodies.acquire().await.ok() };
        let (version, call) = call::parse(&head.method, &head.uri, &read(body).await?)?;
        let protocol = matches!(call, Call::RunCommand(..)).then_some(command::PROTOCOL.as_bytes());
        let has_protocol = head.headers.get_all(UPGRADE).iter().map(HeaderValue::as_bytes).eq(protocol);
        Rule::Unsupported.require(has_protocol, || "the header upgrade does not fit this call".into())?;
        if head.method != Method::GET {
            self.declarations.check_server()?;
        }
        let docker = Upstream { socket: &self.settings.docker, version };
        let exchange = Exchange { settings: &self.settings, declarations: &*self.declarations, docker };
        Box::pin(exchange.execute(call, &head.headers)).await
    }
}

impl Exchange<'_> {
    async fn execute(&self, call: Call, headers: &HeaderMap) -> Result<Answer, GateError> {
        let docker = &self.docker;
        let reply = match call {
            Call::RunCommand(name, command) => {
                let allowed = self.allow_command(&name, command).await?;
                return Ok((command::switching_protocols(), Some(allowed)));
            }
            Call::Ping => docker.forward(Method::GET, "/_ping").await,
            Call::Info => redact::info(docker).await,
            Call::Events(query) => redact::events(docker, &query).await,
            Call::ListContainers(query) => redact::containers(docker, &query).await,
            Call::CreateContainer(name, body) => self.create_container(&name, &body).await,
            Call::CreateTemporary(body) => self.create_temporary(&body).await,
            Call::Container(name, action, query) => self.use_container(&name, action, &query).await,
            Call::ListNetworks(query) => redact::networks(docker, &query).await,
            Call::InspectNetwork(name) => self.inspect_network(&name).await,
            Call::CreateNetwork(body) => self.create_network(&body).await,
            Call::RemoveNetwork(name) => self.remove_network(&name).await,
            Call::Connect(network, body) => self.connect(&network, body).await,
            Call::Disconnect(network, body) => self.disconnect(&network, body).await,
            Call::InspectImage(name) => docker.forward(Method::GET, &format!("/images/{name}/json")).await,
            Call::PullImage { repository, tag } => self.pull_image(&repository, &tag, headers).await,
            Call::InspectRemoteImage(name) => self.inspect_remote_image(&name, headers).await,
            Call::RemoveImage(name) => self.remove_image(&name).await,
        };
        Ok((reply?, None))
    }
}

async fn read(body: Incoming) -> Result<Bytes, GateError> {
    let fits = body.size_hint().exact().is_some_and(|size| size <= MAX_BODY_BYTES);
    Rule::Unsupported.require(fits, || format!("the body must have at most {MAX_BODY_BYTES} bytes"))?;
    match tokio::time::timeout(READ_TIMEOUT, body.collect()).await {
        Ok(Ok(body)) => Ok(body.to_bytes()),
        _ => Err(GateError::Unavailable("the body of the request did not arrive".into())),
    }
}

/// Messages quote the request, and end up in logs and terminals.
fn printable(message: &str) -> String {
    let replace = |c: char| if c == ' ' || c.is_ascii_graphic() { c } else { '?' };
    message.chars().take(MAX_MESSAGE_CHARS).map(replace).collect()
}
