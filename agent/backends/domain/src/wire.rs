//! Sends one DNS message, and returns its answer.

use std::io;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::dns::RecordKind;
use hickory_proto::op::{Message, Query};
use hickory_proto::rr::{Name, RecordType};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpStream, UdpSocket};
use tokio::time::timeout;

/// A datagram may be lost, so it is sent twice.
const UDP_TIMEOUT: Duration = Duration::from_millis(1500);
const TCP_TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) fn parse_name(text: &str) -> Result<Name, BackendError> {
    Name::from_ascii(format!("{}.", text.trim_end_matches('.')))
        .map_err(|_| BackendError::Rejected(format!("{text:?} is no valid name in DNS")))
}

pub(crate) fn plain(name: &Name) -> String {
    name.to_ascii().trim_end_matches('.').to_lowercase()
}

pub(crate) fn record_type(kind: RecordKind) -> RecordType {
    match kind {
        RecordKind::A => RecordType::A,
        RecordKind::Aaaa => RecordType::AAAA,
        RecordKind::Caa => RecordType::CAA,
        RecordKind::Txt => RecordType::TXT,
    }
}

pub(crate) async fn ask(server: SocketAddr, name: &Name, kind: RecordType) -> io::Result<Message> {
    let mut question = Message::query();
    question.metadata.recursion_desired = true;
    question.add_query(Query::query(name.clone(), kind));
    let any: SocketAddr =
        if server.is_ipv4() { (Ipv4Addr::UNSPECIFIED, 0).into() } else { (Ipv6Addr::UNSPECIFIED, 0).into() };
    let (socket, bytes) = (UdpSocket::bind(any).await?, question.to_vec().map_err(io::Error::other)?);
    socket.connect(server).await?;
    let exchange = async || {
        socket.send(&bytes).await?;
        let mut buffer = vec![0; 4096];
        loop {
            let length = socket.recv(&mut buffer).await?;
            if let Some(answer) =
                Message::from_vec(&buffer[..length]).ok().filter(|it| it.metadata.id == question.metadata.id)
            {
                return io::Result::Ok(answer);
            }
        }
    };
    let answer = match timeout(UDP_TIMEOUT, exchange()).await {
        Ok(answer) => answer?,
        Err(_) => timeout(UDP_TIMEOUT, exchange()).await??,
    };
    if answer.metadata.truncation { send_reliably(server, &bytes).await } else { Ok(answer) }
}

/// Over TCP.
pub(crate) async fn send_reliably(server: SocketAddr, message: &[u8]) -> io::Result<Message> {
    let exchange = async {
        let (mut stream, length) =
            (TcpStream::connect(server).await?, u16::try_from(message.len()).map_err(io::Error::other)?);
        stream.write_all(&[&length.to_be_bytes(), message].concat()).await?;
        let mut answer = vec![0; stream.read_u16().await?.into()];
        stream.read_exact(&mut answer).await?;
        Message::from_vec(&answer).map_err(io::Error::other)
    };
    timeout(TCP_TIMEOUT, exchange).await?
}
