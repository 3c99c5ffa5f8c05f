//! The API of deSEC, which replaces all values of a name at once.

use hearth_backends::BackendError;
use hearth_backends::dns::{RecordKey, Zone};
use http::Method;
use serde_json::json;

use super::{Api, TTL_SECONDS, content};

/// It refuses anything shorter, unless a domain says otherwise.
const USUAL_MINIMUM_TTL: u64 = 3600;

pub(crate) async fn write(zone: &Zone, record: &RecordKey, value: Option<&str>) -> Result<(), BackendError> {
    let api = Api::new(zone, "https://desec.io/api/v1", Some("Token"));
    let found = api.call(Method::GET, "/domains/", &[("owns_qname", &zone.domain)], None).await?;
    let name = found[0]["name"].as_str().ok_or_else(|| api.unknown_domain())?;
    let subname = record.name.strip_suffix(&format!(".{name}")).ok_or_else(|| api.unknown_domain())?;
    let ttl = found[0]["minimum_ttl"].as_u64().unwrap_or(USUAL_MINIMUM_TTL).max(TTL_SECONDS.into());
    let records = Vec::from_iter(value.map(|value| content(record, value)));
    let body = json!([{ "subname": subname, "type": record.kind.as_str(), "ttl": ttl, "records": records }]);
    api.call(Method::PATCH, &format!("/domains/{name}/rrsets/"), &[], Some(body)).await.map(drop)
}
