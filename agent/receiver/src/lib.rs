//! `hearth agent receive`: stores the backups of another home in the working directory, by restic's REST protocol.
//!
//! restic's own server either deletes at once or never. This one changes no file, and carries out a deletion after 30 days.
//!
//! - `space`: the files, their quota, and what was deleted.
//! - `protocol`: the requests of restic.
//! - `listen`: connections, with the certificate of `identity`.
//!
//! Its parent sends the settings as one line on standard input, and reads reports from standard output.
#![forbid(unsafe_code)]

use std::io::{self, BufRead as _, Write as _};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, TcpListener};
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

use hearth_backends::receivers::{ReceiverReport, ReceiverSettings};
use rustix::process::{Gid, Uid};

mod identity;
mod listen;
mod protocol;
mod space;

use identity::Identity;
use space::Space;

/// The account `nobody`. Only root can enter the directories above a space, so its other processes do not reach one.
const NOBODY: u32 = 65_534;
const REPORT_INTERVAL: Duration = Duration::from_secs(1);
const PURGE_INTERVAL: Duration = Duration::from_hours(1);

/// Runs until standard input is closed. It must be called before any thread is started.
pub fn run() -> ExitCode {
    let Err(error) = serve() else { return ExitCode::SUCCESS };
    // Without a parent, nobody waits for the reason.
    let _ = send(&Err(error.to_string()));
    ExitCode::FAILURE
}

fn send(report: &Result<ReceiverReport, String>) -> io::Result<()> {
    writeln!(io::stdout(), "{}", serde_json::json!(report))
}

fn serve() -> io::Result<()> {
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    let settings: ReceiverSettings = serde_json::from_str(&line)?;
    give_up_root().map_err(|error| explain("its disk must be one with owners, such as ext4", &error))?;
    std::thread::spawn(|| {
        io::stdin().lock().lines().map_while(Result::ok).for_each(drop);
        std::process::exit(0)
    });
    let unusable = |error| explain("cannot use its directory", &error);
    let space = Space::open(Path::new("."), settings.quota_bytes).map_err(unusable)?;
    let returned_to = space.return_once(settings.return_to, SystemTime::now()).map_err(unusable)?;
    let identity = Identity::ensure(Path::new("identity.pem"), &settings.address).map_err(unusable)?;
    let bind = |address: IpAddr| TcpListener::bind((address, settings.port));
    // A socket of IPv6 also takes IPv4.
    let listener = bind(Ipv6Addr::UNSPECIFIED.into()).or_else(|_| bind(Ipv4Addr::UNSPECIFIED.into()));
    let listener =
        listener.map_err(|error| explain(&format!("cannot listen on port {}", settings.port), &error))?;
    let (space, certificate) = (Arc::new(space), identity.certificate());
    let server = protocol::Server { space: space.clone(), password_sha256: settings.password_sha256 };
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
    listener.set_nonblocking(true)?;
    let listener = runtime.block_on(async { tokio::net::TcpListener::from_std(listener) })?;
    runtime.spawn(listen::serve(listener, identity.acceptor()?, Arc::new(server)));
    keep_reporting(&space, &ReceiverReport { certificate, returned_to, ..ReceiverReport::default() })
}

fn explain(context: &str, error: &io::Error) -> io::Error {
    io::Error::other(format!("{context}: {error}"))
}

/// Linux changes the IDs of one thread, and new threads inherit them.
fn give_up_root() -> io::Result<()> {
    if !rustix::process::geteuid().is_root() {
        return Ok(());
    }
    let (user, group) = (Uid::from_raw(NOBODY), Gid::from_raw(NOBODY));
    rustix::fs::chown(".", Some(user), Some(group))?;
    rustix::thread::set_no_new_privs(true)?;
    rustix::thread::set_thread_groups(&[])?;
    rustix::thread::set_thread_res_gid(group, group, group)?;
    Ok(rustix::thread::set_thread_res_uid(user, user, user)?)
}

/// Also removes what was deleted long enough ago.
fn keep_reporting(space: &Space, fixed: &ReceiverReport) -> io::Result<()> {
    let (mut sent, mut next_purge) = (None, Instant::now());
    loop {
        let report = space.report(fixed.clone());
        if sent.as_ref() != Some(&report) {
            send(&Ok(report.clone()))?;
            sent = Some(report);
        }
        let now = SystemTime::now();
        space.record_time(now);
        if Instant::now() >= next_purge {
            space.purge(now)?;
            next_purge = Instant::now() + PURGE_INTERVAL;
        }
        std::thread::sleep(REPORT_INTERVAL);
    }
}
