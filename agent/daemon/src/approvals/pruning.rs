//! What the agent may delete from an approved backup target.
//!
//! A `keep` that is raised becomes the new minimum by itself. Lowering it again needs an approval, since the agent cannot
//! tell an admin's second thoughts from a compromised server.

use hearth_engine::{Query, Store};
use hearth_kinds::BackupTarget;
use hearth_kinds::backup_target::Retention;
use hearth_meta::labels::LINEAGE;
use serde::{Deserialize, Serialize};

use super::Approvals;
use super::record::Record;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Pruning {
    /// The lineage of the store for which the target was approved. Only its backups are added and deleted.
    pub(crate) home: Option<String>,
    pub(crate) keep: Retention,
}

impl Approvals {
    /// `None` unless the target is approved. It does not write, so it also works on a full disk.
    pub(crate) fn find_pruning(&self, uid: &str) -> Option<Pruning> {
        let mut record = Record::clone(&self.record.read());
        record.follow_targets(&self.store);
        record.pruning.remove(uid)
    }
}

impl Record {
    /// A target whose place was approved without a `keep` adopts the one that it has.
    pub(super) fn follow_targets(&mut self, store: &Store) {
        let is_approved = |record: &Self, uid: &str| record.approved.iter().any(|grant| grant.uid == uid);
        let mut all = std::mem::take(&mut self.pruning);
        all.retain(|uid, _| is_approved(self, uid) || store.by_uid(uid).is_some());
        for copy in store.list(&Query::of::<BackupTarget>()).items {
            let Ok(BackupTarget { spec, .. }) = copy.typed() else { continue };
            let (uid, home) = (copy.uid(), copy.annotation(LINEAGE).map(str::to_owned));
            let pruning = match all.remove(uid) {
                Some(known) if known.home.is_some() && home.is_some() && known.home != home => {
                    self.approved.retain(|grant| grant.uid != uid);
                    continue;
                }
                // A restored home brings its own `keep`, and the server could as well name an approver.
                Some(known) if self.awaits_first_approver => {
                    Pruning { home: known.home.or(home), keep: spec.keep }
                }
                Some(known) => Pruning { home: known.home.or(home), keep: known.keep.at_least(spec.keep) },
                None if is_approved(self, uid) => Pruning { home, keep: spec.keep },
                None => continue,
            };
            all.insert(uid.to_owned(), pruning);
        }
        self.pruning = all;
    }
}
