//! Adding and removing passkeys, and signing in with one.

use axum::Extension;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::http::header::ORIGIN;
use axum::response::Response;
use hearth_meta::{Time, text};
use hearth_wire::{ApiError, Caller};
use serde::Deserialize;
use serde_json::json;

use super::recovery::Confirmation;
use super::webauthn::{ALGORITHMS, Ceremony, Passkey};
use super::{Form, SignInState, account, internal, invalid, passwords, run_to_end, uncached};
use crate::auth::person::Person;
use crate::auth::sessions::browser_name;

const MAX_PASSKEYS: usize = 16;
/// WebAuthn allows 1023 bytes.
const MAX_ID_LENGTH: usize = 1364;
/// The purpose of a challenge. For adding a passkey it is the name of the session.
const SIGN_IN: &str = "signing in";

/// `POST /hearth/v1/account/passkey-challenge`: what the browser needs to create a passkey.
pub(crate) async fn begin_adding(
    State(state): State<SignInState>,
    Extension(caller): Extension<Caller>,
    Form(_, request): Form<Confirmation>,
) -> Result<Response, ApiError> {
    run_to_end(async move {
        let (person, _lock) = passwords::confirm(&state, &caller, &request.current_password).await?;
        let challenge = state.challenges.create(&caller.audit_name(), state.store.clock().elapsed());
        Ok(uncached(json!({ "challenge": challenge.map_err(internal)?, "userId": person.uid(), "algorithms": ALGORITHMS })))
    })
    .await
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NewPasskey {
    id: String,
    algorithm: i32,
    public_key: String,
    #[serde(flatten)]
    ceremony: Ceremony,
}

/// `POST /hearth/v1/account/passkeys`
pub(crate) async fn add(
    State(state): State<SignInState>,
    Extension(caller): Extension<Caller>,
    Form(visitor, new): Form<NewPasskey>,
) -> Result<StatusCode, ApiError> {
    visitor.check_origin()?;
    let _lock = state.credential_lock.lock().await;
    let (person, clock) = (account::person_of(&state, &caller)?, state.store.clock());
    let origin = visitor.headers.get(ORIGIN).and_then(|origin| origin.to_str().ok()).unwrap_or_default();
    new.ceremony
        .challenge("webauthn.create", origin)
        .and_then(|challenge| state.challenges.take(&challenge, &caller.audit_name(), clock.elapsed()))
        // A new password may have ended the session while this request waited.
        .filter(|()| !caller.revoked.is_cancelled())
        .ok_or_else(|| {
            invalid("clientData", "the passkey was not created on this page just now; try again")
        })?;
    let passkey = Passkey {
        id: new.id,
        name: browser_name(&visitor.headers),
        origin: origin.to_owned(),
        algorithm: new.algorithm,
        public_key: new.public_key,
        created_at: Time(clock.now()),
    };
    if passkey.parse_key().is_none() || passkey.id.len() > MAX_ID_LENGTH {
        return Err(invalid("publicKey", "this kind of passkey is not supported"));
    }
    if state.records.load_record(&person)?.passkeys.len() >= MAX_PASSKEYS {
        return Err(invalid("id", format!("you have {MAX_PASSKEYS} passkeys; remove one first")));
    }
    state.records.update(&person, |record| record.passkeys.push(passkey)).await?;
    state
        .emit(&person, "PasskeyAdded", text!(PasskeyAdded, "Added a passkey of {name}", name = person.name()))
        .await;
    Ok(StatusCode::NO_CONTENT)
}

/// `DELETE /hearth/v1/account/passkeys/{id}`
pub(crate) async fn remove(
    State(state): State<SignInState>,
    Extension(caller): Extension<Caller>,
    Path(id): Path<String>,
) -> Result<StatusCode, ApiError> {
    let person = account::person_of(&state, &caller)?;
    state.records.update(&person, move |record| record.passkeys.retain(|passkey| passkey.id != id)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// `POST /hearth/v1/passkey/challenge`
pub(crate) async fn begin_sign_in(State(state): State<SignInState>) -> Result<Response, ApiError> {
    let challenge = state.challenges.create(SIGN_IN, state.store.clock().elapsed()).map_err(internal)?;
    Ok(uncached(json!({ "challenge": challenge })))
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Assertion {
    id: String,
    /// The UID of the User, which the authenticator stores with the passkey.
    user_id: String,
    signature: String,
    #[serde(flatten)]
    ceremony: Ceremony,
}

/// `POST /hearth/v1/passkey/session`
pub(crate) async fn sign_in(
    State(state): State<SignInState>,
    Form(visitor, assertion): Form<Assertion>,
) -> Result<Response, ApiError> {
    visitor.check_origin()?;
    let wrong = || ApiError::unauthorized("this passkey does not work here; sign in with your password");
    let _lock = state.credential_lock.lock().await;
    let person = Person::find_by_uid(&state.store, &assertion.user_id).ok_or_else(wrong)?;
    let passkeys = state.records.load_record(&person)?.passkeys;
    let passkey = passkeys.iter().find(|passkey| passkey.id == assertion.id).ok_or_else(wrong)?;
    let challenge = passkey.verify(&assertion.ceremony, &assertion.signature).ok_or_else(wrong)?;
    state.challenges.take(&challenge, SIGN_IN, state.store.clock().elapsed()).ok_or_else(wrong)?;
    passwords::start_session(&state, &visitor, &person).await
}
