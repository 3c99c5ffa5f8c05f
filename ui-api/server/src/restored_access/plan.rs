//! Decides what happens to each object of a restored database, given what is known of the time after its copy was made.

use std::sync::Arc;

use hearth_controllers::support::revocations::{Restricted, is_machine_key, limit_after_deletion, restrict};
use hearth_engine::store::LaterState;
use hearth_engine::{Object, Store};
use hearth_kinds::{RemoteDevice, ShareLink, Token, User};
use hearth_meta::labels::OVERRIDES;
use hearth_meta::overrides::write_field;

use crate::machine::links::invitation::is_machine_device;
use crate::overrides;

/// The fields that hold the desired state of an object. A Secret has no spec.
pub(super) const CONTENT_FIELDS: [&str; 2] = ["spec", "data"];

pub(super) struct Revocation {
    pub(super) object: Arc<Object>,
    pub(super) action: Action,
}

pub(super) enum Action {
    Delete,
    Restrict(Restricted),
    /// A credential gets its later settings, such as its new key or expiry time.
    Update(Object),
    /// A VPN device or a share link waits for its owner to enable it again.
    Disable(Object),
}

pub(super) fn list_revocations(store: &Store, later: &LaterState) -> Vec<Revocation> {
    let objects = store.all().into_iter().filter(|object| !object.is_terminating());
    objects.filter_map(|object| Some(Revocation { action: decide(store, &object, later)?, object })).collect()
}

fn decide(store: &Store, object: &Object, later: &LaterState) -> Option<Action> {
    if object.is::<Token>()
        || object.is::<RemoteDevice>()
        || object.is::<ShareLink>()
        || is_machine_key(object)
    {
        return decide_credential(object, later);
    }
    let kind = store.kind(&object.kind)?;
    let rules = kind.override_rules;
    // An owner passes its own restrictions on.
    if object.owners().next().is_some() || rules.settings.is_empty() && rules.deletion.is_none() {
        return None;
    }
    let limit = match later.deleted.get(object.uid()) {
        Some(deleted) if deleted.was_requested || object.is::<User>() => {
            let Some(limit) = limit_after_deletion(kind, &deleted.object) else {
                return Some(Action::Delete);
            };
            limit
        }
        Some(deleted) => Some(deleted.object.clone()).filter(|last| !last.spec().is_null())?,
        None => later.objects.get(object.uid())?.clone(),
    };
    let restricted = restrict(kind, object, &limit, store.clock().now());
    let has_new_overrides = restricted.object.annotation(OVERRIDES) != object.annotation(OVERRIDES);
    (has_new_overrides || !restricted.limits.is_empty()).then_some(Action::Restrict(restricted))
}

fn decide_credential(object: &Object, later: &LaterState) -> Option<Action> {
    let current = later.objects.get(object.uid());
    let is_revoked = later.deleted.contains_key(object.uid()) || later.is_complete && current.is_none();
    if is_revoked || object.is::<Token>() && !later.is_complete {
        return Some(Action::Delete);
    }
    let mut new = current.unwrap_or(object).clone();
    // Nobody could enable a machine again from afar, and its apps depend on it.
    let is_of_machine = is_machine_key(object) || is_machine_device(object);
    if !later.is_complete && !is_of_machine && object.spec()["disabled"] != true {
        let mut spec = new.spec().clone();
        write_field(&mut spec, "disabled", true.into());
        new.body.insert("spec".into(), spec);
        return Some(Action::Disable(new));
    }
    let is_changed = CONTENT_FIELDS.into_iter().any(|field| new.body.get(field) != object.body.get(field));
    (is_changed || new.annotation(OVERRIDES) != object.annotation(OVERRIDES)).then_some(Action::Update(new))
}

/// Such as `share/household/photos`.
pub(super) fn name_of(object: &Object) -> String {
    let kind = object.kind.to_lowercase();
    match object.metadata.namespace.as_deref() {
        Some(namespace) => format!("{kind}/{namespace}/{}", object.name()),
        None => format!("{kind}/{}", object.name()),
    }
}

impl Revocation {
    /// `None` if no user would notice the change.
    pub(super) fn describe(&self) -> Option<String> {
        let object = &self.object;
        let effect = match &self.action {
            Action::Delete if is_machine_key(object) => {
                "the key of a removed machine stays revoked; see `hearth get machines`".to_owned()
            }
            Action::Delete if object.is::<Token>() => {
                "revoked; create a new one with `hearth token create`".into()
            }
            Action::Delete => "deleted again".into(),
            Action::Disable(_) if object.is::<ShareLink>() => {
                "disabled; re-enable it with `hearth link enable`".into()
            }
            Action::Disable(_) => "disabled; re-enable it with `hearth remote enable`".into(),
            Action::Restrict(Restricted { limits, .. }) if !limits.is_empty() => {
                Vec::from_iter(limits.iter().map(|limit| overrides::describe(limit).to_string())).join(", ")
            }
            Action::Restrict(_) | Action::Update(_) => return None,
        };
        Some(format!("{}: {effect}", name_of(object)))
    }
}
