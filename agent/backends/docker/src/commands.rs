//! [`Commands`] of Docker. They need Docker's own socket and the host's processes, so in split mode the server has the
//! agent run them, see [`gate`].
//!
//! This makes up for two habits of Docker. It leaves a command running when its client is away, see `processes`, and it discards
//! the end of the output for a slow client, see `output`.

mod frames;
pub mod gate;
mod output;
mod processes;

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bollard::models::{ExecConfig, ExecInspectResponse};
use bollard::query_parameters::ResizeExecOptionsBuilder;
use futures::{StreamExt, stream};
use hearth_backends::commands::{Command, Input, Inputs, Output, Outputs};
use hearth_backends::{BackendError, Commands};
use serde_json::json;
use tokio::io::{AsyncWrite, AsyncWriteExt};
use tokio::sync::{Mutex, Semaphore, mpsc};
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::client::{Docker, READ_TIMEOUT};
use crate::names::check_name;
use output::Piece;
use processes::Processes;

/// On one machine. Each needs connections and memory of the agent.
const MAX_COMMANDS: usize = 32;
const STATE_POLL_INTERVAL: Duration = Duration::from_millis(20);
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(250);
/// Without the state, the processes of a command could not be ended.
const MAX_FAILED_POLLS: usize = 3;
/// Docker cannot do without keys that detach. It holds back the first one, and its default, Ctrl+P, is a key of every shell.
const DETACH_KEYS: &str = "ctrl-^,ctrl-_,ctrl-^,ctrl-_";

static SLOTS: Semaphore = Semaphore::const_new(MAX_COMMANDS);

/// A running command.
struct Run {
    processes: Processes,
    _tasks: JoinSet<()>,
    pieces: mpsc::UnboundedReceiver<Piece>,
    exec: Exec,
    _slot: tokio::sync::SemaphorePermit<'static>,
}

#[derive(Clone)]
struct Exec {
    docker: Docker,
    id: String,
    has_terminal: bool,
}

#[async_trait]
impl Commands for Docker {
    async fn run(&self, id: &str, command: &Command, inputs: Inputs) -> Result<Outputs, BackendError> {
        // In a task of its own, since a caller that gives up during the start would leave the command running.
        let start = tokio::spawn(start(self.clone(), check_name(id)?.to_owned(), command.clone(), inputs));
        let run = start.await.map_err(|error| BackendError::Unavailable(error.to_string()))??;
        let next = |run: Option<Run>| async {
            let mut run = run?;
            match run.pieces.recv().await {
                Some(Ok((output, _room))) => return Some((Ok(output), Some(run))),
                Some(Err(error)) => return Some((Err(error), None)),
                None => {}
            }
            let code = run.exec.wait_for_exit().await;
            if code.is_ok() {
                run.processes.leave();
            }
            Some((code.map(Output::Exit), None))
        };
        Ok(stream::unfold(Some(run), next).boxed())
    }
}

async fn start(
    docker: Docker,
    container: String,
    command: Command,
    inputs: Inputs,
) -> Result<Run, BackendError> {
    let slot = SLOTS.try_acquire().map_err(|_| {
        BackendError::Conflict(format!(
            "{MAX_COMMANDS} commands are running on this machine; end one of them"
        ))
    })?;
    let Command { words, has_input, has_terminal } = command;
    let config = ExecConfig {
        cmd: Some(words),
        attach_stdin: Some(has_input),
        attach_stdout: Some(true),
        attach_stderr: Some(true),
        tty: Some(has_terminal),
        detach_keys: Some(DETACH_KEYS.to_owned()),
        ..ExecConfig::default()
    };
    let id = docker.write(READ_TIMEOUT, docker.api.create_exec(&container, config)).await?.id;
    let (path, body) = (format!("/exec/{id}/start"), json!({ "Tty": has_terminal }));
    let connection = docker.write(READ_TIMEOUT, docker.transport.upgrade(&path, "tcp", &body)).await?;
    let (reader, writer) = tokio::io::split(connection);
    let exec = Exec { docker, id, has_terminal };
    let state = exec.wait_until(|state| state.pid.unwrap_or(0) > 0 || state.exit_code.is_some()).await?;
    let writer = Arc::new(Mutex::new(writer));
    let processes =
        Processes::new(state.pid.unwrap_or(0), state.container_id.unwrap_or(container), writer.clone());

    let ((sender, pieces), mut tasks) = (mpsc::unbounded_channel(), JoinSet::new());
    tasks.spawn(output::copy(reader, has_terminal, processes.watch_first(), sender));
    tasks.spawn(copy_input(exec.clone(), inputs, has_input.then_some(writer)));
    Ok(Run { processes, _tasks: tasks, pieces, exec, _slot: slot })
}

/// What the command does not take any more is discarded, as by a closed pipe.
async fn copy_input(exec: Exec, mut inputs: Inputs, writer: Option<Arc<Mutex<impl AsyncWrite + Unpin>>>) {
    while let Some(input) = inputs.next().await {
        match (input, &writer) {
            (Input::Resize { columns, rows }, _) if exec.has_terminal => exec.resize(columns, rows).await,
            (Input::Data(bytes), Some(open)) => drop(open.lock().await.write_all(&bytes).await),
            // Docker would close the output of a terminal as well.
            (Input::End, Some(open)) if !exec.has_terminal => drop(open.lock().await.shutdown().await),
            _ => {}
        }
    }
}

impl Exec {
    async fn wait_until(
        &self,
        is_met: fn(&ExecInspectResponse) -> bool,
    ) -> Result<ExecInspectResponse, BackendError> {
        let (mut pause, mut failures) = (STATE_POLL_INTERVAL, 0);
        loop {
            match self.docker.read(self.docker.api.inspect_exec(&self.id)).await {
                Ok(state) if !is_met(&state) => {}
                Err(BackendError::Unavailable(_)) if failures < MAX_FAILED_POLLS => failures += 1,
                result => return result,
            }
            sleep(pause).await;
            pause = MAX_POLL_INTERVAL.min(pause * 2);
        }
    }

    async fn wait_for_exit(&self) -> Result<u8, BackendError> {
        match self.wait_until(|state| state.running != Some(true) && state.exit_code.is_some()).await {
            Ok(state) => Ok(state.exit_code.and_then(|code| code.try_into().ok()).unwrap_or(u8::MAX)),
            Err(BackendError::NotFound(_)) => Err(BackendError::Conflict("the container was removed".into())),
            Err(error) => Err(error),
        }
    }

    async fn resize(&self, columns: u16, rows: u16) {
        let size = ResizeExecOptionsBuilder::default().w(columns.into()).h(rows.into()).build();
        // The command may have exited meanwhile.
        let _ = self.docker.write(READ_TIMEOUT, self.docker.api.resize_exec(&self.id, size)).await;
    }
}
