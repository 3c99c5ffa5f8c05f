//! Orders a wildcard certificate from an authority that speaks ACME, and proves the domain with a TXT record.
//!
//! ```text
//! create_order -> Challenged -> validate -> Ready -> finalize -> Issued
//! ```
//!
//! The caller keeps the account and the order, so that an order is continued after a restart.

use std::time::Duration;

use hearth_backend_macros::backend;
use hearth_meta::Time;
use serde::{Deserialize, Serialize};

use crate::BackendError;
use crate::layer::Observation;

#[backend(Internet)]
pub trait Acme: Send + Sync {
    #[write(CreateAcmeAccount, target = authority.directory)]
    async fn create_account(
        &self,
        authority: &Authority,
        email: Option<&str>,
    ) -> Result<Answer<Account>, BackendError>;

    /// For `*.DOMAIN`. Returns [`BackendError::NotFound`] if the authority no longer knows the account.
    #[write(CreateOrder, target = domain)]
    async fn create_order(&self, account: &Account, domain: &str) -> Result<Answer<Order>, BackendError>;

    #[read(InspectOrder, target = order.domain)]
    async fn inspect_order(&self, account: &Account, order: &Order) -> Result<OrderState, BackendError>;

    /// Lets the authority look for the TXT record. It looks once, and limits how often that may fail.
    #[write(ValidateOrder, target = order.domain)]
    async fn validate(&self, account: &Account, order: &Order) -> Result<Answer<()>, BackendError>;

    #[write(FinalizeOrder, target = order.domain)]
    async fn finalize(&self, account: &Account, order: &Order) -> Result<Answer<()>, BackendError>;

    /// When the authority wants the certificate to be renewed; `None` if it makes no such suggestions.
    #[read(SuggestRenewal, target = authority.directory)]
    async fn suggest_renewal(
        &self,
        authority: &Authority,
        certificate: &Certificate,
    ) -> Result<Option<Time>, BackendError>;
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Authority {
    pub directory: String,
    /// Trusted for its server besides the machine's authorities, as PEM.
    pub root: Option<String>,
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    pub authority: Authority,
    /// With its private key.
    pub credentials: String,
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Order {
    pub domain: String,
    pub url: String,
    /// The private key of the certificate, as PEM.
    pub key: String,
}

#[derive(Clone, PartialEq, Eq)]
pub enum Answer<T> {
    Done(T),
    RateLimited { message: String, retry_after: Option<Duration> },
}

#[derive(Clone, Debug, PartialEq)]
pub enum OrderState {
    /// With the text for the TXT record of `_acme-challenge.DOMAIN`. It stays so for a moment after `validate`.
    Challenged(String),
    Ready,
    Processing,
    Issued(Certificate),
    /// It has failed or expired, for this reason.
    Invalid(String),
    /// The authority does not know it, in these words. It forgets old orders, and its replicas may lack new ones.
    Unknown(String),
}

impl Observation for OrderState {}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Certificate {
    /// With its intermediates, as PEM.
    pub chain: String,
    pub issuer: String,
    pub not_before: Time,
    pub not_after: Time,
}
