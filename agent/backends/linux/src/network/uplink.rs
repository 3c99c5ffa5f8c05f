//! [`Uplink`] with `upnpc` and `natpmpc` for the router, and STUN for the view from the internet.

use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::uplink::{ObservedUplink, Purpose, UplinkAnswers, UplinkWatch};
use hearth_backends::{BackendError, Uplink};

use crate::base::blocking::run_blocking;

mod router;
mod stun;

/// A router that has restarted has forgotten the port, and may have a new address.
const INTERVAL: Duration = Duration::from_mins(3);

/// Indexed by [`Purpose`].
#[derive(Clone, Default)]
pub struct LinuxUplink([Questions; 2]);

#[derive(Clone, Default)]
struct Questions {
    latest: Arc<Mutex<Option<ObservedUplink>>>,
    watcher: Arc<Mutex<Option<Watcher>>>,
}

/// The thread ends when its sender is dropped.
type Watcher = (mpsc::Sender<()>, JoinHandle<()>);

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
            let router_address = router.map(|router| router.address);
            let mut answers =
                UplinkAnswers { router_address, seen_address: None, is_forwarded: granted.is_some() };
            if answers.public_address().is_none() {
                answers.seen_address = watch.stun_servers.iter().find_map(|server| stun::ask(server));
            }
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
        Ok(self.0[purpose as usize].latest.lock().unwrap_or_else(PoisonError::into_inner).clone())
    }

    async fn watch(&self, purpose: Purpose, watch: Option<&UplinkWatch>) -> Result<(), BackendError> {
        let (this, watch) = (self.0[purpose as usize].clone(), watch.cloned());
        let failed = |error| BackendError::Failed(format!("cannot start a thread: {error}"));
        run_blocking(move || this.replace(watch).map_err(failed)).await
    }
}
