//! Keeps a record with the public address for each name that is on the internet, since the wildcard leads to the home's own.

use std::net::IpAddr;

use hearth_backends::BackendError;
use hearth_backends::dns::{Published, RecordKey, RecordKind};
use hearth_engine::controller::Desired;
use hearth_kinds::domain::DomainCheckResult::{Failed, Passed, Unknown};
use hearth_kinds::domain::{DnsProvider, DomainCheckName};
use hearth_kinds::home_network::is_private;
use hearth_kinds::{Domain, DomainSpec};
use hearth_meta::{Text, text};

use super::record::{self, POLL_SECONDS};
use super::{DomainController, DomainObservation, Finding, after};
use crate::network::public_names::PublicNames;

pub(super) struct PublicRecords {
    /// `None` while it has never been found out.
    address: Option<String>,
    published: Vec<(RecordKey, Result<Published, BackendError>)>,
}

impl PublicRecords {
    pub(super) fn records(&self) -> impl Iterator<Item = RecordKey> {
        self.published.iter().map(|(record, _)| record.clone())
    }
}

impl DomainController {
    pub(super) async fn observe_public(&self, spec: &DomainSpec) -> PublicRecords {
        let (home, names) = (crate::network::home::load(&self.store).spec, PublicNames::load(&self.store));
        // The provider of a tunnel has records of its own, and the tunnel may be meant to hide the home's address.
        let is_ours = home.proxies.is_empty() || home.public_address.is_some();
        // On a rented server the wildcard leads to the public address.
        let is_ours = is_ours && !names.is_hosted;
        let resolvers = &spec.dns.resolver_addresses();
        let look_up = |name: String| async move {
            let record = RecordKey { name, kind: RecordKind::A };
            let published = self.backends.dns.look_up(&record, resolvers).await;
            (record, published)
        };
        let hosts = Vec::from_iter(names.hosts.keys().filter(|_| is_ours).cloned());
        let published = futures::future::join_all(hosts.into_iter().map(look_up)).await;
        PublicRecords { address: names.address, published }
    }
}

pub(super) fn check_all(desired: &Desired<Domain>, observed: &DomainObservation) -> Vec<Finding> {
    let PublicRecords { address, published } = &observed.public;
    let expected = address
        .as_ref()
        .map(Text::verbatim)
        .unwrap_or(text!(HomePublicAddress, "the public address of the home"));
    let find = |(record, published): &(RecordKey, Result<Published, BackendError>)| {
        let finding = Finding::new(
            DomainCheckName::PublicRecord,
            text!(RecordExpected, "{name} leads to {target}", name = record.name, target = expected),
        );
        match (address, published) {
            (None, _) => finding.found(
                Unknown,
                text!(
                    PublicAddressUnknownForRecord,
                    "The public address is not known, so the record stays as it is"
                ),
            ),
            (_, Err(error)) => finding
                .found(Unknown, Text::detail(error.message()))
                .again_at(after(desired.now, POLL_SECONDS)),
            (Some(target), Ok(published)) => check(finding, (record, target), published, desired, observed),
        }
    };
    published.iter().map(find).collect()
}

fn check(
    finding: Finding,
    (record, target): (&RecordKey, &str),
    published: &Published,
    desired: &Desired<Domain>,
    observed: &DomainObservation,
) -> Finding {
    let (dns, written) = (&desired.object.spec.dns, observed.ledger.find_written(record));
    let of_wildcard = observed.address.map(|address| address.to_string());
    // A record that the ledger has missed in a crash is written again, or it would never be removed.
    let is_known = written.is_some_and(|it| it.value == target) || of_wildcard.as_deref() == Some(target);
    let is_foreign = |value: &&String| {
        *value != target
            && Some(*value) != of_wildcard.as_ref()
            && written.is_none_or(|written| written.value != **value)
            && !value.parse::<IpAddr>().is_ok_and(is_private)
    };
    match published.values.iter().find(is_foreign) {
        _ if is_known && record::shows(published, target) => {
            finding.found(Passed, text!(RecordLeadsTo, "It leads to {target}"))
        }
        _ if dns.provider == DnsProvider::Duckdns => finding
            .found(
                Failed,
                text!(
                    DuckDnsHasOneAddress,
                    "Duck DNS has one address for all names, so none can lead elsewhere"
                ),
            )
            .advise(text!(
                UseOtherDnsProvider,
                "Use a domain at another provider, such as a free one of deSEC"
            )),
        Some(other) if !written.is_some_and(|it| it.is_by(&desired.object)) && !dns.replace_record => {
            let mut finding = finding.found(
                Failed,
                text!(RecordLeadsElsewhere, "{name} leads to {other} already", name = record.name),
            );
            finding.check.is_replaceable = true;
            let advice = text!(
                NameTunnelOrReplace,
                "If that is a tunnel, name it in spec.proxies of homenetwork/home. Otherwise let Hearth replace the record"
            );
            finding.advise(advice).again_at(after(desired.now, POLL_SECONDS))
        }
        _ => record::publish(finding, (record.clone(), target), published, desired, observed),
    }
}
