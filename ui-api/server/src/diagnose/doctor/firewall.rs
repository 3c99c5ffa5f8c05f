//! Checks that ufw lets other devices reach the dashboard, the apps, the shares and their names.
//!
//! The installer takes the commands from this check.

use hearth_api::doctor::Check;
use hearth_engine::{Query, Store};
use hearth_kinds::Route;
use hearth_kinds::permissions::Protocol::{Tcp, Udp};

use crate::machine::MachineAccess;

const SMB_PORT: u16 = 445;
const MDNS_PORT: u16 = 5353;

/// `None` if nothing is blocked. An admin may want a port closed, so this is only a warning.
pub(super) async fn check_firewall(machine: &MachineAccess, store: &Store) -> Option<Check> {
    let mut needed = vec![
        (machine.http_port, Tcp, "dashboard and apps".to_owned()),
        (machine.https_port, Tcp, "https".to_owned()),
        (SMB_PORT, Tcp, "shared folders".to_owned()),
        (MDNS_PORT, Udp, ".local names".to_owned()),
    ];
    for route in store.list(&Query::of::<Route>()).items {
        let port = route.spec_of::<Route>().and_then(|spec| u16::try_from(spec.port?).ok());
        needed.extend(port.filter(|port| *port > 0).map(|port| (port, Tcp, format!("app {}", route.name()))));
    }
    if hearth_controllers::network::home::is_hosted(store) {
        needed.retain(|(port, ..)| [machine.http_port, machine.https_port].contains(port));
    }
    let (mut blocked, mut commands) = (Vec::new(), Vec::new());
    for (port, protocol, purpose) in needed {
        match machine.backends.host.is_firewalled(port, protocol).await {
            Ok(false) => {}
            Ok(true) => {
                blocked.push(format!("{port}/{protocol} ({purpose})"));
                commands.push(format!("sudo ufw allow {port}/{protocol}"));
            }
            Err(error) => {
                let message = format!("it is unknown which ports are open: {error}");
                return Some(
                    Check::warning("firewall", message, "check it with `sudo ufw status`").unknown(),
                );
            }
        }
    }
    let message = format!("ufw keeps other devices from {}", blocked.join(", "));
    let next = format!("to let them in, run `{}`", commands.join(" && "));
    (!blocked.is_empty()).then(|| Check::warning("firewall", message, next))
}
