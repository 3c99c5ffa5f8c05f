//! Optional devices that are disconnected. The app runs without them and is Ready, so no chain of causes leads here.

use std::collections::BTreeMap;

use hearth_api::overview::{Diagnosis, Issue, Link, Severity};
use hearth_engine::Object;
use hearth_kinds::{App, Container, Power};
use hearth_meta::text::ErrorText;
use hearth_meta::{Text, text};
use hearth_wire::Caller;

use super::causes::Objects;
use super::fixes::Situation;
use super::{diagnosis, link_of, machines, new_issue, params, subject_of};

/// Returns one issue for all of an app's devices. It stays open while a backup or an update stops the containers.
pub(super) fn find_issue(app: &Object, objects: &Objects, caller: &Caller) -> Option<Issue> {
    let spec = app.spec_of::<App>()?;
    if spec.permissions.devices.is_empty() || spec.state == Power::Stopped || app.is_terminating() {
        return None;
    }
    let children = objects.iter().filter(|object| object.owners().any(|uid| uid == app.uid()));
    let devices = children.filter_map(|it| it.status_of::<Container>()).flat_map(|it| &it.optional_devices);
    // Several services may share a device.
    let detached: BTreeMap<&str, bool> =
        devices.filter(|it| !it.attached).map(|it| (it.path.as_str(), it.numbers.is_some())).collect();
    if detached.is_empty() {
        return None;
    }
    let message = Text::join(detached.iter().map(|(path, is_back)| describe(path, *is_back)), ". ");
    let (reason, reference) = (Diagnosis::DeviceDisconnected, app.key().reference());
    let issue = Issue {
        id: format!("{reference}/devices"),
        severity: Severity::Degraded,
        params: params([("path", Vec::from_iter(detached.keys().copied()).join(", "))]),
        advice: diagnosis::advice(reason, Some(&reference)).into_text(),
        cause: Some(Link { reason: Some(reason), ..link_of(app) }),
        affected: vec![subject_of(&[app])],
        fixes: Situation { subject: app, cause: app, objects, caller }.fixes(reason),
        ..new_issue(reason, message)
    };
    Some(machines::locate(issue, app))
}

fn describe(path: &str, is_back: bool) -> Text {
    let path = path.to_owned();
    if is_back {
        text!(
            OptionalDeviceIsBack,
            "Device {path} is connected again. The app gets it once the connection is stable"
        )
    } else {
        text!(
            OptionalDeviceUnplugged,
            "Device {path} is not connected. The app gets it back when you plug it in"
        )
    }
}
