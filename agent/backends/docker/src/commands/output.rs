//! Reads the output of a command only as fast as it is taken, and yet loses none.
//!
//! Two seconds after a command has exited, Docker discards what does not fit into its buffers, and says nothing. So that rest
//! is read into memory at once. If this process was too slow for that, the output ends with an error.

use std::sync::Arc;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::commands::Output;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, BufReader};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, watch};
use tokio::time::{Instant, sleep};

use super::frames::{MAX_FRAME_BYTES, STDOUT, read_frame};

/// Docker buffers a megabyte for each of the two streams, and the kernel some more.
const REST_BYTES: usize = 3 << 20;
const DOCKER_PATIENCE: Duration = Duration::from_secs(2);
const EXIT_POLL_INTERVAL: Duration = Duration::from_millis(200);
/// What a piece takes in memory besides its bytes.
const PIECE_OVERHEAD_BYTES: usize = 128;
const TERMINAL_PIECE_BYTES: usize = 16 << 10;

/// A piece of output, and the room that it takes until it is read.
pub(super) type Piece = Result<(Output, OwnedSemaphorePermit), BackendError>;

/// Returns at the end of the output. Only the exit code says whether the command has ended.
pub(super) async fn copy(
    reader: impl AsyncRead + Unpin,
    has_terminal: bool,
    is_running: impl Fn() -> bool,
    pieces: mpsc::UnboundedSender<Piece>,
) {
    let room = Arc::new(Semaphore::new(MAX_FRAME_BYTES + PIECE_OVERHEAD_BYTES));
    let (running, running_at) = watch::channel(None);
    let await_exit = async {
        while is_running() {
            running.send_replace(Some(Instant::now()));
            sleep(EXIT_POLL_INTERVAL).await;
        }
        room.add_permits(REST_BYTES);
        std::future::pending().await
    };
    let copied = tokio::select! {
        copied = copy_pieces(BufReader::new(reader), has_terminal, &room, &pieces) => copied,
        never = await_exit => never,
    };
    let was_late = |waited_at: Option<Instant>| {
        running_at.borrow().is_some_and(|at| waited_at > Some(at) && at.elapsed() > DOCKER_PATIENCE)
    };
    if copied.map_or(true, was_late) {
        let message = "Docker may have discarded the end of the output; run the command again";
        let _ = pieces.send(Err(BackendError::Failed(message.into())));
    }
}

/// Returns when it has last waited for room.
async fn copy_pieces(
    mut reader: BufReader<impl AsyncRead + Unpin>,
    has_terminal: bool,
    room: &Arc<Semaphore>,
    pieces: &mpsc::UnboundedSender<Piece>,
) -> std::io::Result<Option<Instant>> {
    let mut waited_at = None;
    // Docker ends the connection with an error if input was left.
    while reader.fill_buf().await.is_ok_and(|bytes| !bytes.is_empty()) {
        let (channel, bytes) = if has_terminal {
            let mut bytes = Vec::with_capacity(TERMINAL_PIECE_BYTES);
            reader.read_buf(&mut bytes).await?;
            bytes.shrink_to_fit();
            (STDOUT, bytes)
        } else {
            read_frame(&mut reader).await?
        };
        let size = bytes.len() + PIECE_OVERHEAD_BYTES;
        let is_full = room.available_permits() < size;
        let taken = room.clone().acquire_many_owned(size.try_into().unwrap_or(u32::MAX)).await;
        waited_at = is_full.then(Instant::now).or(waited_at);
        let output = if channel == STDOUT { Output::Stdout(bytes) } else { Output::Stderr(bytes) };
        // The receiver ends this task when it is dropped.
        let _ = pieces.send(Ok((output, taken.map_err(std::io::Error::other)?)));
    }
    Ok(waited_at)
}
