//! Limits the time that the body of a request may take.

use std::io::{Error, ErrorKind};
use std::task::Poll;
use std::time::Duration;

use axum::body::Body;
use futures::StreamExt as _;
use hyper::body::Body as _;
use tokio_util::sync::CancellationToken;

use super::limits::{Limits, TIMED_BODY_BYTES};

/// A request body that fails if it takes too long, or if the token is revoked before it is complete.
pub(crate) fn limited_body(
    body: Body,
    limits: &Limits,
    timeout: Duration,
    revoked: &CancellationToken,
) -> Body {
    if body.is_end_stream() {
        return body;
    }
    let (limits, mut data, mut bytes) = (limits.clone(), Some(body.into_data_stream()), 0);
    let mut timed_out = Box::pin(limits.clone().body_timeout(timeout));
    let mut expired = Box::pin(revoked.clone().cancelled_owned());
    Body::from_stream(futures::stream::poll_fn(move |context| {
        let Some(parts) = &mut data else { return Poll::Ready(None) };
        let reason = if expired.as_mut().poll(context).is_ready() {
            Error::new(ErrorKind::Interrupted, "the token was revoked or expired during the request")
        } else if timed_out.as_mut().poll(context).is_ready() {
            Error::new(ErrorKind::TimedOut, "the request body took too long")
        } else {
            return parts.poll_next_unpin(context).map_ok(|part| {
                bytes += part.len();
                if bytes > TIMED_BODY_BYTES {
                    bytes = 0;
                    timed_out.set(limits.clone().body_timeout(timeout));
                }
                part
            });
        };
        data = None;
        Poll::Ready(Some(Err(axum::Error::new(reason))))
    }))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::time::Duration;

    use futures::{FutureExt as _, StreamExt as _};
    use hearth_engine::clock::ManualClock;

    use super::{Body, CancellationToken, Error, Limits, TIMED_BODY_BYTES, limited_body};

    #[test]
    fn large_body_continues_until_it_becomes_too_slow() {
        let clock = ManualClock::new("2030-01-01T00:00:00Z".parse().unwrap());
        let (sender, parts) = futures::channel::mpsc::unbounded::<Result<Vec<u8>, Error>>();
        let limits = Limits::new(Arc::new(clock.clone()));
        let mut body = limited_body(
            Body::from_stream(parts),
            &limits,
            Duration::from_secs(60),
            &CancellationToken::new(),
        )
        .into_data_stream();
        let large = TIMED_BODY_BYTES + 1;
        let accepted = [large, large, large, 1, 1].map(|bytes| {
            assert!(body.next().now_or_never().is_none());
            clock.advance(Duration::from_secs(50));
            sender.unbounded_send(Ok(vec![0; bytes])).unwrap();
            body.next().now_or_never().unwrap().unwrap().is_ok()
        });
        assert_eq!(accepted, [true, true, true, true, false]);
    }
}
