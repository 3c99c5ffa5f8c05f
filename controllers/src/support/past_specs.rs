//! Reads specs in the audit log. They may be in an older format, so each struct has only the fields that are needed.

use hearth_engine::store::HistoryRow;
use serde::Deserialize;

#[derive(Deserialize)]
struct Placement {
    node: Option<String>,
}

/// Returns the machine that the row's App spec names, if any.
pub(crate) fn find_past_node(row: &HistoryRow) -> Option<String> {
    Placement::deserialize(&row.spec).ok()?.node
}
