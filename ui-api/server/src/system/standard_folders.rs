//! Creates the Folders that every household has. An admin may change them; a deleted one is created again when an app
//! needs it, or at the next start.

use anyhow::Context;
use hearth_controllers::storage::folder::used_folders;
use hearth_engine::{Object, Query, Store, WriteError, WriteOptions};
use hearth_kinds::folder::STANDARD_FOLDERS;
use hearth_kinds::{Container, Folder, FolderSpec, HOUSEHOLD};

pub(crate) async fn ensure_all(store: &Store) -> anyhow::Result<()> {
    ensure(store, |_| true).await
}

pub(crate) async fn ensure_used(store: &Store) -> anyhow::Result<()> {
    ensure(store, |name| {
        let containers = store.list(&Query::of::<Container>()).items;
        containers.iter().any(|container| used_folders(container).any(|(used, _)| used == name))
    })
    .await
}

/// Whether an object is a standard Folder that nobody has changed.
pub(crate) fn is_unchanged(object: &Object) -> bool {
    let is_standard = |folder: Folder| {
        all().any(|own| own.metadata.name == folder.metadata.name && own.spec == folder.spec)
    };
    object.is::<Folder>() && object.typed().is_ok_and(is_standard)
}

fn all() -> impl Iterator<Item = Folder> {
    STANDARD_FOLDERS.into_iter().map(|standard| {
        let mut folder = Folder::new(
            standard.name,
            FolderSpec { description: Some(standard.description.into()), ..FolderSpec::default() },
        );
        folder.metadata.namespace = Some(HOUSEHOLD.into());
        folder
    })
}

async fn ensure(store: &Store, is_needed: impl Fn(&str) -> bool) -> anyhow::Result<()> {
    let options = WriteOptions { actor: "hearth".into(), source: "bundle".into(), dry_run: false };
    let folders: Vec<Object> = all().map(|folder| Object::from_typed(&folder)).collect();
    for folder in folders {
        let key = folder.key();
        if store.get(&key).is_none() && is_needed(&key.name) {
            match store.create(folder, &options).await {
                Ok(_) | Err(WriteError::AlreadyExists(_)) => {}
                Err(error) => return Err(error).with_context(|| format!("creating {key}")),
            }
        }
    }
    Ok(())
}
