//! Checks that a device at home reaches the proxy by the names of the domain.

use std::net::Ipv4Addr;

use hearth_engine::controller::Desired;
use hearth_kinds::Domain;
use hearth_kinds::domain::DomainCheckName;
use hearth_kinds::domain::DomainCheckResult::{Failed, Passed, Pending, Unknown};

use super::record::{self, POLL_SECONDS};
use super::{DomainObservation, Finding, after};

/// The longest time for which a provider lets resolvers keep an old address, and a little more.
const CACHE_SECONDS: i64 = 3900;

pub(super) struct Home {
    pub(super) resolved: Result<Vec<Ipv4Addr>, String>,
    /// The addresses that lead to this machine.
    pub(super) own: Vec<Ipv4Addr>,
    /// Whether the proxy has the certificate, or why it cannot serve HTTPS.
    pub(super) is_served: Result<bool, String>,
    /// The port of HTTPS, if the firewall blocks it.
    pub(super) blocked_port: Option<u16>,
}

pub(super) fn check(desired: &Desired<Domain>, observed: &DomainObservation) -> Finding {
    let (spec, now) = (&desired.object.spec, desired.now);
    let host = format!("the names in {}", spec.name);
    let finding =
        Finding::new(DomainCheckName::Reachability, format!("At home, {host} lead to this machine"));
    let Some(home) = &observed.home else {
        return finding.found(Unknown, "Needs the record and the certificate");
    };
    let is_in_use = desired.object.status.as_ref().is_some_and(|status| status.in_use);
    let written = observed.ledger.find_written(&record::wildcard(spec));
    let may_be_cached =
        is_in_use && written.is_some_and(|written| now < after(written.since.0, CACHE_SECONDS));
    let finding = match (&home.resolved, &home.is_served, home.blocked_port) {
        (_, Err(problem), _) => finding.found(Failed, format!("The proxy has no HTTPS: {problem}")),
        (_, _, Some(port)) => finding.found(Failed, format!("The firewall blocks port {port}")).advise(format!("Run `ufw allow {port}/tcp`")),
        (_, Ok(false), _) => return finding.found(Pending, "Waiting for the proxy").again_at(after(now, 2)),
        (Err(error), ..) => finding.found(Unknown, error),
        (Ok(found), ..) if found.iter().any(|address| home.own.contains(address)) => {
            return finding.found(Passed, "The home's resolver leads there, and the proxy has the certificate");
        }
        (Ok(_), ..) if may_be_cached => finding.found(Pending, "The home's resolver still has the earlier address"),
        (Ok(found), ..) => match found.first() {
            None => finding.found(Failed, format!("The home's resolver has no address for {host}, although its name servers do")).advise(format!(
                "Many routers drop answers with private addresses. Add {} to the exceptions of your router's DNS rebind protection",
                spec.name
            )),
            Some(other) => finding.found(Failed, format!("The home's resolver leads {host} to {other}")).advise(format!(
                "Remove the entry for {} from your router or DNS filter, or lead it to this machine",
                spec.name
            )),
        },
    };
    finding.again_at(after(now, POLL_SECONDS))
}
