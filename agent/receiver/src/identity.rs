//! The certificate by which the sender knows this machine. It is part of the code, so no authority signs it.

use std::io;
use std::path::Path;
use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use rcgen::{CertificateParams, DistinguishedName, DnType, KeyPair, PKCS_ED25519};
use rustls::ServerConfig;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::TlsAcceptor;

use crate::space::write_atomically;

pub(crate) struct Identity {
    certificate: CertificateDer<'static>,
    key: PrivateKeyDer<'static>,
}

impl Identity {
    /// Keeps the one in the file if it is for this address, which is its first line.
    pub(crate) fn ensure(file: &Path, address: &str) -> io::Result<Self> {
        let stored = match std::fs::read_to_string(file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            text => Some(text?).filter(|text| text.lines().next() == Some(address)),
        };
        let text = match stored {
            Some(text) => text,
            None => {
                let text = generate(address).map_err(io::Error::other)?;
                write_atomically(file, &text).map(|()| text)?
            }
        };
        Ok(Self {
            certificate: CertificateDer::from_pem_slice(text.as_bytes()).map_err(io::Error::other)?,
            key: PrivateKeyDer::from_pem_slice(text.as_bytes()).map_err(io::Error::other)?,
        })
    }

    /// In base64.
    pub(crate) fn certificate(&self) -> String {
        BASE64_STANDARD.encode(&self.certificate)
    }

    pub(crate) fn acceptor(self) -> io::Result<TlsAcceptor> {
        #[expect(
            deprecated,
            reason = "the provider with post-quantum key exchange would add AWS-LC beside ring"
        )]
        let config = ServerConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()))
            .with_protocol_versions(&[&rustls::version::TLS13])
            .and_then(|config| {
                config.with_no_client_auth().with_single_cert(vec![self.certificate], self.key)
            });
        Ok(Arc::new(config.map_err(io::Error::other)?).into())
    }
}

/// Ed25519 gives the shortest code. By default the certificate is valid for centuries.
fn generate(address: &str) -> Result<String, rcgen::Error> {
    let (key, mut params) =
        (KeyPair::generate_for(&PKCS_ED25519)?, CertificateParams::new([address.to_owned()])?);
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, "backups");
    Ok(format!("{address}\n{}{}", params.self_signed(&key)?.pem(), key.serialize_pem()))
}
