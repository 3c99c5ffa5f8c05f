//! The sign-in to apps with OpenID Connect.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `POST /hearth/v1/namespaces/NAMESPACE/apps/NAME/oidc`: turns the sign-in on. What is omitted stays as it is.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default, rename_all = "camelCase", deny_unknown_fields)]
pub struct OidcChange {
    /// Replaces `spec.oidc.redirects`.
    pub redirects: Option<Vec<String>>,
    /// Replaces `spec.oidc.public`.
    pub public: Option<bool>,
    /// Replaces the client secret with a random one.
    pub new_secret: bool,
}

/// What an app needs in its settings. `GET` at the same path returns it too.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct OidcClient {
    pub issuer: String,
    /// For apps that ask for this instead of the issuer.
    pub discovery_url: String,
    pub client_id: String,
    /// Absent if the client is public, or if its Secret is missing.
    pub client_secret: Option<String>,
    pub public: bool,
    /// The redirects as whole addresses, with each path at the app's main address.
    pub redirect_urls: Vec<String>,
}

/// `POST /hearth/oidc/codes`: signs the caller in to an app.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct OidcCodeRequest {
    /// The query of the app's authorization request.
    pub query: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct OidcCode {
    /// Takes the browser back to the app, with a code.
    pub url: String,
    /// The name of the app.
    pub app: String,
    /// Whether the person has to agree before the browser goes there.
    pub needs_confirmation: bool,
}
