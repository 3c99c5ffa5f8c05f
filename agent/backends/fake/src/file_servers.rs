//! [`FileServers`] of the fake machine. One NAS announces itself, and it lists its shares only for an account.

use async_trait::async_trait;
use hearth_backends::file_servers::{FileServer, ShareListing, ShareQuery};
use hearth_backends::{BackendError, FileServers, Op};

use crate::disks::WRONG_NAS_PASSWORD;
use crate::machine::Machine;

const HOST: &str = "attic.local";
const ADDRESS: [u8; 4] = [192, 168, 1, 40];

fn attic() -> FileServer {
    FileServer::new("Attic NAS", HOST, ADDRESS.into())
}

#[async_trait]
impl FileServers for Machine {
    async fn find(&self) -> Result<Vec<FileServer>, BackendError> {
        self.call(Op::FindFileServers, "", |_| Ok(vec![attic()])).await
    }

    async fn list_shares(&self, query: &ShareQuery) -> Result<ShareListing, BackendError> {
        query.require_valid()?;
        let ShareQuery { server, username, password } = query;
        let listing = if !server.eq_ignore_ascii_case(HOST) && *server != attic().address.to_string() {
            ShareListing::Unreachable
        } else if username.is_empty() || password == WRONG_NAS_PASSWORD {
            ShareListing::Refused
        } else {
            ShareListing::of(["Films", "Backups", "IPC$"])
        };
        self.call(Op::ListServerShares, server, |_| Ok(listing)).await
    }
}
