//! Refuses the changes of a member that the kind does not list as theirs.

use hearth_meta::KindInfo;
use hearth_meta::members::Situation;
use serde_json::{Value, json};

use super::Stage;
use crate::object::Key;
use crate::store::error::WriteError;

impl Stage<'_> {
    /// `new` has its defaults. A kind without rules is written only by handlers that choose the change themselves.
    pub(super) fn check_member_rules(
        &self,
        key: &Key,
        kind: &KindInfo,
        (old, new): (Option<&Value>, &Value),
    ) -> Result<(), WriteError> {
        let (Some(caller), Some(rules)) = (&self.caller, &kind.member_rules) else { return Ok(()) };
        let check = |setting: &str, explanation: &str| {
            let checked = caller.check_field_access(kind, key, setting);
            checked.map_err(|reason| WriteError::Forbidden(format!("{explanation}; {reason}")))
        };
        if check("", "").is_ok() {
            return Ok(());
        }
        let exists = |kind: &str, name: &str| {
            self.look_up(&Key::new(kind, &key.namespace, name)).is_some_and(|found| !found.is_terminating())
        };
        let blank = json!({ "metadata": { "namespace": key.namespace }, "spec": kind.schema.as_ref().map(|_| json!({})) });
        if let Some((change, situation)) =
            rules.find_refusals(kind, (old.unwrap_or(&blank), new), &exists).first()
        {
            let explanation = match situation {
                Situation::Plain => "only an admin can change this",
                Situation::Granted => "only an admin can change this while it has permissions",
                Situation::OnInternet => "only an admin can change this while it is on the internet",
            };
            return check(&change.setting, explanation);
        }
        let readers = self.inner.kinds.values().filter(|_| kind.is_secret);
        for (kind, guarded_secrets) in readers.filter_map(|kind| Some((kind.kind, kind.guarded_secrets?))) {
            for reader in self.state.of_kind(kind, Some(&key.namespace)) {
                if guarded_secrets(&reader.to_value(), &exists).contains(&key.name) {
                    return check(
                        "data",
                        &format!("{} reads it and has permissions from an admin", reader.key()),
                    );
                }
            }
        }
        Ok(())
    }
}
