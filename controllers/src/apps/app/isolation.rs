//! Turns an App into a copy that can run beside the original, for a restore or for the trial of an update.
//!
//! The copy has the original's identity, such as its keys and external accounts. It therefore gets no access to the
//! internet, the LAN, other apps, folders or devices, and none of the original's hostnames or ports.

use hearth_engine::Object;
use hearth_kinds::app::Permissions;
use hearth_kinds::exposure::AppExposure;
use hearth_kinds::{App, AppSpec, DataPolicy, Power};
use hearth_meta::ObjectMeta;
use hearth_meta::labels::PACKAGE_VERSION;

use super::record::owner;

/// Returns the copy, without labels. It refers to its own Secrets, which [`secret_for_copy`] builds.
pub(crate) fn isolate(mut app: App, (name, uid): (&str, &str), data_policy: DataPolicy) -> App {
    secret_names(&mut app.spec).for_each(|original| *original = secret_name(name, original));
    app.spec = AppSpec {
        slug: None,
        preferred_slugs: vec![name.to_owned()],
        local_name: None,
        host_names: Vec::new(),
        web_port: None,
        exposure: AppExposure::Home,
        state: Power::Running,
        permissions: Permissions { internet: false, ..Permissions::default() },
        updates: None,
        schedules: Vec::new(),
        data_policy,
        ..app.spec
    };
    // Replicas cannot be cut off from the internet, so a copy runs as single containers.
    app.spec.node.take_if(|node| node == hearth_meta::node::ANY);
    app.spec.replicas = None;
    for page in &mut app.spec.pages {
        (page.host_names, page.web_port) = (Vec::new(), None);
    }
    app.spec.data.iter_mut().for_each(|data| data.folder = None);
    app.metadata.annotations.iter_mut().for_each(|all| all.retain(|name, _| name == PACKAGE_VERSION));
    app.metadata.labels = None;
    (app.metadata.name, app.metadata.uid) = (Some(name.to_owned()), Some(uid.to_owned()));
    app
}

/// Returns the copy's version of one of the original's Secrets. The copy owns it, so both are deleted together.
pub(crate) fn secret_for_copy(mut secret: Object, (name, uid): (&str, &str)) -> Object {
    secret.metadata = ObjectMeta {
        name: Some(secret_name(name, secret.name())),
        owner_references: Some(vec![owner(name, uid)]),
        namespace: secret.metadata.namespace.clone(),
        ..ObjectMeta::default()
    };
    secret
}

/// Returns every place where the spec names a Secret.
pub(super) fn secret_names(spec: &mut AppSpec) -> impl Iterator<Item = &mut String> {
    let sources = spec.values.iter_mut().filter_map(|value| value.value_from.as_mut());
    let names = sources.map(|source| &mut source.secret_key_ref.name);
    names.chain(spec.image_pull_secrets.iter_mut().map(|pull| &mut pull.name))
}

fn secret_name(copy: &str, original: &str) -> String {
    format!("{copy}-{original}")
}
