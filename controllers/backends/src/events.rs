//! Events of the container engine. They only trigger reconciles: events may be lost, duplicated, late or out of
//! order, and that may cost time but never correctness.

use futures::stream::BoxStream;
use hearth_backend_macros::backend;
use hearth_kinds::container::{ExitCause, LastExit};

use crate::BackendError;
use crate::containers::ObservedContainer;
use crate::layer::Observation;

/// Events of the container engine, as they happen and as far as the engine remembers them.
#[backend(Engine)]
pub trait Events: Send + Sync {
    /// The first item is [`BackendEvent::Subscribed`]: a list read after it misses no change. When the connection is
    /// lost, the stream ends, possibly after an error; subscribe again, then list again.
    #[read(Subscribe)]
    fn subscribe(&self) -> BoxStream<'static, Result<BackendEvent, BackendError>>;

    /// What ended the last run of a container that has exited.
    #[read(ReadExitCause, target = container.name)]
    async fn exit_cause(&self, container: &ObservedContainer) -> Result<ExitCause, BackendError>;

    /// How a container last exited, even if it runs again. `None` if it never has, or the engine has forgotten it.
    #[read(ReadLastExit, target = container.name)]
    async fn last_exit(&self, container: &ObservedContainer) -> Result<Option<LastExit>, BackendError>;
}

impl Observation for ExitCause {}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BackendEvent {
    /// The subscription is active; later events are delivered.
    Subscribed,
    Container {
        name: String,
        /// The UID of the object it was created for, if it has that label.
        uid: Option<String>,
        /// The engine's name of the action, such as `die`.
        action: String,
    },
    /// Also emitted when a container is connected or disconnected.
    Network {
        name: String,
        /// The id of the container that was connected or disconnected.
        container: Option<String>,
        action: String,
    },
    Image {
        /// A reference or an image id.
        reference: String,
        action: String,
    },
}
