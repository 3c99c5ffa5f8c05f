//! The steps by which the User controller creates, updates and removes a user's Linux account and their objects (such
//! as their folder and SMB share), and the code that executes each step.

use hearth_backends::accounts::{AccountRef, AccountSettings, Reservation};
use hearth_engine::controller::{Controller, Step, StepError};
use hearth_engine::store::{Deletion, Preconditions};
use hearth_engine::{Key, Object, WriteError, WriteOptions};
use hearth_kinds::{SYSTEM, User};
use hearth_meta::{ObjectMeta, Reason, Text, text};
use serde_json::Value;

use super::{UserController, plan, teardown};
use crate::support::data_policy::retain_data;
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
    /// Assigns the account that a deleted user of the same name left behind to this user.
    AdoptAccount,
    RemoveAccount(Reservation),
    /// Creates the user's Namespace, Folder or Share.
    Create(Box<Object>),
    /// Removes the user from the lists of a Share, App or Route.
    RevokeAccess(Key),
    /// Removes whatever could block an object's deletion: a pause of its reconciliation, and third-party finalizers.
    Release(Key),
    /// Changes an object's spec so that deleting the object doesn't delete its data.
    RetainData(Key),
    /// Moves a Secret to the namespace `system` under a new name, because an app's retained data may be unreadable
    /// without it.
    ArchiveSecret {
        key: Key,
        name: String,
    },
    Delete(Key),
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
            UserStep::Create(object) => {
                to_step_result(self.store.create(Object::clone(object), &options()).await)
            }
            UserStep::RevokeAccess(key) => {
                self.edit_spec(key, move |spec| teardown::remove_user(spec, &account.name)).await
            }
            UserStep::Release(key) => to_step_result(
                self.store
                    .update(key, &options(), |stored: &Object| {
                        Ok(teardown::without_deletion_blockers(stored))
                    })
                    .await,
            ),
            UserStep::RetainData(key) => self.edit_spec(key, retain_data).await,
            UserStep::ArchiveSecret { key, name } => {
                let Some(secret) = self.store.get(key) else { return Ok(()) };
                let metadata = ObjectMeta {
                    name: Some(name.clone()),
                    namespace: Some(SYSTEM.into()),
                    ..ObjectMeta::default()
                };
                to_step_result(
                    self.store.create(Object { metadata, ..Object::clone(&secret) }, &options()).await,
                )?;
                self.delete(key).await
            }
            UserStep::Delete(key) => self.delete(key).await,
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
        to_step_result(self.store.update(key, &options(), change).await)
    }

    async fn delete(&self, key: &Key) -> Result<(), StepError> {
        to_step_result(
            self.store
                .delete(Deletion { key: key.clone(), preconditions: Preconditions::default() }, &options())
                .await,
        )
    }
}

fn options() -> WriteOptions {
    WriteOptions::controller(UserController::NAME)
}

/// Tolerates that somebody else created or deleted the object after the step was planned.
fn to_step_result<T>(result: Result<T, WriteError>) -> Result<(), StepError> {
    match result {
        Ok(_) | Err(WriteError::AlreadyExists(_) | WriteError::NotFound(_)) => Ok(()),
        Err(error) => Err(StepError::new(Reason::StepFailed, Text::detail(error))),
    }
}

impl Step for UserStep {
    fn description(&self) -> Text {
        match self {
            Self::CreateAccount => text!(CreateAccount, "Create the account"),
            Self::UpdateAccount | Self::RestrictAccount(_) => text!(UpdateAccount, "Update the account"),
            Self::EnableAccount => text!(EnableAccount, "Enable the account"),
            Self::DisableAccount => {
                text!(DisableAccount, "Disable the account, including SMB and SSH access")
            }
            Self::EndSessions => text!(EndSessions, "End sessions that are no longer allowed"),
            Self::AdoptAccount => text!(AdoptAccount, "Reuse a previous user's account"),
            Self::RemoveAccount(Reservation { archive_path, home, .. }) => text!(
                RemoveAccount,
                "Remove the account; the user's files are kept in {archive_path} and {home}"
            ),
            Self::Create(object) => text!(CreateOwnObject, "Create {key}", key = object.key()),
            Self::RevokeAccess(key) => text!(RevokeAccess, "Revoke access to {key}"),
            Self::Release(key) => text!(ReleaseOwnObject, "Release {key} for deletion"),
            Self::RetainData(key) => text!(RetainData, "Retain the data of {key}"),
            Self::ArchiveSecret { key, name } => {
                text!(MoveSecret, "Move {key} to {system}/{name}", system = SYSTEM)
            }
            Self::Delete(key) => text!(DeleteOwnObject, "Delete {key}"),
        }
    }

    fn event(&self) -> (&'static str, Text) {
        match self {
            Self::CreateAccount => ("Created", text!(AccountCreated, "Created the account")),
            Self::UpdateAccount | Self::RestrictAccount(_) => {
                ("Updated", text!(AccountUpdated, "Updated the account"))
            }
            Self::EnableAccount => ("Enabled", text!(AccountEnabled, "Enabled the account")),
            Self::DisableAccount => {
                ("Disabled", text!(AccountDisabled, "Disabled the account, including SMB and SSH access"))
            }
            Self::EndSessions => ("Ended", text!(SessionsEnded, "Ended sessions that are no longer allowed")),
            Self::AdoptAccount => ("Adopted", text!(AccountAdopted, "Reused a previous user's account")),
            Self::RemoveAccount(Reservation { archive_path, home, .. }) => (
                "Removed",
                text!(
                    AccountRemoved,
                    "Removed the account; the user's files are kept in {archive_path} and {home}"
                ),
            ),
            Self::Create(object) => ("Created", text!(OwnObjectCreated, "Created {key}", key = object.key())),
            Self::RevokeAccess(key) => ("Revoked", text!(AccessRevoked, "Revoked access to {key}")),
            Self::Release(key) => ("Released", text!(OwnObjectReleased, "Released {key} for deletion")),
            Self::RetainData(key) => ("Retained", text!(DataRetained, "Retained the data of {key}")),
            Self::ArchiveSecret { key, name } => {
                ("Moved", text!(SecretMoved, "Moved {key} to {system}/{name}", system = SYSTEM))
            }
            Self::Delete(key) => ("Deleted", text!(OwnObjectDeleted, "Deleted {key}")),
        }
    }
}
