//! How long an approval lasts.
//!
//! A rollback deletes the Containers of an app and creates them again, also at night after a failed update. So the
//! approval of a Container passes to its successor of the same name and app. That gives a compromised server nothing:
//! it could as well keep the first Container and change its program.
//! For the same reason it is shared with the placeholder by which a move asks for it before the Container arrives.

use std::collections::{BTreeMap, BTreeSet};

use hearth_agent_client::approvals::Grant;
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::r#move::PLACEHOLDER_FOR;
use hearth_kinds::{Container, Network};
use hearth_meta::labels::OWNER_UID;

use super::record::Record;

impl Record {
    /// Removes the approvals that have ended, and passes on those of replaced Containers.
    pub(super) fn follow(&mut self, store: &Store) {
        self.remember_folders();
        self.share_with_placeholders(store);
        let (mut approved, mut apps) = (BTreeSet::new(), BTreeMap::new());
        for (grant, app) in self.approved.iter().filter_map(|grant| self.find_holder(grant, store)) {
            apps.extend(app.map(|app| (grant.uid.clone(), app)));
            approved.insert(grant);
        }
        (self.approved, self.apps) = (approved, apps);
        self.follow_targets(store);
        self.follow_imports(store);
    }

    fn share_with_placeholders(&mut self, store: &Store) {
        for placeholder in store.list(&Query::of::<Container>()).items {
            let container = placeholder.annotation(PLACEHOLDER_FOR).and_then(|uid| store.by_uid(uid));
            if let Some(container) = container.filter(|it| it.is::<Container>()) {
                share(&mut self.approved, [Grant::list(&placeholder), Grant::list(&container)]);
            }
        }
    }

    /// Returns the grant that the approval covers now, with the UID of its app if it belongs to a Container.
    fn find_holder(&self, grant: &Grant, store: &Store) -> Option<(Grant, Option<String>)> {
        if let Some(object) = store.by_uid(&grant.uid) {
            let app = app_of(&object).filter(|_| object.is::<Container>()).cloned();
            return Grant::list(&object).contains(grant).then(|| (grant.clone(), app));
        }
        let app = self.apps.get(&grant.uid)?;
        let namespace = grant.object.namespace.as_deref().unwrap_or_default();
        let holder = match store.get(&Key::of::<Container>(namespace, grant.object.name.as_str())) {
            Some(successor) if app_of(&successor) == Some(app) => {
                Grant::list(&successor).into_iter().find(|new| new.privilege == grant.privilege)
            }
            Some(_) => None,
            None => is_installed(app, store).then(|| grant.clone()),
        };
        Some((holder?, Some(app.clone())))
    }
}

/// All grants or none. The server could otherwise combine those of two apps, such as the host's network and NET_ADMIN.
fn share(approved: &mut BTreeSet<Grant>, pair: [Vec<Grant>; 2]) {
    let [one, other] =
        pair.each_ref().map(|grants| BTreeSet::from_iter(grants.iter().map(|it| &it.privilege)));
    if one == other && pair.iter().any(|grants| grants.iter().all(|grant| approved.contains(grant))) {
        approved.extend(pair.into_iter().flatten());
    }
}

fn app_of(object: &Object) -> Option<&String> {
    object.metadata.labels.as_ref()?.get(OWNER_UID)
}

/// The agent has no copies of Apps, but every app has a Network until it is uninstalled.
fn is_installed(app: &str, store: &Store) -> bool {
    let networks = store.list(&Query::of::<Network>()).items;
    networks.iter().any(|network| app_of(network).is_some_and(|owner| owner == app))
}

#[cfg(test)]
mod tests {
    use hearth_agent_client::approvals::Privilege;
    use hearth_meta::ObjectRef;

    use super::{BTreeSet, Grant, share};

    #[test]
    fn placeholder_does_not_combine_approvals_of_two_apps() {
        let [vpn, hub] = ["vpn", "hub"].map(|name| {
            let object = ObjectRef::namespaced("Container", "household", name);
            let privileges = [Privilege::HostNetwork, Privilege::Capability("NET_ADMIN".into())];
            Vec::from(privileges.map(|privilege| Grant {
                object: object.clone(),
                uid: name.into(),
                privilege,
            }))
        });
        let mut approved = BTreeSet::from([hub[0].clone(), vpn[1].clone()]);
        share(&mut approved, [vpn.clone(), hub.clone()]);
        share(&mut approved, [vpn.clone(), hub[..1].to_vec()]);
        assert_eq!(approved.len(), 2);
        approved.insert(hub[1].clone());
        share(&mut approved, [vpn, hub]);
        assert_eq!(approved.len(), 4);
    }
}
