//! Checks whether the domain has a valid wildcard TLS certificate, and plans the next step of ordering or renewing it
//! from the certificate authority (CA) over ACME. The certificate and the order are saved in the ledger, the Domain's
//! persistent state. The result is a `Finding`: a check for the status, with an optional step and a time to check
//! again.

use hearth_backends::acme::OrderState;
use hearth_engine::controller::Desired;
use hearth_kinds::Domain;
use hearth_kinds::domain::DomainCheckResult::{Failed, Passed, Pending, Unknown};
use hearth_kinds::domain::{DnsProvider, DomainCheckName};
use hearth_meta::{Text, text};

use super::ledger::StoredCertificate;
use super::observe::authority;
use super::record::{self, POLL_SECONDS};
use super::{DomainObservation, DomainStep, Finding, after};

const AUTHORITY_POLL_SECONDS: i64 = 2;
/// How long to wait after writing the challenge TXT record. DNS providers use anycast, so the record may reach the
/// server that the CA queries later than the server that this machine queries.
const PROPAGATION_SECONDS: i64 = 75;
/// After this time without a result, validation is requested again.
const VALIDATION_SECONDS: i64 = 300;
/// For this long after a step, an order that the CA doesn't know may still be replicating between its servers.
const REPLICATION_SECONDS: i64 = 600;

fn format_expiry_date(stored: &StoredCertificate) -> String {
    stored.certificate.not_after.0.strftime("%Y-%m-%d").to_string()
}

/// `has_record` is whether the wildcard DNS record is correct. The first order waits for it, because that proves that
/// the DNS credentials and the name servers are right.
pub(super) fn check(desired: &Desired<Domain>, observed: &DomainObservation, has_record: bool) -> Finding {
    let (spec, now, ledger) = (&desired.object.spec, desired.now, &observed.ledger);
    let finding = Finding::new(
        DomainCheckName::Certificate,
        text!(CertificateExpected, "A valid certificate for *.{name}", name = spec.name),
    );
    let Some(stored) =
        ledger.certificate.as_ref().filter(|stored| stored.directory == authority(&desired.object).directory)
    else {
        let may_order = has_record || ledger.order.is_some();
        return if may_order {
            plan_order(finding, desired, observed)
        } else {
            finding.found(Pending, text!(RecordAwaited, "Waiting for the DNS record"))
        };
    };
    if now < stored.next_order_at(now) {
        let finding = finding.found(
            Passed,
            text!(
                CertificateIssuedBy,
                "Issued by {issuer}, valid until {day}",
                issuer = stored.certificate.issuer,
                day = format_expiry_date(stored)
            ),
        );
        let record = record::challenge(spec);
        let pause = ledger.provider_pause.as_ref().filter(|pause| pause.is_active(&observed.inputs, now));
        // The certificate is valid, so remove the challenge TXT record if it is still there (`value: None`).
        return match (ledger.find_written(&record).filter(|_| observed.zone.is_ok()), pause) {
            (Some(_), None) => finding.then(DomainStep::WriteRecord { record, value: None }),
            (Some(_), Some(pause)) => finding.again_at(pause.until.0),
            (None, _) => finding.again_at(stored.next_order_at(now)),
        };
    }
    let renewal = plan_order(finding, desired, observed);
    let result = match renewal.check.result {
        _ if now >= stored.alarm_at() && renewal.check.result != Pending => Failed,
        Pending => Pending,
        _ => Unknown,
    };
    let day = format_expiry_date(stored);
    let expiry = if now < stored.certificate.not_after.0 {
        text!(CertificateExpires, "The certificate expires on {day} and has not been renewed yet.")
    } else {
        text!(CertificateExpired, "The certificate expired on {day} and has not been renewed yet.")
    };
    let observed = expiry.followed_by(" ", renewal.check.observed.clone());
    renewal.found(result, observed)
}

/// Plans the next step of the ACME order, unless a backoff after a failure is still running.
fn plan_order(finding: Finding, desired: &Desired<Domain>, observed: &DomainObservation) -> Finding {
    let (now, ledger) = (desired.now, &observed.ledger);
    if let Some(pause) =
        ledger.authority_pause.as_ref().filter(|pause| pause.is_active(&observed.inputs, now))
    {
        let advice = text!(NextAttemptAt, "Hearth will retry at {time}", time = pause.until.0);
        return finding.found(Failed, pause.message.clone()).advise(advice).again_at(pause.until.0);
    }
    let finding = finding.found(Pending, text!(AuthorityAwaited, "Waiting for the certificate authority"));
    let is_validating =
        ledger.validated_at.as_ref().is_some_and(|at| (at.0..after(at.0, VALIDATION_SECONDS)).contains(&now));
    let is_young =
        ledger.advanced_at.as_ref().is_some_and(|at| (at.0..after(at.0, REPLICATION_SECONDS)).contains(&now));
    match &observed.order {
        None if ledger.account.is_none() => finding.then(DomainStep::CreateAccount),
        None => finding.then(DomainStep::CreateOrder),
        Some(Err(error)) => finding.found(Failed, Text::detail(error)).again_at(after(now, POLL_SECONDS)),
        Some(Ok(OrderState::Challenged(text))) if !is_validating => prove(finding, text, desired, observed),
        Some(Ok(OrderState::Challenged(_) | OrderState::Processing)) => {
            finding.again_at(after(now, AUTHORITY_POLL_SECONDS))
        }
        Some(Ok(OrderState::Ready)) => finding.then(DomainStep::Finalize),
        Some(Ok(OrderState::Issued(certificate))) => finding.then(DomainStep::Keep(certificate.clone())),
        Some(Ok(OrderState::Unknown(_))) if is_young => finding.again_at(after(now, POLL_SECONDS)),
        Some(Ok(OrderState::Invalid(why) | OrderState::Unknown(why))) => {
            finding.then(DomainStep::Abandon(why.clone()))
        }
    }
}

fn prove(finding: Finding, text: &str, desired: &Desired<Domain>, observed: &DomainObservation) -> Finding {
    let spec = &desired.object.spec;
    // After a crash the record may exist without an entry in the ledger. It is written again, or it would never be
    // removed.
    let written = observed.ledger.find_written(&record::challenge(spec)).filter(|it| it.value == text);
    match &observed.challenge {
        Some(Ok(published))
            if written.is_some()
                && published.is_unanimous
                && published.values.iter().any(|value| value == text) =>
        {
            let spreading = written
                .filter(|_| spec.dns.provider != DnsProvider::Rfc2136)
                .map(|written| written.at.0..after(written.at.0, PROPAGATION_SECONDS));
            match spreading.filter(|time| time.contains(&desired.now)) {
                Some(time) => finding
                    .found(
                        Pending,
                        text!(
                            ChallengeSpreading,
                            "Waiting a minute for the TXT record to propagate to all of the DNS provider's servers"
                        ),
                    )
                    .again_at(time.end),
                None => finding.then(DomainStep::Validate),
            }
        }
        Some(Ok(published)) => {
            record::publish(finding, (record::challenge(spec), text), published, desired, observed)
        }
        Some(Err(error)) => record::unreadable(finding.found(Failed, Text::detail(error)))
            .again_at(after(desired.now, POLL_SECONDS)),
        None => finding,
    }
}
