//! [`DiskChecks`] of the fake machine. A repair takes no time, unless a test holds it.

use std::collections::BTreeMap;
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::disk_checks::{CheckReport, CheckState, CheckStep, Damage, DamagedFileSystem};
use hearth_backends::disks::DiskState;
use hearth_backends::{BackendError, DiskChecks};
use hearth_kinds::DiskCheckSpec;
use hearth_kinds::disk_check::CheckResult;
use hearth_meta::Time;
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::State;

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Checks {
    /// By UUID, with whether the journal is damaged too.
    damaged: BTreeMap<String, (Damage, bool)>,
    /// By UID and UUID.
    requests: BTreeMap<String, Progress>,
    are_held: bool,
}

#[derive(Clone, Serialize, Deserialize)]
enum Progress {
    Accepted(Option<Time>),
    Started { discards_journal: bool },
    Ended(CheckReport),
}

impl State {
    fn inspect_check(&self, uid: &str, uuid: &str) -> CheckState {
        let is_mirror = self.storage.file_systems.get(uuid).is_some_and(|found| found.is_mirror);
        match self.checks.requests.get(&format!("{uid} {uuid}")) {
            None if is_mirror => CheckState::Unsupported("btrfs is checked while it is mounted".into()),
            None => CheckState::New,
            Some(Progress::Accepted(since)) => {
                match self.storage.observe_file_system(uuid, Duration::ZERO).state {
                    DiskState::Unmounted => CheckState::Ready,
                    DiskState::Mounted => CheckState::InUse(since.clone()),
                    _ => CheckState::Unreachable,
                }
            }
            Some(Progress::Started { .. }) if self.checks.are_held => CheckState::Running,
            Some(Progress::Started { .. }) => CheckState::Ending,
            Some(Progress::Ended(report)) => CheckState::Ended(report.clone()),
        }
    }
}

impl Checks {
    fn repair(&mut self, uuid: &str, discards_journal: bool) -> CheckReport {
        match self.damaged.remove(uuid) {
            None => CheckReport::new(CheckResult::Clean, ""),
            Some((_, true)) if !discards_journal => {
                self.damaged.insert(uuid.to_owned(), (Damage::Unrepaired, true));
                CheckReport::new(CheckResult::JournalDamaged, "")
            }
            Some(_) => CheckReport { lost_files: 1, ..CheckReport::new(CheckResult::Repaired, "") },
        }
    }
}

impl Machine {
    /// The file system records errors, and one of its files loses its name.
    pub fn damage_file_system(&self, uuid: &str, damages_journal: bool) {
        self.update(|state| state.checks.damaged.insert(uuid.to_owned(), (Damage::Errors, damages_journal)));
    }

    /// Keeps repairs running, or lets them end.
    pub fn hold_repairs(&self, are_held: bool) {
        self.update(|state| state.checks.are_held = are_held);
    }

    /// Ends the repairs that run without a result, as a power cut does.
    pub fn interrupt_repairs(&self) {
        self.update(|state| {
            let started =
                state.checks.requests.values_mut().filter(|it| matches!(it, Progress::Started { .. }));
            started.for_each(|progress| *progress = Progress::Accepted(None));
        });
    }
}

#[async_trait]
impl DiskChecks for Machine {
    async fn list_damaged(&self) -> Result<Vec<DamagedFileSystem>, BackendError> {
        self.read_storage(|state| {
            let describe = |(uuid, (damage, _)): (&String, &(Damage, bool))| {
                let device = state.storage.members(uuid).1.pop()?;
                Some(DamagedFileSystem { uuid: uuid.clone(), device, is_system: false, damage: *damage })
            };
            state.checks.damaged.iter().filter_map(describe).collect()
        })
    }

    async fn inspect_check(&self, uid: &str, uuid: &str) -> Result<CheckState, BackendError> {
        self.read_storage(|state| state.inspect_check(uid, uuid))
    }

    async fn advance_check(
        &self,
        uid: &str,
        spec: &DiskCheckSpec,
        step: CheckStep,
        now: &Time,
    ) -> Result<(), BackendError> {
        self.update_storage(|state| {
            let key = format!("{uid} {}", spec.uuid);
            let progress = match (step, state.inspect_check(uid, &spec.uuid)) {
                (CheckStep::Accept, CheckState::New) => Progress::Accepted(Some(now.clone())),
                (CheckStep::Start, CheckState::Ready) => {
                    Progress::Started { discards_journal: spec.discard_journal }
                }
                (CheckStep::End, CheckState::Ending) => {
                    let discards = matches!(
                        state.checks.requests.get(&key),
                        Some(Progress::Started { discards_journal: true })
                    );
                    Progress::Ended(state.checks.repair(&spec.uuid, discards))
                }
                (CheckStep::End, CheckState::InUse(Some(_))) => {
                    Progress::Ended(CheckReport::new(CheckResult::InUse, ""))
                }
                _ => return Ok(()),
            };
            state.checks.requests.insert(key, progress);
            Ok(())
        })
    }
}
