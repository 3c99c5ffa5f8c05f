//! Notifies the admins' channels when Docker or the server has been down for five minutes, and again on recovery.
//!
//! The server keeps the agent's copy of the [`channels`] up to date. [`timer`] decides when an outage begins and ends, and
//! [`ledger`] which channel still needs a message. [`reach`] opens the connection, over which a sandbox sends fixed text.
//! Only a crash between a delivery and its record repeats a message, with the same ID.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures::{StreamExt, stream};
use hearth_agent_client::outages::channels::{Alert, Channel, SendRequest};
use hearth_engine::private_file;
use hearth_linux::system::host::{TIME_ZONES, time_zone};
use hearth_linux::system::outage_sender;
use hearth_meta::Timestamp;
use k8s_openapi::jiff::tz::TimeZone;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::CancellationToken;

use super::{Observation, observe};
use crate::config::proxy_data;
use crate::{Agent, Config, probe, upgrade};

pub(crate) mod channels;
mod ledger;
mod reach;
#[cfg(test)]
mod tests;
mod timer;

use ledger::Ledger;
use timer::{Health, Timer, Transition};

const TICK: Duration = Duration::from_secs(10);
/// The most that one observation counts for, since nothing is known about the time in between.
const MAX_STEP: Duration = Duration::from_secs(60);
/// How long a stopping agent waits for a delivery. If it isn't recorded, the next start repeats it.
const STOP_GRACE: Duration = Duration::from_secs(10);
/// Each delivery holds one of the agent's few blocking threads.
const MAX_PARALLEL: usize = 4;
/// In the agent's directory.
const LEDGER_FILE: &str = "outage-alerts.json";
/// In the runtime directory, so that the count survives a restart of the agent, and starts at zero after a boot.
const TIMER_FILE: &str = "outage-timer.json";

pub(crate) async fn run(agent: Arc<Agent>, stop: CancellationToken) {
    let config = &agent.config;
    let (ledger_file, timer_file) = (config.agent_dir().join(LEDGER_FILE), config.run_dir.join(TIMER_FILE));
    let (mut ledger, mut timer): (Ledger, Timer) = (load(&ledger_file), load(&timer_file));
    let (started, mut observed_at) = (Instant::now(), Instant::now());
    while stop.run_until_cancelled(sleep(TICK)).await.is_some() {
        let Some(health) = stop.run_until_cancelled(Box::pin(observe_health(config))).await else { return };
        let step = std::mem::replace(&mut observed_at, Instant::now()).elapsed().min(MAX_STEP);
        let (old_ledger, old_downtime) = (ledger.clone(), timer.downtime());
        match timer.advance(health, step, ledger.is_open()) {
            Some(Transition::Began(cause)) => {
                ledger.begin(cause, Timestamp::now().checked_sub(timer.downtime()).unwrap_or_default());
            }
            Some(Transition::Ended) => ledger.end(),
            None => {}
        }
        let channels = agent.outage_channels.list();
        let due = ledger.find_due(&channels, health, started.elapsed(), local_minute);
        if ledger != old_ledger {
            save(&ledger_file, &ledger);
        }
        if timer.downtime() != old_downtime {
            save(&timer_file, &timer);
        }
        let deliveries = async {
            let attempts = stream::iter(due).map(|(uid, alert)| attempt(agent.clone(), uid, alert));
            let mut results = attempts.buffer_unordered(MAX_PARALLEL);
            while let Some((uid, is_delivered)) = results.next().await {
                ledger.record(&uid, is_delivered, started.elapsed());
                save(&ledger_file, &ledger);
            }
        };
        let stopping = async {
            stop.cancelled().await;
            sleep(STOP_GRACE).await;
        };
        tokio::select! {
            () = Box::pin(deliveries) => {}
            () = stopping => {}
        }
    }
}

/// A server that accepts connections but doesn't respond is down too.
async fn observe_health(config: &Config) -> Health {
    // On a full disk, the server only has its socket behind the proxy. The status page never responds with 200.
    let (socket, proxy_sockets) =
        (config.server_dir().join("hearth.sock"), proxy_data(&config.data_dir).join("run"));
    if probe::status_without_link(&socket, "/livez").await == Some(200)
        || probe::status_in_directory(&proxy_sockets, "api.sock", "/livez").await == Some(200)
    {
        return Health::Up;
    }
    let cause = match timeout(TICK, observe(config, true)).await {
        Ok(Observation::Down(cause)) => Some(cause),
        Ok(Observation::ServerRuns | Observation::Unknown) | Err(_) => None,
    };
    let is_on_trial = upgrade::is_on_trial(&config.data_dir).unwrap_or(false);
    Health::Down { cause, is_updating: is_on_trial || outage_sender::is_installing_packages().await }
}

/// Returns the UID, and whether the message was delivered. The log names neither the channel's host nor its URL.
async fn attempt(agent: Arc<Agent>, uid: String, alert: Alert) -> (String, bool) {
    // The channel may have been removed while other deliveries ran.
    let Some(channel) = agent.outage_channels.find(&uid) else { return (uid, false) };
    let result = Box::pin(send(&agent, &uid, channel, alert)).await;
    match &result {
        Ok(()) => tracing::info!(channel = %uid, is_over = alert.is_over, "sent an outage notification"),
        Err(error) => tracing::warn!(channel = %uid, %error, "cannot send an outage notification"),
    }
    (uid, result.is_ok())
}

async fn send(agent: &Agent, uid: &str, channel: Channel, alert: Alert) -> anyhow::Result<()> {
    let stream = reach::connect(&channel, agent.outage_channels.known_addresses(uid)).await?;
    let request = serde_json::to_string(&SendRequest { channel, alert })?;
    Ok(outage_sender::send(std::env::current_exe()?, request, stream).await?)
}

/// Minutes since midnight in the machine's time zone.
fn local_minute() -> u32 {
    let zone = time_zone().and_then(|name| {
        let rules = std::fs::read(Path::new(TIME_ZONES).join(&name)).unwrap_or_default();
        TimeZone::tzif(&name, &rules).or_else(|_| TimeZone::posix(&name)).ok()
    });
    let now = Timestamp::now().to_zoned(zone.unwrap_or(TimeZone::UTC));
    u32::from(now.hour().unsigned_abs()) * 60 + u32::from(now.minute().unsigned_abs())
}

/// A damaged file must not keep the agent from starting. The server sends its channels again.
fn load<T: DeserializeOwned + Default>(path: &Path) -> T {
    let parsed = std::fs::read(path).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?));
    parsed.unwrap_or_else(|error: io::Error| {
        if error.kind() != io::ErrorKind::NotFound {
            // The error's message could quote a credential.
            tracing::warn!(path = %path.display(), error = %error.kind(), "ignoring an unreadable file");
        }
        T::default()
    })
}

/// The state is also in memory, so a disk that can't be written repeats nothing while the agent runs.
fn save(path: &Path, state: &impl Serialize) {
    if let Err(error) = write(path, state) {
        tracing::warn!(path = %path.display(), %error, "cannot save the state of outage notifications");
    }
}

fn write(path: &Path, state: &impl Serialize) -> io::Result<()> {
    private_file::write(path, &serde_json::to_vec(state)?)
}
