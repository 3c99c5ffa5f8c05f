//! Plans the deletion of a user and of the objects in their Namespace, so that their files stay on disk and a later
//! user with the same name inherits nothing. The reservation is the machine's record that a Linux account belongs to
//! this user.
//!
//! The account is disabled first and removed last: as long as it exists, it proves that the Namespace belongs to the
//! user.
//!
//! Apps keep their data even if they are set to delete it. Secrets move to the namespace `system`, renamed to
//! `USERNAME.removed-UID.SECRET`.

use std::sync::Arc;

use hearth_backends::accounts::Reservation;
use hearth_engine::Object;
use hearth_engine::controller::{Desired, Plan};
use hearth_kinds::core::{Namespace, Secret};
use hearth_kinds::kind::Rights;
use hearth_kinds::registry::Entry;
use hearth_kinds::{RemoteDevice, Route, User};
use hearth_meta::labels::{PAUSED_UNTIL, finalizer};
use hearth_meta::{Reason, text};
use serde_json::Value;

use super::plan::update;
use super::{UserObservation, UserStep};
use crate::support::data_policy::deletes_data;
use crate::support::triggers::wait_for_machine;

/// Where specs list users, as JSON pointers.
const USERS_LISTS: [&str; 4] = ["/read", "/write", "/link", "/access/people"];
/// Where specs name the only user who may open an app during its setup.
const SETUP_USER: &str = "/access/setup/by";

pub(super) fn plan(desired: &Desired<User>, observed: &UserObservation) -> Plan<UserStep> {
    let disable = observed.account.present().and_then(|account| update(&desired.object, account));
    let mut steps = Vec::from_iter(disable.into_iter().chain(delete_devices(observed)));
    steps.extend(observed.listed_in.iter().cloned().map(UserStep::RevokeAccess));
    // Without an account, nothing was created for this User.
    let Some(reservation) = observed.account.reservation() else { return Plan::steps(steps) };
    let Some(first) = observed.objects.iter().map(deletion_stage).min() else {
        steps.push(UserStep::RemoveAccount(reservation.clone()));
        return Plan::steps(steps);
    };
    let blocked = observed
        .objects
        .iter()
        .filter(|object| without_deletion_blockers(object).metadata != object.metadata);
    steps.extend(blocked.map(|object| UserStep::Release(object.key())));
    let current = observed.objects.iter().filter(|object| deletion_stage(object) == first);
    let remaining = current.clone().filter(|it| !it.is_terminating() && !it.is::<RemoteDevice>());
    steps.extend(remaining.map(|object| delete(object, reservation)));
    if !steps.is_empty() {
        return Plan::steps(steps);
    }
    let wait = wait_for_machine(
        Reason::Removing,
        text!(RemovingPersonsObjects, "Removing the user's apps and shares"),
        desired.now,
    );
    Plan::wait(wait.on(current.map(|object| object.key().reference()).collect()))
}

/// Returns the steps that delete the user's VPN devices.
pub(super) fn delete_devices(observed: &UserObservation) -> impl Iterator<Item = UserStep> {
    let devices = observed.objects.iter().filter(|it| it.is::<RemoteDevice>() && !it.is_terminating());
    devices.map(|device| UserStep::Delete(device.key()))
}

/// Returns a copy of the object without a pause annotation or third-party finalizers. A user could otherwise set these
/// on their own objects to block their removal.
pub(super) fn without_deletion_blockers(object: &Object) -> Object {
    let mut object = object.clone();
    let is_writable = Entry::find(&object.kind).is_some_and(|kind| kind.rights >= Rights::Write);
    // Only kinds that users can edit are affected, plus Secrets and the Namespace, whose pause applies to all its
    // objects.
    if !is_writable && !object.is::<Secret>() && !object.is::<Namespace>() {
        return object;
    }
    let controller_finalizer = is_writable.then(|| finalizer(&object.kind.to_lowercase()));
    if let Some(finalizers) = &mut object.metadata.finalizers {
        finalizers.retain(|name| Some(name) == controller_finalizer.as_ref());
    }
    if let Some(annotations) = &mut object.metadata.annotations {
        annotations.remove(PAUSED_UNTIL);
    }
    object.metadata.annotations.take_if(|annotations| annotations.is_empty());
    object
}

/// Returns the object's position in the deletion order, lowest first. An app is deleted before the Folder that it uses.
fn deletion_stage(object: &Arc<Object>) -> u8 {
    match object.kind.as_str() {
        "App" | "Share" => 0,
        "Folder" | "Secret" => 2,
        "Namespace" => 3,
        _ => 1,
    }
}

fn delete(object: &Object, reservation: &Reservation) -> UserStep {
    let key = object.key();
    if deletes_data(object) {
        UserStep::RetainData(key)
    } else if key.kind == "Secret" {
        let mut name = format!("{}.removed-{}.{}", key.namespace, reservation.uid, key.name);
        if hearth_meta::name::check_dns_subdomain(&name).is_err() {
            name = format!("{}.removed-{}.{}", key.namespace, reservation.uid, object.uid());
        }
        UserStep::ArchiveSecret { key, name }
    } else {
        UserStep::Delete(key)
    }
}

/// Whether an object grants access to the user. The Route of an App follows the App, so it does not count.
pub fn lists_user(object: &Object, name: &str) -> bool {
    let lists = USERS_LISTS.iter().filter_map(|list| object.spec().pointer(list)?.as_array());
    let mut users = lists.flatten().chain(object.spec().pointer(SETUP_USER));
    (!object.is::<Route>() || object.owners().next().is_none()) && users.any(|user| user == name)
}

pub(super) fn remove_user(spec: &mut Value, name: &str) {
    for list in USERS_LISTS {
        if let Some(Value::Array(users)) = spec.pointer_mut(list) {
            users.retain(|user| user != name);
        }
    }
    // The setup stays pending, and the app's owner and admins can complete it.
    if let Some(Value::Object(setup)) = spec.pointer_mut("/access/setup")
        && setup.get("by").is_some_and(|user| user == name)
    {
        setup.remove("by");
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{Object, lists_user, remove_user};

    #[test]
    fn deleted_user_no_longer_sets_up_an_app() {
        let mut spec = json!({ "access": { "setup": { "by": "ben", "done": false } } });
        let app = json!({
            "apiVersion": "hearth.dev/v1", "kind": "App", "spec": spec,
            "metadata": { "name": "photos", "namespace": "household" },
        });
        let app = Object::from_value(app).unwrap();
        assert!(lists_user(&app, "ben") && !lists_user(&app, "anna"));
        remove_user(&mut spec, "anna");
        assert_eq!(spec["access"]["setup"]["by"], "ben");
        remove_user(&mut spec, "ben");
        assert_eq!(spec["access"]["setup"], json!({ "done": false }));
    }
}
