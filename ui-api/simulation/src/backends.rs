//! The backends of the fake machine, with every call held back by the scheduler before and after it is
//! carried out.

use std::any::Any;
use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use futures::StreamExt;
use futures::stream::{self, BoxStream};
use hearth_backends::archive::Archive;
use hearth_backends::containers::{
    EngineInfo, ListedContainer, LogLine, LogOptions, NetworkAttachment, NewContainer, ObservedContainer,
    Usage,
};
use hearth_backends::images::{ObservedImage, PullProgress, RegistryCredentials, RunUser};
use hearth_backends::networks::{ListedNetwork, NewNetwork, ObservedNetwork, UsedRange};
use hearth_backends::proxy::{Listeners, ObservedProxy, ProxyRoute};
use hearth_backends::shares::{Connection, ObservedShares, ShareConfig};
use hearth_backends::volumes::{DataDir, DataDirState, ListedDataDir, MountedFiles};
use hearth_backends::{BackendError, Containers, Events, Images, Networks, Proxy, Shares, Volumes};
use hearth_engine::{Clock, ManualClock};
use hearth_fake::{Machine, Op};
use hearth_kinds::container::ExitCause;
use hearth_server::serve::wiring::Backends;
use tokio::sync::mpsc;

use super::scheduler::{EventResult, Fault, Operation, Scheduler};

mod accounts;
mod snapshots;

/// Replies that are kept for each read, to return a stale one.
const KEPT_REPLIES: usize = 16;

/// The latest replies by call, oldest first.
type Replies = BTreeMap<(Op, String), VecDeque<Box<dyn Any + Send>>>;

#[derive(Clone)]
pub struct ScheduledBackends {
    machine: Machine,
    scheduler: Scheduler,
    clock: ManualClock,
    replies: Arc<Mutex<Replies>>,
}

/// A reply that can be falsified.
trait Falsifiable: Clone + Send + 'static {
    /// The reply if nothing existed; `None` if there is no such reply.
    fn empty(&self) -> Option<Self>;
    /// The reply with only every second item.
    fn partial(&self) -> Option<Self> {
        None
    }
}

impl<T: Clone + Send + 'static> Falsifiable for Vec<T> {
    fn empty(&self) -> Option<Self> {
        Some(Vec::new())
    }

    fn partial(&self) -> Option<Self> {
        Some(self.iter().step_by(2).cloned().collect())
    }
}

impl<T: Clone + Send + 'static> Falsifiable for Option<T> {
    fn empty(&self) -> Option<Self> {
        Some(None)
    }
}

impl Falsifiable for DataDirState {
    fn empty(&self) -> Option<Self> {
        Some(Self::Absent)
    }
}

impl Falsifiable for bool {
    fn empty(&self) -> Option<Self> {
        None
    }
}

impl Falsifiable for ObservedShares {
    fn empty(&self) -> Option<Self> {
        None
    }
}

impl Falsifiable for ObservedProxy {
    fn empty(&self) -> Option<Self> {
        None
    }
}

impl<K: Clone + Send + 'static, V: Clone + Send + 'static> Falsifiable for BTreeMap<K, V> {
    fn empty(&self) -> Option<Self> {
        None
    }
}

impl ScheduledBackends {
    /// All backends of a machine.
    pub fn backends(machine: &Machine, scheduler: &Scheduler, clock: &ManualClock) -> Backends {
        let backends = Arc::new(Self {
            machine: machine.clone(),
            scheduler: scheduler.clone(),
            clock: clock.clone(),
            replies: Arc::default(),
        });
        Backends {
            containers: backends.clone(),
            networks: backends.clone(),
            images: backends.clone(),
            events: backends.clone(),
            proxy: backends.clone(),
            shares: backends.clone(),
            accounts: backends.clone(),
            snapshots: backends.clone(),
            volumes: backends,
            // No controller depends on the order of their answers.
            file_systems: Arc::new(machine.clone()),
            folders: Arc::new(machine.clone()),
            host: Arc::new(machine.clone()),
            probes: Arc::new(machine.clone()),
            host_config: Some(Arc::new(machine.clone())),
            perimeter: Some(Arc::new(machine.clone())),
            names: Arc::new(machine.clone()),
        }
    }

    /// A call that changes the machine.
    async fn write_call<T: Send>(
        &self,
        op: Op,
        target: String,
        call: impl Future<Output = Result<T, BackendError>> + Send,
    ) -> Result<T, BackendError> {
        let fault = self.before(op, &target).await?;
        let reply = call.await;
        self.scheduler.wait(Operation::Reply(op, target)).await;
        if fault == Fault::ReplyLost { Err(reply_lost()) } else { reply }
    }

    /// A call that only reads.
    async fn read_call<T: Falsifiable>(
        &self,
        op: Op,
        target: String,
        call: impl Future<Output = Result<T, BackendError>> + Send,
    ) -> Result<T, BackendError> {
        let fault = self.before(op, &target).await?;
        let reply = call.await.map(|observed| self.falsified(op, &target, observed, &fault));
        self.scheduler.wait(Operation::Reply(op, target)).await;
        if fault == Fault::ReplyLost { Err(reply_lost()) } else { reply }
    }

    /// Waits until the call is released.
    async fn before(&self, op: Op, target: &str) -> Result<Fault, BackendError> {
        let fault = self.scheduler.wait(Operation::Call(op, target.to_owned())).await;
        match &fault {
            Fault::Error(error) => return Err(error.clone()),
            Fault::Timeout(time) => {
                self.clock.sleep(*time).await;
                return Err(BackendError::Unavailable("the call timed out".into()));
            }
            Fault::Slow(time) => self.clock.sleep(*time).await,
            _ => {}
        }
        Ok(fault)
    }

    fn falsified<T: Falsifiable>(&self, op: Op, target: &str, observed: T, fault: &Fault) -> T {
        let mut replies = self.replies.lock().unwrap_or_else(PoisonError::into_inner);
        let replies = replies.entry((op, target.to_owned())).or_default();
        replies.push_back(Box::new(observed.clone()));
        if replies.len() > KEPT_REPLIES {
            replies.pop_front();
        }
        let falsified = match fault {
            Fault::Stale(reads) => {
                let at = replies.len().saturating_sub(reads + 1);
                replies.get(at).and_then(|reply| reply.downcast_ref::<T>()).cloned()
            }
            Fault::Empty => observed.empty(),
            Fault::Partial => observed.partial(),
            _ => None,
        };
        falsified.unwrap_or(observed)
    }
}

fn reply_lost() -> BackendError {
    BackendError::Unavailable("the reply was lost".into())
}

#[async_trait]
impl Containers for ScheduledBackends {
    async fn list(&self) -> Result<Vec<ListedContainer>, BackendError> {
        self.read_call(Op::ListContainers, String::new(), Containers::list(&self.machine)).await
    }

    async fn inspect(&self, name: &str) -> Result<Option<ObservedContainer>, BackendError> {
        self.read_call(Op::InspectContainer, name.to_owned(), Containers::inspect(&self.machine, name)).await
    }

    async fn create(&self, spec: &NewContainer) -> Result<String, BackendError> {
        let call = Containers::create(&self.machine, spec);
        self.write_call(Op::CreateContainer, spec.name.clone(), call).await
    }

    async fn start(&self, id: &str) -> Result<(), BackendError> {
        self.write_call(Op::StartContainer, self.machine.name_of(id), self.machine.start(id)).await
    }

    async fn stop(&self, id: &str, grace: Duration) -> Result<(), BackendError> {
        self.write_call(Op::StopContainer, self.machine.name_of(id), self.machine.stop(id, grace)).await
    }

    async fn remove(&self, id: &str) -> Result<(), BackendError> {
        let call = Containers::remove(&self.machine, id);
        self.write_call(Op::RemoveContainer, self.machine.name_of(id), call).await
    }

    async fn logs(
        &self,
        id: &str,
        options: &LogOptions,
    ) -> Result<BoxStream<'static, Result<LogLine, BackendError>>, BackendError> {
        // Only users read logs, so no controller depends on their order.
        self.machine.logs(id, options).await
    }

    async fn usage(&self, id: &str) -> Result<Option<Usage>, BackendError> {
        self.machine.usage(id).await
    }

    async fn engine_info(&self) -> Result<EngineInfo, BackendError> {
        self.machine.engine_info().await
    }
}

#[async_trait]
impl Networks for ScheduledBackends {
    async fn list(&self) -> Result<Vec<ListedNetwork>, BackendError> {
        self.read_call(Op::ListNetworks, String::new(), Networks::list(&self.machine)).await
    }

    async fn inspect(&self, name: &str) -> Result<Option<ObservedNetwork>, BackendError> {
        self.read_call(Op::InspectNetwork, name.to_owned(), Networks::inspect(&self.machine, name)).await
    }

    async fn used_ranges(&self) -> Result<Vec<UsedRange>, BackendError> {
        self.read_call(Op::ListNetworks, "ranges".to_owned(), Networks::used_ranges(&self.machine)).await
    }

    async fn create(&self, spec: &NewNetwork) -> Result<String, BackendError> {
        let call = Networks::create(&self.machine, spec);
        self.write_call(Op::CreateNetwork, spec.name.clone(), call).await
    }

    async fn remove(&self, id: &str) -> Result<(), BackendError> {
        self.write_call(Op::RemoveNetwork, self.machine.name_of(id), Networks::remove(&self.machine, id))
            .await
    }

    async fn connect(&self, network: &NetworkAttachment, container: &str) -> Result<(), BackendError> {
        let target = format!("{} {}", network.name, self.machine.name_of(container));
        self.write_call(Op::ConnectNetwork, target, self.machine.connect(network, container)).await
    }

    async fn disconnect(&self, network: &str, container: &str) -> Result<(), BackendError> {
        let target = format!("{network} {}", self.machine.name_of(container));
        let call = Networks::disconnect(&self.machine, network, container);
        self.write_call(Op::DisconnectNetwork, target, call).await
    }
}

#[async_trait]
impl Images for ScheduledBackends {
    async fn inspect(&self, reference: &str) -> Result<Option<ObservedImage>, BackendError> {
        self.read_call(Op::InspectImage, reference.to_owned(), Images::inspect(&self.machine, reference))
            .await
    }

    async fn pull(
        &self,
        reference: &str,
        credentials: Option<&RegistryCredentials>,
        progress: &(dyn Fn(PullProgress) + Send + Sync),
    ) -> Result<(), BackendError> {
        self.write_call(
            Op::PullImage,
            reference.to_owned(),
            self.machine.pull(reference, credentials, progress),
        )
        .await
    }

    async fn find_newer(
        &self,
        reference: &str,
        current: &str,
        credentials: Option<&RegistryCredentials>,
    ) -> Result<Option<String>, BackendError> {
        let call = self.machine.find_newer(reference, current, credentials);
        self.read_call(Op::FindNewerImage, reference.to_owned(), call).await
    }

    async fn is_published(
        &self,
        reference: &str,
        digest: &str,
        credentials: Option<&RegistryCredentials>,
    ) -> Result<bool, BackendError> {
        let call = self.machine.is_published(reference, digest, credentials);
        self.read_call(Op::FindNewerImage, digest.to_owned(), call).await
    }

    async fn run_user(&self, reference: &str, user: Option<&str>) -> Result<Option<RunUser>, BackendError> {
        self.read_call(Op::FindRunUser, reference.to_owned(), self.machine.run_user(reference, user)).await
    }

    async fn read_directory(&self, image_id: &str, path: &str) -> Result<Option<Archive>, BackendError> {
        // An image never changes, so the order of this call does not matter.
        self.machine.read_directory(image_id, path).await
    }

    async fn remove(&self, reference: &str) -> Result<(), BackendError> {
        self.write_call(Op::RemoveImage, reference.to_owned(), Images::remove(&self.machine, reference)).await
    }
}

#[async_trait]
impl Shares for ScheduledBackends {
    async fn read(&self) -> Result<ObservedShares, BackendError> {
        self.read_call(Op::ReadShares, String::new(), Shares::read(&self.machine)).await
    }

    async fn write(&self, name: &str, share: &ShareConfig) -> Result<(), BackendError> {
        self.write_call(Op::WriteShare, name.into(), Shares::write(&self.machine, name, share)).await
    }

    async fn remove(&self, name: &str, uid: &str) -> Result<(), BackendError> {
        self.write_call(Op::RemoveShare, name.into(), Shares::remove(&self.machine, name, uid)).await
    }

    async fn list_connections(&self) -> Result<Vec<Connection>, BackendError> {
        self.machine.list_connections().await
    }
}

#[async_trait]
impl Proxy for ScheduledBackends {
    async fn read(&self) -> Result<ObservedProxy, BackendError> {
        self.read_call(Op::ReadProxy, String::new(), Proxy::read(&self.machine)).await
    }

    async fn find_taken_ports(&self, ports: &[u16]) -> Result<Vec<u16>, BackendError> {
        self.machine.find_taken_ports(ports).await
    }

    async fn reset(&self, routes: &[ProxyRoute], listeners: &Listeners) -> Result<(), BackendError> {
        self.write_call(Op::ResetProxy, String::new(), self.machine.reset(routes, listeners)).await
    }

    async fn write(
        &self,
        routes: &[ProxyRoute],
        listeners: &Listeners,
        tag: &str,
    ) -> Result<(), BackendError> {
        self.write_call(Op::WriteProxy, String::new(), Proxy::write(&self.machine, routes, listeners, tag))
            .await
    }
}

fn target_of(data_dir: &DataDir) -> String {
    format!("{}/{}", data_dir.instance, data_dir.path)
}

#[async_trait]
impl Volumes for ScheduledBackends {
    async fn inspect(&self, data_dir: &DataDir) -> Result<DataDirState, BackendError> {
        self.read_call(Op::InspectDataDir, target_of(data_dir), Volumes::inspect(&self.machine, data_dir))
            .await
    }

    async fn create(
        &self,
        data_dir: &DataDir,
        marker: &str,
        owner: Option<(u32, u32)>,
        mode: Option<u32>,
        content: Option<Archive>,
    ) -> Result<(), BackendError> {
        self.write_call(
            Op::CreateDataDir,
            target_of(data_dir),
            Volumes::create(&self.machine, data_dir, marker, owner, mode, content),
        )
        .await
    }

    async fn set_permissions(
        &self,
        data_dir: &DataDir,
        marker: &str,
        owner: Option<(u32, u32)>,
        mode: Option<u32>,
    ) -> Result<(), BackendError> {
        self.write_call(
            Op::SetDataDirPermissions,
            target_of(data_dir),
            self.machine.set_permissions(data_dir, marker, owner, mode),
        )
        .await
    }

    async fn remove(&self, data_dir: &DataDir, marker: &str) -> Result<(), BackendError> {
        self.write_call(
            Op::RemoveDataDir,
            target_of(data_dir),
            Volumes::remove(&self.machine, data_dir, marker),
        )
        .await
    }

    async fn list(&self) -> Result<Vec<ListedDataDir>, BackendError> {
        self.read_call(Op::ListDataDirs, String::new(), Volumes::list(&self.machine)).await
    }

    async fn save_files(
        &self,
        instance: &str,
        files: &BTreeMap<String, Vec<u8>>,
    ) -> Result<(), BackendError> {
        self.write_call(Op::SaveFiles, instance.to_owned(), self.machine.save_files(instance, files)).await
    }

    async fn load_files(&self, instance: &str) -> Result<Option<BTreeMap<String, Vec<u8>>>, BackendError> {
        self.read_call(Op::LoadFiles, instance.to_owned(), self.machine.load_files(instance)).await
    }

    async fn remove_files(&self, instance: &str) -> Result<(), BackendError> {
        self.write_call(Op::RemoveFiles, instance.to_owned(), self.machine.remove_files(instance)).await
    }

    async fn adopt(&self, data_dir: &DataDir, from: Option<&str>, to: &str) -> Result<(), BackendError> {
        self.write_call(Op::AdoptDataDir, target_of(data_dir), self.machine.adopt(data_dir, from, to)).await
    }

    async fn list_instances(&self) -> Result<Vec<String>, BackendError> {
        self.read_call(Op::ListInstances, String::new(), self.machine.list_instances()).await
    }

    async fn find_mounted_files(&self, files: &MountedFiles) -> Result<Option<Vec<String>>, BackendError> {
        // Whether any files exist is a separate question, so its stale replies are kept apart.
        let suffix = if files.files.is_empty() { " at all" } else { "" };
        let target = format!("{}/{}{suffix}", files.instance, files.container);
        self.read_call(Op::FindMountedFiles, target, self.machine.find_mounted_files(files)).await
    }

    async fn write_mounted_files(&self, files: &MountedFiles) -> Result<Vec<String>, BackendError> {
        let target = format!("{}/{}", files.instance, files.container);
        self.write_call(Op::WriteMountedFiles, target, self.machine.write_mounted_files(files)).await
    }

    async fn remove_mounted_files(&self, instance: &str, container: &str) -> Result<(), BackendError> {
        let target = format!("{instance}/{container}");
        self.write_call(
            Op::RemoveMountedFiles,
            target,
            self.machine.remove_mounted_files(instance, container),
        )
        .await
    }

    async fn read_package(&self, path: &str) -> Result<BTreeMap<String, Vec<u8>>, BackendError> {
        self.read_call(Op::ReadPackage, path.to_owned(), self.machine.read_package(path)).await
    }
}

/// Forwards events of the machine to one subscriber, in the order in which the scheduler releases them.
struct Listener {
    id: u64,
    scheduler: Scheduler,
    machine: Option<BoxStream<'static, EventResult>>,
    sender: mpsc::UnboundedSender<EventResult>,
    released: mpsc::UnboundedReceiver<EventResult>,
}

#[async_trait]
impl Events for ScheduledBackends {
    fn subscribe(&self) -> BoxStream<'static, EventResult> {
        let (sender, released) = mpsc::unbounded_channel();
        let (id, scheduler) = (self.scheduler.new_listener(), self.scheduler.clone());
        let machine = Some(self.machine.subscribe());
        stream::unfold(Listener { id, scheduler, machine, sender, released }, next).boxed()
    }

    async fn exit_cause(&self, container: &ObservedContainer) -> Result<ExitCause, BackendError> {
        self.machine.exit_cause(container).await
    }
}

async fn next(mut listener: Listener) -> Option<(EventResult, Listener)> {
    loop {
        let Some(machine) = &mut listener.machine else {
            return listener.released.recv().await.map(|event| (event, listener));
        };
        tokio::select! { biased;
            event = listener.released.recv() => return event.map(|event| (event, listener)),
            event = machine.next() => match event {
                Some(event) => listener.scheduler.send(listener.id, listener.sender.clone(), event),
                None => listener.machine = None,
            },
        }
    }
}
