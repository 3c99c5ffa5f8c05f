//! Checks whether the operating system still gets security updates.

use hearth_api::doctor::Check;
use hearth_kinds::machine::updates::OperatingSystem;
use hearth_meta::{SignedDuration, Text, Timestamp, text};

const CHECK: &str = "os-support";

/// Half a year leaves time to plan the upgrade.
const NOTICE: SignedDuration = SignedDuration::from_hours(180 * 24);

/// The release is the check's subject, so that an upgrade ends the issue even if the new release's date is unknown.
pub(super) fn check_support(system: &OperatingSystem, now: Timestamp) -> Check {
    let (name, date) = (&system.name, system.supported_until.as_deref().unwrap_or_default());
    let check = match system.support_end() {
        None => Check::ok(
            CHECK,
            text!(OsSupportUnknown, "cannot determine when security support for {name} ends"),
        )
        .unknown(),
        Some(end) if now > end => Check::failure(
            CHECK,
            text!(OsSupportEnded, "security support for {name} ended on {date}"),
            advice(system),
        ),
        Some(end) if end.duration_since(now) <= NOTICE => Check::warning(
            CHECK,
            text!(OsSupportEnding, "security support for {name} ends on {date}"),
            advice(system),
        ),
        Some(_) => Check::ok(CHECK, text!(OsSupported, "{name} gets security updates until {date}")),
    };
    check.about(name)
}

fn advice(system: &OperatingSystem) -> Text {
    if system.is_appliance {
        text!(
            UpgradeApplianceOs,
            "install the latest version of Hearth, which also updates the operating system"
        )
    } else {
        text!(
            UpgradeOs,
            "make a backup, then upgrade the operating system to its next release; see \"Upgrade Debian\" in the manual"
        )
    }
}
