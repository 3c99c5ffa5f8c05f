//! What `hearth why` and `hearth describe` say about an app that lacks the permission for the local network.

use hearth_kinds::HOUSEHOLD;

use crate::client::ApiObject;
use crate::resource::Target;
use crate::wait::status_text;

pub(super) const TITLE: &str = "Local network";

pub(super) fn describe(target: &Target, object: &ApiObject) -> Vec<String> {
    let status = status_text::status_of(object);
    let mut lines = Vec::from_iter(status.lan_not_enforced().map(String::from));
    if !status.blocked_destinations.is_empty() {
        let destinations = Vec::from_iter(status.blocked_destinations.iter().map(ToString::to_string));
        lines.push(format!("Blocked connections to {}", destinations.join(", ")));
        lines.push(format!(
            "An admin can allow them with `hearth set {target}{} permissions.lan=true`",
            target.namespace_flag(HOUSEHOLD)
        ));
    }
    lines
}
