//! Manifests of apps and other objects that the tests apply.

use std::collections::BTreeMap;

use hearth_backends::volumes::DataDir;
use hearth_fake::Machine;
use serde_json::{Value, json};

/// The Secret that the shop uses.
pub(crate) fn secret(word: &str) -> Value {
    json!({
        "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "door", "namespace": "household" },
        "stringData": { "word": word },
    })
}

/// An app with everything an app can have: a page, a database with a volume, a job that must finish before
/// the page starts, and a secret as a variable and as a file.
pub(crate) fn shop(name: &str, version: &str) -> Value {
    let image = |service: &str| format!("registry.home/{service}:{version}");
    let check = |what: &str| json!({ "test": ["CMD", "check", what], "interval": "2s", "timeout": "5s", "retries": 3 });
    let services = json!({
        "web": {
            "image": image("web"), "environment": { "NAME": name, "DOOR": "${DOOR}" }, "expose": ["8080"],
            "healthcheck": check("web"), "configs": ["hall"], "secrets": ["word"],
            "depends_on": {
                "db": { "condition": "service_healthy" },
                "migrate": { "condition": "service_completed_successfully" },
            },
        },
        "db": { "image": "registry.home/db:1", "volumes": ["./rows:/data"], "healthcheck": check("db") },
        "migrate": {
            "image": image("migrate"), "restart": "no", "volumes": ["./migrations:/data"], "secrets": ["word"],
            "depends_on": { "db": { "condition": "service_healthy" } },
        },
    });
    let mut app = app(name, &services);
    let compose = json!({
        "services": services,
        "configs": { "hall": { "content": "name = ${NAME:-shop}" } },
        "secrets": { "word": { "environment": "DOOR" } },
    });
    app["spec"]["compose"] = compose.to_string().into();
    app["spec"]["values"] =
        json!([{ "name": "DOOR", "valueFrom": { "secretKeyRef": { "name": "door", "key": "word" } } }]);
    app
}

const PACKAGE: &str = "/srv/packages/shop";

/// Puts the package of the shop on the machine. Its page also reads a file of the package.
pub(crate) fn add_package(machine: &Machine) {
    let shop = shop("shop", "1");
    let mut compose: Value = serde_json::from_str(shop["spec"]["compose"].as_str().unwrap()).unwrap();
    compose["configs"]["hall"] = json!({ "file": "./hall.conf" });
    let files = [("compose.yaml", compose.to_string()), ("hall.conf", "name = package".to_owned())];
    let files = files.map(|(path, text)| (path.to_owned(), text.into_bytes()));
    machine.add_package(PACKAGE, BTreeMap::from(files));
}

/// The shop, installed from its package.
pub(crate) fn packaged_shop() -> Value {
    let mut app = shop("shop", "1");
    app["spec"].as_object_mut().unwrap().remove("compose");
    app["spec"]["package"] = json!({ "path": PACKAGE });
    app
}

/// A Volume without an app and with an explicit mode.
pub(crate) fn shelf() -> Value {
    let DataDir { instance, path } = shelf_directory();
    json!({
        "apiVersion": "hearth.dev/v1", "kind": "Volume",
        "metadata": { "name": "shelf", "namespace": "household" },
        "spec": { "instance": instance, "path": path, "mode": "0750" },
    })
}

pub(crate) fn shelf_directory() -> DataDir {
    DataDir { instance: "shelf".into(), path: "books".into() }
}

/// An app with a single container.
pub(crate) fn page(name: &str) -> Value {
    let health = json!({ "test": ["CMD", "check"], "interval": "2s", "timeout": "5s", "retries": 3 });
    app(
        name,
        &json!({ "web": { "image": "registry.home/web:1", "environment": { "NAME": name }, "expose": ["8080"], "healthcheck": health } }),
    )
}

/// An app with a port on the local network, a device, a capability that needs approval and a folder, but
/// without a health check.
pub(crate) fn radio() -> Value {
    let permissions = json!({
        "ports": [{ "name": "stream", "containerPort": 8000, "hostPort": 9000, "address": "Lan" }],
        "devices": [{ "path": RADIO_STICK }],
        "capabilities": [{ "name": "NET_ADMIN" }],
        "folders": [{ "folder": "films", "path": "/films" }],
    });
    let services = json!({ "web": { "image": "registry.home/web:1", "expose": ["8080"] } });
    with(app("radio", &services), &json!({ "permissions": permissions }))
}

pub(crate) const RADIO_STICK: &str = "/dev/ttyUSB0";

/// An object of any kind. Users and the machine's own kinds have no namespace.
pub(crate) fn object(kind: &str, name: &str, spec: &Value) -> Value {
    let mut metadata = json!({ "name": name });
    if ["Folder", "Share"].contains(&kind) {
        metadata["namespace"] = "household".into();
    }
    json!({ "apiVersion": "hearth.dev/v1", "kind": kind, "metadata": metadata, "spec": spec })
}

/// An app with these services, of which `web` is the main one.
pub(crate) fn app(name: &str, services: &Value) -> Value {
    json!({
        "apiVersion": "hearth.dev/v1", "kind": "App",
        "metadata": { "name": name, "namespace": "household" },
        "spec": {
            "slug": name, "mainService": "web", "state": "Running",
            "compose": json!({ "services": services }).to_string(),
        },
    })
}

/// The app with other fields in its spec.
pub(crate) fn with(mut app: Value, fields: &Value) -> Value {
    for (field, value) in fields.as_object().unwrap() {
        app["spec"][field] = value.clone();
    }
    app
}
