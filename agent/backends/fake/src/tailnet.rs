//! [`Tailnet`] of the fake machine, which has the client and has never signed in.

use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::tailnet::{ObservedTailnet, TailnetSettings};
use hearth_backends::{BackendError, Op, Tailnet};
use hearth_kinds::remote_access::{TailscaleState, TailscaleStatus};
use hearth_meta::Time;

use crate::machine::Machine;
use crate::state::State;

const KEY_LIFETIME: Duration = Duration::from_hours(180 * 24);

pub(crate) fn signed_out() -> ObservedTailnet {
    let status = TailscaleStatus { state: TailscaleState::NeedsSignIn, ..TailscaleStatus::default() };
    ObservedTailnet { status, ..ObservedTailnet::default() }
}

impl Machine {
    /// Plays the admin who opens the link of Tailscale.
    pub fn sign_in_to_tailnet(&self) {
        self.update(|State { remote, now, .. }| {
            remote.tailnet.status = TailscaleStatus {
                state: TailscaleState::Connected,
                name: Some("attic.tail1234.ts.net".into()),
                address: Some("100.101.102.103".into()),
                key_expires_at: now.wall.0.checked_add(KEY_LIFETIME).ok().map(Time),
                ..TailscaleStatus::default()
            };
        });
    }
}

#[async_trait]
impl Tailnet for Machine {
    async fn inspect(&self) -> Result<ObservedTailnet, BackendError> {
        self.call(Op::InspectTailnet, "", |state| Ok(state.remote.tailnet.clone())).await
    }

    async fn join(&self, settings: &TailnetSettings) -> Result<(), BackendError> {
        self.call(Op::JoinTailnet, "", |State { remote, .. }| {
            let (tailnet, server) = (&mut remote.tailnet, &settings.login_server);
            let has_other_server = tailnet.settings.as_ref().is_some_and(|it| it.login_server != *server);
            if has_other_server || tailnet.status.state == TailscaleState::NeedsSignIn {
                let sign_in_url = Some(format!("{server}/a/0123456789ab"));
                tailnet.status = TailscaleStatus { sign_in_url, ..signed_out().status };
            } else if tailnet.status.state == TailscaleState::Stopped {
                tailnet.status.state = TailscaleState::Connected;
            }
            (tailnet.is_ours, tailnet.settings) = (true, Some(settings.clone()));
            Ok(())
        })
        .await
    }

    async fn leave(&self) -> Result<(), BackendError> {
        self.call(Op::LeaveTailnet, "", |State { remote, .. }| {
            if remote.tailnet.is_ours {
                remote.tailnet = signed_out();
            }
            Ok(())
        })
        .await
    }
}
