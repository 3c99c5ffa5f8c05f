//! `hearth exec` and `hearth run`: run a command in an app, with the input, the output and the exit code of this process.

use std::io::{ErrorKind, IsTerminal, Read};
use std::sync::atomic::{AtomicBool, Ordering};

use clap::Args;
use futures::stream::SplitSink;
use futures::{SinkExt, StreamExt, future};
use hearth_api::Endpoint;
use hearth_api::endpoints::kubernetes::ExecInPod;
use hearth_api::exec::{
    CLOSE, PROTOCOLS, RESIZE, STATUS, STDERR, STDIN, STDOUT, TerminalSize, find_exit_code,
};
use hearth_backends::commands::MAX_INPUT_BYTES;
use hearth_kinds::App;
use hearth_kinds::container::ContainerType;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Status;
use rustix::termios::{OptionalActions, Termios, tcgetattr, tcgetwinsize, tcsetattr};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::mpsc;
use tokio_tungstenite::tungstenite::Message;

use crate::client::{ApiError, Client, ClientError, WebSocket};
use crate::complete;
use crate::exit::{Exit, Failure, Outcome};
use crate::output::Output;
use crate::resource::{Target, encode, parse_one};

/// What a shell reports for a program whose reader has left, since the command has not ended by itself.
const BROKEN_PIPE: u8 = 141;

static HAS_STARTED: AtomicBool = AtomicBool::new(false);

/// Run a command or open a shell in an app's container.
#[derive(Debug, Args)]
#[command(
    after_help = "Exits with the command's exit code.\n\nExamples:\n  hearth exec photos\n  hearth exec photos -- ls \
     /data\n  hearth exec photos --service db -- pg_dump -U postgres"
)]
pub(super) struct Exec {
    #[command(flatten)]
    pub(super) command: AppCommand,
}

/// Run a command or open a shell in a temporary copy of an app's container.
///
/// Use it to debug a service that is stopped or keeps crashing. The copy has the service's image, environment variables,
/// data and network, but not its ports, devices or extra capabilities. It skips the image's entrypoint, and is removed
/// when the command ends.
#[derive(Debug, Args)]
#[command(
    after_help = "Exits with the command's exit code.\n\nExamples:\n  hearth run photos\n  hearth run photos --service \
     db -- ls -l /data"
)]
pub(super) struct Run {
    #[command(flatten)]
    pub(super) command: AppCommand,
}

/// Where a command runs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    Service,
    OneOffContainer,
}

#[derive(Debug, Args)]
pub(super) struct AppCommand {
    /// App name, or container/NAME.
    #[arg(value_name = "app/NAME", add = complete::objects())]
    object: String,
    /// Service to run the command in [default: the main service].
    #[arg(long, value_name = "NAME")]
    service: Option<String>,
    /// Do not allocate a TTY.
    #[arg(long)]
    no_terminal: bool,
    /// Ignored; accepted for compatibility with Docker and kubectl.
    #[arg(short = 'i', hide = true)]
    interactive: bool,
    /// Ignored; accepted for compatibility with Docker and kubectl.
    #[arg(short = 't', hide = true)]
    tty: bool,
    /// Command and arguments [default: a shell].
    #[arg(last = true, value_name = "COMMAND")]
    command: Vec<String>,
}

/// Whether an interrupt ends a command in an app, instead of leaving work to the server.
pub(crate) fn has_started() -> bool {
    HAS_STARTED.load(Ordering::SeqCst)
}

pub(super) async fn run(args: AppCommand, place: Place, client: &Client, out: &Output) -> Outcome {
    let target = parse_one(std::slice::from_ref(&args.object), client.namespace())?;
    let container = find_container(&target, args.service.as_deref(), client).await?;
    let has_input = out.allows_prompts();
    let has_terminal =
        has_input && !args.no_terminal && std::io::stdin().is_terminal() && std::io::stdout().is_terminal();
    let endpoint = ExecInPod { namespace: target.namespace.unwrap_or_default(), name: container };
    let mut path =
        format!("{}?stdin={has_input}&stdout=true&stderr=true&tty={has_terminal}", endpoint.target());
    path.extend((place == Place::OneOffContainer).then_some("&oneOff=true"));
    path.extend(args.command.iter().map(|word| format!("&command={}", encode(word))));
    let (mut sink, mut messages) = client.open_websocket(&path, PROTOCOLS[0]).await?.split();
    HAS_STARTED.store(true, Ordering::SeqCst);
    let _mode = has_terminal.then(RawMode::enter);
    let receive = async {
        while let Some(Ok(message)) = messages.next().await {
            let Message::Binary(bytes) = message else { continue };
            match &*bytes {
                [STDOUT, bytes @ ..] => match out.raw_data(bytes) {
                    Ok(()) => {}
                    Err(error) if error.kind() == ErrorKind::BrokenPipe => {
                        return Ok(Exit::Command(BROKEN_PIPE));
                    }
                    Err(error) => {
                        return Err(Failure::new(
                            Exit::Rejected,
                            format!("cannot write the output: {error}"),
                        ));
                    }
                },
                [STDERR, bytes @ ..] => out.raw_message(bytes),
                [STATUS, json @ ..] => return outcome_of(&serde_json::from_slice(json).unwrap_or_default()),
                _ => {}
            }
        }
        Err(Failure::new(Exit::Unreachable, "the connection was lost before the command finished"))
    };
    tokio::select! {
        outcome = receive => outcome,
        failure = send(&mut sink, has_terminal), if has_input => Err(failure),
    }
}

fn outcome_of(status: &Value) -> Outcome {
    match find_exit_code(status) {
        Some(0) => Ok(Exit::Done),
        Some(code) => Ok(Exit::Command(code)),
        None => {
            let status = Status::deserialize(status).unwrap_or_default();
            let code = status.code.and_then(|code| code.try_into().ok()).unwrap_or(500);
            let message = status.message.unwrap_or_default();
            Err(ClientError::Api(ApiError { code, message, ..ApiError::default() }).into())
        }
    }
}

async fn find_container(target: &Target, service: Option<&str>, client: &Client) -> Result<String, Failure> {
    match (target.kind.kind, service) {
        ("Container", None) => return Ok(target.name.clone()),
        ("App", _) => {}
        _ => return Err(Failure::usage("specify an app, or a container without --service")),
    }
    let app: App = client.get_as(target).await?;
    let all = app.status.map(|status| status.services).unwrap_or_default();
    let lasting = Vec::from_iter(all.iter().filter(|it| it.r#type == ContainerType::Service));
    let found = match (service.or(app.spec.main_service.as_deref()), lasting.as_slice()) {
        (Some(name), _) => all.iter().find(|it| it.name == name),
        (None, [only]) => Some(*only),
        (None, _) => None,
    };
    let names = Vec::from_iter(lasting.iter().map(|it| it.name.as_str())).join(", ");
    found.map(|it| it.container.clone()).ok_or_else(|| match service {
        _ if lasting.is_empty() => Failure::new(Exit::NotFound, format!("{target} has no containers yet"))
            .hint(format!("find out why with `hearth why {target}`")),
        Some(name) => Failure::new(Exit::NotFound, format!("{target} has no service {name:?}"))
            .hint(format!("available services: {names}")),
        None => Failure::usage(format!("{target} has several services"))
            .hint(format!("choose one with --service: {names}")),
    })
}

/// Sends standard input and the size of the terminal. It returns only if the input cannot be read, which must not look like
/// its end. The receiving side reports a lost connection, after the output that has arrived.
async fn send(sink: &mut SplitSink<WebSocket, Message>, has_terminal: bool) -> Failure {
    let mut resizes = signal(SignalKind::window_change()).ok().filter(|_| has_terminal);
    let (mut pieces, mut next) = (read_stdin(), size_message().filter(|_| has_terminal));
    loop {
        if let Some(bytes) = next.take()
            && sink.send(Message::binary(bytes)).await.is_err()
        {
            return future::pending().await;
        }
        next = tokio::select! {
            Some(piece) = pieces.recv() => match piece {
                Ok(bytes) if bytes.is_empty() => Some(vec![CLOSE, STDIN]),
                Ok(bytes) => Some([&[STDIN], &bytes[..]].concat()),
                Err(error) => return Failure::usage(format!("cannot read standard input: {error}")),
            },
            Some(()) = async { resizes.as_mut()?.recv().await } => size_message(),
            else => future::pending().await,
        };
    }
}

/// The last piece is empty or an error.
fn read_stdin() -> mpsc::Receiver<std::io::Result<Vec<u8>>> {
    let (sender, pieces) = mpsc::channel(1);
    std::thread::spawn(move || {
        let mut buffer = vec![0; MAX_INPUT_BYTES];
        loop {
            let piece = match std::io::stdin().read(&mut buffer) {
                Err(error) if error.kind() == ErrorKind::Interrupted => continue,
                read => read.map(|count| buffer[..count].to_vec()),
            };
            let is_last = !piece.as_ref().is_ok_and(|bytes| !bytes.is_empty());
            if sender.blocking_send(piece).is_err() || is_last {
                return;
            }
        }
    });
    pieces
}

fn size_message() -> Option<Vec<u8>> {
    let size = tcgetwinsize(std::io::stdout()).ok()?;
    let json = json!(TerminalSize { width: size.ws_col, height: size.ws_row }).to_string();
    Some([&[RESIZE], json.as_bytes()].concat())
}

/// Passes every key on, Ctrl+C included, until it is dropped.
struct RawMode(Option<Termios>);

impl RawMode {
    fn enter() -> Self {
        let original = tcgetattr(std::io::stdin()).ok();
        if let Some(mut raw) = original.clone() {
            raw.make_raw();
            // Otherwise the command gets whole lines.
            let _ = tcsetattr(std::io::stdin(), OptionalActions::Now, &raw);
        }
        Self(original)
    }
}

impl Drop for RawMode {
    fn drop(&mut self) {
        if let Some(original) = &self.0 {
            // Nothing else can be done if this fails.
            let _ = tcsetattr(std::io::stdin(), OptionalActions::Now, original);
        }
    }
}
