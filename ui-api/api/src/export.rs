//! `POST /hearth/v1/namespaces/NAMESPACE/apps/NAME/export`: keeps an app stopped while its data is copied.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// One line of the answer. The app starts again when the client closes the connection.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "phase")]
pub enum ExportEvent {
    /// The app was asked to stop.
    Stopping,
    /// Its data may be copied, for as long as no further line arrives and the answer does not end.
    Stopped,
    /// What was copied must not be used.
    Interrupted { message: String },
}
