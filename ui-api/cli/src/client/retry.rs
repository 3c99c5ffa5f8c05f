//! Repeats the requests that have had no effect.

use std::time::Duration;

use http::{Method, Request, Response, StatusCode, header};
use hyper_util::client::legacy;
use kube::client::Body;

/// The limit of a token ends within a second. A longer wait, as after wrong passwords, is reported instead.
const MAX_WAIT: Duration = Duration::from_secs(1);
/// Other programs with the same token may use up what each wait has gained.
const MAX_RETRIES: usize = 10;

/// Sends the request, and repeats it while the server asks for a short wait: one command can send dozens, so a short script
/// would otherwise fail. A read is also repeated once if its connection ends, since the server closes idle ones.
pub(super) async fn send(http: &kube::Client, request: Request<Body>) -> kube::Result<Response<Body>> {
    let (head, body) = request.into_parts();
    let mut may_reconnect = head.method == Method::GET && !head.headers.contains_key(header::UPGRADE);
    for _ in 0..MAX_RETRIES {
        let Some(copy) = body.try_clone() else { break };
        let response = match http.send(Request::from_parts(head.clone(), copy)).await {
            Err(error) if may_reconnect && has_lost_connection(&error) => {
                may_reconnect = false;
                continue;
            }
            response => response?,
        };
        match find_short_wait(&response) {
            Some(wait) => tokio::time::sleep(wait).await,
            None => return Ok(response),
        }
    }
    http.send(Request::from_parts(head, body)).await
}

fn has_lost_connection(error: &kube::Error) -> bool {
    let kube::Error::Service(error) = error else { return false };
    error.downcast_ref::<legacy::Error>().is_some_and(|error| !error.is_connect())
}

fn find_short_wait(response: &Response<Body>) -> Option<Duration> {
    let seconds = response.headers().get(header::RETRY_AFTER)?.to_str().ok()?.parse().ok()?;
    let wait = Duration::from_secs(seconds);
    (response.status() == StatusCode::TOO_MANY_REQUESTS && wait <= MAX_WAIT).then_some(wait)
}
