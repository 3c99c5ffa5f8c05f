//! The steps of a Move.

use std::time::Duration;

use hearth_engine::Object;
use hearth_engine::controller::{DEFAULT_STEP_TIMEOUT, Step};
use hearth_kinds::r#move::MovePhase;
use hearth_meta::{Text, text};

/// Each step that is the work of a phase ends by entering the next one.
#[derive(Clone, Debug, PartialEq)]
pub enum MoveStep {
    CreatePlaceholders(Vec<Object>),
    Enter(MovePhase),

    /// Turns back. Without a failure, it was cancelled.
    GiveUp(Option<Text>),
    /// Ends a move whose app was deleted or restored elsewhere, and keeps whatever data may be of value.
    Abandon,
    Copy,
    Finish,
    Switch,
    Return,
    Release,
    Discard,
    /// Removes the containers of a copy that was left behind, and records its data.
    StopCopy,
    /// Deletes the object.
    Expire,
}

impl MoveStep {
    /// In the imperative, and in the past tense with its reason.
    fn words(&self) -> (Text, &'static str, Text) {
        match self {
            Self::CreatePlaceholders(_) => (
                text!(PrepareMachines, "Prepare the machines"),
                "Prepared",
                text!(PlaceholdersDeclared, "Declared the app's images and grants"),
            ),
            Self::Enter(phase) => (
                text!(EnterNextPhase, "Enter the next phase"),
                "PhaseEntered",
                text!(PhaseEntered, "Entered the phase {phase}", phase = format!("{phase:?}")),
            ),
            Self::GiveUp(_) | Self::Abandon => (
                text!(GiveUpMove, "Give up the move"),
                "MoveCancelled",
                text!(MoveGivenUp, "Gave up the move"),
            ),
            Self::Copy => (
                text!(CopyWhileRunning, "Copy the data while the app runs"),
                "CopyEnded",
                text!(CopyAttemptEnded, "Ended the attempt to copy the data"),
            ),
            Self::Finish => (
                text!(CopyLastChanges, "Copy the last changes"),
                "CopyEnded",
                text!(LastCopyAttemptEnded, "Ended the attempt to copy the last changes"),
            ),
            Self::Switch => (
                text!(SwitchMachine, "Assign the app to its new machine"),
                "SwitchEnded",
                text!(SwitchAttemptEnded, "Ended the attempt to switch machines"),
            ),
            Self::Return => (
                text!(ReturnToMachine, "Assign the app to its old machine"),
                "Returned",
                text!(ReturnedToMachine, "Assigned the app to its old machine"),
            ),
            Self::Release => (
                text!(DeleteOldCopy, "Delete the old copy"),
                "CopyRemoved",
                text!(OldMachineReleased, "Released the old machine"),
            ),
            Self::Discard => (
                text!(DeleteUnfinishedCopy, "Delete the unfinished copy"),
                "CopyRemoved",
                text!(NewMachineReleased, "Released the new machine"),
            ),
            Self::StopCopy => (
                text!(StopOldCopy, "Stop the old copy"),
                "Stopped",
                text!(OldCopyStopped, "Removed the containers of the old copy"),
            ),
            Self::Expire => (
                text!(ExpireMove, "Delete the record of the move"),
                "Expired",
                text!(MoveExpired, "The record of the move expired"),
            ),
        }
    }
}

impl Step for MoveStep {
    fn description(&self) -> Text {
        self.words().0
    }

    fn event(&self) -> (&'static str, Text) {
        let (_, reason, message) = self.words();
        (reason, message)
    }

    fn is_slow(&self) -> bool {
        matches!(self, Self::Copy | Self::Finish | Self::Release | Self::Discard)
    }

    fn timeout(&self) -> Duration {
        if self.is_slow() { crate::storage::moves::TIMEOUT } else { DEFAULT_STEP_TIMEOUT }
    }
}
