//! Notices a dead link. Any byte counts as a sign of life, since a ping may wait long behind data on a slow line.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};
use std::task::{Context, Poll};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use crate::Io;

pub(crate) const PING_INTERVAL: Duration = Duration::from_secs(3);
/// Intervals are counted, so that a process that was stalled itself does not blame the other side.
const MAX_SILENT_INTERVALS: u8 = 3;

struct Watched {
    io: Box<dyn Io>,
    silent_intervals: Arc<AtomicU8>,
}

/// Returns the connection, and a future that completes once that has received nothing for 9 to 12 seconds.
pub(crate) fn watch(io: Box<dyn Io>) -> (Box<dyn Io>, impl Future<Output = ()>) {
    let silent_intervals = Arc::new(AtomicU8::new(0));
    let watched = Watched { io, silent_intervals: silent_intervals.clone() };
    let silence = async move {
        while silent_intervals.fetch_add(1, Ordering::Relaxed) < MAX_SILENT_INTERVALS {
            tokio::time::sleep(PING_INTERVAL).await;
        }
    };
    (Box::new(watched), silence)
}

impl AsyncRead for Watched {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.io)
            .poll_read(cx, buffer)
            .map_ok(|()| self.silent_intervals.store(0, Ordering::Relaxed))
    }
}

impl AsyncWrite for Watched {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.io).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.io).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.io).poll_shutdown(cx)
    }
}
