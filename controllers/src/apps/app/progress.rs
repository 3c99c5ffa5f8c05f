//! Describes the step that an app is at while it becomes ready: pulling an image, starting a service, or setting up its
//! URL. The words stay the same during a step, so that a command prints one line for each.

use hearth_charts::admit::Service;
use hearth_kinds::Power;
use hearth_meta::{Progress, Reason, Summary, Text, Unit, text};

use super::children::{Child, Children};
use super::image_pins::known_image_pins;
use super::render::Rendering;

/// The stages of an installation: pull, start, route.
const STAGES: i32 = 3;
/// Every start includes these waits.
const ROUTINE_WAITS: [&str; 3] = ["HealthCheckAwaited", "PortAwaited", "JobRunning"];

/// Returns the progress and its description. An unusual cause of delay follows the name of the step.
pub(super) fn report(rendering: &Rendering<'_>, children: &Children, unready: &[&Child]) -> (Progress, Text) {
    let with_cause = |step: Text, is_involved: fn(&str) -> bool| {
        let mut involved = unready.iter().filter(|child| is_involved(&child.object.kind));
        step.followed_by(": ", involved.find_map(|child| find_cause(child, children)).unwrap_or_default())
    };
    if let Some(reference) = find_pulled_image(rendering, children) {
        let step = text!(PullingReference, "Pulling {reference}");
        return (pull_progress(children), with_cause(step, |kind| kind == "Image"));
    }
    let (pending, all) = (pending_services(rendering, children), rendering.services().len());
    let Some(service) = current_service(&pending) else {
        let step = if unready.iter().any(|child| is_for_url(&child.object.kind)) {
            text!(SettingUpUrl, "Setting up the app's URL")
        } else {
            text!(ApplyingSettings, "Applying the app's settings")
        };
        return (Progress::new("Routing", 3, STAGES), with_cause(step, |_| true));
    };
    let step = match rendering.app().spec.state {
        Power::Stopped => text!(StoppingApp, "Stopping the app"),
        Power::Running => text!(StartingService, "Starting {service}", service = service.name),
    };
    let progress = Progress {
        unit: Some(Unit::Items),
        done: i64::try_from(all - pending.len()).ok(),
        of: i64::try_from(all).ok(),
        ..Progress::new("Starting", 2, STAGES)
    };
    (progress, with_cause(step, |kind| !is_for_url(kind)))
}

fn is_for_url(kind: &str) -> bool {
    matches!(kind, "Route" | "MdnsName")
}

/// The first image that is being pulled, or whose digest is not known yet.
fn find_pulled_image<'a>(rendering: &Rendering<'a>, children: &Children) -> Option<&'a str> {
    let (pins, _) = known_image_pins(rendering, children);
    let is_pulled = |service: &&Service| {
        let image = children.find("Image", &rendering.image_name(service));
        !pins.contains_key(&service.name) || image.and_then(Child::summary) == Some(Summary::Progressing)
    };
    // The digest would fill the line.
    rendering.services().iter().find(is_pulled).and_then(|service| service.image.split('@').next())
}

/// The bytes of all images together.
fn pull_progress(children: &Children) -> Progress {
    let images = children.images.iter().filter_map(|image| image.status.as_ref()?.common.progress.as_ref());
    let (done, of) = images.fold((0, 0), |(done, of), progress| {
        (done + progress.done.unwrap_or(0), of + progress.of.unwrap_or(0))
    });
    Progress {
        unit: Some(Unit::Bytes),
        done: Some(done),
        of: Some(of),
        ..Progress::new("Pulling", 1, STAGES)
    }
}

fn pending_services<'a>(rendering: &Rendering<'a>, children: &Children) -> Vec<&'a Service> {
    let is_ready = |service: &Service| {
        let container = children.find("Container", &rendering.container_name(&service.name));
        container.is_some_and(|it| it.summary() == Some(Summary::Ready) && !it.object.is_terminating())
    };
    rendering.services().iter().filter(|service| !is_ready(service)).collect()
}

/// The first service that waits for no other.
fn current_service<'a>(pending: &[&'a Service]) -> Option<&'a Service> {
    let is_pending = |name: &str| pending.iter().any(|service| service.name == name);
    let can_start = |service: &&Service| !service.depends_on.iter().any(|it| is_pending(&it.service));
    pending.iter().copied().find(can_start).or(pending.first().copied())
}

/// The child's message, unless the child only does its usual work or waits for another child.
fn find_cause(child: &Child, children: &Children) -> Option<Text> {
    let status = child.status.as_ref()?;
    let message = status.message.as_ref()?;
    let waits_for_child = !status.blocked_by.is_empty()
        && status.blocked_by.iter().all(|other| children.find(&other.kind, &other.name).is_some());
    let is_routine = status.summary.is_none()
        || waits_for_child
        || matches!(status.reason, Some(Reason::Applying | Reason::Pulling | Reason::Removing))
        || message.code().is_some_and(|code| ROUTINE_WAITS.contains(&code));
    (!is_routine).then(|| message.clone())
}
