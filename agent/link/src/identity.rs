//! The key of one side, and TLS 1.3 with raw public keys (RFC 7250).
//!
//! There are no certificates, so nothing expires and a wrong clock does no harm. TLS only proves that the other side has
//! the key that it shows. The caller compares the fingerprint before it sends anything.

use std::io;
use std::sync::Arc;

use data_encoding::{BASE64, HEXLOWER};
use ring::digest::{SHA256, digest};
use ring::rand::SystemRandom;
use ring::signature::Ed25519KeyPair;
use rustls::client::AlwaysResolvesClientRawPublicKeys;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::ring::sign::any_eddsa_type;
use rustls::crypto::{CryptoProvider, verify_tls13_signature_with_raw_key};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::AlwaysResolvesServerRawPublicKeys;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::sign::CertifiedKey;
use rustls::version::TLS13;
use rustls::{ClientConfig, DigitallySignedStruct, DistinguishedName, Error, ServerConfig, SignatureScheme};
use tokio_rustls::{TlsAcceptor, TlsConnector, TlsStream};

use crate::Io;

/// In hexadecimal.
pub fn sha256(bytes: &[u8]) -> String {
    HEXLOWER.encode(digest(&SHA256, bytes).as_ref())
}

#[expect(deprecated, reason = "the provider with post-quantum key exchange would add AWS-LC beside ring")]
fn crypto_provider() -> CryptoProvider {
    rustls::crypto::ring::default_provider()
}

#[derive(Clone)]
pub struct Identity(Arc<CertifiedKey>);

impl Identity {
    /// Returns a new private key, as the text that [`Identity::parse`] reads.
    pub fn generate() -> io::Result<String> {
        let key = Ed25519KeyPair::generate_pkcs8(&SystemRandom::new());
        Ok(BASE64.encode(key.map_err(|_| io::Error::other("cannot generate a key"))?.as_ref()))
    }

    pub fn parse(text: &str) -> io::Result<Self> {
        let parse = || {
            let key = any_eddsa_type(&BASE64.decode(text.trim().as_bytes()).ok()?.into()).ok()?;
            let public = key.public_key()?.to_vec();
            Some(Self(Arc::new(CertifiedKey::new(vec![public.into()], key))))
        };
        parse().ok_or_else(|| io::Error::other("the key of the link is damaged"))
    }

    /// The hash of the public key.
    pub fn fingerprint(&self) -> String {
        sha256(&self.0.cert[0])
    }

    /// Returns the connection with the fingerprint of the other side.
    pub(crate) async fn connect(&self, io: Box<dyn Io>) -> io::Result<(Box<dyn Io>, String)> {
        let config = ClientConfig::builder_with_provider(Arc::new(crypto_provider()))
            .with_protocol_versions(&[&TLS13])
            .map_err(io::Error::other)?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(KeyPossession))
            .with_client_cert_resolver(Arc::new(AlwaysResolvesClientRawPublicKeys::new(self.0.clone())));
        let name = ServerName::try_from("hearth").map_err(io::Error::other)?;
        with_fingerprint(TlsConnector::from(Arc::new(config)).connect(name, io).await?.into())
    }

    /// Returns the connection with the fingerprint of the other side.
    pub(crate) async fn accept(&self, io: Box<dyn Io>) -> io::Result<(Box<dyn Io>, String)> {
        let mut config = ServerConfig::builder_with_provider(Arc::new(crypto_provider()))
            .with_protocol_versions(&[&TLS13])
            .map_err(io::Error::other)?
            .with_client_cert_verifier(Arc::new(KeyPossession))
            .with_cert_resolver(Arc::new(AlwaysResolvesServerRawPublicKeys::new(self.0.clone())));
        config.send_tls13_tickets = 0;
        with_fingerprint(TlsAcceptor::from(Arc::new(config)).accept(io).await?.into())
    }
}

fn with_fingerprint(stream: TlsStream<Box<dyn Io>>) -> io::Result<(Box<dyn Io>, String)> {
    let key = stream.get_ref().1.peer_certificates().and_then(<[_]>::first);
    let fingerprint = sha256(key.ok_or_else(|| io::Error::other("the other side has shown no key"))?);
    Ok((Box::new(stream), fingerprint))
}

/// Accepts every key with which the handshake is signed.
#[derive(Debug)]
struct KeyPossession;

/// The methods that the verifiers of both sides have in common.
macro_rules! verify_signatures {
    () => {
        fn verify_tls12_signature(
            &self,
            _: &[u8],
            _: &CertificateDer<'_>,
            _: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            Err(Error::General("the link needs TLS 1.3".into()))
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            key: &CertificateDer<'_>,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            let algorithms = crypto_provider().signature_verification_algorithms;
            verify_tls13_signature_with_raw_key(message, &key.as_ref().into(), signature, &algorithms)
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            vec![SignatureScheme::ED25519]
        }

        fn requires_raw_public_keys(&self) -> bool {
            true
        }
    };
}

impl ServerCertVerifier for KeyPossession {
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

    verify_signatures!();
}

impl ClientCertVerifier for KeyPossession {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        Ok(ClientCertVerified::assertion())
    }

    verify_signatures!();
}
