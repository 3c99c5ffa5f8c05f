//! Options of Caddy's servers that loosen limits of recent versions. Older versions have neither the limits nor the
//! options, so an option that Caddy does not know is left out, and a missing one is no difference.

use serde_json::{Value, json};

use crate::render;

/// How long a transfer may stand still. With Caddy's minute, an app that is busy or a paused download is cut off.
const IDLE_TIMEOUT: &str = "1h";

/// Begins the id that records the headers, also in a Caddy that does not know their option.
const HEADERS_ID: &str = "hearth-headers:";

fn options(headers: &[String]) -> [(&'static str, Value); 3] {
    [
        ("read_idle_timeout", IDLE_TIMEOUT.into()),
        ("write_idle_timeout", IDLE_TIMEOUT.into()),
        ("expected_underscore_headers", json!(headers)),
    ]
}

pub(crate) fn add(config: &mut Value, headers: &[String]) {
    config["apps"]["http"]["@id"] = format!("{HEADERS_ID}{}", headers.join(":")).into();
    for server in render::servers(config) {
        for (name, value) in options(headers) {
            server[name] = value;
        }
    }
}

/// Removes what [`add`] has written, and returns the headers.
pub(crate) fn take(config: &mut Value) -> Vec<String> {
    let id =
        config.pointer_mut("/apps/http").and_then(Value::as_object_mut).and_then(|http| http.remove("@id"));
    let list = id.as_ref().and_then(|id| id.as_str()?.strip_prefix(HEADERS_ID)).unwrap_or_default();
    let headers: Vec<String> = list.split_terminator(':').map(str::to_owned).collect();
    let own = options(&headers);
    for server in render::servers(config).filter_map(Value::as_object_mut) {
        server.retain(|name, value| !own.iter().any(|own| own.0 == name && own.1 == *value));
    }
    headers
}

/// Removes the option that Caddy's error calls unknown. Returns whether there was one.
pub(crate) fn remove_unknown(config: &mut Value, error: &str) -> bool {
    let mut names = options(&[]).into_iter().map(|(name, _)| name);
    let Some(name) = names.find(|name| error.contains(&format!("unknown field \"{name}\""))) else {
        return false;
    };
    let servers = render::servers(config).filter_map(Value::as_object_mut);
    servers.filter_map(|server| server.remove(name)).count() > 0
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{add, remove_unknown, take};

    #[test]
    fn older_caddy_without_an_option_is_in_sync() {
        let plain = json!({ "apps": { "http": { "servers": { "hearth": { "routes": [] } } } } });
        let (mut config, headers) = (plain.clone(), ["api_key".to_owned()]);
        add(&mut config, &headers);
        let error = r#"decoding module config: http: json: unknown field "expected_underscore_headers""#;
        assert!(remove_unknown(&mut config, error) && !remove_unknown(&mut config, error));
        assert_eq!(take(&mut config), headers);
        assert_eq!(config, plain);
    }
}
