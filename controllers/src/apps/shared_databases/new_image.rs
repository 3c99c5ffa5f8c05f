//! Switches the PostgreSQL server that several apps share to a newer build of its image. If the new build has another
//! base system (Linux distribution release), text may sort differently, so a job first [rebuilds the indexes](reindex).
//! If that job fails, the new build is put on *hold*, which means that it isn't tried again, and the indexes are
//! rebuilt for the old one.
//!
//! ```text
//! compare -> stop the server -> job with the new image -> give the server that image -> delete the job
//!                                 \-> failed: hold that image -> job with the old image -> delete the job
//! ```
//!
//! The progress is derived from the Container objects of the server and the job, so no other state is needed. The
//! server stays stopped for as long as the job exists. The two therefore never open the data together, and no client
//! sees partly rebuilt indexes.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use hearth_engine::Object;
use hearth_engine::controller::Wait;
use hearth_kinds::{Container, Power};
use hearth_meta::labels::RECONCILE_REQUESTED_AT;
use hearth_meta::{Reason, Text, text};
use serde::{Deserialize, Serialize};

use super::render::Rendering;
use crate::apps::app::hold::{has_stopped, is_running};
use crate::apps::database::reindex::{self, Build};
use crate::apps::image::pinned;
use crate::support::typed::ResourceExt;

/// The annotation on the server's Container that stores a [`FailedImage`] as JSON.
pub(super) const FAILED_IMAGE: &str = "hearth.dev/failed-image";
/// The code of the server's status message while it is stopped to rebuild its indexes.
pub(super) const REBUILDING: &str = "RebuildingIndexes";

/// A build for which reindexing failed. It is not tried again until a user requests a reconcile.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct FailedImage {
    digest: String,
    /// The user's latest reconcile request at the time of the failure. A different request allows another attempt.
    request: Option<String>,
    exit_code: Option<i64>,
}

/// Caches each server's last compared pair of builds, and whether their base system is the same.
#[derive(Default)]
pub(super) struct Comparisons(Mutex<BTreeMap<String, ([Build; 2], bool)>>);

impl Comparisons {
    pub(super) fn record(&self, server: &str, builds: [Build; 2], is_same: bool) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).insert(server.to_owned(), (builds, is_same));
    }

    pub(super) fn find(&self, server: &str) -> Option<([Build; 2], bool)> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).get(server).cloned()
    }
}

pub(super) enum ImageStep {
    /// Checks whether the old and the new build have the same base system.
    Compare([Build; 2]),
    /// Creates or updates the Container of the server or the job.
    Apply(Box<Object>),
    /// Records that reindexing failed for this build.
    Hold(FailedImage),
    DeleteJob,
}

pub(super) enum Decision {
    /// The server can run with this digest.
    Run(String),
    Step(ImageStep),
    Wait(Wait),
}

/// An existing server's Container, and its reindex job if there is one.
pub(super) struct ImageChange<'a> {
    /// Builds the server's desired objects.
    pub(super) rendering: &'a Rendering<'a>,
    pub(super) server: Container,
    pub(super) job: Option<Container>,
    /// The last compared builds (old and new), and whether their base system is the same.
    pub(super) comparison: Option<&'a ([Build; 2], bool)>,
}

impl ImageChange<'_> {
    /// Decides the next step. `newest` is the digest of the build that the server should run.
    pub(super) fn decide(&self, newest: &str) -> Decision {
        let current = &self.server.spec.image.digest;
        if let Some(job) = &self.job {
            return self.follow_job(job);
        }
        if newest == current || self.find_failure(newest).is_some() {
            return Decision::Run(current.clone());
        }
        let reference = self.rendering.reference();
        let builds = [current.as_str(), newest].map(|digest| Build {
            pinned: pinned(&reference, digest),
            reference: reference.clone(),
            digest: digest.to_owned(),
        });
        match self.comparison.filter(|(compared, _)| *compared == builds) {
            None => Decision::Step(ImageStep::Compare(builds)),
            Some((_, true)) => Decision::Run(newest.to_owned()),
            Some((_, false)) => {
                self.stop_server().unwrap_or_else(|| apply(self.rendering.reindex_job(newest, false)))
            }
        }
    }

    /// Why the server keeps its old image.
    pub(super) fn describe_hold(&self, newest: &str) -> Option<Text> {
        let failure = self
            .find_failure(newest)
            .filter(|_| self.job.is_none() && newest != self.server.spec.image.digest)?;
        Some(text!(
            ServerKeepsOldImage,
            "The server keeps its previous image because its indexes could not be rebuilt for the new one: {cause}; to \
             retry, run `hearth reconcile databaseserver/{name}`",
            cause = reindex::describe_failure(failure.exit_code),
            name = self.server.name()
        ))
    }

    fn request(&self) -> Option<String> {
        self.rendering.server.object.metadata.annotations.as_ref()?.get(RECONCILE_REQUESTED_AT).cloned()
    }

    fn find_failure(&self, digest: &str) -> Option<FailedImage> {
        let stored = self.server.metadata.annotations.as_ref()?.get(FAILED_IMAGE)?;
        let failure: FailedImage = serde_json::from_str(stored).ok()?;
        (failure.digest == digest && failure.request == self.request()).then_some(failure)
    }

    /// Stops the server. Returns `None` once it has stopped.
    fn stop_server(&self) -> Option<Decision> {
        if self.server.spec.power == Power::Running {
            let mut stopped = self.server.clone();
            stopped.spec.power = Power::Stopped;
            return Some(apply(Object::from_typed(&stopped)));
        }
        (!has_stopped(&self.server)).then(|| wait_for(&self.server))
    }

    fn follow_job(&self, job: &Container) -> Decision {
        if let Some(stopping) = self.stop_server() {
            return stopping;
        }
        let (current, digest) = (&self.server.spec.image.digest, &job.spec.image.digest);
        let Some(status) = job.current_status() else { return wait_for(job) };
        let has_failed = status.common.reason == Some(Reason::JobFailed);
        match (status.completed_at.is_some(), digest == current) {
            (true, true) => Decision::Step(ImageStep::DeleteJob),
            (true, false) => {
                let mut server = self.server.clone();
                server.spec.image.clone_from(&job.spec.image);
                apply(Object::from_typed(&server))
            }
            // The indexes are in mixed sort order, so the server stays stopped until the job succeeds.
            (false, true) if has_failed && !is_running(job) => {
                let message = text!(
                    IndexesNotReverted,
                    "The server stays stopped because its indexes could not be rebuilt: {cause}; to retry, run `hearth \
                     reconcile container/{name} -n system`",
                    cause = reindex::describe_failure(status.exit_code),
                    name = job.name()
                );
                Decision::Wait(Wait::new(Reason::JobFailed, message).on(vec![job.reference()]))
            }
            (false, false) if has_failed && self.find_failure(digest).is_none() => {
                let failure = FailedImage {
                    digest: digest.clone(),
                    request: self.request(),
                    exit_code: status.exit_code,
                };
                Decision::Step(ImageStep::Hold(failure))
            }
            (false, false) if has_failed => apply(self.rendering.reindex_job(current, true)),
            (false, _) => wait_for(job),
        }
    }
}

fn apply(object: Object) -> Decision {
    Decision::Step(ImageStep::Apply(Box::new(object)))
}

fn wait_for(container: &Container) -> Decision {
    let message = text!(RebuildingIndexes, "Rebuilding the indexes for a new PostgreSQL image");
    Decision::Wait(Wait::new(Reason::Applying, message).on(vec![container.reference()]))
}
