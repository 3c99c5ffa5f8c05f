//! A command in a container. The gate only decides; the agent runs it over the upgraded connection.

use std::future::Future;
use std::pin::Pin;

use hearth_backends::commands::Command;
use http::header::UPGRADE;
use http::{HeaderValue, StatusCode};
use hyper::upgrade::Upgraded;
use hyper_util::rt::TokioIo;

use crate::container::existing::Owner;
use crate::exchange::Exchange;
use crate::upstream::{Reply, reply};
use crate::{GateError, Rule};

pub(crate) const PROTOCOL: &str = "hearth-command";

pub type Connection = TokioIo<Upgraded>;
pub type Running = Pin<Box<dyn Future<Output = ()> + Send>>;

/// A command that may run.
pub(crate) struct Allowed {
    /// The whole ID, since a name may pass to another container.
    pub(crate) container: String,
    pub(crate) command: Command,
}

impl Exchange<'_> {
    /// The server may run a command only where it could also choose the program and start that.
    pub(crate) async fn allow_command(&self, name: &str, command: Command) -> Result<Allowed, GateError> {
        let (container, owner, _) = self.load_container(name).await?;
        container.require_owner(owner == Owner::Server)?;
        Rule::Forbidden.require(self.declarations.is_app_container(container.name()), || {
            format!("container {} belongs to no app, so it runs no commands", container.name())
        })?;
        self.check_running(&container).await?;
        Ok(Allowed { container: container.id, command })
    }
}

pub(crate) fn switching_protocols() -> Reply {
    let mut reply = reply(bytes::Bytes::new());
    *reply.status_mut() = StatusCode::SWITCHING_PROTOCOLS;
    reply.headers_mut().insert(UPGRADE, HeaderValue::from_static(PROTOCOL));
    reply
}
