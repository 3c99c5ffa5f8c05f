//! Who the caller is, who else lives here, and the fields of their User that people change themselves.

use axum::extract::State;
use axum::http::StatusCode;
use axum::{Extension, Json};
use hearth_engine::{Object, Query, WriteError};
use hearth_kinds::User;
use hearth_wire::{ApiError, Caller};
use serde::Deserialize;
use serde_json::{Value, json};

use super::webauthn::Passkey;
use super::{Form, SignInState, forbidden};
use crate::auth::person::{self, Person, display_name};
use crate::auth::{sessions, tokens};

/// The person whose session this is.
pub(super) fn person_of(state: &SignInState, caller: &Caller) -> Result<Person, ApiError> {
    let uid = person::uid_of_caller(caller).filter(|_| tokens::has_account(caller));
    uid.and_then(|uid| Person::find_by_uid(&state.store, uid))
        .ok_or_else(|| forbidden("this needs the session of a person; sign in with a name and a password"))
}

/// `GET /hearth/v1/whoami`
pub(crate) async fn who_am_i(
    State(state): State<SignInState>,
    Extension(caller): Extension<Caller>,
) -> Json<Value> {
    let mut body = json!({
        "name": caller.name,
        "role": tokens::attribute(&caller, tokens::ROLE).first().map(|role| role.to_lowercase()),
        "hasAccount": tokens::has_account(&caller),
        "namespaces": if tokens::is_admin(&caller) { json!(["*"]) } else { json!(tokens::attribute(&caller, tokens::NAMESPACES)) },
    });
    if let Ok(person) = person_of(&state, &caller) {
        body["displayName"] = display_name(&person).into();
    }
    Json(body)
}

/// `GET /hearth/v1/people`: members get the names of those with whom they can share.
pub(crate) async fn list_people(
    State(state): State<SignInState>,
    Extension(caller): Extension<Caller>,
) -> Result<Json<Value>, ApiError> {
    let names = |user: &Object| json!({ "name": user.name(), "displayName": display_name(user) });
    if !tokens::is_admin(&caller) {
        person_of(&state, &caller)?;
        let items: Vec<Value> = Person::list(&state.store).map(|person| names(&person)).collect();
        return Ok(Json(json!({ "items": items })));
    }
    let mut records = state.records.load()?;
    let mut items = Vec::new();
    for user in state.store.list(&Query::of::<User>()).items {
        let (mut item, record) = (names(&user), records.people.remove(user.uid()).unwrap_or_default());
        if let Some(time) = record.last_sign_in {
            item["lastSignIn"] = json!(time);
        }
        if let Some(invite) = record.invite {
            item["inviteExpiresAt"] = json!(invite.expires_at);
        }
        items.push(item);
    }
    Ok(Json(json!({ "items": items })))
}

/// `GET /hearth/v1/account`
pub(crate) async fn show(
    State(state): State<SignInState>,
    Extension(caller): Extension<Caller>,
) -> Result<Json<Value>, ApiError> {
    let person = person_of(&state, &caller)?;
    let record = state.records.load_record(&person)?;
    let list = |field: &str| person.spec()[field].as_array().cloned().unwrap_or_default();
    let passkey = |key: &Passkey| json!({ "id": key.id, "name": key.name, "origin": key.origin, "createdAt": key.created_at });
    Ok(Json(json!({
        "sshKeys": list("sshKeys"),
        "allow": list("allow"),
        "hasRecoveryCode": record.recovery_code.is_some(),
        "passkeys": record.passkeys.iter().map(passkey).collect::<Value>(),
    })))
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct AccountChange {
    display_name: Option<String>,
    ssh_keys: Option<Vec<String>>,
}

/// `PATCH /hearth/v1/account`. With the right to update their User, members could change their role.
pub(crate) async fn change(
    State(state): State<SignInState>,
    Extension(caller): Extension<Caller>,
    Form(_, change): Form<AccountChange>,
) -> Result<StatusCode, ApiError> {
    let person = person_of(&state, &caller)?;
    let key = person.key();
    let apply = move |old: &Object| {
        if old.uid() != person.uid() {
            return Err(WriteError::NotFound(old.key()));
        }
        let mut new = old.clone();
        if let Some(name) = &change.display_name {
            new.body["spec"]["displayName"] = json!(name);
        }
        if let Some(keys) = &change.ssh_keys {
            new.body["spec"]["sshKeys"] = json!(keys);
        }
        Ok(new)
    };
    let updated = state.store.update(&key, &sessions::write_options(&caller), apply).await;
    updated.map(|_| StatusCode::NO_CONTENT).map_err(|error| state.user_error(error, &key.name))
}
