//! Asks an authority when a certificate should be renewed (RFC 9773). That needs no account.

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use bytes::Bytes;
use hearth_backends::BackendError;
use hearth_backends::acme::{Authority, Certificate};
use hearth_meta::{Time, Timestamp};
use serde_json::Value;
use x509_parser::extensions::ParsedExtension;

use crate::web::Web;

/// The middle of the suggested window.
pub(super) async fn ask(
    authority: &Authority,
    certificate: &Certificate,
) -> Result<Option<Time>, BackendError> {
    let web = Web::new(authority.root.as_deref());
    let directory = load(&web, &authority.directory).await?;
    let Some((url, id)) = directory["renewalInfo"].as_str().zip(identify(&certificate.chain)) else {
        return Ok(None);
    };
    let answer = load(&web, &format!("{}/{id}", url.trim_end_matches('/'))).await?;
    let second =
        |end: &str| Some(answer["suggestedWindow"][end].as_str()?.parse::<Timestamp>().ok()?.as_second());
    let window = second("start").zip(second("end")).filter(|(start, end)| start < end);
    let middle = window.and_then(|(start, end)| Timestamp::from_second(start.midpoint(end)).ok());
    middle.map(|time| Some(Time(time))).ok_or_else(unexpected)
}

fn unexpected() -> BackendError {
    BackendError::Unavailable("The certificate authority does not say when to renew".into())
}

async fn load(web: &Web, url: &str) -> Result<Value, BackendError> {
    let request = http::Request::get(url).body(Bytes::new()).ok().ok_or_else(unexpected)?;
    let response = web.send(request).await?;
    serde_json::from_slice(response.body())
        .ok()
        .filter(|_| response.status().is_success())
        .ok_or_else(unexpected)
}

/// The identifier of the issuer's key, and the serial number.
fn identify(chain: &str) -> Option<String> {
    let (_, first) = x509_parser::pem::parse_x509_pem(chain.as_bytes()).ok()?;
    let leaf = first.parse_x509().ok()?;
    let issuer = leaf.extensions().iter().find_map(|extension| match extension.parsed_extension() {
        ParsedExtension::AuthorityKeyIdentifier(key) => key.key_identifier.as_ref(),
        _ => None,
    })?;
    Some([issuer.0, leaf.raw_serial()].map(|bytes| BASE64_URL_SAFE_NO_PAD.encode(bytes)).join("."))
}
