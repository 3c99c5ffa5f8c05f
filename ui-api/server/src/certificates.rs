//! The household's certificate authority, created at the first start, and the server's certificates: one for each network
//! address on which it listens.
//!
//! The authority's certificate can be recreated from its key. A server certificate is replaced when it is about to
//! expire, when the machine's names or addresses change, and when it cannot be read.

use std::collections::BTreeSet;
use std::fmt;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

use anyhow::{Context, bail};
use hearth_engine::Clock;
use hearth_meta::{SignedDuration, Timestamp};
use k8s_openapi::jiff::tz::TimeZone;
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer,
    KeyPair, KeyUsagePurpose, date_time_ymd,
};
use rustls::crypto::ring::sign::any_supported_type;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use sha2::{Digest, Sha256};

use crate::addresses::Addresses;
use crate::private_file;

pub mod web_authority;

/// How long a new server certificate stays valid. Some clients reject more than 398 days, including [`BACKDATING`].
pub(crate) const VALIDITY: SignedDuration = SignedDuration::from_hours(367 * 24);
/// Clients whose clocks are behind the server's accept a new certificate too.
const BACKDATING: SignedDuration = SignedDuration::from_hours(30 * 24);

pub(crate) const RENEW_BEFORE_EXPIRY: SignedDuration = SignedDuration::from_hours(60 * 24);
/// How often certificates are checked, since the machine's addresses may change.
const CHECK_INTERVAL: Duration = Duration::from_secs(60);
/// Start of the first line of a server certificate's file.
const HEADER: &str = "Hearth server certificate for ";

/// The certificate authority of the household.
pub(crate) struct CertificateAuthority {
    folder: PathBuf,
    certificate: String,
    key: KeyPair,
}

/// The certificate for one listener, renewed while the server runs.
pub(crate) struct ServerCertificate {
    authority: Arc<CertificateAuthority>,
    file: PathBuf,
    names: NameSource,
    current: RwLock<Current>,
}

/// Returns the current names and addresses of the server for one listener.
pub(crate) type NameSource = Box<dyn Fn() -> BTreeSet<String> + Send + Sync>;

struct Current {
    key: Arc<CertifiedKey>,
    names: BTreeSet<String>,
    expires_at: Timestamp,
}

impl CertificateAuthority {
    /// Reads the authority from a folder, or creates it.
    ///
    /// # Errors
    /// If files cannot be read or written, or the key is missing while the certificate exists.
    pub(crate) fn open(folder: &Path) -> anyhow::Result<Self> {
        private_file::create_folder(folder)?;
        let (key_file, certificate_file) = (folder.join("ca.key"), folder.join("ca.crt"));
        let key = match private_file::read(&key_file)? {
            Some(text) => {
                KeyPair::from_pem(&text).with_context(|| format!("reading the key {}", key_file.display()))?
            }
            None if certificate_file.exists() => bail!(
                "{} is missing, and {} cannot be used without it; restore it from a backup, or delete the certificate \
                 too to create a new CA, which every client must then trust again",
                key_file.display(),
                certificate_file.display()
            ),
            None => {
                let key = KeyPair::generate().context("generating the CA key")?;
                private_file::write(&key_file, &key.serialize_pem())?;
                key
            }
        };
        let certificate = match private_file::read(&certificate_file)? {
            Some(text) => text,
            None => {
                let made = authority_params(&key).self_signed(&key).context("creating the CA certificate")?;
                private_file::write(&certificate_file, &made.pem())?;
                made.pem()
            }
        };
        Ok(Self { folder: folder.to_owned(), certificate, key })
    }

    /// The authority's certificate as PEM, which clients must trust.
    pub(crate) fn certificate(&self) -> &str {
        &self.certificate
    }
}

impl ServerCertificate {
    /// Reads a server certificate from the authority's folder, or issues a new one if it is missing or outdated.
    ///
    /// # Errors
    /// If the file cannot be read or written.
    pub(crate) fn open(
        authority: Arc<CertificateAuthority>,
        file: &str,
        names: NameSource,
        now: Timestamp,
    ) -> anyhow::Result<Self> {
        let (file, names_now) = (authority.folder.join(file), names());
        let existing = private_file::read(&file)?.and_then(|text| parse_certificate(&text, &names_now, now));
        let current = match existing {
            Some(current) => current,
            None => issue(&authority, names_now, now, &file)?,
        };
        Ok(Self { authority, file, names, current: RwLock::new(current) })
    }

    /// Renews the certificate whenever that is due. Never returns.
    pub(crate) async fn keep_renewed(&self, clock: &dyn Clock) {
        loop {
            clock.sleep(CHECK_INTERVAL).await;
            if let Err(error) = self.renew(clock.now()) {
                tracing::error!(error = format!("{error:#}"), "cannot renew the server's certificate");
            }
        }
    }

    /// Replaces the certificate if it is about to expire, if the clock jumped, or if names have changed.
    ///
    /// # Errors
    /// If it cannot be written; the old certificate stays in use.
    pub(crate) fn renew(&self, now: Timestamp) -> anyhow::Result<()> {
        let names_now = (self.names)();
        let is_current = {
            let current = self.current.read().unwrap_or_else(PoisonError::into_inner);
            is_valid(current.expires_at, now) && current.names == names_now
        };
        if is_current {
            return Ok(());
        }
        let new = issue(&self.authority, names_now, now, &self.file)?;
        *self.current.write().unwrap_or_else(PoisonError::into_inner) = new;
        Ok(())
    }
}

impl ResolvesServerCert for ServerCertificate {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.current.read().unwrap_or_else(PoisonError::into_inner).key.clone())
    }
}

impl fmt::Debug for ServerCertificate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ServerCertificate").field("file", &self.file).finish_non_exhaustive()
    }
}

/// Whether it does not expire soon, and was not issued while the clock was far ahead.
fn is_valid(expires_at: Timestamp, now: Timestamp) -> bool {
    let left = expires_at.duration_since(now);
    left > RENEW_BEFORE_EXPIRY && left <= VALIDITY + SignedDuration::from_hours(24)
}

pub(crate) fn authority_params(key: &KeyPair) -> CertificateParams {
    let mut params = CertificateParams::default();
    let fingerprint: String =
        Sha256::digest(key.public_key_raw()).iter().take(4).map(|byte| format!("{byte:02x}")).collect();
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, format!("Hearth home authority {fingerprint}"));
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    // Valid since 2020, so that it also works while the clock of the machine is not set.
    params.not_before = date_time_ymd(2020, 1, 1);
    params.not_after = date_time_ymd(2099, 12, 31);
    params
}

/// The names under which programs on this machine reach the server.
pub(crate) fn local_names() -> BTreeSet<String> {
    let mut names: BTreeSet<String> = ["127.0.0.1", "::1", "localhost"].map(str::to_owned).into();
    names.extend(host_names());
    names
}

/// The names and addresses under which other devices reach the server on the local network.
pub(crate) fn lan_names(listens: IpAddr, addresses: &Addresses) -> BTreeSet<String> {
    let mut names = host_names();
    if listens.is_unspecified() {
        names.extend(addresses.list().iter().map(ToString::to_string));
    } else {
        names.insert(listens.to_string());
    }
    names
}

/// The names that routers, VPNs and admins have given the machine.
pub(crate) fn home_names(store: &hearth_engine::Store) -> BTreeSet<String> {
    let home = hearth_controllers::network::home::load(store);
    home.host_names().filter(|name| *name != "localhost").cloned().collect()
}

/// The host names of the dashboard.
pub fn dashboard_hosts() -> BTreeSet<String> {
    let mut names = host_names();
    names.insert("hearth.local".to_owned());
    names
}

fn host_names() -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    let host = rustix::system::uname().nodename().to_string_lossy().to_lowercase();
    if hearth_meta::name::check_host_name(&host).is_ok() {
        names.insert(format!("{host}.local"));
        names.insert(host);
    }
    names
}

fn issue(
    authority: &CertificateAuthority,
    names: BTreeSet<String>,
    now: Timestamp,
    file: &Path,
) -> anyhow::Result<Current> {
    let server_key = KeyPair::generate().context("generating the server's key")?;
    let expires_at = now.saturating_add(VALIDITY).context("calculating the expiry of the certificate")?;
    let names_wanted: Vec<String> = names.iter().cloned().collect();
    let mut params =
        CertificateParams::new(names_wanted).context("adding the names of the server to its certificate")?;
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, "hearth");
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    params.use_authority_key_identifier_extension = true;
    let midnight = |time: Timestamp| {
        let day = time.to_zoned(TimeZone::UTC).date();
        date_time_ymd(day.year().into(), day.month().unsigned_abs(), day.day().unsigned_abs())
    };
    (params.not_before, params.not_after) = (midnight(valid_from(expires_at)), midnight(expires_at));
    let key = &authority.key;
    let signed = params
        .signed_by(&server_key, &Issuer::new(authority_params(key), key))
        .context("signing the server's certificate")?;
    let header = header(&names, expires_at);
    let text = format!("{header}\n{}{}{}", signed.pem(), authority.certificate, server_key.serialize_pem());
    private_file::write_if_room(file, &text)?;
    Ok(Current { key: read_key(&text)?, names, expires_at })
}

/// Reads a certificate's file, if it is for these names and does not expire soon.
fn parse_certificate(text: &str, names: &BTreeSet<String>, now: Timestamp) -> Option<Current> {
    let first = text.lines().next()?;
    let expires_at = first.rsplit_once(" until ")?.1.parse().ok()?;
    let is_ours = text.starts_with(&header(names, expires_at)) && is_valid(expires_at, now);
    let key = read_key(text).ok().filter(|_| is_ours)?;
    Some(Current { key, names: names.clone(), expires_at })
}

/// Returns the time at which the API's certificate expires, or `None` if it cannot be read.
pub fn read_certificate_expiry(data_dir: &Path) -> Option<Timestamp> {
    parse_expiry(&std::fs::read_to_string(data_dir.join("pki/server.pem")).ok()?)
}

pub(crate) fn parse_expiry(pem: &str) -> Option<Timestamp> {
    pem.lines().next()?.rsplit_once(" until ")?.1.parse().ok()
}

fn valid_from(expires_at: Timestamp) -> Timestamp {
    expires_at.saturating_sub(VALIDITY + BACKDATING).unwrap_or(expires_at)
}

/// The first two lines of the file. Certificates without the second one are valid for too long, and are replaced.
fn header(names: &BTreeSet<String>, expires_at: Timestamp) -> String {
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    format!("{HEADER}{} until {expires_at}\nValid from {}", names.join(" "), valid_from(expires_at))
}

fn read_key(text: &str) -> anyhow::Result<Arc<CertifiedKey>> {
    let chain: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(text.as_bytes()).collect();
    let key = PrivateKeyDer::from_pem_slice(text.as_bytes()).context("reading the server's key")?;
    let key = any_supported_type(&key).context("reading the server's key")?;
    Ok(Arc::new(CertifiedKey::new(chain.context("reading the server's certificate")?, key)))
}

#[cfg(test)]
mod tests {
    use std::path::Path;
    use std::sync::{Arc, Mutex};

    use hearth_meta::{SignedDuration, Timestamp};

    use super::{Addresses, CertificateAuthority, NameSource, ServerCertificate, lan_names};

    fn at(days: i64) -> Timestamp {
        let start: Timestamp = "2026-06-01T00:00:00Z".parse().unwrap();
        start.checked_add(SignedDuration::from_hours(days * 24)).unwrap()
    }

    fn certificate(folder: &Path, names: NameSource, now: Timestamp) -> ServerCertificate {
        let authority = Arc::new(CertificateAuthority::open(folder).unwrap());
        ServerCertificate::open(authority, "server.pem", names, now).unwrap()
    }

    fn example_names() -> NameSource {
        Box::new(|| ["home.local".to_owned()].into())
    }

    #[test]
    fn renews_certificate_before_expiry_and_keeps_authority() {
        let folder = tempfile::tempdir().unwrap();
        let server = || std::fs::read_to_string(folder.path().join("server.pem")).unwrap();
        let first = certificate(folder.path(), example_names(), at(0));
        let made = server();
        let again = certificate(folder.path(), example_names(), at(100));
        assert_eq!(first.authority.certificate(), again.authority.certificate());
        assert_eq!(made, server(), "kept while it is valid");
        again.renew(at(300)).unwrap();
        assert_eq!(made, server(), "not renewed while it is valid");
        again.renew(at(350)).unwrap();
        assert_ne!(made, server(), "renewed before it expires");
    }

    #[test]
    fn replaces_certificate_when_address_changes() {
        let folder = tempfile::tempdir().unwrap();
        let server = || std::fs::read_to_string(folder.path().join("server.pem")).unwrap();
        let address = Arc::new(Mutex::new("192.0.2.1".to_owned()));
        let now = address.clone();
        let names: NameSource = Box::new(move || [now.lock().unwrap().clone()].into());
        let certificate = certificate(folder.path(), names, at(0));
        let made = server();
        certificate.renew(at(1)).unwrap();
        assert_eq!(made, server(), "kept while the address is the same");
        *address.lock().unwrap() = "192.0.2.2".to_owned();
        certificate.renew(at(1)).unwrap();
        assert!(made != server() && server().starts_with("Hearth server certificate for 192.0.2.2 until"));
    }

    #[test]
    fn lan_names_have_listen_address_but_no_loopback() {
        let one = lan_names([192, 0, 2, 7].into(), &Addresses::Own);
        assert!(
            one.contains("192.0.2.7") && !one.contains("localhost") && !one.contains("127.0.0.1"),
            "{one:?}"
        );
        let all = lan_names([0, 0, 0, 0].into(), &Addresses::Own);
        assert!(!all.contains("0.0.0.0") && !all.contains("127.0.0.1"), "{all:?}");
    }

    #[test]
    fn replaces_certificate_issued_by_clock_far_ahead() {
        let folder = tempfile::tempdir().unwrap();
        let ahead = certificate(folder.path(), example_names(), at(20_000));
        let made = std::fs::read_to_string(folder.path().join("server.pem")).unwrap();
        ahead.renew(at(0)).unwrap();
        assert_ne!(made, std::fs::read_to_string(folder.path().join("server.pem")).unwrap());
    }

    #[test]
    fn replaces_certificate_that_has_no_start_date() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("server.pem");
        drop(certificate(folder.path(), example_names(), at(0)));
        let made = std::fs::read_to_string(&file).unwrap();
        assert!(made.contains(&format!(" until {}\nValid from {}\n", at(367), at(-30))), "{made}");
        std::fs::write(&file, made.replace(&format!("Valid from {}\n", at(-30)), "")).unwrap();
        drop(certificate(folder.path(), example_names(), at(100)));
        assert!(std::fs::read_to_string(&file).unwrap().contains(&format!("Valid from {}\n", at(70))));
    }

    #[test]
    fn refuses_to_replace_missing_authority_key() {
        let folder = tempfile::tempdir().unwrap();
        drop(CertificateAuthority::open(folder.path()).unwrap());
        std::fs::remove_file(folder.path().join("ca.key")).unwrap();
        let error = CertificateAuthority::open(folder.path()).err().unwrap();
        assert!(error.to_string().contains("ca.key is missing"), "{error}");
    }

    #[test]
    fn only_owner_can_read_keys() {
        use std::os::unix::fs::PermissionsExt;
        let folder = tempfile::tempdir().unwrap();
        drop(certificate(folder.path(), example_names(), at(0)));
        for file in ["ca.key", "ca.crt", "server.pem"] {
            let mode = std::fs::metadata(folder.path().join(file)).unwrap().permissions().mode();
            assert_eq!(mode & 0o777, 0o600, "{file}");
        }
    }
}
