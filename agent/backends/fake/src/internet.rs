//! [`Dns`] and [`Acme`] of the fake machine: one provider, its name servers, the home's router and one authority.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::acme::{Account, Answer, Authority, Certificate, Order, OrderState};
use hearth_backends::dns::{Published, RecordKey, RecordKind, Zone};
use hearth_backends::{Acme, BackendError, Dns, Op};
use hearth_meta::Time;
use serde::{Deserialize, Serialize};

use crate::machine::Machine;
use crate::state::State;

/// The provider accepts every other token.
pub const WRONG_TOKEN: &str = "wrong";
const LIFETIME: Duration = Duration::from_hours(90 * 24);

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Internet {
    /// The A and TXT records that the provider has, by name.
    pub records: BTreeMap<String, String>,
    pub ipv6_records: BTreeMap<String, String>,
    pub caa_records: BTreeMap<String, String>,
    /// No token may write records of this type.
    pub refused_kind: Option<RecordKind>,
    pub revoked_token: Option<String>,
    /// While it is set, the domain has other name servers, which have no records.
    pub has_other_name_servers: bool,
    /// What the home's resolver answers for every name, instead of the records.
    pub home_answer: Option<Vec<Ipv4Addr>>,
    /// The authority takes no order before this time.
    pub rate_limited_until: Option<Time>,
    /// Why the authority fails each validation.
    pub refusal: Option<String>,
    /// The chain of a certificate that the authority wants to be renewed at once.
    pub revoked_chain: Option<String>,
    /// While it is set, the authority knows no order.
    pub has_lagging_replicas: bool,
    orders: Vec<StoredOrder>,
}

#[derive(Clone, Serialize, Deserialize)]
enum StoredOrder {
    Challenged,
    Ready,
    Issued(Certificate),
    Invalid(String),
}

impl Internet {
    pub fn count_orders(&self) -> usize {
        self.orders.len()
    }

    /// Returns the address or the text of a name.
    fn find(&self, name: &str) -> Option<&String> {
        self.find_in(&self.records, name)
    }

    fn find_in<'a>(&self, records: &'a BTreeMap<String, String>, name: &str) -> Option<&'a String> {
        // The wildcard does not apply to a name that has a record of any type.
        let exists =
            [&self.records, &self.ipv6_records, &self.caa_records].iter().any(|it| it.contains_key(name));
        let parent = name.split_once('.').filter(|it| !exists && !it.0.starts_with('_'));
        let owner = parent.map_or_else(|| name.to_owned(), |(_, parent)| format!("*.{parent}"));
        records.get(&owner).filter(|_| !self.has_other_name_servers)
    }

    fn write(&mut self, zone: &Zone, record: &RecordKey, value: Option<&str>) -> Result<(), BackendError> {
        let is_wrong = zone.token == WRONG_TOKEN || self.revoked_token.as_ref() == Some(&zone.token);
        if is_wrong || self.refused_kind == Some(record.kind) {
            return Err(BackendError::Rejected(format!(
                "The token is not accepted by {}",
                zone.provider.title()
            )));
        }
        let records = match record.kind {
            RecordKind::A | RecordKind::Txt => &mut self.records,
            RecordKind::Aaaa => &mut self.ipv6_records,
            RecordKind::Caa => &mut self.caa_records,
        };
        records.remove(&record.name);
        records.extend(value.map(|value| (record.name.clone(), value.to_owned())));
        Ok(())
    }

    fn order(&mut self, order: &Order) -> Option<&mut StoredOrder> {
        self.orders.get_mut(order.url.parse::<usize>().ok()?)
    }
}

fn challenge(order: &Order) -> String {
    format!("proof-{}", order.url)
}

impl Machine {
    pub fn change_internet<T>(&self, change: impl FnOnce(&mut Internet) -> T) -> T {
        self.update(|state| change(&mut state.internet))
    }
}

#[async_trait]
impl Dns for Machine {
    async fn write_record(
        &self,
        zone: &Zone,
        record: &RecordKey,
        value: Option<&str>,
    ) -> Result<(), BackendError> {
        let write = |state: &mut State| state.internet.write(zone, record, value);
        self.call(Op::WriteRecord, &record.name, write).await
    }

    async fn write_addresses(
        &self,
        zone: &Zone,
        records: &[RecordKey],
        address: &str,
    ) -> Result<(), BackendError> {
        let write = |state: &mut State| {
            records.iter().try_for_each(|it| state.internet.write(zone, it, Some(address)))
        };
        self.call(Op::WriteAddresses, &zone.domain, write).await
    }

    async fn look_up(&self, record: &RecordKey, _: &[SocketAddr]) -> Result<Published, BackendError> {
        self.call(Op::LookUpRecord, &record.name, |state| {
            let server = if state.internet.has_other_name_servers {
                "ns.registrar.example"
            } else {
                "ns.provider.example"
            };
            let records = match record.kind {
                RecordKind::A | RecordKind::Txt => &state.internet.records,
                RecordKind::Aaaa => &state.internet.ipv6_records,
                RecordKind::Caa => &state.internet.caa_records,
            };
            let values = Vec::from_iter(state.internet.find_in(records, &record.name).cloned());
            Ok(Published { name_servers: vec![server.into()], values, is_unanimous: true })
        })
        .await
    }

    async fn resolve_at_home(&self, name: &str) -> Result<Vec<Ipv4Addr>, BackendError> {
        self.call(Op::ResolveAtHome, name, |State { internet, .. }| {
            let published = internet.find(name).and_then(|value| value.parse().ok());
            Ok(internet.home_answer.clone().unwrap_or_else(|| Vec::from_iter(published)))
        })
        .await
    }
}

#[async_trait]
impl Acme for Machine {
    async fn create_account(
        &self,
        authority: &Authority,
        _: Option<&str>,
    ) -> Result<Answer<Account>, BackendError> {
        let account = Account { authority: authority.clone(), credentials: "fake".into() };
        self.call(Op::CreateAcmeAccount, &authority.directory, |_| Ok(Answer::Done(account))).await
    }

    async fn create_order(&self, _: &Account, domain: &str) -> Result<Answer<Order>, BackendError> {
        self.call(Op::CreateOrder, domain, |State { internet, now, .. }| {
            if let Some(until) = internet.rate_limited_until.as_ref().filter(|until| until.0 > now.wall.0) {
                let retry_after = Duration::try_from(until.0.duration_since(now.wall.0))
                    .ok()
                    .map(|it| it + Duration::from_secs(1));
                return Ok(Answer::RateLimited { message: "too many certificates".into(), retry_after });
            }
            let url = internet.orders.len().to_string();
            internet.orders.push(StoredOrder::Challenged);
            Ok(Answer::Done(Order { domain: domain.into(), key: format!("key {url}"), url }))
        })
        .await
    }

    async fn inspect_order(&self, _: &Account, order: &Order) -> Result<OrderState, BackendError> {
        self.call(Op::InspectOrder, &order.domain, |state| {
            let is_current = !state.internet.has_lagging_replicas;
            Ok(match state.internet.order(order).cloned().filter(|_| is_current) {
                Some(StoredOrder::Challenged) => OrderState::Challenged(challenge(order)),
                Some(StoredOrder::Ready) => OrderState::Ready,
                Some(StoredOrder::Issued(certificate)) => OrderState::Issued(certificate),
                Some(StoredOrder::Invalid(why)) => OrderState::Invalid(why),
                None => OrderState::Unknown("it does not exist".into()),
            })
        })
        .await
    }

    async fn validate(&self, _: &Account, order: &Order) -> Result<Answer<()>, BackendError> {
        self.call(Op::ValidateOrder, &order.domain, |State { internet, .. }| {
            let is_proven =
                internet.find(&format!("_acme-challenge.{}", order.domain)) == Some(&challenge(order));
            let refusal =
                internet.refusal.clone().or_else(|| (!is_proven).then(|| "No TXT record found".into()));
            if let Some(stored @ StoredOrder::Challenged) = internet.order(order) {
                *stored = refusal.map_or(StoredOrder::Ready, StoredOrder::Invalid);
            }
            Ok(Answer::Done(()))
        })
        .await
    }

    async fn suggest_renewal(
        &self,
        authority: &Authority,
        certificate: &Certificate,
    ) -> Result<Option<Time>, BackendError> {
        self.call(Op::SuggestRenewal, &authority.directory, |State { internet, now, .. }| {
            let usual = certificate.not_after.0.saturating_sub(LIFETIME / 3).unwrap_or(now.wall.0);
            let is_revoked = internet.revoked_chain.as_ref() == Some(&certificate.chain);
            Ok(Some(Time(if is_revoked { now.wall.0 } else { usual })))
        })
        .await
    }

    async fn finalize(&self, _: &Account, order: &Order) -> Result<Answer<()>, BackendError> {
        self.call(Op::FinalizeOrder, &order.domain, |State { internet, now, .. }| {
            if let Some(stored @ StoredOrder::Ready) = internet.order(order) {
                let not_after = Time(now.wall.0.saturating_add(LIFETIME).unwrap_or(now.wall.0));
                let (chain, issuer) = (format!("certificate {}", order.url), "a simulated authority".into());
                *stored = StoredOrder::Issued(Certificate {
                    chain,
                    issuer,
                    not_before: now.wall.clone(),
                    not_after,
                });
            }
            Ok(Answer::Done(()))
        })
        .await
    }
}
