//! [`Names`] with Avahi.
//!
//! Each name has an entry group of its own, because a collision withdraws a whole group. Avahi allows a client 1,024
//! groups by default.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex as StdMutex, PoisonError};
use std::time::{Duration, Instant};

use async_trait::async_trait;
use futures::future::join_all;
use futures::stream::{self, BoxStream, StreamExt};
use hearth_backends::names::{ObservedNames, PublishedName};
use hearth_backends::{BackendError, Names};
use tokio::sync::{Mutex, watch};
use tokio::task::JoinSet;

use crate::avahi::{Client, GroupState, Signal, is_not_running};
use crate::lan::{self, AddressChanges, LanAddress};

pub(crate) const NOT_RUNNING: &str = "Avahi does not run on this machine; install it with `apt-get install avahi-daemon`, or start it \
                           with `systemctl start avahi-daemon`";

/// Avahi needs about a second to find out whether a name is free.
const PROBE_TIMEOUT: Duration = Duration::from_secs(10);
/// Afterwards the next reconcile tries again: the other device may be renamed meanwhile, and a conflict may be false, for
/// example if the machine has two interfaces to the same network.
const CONFLICT_RETRY: Duration = Duration::from_secs(60);
/// How often to look for an Avahi that was installed meanwhile.
const START_CHECK_INTERVAL: Duration = Duration::from_secs(30);
/// The first checks come sooner, because an Avahi that has just stopped is usually restarting.
const FIRST_START_CHECK: Duration = Duration::from_millis(500);

/// Publishes names with the Avahi of this machine.
#[derive(Clone)]
pub struct Avahi {
    inner: Arc<Inner>,
}

struct Inner {
    bus: Option<String>,
    session: Mutex<Option<Session>>,
    /// Whether there is a session. Also notified of each signal.
    is_connected: watch::Sender<bool>,
}

/// A connection to one run of Avahi, which keeps the names until the connection ends.
struct Session {
    client: Client,
    unique_bus_name: String,
    names: BTreeMap<String, Entry>,
    states: GroupStates,
    /// Stopped with the session.
    _signals: JoinSet<()>,
}

/// The latest state of each entry group, by path.
type GroupStates = Arc<StdMutex<BTreeMap<String, GroupState>>>;

enum Entry {
    Published {
        /// `None` while this machine has no address.
        group: Option<String>,
        addresses: Vec<LanAddress>,
    },
    Conflict {
        holder: Option<String>,
        since: Instant,
    },
}

impl Avahi {
    /// Connects to the D-Bus system bus when it is first used, or to another bus at this address.
    pub fn new(bus: Option<String>) -> Self {
        let inner = Inner { bus, session: Mutex::default(), is_connected: watch::Sender::new(false) };
        Self { inner: Arc::new(inner) }
    }

    /// The current session. Opens a new one, without names, if Avahi or the bus was restarted.
    async fn session<'a>(&self, slot: &'a mut Option<Session>) -> zbus::Result<&'a mut Session> {
        let is_current = match &*slot {
            Some(session) => session.is_current().await?,
            None => false,
        };
        if !is_current {
            *slot = None;
            let opened = Session::open(&self.inner).await;
            let is_open = opened.is_ok();
            self.inner.is_connected.send_if_modified(|before| std::mem::replace(before, is_open) != is_open);
            *slot = Some(opened?);
        }
        Ok(slot.as_mut().expect("the session is current or was just opened"))
    }
}

impl Session {
    async fn open(inner: &Arc<Inner>) -> zbus::Result<Self> {
        let client = Client::connect(inner.bus.as_deref()).await?;
        let mut received = client.signals().await?;
        let unique_bus_name = client.unique_bus_name().await?;
        let (states, mut signals) = (GroupStates::default(), JoinSet::new());
        signals.spawn({
            let (states, inner) = (states.clone(), Arc::downgrade(inner));
            async move {
                while let Some(signal) = received.next().await {
                    if let Signal::GroupChanged(path, state) = signal {
                        lock(&states).insert(path, state);
                    }
                    let Some(inner) = inner.upgrade() else { return };
                    inner.is_connected.send_modify(|_| ());
                }
            }
        });
        Ok(Self { client, unique_bus_name, names: BTreeMap::new(), states, _signals: signals })
    }

    /// Whether Avahi still has its names.
    async fn is_current(&self) -> zbus::Result<bool> {
        if self.client.is_closed() {
            return Ok(false);
        }
        match self.client.unique_bus_name().await {
            Ok(name) => Ok(name == self.unique_bus_name),
            Err(error) if is_not_running(&error) || self.client.is_closed() => Ok(false),
            Err(error) => Err(error),
        }
    }

    async fn publish(&mut self, host: &str, addresses: &[LanAddress]) -> zbus::Result<()> {
        self.withdraw(host).await;
        let group =
            if addresses.is_empty() { None } else { Some(self.client.add_group(host, addresses).await?) };
        let entry = Entry::Published { group, addresses: addresses.to_vec() };
        self.names.insert(host.to_owned(), entry);
        Ok(())
    }

    async fn withdraw(&mut self, host: &str) {
        if let Some(Entry::Published { group: Some(group), .. }) = self.names.remove(host) {
            self.client.remove_group(&group).await;
            lock(&self.states).remove(&group);
        }
    }

    /// The published names whose group is in this state. A new group is being registered.
    fn in_state(&self, state: GroupState) -> Vec<String> {
        let states = lock(&self.states);
        let has_state = |entry: &Entry| match entry {
            Entry::Published { group: Some(group), .. } => {
                states.get(group).copied().unwrap_or(GroupState::Registering) == state
            }
            _ => false,
        };
        self.names.iter().filter(|(_, entry)| has_state(entry)).map(|(host, _)| host.clone()).collect()
    }

    /// Withdraws the names that other devices have, and asks for the addresses of these devices.
    async fn record_conflicts(&mut self) {
        let hosts = self.in_state(GroupState::Collision);
        for host in &hosts {
            self.withdraw(host).await;
        }
        let holders = join_all(hosts.iter().map(|host| self.client.resolve(host))).await;
        for (host, holder) in hosts.into_iter().zip(holders) {
            self.names.insert(host, Entry::Conflict { holder: holder.ok(), since: Instant::now() });
        }
    }

    fn observed(&self, current: &[LanAddress]) -> BTreeMap<String, PublishedName> {
        let published = |entry: &Entry| match entry {
            Entry::Published { addresses, .. } => {
                // A record on an interface that no longer exists leads nowhere.
                PublishedName::Published(ips(addresses.iter().filter(|address| current.contains(address))))
            }
            Entry::Conflict { holder, .. } => PublishedName::Conflict { holder: holder.clone() },
        };
        self.names.iter().map(|(host, entry)| (host.clone(), published(entry))).collect()
    }
}

#[async_trait]
impl Names for Avahi {
    async fn read(&self) -> Result<ObservedNames, BackendError> {
        let addresses = lan_addresses()?;
        let mut slot = self.inner.session.lock().await;
        let session = match self.session(&mut slot).await {
            Ok(session) => session,
            // Names end with the connection, so without one nothing is published.
            Err(error) => {
                let problem = match is_not_running(&error) {
                    true => NOT_RUNNING.to_owned(),
                    false => format!("Avahi cannot be used: {error}"),
                };
                let addresses = ips(&addresses);
                return Ok(ObservedNames { problem: Some(problem), addresses, ..ObservedNames::default() });
            }
        };
        session.record_conflicts().await;
        session.names.retain(|_, entry| match entry {
            Entry::Conflict { since, .. } => since.elapsed() < CONFLICT_RETRY,
            Entry::Published { .. } => true,
        });
        let names = session.observed(&addresses);
        Ok(ObservedNames { problem: None, addresses: ips(&addresses), names })
    }

    async fn publish(&self, hosts: &[String]) -> Result<(), BackendError> {
        let addresses = lan_addresses()?;
        let mut slot = self.inner.session.lock().await;
        let session = self.session(&mut slot).await.map_err(|error| unavailable(&error))?;
        let mut changed = self.inner.is_connected.subscribe();
        for host in hosts {
            session.publish(host, &addresses).await.map_err(|error| failed(host, &error))?;
        }
        let probed = async {
            while !session.in_state(GroupState::Registering).is_empty() && changed.changed().await.is_ok() {}
        };
        // If it takes longer, the next read reports the names as published, and a conflict later.
        let _ = tokio::time::timeout(PROBE_TIMEOUT, probed).await;
        session.record_conflicts().await;
        let failed = session.in_state(GroupState::Failed);
        for host in &failed {
            session.withdraw(host).await;
        }
        match failed.is_empty() {
            true => Ok(()),
            false => Err(BackendError::Failed(format!("Avahi could not publish {}", failed.join(", ")))),
        }
    }

    async fn withdraw(&self, hosts: &[String]) -> Result<(), BackendError> {
        // Without a session there are no names.
        if let Some(session) = &mut *self.inner.session.lock().await {
            for host in hosts {
                session.withdraw(host).await;
            }
        }
        Ok(())
    }

    fn changes(&self) -> BoxStream<'static, ()> {
        let changes = Changes {
            avahi: self.clone(),
            signals: self.inner.is_connected.subscribe(),
            // Otherwise a new address is noticed by the next resync.
            address_changes: AddressChanges::subscribe().ok(),
            addresses: lan::addresses().unwrap_or_default(),
        };
        stream::unfold(changes, async |mut changes| {
            changes.next().await;
            Some(((), changes))
        })
        .boxed()
    }
}

struct Changes {
    avahi: Avahi,
    signals: watch::Receiver<bool>,
    address_changes: Option<AddressChanges>,
    addresses: Vec<LanAddress>,
}

impl Changes {
    async fn next(&mut self) {
        let mut delay = FIRST_START_CHECK;
        loop {
            let is_connected = *self.signals.borrow();
            tokio::select! {
                _ = self.signals.changed() => return,
                () = next_address_change(self.address_changes.as_ref()) => {
                    // Most changes concern the interfaces of containers.
                    let addresses = lan::addresses().unwrap_or_default();
                    if std::mem::replace(&mut self.addresses, addresses) != self.addresses {
                        return;
                    }
                }
                () = tokio::time::sleep(delay), if !is_connected => {
                    delay = START_CHECK_INTERVAL.min(delay * 2);
                    if self.avahi.read().await.is_ok_and(|observed| observed.problem.is_none()) {
                        return;
                    }
                }
            }
        }
    }
}

async fn next_address_change(changes: Option<&AddressChanges>) {
    match changes {
        Some(changes) if changes.next().await.is_ok() => {}
        _ => std::future::pending().await,
    }
}

fn ips<'a>(addresses: impl IntoIterator<Item = &'a LanAddress>) -> Vec<Ipv4Addr> {
    addresses.into_iter().map(|address| address.ip).collect()
}

fn lan_addresses() -> Result<Vec<LanAddress>, BackendError> {
    lan::addresses().map_err(|error| {
        BackendError::Unavailable(format!("cannot read the addresses of this machine: {error}"))
    })
}

fn lock(states: &GroupStates) -> std::sync::MutexGuard<'_, BTreeMap<String, GroupState>> {
    states.lock().unwrap_or_else(PoisonError::into_inner)
}

fn unavailable(error: &zbus::Error) -> BackendError {
    match is_not_running(error) {
        true => BackendError::Unavailable(NOT_RUNNING.to_owned()),
        false => BackendError::Unavailable(format!("Avahi does not answer: {error}")),
    }
}

fn failed(host: &str, error: &zbus::Error) -> BackendError {
    match error {
        zbus::Error::MethodError(..) => BackendError::Failed(format!("Avahi refused {host}: {error}")),
        _ => unavailable(error),
    }
}
