//! Waits out the server's limit on requests. One command can send dozens, so a short script would otherwise fail.

use std::time::Duration;

use http::{Request, Response, StatusCode, header};
use kube::client::Body;

/// The limit of a token ends within a second. A longer wait, as after wrong passwords, is reported instead.
const MAX_WAIT: Duration = Duration::from_secs(1);
/// Other programs with the same token may use up what each wait has gained.
const MAX_RETRIES: usize = 10;

/// Sends the request, and repeats it while the server asks for a short wait. A refused request has had no effect.
pub(super) async fn send(http: &kube::Client, request: Request<Body>) -> kube::Result<Response<Body>> {
    let (head, body) = request.into_parts();
    for _ in 0..MAX_RETRIES {
        let Some(copy) = body.try_clone() else { break };
        let response = http.send(Request::from_parts(head.clone(), copy)).await?;
        match find_short_wait(&response) {
            Some(wait) => tokio::time::sleep(wait).await,
            None => return Ok(response),
        }
    }
    http.send(Request::from_parts(head, body)).await
}

fn find_short_wait(response: &Response<Body>) -> Option<Duration> {
    let seconds = response.headers().get(header::RETRY_AFTER)?.to_str().ok()?.parse().ok()?;
    let wait = Duration::from_secs(seconds);
    (response.status() == StatusCode::TOO_MANY_REQUESTS && wait <= MAX_WAIT).then_some(wait)
}
