//! Carries a command over a WebSocket. Each direction holds one piece at a time, so a command that prints without end waits
//! for its reader.

use std::sync::Arc;
use std::time::Duration;

use axum::http::StatusCode;
use futures::channel::mpsc;
use futures::stream::{SplitSink, SplitStream};
use futures::{SinkExt, StreamExt};
use hearth_api::exec::{CLOSE, RESIZE, STATUS, STDERR, STDIN, STDOUT, TerminalSize, exit_status};
use hearth_backends::commands::{Input, Inputs, MAX_INPUT_BYTES, Output};
use hearth_backends::{BackendError, Commands};
use hearth_meta::{Text, text};
use hearth_wire::ApiError;
use serde_json::Value;
use tokio_tungstenite::tungstenite::protocol::CloseFrame;
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;
use tokio_tungstenite::tungstenite::{Error, Message};

use super::ExecOptions;
use super::one_off::OneOffContainer;
use super::target::Target;
use crate::http::websocket::Socket;

/// While a command takes no input, the client's pings and the end of its connection are not read. Then this is what keeps
/// kubectl waiting, and what finds out that it is away.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(5);
/// A connection that is closed with unread input is reset, and the client may lose the last output.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5 * 60);

pub(super) struct Session {
    pub(super) target: Target,
    pub(super) commands: Arc<dyn Commands>,
    pub(super) options: ExecOptions,
    pub(super) one_off: Option<OneOffContainer>,
}

impl Session {
    pub(super) async fn serve(self, socket: Socket) {
        let ((mut sink, mut messages), (sender, inputs)) = (socket.split(), mpsc::channel(0));
        // The command ends with this choice, whichever branch is taken.
        let status = tokio::select! { biased;
            error = self.target.lost() => Some(error.to_value()),
            () = receive(&mut messages, sender) => None,
            status = self.run(inputs.boxed(), &mut sink) => status.ok(),
        };
        if let Some(one_off) = &self.one_off {
            one_off.remove().await;
        }
        let Some(status) = status else { return };
        let close = async {
            sink.send(message(STATUS, status.to_string().as_bytes())).await?;
            sink.send(Message::Close(Some(CloseFrame { code: CloseCode::Normal, reason: "".into() }))).await
        };
        let discard = async { while let Some(Ok(_)) = messages.next().await {} };
        self.target
            .inside
            .access
            .store()
            .clock()
            .timeout(CLOSE_TIMEOUT, futures::future::join(close, discard))
            .await;
    }

    /// Returns the status with which the command has ended.
    async fn run(&self, inputs: Inputs, sink: &mut SplitSink<Socket, Message>) -> Result<Value, Error> {
        let Self { target, commands, options, one_off } = self;
        let id = match one_off {
            Some(one_off) => one_off.start().await,
            None => Ok(target.id.clone()),
        };
        let id = match id {
            Ok(id) => id,
            Err(error) => return Ok(error.to_value()),
        };
        let mut outputs = match commands.run(&id, &options.command, inputs).await {
            Ok(outputs) => outputs,
            Err(error) => return Ok(failure(&error)),
        };
        let clock = target.inside.access.store().clock();
        let mut heartbeat = clock.sleep(HEARTBEAT_INTERVAL);
        loop {
            let next = tokio::select! { biased;
                () = &mut heartbeat => {
                    heartbeat = clock.sleep(HEARTBEAT_INTERVAL);
                    Message::Pong(Default::default())
                }
                output = outputs.next() => match output {
                    Some(Ok(Output::Stdout(bytes))) if options.has_stdout => message(STDOUT, &bytes),
                    Some(Ok(Output::Stderr(bytes))) if options.has_stderr => message(STDERR, &bytes),
                    Some(Ok(Output::Stdout(_) | Output::Stderr(_))) => {
                        tokio::task::yield_now().await;
                        continue;
                    }
                    Some(Ok(Output::Exit(code))) => return Ok(exit_status(code)),
                    Some(Err(error)) => return Ok(failure(&error)),
                    None => return Ok(ApiError::internal("the command has no exit code").to_value()),
                },
            };
            sink.send(next).await?;
        }
    }
}

/// Returns when the client has left.
async fn receive(messages: &mut SplitStream<Socket>, mut sender: mpsc::Sender<Input>) {
    while let Some(Ok(message)) = messages.next().await {
        if message.is_close() {
            return;
        }
        // Python's client sends text.
        if message.is_binary() || message.is_text() {
            for input in parse_inputs(&message.into_data()) {
                // A command that has ended takes no input, and its output must still arrive.
                let _ = sender.send(input).await;
            }
        }
    }
}

fn parse_inputs(message: &[u8]) -> Vec<Input> {
    match message {
        [STDIN, bytes @ ..] => bytes.chunks(MAX_INPUT_BYTES).map(|piece| Input::Data(piece.into())).collect(),
        [CLOSE, STDIN] => vec![Input::End],
        [RESIZE, json @ ..] => {
            let size = serde_json::from_slice::<TerminalSize>(json);
            Vec::from_iter(size.map(|size| Input::Resize { columns: size.width, rows: size.height }))
        }
        _ => Vec::new(),
    }
}

fn message(channel: u8, bytes: &[u8]) -> Message {
    Message::binary([&[channel], bytes].concat())
}

fn failure(error: &BackendError) -> Value {
    let (code, reason) = match error {
        BackendError::Conflict(_) | BackendError::NotFound(_) => (StatusCode::CONFLICT, "Conflict"),
        BackendError::Rejected(_) | BackendError::ApprovalRequired(_) => (StatusCode::FORBIDDEN, "Forbidden"),
        BackendError::Unavailable(_) | BackendError::Failed(_) => {
            (StatusCode::SERVICE_UNAVAILABLE, "ServiceUnavailable")
        }
    };
    let message = text!(
        CommandNotFinished,
        "the command did not finish: {error}",
        error = Text::detail(error.message())
    );
    ApiError::new(code, reason, message).to_value()
}
