//! [`Uplink`] with `upnpc` and `natpmpc` for the router, and STUN for the view from the internet.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, UdpSocket};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::uplink::{ObservedUplink, Purpose, UplinkAnswers, UplinkWatch};
use hearth_backends::{BackendError, Uplink};
use hearth_kinds::line::{LineFacts, is_public};

use crate::base::blocking::run_blocking;

mod router;
mod stun;

/// A router that has restarted has forgotten the port, and may have a new address.
const INTERVAL: Duration = Duration::from_mins(3);
/// Name servers that do not answer take longer than a client waits.
const ASK_TIMEOUT: Duration = Duration::from_secs(25);

#[derive(Clone, Default)]
pub struct LinuxUplink {
    /// Indexed by [`Purpose`].
    watches: [Questions; 2],
    /// Requests take turns, so that many of them do not start many programs.
    turn: Arc<tokio::sync::Mutex<()>>,
}

#[derive(Clone, Default)]
struct Questions {
    latest: Arc<Mutex<Option<ObservedUplink>>>,
    watcher: Arc<Mutex<Option<Watcher>>>,
}

/// The thread ends when its sender is dropped.
type Watcher = (mpsc::Sender<()>, JoinHandle<()>);

/// The address that the kernel would send from. Connecting a UDP socket only looks up the route, and sends nothing.
fn find_source(unspecified: IpAddr, destination: IpAddr) -> Option<IpAddr> {
    let socket = UdpSocket::bind((unspecified, 0)).ok()?;
    socket.connect((destination, 9)).ok()?;
    Some(socket.local_addr().ok()?.ip())
}

fn gather_facts(router: Option<router::Router>, stun_servers: &[String]) -> LineFacts {
    let mut facts = LineFacts { router_address: router.map(|router| router.address), ..LineFacts::default() };
    // The addresses for documentation take the default route.
    let (ipv4, ipv6) = (Ipv4Addr::new(192, 0, 2, 1), Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, 1));
    if let Some(IpAddr::V4(address)) = find_source(Ipv4Addr::UNSPECIFIED.into(), ipv4.into()) {
        facts.own_address = Some(address);
    }
    if let Some(IpAddr::V6(address)) = find_source(Ipv6Addr::UNSPECIFIED.into(), ipv6.into()) {
        facts.ipv6_address = matches!(address.segments(), [0x2000..=0x3fff, ..]).then_some(address);
    }
    if !facts.router_address.is_some_and(is_public) {
        facts.seen_address = stun_servers.iter().find_map(|server| stun::ask(server));
        facts.is_seen_over_ipv6 = facts.seen_address.is_none()
            && facts.ipv6_address.is_some()
            && stun_servers.iter().any(|server| stun::answers_over_ipv6(server));
    }
    facts
}

impl Questions {
    fn publish(&self, latest: Option<ObservedUplink>) {
        *self.latest.lock().unwrap_or_else(PoisonError::into_inner) = latest;
    }

    fn keep_asking(&self, watch: &UplinkWatch, stop: &mpsc::Receiver<()>) {
        let mut forwarded = None;
        loop {
            let router = router::Router::find();
            let granted = router.zip(watch.forward).filter(|(router, (port, to))| router.forward(*port, *to));
            forwarded = granted.or(forwarded);
            let facts = gather_facts(router, &watch.stun_servers);
            let answers = UplinkAnswers { facts, is_forwarded: granted.is_some() };
            self.publish(Some(ObservedUplink { watch: watch.clone(), answers: Some(answers) }));
            if stop.recv_timeout(INTERVAL) != Err(RecvTimeoutError::Timeout) {
                return forwarded.into_iter().for_each(|(router, (port, _))| router.release(port));
            }
        }
    }

    fn replace(&self, watch: Option<UplinkWatch>) -> std::io::Result<()> {
        let mut watcher = self.watcher.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((sender, thread)) = watcher.take() {
            drop(sender);
            drop(thread.join());
        }
        self.publish(watch.clone().map(|watch| ObservedUplink { watch, answers: None }));
        let (Some(watch), this, (sender, stop)) = (watch, self.clone(), mpsc::channel()) else {
            return Ok(());
        };
        let thread =
            std::thread::Builder::new().name("uplink".into()).spawn(move || this.keep_asking(&watch, &stop));
        *watcher = Some((sender, thread.inspect_err(|_| self.publish(None))?));
        Ok(())
    }
}

#[async_trait]
impl Uplink for LinuxUplink {
    async fn latest(&self, purpose: Purpose) -> Result<Option<ObservedUplink>, BackendError> {
        Ok(self.watches[purpose as usize].latest.lock().unwrap_or_else(PoisonError::into_inner).clone())
    }

    async fn watch(&self, purpose: Purpose, watch: Option<&UplinkWatch>) -> Result<(), BackendError> {
        let (this, watch) = (self.watches[purpose as usize].clone(), watch.cloned());
        let failed = |error| BackendError::Failed(format!("cannot start a thread: {error}"));
        run_blocking(move || this.replace(watch).map_err(failed)).await
    }

    async fn ask(&self, stun_servers: &[String]) -> Result<LineFacts, BackendError> {
        let stun_servers = stun_servers.to_vec();
        let asking = async {
            let turn = self.turn.clone().lock_owned().await;
            run_blocking(move || {
                let facts = gather_facts(router::Router::find(), &stun_servers);
                drop(turn);
                Ok(facts)
            })
            .await
        };
        tokio::time::timeout(ASK_TIMEOUT, asking).await.unwrap_or_else(|_| {
            let message = "the router and the internet have not answered in time; check the connection";
            Err(BackendError::Unavailable(message.into()))
        })
    }
}
