//! Accepts connections. Everybody on the internet can open one, so their number and their silence are limited.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::Arc;
use std::time::Duration;

use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;

use crate::protocol::Server;

const MAX_CONNECTIONS: usize = 256;
/// Each restic opens about five.
const MAX_PER_PEER: usize = 32;
/// For the handshake, and for the head of the next request.
const SILENCE: Duration = Duration::from_secs(20);
/// Also ends a connection whose peer has stopped reading. restic then repeats its request.
const LIFETIME: Duration = Duration::from_hours(6);

pub(crate) async fn serve(listener: TcpListener, tls: TlsAcceptor, server: Arc<Server>) {
    // Each connection holds a clone of the value of its peer.
    let mut peers = BTreeMap::<IpAddr, Arc<()>>::new();
    loop {
        let Ok((stream, address)) = listener.accept().await else {
            // The process is out of file descriptors or memory.
            tokio::time::sleep(Duration::from_secs(1)).await;
            continue;
        };
        peers.retain(|_, count| Arc::strong_count(count) > 1);
        let open: usize = peers.values().map(|count| Arc::strong_count(count) - 1).sum();
        let count = peers.entry(peer_of(address.ip())).or_default();
        if open < MAX_CONNECTIONS && Arc::strong_count(count) <= MAX_PER_PEER {
            let (count, connection) = (count.clone(), answer(stream, tls.clone(), server.clone()));
            tokio::spawn(async move { drop((tokio::time::timeout(LIFETIME, connection).await, count)) });
        }
    }
}

/// One customer of a provider has a whole IPv6 prefix.
fn peer_of(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
        address => address,
    }
}

/// `None` if the connection broke, which concerns only its peer.
async fn answer(stream: TcpStream, tls: TlsAcceptor, server: Arc<Server>) -> Option<()> {
    stream.set_nodelay(true).ok()?;
    let stream = tokio::time::timeout(SILENCE, tls.accept(stream)).await.ok()?.ok()?;
    let service = service_fn(|request| async { Ok::<_, Infallible>(server.answer(request).await) });
    let mut builder = http1::Builder::new();
    builder.timer(TokioTimer::new()).header_read_timeout(SILENCE);
    builder.serve_connection(TokioIo::new(stream), service).await.ok()
}
