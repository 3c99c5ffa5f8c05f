//! Keeps the name through which devices connect from outside, if RemoteAccess has chosen that of the Domain.

use hearth_backends::BackendError;
use hearth_backends::dns::{Published, RecordKey, RecordKind};
use hearth_engine::controller::Desired;
use hearth_kinds::domain::DomainCheckName;
use hearth_kinds::domain::DomainCheckResult::{Passed, Unknown};
use hearth_kinds::remote_access::endpoint_in;
use hearth_kinds::{Domain, DomainSpec};
use hearth_meta::{Text, text};

use super::record::{self, POLL_SECONDS};
use super::{DomainObservation, Finding, after};

pub(super) struct Remote {
    /// `None` while it has never been found out.
    pub(super) public_address: Option<String>,
    pub(super) published: Result<Published, BackendError>,
}

pub(super) fn key(spec: &DomainSpec) -> RecordKey {
    RecordKey { name: endpoint_in(&spec.name), kind: RecordKind::A }
}

pub(super) fn check(desired: &Desired<Domain>, observed: &DomainObservation) -> Option<Finding> {
    let (record, Remote { public_address, published }) =
        (key(&desired.object.spec), observed.remote.as_ref()?);
    let expected = public_address
        .as_ref()
        .map(Text::verbatim)
        .unwrap_or(text!(HomePublicAddress, "the public address of the home"));
    let finding = Finding::new(
        DomainCheckName::RemoteRecord,
        text!(RecordExpected, "{name} leads to {target}", name = record.name, target = expected),
    );
    Some(match (public_address, published) {
        (None, _) => finding.found(
            Unknown,
            text!(
                PublicAddressUnknownForRecord,
                "The public address is not known, so the record stays as it is"
            ),
        ),
        (_, Err(error)) => {
            finding.found(Unknown, Text::detail(error.message())).again_at(after(desired.now, POLL_SECONDS))
        }
        (Some(target), Ok(published)) if record::shows(published, target) => {
            finding.found(Passed, text!(RecordLeadsTo, "It leads to {target}"))
        }
        (Some(target), Ok(published)) => {
            record::publish(finding, (record, target), published, desired, observed)
        }
    })
}
