//! Decides which container images an app's update or rollback needs, and resolves their digests. An Image is the object
//! that pulls one image.
//!
//! Each version of an app is pinned to exact digests. If a tag has since moved to another digest, the version needs a
//! second, "exact" Image that references the digest. In the code, a `source` is the compose file of one version.

use hearth_charts::admit::Service;
use hearth_engine::Object;
use hearth_kinds::app::UpdateTrigger;
use hearth_kinds::{Image, ImageStatus};
use hearth_meta::labels::PULL_REQUESTED_AT;
use hearth_meta::{Reason, Summary, Text, text};

use super::journal::Transaction;
use super::version::Version;
use crate::apps::app::children::Children;
use crate::apps::app::image_pins::{has_lost_image, has_moving_tag};
use crate::apps::app::image_volumes::data_paths_of;
use crate::apps::app::observe::AppObservation;
use crate::apps::app::render::Rendering;
use crate::apps::image::{is_unknown_image, pinned, pull_result};
use crate::support::typed::ResourceExt;

/// Returns the Images for the version in the spec, the running version, and the two versions that an update in progress
/// can end with. A version on hold keeps the images that it has, but pulls none.
pub(in crate::apps::app) fn needed_images(observed: &AppObservation) -> Vec<Object> {
    let (children, updates) = (&observed.children, &observed.updates);
    let is_rollback = updates.journal.transaction.as_ref().is_some_and(Transaction::is_rollback);
    let is_held = updates.journal.transaction.is_none()
        && updates.declared.as_ref().is_some_and(|it| updates.journal.holds_source(&it.version));
    let is_present = |image: &Object| {
        children.image(image.name()).and_then(|it| it.status.as_ref()).is_some_and(|status| status.present)
    };
    let sources = [
        (&updates.declared, false, !is_held),
        (&observed.source, false, true),
        (&updates.fallback, false, true),
        (&updates.target, is_rollback, true),
    ];
    let mut images: Vec<Object> = Vec::new();
    for (source, needs_exact, may_pull) in sources {
        let Some(source) = source else { continue };
        let rendering = observed.render(source);
        for service in rendering.services() {
            let exact = service_by_digest(&rendering, service, children).filter(|exact| {
                needs_exact
                    || has_lost_image(&rendering, service, children)
                    || children.image(&rendering.image_name(exact)).is_some()
            });
            // Only the tags in the spec are pulled again.
            let tagged = rendering.image(service, !source.is_kept);
            for image in [tagged].into_iter().chain(exact.map(|exact| rendering.image(&exact, false))) {
                let is_new = images.iter().all(|known| known.name() != image.name());
                if is_new && (may_pull || is_present(&image)) {
                    images.push(image);
                }
            }
        }
    }
    if let (Some(transaction), Some(target)) = (&updates.journal.transaction, &updates.target) {
        let target = observed.render(target);
        for service in target.services() {
            let exact = requested_build(transaction, &target, service, children);
            let image = exact.map(|exact| target.image(&exact, false));
            let missing = image.filter(|image| images.iter().all(|known| known.name() != image.name()));
            images.extend(missing);
        }
    }
    images
}

/// Returns the digest that the transaction's request has chosen for a service.
fn requested_digest<'a>(transaction: &'a Transaction, service: &Service) -> Option<&'a String> {
    let mut builds = transaction.builds.iter().filter(|_| has_moving_tag(service));
    builds.find(|it| it.service == service.name && it.reference == service.image).map(|it| &it.digest)
}

/// Whether the request has chosen the build that the service already runs.
fn keeps_build(transaction: &Transaction, service: &Service) -> bool {
    let running = transaction.from.pinned_image(&service.name).filter(|it| it.reference == service.image);
    requested_digest(transaction, service)
        .is_some_and(|digest| running.and_then(|it| it.digest.as_ref()) == Some(digest))
}

/// Returns the service with its requested new build referenced by digest, if its tag names another build on this machine.
fn requested_build(
    transaction: &Transaction,
    target: &Rendering<'_>,
    service: &Service,
    children: &Children,
) -> Option<Service> {
    let digest = requested_digest(transaction, service).filter(|_| !keeps_build(transaction, service))?;
    let tagged = children.image(&target.image_name(service))?.status.as_ref()?;
    (tagged.pinned_id()? != digest)
        .then(|| Service { image: pinned(&service.image, digest), ..service.clone() })
}

/// Returns the service with its image referenced by digest, if its tag names a different image on this machine.
pub(super) fn service_by_digest(
    rendering: &Rendering<'_>,
    service: &Service,
    children: &Children,
) -> Option<Service> {
    let digest = rendering.version.pinned_image(&service.name)?.digest.as_ref()?;
    let tagged = children.image(&rendering.image_name(service))?.status.as_ref()?;
    // An image that was never pushed is known only by its id.
    let image = if tagged.digest.is_some() { pinned(&service.image, digest) } else { digest.clone() };
    (tagged.pinned_id()? != digest).then(|| Service { image, ..service.clone() })
}

/// Whether a pinned image is neither on this machine nor in its registry. Only an update can then run the app.
pub(super) fn has_lost_image_for_good(observed: &AppObservation) -> bool {
    let (Some(rendering), children) = (observed.rendering(), &observed.children) else { return false };
    rendering.services().iter().any(|service| find_replaced_build(&rendering, service, children).is_some())
}

/// Why the pinned image of a service cannot be pulled, if its tag names another build.
fn find_replaced_build<'a>(
    rendering: &Rendering<'_>,
    service: &Service,
    children: &'a Children,
) -> Option<&'a Text> {
    let exact = service_by_digest(rendering, service, children)
        .filter(|_| has_lost_image(rendering, service, children))?;
    pull_failure(children.image(&rendering.image_name(&exact))?)
}

/// Explains that a service cannot start because the image that it last ran cannot be pulled, as after a restore.
pub(in crate::apps::app) fn describe_gone_image(
    rendering: &Rendering<'_>,
    children: &Children,
) -> Option<Text> {
    rendering.services().iter().find_map(|service| {
        let image = &service.image;
        if let Some(cause) = find_replaced_build(rendering, service, children) {
            return Some(text!(
                ImageBuildGone,
                "The build of {image} that the app last ran cannot be pulled ({cause}). The tag now points \
                 to a different build, which Hearth does not install automatically",
                cause = cause.clone()
            ));
        }
        let container = children.container(&rendering.container_name(&service.name));
        let has_run = rendering.version.pinned_image(&service.name).is_some();
        let failure = pull_failure(children.image(&rendering.image_name(service))?)?;
        (has_run
            && is_unknown_image(failure)
            && container.is_none_or(|it| it.summary() != Some(Summary::Ready)))
        .then(|| {
            text!(ImageGone, "Image {image}, which the app last ran, is no longer available in the registry")
        })
    })
}

/// Returns the target version with each image's digest, or `None` until all images are on this machine.
///
/// # Errors
/// Why an image cannot be pulled.
pub(super) fn resolve(
    transaction: &Transaction,
    target: &Rendering<'_>,
    children: &Children,
) -> Result<Option<Version>, Text> {
    let mut version = transaction.to.clone();
    let mut is_complete = true;
    for service in target.services() {
        let requested = requested_build(transaction, target, service, children);
        let exact = service_by_digest(target, service, children).filter(|_| transaction.is_rollback());
        let source = requested.as_ref().or(exact.as_ref()).unwrap_or(service);
        let image = children.image(&target.image_name(source));
        let pulled = image.map(|image| pulled_image(transaction, source, image)).transpose()?.flatten();
        let (Some(pulled), Some(pin)) = (pulled, version.images.get_mut(&service.name)) else {
            is_complete = false;
            continue;
        };
        let follows_tag = pin.digest.is_none()
            || !transaction.requests.is_empty() && !keeps_build(transaction, service)
            || has_lost_image(target, service, children);
        if follows_tag && !transaction.is_rollback() {
            pin.digest = pulled.pinned_id().map(str::to_owned);
            if requested.is_some() && !service.job {
                // The tag's Image describes a different build, which may keep its data at other paths.
                pin.volumes = data_paths_of(pulled).collect();
            }
        }
    }
    Ok(is_complete.then_some(version))
}

fn pulled_image<'a>(
    transaction: &Transaction,
    service: &Service,
    image: &'a Image,
) -> Result<Option<&'a ImageStatus>, Text> {
    // A new spec waits for its images. An automatic update must not begin hours after its window.
    if let Some(failure) = pull_failure(image).filter(|_| transaction.trigger != UpdateTrigger::Manual) {
        return Err(failure.clone());
    }
    let request = transaction.requests.get(PULL_REQUESTED_AT);
    let pulls_tag = has_moving_tag(service) && requested_digest(transaction, service).is_none();
    if let Some(request) = request.filter(|_| pulls_tag && !transaction.is_rollback()) {
        let is_new_reference = transaction.to.pinned_image(&service.name).is_none();
        match pull_result(image, request) {
            None => return Ok(None),
            Some(Err(error)) if !is_new_reference => return Err(Text::detail(error)),
            Some(_) => {}
        }
    }
    Ok(image.current_status().filter(|status| !image.is_terminating() && status.pinned_id().is_some()))
}

fn pull_failure(image: &Image) -> Option<&Text> {
    let status = &image.current_status()?.common;
    let has_failed = status.summary == Some(Summary::Failed)
        && matches!(
            status.reason,
            Some(Reason::ImagePullFailed | Reason::ImageUnsupported | Reason::Stalled)
        );
    status.message.as_ref().filter(|_| has_failed)
}
