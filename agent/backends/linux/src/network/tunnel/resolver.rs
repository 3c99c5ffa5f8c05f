//! Runs dnsmasq in the tunnel. A device sends it all its questions, so it passes those on that are not about Hearth.

use std::time::Duration;

use hearth_backends::BackendError;
use hearth_backends::tunnel::TunnelSettings;
use rustix::process::{Pid, Signal, kill_process};

use crate::base::program;

/// The rules lead port 53 here, which leaves that to an app such as Pi-hole.
pub(super) const PORT: u16 = 53_053;
/// Apple's systems and Linux only ask a name server for `.local` names if it has the start of that zone.
const LOCAL_SOA: &str = "--dns-rr=local,6,056c6f63616c00000000000100000e100000025800093a800000003c";
const STOP_CHECKS: usize = 100;

fn pid_file(interface: &str) -> String {
    format!("/run/dnsmasq-{interface}.pid")
}

/// The process and its arguments. The file may name a process that has since got the same number.
fn find_process(interface: &str) -> Option<(Pid, Vec<String>)> {
    let pid: i32 = std::fs::read_to_string(pid_file(interface)).ok()?.trim().parse().ok()?;
    let words = std::fs::read_to_string(format!("/proc/{pid}/cmdline")).ok()?;
    let words = Vec::from_iter(words.split('\0').map(str::to_owned));
    words.contains(&format!("--pid-file={}", pid_file(interface))).then_some((Pid::from_raw(pid)?, words))
}

/// The settings with which it was started, given the port of the tunnel.
pub(super) fn find(interface: &str, port: u16) -> Option<TunnelSettings> {
    let (_, words) = find_process(interface)?;
    let address =
        |option| words.iter().find_map(|word| word.strip_prefix(option)?.split(',').next()?.parse().ok());
    let names = words.iter().filter_map(|word| word.strip_prefix("--host-record=")?.split(',').next());
    let public_names = names.map(str::to_owned).collect();
    Some(TunnelSettings {
        port,
        address: address("--listen-address=")?,
        lan_address: address("--alias="),
        public_names,
    })
}

pub(super) fn start(interface: &str, settings: &TunnelSettings) -> Result<(), BackendError> {
    stop(interface)?;
    let address = settings.address;
    let fixed = ["dnsmasq", "--conf-file=/dev/null", "--no-hosts", "--bind-interfaces", "--user=nobody"];
    let mut own = vec![
        format!("--pid-file={}", pid_file(interface)),
        format!("--listen-address={address}"),
        format!("--port={PORT}"),
        format!("--address=/local/{address}"),
    ];
    own.extend(settings.lan_address.map(|lan| format!("--alias={lan},{address}")));
    own.extend(settings.public_names.iter().map(|name| format!("--host-record={name},{address}")));
    // Otherwise a device would learn the public IPv6 address of such a name, and go past the tunnel.
    own.extend(settings.public_names.iter().map(|name| format!("--local=/{name}/")));
    let words = fixed.into_iter().chain(["--local=/local/", LOCAL_SOA]).chain(own.iter().map(String::as_str));
    program::run(&Vec::from_iter(words), "").map(drop)
}

pub(super) fn stop(interface: &str) -> Result<(), BackendError> {
    for _ in 0..STOP_CHECKS {
        let Some((pid, _)) = find_process(interface) else { return Ok(()) };
        let _ = kill_process(pid, Signal::KILL);
        std::thread::sleep(Duration::from_millis(50));
    }
    Err(BackendError::Failed("dnsmasq does not end".into()))
}
