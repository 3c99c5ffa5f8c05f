//! Errors of the API client, and their exit codes and hints.

use std::error::Error;
use std::path::Path;
use std::time::Duration;

use hearth_agent_client::outages::{self, Cause};
use hearth_meta::Problem;
use hearth_server::installation::Installation;

use crate::exit::{Exit, Failure};

/// The runtime directory of the package's agent.
const AGENT_RUN_DIR: &str = "/run/hearth";

/// Why a request failed.
#[derive(Debug)]
pub(crate) enum ClientError {
    /// The connection failed.
    Unreachable { address: String, cause: String },
    /// The server accepted the request but did not respond in time.
    TimedOut { address: String, timeout: Duration },
    /// The server responded with an error.
    Api(ApiError),
}

/// An error response: a Kubernetes `Status`.
#[derive(Debug, Default)]
pub(crate) struct ApiError {
    pub(crate) code: u16,
    pub(crate) message: String,
    /// The invalid fields.
    pub(crate) problems: Vec<Problem>,
}

/// The innermost error: those around it only say that a request failed.
pub(super) fn root_cause(error: &dyn Error) -> String {
    let mut innermost = error;
    while let Some(source) = innermost.source() {
        innermost = source;
    }
    innermost.to_string()
}

impl ClientError {
    pub(crate) fn is_not_found(&self) -> bool {
        matches!(self, Self::Api(api_error) if api_error.code == 404)
    }

    pub(crate) fn is_forbidden(&self) -> bool {
        matches!(self, Self::Api(api_error) if api_error.code == 403)
    }

    /// Whether the server has named this field as a cause.
    pub(crate) fn concerns(&self, field: &str) -> bool {
        matches!(self, Self::Api(api_error) if api_error.problems.iter().any(|problem| problem.field == field))
    }

    /// Whether the server did not respond.
    pub(crate) fn is_unreachable(&self) -> bool {
        matches!(self, Self::Unreachable { .. } | Self::TimedOut { .. })
    }
}

impl From<ClientError> for Failure {
    fn from(error: ClientError) -> Self {
        match error {
            ClientError::Unreachable { address, cause } if cause.contains("certificate") => {
                Self::new(Exit::Unreachable, format!("cannot trust the server at {address}: {cause}"))
                    .hint("the kubeconfig file is for a different server; use this server's admin.kubeconfig")
            }
            ClientError::TimedOut { address, timeout } => {
                let message = format!(
                    "the server at {address} did not respond within {} s; the request may still complete",
                    timeout.as_secs()
                );
                Self::new(Exit::Unreachable, message).hint(advice(&address, Installation::of_machine()))
            }
            ClientError::Unreachable { address, .. } if let Some(cause) = find_outage(&address) => {
                explain(cause)
            }
            ClientError::Unreachable { address, cause } => {
                Self::new(Exit::Unreachable, format!("cannot reach the server at {address}: {cause}"))
                    .hint(advice(&address, Installation::of_machine()))
            }
            ClientError::Api(api_error) => api_error.into(),
        }
    }
}

fn is_local(address: &str) -> bool {
    ["unix://", "://127.", "://localhost:", "://[::1]"].iter().any(|part| address.contains(part))
}

/// What the agent of this machine says on its page.
fn find_outage(address: &str) -> Option<Cause> {
    let file = is_local(address).then(|| Path::new(AGENT_RUN_DIR).join(outages::FILE_NAME))?;
    outages::find_current(&outages::load(&file).ok()?)
}

fn explain(cause: Cause) -> Failure {
    let commands = cause.commands().iter().map(|command| format!("{}: `{}`", command.purpose, command.line));
    // It finds a damaged store, and what else keeps the server from starting.
    let check = matches!(cause, Cause::DiskFull | Cause::ServerFailing)
        .then(|| format!("check the machine: `{}`", Installation::of_machine().check_command()));
    Failure::new(Exit::Unreachable, format!("cannot reach the server: {}", cause.title()))
        .hint(Vec::from_iter(commands.chain(check)).join("; "))
}

/// What to do about a server that does not answer. How another machine starts it is unknown here.
fn advice(address: &str, installation: Installation) -> String {
    let first = match is_local(address) {
        true => format!(
            "start it with `{}`; if it still does not respond, run `{}`",
            installation.start_command(),
            installation.check_command()
        ),
        false => "check that the server is powered on and reachable from this network, and run `hearth doctor` on it".to_owned(),
    };
    format!("{first}; to use a different server, pass --kubeconfig FILE")
}

impl ApiError {
    /// The exit code for an error with this HTTP status.
    pub(crate) fn exit_for(code: u16) -> Exit {
        match code {
            401 | 403 => Exit::NotAllowed,
            404 => Exit::NotFound,
            409 => Exit::Conflict,
            // 502 and 504: a reverse proxy got no response from the server.
            429 | 502..=504 => Exit::Unreachable,
            // 507: the disk is full.
            400..=499 | 507 => Exit::Rejected,
            _ => Exit::Bug,
        }
    }
}

impl From<ApiError> for Failure {
    fn from(api_error: ApiError) -> Self {
        let exit = ApiError::exit_for(api_error.code);
        let problems = api_error.problems.iter().map(|problem| format!("  {problem}")).collect();
        let failure = Self::new(exit, api_error.message);
        match exit {
            Exit::NotAllowed if api_error.code == 401 => failure.hint(
                "the server does not recognize the token in the kubeconfig file; run `hearth login`, or copy \
                 the server's admin.kubeconfig again",
            ),
            // The message repeats all problems in one line; a list is easier to read.
            _ if api_error.problems.len() > 1 => {
                Self { message: "the server rejected the request".into(), ..failure }.with_details(problems)
            }
            _ => failure,
        }
    }
}

/// Drops the words with which Kubernetes begins every conflict. The object is named unless the cause does that.
pub(super) fn shorten_conflict(message: &str) -> Option<String> {
    let (resource, rest) = message.strip_prefix("Operation cannot be fulfilled on ")?.split_once(" \"")?;
    let (name, cause) = rest.split_once("\": ")?;
    let plural = resource.split('.').next()?;
    let is_named = cause.split(' ').any(|word| word == name);
    Some(if is_named { cause.to_owned() } else { format!("{plural}/{name}: {cause}") })
}

#[cfg(test)]
mod tests {
    use super::{Installation, advice};

    #[test]
    fn advice_fits_installation_and_machine() {
        assert!(
            advice("https://127.0.0.1:8420", Installation::Systemd)
                .contains("systemctl restart hearth-agent")
        );
        assert!(
            advice("unix:///var/lib/hearth/hearth.sock", Installation::AllInOne).contains("hearth serve")
        );
        assert!(!advice("https://hearth.local:8421", Installation::AllInOne).contains("hearth serve"));
    }
}
