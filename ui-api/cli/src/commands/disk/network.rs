//! `hearth disk find`, `hearth disk password`, and the part of `hearth disk add` for another NAS.

use clap::Args;
use hearth_api::endpoints::storage::{
    ChangeDiskAccount, CreateNetworkDisk, FindFileServers, ListServerShares,
};
use hearth_api::install::PlannedShare;
use hearth_api::storage::{NetworkDiskRequest, ServerAccount, ServerSharesRequest};
use hearth_kinds::disk::{NfsSource, SmbSource};
use hearth_kinds::{Disk, DiskSpec};
use hearth_meta::node::MAIN;

use super::follow::{until_mounted, until_password_is_used};
use super::{DiskName, OnMachine};
use crate::client::{Client, parse_object};
use crate::exit::{Exit, Failure, Outcome};
use crate::output::table::Table;
use crate::output::{Output, prompt};

const FORMS: &str = "use smb://SERVER/SHARE or nfs://SERVER/PATH";

/// List the SMB servers on your LAN, or the shares on one server.
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  hearth disk find\n  hearth disk find nas.local --user anna")]
pub(super) struct Find {
    /// Hostname or IP address of an SMB server.
    #[arg(value_name = "SERVER")]
    host: Option<String>,
    #[command(flatten)]
    account: Account,
    #[command(flatten)]
    machine: OnMachine,
}

/// Update the saved password for an SMB share.
///
/// This does not change the password on the NAS. The username stays the same unless you pass --user.
#[derive(Debug, Args)]
#[command(
    after_help = "Examples:\n  hearth disk password movies\n  hearth disk password movies --user ben --password-stdin"
)]
pub(super) struct Password {
    #[command(flatten)]
    disk: DiskName,
    #[command(flatten)]
    account: Account,
}

#[derive(Debug, Args)]
pub(super) struct Account {
    /// Username on the SMB server. You are prompted for the password.
    #[arg(long, value_name = "NAME")]
    user: Option<String>,
    /// Read the password from the first line of standard input.
    #[arg(long)]
    password_stdin: bool,
}

impl Account {
    pub(super) fn is_given(&self) -> bool {
        self.user.is_some() || self.password_stdin
    }

    /// `None` for a guest.
    async fn read_unless_guest(&self, out: &Output) -> Result<Option<ServerAccount>, Failure> {
        match (&self.user, self.password_stdin) {
            (Some(_), _) => self.read(out).await.map(Some),
            (None, true) => Err(Failure::usage("--password-stdin needs --user")),
            (None, false) => Ok(None),
        }
    }

    /// Only the end of the line is removed, since a password may begin or end with a space, or be empty.
    async fn read(&self, out: &Output) -> Result<ServerAccount, Failure> {
        let line = if self.password_stdin {
            prompt::read_line().await?
        } else if prompt::is_interactive(out) {
            prompt::read_secret("NAS password", out).await?
        } else {
            String::new()
        };
        if line.is_empty() {
            return Err(Failure::usage("the NAS password is missing")
                .hint("add --password-stdin and pass the password as one line on standard input"));
        }
        Ok(ServerAccount {
            username: self.user.clone(),
            password: Some(line.trim_end_matches(['\r', '\n']).to_owned()),
        })
    }
}

/// Whether a word names another computer, in the right form or not.
pub(super) fn is_address(word: &str) -> bool {
    word.contains(":/") || word.starts_with("//") || word.starts_with(r"\\")
}

/// The rest after the server is taken as it is written, without decoding. Messages never quote it: it may hold a password.
fn parse_address(address: &str) -> Result<DiskSpec, Failure> {
    let invalid = |problem: &str| Failure::usage(problem).hint(FORMS);
    let (scheme, rest) = address.split_once("://").ok_or_else(|| invalid("this is not a valid share URL"))?;
    let (server, path) = rest.split_once('/').unwrap_or((rest, ""));
    if server.contains('@') {
        return Err(
            Failure::usage("the URL must not contain credentials").hint("use --user and --password-stdin")
        );
    }
    let (server, path) = (server.trim_matches(['[', ']']).to_owned(), path.trim_matches('/'));
    match scheme {
        "smb" if path.is_empty() => {
            Err(invalid("the URL does not include a share; list the shares with `hearth disk find SERVER`"))
        }
        "smb" => {
            let smb = SmbSource { server, share: path.to_owned(), credentials: None };
            Ok(DiskSpec { smb: Some(smb), ..DiskSpec::default() })
        }
        "nfs" => {
            Ok(DiskSpec { nfs: Some(NfsSource { server, path: format!("/{path}") }), ..DiskSpec::default() })
        }
        _ => Err(invalid("only SMB and NFS shares are supported")),
    }
}

/// For a Disk that is this share already, it only saves the account, so the command can be repeated with another password.
pub(super) async fn create(
    disk: &DiskName,
    address: &str,
    account: &Account,
    machine: &OnMachine,
    client: &Client,
    out: &Output,
) -> Result<(), Failure> {
    let (name, spec) = (disk.name()?, parse_address(address)?);
    if spec.nfs.is_some() && account.is_given() {
        return Err(Failure::usage(
            "NFS does not use passwords; the NFS server allows clients by IP address",
        ));
    }
    let account = account.read_unless_guest(out).await?;
    let existing = client.find(&disk.target(client)?).await?;
    let existing = existing.as_ref().map(parse_object::<Disk>).transpose()?;
    let existing = existing.filter(|it| {
        let node = it.spec.node.as_deref().unwrap_or(MAIN);
        it.spec.network_source() == spec.network_source()
            && machine.node.as_deref().is_none_or(|named| named == node)
    });
    match (existing, account) {
        (Some(existing), Some(account)) => save_account(disk, &existing, account, client).await,
        (Some(_), None) => Ok(()),
        (None, account) => {
            let (smb, nfs, node) = (spec.smb, spec.nfs, machine.node.clone());
            let body = NetworkDiskRequest { name: name.to_owned(), smb, nfs, account, node };
            client.call_raw(CreateNetworkDisk { body }).await?;
            Ok(())
        }
    }
}

pub(super) async fn change_password(
    Password { disk, account }: Password,
    client: &Client,
    out: &Output,
) -> Outcome {
    let existing = client.get_as::<Disk>(&disk.target(client)?).await?;
    if existing.spec.smb.is_none() {
        return Err(Failure::usage(format!(
            "the disk {} is not an SMB share, so it has no password",
            disk.name()?
        )));
    }
    save_account(&disk, &existing, account.read(out).await?, client).await?;
    if existing.spec.ejected {
        out.record(&disk.target(client)?, "changed");
        out.line(&format!("disk/{} will use the new password the next time it is mounted", disk.name()?));
        return Ok(Exit::Done);
    }
    until_mounted(&disk, client, out).await.map(|()| Exit::Done)
}

/// Returns once the status is no longer that of the earlier account, unless the Disk is ejected.
async fn save_account(
    disk: &DiskName,
    existing: &Disk,
    account: ServerAccount,
    client: &Client,
) -> Result<(), Failure> {
    client.call_raw(ChangeDiskAccount { name: disk.name()?.into(), body: account }).await?;
    if existing.spec.ejected { Ok(()) } else { until_password_is_used(disk, client).await }
}

pub(super) async fn find(Find { host, account, machine }: Find, client: &Client, out: &Output) -> Outcome {
    let Some(host) = host else {
        if account.is_given() {
            return Err(Failure::usage("--user and --password-stdin need a server"));
        }
        return list_servers(&machine, client, out).await;
    };
    let server = host.trim_start_matches("smb://").trim_matches(['/', '[', ']']).to_owned();
    let body = ServerSharesRequest { server: server.clone(), account: account.read_unless_guest(out).await? };
    let answer = client.call_raw(ListServerShares { query: machine.query(), body }).await?;
    let shares = answer.parse()?.shares;
    out.answer(answer.json);
    shares.iter().for_each(|share| out.line(&format!("smb://{server}/{share}")));
    out.note(if shares.is_empty() {
        "no shares are visible to this account; try a different one with --user"
    } else {
        "add one with `hearth disk add NAME smb://SERVER/SHARE --user USER`"
    });
    Ok(Exit::Done)
}

async fn list_servers(machine: &OnMachine, client: &Client, out: &Output) -> Outcome {
    let answer = client.call_raw(FindFileServers { query: machine.query() }).await?;
    let items = answer.parse()?.items;
    out.answer(answer.json);
    let mut table = Table::new(&["SERVER", "ADDRESS", "NAME"]);
    items.into_iter().for_each(|server| table.push(vec![server.host, server.address, server.name]));
    if table.is_empty() {
        out.line("No other SMB servers were found.");
    } else {
        table.lines(out).iter().for_each(|line| out.line(line));
    }
    out.note("list the shares of any server with `hearth disk find SERVER --user USER`");
    Ok(Exit::Done)
}

/// Asks for the approval of each Disk that an installation has created. The app waits for one that fails, and says why.
pub(in crate::commands) async fn approve_new_disks(shares: &[PlannedShare], client: &Client, out: &Output) {
    for share in shares.iter().filter(|share| share.is_new_disk) {
        if until_mounted(&DiskName { name: share.disk.clone() }, client, out).await.is_err() {
            out.note(&format!(
                "disk/{0} is not mounted yet; continue with `hearth disk mount {0}`",
                share.disk
            ));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::parse_address;

    #[test]
    fn address_is_read_as_written_and_has_no_account() {
        let source = |address| parse_address(address).ok().and_then(|spec| spec.network_source());
        assert_eq!(source("smb://nas.local/My 100% Films/").as_deref(), Some("//nas.local/My 100% Films"));
        assert_eq!(source("nfs://[fd00::9]/volume1/films").as_deref(), Some("[fd00::9]:/volume1/films"));
        assert_eq!(source("nfs://nas").as_deref(), Some("nas:/"));
        for address in ["smb://nas", "smb://anna:tulip@nas/Films", "//nas/Films", "nas:/films", "ftp://nas/a"]
        {
            assert_eq!(source(address), None, "{address}");
        }
    }
}
