//! What an app learns about a person. It gets all claims whatever scopes it asks for, which spares people that setting.

use axum::Json;
use axum::extract::State;
use serde_json::{Value, json};

use super::Provider;
use super::client::Client;
use super::grants::Purpose;
use super::protocol::{OAuthRequest, Refusal};
use crate::auth::person::{Person, display_name};

/// People have no mail address in Hearth, but many apps create no account without one. No mail reaches this domain.
const MAIL_DOMAIN: &str = "hearth.local";

pub(super) fn of(person: &Person) -> Value {
    json!({
        // Not the name, which a later person may get.
        "sub": person.uid(),
        "preferred_username": person.name(),
        "name": display_name(person),
        "email": format!("{}@{MAIL_DOMAIN}", person.name()),
        "email_verified": true,
        "groups": [if person.is_admin() { "admins" } else { "members" }],
    })
}

/// `GET` or `POST /hearth/oidc/userinfo`
pub(crate) async fn show(
    State(provider): State<Provider>,
    request: OAuthRequest,
) -> Result<Json<Value>, Refusal> {
    let claims = provider.with_credentials(move |provider, credentials| {
        let token = request.credentials("Bearer").or(request.parameters.get("access_token"));
        let found = credentials.grants.load()?.find(token.unwrap_or_default(), Purpose::Access);
        let login = found.filter(|(_, ends_at)| *ends_at > provider.now()).and_then(|(grant, _)| {
            provider.find_login(&grant.session_uid, &Client::find(&provider.store, &grant.client_id)?)
        });
        let ended =
            || Refusal::new("invalid_token", "the access token is unknown or has ended; sign in again");
        Ok(of(&login.ok_or_else(ended)?.person))
    });
    claims.await.map(Json)
}
