//! [`Acme`] with the library instant-acme.

use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, SystemTime};

use async_trait::async_trait;
use bytes::Bytes;
use hearth_backends::acme::{Account, Answer, Authority, Certificate, Order, OrderState};
use hearth_backends::{Acme, BackendError};
use hearth_meta::{Time, Timestamp};
use http::header::RETRY_AFTER;
use http_body_util::{BodyExt as _, Full};
use instant_acme::{
    AuthorizationStatus, BodyWrapper, BytesResponse, ChallengeStatus, ChallengeType, Error, HttpClient,
    Identifier, NewAccount, NewOrder, OrderStatus, Problem,
};
use rcgen::{CertificateParams, DistinguishedName, KeyPair, PublicKeyData as _};

use crate::quote;
use crate::web::Web;

mod renewal;

pub struct AcmeClient;

/// The requests of one call.
#[derive(Clone)]
struct Connection {
    web: Web,
    /// From the last response, since the library's errors do not have it.
    retry_after: Arc<Mutex<Option<Duration>>>,
}

impl HttpClient for Connection {
    fn request(
        &self,
        request: http::Request<BodyWrapper<Bytes>>,
    ) -> Pin<Box<dyn Future<Output = Result<BytesResponse, Error>> + Send>> {
        let own = self.clone();
        Box::pin(async move {
            let (head, body) = request.into_parts();
            let Ok(body) = body.collect().await;
            let response = own.web.send(http::Request::from_parts(head, body.to_bytes())).await;
            let response = response.map_err(|error| Error::Other(Box::new(error)))?;
            // The library expects a description, which not every authority gives.
            if response.status() == http::StatusCode::NOT_FOUND && response.body().is_empty() {
                return Err(other(BackendError::NotFound(
                    "The certificate authority responded with 404 Not Found".into(),
                )));
            }
            let header = response.headers().get(RETRY_AFTER).and_then(|value| value.to_str().ok());
            *own.retry_after.lock().unwrap_or_else(PoisonError::into_inner) =
                header.and_then(parse_retry_after);
            Ok(with_status(response).map(Full::new).into())
        })
    }
}

/// The library reads the status only from the body, where it is optional.
fn with_status(mut response: http::Response<Bytes>) -> http::Response<Bytes> {
    let status = response.status().as_u16();
    if status >= 400
        && let Ok(serde_json::Value::Object(mut problem)) = serde_json::from_slice(response.body())
    {
        problem.insert("status".into(), status.into());
        *response.body_mut() = serde_json::Value::Object(problem).to_string().into();
    }
    response
}

fn parse_retry_after(text: &str) -> Option<Duration> {
    let as_date = || httpdate::parse_http_date(text).ok()?.duration_since(SystemTime::now()).ok();
    text.trim().parse().ok().map(Duration::from_secs).or_else(as_date)
}

fn has_type(problem: &Problem, name: &str) -> bool {
    problem.r#type.as_deref().and_then(|it| it.strip_prefix("urn:ietf:params:acme:error:")) == Some(name)
}

fn describe(problem: &Problem) -> String {
    quote(problem.detail.as_deref().or(problem.r#type.as_deref()).unwrap_or("no reason was given"))
}

fn convert(error: Error) -> BackendError {
    match error {
        Error::Api(problem) => {
            let message = format!("The certificate authority responded with: {}", describe(&problem));
            match problem.status {
                _ if has_type(&problem, "accountDoesNotExist") => BackendError::NotFound(message),
                Some(404) => BackendError::NotFound(message),
                _ if has_type(&problem, "badNonce") => BackendError::Unavailable(message),
                Some(429 | 500..) => BackendError::Unavailable(message),
                _ => BackendError::Rejected(message),
            }
        }
        Error::Other(other) if other.is::<BackendError>() => {
            other.downcast_ref::<BackendError>().cloned().expect("its type was checked")
        }
        other => BackendError::Unavailable(format!(
            "The certificate authority sent an unexpected response: {}",
            quote(&other.to_string())
        )),
    }
}

fn other(error: impl std::error::Error + Send + Sync + 'static) -> Error {
    Error::Other(Box::new(error))
}

impl Connection {
    fn new(authority: &Authority) -> Self {
        Self { web: Web::new(authority.root.as_deref()), retry_after: Arc::default() }
    }

    async fn sign_in(&self, account: &Account) -> Result<instant_acme::Account, Error> {
        let builder = instant_acme::Account::builder_with_http(Box::new(self.clone()));
        builder.from_credentials(serde_json::from_str(&account.credentials)?).await
    }

    async fn load(&self, account: &Account, order: &Order) -> Result<instant_acme::Order, Error> {
        self.sign_in(account).await?.order(order.url.clone()).await
    }

    /// Does nothing if the validation has begun or ended.
    async fn start_validation(&self, account: &Account, order: &Order) -> Result<(), Error> {
        let mut order = self.load(account, order).await?;
        let mut authorizations = order.authorizations();
        let mut authorization =
            authorizations.next().await.ok_or(Error::Str("the order has no authorization"))??;
        if authorization.status != AuthorizationStatus::Pending {
            return Ok(());
        }
        let mut challenge =
            authorization.challenge(ChallengeType::Dns01).ok_or(Error::Unsupported("dns-01"))?;
        if challenge.status == ChallengeStatus::Pending { challenge.set_ready().await } else { Ok(()) }
    }

    fn answer<T>(&self, result: Result<T, Error>) -> Result<Answer<T>, BackendError> {
        match result {
            Err(Error::Api(problem)) if has_type(&problem, "rateLimited") => {
                let retry_after = *self.retry_after.lock().unwrap_or_else(PoisonError::into_inner);
                Ok(Answer::RateLimited { message: describe(&problem), retry_after })
            }
            other => other.map(Answer::Done).map_err(convert),
        }
    }
}

#[async_trait]
impl Acme for AcmeClient {
    async fn create_account(
        &self,
        authority: &Authority,
        email: Option<&str>,
    ) -> Result<Answer<Account>, BackendError> {
        let (connection, contact) =
            (Connection::new(authority), email.map(|email| format!("mailto:{email}")));
        let create = async {
            let contact = Vec::from_iter(contact.as_deref());
            let request =
                NewAccount { contact: &contact, terms_of_service_agreed: true, only_return_existing: false };
            let builder = instant_acme::Account::builder_with_http(Box::new(connection.clone()));
            let (_, credentials) = builder.create(&request, authority.directory.clone(), None).await?;
            Ok(Account { authority: authority.clone(), credentials: serde_json::to_string(&credentials)? })
        };
        connection.answer(create.await)
    }

    async fn create_order(&self, account: &Account, domain: &str) -> Result<Answer<Order>, BackendError> {
        let connection = Connection::new(&account.authority);
        let create = async {
            let (key, names) =
                (KeyPair::generate().map_err(other)?, [Identifier::Dns(format!("*.{domain}"))]);
            let order = connection.sign_in(account).await?.new_order(&NewOrder::new(&names)).await?;
            Ok(Order { domain: domain.into(), url: order.url().into(), key: key.serialize_pem() })
        };
        connection.answer(create.await)
    }

    async fn inspect_order(&self, account: &Account, order: &Order) -> Result<OrderState, BackendError> {
        let inspect = async {
            read_state(Connection::new(&account.authority).load(account, order).await?, order).await
        };
        match inspect.await.map_err(convert) {
            Err(BackendError::NotFound(message)) => Ok(OrderState::Unknown(message)),
            Err(BackendError::Rejected(message)) => Ok(OrderState::Invalid(message)),
            other => other,
        }
    }

    async fn validate(&self, account: &Account, order: &Order) -> Result<Answer<()>, BackendError> {
        let connection = Connection::new(&account.authority);
        let result = match connection.start_validation(account, order).await {
            // A fast CA responds with the result, and the library reports a failed proof like a refused request. Only a
            // refused request leaves the challenge pending, so that a second attempt fails too.
            Err(Error::Api(problem)) if !has_type(&problem, "rateLimited") => {
                connection.start_validation(account, order).await
            }
            result => result,
        };
        connection.answer(result)
    }

    async fn finalize(&self, account: &Account, order: &Order) -> Result<Answer<()>, BackendError> {
        let connection = Connection::new(&account.authority);
        let finalize = async {
            let mut loaded = connection.load(account, order).await?;
            if loaded.state().status != OrderStatus::Ready {
                return Ok(());
            }
            let mut request = CertificateParams::new([format!("*.{}", order.domain)]).map_err(other)?;
            request.distinguished_name = DistinguishedName::new();
            let request =
                request.serialize_request(&KeyPair::from_pem(&order.key).map_err(other)?).map_err(other)?;
            loaded.finalize_csr(request.der()).await
        };
        connection.answer(finalize.await)
    }

    async fn suggest_renewal(
        &self,
        authority: &Authority,
        certificate: &Certificate,
    ) -> Result<Option<Time>, BackendError> {
        renewal::ask(authority, certificate).await
    }
}

async fn read_state(mut loaded: instant_acme::Order, order: &Order) -> Result<OrderState, Error> {
    let (status, problem) = (loaded.state().status, loaded.state().error.clone());
    match status {
        OrderStatus::Ready => return Ok(OrderState::Ready),
        OrderStatus::Processing => return Ok(OrderState::Processing),
        OrderStatus::Valid => {
            let chain = loaded.certificate().await?.ok_or(Error::Str("the order has no certificate"))?;
            // The proxy would refuse all its routes because of such a certificate.
            let unfit =
                || OrderState::Invalid("its certificate cannot be read, or is for another key".into());
            return Ok(parse_certificate(chain, &order.key).map_or_else(unfit, OrderState::Issued));
        }
        OrderStatus::Pending | OrderStatus::Invalid => {}
    }
    let mut authorizations = loaded.authorizations();
    let mut authorization =
        authorizations.next().await.ok_or(Error::Str("the order has no authorization"))??;
    let failure = authorization.challenges.iter().find_map(|challenge| challenge.error.clone()).or(problem);
    Ok(match (status, authorization.status) {
        (OrderStatus::Pending, AuthorizationStatus::Valid) => OrderState::Processing,
        (OrderStatus::Pending, AuthorizationStatus::Pending) => {
            match authorization.challenge(ChallengeType::Dns01) {
                Some(challenge) => OrderState::Challenged(challenge.key_authorization().dns_value()),
                None => OrderState::Invalid("it offers no proof by DNS".into()),
            }
        }
        _ => OrderState::Invalid(failure.as_ref().map_or_else(|| "it has expired".into(), describe)),
    })
}

fn parse_certificate(chain: String, key: &str) -> Option<Certificate> {
    let (_, first) = x509_parser::pem::parse_x509_pem(chain.as_bytes()).ok()?;
    let (leaf, key) = (first.parse_x509().ok()?, KeyPair::from_pem(key).ok()?);
    let time = |time: x509_parser::time::ASN1Time| Timestamp::from_second(time.timestamp()).ok().map(Time);
    let (not_before, not_after) = (time(leaf.validity().not_before)?, time(leaf.validity().not_after)?);
    let mut names = leaf.issuer().iter_organization().chain(leaf.issuer().iter_common_name());
    let issuer = quote(names.find_map(|name| name.as_str().ok()).unwrap_or("an unnamed authority"));
    (leaf.public_key().raw == key.subject_public_key_info()).then_some(Certificate {
        chain,
        issuer,
        not_before,
        not_after,
    })
}
