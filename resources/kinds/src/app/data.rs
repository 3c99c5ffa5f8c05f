//! How updates treat each data directory of an App.

use hearth_meta::Problem;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A data directory and its class.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AppData {
    /// The directory as the compose file mounts it, such as `./config`.
    #[schemars(length(min = 1))]
    pub path: String,
    /// How its content is treated.
    pub class: DataClass,
}

/// How the content of a data directory is treated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum DataClass {
    /// Copied before an update and restored by a rollback.
    #[default]
    State,
    /// People's own files, which are never rolled back.
    Files,
    /// Not copied, because the app creates it again.
    Cache,
}

pub(super) fn validate(data: &[AppData]) -> Vec<Problem> {
    let check = |(index, entry): (usize, &AppData)| {
        let message = if entry.path.starts_with('/') {
            "must be the source of a mount, such as ./config, not a path in the container"
        } else if data[..index].iter().any(|earlier| earlier.path == entry.path) {
            "is listed twice; remove one entry"
        } else {
            return None;
        };
        Some(Problem::new(format!("spec.data[{index}].path"), message))
    };
    data.iter().enumerate().filter_map(check).collect()
}
