//! Gives the agent a copy of the admins' channels, so that it can report that Docker or the server is down, and finds out
//! whether each channel is able to.

use std::collections::BTreeSet;
use std::time::Duration;

use hearth_agent_client::outages::channels::{CHANNELS_PATH, Channel, Channels, Verdicts};
use hearth_engine::Query;
use hearth_kinds::domain::alias;
use hearth_kinds::notification_channel::{
    MAX_OUTAGE_CHANNELS, OUTAGE_SEVERITY, OutageCoverage, OutageReason,
};
use hearth_kinds::{Domain, NotificationChannel, Route};
use kube::ResourceExt;
use tokio_util::sync::CancellationToken;

use super::due::Audience;
use super::{Notifier, TICK, deliver};

/// Unchanged channels are checked again, since their addresses and the machine can change.
const RECHECK_INTERVAL: Duration = Duration::from_mins(5);
const RETRY_INTERVAL: Duration = Duration::from_secs(15);
/// How long a test waits for the agent, which may be waiting for DNS.
const TEST_TIMEOUT: Duration = Duration::from_secs(5);

/// What the server knows about the agent's copy.
#[derive(Default)]
pub(super) struct AgentCopy {
    /// The channels that the agent accepted last, and its verdicts.
    accepted: Channels,
    verdicts: Verdicts,
    /// The channels of the last attempt, and the monotonic time of the next one. Other channels are sent at once.
    wait: Option<(Channels, Duration)>,
}

impl Notifier {
    pub(super) async fn keep_agent_copy(&self, stop: &CancellationToken) {
        while stop.run_until_cancelled(Box::pin(self.update_agent_copy())).await.is_some() {
            stop.run_until_cancelled(self.store.clock().sleep(TICK)).await;
        }
    }

    /// Whether a channel reports outages with its current settings. `None` if the agent takes too long to check.
    pub(crate) async fn check_outages(&self, channel: &NotificationChannel) -> Option<OutageCoverage> {
        self.store.clock().timeout(TEST_TIMEOUT, Box::pin(self.update_agent_copy())).await?;
        self.find_coverage(&channel.uid()?)
    }

    pub(super) fn find_coverage(&self, uid: &str) -> Option<OutageCoverage> {
        self.lock().outages.get(uid).copied().map(OutageCoverage::from)
    }

    async fn update_agent_copy(&self) {
        let mut copy = self.agent_copy.lock().await;
        let (channels, mut verdicts) = self.select_for_outages();
        let now = self.store.clock().elapsed();
        let is_waiting = copy.wait.as_ref().is_some_and(|(tried, until)| *tried == channels && now < *until);
        // A restored or replaced database changes nothing on the machine until an admin has accepted it.
        if let Some(agent) = &self.machine.agent
            && !is_waiting
            && self.store.observe_only().is_none()
        {
            // If this call is cancelled, the agent may have either version.
            copy.wait = None;
            let pause = match agent.post::<Channels, Verdicts>(CHANNELS_PATH, &channels).await {
                Ok(checked) => {
                    copy.accepted = channels.clone();
                    copy.verdicts = checked;
                    RECHECK_INTERVAL
                }
                Err(error) => {
                    tracing::debug!(%error, "cannot give the notification channels to the agent");
                    RETRY_INTERVAL
                }
            };
            copy.wait = Some((channels.clone(), now + pause));
        }
        for (uid, channel) in channels {
            let reason = match copy.verdicts.get(&uid) {
                Some(reason) if copy.accepted.get(&uid) == Some(&channel) => *reason,
                _ if channel.destination.heartbeat.is_some() => OutageReason::ReportedByHeartbeat,
                _ if self.machine.agent.is_none() => OutageReason::NoAgent,
                _ => OutageReason::AgentUnavailable,
            };
            verdicts.insert(uid, reason);
        }
        self.lock().outages = verdicts;
    }

    /// Returns the channels for the agent, and why each other channel is left out.
    fn select_for_outages(&self) -> (Channels, Verdicts) {
        let (mut channels, mut verdicts) = (Channels::new(), Verdicts::new());
        let objects = self.store.list(&Query::of::<NotificationChannel>()).items;
        let own_hosts = if objects.is_empty() { BTreeSet::new() } else { self.list_own_hosts() };
        for object in objects {
            let Ok(channel) = object.typed::<NotificationChannel>() else { continue };
            let reason = match self.copy_for_agent(&channel, &own_hosts) {
                Ok(_) if channels.len() >= MAX_OUTAGE_CHANNELS => OutageReason::TooManyChannels,
                Ok(copy) => {
                    channels.insert(object.uid().to_owned(), copy);
                    continue;
                }
                Err(reason) => reason,
            };
            verdicts.insert(object.uid().to_owned(), reason);
        }
        (channels, verdicts)
    }

    fn copy_for_agent(
        &self,
        channel: &NotificationChannel,
        own_hosts: &BTreeSet<String>,
    ) -> Result<Channel, OutageReason> {
        if self.audience_of(channel) != Some(Audience::Admin) || channel.metadata.deletion_timestamp.is_some()
        {
            return Err(OutageReason::AdminsOnly);
        }
        if channel.spec.minimum_severity > OUTAGE_SEVERITY && channel.spec.destination.heartbeat.is_none() {
            return Err(OutageReason::BelowMinimumSeverity);
        }
        let copy = deliver::resolve(channel, &self.find_secrets(channel)).ok();
        let uid = channel.uid().unwrap_or_default();
        let copy = copy.filter(|copy| copy.is_valid(&uid)).ok_or(OutageReason::InvalidSettings)?;
        if copy.endpoint().is_some_and(|(host, _)| own_hosts.contains(host.trim_end_matches('.'))) {
            return Err(OutageReason::OnThisServer);
        }
        Ok(copy)
    }

    /// The hostnames that the reverse proxy serves. A public one resolves to the router or a relay, so the agent can't
    /// tell from its IP address that it leads back here.
    fn list_own_hosts(&self) -> BTreeSet<String> {
        let domains = self.store.list(&Query::of::<Domain>()).items;
        let mut hosts = BTreeSet::new();
        for route in self.store.list(&Query::of::<Route>()).items {
            let Some(spec) = route.spec_of::<Route>() else { continue };
            for host in &spec.hosts {
                hosts.extend(
                    domains.iter().filter_map(|domain| alias(host, &domain.spec_of::<Domain>()?.name)),
                );
                hosts.insert(host.clone());
            }
        }
        hosts
    }
}
