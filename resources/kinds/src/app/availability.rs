//! Defines whether an app is available. The App controller decides this, and every screen and command shows its answer.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Whether a visitor can open the app. An app without a web UI is available while all of its services are ready.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Availability {
    /// Whether the app is available.
    pub state: AvailabilityState,
    /// Why the app is not available.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<AvailabilityReason>,
}

/// Whether the app is available.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum AvailabilityState {
    /// A visitor can open the app.
    Available,
    /// The app is closed for an operation. If it was available before, requests wait for up to 30 seconds.
    Maintenance,
    /// A visitor can't open the app.
    Unavailable,
    /// Hearth can't observe the app, so it doesn't count as available.
    Unknown,
}

/// Why an app is not available.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum AvailabilityReason {
    /// The app is being installed or started.
    Starting,
    /// The app is restarting, on request or with new settings.
    Restarting,
    /// The app is being updated or rolled back.
    Updating,
    /// The app is being backed up.
    BackingUp,
    /// The app is being restored.
    Restoring,
    /// The app is being moved to another machine or disk.
    Moving,
    /// The app is being imported.
    Importing,
    /// The app is being exported.
    Exporting,
    /// A user has stopped the app.
    Stopped,
    /// The app is being removed.
    Removing,
    /// A disk or folder that the app needs is missing.
    DiskMissing,
    /// A service is not running, not responding or failing its health check.
    ServiceDown,
    /// The reverse proxy is down, or doesn't serve the app's route.
    RouteDown,
    /// The app's machine is not responding.
    MachineUnreachable,
    /// Docker or the agent is not responding.
    BackendUnavailable,
}

impl Availability {
    pub const AVAILABLE: Self = Self { state: AvailabilityState::Available, reason: None };

    pub fn is_available(self) -> bool {
        self.state == AvailabilityState::Available
    }

    pub fn is_maintenance(self) -> bool {
        self.state == AvailabilityState::Maintenance
    }
}

impl From<AvailabilityReason> for Availability {
    fn from(reason: AvailabilityReason) -> Self {
        use AvailabilityReason as R;
        let state = match reason {
            R::Restarting
            | R::Updating
            | R::BackingUp
            | R::Restoring
            | R::Moving
            | R::Importing
            | R::Exporting => AvailabilityState::Maintenance,
            R::Starting | R::Stopped | R::Removing | R::DiskMissing | R::ServiceDown | R::RouteDown => {
                AvailabilityState::Unavailable
            }
            R::MachineUnreachable | R::BackendUnavailable => AvailabilityState::Unknown,
        };
        Self { state, reason: Some(reason) }
    }
}
