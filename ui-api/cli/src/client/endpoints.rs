//! Calls the endpoints that `hearth_api::endpoints` declares.

use std::marker::PhantomData;

use hearth_api::{Binary, Endpoint, JsonLines, PlainText};
use http::{Method, Request};
use kube::client::Body;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::{Client, ClientError, JSON, Lines, parse_answer};
use crate::exit::Failure;

type LinesResult = Result<Lines, ClientError>;

/// A response as the server sent it, including the fields and values that only a newer server knows.
pub(crate) struct RawResponse<T> {
    pub(crate) json: Value,
    declared: PhantomData<T>,
}

impl<T: DeserializeOwned> RawResponse<T> {
    pub(crate) fn parse(&self) -> Result<T, Failure> {
        parse_answer(&self.json)
    }
}

impl Client {
    /// Calls an endpoint, and returns its declared response.
    pub(crate) async fn call<E>(&self, endpoint: E) -> Result<E::Response, Failure>
    where
        E: Endpoint<Request: Serialize, Response: DeserializeOwned>,
    {
        self.call_raw(endpoint).await?.parse()
    }

    /// Like [`Self::call`], for callers that print the response as JSON, ignore it, or handle a particular error.
    pub(crate) async fn call_raw<E>(&self, endpoint: E) -> Result<RawResponse<E::Response>, ClientError>
    where
        E: Endpoint<Request: Serialize>,
    {
        let (method, target) = (method_of::<E>(), endpoint.target());
        let json = match json!(endpoint.into_body()) {
            _ if method == Method::GET => self.get(&target).await?,
            Value::Null => self.send(method, &target, JSON, &json!({})).await?,
            body => self.send(method, &target, JSON, &body).await?,
        };
        Ok(RawResponse { json, declared: PhantomData })
    }

    /// Sends a piece of a file.
    pub(crate) async fn upload<E>(&self, endpoint: E) -> Result<E::Response, Failure>
    where
        E: Endpoint<Request = Binary, Response: DeserializeOwned>,
    {
        let request = Request::builder().method(method_of::<E>()).uri(endpoint.target());
        let client = self.with_minimum_timeout(super::UPLOAD_TIMEOUT);
        parse_answer(&client.request_json(request.body(Body::from(endpoint.into_body().0))).await?)
    }

    /// Opens a text, such as a log.
    pub(crate) async fn stream_text(&self, text: impl Endpoint<Response = PlainText>) -> LinesResult {
        self.lines(&text.target(), "text/plain").await
    }

    /// Opens a stream of events.
    pub(crate) async fn stream<E: Endpoint<Response = JsonLines<T>>, T>(&self, events: E) -> LinesResult {
        self.lines_of(method_of::<E>(), &events.target(), "application/x-ndjson").await
    }
}

/// Reads a response, and returns its differences as JSON, since their state may be one that only a newer server knows.
pub(crate) fn split_differences<T: DeserializeOwned>(json: &Value) -> Result<(T, Vec<Value>), Failure> {
    let mut rest = json.clone();
    let differences = rest.get_mut("differences").and_then(Value::as_array_mut).map(std::mem::take);
    Ok((parse_answer(&rest)?, differences.unwrap_or_default()))
}

fn method_of<E: Endpoint>() -> Method {
    E::DECLARATION.method.parse().expect("an endpoint is declared with an HTTP method")
}
