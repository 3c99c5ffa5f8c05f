//! One HTTP request to a provider or an authority. It follows no redirect, which could take a token anywhere.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use hearth_backends::BackendError;
use http::{Request, Response};
use http_body_util::{BodyExt as _, Full, Limited};
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;

const TIMEOUT: Duration = Duration::from_secs(15);
const MAX_BODY_BYTES: usize = 1 << 20;

#[derive(Clone)]
pub(crate) struct Web(Client<HttpsConnector<HttpConnector>, Full<Bytes>>);

impl Web {
    /// Trusts the authorities of the machine, and those in `root`.
    pub(crate) fn new(root: Option<&str>) -> Self {
        let mut roots = rustls::RootCertStore::empty();
        roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
        roots.add_parsable_certificates(
            CertificateDer::pem_slice_iter(root.unwrap_or_default().as_bytes()).flatten(),
        );
        let tls =
            rustls::ClientConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()))
                .with_safe_default_protocol_versions()
                .expect("ring supports the default versions of TLS");
        let connector = HttpsConnectorBuilder::new()
            .with_tls_config(tls.with_root_certificates(roots).with_no_client_auth());
        Self(Client::builder(TokioExecutor::new()).build(connector.https_or_http().enable_http1().build()))
    }

    pub(crate) async fn send(&self, mut request: Request<Bytes>) -> Result<Response<Bytes>, BackendError> {
        // The rest of the URL may be a token.
        let host = request.uri().host().unwrap_or_default().to_owned();
        request
            .headers_mut()
            .entry(http::header::USER_AGENT)
            .or_insert(http::HeaderValue::from_static("hearth"));
        let exchange = async {
            let (head, body) = self.0.request(request.map(Full::new)).await?.into_parts();
            Ok::<_, Box<dyn std::error::Error + Send + Sync>>(Response::from_parts(
                head,
                Limited::new(body, MAX_BODY_BYTES).collect().await?.to_bytes(),
            ))
        };
        let cause = match tokio::time::timeout(TIMEOUT, Box::pin(exchange)).await {
            Ok(Ok(response)) => return Ok(response),
            Ok(Err(error)) => {
                std::iter::successors(Some(&*error as &dyn std::error::Error), |it| it.source())
                    .last()
                    .map(ToString::to_string)
            }
            Err(_) => None,
        };
        Err(BackendError::Unavailable(format!(
            "{host} cannot be reached: {}",
            cause.as_deref().unwrap_or("no answer in time")
        )))
    }
}
