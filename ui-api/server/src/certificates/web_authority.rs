//! The certificate authority that phones and laptops trust for apps and the dashboard.
//!
//! It is limited to `.local` names, so it cannot be used against other sites. Its key never leaves the server: the proxy
//! gets one certificate for each name.

use std::path::{Path, PathBuf};

use anyhow::Context;
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use hearth_backends::BackendError;
use hearth_caddy::Certificates;
use hearth_meta::Timestamp;
use rcgen::{
    CertificateParams, CidrSubnet, DnType, ExtendedKeyUsagePurpose, GeneralSubtree, Issuer, KeyPair,
    KeyUsagePurpose, NameConstraints, date_time_ymd,
};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use super::authority_params;
use crate::credentials::fingerprint;
use crate::private_file;

/// The key and the certificate of the authority, in the data directory.
const ROOT_FILE: &str = "pki/web-ca.pem";
/// Issued certificates are kept, because a browser without the authority asks again about each new one.
const ISSUED_FOLDER: &str = "certificates";
/// All certificates are renewed at the start of each period.
const PERIOD_DAYS: u64 = 180;
/// How long a certificate is valid before and after its period, for wrong clocks and a stopped server.
const MARGIN_DAYS: u64 = 90;
const SECONDS_PER_DAY: u64 = 24 * 60 * 60;

#[derive(Clone)]
pub struct WebAuthority {
    data_dir: PathBuf,
}

struct Root {
    key: KeyPair,
    /// As PEM.
    certificate: String,
}

impl WebAuthority {
    pub fn new(data_dir: &Path) -> Self {
        Self { data_dir: data_dir.to_owned() }
    }

    /// Creates the authority if there is none.
    ///
    /// # Errors
    /// If its file cannot be read or written. A damaged one is never replaced, since devices trust it.
    pub fn ensure_root(&self) -> anyhow::Result<()> {
        let file = self.data_dir.join(ROOT_FILE);
        if private_file::read(&file)?.is_none() {
            let key = KeyPair::generate()?;
            let certificate = root_params(&key).self_signed(&key)?;
            private_file::create_folder(&self.data_dir.join("pki"))?;
            private_file::write(&file, &format!("{}{}", key.serialize_pem(), certificate.pem()))?;
        }
        self.load_root().map(drop)
    }

    fn load_root(&self) -> anyhow::Result<Root> {
        let file = self.data_dir.join(ROOT_FILE);
        let load = || -> anyhow::Result<Root> {
            let text = std::fs::read_to_string(&file)?;
            let (key, certificate) =
                text.split_at(text.find("-----BEGIN CERTIFICATE").context("it has no certificate")?);
            Ok(Root { key: KeyPair::from_pem(key)?, certificate: certificate.to_owned() })
        };
        let advice =
            "restore it from a backup, or delete it and restart Hearth to create a new certificate authority";
        load().with_context(|| format!("reading {} ({advice})", file.display()))
    }

    /// The SHA-256 of the certificate that was issued for a host, which a user compares with that in their browser.
    pub(crate) fn find_fingerprint(&self, host: &str) -> Option<String> {
        let file = self.data_dir.join(ISSUED_FOLDER).join(format!("{host}.pem"));
        CertificateDer::from_pem_file(file).ok().map(|certificate| fingerprint(&certificate))
    }

    fn load_or_issue(&self, host: &str, now: Timestamp) -> anyhow::Result<String> {
        hearth_meta::name::check_host_name(host).map_err(anyhow::Error::msg)?;
        let (root, folder) = (self.load_root()?, self.data_dir.join(ISSUED_FOLDER));
        let (file, header) = (folder.join(format!("{host}.pem")), format!("{}\n", root.series(now)));
        // The key is the last part of the file.
        let is_current = |text: &String| {
            text.starts_with(&header) && PrivateKeyDer::from_pem_slice(text.as_bytes()).is_ok()
        };
        if let Some(text) = std::fs::read_to_string(&file).ok().filter(is_current) {
            return Ok(text);
        }
        let text = header.clone() + &root.issue(host, now)?;
        remove_outdated(&folder, &header);
        // A full disk must not keep the proxy from serving.
        if let Err(error) =
            private_file::create_folder(&folder).and_then(|()| private_file::write(&file, &text))
        {
            tracing::warn!(error = format!("{error:#}"), "cannot save a certificate");
        }
        Ok(text)
    }
}

/// Deletes the certificates of other periods, so that those of removed apps don't pile up. A hostname that is still in use
/// needs a new certificate anyway.
fn remove_outdated(folder: &Path, header: &str) {
    let files = std::fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    for file in files.filter(|file| file.extension().is_some_and(|extension| extension == "pem")) {
        if std::fs::read_to_string(&file).is_ok_and(|text| !text.starts_with(header)) {
            // The next certificate that is issued tries again.
            let _ = std::fs::remove_file(&file);
        }
    }
}

impl Root {
    fn series(&self, now: Timestamp) -> String {
        format!("{}-{}", fingerprint(self.certificate.as_bytes()), first_day_of_period(now))
    }

    fn issue(&self, host: &str, now: Timestamp) -> anyhow::Result<String> {
        let date =
            |day: u64| date_time_ymd(1970, 1, 1) + std::time::Duration::from_secs(day * SECONDS_PER_DAY);
        let mut params = CertificateParams::new([host.to_owned()])?;
        params.distinguished_name.push(DnType::CommonName, "Hearth app");
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        params.use_authority_key_identifier_extension = true;
        params.not_before = date(first_day_of_period(now).saturating_sub(MARGIN_DAYS));
        params.not_after = date(first_day_of_period(now) + PERIOD_DAYS + MARGIN_DAYS);
        let key = KeyPair::generate()?;
        let certificate = params.signed_by(&key, &Issuer::new(root_params(&self.key), &self.key))?;
        Ok(certificate.pem() + &key.serialize_pem())
    }
}

/// In days since 1970.
fn first_day_of_period(now: Timestamp) -> u64 {
    now.as_second().unsigned_abs() / SECONDS_PER_DAY / PERIOD_DAYS * PERIOD_DAYS
}

fn root_params(key: &KeyPair) -> CertificateParams {
    // A limit on names does not limit addresses.
    let all_addresses = [CidrSubnet::V4([0; 4], [0; 4]), CidrSubnet::V6([0; 16], [0; 16])];
    let mut params = authority_params(key);
    params.name_constraints = Some(NameConstraints {
        permitted_subtrees: vec![GeneralSubtree::DnsName("local".into())],
        excluded_subtrees: all_addresses.map(GeneralSubtree::IpAddress).into(),
    });
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    params
}

impl Certificates for WebAuthority {
    fn series(&self) -> Result<String, BackendError> {
        Ok(self.load_root().map_err(|error| failed(&error))?.series(Timestamp::now()))
    }

    fn ensure_certificate(&self, host: &str) -> Result<String, BackendError> {
        self.load_or_issue(host, Timestamp::now()).map_err(|error| failed(&error))
    }
}

fn failed(error: &anyhow::Error) -> BackendError {
    BackendError::Failed(format!("{error:#}"))
}

/// The media type makes phones offer to install it.
pub(crate) async fn download(State(authority): State<WebAuthority>) -> Response {
    let headers =
        [(CONTENT_TYPE, "application/x-x509-ca-cert"), (CONTENT_DISPOSITION, "inline; filename=hearth.crt")];
    match authority.load_root() {
        Ok(root) => (headers, root.certificate).into_response(),
        Err(_) => (StatusCode::SERVICE_UNAVAILABLE, "The certificate cannot be read; see the Hearth log.\n")
            .into_response(),
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use hearth_meta::{SignedDuration, Timestamp};
    use rustls::RootCertStore;
    use rustls::client::WebPkiServerVerifier;
    use rustls::client::danger::ServerCertVerifier;
    use rustls::pki_types::pem::PemObject;
    use rustls::pki_types::{CertificateDer, UnixTime};

    use super::WebAuthority;

    fn day(number: i64) -> Timestamp {
        Timestamp::UNIX_EPOCH + SignedDuration::from_hours((180 * 115 + number) * 24)
    }

    /// Whether a device that has installed the authority accepts the certificate of a host.
    fn is_trusted(authority: &WebAuthority, host: &str, now: Timestamp) -> bool {
        let parse = |pem: String| CertificateDer::from_pem_slice(pem.as_bytes()).unwrap();
        let mut roots = RootCertStore::empty();
        roots.add(parse(authority.load_root().unwrap().certificate)).unwrap();
        let provider = hearth_http::crypto_provider();
        let device = WebPkiServerVerifier::builder_with_provider(roots.into(), provider).build().unwrap();
        let certificate = parse(authority.load_or_issue(host, now).unwrap());
        let now = UnixTime::since_unix_epoch(Duration::from_secs(now.as_second().unsigned_abs()));
        device.verify_server_cert(&certificate, &[], &host.try_into().unwrap(), &[], now).is_ok()
    }

    #[test]
    fn devices_trust_it_only_for_local_names() {
        let folder = tempfile::tempdir().unwrap();
        let authority = WebAuthority::new(folder.path());
        authority.ensure_root().unwrap();
        let hosts = ["photos.local", "bank.example", "local.example", "192.0.2.1"];
        assert_eq!(hosts.map(|host| is_trusted(&authority, host, day(0))), [true, false, false, false]);
    }

    #[test]
    fn deletes_certificates_of_unused_hostnames() {
        let folder = tempfile::tempdir().unwrap();
        let authority = WebAuthority::new(folder.path());
        authority.ensure_root().unwrap();
        let saved_after = |host: &str, number: i64| {
            authority.load_or_issue(host, day(number)).unwrap();
            ["removed.local", "photos.local"].map(|host| authority.find_fingerprint(host).is_some())
        };
        assert_eq!(saved_after("removed.local", 0), [true, false]);
        assert_eq!(saved_after("photos.local", 179), [true, true]);
        assert_eq!(saved_after("photos.local", 180), [false, true]);
    }

    #[test]
    fn keeps_certificate_until_its_period_ends() {
        let folder = tempfile::tempdir().unwrap();
        let authority = WebAuthority::new(folder.path());
        let after_start = |number| {
            authority.ensure_root().unwrap();
            authority.load_or_issue("photos.local", day(number)).unwrap()
        };
        assert_eq!(after_start(0), after_start(179));
        assert!([179, 180, 9000, 1].iter().all(|number| is_trusted(
            &authority,
            "photos.local",
            day(*number)
        )));
    }
}
