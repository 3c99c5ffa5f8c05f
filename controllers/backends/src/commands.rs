//! Commands that people run in a container.

use futures::stream::BoxStream;
use hearth_backend_macros::backend;
use serde::{Deserialize, Serialize};

use crate::BackendError;

/// The most bytes in one [`Input::Data`].
pub const MAX_INPUT_BYTES: usize = 32 << 10;

/// It is read only as fast as the command takes it. Only [`Input::End`] ends the command's input, and not the end of this
/// stream, so that a lost connection never looks like a complete file.
pub type Inputs = BoxStream<'static, Input>;
/// The last item is [`Output::Exit`] or an error. Dropping the stream earlier ends the command.
pub type Outputs = BoxStream<'static, Result<Output, BackendError>>;

#[backend(Engine)]
pub trait Commands: Send + Sync {
    /// Starts a command in the container with this id, with its user, variables and sandbox. Unlike other calls, it must not
    /// be repeated.
    ///
    /// Fails with [`BackendError::Conflict`] if the container does not run, here or as the first item.
    #[write(RunCommand, target = id)]
    async fn run(&self, id: &str, command: &Command, inputs: Inputs) -> Result<Outputs, BackendError>;
}

/// It may hold a password, so it cannot be printed.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Command {
    /// The program and its arguments.
    pub words: Vec<String>,
    pub has_input: bool,
    /// A terminal has no end of input, and all that it shows is [`Output::Stdout`].
    pub has_terminal: bool,
}

impl Command {
    /// Starts the most comfortable shell that the image has.
    pub const SHELL: [&str; 3] = ["sh", "-c", "command -v bash >/dev/null && exec bash; exec sh"];
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    Data(Vec<u8>),
    End,
    Resize { columns: u16, rows: u16 },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    Stdout(Vec<u8>),
    Stderr(Vec<u8>),
    Exit(u8),
}
