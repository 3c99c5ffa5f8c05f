//! Records the settings that Docker itself altered when it created or started a container.
//!
//! Hearth compares each container with its spec, and treats a difference as drift (a manual change). A setting that
//! Docker altered would look like drift forever. So the container is inspected right after its creation and its start.
//! Each difference found then is a *deviation*, and the *baseline* is the list of them in the status, which later
//! comparisons ignore. See [`crate::support::baseline`].

use hearth_backends::containers::ObservedContainer;
use hearth_engine::controller::{Desired, StepError, spec_hash};
use hearth_kinds::Container;
use hearth_kinds::baseline::{Baseline, Deviation};
use hearth_meta::difference::SECRET;
use hearth_meta::labels::{APPLIED_HASH, ULIMITS};
use hearth_meta::{FieldDiff, Text, text};

use super::observe::ContainerObservation;
use super::{ContainerController, diff, sandbox};
use crate::support::baseline;

impl ContainerController {
    /// Records the deviations of a new container. `requested` is the hash of the desired state that it was created
    /// from.
    pub(super) async fn record_creation(
        &self,
        desired: &Desired<Container>,
        id: &str,
        requested: &str,
    ) -> Result<(), StepError> {
        let Some(mut observed) = self.read_back(desired, id).await else { return Ok(()) };
        if diff::desired_hash(desired, &observed) != requested {
            // A secret or a device changed meanwhile, so the differences are not Docker's.
            return Ok(());
        }
        let has_default_ulimits =
            observed.container.as_mut().is_some_and(|container| remove_default_ulimits(desired, container));
        let deviations = find_deviations(desired, &observed);
        // Keep the differences from the previous container's start, which `record_start` compares with this
        // container's.
        let after_start = baseline::load(&self.store, desired).unwrap_or_default().after_start;
        let is_needed = has_default_ulimits || !deviations.is_empty() || !after_start.is_empty();
        let baseline = Baseline {
            id: id.to_owned(),
            secrets_hash: deviations.iter().any(is_secret).then(|| diff::secrets_hash(&observed)),
            reconcile_request: baseline::reconcile_request(desired),
            deviations,
            after_start,
        };
        baseline::save(&self.store, desired, is_needed.then_some(baseline)).await
    }

    /// Records the deviations after a start. A user may change the container during the start, so a new difference is
    /// attributed to Docker only if it also appeared when the previous container started.
    pub(super) async fn record_start(&self, desired: &Desired<Container>, id: &str) -> Result<(), StepError> {
        let Some(observed) = self.read_back(desired, id).await else { return Ok(()) };
        let stored = baseline::load(&self.store, desired);
        let mut found = find_deviations(desired, &observed);
        found.retain(|deviation| !is_secret(deviation));
        if stored.is_none() && found.is_empty() {
            return Ok(());
        }
        // The differences that appeared when the previous container started.
        let previous = stored.unwrap_or_default().after_start;
        let mut baseline =
            observed.baseline.unwrap_or_else(|| Baseline { id: id.to_owned(), ..Baseline::default() });
        // Drop the differences that were already recorded at creation, since the start didn't cause them.
        found.retain(|deviation| previous.contains(deviation) || !baseline.deviations.contains(deviation));
        // A difference that appeared at both starts becomes an accepted deviation.
        let repeated = found.iter().filter(|it| previous.contains(it) && !baseline.deviations.contains(it));
        baseline.deviations.extend(repeated.cloned().collect::<Vec<_>>());
        baseline.after_start = found;
        baseline.reconcile_request = baseline::reconcile_request(desired);
        baseline::save(&self.store, desired, Some(baseline)).await
    }

    /// Inspects the container again. Returns `None` if that fails, or if the result cannot be fully compared with the
    /// spec. Nothing is recorded then, but the creation or start still counts as successful.
    async fn read_back(&self, desired: &Desired<Container>, id: &str) -> Option<ContainerObservation> {
        let observed = self.observe_container(desired).await.ok()?;
        let is_same = observed.container.as_ref().is_some_and(|container| container.id == id);
        let has_grants = observed.grants.problems.is_empty() && !observed.grants.is_lost;
        (is_same && diff::is_complete(desired, &observed) && has_grants).then_some(observed)
    }

    /// Returns the baseline of the observed container, and removes Docker's default ulimits from the container.
    ///
    /// Docker adds its default ulimits to every inspection result, and nobody can change the ulimits of an existing
    /// container. So ulimits that the spec doesn't declare count as a difference only if Hearth didn't create the
    /// container.
    pub(super) fn apply_baseline(
        &self,
        desired: &Desired<Container>,
        container: &mut ObservedContainer,
    ) -> Option<Baseline> {
        let baseline = baseline::load(&self.store, desired).filter(|baseline| baseline.id == container.id);
        let had_declared_ulimits = self.store.get(&baseline::key(desired)).is_some_and(|stored| {
            stored.status_of::<Container>().is_some_and(|it| it.container_id.as_ref() == Some(&container.id))
                && stored
                    .common()
                    .differences
                    .iter()
                    .all(|difference| difference.field != "spec.runtimeOptions")
        });
        if baseline.is_some() || had_declared_ulimits {
            remove_default_ulimits(desired, container);
        }
        baseline
    }
}

/// Removes the ulimits that the spec does not have now and did not have when the container was created. Returns whether
/// there were any.
fn remove_default_ulimits(desired: &Desired<Container>, container: &mut ObservedContainer) -> bool {
    let (spec, labels) = (&desired.object.spec, &container.labels);
    let was_requested = |name: &str| match labels.get(ULIMITS) {
        Some(names) => names.split(' ').any(|requested| requested == name),
        // Containers of earlier versions lack the label.
        None => labels.get(APPLIED_HASH) != Some(&spec_hash(spec)),
    };
    let is_declared = |name: &str| spec.runtime_options.ulimits.iter().any(|limit| limit.name == name);
    let ulimits = &mut container.runtime_options.ulimits;
    let before = ulimits.len();
    ulimits.retain(|limit| is_declared(&limit.name) || was_requested(&limit.name));
    ulimits.len() < before
}

/// The differences that Docker may have caused, including those that are already accepted.
fn find_deviations(desired: &Desired<Container>, observed: &ContainerObservation) -> Vec<Deviation> {
    let Some(container) = &observed.container else { return Vec::new() };
    let mut differences = diff::setting_differences(desired, observed, container);
    differences.retain(|difference| !matches!(difference.field.as_str(), "spec.files" | "spec.power"));
    // A missing or an additional network is corrected without a new container.
    let links = diff::link_differences(desired, observed, container).into_iter();
    differences.extend(links.filter(|it| it.field.ends_with("].aliases") || it.field.ends_with("].address")));
    let deviation = |difference: FieldDiff| {
        let is_weaker = sandbox::is_weaker(&difference, &desired.object.spec, observed, container);
        Deviation::new(difference, is_weaker)
    };
    differences.into_iter().map(deviation).collect()
}

fn is_secret(deviation: &Deviation) -> bool {
    deviation.desired.as_deref() == Some(SECRET)
}

/// Leaves out the differences that the baseline accepts. A difference does not show the value of a secret, so it is
/// accepted only until a secret changes.
pub(super) fn without_accepted(
    observed: &ContainerObservation,
    mut differences: Vec<FieldDiff>,
) -> Vec<FieldDiff> {
    let baseline = observed.baseline.as_ref();
    let has_same_secrets =
        || baseline.and_then(|it| it.secrets_hash.clone()) == Some(diff::secrets_hash(observed));
    differences.retain(|difference| {
        !baseline::is_accepted(baseline, difference)
            || difference.desired.as_deref() == Some(SECRET) && !has_same_secrets()
    });
    differences
}

/// One sentence for each accepted deviation.
pub(super) fn warnings(desired: &Desired<Container>, observed: &ContainerObservation) -> Vec<Text> {
    let deviations = observed.baseline.iter().flat_map(|baseline| &baseline.deviations);
    let accepted = deviations.filter(|deviation| !deviation.weakens_sandbox);
    accepted
        .map(|deviation| {
            text!(
                DockerChangedContainer,
                "Docker changed container {name}: {deviation}",
                name = desired.name(),
                deviation = deviation.to_text()
            )
        })
        .collect()
}
