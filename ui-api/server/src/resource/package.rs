//! The read-only kind `Package`, whose objects are the entries of the catalogue.

use hearth_charts::package::PACKAGE_SCHEMA;
use hearth_meta::resource::Column;
use hearth_meta::{KindInfo, Lazy, Scope, labels};

pub(crate) fn kind() -> KindInfo {
    KindInfo {
        version: labels::VERSION,
        short_names: &["pkg"],
        columns: vec![
            Column::new("Version", "string", ".spec.version", 0, "Version of the app"),
            Column::new("Summary", "string", ".spec.summary", 0, "What the app is good for"),
            Column::new("Memory", "string", ".spec.memory", 1, "Memory that the app needs"),
        ]
        .into(),
        schema: Some(Lazy::new(|| PACKAGE_SCHEMA.clone())),
        ..KindInfo::new(labels::GROUP, "Package", ("packages", "package"), Scope::Cluster)
    }
}
