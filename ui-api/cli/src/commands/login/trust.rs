//! Fetches a server's CA certificate, so that its fingerprint can be verified before the token is sent.

use std::sync::Arc;
use std::time::Duration;

use hearth_server::name_lookup::find_local_address;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, ring};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::{ClientConfig, DigitallySignedStruct, Error, SignatureScheme};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

use crate::exit::{Exit, Failure};

const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// The CA certificate that a server presents. It is not verified, and nothing but the TLS handshake is sent.
pub(super) async fn fetch_ca(host: &str, port: u16) -> Result<CertificateDer<'static>, Failure> {
    let address = format!("{host}:{port}");
    let failed = |reason: String| {
        Failure::new(Exit::Unreachable, format!("cannot read the certificate of {address}: {reason}"))
            .hint(r#"to allow remote access, set lan-listen = "0.0.0.0:8421" in /etc/hearth/hearth.toml on the server, and restart Hearth"#)
    };
    let chain = tokio::time::timeout(HANDSHAKE_TIMEOUT, read_chain(host, port)).await;
    let chain = chain.map_err(|_| failed(format!("timed out after {} s", HANDSHAKE_TIMEOUT.as_secs())))?;
    match chain.map_err(|error| failed(error.to_string()))?.as_slice() {
        [_, .., last] => Ok(last.clone()),
        _ => Err(Failure::new(Exit::NotAllowed, format!("{address} did not send its CA certificate"))
            .hint("copy pki/ca.crt from the server's data directory and pass it with --ca FILE")),
    }
}

async fn read_chain(host: &str, port: u16) -> std::io::Result<Vec<CertificateDer<'static>>> {
    #[expect(deprecated, reason = "the provider with post-quantum key exchange would add AWS-LC beside ring")]
    let provider = Arc::new(ring::default_provider());
    let config = ClientConfig::builder_with_provider(provider.clone())
        .with_safe_default_protocol_versions()
        .map_err(std::io::Error::other)?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(AcceptAll { provider }))
        .with_no_client_auth();
    let name = ServerName::try_from(host.to_owned()).map_err(std::io::Error::other)?;
    let address = find_local_address(host).map_or_else(|| host.to_owned(), |address| address.to_string());
    let stream = TcpStream::connect((address, port)).await?;
    let stream = TlsConnector::from(Arc::new(config)).connect(name, stream).await?;
    Ok(stream.get_ref().1.peer_certificates().map(<[_]>::to_vec).unwrap_or_default())
}

/// Accepts any certificate, to read its chain.
#[derive(Debug)]
struct AcceptAll {
    provider: Arc<CryptoProvider>,
}

impl ServerCertVerifier for AcceptAll {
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
        Ok(HandshakeSignatureValid::assertion())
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
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}

/// Compares fingerprints in the formats of browsers, openssl and Hearth.
pub(super) fn is_same(one: &str, other: &str) -> bool {
    let normalize = |text: &str| -> String {
        let text = text.rsplit_once(['=', ' ']).map_or(text, |(_, last)| last);
        let text = text.to_lowercase();
        let text = text.strip_prefix("sha256:").unwrap_or(&text).to_owned();
        text.chars().filter(char::is_ascii_hexdigit).collect()
    };
    let (one, other) = (normalize(one), normalize(other));
    one.len() == 64 && one == other
}

#[cfg(test)]
mod tests {
    use hearth_server::credentials::fingerprint;

    use super::is_same;

    #[test]
    fn compares_fingerprints_in_all_formats() {
        let expected = fingerprint(b"hello");
        assert!(expected.starts_with("2cf24dba"), "{expected}");
        let pairs: Vec<&str> = (0..32).map(|index| &expected[2 * index..2 * index + 2]).collect();
        let colons = pairs.join(":").to_uppercase();
        for text in [
            expected.clone(),
            colons.clone(),
            format!("sha256 Fingerprint={colons}"),
            format!("SHA256:{expected}"),
        ] {
            assert!(is_same(&text, &expected), "{text}");
        }
        assert!(!is_same(&expected[..60], &expected[..60]), "too short");
        assert!(!is_same(&fingerprint(b"other"), &expected));
    }
}
