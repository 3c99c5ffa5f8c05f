//! The contents of `scenario.toml`, which explains the fields. `HEARTH_STATUSES_SCENARIO` names another file.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde::Deserialize;
use serde_json::Value;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Scenario {
    pub(super) quiet_seconds: u64,
    pub(super) polls: u32,
    pub(super) progress_seconds: u64,
    pub(super) compose: String,
    pub(super) setup: Vec<Vec<Request>>,
    pub(super) faults: BTreeMap<String, FaultRule>,
}

#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Request {
    pub(super) method: String,
    pub(super) path: String,
    pub(super) body: Value,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct FaultRule {
    pub(super) issue: String,
    #[serde(default)]
    pub(super) is_optional: bool,
    #[serde(default)]
    pub(super) hidden_by: Vec<String>,
}

impl Scenario {
    pub(super) fn load() -> Self {
        let own = || Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/simulation/statuses/scenario.toml");
        let path = std::env::var_os("HEARTH_STATUSES_SCENARIO").map_or_else(own, PathBuf::from);
        toml::from_str(&std::fs::read_to_string(path).unwrap()).unwrap_or_else(|error| panic!("{error}"))
    }
}
