//! Transfers that add and delete only the backups of this installation, and keep at least what was approved.
//!
//! The time of a snapshot is that of the agent's clock, so the server cannot make periods pass faster.

use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::transfers::{Lane, Transfer, Work};
use hearth_backends::{BackendError, Transfers};
use hearth_kinds::backup_target::Retention;

use crate::approvals::Approvals;

pub(crate) struct GuardedTransfers {
    pub(crate) inner: Arc<dyn Transfers>,
    pub(crate) approvals: Approvals,
}

impl GuardedTransfers {
    /// Returns the approved `keep` of the target.
    fn check_homes(&self, uid: &str, homes: &[&String]) -> Result<Retention, BackendError> {
        let pruning = self.approvals.find_pruning(uid);
        let own = pruning.filter(|it| homes.iter().all(|home| it.home.as_ref() == Some(*home)));
        let message = "the target is not approved for the backups of this installation";
        own.map(|it| it.keep).ok_or_else(|| BackendError::Rejected(message.into()))
    }
}

#[async_trait]
impl Transfers for GuardedTransfers {
    async fn run(&self, lane: Lane, work: &Work) -> Result<Transfer, BackendError> {
        let (target, home) = match work {
            Work::Prune { target, series, keep, removes_waste } => {
                let approved =
                    self.check_homes(&target.uid, &Vec::from_iter(series.iter().map(|it| &it.home)))?;
                let (target, series, keep) = (target.clone(), series.clone(), keep.at_least(approved));
                let limited = Work::Prune { target, series, keep, removes_waste: *removes_waste };
                return self.inner.run(lane, &limited).await;
            }
            // Under the name of another installation, it would push out the backups of that one.
            Work::Upload { target, label, .. } => (target, &label.home),
            Work::Survey { target, home, .. } | Work::Salvage { target, home } => (target, home),
            _ => return self.inner.run(lane, work).await,
        };
        self.check_homes(&target.uid, &[home])?;
        self.inner.run(lane, work).await
    }

    async fn cancel(&self, lane: Lane) -> Result<(), BackendError> {
        self.inner.cancel(lane).await
    }
}

#[cfg(test)]
mod tests;
