//! Several channels in one connection, as Docker sends the output of a command: the channel, three zeros, the length, the bytes.

use std::io;

use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

pub(super) const STDOUT: u8 = 1;
pub(super) const STDERR: u8 = 2;

/// Docker sends at most half of this.
pub(super) const MAX_FRAME_BYTES: usize = 64 << 10;

/// The end of the connection is an error too. Not cancel-safe.
pub(super) async fn read_frame(reader: &mut (impl AsyncRead + Unpin)) -> io::Result<(u8, Vec<u8>)> {
    let mut head = [0; 8];
    reader.read_exact(&mut head).await?;
    let [channel, _, _, _, length @ ..] = head;
    let length = usize::try_from(u32::from_be_bytes(length)).unwrap_or(usize::MAX);
    if length > MAX_FRAME_BYTES {
        return Err(io::Error::other(format!("a frame has more than {MAX_FRAME_BYTES} bytes")));
    }
    let mut bytes = vec![0; length];
    reader.read_exact(&mut bytes).await?;
    Ok((channel, bytes))
}

pub(super) async fn write_frame(
    writer: &mut (impl AsyncWrite + Unpin),
    channel: u8,
    bytes: &[u8],
) -> io::Result<()> {
    let length = u32::try_from(bytes.len()).map_err(io::Error::other)?;
    writer.write_all(&[&[channel, 0, 0, 0], &length.to_be_bytes()[..], bytes].concat()).await?;
    writer.flush().await
}
