//! Foreign resources on the same machine that the server must never touch: a user's container and network,
//! those of another Hearth, and unknown data.

use std::collections::BTreeMap;

use futures::FutureExt;
use hearth_backends::containers::{ImageDefaults, NewContainer};
use hearth_backends::networks::NewNetwork;
use hearth_backends::volumes::DataDir;
use hearth_backends::{Containers, Networks, Volumes};
use hearth_fake::Machine;
use hearth_meta::labels;
use serde_json::{Value, json};

use crate::manifests::add_package;

/// UID of an object in another Hearth's store.
const UID: &str = "5ef1b2f0-0000-4000-8000-000000000001";
pub(crate) const IMAGE: &str = "foreign:1";

/// Steps of a case that create the same resources, except the data.
pub(crate) fn steps() -> Vec<Value> {
    let labels = json!({ (labels::UID): UID, (labels::LINEAGE): "other-lineage" });
    [("foreign", "192.168.7.0/24", json!({})), ("hearth_household_others", "192.168.8.0/24", labels)]
        .into_iter()
        .flat_map(|(name, subnet, labels)| {
            [
                json!({ "createForeign": { "network": name, "subnet": subnet, "labels": labels } }),
                json!({ "createForeign": { "container": name, "image": IMAGE, "labels": labels } }),
            ]
        })
        .collect()
}

/// Also adds the package that the shop can be installed from.
pub(crate) fn create_foreign_resources(machine: &Machine) {
    add_package(machine);
    let image = machine.add_image(IMAGE, ImageDefaults::default(), BTreeMap::new()).unwrap();
    let other_hearth = BTreeMap::from([
        (labels::UID.to_owned(), UID.to_owned()),
        (labels::LINEAGE.to_owned(), "other-lineage".to_owned()),
    ]);
    for (name, subnet, labels) in [
        ("foreign", "192.168.7.0/24", BTreeMap::new()),
        ("hearth_household_others", "192.168.8.0/24", other_hearth),
    ] {
        let network = NewNetwork {
            name: name.into(),
            subnet: subnet.into(),
            internal: false,
            overlay: false,
            labels: labels.clone(),
        };
        now(Networks::create(machine, &network));
        now(Containers::create(machine, &container(name, &image, labels)));
        now(machine.start(name));
    }
    let data_dir = DataDir { instance: "foreign".into(), path: "letters".into() };
    now(Volumes::create(machine, &data_dir, "foreign-marker", Some((1000, 1000)), Some(0o700), None));
}

pub(crate) fn container(name: &str, image: &str, labels: BTreeMap<String, String>) -> NewContainer {
    NewContainer {
        command: Some(vec!["serve".into()]),
        env: BTreeMap::from([("OWNER".into(), "user".into())]),
        labels,
        ..NewContainer::new(name, image, IMAGE)
    }
}

/// The result of a call to a machine without latency.
pub(crate) fn now<T>(call: impl Future<Output = Result<T, hearth_backends::BackendError>>) -> T {
    call.now_or_never().expect("the machine has no latency").unwrap()
}
