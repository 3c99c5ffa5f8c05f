//! Keeps a manifest that renames an app from creating a second, empty app.

use hearth_meta::labels::RENAMED_FROM;
use hearth_meta::resource::ListObjects;
use hearth_meta::{Text, text};
use serde_json::Value;

/// Refuses a new App whose predecessor is still installed. A Git source or the watched folder renames that app instead.
pub(super) fn check_new(app: &Value, stored: Option<&Value>, list: ListObjects<'_>) -> Option<Text> {
    let metadata = &app["metadata"];
    let (old, new) = (metadata["annotations"][RENAMED_FROM].as_str()?, metadata["name"].as_str()?);
    let is_old = |other: &Value| {
        other["metadata"]["name"] == old && other["metadata"]["namespace"] == metadata["namespace"]
    };
    (stored.is_none() && list("App").iter().any(is_old)).then(|| {
        text!(
            RenameAppFirst,
            "app {old} still has its old name; run `hearth rename {old} {new}`, and then apply this manifest again"
        )
    })
}
