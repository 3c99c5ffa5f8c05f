//! The household's certificate authority, created at the first start, and the server's certificates: one for each network
//! address on which it listens.
//!
//! The authority's certificate can be recreated from its key. A server certificate is replaced when it is about to
//! expire, when the machine's names or addresses change, and when it cannot be read.
//!
//! After a clock jump, the server cannot know which date is right. Its new certificate covers both, so that a remote
//! admin can still connect and correct the clock.

use std::collections::BTreeSet;
use std::fmt;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

use anyhow::{Context, bail};
use data_encoding::HEXLOWER;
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

/// How long a new server certificate stays valid. Apple's clients reject more than 825 days, including [`BACKDATING`].
pub(crate) const VALIDITY: SignedDuration = SignedDuration::from_hours(367 * 24);
/// Longer than [`VALIDITY`], because a clock jump within a certificate's lifetime looks like time that has passed.
const BACKDATING: SignedDuration = SignedDuration::from_hours(370 * 24);

pub(crate) const RENEW_BEFORE_EXPIRY: SignedDuration = SignedDuration::from_hours(60 * 24);
/// How often certificates are checked, since the machine's addresses may change.
const CHECK_INTERVAL: Duration = Duration::from_secs(60);
/// Start of the first line of a server certificate's file.
const HEADER: &str = "Hearth server certificate for ";
/// Start of the line that records [`Lifetime::before_jump`].
const BEFORE_JUMP: &str = "Also covers the lifetime that ends at ";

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
    lifetime: Lifetime,
}

/// The dates that a server certificate covers.
#[derive(Clone, Copy)]
struct Lifetime {
    /// The expiry by the clock that issued the certificate, which decides when it is renewed.
    expires_at: Timestamp,
    /// The expiry of the last certificate from before a clock jump, whose lifetime is covered too.
    before_jump: Option<Timestamp>,
}

impl Lifetime {
    /// The date from before a jump is dropped when the clock returns to it, or at the next regular renewal.
    fn new(now: Timestamp, previous: Option<Self>) -> anyhow::Result<Self> {
        let before_jump = previous.map(|Self { expires_at, before_jump }| {
            let is_regular_renewal = is_in_lifetime(expires_at, now) && !is_valid(expires_at, now);
            before_jump.filter(|_| !is_regular_renewal).unwrap_or(expires_at)
        });
        Ok(Self {
            expires_at: now.saturating_add(VALIDITY).context("calculating the expiry of the certificate")?,
            before_jump: before_jump.filter(|expiry| !is_in_lifetime(*expiry, now)),
        })
    }

    fn parse(pem: &str) -> Option<Self> {
        let before_jump = pem.lines().find_map(|line| line.strip_prefix(BEFORE_JUMP)?.parse().ok());
        Some(Self { expires_at: parse_expiry(pem)?, before_jump })
    }

    /// Clients cannot parse a date before 1970.
    fn start(self) -> Timestamp {
        let earliest = self.before_jump.map_or(self.expires_at, |expiry| expiry.min(self.expires_at));
        earliest.saturating_sub(VALIDITY + BACKDATING).unwrap_or(earliest).max(Timestamp::UNIX_EPOCH)
    }

    fn end(self) -> Timestamp {
        self.before_jump.map_or(self.expires_at, |expiry| expiry.max(self.expires_at))
    }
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
        let text = private_file::read(&file)?.unwrap_or_default();
        let current = match parse_certificate(&text, &names_now, now) {
            Some(current) => current,
            None => issue(&authority, names_now, Lifetime::new(now, Lifetime::parse(&text))?, &file)?,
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
        let (lifetime, has_names) = {
            let current = self.current.read().unwrap_or_else(PoisonError::into_inner);
            (current.lifetime, current.names == names_now)
        };
        if has_names && is_valid(lifetime.expires_at, now) {
            return Ok(());
        }
        let new = issue(&self.authority, names_now, Lifetime::new(now, Some(lifetime))?, &self.file)?;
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
    is_in_lifetime(expires_at, now) && expires_at.duration_since(now) > RENEW_BEFORE_EXPIRY
}

/// Whether the clock shows a date between a certificate's issue and its expiry.
fn is_in_lifetime(expires_at: Timestamp, now: Timestamp) -> bool {
    now < expires_at && expires_at.duration_since(now) <= VALIDITY + SignedDuration::from_hours(24)
}

pub(crate) fn authority_params(key: &KeyPair) -> CertificateParams {
    let mut params = CertificateParams::default();
    let fingerprint = HEXLOWER.encode(&Sha256::digest(key.public_key_raw())[..4]);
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
    let mut names = dashboard_hosts();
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
    lifetime: Lifetime,
    file: &Path,
) -> anyhow::Result<Current> {
    let server_key = KeyPair::generate().context("generating the server's key")?;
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
    (params.not_before, params.not_after) = (midnight(lifetime.start()), midnight(lifetime.end()));
    let key = &authority.key;
    let signed = params
        .signed_by(&server_key, &Issuer::new(authority_params(key), key))
        .context("signing the server's certificate")?;
    let header = header(&names, lifetime);
    let text = format!("{header}\n{}{}{}", signed.pem(), authority.certificate, server_key.serialize_pem());
    private_file::write_if_room(file, &text)?;
    Ok(Current { key: read_key(&text)?, names, lifetime })
}

/// Reads a certificate's file, if it is for these names and does not expire soon.
fn parse_certificate(text: &str, names: &BTreeSet<String>, now: Timestamp) -> Option<Current> {
    let lifetime = Lifetime::parse(text)?;
    let is_ours = text.starts_with(&header(names, lifetime)) && is_valid(lifetime.expires_at, now);
    let key = read_key(text).ok().filter(|_| is_ours)?;
    Some(Current { key, names: names.clone(), lifetime })
}

/// Returns the time at which the API's certificate expires, or `None` if it cannot be read.
pub fn read_certificate_expiry(data_dir: &Path) -> Option<Timestamp> {
    parse_expiry(&std::fs::read_to_string(data_dir.join("pki/server.pem")).ok()?)
}

pub(crate) fn parse_expiry(pem: &str) -> Option<Timestamp> {
    pem.lines().next()?.rsplit_once(" until ")?.1.parse().ok()
}

/// The first lines of the file. Certificates without the second one are valid for too long, and are replaced.
fn header(names: &BTreeSet<String>, lifetime: Lifetime) -> String {
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    let (expires_at, start) = (lifetime.expires_at, lifetime.start());
    let jump = lifetime.before_jump.map(|expiry| format!("\n{BEFORE_JUMP}{expiry}")).unwrap_or_default();
    format!("{HEADER}{} until {expires_at}\nValid from {start}{jump}", names.join(" "))
}

fn read_key(text: &str) -> anyhow::Result<Arc<CertifiedKey>> {
    let chain: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(text.as_bytes()).collect();
    let key = PrivateKeyDer::from_pem_slice(text.as_bytes()).context("reading the server's key")?;
    let key = any_supported_type(&key).context("reading the server's key")?;
    Ok(Arc::new(CertifiedKey::new(chain.context("reading the server's certificate")?, key)))
}

#[cfg(test)]
mod tests;
