//! The recovery code, with which an admin replaces a forgotten password. Members get an invitation from an admin.

use axum::Extension;
use axum::extract::State;
use hearth_api::sign_in::{CurrentPassword, NewRecoveryCode, PasswordReset};
use hearth_meta::text;
use hearth_wire::{ApiError, Caller};

use super::second_factor::SecondFactorChange;
use super::{Form, SignInState, Uncached, codes, forbidden, passwords, run_to_end, second_factor, uncached};
use crate::auth::person::Person;
use crate::auth::sessions::SessionResponse;

pub(crate) async fn redeem(
    State(state): State<SignInState>,
    Form(visitor, request): Form<PasswordReset>,
) -> Result<SessionResponse, ApiError> {
    visitor.check_origin()?;
    passwords::check_new(&request.password)?;
    let otherwise =
        if request.reset_second_factor { SecondFactorChange::Remove } else { SecondFactorChange::Keep };
    let second_factor = second_factor::check_first(&state, request.second_factor.as_ref(), otherwise)?;
    run_to_end(async move {
        let wrong =
            || ApiError::unauthorized(text!(RecoveryCodeWrong, "the username or recovery code is wrong"));
        let (person, attempt) = passwords::resolve_claim(&request.claim, &state, &visitor)?;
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

pub(crate) async fn replace(
    State(state): State<SignInState>,
    Extension(caller): Extension<Caller>,
    Form(_, request): Form<CurrentPassword>,
) -> Result<Uncached<NewRecoveryCode>, ApiError> {
    run_to_end(async move {
        let (person, _lock) = passwords::confirm(&state, &caller, &request.current_password).await?;
        if !person.is_admin() {
            return Err(forbidden(text!(
                RecoveryCodeForAdmins,
                "only admins have a recovery code; if you forget your password, ask an admin for a new \
                 invitation"
            )));
        }
        let (code, hash) = codes::generate_hashed().await?;
        state.records.update(&person, |record| record.recovery_code = Some(hash)).await?;
        state
            .emit(
                &person,
                "RecoveryCodeReplaced",
                text!(RecoveryCodeReplaced, "Replaced the recovery code for {name}", name = person.name()),
            )
            .await;
        Ok(uncached(NewRecoveryCode { recovery_code: code }))
    })
    .await
}
