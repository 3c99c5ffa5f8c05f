//! `/api/v1/namespaces/NAMESPACE/pods/NAME/exec`: a command in an app, for `hearth exec`, `kubectl exec` and the dashboard.
//!
//! `target` decides who may run it and records that, `one_off` provides a temporary container, and `channels` carries it
//! over the WebSocket. What fails after the handshake is reported there, since kubectl answers a refused handshake
//! with another attempt in an older protocol.

mod channels;
mod one_off;
mod target;

use axum::extract::{Path, Request, State};
use axum::http::header::SEC_WEBSOCKET_PROTOCOL;
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::{Extension, Json};
use hearth_api::exec::{PROTOCOLS, exit_status};
use hearth_backends::commands::Command;
use hearth_meta::text;
use hearth_wire::{AccessRequest, ApiError, Caller};

use crate::auth::browser;
use crate::auth::limits::{Limits, MAX_COMMANDS};
use crate::http::kubernetes_views::pods;
use crate::http::state::ServerAuthorizer;
use crate::http::websocket::Handshake;
use channels::Session;
use one_off::OneOffContainer;
use target::Target;

/// Some clients send all their input in one message.
const MAX_MESSAGE_BYTES: usize = 1 << 20;

/// The query of a request.
struct ExecOptions {
    command: Command,
    container: Option<String>,
    has_stdout: bool,
    has_stderr: bool,
    /// Runs the command in a temporary copy of the container.
    is_one_off: bool,
    /// Only asks whether the command could run. A browser cannot read why a WebSocket was refused.
    is_dry_run: bool,
}

impl ExecOptions {
    fn parse(query: &str) -> Result<Self, ApiError> {
        let pairs = Vec::from_iter(url::form_urlencoded::parse(query.as_bytes()).into_owned());
        let values =
            |name: &'static str| pairs.iter().filter(move |pair| pair.0 == name).map(|pair| pair.1.clone());
        let is = |name| values(name).any(|value| value == "1" || value.eq_ignore_ascii_case("true"));
        let mut words = Vec::from_iter(values("command"));
        if words.first().is_some_and(String::is_empty) || words.iter().any(|word| word.contains('\0')) {
            return Err(ApiError::bad_request(text!(
                CommandProgramInvalid,
                "command: specify a program, and remove any NUL characters"
            )));
        }
        if words.is_empty() {
            words = Command::SHELL.map(String::from).into();
        }
        Ok(Self {
            command: Command { words, has_input: is("stdin"), has_terminal: is("tty") },
            container: values("container").find(|name| !name.is_empty()),
            has_stdout: is("stdout"),
            has_stderr: is("stderr"),
            is_one_off: is("oneOff"),
            is_dry_run: values("dryRun").next().is_some(),
        })
    }
}

pub(super) async fn connect(
    State(authorizer): State<ServerAuthorizer>,
    (Extension(caller), Extension(limits)): (Extension<Caller>, Extension<Limits>),
    Path((namespace, name)): Path<(String, String)>,
    mut request: Request,
) -> Result<Response, ApiError> {
    // Although a WebSocket starts with GET, this is no reading.
    let right = AccessRequest::for_kind("create", &pods::kind(), &namespace, &name).subresource("exec");
    let access = authorizer.authorize(&caller, &right)?;
    let options = ExecOptions::parse(request.uri().query().unwrap_or_default())?;
    let target = Target::find(access, &namespace, &name, options.container.as_deref()).await?;
    if options.is_one_off { one_off::check(&target) } else { target.check_running() }?;
    let commands = target.commands()?;
    let slot = limits.begin_command(&caller.name).ok_or_else(|| {
        let message = text!(
            TooManyCommands,
            "you are already running {count} commands; end one of them first",
            count = MAX_COMMANDS
        );
        ApiError::new(StatusCode::CONFLICT, "Conflict", message)
    })?;
    if options.is_dry_run {
        return Ok(Json(exit_status(0)).into_response());
    }
    let protocol =
        PROTOCOLS.into_iter().find(|own| browser::protocols(request.headers()).any(|it| it == *own));
    let (Some(protocol), Some(handshake)) = (protocol, Handshake::take_from(&mut request)) else {
        return Err(ApiError::bad_request(text!(
            CommandNeedsWebSocket,
            "running a command requires a WebSocket with the protocol {protocol}; use `hearth exec`, or kubectl 1.30 or later",
            protocol = PROTOCOLS[0]
        )));
    };
    target.record(&options.command).await?;
    let mut response = handshake.accept(MAX_MESSAGE_BYTES, async move |socket| {
        let one_off = options.is_one_off.then(|| OneOffContainer::new(&target));
        Box::pin(Session { target, commands, options, one_off }.serve(socket)).await;
        drop(slot);
    });
    response.headers_mut().insert(SEC_WEBSOCKET_PROTOCOL, HeaderValue::from_static(protocol));
    Ok(response)
}
