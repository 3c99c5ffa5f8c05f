//! Reads values from Secrets.

use hearth_engine::{Key, Store};
use hearth_kinds::fields::SecretKeyRef;
use hearth_meta::{Text, text};

pub(crate) fn secret_value(store: &Store, namespace: &str, secret: &SecretKeyRef) -> Result<String, Text> {
    let SecretKeyRef { name, key } = secret;
    let object = store
        .get(&Key::of::<hearth_kinds::core::Secret>(namespace, name))
        .ok_or_else(|| text!(SecretDoesNotExist, "Secret {name} does not exist"))?;
    let data = object.body.get("data").and_then(|data| data.get(key));
    let data = data.ok_or_else(|| text!(SecretLacksKey, "Secret {name} has no key {key}"))?;
    let bytes: k8s_openapi::ByteString = serde_json::from_value(data.clone())
        .map_err(|_| text!(SecretNotBase64, "Key {key} in Secret {name} is not valid base64"))?;
    String::from_utf8(bytes.0)
        .map_err(|_| text!(SecretNotText, "Key {key} in Secret {name} is not valid text"))
}
