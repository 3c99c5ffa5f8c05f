//! Decides when a container gets a device that it can run without.
//!
//! Docker cannot change the devices of a container, so each change replaces it. A container loses an unplugged device
//! at once, because the kernel may give the same number to a device that the app was not granted. It gets the device back
//! only after the device has stayed connected for a while. That delay doubles with each disconnect, so a loose cable
//! causes only a few restarts.

use std::time::Duration;

use hearth_backends::containers::ObservedContainer;
use hearth_backends::host::Device;
use hearth_engine::controller::{Desired, StatusEvent};
use hearth_engine::store::EventKind;
use hearth_kinds::container::OptionalDevice;
use hearth_kinds::{Container, ContainerStatus, Power};
use hearth_meta::{SignedDuration, Time, Timestamp, text};

use super::ContainerController;
use super::grants::ResolvedGrants;

const FIRST_DELAY: SignedDuration = SignedDuration::from_secs(30);
const MAX_DELAY: SignedDuration = SignedDuration::from_mins(30);
/// A device that stays connected for this long starts again with [`FIRST_DELAY`].
const STABLE_AFTER: SignedDuration = SignedDuration::from_hours(1);
/// How often to check a device during its delay, because no event reports a disconnect.
const RECHECK: Duration = Duration::from_secs(5);

impl ContainerController {
    /// Returns the new state of an optional device. `found` is the device at this path, if one is plugged in.
    pub(super) async fn track_device(
        &self,
        desired: &Desired<Container>,
        container: Option<&ObservedContainer>,
        path: &str,
        found: Option<&Device>,
    ) -> OptionalDevice {
        let numbers = found.map(|it| Vec::from_iter(it.numbers.iter().map(u64::to_string)).join(" "));
        let Some(before) = stored_states(desired).find(|device| device.path == path) else {
            let (attached, since) = (found.is_some(), Time(desired.now));
            return OptionalDevice { path: path.to_owned(), attached, numbers, since, disconnects: 0 };
        };
        // In a user namespace, a device that returns with the same number leaves a dead mount. It counts once per run.
        let holder = container.filter(|container| {
            let started_at = container.state.started_at;
            before.attached
                && container.devices.iter().any(|own| own == path)
                && started_at.is_some_and(|at| before.since.0.as_second() <= at.as_second())
        });
        let is_replaced = self.find_replaced_mounts(holder).await.iter().any(|replaced| replaced == path);
        let before = OptionalDevice { since: Time(desired.corrected(before.since.0)), ..before.clone() };
        advance(before, numbers, is_replaced, desired.now)
    }
}

/// The states in the status, without those of devices that are no longer optional.
pub(super) fn stored_states(desired: &Desired<Container>) -> impl Iterator<Item = &OptionalDevice> {
    let states = desired.object.status.iter().flat_map(|status| &status.optional_devices);
    states.filter(move |device| desired.object.is_device_optional(&device.path))
}

fn advance(
    before: OptionalDevice,
    numbers: Option<String>,
    is_replaced: bool,
    now: Timestamp,
) -> OptionalDevice {
    let age = now.duration_since(before.since.0);
    if numbers == before.numbers && !is_replaced {
        let attached = numbers.is_some() && (before.attached || age >= delay(before.disconnects));
        return OptionalDevice { attached, ..before };
    }
    let was_connected = before.numbers.is_some();
    let earlier = if was_connected && age >= STABLE_AFTER { 0 } else { before.disconnects };
    let disconnects = earlier.saturating_add(i32::from(was_connected));
    // A first disconnect that is already over, such as a new number after a reboot, needs only one restart.
    let attached = numbers.is_some() && earlier == 0;
    OptionalDevice { path: before.path, attached, numbers, since: Time(now), disconnects }
}

/// How long a device has to stay connected after this many disconnects.
fn delay(disconnects: i32) -> SignedDuration {
    (FIRST_DELAY * (1_i32 << (disconnects.clamp(1, 8) - 1))).min(MAX_DELAY)
}

/// When to observe again, if a device is in its delay. The periodic listing notices all other changes.
pub(super) fn recheck_after(desired: &Desired<Container>, grants: &ResolvedGrants) -> Option<Duration> {
    let is_delayed =
        grants.optional_devices.iter().any(|device| !device.attached && device.numbers.is_some());
    (is_delayed && desired.object.spec.power == Power::Running).then_some(RECHECK)
}

/// Explains the restarts that a device causes.
pub(super) fn status_events(before: Option<&ContainerStatus>, after: &ContainerStatus) -> Vec<StatusEvent> {
    let event = |device: &OptionalDevice| {
        let path = &device.path;
        let earlier = before.and_then(|status| status.optional_devices.iter().find(|it| it.path == *path));
        match (earlier.is_none_or(|earlier| earlier.attached), device.attached) {
            (true, false) => Some(StatusEvent {
                kind: EventKind::Warning,
                reason: "DeviceDisconnected",
                message: text!(
                    ContinuesWithoutDevice,
                    "Device {path} is disconnected; continuing without it"
                ),
            }),
            (false, true) => Some(StatusEvent {
                kind: EventKind::Normal,
                reason: "DeviceConnected",
                message: text!(ContinuesWithDevice, "Device {path} is connected; continuing with it"),
            }),
            _ => None,
        }
    };
    after.optional_devices.iter().filter_map(event).collect()
}

#[cfg(test)]
mod tests {
    use hearth_kinds::container::OptionalDevice;
    use hearth_meta::{Time, Timestamp};

    use super::{advance, delay};

    #[test]
    fn delay_doubles_up_to_half_an_hour() {
        assert_eq!([1, 2, 3, 7, i32::MAX].map(|count| delay(count).as_secs()), [30, 60, 120, 1800, 1800]);
    }

    #[test]
    fn device_returns_only_after_it_has_stayed_connected() {
        let at = |second| Timestamp::from_second(second).unwrap();
        let (path, since) = ("/dev/ttyUSB0".to_owned(), Time(at(0)));
        let mut device = OptionalDevice { path, attached: false, numbers: None, since, disconnects: 0 };
        for (second, numbers, is_replaced, expected) in [
            (10, Some("1"), false, (true, 0)),
            (20, None, false, (false, 1)),
            (30, Some("1"), false, (false, 1)),
            (59, Some("1"), false, (false, 1)),
            (60, Some("1"), false, (true, 1)),
            (70, Some("1"), true, (false, 2)),
            (129, Some("1"), false, (false, 2)),
            (130, Some("1"), false, (true, 2)),
            (140, Some("2"), false, (false, 3)),
            (260, Some("2"), false, (true, 3)),
            (4000, Some("3"), false, (true, 1)),
        ] {
            device = advance(device, numbers.map(str::to_owned), is_replaced, at(second));
            assert_eq!((device.attached, device.disconnects), expected, "after {second} s");
        }
    }
}
