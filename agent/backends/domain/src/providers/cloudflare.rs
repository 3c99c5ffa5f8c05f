//! Cloudflare's API, version 4. Each value of a name is a record with an ID of its own.

use hearth_backends::BackendError;
use hearth_backends::dns::{RecordKey, RecordKind, Zone};
use http::Method;
use serde_json::json;

use super::{Api, TTL_SECONDS, content, parse_caa, replaces_alias};

/// The zone is the domain itself or one above it.
async fn find_zone_id(api: &Api<'_>) -> Result<String, BackendError> {
    let names = std::iter::successors(Some(api.zone.domain.as_str()), |name| Some(name.split_once('.')?.1));
    for name in names.filter(|name| name.contains('.')) {
        if let Some(id) =
            api.call(Method::GET, "/zones", &[("name", name)], None).await?["result"][0]["id"].as_str()
        {
            return Ok(id.to_owned());
        }
    }
    Err(api.unknown_domain())
}

pub(crate) async fn write(zone: &Zone, record: &RecordKey, value: Option<&str>) -> Result<(), BackendError> {
    let api = Api::new(zone, "https://api.cloudflare.com/client/v4", Some("Bearer"));
    let (path, kind) = (format!("/zones/{}/dns_records", find_zone_id(&api).await?), record.kind.as_str());
    let listed = api.call(Method::GET, &path, &[("name", &record.name)], None).await?;
    let existing = listed["result"].as_array().into_iter().flatten();
    // A filter that the API ignores must not lead to the deletion of other records.
    let existing = existing.filter(|it| {
        let is_replaced_alias = it["type"] == "CNAME" && replaces_alias(record, value);
        (it["type"] == kind || is_replaced_alias) && it["name"] == record.name
    });
    let mut paths = Vec::from_iter(existing.filter_map(|it| Some(format!("{path}/{}", it["id"].as_str()?))));
    let kept = value.and_then(|_| paths.pop());
    for path in paths {
        api.call(Method::DELETE, &path, &[], None).await?;
    }
    let Some(value) = value else { return Ok(()) };
    // Cloudflare's own proxy cannot reach a private address.
    let mut body = json!({ "type": kind, "name": record.name, "ttl": TTL_SECONDS, "proxied": false });
    if record.kind == RecordKind::Caa {
        let (flags, tag, text) = parse_caa(value)?;
        body["data"] = json!({ "flags": flags, "tag": tag, "value": text });
    } else {
        body["content"] = content(record, value).into();
    }
    let (method, path) = kept.map_or((Method::POST, path), |path| (Method::PUT, path));
    api.call(method, &path, &[], Some(body)).await.map(drop)
}
