//! [`System`], [`Interfaces`] and [`Dlna`] of the fake machine. It has one interface, whose address the router assigns.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use async_trait::async_trait;
use hearth_backends::dlna::DlnaState;
use hearth_backends::interfaces::{Interface, NOT_CONFIRMED, Resolver, Trial, not_on_trial, other_trial};
use hearth_backends::system::SystemSettings;
use hearth_backends::{Backend, BackendError, Dlna, Interfaces, Op, System};
use hearth_kinds::machine::check_name;
use hearth_kinds::network_change::FixedAddress;
use hearth_kinds::{MediaServerSpec, NetworkChangeSpec};
use hearth_meta::Timestamp;
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::State;

const INTERFACE: &str = "eth0";
const ROUTER: Ipv4Addr = Ipv4Addr::new(192, 168, 1, 1);
const TIME_ZONES: [&str; 7] = [
    "America/New_York",
    "Asia/Tokyo",
    "Europe/Berlin",
    "Europe/London",
    "Europe/Madrid",
    "Europe/Paris",
    "UTC",
];

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Computer {
    host_name: Option<String>,
    time_zone: Option<String>,
    fixed: Option<FixedAddress>,
    trials: BTreeMap<String, (Trial, Option<FixedAddress>)>,
    /// With the time of their change; `None` while it is the router.
    name_servers: Option<(Vec<Ipv4Addr>, Timestamp)>,
    has_docker_name_servers: bool,
    has_minidlna: bool,
    media: Option<MediaServerSpec>,
}

impl Machine {
    /// Replaces the name servers of the machine, as a new router or a VPN client does.
    pub fn set_name_servers(&self, servers: &[Ipv4Addr]) {
        self.update(|state| {
            if state.resolver().name_servers != servers {
                state.computer.name_servers = Some((servers.to_vec(), state.now.wall.0));
            }
        });
    }

    /// Sets `dns` in Docker's `daemon.json`.
    pub fn give_docker_name_servers(&self) {
        self.update(|state| state.computer.has_docker_name_servers = true);
    }
}

impl State {
    fn resolver(&self) -> Resolver {
        let resolver = match self.computer.name_servers.clone() {
            Some((servers, changed_at)) => Resolver::new(servers, changed_at, self.now.wall.0),
            None => Resolver::new(vec![ROUTER], Timestamp::UNIX_EPOCH, Timestamp::MAX),
        };
        Resolver { is_overridden: self.computer.has_docker_name_servers, ..resolver }
    }

    fn trial(&self, uid: &str) -> Trial {
        match self.computer.trials.get(uid).map_or(&Trial::NotBegun, |(trial, _)| trial) {
            Trial::Running { ends_at } if *ends_at <= self.now.wall.0 => {
                Trial::Reverted(NOT_CONFIRMED.into())
            }
            other => other.clone(),
        }
    }

    fn address_on_trial(&self) -> Option<&Option<FixedAddress>> {
        let running =
            self.computer.trials.iter().find(|(uid, _)| matches!(self.trial(uid), Trial::Running { .. }));
        running.map(|(_, (_, fixed))| fixed)
    }

    fn end_trial(&mut self, uid: &str, result: Trial) {
        if matches!(self.trial(uid), Trial::Running { .. })
            && let Some((trial, fixed)) = self.computer.trials.get_mut(uid)
        {
            if result == Trial::Kept {
                self.computer.fixed.clone_from(fixed);
            }
            *trial = result;
        }
    }
}

#[async_trait]
impl System for Machine {
    async fn read(&self) -> Result<SystemSettings, BackendError> {
        self.call(Op::ReadSystem, "", |State { computer, .. }| {
            let host_name = computer.host_name.clone().unwrap_or_else(|| "attic".into());
            Ok(SystemSettings {
                host_name,
                time_zone: computer.time_zone.clone().unwrap_or_else(|| "UTC".into()),
            })
        })
        .await
    }

    async fn list_time_zones(&self) -> Result<Vec<String>, BackendError> {
        Ok(TIME_ZONES.map(String::from).into())
    }

    async fn set_host_name(&self, name: &str) -> Result<(), BackendError> {
        check_name(name).map_err(BackendError::Rejected)?;
        self.call(Op::SetHostName, name, |state| Ok(state.computer.host_name.replace(name.into())))
            .await
            .map(drop)
    }

    async fn set_time_zone(&self, zone: &str) -> Result<(), BackendError> {
        if !TIME_ZONES.contains(&zone) {
            return Err(BackendError::Rejected(format!(
                "this machine has no time zone {zone}; choose another"
            )));
        }
        self.call(Op::SetTimeZone, zone, |state| Ok(state.computer.time_zone.replace(zone.into())))
            .await
            .map(drop)
    }

    /// The request is counted among the writes, and only updates notice it.
    async fn shut_down(&self, restarts: bool) -> Result<(), BackendError> {
        self.call(Op::ShutDown, if restarts { "to restart" } else { "for good" }, |state| {
            state.releases.boot(&state.now.wall);
            Ok(())
        })
        .await
    }
}

#[async_trait]
impl Interfaces for Machine {
    async fn list(&self) -> Result<Vec<Interface>, BackendError> {
        self.call(Op::ListInterfaces, "", |state| {
            let fixed = state.address_on_trial().unwrap_or(&state.computer.fixed).clone();
            let (is_fixed, name_servers) = (fixed.is_some(), Vec::new());
            let assigned = FixedAddress {
                address: "192.168.1.10/24".into(),
                gateway: "192.168.1.1".into(),
                name_servers,
            };
            let used = fixed.unwrap_or(assigned);
            let (name, name_servers) = (INTERFACE.into(), used.name_servers().to_vec());
            let (address, gateway) = (Some(used.address), Some(used.gateway));
            Ok(vec![Interface { name, address, gateway, name_servers, is_fixed, can_change: true }])
        })
        .await
    }

    /// Controllers only compare the answer, so it comes without delay.
    async fn resolver(&self) -> Result<Resolver, BackendError> {
        self.check_reachable(Backend::Disk)?;
        Ok(self.read_state(State::resolver))
    }

    async fn inspect_trial(&self, uid: &str) -> Result<Trial, BackendError> {
        self.call(Op::InspectTrial, "", |state| Ok(state.trial(uid))).await
    }

    async fn begin_trial(&self, uid: &str, change: &NetworkChangeSpec) -> Result<(), BackendError> {
        self.call(Op::BeginTrial, &change.interface, |state| {
            let end = Timestamp::from_second(state.now.wall.0.as_second() + i64::from(change.trial_seconds));
            let trial = match state.trial(uid) {
                Trial::NotBegun if state.address_on_trial().is_some() => return Err(other_trial()),
                Trial::NotBegun if change.interface == INTERFACE => {
                    Trial::Running { ends_at: end.unwrap_or_default() }
                }
                Trial::NotBegun => Trial::Reverted(format!("No program manages {}", change.interface)),
                _ => return Ok(()),
            };
            state.computer.trials.insert(uid.to_owned(), (trial, change.fixed.clone()));
            Ok(())
        })
        .await
    }

    async fn keep(&self, uid: &str) -> Result<(), BackendError> {
        self.call(Op::KeepTrial, "", |state| {
            state.end_trial(uid, Trial::Kept);
            (state.trial(uid) == Trial::Kept).then_some(()).ok_or_else(not_on_trial)
        })
        .await
    }

    async fn revert(&self, uid: &str) -> Result<(), BackendError> {
        self.call(Op::RevertTrial, "", |state| {
            state.end_trial(uid, Trial::Reverted(NOT_CONFIRMED.into()));
            Ok(())
        })
        .await
    }
}

#[async_trait]
impl Dlna for Machine {
    async fn inspect(&self, spec: &MediaServerSpec) -> Result<DlnaState, BackendError> {
        self.call(Op::InspectDlna, "", |State { computer, .. }| {
            Ok(match &computer.media {
                _ if !computer.has_minidlna => DlnaState::NotInstalled,
                None => DlnaState::Stopped,
                Some(running) if running == spec => DlnaState::Current,
                Some(_) => DlnaState::Outdated,
            })
        })
        .await
    }

    async fn install(&self) -> Result<(), BackendError> {
        self.call(Op::InstallDlna, "", |state| Ok(std::mem::replace(&mut state.computer.has_minidlna, true)))
            .await
            .map(drop)
    }

    async fn start(&self, spec: &MediaServerSpec) -> Result<(), BackendError> {
        self.call(Op::StartDlna, "", |state| Ok(state.computer.media.replace(spec.clone()))).await.map(drop)
    }

    async fn stop(&self) -> Result<(), BackendError> {
        self.call(Op::StopDlna, "", |state| Ok(state.computer.media.take())).await.map(drop)
    }
}
