//! Keeps revoked access revoked when the configuration database is replaced by an older one.
//!
//! Such a database admits nobody but root, and changes nothing on the machine, until it is accepted. [`accept`] first
//! repeats the revocations that a later database knows, and only then ends that mode. So a crash in between leaves
//! everything closed, and accepting again finishes the work.
//!
//! Unless the later database is the very one that the restore replaced, some revocations may be unknown. Then every
//! credential that can be issued again is revoked. Passwords, passkeys and 2FA are never touched.

use std::path::Path;

use anyhow::Context;
use hearth_controllers::support::revocations::{keep_deleted, stop_instead};
use hearth_engine::store::{Deletion, LaterState, Preconditions};
use hearth_engine::{Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::{App, User};
use hearth_meta::labels::{DELETED_OBJECTS, KEEP_PORTS_OPEN, OVERRIDES};
use hearth_meta::overrides::{CLEARING_SOURCE, DeletedObject, Origin, Override, read_list, set_annotation};

use crate::auth::sessions;
use crate::auth::sign_in::records::{self, RecordFile};
use crate::private_file;

mod plan;

use plan::{Action, Revocation};

/// What accepting the database revokes.
pub struct Revocations {
    later: LaterState,
    objects: Vec<Revocation>,
    /// One sentence for each invitation and recovery code.
    codes: Vec<String>,
}

impl Revocations {
    /// Compares the store with what is known of the time after its copy was made.
    ///
    /// # Errors
    /// If the data directory cannot be read.
    pub async fn find(store: &Store) -> anyhow::Result<Self> {
        let later = store.find_later_state().await.context("reading the replaced configuration database")?;
        let later = later.unwrap_or_default();
        let codes = if later.is_complete { Vec::new() } else { describe_codes(store)? };
        Ok(Self { objects: plan::list_revocations(store, &later), later, codes })
    }

    /// Whether the Token with this name is deleted.
    pub(crate) fn ends_token(&self, name: &str) -> bool {
        self.objects.iter().any(|revocation| {
            let object = &revocation.object;
            matches!(revocation.action, Action::Delete) && object.kind == "Token" && object.name() == name
        })
    }

    /// One line for each revocation, with the way to give the access again.
    pub fn describe(&self) -> Vec<String> {
        let (sessions, others): (Vec<_>, Vec<_>) =
            self.objects.iter().partition(|revocation| sessions::is_session(&revocation.object));
        let sessions = sessions.iter().filter(|session| matches!(session.action, Action::Delete)).count();
        let sessions = (sessions > 0).then(|| format!("sessions: {sessions} signed out; sign in again"));
        let lines = others.into_iter().filter_map(Revocation::describe);
        lines.chain(sessions).chain(self.codes.clone()).collect()
    }
}

/// Revokes what may have been revoked since the copy was made, and then accepts the store. Returns what was revoked.
///
/// # Errors
/// If something cannot be read or written. The store is then not accepted.
pub async fn accept(store: &Store, actor: &str) -> anyhow::Result<Vec<String>> {
    let mut lines = Vec::new();
    if store.observe_only().is_some() {
        let revocations = Revocations::find(store).await?;
        lines = revocations.describe();
        let options =
            WriteOptions { actor: actor.to_owned(), source: CLEARING_SOURCE.into(), dry_run: false };
        for revocation in &revocations.objects {
            let applied = apply(store, revocation, &options).await;
            lines.extend(applied.with_context(|| format!("restricting {}", revocation.object.key()))?);
        }
        keep_deleted(store, list_held_back(&revocations.later)).await?;
        if !revocations.later.is_complete {
            RecordFile::new(store.data_dir()).revoke_codes()?;
        }
    }
    store.accept(actor).await?;
    lines.iter().for_each(|line| tracing::warn!(revoked = line, "kept access revoked after a restore"));
    Ok(lines)
}

/// Returns a line for the admin if the object had to be closed in another way.
async fn apply(
    store: &Store,
    Revocation { object, action }: &Revocation,
    options: &WriteOptions,
) -> Result<Option<String>, WriteError> {
    let new = match action {
        Action::Delete => return delete(store, object, options).await.map(|()| None),
        Action::Restrict(restricted) => &restricted.object,
        Action::Update(new) | Action::Disable(new) => new,
    };
    let problem = match write(store, new.clone(), options).await {
        Err(problem @ WriteError::Invalid(_)) => problem,
        written => return written.map(|()| None),
    };
    let name = plan::name_of(object);
    if !matches!(action, Action::Restrict(_)) {
        delete(store, object, options).await?;
        return Ok(Some(format!("{name}: deleted, because its last settings are invalid: {problem}")));
    }
    if object.is::<App>() {
        match write(store, stop_instead(object, new), options).await {
            Ok(()) => {
                return Ok(Some(format!("{name}: stopped, because it needs a permission that was revoked")));
            }
            Err(WriteError::Invalid(_)) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(Some(format!("{name}: could NOT be restricted, so restrict it with `hearth edit`: {problem}")))
}

async fn write(store: &Store, new: Object, options: &WriteOptions) -> Result<(), WriteError> {
    let key = new.key();
    let change = move |old: &Object| {
        let mut changed = old.clone();
        for field in plan::CONTENT_FIELDS {
            if let Some(value) = new.body.get(field) {
                changed.body.insert(field.into(), value.clone());
            }
        }
        for name in [OVERRIDES, KEEP_PORTS_OPEN] {
            set_annotation(&mut changed.metadata, name, new.annotation(name).map(str::to_owned));
        }
        Ok(changed)
    };
    match store.update(&key, options, change).await {
        Ok(_) | Err(WriteError::NotFound(_)) => Ok(()),
        Err(error) => Err(error),
    }
}

async fn delete(store: &Store, object: &Object, options: &WriteOptions) -> Result<(), WriteError> {
    let preconditions = Preconditions { uid: Some(object.uid().to_owned()), resource_version: None };
    match store.delete(Deletion { key: object.key(), preconditions }, options).await {
        Ok(_) | Err(WriteError::NotFound(_)) => Ok(()),
        Err(error) => Err(error),
    }
}

/// The objects that no file may create: those that an override kept deleted, and newer ones that had an override, which
/// the file would create without it.
fn list_held_back(later: &LaterState) -> Vec<DeletedObject> {
    let mut held = Vec::new();
    for object in later.objects.values() {
        held.extend(read_list::<DeletedObject>(&object.metadata, DELETED_OBJECTS));
        let first = read_list::<Override>(&object.metadata, OVERRIDES).into_iter().next();
        held.extend(first.map(|Override { by, at, .. }| DeletedObject {
            object: object.key().reference(),
            manager: None,
            origin: Origin::of(&object.metadata).unwrap_or_default(),
            by,
            at,
        }));
    }
    held
}

fn describe_codes(store: &Store) -> anyhow::Result<Vec<String>> {
    let mut lines = Vec::new();
    // An archive has already lost its codes, so the lines below may name none.
    if !store.list(&Query::of::<User>()).items.is_empty() {
        let line = "all invitations and recovery codes: revoked, because the latest changes are unknown; invite those \
                    users again, create a new recovery code on the account page, and check `hearth get users`";
        lines.push(line.to_owned());
    }
    for (uid, has_invitation, has_recovery_code) in RecordFile::new(store.data_dir()).list_codes()? {
        let Some(user) = store.by_uid(&uid) else { continue };
        let name = user.name();
        if has_invitation {
            lines.push(format!(
                "invitation of {name}: revoked; create a new one with `hearth user invite {name}`"
            ));
        }
        if has_recovery_code {
            lines.push(format!("recovery code of {name}: revoked"));
        }
    }
    Ok(lines)
}

/// Puts this server's current credentials into the `parts` of an archive that is about to be restored, so that they
/// are replaced in one step with the database.
///
/// # Errors
/// If a file cannot be read or written.
pub fn keep_current_credentials(data_dir: &Path, parts: &Path) -> anyhow::Result<()> {
    // An automatic copy replaces only the database.
    if !parts.join("pki").try_exists()? {
        return Ok(());
    }
    let saved = private_file::read(&parts.join(records::FILE))?;
    let merged = RecordFile::new(data_dir).merge_with_backup(saved.as_deref())?;
    private_file::write(&parts.join(records::FILE), &merged)?;
    // Without these files, the server issues a new built-in admin token at its next start.
    for name in ["pki/admin.token.sha256", "admin.kubeconfig"] {
        let part = parts.join(name);
        match private_file::read(&data_dir.join(name))? {
            Some(current) => private_file::write(&part, &current)?,
            None if part.try_exists()? => {
                std::fs::remove_file(&part).with_context(|| format!("removing {}", part.display()))?;
            }
            None => {}
        }
    }
    Ok(())
}
