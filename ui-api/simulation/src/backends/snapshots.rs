//! Scheduled calls of [`Snapshots`].

use async_trait::async_trait;
use hearth_backends::snapshots::{Creation, Estimate, NewSnapshot, SnapshotId, SnapshotState};
use hearth_backends::{BackendError, Snapshots};
use hearth_fake::Op;

use super::{Falsifiable, ScheduledBackends};

impl Falsifiable for Estimate {
    fn empty(&self) -> Option<Self> {
        None
    }
}

#[async_trait]
impl Snapshots for ScheduledBackends {
    async fn measure(&self, instance: &str, paths: &[String]) -> Result<Estimate, BackendError> {
        self.read_call(Op::MeasureData, instance.into(), self.machine.measure(instance, paths)).await
    }

    async fn create(&self, new: &NewSnapshot) -> Result<Creation, BackendError> {
        let op = if new.restore_from.is_some() { Op::RestoreSnapshot } else { Op::CreateSnapshot };
        self.write_call(op, new.id.uid.clone(), self.machine.create(new)).await
    }

    async fn inspect(&self, id: &SnapshotId) -> Result<Option<SnapshotState>, BackendError> {
        self.read_call(Op::InspectSnapshot, id.uid.clone(), self.machine.inspect(id)).await
    }

    async fn list(&self) -> Result<Vec<(SnapshotId, SnapshotState)>, BackendError> {
        self.read_call(Op::ListSnapshots, String::new(), self.machine.list()).await
    }

    async fn cancel(&self, id: &SnapshotId) -> Result<(), BackendError> {
        self.write_call(Op::RemoveSnapshot, id.uid.clone(), self.machine.cancel(id)).await
    }

    async fn remove(&self, id: &SnapshotId) -> Result<(), BackendError> {
        self.write_call(Op::RemoveSnapshot, id.uid.clone(), self.machine.remove(id)).await
    }
}
