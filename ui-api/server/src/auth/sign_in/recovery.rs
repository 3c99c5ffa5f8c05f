//! The recovery code, with which an admin replaces a forgotten password. Members get an invitation from an admin.

use axum::Extension;
use axum::extract::State;
use axum::response::Response;
use hearth_api::people::FirstSecondFactor;
use hearth_meta::text;
use hearth_wire::{ApiError, Caller};
use serde::Deserialize;
use serde_json::json;

use super::passwords::{self, Claim};
use super::{Form, SignInState, codes, forbidden, run_to_end, second_factor, uncached};
use crate::auth::person::Person;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RecoveryRequest {
    #[serde(flatten)]
    claim: Claim,
    code: String,
    password: String,
    second_factor: Option<FirstSecondFactor>,
}

/// `POST /hearth/v1/recovery`: sets the password and signs in. The response has the next code.
pub(crate) async fn redeem(
    State(state): State<SignInState>,
    Form(visitor, request): Form<RecoveryRequest>,
) -> Result<Response, ApiError> {
    visitor.check_origin()?;
    passwords::check_new(&request.password)?;
    let second_factor = second_factor::check_first(&state, request.second_factor.as_ref())?;
    run_to_end(async move {
        let wrong = || ApiError::unauthorized("the name or the recovery code is wrong");
        let (person, attempt) = request.claim.resolve(&state, &visitor)?;
        let check = async {
            let Some(person) = person.filter(Person::is_admin) else { return Ok(None) };
            let Some(hash) = state.records.load_record(&person)?.recovery_code else { return Ok(None) };
            Ok(codes::matches(&request.code, &hash).await?.then_some((person, hash)))
        };
        let (person, hash) = state.throttle.run(&attempt, check).await?.ok_or_else(wrong)?;
        let _lock = state.credential_lock.lock().await;
        let is_unused = state.records.load_record(&person)?.recovery_code == Some(hash);
        let person =
            Person::find_by_uid(&state.store, person.uid()).filter(|_| is_unused).ok_or_else(wrong)?;
        passwords::reset(&state, &visitor, &person, (&request.password, second_factor)).await
    })
    .await
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Confirmation {
    pub(super) current_password: String,
}

/// `POST /hearth/v1/account/recovery-code`: the response is the only copy of the new code.
pub(crate) async fn replace(
    State(state): State<SignInState>,
    Extension(caller): Extension<Caller>,
    Form(_, request): Form<Confirmation>,
) -> Result<Response, ApiError> {
    run_to_end(async move {
        let (person, _lock) = passwords::confirm(&state, &caller, &request.current_password).await?;
        if !person.is_admin() {
            return Err(forbidden("only admins have a recovery code; an admin can invite you again"));
        }
        let (code, hash) = codes::generate_hashed().await?;
        state.records.update(&person, |record| record.recovery_code = Some(hash)).await?;
        state
            .emit(
                &person,
                "RecoveryCodeReplaced",
                text!(RecoveryCodeReplaced, "Replaced the recovery code of {name}", name = person.name()),
            )
            .await;
        Ok(uncached(json!({ "recoveryCode": code })))
    })
    .await
}
