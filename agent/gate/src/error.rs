//! Why a request is not passed on.

use http::StatusCode;

#[derive(Debug, thiserror::Error)]
pub enum GateError {
    /// A server that works as intended does not send this request.
    #[error("the Docker gate refused the request: {1}")]
    Refused(Rule, String),
    #[error("{0}")]
    NotFound(String),
    #[error("{0}")]
    Conflict(String),
    /// The gate cannot decide now.
    #[error("{0}")]
    Unavailable(String),
    /// Docker's answer to a question of the gate.
    #[error("{1}")]
    Docker(StatusCode, String),
}

impl GateError {
    pub(crate) fn status(&self) -> StatusCode {
        match self {
            Self::Refused(..) => StatusCode::FORBIDDEN,
            Self::NotFound(_) => StatusCode::NOT_FOUND,
            Self::Conflict(_) => StatusCode::CONFLICT,
            Self::Unavailable(_) => StatusCode::SERVICE_UNAVAILABLE,
            Self::Docker(status, _) => *status,
        }
    }
}

/// The rule that a request broke.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rule {
    /// A method, path, parameter, field or value that Hearth never sends.
    Unsupported,
    /// A limit that no declaration lifts.
    Forbidden,
    /// It differs from what is declared.
    Undeclared,
    /// A grant that nobody approved.
    Unapproved,
    /// It concerns something that the server did not create.
    Foreign,
}

impl Rule {
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Unsupported => "Unsupported",
            Self::Forbidden => "Forbidden",
            Self::Undeclared => "Undeclared",
            Self::Unapproved => "Unapproved",
            Self::Foreign => "Foreign",
        }
    }

    pub fn refuse(self, message: impl Into<String>) -> GateError {
        GateError::Refused(self, message.into())
    }

    /// Refuses unless the condition holds.
    pub fn require(self, holds: bool, message: impl FnOnce() -> String) -> Result<(), GateError> {
        if holds { Ok(()) } else { Err(self.refuse(message())) }
    }
}

/// Refuses with the first field that does not match. Values are left out, since they may be secret.
pub(crate) fn require_declared(name: &str, matches: &[(&str, bool)]) -> Result<(), GateError> {
    matches.iter().try_for_each(|(field, is_equal)| {
        Rule::Undeclared.require(*is_equal, || format!("{field}: differs from the declaration of {name}"))
    })
}
