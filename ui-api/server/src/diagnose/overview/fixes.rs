//! What a caller can do about a root cause: a request to the API, or a page to open.

use std::collections::BTreeMap;

use hearth_agent_client::approvals::Grant;
use hearth_api::Endpoint;
use hearth_api::changes::{DriftDecision, DriftRequest};
use hearth_api::endpoints::apps::{ApproveGrants, ResolveClusterDrift, ResolveDrift, RollBackApp, UpdateApp};
use hearth_api::overview::{Action, Diagnosis, Fix, Input, View};
use hearth_api::resource::{Target, encode};
use hearth_controllers::support::secrets::encoded_secret;
use hearth_engine::Object;
use hearth_kinds::{Container, Erasure};
use hearth_meta::labels::{PAUSED_UNTIL, RECONCILE_REQUESTED_AT};
use hearth_meta::{ObjectRef, Reason, Text, Timestamp};
use hearth_wire::{AccessRequest, Caller};
use serde_json::{Value, json};

use super::causes::{Objects, reason_of};
use super::diagnosis::memory_limit;
use super::params;

mod checks;
mod data;
mod network;
mod updates;

pub(super) use checks::of_check;

const MIB: i64 = 1 << 20;

pub(super) struct Situation<'a> {
    /// The object that users know, such as an App.
    pub(super) subject: &'a Object,
    pub(super) cause: &'a Object,
    pub(super) objects: &'a Objects,
    pub(super) caller: &'a Caller,
}

impl Situation<'_> {
    pub(super) fn fixes(&self, diagnosis: Diagnosis) -> Vec<Fix> {
        let fixes = match diagnosis {
            Diagnosis::OutOfMemory => vec![self.more_memory(), self.logs()],
            Diagnosis::WrongPort => {
                self.use_ports().into_iter().chain([self.logs(), self.configure()]).collect()
            }
            Diagnosis::LoopbackOnly | Diagnosis::AppUnavailable => vec![self.configure(), self.logs()],
            Diagnosis::ApprovalOnMachine | Diagnosis::DeviceDisconnected => vec![self.configure()],
            Diagnosis::DiskEjected => vec![self.mount()],
            Diagnosis::ImageUnknown => vec![self.configure(), self.retry()],
            Diagnosis::ProxyDown | Diagnosis::PortsUnguarded => vec![self.retry()],
            Diagnosis::ReachUndecided => vec![
                self.set_reach("Home", "AnswerAtHome", "Restrict to local network"),
                self.set_reach("Everybody", "AnswerEverybody", "Keep open to the internet"),
            ],
            Diagnosis::LanUndecided => {
                vec![self.set_lan(true, "AllowLan", "Allow"), self.set_lan(false, "BlockLan", "Block")]
            }
            Diagnosis::PortsUndecided => vec![
                self.keep_ports_open(false, "AnswerAtHome", "Restrict to local network"),
                self.keep_ports_open(true, "AnswerEverybody", "Keep open to the internet"),
            ],
            Diagnosis::UpdateRolledBack | Diagnosis::UpdateBlocked => match self.review_rollback() {
                Some(fix) => vec![Some(fix)],
                None => vec![self.continue_update(), self.skip_version()],
            },
            Diagnosis::FilesLeftBehind => vec![self.dismiss_former_paths()],
            Diagnosis::NewerDataFound => {
                vec![self.use_found_data(), self.accept("true", "KeepRestoredData", "Keep restored data")]
            }
            Diagnosis::ReplacedDataKept => vec![self.review_snapshots(), self.keep_snapshot()],
            Diagnosis::ReplacedFilesKept => vec![self.accept("keep", "KeepFiles", "Keep")],
            Diagnosis::FilesUnlisted => vec![self.dismiss_unlisted_files()],
            Diagnosis::DockerUnavailable
            | Diagnosis::NamesUnavailable
            | Diagnosis::SambaUnavailable
            | Diagnosis::SambaNotAnswering
            | Diagnosis::ServerPaused
            | Diagnosis::NamespacePaused
            | Diagnosis::CheckFailed
            | Diagnosis::DiskRemoved
            | Diagnosis::GitSuspended
            | Diagnosis::MachineUnreachable
            | Diagnosis::UpgradeFailed => Vec::new(),
            Diagnosis::Status(reason) => self.candidates(reason),
        };
        fixes.into_iter().flatten().collect()
    }

    fn candidates(&self, reason: Reason) -> Vec<Option<Fix>> {
        use Reason as R;
        match reason {
            R::SecretNotFound => self.set_secrets().into_iter().chain([self.configure()]).collect(),
            R::Drifted => vec![self.decide(DriftDecision::PutBack, "Revert"), self.keep_change()],
            R::ApprovalRequired => vec![self.approve(), self.configure()],
            R::KeptDataFound => self.decide_on_kept_data(),
            R::Paused => vec![self.end_pause()],
            R::StepFailed | R::StepHadNoEffect | R::Stalled | R::BackendUnavailable | R::Interrupted => vec![self.retry()],
            R::SandboxWeakened | R::BackupTargetUnavailable | R::DeliveryFailed => vec![self.retry()],
            R::DnsRecordWrong | R::CertificateFailed | R::DomainUnreachable => vec![self.retry()],
            R::ExposureBlocked | R::RemoteAccessBlocked | R::RelayAway | R::TailscaleNeedsSignIn | R::DeviceNotPaired => Vec::new(),
            R::NasSignInRefused | R::NasShareMissing | R::NasProtocolTooOld | R::NasClientMissing => vec![self.retry()],
            R::GitFetchFailed => vec![self.retry()],
            R::NasUnreachable | R::CommitRejected | R::RemovalPending => Vec::new(),
            R::ImagePullFailed | R::ImageUnsupported => vec![self.retry(), self.configure()],
            R::ImageGone => vec![self.install_available(), self.configure()],
            R::FolderMissing => vec![self.create_subfolder(), self.configure()],
            R::JobFailed => vec![self.logs(), self.retry(), self.configure()],
            R::HealthCheckFailing | R::HealthDeadlineExceeded | R::Restarting | R::CrashLoopBackOff => vec![self.logs(), self.configure()],
            R::InvalidSpec => vec![self.configure(), self.accept_data_change()],
            R::NameConflict | R::PortUnavailable | R::DeviceMissing | R::DataNotWritable | R::ImageNotPresent => vec![self.configure()],
            // A user has to act on the machine, or to review more than a button can show.
            R::ConflictingWriters | R::ObserveOnly | R::NotManaged | R::DataMissing | R::DiskFull | R::UnsafePath
            | R::AgentUnavailable | R::AgentRefused
            | R::BackupKeyRequired | R::BackupKeyUnconfirmed | R::BackupFailed | R::BackupOverdue | R::RestoreFailed
            | R::BackupDamaged | R::BackupsVanished | R::BackupDatedInFuture | R::FilesChanged
            | R::DiskMissing | R::DiskUnusable | R::DiskLocked | R::DiskKeyUnconfirmed | R::MirrorDegraded | R::MirrorFailing | R::MirrorDamaged | R::EraseFailed | R::FileSystemDamaged | R::DiskCheckFailed | R::ImportFailed
            | R::RestoreNeedsDisk | R::NetworkUnconfirmed | R::NetworkReverted | R::MoveFailed | R::CopyLeftBehind
            // Nothing is wrong, or it only takes time.
            | R::InSync | R::AllServicesHealthy | R::Stopped | R::Ejected | R::Completed | R::Applying | R::Pulling | R::Starting
            | R::DependencyNotReady | R::WaitingForInstallSlot | R::Removing => Vec::new(),
        }
    }

    fn retry(&self) -> Option<Fix> {
        let target = allowed(self.caller, "patch", &self.cause.key().reference(), "")?;
        let input = Input::Now(["metadata", "annotations", RECONCILE_REQUESTED_AT].map(String::from).into());
        Some(Fix::new("Retry", "Retry", merge_patch(&target, json!({}), Some(input))))
    }

    fn mount(&self) -> Option<Fix> {
        let target = allowed(self.caller, "patch", &self.cause.key().reference(), "")?;
        Some(Fix::new("Mount", "Mount", merge_patch(&target, json!({ "spec": { "ejected": false } }), None)))
    }

    /// A dependent inherits the pause of its owner. An annotation stays after its time, so the later one counts.
    fn end_pause(&self) -> Option<Fix> {
        let until = |object: &&Object| object.annotation(PAUSED_UNTIL)?.parse::<Timestamp>().ok();
        let paused = [self.subject, self.cause].into_iter().max_by_key(until)?;
        resume(&paused.key().reference(), self.caller)
    }

    fn more_memory(&self) -> Option<Fix> {
        let target = allowed(self.caller, "patch", &self.subject.key().reference(), "")?;
        // The limit of an App replaces those of all its services, and none of them may get less than it declares.
        let services =
            self.objects.iter().filter(|object| object.owners().any(|uid| uid == self.subject.uid()));
        let declared = services.filter(|object| {
            object.spec_of::<Container>().is_some_and(|spec| spec.resources.memory_limit.is_some())
        });
        let bytes =
            declared.filter_map(memory_limit).fold(memory_limit(self.cause)?.checked_mul(2)?, i64::max);
        let limit = if bytes % MIB == 0 { format!("{}Mi", bytes / MIB) } else { bytes.to_string() };
        let action = merge_patch(&target, json!({ "spec": { "resources": { "memoryLimit": limit } } }), None);
        let fix = Fix::new("MoreMemory", &format!("Increase to {limit}"), action);
        Some(Fix { params: params([("memoryBytes", bytes.to_string())]), ..fix })
    }

    /// An owner would revert the change, and only fields of the spec can be kept.
    fn keep_change(&self) -> Option<Fix> {
        let differences = Some(&self.cause.common().differences).filter(|all| !all.is_empty())?;
        let mut fields = differences.iter().map(|difference| &difference.field);
        let can_keep = self.cause.owners().next().is_none() && fields.all(|field| field.starts_with("spec."));
        allowed(self.caller, "patch", &self.cause.key().reference(), "")?;
        self.decide(DriftDecision::Keep, "Keep change").filter(|_| can_keep)
    }

    fn decide(&self, decision: DriftDecision, title: &str) -> Option<Fix> {
        let target = allowed(self.caller, "update", &self.cause.key().reference(), "drift")?;
        let body = DriftRequest {
            decision,
            drift_id: self.cause.common().drift.as_ref()?.id.clone(),
            dry_run: false,
        };
        let (plural, name, json) = (target.kind.plural.to_owned(), target.name, json!(body));
        let path = match target.namespace {
            Some(namespace) => ResolveDrift { plural, namespace, name, body }.target(),
            None => ResolveClusterDrift { plural, name, body }.target(),
        };
        Some(Fix::new(&format!("{decision:?}"), title, post(path, json, None)))
    }

    /// One password approves all services of an app.
    fn approve(&self) -> Option<Fix> {
        let owner = self.objects.top_owner(self.cause).uid();
        let parts = self.objects.iter().filter(|object| self.objects.top_owner(object).uid() == owner);
        // Nobody is asked again about a drive that was erased long ago.
        let parts = parts.filter(|it| !it.is::<Erasure>() || reason_of(it) != Some(Reason::Completed));
        let grants: Vec<_> = parts.flat_map(Grant::list).filter(|grant| !grant.needs_root()).collect();
        if grants.is_empty()
            || !self.caller.is_allowed(&AccessRequest::path("post", ApproveGrants::DECLARATION.path))
        {
            return None;
        }
        let password = Input::Secret(vec!["password".into()]);
        let action =
            post(ApproveGrants::DECLARATION.path.into(), json!({ "grants": grants }), Some(password));
        let granted = Vec::from_iter(grants.iter().map(Grant::sentence));
        let sentences = Text::join(granted.clone(), "\n").into();
        Some(Fix {
            params: params([("grants", sentences)]),
            granted,
            ..Fix::new("Approve", "Approve", action)
        })
    }

    fn set_secrets(&self) -> Vec<Option<Fix>> {
        let Ok(Container { spec, .. }) = self.cause.typed() else { return Vec::new() };
        let mut labels = BTreeMap::new();
        for file in &spec.files {
            labels.extend(file.secrets().map(|secret| ((&secret.name, &secret.key), &secret.key)));
        }
        for variable in &spec.env {
            // A variable such as DATABASE_URL only contains the secret, so its name would mislead.
            let is_whole = variable.value_from.as_ref().is_some_and(|source| source.parts.len() <= 1);
            for secret in variable.secrets() {
                labels
                    .insert((&secret.name, &secret.key), if is_whole { &variable.name } else { &secret.key });
            }
        }
        labels.into_iter().map(|((name, key), label)| self.set_secret(name, key, label)).collect()
    }

    /// Only for a missing key: a replaced password could lock the app out of its database.
    fn set_secret(&self, name: &str, key: &str, label: &str) -> Option<Fix> {
        let reference = ObjectRef::namespaced("Secret", self.cause.metadata.namespace.as_deref()?, name);
        if self.objects.find(&reference).and_then(|secret| encoded_secret(secret, key)).is_some() {
            return None;
        }
        let target = allowed(self.caller, "patch", &reference, "")?;
        let action = Action::Request {
            method: "PATCH".into(),
            // With one field manager for all keys, each would remove the one before.
            path: format!("{}?fieldManager=fix-{}", target.path(), encode(key)),
            content_type: "application/apply-patch+yaml".into(),
            body: json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name, "namespace": target.namespace } }),
            input: Some(Input::Secret(vec!["stringData".into(), key.into()])),
        };
        let fix = Fix::new("SetSecret", &format!("Set {label}"), action);
        Some(Fix { params: params([("name", label.to_owned())]), ..fix })
    }

    fn logs(&self) -> Option<Fix> {
        allowed(self.caller, "get", &self.cause.key().reference(), "log")
            .filter(|_| self.subject.kind == "App")?;
        Some(Fix::new("ReadLogs", "View logs", self.open("get", View::Logs)?))
    }

    fn configure(&self) -> Option<Fix> {
        Some(Fix::new("Configure", "Edit configuration", self.open("patch", View::Configuration)?))
    }

    fn open(&self, verb: &str, view: View) -> Option<Action> {
        let object = self.subject.key().reference();
        let plural = allowed(self.caller, verb, &object, "")?.kind.plural.into();
        Some(Action::Open { object, plural, view })
    }
}

pub(super) fn resume(paused: &ObjectRef, caller: &Caller) -> Option<Fix> {
    let body = json!({ "metadata": { "annotations": { PAUSED_UNTIL: null } } });
    Some(Fix::new(
        "Resume",
        "Resume auto-repair",
        merge_patch(&allowed(caller, "patch", paused, "")?, body, None),
    ))
}

/// The object, if the caller may do this with it.
fn allowed(caller: &Caller, verb: &str, object: &ObjectRef, subresource: &str) -> Option<Target> {
    let target = Target::from_reference(object)?;
    let namespace = object.namespace.as_deref().unwrap_or_default();
    let request = AccessRequest::for_kind(verb, &target.kind, namespace, &object.name);
    caller.is_allowed(&request.subresource(subresource)).then_some(target)
}

fn update_path(app: &Target) -> String {
    let (namespace, name) = (app.namespace.clone().unwrap_or_default(), app.name.clone());
    UpdateApp { namespace, name, body: Default::default() }.target()
}

fn rollback_path(app: &Target) -> String {
    let (namespace, name) = (app.namespace.clone().unwrap_or_default(), app.name.clone());
    RollBackApp { namespace, name, body: Default::default() }.target()
}

fn post(path: String, body: Value, input: Option<Input>) -> Action {
    Action::Request { method: "POST".into(), path, content_type: "application/json".into(), body, input }
}

fn merge_patch(target: &Target, body: Value, input: Option<Input>) -> Action {
    let content_type = "application/merge-patch+json".into();
    Action::Request { method: "PATCH".into(), path: target.path(), content_type, body, input }
}
