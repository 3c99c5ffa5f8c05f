//! Shows the backups of a renamed app under its current name. A snapshot is never changed, because a target may be
//! append-only, so it has the name that the app had at the time.

use hearth_backends::repositories::Target;
use hearth_backends::saved_item::SavedItem;
use hearth_backends::{BackendError, Repositories};
use hearth_engine::{Object, Store};
use hearth_kinds::App;
use hearth_kinds::backup::Item;
use hearth_meta::labels::FORMER_NAME;

use super::description::Description;
use super::joined::find_object;

fn is_renamed(object: &Object) -> bool {
    object.is::<App>() && object.annotation(FORMER_NAME).is_some()
}

/// Lists the backups of one item, or of all items, oldest first.
///
/// # Errors
/// If the target cannot be read.
pub async fn list_saved(
    store: &Store,
    repositories: &(dyn Repositories + 'static),
    target: &Target,
    only: Option<&str>,
) -> Result<Vec<SavedItem>, BackendError> {
    let has_one_name = |item: &&str| find_object(store, item).is_none_or(|object| !is_renamed(&object));
    let mut saved = repositories.list_of(target, only.filter(has_one_name)).await?;
    for SavedItem { label, .. } in &mut saved {
        if let Some(app) = label.uid.as_ref().and_then(|uid| store.by_uid(uid)).filter(|it| is_renamed(it)) {
            label.item =
                Item::App { namespace: app.key().namespace, name: app.name().to_owned() }.to_string();
        }
    }
    saved.retain(|saved| only.is_none_or(|item| item == saved.label.item));
    Ok(saved)
}

/// Gives the App in a backup the name that it has now.
pub(super) fn follow_rename(store: &Store, description: &mut Description) {
    for saved in description.objects.iter_mut().filter(|object| object.is::<App>()) {
        if let Some(app) = store.by_uid(saved.uid()).filter(|app| is_renamed(app)) {
            saved.metadata.name = Some(app.name().to_owned());
        }
    }
}
