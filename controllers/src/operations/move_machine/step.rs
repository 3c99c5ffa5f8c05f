//! The steps of a Move.

use std::time::Duration;

use hearth_engine::Object;
use hearth_engine::controller::{DEFAULT_STEP_TIMEOUT, Step};
use hearth_kinds::r#move::MovePhase;

/// Each step that is the work of a phase ends by entering the next one.
#[derive(Clone, Debug, PartialEq)]
pub enum MoveStep {
    CreatePlaceholders(Vec<Object>),
    Enter(MovePhase),

    /// Turns back. Without a failure, it was cancelled.
    GiveUp(Option<String>),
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
    fn words(&self) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::CreatePlaceholders(_) => {
                ("Prepare the machines", "Prepared", "Declared the app's images and grants")
            }
            Self::Enter(_) => ("Enter the next phase", "PhaseEntered", "Entered the phase"),
            Self::GiveUp(_) | Self::Abandon => ("Give up the move", "MoveCancelled", "Gave up the move"),
            Self::Copy => {
                ("Copy the data while the app runs", "CopyEnded", "Ended the attempt to copy the data")
            }
            Self::Finish => {
                ("Copy the last changes", "CopyEnded", "Ended the attempt to copy the last changes")
            }
            Self::Switch => {
                ("Assign the app to its new machine", "SwitchEnded", "Ended the attempt to switch machines")
            }
            Self::Return => {
                ("Assign the app to its old machine", "Returned", "Assigned the app to its old machine")
            }
            Self::Release => ("Delete the old copy", "CopyRemoved", "Released the old machine"),
            Self::Discard => ("Delete the unfinished copy", "CopyRemoved", "Released the new machine"),
            Self::StopCopy => ("Stop the old copy", "Stopped", "Removed the containers of the old copy"),
            Self::Expire => ("Delete the record of the move", "Expired", "The record of the move expired"),
        }
    }
}

impl Step for MoveStep {
    fn description(&self) -> String {
        self.words().0.into()
    }

    fn event(&self) -> (&'static str, String) {
        let (_, reason, message) = self.words();
        (reason, if let Self::Enter(phase) = self { format!("{message} {phase:?}") } else { message.into() })
    }

    fn is_slow(&self) -> bool {
        matches!(self, Self::Copy | Self::Finish | Self::Release | Self::Discard)
    }

    fn timeout(&self) -> Duration {
        if self.is_slow() { crate::storage::moves::TIMEOUT } else { DEFAULT_STEP_TIMEOUT }
    }
}
