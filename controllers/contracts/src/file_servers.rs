//! What every [`FileServers`] refuses, whichever servers its network has.

use hearth_backends::file_servers::ShareQuery;
use hearth_backends::{BackendError, FileServers};

/// The server's process may be hostile, and chooses every part of a query. None of these leads to a connection.
///
/// # Panics
/// If the backend accepts one of them.
pub async fn refuses_hostile_queries(servers: &dyn FileServers) {
    let query = |server: &str, username: &str, password: &str| ShareQuery {
        server: server.to_owned(),
        username: username.to_owned(),
        password: password.to_owned(),
    };
    let long = "a".repeat(2000);
    let invalid = [
        query("--configfile=a", "", ""),
        query("nas.invalid/share", "", ""),
        query("nas.invalid:22", "", ""),
        query("", "", ""),
        query(&long, "", ""),
        query("nas.invalid", "anna%secret", ""),
        query("nas.invalid", "anna\npassword=secret", ""),
        query("nas.invalid", &long, ""),
        query("nas.invalid", "anna", "secret\0"),
        query("nas.invalid", "anna", &long),
    ];
    for (index, query) in invalid.iter().enumerate() {
        let answer = servers.list_shares(query).await;
        assert!(
            matches!(&answer, Err(BackendError::Rejected(why)) if !why.contains("secret")),
            "{index}: {answer:?}"
        );
    }
}
