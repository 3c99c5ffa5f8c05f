//! What needs a user and what Hearth is doing: the answer of `GET /hearth/v1/overview`.
//!
//! [`summarize`] is a pure function of the objects. It reads the fields that every status has, so a new kind appears without
//! a change here. [`causes`] finds root causes, `diagnosis` names them, and `fixes` lists what a caller can do.
//! `records` joins them with the HealthIssues. Root causes are shown before they have one, so that the answer is never
//! behind a status. `read` collects the arguments from a running server.
//!
//! Every text has a code and parameters, so that clients can use their own language, and an English fallback.

use std::collections::{BTreeMap, BTreeSet};

use hearth_api::overview::{
    AppCounts, Diagnosis, Issue, Link, Overview, Params, Sentence, Severity, Subject,
};
use hearth_api::resource::Target;
use hearth_engine::Object;
use hearth_engine::pause::Pause;
use hearth_kinds::{App, Backup, Exposure, HealthIssue, HomeNetwork, Image, MdnsName, Move, Restore, SYSTEM};
use hearth_meta::labels::DISPLAY_NAME;
use hearth_meta::labels::{OWNER_UID, RESTORE_TEST, TASK};
use hearth_meta::text::ErrorText;
use hearth_meta::{ObjectRef, Reason, Summary, Text, text};
use hearth_wire::Caller;
use serde_json::json;

use self::causes::{Objects, needs_action, reason_of, summary_of};
pub use self::diagnosis::{advise_on_memory, diagnose};
pub(crate) use self::live::read;
pub use self::ports::advise_on_port;
use hearth_controllers::support::silence::Silence;

mod availability;
mod backups;
pub mod causes;
mod devices;
mod diagnosis;
mod disks;
mod fixes;
mod git;
mod lan;
mod left_data;
mod live;
pub(crate) mod machines;
mod ports;
mod reach;
pub(crate) mod records;
pub(crate) mod title;
pub(crate) mod unapplied;
mod unlisted_files;
mod updates;

/// The state of the server that no status reports reliably.
#[derive(Default)]
pub struct ServerConditions {
    /// Why the server changes nothing until an admin approves its store.
    pub observe_only: Option<Text>,
    pub low_disk_space: Option<Text>,
    /// The disk is filling up, but nothing is refused yet.
    pub disk_space_warning: Option<Text>,
    pub pauses: Vec<Pause>,
    pub silent_machines: Vec<Silence>,
    /// Why the installed version of Hearth does not run.
    pub failed_upgrade: Option<Text>,
    /// The HealthIssues that last, each with a snooze only if that lasts too.
    pub open_issues: Vec<HealthIssue>,
}

/// `objects` must contain only what the caller may read.
pub fn summarize(objects: &Objects, server: &ServerConditions, caller: &Caller) -> Overview {
    let (mut issues, mut work) = (server_issues(server, caller), Vec::new());
    let mut explained = BTreeSet::new();
    let mut unready: Vec<&Object> =
        objects.iter().filter(|object| is_unready(object) && !is_routine(object, objects)).collect();
    let is_silent = |object: &Object| server.silent_machines.iter().any(|it| it.node == object.node());
    // A move waits for both of its machines, and so does the record of a copy that was left behind.
    let is_cut_off = |object: &Object| {
        let Some(spec) = object.spec_of::<Move>() else { return false };
        reason_of(object) != Some(Reason::MoveFailed)
            && server.silent_machines.iter().any(|it| [&spec.from, &spec.to].contains(&&it.node))
    };
    unready.retain(|object| !is_silent(object) && !is_cut_off(object));
    issues.extend(server.silent_machines.iter().filter_map(|silence| machines::find_issue(silence, objects)));
    // Apps and other owners explain their dependents. The proxy explains Routes better than they do.
    unready.sort_by_key(|object| (!is_system(object), !object.is::<App>(), object.owners().count()));
    for object in unready {
        if explained.contains(&object.key().reference()) {
            continue;
        }
        let tree = objects.trace(&object.key().reference());
        explained.extend(tree.list_explained().map(|step| step.reference.clone()));
        let (owner, mut chain) = (objects.top_owner(object), tree.chain());
        let is_dependent = !std::ptr::eq(owner, object);
        if is_dependent {
            chain.insert(0, owner);
        }
        // The statuses on a silent machine explain nothing.
        chain.retain(|object| !is_silent(object));
        if chain.last().is_none_or(|cause| disks::is_reported_by_check(cause)) {
            continue;
        }
        let is_passing = chain.last().is_some_and(|cause| disks::is_on_its_way(cause));
        if let Some(issue) = disks::find_issue(tree.root(), &chain, objects, caller) {
            merge(&mut issues, issue);
        } else if let Some(end) = chain.iter().rposition(|object| !is_passing && needs_action(object)) {
            let mut issue = machines::locate(issue_of_chain(&chain[..=end], objects, caller), chain[end]);
            if let Some(pause) = find_pause(chain[0], chain[end], server) {
                issue.id = ObjectRef::cluster("Namespace", &pause.namespace).to_string();
                issue.affected.retain(|_| !is_internal(owner));
            }
            merge(&mut issues, issue);
        } else if !is_dependent && !is_internal(object) {
            work.push(subject_of(&chain));
        }
    }
    availability::report_apps(&mut issues, &mut work, objects, caller);
    issues.extend(objects.iter().filter_map(|object| updates::find_issue(object, objects, caller)));
    issues.extend(objects.iter().filter_map(|object| reach::find_issue(object, objects, caller)));
    issues.extend(objects.iter().filter_map(|object| left_data::find_issue(object, objects, caller)));
    let reporting = objects.iter().filter(|object| !is_silent(object));
    issues.extend(reporting.filter_map(|object| devices::find_issue(object, objects, caller)));
    issues.extend(lan::find_issue(objects, caller));
    issues.extend(git::find_suspended(objects));
    backups::add_findings(&mut issues, objects, caller);
    disks::absorb_failed_backups(&mut issues, objects);
    let mut issues = merge_consequences(issues);
    issues.iter_mut().for_each(|issue| issue.title = title::of(issue));
    git::name_sources(&mut issues, objects);
    records::join(&mut issues, &server.open_issues, objects, caller);
    issues
        .sort_by_key(|issue| (issue.is_snoozed(), !is_urgent(issue), issue.severity, !issue.is_machine_wide));
    Overview {
        sentence: sentence(objects, &issues, &work),
        apps: count_apps(objects),
        issues,
        work,
        shared_apps: Vec::new(),
        shortcuts: Vec::new(),
        tile_order: Vec::new(),
        app_requests: Vec::new(),
        unapplied: Vec::new(),
    }
}

fn count_apps(objects: &Objects) -> AppCounts {
    let is_copy =
        |app: &Object| app.metadata.labels.as_ref().is_some_and(|all| all.contains_key(RESTORE_TEST));
    let apps = || objects.iter().filter(|object| object.is::<App>() && !is_copy(object));
    let available = apps().filter(|app| app.status_of::<App>().is_some_and(|status| status.is_available()));
    AppCounts { total: apps().count(), available: available.count() }
}

/// A machine that does not work, and data that is missing or in danger, matter more than an app that has failed.
fn is_urgent(issue: &Issue) -> bool {
    use Reason as R;
    match issue.reason {
        Diagnosis::Status(R::DiskMissing | R::FolderMissing | R::DataMissing) => true,
        Diagnosis::DiskRemoved => true,
        Diagnosis::Status(R::MirrorDegraded | R::MirrorFailing | R::MirrorDamaged | R::FileSystemDamaged) => {
            true
        }
        Diagnosis::Status(R::DiskFull) => issue.severity != Severity::Degraded,
        _ => issue.is_machine_wide && issue.severity == Severity::Failed,
    }
}

fn is_unready(object: &Object) -> bool {
    match summary_of(object) {
        // A pause is no issue by itself, but nothing repairs an app that is down during one.
        Some(Summary::Paused) if diagnosis::is_down(object) => true,
        Some(summary) => object.is_terminating() || !matches!(summary, Summary::Ready | Summary::Paused),
        None => {
            Target::from_reference(&object.key().reference()).is_some_and(|target| target.is_reconciled())
        }
    }
}

/// Their BackupTarget reports how backups and restore tests have ended. A full Disk is reported with what it affects.
/// A mistyped file name concerns only who typed it. An Import whose plan was only shown does nothing.
/// A Disk reports the damage that a check has left, and an App that its image is gone or that a scheduled command has failed.
fn is_routine(object: &Object, objects: &Objects) -> bool {
    let labels = object.metadata.labels.as_ref();
    let app = labels.and_then(|labels| objects.by_uid(labels.get(OWNER_UID)?)).unwrap_or(object);
    object.is::<Backup>()
        || labels.is_some_and(|labels| labels.contains_key(TASK))
        || object.is::<Image>() && reason_of(app) == Some(Reason::ImageGone)
        || object.is::<hearth_kinds::Disk>() && reason_of(object) == Some(Reason::DiskFull)
        || reason_of(object) == Some(Reason::DiskCheckFailed)
        || hearth_controllers::operations::backups::personal::is_personal(object)
        || object.spec_of::<hearth_kinds::Import>().is_some_and(|spec| spec.plan.is_none())
            && reason_of(object) == Some(Reason::DependencyNotReady)
        || object.spec_of::<Restore>().is_some_and(|spec| spec.test)
        || object.status_of::<Restore>().is_some_and(|status| status.run.not_found)
        || app.metadata.labels.as_ref().is_some_and(|labels| labels.contains_key(RESTORE_TEST))
}

fn is_system(object: &Object) -> bool {
    object.metadata.namespace.as_deref() == Some(SYSTEM)
}

/// Whether its name would tell users nothing.
fn is_internal(object: &Object) -> bool {
    is_system(object) && !object.is::<hearth_kinds::Exposure>()
        || object.is::<Image>()
        || object.is::<HomeNetwork>()
}

/// The pause of a namespace or of the server that the cause waits for.
fn find_pause<'a>(subject: &Object, cause: &Object, server: &'a ServerConditions) -> Option<&'a Pause> {
    let pause =
        server.pauses.iter().find(|pause| pause.is_global || subject.key().namespace == pause.namespace);
    pause.filter(|_| reason_of(cause) == Some(Reason::Paused))
}

fn server_issues(server: &ServerConditions, caller: &Caller) -> Vec<Issue> {
    let conditions =
        [(Reason::ObserveOnly, &server.observe_only), (Reason::DiskFull, &server.low_disk_space)];
    let conditions = conditions
        .into_iter()
        .filter_map(|(reason, message)| Some(new_issue(Diagnosis::Status(reason), message.clone()?)));
    let pauses = server.pauses.iter().map(|pause| {
        let reason = if pause.is_global { Diagnosis::ServerPaused } else { Diagnosis::NamespacePaused };
        let namespace = ObjectRef::cluster("Namespace", &pause.namespace);
        Issue {
            id: namespace.to_string(),
            severity: Severity::Degraded,
            params: params([("until", pause.until.to_string()), ("namespace", pause.namespace.clone())]),
            advice: diagnosis::advice(reason, Some(&namespace)).into_text(),
            fixes: fixes::resume(&namespace, caller).into_iter().collect(),
            ..new_issue(
                reason,
                text!(RepairsPausedUntil, "Auto-repair is paused until {until}", until = pause.until),
            )
        }
    });
    let upgrade = server.failed_upgrade.clone().map(|message| Issue {
        severity: Severity::Degraded,
        ..new_issue(Diagnosis::UpgradeFailed, message)
    });
    let warning = server.disk_space_warning.clone().filter(|_| server.low_disk_space.is_none());
    let warning = warning.map(|message| Issue {
        severity: Severity::Degraded,
        ..new_issue(Diagnosis::Status(Reason::DiskFull), message)
    });
    conditions.chain(warning).chain(pauses).chain(upgrade).collect()
}

fn merge(issues: &mut Vec<Issue>, issue: Issue) {
    let Some(known) = issues.iter_mut().find(|known| known.id == issue.id) else { return issues.push(issue) };
    known.severity = known.severity.min(issue.severity);
    for subject in issue.affected {
        let mut links = known.affected.iter().flat_map(|known| &known.chain);
        if links.all(|link| link.object != subject.object) {
            known.affected.push(subject);
        }
    }
}

/// Each machine has its own agent and its own Docker.
fn merge_consequences(issues: Vec<Issue>) -> Vec<Issue> {
    let mut by_machine = BTreeMap::<_, Vec<Issue>>::new();
    for issue in issues {
        by_machine.entry(machines::machine_of(&issue).map(str::to_owned)).or_default().push(issue);
    }
    for issues in by_machine.values_mut() {
        merge_proxy_into_docker(issues);
        merge_into_agent(issues);
    }
    by_machine.into_values().flatten().collect()
}

/// The proxy is a container, so it cannot be repaired before Docker is.
fn merge_proxy_into_docker(issues: &mut Vec<Issue>) {
    let find = |reason| issues.iter().position(|issue| issue.reason == reason);
    if let (Some(docker), Some(proxy)) = (find(Diagnosis::DockerUnavailable), find(Diagnosis::ProxyDown)) {
        let id = issues[docker].id.clone();
        let proxy = issues.remove(proxy);
        merge(issues, Issue { id, ..proxy });
    }
}

/// The server reaches the whole machine through the agent, so no backend works before the agent does.
fn merge_into_agent(issues: &mut Vec<Issue>) {
    let Some(agent) = issues.iter().find(|issue| issue.reason.is_about_agent()) else { return };
    let (id, message) = (agent.id.clone(), agent.message.clone());
    let is_consequence = |issue: &mut Issue| match issue.reason {
        Diagnosis::DockerUnavailable
        | Diagnosis::ProxyDown
        | Diagnosis::Status(Reason::BackendUnavailable) => true,
        _ => issue.id != id && issue.message.has_part(&message),
    };
    for issue in Vec::from_iter(issues.extract_if(.., is_consequence)) {
        merge(issues, Issue { id: id.clone(), ..issue });
    }
}

fn sentence(objects: &Objects, issues: &[Issue], work: &[Subject]) -> Sentence {
    let apps = || objects.iter().filter(|object| object.is::<App>());
    let affected: BTreeSet<_> =
        issues.iter().flat_map(|issue| &issue.affected).map(|subject| &subject.object).collect();
    let is_rest_fine = apps().any(|app| !affected.contains(&app.key().reference()))
        && issues.iter().all(|issue| !issue.is_machine_wide || issue.severity == Severity::Degraded);
    let updates =
        apps().filter(|app| app.status_of::<App>().is_some_and(|it| it.available.is_some())).count();
    let awake = issues.iter().filter(|issue| !issue.is_snoozed()).count();
    let count = [awake, issues.len(), work.len()].into_iter().find(|count| *count > 0).unwrap_or(updates);
    let (things, need) = if count == 1 { ("issue", "needs") } else { ("issues", "need") };
    let (code, text) = match (issues, work) {
        ([], []) if apps().next().is_none() => ("Empty", "Your server is ready.".to_owned()),
        ([], []) if updates > 0 => {
            let are = if updates == 1 { "update is" } else { "updates are" };
            ("UpdatesAvailable", format!("Everything is working. {updates} {are} available."))
        }
        ([], []) => ("Fine", "Everything is working.".to_owned()),
        ([], _) if count == 1 => ("Working", "1 task is in progress.".to_owned()),
        ([], _) => ("Working", format!("{count} tasks are in progress.")),
        _ if awake == 0 => ("Snoozed", format!("No new issues. You have snoozed {count} {things}.")),
        _ if is_rest_fine => {
            ("PartlyFine", format!("{count} {things} {need} attention. Everything else is working."))
        }
        _ => ("NeedsYou", format!("{count} {things} {need} attention.")),
    };
    Sentence { code: code.to_owned(), count, text }
}

fn params<const N: usize>(pairs: [(&str, String); N]) -> Params {
    pairs.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
}

fn new_issue(reason: Diagnosis, message: Text) -> Issue {
    Issue {
        id: reason.to_string(),
        severity: Severity::NeedsYou,
        reason,
        params: Params::new(),
        title: Text::default(),
        message,
        advice: diagnosis::advice(reason, None).into_text(),
        is_machine_wide: reason.is_machine_wide(),
        cause: None,
        affected: Vec::new(),
        fixes: Vec::new(),
        record: None,
        git_sources: Vec::new(),
    }
}

/// `chain` is not empty.
fn issue_of_chain(chain: &[&Object], objects: &Objects, caller: &Caller) -> Issue {
    let (subject, cause) = (chain[0], chain[chain.len() - 1]);
    let reason = diagnose(cause).unwrap_or(Diagnosis::Status(Reason::StepFailed));
    let reference = cause.key().reference();
    let is_known_to_users = !reason.is_machine_wide() || !is_internal(subject);
    Issue {
        id: if reason.is_machine_wide() { reason.to_string() } else { reference.to_string() },
        severity: diagnosis::severity(reason, subject, cause),
        params: diagnosis::params(cause),
        advice: advise_on_memory(cause)
            .or_else(|| advise_on_port(cause, Some(objects.top_owner(cause))))
            .unwrap_or_else(|| diagnosis::advice(reason, Some(&reference)))
            .into_text(),
        cause: Some(link_of(cause)),
        affected: is_known_to_users.then(|| subject_of(chain)).into_iter().collect(),
        fixes: fixes::Situation { subject, cause, objects, caller }.fixes(reason),
        ..new_issue(reason, cause.common().message.clone().unwrap_or_default())
    }
}

/// `chain` is not empty.
fn subject_of(chain: &[&Object]) -> Subject {
    Subject { object: chain[0].key().reference(), chain: chain.iter().copied().map(link_of).collect() }
}

fn link_of(object: &Object) -> Link {
    let status = object.common();
    let given_name = object.annotation(DISPLAY_NAME).map(str::trim).filter(|name| !name.is_empty());
    let ready = status.conditions.iter().find(|condition| condition.type_ == "Ready");
    let subject = (object.spec_of::<Image>().map(|spec| &spec.reference))
        .or_else(|| Some(&object.spec_of::<MdnsName>()?.host))
        .or_else(|| Some(&object.spec_of::<Exposure>()?.host));
    Link {
        object: object.key().reference(),
        summary: if object.is_terminating() { Some(Summary::Removing) } else { summary_of(object) },
        reason: diagnose(object),
        label: given_name.map(str::to_owned).or(subject.cloned()),
        since: ready.map(|ready| ready.last_transition_time.0.to_string()),
        next_try_at: status.next_try_at.as_ref().map(|time| time.0.to_string()),
        progress: json!(status.progress),
        differences: json!(Some(&status.differences).filter(|all| !all.is_empty())),
    }
}
