//! The built-in admin token: the store's folder has only its hash, the admin's kubeconfig file has the token itself.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::Path;
use std::sync::Arc;

use subtle::ConstantTimeEq;

use crate::credentials::{Endpoint, generate_token, hash_token, kubeconfig};
use crate::private_file;

/// The hash of the built-in admin token.
#[derive(Clone)]
pub(crate) struct AdminCredential {
    hash: Arc<str>,
}

impl AdminCredential {
    /// Reads the credential, and writes the kubeconfig file if it is missing or outdated. If the token is lost, it is
    /// replaced: anyone who can write to the data directory is an admin.
    ///
    /// The hash is written before the token. After a crash between the two, the next start replaces both.
    pub(crate) fn load_or_create(
        folder: &Path,
        kubeconfig: &Path,
        authority: &str,
        address: SocketAddr,
    ) -> anyhow::Result<Self> {
        let hash_file = folder.join("admin.token.sha256");
        let stored_hash = private_file::read(&hash_file)?;
        let existing = private_file::read(kubeconfig)?;
        let current = existing.as_deref().and_then(token_in).map(str::to_owned);
        let current =
            current.filter(|token| stored_hash.as_deref().map(str::trim) == Some(&hash_token(token)));
        let token = match current {
            Some(token) => token,
            None => {
                let generated = generate_token()?;
                private_file::write(&hash_file, &format!("{}\n", generated.sha256))?;
                generated.token
            }
        };
        let text = kubeconfig_text(&token, authority, address);
        if existing.as_deref() != Some(&text) {
            private_file::write_if_room(kubeconfig, &text)?;
        }
        Ok(Self { hash: hash_token(&token).into() })
    }

    /// Compares in constant time.
    pub(crate) fn matches(&self, token: &str) -> bool {
        hash_token(token).as_bytes().ct_eq(self.hash.as_bytes()).into()
    }
}

fn token_in(kubeconfig: &str) -> Option<&str> {
    kubeconfig.lines().find_map(|line| line.trim().strip_prefix("token: ")).map(str::trim)
}

/// The address at which this machine reaches the server: loopback if it listens on all interfaces.
fn reachable_address(address: SocketAddr) -> SocketAddr {
    let ip = match address.ip() {
        IpAddr::V4(ip) if ip.is_unspecified() => IpAddr::V4(Ipv4Addr::LOCALHOST),
        IpAddr::V6(ip) if ip.is_unspecified() => IpAddr::V6(Ipv6Addr::LOCALHOST),
        ip => ip,
    };
    SocketAddr::new(ip, address.port())
}

fn kubeconfig_text(token: &str, authority: &str, address: SocketAddr) -> String {
    let endpoint = Endpoint {
        server: format!("https://{}", reachable_address(address)),
        authority: authority.to_owned(),
    };
    let text = kubeconfig(&endpoint, token, "admin", hearth_kinds::HOUSEHOLD);
    format!(
        "# Written by the server at each start. Anyone who can read this file is an admin of this server.\n{text}"
    )
}

#[cfg(test)]
mod tests {
    use super::{AdminCredential, token_in};

    #[test]
    fn keeps_token_across_restarts_and_replaces_lost_one() {
        let folder = tempfile::tempdir().unwrap();
        let kubeconfig = folder.path().join("admin.kubeconfig");
        let load_or_create = |port: u16| {
            let address = ([0, 0, 0, 0], port).into();
            let credential =
                AdminCredential::load_or_create(folder.path(), &kubeconfig, "CA", address).unwrap();
            (credential, std::fs::read_to_string(&kubeconfig).unwrap())
        };
        let (credential, first) = load_or_create(8420);
        assert!(credential.matches(token_in(&first).unwrap()) && !credential.matches("other"));
        assert!(first.contains("server: https://127.0.0.1:8420"), "{first}");
        let (_, second) = load_or_create(8421);
        assert_eq!(token_in(&first), token_in(&second));
        assert!(second.contains("https://127.0.0.1:8421"), "an outdated address is corrected");
        std::fs::remove_file(&kubeconfig).unwrap();
        let (credential, third) = load_or_create(8421);
        assert_ne!(token_in(&second), token_in(&third));
        assert!(!credential.matches(token_in(&second).unwrap()), "the lost token is no longer valid");
        let stored_hash = std::fs::read_to_string(folder.path().join("admin.token.sha256")).unwrap();
        assert!(!third.contains(stored_hash.trim()), "only the hash is stored");
    }
}
