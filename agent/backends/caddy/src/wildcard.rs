//! The certificate of the home's domain, and the route that sends its names from HTTP to HTTPS.

use hearth_backends::proxy::Wildcard;
use serde_json::{Value, json};

use crate::listeners;
use crate::render::{self, Listen, SERVER};

/// Takes the place of the series of the household's own certificates.
const TAG: &str = "wildcard";

pub(crate) fn certificate(wildcard: &Wildcard) -> Value {
    listeners::certificate(&wildcard.domain, TAG, &wildcard.pem)
}

fn redirect(domain: &str, listen: &Listen) -> Value {
    json!({
        // A visitor who has HTTPS at a trusted proxy would be sent past it, or in circles.
        "match": [{
            "protocol": "http",
            "host": [format!("*.{domain}")],
            "not": [{ "vars": { "tls_suffix": ["s"] } }],
        }],
        "handle": [render::redirect_to_https(listen)],
        "terminal": true,
    })
}

fn routes(config: &mut Value) -> Option<&mut Vec<Value>> {
    config.pointer_mut(&format!("/apps/http/servers/{SERVER}/routes"))?.as_array_mut()
}

pub(crate) fn add_redirect(config: &mut Value, wildcard: &Wildcard, listen: &Listen) {
    if let Some(routes) = routes(config) {
        routes.insert(0, redirect(&wildcard.domain, listen));
    }
}

/// Removes the redirect. Returns the certificate if both are in place.
pub(crate) fn take(config: &mut Value, listen: &Listen) -> Option<Wildcard> {
    let found = listeners::certificates(config).iter().find(|certificate| certificate["tags"][1] == TAG)?;
    let wildcard =
        Wildcard { domain: found["tags"][0].as_str()?.into(), pem: found["certificate"].as_str()?.into() };
    let routes =
        routes(config).filter(|routes| routes.first() == Some(&redirect(&wildcard.domain, listen)))?;
    routes.remove(0);
    Some(wildcard)
}
