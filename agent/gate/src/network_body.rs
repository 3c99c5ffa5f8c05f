//! The fields of the requests for networks that Hearth uses. Every other field fails to parse.

use std::net::Ipv4Addr;

use serde::{Deserialize, Serialize};

use crate::Labels;
use crate::container_body::Endpoint;

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "PascalCase", deny_unknown_fields)]
pub(crate) struct NetworkBody {
    pub(crate) name: String,
    pub(crate) driver: String,
    pub(crate) internal: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) attachable: bool,
    #[serde(rename = "EnableIPv6", default)]
    pub(crate) enable_ipv6: bool,
    #[serde(rename = "IPAM")]
    pub(crate) ipam: Ipam,
    pub(crate) labels: Labels,
    pub(crate) check_duplicate: bool,
}

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "PascalCase", deny_unknown_fields)]
pub(crate) struct Ipam {
    pub(crate) config: [Addresses; 1],
}

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "PascalCase", deny_unknown_fields)]
pub(crate) struct Addresses {
    pub(crate) subnet: String,
    #[serde(rename = "IPRange")]
    pub(crate) range: String,
    pub(crate) gateway: Ipv4Addr,
}

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "PascalCase", deny_unknown_fields)]
pub(crate) struct ConnectBody {
    pub(crate) container: String,
    pub(crate) endpoint_config: Endpoint,
}

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "PascalCase", deny_unknown_fields)]
pub(crate) struct DisconnectBody {
    pub(crate) container: String,
    pub(crate) force: bool,
}
