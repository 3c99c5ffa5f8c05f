//! The steps of the Domain controller.

use std::time::Duration;

use hearth_backends::acme::Certificate;
use hearth_backends::dns::RecordKey;
use hearth_engine::controller::Step;

/// Each takes a few requests to a server on the internet.
const TIMEOUT: Duration = Duration::from_mins(3);

#[derive(Clone, Debug, PartialEq)]
pub enum DomainStep {
    /// Without a value, the record is removed.
    WriteRecord {
        record: RecordKey,
        value: Option<String>,
    },
    /// Leaves a record to the person who has changed it.
    Forget(RecordKey),
    CreateAccount,
    CreateOrder,
    Validate,
    Finalize,
    /// Saves the certificate of the order.
    Keep(Certificate),
    /// Forgets an order that has failed for this reason.
    Abandon(String),
}

impl Step for DomainStep {
    fn description(&self) -> String {
        match self {
            Self::WriteRecord { record, value: Some(_) } => format!("Write the {record}"),
            Self::WriteRecord { record, value: None } => format!("Remove the {record}"),
            Self::Forget(record) => format!("Leave the {record} as it is"),
            Self::CreateAccount => "Create an account at the certificate authority".into(),
            Self::CreateOrder => "Order a certificate".into(),
            Self::Validate => "Let the authority check the domain".into(),
            Self::Finalize => "Request the certificate".into(),
            Self::Keep(_) => "Save the certificate".into(),
            Self::Abandon(_) => "Give up the order".into(),
        }
    }

    fn event(&self) -> (&'static str, String) {
        match self {
            Self::WriteRecord { record, value: Some(value) } => {
                ("RecordWritten", format!("Set the {record} to {value}"))
            }
            Self::WriteRecord { record, value: None } => ("RecordRemoved", format!("Removed the {record}")),
            Self::Forget(record) => {
                ("RecordKept", format!("Kept the {record}, because it was changed at the provider"))
            }
            Self::CreateAccount => {
                ("AccountCreated", "Created an account at the certificate authority".into())
            }
            Self::CreateOrder => ("Ordered", "Ordered a certificate".into()),
            Self::Validate => ("ValidationRequested", "Asked the authority to check the domain".into()),
            Self::Finalize => ("CertificateRequested", "Requested the certificate".into()),
            Self::Keep(certificate) => (
                "CertificateIssued",
                format!("Saved a certificate that is valid until {}", certificate.not_after.0),
            ),
            Self::Abandon(why) => ("OrderAbandoned", format!("Gave up the order: {why}")),
        }
    }

    fn is_slow(&self) -> bool {
        !matches!(self, Self::Forget(_) | Self::Keep(_) | Self::Abandon(_))
    }

    fn timeout(&self) -> Duration {
        if self.is_slow() { TIMEOUT } else { hearth_engine::controller::DEFAULT_STEP_TIMEOUT }
    }
}
