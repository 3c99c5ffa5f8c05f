//! Tells users about health issues, through their NotificationChannels.
//!
//! [`due`] decides what was not sent to a channel yet, [`message`] puts that into words, and [`deliver`] sends it.
//! What was delivered is in the channel's status, so a restart repeats nothing. It is also kept in memory, so a store that
//! cannot be written repeats nothing either. Only a crash between a delivery and its record repeats a message, with the
//! same ID.
//!
//! While the server is down, the agent notifies the admins: [`outages`] gives it their channels, and it runs [`sender`].

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use hearth_agent_client::outages::channels::Verdicts;
use hearth_controllers::apps::mail_server;
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::{
    HOUSEHOLD, HealthIssue, MailServerSpec, NotificationChannel, NotificationChannelStatus, SYSTEM, User,
};
use hearth_meta::labels::RECONCILE_REQUESTED_AT;
use hearth_meta::{CommonStatus, Reason, Summary, Text, Time, Timestamp};
use k8s_openapi::jiff::tz::TimeZone;
use kube::ResourceExt;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use crate::auth::active_user::ActiveUser;
use crate::auth::sign_in::links::DashboardAddress;
use crate::health::Issues;
use crate::machine::MachineAccess;

mod advice;
mod deliver;
mod due;
mod grace;
mod message;
mod outages;
pub(crate) mod sender;

use deliver::{ChannelSecrets, Reach};
use due::{Audience, Notice};
use message::Message;

const TICK: Duration = Duration::from_secs(5);
const FIRST_RETRY: Duration = Duration::from_secs(15);
const MAX_RETRY: Duration = Duration::from_mins(15);
/// More notices than this become one message.
const MAX_SEPARATE: usize = 3;
/// Between two tests in one namespace, so that the button is no way to flood somebody.
pub(crate) const TEST_INTERVAL: Duration = Duration::from_secs(2);

/// Receives each message as JSON in a simulation, instead of the channel's server, or returns why it can't.
pub type Outbox = Arc<dyn Fn(serde_json::Value) -> Result<(), String> + Send + Sync>;

/// Clones share their state.
#[derive(Clone)]
pub struct Notifier {
    store: Store,
    issues: Issues,
    machine: MachineAccess,
    time_zone: TimeZone,
    state: Arc<Mutex<State>>,
    pub(crate) outbox: Option<Outbox>,
    agent_copy: Arc<tokio::sync::Mutex<outages::AgentCopy>>,
}

#[derive(Default)]
struct State {
    /// By the UID of the channel.
    channels: BTreeMap<String, Progress>,
    /// On the monotonic clock, by namespace.
    tested_at: BTreeMap<String, Duration>,
    /// The results of tests that `channels` doesn't have yet, by the UID of the channel.
    test_results: BTreeMap<String, Result<(), String>>,
    /// Whether each channel reports outages.
    outages: Verdicts,
}

#[derive(Clone, Default)]
struct Progress {
    status: NotificationChannelStatus,
    failure: Option<String>,
    failures: u32,
    /// The channel's settings at the last attempt, and the time of the next one. Other settings are tried at once.
    wait: Option<(String, Duration)>,
}

pub(crate) enum TestOutcome {
    Delivered,
    Failed(String),
    TooSoon,
}

impl Notifier {
    pub(crate) fn new(store: Store, issues: Issues, machine: MachineAccess, time_zone: TimeZone) -> Self {
        Self {
            store,
            issues,
            machine,
            time_zone,
            state: Arc::default(),
            outbox: None,
            agent_copy: Arc::default(),
        }
    }

    pub(crate) async fn run(self, stop: CancellationToken) {
        tokio::join!(self.serve_channels(&stop), self.keep_agent_copy(&stop));
    }

    /// Each channel has a task of its own, so that one whose server hangs delays no other.
    async fn serve_channels(&self, stop: &CancellationToken) {
        let (mut tasks, mut busy) = (JoinSet::new(), BTreeMap::new());
        while stop.run_until_cancelled(self.store.clock().sleep(TICK)).await.is_some() {
            while let Some(ended) = tasks.try_join_next_with_id() {
                busy.remove(&ended.map_or_else(|error| error.id(), |(id, ())| id));
            }
            self.lock().channels.retain(|uid, _| self.store.by_uid(uid).is_some());
            self.lock().test_results.retain(|uid, _| self.store.by_uid(uid).is_some());
            for channel in self.store.list(&Query::of::<NotificationChannel>()).items {
                if busy.values().all(|uid| uid != channel.uid()) {
                    let (notifier, uid) = (self.clone(), channel.uid().to_owned());
                    busy.insert(tasks.spawn(async move { notifier.serve(&channel).await }).id(), uid);
                }
            }
        }
        // A message on its way must be recorded, or the next start would repeat it.
        self.store.clock().timeout(TICK, tasks.join_all()).await;
    }

    /// Sends a message as every other is sent, but also in quiet hours.
    pub(crate) async fn test(&self, channel: &NotificationChannel) -> TestOutcome {
        if !self.wait_for_test_turn(channel.namespace().unwrap_or_default()).await {
            return TestOutcome::TooSoon;
        }
        let result = self.send(channel, &Message::test(self.store.clock().now())).await;
        self.record_test(channel, result.clone()).await;
        result.map_or_else(TestOutcome::Failed, |()| TestOutcome::Delivered)
    }

    /// A test counts like any other delivery. Its result is in the status before the caller gets it.
    async fn record_test(&self, channel: &NotificationChannel, result: Result<(), String>) {
        let Some(object) = channel.uid().and_then(|uid| self.store.by_uid(&uid)) else { return };
        let common = common_status(result.as_ref().err().map(String::as_str), &object);
        self.lock().test_results.insert(object.uid().to_owned(), result);
        let before = object.status_of::<NotificationChannel>().cloned().unwrap_or_default();
        let status = serde_json::json!(NotificationChannelStatus { common, ..before });
        if let Err(error) = self.store.update_status(&object.key(), object.uid(), status).await {
            tracing::debug!(%error, name = object.name(), "cannot save the status of a channel");
        }
    }

    fn take_test_result(&self, channel: &NotificationChannel, progress: &mut Progress) {
        let result = self.lock().test_results.remove(&channel.uid().unwrap_or_default());
        if result.is_some() {
            let pause = progress.note(result, channel);
            progress.wait =
                pause.map(|pause| (self.settings_of(channel), self.store.clock().elapsed() + pause));
        }
    }

    /// Sends a mail with the settings that apps get.
    pub(crate) async fn test_mail_server(&self, server: &MailServerSpec, recipient: &str) -> TestOutcome {
        let password = match mail_server::read_password(&self.store, server) {
            Ok(password) => password,
            Err(problem) => return TestOutcome::Failed(problem.to_string()),
        };
        if !self.wait_for_test_turn(SYSTEM.to_owned()).await {
            return TestOutcome::TooSoon;
        }
        let (message, link) = (Message::mail_server_test(self.store.clock().now()), self.link_to("settings"));
        let sent = deliver::deliver_mail((server, password), recipient, &message, &link).await;
        sent.map_or_else(TestOutcome::Failed, |()| TestOutcome::Delivered)
    }

    /// A test that follows another too closely waits. Returns `false` if a test in this namespace is waiting already.
    async fn wait_for_test_turn(&self, namespace: String) -> bool {
        let wait = {
            let (elapsed, mut state) = (self.store.clock().elapsed(), self.lock());
            state.tested_at.retain(|_, at| elapsed < *at + TEST_INTERVAL);
            let wait = match state.tested_at.get(&namespace) {
                None => Duration::ZERO,
                Some(last) if *last > elapsed => return false,
                Some(last) => (*last + TEST_INTERVAL).saturating_sub(elapsed),
            };
            state.tested_at.insert(namespace, elapsed + wait);
            wait
        };
        if !wait.is_zero() {
            self.store.clock().sleep(wait).await;
        }
        true
    }

    async fn serve(&self, object: &Object) {
        let Ok(channel) = object.typed::<NotificationChannel>() else { return };
        let known = self.lock().channels.get(object.uid()).cloned();
        let mut progress = known.unwrap_or_else(|| {
            let status = channel.status.clone().unwrap_or_default();
            let failure = status
                .common
                .message
                .clone()
                .filter(|_| status.common.reason == Some(Reason::DeliveryFailed));
            Progress { status, failure: failure.map(String::from), ..Progress::default() }
        });
        self.take_test_result(&channel, &mut progress);
        let settings = self.settings_of(&channel);
        let is_waiting =
            |(tried, until): &(String, Duration)| *tried == settings && self.store.clock().elapsed() < *until;
        if !progress.wait.as_ref().is_some_and(is_waiting) {
            let result = Box::pin(self.send_due(&channel, &mut progress)).await;
            let pause = progress.note(result, &channel);
            progress.wait = pause.map(|pause| (settings, self.store.clock().elapsed() + pause));
        }
        // A test may have ended during the delivery.
        self.take_test_result(&channel, &mut progress);
        // A missing Secret must show before the first issue fails to arrive.
        let unusable = deliver::resolve(&channel, &self.find_secrets(&channel)).err();
        progress.status.common = common_status(unusable.as_deref().or(progress.failure.as_deref()), object);
        if let Some(coverage) = self.find_coverage(object.uid()) {
            progress.status.outages = Some(coverage);
        }
        let status = serde_json::json!(progress.status);
        self.lock().channels.insert(object.uid().to_owned(), progress);
        if !object.has_status(&status)
            && let Err(error) = self.store.update_status(&object.key(), object.uid(), status).await
        {
            tracing::debug!(%error, name = object.name(), "cannot save the status of a channel");
        }
    }

    /// `None` if there was nothing to send.
    async fn send_due(
        &self,
        channel: &NotificationChannel,
        progress: &mut Progress,
    ) -> Option<Result<(), String>> {
        let Some(audience) = self.audience_of(channel) else { return Some(Ok(())) };
        let now = self.store.clock().now();
        let (mut issues, local) = (self.issues.list(&self.store), now.to_zoned(self.time_zone.clone()));
        // Dropping an issue that was already reported would announce it as resolved.
        issues.retain(|issue| {
            !self.is_in_grace_period(issue, now)
                || progress.status.reported.iter().any(|reported| reported.name == issue.name_any())
        });
        if channel.spec.destination.heartbeat.is_some() {
            let is_well = due::is_well(channel, &issues, audience);
            return if is_well { Some(self.send(channel, &Message::test(now)).await) } else { None };
        }
        let notices = due::notices(channel, &progress.status.reported, &issues, audience, &local);
        if notices.is_empty() && progress.failure.is_some() && !due::is_quiet(channel, &local) {
            return Some(self.send(channel, &Message::recovery(now)).await);
        }
        for batch in notices.chunks(if notices.len() > MAX_SEPARATE { notices.len() } else { 1 }) {
            if let Err(failure) = self.send(channel, &Message::of(batch, &self.time_zone)).await {
                return Some(Err(failure));
            }
            batch.iter().for_each(|notice: &Notice| notice.record_in(&mut progress.status.reported));
            progress.status.last_sent_at = Some(Time(now));
        }
        (!notices.is_empty()).then_some(Ok(()))
    }

    fn is_in_grace_period(&self, issue: &HealthIssue, now: Timestamp) -> bool {
        let Some(status) = &issue.status else { return false };
        let subject = status.subject.as_ref().and_then(|subject| {
            self.store.get(&Key::new(
                &subject.kind,
                subject.namespace.clone().unwrap_or_default(),
                &subject.name,
            ))
        });
        grace::is_held(
            status,
            subject.and_then(|subject| Some(subject.metadata.creation_timestamp.as_ref()?.0)),
            now,
        )
    }

    async fn send(&self, channel: &NotificationChannel, message: &Message) -> Result<(), String> {
        if let Some(outbox) = &self.outbox {
            return outbox(serde_json::json!(message));
        }
        let (reach, page) = match self.audience_of(channel) {
            Some(Audience::Admin) => (Reach::Anywhere, "health"),
            _ => (Reach::Internet { own: self.machine.addresses.list() }, ""),
        };
        let (resolved, link) = (deliver::resolve(channel, &self.find_secrets(channel))?, self.link_to(page));
        deliver::deliver(&resolved, &reach, message, &link).await
    }

    fn link_to(&self, page: &str) -> String {
        let MachineAccess { addresses, http_port, https_port, .. } = &self.machine;
        let dashboard = DashboardAddress::of_proxy(&self.store, addresses.clone(), *http_port, *https_port);
        format!("{}/{page}", dashboard.url_by_name(&self.store).unwrap_or_else(|| dashboard.url()))
    }

    /// `None` while the user is disabled.
    fn audience_of(&self, channel: &NotificationChannel) -> Option<Audience> {
        let namespace = channel.namespace().unwrap_or_default();
        let is_admin = match self.store.get(&Key::of::<User>("", &namespace)) {
            Some(user) => ActiveUser::new(user)?.is_admin(),
            None => namespace == HOUSEHOLD,
        };
        Some(if is_admin { Audience::Admin } else { Audience::Member })
    }

    fn find_secrets(&self, channel: &NotificationChannel) -> ChannelSecrets {
        let find = |name: &String| {
            self.store.get(&Key::of::<hearth_kinds::core::Secret>(channel.namespace()?, name))
        };
        let url_secret = channel.spec.destination.web_address().and_then(|it| it.url_secret.as_ref());
        ChannelSecrets {
            credentials: channel.spec.credentials.as_ref().and_then(find),
            url: url_secret.and_then(find),
        }
    }

    /// Changes with the spec, with the credentials, and when a user asks for another attempt.
    fn settings_of(&self, channel: &NotificationChannel) -> String {
        let ChannelSecrets { credentials, url } = self.find_secrets(channel);
        let secret = [credentials, url].map(|secret| secret.map(|secret| secret.resource_version()));
        format!(
            "{:?}",
            (channel.metadata.generation, secret, channel.annotations().get(RECONCILE_REQUESTED_AT))
        )
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Progress {
    /// Returns the time until the next attempt, if that has to wait.
    fn note(
        &mut self,
        result: Option<Result<(), String>>,
        channel: &NotificationChannel,
    ) -> Option<Duration> {
        let heartbeat = channel.spec.destination.heartbeat.as_ref();
        let interval = heartbeat.map(|it| Duration::from_mins(it.every_minutes.unsigned_abs().into()));
        self.failure = result?.err();
        if self.failure.is_none() {
            self.failures = 0;
            return interval;
        }
        let pause = FIRST_RETRY.saturating_mul(2_u32.saturating_pow(self.failures));
        self.failures = self.failures.saturating_add(1);
        Some(pause.min(interval.unwrap_or(MAX_RETRY)))
    }
}

/// A channel that is not Ready is a root cause like any other, and so becomes an issue.
fn common_status(failure: Option<&str>, channel: &Object) -> CommonStatus {
    let (summary, reason) = match failure {
        Some(_) => (Summary::Degraded, Reason::DeliveryFailed),
        None => (Summary::Ready, Reason::InSync),
    };
    CommonStatus {
        observed_generation: channel.metadata.generation,
        summary: Some(summary),
        reason: Some(reason),
        message: failure.map(Text::detail),
        ..CommonStatus::default()
    }
}
