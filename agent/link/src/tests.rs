//! Tokens, versions, the handshake over the loopback, and sessions in virtual time.

use std::net::SocketAddr;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream, copy_bidirectional, duplex};
use tokio::net::TcpListener;
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use crate::handshake::{Applicant, DialError, Dialer, Hello, Welcome};
use crate::{Identity, Io, Purpose, Session, Stream, Token, versions};

fn identity() -> Identity {
    Identity::parse(&Identity::generate().unwrap()).unwrap()
}

#[test]
fn token_survives_pasting_and_notices_damage() {
    let addresses = vec!["192.0.2.5:80".parse().unwrap()];
    let token = Token {
        name: "attic".into(),
        addresses,
        server: identity().fingerprint(),
        secret: [7; 16],
        tunnel: None,
    };
    let text = token.to_string();
    let (start, end) = text.split_at(60);
    for pasted in
        [format!("“{start}\r\n> {end}” "), text.to_uppercase(), format!("sudo hearth agent join {text}")]
    {
        assert!(pasted.parse() == Ok(token.clone()), "{pasted}");
    }
    let error = |text: &str| text.parse::<Token>().err().unwrap();
    assert!((7..text.len()).all(|length| error(&text[..length]).contains("incomplete")));
    assert!(error(&format!("{}aaaaaaaa{end}", &start[..52])).contains("mistyped"));
    assert!(error("attic").contains("no token"));
}

#[test]
fn only_neighbouring_versions_work_together() {
    for (one, other) in [("1.4.0", "1.4.9"), ("1.9.2", "1.10.0~rc1"), ("1.7.0", "2.0.3")] {
        assert_eq!(versions::check(one, other).and(versions::check(other, one)), Ok(()));
    }
    for (older, newer) in [("1.4.9", "1.6.0"), ("1.9.0", "2.1.0"), ("1.0.0", "3.0.0"), ("x", "1.0.0")] {
        assert!(versions::check(older, newer).unwrap_err().ends_with("upgrade the server"));
        assert!(versions::check(newer, older).unwrap_err().ends_with("upgrade the machine"));
    }
}

/// The task returns the fingerprint of a machine that has sent its greeting.
async fn serve_once(identity: Identity) -> (SocketAddr, JoinHandle<Option<String>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let serve = async move {
        let (mut stream, _) = listener.accept().await.unwrap();
        assert!(stream.read(&mut [0; 1024]).await.unwrap() > 0);
        stream.write_all(b"HTTP/1.1 101 Switching Protocols\r\n\r\n").await.unwrap();
        let applicant = Applicant::accept(Box::new(stream), &identity).await.ok()?;
        let fingerprint = applicant.fingerprint.clone();
        applicant.answer(&Ok(Welcome { lineage: "home".into(), incompatibility: None })).await.unwrap();
        Some(fingerprint)
    };
    (address, tokio::spawn(serve))
}

#[tokio::test]
async fn only_pinned_server_receives_secret() {
    let (server, machine) = (identity(), identity());
    let hello = Hello { version: "1.0.0".into(), secret: Some([7; 16]) };
    let dialer = Dialer { name: "attic", identity: &machine, server: &server.fingerprint(), hello };
    let (address, greeted) = serve_once(server).await;
    assert_eq!(dialer.dial(address).await.unwrap().1.lineage, "home");
    assert_eq!(greeted.await.unwrap(), Some(machine.fingerprint()));

    let (address, greeted) = serve_once(identity()).await;
    assert_eq!(dialer.dial(address).await.err(), Some(DialError::OtherServer(address)));
    assert_eq!(greeted.await.unwrap(), None);
}

struct Pair {
    sessions: [Session; 2],
    /// By either side.
    accepted: UnboundedReceiver<DuplexStream>,
    /// Makes the line silent without closing it.
    cut: CancellationToken,
}

impl Pair {
    async fn new() -> Self {
        let ((server, mut one), (machine, mut other), cut) =
            (duplex(1 << 16), duplex(1 << 16), CancellationToken::new());
        let line = cut.clone();
        tokio::spawn(async move {
            line.run_until_cancelled(copy_bidirectional(&mut one, &mut other)).await;
            std::future::pending::<()>().await;
        });
        let (sender, accepted) = unbounded_channel();
        let serve = move |purpose| {
            let (local, program) = duplex(1 << 16);
            sender.send(program).unwrap();
            std::future::ready(if purpose == Purpose::Agent {
                Ok(Box::new(local) as Box<dyn Io>)
            } else {
                Err("no gate".to_owned())
            })
        };
        let sessions = tokio::try_join!(
            Session::of_server(Box::new(server), serve.clone()),
            Session::of_machine(Box::new(machine), serve)
        );
        Self { sessions: sessions.unwrap().into(), accepted, cut }
    }

    async fn open(&mut self, side: usize) -> (Stream, DuplexStream) {
        (self.sessions[side].open(&Purpose::Agent).await.unwrap(), self.accepted.recv().await.unwrap())
    }
}

#[tokio::test(start_paused = true)]
async fn stalled_and_cancelled_streams_hold_up_no_other() {
    let (mut pair, data) = (Pair::new().await, b"0123456789a".repeat(200_000));
    for side in [0, 1] {
        let (mut stalled, _unread) = pair.open(side).await;
        assert!(tokio::time::timeout(Duration::from_secs(60), stalled.write_all(&data)).await.is_err());
        for _ in 0..1100 {
            pair.open(side).await.1.write_all(b"late").await.unwrap();
        }
        let (mut opened, mut accepted) = pair.open(side).await;
        tokio::spawn(async move {
            let mut received = Vec::new();
            accepted.read_to_end(&mut received).await.unwrap();
            accepted.write_all(&received).await.and(accepted.shutdown().await).unwrap();
        });
        opened.write_all(&data).await.and(opened.shutdown().await).unwrap();
        let mut returned = Vec::new();
        opened.read_to_end(&mut returned).await.unwrap();
        assert!(returned == data);
    }
}

#[tokio::test(start_paused = true)]
async fn idle_link_lasts_and_silent_one_fails_its_streams() {
    let mut pair = Pair::new().await;
    tokio::time::sleep(Duration::from_secs(600)).await;
    let streams = [pair.open(0).await, pair.open(1).await];
    pair.cut.cancel();
    tokio::time::sleep(Duration::from_secs(13)).await;
    for (session, (mut opened, mut accepted)) in pair.sessions.iter().zip(streams) {
        assert!(session.is_closed() && session.open(&Purpose::Agent).await.is_err());
        assert!(opened.read(&mut [0]).await.is_err() && accepted.read_u8().await.is_err());
    }
}

#[tokio::test]
async fn refusals_reach_the_side_that_has_opened() {
    let mut pair = Pair::new().await;
    let (mut opened, mut program) = pair.open(0).await;
    tokio::spawn(async move { program.read_u8().await.and(program.write_all(b"refused").await) });
    assert!(opened.write_all(&vec![0; 4 << 20]).await.is_err());
    let mut answer = String::new();
    opened.read_to_string(&mut answer).await.unwrap();
    assert_eq!(answer, "refused");
    assert_eq!(pair.sessions[1].open(&Purpose::Docker).await.err().unwrap().to_string(), "no gate");
}
