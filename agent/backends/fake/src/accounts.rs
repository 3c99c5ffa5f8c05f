//! [`Accounts`] of the fake machine.

use std::collections::BTreeMap;

use async_trait::async_trait;
use hearth_backends::accounts::{
    AccountRef, AccountSettings, AccountState, FIRST_UID, ObservedAccount, Reservation, check_password,
};
use hearth_backends::{Accounts, BackendError, Op};
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::fingerprint;

/// The accounts that the machine was installed with.
const FOREIGN_ACCOUNTS: [&str; 2] = ["root", "debian"];

#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct AccountTable {
    by_name: BTreeMap<String, Account>,
    created: u32,
}

#[derive(Clone, Default, Serialize, Deserialize)]
struct Account {
    owner: String,
    uid: u32,
    is_missing: bool,
    #[serde(with = "SavedSettings")]
    settings: AccountSettings,
    password_hash: Option<String>,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "AccountSettings")]
struct SavedSettings {
    display_name: String,
    is_enabled: bool,
    allows_files: bool,
    allows_ssh: bool,
    ssh_keys: Vec<String>,
}

impl AccountTable {
    /// By name and owner.
    pub(crate) fn export_passwords(&self) -> Vec<(String, String, String)> {
        let export = |(name, it): (&String, &Account)| {
            Some((name.clone(), it.owner.clone(), it.password_hash.clone()?))
        };
        self.by_name.iter().filter_map(export).collect()
    }

    pub(crate) fn import_passwords(&mut self, saved: &[(String, String, String)]) {
        for (name, owner, hash) in saved {
            if let Some(account) =
                self.by_name.get_mut(name).filter(|it| it.owner == *owner && !it.is_missing)
            {
                account.password_hash.get_or_insert_with(|| hash.clone());
            }
        }
    }

    fn observe(&self, AccountRef { name, owner }: &AccountRef) -> AccountState {
        let found = match self.by_name.get(name) {
            Some(found) if found.owner == *owner => found,
            Some(_) => return AccountState::Orphaned,
            None if FOREIGN_ACCOUNTS.contains(&name.as_str()) => return AccountState::Foreign,
            None => return AccountState::Absent,
        };
        let uid = found.uid;
        let reservation = Reservation {
            uid,
            home: format!("/home/{name}.{uid}"),
            archive_path: format!("/var/lib/hearth/folders/{name}.removed-{uid}"),
        };
        if found.is_missing {
            return AccountState::Missing(reservation);
        }
        let (settings, has_password) = (found.settings.clone(), found.password_hash.is_some());
        AccountState::Present(
            reservation,
            ObservedAccount { settings, has_password, ..ObservedAccount::default() },
        )
    }

    fn find_present(&mut self, account: &AccountRef) -> Option<&mut Account> {
        self.by_name.get_mut(&account.name).filter(|found| found.owner == account.owner && !found.is_missing)
    }
}

fn not_managed(account: &AccountRef) -> BackendError {
    BackendError::Conflict(format!("the account {} does not belong to this User", account.name))
}

impl Machine {
    /// The settings of all accounts that Hearth created, by name.
    pub fn accounts(&self) -> BTreeMap<String, AccountSettings> {
        self.read_state(|state| {
            let present = state.accounts.by_name.iter().filter(|(_, account)| !account.is_missing);
            present.map(|(name, account)| (name.clone(), account.settings.clone())).collect()
        })
    }

    /// Like `usermod`.
    pub fn edit_account(&self, name: &str, edit: impl FnOnce(&mut AccountSettings)) {
        self.update(|state| state.accounts.by_name.get_mut(name).map(|account| edit(&mut account.settings)));
    }

    /// Like `userdel`.
    pub fn delete_account(&self, name: &str) {
        self.update(|state| {
            if let Some(account) = state.accounts.by_name.get_mut(name) {
                (account.is_missing, account.password_hash) = (true, None);
            }
        });
    }
}

#[async_trait]
impl Accounts for Machine {
    async fn inspect(&self, account: &AccountRef) -> Result<AccountState, BackendError> {
        self.call(Op::InspectAccount, &account.name, |state| Ok(state.accounts.observe(account))).await
    }

    async fn ensure(&self, account: &AccountRef, settings: &AccountSettings) -> Result<(), BackendError> {
        self.call(Op::WriteAccount, &account.name, |state| {
            let table = &mut state.accounts;
            if matches!(table.observe(account), AccountState::Foreign | AccountState::Orphaned) {
                return Err(not_managed(account));
            }
            let found = table.by_name.entry(account.name.clone()).or_insert_with(|| {
                let uid = FIRST_UID + table.created;
                table.created += 1;
                Account { owner: account.owner.clone(), uid, ..Account::default() }
            });
            (found.is_missing, found.settings) = (false, settings.clone());
            Ok(())
        })
        .await
    }

    async fn adopt(&self, account: &AccountRef) -> Result<(), BackendError> {
        self.call(Op::WriteAccount, &account.name, |state| {
            let found = state.accounts.by_name.get_mut(&account.name).ok_or_else(|| not_managed(account))?;
            found.owner.clone_from(&account.owner);
            Ok(())
        })
        .await
    }

    async fn remove(&self, account: &AccountRef) -> Result<(), BackendError> {
        self.call(Op::WriteAccount, &account.name, |state| {
            if let Some(reservation) = state.accounts.observe(account).reservation() {
                state.disk.shared.move_namespace(&account.name, &reservation.archive_path);
                state.accounts.by_name.remove(&account.name);
            }
            Ok(())
        })
        .await
    }

    async fn set_password(&self, account: &AccountRef, password: &str) -> Result<(), BackendError> {
        check_password(password).map_err(|why| BackendError::Rejected(why.into()))?;
        self.call(Op::WriteAccount, &account.name, |state| match state.accounts.find_present(account) {
            Some(found) if found.settings.is_enabled => {
                found.password_hash = Some(fingerprint(password));
                Ok(())
            }
            Some(_) => Err(BackendError::Rejected(format!("the account {} is disabled", account.name))),
            None => Err(BackendError::NotFound(format!("{} has no account", account.name))),
        })
        .await
    }

    async fn verify_password(&self, account: &AccountRef, password: &str) -> Result<bool, BackendError> {
        self.call(Op::InspectAccount, &account.name, |state| {
            let found = state.accounts.find_present(account).filter(|found| found.settings.is_enabled);
            Ok(found.is_some_and(|found| found.password_hash == Some(fingerprint(password))))
        })
        .await
    }
}
