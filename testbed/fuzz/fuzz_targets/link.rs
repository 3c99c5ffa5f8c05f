//! The handshake of a link, with a stranger as the machine or on the line between both sides.
//!
//! The server never attributes a key to somebody who does not have it, a greeting arrives unchanged or not at all, and
//! only the pinned server receives the secret of a token.
#![no_main]

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::{Arc, LazyLock};

use arbitrary::Arbitrary;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use hearth_link::handshake::{Applicant, Dialer, Hello, TIMEOUT, Welcome};
use hearth_link::{Identity, sha256, versions};
use libfuzzer_sys::fuzz_target;
use rustls::client::AlwaysResolvesClientRawPublicKeys;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::ring::sign::any_eddsa_type;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::sign::{CertifiedKey, SigningKey};
use rustls::{ClientConfig, DigitallySignedStruct, Error, SignatureScheme};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, DuplexStream, duplex, split};
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

const BUFFER_BYTES: usize = 1 << 17;
/// It only appears in errors.
const ADDRESS: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(Ipv4Addr::UNSPECIFIED), 0);

struct Party {
    identity: Identity,
    key: Arc<dyn SigningKey>,
}

static SERVER: LazyLock<Party> = LazyLock::new(Party::new);
static MACHINE: LazyLock<Party> = LazyLock::new(Party::new);
static STRANGER: LazyLock<Party> = LazyLock::new(Party::new);

impl Party {
    fn new() -> Self {
        let text = Identity::generate().unwrap();
        let key = any_eddsa_type(&BASE64_STANDARD.decode(&text).unwrap().into()).unwrap();
        Self { identity: Identity::parse(&text).unwrap(), key }
    }
}

#[derive(Arbitrary, Debug)]
enum Input {
    /// A stranger completes TLS, and so controls the key that it shows and the bytes of its greeting.
    Stranger { shows_key_of_machine: bool, key_edits: Vec<Edit>, hello: Greeting, edits: Vec<Edit> },
    /// The real machine dials, and its bytes and those of the server are changed on the line.
    Line { is_other_server: bool, hello: Greeting, up: Vec<Edit>, down: Vec<Edit> },
}

#[derive(Arbitrary, Debug)]
struct Greeting {
    secret: Option<[u8; 16]>,
    version: String,
}

impl Greeting {
    fn to_hello(&self) -> Hello {
        Hello { version: self.version.clone(), secret: self.secret }
    }
}

/// Replaces the byte at a position with any number of others.
#[derive(Arbitrary, Debug)]
struct Edit {
    at: u16,
    replacement: Vec<u8>,
}

/// `start` is the position of the first of these bytes in their stream.
fn edited(bytes: &[u8], start: usize, edits: &[Edit]) -> Vec<u8> {
    let mut bytes = bytes.to_vec();
    for edit in edits {
        // No side sends more in a handshake.
        if let Some(at) = usize::from(edit.at % 1024).checked_sub(start).filter(|at| *at < bytes.len()) {
            bytes.splice(at..=at, edit.replacement.iter().copied());
        }
    }
    bytes
}

async fn forward(mut from: impl AsyncRead + Unpin, mut to: impl AsyncWrite + Unpin, edits: &[Edit]) {
    let (mut buffer, mut position) = (vec![0; 4096], 0);
    while let Ok(length @ 1..) = from.read(&mut buffer).await
        && to.write_all(&edited(&buffer[..length], position, edits)).await.is_ok()
    {
        position += length;
    }
    drop(to.shutdown().await);
}

fn is_plain(version: &str) -> bool {
    version.len() <= 64
        && version.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".+-~:".contains(&byte))
}

/// Returns the fingerprint and the greeting that the server has accepted.
async fn accept(io: DuplexStream, server: &Party) -> Option<(String, Hello)> {
    let applicant = timeout(TIMEOUT, Applicant::accept(Box::new(io), &server.identity)).await.ok()?.ok()?;
    let hello = Hello { version: applicant.hello.version.clone(), secret: applicant.hello.secret };
    // The version reaches logs, statuses and terminals.
    assert!(is_plain(&hello.version), "accepted the version {:?}", hello.version);
    assert_eq!(
        versions::check("1.4.0", &hello.version).is_ok(),
        versions::check(&hello.version, "1.4.0").is_ok()
    );
    let fingerprint = applicant.fingerprint.clone();
    drop(applicant.answer(&Ok(Welcome { lineage: "home".into(), incompatibility: None })).await);
    Some((fingerprint, hello))
}

async fn check_line(is_other_server: bool, sent: &Greeting, up: &[Edit], down: &[Edit]) {
    let ((machine, one), (server, other)) = (duplex(BUFFER_BYTES), duplex(BUFFER_BYTES));
    let ((from_machine, to_machine), (from_server, to_server)) = (split(one), split(other));
    let pinned = SERVER.identity.fingerprint();
    let dialer =
        Dialer { name: "attic", identity: &MACHINE.identity, server: &pinned, hello: sent.to_hello() };
    let (welcome, accepted, (), ()) = tokio::join!(
        async { Some(timeout(TIMEOUT, dialer.greet(Box::new(machine), ADDRESS)).await.ok()?.ok()?.1) },
        accept(server, if is_other_server { &STRANGER } else { &SERVER }),
        forward(from_machine, to_server, up),
        forward(from_server, to_machine, down),
    );
    if up.is_empty() && down.is_empty() {
        assert_eq!(welcome.is_some(), !is_other_server && is_plain(&sent.version));
    }
    assert!(welcome.is_none_or(|welcome| welcome.lineage == "home" && accepted.is_some()));
    if let Some((fingerprint, hello)) = accepted {
        assert!(!is_other_server, "another server has received the greeting");
        assert_eq!(fingerprint, MACHINE.identity.fingerprint());
        assert_eq!((&hello.version, hello.secret), (&sent.version, sent.secret));
    }
}

async fn check_stranger(shown_key: Vec<u8>, sent: &Greeting, edits: &[Edit]) {
    let key = CertifiedKey::new(vec![shown_key.clone().into()], STRANGER.key.clone());
    let config = ClientConfig::builder()
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(AnyServer))
        .with_client_cert_resolver(Arc::new(AlwaysResolvesClientRawPublicKeys::new(Arc::new(key))));
    let json = serde_json::to_vec(&sent.to_hello()).unwrap();
    let message = edited(&[&(json.len() as u16).to_be_bytes()[..], &json].concat(), 0, edits);
    let (stranger, server) = duplex(BUFFER_BYTES);
    let greet = async {
        let name = ServerName::try_from("hearth").unwrap();
        let mut stream = TlsConnector::from(Arc::new(config)).connect(name, stranger).await?;
        stream.write_all(&message).await?;
        stream.flush().await?;
        stream.read_to_end(&mut Vec::new()).await
    };
    let (_, accepted) = tokio::join!(greet, accept(server, &SERVER));
    let is_own_key = shown_key == *STRANGER.key.public_key().unwrap();
    if edits.is_empty() {
        assert_eq!(accepted.is_some(), is_own_key && is_plain(&sent.version));
    }
    assert!(accepted.is_none_or(|(fingerprint, _)| is_own_key && fingerprint == sha256(&shown_key)));
}

#[derive(Debug)]
struct AnyServer;

impl ServerCertVerifier for AnyServer {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        unreachable!("the server speaks only TLS 1.3")
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        vec![SignatureScheme::ED25519]
    }

    fn requires_raw_public_keys(&self) -> bool {
        true
    }
}

fuzz_target!(|input: Input| {
    // In virtual time, a side that waits for more bytes runs into its time limit at once.
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build();
    match &input {
        Input::Stranger { shows_key_of_machine, key_edits, hello, edits } => {
            let owner = if *shows_key_of_machine { &MACHINE } else { &STRANGER };
            let key = edited(&owner.key.public_key().unwrap(), 0, key_edits);
            runtime.unwrap().block_on(check_stranger(key, hello, edits));
        }
        Input::Line { is_other_server, hello, up, down } => {
            runtime.unwrap().block_on(check_line(*is_other_server, hello, up, down));
        }
    }
});
