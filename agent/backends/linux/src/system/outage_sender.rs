//! Runs the program that sends an outage notification, in a `Sandbox` without network access.
//!
//! The caller opens one TCP connection, and this module copies its bytes to and from the sandbox's standard streams. The
//! sandbox never gets the socket, because a process can disconnect a TCP socket and connect it to another address. TLS,
//! HTTP and SMTP all run inside the sandbox, so root parses nothing that the remote service sends.

use std::io::{self, ErrorKind, Read, Write};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use hearth_backends::BackendError;

use crate::base::blocking::run_blocking;
use crate::base::program;
use crate::base::sandbox::Sandbox;
use crate::base::transient::{CEILING, Unit};
use crate::system::host_config::packages;

const UNIT: Unit = Unit {
    name: "notify",
    properties: &[
        "NoNewPrivileges=yes",
        // AF_INET is for the loopback interface of the sandbox's own network namespace.
        "RestrictAddressFamilies=AF_UNIX AF_NETLINK AF_INET",
        "RestrictNamespaces=cgroup ipc mnt net pid uts",
        "MemoryMax=256M",
        "MemorySwapMax=0",
        CEILING,
    ],
};

const SANDBOX: Sandbox = Sandbox {
    unit: &UNIT,
    user: 65524,
    has_network: false,
    timeout: Duration::from_secs(60),
    cpu_seconds: 20,
    tmp_bytes: 4096,
};

/// In each direction. A notification with its TLS handshake needs a few kilobytes.
const MAX_BYTES: u64 = 256 << 10;
const WRITE_TIMEOUT: Duration = Duration::from_secs(20);

/// Checks that `executable`, which is Hearth's own, starts in the sandbox.
pub async fn check(executable: PathBuf) -> Result<(), BackendError> {
    run_blocking(move || {
        program::require("bwrap", "bubblewrap")?;
        let words = command(&executable, "exec /hearth --version");
        program::run(&Vec::from_iter(words.iter().map(String::as_str)), "").map(drop)
    })
    .await
}

/// Sends one notification over `stream`. `request` is one line for `hearth agent notify`, and contains the credentials.
pub async fn send(executable: PathBuf, request: String, stream: TcpStream) -> Result<(), BackendError> {
    run_blocking(move || match run_sender(&executable, &request, &stream) {
        Ok(true) => Ok(()),
        Ok(false) => Err(BackendError::Failed("the notification was not accepted".into())),
        Err(error) => Err(BackendError::Unavailable(format!("cannot start the sandbox: {error}"))),
    })
    .await
}

/// Whether apt or dpkg is running, which may restart Docker. `false` if that is unknown.
pub async fn is_installing_packages() -> bool {
    run_blocking(packages::is_busy).await == Ok(true)
}

fn command(executable: &Path, script: &str) -> Vec<String> {
    let executable = executable.to_string_lossy();
    let mut mounts = vec!["--dir", "/etc/ssl", "--ro-bind-try", "/etc/ssl/certs", "/etc/ssl/certs"];
    mounts.extend(["--ro-bind", executable.as_ref(), "/hearth"]);
    SANDBOX.command(&mounts, script, &[])
}

/// Only the exit status is used. An error message could quote the credentials, and the log is part of support bundles.
fn run_sender(executable: &Path, request: &str, stream: &TcpStream) -> io::Result<bool> {
    stream.set_nonblocking(false)?;
    stream.set_write_timeout(Some(WRITE_TIMEOUT))?;
    let words = command(executable, "exec /hearth agent notify");
    let mut sender = program::new_command(&words[0]);
    sender.args(&words[1..]).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut child = sender.spawn()?;
    if let Some((stdin, stdout)) = child.stdin.take().zip(child.stdout.take()) {
        let input = request.as_bytes().chain(&b"\n"[..]).chain(stream);
        std::thread::scope(|scope| {
            // If a direction fails, the sender sees a closed connection and reports that in its exit status.
            let _ = std::thread::Builder::new().spawn_scoped(scope, move || forward(input, stdin));
            let _ = forward(stdout, stream);
            let _ = stream.shutdown(Shutdown::Both);
        });
    }
    Ok(child.wait()?.success())
}

/// For the program inside the sandbox: returns a loopback address whose first connection leads to the standard streams.
pub fn listen_for_sender() -> io::Result<SocketAddr> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let address = listener.local_addr()?;
    std::thread::Builder::new().spawn(move || -> io::Result<()> {
        let (stream, _) = listener.accept()?;
        let outgoing = stream.try_clone()?;
        std::thread::Builder::new().spawn(move || forward(outgoing, io::stdout()))?;
        let _ = forward(io::stdin(), &stream);
        stream.shutdown(Shutdown::Write)
    })?;
    Ok(address)
}

/// Unlike `io::copy`, it flushes each chunk and never uses `splice`, which locks a pipe while it waits for a socket.
fn forward(from: impl Read, mut to: impl Write) -> io::Result<()> {
    let (mut from, mut buffer) = (from.take(MAX_BYTES), [0; 8192]);
    loop {
        match from.read(&mut buffer) {
            Ok(0) => return Ok(()),
            Ok(length) => to.write_all(&buffer[..length]).and_then(|()| to.flush())?,
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
}
