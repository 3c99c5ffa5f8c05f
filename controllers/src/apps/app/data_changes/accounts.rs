//! Finds a changed database password or account in an App. The store checks changes of a Secret's content itself.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use hearth_engine::Store;
use hearth_engine::controller::Watch;
use hearth_kinds::container::{InitialSetting, initial_settings};
use hearth_kinds::core::Secret;
use hearth_kinds::fields::SecretKeyRef;
use hearth_kinds::{App, Container};
use hearth_meta::{Reason, text};

use super::{DataChange, Replacement};
use crate::support::secrets::secret_value;

/// The values of the Secrets that an app with a database refers to, before and after a change.
#[derive(Default)]
pub(super) struct SecretValues(BTreeMap<SecretKeyRef, String>);

impl fmt::Debug for SecretValues {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.0.keys()).finish()
    }
}

impl SecretValues {
    pub(super) fn load(store: &Store, app: &App, containers: &[Arc<Container>]) -> Self {
        let databases = containers.iter().filter(|container| container.has_database_files());
        let settings = Vec::from_iter(databases.flat_map(|container| initial_settings(&container.spec)));
        if settings.is_empty() {
            return Self::default();
        }
        let declared = app.spec.values.iter().filter_map(|it| Some(&it.value_from.as_ref()?.secret_key_ref));
        let namespace = app.metadata.namespace.as_deref().unwrap_or_default();
        let load = |it: &SecretKeyRef| Some((it.clone(), secret_value(store, namespace, it).ok()?));
        Self(settings.iter().flat_map(InitialSetting::secrets).chain(declared).filter_map(load).collect())
    }

    /// `None` if a Secret is missing.
    fn resolve(&self, setting: &InitialSetting) -> Option<String> {
        setting.value(|reference| self.0.get(reference).cloned())
    }
}

pub(super) fn find_changes(replacement: &Replacement<'_>) -> Vec<DataChange> {
    let Replacement { old, new, service, observed, .. } = replacement;
    if !old.has_database_files() {
        return Vec::new();
    }
    let (settings, secrets) = (initial_settings(&new.spec), &observed.updates.baseline.secrets);
    let has_started = old.status.as_ref().is_some_and(|status| status.started_at.is_some());
    let check = |before: InitialSetting| {
        let after =
            settings.iter().find(|it| it.role == before.role).filter(|it| it.parts != before.parts)?;
        let is_harmless = match secrets.resolve(&before) {
            Some(value) => value.is_empty() || secrets.resolve(after) == Some(value),
            // A server that is still waiting for its Secret has created no account.
            None => !has_started,
        };
        let description = text!(
            InitialSettingChanged,
            "services.{name}: the database reads {variable} only on its first start, so a different value would lock the \
             app out, unless you change it in the database first",
            name = service.name,
            variable = after.variable
        );
        let identity = (&service.name, before.role, &before.parts, &after.parts);
        (!is_harmless).then(|| DataChange::new(&identity, description))
    };
    initial_settings(&old.spec).into_iter().filter_map(check).collect()
}

/// A refused change may refer to a Secret that is created later, with the same password.
pub(in crate::apps::app) fn watch() -> Watch {
    Watch::of::<Secret>(|secret, store| {
        store.keys_where::<App>(secret.metadata.namespace.as_deref(), |app| {
            app.status.as_ref().is_some_and(|status| status.common.reason == Some(Reason::InvalidSpec))
        })
    })
}
