//! Compares how the Secrets of two checkouts are encrypted. CI has no key, so only the SOPS metadata can be checked.

use std::collections::{BTreeMap, BTreeSet};

use hearth_server::loader::Manifest;
use serde_json::{Value, json};

use super::{Effect, Finding};
use crate::cases::objects::Objects;

/// Finds the files whose content has changed although their checksum has not. SOPS would refuse to decrypt them.
pub(super) fn find_edited_files(base: &Objects, head: &Objects) -> Vec<Finding> {
    let originals = Vec::from_iter(list_encrypted_files(base).into_values());
    let is_edited = |file: &EncryptedFile<'_>| {
        originals.iter().any(|original| original.mac == file.mac) && !originals.contains(file)
    };
    let edited = list_encrypted_files(head).into_iter().filter(|(_, file)| is_edited(file));
    let message = "is rejected: it was edited without SOPS, so its checksum no longer matches; restore the file, and change it \
                   with `sops edit`";
    edited
        .map(|(name, _)| Finding {
            effect: Effect::Rejected,
            object: name.to_owned(),
            message: message.to_owned(),
        })
        .collect()
}

#[derive(PartialEq)]
struct EncryptedFile<'a> {
    mac: &'a Value,
    /// What the checksum covers in each document.
    content: Vec<Value>,
}

fn list_encrypted_files(objects: &Objects) -> BTreeMap<&str, EncryptedFile<'_>> {
    let mut files = BTreeMap::new();
    for manifest in objects.items().map(|item| &item.manifest).filter(|manifest| manifest.is_placeholder) {
        let (mut covered, metadata) = (manifest.as_written().clone(), &manifest.as_written()["sops"]);
        if metadata["mac_only_encrypted"] == true {
            covered = json!({ "data": covered["data"], "stringData": covered["stringData"] });
        }
        // `sops updatekeys` changes the rest of the metadata, and keeps the checksum.
        covered["sops"] = metadata["lastmodified"].clone();
        let file = EncryptedFile { mac: &metadata["mac"], content: Vec::new() };
        files.entry(manifest.file.as_str()).or_insert(file).content.push(covered);
    }
    files
}

/// Finds the Secrets that others can now read, or that the server may no longer be able to read.
pub(super) fn find_new_readers(base: &Objects, head: &Objects) -> Vec<Finding> {
    let known = BTreeSet::from_iter(base.items().flat_map(|item| recipients(&item.manifest)));
    let mut findings = Vec::new();
    for item in head.items().filter(|item| item.object.key.kind == "Secret") {
        let (key, manifest) = (&item.object.key, &item.manifest);
        let old = base.items().find(|old| old.object.key == *key).map(|old| &old.manifest);
        if !manifest.is_placeholder {
            let message = "is not encrypted, so anyone who can read the repository gets its values";
            findings.extend(
                old.is_none_or(|old| old.is_placeholder).then(|| Finding::new(Effect::Granted, key, message)),
            );
            continue;
        }
        let (before, after) = (old.map(recipients).unwrap_or_default(), recipients(manifest));
        for recipient in after.difference(&known).filter(|_| !known.is_empty()) {
            findings.push(Finding::new(
                Effect::Granted,
                key,
                format!("can be decrypted with a new key, {recipient}"),
            ));
        }
        // A new Secret needs the keys that all others have, because one of them is the server's.
        let is_common = |recipient: &&str| {
            let mut encrypted = base.items().filter(|item| item.manifest.is_placeholder);
            encrypted.all(|item| recipients(&item.manifest).contains(recipient))
        };
        let needed =
            if before.is_empty() { known.iter().copied().filter(is_common).collect() } else { before };
        for recipient in needed.difference(&after) {
            let message = format!("is not encrypted for {recipient}, which may be the server's key");
            findings.push(Finding::new(Effect::Warning, key, message));
        }
    }
    findings
}

/// The age keys for which a Secret is encrypted.
fn recipients(manifest: &Manifest) -> BTreeSet<&str> {
    let metadata = &manifest.as_written()["sops"];
    let groups = metadata["key_groups"].as_array().into_iter().flatten().chain([metadata]);
    let keys = groups.flat_map(|group| group["age"].as_array().into_iter().flatten());
    keys.filter_map(|key| key["recipient"].as_str()).collect()
}
