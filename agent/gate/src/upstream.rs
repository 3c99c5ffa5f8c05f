//! Requests to Docker, each on its own connection. Dropping a response closes it, which ends a pull or a followed log.

use std::fmt::Display;
use std::path::Path;

use bytes::Bytes;
use http::header::{CONTENT_TYPE, HOST};
use http::request::Builder;
use http::{HeaderValue, Method, Request, Response, StatusCode};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt, Full, Limited};
use hyper::client::conn::http1;
use hyper_util::rt::TokioIo;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio::net::UnixStream;

use crate::GateError;

/// For responses that the gate reads itself: a list of some thousand containers.
pub(crate) const MAX_RESPONSE_BYTES: usize = 16 << 20;
/// How much of a stream is read ahead of a slow server.
const BUFFER_BYTES: usize = 64 << 10;
const JSON: HeaderValue = HeaderValue::from_static("application/json");

pub(crate) type Reply = Response<UnsyncBoxBody<Bytes, hyper::Error>>;

pub(crate) struct Upstream<'a> {
    pub(crate) socket: &'a Path,
    /// The minor version of the API; `None` for the ping that finds it out.
    pub(crate) version: Option<u8>,
}

impl Upstream<'_> {
    /// Returns Docker's response as a stream.
    pub(crate) async fn forward(&self, method: Method, target: &str) -> Result<Reply, GateError> {
        self.send(Request::builder().method(method), target, Vec::new()).await
    }

    pub(crate) async fn post(&self, target: &str, body: &impl Serialize) -> Result<Reply, GateError> {
        self.send(
            Request::builder().method(Method::POST),
            target,
            serde_json::to_vec(body).map_err(unavailable)?,
        )
        .await
    }

    /// Reads a successful response, both parsed and as it was sent.
    pub(crate) async fn load<T: DeserializeOwned>(&self, target: &str) -> Result<(T, Bytes), GateError> {
        let (head, body) = self.forward(Method::GET, target).await?.into_parts();
        let body = Limited::new(body, MAX_RESPONSE_BYTES).collect().await.map_err(unavailable)?.to_bytes();
        if head.status == StatusCode::OK {
            return Ok((serde_json::from_slice(&body).map_err(unavailable)?, body));
        }
        let error: Value = serde_json::from_slice(&body).unwrap_or_default();
        let message = error["message"].as_str().unwrap_or_default().to_owned();
        Err(match head.status {
            StatusCode::NOT_FOUND => GateError::NotFound(message),
            status => GateError::Docker(status, message),
        })
    }

    pub(crate) async fn send(&self, head: Builder, target: &str, body: Vec<u8>) -> Result<Reply, GateError> {
        let target = self.version.map_or_else(|| target.to_owned(), |minor| format!("/v1.{minor}{target}"));
        let head = head.uri(target).header(HOST, "docker").header(CONTENT_TYPE, JSON);
        let request = head.body(Full::new(Bytes::from(body))).map_err(unavailable)?;
        let stream = TokioIo::new(UnixStream::connect(self.socket).await.map_err(unavailable)?);
        let (mut sender, connection) =
            http1::Builder::new().max_buf_size(BUFFER_BYTES).handshake(stream).await.map_err(unavailable)?;
        tokio::spawn(connection);
        Ok(sender.send_request(request).await.map_err(unavailable)?.map(BodyExt::boxed_unsync))
    }
}

pub(crate) fn json_reply(status: StatusCode, body: &impl Serialize) -> Reply {
    let mut reply = reply(serde_json::to_vec(body).expect("the keys of responses are strings").into());
    *reply.status_mut() = status;
    reply
}

pub(crate) fn reply(json: Bytes) -> Reply {
    let mut reply = Response::new(Full::new(json).map_err(|never| match never {}).boxed_unsync());
    reply.headers_mut().insert(CONTENT_TYPE, JSON);
    reply
}

pub(crate) fn if_exists<T>(result: Result<T, GateError>) -> Result<Option<T>, GateError> {
    match result {
        Err(GateError::NotFound(_)) => Ok(None),
        result => result.map(Some),
    }
}

fn unavailable(error: impl Display) -> GateError {
    GateError::Unavailable(format!("the agent cannot use Docker: {error}"))
}
