//! Routes to other devices in the home, in Caddy's JSON.

use std::net::SocketAddrV4;

use hearth_backends::notice::Notice;
use hearth_backends::proxy::RouteAction;
use serde_json::{Value, json};

use super::{access, page};
use crate::visitor::SCHEME;

const HOST: &str = "{http.request.hostport}";

/// The device gets neither Hearth's cookies nor the name of the visitor.
pub(crate) fn handler(address: SocketAddrV4, is_https: bool) -> Value {
    let mut proxy = access::open_app(&address.to_string());
    // Recent versions of Caddy would replace it for HTTPS. It must match the `Origin` of the device's own forms.
    proxy["headers"]["request"]["set"]["Host"] = json!([HOST]);
    let (scheme, usual_port) = if is_https { ("https", 443) } else { ("http", 80) };
    let own = if address.port() == usual_port { address.ip().to_string() } else { address.to_string() };
    // Its redirects must not lead the visitor past the proxy, or to a scheme that this address does not have.
    let origins = [format!("{scheme}://{own}/"), format!("http://{HOST}/"), format!("https://{HOST}/")];
    let replacements =
        origins.map(|search| json!({ "search": search, "replace": format!("{SCHEME}://{HOST}/") }));
    proxy["headers"]["response"] = json!({ "replace": { "Location": replacements } });
    if is_https {
        // Devices sign their own certificates, and no authority signs one for a private address.
        proxy["transport"]["tls"] = json!({ "insecure_skip_verify": true });
    }
    let away = page(503, &Notice::DeviceAway.page("", None));
    // If this machine gets the device's address, each request would come back to the proxy without end. That must not
    // wait for Hearth's server.
    let is_this_machine = json!({ "vars": { "{http.request.local.host}": [address.ip().to_string()] } });
    json!({
        "handler": "subroute",
        "routes": [{ "match": [is_this_machine], "handle": [away], "terminal": true }, { "handle": [proxy] }],
        "errors": { "routes": [{ "handle": [away] }] },
    })
}

pub(crate) fn parse(handler: &Value) -> Option<RouteAction> {
    let proxy = handler.pointer("/routes/1/handle/0")?;
    let address = proxy.pointer("/upstreams/0/dial")?.as_str()?.parse().ok()?;
    Some(RouteAction::Device { address, is_https: proxy.pointer("/transport/tls").is_some() })
}
