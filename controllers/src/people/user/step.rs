//! The steps of the User controller, and how each is carried out.

use hearth_backends::accounts::{AccountRef, AccountSettings, Reservation};
use hearth_engine::controller::{Controller, Step, StepError};
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Key, Object, WriteError, WriteOptions};
use hearth_kinds::{SYSTEM, User};
use hearth_meta::{ObjectMeta, Reason};
use serde_json::Value;

use super::{UserController, plan, teardown};
use crate::support::errors::step_error;

#[derive(Clone, Debug, PartialEq)]
pub enum UserStep {
    CreateAccount,
    UpdateAccount,
    /// The part of an update that takes access away.
    RestrictAccount(AccountSettings),
    EnableAccount,
    DisableAccount,
    EndSessions,
    AdoptAccount,
    RemoveAccount(Reservation),
    Create(Box<Object>),
    /// Removes the person from the lists of a Share, App or Route.
    RevokeAccess(Key),
    /// Removes a pause and the finalizers of other programs.
    Release(Key),
    RetainData(Key),
    /// Moves a Secret to the namespace `system`: the kept data of an app may be useless without its keys.
    ArchiveSecret {
        key: Key,
        name: String,
    },
    Delete(Key),
    /// Like `Delete`, for an object that lets the person in.
    DeleteWayIn(Key),
}

impl UserController {
    pub(super) async fn execute(&self, step: &UserStep, user: &User) -> Result<(), StepError> {
        let account = AccountRef::from(user);
        match step {
            UserStep::CreateAccount
            | UserStep::UpdateAccount
            | UserStep::EnableAccount
            | UserStep::DisableAccount
            | UserStep::EndSessions => {
                self.accounts.ensure(&account, &plan::settings(user)).await.map_err(step_error)
            }
            UserStep::RestrictAccount(settings) => {
                self.accounts.ensure(&account, settings).await.map_err(step_error)
            }
            UserStep::AdoptAccount => self.accounts.adopt(&account).await.map_err(step_error),
            UserStep::RemoveAccount(_) => self.accounts.remove(&account).await.map_err(step_error),
            UserStep::Create(object) => written(self.store.create(Object::clone(object), &options()).await),
            UserStep::RevokeAccess(key) => {
                self.edit_spec(key, move |spec| teardown::remove_person(spec, &account.name)).await
            }
            UserStep::Release(key) => written(
                self.store.update(key, &options(), |stored: &Object| Ok(teardown::released(stored))).await,
            ),
            UserStep::RetainData(key) => {
                self.edit_spec(key, |spec| spec["dataPolicy"] = "Retain".into()).await
            }
            UserStep::ArchiveSecret { key, name } => {
                let Some(secret) = self.store.get(key) else { return Ok(()) };
                let metadata = ObjectMeta {
                    name: Some(name.clone()),
                    namespace: Some(SYSTEM.into()),
                    ..ObjectMeta::default()
                };
                written(self.store.create(Object { metadata, ..Object::clone(&secret) }, &options()).await)?;
                self.delete(key).await
            }
            UserStep::Delete(key) | UserStep::DeleteWayIn(key) => self.delete(key).await,
        }
    }

    async fn edit_spec(
        &self,
        key: &Key,
        edit: impl Fn(&mut Value) + Send + Sync + 'static,
    ) -> Result<(), StepError> {
        let change = move |stored: &Object| {
            let mut object = stored.clone();
            object.body.get_mut("spec").into_iter().for_each(&edit);
            Ok(object)
        };
        written(self.store.update(key, &options(), change).await)
    }

    async fn delete(&self, key: &Key) -> Result<(), StepError> {
        written(
            self.store
                .delete(Deletion { key: key.clone(), preconditions: Preconditions::default() }, &options())
                .await,
        )
    }
}

fn options() -> WriteOptions {
    WriteOptions::controller(UserController::NAME)
}

/// Somebody else may have created or deleted the object since the plan.
fn written<T>(result: Result<T, WriteError>) -> Result<(), StepError> {
    match result {
        Ok(_) | Err(WriteError::AlreadyExists(_) | WriteError::NotFound(_)) => Ok(()),
        Err(error) => Err(StepError::new(Reason::StepFailed, error.to_string())),
    }
}

impl UserStep {
    /// The verb in the imperative and in the past tense, and the rest of the sentence.
    fn sentence(&self) -> (&'static str, &'static str, String) {
        match self {
            Self::CreateAccount => ("Create", "Created", "the account".into()),
            Self::UpdateAccount | Self::RestrictAccount(_) => ("Update", "Updated", "the account".into()),
            Self::EnableAccount => ("Enable", "Enabled", "the account".into()),
            Self::DisableAccount => {
                ("Disable", "Disabled", "the account, including shared folders and SSH".into())
            }
            Self::EndSessions => ("End", "Ended", "sessions that are no longer allowed".into()),
            Self::AdoptAccount => ("Adopt", "Adopted", "the account of an earlier User".into()),
            Self::RemoveAccount(Reservation { archive_path, home, .. }) => (
                "Remove",
                "Removed",
                format!("the account; the person's files stay in {archive_path} and {home}"),
            ),
            Self::Create(object) => ("Create", "Created", object.key().to_string()),
            Self::RevokeAccess(key) => ("Revoke", "Revoked", format!("access to {key}")),
            Self::Release(key) => ("Release", "Released", format!("{key} for deletion")),
            Self::RetainData(key) => ("Retain", "Retained", format!("the data of {key}")),
            Self::ArchiveSecret { key, name } => ("Move", "Moved", format!("{key} to {SYSTEM}/{name}")),
            Self::Delete(key) | Self::DeleteWayIn(key) => ("Delete", "Deleted", key.to_string()),
        }
    }
}

impl Step for UserStep {
    fn description(&self) -> String {
        let (verb, _, rest) = self.sentence();
        format!("{verb} {rest}")
    }

    fn revokes_access(&self) -> bool {
        matches!(
            self,
            Self::DisableAccount | Self::RestrictAccount(_) | Self::EndSessions | Self::DeleteWayIn(_)
        )
    }

    fn event(&self) -> (&'static str, String) {
        let (_, verb, rest) = self.sentence();
        (verb, format!("{verb} {rest}"))
    }
}
