//! The settings that all of Hearth's `reqwest` clients share.
//!
//! Start every client here. `reqwest`'s own TLS setup panics without a process-wide crypto provider, and fails on a machine
//! without CA certificates, even for plain HTTP.
#![forbid(unsafe_code)]

use std::error::Error;
use std::sync::Arc;

use bytes::Bytes;
use http_body_util::{BodyExt as _, Limited};
use reqwest::{Body, Client, ClientBuilder, Response, redirect};
use rustls::crypto::CryptoProvider;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::{ClientConfig, RootCertStore};

pub type BoxError = Box<dyn Error + Send + Sync>;

/// A client that trusts the machine's CAs, and those in the PEM text `extra_roots`.
pub fn https_client(extra_roots: Option<&str>) -> ClientBuilder {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    roots.add_parsable_certificates(
        CertificateDer::pem_slice_iter(extra_roots.unwrap_or_default().as_bytes()).flatten(),
    );
    client(roots)
}

/// A client for plain HTTP, which trusts no CA.
pub fn plain_client() -> ClientBuilder {
    client(RootCertStore::empty())
}

/// The cryptography for TLS clients and servers.
#[expect(deprecated, reason = "the provider with post-quantum key exchange would add AWS-LC beside ring")]
pub fn crypto_provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

/// A redirect or a proxy from the environment could take credentials elsewhere, so both are off. Callers set the timeouts.
fn client(roots: RootCertStore) -> ClientBuilder {
    let tls = ClientConfig::builder_with_provider(crypto_provider())
        .with_safe_default_protocol_versions()
        .expect("ring supports the default versions of TLS");
    Client::builder()
        .tls_backend_preconfigured(tls.with_root_certificates(roots).with_no_client_auth())
        .user_agent("hearth")
        .no_proxy()
        .redirect(redirect::Policy::none())
        .referer(false)
        .tcp_user_timeout(None)
}

/// Reads the whole body of a response.
///
/// # Errors
/// If the connection fails, or the body is larger than `max_bytes`.
pub async fn read_body(response: Response, max_bytes: usize) -> Result<Bytes, BoxError> {
    Ok(Limited::new(Body::from(response), max_bytes).collect().await?.to_bytes())
}

/// The innermost cause of an error. The outer ones only name layers, and `reqwest` adds the URL, which may contain a token.
pub fn root_cause(error: impl Into<BoxError>) -> String {
    let error: BoxError = match error.into().downcast::<reqwest::Error>() {
        Ok(error) => error.without_url().into(),
        Err(error) => error,
    };
    let mut cause: &dyn Error = &*error;
    while let Some(source) = cause.source() {
        cause = source;
    }
    cause.to_string()
}
