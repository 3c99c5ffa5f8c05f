//! The API of deSEC, which replaces all values of a name at once.

use hearth_backends::BackendError;
use hearth_backends::dns::{RecordKey, Zone};
use http::Method;
use serde_json::json;

use super::{Api, TTL_SECONDS, content, replaces_alias};

/// It refuses anything shorter, unless a domain says otherwise.
const USUAL_MINIMUM_TTL: u64 = 3600;

pub(crate) async fn write(zone: &Zone, record: &RecordKey, value: Option<&str>) -> Result<(), BackendError> {
    let api = Api::new(zone, "https://desec.io/api/v1", Some("Token"));
    let found = api.call(Method::GET, "/domains/", &[("owns_qname", &zone.domain)], None).await?;
    let name = found[0]["name"].as_str().ok_or_else(|| api.unknown_domain())?;
    let subname = record.name.strip_suffix(&format!(".{name}")).ok_or_else(|| api.unknown_domain())?;
    let ttl = found[0]["minimum_ttl"].as_u64().unwrap_or(USUAL_MINIMUM_TTL).max(TTL_SECONDS.into());
    let records = Vec::from_iter(value.map(|value| content(record, value)));
    let mut sets =
        vec![json!({ "subname": subname, "type": record.kind.as_str(), "ttl": ttl, "records": records })];
    let path = format!("/domains/{name}/rrsets/");
    // A token may be limited to some types, so an alias is only removed if it exists.
    if replaces_alias(record, value)
        && api.call(Method::GET, &path, &[("subname", subname), ("type", "CNAME")], None).await?[0]
            .is_object()
    {
        sets.push(json!({ "subname": subname, "type": "CNAME", "records": [] }));
    }
    api.call(Method::PATCH, &path, &[], Some(sets.into())).await.map(drop)
}
