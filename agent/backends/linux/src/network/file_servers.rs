//! [`FileServers`] with Avahi and `smbclient`.
//!
//! The server's process chooses the address and the account, and the other computer chooses the answer, so neither is
//! trusted. `smbclient` runs without rights or settings, calls only port 445 of a neighbour, and is cut off after a time and
//! a size. One search runs at a time, and at most one a second, which also slows the guessing of a NAS's passwords.

use std::io::Read as _;
use std::net::IpAddr;
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use futures::future::BoxFuture;
use hearth_backends::file_servers::{FileServer, ShareListing, ShareQuery};
use hearth_backends::{BackendError, FileServers};
use hearth_kinds::hardware::HardwareClass;
use hearth_kinds::home_network::is_private;
use tokio::sync::{Mutex, OwnedMutexGuard};
use tokio::time::{Instant, sleep_until, timeout};

use crate::base::blocking::run_blocking;
use crate::base::{hardware, program};

const PAUSE: Duration = Duration::from_secs(1);
/// How long a search waits for those before it.
const QUEUE_TIMEOUT: Duration = Duration::from_secs(10);
const MAX_OUTPUT_BYTES: u64 = 128 << 10;
/// The exit codes of `timeout`.
const TIMED_OUT: [i32; 2] = [124, 137];
/// The arguments of `timeout`. No other program has this user ID, so only root can read the password in the environment.
const SMBCLIENT: &str = "--kill-after=2 30 prlimit --data=268435456 --core=0 -- \
    setpriv --reuid=65520 --regid=65520 --clear-groups --inh-caps=-all --no-new-privs -- \
    smbclient --configfile=/dev/null --grepable --port=445 --use-kerberos=off";

/// Searches the local network by mDNS.
type Browse = fn() -> BoxFuture<'static, Result<Vec<FileServer>, BackendError>>;

pub struct LinuxFileServers {
    browse: Browse,
    /// When the next search may begin. It is locked while one runs.
    next_search: Arc<Mutex<Option<Instant>>>,
}

impl LinuxFileServers {
    pub fn new(browse: Browse) -> Self {
        Self { browse, next_search: Arc::default() }
    }

    async fn begin_search(&self) -> Result<OwnedMutexGuard<Option<Instant>>, BackendError> {
        let busy = |_| BackendError::Conflict("another search of the network is running; try again".into());
        let mut next = timeout(QUEUE_TIMEOUT, self.next_search.clone().lock_owned()).await.map_err(busy)?;
        if let Some(time) = *next {
            sleep_until(time).await;
        }
        *next = Some(Instant::now() + PAUSE);
        Ok(next)
    }
}

#[async_trait]
impl FileServers for LinuxFileServers {
    async fn find(&self) -> Result<Vec<FileServer>, BackendError> {
        let _search = self.begin_search().await?;
        (self.browse)().await
    }

    async fn list_shares(&self, query: &ShareQuery) -> Result<ShareListing, BackendError> {
        query.require_valid()?;
        let (search, query) = (self.begin_search().await?, query.clone());
        run_blocking(move || {
            // A caller who hangs up cannot start a second program beside this one.
            let _search = search;
            let addresses = look_up(&query.server)?;
            match addresses.iter().find(|address| is_neighbour(**address)) {
                Some(address) => run_smbclient(*address, &query),
                None if addresses.is_empty() => Ok(ShareListing::UnknownName),
                None => Ok(ShareListing::NotANeighbour),
            }
        })
        .await
    }
}

/// Only the machine's own `getent` finds names that end with `.local`.
fn look_up(server: &str) -> Result<Vec<IpAddr>, BackendError> {
    if let Ok(address) = server.parse::<IpAddr>() {
        return Ok(vec![address.to_canonical()]);
    }
    let output = program::output(&["getent", "ahosts", "--", server], "")?;
    let lines = String::from_utf8_lossy(&output.stdout);
    let addresses = lines.lines().filter_map(|line| line.split(' ').next()?.parse::<IpAddr>().ok());
    Ok(addresses.map(|address| address.to_canonical()).collect())
}

fn is_neighbour(address: IpAddr) -> bool {
    // This machine and its containers are no server of their own.
    is_in_private_network(address)
        && hardware::find_server(&address.to_string()).is_some_and(|it| it.class == HardwareClass::Server)
}

/// That includes the range of Tailscale. A provider's metadata service has a link-local address.
fn is_in_private_network(address: IpAddr) -> bool {
    match address {
        _ if address.is_loopback() => false,
        IpAddr::V4(ip) if matches!(ip.octets(), [100, 64..=127, ..]) => true,
        IpAddr::V4(ip) => is_private(address) && !ip.is_link_local(),
        IpAddr::V6(ip) => is_private(address) && !ip.is_unicast_link_local(),
    }
}

/// It gets the address that was checked, so a second lookup cannot lead it elsewhere.
fn list_arguments(address: IpAddr, ShareQuery { username, password, .. }: &ShareQuery) -> Vec<String> {
    let mut words = Vec::from_iter(SMBCLIENT.split_whitespace().map(str::to_owned));
    words.push(format!("--list={address}"));
    words.push(format!("--user={}", if username.is_empty() { "%" } else { username.as_str() }));
    words.extend((!username.is_empty() && password.is_empty()).then(|| "--no-pass".to_owned()));
    words
}

fn run_smbclient(address: IpAddr, query: &ShareQuery) -> Result<ShareListing, BackendError> {
    program::require("smbclient", "smbclient")?;
    let failed = |error: std::io::Error| BackendError::Unavailable(format!("cannot run smbclient: {error}"));
    // It reports some errors on each of its two outputs.
    let (reader, writer) = std::io::pipe().map_err(failed)?;
    let mut command = program::new_command("timeout");
    command.args(list_arguments(address, query)).current_dir("/").stdin(Stdio::null());
    command.stdout(writer.try_clone().map_err(failed)?).stderr(writer);
    // Its files for credentials lose the spaces around a password, and its descriptor takes only a short one.
    if !query.username.is_empty() && !query.password.is_empty() {
        command.env("PASSWD", &query.password);
    }
    let mut child = command.spawn().map_err(failed)?;
    // It holds the other end of the pipe.
    drop(command);
    let mut output = Vec::new();
    let read = reader.take(MAX_OUTPUT_BYTES).read_to_end(&mut output);
    let status = child.wait().map_err(failed)?;
    read.map_err(failed)?;
    if status.code().is_none_or(|code| TIMED_OUT.contains(&code)) && output.is_empty() {
        return Ok(ShareListing::Unreachable);
    }
    parse_listing(&String::from_utf8_lossy(&output), status.success())
}

/// Each share is a line `TYPE|NAME|COMMENT`. The exit code is 0 also if the server has refused the list.
fn parse_listing(output: &str, has_succeeded: bool) -> Result<ShareListing, BackendError> {
    let rows = Vec::from_iter(output.lines().filter_map(|line| {
        let (kind, rest) = line.split_once('|')?;
        Some((kind, rest.split_once('|')?.0))
    }));
    if !rows.is_empty() {
        return Ok(ShareListing::of(rows.iter().filter(|row| row.0 == "Disk").map(|row| row.1)));
    }
    let words = output.split(|it: char| !it.is_ascii_uppercase() && it != '_');
    let status = words.filter_map(|word| word.strip_prefix("NT_STATUS_")).next_back().unwrap_or_default();
    let is_refusal = ["LOGON_", "ACCOUNT_", "PASSWORD_", "WRONG_PASSWORD", "ACCESS_DENIED", "NO_SUCH_USER"]
        .iter()
        .any(|start| status.starts_with(start));
    match status {
        _ if has_succeeded => Ok(ShareListing::NotListed),
        _ if is_refusal => Ok(ShareListing::Refused),
        "IO_TIMEOUT" | "CONNECTION_REFUSED" | "HOST_UNREACHABLE" | "NETWORK_UNREACHABLE" | "HOST_DOWN" => {
            Ok(ShareListing::Unreachable)
        }
        // A server without SMB 2 gives an answer of its own protocol, or hangs up.
        _ if output.contains("protocol negotiation failed") => Ok(ShareListing::OldProtocol),
        "" => Err(BackendError::Failed("smbclient ended without a list of shares".into())),
        _ => Err(BackendError::Failed(format!("smbclient ended with NT_STATUS_{status:.60}"))),
    }
}

#[cfg(test)]
mod tests {
    use hearth_backends::file_servers::{ShareListing, ShareQuery};

    use super::{LinuxFileServers, PAUSE, is_in_private_network, list_arguments, parse_listing};

    fn without_network() -> LinuxFileServers {
        LinuxFileServers::new(|| Box::pin(async { Ok(Vec::new()) }))
    }

    #[tokio::test]
    async fn refuses_hostile_queries() {
        hearth_contracts::file_servers::refuses_hostile_queries(&without_network()).await;
    }

    #[tokio::test]
    async fn search_excludes_others_and_delays_the_next() {
        let (servers, start) = (without_network(), tokio::time::Instant::now());
        let search = servers.begin_search().await.unwrap();
        assert!(servers.next_search.try_lock().is_err());
        assert!(search.unwrap() >= start + PAUSE);
    }

    #[test]
    fn only_private_networks_are_searched() {
        for address in ["192.168.1.9", "10.0.0.2", "100.101.1.2", "fd00::9"] {
            assert!(is_in_private_network(address.parse().unwrap()), "{address}");
        }
        for address in ["127.0.0.1", "::1", "0.0.0.0", "169.254.1.1", "fe80::1", "203.0.113.5", "224.0.0.1"] {
            assert!(!is_in_private_network(address.parse().unwrap()), "{address}");
        }
    }

    #[test]
    fn arguments_have_no_password_and_no_chosen_option() {
        let query = ShareQuery { server: "nas".into(), username: "-c id".into(), password: "tulip".into() };
        let words = list_arguments([192, 168, 1, 9].into(), &query);
        assert_eq!(words[words.len() - 2..], ["--list=192.168.1.9", "--user=-c id"]);
        assert!(!words.concat().contains("tulip"));
    }

    /// The samples are from smbclient 4.17.
    #[test]
    fn reads_shares_and_names_each_failure() {
        let shares = "Disk|Films & más|a|b c\nDisk|hid$|\nIPC|IPC$|IPC Service (Samba 4.17.12-Debian)\n\
                      SMB1 disabled -- no workgroup available\n";
        let unlisted =
            "cli_rpc_pipe_open_noauth: rpc_pipe_bind for pipe srvsvc failed with error NT_STATUS_IO_TIMEOUT";
        let closed = "do_connect: Connection to 192.168.1.9 failed (Error NT_STATUS_CONNECTION_REFUSED)\n";
        for (output, has_succeeded, expected) in [
            (shares, true, ShareListing::Shares(vec!["Films & más".into()])),
            (unlisted, true, ShareListing::NotListed),
            ("session setup failed: NT_STATUS_LOGON_FAILURE\n", false, ShareListing::Refused),
            (closed, false, ShareListing::Unreachable),
            (
                "protocol negotiation failed: NT_STATUS_INVALID_NETWORK_RESPONSE\n",
                false,
                ShareListing::OldProtocol,
            ),
        ] {
            assert_eq!(parse_listing(output, has_succeeded), Ok(expected), "{output}");
        }
        assert!(parse_listing("", false).is_err());
    }
}
