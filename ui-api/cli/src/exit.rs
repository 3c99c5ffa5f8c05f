//! Exit codes, the same for every verb, and the failures that carry them.
//!
//! There is no catalogue of error codes: a message says what failed and what to do, and reasons have `hearth explain`.

use std::process::ExitCode;

use hearth_server::resource::UnknownKind;

/// The exit code of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// Success; for `diff`, no difference.
    Done = 0,
    /// `diff`, `doctor`, `health` or `test` found a difference or problem.
    Differs = 1,
    /// Invalid arguments.
    Usage = 2,
    /// A file is invalid, or the server rejected the request.
    Rejected = 3,
    /// An object or file does not exist.
    NotFound = 4,
    /// The object was changed meanwhile, or exists already.
    Conflict = 5,
    /// Not signed in, or not allowed.
    NotAllowed = 6,
    /// The timeout of a wait passed.
    TimedOut = 7,
    /// A wait ended because an object is `Failed` or `NeedsYou`.
    Unhealthy = 8,
    /// The server cannot be reached.
    Unreachable = 9,
    /// An internal error.
    Bug = 10,
    /// `apply --detailed-exitcode` changed an object.
    Changed = 20,
    /// Interrupted with Ctrl+C; the server continues its work.
    Interrupted = 130,
}

impl Exit {
    /// All codes with their meanings, for the help.
    pub const TABLE: [(Self, &'static str); 13] = [
        (Self::Done, "success; diff: no difference"),
        (Self::Differs, "diff, doctor, health, test: differences or problems found"),
        (Self::Usage, "invalid arguments"),
        (Self::Rejected, "rejected: invalid file, or refused by the server"),
        (Self::NotFound, "not found"),
        (Self::Conflict, "conflict: changed meanwhile, or exists already"),
        (Self::NotAllowed, "not signed in, or not allowed"),
        (Self::TimedOut, "wait: timed out"),
        (Self::Unhealthy, "wait: ended Failed or NeedsYou"),
        (Self::Unreachable, "cannot reach the server"),
        (Self::Bug, "internal error"),
        (Self::Changed, "apply --detailed-exitcode: changed"),
        (Self::Interrupted, "interrupted; the server continues"),
    ];

    pub fn code(self) -> u8 {
        self as u8
    }

    pub fn help() -> String {
        let rows = Self::TABLE.iter().map(|(exit, meaning)| format!("  {:>3}  {meaning}", exit.code()));
        format!("Exit codes:\n{}", rows.collect::<Vec<_>>().join("\n"))
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        Self::from(exit.code())
    }
}

/// Why a command failed, in words for its user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    pub exit: Exit,
    /// What failed, and why.
    pub message: String,
    /// What to do next; may be empty.
    pub hint: String,
    /// Lines to print before the message, such as problems with their positions in a file.
    pub details: Vec<String>,
}

impl Failure {
    /// A failure without a hint.
    pub fn new(exit: Exit, message: impl Into<String>) -> Self {
        Self { exit, message: message.into(), hint: String::new(), details: Vec::new() }
    }

    #[must_use]
    pub fn hint(mut self, hint: impl Into<String>) -> Self {
        self.hint = hint.into();
        self
    }

    #[must_use]
    pub fn with_details(mut self, lines: Vec<String>) -> Self {
        self.details = lines;
        self
    }

    /// Invalid arguments.
    pub fn usage(message: impl Into<String>) -> Self {
        Self::new(Exit::Usage, message)
    }
}

impl From<UnknownKind> for Failure {
    fn from(unknown: UnknownKind) -> Self {
        Self::usage(unknown.message).hint(unknown.next)
    }
}

/// The result of a verb.
pub type Outcome = Result<Exit, Failure>;

#[cfg(test)]
mod tests {
    use super::Exit;

    #[test]
    fn help_lists_every_code_in_order() {
        let codes: Vec<u8> = Exit::TABLE.iter().map(|(exit, _)| exit.code()).collect();
        assert_eq!(codes, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 20, 130]);
    }
}
