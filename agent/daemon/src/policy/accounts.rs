//! Accounts for a caller that may neither get a shell nor guess passwords quickly.

use std::sync::Arc;

use async_trait::async_trait;
use hearth_agent_client::approvals::{Grant, Privilege};
use hearth_backends::accounts::{AccountRef, AccountSettings, AccountState, check_password};
use hearth_backends::{Accounts, BackendError};
use hearth_kinds::user::check_name;

use crate::approvals::{Approvals, HOW_TO_APPROVE_SSH};
use crate::throttle::Throttle;

pub(crate) struct GuardedAccounts {
    inner: Arc<dyn Accounts>,
    approvals: Approvals,
    throttle: Throttle,
}

impl GuardedAccounts {
    pub(crate) fn new(inner: Arc<dyn Accounts>, approvals: Approvals) -> Self {
        Self { inner, approvals, throttle: Throttle::default() }
    }
}

#[async_trait]
impl Accounts for GuardedAccounts {
    async fn inspect(&self, account: &AccountRef) -> Result<AccountState, BackendError> {
        self.inner.inspect(account).await
    }

    /// Applies all that is allowed before it reports the rest, so that taking access away never waits.
    async fn ensure(&self, account: &AccountRef, settings: &AccountSettings) -> Result<(), BackendError> {
        let mut allowed = settings.clone();
        if settings.allows_ssh {
            let is_holder = |grant: &Grant| grant.uid == account.owner && grant.object.name == account.name;
            allowed
                .ssh_keys
                .retain(|key| self.approvals.is_approved(&Privilege::SshKey(key.clone()), is_holder));
            allowed.allows_ssh = !allowed.ssh_keys.is_empty();
        }
        self.inner.ensure(account, &allowed).await?;
        if allowed == *settings {
            Ok(())
        } else {
            Err(BackendError::ApprovalRequired(HOW_TO_APPROVE_SSH.into()))
        }
    }

    async fn adopt(&self, account: &AccountRef) -> Result<(), BackendError> {
        self.inner.adopt(account).await
    }

    async fn remove(&self, account: &AccountRef) -> Result<(), BackendError> {
        if self.inner.inspect(account).await?.reservation().is_some() {
            self.approvals.remove_approver(&account.name)?;
        }
        self.inner.remove(account).await
    }

    async fn set_password(&self, account: &AccountRef, password: &str) -> Result<(), BackendError> {
        check_name(&account.name)
            .and(check_password(password))
            .map_err(|why| BackendError::Rejected(why.into()))?;
        // First, so that a crash cannot end the first run while anybody may still become the approver.
        self.approvals.ensure_first_approver(&account.name, password).await?;
        self.inner.set_password(account, password).await
    }

    async fn change_password(&self, account: &AccountRef, old: &str, new: &str) -> Result<(), BackendError> {
        check_password(new).map_err(|why| BackendError::Rejected(why.into()))?;
        // First, so that the same request can be repeated after a crash.
        self.approvals.change_password(&account.name, old, new).await?;
        self.inner.set_password(account, new).await
    }

    async fn verify_password(&self, account: &AccountRef, password: &str) -> Result<bool, BackendError> {
        let attempt = self.throttle.begin().await;
        let is_correct = self.inner.verify_password(account, password).await?;
        if is_correct {
            attempt.succeed();
            // A home that was restored has passwords and no approver.
            if !self.approvals.is_suspended(&account.name) {
                self.approvals.ensure_first_approver(&account.name, password).await?;
            }
        }
        Ok(is_correct)
    }
}
