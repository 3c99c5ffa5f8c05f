//! Secrets that are encrypted with SOPS. Their names and keys are readable without decryption, and their ciphertext must never
//! become a value.

use hearth_meta::Problem;
use hearth_meta::overrides::read_field;
use serde_json::Value;

use super::Manifest;

/// The start of every value that SOPS encrypts.
const CIPHERTEXT: &str = "ENC[AES256_GCM,data:";
/// The fields of a Secret, each with the placeholder for its values.
const PLACEHOLDERS: [(&str, &str); 2] = [("stringData", "placeholder"), ("data", "cGxhY2Vob2xkZXI=")];

/// Whether a YAML, JSON, env or INI file is encrypted with SOPS.
pub fn is_encrypted(text: &str) -> bool {
    [CIPHERTEXT, "sops", "lastmodified"].iter().all(|part| text.contains(part))
}

pub(super) fn is_ciphertext(text: &str) -> bool {
    text.starts_with(CIPHERTEXT)
}

/// Whether SOPS has added its metadata to a document.
pub(super) fn has_metadata(document: &Value) -> bool {
    document["sops"]["mac"].is_string()
}

pub(super) fn not_decrypted() -> Problem {
    let message = "the file is encrypted with SOPS and could not be decrypted; encrypt it for the age recipient of a \
                   Git source, or apply it with `hearth apply`";
    Problem::new("sops", message)
}

/// Replaces the values of an encrypted Secret.
pub(super) fn insert_placeholders(manifest: &mut Manifest) -> Result<(), Problem> {
    let Some(fields) = manifest.value.as_object_mut() else { return Ok(()) };
    fields.remove("sops");
    for (field, placeholder) in PLACEHOLDERS {
        let values = fields.get_mut(field).and_then(Value::as_object_mut).into_iter().flatten();
        values.for_each(|(_, value)| *value = placeholder.into());
    }
    manifest.is_placeholder = true;
    if !is_ciphertext(manifest.value["kind"].as_str().unwrap_or_default()) {
        check_kind(&manifest.value)?;
    }
    match find_ciphertext(&manifest.value) {
        Some(field) => Err(Problem::new(
            field,
            "is encrypted, so the Secret cannot be checked without its key; encrypt only its values, with \
             `encrypted_regex: ^(data|stringData)$` in .sops.yaml",
        )),
        None => Ok(()),
    }
}

/// Finds a Secret that is meant to be encrypted and is not, or whose ciphertext was edited. The problem has no position,
/// because the source line that would be shown with it contains the value.
pub fn check_encryption(manifest: &Manifest) -> Option<Problem> {
    let document = manifest.as_written();
    if manifest.is_decrypted || read_field(document, "kind") != "Secret" {
        return None;
    }
    let name = manifest.file.rsplit('/').next().unwrap_or_default();
    let problem = if manifest.is_placeholder {
        find_unprotected_value(document)?
    } else if [".sops.", ".enc."].iter().any(|marker| name.contains(marker)) {
        let message = "is not encrypted, although its name says so; run `sops --encrypt --in-place` on it, and replace any \
                       value that was already pushed";
        Problem::new("", message)
    } else {
        return None;
    };
    Some(Problem { file: Some(manifest.file.clone()), ..problem })
}

fn find_unprotected_value(document: &Value) -> Option<Problem> {
    let mut values = Vec::new();
    for (field, _) in PLACEHOLDERS {
        let entries = document[field].as_object().into_iter().flatten();
        // SOPS leaves empty values as they are.
        let entries = entries.filter(|(_, value)| !value.is_null() && **value != "");
        values.extend(entries.map(|(key, value)| (field, key, value.as_str().unwrap_or_default())));
    }
    let has_ciphertext = values.iter().any(|(_, _, value)| is_ciphertext(value));
    let encrypted_fields = read_field(document, "sops.encrypted_regex").as_str().unwrap_or_default();
    values.into_iter().find_map(|(field, key, value)| {
        let message = if is_ciphertext(value) {
            let is_complete = [",iv:", ",tag:", ",type:"].iter().all(|part| value.contains(part)) && value.ends_with(']');
            (!is_complete).then_some("is damaged ciphertext; restore the file, and change it with `sops edit`")
        } else if encrypted_fields.contains(field) {
            Some("is not encrypted, so the file cannot be decrypted; restore the file, and change it with `sops edit`")
        } else {
            let message = "is not encrypted; encrypt it with `encrypted_regex: ^(data|stringData)$` in .sops.yaml";
            (!has_ciphertext).then_some(message)
        };
        Some(Problem::new(format!("{field}.{key}"), message?))
    })
}

/// Checks an object that has no SOPS metadata, either because it was decrypted or because it never had any.
pub(super) fn check_plaintext(object: &Value, is_decrypted: bool) -> Result<(), Problem> {
    if is_decrypted {
        check_kind(object)?;
    }
    let message = "is SOPS ciphertext, but the file's `sops` section is missing; restore the file, and change it with \
                   `sops edit`";
    find_ciphertext(object).map_or(Ok(()), |field| Err(Problem::new(field, message)))
}

/// The specs of other kinds are visible in diffs and in the history.
fn check_kind(object: &Value) -> Result<(), Problem> {
    if object["kind"] == "Secret" {
        return Ok(());
    }
    Err(Problem::new(
        "kind",
        "only Secrets can be encrypted with SOPS; move this object to an unencrypted file",
    ))
}

/// The path of the first field that is ciphertext.
fn find_ciphertext(value: &Value) -> Option<String> {
    let under =
        |name: String, inner: &Value| Some(Problem::new(find_ciphertext(inner)?, "").under(&name).field);
    match value {
        Value::String(text) => is_ciphertext(text).then(String::new),
        Value::Array(items) => {
            items.iter().enumerate().find_map(|(index, item)| under(format!("[{index}]"), item))
        }
        Value::Object(fields) => fields.iter().find_map(|(name, inner)| under(name.clone(), inner)),
        _ => None,
    }
}
