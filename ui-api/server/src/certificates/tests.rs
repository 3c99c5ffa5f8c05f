//! Tests of the server certificate: renewal, names, clock jumps and file permissions.

use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use hearth_meta::{SignedDuration, Timestamp};
use rustls::RootCertStore;
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::ServerCertVerifier;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, UnixTime};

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

/// Whether a client whose clock shows `now` accepts the certificate.
fn is_accepted(server: &ServerCertificate, now: Timestamp) -> bool {
    is_accepted_for(server, "home.local", now)
}

fn is_accepted_for(server: &ServerCertificate, name: &str, now: Timestamp) -> bool {
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_slice(server.authority.certificate().as_bytes()).unwrap()).unwrap();
    let provider = hearth_http::crypto_provider();
    let client = WebPkiServerVerifier::builder_with_provider(roots.into(), provider).build().unwrap();
    let leaf = server.current.read().unwrap().key.cert[0].clone();
    let now = UnixTime::since_unix_epoch(Duration::from_secs(now.as_second().unsigned_abs()));
    client.verify_server_cert(&leaf, &[], &name.try_into().unwrap(), &[], now).is_ok()
}

#[test]
fn remote_client_connects_while_server_clock_is_wrong() {
    for wrong in [at(100), at(350), at(4_000), at(-400), Timestamp::UNIX_EPOCH] {
        let folder = tempfile::tempdir().unwrap();
        let running = certificate(folder.path(), example_names(), at(0));
        running.renew(wrong).unwrap();
        assert!(is_accepted(&running, at(10)) && is_accepted(&running, wrong), "{wrong}");

        // The server restarts with another IP address, and its clock is still wrong.
        let names: NameSource = Box::new(|| ["home.local", "192.0.2.2"].map(str::to_owned).into());
        let restarted = certificate(folder.path(), names, wrong);
        assert!(is_accepted(&restarted, at(10)) && is_accepted(&restarted, wrong), "{wrong}");
    }
}

#[test]
fn lifetime_is_short_again_once_the_clock_is_steady() {
    // The clock is corrected, or the jump was a long shutdown and the next renewal is due.
    for later in [10, 4_350] {
        let folder = tempfile::tempdir().unwrap();
        let server = certificate(folder.path(), example_names(), at(0));
        server.renew(at(4_000)).unwrap();
        server.renew(at(later)).unwrap();
        assert_eq!([-400, 0, 400].map(|days| is_accepted(&server, at(later + days))), [false, true, false]);
    }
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
fn existing_lan_certificate_gains_hearth_local() {
    let folder = tempfile::tempdir().unwrap();
    let names = || lan_names([192, 0, 2, 7].into(), &Addresses::Own);
    let without: NameSource =
        Box::new(move || names().into_iter().filter(|name| name != "hearth.local").collect());
    let old = certificate(folder.path(), without, at(0));
    assert!(!is_accepted_for(&old, "hearth.local", at(1)));

    let upgraded = certificate(folder.path(), Box::new(names), at(1));
    assert!(is_accepted_for(&upgraded, "hearth.local", at(1)));
    assert_eq!(old.authority.certificate(), upgraded.authority.certificate());
}

#[test]
fn lan_names_have_listen_address_but_no_loopback() {
    let one = lan_names([192, 0, 2, 7].into(), &Addresses::Own);
    assert!(one.contains("192.0.2.7") && !one.contains("localhost") && !one.contains("127.0.0.1"), "{one:?}");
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
    assert!(made.contains(&format!(" until {}\nValid from {}\n", at(367), at(-370))), "{made}");
    std::fs::write(&file, made.replace(&format!("Valid from {}\n", at(-370)), "")).unwrap();
    drop(certificate(folder.path(), example_names(), at(100)));
    assert!(std::fs::read_to_string(&file).unwrap().contains(&format!("Valid from {}\n", at(-270))));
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
