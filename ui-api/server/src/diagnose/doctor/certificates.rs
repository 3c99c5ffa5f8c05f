//! Checks the certificate authority, the server's certificate, and the permissions of private files.

use std::io::ErrorKind;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use hearth_api::doctor::Check;
use hearth_meta::{SignedDuration, Text, Timestamp, text};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;

use crate::certificates::parse_expiry;
use crate::credentials::fingerprint;

/// The server renews its certificate 60 days before it expires. With less left, the renewal failed.
const RENEWAL_OVERDUE: SignedDuration = SignedDuration::from_hours(30 * 24);
/// Files that only their owner may read.
const PRIVATE_FILES: [&str; 7] = [
    "pki/ca.key",
    "pki/web-ca.pem",
    "pki/server.pem",
    "pki/admin.token.sha256",
    "pki/sign-in.json",
    "store.key",
    "admin.kubeconfig",
];

pub(super) fn check_files(data_dir: &Path, now: Timestamp) -> Vec<Check> {
    let mut checks = vec![check_certificate(data_dir, now)];
    checks.extend(check_key_permissions(data_dir));
    checks
}

fn check_certificate(data_dir: &Path, now: Timestamp) -> Check {
    let (key, file) = (data_dir.join("pki/ca.key"), data_dir.join("pki/server.pem"));
    if let Err(error) = std::fs::metadata(&key) {
        let message = text!(
            AuthorityKeyUnreadable,
            "cannot read the certificate authority (CA) key {key}: {error}",
            key = key.display(),
            error = Text::detail(error)
        );
        return Check::failure(
            "certificates",
            message,
            text!(RestoreAuthorityKey, "restore the key from a backup; the server cannot start without it"),
        );
    }
    let advice = text!(RestartForCertificate, "restart the server to generate a new certificate");
    let text = match std::fs::read_to_string(&file) {
        Ok(text) => text,
        Err(error) => {
            let message = text!(
                CertificateUnreadable,
                "cannot read the server certificate {file}: {error}",
                file = file.display(),
                error = Text::detail(error)
            );
            return Check::warning("certificates", message, advice);
        }
    };
    let Some(until) = parse_expiry(&text) else {
        let message = text!(
            CertificateLacksExpiry,
            "{file} does not contain an expiration date",
            file = file.display()
        );
        return Check::warning("certificates", message, advice);
    };
    let expires_at = Timestamp::from_second(until.as_second()).unwrap_or(until);
    let left = until.duration_since(now);
    if left <= SignedDuration::ZERO {
        let message = text!(
            ServerCertificateExpired,
            "the server certificate expired at {expires_at}",
            expires_at = expires_at.to_string()
        );
        return Check::failure("certificates", message, advice);
    }
    if left < RENEWAL_OVERDUE {
        let message = text!(
            ServerCertificateNotRenewed,
            "the server certificate expires at {expires_at} and has not been renewed",
            expires_at = expires_at.to_string()
        );
        return Check::warning("certificates", message, advice);
    }
    // `hearth login` on another machine shows it for comparison.
    let authority = CertificateDer::from_pem_file(data_dir.join("pki/ca.crt"));
    let print = authority.map(|authority| {
        text!(
            AuthorityFingerprint,
            "; the CA's SHA-256 fingerprint is {fingerprint}",
            fingerprint = fingerprint(&authority)
        )
    });
    Check::ok(
        "certificates",
        text!(
            ServerCertificateValid,
            "the server certificate is valid until {expires_at}{fingerprint}",
            expires_at = expires_at.to_string(),
            fingerprint = print.unwrap_or_default()
        ),
    )
}

fn check_key_permissions(data_dir: &Path) -> Option<Check> {
    let mut open = Vec::new();
    for name in PRIVATE_FILES {
        let path = data_dir.join(name);
        match std::fs::metadata(&path) {
            Ok(found) if found.permissions().mode() & 0o077 != 0 => open.push(path.display().to_string()),
            // The checks of these parts report missing files.
            Ok(_) => {}
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => {
                let message = text!(
                    PathUnreadable,
                    "{path} cannot be read: {error}",
                    path = path.display(),
                    error = Text::detail(error)
                );
                return Some(Check::warning(
                    "keys",
                    message,
                    text!(RunDoctorAsRoot, "run `hearth doctor` as root"),
                ));
            }
        }
    }
    let message = || text!(KeysReadable, "other users can read {files}", files = open.join(", "));
    let next = || Text::verbatim(format!("chmod 600 {}", open.join(" ")));
    (!open.is_empty()).then(|| Check::failure("keys", message(), next()))
}
