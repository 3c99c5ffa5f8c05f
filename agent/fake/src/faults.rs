//! Faults that tests and the simulation can set.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use hearth_backends::BackendError;

use crate::machine::Machine;
use crate::rewrites::Rewrites;
use crate::state::State;

/// Defines the enum together with the list of all its values.
macro_rules! ops {
    ($($op:ident)*) => {
        /// A backend call.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Op {
            $($op,)*
        }

        impl Op {
            pub const ALL: &[Self] = &[$(Self::$op),*];
        }
    };
}

ops! {
    ListContainers
    InspectContainer
    CreateContainer
    StartContainer
    StopContainer
    RemoveContainer
    ReadLogs
    ReadUsage
    ReadEngineInfo
    ListNetworks
    InspectNetwork
    CreateNetwork
    RemoveNetwork
    ConnectNetwork
    DisconnectNetwork
    InspectImage
    PullImage
    FindNewerImage
    FindRunUser
    RemoveImage
    Subscribe
    ReadProxy
    ResetProxy
    WriteProxy
    ReadShares
    WriteShare
    RemoveShare
    InspectDataDir
    CreateDataDir
    SetDataDirPermissions
    RemoveDataDir
    ListDataDirs
    SaveFiles
    LoadFiles
    RemoveFiles
    FindMountedFiles
    WriteMountedFiles
    RemoveMountedFiles
    ReadPackage
    AdoptDataDir
    ListInstances
    InspectAccount
    WriteAccount
    MeasureData
    ListSnapshots
    InspectSnapshot
    CreateSnapshot
    RestoreSnapshot
    RemoveSnapshot
}

/// A part of the machine that can become unreachable on its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Backend {
    /// Containers, networks, images and events.
    Engine,
    Proxy,
    /// Data directories, instance files and accounts.
    Disk,
}

impl Op {
    /// The part of the machine that executes this call.
    pub fn backend(self) -> Backend {
        match self {
            Self::ReadProxy | Self::ResetProxy | Self::WriteProxy => Backend::Proxy,
            Self::InspectDataDir
            | Self::CreateDataDir
            | Self::SetDataDirPermissions
            | Self::RemoveDataDir
            | Self::ListDataDirs
            | Self::ReadShares
            | Self::WriteShare
            | Self::RemoveShare
            | Self::SaveFiles
            | Self::LoadFiles
            | Self::RemoveFiles
            | Self::FindMountedFiles
            | Self::WriteMountedFiles
            | Self::RemoveMountedFiles
            | Self::AdoptDataDir
            | Self::ListInstances
            | Self::InspectAccount
            | Self::WriteAccount
            | Self::MeasureData
            | Self::ListSnapshots
            | Self::InspectSnapshot
            | Self::CreateSnapshot
            | Self::RestoreSnapshot
            | Self::RemoveSnapshot
            | Self::ReadPackage => Backend::Disk,
            _ => Backend::Engine,
        }
    }

    /// The name under which a change is counted; `None` for calls that only read.
    pub fn write_name(self) -> Option<&'static str> {
        match self {
            Self::CreateContainer => Some("create container"),
            Self::StartContainer => Some("start container"),
            Self::StopContainer => Some("stop container"),
            Self::RemoveContainer => Some("remove container"),
            Self::CreateNetwork => Some("create network"),
            Self::RemoveNetwork => Some("remove network"),
            Self::ConnectNetwork => Some("connect network"),
            Self::DisconnectNetwork => Some("disconnect network"),
            Self::PullImage => Some("pull image"),
            Self::RemoveImage => Some("remove image"),
            Self::ResetProxy => Some("reset proxy"),
            Self::WriteProxy => Some("write proxy"),
            Self::WriteShare => Some("write share"),
            Self::RemoveShare => Some("remove share"),
            Self::CreateDataDir => Some("create data directory"),
            Self::SetDataDirPermissions => Some("set data directory permissions"),
            Self::RemoveDataDir => Some("remove data directory"),
            Self::CreateSnapshot => Some("create snapshot"),
            Self::RestoreSnapshot => Some("restore snapshot"),
            Self::RemoveSnapshot => Some("remove snapshot"),
            Self::SaveFiles => Some("save files"),
            Self::RemoveFiles => Some("remove files"),
            Self::WriteMountedFiles => Some("write mounted files"),
            Self::RemoveMountedFiles => Some("remove mounted files"),
            Self::WriteAccount => Some("write account"),
            Self::AdoptDataDir => Some("adopt data directory"),
            _ => None,
        }
    }

    fn delay(self, latency: &Latency) -> Duration {
        match self {
            Self::StartContainer => latency.start,
            Self::PullImage | Self::Subscribe => Duration::ZERO,
            _ if self.write_name().is_some() => latency.write,
            _ => latency.read,
        }
    }
}

/// How long calls take on the machine's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Latency {
    /// Calls that only read.
    pub read: Duration,
    /// Calls that change something, but for the two below.
    pub write: Duration,
    pub start: Duration,
    /// Each of the steps of a pull.
    pub pull_step: Duration,
}

impl Latency {
    /// All calls return at once.
    pub const NONE: Self = Self {
        read: Duration::ZERO,
        write: Duration::ZERO,
        start: Duration::ZERO,
        pull_step: Duration::ZERO,
    };
}

impl Default for Latency {
    /// Slightly faster than a real Docker.
    fn default() -> Self {
        Self {
            read: Duration::from_millis(2),
            write: Duration::from_millis(15),
            start: Duration::from_millis(150),
            pull_step: Duration::from_millis(100),
        }
    }
}

/// All faults that are currently set.
#[derive(Clone, Default)]
pub(crate) struct Faults {
    next: BTreeMap<Op, VecDeque<PlannedResult>>,
    hung: BTreeSet<Op>,
    unreachable: BTreeSet<Backend>,
    pub(crate) latency: Latency,
    /// The number of calls that were made to hang.
    pub(crate) hung_calls: usize,
    pub(crate) drops_events: bool,
    pub(crate) rewrites: Rewrites,
    pub(crate) returns_empty: bool,
    /// The state that is returned instead of the current one.
    pub(crate) stale_state: Option<Box<State>>,
}

#[derive(Clone)]
enum PlannedResult {
    Normal,
    /// The call has no effect and returns this error.
    Error(BackendError),
    /// The call takes effect, but its response may get lost.
    Executed(Delivery),
    /// The call has no effect and never returns.
    NeverExecuted,
}

/// What happens to the response of an executed call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Delivery {
    Delivered,
    Lost,
    Never,
}

/// How long a call has to wait.
pub(crate) enum Delay {
    Blocked,
    For(Duration),
}

impl Faults {
    pub(crate) fn delay_of(&self, op: Op) -> Delay {
        if self.hung.contains(&op) { Delay::Blocked } else { Delay::For(op.delay(&self.latency)) }
    }

    pub(crate) fn is_unreachable(&self, backend: Backend) -> bool {
        self.unreachable.contains(&backend)
    }

    /// Takes the planned result of this call; `None` if it has no effect and never returns.
    pub(crate) fn take_result(&mut self, op: Op) -> Result<Option<Delivery>, BackendError> {
        if self.is_unreachable(op.backend()) {
            return Err(BackendError::Unavailable("no response: connection refused".into()));
        }
        match self.next.get_mut(&op).and_then(VecDeque::pop_front) {
            Some(PlannedResult::Error(error)) => Err(error),
            Some(PlannedResult::Executed(delivery)) => Ok(Some(delivery)),
            Some(PlannedResult::NeverExecuted) => Ok(None),
            Some(PlannedResult::Normal) | None => Ok(Some(Delivery::Delivered)),
        }
    }
}

impl Machine {
    /// Makes the next call of `op` fail without any effect. Several errors are returned one after the other.
    pub fn fail_next(&self, op: Op, error: BackendError) {
        self.with_faults(|faults| faults.next.entry(op).or_default().push_back(PlannedResult::Error(error)));
    }

    /// The next call of `op` takes effect, but returns [`BackendError::Unavailable`].
    pub fn lose_next_response(&self, op: Op) {
        let lost = PlannedResult::Executed(Delivery::Lost);
        self.with_faults(|faults| faults.next.entry(op).or_default().push_back(lost));
    }

    /// After `skipped` more calls of `op`, one has no effect and never returns. A test can then kill the server as if it
    /// had died just before the call.
    pub fn hang_before(&self, op: Op, skipped: usize) {
        self.stop_at(op, skipped, PlannedResult::NeverExecuted);
    }

    /// After `skipped` more calls of `op`, one takes effect and never returns. A test can then kill the server as if it had
    /// died just after the call.
    pub fn hang_after(&self, op: Op, skipped: usize) {
        self.stop_at(op, skipped, PlannedResult::Executed(Delivery::Never));
    }

    fn stop_at(&self, op: Op, skipped: usize, planned_result: PlannedResult) {
        self.with_faults(|faults| {
            let next = faults.next.entry(op).or_default();
            next.extend(std::iter::repeat_with(|| PlannedResult::Normal).take(skipped));
            next.push_back(planned_result);
        });
    }

    /// The number of calls that hang because of [`Machine::hang_before`] and [`Machine::hang_after`].
    pub fn hung_calls(&self) -> usize {
        self.with_faults(|faults| faults.hung_calls)
    }

    /// Removes all planned results of later calls.
    pub fn clear_planned_faults(&self) {
        self.with_faults(|faults| faults.next.clear());
    }

    /// Makes calls of `op` wait until [`Machine::release`].
    pub fn hang(&self, op: Op) {
        self.with_faults(|faults| faults.hung.insert(op));
    }

    /// Lets waiting and later calls of `op` continue.
    pub fn release(&self, op: Op) {
        self.with_faults(|faults| faults.hung.remove(&op));
    }

    /// Makes the whole machine unreachable and ends its event streams. Containers keep running.
    pub fn set_unreachable(&self, enabled: bool) {
        for backend in [Backend::Engine, Backend::Proxy, Backend::Disk] {
            self.set_backend_unreachable(backend, enabled);
        }
    }

    /// Makes one part of the machine unreachable.
    pub fn set_backend_unreachable(&self, backend: Backend, enabled: bool) {
        self.with_faults(|faults| {
            if enabled { faults.unreachable.insert(backend) } else { faults.unreachable.remove(&backend) }
        });
        if enabled && backend == Backend::Engine {
            self.end_event_streams();
        }
    }

    /// Makes reads of containers, networks and images return the state as of now, despite later changes.
    pub fn set_stale_reads(&self, enabled: bool) {
        let now = enabled.then(|| Box::new(self.snapshot()));
        self.with_faults(|faults| faults.stale_state = now);
    }

    /// Makes reads of containers, networks and images return nothing, like an engine that has not loaded its state yet.
    pub fn set_empty_reads(&self, enabled: bool) {
        self.with_faults(|faults| faults.returns_empty = enabled);
    }

    /// Drops events. Events that were dropped are never delivered.
    pub fn set_events_dropped(&self, enabled: bool) {
        self.with_faults(|faults| faults.drops_events = enabled);
    }

    pub fn set_latency(&self, latency: Latency) {
        self.with_faults(|faults| faults.latency = latency);
    }
}
