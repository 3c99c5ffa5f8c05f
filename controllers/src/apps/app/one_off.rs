//! Creates one-off containers, in which a user can debug a service that is stopped or keeps crashing. Such a container is
//! a [`Task`] that only sleeps, and the user's command runs in it like in any other container.
//!
//! The server lists a [`OneOff`] in an annotation on the App for as long as the command runs. If the server dies
//! meanwhile, the entry expires.

use std::fmt;

use hearth_engine::controller::Desired;
use hearth_kinds::{App, Container};
use hearth_meta::labels::ONE_OFF_CONTAINERS;
use hearth_meta::{ObjectMeta, SignedDuration, Timestamp};

use super::hooks;
use super::observe::AppObservation;
use super::step::AppStep;
use super::tasks::{self, Task};
use crate::support::naming::child_name;
use crate::support::typed::ResourceExt;

const LIFETIME: SignedDuration = SignedDuration::from_hours(4);
/// Limits an annotation that was written by hand.
const MAX_REQUESTS: usize = 16;

/// A request for a one-off container. It is written as `SERVICE@TIME`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OneOff {
    pub service: String,
    pub requested_at: Timestamp,
}

impl OneOff {
    /// The requests on an App that have not expired. A jump of the clock in either direction ends a request.
    pub fn list(app: &ObjectMeta, now: Timestamp) -> Vec<Self> {
        let parse = |entry: &str| {
            let (service, time) = entry.split_once('@')?;
            Some(Self { service: service.to_owned(), requested_at: time.parse().ok()? })
        };
        let entries = app.annotations.as_ref().and_then(|all| all.get(ONE_OFF_CONTAINERS));
        let requests = entries.into_iter().flat_map(|entries| entries.split(',')).filter_map(parse);
        requests
            .filter(|request| now.duration_since(request.requested_at).abs() < LIFETIME)
            .take(MAX_REQUESTS)
            .collect()
    }

    /// Replaces the requests on an App.
    pub fn write(requests: &[Self], app: &mut ObjectMeta) {
        let annotations = app.annotations.get_or_insert_default();
        annotations.remove(ONE_OFF_CONTAINERS);
        if !requests.is_empty() {
            let entries = Vec::from_iter(requests.iter().map(ToString::to_string));
            annotations.insert(ONE_OFF_CONTAINERS.into(), entries.join(","));
        }
    }

    pub fn container_name(&self, app: &str) -> String {
        child_name(app, &format!("{}-@run-{}", self.service, self.requested_at.as_microsecond()))
    }
}

impl fmt::Display for OneOff {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.service, self.requested_at)
    }
}

pub(super) fn next_step(desired: &Desired<App>, observed: &AppObservation) -> Option<AppStep> {
    let create = |request: OneOff| {
        let name = request.container_name(desired.name());
        if observed.children.container(&name).is_some() || !tasks::is_app_free(desired, observed) {
            return None;
        }
        let service = tasks::find_service(desired, observed, &request.service)?;
        let sleep = ["sleep".to_owned(), LIFETIME.as_secs().to_string()];
        let spec = hooks::derive_job(service, &sleep, None, &request.to_string());
        Some(Task::OneOff.create(&observed.rendering()?, &name, spec))
    };
    OneOff::list(&desired.object.metadata, desired.now).into_iter().find_map(create)
}

pub(super) fn is_requested(desired: &Desired<App>, container: &Container) -> bool {
    let requests = OneOff::list(&desired.object.metadata, desired.now);
    requests.iter().any(|request| request.container_name(desired.name()) == container.name())
}
