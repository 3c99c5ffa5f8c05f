//! Which ports of this machine are in use, and by which program.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::{fs, io};

use hearth_backends::host::Listener;
use hearth_backends::perimeter::PortHolder;
use hearth_kinds::permissions::{HostPort, Protocol};

/// The state of a listening socket in `/proc/net/tcp`.
const LISTENING: &str = "0A";
/// The state of a socket in `/proc/net/udp` that accepts datagrams from anywhere.
const UNCONNECTED: &str = "07";

/// A running program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Process {
    pub pid: u32,
    /// Cut to 15 characters by the kernel.
    pub name: String,
}

/// The program that listens on a port. `None` if there is none, or if this process may not see it, for example in a
/// container.
pub(crate) fn find_process(port: u16, protocol: Protocol) -> Option<Process> {
    let sockets = list_sockets(protocol).ok()?.into_iter().filter(|(listener, _)| listener.port == port);
    let sockets: BTreeSet<String> = sockets.map(|(_, link)| link).collect();
    if sockets.is_empty() {
        return None;
    }
    let pid = list_processes().ok()?.find(|pid| open_files(*pid).any(|link| sockets.contains(&link)))?;
    let name = fs::read_to_string(format!("/proc/{pid}/comm")).ok()?;
    Some(Process { pid, name: name.trim_end().to_owned() })
}

/// The processes that listen on an address that other devices can reach.
pub(crate) fn list_holders() -> io::Result<Vec<PortHolder>> {
    let sockets = list_sockets(Protocol::Tcp)?.into_iter().chain(list_sockets(Protocol::Udp)?);
    let sockets = sockets.filter(|(listener, _)| !listener.address.is_loopback());
    let ports: BTreeMap<String, HostPort> =
        sockets.map(|(Listener { port, protocol, .. }, link)| (link, HostPort { port, protocol })).collect();
    let mut holders = BTreeSet::new();
    for pid in list_processes()? {
        // The process may have exited.
        let Ok(groups) = fs::read_to_string(format!("/proc/{pid}/cgroup")) else { continue };
        let own = open_files(pid).filter_map(|link| ports.get(&link).copied());
        holders.extend(
            own.map(|port| PortHolder { port, container: find_container(&groups).map(str::to_owned) }),
        );
    }
    Ok(Vec::from_iter(holders))
}

/// The innermost container ID in the control groups of a process.
fn find_container(groups: &str) -> Option<&str> {
    let innermost = |line| str::rsplit(line, |c: char| !c.is_ascii_hexdigit()).find(|word| word.len() == 64);
    groups.lines().max_by_key(|line| line.len()).and_then(innermost)
}

fn list_processes() -> io::Result<impl Iterator<Item = u32>> {
    Ok(fs::read_dir("/proc")?.flatten().filter_map(|entry| entry.file_name().to_str()?.parse().ok()))
}

/// The targets of a process's file descriptors, such as `socket:[INODE]`.
fn open_files(pid: u32) -> impl Iterator<Item = String> {
    let files = fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
    files.filter_map(|file| fs::read_link(file.path()).ok()?.into_os_string().into_string().ok())
}

/// All listening sockets, each with its name in the form `socket:[INODE]`.
pub(crate) fn list_sockets(protocol: Protocol) -> io::Result<Vec<(Listener, String)>> {
    read_tables("/proc/net", protocol)
}

/// The listening TCP sockets in the network namespace of a container's process.
pub(crate) fn list_container_sockets(pid: i32, container_id: &str) -> io::Result<Vec<Listener>> {
    let sockets = read_tables(&format!("/proc/{pid}/net"), Protocol::Tcp)?;
    // The container may have exited, or Docker may count processes in another PID namespace.
    if container_id.is_empty() || !fs::read_to_string(format!("/proc/{pid}/cgroup"))?.contains(container_id) {
        return Err(io::Error::other(format!("process {pid} doesn't belong to container {container_id}")));
    }
    Ok(sockets.into_iter().map(|(listener, _)| listener).collect())
}

fn read_tables(directory: &str, protocol: Protocol) -> io::Result<Vec<(Listener, String)>> {
    let mut sockets = parse_sockets(&fs::read_to_string(format!("{directory}/{protocol}"))?, protocol);
    match fs::read_to_string(format!("{directory}/{protocol}6")) {
        Ok(table) => sockets.extend(parse_sockets(&table, protocol)),
        // IPv6 is disabled.
        Err(error) if error.kind() == io::ErrorKind::NotFound => {}
        Err(error) => return Err(error),
    }
    Ok(sockets)
}

fn parse_sockets(table: &str, protocol: Protocol) -> Vec<(Listener, String)> {
    let listening = if protocol.is_tcp() { LISTENING } else { UNCONNECTED };
    let parse = |line: &str| {
        let mut columns = line.split_whitespace();
        let (address, port) = columns.nth(1)?.split_once(':')?;
        columns.nth(1).filter(|state| *state == listening)?;
        let (address, port) = (parse_address(address)?, u16::from_str_radix(port, 16).ok()?);
        Some((Listener { address, port, protocol }, format!("socket:[{}]", columns.nth(5)?)))
    };
    table.lines().filter_map(parse).collect()
}

/// The kernel prints an address as words of 32 bits in the byte order of the machine.
fn parse_address(text: &str) -> Option<IpAddr> {
    let word = |start: usize| Some(u32::from_str_radix(text.get(start..start + 8)?, 16).ok()?.to_ne_bytes());
    if text.len() == 8 {
        return word(0).map(IpAddr::from);
    }
    let bytes: [u8; 16] = [word(0)?, word(8)?, word(16)?, word(24)?].concat().try_into().ok()?;
    Some(IpAddr::from(bytes).to_canonical())
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::{Listener, Protocol, find_container, find_process, parse_sockets};

    #[test]
    fn finds_program_by_port() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let port = listener.local_addr().unwrap().port();
        assert_eq!(find_process(port, Protocol::Tcp).map(|process| process.pid), Some(std::process::id()));
        drop(listener);
        assert_eq!(find_process(port, Protocol::Tcp), None);
    }

    #[test]
    fn finds_container_with_either_cgroup_driver() {
        let (outer, id) = ("0a".repeat(32), "1b".repeat(32));
        for groups in [
            format!("0::/system.slice/docker-{id}.scope\n"),
            format!("2:cpu:/docker/{outer}/docker/{id}\n0::/docker/{outer}\n"),
        ] {
            assert_eq!(find_container(&groups), Some(id.as_str()));
        }
        assert_eq!(find_container("0::/system.slice/ssh.service\n"), None);
    }

    #[test]
    fn parses_table_of_sockets() {
        let table = "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n   \
                     0: 0100007F:0050 00000000:0000 0A 00000000:00000000 00:00000000 00000000  1000        0 51234 1 0\n   \
                     1: 0100007F:0050 0100007F:D431 01 00000000:00000000 00:00000000 00000000  1000        0 51235 1 0\n";
        let listener = Listener { address: [127, 0, 0, 1].into(), port: 80, protocol: Protocol::Tcp };
        assert_eq!(parse_sockets(table, Protocol::Tcp), [(listener, "socket:[51234]".to_owned())]);
    }
}
