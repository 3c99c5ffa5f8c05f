//! The tasks and notes of the checklist after a whole server was restored.
//!
//! Tasks follow from the current objects and the overview's issues, so each disappears once it is done. Notes name the
//! differences from the backed-up server that Hearth cannot check, and stay until the checklist is dismissed.

use std::sync::Arc;

use hearth_api::overview::{Diagnosis, Issue};
use hearth_api::restore_checklist::{ChecklistEntry, ChecklistTopic as Topic};
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::restore::ChecklistRecord;
use hearth_kinds::{App, RemoteAccess, RemoteDevice, Restore, Share, Token};
use hearth_meta::labels::RESTORE_TEST;
use hearth_meta::{ObjectRef, Reason, Summary, Text, text};

fn entry(topic: Topic, message: Text) -> ChecklistEntry {
    ChecklistEntry { topic, object: None, issue: None, message, advice: Text::default() }
}

fn entry_about(object: ObjectRef, topic: Topic, message: Text) -> ChecklistEntry {
    ChecklistEntry { object: Some(object), ..entry(topic, message) }
}

fn describe_issue(issue: &Issue) -> ChecklistEntry {
    let cause = issue.cause.iter().map(|link| &link.object);
    let objects = Vec::from_iter(issue.affected.iter().map(|subject| &subject.object).chain(cause));
    let topic = match objects.first().map(|object| object.kind.as_str()) {
        _ if issue.reason == Diagnosis::Status(Reason::ApprovalRequired) => Topic::Approval,
        Some("App") => Topic::App,
        Some("Restore") => Topic::Restore,
        _ => Topic::Issue,
    };
    ChecklistEntry {
        topic,
        object: objects.first().copied().cloned(),
        issue: Some(issue.id.clone()),
        message: issue.title.clone().followed_by(": ", issue.message.clone()),
        advice: issue.advice.clone(),
    }
}

fn list_apps(store: &Store) -> impl Iterator<Item = Arc<Object>> {
    let is_test = |app: &Object| app.metadata.labels.iter().any(|labels| labels.contains_key(RESTORE_TEST));
    store
        .list(&Query::of::<App>())
        .items
        .into_iter()
        .filter(move |app| !is_test(app) && !app.is_terminating())
}

pub(crate) fn list_tasks(store: &Store, record: &ChecklistRecord, issues: &[Issue]) -> Vec<ChecklistEntry> {
    let mut tasks = Vec::from_iter(issues.iter().map(describe_issue));
    // One issue can hold up several apps, and one that is still starting has none.
    let restore = store.get(&Key::of::<Restore>("", &record.restore));
    for object in restore.into_iter().chain(list_apps(store)) {
        let (status, reference) = (object.common(), object.key().reference());
        let is_listed = tasks.iter().any(|task| task.object.as_ref() == Some(&reference));
        if is_listed || matches!(status.summary, Some(Summary::Ready | Summary::Paused)) {
            continue;
        }
        let (topic, message) = if object.is::<App>() {
            (Topic::App, text!(ChecklistAppNotReady, "The app {name} is not ready", name = object.name()))
        } else {
            (Topic::Restore, text!(ChecklistRestoreUnfinished, "The restore is not complete"))
        };
        let reason = status.message.clone().unwrap_or_default();
        tasks.push(entry_about(reference, topic, message.followed_by(": ", reason)));
    }
    for (namespace, name) in record.lost_devices.iter().filter_map(|device| device.split_once('/')) {
        let key = Key::of::<RemoteDevice>(namespace, name);
        if store.get(&key).is_none() {
            let message = text!(
                ChecklistDeviceLost,
                "Add the VPN device {name} for {namespace} again. It was not restored, because this server uses a \
                 different VPN key or another device has its IP address"
            );
            tasks.push(entry_about(key.reference(), Topic::Access, message));
        }
    }
    for name in &record.tokens {
        let key = Key::of::<Token>("", name);
        if store.get(&key).is_none() {
            let message = text!(
                ChecklistToken,
                "Create the API token {name} again if you still need it. Tokens are never restored"
            );
            let advice = text!(ChecklistTokenAdvice, "See `hearth token create --help`");
            tasks.push(ChecklistEntry { advice, ..entry_about(key.reference(), Topic::Token, message) });
        }
    }
    tasks.sort_by_key(|task| task.topic);
    tasks
}

/// `hostname` is this server's, if it is known.
pub(crate) fn list_notes(
    store: &Store,
    record: &ChecklistRecord,
    hostname: Option<&str>,
) -> Vec<ChecklistEntry> {
    let restore = store.get(&Key::of::<Restore>("", &record.restore));
    let left_out = restore.iter().filter_map(|it| it.status_of::<Restore>()).flat_map(|it| &it.run.left_out);
    let mut notes = Vec::from_iter(
        left_out.map(|item| entry(Topic::Restore, text!(ChecklistLeftOut, "Not restored: {item}"))),
    );
    for app in list_apps(store) {
        let update = app.status_of::<App>().and_then(|status| status.update.as_ref());
        if update.is_some_and(|update| Some(&update.started_at) >= record.restored_at.as_ref()) {
            let message = text!(
                ChecklistAppUpdated,
                "An update of the app {name} has started since the restore. Check that the app works",
                name = app.name()
            );
            notes.push(entry_about(app.key().reference(), Topic::App, message));
        }
    }
    notes.push(entry(
        Topic::RenamedFiles,
        text!(
            ChecklistRenamedFiles,
            "On disks that were kept, files renamed or moved after the backup now exist twice, and deleted files have reappeared"
        ),
    ));
    if record.is_new_server {
        notes.extend(list_differences(store, record, hostname));
    }
    notes.sort_by_key(|note| note.topic);
    notes
}

/// What the packages of the restored apps say about a restore.
pub(crate) fn list_package_notes(
    store: &Store,
    record: &ChecklistRecord,
    find_notes: impl Fn(&App) -> Vec<String>,
) -> Vec<ChecklistEntry> {
    let restore = store.get(&Key::of::<Restore>("", &record.restore));
    let items = restore.iter().filter_map(|it| it.status_of::<Restore>()).flat_map(|it| &it.run.items);
    let mut notes = Vec::new();
    for app in items.filter_map(|item| store.by_uid(item.instance.as_deref()?)) {
        for note in app.read::<App>().map(|app| find_notes(app)).unwrap_or_default() {
            let message =
                Text::verbatim(app.name()).followed_by(": ", Text::verbatim(note.trim_end_matches('.')));
            notes.push(entry_about(app.key().reference(), Topic::App, message));
        }
    }
    notes
}

/// What belongs to one installation, and is therefore new on this server.
fn list_differences(store: &Store, record: &ChecklistRecord, hostname: Option<&str>) -> Vec<ChecklistEntry> {
    let exists = |query: Query| !store.list(&query).items.is_empty();
    let uses_oidc = list_apps(store).any(|app| app.spec_of::<App>().is_some_and(|spec| spec.oidc.is_some()));
    let is_renamed = |former: &&String| {
        hostname
            .and_then(|name| name.split('.').next())
            .is_some_and(|name| !name.eq_ignore_ascii_case(former))
    };
    let renamed = record.hostname.as_ref().filter(is_renamed).map(|former| {
        text!(ChecklistHostname, "The old server's hostname was {former}. This server keeps its own hostname")
    });
    let lacks_access = text!(
        ChecklistBackupLacksAccess,
        "This backup was made by an earlier Hearth version and contains no VPN devices or share links. Create them again"
    );
    let codes = text!(
        ChecklistCodesRevoked,
        "Invitations and recovery codes are never restored. Invite those users again, and create a new recovery code on \
         your account page"
    );
    let certificate = text!(
        ChecklistApiCertificate,
        "The API has a new certificate authority (CA), and all sessions have ended. Sign in again with the CLI, and \
         replace kubeconfig files"
    );
    let oidc = text!(
        ChecklistOidcKey,
        "Single sign-on (SSO) has a new signing key. Restart an app if it rejects sign-ins"
    );
    let samba = text!(
        ChecklistSambaSid,
        "Samba has a new security identifier (SID). If a computer cannot open a share, reconnect it"
    );
    let router = text!(
        ChecklistRouter,
        "If this server has a different IP address than the old one, update your router's port forwarding and DHCP reservation"
    );
    let history = text!(ChecklistHistory, "The history of changes and events starts with the restore");
    let settings =
        text!(ChecklistSettings, "Settings in /etc/hearth/hearth.toml are not backed up. Set them again");
    let notes = [
        (Topic::Access, record.lacks_access.then_some(lacks_access)),
        (Topic::Token, Some(codes)),
        (Topic::ApiCertificate, Some(certificate)),
        (Topic::SingleSignOn, uses_oidc.then_some(oidc)),
        (Topic::Samba, exists(Query::of::<Share>()).then_some(samba)),
        (Topic::Hostname, renamed),
        (Topic::Router, exists(Query::of::<RemoteAccess>()).then_some(router)),
        (Topic::History, Some(history)),
        (Topic::Settings, Some(settings)),
    ];
    notes.into_iter().filter_map(|(topic, message)| Some(entry(topic, message?))).collect()
}
