//! Decides from a series of probes whether a version on trial works. Pure: the caller supplies the time.

use std::time::Duration;

/// A version that answers once and then crashes must not pass.
const STABLE: Duration = Duration::from_secs(10);
const AGENT_LIMIT: Duration = Duration::from_secs(60);
/// Includes loading the image and migrating the store.
const SERVER_LIMIT: Duration = Duration::from_secs(120);

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum Health {
    #[default]
    AgentSilent,
    DockerUnavailable,
    /// Only on a joined machine.
    ServerAway,
    ServerNotReady,
    Healthy,
}

#[derive(Debug, PartialEq)]
pub(super) enum Decision {
    Undecided,
    /// The agent works, and the rest cannot be judged without Docker, or without the home's server.
    Postponed,
    Passed,
    Failed(String),
}

/// Times are since the start of the agent.
#[derive(Default)]
pub(super) struct Probes {
    latest: Health,
    unchanged_since: Duration,
    /// These two leave out the time in which the machine was overloaded.
    silent_since: Duration,
    docker_since: Duration,
}

impl Probes {
    /// `counted` is `now` without the time in which the machine was overloaded, which is no fault of the version.
    pub(super) fn add(&mut self, health: Health, now: Duration, counted: Duration) -> Decision {
        if health != self.latest {
            (self.latest, self.unchanged_since, self.silent_since) = (health, now, counted);
        }
        if matches!(health, Health::DockerUnavailable | Health::ServerAway) {
            self.docker_since = counted;
        }
        let unchanged = now - self.unchanged_since;
        let is_overdue = counted - self.docker_since >= SERVER_LIMIT;
        match health {
            Health::Healthy if unchanged >= STABLE => Decision::Passed,
            Health::DockerUnavailable | Health::ServerAway if unchanged >= STABLE => Decision::Postponed,
            Health::AgentSilent if counted - self.silent_since >= AGENT_LIMIT || is_overdue => {
                Decision::Failed("its agent did not answer".to_owned())
            }
            Health::ServerNotReady if is_overdue => {
                Decision::Failed("its server did not become ready".to_owned())
            }
            _ => Decision::Undecided,
        }
    }
}
