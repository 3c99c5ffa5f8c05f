//! Who reaches the original and whom it reaches, and what is left of that after the move.
//!
//! An app has a network of its own, so every connection with another project ends. One that is known or likely to be in use
//! is a loss, which a person has to accept. The others, and each published port that closes, are warnings.

use std::collections::BTreeSet;

use hearth_api::install::{InstallPlan, Loss};
use hearth_backends::other_containers::Neighbour;
use hearth_charts::import::running::ports::PublishedPort;
use hearth_charts::package::PortProtocol;
use hearth_kinds::AppSpec;
use hearth_kinds::import::ImportPort;
use hearth_kinds::permissions::{HostPort, PortGrant, Protocol};
use hearth_meta::{Problem, Text, text};

#[cfg(test)]
mod tests;

/// A container may publish a range of thousands.
const MAX_PORT_WARNINGS: usize = 20;

#[derive(Default)]
pub(super) struct Reach {
    pub(super) neighbours: Vec<Neighbour>,
    pub(super) ports: Vec<PublishedPort>,
    /// The port of the machine at which its pages keep answering.
    pub(super) web_port: Option<u16>,
    pub(super) is_database: bool,
}

impl Reach {
    pub(super) fn add_to(&self, plan: &mut InstallPlan, accepted: &BTreeSet<String>) {
        let (losses, mut warnings) = self.review_connections();
        for (name, sentence) in losses {
            let is_accepted = accepted.contains(&name);
            if !is_accepted {
                plan.problems.push(Problem::new(format!("acceptLoss.{name}"), &sentence));
            }
            plan.losses.push(Loss { name, sentence, is_accepted });
        }
        warnings.extend(self.describe_closed_ports(&plan.app.spec));
        plan.notes.extend(warnings.iter().cloned());
        plan.warnings.extend(warnings);
        plan.notes.extend(
            self.web_port.map(|port| text!(PagesKeepPort, "Its pages keep answering at port {port}.")),
        );
        if plan.app.spec.main_port.is_some() {
            plan.notes.push(text!(
                MayRefuseNewAddress,
                "It is also opened at new names and ports. An app that checks those answers there with an error such as \
                 Unauthorized or Invalid Host, until you allow them in its own settings."
            ));
        }
    }

    /// The ports that answered in the original, and that the app keeps.
    pub(super) fn awaited_ports(&self, spec: &AppSpec) -> Vec<ImportPort> {
        let is_kept = |port: &&PublishedPort| is_page(port, spec) || find_grant(port, spec).is_some();
        let kept = self.ports.iter().filter(|port| port.has_answered).filter(is_kept);
        let kept = BTreeSet::from_iter(kept.map(|port| (port.service.clone(), port.container_port)));
        kept.into_iter().map(|(service, port)| ImportPort { service, port }).collect()
    }

    /// The losses with their names, and the warnings.
    fn review_connections(&self) -> (Vec<(String, Text)>, Vec<Text>) {
        let (mut losses, mut warnings, mut named) = (Vec::new(), Vec::new(), Vec::<&str>::new());
        if let Some((container, sentence)) = self.describe_sites() {
            let behind =
                self.neighbours.iter().filter(|it| it.connected.iter().any(|name| name == container));
            let behind = Vec::from_iter(behind.map(|neighbour| neighbour.name.as_str()));
            if behind.is_empty() {
                warnings.push(sentence);
            } else {
                let sites = text!(
                    SitesBehindProxyStop,
                    "If {container} is your proxy, that includes the sites of {others}, which it no longer reaches. \
                     Move those in first, so that each has an address of its own.",
                    others = behind.join(", ")
                );
                losses.push((container.to_owned(), sentence.followed_by(" ", sites)));
                named = behind;
            }
        }
        let mut others = Vec::new();
        for neighbour in &self.neighbours {
            match self.describe_loss(neighbour) {
                Some(sentence) => losses.push((neighbour.name.clone(), sentence)),
                None if named.contains(&neighbour.name.as_str()) => {}
                None => others.push(neighbour.name.as_str()),
            }
        }
        if !others.is_empty() {
            warnings.push(text!(
                LeavesSharedNetwork,
                "The app leaves the networks that it shares with {others}, so they can no longer call each other. No \
                 variable shows that they do, but Hearth does not read their files.",
                others = others.join(", ")
            ));
        }
        (losses, warnings)
    }

    /// The container that has port 80 or 443 of the machine, and what ends with that.
    fn describe_sites(&self) -> Option<(&str, Text)> {
        let is_for_sites =
            |port: &&PublishedPort| matches!(port.host_port, 80 | 443) && port.protocol == PortProtocol::Tcp;
        let container = self.ports.iter().find(is_for_sites)?.container.as_str();
        let sentence = text!(
            SitesStop,
            "The app does not get the ports 80 and 443 of the machine. Every site that the original serves there stops \
             answering at its present address, and Hearth takes over neither host names nor certificates."
        );
        Some((container, sentence))
    }

    /// `None` if nothing shows that the connection is in use.
    fn describe_loss(&self, neighbour: &Neighbour) -> Option<Text> {
        let (other, own) = (neighbour.name.as_str(), neighbour.connected.join(", "));
        let effect = if neighbour.is_caller {
            text!(CallerIsCutOff, "{other} calls {own}, and no longer reaches it after the move.")
        } else if neighbour.is_called {
            text!(CalleeIsCutOff, "The app calls {other}, and no longer reaches it after the move.")
        } else if neighbour.has_web_port {
            text!(
                ProxyIsCutOff,
                "{other} has port 80 or 443, and shares a network with {own}. If it is your proxy, the sites that it \
                 passes on there stop."
            )
        } else if self.is_database {
            text!(
                DatabaseUserIsCutOff,
                "{other} shares a network with the database {own}. If it keeps its data there, it stops working."
            )
        } else {
            return None;
        };
        let advice = text!(
            KeepConnection,
            "To keep the connection, publish the port that is called, let the caller use this machine's address, and \
             take the original off the shared network. Or put both into one Compose project, and move that in."
        );
        Some(effect.followed_by(" ", advice))
    }

    fn describe_closed_ports(&self, spec: &AppSpec) -> Vec<Text> {
        let mut warnings = Vec::new();
        for published in &self.ports {
            let (grant, has_page) = (find_grant(published, spec), is_page(published, spec));
            if grant.is_some_and(|grant| grant.host_port == published.host_port)
                || has_page && self.web_port == Some(published.host_port)
            {
                continue;
            }
            let replacement = match grant {
                Some(grant) => text!(UseOtherPort, "Use port {port} instead.", port = grant.host_port),
                None if has_page => text!(UseAppAddress, "Use the app's address instead."),
                None => Text::default(),
            };
            let closed = text!(
                PublishedPortCloses,
                "Port {port} of the machine no longer leads to {service}, so whatever uses it stops working.",
                port = HostPort { port: published.host_port, protocol: protocol_of(published) },
                service = published.service
            );
            warnings.push(closed.followed_by(" ", replacement));
        }
        warnings.dedup();
        if warnings.len() > MAX_PORT_WARNINGS {
            let count = warnings.split_off(MAX_PORT_WARNINGS).len();
            warnings.push(text!(FurtherPortsClose, "Further published ports that close: {count}."));
        }
        warnings
    }
}

fn protocol_of(port: &PublishedPort) -> Protocol {
    if port.protocol == PortProtocol::Udp { Protocol::Udp } else { Protocol::Tcp }
}

/// Whether the app's address leads to the same port of the container.
fn is_page(port: &PublishedPort, spec: &AppSpec) -> bool {
    port.is_of_main
        && port.protocol == PortProtocol::Tcp
        && spec.main_port == Some(i32::from(port.container_port))
}

/// A grant that leads to the same port of the container, if possible from the same port of the machine.
fn find_grant<'a>(port: &PublishedPort, spec: &'a AppSpec) -> Option<&'a PortGrant> {
    let same = spec.permissions.ports.iter().filter(|grant| {
        grant.service.as_ref().map_or(port.is_of_main, |service| *service == port.service)
            && (grant.container_port, grant.protocol) == (port.container_port, protocol_of(port))
    });
    same.min_by_key(|grant| grant.host_port != port.host_port)
}
